apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: demo, annotations: {daemonplan.dev/rollout-policy: canary}}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec: {containers: [{name: agent, image: "agent:v1"}]}
---
{apiVersion: v1, kind: Node, metadata: {name: a}}
