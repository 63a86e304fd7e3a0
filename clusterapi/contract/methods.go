package contract

import (
	"bytes"
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// methodParts returns the tests of the rules that apply to all methods. They run first, because they find
// methods that do not return.
func methodParts() []part {
	return []part{
		{name: "methods do not share memory with the caller", run: testMemory},
		{name: "methods return an error if the context was done before", run: testContextDone},
		{name: "methods return when the context is done", run: testStalledServer, needs: StallServer},
		{name: "methods can be called concurrently", run: testConcurrentCalls},
	}
}

// call is a call of one method that succeeds on the objects of a fixture.
type call struct {
	name     string
	argument any // an object or a patch; nil if the method has no such argument
	run      func(ctx context.Context) (result any, err error)
}

// fixture contains the objects that the calls use.
type fixture struct {
	ds       *appsv1.DaemonSet
	pod      *corev1.Pod
	revision *appsv1.ControllerRevision
}

func (s *suite) fixture() fixture {
	s.Helper()
	f := fixture{ds: s.daemonSet(), pod: create(s, s.pod("old", nil)), revision: create(s, s.revision("old", nil))}
	s.Sync(s.T)
	return f
}

// calls returns one call of each method. They succeed in this order.
func (s *suite) calls(f fixture) []call {
	s.Helper()
	api, key := s.API, keyOf(f.ds)
	pod, revision, updated, ds := s.pod("new", f.ds), s.revision("new", f.ds), f.revision.DeepCopy(), f.ds.DeepCopy()
	updated.Revision++
	ds.Status.NumberReady++
	podPatch := metadataPatch(s, refOf(f.pod), map[string]any{"labels": map[string]string{"patched": "1"}})
	revisionPatch := metadataPatch(s, refOf(f.revision), map[string]any{"labels": map[string]string{"patched": "1"}})
	templateChange := templatePatch(s, f.ds)
	return []call{
		{"Observe", nil, func(ctx context.Context) (any, error) { return api.Observe(ctx, key) }},
		{"GetDaemonSet", nil, func(ctx context.Context) (any, error) { return api.GetDaemonSet(ctx, key) }},
		{"GetRevision", nil, func(ctx context.Context) (any, error) { return api.GetRevision(ctx, keyOf(updated)) }},
		{"CreatePod", pod, func(ctx context.Context) (any, error) { return api.CreatePod(ctx, pod) }},
		{"PatchPod", podPatch, func(ctx context.Context) (any, error) { return api.PatchPod(ctx, refOf(f.pod), podPatch) }},
		{"CreateRevision", revision, func(ctx context.Context) (any, error) { return api.CreateRevision(ctx, revision) }},
		{"UpdateRevision", updated, func(ctx context.Context) (any, error) { return api.UpdateRevision(ctx, updated) }},
		{"PatchRevision", revisionPatch, func(ctx context.Context) (any, error) {
			return api.PatchRevision(ctx, refOf(f.revision), revisionPatch)
		}},
		{"PatchDaemonSet", templateChange, func(ctx context.Context) (any, error) { return api.PatchDaemonSet(ctx, refOf(f.ds), templateChange) }},
		{"UpdateStatus", ds, func(ctx context.Context) (any, error) { return api.UpdateStatus(ctx, ds) }},
		{"RecordEvent", nil, func(ctx context.Context) (any, error) {
			api.RecordEvent(ctx, refOf(f.ds), daemonset.Event{Type: corev1.EventTypeNormal, Reason: "Contract"})
			return true, nil
		}},
		{"DeletePod", nil, func(ctx context.Context) (any, error) { return true, api.DeletePod(ctx, refOf(f.pod)) }},
		{"DeleteRevision", nil, func(ctx context.Context) (any, error) { return true, api.DeleteRevision(ctx, refOf(f.revision)) }},
	}
}

// run makes a call. It stops the test if the call does not return soon after its context is done.
func (s *suite) run(ctx context.Context, c call) (result any, err error) {
	s.Helper()
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		result, err = c.run(ctx)
	}()
	select {
	case <-returned:
		return result, err
	case <-ctx.Done():
	}
	deadline, cancel := context.WithTimeout(s.Context(), s.Timeout)
	defer cancel()
	select {
	case <-returned:
	case <-deadline.Done():
		s.rule = ruleContext
		*s.hangs = true
		s.Fatalf("%s did not return within %s after its context was done", c.name, s.Timeout)
	}
	return result, err
}

