package clusterapi_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func customKind() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "NodeAgent"}
}

// TestMistakesAreLoggedOnce also checks that a correct adapter causes no warning.
func TestMistakesAreLoggedOnce(t *testing.T) {
	for name, tt := range map[string]struct {
		give  defectiveAPI
		surge daemonset.SurgePolicy
		want  string
	}{
		"none":          {},
		"hidden pods":   {give: defectiveAPI{observe: func(o *daemonset.Objects) { o.Pods = nil }}, want: "no selector hides pods"},
		"no other pods": {surge: daemonset.SurgeIfFits, want: "no OtherPods"},
		"another kind": {want: "Options.Owner is not the kind", give: defectiveAPI{observe: func(o *daemonset.Objects) {
			o.DaemonSet.APIVersion, o.DaemonSet.Kind = "other.example/v1", "NodeAgent"
		}}},
		"no steering": {want: "set Steering", give: defectiveAPI{observe: func(o *daemonset.Objects) {
			o.DaemonSet.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
		}}},
		"another clock": {want: "far from Config.Now", give: defectiveAPI{create: func(pod *corev1.Pod) *corev1.Pod {
			pod.CreationTimestamp.Time = pod.CreationTimestamp.Add(time.Hour)
			return pod
		}}},
		"no creation time": {want: "creationTimestamp of a new pod is missing", give: defectiveAPI{create: func(pod *corev1.Pod) *corev1.Pod {
			pod.CreationTimestamp = metav1.Time{}
			return pod
		}}},
		"no status": {want: "loses its status", give: defectiveAPI{status: func(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
			ds.Status = appsv1.DaemonSetStatus{Conditions: ds.Status.Conditions}
			return ds
		}}},
		"no conditions": {want: "loses its status", give: defectiveAPI{status: func(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
			ds.Status.Conditions = nil
			return ds
		}}},
	} {
		t.Run(name, func(t *testing.T) {
			var log strings.Builder
			w := newTestCluster(t, 2, func(c *clusterapi.Config) {
				tt.give.ClusterAPI, c.API = c.API, &tt.give
				c.Logger, c.Conditions = slog.New(slog.NewTextHandler(&log, nil)), true
				c.Options = daemonset.Options{Owner: customKind(), Policy: policy.ForAll(policy.Canary(1)), Surge: tt.surge}
			})
			w.cluster.SetOwner(customKind())
			w.run(3 * time.Minute)
			require.Len(t, w.pods(), 2)
			require.Equal(t, min(len(tt.want), 1), strings.Count(log.String(), "level=WARN"), log.String())
			require.Contains(t, log.String(), tt.want)
		})
	}
}

// A warning must not pass a DaemonSet to Options.Policy that no plan would pass.
func TestPolicyGetsOnlyPlannedDaemonSets(t *testing.T) {
	for name, tt := range map[string]struct {
		selected bool
		deleted  *metav1.Time
		want     bool
	}{
		"selected":      {selected: true, want: true},
		"not selected":  {},
		"being deleted": {selected: true, deleted: &metav1.Time{Time: time.Unix(1, 0)}},
	} {
		called := false
		w := newTestCluster(t, 1, func(c *clusterapi.Config) {
			c.API = &defectiveAPI{ClusterAPI: c.API, observe: func(o *daemonset.Objects) {
				o.DaemonSet.Spec.UpdateStrategy.Type, o.DaemonSet.DeletionTimestamp = appsv1.OnDeleteDaemonSetStrategyType, tt.deleted
			}}
			c.Select = func(*appsv1.DaemonSet) bool { return tt.selected }
			c.Options.Policy = func(*appsv1.DaemonSet) (rollout.Policy, error) {
				called = true
				return policy.Canary(1), nil
			}
		})
		_, err := w.driver.Sync(t.Context(), agent)
		require.NoError(t, err, name)
		require.Equal(t, tt.want, called, name)
	}
}

