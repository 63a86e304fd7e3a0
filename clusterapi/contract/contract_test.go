package contract_test

import (
	"context"
	"errors"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
)

// defect breaks one promise of an adapter, or connects it incorrectly.
type defect struct {
	part    string // name of the subtest that must fail; empty if the contract must pass
	message string // part of the output
	warns   bool   // the contract passes, but logs a warning
	waits   bool   // the contract finds the defect only after Harness.Timeout
	adapter func(a *adapter)
	harness func(h *contract.Harness)
}

func defects() map[string]defect {
	all := map[string]defect{}
	for _, group := range []map[string]defect{correctAdapters(), loggedDefects(), harnessDefects(), methodDefects(), observeDefects(), policyDefects(), inPlaceDefects(), otherPodDefects(), versionDefects(), createDefects(), patchDefects(), deleteDefects(), updateDefects()} {
		maps.Copy(all, group)
	}
	return all
}

// correctAdapters must pass.
func correctAdapters() map[string]defect {
	return map[string]defect{
		"Observe returns trimmed objects": {harness: func(h *contract.Harness) { h.OtherPodsNamespace = "" }, adapter: trimObjects},
		"Observe returns more pods": {adapter: func(a *adapter) {
			changeObjects(func(o *daemonset.Objects) { o.Pods = fake.List[*corev1.Pod](a.cluster, "") })(a)
		}},
		"Observe returns only the fields that plans read": {harness: func(h *contract.Harness) { h.Policies, h.InPlace, h.OtherPodsNamespace = false, false, "" }, adapter: func(a *adapter) {
			changeNodes(func(node *corev1.Node) {
				node.Annotations, node.ResourceVersion = nil, ""
				node.Status = corev1.NodeStatus{Conditions: slices.DeleteFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
					return c.Type == corev1.NodeReady
				})}
			})(a)
			changePods(func(pod *corev1.Pod) {
				pod.Annotations, pod.Finalizers = nil, nil
				spec := corev1.PodSpec{NodeName: pod.Spec.NodeName}
				if node, ok := placement.TargetNode(pod); ok && spec.NodeName == "" {
					spec.Affinity = placement.PinTo(nil, node)
				}
				pod.Spec = spec
			})(a)
		}},
		"PatchRevision returns another order of JSON keys": {adapter: func(a *adapter) {
			patch := a.patchRevision
			a.patchRevision = func(ctx context.Context, ref daemonset.Ref, mergePatch []byte) (*appsv1.ControllerRevision, error) {
				revision, err := patch(ctx, ref, mergePatch)
				if err == nil {
					revision = changed([]*appsv1.ControllerRevision{revision}, reorderData)[0]
				}
				return revision, err
			}
		}},
		"the server does not support everything": {
			message: "SKIP: TestDefect/GetDaemonSet_and_GetRevision",
			harness: func(h *contract.Harness) {
				h.PauseCache, h.StallServer = nil, nil
				h.Unsupported = []contract.Capability{contract.PauseCache, contract.StallServer}
			},
		},
	}
}

func harnessDefects() map[string]defect {
	const reads, stalled = "GetDaemonSet and GetRevision do not read", "methods return when the context is done"
	return map[string]defect{
		"PauseCache is missing":      {part: reads, message: "set Harness.PauseCache", harness: func(h *contract.Harness) { h.PauseCache = nil }},
		"PauseCache has no effect":   {part: reads, message: "PauseCache has no effect", harness: func(h *contract.Harness) { h.PauseCache = func(*testing.T) {} }},
		"StallServer is missing":     {part: stalled, message: "set Harness.StallServer", harness: func(h *contract.Harness) { h.StallServer = nil }},
		"Unsupported is wrong":       {part: stalled, message: "not nil", harness: func(h *contract.Harness) { h.Unsupported = []contract.Capability{contract.StallServer} }},
		"Unsupported has other name": {part: stalled, message: "unknown name", harness: func(h *contract.Harness) { h.Unsupported = []contract.Capability{"Finalizers"} }},
	}
}

