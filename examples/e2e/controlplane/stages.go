package controlplane

import (
	"fmt"
	"strings"

	"sigs.k8s.io/kwok/kustomize/stage/node/fast"
	heartbeat "sigs.k8s.io/kwok/kustomize/stage/node/heartbeat-with-lease"
	pod "sigs.k8s.io/kwok/kustomize/stage/pod/fast"
	"sigs.k8s.io/yaml"
)

// NeverReady is an annotation. A pod with this annotation stays Pending, like a pod whose image cannot be pulled.
const NeverReady = "e2e.daemonplan.dev/never-ready"

// CrashesOn is an annotation with node names, separated by commas. A pod that starts on one of these nodes is in a crash loop.
const CrashesOn = "e2e.daemonplan.dev/crashes-on"

// NoSpaceOn is an annotation like CrashesOn. On these nodes, the pull of the image has been failing for long, because the disk is full.
const NoSpaceOn = "e2e.daemonplan.dev/no-space-on"

// RejectedOn is an annotation like CrashesOn. The kubelets of these nodes reject the pod, because they have disk pressure.
const RejectedOn = "e2e.daemonplan.dev/rejected-on"

// NeverTerminates is an annotation. A deleted pod stays until it loses this annotation.
const NeverTerminates = "e2e.daemonplan.dev/never-terminates"

// Dead is a node label. A node with this label has no kubelet.
const Dead = "e2e.daemonplan.dev/dead"

// recoveryStage makes a running node or pod ready after ten seconds without readiness. The parameter is the kind.
const recoveryStage = `
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: recovery
spec:
  resourceRef: {apiGroup: v1, kind: %s}
  selector:
    matchExpressions:
    - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
    - {key: .status.phase, operator: In, values: [Running]}
    - {key: '.status.conditions.[] | select( .type == "Ready" ) | .status', operator: NotIn, values: ["True"]}
  delay: {durationMilliseconds: 10000}
  next:
    statusTemplate: |
      conditions:
      - type: Ready
        status: "True"
        lastTransitionTime: {{ Now | Quote }}
`

// crashStage puts a new pod into a crash loop.
const crashStage = `
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: crash
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
    - {key: .status.phase, operator: In, values: [Pending]}
  next:
    statusTemplate: |
      phase: Running
      conditions:
      - type: Ready
        status: "False"
        lastTransitionTime: {{ Now | Quote }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        restartCount: 3
        state: {waiting: {reason: CrashLoopBackOff}}
      {{ end }}
`

// noSpaceStage fails the pull of a new pod. The time is in the past, so that tests need no short deadline, which a slow pod could miss.
const noSpaceStage = `
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: no-space
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
    - {key: .status.containerStatuses, operator: DoesNotExist}
  next:
    statusTemplate: |
      conditions:
      - type: Ready
        status: "False"
        lastTransitionTime: "2020-01-01T00:00:00Z"
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        state: {waiting: {reason: ErrImagePull, message: "failed to pull and unpack image: write /var/lib/containerd: no space left on device"}}
      {{ end }}
`

// rejectStage rejects a new pod. As in Kubernetes v1.37.2, the pod gets no statuses of containers.
const rejectStage = `
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: reject
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
    - {key: .status.phase, operator: In, values: [Pending]}
  next:
    statusTemplate: |
      phase: Failed
      reason: Evicted
      message: "Pod was rejected: The node had condition: [DiskPressure]. "
`

// stages returns the kwok stages of nodes and pods. New nodes and bound pods become ready immediately, and kwok
// deletes terminating pods immediately. The annotations above make exceptions.
func stages() (string, error) {
	annotation := func(key string) string { return fmt.Sprintf(".metadata.annotations[%q]", key) }
	namesNode := func(key string) string {
		return `.spec.nodeName as $node | ` + annotation(key) + ` // "" | split(",") | .[] | select(. == $node)`
	}
	crashes, noSpace, rejected := namesNode(CrashesOn), namesNode(NoSpaceOn), namesNode(RejectedOn)
	parts := []string{heartbeat.DefaultNodeHeartbeatWithLease, fmt.Sprintf(recoveryStage, "Node"), pod.DefaultPodComplete}
	for _, s := range []struct {
		stage, operator string
		keys            []string
	}{
		{fast.DefaultNodeInit, "DoesNotExist", []string{".status.phase"}},
		{pod.DefaultPodReady, "DoesNotExist", []string{annotation(NeverReady), crashes, noSpace, rejected}},
		{pod.DefaultPodDelete, "DoesNotExist", []string{annotation(NeverTerminates)}},
		{fmt.Sprintf(recoveryStage, "Pod"), "DoesNotExist", []string{crashes}},
		{crashStage, "Exists", []string{crashes}},
		{noSpaceStage, "Exists", []string{noSpace}},
		{rejectStage, "Exists", []string{rejected}},
	} {
		stage, err := restrict(s.stage, s.operator, s.keys)
		if err != nil {
			return "", err
		}
		parts = append(parts, stage)
	}
	return strings.Join(parts, "\n---\n"), nil
}

// restrict adds an expression for each key to the selector of a stage.
func restrict(stage, operator string, keys []string) (string, error) {
	var object map[string]any
	if err := yaml.Unmarshal([]byte(stage), &object); err != nil {
		return "", err
	}
	spec, _ := object["spec"].(map[string]any)
	selector, _ := spec["selector"].(map[string]any)
	expressions, ok := selector["matchExpressions"].([]any)
	if !ok {
		return "", fmt.Errorf("this kwok stage has no spec.selector.matchExpressions: %s", stage)
	}
	for _, key := range keys {
		expressions = append(expressions, map[string]any{"key": key, "operator": operator})
	}
	selector["matchExpressions"] = expressions
	text, err := yaml.Marshal(object)
	return string(text), err
}
