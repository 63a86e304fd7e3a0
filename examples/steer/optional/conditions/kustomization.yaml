# Only conditions.yaml: the admission policy that hides the result of the last release. It needs Kubernetes v1.36.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../manifests/optional
patches:
  - target: {group: rbac.authorization.k8s.io}
    patch: "{$patch: delete, kind: Any, metadata: {name: any}}"