func methodDefects() map[string]defect {
	const memory, done = "methods do not share memory", "methods return an error if the context was done"
	const stalled, concurrent = "methods return when the context is done", "methods can be called concurrently"
	return map[string]defect{
		"CreatePod keeps the pod": {part: memory, message: "CreatePod shares memory", adapter: func(a *adapter) {
			create, labels := a.createPod, map[string]string(nil)
			a.createPod = func(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
				labels = pod.Labels
				return create(ctx, pod)
			}
			changePods(func(pod *corev1.Pod) { pod.Labels = labels })(a)
		}},
		"CreatePod modifies the pod": {part: memory, message: "CreatePod modified its argument", adapter: func(a *adapter) {
			create := a.createPod
			a.createPod = func(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
				pod.GenerateName = ""
				return create(ctx, pod)
			}
		}},
		"GetDaemonSet shares its result": {part: memory, message: "GetDaemonSet shares memory", adapter: func(a *adapter) {
			var cached *appsv1.DaemonSet
			get := a.getDaemonSet
			a.getDaemonSet = func(ctx context.Context, key types.NamespacedName) (_ *appsv1.DaemonSet, err error) {
				if cached == nil {
					cached, err = get(ctx, key)
				}
				return cached, err
			}
		}},
		"CreatePod returns nil": {part: memory, message: "neither an object nor an error", adapter: func(a *adapter) {
			create := a.createPod
			a.createPod = func(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
				_, err := create(ctx, pod)
				return nil, err
			}
		}},
		"UpdateRevision hangs": {part: memory, message: "UpdateRevision did not return", waits: true, adapter: func(a *adapter) {
			a.updateRevision = func(context.Context, *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) { select {} }
		}},
		"Observe ignores the context": {part: done, message: "Observe returned no error", adapter: func(a *adapter) {
			observe := a.observe
			a.observe = func(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
				return observe(context.WithoutCancel(ctx), key)
			}
		}},
		"DeletePod is sent too late": {part: done, message: `Pod "old"`, adapter: func(a *adapter) {
			remove := a.deletePod
			a.deletePod = func(ctx context.Context, pod daemonset.Ref) error {
				return errors.Join(remove(context.WithoutCancel(ctx), pod), ctx.Err())
			}
		}},
		"GetRevision waits for the server": {part: stalled, message: "GetRevision did not return", waits: true, adapter: func(a *adapter) {
			get := a.getRevision
			a.getRevision = func(ctx context.Context, key types.NamespacedName) (*appsv1.ControllerRevision, error) {
				return get(context.WithoutCancel(ctx), key)
			}
		}},
		"DeletePod ignores timeouts": {part: stalled, message: "DeletePod returned no error", adapter: func(a *adapter) {
			remove := a.deletePod
			a.deletePod = func(ctx context.Context, pod daemonset.Ref) error {
				if err := remove(ctx, pod); !errors.Is(err, context.DeadlineExceeded) {
					return err
				}
				return nil
			}
		}},
		"RecordEvent waits for the server": {part: stalled, message: "RecordEvent waited", waits: true, adapter: func(a *adapter) {
			get, record := a.getDaemonSet, a.recordEvent
			a.recordEvent = func(ctx context.Context, about daemonset.Ref, event daemonset.Event) {
				_, _ = get(ctx, keyOfRef(about))
				record(ctx, about, event)
			}
		}},
		"DeleteRevision has a deadlock": {part: concurrent, message: "DeleteRevision did not return", waits: true, adapter: func(a *adapter) {
			var mu sync.Mutex
			remove := a.deleteRevision
			a.deleteRevision = func(ctx context.Context, revision daemonset.Ref) error {
				mu.Lock()
				return remove(ctx, revision)
			}
		}},
	}
}

const (
	defectVariable  = "DAEMONPLAN_CONTRACT_DEFECT"
	patientVariable = "DAEMONPLAN_CONTRACT_PATIENT" // if set, a defect that waits keeps the timeout of newHarness
)

// TestDefect runs the contract with one defect. TestDefects runs it in another process, because it fails.
func TestDefect(t *testing.T) {
	name := os.Getenv(defectVariable)
	if name == "" {
		t.Skip("TestDefects runs this test")
	}
	d := defects()[name]
	contract.Test(t, func(t *testing.T) contract.Harness {
		t.Helper()
		cluster := fake.New(1)
		client := cluster.NewClient()
		h := newHarness(t, cluster, client)
		a := newAdapter(cluster, client)
		h.API = a
		if d.waits && os.Getenv(patientVariable) == "" {
			h.Timeout = time.Second // keeps the test quick
		}
		if d.adapter != nil {
			d.adapter(a)
		}
		if d.harness != nil {
			d.harness(&h)
		}
		return h
	})
}

func TestDefects(t *testing.T) {
	gen.SkipInSmallRun(t)
	for name, d := range defects() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			part := strings.ReplaceAll(d.part, " ", "_")
			run := func(env ...string) (string, error) {
				command := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestDefect$/^"+part, "-test.count=1", "-test.v")
				command.Env = slices.Concat(os.Environ(), env, []string{defectVariable + "=" + name})
				output, err := command.CombinedOutput()
				return string(output), err
			}
			output, err := run()
			if d.waits && !strings.Contains(output, d.message) {
				output, err = run(patientVariable + "=1") // on a busy machine, a correct method can miss the short timeout first
			}
			require.Contains(t, output, d.message)
			if d.part == "" {
				require.NoError(t, err, "%s", output)
				require.Equal(t, d.warns, strings.Contains(output, "warning:"), output)
				return
			}
			require.Error(t, err, "the contract did not find the defect")
			require.Contains(t, output, "--- FAIL: TestDefect/"+part)
			require.NotContains(t, output, "panic:")
			if d.adapter != nil {
				require.Regexp(t, `this rule of clusterapi.ClusterAPI: \w`, output)
			}
		})
	}
}
