package script

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// showPlan prints the plan as daemonset.Describe does, or the error: "plan burst=2". It also prints a line if planning
// modifies the snapshot, or if the order of the objects has an effect.
//
//	only=KIND,…             print only the lines that start with one of these words
//	burst=N                 most creates and deletes of the plan
//	profile=VERSION         update rules of Kubernetes v1.37, v1.27 or v1.12
//	fit                     the controller schedules its own pods
//	surge=with-room         surge only if both pods fit on the node
//	surge=or-replace        replace the pod in place if both pods do not fit
//	comparison-tolerations  support the toleration operators Gt and Lt
//	policy=JSON             rollout policy, without spaces
//	annotated               the rollout policy is in the annotation of the DaemonSet
func (c *Cluster) showPlan(words []string) (string, error) {
	only := ""
	var o daemonset.Options
	err := options{
		"only":                   text(&only),
		"burst":                  integer(&o.Burst),
		"fit":                    constant(&o.Scheduling, &fit.Options{}),
		"surge":                  oneOf(&o.Surge, map[string]daemonset.SurgePolicy{"with-room": daemonset.SurgeIfFits, "or-replace": daemonset.SurgeOrReplace}),
		"profile":                oneOf(&o.EmulatedVersion, map[string]rollout.EmulatedVersion{"v1.27": rollout.Kubernetes127, "v1.12": rollout.Kubernetes112}),
		"comparison-tolerations": constant(&o.Placement.ComparisonTolerations, true),
		"omit-toleration":        func(key string) error { o.Placement.OmitTolerations = []string{key}; return nil },
		"annotated":              constant(&o.Policy, policy.FromAnnotation(policy.Annotation)),
		"policy": func(value string) error {
			o.Policy = func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
				ds = ds.DeepCopy()
				metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, value)
				return policy.FromAnnotation(policy.Annotation)(ds)
			}
			return nil
		},
	}.read(words)
	if err != nil {
		return "", err
	}
	before := toJSON(c.snapshot)
	plan, err := c.compute(c.snapshot, o)
	output := selectLines(describe(plan, err), only)
	if before != toJSON(c.snapshot) {
		output += "disagreement: the input was changed\n"
	}
	if again, againErr := c.compute(reversed(c.snapshot), o); describe(again, againErr) != describe(plan, err) || toJSON(again) != toJSON(plan) {
		output += "disagreement: another order of the input gives another plan\n"
	}
	if err == nil {
		c.last = plan
	}
	return output, nil
}

func oneOf[T any](to *T, values map[string]T) func(string) error {
	return func(name string) error {
		value, ok := values[name]
		if !ok {
			return fmt.Errorf("unknown value %q", name)
		}
		*to = value
		return nil
	}
}

func describe(plan daemonset.Plan, err error) string {
	if err != nil {
		return "error: " + err.Error() + "\n"
	}
	return daemonset.Describe(plan)
}

// reversed returns the snapshot with all lists in reverse order.
func reversed(s daemonset.Snapshot) daemonset.Snapshot {
	s.Objects.Nodes = reverse(s.Objects.Nodes)
	s.Objects.Pods = reverse(s.Objects.Pods)
	s.Objects.Revisions = reverse(s.Objects.Revisions)
	s.Objects.OtherPods = reverse(s.Objects.OtherPods)
	s.Suspended = reverse(s.Suspended)
	s.Backoff = reverse(s.Backoff)
	return s
}

func reverse[S ~[]E, E any](list S) S {
	list = slices.Clone(list)
	slices.Reverse(list)
	return list
}

// selectLines returns the lines whose first word is in only, and errors. If only is empty, it returns all lines. If no
// line remains, it returns "nothing", because the output of a command that prints nothing is "ok".
func selectLines(text, only string) string {
	if only == "" {
		return text
	}
	words := append(strings.Split(only, ","), "error:")
	var selected strings.Builder
	for line := range strings.Lines(text) {
		if slices.Contains(words, strings.Fields(line)[0]) {
			selected.WriteString(line)
		}
	}
	if selected.Len() == 0 {
		return "nothing\n"
	}
	return selected.String()
}

// showJSON prints the plan as JSON: "json". It prints only the given fields: "json creates status".
func (c *Cluster) showJSON(fields []string) (string, error) {
	plan, err := c.compute(c.snapshot, daemonset.Options{})
	if err != nil || len(fields) == 0 {
		return toJSON(plan), err
	}
	values := map[string]json.RawMessage{}
	err = json.Unmarshal([]byte(toJSON(plan)), &values)
	maps.DeleteFunc(values, func(name string, _ json.RawMessage) bool { return !slices.Contains(fields, name) })
	return toJSON(values), err
}

// showPod prints the pod that the plan creates on a node, as JSON: "object a".
func (c *Cluster) showPod(words []string) (string, error) {
	if err := oneWord(words); err != nil {
		return "", err
	}
	plan, err := c.compute(c.snapshot, daemonset.Options{})
	for _, create := range plan.Creates {
		if create.Node == words[0] {
			return toJSON(plan.Pod(create)), err
		}
	}
	return "no create\n", err
}

func toJSON(value any) string {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return "error: " + err.Error()
	}
	return string(text)
}
