package clusterapi

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
)

// createPods creates pods in batches of 1, 2, 4, and so on, as Kubernetes does. If a batch fails, the rest is
// skipped, so that a problem with all pods causes only a few errors.
func (a *applier) createPods(ctx context.Context) {
	pending := a.orderCreates(a.plan.Creates)
	reason := a.stopped(ctx)
	for size := 1; len(pending) > 0 && reason == nil; size *= 2 {
		batch := pending[:min(size, len(pending))]
		pending = pending[len(batch):]
		writes := inParallel(a.cfg.Parallelism, batch, func(c daemonset.PodCreate) Write { return a.createPod(ctx, c) })
		a.recordPods(ctx, writes)
		reason = a.stopped(ctx)
		if slices.ContainsFunc(writes, func(w Write) bool { return w.Outcome == Failed }) {
			reason = errEarlierWrite
		}
	}
	for _, c := range pending {
		a.skip(Write{Verb: CreatePod, Node: c.Node}, reason)
	}
}

// orderCreates moves the nodes on which the previous create failed to the end. If there are several, the order of the
// other nodes changes with every sync, as in Kubernetes. A group of nodes with the same problem then does not delay
// the healthy nodes behind it. orderCreates also forgets the names of pods that the cache shows.
func (a *applier) orderCreates(creates []daemonset.PodCreate) []daemonset.PodCreate {
	defer a.hold(a.state)()
	planner, names := a.state.planner, a.state.names
	maps.DeleteFunc(names, func(node, pod string) bool {
		return planner.Node(node) == nil || a.state.pod(types.NamespacedName{Namespace: a.key.Namespace, Name: pod}) != nil
	})
	var first, last []daemonset.PodCreate
	for _, c := range creates {
		if names[c.Node] == "" {
			first = append(first, c)
		} else {
			last = append(last, c)
		}
	}
	if len(last) > 1 {
		hash := func(c daemonset.PodCreate) string { return podName("", c.Node, strconv.Itoa(a.state.lock.applied)) }
		slices.SortFunc(first, func(x, y daemonset.PodCreate) int { return strings.Compare(hash(x), hash(y)) })
	}
	return append(first, last...)
}

func (a *applier) createPod(ctx context.Context, c daemonset.PodCreate) Write {
	w := Write{Verb: CreatePod, Node: c.Node, Outcome: Skipped}
	pod := a.plan.Pod(c)
	pod.Name = a.chooseName(c, cmp.Or(pod.Labels[appsv1.ControllerRevisionHashLabelKey], a.plan.Revision.Hash))
	if pod.Name == "" {
		return w
	}
	w.Ref = daemonset.Ref{Namespace: pod.Namespace, Name: pod.Name}
	stored, err := callForObject(ctx, w.Ref, a.cfg.API.CreatePod, pod)
	created, leaked := err == nil, false
	if created {
		w.Ref.UID = stored.UID
		a.checkCreationTime(ctx, stored)
		leaked, err = a.plan.CheckCreated(a.daemonSet, c, stored)
	}
	if leaked {
		// If the deletion fails, the pod stays. The next sync must not wait until the cache shows the pod.
		_ = call(ctx, func(ctx context.Context) error { return a.cfg.API.DeletePod(ctx, w.Ref) })
		w.Ref.UID = ""
	}
	if !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) { // otherwise no pod is needed any more
		w = w.after(err, apierrors.IsAlreadyExists(err)) // an earlier create took effect, or another pod has the name
	}
	defer a.hold(a.state)()
	a.state.pods.Created(object(daemonset.PodKind, w.Ref.Namespace, w.Ref.Name), w.Ref.UID)
	if w.Outcome == AlreadyDone {
		a.result.requeueWithin(takenNameDelay)
	}
	if a.nameTaken(w) || created && err != nil { // the next pod would probably be useless too
		key := backoff.Key{Owner: a.state.uid, Generation: a.daemonSet.Status.ObservedGeneration, Node: c.Node, Create: true}
		a.result.requeueWithin(a.cfg.Backoff.Record(key, a.cfg.Now()).Delay)
	}
	return w
}

// nameTaken reports whether the API server refused a create because a pod that does not belong to the DaemonSet has the
// name. If the cache shows no such pod, an earlier create of the Driver took effect, and the cache will show its pod.
func (a *applier) nameTaken(w Write) bool {
	old := a.state.pod(types.NamespacedName{Namespace: w.Ref.Namespace, Name: w.Ref.Name})
	return w.Outcome == AlreadyDone && old != nil && !metav1.IsControlledBy(old, a.daemonSet)
}

