package command

import (
	"flag"
	"fmt"
	"runtime/debug"
	"slices"
)

// release is the version that .goreleaser.yaml gives to dsplan and the plugin. It is empty in all other builds.
var release string //nolint:gochecknoglobals // the linker can only set a package variable

// runVersion prints the version of the program, which can also be the plugin.
func runVersion(r *run, args []string) error {
	switch {
	case len(args) == 0:
	case slices.Contains([]string{"-h", "-help", "--help"}, args[0]):
		return flag.ErrHelp
	default:
		return fmt.Errorf("unexpected argument %q", args[0])
	}
	info, _ := debug.ReadBuildInfo() // nil if the program has none
	say(r.out, "dsplan "+version(release, info)+"\n")
	return nil
}

// version returns the release, or else what Go has recorded about the main module. Nil means that it has recorded nothing.
func version(release string, info *debug.BuildInfo) string {
	switch {
	case release != "":
		return release
	case info == nil:
		return "unknown"
	case info.Main.Version != "" && info.Main.Version != "(devel)":
		return info.Main.Version
	}
	i := slices.IndexFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == "vcs.revision" })
	if i < 0 {
		return "unknown"
	}
	text := fmt.Sprintf("devel-%.12s", info.Settings[i].Value)
	if slices.Contains(info.Settings, debug.BuildSetting{Key: "vcs.modified", Value: "true"}) {
		text += "+dirty"
	}
	return text
}
