package plantest

import "github.com/daemonplan/daemonplan/daemonset"

// GoldenWithProse is like Golden, but also compares the sentences of the library.
func GoldenWithProse(t T, file string, plan daemonset.Plan) {
	t.Helper()
	r := describe(plan)
	r.marked = ""
	r.check(t, file)
}

// Text returns the golden text, so that GoldenText can also compare the sentences of the library.
func (p *Player) Text() string { return p.text() }
