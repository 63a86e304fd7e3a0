apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - daemonset.yaml
# The names get a hash of the content, so a changed setting is a release with a canary.
configMapGenerator:
  - name: agent-config
    literals: [LOG_LEVEL=info]
secretGenerator:
  - name: agent-token
    literals: [TOKEN=example] # commit a real secret only encrypted
# The stable pods and a rollback still need the old objects. unused.sh finds them later by the label.
generatorOptions:
  labels: {generated-for: agent}
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
