package plantest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/lifecycle"
	"github.com/daemonplan/daemonplan/rollout"
)

// Player plays a rollout step by step, and notes the phase and the pods after each step. A new pod is ready after ten seconds,
// and a gate answers after one. Time passes only in [Player.Wait]. The test fails if a plan violates [simulate.Audit].
type Player struct {
	// Snapshot is the cluster after the last step. A test can change it for the next step, for example to add a node.
	Snapshot daemonset.Snapshot

	t         T
	options   daemonset.Options
	ownPolicy bool // the caller has set Options.Policy
	start     time.Time
	images    string // see simulate.Model.CrashImages
	marked    string // see result.marked
}

// Play returns a Player that starts with a snapshot. If that has no pods, the first step installs the DaemonSet.
//
// Without Options.Policy, the policy is that of [Policy]. A DaemonSet with [OnDelete] and either kind of policy is steered.
// With RollingUpdate, the controller of this library follows the policy, unless the snapshot shows that kube-controller-manager runs.
func Play(t T, s daemonset.Snapshot, o daemonset.Options) *Player {
	t.Helper()
	if ds := s.Objects.DaemonSet; ds == nil {
		t.Fatalf("plantest: the snapshot has no DaemonSet")
	} else if o.Policy == nil && steer.HasOwnPolicy(ds) {
		t.Fatalf("plantest: a program updates %s with its own policy; pass that in Options.Policy", ds.Name)
	}
	p := &Player{Snapshot: s, t: t, options: steer.OptionsFor(s.Objects.DaemonSet, o).Plan, ownPolicy: o.Policy != nil, start: s.Now}
	var install time.Duration
	if len(s.Objects.Pods) == 0 {
		install = startTime + time.Duration(s.Objects.DaemonSet.Spec.MinReadySeconds)*time.Second
	}
	p.step("start", install)
	return p
}

// Apply applies a copy of a manifest with these options, as kubectl apply does. Annotations that no Apply has set stay.
func (p *Player) Apply(manifest *appsv1.DaemonSet, options ...DaemonSetOption) {
	p.t.Helper()
	if manifest = manifest.DeepCopy(); manifest == nil {
		p.t.Fatalf("plantest: the manifest is nil")
	}
	for _, option := range options {
		option(manifest)
	}
	text, _ := json.Marshal(manifest) // cannot fail for a DaemonSet
	metav1.SetMetaDataAnnotation(&manifest.ObjectMeta, corev1.LastAppliedConfigAnnotation, string(text))
	p.store(manifest)
	p.step("apply "+imagesOf(&manifest.Spec.Template.Spec), 0)
}

// Wait lets time pass.
func (p *Player) Wait(d time.Duration) {
	p.t.Helper()
	if d <= 0 {
		p.t.Fatalf("plantest: cannot wait for %s", d)
	}
	p.step("wait "+d.String(), d)
}

// Crash puts the newest pod of a node into a crash loop, until the pod is replaced. The test fails if the node has no pod.
func (p *Player) Crash(node string) {
	p.t.Helper()
	pods := p.podsOn(node)
	if len(pods) == 0 {
		p.t.Fatalf("plantest: cannot crash a pod, because the node %q has none:\n%s", node, p.text())
	}
	p.crash(func(pod *corev1.Pod) bool { return pod == pods[len(pods)-1] })
	p.step("crash the pod on "+node, 0)
}

// CrashImage puts all pods with an image into a crash loop. Later pods with this image crash instead of becoming ready.
func (p *Player) CrashImage(image string) {
	p.t.Helper()
	p.images += " " + image
	p.crash(func(pod *corev1.Pod) bool {
		return pod.Status.Phase == corev1.PodRunning && slices.Contains(method.Images(&pod.Spec), image)
	})
	p.step("crash all pods with "+image, 0)
}

