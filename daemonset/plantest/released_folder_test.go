package plantest_test

import (
	"path/filepath"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// TestReleasedFolder needs a copy of typo.yaml for each release.
func TestReleasedFolder(t *testing.T) {
	checkReleased(t, "1883398", "typo.yaml.golden", func(t plantest.T, file string) {
		plantest.GoldenFolder(t.(*testing.T), filepath.Dir(file), daemonset.Options{})
	})
}
