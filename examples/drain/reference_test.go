package main_test

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

const referenceIntro = `# Flags of drain

This page has the help and the exit status of [drain](../../examples/drain/README.md), which answers the [gate](policy.md#gate) of one DaemonSet.
See also its [permissions](objects.md#roles-of-drain).

` + "`UPDATE_GOLDEN=1 go test -run Reference ./examples/drain` generates this page from the output of `-h`.\n"

// TestReference requires that docs/reference/drain.md shows the help.
func TestReference(t *testing.T) {
	out, _ := program(t, http.NotFoundHandler(), "-h").CombinedOutput()                     // -h counts as wrong usage
	help := regexp.MustCompile(`(?m)^[0-9/]+ [0-9:]+ `).ReplaceAllString(string(out), "\n") // the time of the log
	plantest.GoldenText(t, "../../docs/reference/drain.md", referenceIntro+"\n```text\n"+help+"```\n")
}
