# The DaemonSet controller of Kubernetes keeps the conditions when it observes a new spec. Until steer responds, Helm and Flux
# would take the result of the last release for that of the new one. The API server therefore marks a steered DaemonSet as
# reconciling in the same write. This needs Kubernetes v1.36 or newer.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: daemonplan-steer-conditions
spec:
  failurePolicy: Ignore
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [daemonsets/status]
        operations: [UPDATE]
  matchConditions:
    - name: observes-new-spec
      expression: object.?status.?observedGeneration.orValue(0) > oldObject.?status.?observedGeneration.orValue(0)
    # A removed program leaves its conditions, so the strategy must also be that of steering.
    - name: steered
      expression: >-
        oldObject.spec.updateStrategy.type == "OnDelete" &&
        object.?status.?conditions.orValue([]).exists(c, c.type == "Steered" && c.status == "True")
    # Tools already wait while Reconciling is true.
    - name: shows-result
      expression: object.?status.?conditions.orValue([]).exists(c, c.type == "Reconciling" && c.status == "False")
    # These results hold for the new spec. Two programs that have met also need OtherProgram to stay stopped.
    - name: result-is-outdated
      expression: >-
        !object.?status.?conditions.orValue([]).exists(c,
          c.type == "Stalled" && c.?reason.orValue("") == "OtherProgram" ||
          c.type == "RolledOut" && c.?reason.orValue("") == "Generation" + string(oldObject.metadata.generation))
  mutations:
    # A true RolledOut stays, because it names its generation. The new conditions have no time, because CEL has no clock.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          object.status.conditions.transformList(i, c,
            c.type in ["Reconciling", "Stalled"] || c.type == "RolledOut" && c.status != "True",
            JSONPatch{op: "replace", path: "/status/conditions/" + string(i), value: {
              "type": string(c.type),
              "status": c.type == "Reconciling" ? "True" : "False",
              "reason": "NoResponse",
              "message": "The program that steers has not responded to the last change yet. If this lasts, check that it runs."
            }})
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: daemonplan-steer-conditions
spec:
  policyName: daemonplan-steer-conditions
