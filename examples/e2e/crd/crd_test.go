// Package crd_test checks the schema that controller-gen makes of our types, with the code of the API server.
package crd_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	crdvalidation "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"sigs.k8s.io/yaml"

	v1 "github.com/daemonplan/daemonplan/examples/e2e/crd/testdata/v1"
)

// server returns a function that checks a Sample in JSON as the API server does, and returns what it would store.
func server(t *testing.T) func(object string) ([]byte, error) {
	t.Helper()
	text, err := os.ReadFile("testdata/test.example.com_samples.yaml")
	require.NoError(t, err)
	var given apiextensionsv1.CustomResourceDefinition
	require.NoError(t, yaml.UnmarshalStrict(text, &given))
	apiextensionsv1.SetObjectDefaults_CustomResourceDefinition(&given)
	var crd apiextensions.CustomResourceDefinition
	require.NoError(t, apiextensionsv1.Convert_v1_CustomResourceDefinition_To_apiextensions_CustomResourceDefinition(&given, &crd, nil))
	require.Empty(t, crdvalidation.ValidateCustomResourceDefinition(t.Context(), &crd), "this includes the cost of the CEL rules")

	structural, err := schema.NewStructural(crd.Spec.Validation.OpenAPIV3Schema)
	require.NoError(t, err)
	validator, _, err := validation.NewSchemaValidator(crd.Spec.Validation.OpenAPIV3Schema)
	require.NoError(t, err)
	rules := cel.NewValidator(structural, true, celconfig.PerCallLimit)
	return func(object string) ([]byte, error) {
		var content map[string]any
		require.NoError(t, utiljson.Unmarshal([]byte(object), &content), object)
		pruning.Prune(content, structural, true)
		defaulting.PruneNonNullableNullsWithoutDefaults(content, structural)
		errs, _ := rules.Validate(t.Context(), nil, structural, content, nil, celconfig.RuntimeCELCostBudget)
		if errs = append(errs, validation.ValidateCustomResource(nil, content, validator)...); len(errs) > 0 {
			return nil, errs.ToAggregate()
		}
		return json.Marshal(content)
	}
}

func marshal(t *testing.T, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	require.NoError(t, err)
	return string(text)
}

func withSpec(t *testing.T, spec string) string {
	t.Helper()
	text, err := yaml.YAMLToJSON([]byte(spec))
	require.NoError(t, err)
	return `{"spec":[` + string(text) + `]}`
}

var valid = []string{
	`{paused: true, skipDownNodes: true, keepStable: true, keepSpec: true, countCordonedNodes: true, prePull: true, inPlace: true, gate: a.b/c}`,
	`{partition: 0, maxUnavailable: 1, tolerateFailed: 0%, approval: "", analysis: ""}`,
	`{partition: 2147483647, maxUnavailable: 200%, tolerateFailed: 2}`,
	`perGroup: {nodeLabel: zone, share: 10%}`,
	`perGroup: {nodeLabel: zone, maxUnavailable: 2}`,
	`{canary: {nodes: 10%, perLabel: pool}, steps: [2, 50%], bakeTime: 24h, approval: manual, analysis: external}`,
	`{canary: {nodeSelector: {role: ""}}, waves: [{zone: a}, {zone: b}], bakeTime: 1h30m0.5s}`,
	`{canary: {selector: {matchLabels: {a: b}}}, waveSelectors: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}], bakeTime: 1.5h}`,
	`window: {start: "2:00", end: "24:00", days: [Sat, sunday, "Fri-Mon, WED"], timeZone: Europe/Berlin}`,
	`window: {start: "", end: "", days: [Mon - Fri]}`,
	`maxFailed: {pods: 1, deadline: 604800s, rollback: true}`,
	`maxFailed: {pods: 2147483647, deadline: 1500ns}`,
}

// TestValidSpecs also writes each Spec back, as an operator does that adds a finalizer.
func TestValidSpecs(t *testing.T) {
	store := server(t)
	for _, spec := range valid {
		stored, err := store(withSpec(t, spec))
		require.NoError(t, err, spec)
		assert.JSONEq(t, withSpec(t, spec), string(stored))
		var sample v1.Sample
		require.NoError(t, json.Unmarshal(stored, &sample), spec)
		require.NoError(t, sample.Spec[0].Validate(), spec)
		_, err = store(marshal(t, sample))
		assert.NoError(t, err, spec)
	}
}

