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
    # Do not add Replace=true, because each sync would end a pause.
    syncOptions: [CreateNamespace=true]
    retry:
      refresh: true # otherwise each retry of a failed sync takes the bad commit again, and a revert or a hotfix waits
      backoff: {maxDuration: 30s} # they still wait for the next retry
      limit: 10