func (p *Player) crash(matches func(*corev1.Pod) bool) {
	p.Snapshot.Objects.Pods = slices.Clone(p.Snapshot.Objects.Pods)
	for i, pod := range p.Snapshot.Objects.Pods {
		if matches(pod) {
			p.Snapshot.Objects.Pods[i] = lifecycle.Crashed(pod, p.Snapshot.Now)
		}
	}
}

// Approve runs [control.Approve] as [Player.Do] does.
func (p *Player) Approve() {
	p.t.Helper()
	p.Do("approve", func(s daemonset.Snapshot) (control.Change, error) { return control.Approve(s, "") })
}

// Abort runs [control.Abort] as [Player.Do] does. If an operator steers with its own policy, that only rejects the release.
// The test must then apply a good manifest.
func (p *Player) Abort() {
	p.t.Helper()
	p.Do("abort", control.Abort)
}

// Do runs a command of package control, as in Do("pause", control.Pause). If the command is refused, the golden text shows its error.
func (p *Player) Do(name string, command func(daemonset.Snapshot) (control.Change, error)) {
	p.t.Helper()
	change, err := command(p.Snapshot)
	if err != nil {
		p.step(name, 0, "REFUSED: "+hashPattern.ReplaceAllString(markRefusal(err), "HASH"))
		return
	}
	p.Snapshot, err = change.ApplyTo(p.Snapshot)
	p.check(err)
	p.step(name, 0)
}

// Golden compares the text of all steps with a file, as [GoldenText] does. The text contains no revision hashes.
// A node with the current template is Updated if its pod is available, and otherwise Starting. With another template, it is Outdated or Unready.
// Golden ignores the wording of the library's sentences, such as a refusal of package control. Your own errors must match exactly.
func (p *Player) Golden(file string) {
	p.t.Helper()
	result{text: p.text(), marked: p.marked}.check(p.t, file)
}

func (p *Player) text() string { return withoutMarks(p.marked) }

// step lets the programs work for some time, and notes the result.
func (p *Player) step(name string, d time.Duration, notes ...string) {
	p.t.Helper()
	r, rolledBack := p.advance(d)
	phase := string(rollout.Updating) // without a policy, there are no other phases
	if r.Rollout != nil {
		phase = string(r.Rollout.Phase)
	} else if r.Complete == r.Desired {
		phase = string(rollout.Complete)
	}
	if rolledBack {
		notes = append(notes, prose("The update failed, and was rolled back")+".") // with the period, no line of nodes matches
	}
	for _, nodes := range inspect.GroupBy(r.Nodes, p.describeNode) {
		var names []string
		for _, n := range nodes {
			names = append(names, n.Name)
		}
		notes = append(notes, strings.Join(names, ", ")+": "+p.describeNode(&nodes[0]))
	}
	p.marked += fmt.Sprintf("%-9s %s -> %s\n", p.Snapshot.Now.Sub(p.start), name, phase)
	for _, note := range notes {
		p.marked += "            " + note + "\n"
	}
}

func (p *Player) describeNode(n *simulate.Node) string {
	words := []string{string(n.States[len(n.States)-1].State)}
	for _, pod := range p.podsOn(n.Name) {
		words = append(words, imagesOf(&pod.Spec))
		if reason, _ := inspect.WaitingContainer(pod, func(reason string) bool { return reason == lifecycle.CrashLoop }); reason != "" {
			words[len(words)-1] += " in " + reason
		}
	}
	return strings.Join(words, "  ")
}

// podsOn returns the pods of the DaemonSet on a node, oldest first, except those that terminate.
func (p *Player) podsOn(node string) []*corev1.Pod {
	pods := slices.DeleteFunc(slices.Clone(p.Snapshot.Objects.Pods), func(pod *corev1.Pod) bool {
		return pod.Spec.NodeName != node || pod.DeletionTimestamp != nil || !metav1.IsControlledBy(pod, p.Snapshot.Objects.DaemonSet)
	})
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	return pods
}

func imagesOf(spec *corev1.PodSpec) string { return strings.Join(method.Images(spec), "+") }

func (p *Player) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatalf("plantest: %v\n%s", err, p.text())
	}
}
