package dump

import (
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// maxUserPriority is the highest value of a class that is not built in.
const maxUserPriority = 1_000_000_000

// priorityClasses returns Objects.PriorityClasses. The classes of the first Cluster take precedence.
func priorityClasses(clusters ...*Cluster) []*schedulingv1.PriorityClass {
	var all []*schedulingv1.PriorityClass
	mayLackSome := false
	for _, c := range clusters {
		all = append(all, c.classes...)
		mayLackSome = mayLackSome || c.skippedClass || len(c.unreadable) > 0
	}
	if mayLackSome { // the built-in classes would claim that the list is complete
		all = slices.DeleteFunc(all, func(class *schedulingv1.PriorityClass) bool { return kube.SystemPriority(class.Name) > 0 })
	}
	return slices.Clip(all)
}

// checkClass returns why the API server would refuse a class.
func checkClass(class *schedulingv1.PriorityClass) error {
	switch policy := class.PreemptionPolicy; {
	case class.Value > maxUserPriority && kube.SystemPriority(class.Name) == 0:
		return errors.New("value: is above 1000000000")
	case policy == nil, *policy == corev1.PreemptNever, *policy == corev1.PreemptLowerPriority:
		return nil
	}
	return errors.New("preemptionPolicy: want PreemptLowerPriority or Never")
}

// isClass reports whether the header is that of a PriorityClass, or of a list of them.
func (h header) isClass() bool {
	return strings.TrimSuffix(h.kind, listKind) == classKind && h.group() == schedulingv1.GroupName
}

// skipClasses turns the errors in a PriorityClass, or in a list of them, into skipped classes, because no plan needs them.
func (c *content) skipClasses(place position) {
	if c.err != nil {
		c.invalid = append(c.invalid, &objectError{Place: place, Err: c.err})
	}
	c.skippedClasses = append(c.skippedClasses, c.invalid...)
	c.invalid, c.err = nil, nil
}

// hasOnlyClasses is also true if there are no objects.
func (c *content) hasOnlyClasses() bool {
	return !slices.ContainsFunc(c.entries, func(e *entry) bool { return e.id.kind != classKind })
}

// storeClassAgain prefers the stored class to a manifest, and the newer state to an older one.
func (c *Cluster) storeClassAgain(first, second *entry) {
	order, _ := compareCopies(first.object, second.object)
	switch isStored := second.object.GetUID() != ""; {
	case order < 0, isStored && first.object.GetUID() == "":
		first.become(second)
	case order == 0:
		c.notes = append(c.notes, second.id.errorAt(second.place, errors.New("is skipped, because it differs from the one in "+first.place.File)).Error())
	}
}

// isClassFile reports whether the layout of a bundle shows that a file contains PriorityClasses.
func (in input) isClassFile() bool {
	return resourcePath.MatchString(in.path) && impliedBy(in.path).kind == classKind
}