func TestRefusedSpecs(t *testing.T) {
	store := server(t)
	for spec, want := range map[string]string{
		`bakeTime: 1d`:                               "bakeTime",
		`partition: -1`:                              "must be from 0 to 2147483647",
		`maxUnavailable: 0`:                          "must be from 1 to 2147483647",
		`maxUnavailable: 0%`:                         "maxUnavailable",
		`tolerateFailed: some`:                       "tolerateFailed",
		`canary: {nodes: "1"}`:                       "canary.nodes",
		`steps: [1, 0]`:                              "steps[1]",
		`approval: Manual`:                           "approval",
		`analysis: "true"`:                           "analysis",
		`perGroup: {nodeLabel: a, share: "10"}`:      "share",
		`perGroup: {maxUnavailable: 1}`:              "nodeLabel",
		`maxFailed: {pods: 0, deadline: 5m}`:         "pods",
		`maxFailed: {pods: 1}`:                       "deadline",
		`window: {start: "24:00"}`:                   "start",
		`window: {end: 4pm}`:                         "end",
		`window: {days: [weekend]}`:                  "days[0]",
		`steps: [` + strings.Repeat("1,", 101) + `]`: "steps",
	} {
		_, err := store(withSpec(t, spec))
		assert.ErrorContains(t, err, want, spec)
	}
}

// TestAcceptedSpecsDecode puts awkward values into every field. One object that Go cannot decode would stop the informer of all.
func TestAcceptedSpecsDecode(t *testing.T) {
	store := server(t)
	values := strings.Fields(`null true [] {} [null] {"a":null} 0 1 -1 1.0 -0.0 1.5 1.0000000001 2147483647 2147483648 -2147483649 1e9 1e19 1e30
		9223372036854775807 9223372036854775808 "" "0" "1" "x" "10%" "1d" "1w" "h" ".h" "1h\n" "-1h" "1.5µs" "2562048h" "999999h999999h999999h"
		"999999.9999999999999999999999h999999m999999m999999m" "9223372036854775808ns" "153722868m"`)
	fields, accepted := 0, 0
	var visit func(template string, value any)
	visit = func(template string, value any) {
		fields++
		for _, v := range values {
			if stored, err := store(fmt.Sprintf(template, v)); err == nil {
				accepted++
				assert.NoError(t, utiljson.Unmarshal(stored, &v1.Sample{}), "%s", stored)
			}
		}
		switch value := value.(type) {
		case []any:
			visit(strings.Replace(template, "%s", "[%s]", 1), value[0])
		case map[string]any:
			for key, child := range value {
				object := required()
				object[key] = "%s"
				visit(strings.Replace(template, "%s", strings.Replace(marshal(t, object), `"%s"`, "%s", 1), 1), child)
			}
		}
	}
	var spec any
	require.NoError(t, json.Unmarshal([]byte(marshal(t, filled[policy.Spec]())), &spec))
	visit(`{"spec":[%s]}`, spec)
	assert.Greater(t, fields, 50)
	assert.Greater(t, accepted, 4*fields)
}

// required returns the required fields of all parts of a Spec. The server removes those that a part does not have.
func required() map[string]any {
	return map[string]any{"nodeLabel": "a", "pods": 1, "deadline": "1m", "key": "a", "operator": "Exists"}
}

func TestStatusSurvives(t *testing.T) {
	store := server(t)
	check := func(give v1.Status) {
		text := marshal(t, v1.Sample{Status: give})
		stored, err := store(text)
		require.NoError(t, err, text)
		require.JSONEq(t, text, string(stored))
		var got v1.Sample
		require.NoError(t, json.Unmarshal(stored, &got))
		require.JSONEq(t, text, marshal(t, got.DeepCopy()))
	}
	check(filled[v1.Status]())
	check(v1.Status{Rollout: &daemonset.Rollout{}, Problems: []status.Problem{{}}})
	check(v1.Status{Problems: []status.Problem{{Since: time.Date(0, 1, 1, 0, 0, 0, 1, time.UTC), Until: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}}})

	spec, err := policy.Parse([]byte(`{canary: {nodes: 1}, bakeTime: 1h, skipDownNodes: true, maxFailed: {pods: 1, deadline: 5m}}`))
	require.NoError(t, err)
	groups, problems := 0, 0
	for seed := range uint64(200) {
		r, err := status.FromSnapshot(gen.Make(gen.Bytes(seed), gen.Options{}).Snapshot, status.Options{Plan: daemonset.Options{Policy: spec.Policy}})
		require.NoError(t, err)
		check(v1.Status{Rollout: r.Rollout, Problems: r.Problems, Counts: r.Counts})
		if problems += len(r.Problems); r.Rollout != nil {
			groups += len(r.Rollout.LeftOutBy) + len(r.Rollout.NeedHelpBy)
		}
	}
	assert.Positive(t, groups)
	assert.Positive(t, problems)
}
