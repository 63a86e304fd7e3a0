package steer

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/rollout"
)

// CleanUp returns a plan that withdraws all requests of a DaemonSet, and deletes its pull pods. Callers apply it until it is
// empty, and only then call [HandBack].
func CleanUp(o daemonset.Objects) daemonset.Plan {
	ds := o.DaemonSet
	if ds == nil {
		return daemonset.Plan{}
	}
	plan := daemonset.Plan{DaemonSetRef: daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}}
	for _, pod := range o.Pods {
		if pod == nil || pod.DeletionTimestamp != nil {
			continue
		}
		ref := daemonset.Ref{Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID}
		if owner, ok := daemonset.PullFor(pod); ok && owner == plan.DaemonSetRef {
			plan.Deletes = append(plan.Deletes, daemonset.PodDelete{Node: pod.Spec.NodeName, Pod: ref, Reason: daemonset.PullEnded})
		} else if pod.Labels[rollout.RequestLabel] != "" && metav1.IsControlledBy(pod, ds) {
			plan.Requests = append(plan.Requests, daemonset.GateRequest{Node: pod.Spec.NodeName, Pod: ref, Patch: method.Withdrawal(pod)})
		}
	}
	return plan
}
