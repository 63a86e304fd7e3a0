package goldentest_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// TestIncidents compares the plans for each dump with a golden file.
func TestIncidents(t *testing.T) { plantest.GoldenFolder(t, "testdata/incidents", options()) }
