# The DaemonSet of cluster.yaml with a nodeSelector that selects no node.
apiVersion: apps/v1
kind: DaemonSet
metadata: {namespace: demo, name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 2}}
  template:
    metadata: {labels: {app: agent}}
    spec: {nodeSelector: {pool: typo}, containers: [{name: agent, image: "agent:v2"}]}
