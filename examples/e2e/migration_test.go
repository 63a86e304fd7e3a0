package e2e_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

const migrationNodes = 4

// migration changes the programs of a whole cluster, for example by a takeover or an upgrade.
type migration struct {
	name string
	run  func()
}

// migrationScenario follows one DaemonSet through migrations. A call of migrate returns after the next migration, and fails the
// test if this migration has replaced a pod or changed the status.
type migrationScenario struct {
	name string
	run  func(s *fixture, migrate func())
}

// runMigrations runs the scenarios in parallel. Each migration starts when all scenarios wait for it or have ended.
func runMigrations(t *testing.T, plane *controlplane.Plane, migrations []migration, scenarios []migrationScenario) {
	t.Helper()
	var running sync.WaitGroup
	defer running.Wait()
	var requests []chan chan string // a scenario sends a channel, on which it receives the name of the completed migration
	ended := make(chan struct{})
	defer close(ended)
	for _, sc := range scenarios {
		request := make(chan chan string, 1)
		requests = append(requests, request)
		running.Go(func() {
			defer close(request)
			t.Run(sc.name, func(t *testing.T) {
				s := newFixture(t, plane, sc.name, migrationNodes)
				s.waitForNodes(migrationNodes)
				sc.run(s, func() { t.Helper(); s.migrate(request, ended) })
			})
		})
	}
	for _, m := range migrations {
		var waiting []chan string
		for _, request := range requests {
			if done, ok := <-request; ok {
				waiting = append(waiting, done)
			}
		}
		if len(waiting) == 0 {
			return
		}
		m.run()
		for _, done := range waiting {
			done <- m.name
		}
	}
}

func (s *fixture) migrate(request chan<- chan string, ended <-chan struct{}) {
	s.t.Helper()
	pods, before := s.uids(), statusOf(s.get())
	done := make(chan string)
	request <- done
	select {
	case <-ended:
		s.t.Fatal("the migration has failed, or none is left")
	case name := <-done:
		s.waitForSync()
		s.waitUntilIdle()
		require.Equal(s.t, pods, s.uids(), "pods after the %s", name)
		require.Equal(s.t, before, statusOf(s.get()), "status after the %s", name)
	}
}

// waitForSync returns when the running controller has synced the DaemonSet. Without it, a controller that starts slowly would
// pass every check for unchanged pods.
func (s *fixture) waitForSync() {
	s.t.Helper()
	generation := s.change(func(ds *appsv1.DaemonSet) { *ds.Spec.RevisionHistoryLimit++ }).Generation
	s.eventually(fmt.Sprint("the controller observes generation ", generation), func() (bool, string) {
		observed := s.get().Status.ObservedGeneration
		return observed >= generation, fmt.Sprint(observed)
	})
}
