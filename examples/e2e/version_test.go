package e2e_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestVersion checks the Kubernetes version of the control plane.
func TestVersion(t *testing.T) {
	t.Parallel()
	version, err := sharedPlane(t).Client.Discovery().ServerVersion()
	require.NoError(t, err)
	t.Logf("API server: %+v", *version)
	assert.Equal(t, "v1.37.2", version.GitVersion)
	assert.Equal(t, "1.37", version.Major+"."+version.Minor)
}
