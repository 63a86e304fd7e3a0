package plantest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const manual = "{canary: {nodes: 1}, approval: manual}"

type (
	options = []plantest.DaemonSetOption
	script  = func(p *plantest.Player, v1 *appsv1.DaemonSet)
)

func annotated(key, value string) plantest.DaemonSetOption {
	return func(ds *appsv1.DaemonSet) { metav1.SetMetaDataAnnotation(&ds.ObjectMeta, key, value) }
}

func steered(yaml string) options { return options{plantest.OnDelete(), plantest.Policy(yaml)} }

func threeNodes(give options) (daemonset.Snapshot, *appsv1.DaemonSet) {
	v1 := plantest.DaemonSet("demo/agent", append(options{plantest.Image("agent:v1")}, give...)...)
	return plantest.Snapshot(v1, v1, plantest.Node("a"), plantest.Node("b"), plantest.Node("c"),
		plantest.Pod(v1, "a"), plantest.Pod(v1, "b"), plantest.Pod(v1, "c")), v1
}

// twoReleases approves a good release, and aborts one whose canary crashes.
func twoReleases(p *plantest.Player, v1 *appsv1.DaemonSet) {
	p.Apply(v1, plantest.Image("agent:v2"))
	p.Wait(time.Minute)
	p.Approve()
	p.Wait(time.Minute)
	p.Apply(v1, plantest.Image("agent:v3"))
	p.Wait(time.Minute)
	p.Crash("a")
	p.Wait(time.Hour)
	p.Abort()
	p.Wait(time.Minute)
}

// ofOperator also deploys the good release again, because an abort leaves the template to the operator.
func ofOperator(p *plantest.Player, v1 *appsv1.DaemonSet) {
	twoReleases(p, v1)
	p.Apply(v1, plantest.Image("agent:v2"))
	p.Wait(time.Minute)
}

// badImage releases an image that crashes everywhere, and then a good one.
func badImage(p *plantest.Player, v1 *appsv1.DaemonSet) {
	p.CrashImage("agent:v2")
	p.Apply(v1, plantest.Image("agent:v2"))
	p.Wait(time.Hour)
	p.Wait(time.Hour)
	p.Apply(v1, plantest.Image("agent:v3"))
	p.Wait(time.Hour)
}

func verdict(passed bool) func(daemonset.Snapshot) (control.Change, error) {
	return func(s daemonset.Snapshot) (control.Change, error) { return control.Verdict(s, passed, "") }
}

func TestPlay(t *testing.T) {
	const rollback = "canary: {nodes: 1}\nmaxFailed: {pods: 1, deadline: 5m, rollback: true}\n"
	spec, err := policy.Parse([]byte(manual))
	require.NoError(t, err)
	for _, tt := range []struct {
		name    string
		give    options
		options daemonset.Options
		script  script
	}{
		{name: "steered", give: steered(manual), script: twoReleases},
		{name: "controller", give: options{plantest.Policy(manual)}, script: twoReleases},
		{name: "no-policy", script: twoReleases},
		{name: "on-delete", give: options{plantest.OnDelete()}, script: twoReleases},
		{name: "operator", give: options{plantest.OnDelete()}, options: daemonset.Options{Policy: spec.Policy}, script: ofOperator},
		{name: "operator", give: options{plantest.OnDelete()}, options: daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.Approval())}, script: ofOperator},
		{
			name: "operator", give: options{plantest.OnDelete(), annotated("example.com/policy", manual)},
			options: daemonset.Options{Policy: policy.FromAnnotation("example.com/policy")}, script: ofOperator,
		},
		{name: "operator", give: options{plantest.OnDelete()}, script: ofOperator, options: daemonset.Options{Policy: func(*appsv1.DaemonSet) (rollout.Policy, error) {
			return rollout.All(policy.Canary(1), policy.Approval()), nil
		}}},
		{name: "own-controller", options: daemonset.Options{Policy: spec.Policy}, script: ofOperator},
		{name: "hand-back", give: options{plantest.Policy(manual)}, script: func(p *plantest.Player, v1 *appsv1.DaemonSet) {
			p.Apply(v1, plantest.Image("agent:v2"))
			p.Wait(time.Minute)
			p.Do("hand back", control.HandBack)
			p.Wait(time.Minute)
		}},
		{name: "rollback", give: options{plantest.Policy(rollback)}, script: badImage},
		{name: "rollback", give: options{plantest.Policy(rollback + "keepStable: true\ninPlace: true")}, script: badImage},
		{name: "rollback-keep-spec", give: options{plantest.Policy(rollback + "keepSpec: true")}, script: badImage},
		{name: "rollback-steered", give: steered(rollback + "keepSpec: true"), script: badImage},
		{name: "surge", give: options{plantest.MaxSurge("2")}, script: badImage},
		{name: "bake-and-analysis", give: steered("{canary: {nodes: 1}, bakeTime: 10m, analysis: external, approval: manual}"), script: bakeAndJudge},
		{name: "not-on-delete", give: steered(manual), script: func(p *plantest.Player, _ *appsv1.DaemonSet) {
			p.Apply(plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.Policy(manual)))
			p.Wait(time.Minute)
		}},
		{name: "commands", give: options{plantest.MaxUnavailable("2")}, script: commands},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, v1 := threeNodes(tt.give)
			p := plantest.Play(t, s, tt.options)
			tt.script(p, v1)
			plantest.GoldenText(t, "testdata/play/"+tt.name+".txt", p.Text())
			again, _ := threeNodes(tt.give)
			require.Equal(t, again, s, "the snapshot is not modified")
		})
	}
}

