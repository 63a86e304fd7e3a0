package policy_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestJSONThatYAMLLacks(t *testing.T) {
	tests := []struct{ name, give, want string }{
		{"slash", `{"gate":"example.com\/ok","window":{"start":"22:00","timeZone":"Europe\/Oslo"}}`, "{gate: example.com/ok, window: {start: '22:00', timeZone: Europe/Oslo}}"},
		{"slash in a key", `{"waves":[{"example.com\u002fa":"1"},{"example.com\/a":"2"}]}`, "waves: [{example.com/a: '1'}, {example.com/a: '2'}]"},
		{"tabs", "\t{\n\t\"paused\":\ttrue\n}\n\t", "paused: true"},
		{"colon in the next line", "{\"paused\"\n: true}", "paused: true"},
		{"below a comment", "# a \"comment\n---\n{\"gate\": \"example.com\\/ok\"}", "gate: example.com/ok"},
		{"inside YAML", "paused: true\ngate: \"example.com\\/ok\"\n", "{paused: true, gate: example.com/ok}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			want, err := policy.Parse([]byte(tt.want))
			require.NoError(t, err)
			got, err := policy.Parse([]byte(tt.give))
			require.NoError(t, err)
			assert.Equal(t, want, got)

			ds := plantest.DaemonSet("demo/agent")
			ds.Annotations = map[string]string{policy.Annotation: tt.give}
			p, err := policy.FromAnnotation(policy.Annotation)(ds)
			require.NoError(t, err)
			assert.False(t, p.IsZero())
		})
	}
}

func TestEscapesHideNoError(t *testing.T) {
	for give, want := range map[string]string{
		`{"\ud83d\ude80": 1}`:                     `line 1: unknown field "🚀"`,
		"{\"a\x7f\": 1}":                          `line 1: unknown field "a\x7f"`,
		`{"a\\/b\/": 1}`:                          `line 1: unknown field "a\\/b/"`,
		"{\"gate\"\n:\"a\\/b\",\n\"pause\":true}": `line 3: unknown field "pause"`,
		`'"a\/b"': 1`:                             `line 1: unknown field "\"a\\/b\""`,
		`{"gate": "a\qb"}`:                        "unknown escape",
	} {
		_, err := policy.Parse([]byte(give))
		assert.ErrorContains(t, err, want, give)
	}
}
