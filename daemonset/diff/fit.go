package diff

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/capacity"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// Fit says where new pods lack room. Its nodes are sorted by name.
type Fit struct {
	Checked     int        `json:"checked"`               // eligible nodes that do not have an updated pod yet
	Stuck       []Shortage `json:"stuck,omitempty"`       // the pod stays pending, or the kubelet rejects it
	Preemptions []Shortage `json:"preemptions,omitempty"` // the pod takes the room of other pods
	Notes       []string   `json:"notes,omitempty"`       // what the snapshot did not show
}

// Shortage is what a node lacks for a new pod.
type Shortage struct {
	Node  string   `json:"node"`
	Cause string   `json:"cause"`           // with the missing amounts
	Surge bool     `json:"surge,omitempty"` // the pod would fit without the old one, which maxSurge keeps
	Pods  []string `json:"pods,omitempty"`  // the preempted pods, as namespace/name

	Refused bool `json:"refused,omitempty"` // the API server refuses the pod; see Objects.PriorityClasses
}

// CheckFit checks resources, the pod limit, host ports, node pressure, the operating system and declared features.
// It checks the new pods of the snapshot after a change. Devices that can come from a device class give a note.
// It reads Objects.OtherPods and Objects.PriorityClasses. Without a DaemonSet, the result is empty. The error is that of [daemonset.Compute].
func CheckFit(after daemonset.Snapshot, o daemonset.Options) (Fit, error) {
	s, err := newSide(after, o)
	if err != nil || s.ds == nil {
		return Fit{}, err
	}
	isPull := func(pod *corev1.Pod) bool { // it leaves before the new pod comes
		ds, ok := daemonset.PullFor(pod)
		return ok && ds == s.plan.DaemonSetRef
	}
	after.Objects.Pods = slices.DeleteFunc(slices.Clone(after.Objects.Pods), isPull)
	after.Objects.OtherPods = slices.DeleteFunc(slices.Clone(after.Objects.OtherPods), isPull)
	cluster := capacity.New(after, s.ownsPod())
	cluster.NoScheduler = o.Scheduling != nil
	common := inspect.Template(s.ds, &s.plan)
	pod := cluster.ForTemplate(common.Labels, &common.Spec)
	surges := s.strategy().MaxSurge > 0 && o.Surge != daemonset.SurgeOrReplace
	var f Fit
	for i := range s.plan.Nodes {
		report := &s.plan.Nodes[i]
		if !s.needsRoom(report) {
			continue
		}
		node := s.Nodes[report.Name]
		if o.CustomizePod != nil {
			template := common.DeepCopy()
			o.CustomizePod(node, template)
			pod = cluster.ForTemplate(template.Labels, &template.Spec)
		}
		var beside []*corev1.Pod
		if surges {
			beside = s.readyPods(report)
		}
		f.check(pod, node, beside)
	}
	if f.Checked > 0 {
		f.Notes = cluster.Notes()
	}
	return f, nil
}

// ownsPod returns a function that reports whether a pod is in the plan, or is controlled by the DaemonSet.
func (s *side) ownsPod() func(*corev1.Pod) bool {
	own := map[daemonset.Ref]bool{}
	for i := range s.plan.Nodes {
		for _, pod := range s.plan.Nodes[i].Pods {
			own[pod.Ref] = true
		}
	}
	return func(pod *corev1.Pod) bool {
		return own[daemonset.Ref{Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID}] || s.ds.UID != "" && metav1.IsControlledBy(pod, s.ds)
	}
}

// needsRoom reports whether the node is eligible, and no updated pod is bound to it. A patched pod keeps its room.
func (s *side) needsRoom(report *daemonset.NodeReport) bool {
	return report.Placement.Decision.ShouldRun() && !patches(report) && !slices.ContainsFunc(report.Pods, func(p daemonset.PodReport) bool {
		return p.Updated && p.State == daemonset.Live && s.Pods[p.Ref].Spec.NodeName != ""
	})
}

// readyPods returns the pods that a surge keeps until the new pod is available.
func (s *side) readyPods(report *daemonset.NodeReport) []*corev1.Pod {
	var pods []*corev1.Pod
	for _, p := range report.Pods {
		if pod := s.Pods[p.Ref]; p.State == daemonset.Live && inspect.Condition(pod, corev1.PodReady).Status == corev1.ConditionTrue {
			pods = append(pods, pod)
		}
	}
	return pods
}

func (f *Fit) check(pod *capacity.Pod, node *corev1.Node, beside []*corev1.Pod) {
	f.Checked++
	answer := pod.Check(node, beside...)
	if answer.Refusal != "" {
		f.Stuck = append(f.Stuck, Shortage{Node: node.Name, Cause: answer.Refusal, Refused: true})
	}
	if len(answer.Findings) == 0 {
		return
	}
	shortage := Shortage{Node: node.Name, Cause: answer.Cause(), Surge: len(beside) > 0 && len(pod.Check(node).Findings) == 0}
	for _, victim := range answer.Victims {
		shortage.Pods = append(shortage.Pods, victim.Namespace+"/"+victim.Name)
	}
	if answer.Result == capacity.Preempts {
		f.Preemptions = append(f.Preemptions, shortage)
	} else {
		f.Stuck = append(f.Stuck, shortage)
	}
}

// DescribeFit returns text that can follow that of [Describe]. The number limits the names in a line, and the different
// causes; a negative number lists all.
func DescribeFit(f Fit, names int) string {
	var lines plain.Lines
	if len(f.Stuck) > 0 {
		lines.Add(0, "fit: the new pod does not fit on "+plain.Count(len(f.Stuck), "node"))
		addShortages(&lines, f.Stuck, names)
	}
	if len(f.Preemptions) > 0 {
		lines.Add(0, "fit: the new pod preempts other pods on "+plain.Count(len(f.Preemptions), "node"))
		addShortages(&lines, f.Preemptions, names)
		var victims []string
		for _, s := range f.Preemptions {
			victims = append(victims, s.Pods...)
		}
		lines.Add(1, "preempts "+plain.Named(victims, "pod", names))
	}
	for _, note := range f.Notes {
		lines.Add(0, "note: "+note)
	}
	return lines.String()
}

func addShortages(lines *plain.Lines, shortages []Shortage, limit int) {
	left := len(shortages)
	for i, group := range inspect.GroupBy(shortages, (*Shortage).text) {
		if limit >= 0 && i >= max(limit, 1) {
			lines.Add(1, "and "+plain.Count(left, "other node"))
			return
		}
		names := inspect.Texts(group, func(s Shortage) string { return s.Node })
		lines.Add(1, plain.Nodes(names, limit)+": "+group[0].text())
		left -= len(group)
	}
}

func (s *Shortage) text() string {
	if s.Refused {
		return "the API server refuses the pod, because " + s.Cause
	}
	if s.Surge {
		return s.Cause + "; it fits without maxSurge"
	}
	return s.Cause
}
