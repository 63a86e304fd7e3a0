package e2e_test

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"testing"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
)

// parallelScenarios is the number of scenarios that run at the same time. It can be higher than the number of CPUs,
// because scenarios mostly wait.
const parallelScenarios = "12"

func TestMain(m *testing.M) {
	components.Dispatch(map[string]func() int{kubeletComponent: runKubelet})
	ctrl.SetLogger(logr.FromSlogHandler(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})))
	flag.Parse()
	_ = flag.Set("test.parallel", parallelScenarios)
	var err error
	if programFolder, err = os.MkdirTemp("", "daemonplan-programs-"); err != nil {
		panic(err)
	}
	code := m.Run()
	if err := errors.Join(stopSharedPlanes(), os.RemoveAll(programFolder)); err != nil {
		fmt.Fprintln(os.Stderr, "cleanup:", err)
		code = max(code, 1)
	}
	os.Exit(code)
}
