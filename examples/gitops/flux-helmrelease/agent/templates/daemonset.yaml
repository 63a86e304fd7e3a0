apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
  annotations:
    daemonplan.dev/rollout-policy: production
spec:
  minReadySeconds: 60
  updateStrategy:
    type: OnDelete # for steer; the controller needs RollingUpdate
    rollingUpdate: {maxUnavailable: 10%}
  selector:
    matchLabels: {app: agent}
  template:
    metadata:
      labels: {app: agent}
    spec:
      containers:
        - name: main
          image: {{ quote .Values.image }}
          envFrom:
            - configMapRef:
                name: {{ include "agent.configName" . }}
            - secretRef:
                name: {{ include "agent.secretName" . }}
