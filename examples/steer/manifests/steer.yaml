# The program and its permissions. Replace the image with your own.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: daemonplan-steer
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: daemonplan-steer
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, delete]
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [get, list, watch]
  # The update writes the record of a rollout. It cannot change a template, because the data of a revision is immutable.
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [list, watch, update]
  - apiGroups: [apps]
    resources: [daemonsets/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: daemonplan-steer
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: daemonplan-steer
subjects:
  - kind: ServiceAccount
    name: daemonplan-steer
    namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: daemonplan-steer
  namespace: kube-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [daemonplan-steer]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: daemonplan-steer
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: daemonplan-steer
subjects:
  - kind: ServiceAccount
    name: daemonplan-steer
    namespace: kube-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: daemonplan-steer
  namespace: kube-system
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: daemonplan-steer
  template:
    metadata:
      labels:
        app.kubernetes.io/name: daemonplan-steer
    spec:
      serviceAccountName: daemonplan-steer
      nodeSelector:
        kubernetes.io/os: linux
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: steer
          image: registry.example/daemonplan-steer:v0
          args: ["--listen=:8080"]
          ports:
            - name: http
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
          resources: # docs/install.md says for which clusters the memory is enough
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
