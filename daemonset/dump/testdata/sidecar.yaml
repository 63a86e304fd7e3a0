apiVersion: apps/v1
kind: DaemonSet
metadata: {namespace: ops, name: logs, uid: "1"}
spec:
  selector: {matchLabels: {app: logs}}
  template:
    metadata: {labels: {app: logs}}
    spec:
      containers:
        - {name: logs, image: "logs:v1", resources: {requests: {cpu: 100m}}}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: ops
  name: logs-a
  labels: {app: logs}
  ownerReferences:
    - {apiVersion: apps/v1, kind: DaemonSet, name: logs, uid: "1", controller: true}
spec:
  nodeName: a
  containers:
    - {name: logs, image: "logs:v1", resources: {requests: {cpu: 100m}}}
    - {name: proxy, image: "proxy:v1", resources: {requests: {cpu: 50m}}}
