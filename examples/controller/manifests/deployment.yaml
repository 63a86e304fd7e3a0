# Only the replica with the lease reconciles. Replace the image with your own.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: daemonplan-controller
  namespace: daemonplan-system
  labels:
    app.kubernetes.io/name: daemonplan-controller
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: daemonplan-controller
  template:
    metadata:
      labels:
        app.kubernetes.io/name: daemonplan-controller
    spec:
      serviceAccountName: daemonplan-controller
      # No other controller repairs DaemonSets, so other pods must not preempt this pod.
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 30
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: daemonplan-controller
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: controller
          image: registry.example/daemonplan-controller:v0
          args:
            - --leader-elect-resource-namespace=daemonplan-system
            - --listen=:8080
            - --log-format=json
          ports:
            - name: http
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 5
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
