package upstream

import (
	"context"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/conformance"
	"github.com/daemonplan/daemonplan/placement"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
)

// Record runs one stock sync and returns its writes and events.
func Record(ctx context.Context, id string, s daemonset.Snapshot, burst int) (conformance.Case, error) {
	c := conformance.Case{ID: id, Now: s.Now, Burst: burst, Snapshot: s.Objects, Backoff: s.Backoff}
	stock, err := New(ctx, s, burst)
	if err != nil {
		return c, err
	}
	if err := stock.Sync(ctx); err != nil {
		c.Want.Error = err.Error()
	}
	c.Want.Runs = 1
	for _, action := range stock.client.Actions() {
		addWrite(&c.Want, action)
	}
	close(stock.events)
	for text := range stock.events {
		words := strings.SplitN(text, " ", 3) // type, reason and message
		c.Want.Events = append(c.Want.Events, words[0]+" "+words[1])
	}
	for _, delay := range stock.queue.delays {
		c.Want.RequeueAfter = append(c.Want.RequeueAfter, delay.String())
	}
	if created := c.Want.RevisionCreated; created != nil && named(s.Objects.Revisions, created.Name) {
		c.Want.RevisionCreated = nil // the create failed, because the name exists
	}
	for _, choice := range []*conformance.Choice{&c.Want.CreateOnNodes, &c.Want.DeletePods} {
		choice.Count = len(choice.Ever)
		choice.Always = choice.Ever
	}
	slices.Sort(c.Want.Events)
	return c, nil
}

func named(revisions []*appsv1.ControllerRevision, name string) bool {
	return slices.ContainsFunc(revisions, func(r *appsv1.ControllerRevision) bool { return r.Name == name })
}

func addWrite(a *conformance.Answer, action clienttesting.Action) {
	switch resource := action.GetResource().Resource; {
	case resource == "pods":
		addPodWrite(a, action)
	case resource == "controllerrevisions":
		addRevisionWrite(a, action)
	case resource == "daemonsets" && action.Matches("update", "daemonsets/status"):
		a.Status = &objectOf(action).(*appsv1.DaemonSet).Status
	}
}

func addPodWrite(a *conformance.Answer, action clienttesting.Action) {
	switch action := action.(type) {
	case clienttesting.CreateAction:
		pod := action.GetObject().(*corev1.Pod)
		node, _ := placement.TargetNode(pod)
		a.CreateOnNodes.Ever = append(a.CreateOnNodes.Ever, node)
		if a.CreatedTemplate == nil {
			a.CreatedNode = node
			a.CreatedTemplate = &corev1.PodTemplateSpec{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec}
			a.CreatedTemplate.GenerateName, a.CreatedTemplate.Namespace, a.CreatedTemplate.OwnerReferences = "", "", nil
		}
	case clienttesting.PatchAction:
		a.PodPatched = append(a.PodPatched, action.GetName())
	case clienttesting.DeleteAction:
		a.DeletePods.Ever = append(a.DeletePods.Ever, action.GetName())
	}
}

func addRevisionWrite(a *conformance.Answer, action clienttesting.Action) {
	switch action := action.(type) {
	case clienttesting.CreateAction:
		if action.GetVerb() == "update" {
			a.RevisionUpdated = append(a.RevisionUpdated, revisionOf(action))
			return
		}
		created := revisionOf(action)
		a.RevisionCreated = &created
	case clienttesting.PatchAction:
		a.RevisionPatched = append(a.RevisionPatched, action.GetName())
	case clienttesting.DeleteAction:
		a.RevisionDeleted = append(a.RevisionDeleted, action.GetName())
	}
}

func revisionOf(action clienttesting.Action) conformance.Revision {
	r := objectOf(action).(*appsv1.ControllerRevision)
	return conformance.Revision{Name: r.Name, Revision: r.Revision, Hash: r.Labels[appsv1.ControllerRevisionHashLabelKey]}
}

func objectOf(action clienttesting.Action) runtime.Object {
	return action.(interface{ GetObject() runtime.Object }).GetObject()
}
