// Package contract tests implementations of clusterapi.ClusterAPI. A test of an adapter connects it to an
// API server, and calls [Test]:
//
//	func TestAdapter(t *testing.T) {
//		contract.Test(t, func(t *testing.T) contract.Harness {
//			server := startServer(t)
//			return contract.Harness{
//				API:       newAdapter(server),
//				Namespace: "default",
//				Create:    server.Create,
//				// ...
//				Unsupported: []contract.Capability{contract.StallServer},
//			}
//		})
//	}
package contract

import (
	"cmp"
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
)

// Harness connects the tests to an implementation and its API server. The server can be a real one, and
// several harnesses can use it at the same time. No controller or kubelet may change the objects of a
// test.
//
// The functions access the server directly, not through the implementation. Their objects are of type
// *corev1.Node, *corev1.Pod, *appsv1.DaemonSet or *appsv1.ControllerRevision.
//
// The tests also call Get and Delete during cleanup, when t.Context() is already canceled. These two
// functions need another context, such as context.Background().
type Harness struct {
	// API is the implementation.
	API clusterapi.ClusterAPI

	// Namespace is the name of an existing, empty namespace. Each harness needs another one.
	Namespace string

	// Create creates an object, and returns it as stored.
	Create func(t *testing.T, obj runtime.Object) runtime.Object

	// Get returns the stored object that has the kind, namespace and name of obj, or a NotFound error.
	Get func(t *testing.T, obj runtime.Object) (runtime.Object, error)

	// UpdateStatus replaces the status of a node or pod, as a kubelet does.
	UpdateStatus func(t *testing.T, obj runtime.Object)

	// Delete deletes an object without a grace period, and returns when it does not exist any more.
	Delete func(t *testing.T, obj runtime.Object)

	// Events returns the published events about an object. If events arrive late, it must wait for them.
	Events func(t *testing.T, about daemonset.Ref) []daemonset.Event

	// Sync returns when Observe shows all earlier writes.
	Sync func(t *testing.T)

	// PauseCache stops all updates of the caches that Observe reads, until the next call of Sync.
	PauseCache func(t *testing.T)

	// StallServer makes the server accept requests without answering them, until resume is called.
	StallServer func(t *testing.T) (resume func())

	// Unsupported lists the functions that are nil because the implementation or the server does not
	// support them. The contract skips the tests that need them. A nil PauseCache or StallServer that is not
	// listed fails the contract, and so does a listed function that is not nil.
	Unsupported []Capability

	// Timeout limits the waits of the tests. A call can take up to twice as long before it fails. Zero
	// means 30 seconds.
	Timeout time.Duration

	// Policies also tests the fields of nodes and pods that only rollout policies read. Set it unless the adapter is never
	// used with Options.Policy or package steer. For most missing fields, the test passes and logs a warning, which go test -v shows.
	Policies bool

	// InPlace also tests clusterapi.PodUpdater, and what policies with prePull or inPlace read.
	InPlace bool

	// OtherPodsNamespace is the name of a second existing namespace, which harnesses can share. If it is set, the contract also tests
	// Objects.OtherPods, and the fields that decide whether pods fit. Set it if the adapter is used with Options.Scheduling or Options.Surge.
	OtherPodsNamespace string

	// StartNodeDeletion gives a node a deletion timestamp: it adds a finalizer, and deletes the node. The function finish removes the
	// finalizer, and returns when the node is gone. Only Policies needs it. If it is nil, the test logs that it cannot check this field.
	StartNodeDeletion func(t *testing.T, node *corev1.Node) (finish func())
}

// Capability is an optional function of a [Harness].
type Capability string

// Values of Capability.
const (
	PauseCache  Capability = "PauseCache"  // implementations without a cache do not support it
	StallServer Capability = "StallServer" // most test servers do not support it
)

// Test tests whether an implementation does what clusterapi.ClusterAPI promises. It calls newHarness for
// each part. The parts do not run in parallel. Each failure quotes its rule from the documentation of the interfaces.
func Test(t *testing.T, newHarness func(t *testing.T) Harness) {
	t.Helper()
	hangs := false
	for _, part := range slices.Concat(methodParts(), readParts(), writeParts()) {
		t.Run(part.name, func(t *testing.T) {
			h := newHarness(t)
			h.Timeout = cmp.Or(h.Timeout, 30*time.Second)
			s := &suite{T: t, Harness: h, hangs: &hangs}
			s.checkCapabilities(part.needs)
			defer func() {
				if t.Failed() {
					t.Logf("the failed check is for this rule of clusterapi.ClusterAPI: %s", s.rule)
				}
			}()
			part.run(s)
		})
		if hangs {
			t.Fatal("the other parts did not run, because they would hang")
		}
	}
}

// The rules that several parts check.
const (
	ruleContext      = "If the context is done, a method returns an error, even if the server does not answer"
	ruleReadMissing  = "A read of an object that does not exist returns a NotFound error"
	ruleComplete     = "The DaemonSet and the revisions must be complete except for managedFields"
	ruleDeleted      = "Once the caches are up to date, Observe returns no deleted objects"
	ruleLive         = "GetDaemonSet and GetRevision return the stored object, even if the caches are stale"
	ruleResult       = "A write that returns an object returns it as stored"
	ruleChange       = "A patch or an update changes only what it requests. A list in a merge patch replaces the stored list"
	ruleNewVersion   = "A write that changes an object gives it a new resource version"
	ruleOldVersion   = "A write with an old resource version returns a Conflict error, and changes nothing"
	ruleRecreated    = "A write to a recreated object returns a Conflict error, and changes nothing"
	ruleWriteMissing = "A patch, update or delete returns a NotFound error if no object has the name"
)

// part tests one promise, in a subtest.
type part struct {
	name  string
	run   func(s *suite)
	needs Capability // empty for most parts
}

// suite contains the state of one part.
type suite struct {
	*testing.T
	Harness

	hangs *bool  // whether a call did not return
	rule  string // what the running check is for, in the words of the documentation of clusterapi.ClusterAPI
}

// Context returns a new context with a deadline for each call, so that a call that waits forever fails.
func (s *suite) Context() context.Context {
	ctx, cancel := context.WithTimeout(s.T.Context(), 2*s.Timeout)
	s.Cleanup(cancel)
	return ctx
}

// checkCapabilities fails if Unsupported is wrong. It skips a part that needs an unsupported capability.
func (s *suite) checkCapabilities(needed Capability) {
	s.Helper()
	supported := map[Capability]bool{PauseCache: s.PauseCache != nil, StallServer: s.StallServer != nil}
	for _, capability := range s.Unsupported {
		require.Contains(s, supported, capability, "Harness.Unsupported contains an unknown name")
		require.False(s, supported[capability], "Harness.Unsupported contains %s, but the function is not nil", capability)
	}
	if needed == "" || supported[needed] {
		return
	}
	require.Contains(s, s.Unsupported, needed, "set Harness.%s, or add it to Harness.Unsupported", needed)
	s.Skipf("the harness does not support %s", needed)
}
