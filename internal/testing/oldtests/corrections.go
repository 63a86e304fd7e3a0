package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/internal/testing/releases"
)

// correction is an entry of corrected.yaml.
type correction struct {
	Why     string
	Release string
	Tests   []string // "FOLDER NAME"
}

// faultsOf returns the failures that no entry of the release explains, and the faults of its entries. The output of the failures comes first.
func faultsOf(failed map[string]string, corrections []correction, release string, inScope func(folder string) bool) []string {
	var outputs, faults []string
	unexplained := maps.Clone(failed)
	for _, c := range corrections {
		if !c.valid() {
			faults = append(faults, fmt.Sprintf("=== FAIL: an entry needs a reason, a known release and tests: %+v", c))
		}
		if c.Release != release {
			continue
		}
		for _, test := range c.Tests {
			folder, _, _ := strings.Cut(test, " ")
			if _, needed := unexplained[test]; !needed && inScope(folder) {
				faults = append(faults, "=== FAIL: no failure needs the line "+test)
			}
			delete(unexplained, test)
		}
	}
	for _, test := range slices.Sorted(maps.Keys(unexplained)) {
		outputs = append(outputs, "--- "+test+"\n"+unexplained[test])
		faults = append(faults, "=== FAIL: "+test)
	}
	return append(outputs, faults...)
}

func (c correction) valid() bool {
	return strings.TrimSpace(c.Why) != "" && len(c.Tests) > 0 &&
		slices.ContainsFunc(releases.All(), func(r releases.Release) bool { return r.Name == c.Release })
}
