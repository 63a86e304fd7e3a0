# A cluster with 12 nodes in three zones. The image of the DaemonSet has just changed from v1 to v2.
apiVersion: apps/v1
kind: DaemonSet
metadata: {namespace: demo, name: agent, uid: "1", generation: 2}
spec:
  selector: {matchLabels: {app: agent}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 2}}
  template:
    metadata: {labels: {app: agent}}
    spec: {containers: [{name: agent, image: "agent:v2"}]}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata:
  namespace: demo
  name: agent-766f7784bd
  labels: {app: agent, controller-revision-hash: 766f7784bd}
  ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]
revision: 1
data: {spec: {template: {$patch: replace, metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: "agent:v1"}]}}}}
---
apiVersion: v1
kind: NodeList
items:
- {metadata: {name: a1, labels: {topology.kubernetes.io/zone: a, canary: "true"}}}
- {metadata: {name: a2, labels: {topology.kubernetes.io/zone: a}}}
- {metadata: {name: a3, labels: {topology.kubernetes.io/zone: a}}}
- {metadata: {name: a4, labels: {topology.kubernetes.io/zone: a}}}
- {metadata: {name: b1, labels: {topology.kubernetes.io/zone: b, canary: "true"}}}
- {metadata: {name: b2, labels: {topology.kubernetes.io/zone: b}}}
- {metadata: {name: b3, labels: {topology.kubernetes.io/zone: b}}}
- {metadata: {name: b4, labels: {topology.kubernetes.io/zone: b}}}
- {metadata: {name: c1, labels: {topology.kubernetes.io/zone: c}}}
- {metadata: {name: c2, labels: {topology.kubernetes.io/zone: c}}}
- {metadata: {name: c3, labels: {topology.kubernetes.io/zone: c}}}
- {metadata: {name: c4, labels: {topology.kubernetes.io/zone: c}}}
---
apiVersion: v1
kind: PodList
items:
- {metadata: {namespace: demo, name: agent-a1, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: a1, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://a1", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-a2, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: a2, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://a2", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-a3, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: a3, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://a3", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-a4, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: a4, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://a4", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-b1, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: b1, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://b1", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-b2, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: b2, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://b2", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-b3, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: b3, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://b3", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-b4, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: b4, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://b4", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-c1, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: c1, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://c1", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-c2, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: c2, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://c2", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-c3, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: c3, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://c3", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
- {metadata: {namespace: demo, name: agent-c4, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}, spec: {nodeName: c4, containers: [{name: agent, image: "agent:v1"}]}, status: {containerStatuses: [{name: agent, containerID: "cri://c4", ready: true}], conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]}}