func TestIncrementalWithoutEventMapper(t *testing.T) {
	w := newTestCluster(t, 2)
	driver, err := clusterapi.NewDriver(clusterapi.Config{API: w.client, Now: w.cluster.Now, Incremental: true})
	require.NoError(t, err)
	for _, version := range []string{"v1", "v2"} {
		w.update(version)
		for range 60 {
			_, err := driver.Sync(t.Context(), agent)
			require.NoError(t, err)
			w.cluster.Run(time.Second)
		}
		w.requireVersion(version, 2)
	}
}

func TestChangedSelectorOfCustomResource(t *testing.T) {
	var api defectiveAPI
	w := newTestCluster(t, 1, func(c *clusterapi.Config) { api.ClusterAPI, c.API, c.Options.Owner = c.API, &api, customKind() })
	w.cluster.SetOwner(customKind())
	w.run(time.Minute)
	w.update("v2")
	w.run(time.Minute)
	require.Zero(t, w.eventCount("SelectorChanged"))

	api.observe = func(o *daemonset.Objects) {
		spec := &o.DaemonSet.Spec
		spec.Selector.MatchLabels["version"], spec.Template.Labels["version"] = "v3", "v3"
	}
	w.runner.Add(agent)
	w.run(time.Minute)
	require.Len(t, w.pods(), 2)
	require.Equal(t, 1, w.eventCount("SelectorChanged"))
}

type failingObserver struct {
	clusterapi.ClusterAPI

	err error
}

func (f *failingObserver) Observe(context.Context, types.NamespacedName) (daemonset.Objects, error) {
	return daemonset.Objects{}, f.err
}

func TestNotFoundOfAnotherObject(t *testing.T) {
	for _, notFound := range []error{
		apierrors.NewNotFound(corev1.Resource("nodes"), "node-00"),
		apierrors.NewNotFound(corev1.Resource("pods"), ""),
		apierrors.NewNotFound(corev1.Resource("pods"), agent.Name),
		apierrors.NewGenericServerResponse(404, "GET", appsv1.Resource("daemonsets"), agent.Name, "", 0, true),
		&apierrors.StatusError{ErrStatus: metav1.Status{Code: 404, Message: "no such cluster"}},
		apierrors.NewGenericServerResponse(404, "GET", appsv1.Resource("daemonsets"), "", "", 0, true),
		apierrors.NewGenericServerResponse(404, "GET", schema.GroupResource{}, "", "", 0, true),
	} {
		w := newTestCluster(t, 1, func(c *clusterapi.Config) { c.API = &failingObserver{c.API, notFound} })
		result, err := w.sync()
		require.ErrorContains(t, err, notFound.Error())
		require.False(t, result.NotFound)

		require.NoError(t, fake.Delete[*appsv1.DaemonSet](w.cluster, agent, metav1.DeleteOptions{}))
		result, err = w.sync()
		require.NoError(t, err, "an adapter need not name the DaemonSet in its error")
		require.True(t, result.NotFound)
	}
}

// A cache with a selector loses a DaemonSet that still exists.
func TestNotFoundInFilteredCache(t *testing.T) {
	daemonSets := appsv1.Resource("daemonsets")
	for name, notFound := range map[string]error{
		"name":            apierrors.NewNotFound(daemonSets, agent.Name),
		"key":             apierrors.NewNotFound(daemonSets, agent.String()),
		"no name":         apierrors.NewNotFound(daemonSets, ""),
		"wrapped":         fmt.Errorf("cache: %w", apierrors.NewNotFound(daemonSets, "")),
		"custom resource": apierrors.NewNotFound(schema.GroupResource{Resource: "nodeagents"}, ""),
		"no resource":     apierrors.NewNotFound(schema.GroupResource{}, ""),
		"only a reason":   &apierrors.StatusError{ErrStatus: metav1.Status{Reason: metav1.StatusReasonNotFound}},
		"not selected":    apierrors.NewNotFound(daemonSets, "another name"),
	} {
		w := newTestCluster(t, 1, func(c *clusterapi.Config) {
			c.API = &failingObserver{c.API, notFound}
			c.Select = func(*appsv1.DaemonSet) bool { return name != "not selected" }
		})
		result, err := w.sync()
		require.NoError(t, err, name)
		require.True(t, result.NotFound, name)
	}
}
