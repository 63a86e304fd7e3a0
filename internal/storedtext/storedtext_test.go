package storedtext_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/internal/storedtext"
)

// TestReleasedWords requires the words that are in the conditions and events of clusters. Never change them.
func TestReleasedWords(t *testing.T) {
	assert.Equal(t, "refuses to create pull pod", storedtext.RefusesTo+storedtext.CreatePull)
	assert.Equal(t, "refuses to change the request of pod", storedtext.RefusesTo+storedtext.SetRequest)
	assert.Equal(t, "refuses to patch pod", storedtext.RefusesTo+storedtext.UpdatePod)
	assert.Equal(t, "Replacing pod ", storedtext.ReplacingPod)
	assert.Equal(t, "the daemon was broken there before the update, and still is", storedtext.SickBeforeUpdate)
}
