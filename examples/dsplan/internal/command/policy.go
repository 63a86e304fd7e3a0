package command

import (
	"fmt"
	"io"
	"regexp"

	"github.com/daemonplan/daemonplan/rollout/policy"
)

// maxPolicyFile ends the reading of a wrong or endless file.
const maxPolicyFile = 1 << 20

// readPolicy reads the file of the flag -policy.
func (r *run) readPolicy(in io.Reader) error {
	data, err := io.ReadAll(io.LimitReader(in, maxPolicyFile+1))
	if err != nil {
		return err
	}
	if len(data) > maxPolicyFile {
		return fmt.Errorf("is too large for a rollout policy: more than %d MiB", maxPolicyFile>>20)
	}
	spec, err := policy.Parse(data)
	if err != nil {
		return err
	}
	if regexp.MustCompile(`^(\s|\x{FEFF}|#.*|---|\.\.\.|null|~)*$`).Match(data) {
		r.warn("-policy " + oneLine(displayName(r.policyFile)) + ": is empty, so no rollout policy applies, not even that of an annotation")
	}
	r.policy = spec.Policy
	return nil
}