// testMemory modifies the arguments and the results of each call. The following reads must not show this.
func testMemory(s *suite) {
	f := s.fixture()
	for _, c := range s.calls(f) {
		ctx, cancel := context.WithTimeout(s.Context(), s.Timeout)
		s.rule = "Without an error, a method that returns a pointer returns an object"
		before := fieldsOf(s, c.argument)
		result, err := s.run(ctx, c)
		cancel()
		require.NoError(s, err, c.name)
		require.NotNil(s, result, "%s returned neither an object nor an error", c.name)
		s.rule = "Methods do not modify or keep their arguments. The caller owns the results"
		requireSameFields(s, c.name+" modified its argument", before, fieldsOf(s, c.argument))
		modify(c.argument)
		modify(result)
		reads := []any{s.observe()}
		if ds, err := s.API.GetDaemonSet(s.Context(), keyOf(f.ds)); err == nil {
			reads = append(reads, ds)
		}
		if revision, err := s.API.GetRevision(s.Context(), keyOf(f.revision)); err == nil {
			reads = append(reads, revision)
		}
		text, err := json.Marshal(reads)
		require.NoError(s, err)
		require.False(s, bytes.Contains(text, []byte("modified")), "%s shares memory with its caller", c.name)
		if c.name == "PatchDaemonSet" { // the next call sends the same resource version
			s.rule = "A patch without a change keeps the resource version"
			require.Equal(s, f.ds.ResourceVersion, get(s, f.ds).ResourceVersion, c.name)
		}
	}
}

// modify changes the metadata of an object, or a patch.
func modify(value any) {
	switch value := value.(type) {
	case []byte:
		clear(value)
	case object:
		for key := range value.GetLabels() {
			value.GetLabels()[key] = "modified"
		}
	}
}

func testContextDone(s *suite) {
	s.rule = ruleContext
	f := s.fixture()
	done, cancel := context.WithCancel(s.Context())
	cancel()
	for _, c := range s.calls(f) {
		if _, err := s.run(done, c); c.name != "RecordEvent" {
			require.Error(s, err, "%s returned no error", c.name)
		}
	}
	s.rule = "A write that was not sent by then is never sent"
	requireEqual(s, "the DaemonSet", f.ds, get(s, f.ds))
	requireEqual(s, "the pod", f.pod, get(s, f.pod))
	requireEqual(s, "the revision", f.revision, get(s, f.revision))
	s.requireMissing(s.pod("new", nil))
	s.requireMissing(s.revision("new", nil))
}

// testStalledServer accepts results of Observe, because it can read from caches.
func testStalledServer(s *suite) {
	s.rule = ruleContext
	calls := s.calls(s.fixture())
	resume := s.StallServer(s.T)
	defer resume()
	for _, c := range calls {
		timeout := 50 * time.Millisecond
		if c.name == "RecordEvent" {
			timeout = s.Timeout
		}
		ctx, cancel := context.WithTimeout(s.Context(), timeout)
		_, err := s.run(ctx, c)
		if c.name == "RecordEvent" {
			s.rule = "RecordEvent must not wait for the network"
			require.NoError(s, ctx.Err(), "RecordEvent waited for the server")
		} else if c.name != "Observe" {
			s.rule = ruleContext
			require.Error(s, err, "%s returned no error, but the server did not answer", c.name)
		}
		cancel()
	}
}

// testConcurrentCalls finds data races if the race detector is enabled.
func testConcurrentCalls(s *suite) {
	s.rule = "Several goroutines can call the methods at the same time"
	calls := s.calls(s.fixture())
	ctx, cancel := context.WithTimeout(s.Context(), s.Timeout)
	defer cancel()
	running := make([]sync.WaitGroup, len(calls))
	for i, c := range calls {
		for range 4 {
			running[i].Go(func() { _, _ = c.run(ctx) }) // conflicts are correct
		}
	}
	for i, c := range calls {
		// Wait through s.run, because it reports calls that do not return.
		c.run = func(context.Context) (any, error) {
			running[i].Wait()
			return true, nil
		}
		_, _ = s.run(ctx, c)
		require.NoError(s, ctx.Err(), "%s took longer than %s", c.name, s.Timeout)
	}
}
