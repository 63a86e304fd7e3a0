package main_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFileNamedProduction(t *testing.T) {
	t.Chdir(t.TempDir())
	const note = "using the file ./production"
	assert.NotContains(t, dsplan("", "plan", "-f", "-", "-policy", "production").err, note)
	require.NoError(t, os.WriteFile("production", []byte("paused: true"), 0o600))
	assert.Contains(t, dsplan("", "plan", "-f", "-", "-policy", "production").err, note)
}
