package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
)

const (
	pageSize = 500
	maxReads = 3 // if page tokens expire
)

// podScope says which pods a command needs.
type podScope int

const (
	selectedPods  podScope = iota // those that the DaemonSets select, and their pull pods
	namespacePods                 // also those that a DaemonSet must release
	allPods                       // also those that use resources of the nodes, and the PriorityClasses
)

// query says which objects a command needs.
type query struct {
	namespaces []string // an empty name means all
	name       string   // of the DaemonSet; empty for all
	manifests  bool     // the DaemonSets need not exist
	pods       podScope
	events     bool
	keepPages  bool

	nodesOptional bool // the command also works with a role that is limited to the namespace
}

// listing contains the answer to a query. It reads JSON, because the Go types would lose the fields of newer servers.
type listing struct {
	query
	app     *app
	cluster dump.Cluster
	pages   [][]byte // only with keepPages
}

// read answers a query. If a page token expires, it starts again, because the earlier pages can contain deleted objects.
func (a *app) read(ctx context.Context, q query) (*listing, error) {
	for attempt := 1; ; attempt++ {
		l := &listing{query: q, app: a, cluster: dump.Cluster{Trim: true}}
		if err := l.readAll(ctx); !apierrors.IsResourceExpired(err) || attempt == maxReads {
			return l, err
		}
	}
}

// readSnapshot answers a query that has a name.
func (a *app) readSnapshot(ctx context.Context, q query) (daemonset.Snapshot, error) {
	l, err := a.read(ctx, q)
	if err != nil {
		return daemonset.Snapshot{}, err
	}
	ds := l.cluster.DaemonSets()[0]
	return daemonset.Snapshot{Objects: ds.Objects, Now: time.Now()}, ds.Err
}

func (l *listing) readAll(ctx context.Context) error {
	for _, step := range []func(context.Context) error{l.readDaemonSets, l.readPods, l.readEvents, l.readPriorityClasses} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	// A revision with other labels can have the name that the next revision needs.
	if err := l.list(ctx, "controllerrevisions", metav1.ListOptions{}, l.namespaces...); err != nil {
		return err
	}
	err := l.list(ctx, "nodes", metav1.ListOptions{}, metav1.NamespaceAll)
	if l.nodesOptional && apierrors.IsForbidden(err) {
		return nil
	}
	if err != nil || !l.events || l.pods == allPods {
		return err
	}
	return l.readPortHolders(ctx)
}

// readDaemonSets also limits the further lists to the namespaces that have DaemonSets.
func (l *listing) readDaemonSets(ctx context.Context) error {
	var options metav1.ListOptions
	if l.name != "" {
		options.FieldSelector = "metadata.name=" + l.name
	}
	if err := l.list(ctx, "daemonsets", options, l.namespaces...); err != nil || l.manifests {
		return err
	}
	var namespaces []string
	for _, ds := range l.cluster.DaemonSets() {
		namespaces = append(namespaces, ds.Namespace)
	}
	switch {
	case len(namespaces) > 0:
		l.namespaces = slices.Compact(namespaces)
		return nil
	case l.name != "":
		return l.app.notFound(l.name)
	case l.namespaces[0] == metav1.NamespaceAll:
		return errors.New("the cluster has no DaemonSets")
	}
	return fmt.Errorf("the namespace %s has no DaemonSets; -A selects all namespaces", l.namespaces[0])
}

func (l *listing) readPods(ctx context.Context) error {
	switch l.pods {
	case selectedPods:
		return l.readSelectedPods(ctx)
	case allPods:
		if err := l.list(ctx, "pods", metav1.ListOptions{}, metav1.NamespaceAll); !apierrors.IsForbidden(err) {
			return err
		}
		l.app.noteOnce("no permission to list the pods of all namespaces, so pods can seem to fit where they do not")
	case namespacePods:
	}
	return l.list(ctx, "pods", metav1.ListOptions{}, l.namespaces...)
}

