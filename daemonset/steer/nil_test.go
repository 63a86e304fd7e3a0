package steer_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

func TestCleanUpWithoutDaemonSet(t *testing.T) {
	assert.Zero(t, steer.CleanUp(daemonset.Objects{}))
}
