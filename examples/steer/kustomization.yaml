# docs/install.md shows how to choose the image. This file is outside manifests, because kubectl apply -f would refuse it there.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - manifests/steer.yaml
  - manifests/guard.yaml
