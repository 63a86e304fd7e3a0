# Node a is frozen, so the update must start on node b.
apiVersion: apps/v1
kind: DaemonSet
metadata: {namespace: demo, name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec: {containers: [{name: agent, image: "registry.example/agent:v2"}]}
---
apiVersion: v1
kind: NodeList
items:
- metadata: {name: a, annotations: {example.com/frozen-until: "2026-03-10T14:00:00Z"}}
- metadata: {name: b}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: demo
  name: agent-a
  labels: {app: agent, controller-revision-hash: 85cbb55596}
  ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, controller: true}]
spec: {nodeName: a}
status: {phase: Running, conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-03-10T12:00:00Z"}]}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: demo
  name: agent-b
  labels: {app: agent, controller-revision-hash: 85cbb55596}
  ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, controller: true}]
spec: {nodeName: b}
status: {phase: Running, conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-03-10T12:00:00Z"}]}
