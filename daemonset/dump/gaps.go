package dump

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

const dumpCommand = "kubectl get daemonsets,nodes,pods,controllerrevisions,events,priorityclasses -A -o yaml"

// Check compares DaemonSets of the Cluster with their stored status. The notes say what seems to be missing, and then what
// is unknown. An error means that plans are wrong. Without pods, for example, they create new ones on all nodes.
func (c *Cluster) Check(daemonSets ...DaemonSet) (notes []string, err error) {
	daemonSets = slices.DeleteFunc(slices.Clone(daemonSets), func(ds DaemonSet) bool { return ds.Err != nil || ds.Objects.DaemonSet == nil })
	if kinds := c.missingKinds(daemonSets); len(kinds) > 0 {
		return nil, fmt.Errorf("the dump has no %s, although the status of its DaemonSets counts some, so the output is wrong. "+
			"Create the dump with: %s", strings.Join(kinds, " and no "), dumpCommand)
	}
	var unknown []string
	names := map[history][]string{}
	for _, ds := range daemonSets {
		if gap := c.gapOf(ds.Objects.DaemonSet); gap != "" {
			notes = append(notes, gap+", so the output may be wrong. Create the dump with: "+dumpCommand)
		}
		if fields := plain.MarkedFields(ds.Objects.DaemonSet.Spec.Template.Annotations); len(fields) > 0 && ds.Objects.DaemonSet.ResourceVersion != "" {
			unknown = append(unknown, fmt.Sprintf("the template of %s has fields that this program does not know: %s. "+
				"They are compared as annotations, and their effect is unknown", ds.key(), listSome(fields)))
		}
		names[ds.history] = append(names[ds.history], ds.key())
	}
	if list := names[inferredHistory]; len(list) > 0 {
		notes = append(notes, "has no ControllerRevisions of "+listSome(list)+", so rollbacks are not recognized")
	}
	return append(notes, unknown...), errors.Join(
		historyError(names[lostHistory], "the updated pods differ from the stored status"),
		historyError(names[lostRecord], "the rollout policy keeps the state of the running update there"),
	)
}

func historyError(names []string, cause string) error {
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("the dump has no ControllerRevisions of %s, and %s, so the output is wrong. Create the dump with: %s",
		listSome(names), cause, dumpCommand)
}

// missingKinds returns the kinds without any object, although a status counts some.
func (c *Cluster) missingKinds(daemonSets []DaemonSet) []string {
	var missing []string
	if len(c.nodes) == 0 && slices.ContainsFunc(daemonSets, func(ds DaemonSet) bool { return ds.Objects.DaemonSet.Status.DesiredNumberScheduled > 0 }) {
		missing = append(missing, "Nodes")
	}
	if len(c.pods) == 0 && slices.ContainsFunc(daemonSets, func(ds DaemonSet) bool { return ds.Objects.DaemonSet.Status.CurrentNumberScheduled > 0 }) {
		missing = append(missing, "Pods")
	}
	return missing
}

// gapOf describes the nodes or pods that the status counts and the dump lacks. It is empty if there are none.
func (c *Cluster) gapOf(ds *appsv1.DaemonSet) string {
	pods, withoutNode, belongs := 0, 0, belongsTo(ds)
	for _, pod := range c.pods[ds.Namespace] {
		if !belongs(pod) {
			continue
		}
		pods++
		if _, ok := c.known[identity{kind: nodeKind, name: pod.Spec.NodeName}]; !ok && pod.Spec.NodeName != "" {
			withoutNode++
		}
	}
	counts := func(n int32, noun string) string {
		return fmt.Sprintf("the status of %s/%s counts %s", ds.Namespace, ds.Name, plain.Count(int(n), noun))
	}
	desired, current := ds.Status.DesiredNumberScheduled, ds.Status.CurrentNumberScheduled
	switch least := leastPods(ds); {
	case len(c.nodes) < int(desired):
		return fmt.Sprintf("%s, but the dump has %d", counts(desired, "node"), len(c.nodes))
	case pods-withoutNode >= least: // the status does not count the pods of deleted nodes
		return ""
	case pods == 0:
		return fmt.Sprintf("%s, but the namespace %s has none of them", counts(current, "pod"), ds.Namespace)
	case pods < least:
		return fmt.Sprintf("%s, but the dump has %d", counts(current, "pod"), pods)
	}
	return fmt.Sprintf("%s, but the dump lacks the nodes of %d", counts(current, "pod"), withoutNode)
}

// leastPods returns how many pods a complete dump has at least. Pods are listed at another moment than the status. In
// between, someone can delete one, and an update deletes more.
func leastPods(ds *appsv1.DaemonSet) int {
	status := &ds.Status
	switch {
	case ds.DeletionTimestamp != nil:
		return 0
	case status.ObservedGeneration >= ds.Generation && status.UpdatedNumberScheduled >= status.CurrentNumberScheduled:
		return int(max(status.CurrentNumberScheduled-1, min(status.CurrentNumberScheduled, 1)))
	}
	budget, _ := rollout.BudgetFor(ds.Spec.UpdateStrategy, int(status.DesiredNumberScheduled)) // the plan reports the error
	replaced := max(budget.MaxUnavailable, 1)
	return max(int(status.NumberAvailable)-replaced, min(int(status.CurrentNumberScheduled)-replaced, 1))
}

// belongsTo returns a function that reports whether the DaemonSet controls an object of its namespace, or would adopt it.
func belongsTo(ds *appsv1.DaemonSet) func(metav1.Object) bool {
	selector, err := metav1.LabelSelectorAsSelector(ds.Spec.Selector)
	return func(obj metav1.Object) bool {
		if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
			return owner.Name == ds.Name && (owner.UID == ds.UID || owner.UID == "")
		}
		return err == nil && selector.Matches(labels.Set(obj.GetLabels()))
	}
}

func listSome(names []string) string { return plain.List(names, 5) }