func (l *listing) readSelectedPods(ctx context.Context) error {
	for _, ds := range l.cluster.DaemonSets() {
		if ds.Err != nil {
			continue
		}
		var options metav1.ListOptions
		if selector, err := metav1.LabelSelectorAsSelector(ds.Objects.DaemonSet.Spec.Selector); err == nil { // the plan reports errors
			options.LabelSelector = selector.String()
		}
		if err := l.list(ctx, "pods", options, ds.Namespace); err != nil {
			return err
		}
		if obj := ds.Objects.DaemonSet; metav1.HasAnnotation(obj.ObjectMeta, policy.Annotation) || steer.HasOwnPolicy(obj) { // the selector matches no pull pods
			options.LabelSelector = daemonset.PullLabel + "=" + string(ds.Objects.DaemonSet.UID)
			if err := l.list(ctx, "pods", options, ds.Namespace); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *listing) readEvents(ctx context.Context) error {
	if !l.events {
		return nil
	}
	ofOwner := "involvedObject.kind=DaemonSet"
	if l.name != "" {
		ofOwner += ",involvedObject.name=" + l.name
	}
	for _, namespace := range l.namespaces {
		for _, selector := range []string{ofOwner, "involvedObject.kind=Pod"} { // causes also come from normal events and deleted pods
			err := l.list(ctx, "events", metav1.ListOptions{FieldSelector: selector}, namespace)
			if apierrors.IsForbidden(err) {
				l.app.noteOnce("no permission to list events, so causes such as a refused pod, a volume or a probe can be missing")
			} else if err != nil {
				return err
			}
		}
	}
	return nil
}

// readPriorityClasses does not fail without the classes, because an answer that needs one says what it assumes instead.
func (l *listing) readPriorityClasses(ctx context.Context) error {
	if l.pods != allPods {
		return nil
	}
	err := l.list(ctx, "priorityclasses", metav1.ListOptions{}, metav1.NamespaceAll)
	if apierrors.IsResourceExpired(err) {
		return err
	}
	if err != nil && l.keepPages {
		l.app.noteOnce("the dump lacks the PriorityClasses: " + oneLine(err.Error()))
	}
	return nil
}

// list adds all pages of a resource in each namespace.
func (l *listing) list(ctx context.Context, resource string, options metav1.ListOptions, namespaces ...string) error {
	client := l.app.client.CoreV1().RESTClient()
	switch resource {
	case "daemonsets", "controllerrevisions":
		client = l.app.client.AppsV1().RESTClient()
	case "priorityclasses":
		client = l.app.client.SchedulingV1().RESTClient()
	}
	options.Limit = pageSize
	for _, namespace := range namespaces {
		for more := true; more; more = options.Continue != "" {
			result := client.Get().Namespace(namespace).Resource(resource).VersionedParams(&options, scheme.ParameterCodec).
				SetHeader("Accept", "application/json").Do(ctx)
			page, err := result.Raw()
			if err != nil {
				return result.Error() // with the message of the server
			}
			if options.Continue, err = l.add(resource, page); err != nil {
				return err
			}
		}
	}
	return nil
}

// add adds a page, and returns the token of the next one.
func (l *listing) add(resource string, page []byte) (string, error) {
	var list struct{ Metadata *metav1.ListMeta }
	if err := json.Unmarshal(page, &list); err != nil || list.Metadata == nil {
		return "", fmt.Errorf("the answer of the server is not a list of %s; check its address", resource)
	}
	if l.keepPages {
		l.pages = append(l.pages, page)
	}
	return list.Metadata.Continue, l.cluster.Read(resource+".json", bytes.NewReader(page))
}

// noteOnce prints a message unless it has done so before.
func (a *app) noteOnce(message string) {
	if !slices.Contains(a.noted, message) {
		a.noted = append(a.noted, message)
		a.warnf("%s", message)
	}
}
