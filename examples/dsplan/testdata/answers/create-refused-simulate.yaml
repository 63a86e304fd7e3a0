# run: dsplan simulate -f {} -now 2026-06-01T12:00:00Z
# want: note +The dump shows CreateRefused .PodSecurity.
# why: The model has no admission, so its outcome needs a warning.
apiVersion: apps/v1
kind: DaemonSet
metadata: {namespace: demo, name: agent, uid: ds-1, generation: 1, creationTimestamp: '2026-06-01T10:00:00Z'}
spec:
  selector:
    matchLabels: {app: agent}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1, maxSurge: 0}
  template:
    metadata:
      labels: {app: agent}
    spec:
      containers:
      - {name: main, image: 'registry.example/agent:v1'}
      hostPID: true
status: {observedGeneration: 1, desiredNumberScheduled: 2, currentNumberScheduled: 0, numberReady: 0, numberAvailable: 0, updatedNumberScheduled: 0, numberUnavailable: 2}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata:
  namespace: demo
  name: agent-6c7d8f9b44
  creationTimestamp: '2026-06-01T10:00:00Z'
  labels: {app: agent, controller-revision-hash: 6c7d8f9b44}
  ownerReferences:
  - {apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: ds-1, controller: true}
revision: 1
data:
  spec:
    template:
      $patch: replace
      metadata:
        labels: {app: agent}
      spec:
        containers:
        - {name: main, image: 'registry.example/agent:v1'}
        hostPID: true
---
apiVersion: v1
kind: Node
metadata:
  name: n1
  creationTimestamp: '2026-05-02T12:00:00Z'
  labels: {kubernetes.io/os: linux}
status:
  allocatable: {cpu: '2', memory: 4Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True', lastTransitionTime: '2026-05-02T12:00:00Z'}
---
apiVersion: v1
kind: Node
metadata:
  name: n2
  creationTimestamp: '2026-05-02T12:00:00Z'
  labels: {kubernetes.io/os: linux}
status:
  allocatable: {cpu: '2', memory: 4Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True', lastTransitionTime: '2026-05-02T12:00:00Z'}
---
apiVersion: v1
kind: Namespace
metadata:
  name: demo
  labels: {pod-security.kubernetes.io/enforce: baseline}
---
apiVersion: v1
kind: Event
metadata: {namespace: demo, name: agent.1}
involvedObject: {apiVersion: apps/v1, kind: DaemonSet, namespace: demo, name: agent, uid: ds-1}
type: Warning
reason: FailedCreate
message: 'Error creating: pods "agent-k2x7p" is forbidden: violates PodSecurity "baseline:latest": host namespaces (hostPID=true)'
count: 24
firstTimestamp: '2026-06-01T10:00:00Z'
lastTimestamp: '2026-06-01T11:57:00Z'
source: {component: daemonset-controller}
