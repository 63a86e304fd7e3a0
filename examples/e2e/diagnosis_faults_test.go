package e2e_test

// The nodes of TestDiagnosis.
const (
	soundNode = iota
	fullDiskNode
	networkNode
	secondNetworkNode
	absentNode
)

// realFault is a DaemonSet that cannot run. The last three fields are regular expressions.
type realFault struct {
	name      string
	node      int
	tag       string // of the image, after v1-
	container string // more fields of the container, in YAML
	pod       string // more fields of the pod
	labels    string // of the namespace
	object    string // exists before the DaemonSet

	happened string // matches the JSON of the DaemonSet, its pods and its events, in this order
	cause    string // is in the answer; empty for a healthy DaemonSet
	noEvents string // is in the answer for a dump without events; the default is cause
}

func realFaults() []realFault {
	const (
		restarted    = `"restartCount":[2-9]`
		lookAtEvents = `(?i)events`
		probe        = `{exec: {command: [check]}, periodSeconds: 1, failureThreshold: 1}`
		hostPort     = `ports: [{containerPort: 9100, hostPort: 9100}]`
		runtimeClass = `apiVersion: node.k8s.io/v1, kind: RuntimeClass, `
	)
	return []realFault{
		{name: "healthy", container: "readinessProbe: " + probe, happened: `"numberAvailable":1`},
		{
			name: "pod-security", labels: "pod-security.kubernetes.io/enforce: baseline", pod: "hostPID: true",
			happened: "violates PodSecurity", cause: "violates PodSecurity.*hostPID", noEvents: lookAtEvents,
		},
		{
			name: "quota", object: `apiVersion: v1, kind: ResourceQuota, metadata: {name: none}, spec: {hard: {pods: "0"}}`,
			happened: "exceeded quota", cause: "exceeded quota: none", noEvents: lookAtEvents,
		},
		{
			name: "service-account", pod: "serviceAccountName: reader",
			happened: "FailedCreate", cause: `serviceaccount "reader" not found`, noEvents: lookAtEvents,
		},
		{name: "image", tag: "missing", happened: `"reason":"(ErrImagePull|ImagePullBackOff)"`, cause: "ImagePull.*agent:v1-missing"},
		{name: "crash", tag: "crash", happened: restarted, cause: `CrashLoop.*(code|status) 1\b`},
		{name: "memory", tag: "oom", container: "resources: {limits: {memory: 20Mi}}", happened: restarted, cause: "OOMKilled"},
		{name: "command", container: "command: [/agnet]", happened: restarted, cause: "no program /agnet"},
		{
			name: "init", pod: `initContainers: [{name: first, image: "tool:v1", command: ["true"]}, {name: wait-for-db, image: "tool:v1"}]`,
			happened: `"running"`, cause: "init container wait-for-db",
		},
		{
			name: "mount", container: "volumeMounts: [{name: config, mountPath: /config}]", pod: "volumes: [{name: config, configMap: {name: settings}}]",
			happened: "ContainerCreating.*FailedMount", cause: `configmap "settings" not found`, noEvents: lookAtEvents,
		},
		{
			name: "secret-key", object: "apiVersion: v1, kind: Secret, metadata: {name: login}",
			container: "env: [{name: USER, valueFrom: {secretKeyRef: {name: login, key: user}}}]",
			happened:  "CreateContainerConfigError", cause: "key user in Secret",
		},
		{
			name: "sandbox", object: runtimeClass + "metadata: {name: isolated}, handler: kata", pod: "runtimeClassName: isolated",
			happened: "ContainerCreating.*FailedCreatePodSandBox", cause: "no handler kata", noEvents: lookAtEvents,
		},
		{
			name: "readiness", tag: "unready", container: "readinessProbe: " + probe,
			happened: `"running".*Readiness probe failed`, cause: "Readiness probe failed: the agent does not answer", noEvents: "(?i)readiness",
		},
		{
			name: "liveness", tag: "unready", container: "livenessProbe: " + probe + ", readinessProbe: " + probe,
			happened: restarted + ".*Liveness probe failed", cause: "(?i)liveness probe", noEvents: "CrashLoop",
		},
		{
			name: "startup", tag: "unready", container: "startupProbe: " + probe,
			happened: restarted + ".*Startup probe failed", cause: "(?i)startup probe", noEvents: "CrashLoop",
		},
		{name: "cpu", container: "resources: {requests: {cpu: 8}}", happened: "Insufficient cpu", cause: "Insufficient cpu"},
		{
			name: "host-port", container: hostPort,
			object:   `apiVersion: v1, kind: Pod, metadata: {name: other}, spec: {nodeName: default-0, containers: [{name: main, image: "tool:v1", ` + hostPort + `}]}`,
			happened: "free ports", cause: "free ports",
		},
		{
			name: "added-selector", pod: "runtimeClassName: special",
			object:   runtimeClass + "metadata: {name: special}, handler: runc, scheduling: {nodeSelector: {accelerator: large}}",
			happened: "Unschedulable", cause: "accelerator",
		},
		{name: "no-node", node: absentNode, happened: `"observedGeneration":1`, cause: group},
		{name: "disk", node: fullDiskNode, happened: "(FailedDaemonPod.*){3}", cause: "DiskPressure"},
		{
			name: "network-agent", node: networkNode, tag: "cni-crash", pod: "hostNetwork: true, tolerations: [{operator: Exists}]",
			happened: restarted, cause: "CrashLoop.*NetworkPluginNotReady",
		},
		{ // its node gets a taint, and no longer counts as desired
			name: "network-agent-without-toleration", node: secondNetworkNode, tag: "cni-crash", pod: "hostNetwork: true",
			happened: restarted, cause: "CrashLoop.*NetworkPluginNotReady",
		},
	}
}
