# Enable the gate of flux-system/kustomization.yaml first. Without it, this health check keeps a revert out of the cluster.
apiVersion: v1
kind: Namespace
metadata:
  name: agent
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled # otherwise removing this file deletes everything in the namespace
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: agent
  namespace: agent
spec:
  url: https://git.example/team/daemons # enter your repository
  ref: {branch: main}
  interval: 1m # a revert must arrive within the bake time
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: agent
  namespace: agent
spec:
  sourceRef: {kind: GitRepository, name: agent}
  path: ./agent
  targetNamespace: agent
  interval: 10m
  prune: true
  wait: true
  timeout: 1h # for the whole update
  # The check applies to all DaemonSets of the folder agent, so each needs a policy.
  healthCheckExprs:
    - apiVersion: apps/v1
      kind: DaemonSet
      current: >-
        has(status.conditions) &&
        status.conditions.exists(c, c.type == 'RolledOut' && c.reason == 'Generation' + string(metadata.generation))
      # Under steer, Stalled can be left from the last release, and would fail its hotfix. So a bad release runs into the timeout.
      # If you have installed steer's optional part "conditions", remove the line with "!=".
      failed: >-
        spec.updateStrategy.type != 'OnDelete' &&
        has(status.conditions) &&
        status.conditions.exists(c, c.type == 'Stalled' && c.status == 'True')
