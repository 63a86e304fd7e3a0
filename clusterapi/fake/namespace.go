package fake

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// TerminateNamespace deletes a namespace and its objects. The API server then refuses new objects with a
// Forbidden error that has the cause NamespaceTerminating. The namespace never finishes terminating.
func (c *Cluster) TerminateNamespace(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.terminating[name] = true
	c.scheduleGarbageCollector()
}

// LimitPods sets a quota for the pods in a namespace that have not finished. The API server refuses more
// pods with a Forbidden error. A negative limit removes the quota.
func (c *Cluster) LimitPods(namespaceName string, limit int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.podLimits[namespaceName] = limit
}

func (c *Cluster) checkNamespace(resource schema.GroupResource, obj metav1.Object) error {
	name := obj.GetNamespace()
	if !c.terminating[name] {
		return nil
	}
	err := apierrors.NewForbidden(resource, obj.GetName(),
		fmt.Errorf("unable to create new content in namespace %s because it is being terminated", name))
	err.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause, Field: "metadata.namespace"}}
	return err
}

func (c *Cluster) checkQuota(obj metav1.Object) error {
	limit, ok := c.podLimits[obj.GetNamespace()]
	if _, isPod := obj.(*corev1.Pod); !isPod || !ok || limit < 0 {
		return nil
	}
	running := slices.DeleteFunc(c.pods.objects.in(obj.GetNamespace()), kube.Finished)
	if len(running) < limit {
		return nil
	}
	return apierrors.NewForbidden(c.pods.resource, obj.GetName(),
		fmt.Errorf("exceeded quota: pods, requested: count=1, used: count=%d, limited: count=%d", len(running), limit))
}
