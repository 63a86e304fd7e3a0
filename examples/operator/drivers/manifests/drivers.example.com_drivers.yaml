---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: drivers.drivers.example.com
spec:
  group: drivers.example.com
  names:
    kind: Driver
    listKind: DriverList
    plural: drivers
    singular: driver
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.image
      name: Image
      type: string
    - jsonPath: .status.rollout.phase
      name: Phase
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              image:
                minLength: 1
                type: string
              nodeSelector:
                additionalProperties:
                  type: string
                type: object
              rollout:
                properties:
                  analysis:
                    enum:
                    - external
                    - ""
                    type: string
                  approval:
                    enum:
                    - manual
                    - ""
                    type: string
                  bakeTime:
                    pattern: ^[0-9]{1,6}(\.[0-9]+)?(h|m|s|ms|us|µs|ns)([0-9]{1,6}(\.[0-9]+)?(m|s|ms|us|µs|ns)){0,3}$
                    type: string
                  canary:
                    properties:
                      nodeSelector:
                        additionalProperties:
                          type: string
                        type: object
                      nodes:
                        anyOf:
                        - type: integer
                        - type: string
                        pattern: ^[1-9][0-9]*%$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: must be from 1 to 2147483647
                          rule: self > '' || self >= 1 && self <= 2147483647
                      perLabel:
                        type: string
                      selector:
                        properties:
                          matchExpressions:
                            items:
                              properties:
                                key:
                                  type: string
                                operator:
                                  type: string
                                values:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - key
                              - operator
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          matchLabels:
                            additionalProperties:
                              type: string
                            type: object
                        type: object
                        x-kubernetes-map-type: atomic
                    type: object
                  countCordonedNodes:
                    type: boolean
                  gate:
                    type: string
                  inPlace:
                    type: boolean
                  keepSpec:
                    type: boolean
                  keepStable:
                    type: boolean
                  maxFailed:
                    properties:
                      deadline:
                        pattern: ^[0-9]{1,6}(\.[0-9]+)?(h|m|s|ms|us|µs|ns)([0-9]{1,6}(\.[0-9]+)?(m|s|ms|us|µs|ns)){0,3}$
                        type: string
                      pods:
                        maximum: 2147483647
                        minimum: 1
                        type: integer
                      rollback:
                        type: boolean
                    required:
                    - deadline
                    - pods
                    type: object
                  maxUnavailable:
                    anyOf:
                    - type: integer
                    - type: string
                    pattern: ^[1-9][0-9]*%$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be from 1 to 2147483647
                      rule: self > '' || self >= 1 && self <= 2147483647
                  partition:
                    anyOf:
                    - type: integer
                    - type: string
                    pattern: ^[0-9]+%$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be from 0 to 2147483647
                      rule: self > '' || self >= 0 && self <= 2147483647
                  paused:
                    type: boolean
                  perGroup:
                    properties:
                      maxUnavailable:
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      nodeLabel:
                        type: string
                      share:
                        pattern: ^([1-9][0-9]*%)?$
                        type: string
                    required:
                    - nodeLabel
                    type: object
                  prePull:
                    type: boolean
                  skipDownNodes:
                    type: boolean
                  steps:
                    items:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^[1-9][0-9]*%$
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: must be from 1 to 2147483647
                        rule: self > '' || self >= 1 && self <= 2147483647
                    maxItems: 100
                    type: array
                  tolerateFailed:
                    anyOf:
                    - type: integer
                    - type: string
                    pattern: ^[0-9]+%$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be from 0 to 2147483647
                      rule: self > '' || self >= 0 && self <= 2147483647
                  waveSelectors:
                    items:
                      properties:
                        matchExpressions:
                          items:
                            properties:
                              key:
                                type: string
                              operator:
                                type: string
                              values:
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          additionalProperties:
                            type: string
                          type: object
                      type: object
                      x-kubernetes-map-type: atomic
                    maxItems: 100
                    type: array
                  waves:
                    items:
                      additionalProperties:
                        type: string
                      type: object
                    maxItems: 100
                    type: array
                  window:
                    properties:
                      days:
                        items:
                          pattern: ^(?i)(\s*(mon|tue|wed|thu|fri|sat|sun)[a-z]*\s*([-,]|$))+$
                          type: string
                        type: array
                      end:
                        pattern: ^(([01]?[0-9]|2[0-3]):[0-5][0-9]|24:00)?$
                        type: string
                      start:
                        pattern: ^(([01]?[0-9]|2[0-3]):[0-5][0-9])?$
                        type: string
                      timeZone:
                        type: string
                    type: object
                type: object
            required:
            - image
            type: object
          status:
            properties:
              rollout:
                properties:
                  approval:
                    type: string
                  baked:
                    type: integer
                  bakingUntil:
                    format: date-time
                    type: string
                  failed:
                    type: integer
                  failedPulls:
                    type: integer
                  held:
                    type: integer
                  incomplete:
                    type: integer
                  lastRejected:
                    type: string
                  leftOut:
                    items:
                      type: string
                    type: array
                  leftOutBy:
                    items:
                      properties:
                        nodes:
                          items:
                            type: string
                          type: array
                        reason:
                          type: string
                      required:
                      - nodes
                      - reason
                      type: object
                    type: array
                  members:
                    type: integer
                  message:
                    type: string
                  method:
                    properties:
                      gate:
                        type: string
                      inPlace:
                        type: boolean
                      prePull:
                        type: boolean
                    type: object
                  needHelp:
                    items:
                      type: string
                    type: array
                  needHelpBy:
                    items:
                      properties:
                        nodes:
                          items:
                            type: string
                          type: array
                        reason:
                          type: string
                      required:
                      - nodes
                      - reason
                      type: object
                    type: array
                  needsRestart:
                    type: boolean
                  next:
                    properties:
                      action:
                        type: string
                      command:
                        type: string
                      text:
                        type: string
                    required:
                    - action
                    - text
                    type: object
                  orders:
                    format: int64
                    type: integer
                  outdated:
                    type: integer
                  phase:
                    type: string
                  reason:
                    type: string
                  recheck:
                    format: date-time
                    type: string
                  rejected:
                    type: string
                  removedBy:
                    items:
                      properties:
                        nodes:
                          items:
                            type: string
                          type: array
                        reason:
                          type: string
                      required:
                      - nodes
                      - reason
                      type: object
                    type: array
                  reserved:
                    type: integer
                  stable:
                    type: string
                  stage:
                    type: integer
                  stages:
                    type: integer
                  stalled:
                    type: boolean
                  steered:
                    type: boolean
                  tolerated:
                    type: integer
                  tooManyPools:
                    type: boolean
                  undone:
                    type: string
                  updated:
                    type: integer
                  wayBack:
                    type: boolean
                required:
                - approval
                - incomplete
                - message
                - outdated
                - phase
                - updated
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must fit in a label
          rule: self.metadata.name.size() <= 63
    served: true
    storage: true
    subresources:
      status: {}
