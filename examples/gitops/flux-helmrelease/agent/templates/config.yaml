# The stable pods and a rollback still need the old objects. unused.sh finds them later by the label.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "agent.configName" . }}
  labels: {generated-for: agent}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- range $key, $value := .Values.config }}
  {{ quote $key }}: {{ quote $value }}
  {{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "agent.secretName" . }}
  labels: {generated-for: agent}
  annotations:
    helm.sh/resource-policy: keep
stringData:
  {{- range $key, $value := .Values.secret }}
  {{ quote $key }}: {{ quote $value }}
  {{- end }}
