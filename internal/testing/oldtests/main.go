// Oldtests runs the tests of a release against the present code, and compares their failures with corrected.yaml.
//
// It rewrites and removes files below the current folder. Start it only through .ci/old-tests, which prepares a copy.
package main

import (
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

//go:embed corrected.yaml
var corrected []byte

func main() {
	release := flag.String("release", "", "the release whose tests are in the folders")
	partial := flag.Bool("partial", false, "ignore the entries for other folders")
	flag.Parse()
	inScope := func(folder string) bool { return !*partial || slices.Contains(flag.Args(), folder) }
	if err := check(*release, flag.Args(), inScope); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func check(release string, folders []string, inScope func(folder string) bool) error {
	if _, err := os.Stat(".git"); err == nil || len(folders) == 0 {
		return errors.New("oldtests needs folders in a copy of the checkout; run .ci/old-tests")
	}
	var corrections []correction
	if err := yaml.Unmarshal(corrected, &corrections); err != nil {
		return fmt.Errorf("corrected.yaml: %w", err)
	}
	if err := adaptSources(folders); err != nil {
		return err
	}
	failed, err := testFolders(folders)
	if err != nil {
		return err
	}
	if faults := faultsOf(failed, corrections, release, inScope); len(faults) > 0 {
		return fmt.Errorf("%s\nRepair the code, or edit the entries of %s in %s/corrected.yaml", strings.Join(faults, "\n"), release, rig)
	}
	fmt.Fprintf(os.Stdout, "the tests of %s pass; corrected.yaml explains %d failures\n", release, len(failed))
	return nil
}

// testFolders returns the output of each failure by "FOLDER NAME". It tests three packages at a time, because some mostly wait.
func testFolders(folders []string) (map[string]string, error) {
	results, errs := make([]map[string]string, len(folders)), make([]error, len(folders))
	var running sync.WaitGroup
	slots := make(chan struct{}, 3)
	for i, folder := range folders {
		slots <- struct{}{}
		running.Go(func() {
			results[i], errs[i] = testFolder(folder)
			<-slots
		})
	}
	running.Wait()
	failed := map[string]string{}
	for i, folder := range folders {
		for name, output := range results[i] {
			failed[folder+" "+name] = output
		}
	}
	return failed, errors.Join(errs...)
}
