package plantest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/testing/releases"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// checkReleased checks the file that each release since the first one has written. Users store such files, so never change one.
// UPDATE_GOLDEN writes only missing files, and must run with the code of their release. With a copy of package releases, this file
// compiles with each of them.
func checkReleased(t *testing.T, first, name string, check func(t plantest.T, file string)) {
	t.Helper()
	for _, release := range releases.Since(first) {
		t.Run(release.Name+"/"+name, func(t *testing.T) {
			file := filepath.Join("testdata/released", release.Name, name)
			if _, err := os.Stat(file); err == nil {
				t.Setenv("UPDATE_GOLDEN", "")
			}
			check(t, file)
		})
	}
}

const rollsBack = "maxFailed: {pods: 1, deadline: 5m, rollback: true}"

// halfUpdated returns an update with a policy, which has reached the first of two nodes.
func halfUpdated(spec string, pod ...plantest.PodOption) daemonset.Snapshot {
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	v2.Annotations = map[string]string{policy.Annotation: spec}
	return plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v2, "a", pod...), plantest.Pod(v1, "b"))
}

// troubled has a failed pod, a taken host port, a node without the labels, a missing node, and an unreadable revision.
func troubled() daemonset.Snapshot {
	port := func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 80, HostPort: 80}}
	}
	ds := plantest.DaemonSet("demo/agent", plantest.Select("disk", "ssd"), plantest.Select("pool", "web"), port)
	labels := []plantest.NodeOption{plantest.Label("disk", "ssd"), plantest.Label("pool", "web")}
	s := plantest.Snapshot(ds, plantest.DaemonSet("demo/agent"), ds, plantest.Node("a", labels...), plantest.Node("b", labels...),
		plantest.Node("c"), plantest.Pod(ds, "a", plantest.Failed()), plantest.Pod(ds, "gone"))
	s.Objects.OtherPods = []*corev1.Pod{plantest.Pod(plantest.DaemonSet("other/proxy", port), "b")}
	s.Objects.Revisions[0].Data.Raw = nil
	return s
}

// releasedPlans returns plans with each kind of prose, by the name of their file.
func releasedPlans(t *testing.T) map[string]daemonset.Plan {
	t.Helper()
	read := policy.FromAnnotation(policy.Annotation)
	compute := func(s daemonset.Snapshot, o daemonset.Options) daemonset.Plan {
		plan, err := daemonset.Compute(s, o)
		require.NoError(t, err)
		return plan
	}
	canary := halfUpdated("{canary: {nodes: 1}, approval: manual}")
	canary.Objects.DaemonSet.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	decision, err := steer.Next(canary, steer.Options{Plan: daemonset.Options{Policy: read}})
	require.NoError(t, err)
	return map[string]daemonset.Plan{
		"steered.txt":        decision.Plan,
		"troubled.txt":       compute(troubled(), daemonset.Options{Scheduling: &fit.Options{}}),
		"rollback.txt":       compute(halfUpdated(rollsBack, plantest.NotReady()), daemonset.Options{Policy: read}),
		"invalid-policy.txt": compute(halfUpdated("paused"), daemonset.Options{Policy: read}),
		"own-error.txt": compute(halfUpdated(""), daemonset.Options{Policy: func(*appsv1.DaemonSet) (rollout.Policy, error) {
			return rollout.Policy{}, errors.New("line 1: canary: my calendar is missing")
		}}),
		"wrapped-error.txt": compute(halfUpdated("partitoin: 1"), daemonset.Options{Policy: func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
			p, err := read(ds)
			return p, fmt.Errorf("my operator: %w", err)
		}}),
	}
}

func TestReleasedPlans(t *testing.T) {
	for name, plan := range releasedPlans(t) {
		checkReleased(t, "d736b10", name, func(t plantest.T, file string) { plantest.Golden(t, file, plan) })
	}
}

// TestReleasedSimulations pins the words of simulate.Describe, because users pass them to GoldenText, which compares each word.
func TestReleasedSimulations(t *testing.T) {
	ofHelm := halfUpdated(rollsBack, plantest.NotReady())
	const managed = `[{"manager": "helm", "operation": "Apply", "fieldsV1": {"f:spec": {"f:template": {"f:spec": {}}}}}]`
	require.NoError(t, json.Unmarshal([]byte(managed), &ofHelm.Objects.DaemonSet.ManagedFields))
	for _, tt := range []struct {
		first, name string
		give        daemonset.Snapshot
	}{
		{"d736b10", "simulated.txt", halfUpdated("")},
		{"d736b10", "simulated-rollback.txt", halfUpdated(rollsBack, plantest.NotReady())},
		{"85f19297", "simulated-rejection.txt", halfUpdated(rollsBack+"\nkeepSpec: true", plantest.NotReady())},
		{"85f19297", "simulated-helm.txt", ofHelm},
	} {
		o := simulate.Options{Plan: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}, Limit: time.Hour}
		result, err := simulate.Run(t.Context(), tt.give, o)
		require.NoError(t, err)
		checkReleased(t, tt.first, tt.name, func(t plantest.T, file string) { plantest.GoldenText(t, file, simulate.Describe(result)) })
	}
}
