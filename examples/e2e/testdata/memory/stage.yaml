# This stage of kwok starts a pod, and reports as much about it as a kubelet does.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: full-status
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.annotations["e2e.daemonplan.dev/full-status"]', operator: Exists}
    - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
    - {key: .status.phase, operator: In, values: [Pending]}
  next:
    statusTemplate: |
      {{ $now := Now }}
      {{ $id := printf "containerd://%s%.28s" .metadata.uid .metadata.uid }}
      {{ $digest := "sha256:9b2e4f7a1c08d35e6a47b90f2d1c83e5f6a0b4d7c92e18f35a6b0c4d7e9f1a23" }}
      phase: Running
      startTime: {{ $now | Quote }}
      hostIP: 10.1.0.1
      hostIPs: [{ip: 10.1.0.1}]
      podIP: 10.2.0.1
      podIPs: [{ip: 10.2.0.1}]
      conditions:
      - {type: PodReadyToStartContainers, status: "True", lastTransitionTime: {{ $now | Quote }} }
      - {type: Initialized, status: "True", lastTransitionTime: {{ $now | Quote }} }
      - {type: Ready, status: "True", lastTransitionTime: {{ $now | Quote }} }
      - {type: ContainersReady, status: "True", lastTransitionTime: {{ $now | Quote }} }
      initContainerStatuses:
      {{ range .spec.initContainers }}
      - name: {{ .name }}
        image: {{ .image }}
        imageID: {{ .image }}@{{ $digest }}
        containerID: {{ $id }}
        ready: true
        started: false
        restartCount: 0
        state: {terminated: {exitCode: 0, reason: Completed, containerID: {{ $id | Quote }}, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }} } }
        volumeMounts:
        {{ range .volumeMounts }}
        - {name: {{ .name }}, mountPath: {{ .mountPath }} }
        {{ end }}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name }}
        image: {{ .image }}
        imageID: {{ .image }}@{{ $digest }}
        containerID: {{ $id }}
        ready: true
        started: true
        restartCount: 0
        state: {running: {startedAt: {{ $now | Quote }} } }
        volumeMounts:
        {{ range .volumeMounts }}
        - {name: {{ .name }}, mountPath: {{ .mountPath }} }
        {{ end }}
      {{ end }}
