# Only methods.yaml: the role for prePull, gate and inPlace. With it, the program can create any pod and change any image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../manifests/optional
patches:
  - target: {group: admissionregistration.k8s.io}
    patch: "{$patch: delete, kind: Any, metadata: {name: any}}"
