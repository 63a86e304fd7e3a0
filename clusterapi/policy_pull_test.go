package clusterapi_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// admission refuses some pull pods. Like every wrapper that is older than PullPodLister, it hides that method.
type admission struct {
	clusterapi.ClusterAPI
	refuses func(*corev1.Pod) bool
}

func (a admission) CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	if _, pulls := daemonset.PullFor(pod); pulls && a.refuses(pod) {
		return nil, apierrors.NewForbidden(corev1.Resource("pods"), pod.Name, errors.New("exceeded quota"))
	}
	return a.ClusterAPI.CreatePod(ctx, pod)
}

func withAdmission(refuses func(*corev1.Pod) bool) func(*clusterapi.Config) {
	return func(cfg *clusterapi.Config) { cfg.API = admission{cfg.API, refuses} }
}

func TestOnlyAPullPodListerGetsPullPodsWithAController(t *testing.T) {
	for observes, configure := range map[bool]func(*clusterapi.Config){
		true: func(*clusterapi.Config) {}, false: withAdmission(func(*corev1.Pod) bool { return false }),
	} {
		w, seen := newRecordCluster(t, "prePull: true", configure), 0
		w.update("v2")
		for range 300 {
			w.run(200 * time.Millisecond)
			w.requireSamePlanIfTrimmed()
			for _, pod := range w.pods() {
				if _, pulls := daemonset.PullFor(pod); pulls {
					require.Equal(t, observes, metav1.GetControllerOf(pod) != nil)
					seen++
				}
			}
		}
		require.Positive(t, seen)
		w.requireVersion("v2", 4)
	}
}

func TestRefusedPullPodGetsTheResourcesOfTheTemplate(t *testing.T) {
	w := newRecordCluster(t, "prePull: true", withAdmission(func(pull *corev1.Pod) bool {
		requests := pull.Spec.Containers[0].Resources.Requests
		require.NotContains(t, requests, corev1.ResourceName("example.com/gpu"))
		return requests.Cpu().IsZero()
	}))
	w.edit(func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Containers[0].Resources.Requests = corev1.ResourceList{"cpu": resource.MustParse("10m"), "example.com/gpu": {}}
	})
	w.update("v2")
	w.run(time.Minute)
	w.requireVersion("v2", 4)
	require.Equal(t, 4, w.count(clusterapi.CreatePull, clusterapi.Done))
}

func TestRefusedPullPodStopsOnlyTheWayForward(t *testing.T) {
	refuses := false
	w := newRecordCluster(t, "{prePull: true, partition: 2, maxFailed: {pods: 1, deadline: 1m, rollback: true}}",
		withAdmission(func(*corev1.Pod) bool { return refuses }))
	w.update("v2")
	w.run(time.Minute)
	refuses = true
	w.setAnnotation(policy.Annotation, "{prePull: true, maxFailed: {pods: 1, deadline: 1m, rollback: true}}")
	w.run(30 * time.Second)
	require.Equal(t, "False Updating", w.shown(daemonset.Stalled), "a quota can have room again soon")
	w.run(4 * time.Minute)
	require.Equal(t, "True PullFailed", w.shown(daemonset.Stalled))
	require.Regexp(t, "refuses to create pull pod.*exceeded quota.*remove prePull", w.daemonSet().Status.Conditions)
	require.Zero(t, w.count(clusterapi.RollBack, clusterapi.Done))
	require.EqualValues(t, 2, w.daemonSet().Status.UpdatedNumberScheduled)

	w.update("v1")
	for range 50 {
		w.run(time.Second)
		require.Contains(t, w.shown(daemonset.Stalled), "False")
	}
	w.requireVersion("v1", 4)
}

func TestPreparedNodeNeverGetsTheStableTemplate(t *testing.T) {
	for name, fault := range map[string]fake.Fault{
		"the request for another node times out": {Call: fake.PatchPod, Times: 4, Err: errors.New("timeout")},
		"the record cannot be written":           {Call: fake.UpdateRevision, Times: 4, Err: errors.New("timeout")},
	} {
		t.Run(name, func(t *testing.T) {
			w := newRecordCluster(t, "keepStable: true")
			w.setAnnotation(policy.Annotation, "{gate: drained, keepStable: true, maxFailed: {pods: 1, deadline: 5m}}")
			w.update("v2")
			w.run(time.Second)
			var old *corev1.Pod
			for _, pod := range w.pods() {
				if token := pod.Labels[rollout.RequestLabel]; token != "" {
					old = pod
					w.labelNode(nodeOf(pod), map[string]string{"drained": token})
				}
			}
			w.client.Inject(fault)
			w.edit(func(ds *appsv1.DaemonSet) {
				two := intstr.FromInt32(2)
				ds.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &two}
			})
			replaced := false
			for range 300 {
				w.run(200 * time.Millisecond)
				for _, pod := range w.pods() {
					if nodeOf(pod) == nodeOf(old) && pod.UID != old.UID {
						require.NotEqual(t, old.Spec.Containers[0].Image, pod.Spec.Containers[0].Image)
						replaced = true
					}
				}
			}
			require.True(t, replaced)
		})
	}
}
