// Package releases lists the releases that the present code must be compatible with, and builds their programs.
//
// The only list is releases.txt, which the scripts in .ci also read. A line has the name and the commit of a release.
package releases

import (
	_ "embed"
	"slices"
	"strings"
)

//go:embed releases.txt
var list string

// Release is a commit from which users upgrade.
type Release struct {
	Name   string // as in the changelog
	Commit string // the full hash
}

// All returns the releases, oldest first.
func All() (all []Release) {
	for line := range strings.Lines(list) {
		name, commit, _ := strings.Cut(strings.TrimSpace(line), " ")
		all = append(all, Release{name, commit})
	}
	return all
}

// Since returns the release with this name, and all later ones. It panics if no release has the name.
func Since(name string) []Release {
	all := All()
	return all[slices.IndexFunc(all, func(r Release) bool { return r.Name == name }):]
}
