{{/* The names have a hash of the content, so a changed setting is a release with a canary. */}}
{{- define "agent.configName" }}agent-config-{{ toJson .Values.config | sha256sum | trunc 10 }}{{ end }}
{{- define "agent.secretName" }}agent-token-{{ toJson .Values.secret | sha256sum | trunc 10 }}{{ end }}