func bakeAndJudge(p *plantest.Player, v1 *appsv1.DaemonSet) {
	p.Apply(v1, plantest.Image("agent:v2"))
	p.Approve()
	p.Wait(5 * time.Minute)
	p.Wait(5*time.Minute + 9*time.Second)
	p.Wait(time.Second)
	p.Do("fail", verdict(false))
	p.Do("pass", verdict(true))
	p.Approve()
	p.Wait(time.Hour)
}

func commands(p *plantest.Player, v1 *appsv1.DaemonSet) {
	p.Do("steer", func(s daemonset.Snapshot) (control.Change, error) {
		return control.Steer(s, []byte("gate: example.com/drained"))
	})
	p.Do("pause", control.Pause)
	p.Apply(v1, plantest.OnDelete(), plantest.Image("agent:v2"))
	p.Do("resume", control.Resume)
	p.Wait(5 * time.Second)
	p.Abort()
	p.Wait(time.Minute)
	p.Apply(v1, plantest.OnDelete(), plantest.Image("agent:v2"))
	p.Do("retry", control.Retry)
	p.Wait(time.Minute)
	p.Apply(v1, plantest.OnDelete(), plantest.Image("agent:v3"), annotated(policy.PausedAnnotation, "true"))
	p.Apply(v1, plantest.OnDelete(), plantest.Image("agent:v3"))
	p.Do("hand back", control.HandBack)
	p.Wait(time.Minute)
}

// TestPlayLoaded plays a fixture without pods, UIDs, resource versions and defaults.
func TestPlayLoaded(t *testing.T) {
	file := filepath.Join(t.TempDir(), "fixture.yaml")
	require.NoError(t, os.WriteFile(file, []byte(`apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, annotations: {daemonplan.dev/rollout-policy: "`+manual+`", deprecated.daemonset.template.generation: "1"}}
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: "agent:v1"}]}}
---
{apiVersion: v1, kind: NodeList, items: [{metadata: {name: a}}, {metadata: {name: b}}, {metadata: {name: c}}]}
`), 0o600))
	s := plantest.Load(t, file)
	p := plantest.Play(t, s, daemonset.Options{})
	twoReleases(p, s.Objects.DaemonSet)
	plantest.GoldenText(t, "testdata/play/loaded.txt", p.Text())
}

// TestPlayKeepsRevisions applies the first manifest again. With the defaults of diff.Apply, it would be a new release.
func TestPlayKeepsRevisions(t *testing.T) {
	s, v1 := threeNodes(steered(manual))
	p := plantest.Play(t, s, daemonset.Options{})
	p.Apply(v1, plantest.Image("agent:v2"))
	p.Wait(time.Minute)
	p.Apply(v1)
	p.Wait(time.Minute)
	require.Len(t, p.Snapshot.Objects.Revisions, 2)
	require.EqualValues(t, 3, p.Snapshot.Objects.DaemonSet.Status.UpdatedNumberScheduled)
}

// TestPlaySplitWait checks that the clock, and pods that start, carry over between steps.
func TestPlaySplitWait(t *testing.T) {
	for _, yaml := range []string{"{canary: {nodes: 1}, bakeTime: 1m}", "inPlace: true", "prePull: true"} {
		readyTimes := func(step time.Duration) (times []string) {
			s, v1 := threeNodes(append(steered(yaml), plantest.MinReady(7*time.Second)))
			p := plantest.Play(t, s, daemonset.Options{})
			p.Apply(v1, plantest.Image("agent:v2"))
			for range 3 * time.Minute / step {
				p.Wait(step)
			}
			times = make([]string, 3)
			for _, pod := range p.Snapshot.Objects.Pods {
				require.Equal(t, "agent:v2", pod.Spec.Containers[0].Image)
				require.Equal(t, yaml == "inPlace: true", pod.Name == "agent-"+pod.Spec.NodeName, "only a patch keeps the pod")
				times[strings.Index("abc", pod.Spec.NodeName)] = pod.Status.Conditions[0].LastTransitionTime.UTC().String()
			}
			return times
		}
		require.Equal(t, readyTimes(3*time.Minute), readyTimes(3*time.Second), yaml)
	}
}

func TestPlayBadInput(t *testing.T) {
	for want, step := range map[string]script{
		`the node "x" has none`: func(p *plantest.Player, _ *appsv1.DaemonSet) { p.Crash("x") },
		"cannot wait for -1s":   func(p *plantest.Player, _ *appsv1.DaemonSet) { p.Wait(-time.Second) },
		"is for demo/other":     func(p *plantest.Player, _ *appsv1.DaemonSet) { p.Apply(plantest.DaemonSet("demo/other")) },
		"manifest is nil":       func(p *plantest.Player, _ *appsv1.DaemonSet) { p.Apply(nil) },
		"maxUnavailable":        func(p *plantest.Player, v1 *appsv1.DaemonSet) { p.Apply(v1, plantest.MaxUnavailable("many")) },
		"pass that in Options.Policy": func(*plantest.Player, *appsv1.DaemonSet) {
			s, _ := threeNodes(options{plantest.OnDelete()})
			s = plantest.Play(t, s, daemonset.Options{Policy: policy.ForAll(policy.Canary(1))}).Snapshot
			plantest.Play(panicsOnFatal{t}, s, daemonset.Options{})
		},
		"has no DaemonSet": func(*plantest.Player, *appsv1.DaemonSet) {
			plantest.Play(panicsOnFatal{t}, daemonset.Snapshot{}, daemonset.Options{})
		},
	} {
		func() {
			defer func() { require.Contains(t, recover(), want) }()
			s, v1 := threeNodes(nil)
			step(plantest.Play(panicsOnFatal{t}, s, daemonset.Options{}), v1)
		}()
	}
}
