# The pod template of a network agent.
metadata:
  labels: {app.kubernetes.io/name: network-agent, app.kubernetes.io/part-of: network, app.kubernetes.io/managed-by: Helm, helm.sh/chart: network-1.18.2}
  annotations:
    checksum/config: 6f1ed002ab5595859014ebf0951522d9c3a1b7e4d0c8f2a95b3e7d1c4a6f8b20
    prometheus.io/port: "9962"
    prometheus.io/scrape: "true"
    e2e.daemonplan.dev/never-ready: only the stage in stage.yaml starts this pod
    e2e.daemonplan.dev/full-status: "true"
spec:
  priorityClassName: system-node-critical
  terminationGracePeriodSeconds: 1
  initContainers:
    - name: install-cni
      image: registry.example/network/install-cni:v1.18.2
      command: [/install-plugin.sh]
      resources: {requests: {cpu: 100m, memory: 10Mi}}
      volumeMounts: [{name: cni-bin, mountPath: /host/opt/cni/bin}]
    - name: mount-bpf
      image: registry.example/network/tools:v1.18.2
      command: [sh, -c, "mount | grep '/sys/fs/bpf type bpf' || mount -t bpf bpf /sys/fs/bpf"]
      securityContext: {capabilities: {add: [SYS_ADMIN], drop: [ALL]}}
      volumeMounts: [{name: bpf, mountPath: /sys/fs/bpf}]
  containers:
    - name: agent
      image: registry.example/agent:v1
      args: [--config-dir=/etc/network, --metrics-address=:9962]
      env:
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: KUBERNETES_SERVICE_HOST, value: api.cluster.example}
        - {name: IP_POOL, valueFrom: {configMapKeyRef: {name: network-config, key: pool}}}
      ports: [{name: metrics, containerPort: 9962}]
      livenessProbe: {httpGet: {path: /healthz, port: 9879}, periodSeconds: 30}
      readinessProbe: {httpGet: {path: /readyz, port: 9879}}
      resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}
      securityContext: {capabilities: {add: [NET_ADMIN, NET_RAW, SYS_ADMIN], drop: [ALL]}}
      volumeMounts:
        - {name: bpf, mountPath: /sys/fs/bpf}
        - {name: run, mountPath: /var/run/network}
        - {name: config, mountPath: /etc/network, readOnly: true}
    - name: flow-logs
      image: registry.example/network/flow-logs:v1.18.2
      resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 128Mi}}
      volumeMounts: [{name: run, mountPath: /var/run/network}]
  volumes:
    - {name: cni-bin, hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}}
    - {name: bpf, hostPath: {path: /sys/fs/bpf, type: DirectoryOrCreate}}
    - {name: run, hostPath: {path: /var/run/network, type: DirectoryOrCreate}}
    - {name: config, configMap: {name: network-config}}
