package control

import (
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/internal/yamltext"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Pause stops the running update and later ones. It returns an error if no program would follow the pause.
func Pause(s daemonset.Snapshot) (Change, error) {
	if s.Objects.DaemonSet == nil {
		return Change{}, errNoDaemonSet
	}
	if err := checkFollowed(s.Objects.DaemonSet); err != nil {
		return Change{}, err
	}
	c := newChange(s.Objects.DaemonSet, "Updates are paused.")
	if !specOf(c.basis).KeepStable {
		c.Message += " New nodes and replaced pods still get the current template."
	}
	if specOf(c.basis).Gate != "" {
		c.Message += " Nodes with a request to the gate still update."
	}
	c.annotate(policy.PausedAnnotation, "true")
	c.warnAboutReplace("which ends this pause. To stop a bad release, abort it instead.")
	c.warnAboutForce()
	return c, nil
}

// Resume ends a pause, both in policy.PausedAnnotation and in the rollout policy.
func Resume(s daemonset.Snapshot) (Change, error) {
	if s.Objects.DaemonSet == nil {
		return Change{}, errNoDaemonSet
	}
	c := newChange(s.Objects.DaemonSet, "The pause is removed.")
	if err := c.endPause(); err != nil {
		return Change{}, err
	}
	if c.Empty() {
		c.Message = "There is no pause to remove."
	} else if checkFollowed(c.basis) != nil {
		c.warn("The pause had no effect, because no program follows a rollout policy for this DaemonSet.")
	}
	c.warnIfStopped(s)
	return c, nil
}

// ResumeRevision is [Resume] for a command that can run late. Unless expected is empty, it must be a hash that [AbortRevision] accepts.
func ResumeRevision(s daemonset.Snapshot, expected string) (Change, error) {
	if expected != "" {
		if _, err := planFor(s, expected); err != nil {
			return Change{}, err
		}
	}
	return Resume(s)
}

// endPause keeps the other fields of the policy in the form that the user gave them.
func (c *Change) endPause() error {
	c.remove(policy.PausedAnnotation)
	if !specOf(c.basis).Paused {
		return nil
	}
	text := withoutPaused(c.basis.Annotations[policy.Annotation])
	if spec, err := policy.Parse(text); text == nil || err != nil || spec.Paused { // another field can be an alias of the value
		return refusal.Errorf("cannot remove the field paused from the annotation %s; set the policy without it", policy.Annotation)
	}
	c.annotate(policy.Annotation, string(text))
	c.warn("The field paused is removed from the rollout policy. Remove it from your manifest, too.")
	return nil
}

// withoutPaused returns nil if it does not find the field.
func withoutPaused(text string) []byte {
	var document yaml.Node
	if yaml.Unmarshal(yamltext.FromJSON([]byte(text)), &document) != nil || len(document.Content) == 0 {
		return nil
	}
	root := document.Content[0]
	for i := 0; i+1 < len(root.Content); i += 2 {
		if root.Content[i].Value == "paused" {
			root.Content = slices.Delete(root.Content, i, i+2)
			result, _ := yaml.Marshal(&document) // nil after an error
			return result
		}
	}
	return nil
}
