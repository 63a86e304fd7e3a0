apiVersion: v1
kind: Pod
metadata:
  annotations:
    example.com/scrape: 'true'
  creationTimestamp: '2026-03-10T11:00:00Z'
  generateName: web-APP-
  labels:
    app: web-APP
    pod-template-hash: 5d8f7c9b6d
  name: web-APP-POD
  namespace: demo
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-APP
    uid: 00000000-0000-0000-0001-APP
  resourceVersion: '1000'
  uid: 00000000-0000-0000-0002-POD
spec:
  containers:
  - env:
    - name: LOG_LEVEL
      value: info
    - name: REGION
      value: north
    image: example.com/web-APP:1.2.3
    imagePullPolicy: IfNotPresent
    name: web
    ports:
    - containerPort: 8080
      protocol: TCP
    resources:
      limits:
        memory: 256Mi
      requests:
        cpu: 100m
        memory: 128Mi
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
      name: kube-api-access-POD
      readOnly: true
  dnsPolicy: ClusterFirst
  enableServiceLinks: true
  nodeName: node-APP
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccountName: default
  terminationGracePeriodSeconds: 30
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  volumes:
  - name: kube-api-access-POD
    projected:
      defaultMode: 420
      sources:
      - serviceAccountToken:
          expirationSeconds: 3607
          path: token
      - configMap:
          items:
          - key: ca.crt
            path: ca.crt
          name: kube-root-ca.crt
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: '2026-03-10T11:00:00Z'
    status: 'True'
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: '2026-03-10T11:00:00Z'
    status: 'True'
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: '2026-03-10T11:00:00Z'
    status: 'True'
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: '2026-03-10T11:00:00Z'
    status: 'True'
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: '2026-03-10T11:00:00Z'
    status: 'True'
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://000000000000000000000000000000000000000000000000000000000000POD
    image: example.com/web-APP:1.2.3
    imageID: example.com/web-APP@sha256:0000000000000000000000000000000000000000000000000000000000000000
    lastState: {}
    name: web
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: '2026-03-10T11:00:00Z'
    volumeMounts:
    - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
      name: kube-api-access-POD
      readOnly: true
  hostIP: 192.0.2.1
  phase: Running
  podIP: 192.0.2.2
  qosClass: Burstable
  startTime: '2026-03-10T11:00:00Z'
