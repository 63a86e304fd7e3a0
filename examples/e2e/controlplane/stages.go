package controlplane

import (
	"fmt"
	"strings"

	"sigs.k8s.io/kwok/kustomize/stage/node/fast"
	heartbeat "sigs.k8s.io/kwok/kustomize/stage/node/heartbeat-with-lease"
	pod "sigs.k8s.io/kwok/kustomize/stage/pod/fast"
	kwok "sigs.k8s.io/kwok/pkg/apis/v1alpha1"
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

// stageHead selects the objects that are not terminating. Its parameters are the name of the stage, the kind of the objects,
// and the rest of the stage, which starts with further expressions of the selector.
const stageHead = `
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: %s
spec:
  resourceRef: {apiGroup: v1, kind: %s}
  selector:
    matchExpressions:
    - {key: .metadata.deletionTimestamp, operator: DoesNotExist}%s`

// recoveryStage makes a running node or pod ready after ten seconds without readiness.
const recoveryStage = `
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
	parts := []string{heartbeat.DefaultNodeHeartbeatWithLease, fmt.Sprintf(stageHead, "recovery", "Node", recoveryStage), pod.DefaultPodComplete}
	for _, s := range []struct {
		stage, operator string
		keys            []string
	}{
		{fast.DefaultNodeInit, "DoesNotExist", []string{".status.phase"}},
		{pod.DefaultPodReady, "DoesNotExist", []string{annotation(NeverReady), crashes, noSpace, rejected}},
		{pod.DefaultPodDelete, "DoesNotExist", []string{annotation(NeverTerminates)}},
		{fmt.Sprintf(stageHead, "recovery", "Pod", recoveryStage), "DoesNotExist", []string{crashes}},
		{fmt.Sprintf(stageHead, "crash", "Pod", crashStage), "Exists", []string{crashes}},
		{fmt.Sprintf(stageHead, "no-space", "Pod", noSpaceStage), "Exists", []string{noSpace}},
		{fmt.Sprintf(stageHead, "reject", "Pod", rejectStage), "Exists", []string{rejected}},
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
	var object kwok.Stage
	if err := yaml.UnmarshalStrict([]byte(stage), &object); err != nil {
		return "", err
	}
	selector := object.Spec.Selector
	for _, key := range keys {
		//nolint:staticcheck // kwok still reads these fields, and they are shorter than a jq query
		selector.MatchExpressions = append(selector.MatchExpressions, kwok.MatchExpression{Key: key, Operator: kwok.SelectorOperator(operator)})
	}
	text, err := yaml.Marshal(object)
	return string(text), err
}
