package e2e_test

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/daemonplan/daemonplan/examples/controller/manifests"
	steermanifests "github.com/daemonplan/daemonplan/examples/steer/manifests"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// A program acts on all namespaces, so tests can run together on a control plane only if they need the same programs.
var withoutPrograms, withController, withSteering lazyPlane

// sharedPlane returns the control plane on which no program runs. A test that starts one there, or changes more than its fixture,
// must not be parallel, and must undo its changes.
func sharedPlane(t *testing.T) *controlplane.Plane {
	t.Helper()
	withoutPrograms.start(t, func(*controlplane.Plane) []*controlplane.Process { return nil })
	return withoutPrograms.plane
}

// controlledPlane returns the control plane on which our controller runs for parallel tests. No test may stop that process.
func controlledPlane(t *testing.T) (*controlplane.Plane, *controlplane.Process) {
	t.Helper()
	withController.start(t, func(plane *controlplane.Plane) []*controlplane.Process {
		return []*controlplane.Process{controllers()[0].process(t, plane, launch{})}
	})
	return withController.plane, withController.programs[0]
}

// steeredPlane is like controlledPlane, for steer beside the stock controller. It returns the process of steer.
func steeredPlane(t *testing.T) (*controlplane.Plane, *controlplane.Process) {
	t.Helper()
	withSteering.start(t, func(plane *controlplane.Plane) []*controlplane.Process {
		steer := steerProcess(t, plane, withoutLease, "--kube-api-qps=500", "--kube-api-burst=1000")
		return []*controlplane.Process{steer, controllers()[1].process(t, plane, launch{})}
	})
	return withSteering.plane, withSteering.programs[0]
}

// stockPlane is steeredPlane with the process of the stock controller. Steer ignores DaemonSets without a policy.
func stockPlane(t *testing.T) (*controlplane.Plane, *controlplane.Process) {
	t.Helper()
	plane, _ := steeredPlane(t)
	return plane, withSteering.programs[1]
}

// startPlane starts a control plane for one test, with the users and permissions of both programs.
func startPlane(t *testing.T, opts controlplane.Options) *controlplane.Plane {
	t.Helper()
	opts.Users = []controlplane.User{controllers()[0].user, steerUser()}
	opts.Counted = opts.Users
	plane, err := controlplane.Start(t.Context(), opts)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, plane.Stop()) })
	require.NoError(t, grant(plane))
	return plane
}

// lazyPlane is a control plane that runs from its first test until all tests have ended.
type lazyPlane struct {
	once     sync.Once
	plane    *controlplane.Plane
	programs []*controlplane.Process
	ready    bool
}

// start starts the control plane and its programs, unless they run already. If the test fails, start prints their logs.
func (l *lazyPlane) start(t *testing.T, programs func(*controlplane.Plane) []*controlplane.Process) {
	t.Helper()
	l.once.Do(func() {
		users := []controlplane.User{stockServiceAccount(), steerUser(), driverOperatorUser()}
		for _, s := range controllers() {
			users = append(users, s.user)
		}
		plane, err := controlplane.Start(t.Context(), controlplane.Options{Users: users, Counted: users})
		require.NoError(t, err)
		l.plane = plane
		require.NoError(t, grant(plane))
		l.programs = programs(plane)
		for _, process := range l.programs {
			require.NoError(t, process.Start())
		}
		l.ready = true
	})
	require.True(t, l.ready, "an earlier test could not start the control plane")
	for _, process := range l.programs {
		logOnFailure(t, process)
	}
}

func stopSharedPlanes() (err error) {
	for _, l := range []*lazyPlane{&withoutPrograms, &withController, &withSteering} {
		if l.plane != nil {
			err = errors.Join(err, l.plane.Stop())
		}
	}
	return err
}

// grant applies the manifests with the permissions of both programs, so that tests fail if a permission is missing.
func grant(plane *controlplane.Plane) error {
	_, err := plane.KubectlWith(context.Background(), string(manifests.RBAC), "apply", "-f", "-")
	if err == nil {
		_, err = plane.KubectlWith(context.Background(), string(steermanifests.Steer), "apply", "-f", "-")
	}
	return err
}
