package steering_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const (
	rejecting = "canary: {nodes: 1}, bakeTime: 3m, skipDownNodes: true, maxFailed: {pods: 1, deadline: 2m, rollback: true}, tolerateFailed: 2%, keepSpec: true"
	manual    = rejecting + ", approval: manual"
)

// underEachProgram runs a test with steering and with the controller, once v1 is stable.
func underEachProgram(t *testing.T, nodes int, fields string, test func(w *world)) {
	t.Helper()
	for _, name := range []string{"steer", "controller"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nodes, annotate(policy.Annotation, "{"+fields+"}"))
			if name == "steer" {
				w.addSteer()
			} else {
				w.programs[0].config = clusterapi.Config{Options: steer.ProgramOptions(), Conditions: true}
				w.start(w.programs[0])
				w.edit(func(ds *appsv1.DaemonSet) { ds.Spec.UpdateStrategy.Type = appsv1.RollingUpdateDaemonSetStrategyType })
			}
			w.run(time.Minute)
			test(w)
		})
	}
}

// report returns the phase and the message of the conditions.
func (w *world) report() (phase, message string) {
	for _, c := range w.daemonSet().Status.Conditions {
		if c.Type == steer.Reconciling {
			return c.Reason, c.Message
		}
	}
	return "", ""
}

func (w *world) requireReport(want string, texts ...string) {
	w.Helper()
	phase, message := w.report()
	require.Equal(w, want, phase, message)
	report := must(status.FromSnapshot(w.snapshot(), status.Options{Plan: steer.ProgramOptions()}))
	require.Equal(w, want == "Complete", report.Phase == status.Complete, "a pipeline that waits with the plugin must agree: %s", report.Headline)
	for _, text := range texts {
		require.Contains(w, message, text)
	}
}

func (w *world) nodesWith(image string) int { return strings.Count(w.state(), " "+image) }

// do sends the change of a command, and lets the cluster work for a minute.
func (w *world) do(command func(daemonset.Snapshot) (control.Change, error)) error {
	change, err := command(w.snapshot())
	if err == nil {
		changed := must(change.ApplyTo(w.snapshot())).Objects.DaemonSet
		w.edit(func(ds *appsv1.DaemonSet) { ds.Annotations, ds.Spec = changed.Annotations, changed.Spec })
	}
	return err
}

func (w *world) approve() {
	require.NoError(w, w.do(func(s daemonset.Snapshot) (control.Change, error) { return control.Approve(s, "") }))
}

// advised returns the command that the present message advises, as the plugin runs it.
func (w *world) advised(verb string, command func(daemonset.Snapshot, string) (control.Change, error)) func(daemonset.Snapshot) (control.Change, error) {
	w.Helper()
	_, message := w.report()
	found := regexp.MustCompile(verb + `(?: --namespace ops agent)? (\w+)'?$`).FindStringSubmatch(message)
	require.NotNil(w, found, message)
	return func(s daemonset.Snapshot) (control.Change, error) { return command(s, found[1]) }
}

func (w *world) restart() {
	now := w.cluster.Now().Format(time.RFC3339)
	w.edit(func(ds *appsv1.DaemonSet) {
		metav1.SetMetaDataAnnotation(&ds.Spec.Template.ObjectMeta, "kubectl.kubernetes.io/restartedAt", now)
	})
}

func (w *world) addNodes(nodes int) {
	for i := range nodes {
		must(fake.Create(w.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("new", i)}}))
	}
	w.run(time.Minute)
}

func (w *world) removeNodes(prefix string) {
	for _, node := range fake.List[*corev1.Node](w.cluster, "") {
		if strings.HasPrefix(node.Name, prefix) {
			require.NoError(w, fake.Delete[*corev1.Node](w.cluster, types.NamespacedName{Name: node.Name}, metav1.DeleteOptions{}))
		}
	}
	w.run(time.Minute)
}

func (w *world) neverReady(image string) {
	w.cluster.SetPodBehavior(func(pod *corev1.Pod) fake.PodBehavior {
		if pod.Spec.Containers[0].Image == image {
			return fake.PodBehavior{Outcome: fake.NeverReady}
		}
		return fake.PodBehavior{}
	})
}

func TestRestartKeepsAnAbort(t *testing.T) {
	underEachProgram(t, 3, rejecting, func(w *world) {
		w.edit(plantest.Image("v2"))
		require.NoError(w, w.do(control.Abort))
		updated := w.nodesWith("v2")
		w.restart()
		w.run(10 * time.Minute)
		w.requireReport("Rejected", "A user has aborted it.", "only by a restart", "retry")
		require.Equal(w, updated, w.nodesWith("v2"))
		w.requireIdle()

		require.NoError(w, w.do(w.advised("retry", control.RetryRevision)))
		w.run(5 * time.Minute)
		require.Equal(w, "Complete v2 v2 v2", w.state())
		require.ErrorContains(w, w.do(control.Retry), "no revision is rejected")
	})
}

