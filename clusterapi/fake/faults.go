package fake

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// ErrCrashed is the error of all calls after the client crashed or was closed.
var ErrCrashed = errors.New("fake: the client has crashed")

// Call is a method of clusterapi.ClusterAPI or steering.Client, or a group of methods.
type Call string

// Values of Call.
const (
	AnyWrite Call = "write" // all methods except reads and RecordEvent

	Observe               Call = "Observe"
	GetDaemonSet          Call = "GetDaemonSet"
	GetRevision           Call = "GetRevision"
	CreatePod             Call = "CreatePod"
	PatchPod              Call = "PatchPod"
	UpdatePod             Call = "UpdatePod"
	DeletePod             Call = "DeletePod"
	CreateRevision        Call = "CreateRevision"
	UpdateRevision        Call = "UpdateRevision"
	PatchRevision         Call = "PatchRevision"
	DeleteRevision        Call = "DeleteRevision"
	PatchDaemonSet        Call = "PatchDaemonSet"
	UpdateDaemonSetStatus Call = "UpdateStatus"
	RecordEvent           Call = "RecordEvent"

	PatchConditions    Call = "PatchConditions"
	MayUpdateRevisions Call = "MayUpdateRevisions"
	PatchNode          Call = "PatchNode"
)

func (c Call) isWrite() bool {
	return !slices.Contains([]Call{Observe, GetDaemonSet, GetRevision, RecordEvent, MayUpdateRevisions}, c)
}

// When is the time of a fault in a call.
type When uint8

// Values of When.
const (
	Before When = iota // the server does not receive the call
	After              // the call takes effect, but the client does not receive the result
)

// Fault lets calls of a client fail.
type Fault struct {
	Call  Call   // the affected calls; empty means all
	Node  string // if it is not empty, the fault affects only creates of pods for this node
	Skip  int    // number of affected calls that work before the fault
	Times int    // number of calls that fail; zero means one, and a negative number means all
	When  When   // whether the calls take effect
	Err   error  // result of the call; nil means that it succeeds
	Stall bool   // the server does not answer, so the call returns when its context is done
	Crash bool   // the client crashes, so this call and all later ones return ErrCrashed
}

// Inject adds a fault to a client. If several faults affect a call, only the oldest one applies.
func (cl *Client) Inject(fault Fault) {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	fault.Times = cmp.Or(fault.Times, 1)
	cl.faults = append(cl.faults, &fault)
}

// ClearFaults removes all faults, including random ones.
func (cl *Client) ClearFaults() {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	cl.faults, cl.chaos = nil, Chaos{}
}

// Crashed returns whether the client crashed or was closed.
func (cl *Client) Crashed() bool {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	return cl.crashed
}

// Writes returns the number of write calls, including failed ones.
func (cl *Client) Writes() int {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	return cl.writes
}

// Chaos contains the probabilities of random faults, from 0 to 1.
type Chaos struct {
	Refuse float64 // the server refuses a call with an error that allows a retry
	Lose   float64 // a write takes effect, but returns a timeout

	// The following faults affect events. The sum of their probabilities must not exceed 1.
	Drop   float64 // the event is lost
	Repeat float64 // the event is delivered twice
	Delay  float64 // the next call of Events returns the event and later events of the object
}

// SetChaos adds random faults to the calls and events of the client. The zero value ends them.
func (cl *Client) SetChaos(chaos Chaos) {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	cl.chaos = chaos
}

// request identifies the method and the object of a call.
type request struct {
	call Call
	key  types.NamespacedName
	node string
}

// call runs one call of a client with its faults.
func call[R any](ctx context.Context, cl *Client, r request, function func() (R, error)) (R, error) {
	var none R
	if err := ctx.Err(); err != nil {
		return none, err
	}
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	if cl.crashed {
		return none, ErrCrashed
	}
	if r.call.isWrite() {
		cl.writes++
	}
	fault := cl.nextFault(r)
	if fault.When == Before {
		if err := cl.apply(ctx, fault); err != nil {
			return none, err
		}
		return function()
	}
	result, err := function()
	if err := cl.apply(ctx, fault); err != nil {
		return none, err
	}
	return result, err
}

// apply returns the error of the fault.
func (cl *Client) apply(ctx context.Context, fault Fault) error {
	if fault.Stall {
		cl.cluster.mu.Unlock()
		<-ctx.Done()
		cl.cluster.mu.Lock()
		return ctx.Err()
	}
	if fault.Crash {
		cl.close()
		return ErrCrashed
	}
	return fault.Err
}

// nextFault returns the fault of a call. The zero value has no effect.
func (cl *Client) nextFault(r request) Fault {
	for i, fault := range cl.faults {
		affected := fault.Call == "" || fault.Call == r.call || fault.Call == AnyWrite && r.call.isWrite()
		if !affected || fault.Node != "" && fault.Node != r.node {
			continue
		}
		if fault.Skip > 0 {
			fault.Skip--
			return Fault{}
		}
		if fault.Times--; fault.Times == 0 {
			cl.faults = slices.Delete(cl.faults, i, i+1)
		}
		return *fault
	}
	if cl.chaos == (Chaos{}) {
		return Fault{}
	}
	return cl.randomFault(r)
}

// randomFault depends on the call and on the number of equal calls before, not on the order of parallel calls.
func (cl *Client) randomFault(r request) Fault {
	cl.chaosCalls[r]++
	random := cl.cluster.random("chaos", string(r.call), r.key.String(), r.node, strconv.Itoa(cl.chaosCalls[r]))
	switch number := random.Float64(); {
	case number < cl.chaos.Refuse:
		return Fault{Err: []error{
			apierrors.NewInternalError(errors.New("chaos")),
			apierrors.NewTooManyRequests("chaos", 1),
			apierrors.NewServerTimeout(schema.GroupResource{}, string(r.call), 1),
		}[random.IntN(3)]}
	case number < cl.chaos.Refuse+cl.chaos.Lose && r.call.isWrite():
		return Fault{When: After, Err: apierrors.NewTimeoutError("chaos", 1)}
	}
	return Fault{}
}
