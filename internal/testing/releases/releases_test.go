package releases_test

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/releases"
)

func TestChangelogHasSameReleases(t *testing.T) {
	changelog, err := os.ReadFile("../../../CHANGELOG.md")
	require.NoError(t, err)
	var announced, listed []string
	for _, heading := range regexp.MustCompile(`(?m)^## .*\(commit (\w+)\)`).FindAllStringSubmatch(string(changelog), -1) {
		announced = append(announced, heading[1])
	}
	for _, r := range slices.Backward(releases.All()) {
		listed = append(listed, r.Name)
		assert.Len(t, r.Commit, 40)
		assert.Regexp(t, "^"+r.Name, r.Commit)
	}
	assert.Equal(t, announced, listed)
}
