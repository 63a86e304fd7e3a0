package clusterapi

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// methodWrite is a pull, a request or an update in place.
type methodWrite struct {
	Write
	pull  *corev1.Pod
	patch []byte
}

func methodWrites(plan daemonset.Plan) (writes []methodWrite) {
	for _, p := range plan.Pulls {
		ref := daemonset.Ref{Namespace: p.Pod.Namespace, Name: p.Pod.Name}
		writes = append(writes, methodWrite{Write: Write{Verb: CreatePull, Node: p.Node, Ref: ref}, pull: p.Pod})
	}
	for _, r := range plan.Requests {
		writes = append(writes, methodWrite{Write: Write{Verb: SetRequest, Node: r.Node, Ref: r.Pod}, patch: r.Patch})
	}
	for _, u := range plan.Updates {
		writes = append(writes, methodWrite{Write: Write{Verb: UpdatePod, Node: u.Node, Ref: u.Pod}, patch: u.Patch})
	}
	return writes
}

// precondition returns the UID and the resource version in the patch.
func (m methodWrite) precondition() metav1.ObjectMeta {
	var patch metav1.PartialObjectMetadata
	_ = json.Unmarshal(m.patch, &patch) // checkPlan refuses a patch without a readable UID
	return patch.ObjectMeta
}

func (m methodWrite) lacksUID() bool {
	return m.pull == nil && (m.Ref.UID == "" || m.precondition().UID != m.Ref.UID)
}

// applyMethods sends the pulls, requests and updates in parallel, except those that wait after a failure.
func (a *applier) applyMethods(ctx context.Context) {
	var due []methodWrite
	for _, m := range methodWrites(a.plan) {
		if reason := a.stopped(ctx); reason != nil {
			a.skip(m.Write, reason)
		} else if a.backsOff(m.Write) {
			a.skip(m.Write, errEarlierWrite)
		} else {
			due = append(due, m)
		}
	}
	a.recordPods(ctx, inParallel(a.cfg.Parallelism, due, func(m methodWrite) Write {
		send := a.sendPatch
		if m.pull != nil {
			send = a.createPull
		}
		return a.remember(m, send(ctx, m))
	}))
}

func (a *applier) createPull(ctx context.Context, m methodWrite) Write {
	w, pod := m.Write, object(daemonset.PodKind, m.Ref.Namespace, m.Ref.Name)
	a.mu.Lock()
	a.state.pods.ExpectCreation(pod, a.cfg.Now())
	a.mu.Unlock()
	stored, err := a.sendPull(ctx, m)
	if err == nil {
		w.Ref.UID = stored.UID
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.state.pods.Created(pod, w.Ref.UID)
	return w.after(err, apierrors.IsAlreadyExists(err))
}

// checkMethods is the part of checkPlan for pulls, requests and updates.
func checkMethods(plan daemonset.Plan) error {
	if slices.ContainsFunc(plan.Pulls, func(p daemonset.PodPull) bool { return p.Pod == nil }) {
		return errors.New("clusterapi: the plan has a pull without a pod")
	}
	if slices.ContainsFunc(methodWrites(plan), methodWrite.lacksUID) {
		return errNoUID
	}
	return nil
}
