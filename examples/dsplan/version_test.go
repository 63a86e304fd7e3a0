package main_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestVersion checks the command line. ".ci/release --check" checks the version that a release build sets.
func TestVersion(t *testing.T) {
	for _, name := range []string{"version", "-version", "--version"} {
		got := dsplan("", name)
		assert.Equal(t, outcome{out: got.out}, got, name)
		assert.Regexp(t, `^dsplan \S+\n$`, got.out, name)
		assert.Equal(t, dsplan("", "help", "version"), dsplan("", name, "-h"), name)
		assert.Equal(t, outcome{status: 2, err: "dsplan: unexpected argument \"x\"; see \"dsplan version -h\"\n"}, dsplan("", name, "x"), name)
	}
	assert.Contains(t, dsplan("", "help").out, "\tdsplan version ")
	help := dsplan("", "help", "version").out
	assert.Contains(t, help, "\tdsplan version\n")
	assert.NotContains(t, help, "-f FILE", "the command has no flags")
}
