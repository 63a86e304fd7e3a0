package e2e_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// TestSpecSchema needs real servers, because each version estimates the cost of CEL rules in its own way.
func TestSpecSchema(t *testing.T) {
	t.Run("built-in", func(t *testing.T) { checkSpecSchema(t, controlplane.Options{}) })
	if os.Getenv(versionsVariable) == "" {
		return
	}
	for _, version := range installedVersions(t) {
		t.Run(version, func(t *testing.T) { checkSpecSchema(t, controlplane.Options{Binaries: binariesOf(version)}) })
	}
}

func checkSpecSchema(t *testing.T, opts controlplane.Options) {
	t.Helper()
	plane := startPlane(t, opts)
	for _, args := range [][]string{
		{"apply", "-f", "crd/testdata/test.example.com_samples.yaml"}, {"wait", "--for=condition=Established", "crd/samples.test.example.com"},
	} {
		_, err := plane.Kubectl(t.Context(), args...)
		require.NoError(t, err)
	}
	create := func(spec string) error {
		object := "apiVersion: test.example.com/v1\nkind: Sample\nmetadata: {generateName: a-}\nspec: [{" + spec + "}]"
		_, err := plane.KubectlWith(t.Context(), object, "create", "-f", "-")
		return err
	}
	require.NoError(t, create(`steps: [1, 50%], partition: 2147483647, bakeTime: 24h, perGroup: {nodeLabel: zone, share: 10%}, window: {days: [mon-FRI]}`))
	assert.ErrorContains(t, create(`bakeTime: 1d`), "bakeTime")
	assert.ErrorContains(t, create(`steps: [2147483648]`), "must be from 1 to 2147483647")
	assert.ErrorContains(t, create(`partition: -1`), "must be from 0 to 2147483647")
}
