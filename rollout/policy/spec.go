package policy

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/daemonplan/daemonplan/rollout"
)

const (
	// Annotation is the usual key for [FromAnnotation].
	Annotation = "daemonplan.dev/rollout-policy"
	// ApprovedAnnotation contains the revisions that users have approved, separated by commas. See [Approval].
	ApprovedAnnotation = "daemonplan.dev/approved-revision"
	// PausedAnnotation pauses the updates of a DaemonSet while it is "true", whatever the policy says. See [Pause].
	PausedAnnotation = "daemonplan.dev/paused"
)

// Manual is the value of Spec.Approval with an effect.
const Manual = "manual"

// Spec describes a policy in YAML. Percentages are of the nodes that should run a pod, and are rounded up. The zero value
// changes nothing.
type Spec struct {
	Paused         bool                `json:"paused,omitempty"`         // see Pause
	SkipDownNodes  bool                `json:"skipDownNodes,omitempty"`  // see SkipDown
	Partition      *intstr.IntOrString `json:"partition,omitempty"`      // number or percentage of nodes; see Partition
	MaxUnavailable *intstr.IntOrString `json:"maxUnavailable,omitempty"` // number or percentage of nodes; see MaxUnavailable
	PerGroup       *GroupSpec          `json:"perGroup,omitempty"`
	Canary         *CanarySpec         `json:"canary,omitempty"`
	Waves          []map[string]string `json:"waves,omitempty"`    // node labels of each wave; see Waves
	BakeTime       *metav1.Duration    `json:"bakeTime,omitempty"` // for canary and waves; see Bake
	Approval       string              `json:"approval,omitempty"` // empty or Manual, for canary and waves; see ApprovedAnnotation
	Window         *Window             `json:"window,omitempty"`   // see During
	MaxFailed      *FailureSpec        `json:"maxFailed,omitempty"`
	KeepStable     bool                `json:"keepStable,omitempty"` // see KeepStable
}

// GroupSpec describes [PerGroup].
type GroupSpec struct {
	NodeLabel      string `json:"nodeLabel"`
	MaxUnavailable int    `json:"maxUnavailable"`
}

// CanarySpec describes [Canary] or [CanaryNodes]. Users set one of the fields.
type CanarySpec struct {
	Nodes        *intstr.IntOrString `json:"nodes,omitempty"` // number or percentage of nodes
	NodeSelector map[string]string   `json:"nodeSelector,omitempty"`
}

// FailureSpec describes [MaxFailed].
type FailureSpec struct {
	Pods     int             `json:"pods"`
	Deadline metav1.Duration `json:"deadline"`
	Rollback bool            `json:"rollback,omitempty"`
}

// Parse reads a [Spec] in YAML or JSON, and checks it. Unknown and duplicate fields are errors, and so is a second document.
func Parse(data []byte) (s Spec, err error) {
	if regexp.MustCompile(`(?ms)^\s*[^#\s].*^(---|\.\.\.)`).Match(data) {
		return s, errors.New("more than one YAML document; write all fields into one")
	}
	err = yaml.UnmarshalStrict(data, &s)
	if err == nil && bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) { // the parser ignores text after the last brace
		err = yaml.UnmarshalStrict(slices.Concat([]byte("["), data, []byte("\n]")), &[]Spec{})
	}
	if wrong := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrong) {
		if wrong.Field == "" {
			return Spec{}, fmt.Errorf("must contain fields such as paused: true, not a single %s", wrong.Value)
		}
		return Spec{}, fmt.Errorf("%s: must not have the type %s", wrong.Field, wrong.Value)
	}
	if err != nil {
		return Spec{}, errors.New(strings.NewReplacer("error unmarshaling JSON: while decoding JSON: ", "", "json: ", "").Replace(err.Error()))
	}
	if _, err = s.Policy(&appsv1.DaemonSet{}); err != nil {
		return Spec{}, err
	}
	return s, nil
}

// FromAnnotation returns a value for Options.Policy of package daemonset. Each DaemonSet has its [Spec] in the annotation
// with this key. DaemonSets without the annotation have no policy, unless [PausedAnnotation] pauses them.
func FromAnnotation(key string) func(*appsv1.DaemonSet) (rollout.Policy, error) {
	return func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
		text := ds.Annotations[key]
		if text == "" {
			return Spec{}.Policy(ds)
		}
		s, err := Parse([]byte(text))
		if err != nil {
			return rollout.Policy{}, err
		}
		return s.Policy(ds)
	}
}

// ForAll returns a value for Options.Policy of package daemonset that applies the same policies to every DaemonSet.
// [PausedAnnotation] applies too.
func ForAll(policies ...rollout.Policy) func(*appsv1.DaemonSet) (rollout.Policy, error) {
	return func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
		var b builder
		if ds != nil {
			b.addPause(ds)
		}
		return rollout.All(append(b.policies, policies...)...), b.err
	}
}

