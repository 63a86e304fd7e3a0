# Add the patch to the file of this name that flux bootstrap has written. It needs Flux 2.8.
# Without the gate, a revert waits for the health check, which ends when the bad release is on all nodes.
# The gate applies to all objects. A canceled HelmRelease stays failed unless it has retries, or the strategy RetryOnFailure.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - gotk-components.yaml
  - gotk-sync.yaml
patches:
  - target: {kind: Deployment, name: (kustomize|helm)-controller}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --feature-gates=CancelHealthCheckOnNewRevision=true