// chooseName returns the name of the new pod, and expects its creation. If the cache does not show the last
// pod that the Driver tried to create on the node, the new pod gets the same name. If that pod exists
// after all, the API server then refuses a duplicate.
//
// With DeterministicNames, the name is empty while an old pod still has it. The deletion of that pod triggers the next
// sync.
func (a *applier) chooseName(c daemonset.PodCreate, hash string) string {
	defer a.hold(a.state)()
	name, hashed := a.state.names[c.Node], []string{string(a.state.uid), c.Node, hash}
	if a.cfg.DeterministicNames {
		name = podName(a.key.Name, hashed...)
		old := a.state.planner.Pod(types.NamespacedName{Namespace: a.key.Namespace, Name: name})
		if old != nil && metav1.IsControlledBy(old, a.daemonSet) {
			return ""
		}
	} else if name == "" {
		name = podName(a.key.Name, append(hashed, strconv.FormatInt(a.cfg.Now().UnixNano(), 10))...)
	}
	a.state.names[c.Node] = name
	a.state.pods.ExpectCreation(object(daemonset.PodKind, a.key.Namespace, name), a.cfg.Now())
	return name
}

// deletePods deletes all pods in parallel. Each planned deletion of a failed pod advances the backoff of its node,
// even if the API server refuses the deletion.
func (a *applier) deletePods(ctx context.Context) {
	if reason := a.stopped(ctx); reason != nil {
		for _, d := range a.plan.Deletes {
			a.skip(deleteWrite(d), reason)
		}
		return
	}
	for _, key := range a.plan.Failures {
		if slices.ContainsFunc(a.plan.Deletes, func(d daemonset.PodDelete) bool { return d.Node == key.Node }) {
			a.cfg.Backoff.Record(key, a.now)
		}
	}
	a.recordPods(ctx, inParallel(a.cfg.Parallelism, a.plan.Deletes, func(d daemonset.PodDelete) Write { return a.deletePod(ctx, d) }))
}

func deleteWrite(d daemonset.PodDelete) Write {
	if d.Reason == daemonset.PullEnded {
		return Write{Verb: DeletePull, Node: d.Node, Ref: d.Pod}
	}
	return Write{Verb: DeletePod, Node: d.Node, Ref: d.Pod}
}

func (a *applier) deletePod(ctx context.Context, d daemonset.PodDelete) Write {
	err := call(ctx, func(ctx context.Context) error { return a.cfg.API.DeletePod(ctx, d.Pod) })
	w := deleteWrite(d).after(err, apierrors.IsNotFound(err) || apierrors.IsConflict(err)) // no pod has this UID
	if w.Outcome == Failed {
		return w
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.state.pods.ExpectDeletion(object(daemonset.PodKind, d.Pod.Namespace, d.Pod.Name), d.Pod.UID, a.cfg.Now())
	return w
}

// recordPods adds writes to pods to the result, and publishes an event for each.
func (a *applier) recordPods(ctx context.Context, writes []Write) {
	a.result.Writes = append(a.result.Writes, writes...)
	for _, w := range writes {
		if event, ok := eventFor(w); ok && (!a.cfg.NoPodEvents || w.Outcome != Done) {
			a.cfg.API.RecordEvent(ctx, a.plan.DaemonSetRef, event)
		}
	}
}

// eventFor returns the event that users see for a write to a pod. Creates and deletes have the same reasons as in Kubernetes.
func eventFor(w Write) (event daemonset.Event, ok bool) {
	words := map[Verb]struct{ success, failure, action string }{
		CreatePod:  {"SuccessfulCreate", "FailedCreate", "Created"},
		DeletePod:  {"SuccessfulDelete", "FailedDelete", "Deleted"},
		CreatePull: {"Pulling", "FailedPull", "Created pull"},
		DeletePull: {"PullEnded", "FailedDelete", "Deleted pull"},
		SetRequest: {"SuccessfulPatch", "FailedPatch", "Changed the request of"},
		UpdatePod:  {"SuccessfulPatch", "FailedPatch", "Patched"},
	}[w.Verb]
	switch w.Outcome {
	case Done:
		note := fmt.Sprintf("%s pod %s on node %s", words.action, w.Ref.Name, w.Node)
		return daemonset.Event{Type: corev1.EventTypeNormal, Reason: words.success, Note: note}, true
	case Failed:
		return daemonset.Event{Type: corev1.EventTypeWarning, Reason: words.failure, Note: (&ApplyError{w}).Error()}, true
	case AlreadyDone, Skipped:
	}
	return event, false
}

// inParallel calls f for all items and returns the results in the same order. A positive limit is the largest
// number of parallel calls.
func inParallel[T any](limit int, items []T, f func(T) Write) []Write {
	writes := make([]Write, len(items))
	slots := make(chan struct{}, cmp.Or(max(limit, 0), len(items)))
	var calls sync.WaitGroup
	for i, item := range items {
		slots <- struct{}{}
		calls.Go(func() {
			defer func() { <-slots }()
			writes[i] = f(item)
		})
	}
	calls.Wait()
	return writes
}
