package promises_test

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// pair contains two fields of policy.Spec, in the order of their declaration.
type pair [2]string

// usedPolicy was in force while nodes were left to update.
type usedPolicy struct {
	rules  *rules
	paused bool // by the field
}

func (p *program) notePolicy(plan *daemonset.Plan) {
	if p.methods && !p.checker.halted && plan.Rollout.Outdated > 0 {
		p.check(plan.Rollout.Phase != "InvalidPolicy", "the policy is invalid")
		p.policies = with(p.policies, usedPolicy{p.cache.spec.rules, p.cache.spec.paused && p.pausesInPolicy})
	}
}

// fieldsOf visits the fields of a struct. It replaces each struct of package policy by its own fields.
func fieldsOf(v reflect.Value, prefix string, visit func(name string, field reflect.Value)) {
	for i := range v.NumField() {
		name, field := prefix+v.Type().Field(i).Name, v.Field(i)
		switch t := field.Type(); {
		case t.Kind() != reflect.Pointer || t.Elem().PkgPath() != v.Type().PkgPath():
			visit(name, field)
		case field.IsNil():
			fieldsOf(reflect.Zero(t.Elem()), name+".", visit)
		default:
			fieldsOf(field.Elem(), name+".", visit)
		}
	}
}

func setFields(s policy.Spec) (names []string) {
	fieldsOf(reflect.ValueOf(s), "", func(name string, field reflect.Value) {
		if !field.IsZero() {
			names = append(names, name)
		}
	})
	return names
}

func pairsIn(names []string) (pairs []pair) {
	for i, first := range names {
		for _, second := range names[i+1:] {
			pairs = append(pairs, pair{first, second})
		}
	}
	return pairs
}

func pairsOf(policies []usedPolicy) map[pair]bool {
	pairs := map[pair]bool{}
	for _, used := range policies {
		s := used.rules.render()
		s.Paused = used.paused
		for _, p := range pairsIn(setFields(s)) {
			pairs[p] = true
		}
	}
	return pairs
}

// forbiddenPairs returns a Spec with each pair that validation refuses.
func forbiddenPairs() map[pair]policy.Spec {
	one, labels := amount("1").render(), map[string]string{"wave": "1"}
	selector := &metav1.LabelSelector{MatchLabels: labels}
	return map[pair]policy.Spec{
		{"Waves", "WaveSelectors"}:                 {Waves: []map[string]string{labels}, WaveSelectors: []metav1.LabelSelector{*selector}},
		{"Canary.Nodes", "Canary.NodeSelector"}:    {Canary: &policy.CanarySpec{Nodes: one, NodeSelector: labels}},
		{"Canary.Nodes", "Canary.Selector"}:        {Canary: &policy.CanarySpec{Nodes: one, Selector: selector}},
		{"Canary.NodeSelector", "Canary.Selector"}: {Canary: &policy.CanarySpec{NodeSelector: labels, Selector: selector}},
		{"Canary.NodeSelector", "Canary.PerLabel"}: {Canary: &policy.CanarySpec{NodeSelector: labels, PerLabel: "zone"}},
		{"Canary.Selector", "Canary.PerLabel"}:     {Canary: &policy.CanarySpec{Selector: selector, PerLabel: "zone"}},
	}
}

func TestForbiddenPairsAreInvalid(t *testing.T) {
	for p, s := range forbiddenPairs() {
		require.Equal(t, p[:], setFields(s))
		_, err := s.Policy(&appsv1.DaemonSet{})
		require.Error(t, err, p)
	}
}

// checkPairs checks that each pair of fields has occurred in some run, unless validation forbids it.
func checkPairs(t *testing.T, runs map[pair]int) {
	t.Helper()
	var names []string
	fieldsOf(reflect.ValueOf(policy.Spec{}), "", func(name string, _ reflect.Value) { names = append(names, name) })
	forbidden := slices.Collect(maps.Keys(forbiddenPairs()))
	allowed := filter(pairsIn(names), func(p pair) bool { return !slices.Contains(forbidden, p) })
	rarest := slices.MinFunc(allowed, func(a, b pair) int { return runs[a] - runs[b] })
	t.Logf("%d fields have %d valid pairs and %d forbidden ones; the rarest is %v, in %d runs", len(names), len(allowed), len(forbidden), rarest, runs[rarest])
	assert.Empty(t, gen.Missing(runs, allowed...), "these pairs of fields never occurred")
}
