# The permissions of the operator.
apiVersion: v1
kind: Namespace
metadata:
  name: driver-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: driver-operator
  namespace: driver-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: driver-operator
rules:
  # For the Drivers and their DaemonSets.
  - apiGroups: [drivers.example.com]
    resources: [drivers]
    verbs: [get, list, watch]
  - apiGroups: [drivers.example.com]
    resources: [drivers/status]
    verbs: [patch]
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [create, patch]
  - apiGroups: [coordination.k8s.io] # for leader election
    resources: [leases]
    verbs: [get, create, update]

  # For steering.
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [get, list, watch]
  - apiGroups: [apps]
    resources: [daemonsets/status]
    verbs: [patch]
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [list, watch, update]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, delete]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [create, patch]

  # For a gate in Go. The patches of pods also serve inPlace.
  - apiGroups: [""]
    resources: [pods, nodes]
    verbs: [patch]
  # For prePull and inPlace, which a Driver can ask for.
  - apiGroups: [""]
    resources: [pods]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: driver-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: driver-operator
subjects:
  - kind: ServiceAccount
    name: driver-operator
    namespace: driver-system
