package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestProgramTrims protects the memory figures of docs/install.md.
func TestProgramTrims(t *testing.T) {
	require.True(t, newProgram().Trim)
}
