apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: agent
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example/team/daemons # enter your repository
    targetRevision: main
    path: agent
  destination:
    server: https://kubernetes.default.svc
    namespace: agent
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    # Do not add Replace=true, which ends a pause. With Force=true too, there is no canary.
    syncOptions: [CreateNamespace=true]
    # Without refresh, each retry of a failed sync takes the bad commit again, and a revert or a hotfix waits.
    retry: {limit: 5, refresh: true}