// TestManyRestartsKeepAllRejections restarts more often than the history and the record have room for.
func TestManyRestartsKeepAllRejections(t *testing.T) {
	underEachProgram(t, 3, rejecting, func(w *world) {
		w.edit(func(ds *appsv1.DaemonSet) { ds.Spec.RevisionHistoryLimit = ptr.To[int32](4) })
		for _, image := range []string{"v2", "v3"} {
			w.edit(annotate(policy.PausedAnnotation, "true")) // no pod keeps the revision
			w.edit(plantest.Image(image))
			require.NoError(w, w.do(control.Abort))
		}
		for range 12 {
			w.restart()
			require.Equal(w, "Rejected v1 v1 v1", w.state())
		}
		for _, image := range []string{"v3", "v2"} {
			w.edit(func(ds *appsv1.DaemonSet) {
				ds.Spec.Template.Annotations, ds.Spec.Template.Spec.Containers[0].Image = nil, image
			})
			require.Equal(w, "Rejected v1 v1 v1", w.state())
		}
	})
}

func TestRestartKeepsARollbackAndItsCause(t *testing.T) {
	underEachProgram(t, 3, rejecting, func(w *world) {
		w.neverReady("v2")
		w.restart() // the failed template has the annotation too
		w.run(5 * time.Minute)
		w.edit(plantest.Image("v2"))
		w.run(3 * time.Minute)
		for range 3 {
			w.restart()
			w.requireReport("Rejected", "failed on n0, and is rejected. The cause was a new pod that was not ready", "only by a restart")
		}
		w.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Annotations = nil })
		w.requireReport("Rejected")
		w.edit(plantest.Image("fix"))
		w.run(5 * time.Minute)
		require.Equal(w, "Complete fix fix fix", w.state())
	})
}

func TestAbortedRestartLeavesTheWayBack(t *testing.T) {
	underEachProgram(t, 3, rejecting, func(w *world) {
		w.restart()
		require.NoError(w, w.do(control.Abort))
		w.requireReport("Rejected")
		w.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Annotations = nil })
		w.requireReport("Complete")
	})
}

func TestLateCommandsSpareTheNextRelease(t *testing.T) {
	underEachProgram(t, 3, "canary: {nodes: 1}, maxFailed: {pods: 1, deadline: 2m}", func(w *world) {
		w.neverReady("v2")
		w.edit(plantest.Image("v2"))
		abort := w.advised("abort", control.AbortRevision)
		w.edit(annotate(policy.PausedAnnotation, "true"))
		resume := w.advised("resume", control.ResumeRevision)
		require.NoError(w, w.do(resume))
		require.NoError(w, w.do(abort))
		w.edit(plantest.Image("v2"))
		retry := w.advised("retry", control.RetryRevision)

		w.edit(annotate(policy.PausedAnnotation, "true"))
		w.edit(plantest.Image("v3"))
		require.ErrorContains(w, w.do(abort), "nothing was changed")
		require.ErrorContains(w, w.do(resume), "nothing was changed")
		require.ErrorContains(w, w.do(retry), "nothing was changed")
		w.requireReport("Paused")
		require.NoError(w, w.do(control.Abort))
		require.ErrorContains(w, w.do(retry), "nothing was changed")
		w.edit(plantest.Image("v3"))
		require.ErrorContains(w, w.do(retry), "nothing was changed")
		require.Equal(w, "Rejected v1 v1 v1", w.state())
	})
}

func TestRejectionSpeaksOnlyOfPodsThatExist(t *testing.T) {
	underEachProgram(t, 3, rejecting, func(w *world) {
		w.edit(annotate(policy.PausedAnnotation, "true"))
		w.edit(plantest.Image("v2"))
		require.NoError(w, w.do(control.Abort))
		phase, message := w.report()
		require.Equal(w, "Rejected", phase)
		require.NotContains(w, message, "updated pods")
	})
}

func TestCauseBelongsToItsRelease(t *testing.T) {
	underEachProgram(t, 3, rejecting, func(w *world) {
		w.neverReady("v2")
		w.edit(plantest.Image("v2"))
		w.run(3 * time.Minute)
		w.requireReport("Rejected", "not ready")
		failed := must(steer.Preview(w.snapshot(), steer.ProgramOptions())).Rollout.Rejected
		w.edit(plantest.Image("v3"))
		require.NoError(w, w.do(control.Abort))
		w.neverReady("none")
		for _, image := range []string{"v2", "v1"} {
			w.edit(plantest.Image(image))
			_, message := w.report()
			require.NotRegexp(w, failed+".*aborted", message)
		}
	})
}

func TestRestartKeepsAnAbortWhoseRevisionIsDeleted(t *testing.T) {
	underEachProgram(t, 3, rejecting, func(w *world) {
		w.edit(func(ds *appsv1.DaemonSet) { ds.Spec.RevisionHistoryLimit = ptr.To[int32](1) })
		w.edit(plantest.Image("v2"))
		require.NoError(w, w.do(control.Abort))
		w.edit(plantest.Image("v1"))
		for range 2 { // the annotation stays in the template
			w.restart()
			w.run(5 * time.Minute)
			w.requireReport("Complete")
		}
		for _, revision := range w.snapshot().Objects.Revisions {
			require.NotContains(w, string(revision.Data.Raw), `"v2"`)
		}
		w.edit(plantest.Image("v2"))
		require.Equal(w, "Rejected v1 v1 v1", w.state())
		w.restart()
		require.Equal(w, "Rejected v1 v1 v1", w.state())
		w.requireIdle()
		require.NoError(w, w.do(w.advised("retry", control.RetryRevision)))
		w.run(5 * time.Minute)
		require.Equal(w, "Complete v2 v2 v2", w.state())
	})
}
