# One more node for cluster.yaml. It is ready, but the daemon has crashed there for a long time.
apiVersion: v1
kind: Node
metadata: {name: a0, labels: {topology.kubernetes.io/zone: a}}
---
apiVersion: v1
kind: Pod
metadata: {namespace: demo, name: agent-a0, labels: {app: agent, controller-revision-hash: 766f7784bd}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]}
spec: {nodeName: a0, containers: [{name: agent, image: "agent:v1"}]}
status:
  phase: Running
  conditions: [{type: Ready, status: "False", lastTransitionTime: "2026-01-01T00:00:00Z"}]
  containerStatuses: [{name: agent, restartCount: 40, state: {waiting: {reason: CrashLoopBackOff}}}]
