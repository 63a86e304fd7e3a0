# The optional role for prePull, gate and inPlace. With it, the program can create any pod and change any image.
# To limit it to one namespace, replace the ClusterRoleBinding by a RoleBinding there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: daemonplan-steer-methods
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, patch] # prePull needs create, gate needs patch, and inPlace needs both
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: daemonplan-steer-methods
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: daemonplan-steer-methods
subjects:
  - kind: ServiceAccount
    name: daemonplan-steer
    namespace: kube-system
