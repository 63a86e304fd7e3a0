package command_test

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

func TestVersionOfBuild(t *testing.T) {
	built := func(version string, settings ...debug.BuildSetting) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version}, Settings: settings}
	}
	commit := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef0123456789abcdef01234567"}
	clean, dirty := debug.BuildSetting{Key: "vcs.modified", Value: "false"}, debug.BuildSetting{Key: "vcs.modified", Value: "true"}
	for _, tt := range []struct {
		name, why, release string
		give               *debug.BuildInfo
		want               string
	}{
		{"release", "the release build knows the tag", "v1.2.3", built("v0.1.0", commit), "v1.2.3"},
		{"go install", "", "", built("v0.1.0"), "v0.1.0"},
		{"pseudo-version", "it names the commit already", "", built("v0.0.0-20260310120000-0123456789ab", commit), "v0.0.0-20260310120000-0123456789ab"},
		{"checkout", "", "", built("(devel)", clean, commit), "devel-0123456789ab"},
		{"changed checkout", "the commit alone would be a false claim", "", built("(devel)", commit, dirty), "devel-0123456789ab+dirty"},
		{"go run", "Go records no commit", "", built("(devel)"), "unknown"},
		{"no main module", "", "", built(""), "unknown"},
		{"no build information", "", "", nil, "unknown"},
	} {
		assert.Equal(t, tt.want, command.Version(tt.release, tt.give), "%s: %s", tt.name, tt.why)
	}
}
