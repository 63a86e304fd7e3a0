package simulate_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

// Pods from a real cluster have image IDs, and a patch then waits for another one.
func TestPatchedContainersGetNewImageIDs(t *testing.T) {
	o := methodOptions("inPlace: true")
	s := updated(runAudited(t, cluster(6, strategy{unavailable: "2"}), o).Final)
	for _, pod := range s.Objects.Pods {
		pod.Status.ContainerStatuses[0].ImageID = "registry/agent@sha256:1"
	}
	assert.Regexp(t, "(?s)Complete after.*6 patch pods", simulate.Describe(runAudited(t, s, o)))
}
