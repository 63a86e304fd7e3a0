package main

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

func TestFaults(t *testing.T) {
	const release, test = "13fe684e", "rollout TestA/b"
	for name, tt := range map[string]struct {
		give correction
		want string
	}{
		"explained":        {correction{"why", release, []string{test}}, "^$"},
		"folder not run":   {correction{"why", release, []string{test, "backoff TestB"}}, "^$"},
		"no reason":        {correction{" ", release, []string{test}}, "needs a reason"},
		"unknown release":  {correction{"why", "v0", []string{test}}, "known release"},
		"another release":  {correction{"why", "41e9b5d4", []string{test}}, "FAIL: " + test},
		"parent of a test": {correction{"why", release, []string{"rollout TestA"}}, "FAIL: " + test},
		"needless line":    {correction{"why", release, []string{test, "rollout TestB"}}, "no failure needs the line rollout TestB"},
	} {
		faults := faultsOf(map[string]string{test: "output"}, []correction{tt.give}, release, func(folder string) bool { return folder == "rollout" })
		assert.Regexp(t, tt.want, strings.Join(faults, "\n"), name)
	}
}

func TestCorrectionsAreValid(t *testing.T) {
	var corrections []correction
	require.NoError(t, yaml.Unmarshal(corrected, &corrections))
	assert.Empty(t, slices.DeleteFunc(corrections, correction.valid))
}

func TestNoFailureHidesAnother(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GOWORK", "off")
	require.NoError(t, os.CopyFS(".", fstest.MapFS{
		"go.mod":            {Data: []byte("module old\n")},
		"empty/a.go":        {Data: []byte("package empty")},
		"broken/a.go":       {Data: []byte("package broken; var _ = removed")},
		"p/removed_test.go": {Data: []byte("package p_test; var _ = removed")},
		"p/p_test.go": {Data: []byte(`package p_test
			import ("fmt"; "os"; "testing")
			func TestParallel(t *testing.T) { t.Parallel() }
			func TestTable(t *testing.T) {
				t.Run("panic", func(*testing.T) { panic(0) })
				t.Run("later", func(t *testing.T) { t.Fail() })
			}
			func TestExit(*testing.T) { os.Exit(2) }
			func Example_reworded() {
				fmt.Println("Paused: It waits.")
				// Output: Paused: The update is paused.
			}
			func Example_changed() {
				fmt.Println("delete a")
				// Output: delete b
			}`)},
	}))
	failed, err := testFolder("p")
	require.NoError(t, err)
	assert.Equal(t, []string{"Example_changed", "TestExit", "TestTable/later", "TestTable/panic", "removed_test.go"}, slices.Sorted(maps.Keys(failed)))
	for _, folder := range []string{"empty", "broken", "missing"} {
		_, err := testFolder(folder)
		assert.Error(t, err, folder)
	}
}
