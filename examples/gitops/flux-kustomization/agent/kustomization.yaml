apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - daemonset.yaml
# The names get a hash of the content, so a changed setting is a release with a canary.
# unused.sh finds old objects by the label. Set it only on objects that no one but the pods reads.
configMapGenerator:
  - name: agent-config
    literals: [LOG_LEVEL=info]
    options: {labels: {generated-for: agent}}
secretGenerator:
  - name: agent-token
    literals: [TOKEN=example] # commit a real secret only encrypted
    options: {labels: {generated-for: agent}}
# The stable pods and a rollback still need the old objects.
generatorOptions:
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
