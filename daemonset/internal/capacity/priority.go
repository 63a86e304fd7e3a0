package capacity

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// classes contains the PriorityClasses of a snapshot. They take precedence over what pods show.
type classes struct {
	byName        map[string]*schedulingv1.PriorityClass
	globalDefault *schedulingv1.PriorityClass // nil if the snapshot has none
	complete      bool                        // the cluster has no other classes
}

func newClasses(list []*schedulingv1.PriorityClass) classes {
	c := classes{byName: map[string]*schedulingv1.PriorityClass{}}
	builtIn := 0
	for _, class := range list {
		if class == nil || class.Name == "" || c.byName[class.Name] != nil {
			continue
		}
		c.byName[class.Name] = class
		if kube.SystemPriority(class.Name) > 0 {
			builtIn++
		}
		if class.GlobalDefault {
			c.globalDefault = lower(c.globalDefault, class)
		}
	}
	c.complete = builtIn == 2 // each cluster has both, and no manifest has them
	return c
}

// lower returns the class with the lower value, which admission prefers among several defaults. The first one can be nil.
func lower(a, b *schedulingv1.PriorityClass) *schedulingv1.PriorityClass {
	if a == nil || cmp.Or(cmp.Compare(b.Value, a.Value), cmp.Compare(b.Name, a.Name)) < 0 {
		return b
	}
	return a
}

// defaultName returns the class of a new pod whose template has none. The guess is the class that such a pod got before.
func (c *classes) defaultName(guess string) string {
	switch {
	case kube.SystemPriority(guess) > 0: // it cannot be the default, so a webhook sets it
		return guess
	case c.globalDefault != nil:
		return c.globalDefault.Name
	case c.complete || c.byName[guess] != nil:
		return ""
	}
	return guess
}

// refusal returns why the API server refuses a new pod. It is empty if the classes show no reason.
func (c *classes) refusal(spec *corev1.PodSpec) string {
	name := plain.Clip(spec.PriorityClassName)
	switch class := c.byName[spec.PriorityClassName]; {
	case class == nil && c.complete && name != "":
		return "the PriorityClass " + name + " does not exist"
	case class == nil:
		return ""
	case spec.Priority != nil && *spec.Priority != class.Value:
		return fmt.Sprintf("spec.priority is %d, but the PriorityClass %s has %d", *spec.Priority, name, class.Value)
	case spec.PreemptionPolicy != nil && *spec.PreemptionPolicy != preemptionPolicy(class):
		return "spec.preemptionPolicy differs from that of the PriorityClass " + name
	}
	return ""
}

func preemptionPolicy(class *schedulingv1.PriorityClass) corev1.PreemptionPolicy {
	if class.PreemptionPolicy == nil {
		return corev1.PreemptLowerPriority
	}
	return *class.PreemptionPolicy
}

// priority returns the priority of a pod or template. An unknown one is zero.
func (a *admission) priority(spec *corev1.PodSpec) (value int32, known bool) {
	switch class := spec.PriorityClassName; {
	case spec.Priority != nil:
		return *spec.Priority, true
	case kube.SystemPriority(class) > 0:
		return kube.SystemPriority(class), true
	case a.classes.byName[class] != nil:
		return a.classes.byName[class].Value, true
	case a.priorities[class] != nil:
		return *a.priorities[class].Spec.Priority, true
	default:
		return 0, class == ""
	}
}

// admitClass sets the class of a new pod, and its preemption policy.
func (a *admission) admitClass(spec *corev1.PodSpec) {
	spec.PriorityClassName = cmp.Or(spec.PriorityClassName, a.classes.defaultName(a.defaultClass))
	if class := a.classes.byName[spec.PriorityClassName]; class != nil {
		spec.PreemptionPolicy = cmp.Or(spec.PreemptionPolicy, class.PreemptionPolicy)
	} else if like := a.priorities[spec.PriorityClassName]; like != nil {
		spec.PreemptionPolicy = cmp.Or(spec.PreemptionPolicy, like.Spec.PreemptionPolicy)
	}
}
