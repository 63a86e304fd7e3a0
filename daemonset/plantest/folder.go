package plantest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

const goldenSuffix = ".golden"

// GoldenFolder runs a subtest for each .yaml, .yml and .json file in a folder, but not in its subfolders. It reads
// a.yaml as [Load] does, and compares the plans of all its DaemonSets with a.yaml.golden as [Golden] does.
//
// The plans are those of [steer.Preview]. Without Options.Policy, the policy is that of [steer.ProgramOptions].
// The test fails if the folder has no fixture, or a golden file without a fixture. UPDATE_GOLDEN deletes no file.
func GoldenFolder(t *testing.T, folder string, o daemonset.Options) {
	t.Helper()
	if o.Policy == nil {
		o.Policy = steer.ProgramOptions().Policy
	}
	names, err := fixturesIn(folder)
	if err != nil {
		t.Errorf("plantest: %v", err)
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) { goldenFixture(t, filepath.Join(folder, name), o) })
	}
}

func fixturesIn(folder string) ([]string, error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, entry := range entries { // by name, so a fixture comes before its golden file
		name, golden := strings.CutSuffix(entry.Name(), goldenSuffix)
		switch {
		case entry.IsDir() || strings.HasPrefix(name, "."):
		case golden && !slices.Contains(names, name):
			err = errors.Join(err, fmt.Errorf("%s has no fixture; delete it or add %s", filepath.Join(folder, entry.Name()), name))
		case !golden && slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name))):
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		err = errors.Join(err, fmt.Errorf("%s has no .yaml, .yml or .json file", folder))
	}
	return names, err
}

func goldenFixture(t *testing.T, file string, o daemonset.Options) {
	t.Helper()
	fixture, err := os.ReadFile(file)
	must(t, err)
	cluster := loadCluster(t, file)
	var plans []daemonset.Plan
	for _, ds := range cluster.DaemonSets() {
		key := ds.Namespace + "/" + ds.Name
		plan, err := steer.Preview(snapshotOf(t, cluster, key), o)
		if err != nil {
			t.Fatalf("plantest: %s: %v", key, err)
		}
		plans = append(plans, plan)
	}
	if len(plans) == 0 {
		t.Fatalf("plantest: %v", errors.Join(fmt.Errorf("%s has no DaemonSets", file), cluster.Err()))
	}
	r := describe(plans...)
	r.fixture = string(fixture)
	r.check(t, file+goldenSuffix)
}
