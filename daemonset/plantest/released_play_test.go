package plantest_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// playRefusals has refusals of the library and of the user, and a rollback.
func playRefusals(t plantest.T, file string) {
	s, v1 := threeNodes(nil)
	p := plantest.Play(t, s, daemonset.Options{})
	p.Abort()
	p.Do("verdict", verdict(true))
	p.Do("own command", func(daemonset.Snapshot) (control.Change, error) {
		return control.Change{}, errors.New("there is nothing to approve on Fridays")
	})
	p.Do("wrapped command", func(s daemonset.Snapshot) (control.Change, error) {
		change, err := control.Abort(s)
		return change, fmt.Errorf("my operator: %w (ask the team)", err)
	})
	p.CrashImage("agent:v2")
	p.Apply(v1, plantest.Image("agent:v2"), plantest.Policy(rollsBack))
	p.Wait(time.Hour)
	p.Golden(file)
}

func TestReleasedPlay(t *testing.T) { checkReleased(t, "85f19297", "play.txt", playRefusals) }
