package e2e_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"testing"

	"github.com/daemonplan/daemonplan/examples/controller/manifests"
	steermanifests "github.com/daemonplan/daemonplan/examples/steer/manifests"
	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// parallelScenarios is the number of scenarios that run at the same time. It can be higher than the number of CPUs,
// because scenarios mostly wait.
const parallelScenarios = "12"

func TestMain(m *testing.M) {
	components.Dispatch(map[string]func() int{kubeletComponent: runKubelet})
	ctrl.SetLogger(logr.FromSlogHandler(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})))
	flag.Parse()
	_ = flag.Set("test.parallel", parallelScenarios)
	code := m.Run()
	if err := shared.stop(); err != nil {
		fmt.Fprintln(os.Stderr, "control plane:", err)
		code = max(code, 1)
	}
	os.Exit(code)
}

// shared is the control plane that most tests use. The first of these tests starts it.
var shared planeOnce

type planeOnce struct {
	once  sync.Once
	plane *controlplane.Plane
	err   error
}

// stop stops the control plane if a test has started it.
func (o *planeOnce) stop() error {
	o.once.Do(func() { o.err = errors.New("the tests are over") })
	if o.plane == nil {
		return nil
	}
	return o.plane.Stop()
}

// sharedPlane returns the shared control plane, and starts it if necessary.
func sharedPlane(t *testing.T) *controlplane.Plane {
	t.Helper()
	shared.once.Do(func() {
		users := []controlplane.User{stockServiceAccount(), steerUser(), driverOperatorUser()}
		for _, s := range controllers() {
			users = append(users, s.user)
		}
		// The control plane does not use the context of the test, because it keeps running after the test.
		shared.plane, shared.err = controlplane.Start(context.Background(), controlplane.Options{Users: users, Counted: users})
		if shared.err == nil {
			shared.err = grant(shared.plane)
		}
	})
	if shared.err != nil {
		t.Fatal(shared.err)
	}
	return shared.plane
}

// grant applies the manifests with the permissions of both programs, so that tests fail if a permission is missing.
func grant(plane *controlplane.Plane) error {
	_, err := plane.KubectlWith(context.Background(), string(manifests.RBAC), "apply", "-f", "-")
	if err == nil {
		_, err = plane.KubectlWith(context.Background(), string(steermanifests.Steer), "apply", "-f", "-")
	}
	return err
}
