package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

func (l *timeline) selectPool() {
	l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "a"} })
}

func TestStoppedUpdateRestoresPodsThatAWrongSelectorExcludes(t *testing.T) {
	for _, stop := range []string{"paused: true", "partition: 5", "partition: 100%", "bakeTime: soon"} {
		for _, before := range []bool{true, false} {
			l := newTimeline(t, 4, 1, "keepStable: true")
			l.setPolicy("keepStable: true, " + stop)
			if l.selectPool(); !before {
				l.run(time.Minute)
			}
			l.removePod(l.podsOn("n01")[0].Name)
			l.join("n04")
			l.run(time.Minute)
			require.Subset(t, l.nodesWith("v1"), []string{"n00", "n01", "n02", "n03"}, stop)
			require.Empty(t, l.podsOn("n01")[0].Spec.NodeSelector, stop)
		}
	}
}

func TestPauseRestoresNoPodThatTheUpdateHasTaken(t *testing.T) {
	l := newTimeline(t, 5, 1, "keepStable: true, partition: 3")
	l.label("n04", "pool", "a")
	l.selectPool()
	l.run(5 * time.Minute)
	require.Equal(t, []string{"n02", "n03", "n04"}, l.nodesWith("v1"))
	l.setPolicy("keepStable: true, paused: true")
	l.removePod(l.podsOn("n03")[0].Name)
	l.run(5 * time.Minute)
	require.Equal(t, []string{"n02", "n03", "n04"}, l.nodesWith("v1"))

	l.setPolicy("keepStable: true")
	l.run(5 * time.Minute)
	l.requirePhase(rollout.Complete)
	require.Equal(t, []string{"n04"}, l.nodesWith("v1"))
}