// Policy returns the policy that the Spec describes. An error names the invalid field. The method is a value for
// Options.Policy of package daemonset, which applies the Spec to every DaemonSet.
func (s Spec) Policy(ds *appsv1.DaemonSet) (rollout.Policy, error) {
	var b builder
	b.addPause(ds)
	b.addSwitches(&s)
	b.addScaled("partition", s.Partition, 0, Partition)
	b.addScaled("maxUnavailable", s.MaxUnavailable, 1, MaxUnavailable)
	if g := s.PerGroup; g != nil {
		b.check(g.NodeLabel != "" && g.MaxUnavailable > 0, "perGroup: needs a nodeLabel, and a maxUnavailable of at least 1")
		b.add(PerGroup(g.NodeLabel, g.MaxUnavailable))
	}
	b.addOrder(&s, strings.FieldsFunc(ds.Annotations[ApprovedAnnotation], func(r rune) bool { return r == ',' || r == ' ' }))
	if s.Window != nil {
		p, err := During(*s.Window)
		b.check(err == nil, "window.%v", err)
		b.add(p)
	}
	if f := s.MaxFailed; f != nil {
		b.check(f.Pods > 0 && f.Deadline.Duration > 0, "maxFailed: needs at least 1 for pods, and a deadline such as 5m")
		b.add(MaxFailed(f.Pods, f.Deadline.Duration, f.Rollback && !s.Paused))
	}
	if b.err != nil || len(b.policies) == 0 {
		return rollout.Policy{}, b.err
	}
	return rollout.All(b.policies...), nil
}

// builder collects the policies of a Spec and its first error.
type builder struct {
	policies []rollout.Policy
	err      error
}

func (b *builder) add(p rollout.Policy) { b.policies = append(b.policies, p) }

func (b *builder) check(valid bool, problem string, args ...any) { //nolint:revive // the condition that it checks
	if !valid && b.err == nil {
		b.err = fmt.Errorf(problem, args...)
	}
}

// addPause reads PausedAnnotation. An unknown value is an error, which also stops the update.
func (b *builder) addPause(ds *appsv1.DaemonSet) {
	text, ok := ds.Annotations[PausedAnnotation]
	if !ok {
		return
	}
	paused, err := strconv.ParseBool(text)
	b.check(err == nil, "the annotation %s must be true or false", PausedAnnotation)
	if paused {
		b.add(Pause())
	}
}

func (b *builder) addSwitches(s *Spec) {
	if s.Paused {
		b.add(Pause())
	}
	if s.SkipDownNodes {
		b.add(SkipDown())
	}
	if s.KeepStable {
		b.add(KeepStable())
	}
}

// addOrder adds canary, waves, bakeTime and approval.
func (b *builder) addOrder(s *Spec, approved []string) {
	if c := s.Canary; c != nil {
		b.check((c.Nodes != nil) != (len(c.NodeSelector) > 0), "canary: needs either nodes or nodeSelector")
		if c.Nodes != nil {
			b.checkScaled("canary.nodes", c.Nodes, 1)
			b.add(scaledCanary(*c.Nodes))
		}
		if len(c.NodeSelector) > 0 {
			b.add(CanaryNodes(labels.SelectorFromSet(c.NodeSelector)))
		}
	}
	if len(s.Waves) > 0 {
		selectors := make([]labels.Selector, len(s.Waves))
		for i, wave := range s.Waves {
			b.check(len(wave) > 0, "waves[%d]: must contain a node label", i)
			selectors[i] = labels.SelectorFromSet(wave)
		}
		b.add(Waves(selectors...))
	}
	if s.BakeTime != nil {
		b.check(s.BakeTime.Duration > 0, "bakeTime: must be a duration such as 10m")
		b.check(s.Canary != nil || len(s.Waves) > 0, "bakeTime: has no effect without canary or waves")
		b.add(Bake(s.BakeTime.Duration))
	}
	if s.Approval != "" {
		b.check(s.Approval == Manual, "approval: must be %s", Manual)
		b.check(s.Canary != nil || len(s.Waves) > 0, "approval: has no effect without canary or waves")
		b.add(Approval(approved...))
	}
}

// addScaled adds a policy for a number or percentage of nodes, unless it is nil.
func (b *builder) addScaled(field string, nodes *intstr.IntOrString, least int, policy func(nodes int) rollout.Policy) {
	if nodes == nil {
		return
	}
	b.checkScaled(field, nodes, least)
	b.add(paced(func(p rollout.Progress, now time.Time) rollout.Pace {
		n, _ := rollout.Scale(nodes, 0, p.Desired) // the error is checked above
		return policy(n).Update(p, now)
	}))
}

func (b *builder) checkScaled(field string, nodes *intstr.IntOrString, least int) {
	n, err := rollout.Scale(nodes, 0, 100)
	b.check(err == nil, "%s: %v", field, err)
	b.check(n >= least, "%s: must be at least %d", field, least)
}
