package policy

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/internal/yamltext"
	"github.com/daemonplan/daemonplan/rollout"
)

// The limits of a policy. docs/reference/policy.md lists them.
const (
	maxBytes         = 64 << 10 // of the text, and again of what its aliases add
	maxDepth         = 32
	maxSteps         = 100 // one for each percent
	maxWaves         = 100
	maxLabels        = 2000 // keys and listed values in all selectors, because plans compare them with every node
	maxApprovedBytes = 16 << 10
)

// Production returns the Spec that the word "production" stands for. Its values never change. The caller owns the result.
func Production() Spec {
	nodes, tolerated := intstr.FromInt32(1), intstr.FromString("2%")
	return Spec{
		Canary: &CanarySpec{Nodes: &nodes}, BakeTime: &metav1.Duration{Duration: 10 * time.Minute},
		MaxFailed:     &FailureSpec{Pods: 1, Deadline: metav1.Duration{Duration: 5 * time.Minute}, Rollback: true},
		SkipDownNodes: true, TolerateFailed: &tolerated, KeepSpec: true,
	}
}

// Parse reads a [Spec] in YAML or JSON, and checks it. It uses all of the text, or returns an error with the line and the field.
// The text can have up to 64 KiB. The word "production" alone stands for [Production].
func Parse(data []byte) (Spec, error) {
	var s Spec
	if _, err := s.read(data, nil); err != nil {
		return Spec{}, err
	}
	return s, nil
}

// read fills the Spec, and returns its policy.
func (s *Spec) read(data []byte, ds *appsv1.DaemonSet) (rollout.Policy, error) {
	if len(data) > maxBytes {
		return rollout.Policy{}, fmt.Errorf("the text is longer than %d KiB; shorten it", maxBytes>>10)
	}
	data = yamltext.Normalize(data)
	root, err := yamltext.Parse(yamltext.FromJSON(data), 1, yamltext.Limits{Depth: maxDepth, AliasBytes: maxBytes})
	if err != nil {
		return rollout.Policy{}, withHint(err, string(data))
	}
	d := decoder{text: string(data), lines: map[string]int{}}
	if root.Tag == "!!str" && strings.TrimSpace(root.Value) == "production" {
		*s = Production()
	} else if !isNull(root) {
		if err := d.decode(root, reflect.ValueOf(s).Elem(), ""); err != nil {
			return rollout.Policy{}, withHint(err, string(data))
		}
	}
	p, err := s.Policy(ds)
	return p, d.locate(err)
}

// withHint extends an error if the text has lines of another language, or a line that resembles the word "production".
func withHint(err error, text string) error {
	for line := range strings.Lines(text) {
		if strings.HasPrefix(strings.ToLower(strings.TrimLeft(line, `{"`)), "prod") { // an indented line can be a label
			return fmt.Errorf("%w; for the policy production, write that word alone and in lower case", err)
		}
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "//") {
			return fmt.Errorf("%w; start comments with #, not with //", err)
		}
		if strings.HasPrefix(line, "```") {
			return fmt.Errorf("%w; remove the Markdown fences", err)
		}
	}
	return err
}

// locate adds the line to an error of Spec.Policy that names a field. A missing field has the line of its parent.
// Other errors and nil stay as they are.
func (d *decoder) locate(err error) error {
	var path string
	if invalid := (*rollout.FieldError)(nil); errors.As(err, &invalid) {
		path = invalid.Field
	}
	if rest, ok := strings.CutPrefix(path, "waves"); ok && d.lines["waves"] == 0 {
		path = "waveSelectors" + rest
	}
	for ; path != ""; path = path[:max(0, strings.LastIndexAny(path, ".["))] {
		if line := d.lines[path]; line > 0 {
			return d.errorAt(line, "", "%v", err)
		}
	}
	return err
}

// errorAt returns an error for a line and a field, which can be empty. It names characters that editors insert unnoticed.
func (d *decoder) errorAt(line int, path, format string, args ...any) error {
	message := fmt.Sprintf(format, args...)
	if path != "" {
		message = path + ": " + message
	}
	lines := strings.Split(d.text, "\n")
	switch text, _, _ := strings.Cut(lines[min(cmp.Or(line, 1), len(lines))-1], " #"); {
	case strings.ContainsAny(text, "“”„‘’"):
		message += `; replace the typographic quotes with "`
	case strings.Contains(text, "\u00a0"):
		message += "; replace the no-break spaces with spaces"
	}
	return fmt.Errorf("line %d: %s", line, message)
}
