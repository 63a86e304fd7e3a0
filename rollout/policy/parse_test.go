package policy_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

var forms = []struct{ give, want string }{
	{"", `{}`},
	{"# nothing\n---\n", `{}`},
	{"canary: null", `{}`},
	{"production", `{"skipDownNodes":true,"canary":{"nodes":1},"bakeTime":"10m0s","maxFailed":{"pods":1,"deadline":"5m0s","rollback":true},"keepSpec":true,"tolerateFailed":"2%"}`},
	{"{canary: {nodes: 1, perLabel: example.com/pool}, tolerateFailed: 2%}", `{"canary":{"nodes":1,"perLabel":"example.com/pool"},"tolerateFailed":"2%"}`},
	{"tolerateFailed: 0", `{"tolerateFailed":0}`},
	{"\ufeff  Paused: yes\r\n  partition: '3'\r\n---\r\n", `{"paused":true,"partition":3}`},
	{"{\n\t\"partition\": 3.0\n}", `{"partition":3}`},
	{"canary: {nodes: 1}\nbakeTime: 1d", `{"canary":{"nodes":1},"bakeTime":"24h0m0s"}`},
	{"maxFailed: {pods: 1, deadline: 1d12h}", `{"maxFailed":{"pods":1,"deadline":"36h0m0s"}}`},
	{"maxFailed: {pods: 1, deadline: 0.5d}", `{"maxFailed":{"pods":1,"deadline":"12h0m0s"}}`},
	{"perGroup: {nodeLabel: zone, maxUnavailable: 10%}", `{"perGroup":{"nodeLabel":"zone","maxUnavailable":0,"share":"10%"}}`},
	{"window: {start: 22:00, end: 24:00, days: [monday]}", `{"window":{"start":"22:00","end":"24:00","days":["monday"]}}`},
	{"canary:\n  nodeSelector:\n    matchLabels: {canary: \"true\"}", `{"canary":{"selector":{"matchLabels":{"canary":"true"}}}}`},
	{
		"waves: [{a: 1.30, b: 010, c: 0x1f, d: 1e3, e: yes, on: no, 1.10: 2026-03-10, f: True, g: ''}]",
		`{"waves":[{"a":"1.30","b":"010","c":"0x1f","d":"1e3","e":"yes","on":"no","1.10":"2026-03-10","f":"True","g":""}]}`,
	},
	{
		"waves:\n- zone: a\n- matchExpressions: [{key: v, operator: In, values: [1.30]}]",
		`{"waveSelectors":[{"matchLabels":{"zone":"a"}},{"matchExpressions":[{"key":"v","operator":"In","values":["1.30"]}]}]}`,
	},
	{"waves: [&a {pool: x, zone: a}, {zone: b, <<: *a}]", `{"waves":[{"pool":"x","zone":"a"},{"pool":"x","zone":"b"}]}`},
}

func TestForms(t *testing.T) {
	for _, tt := range forms {
		s, err := policy.Parse([]byte(tt.give))
		require.NoError(t, err, tt.give)
		got, err := json.Marshal(s)
		require.NoError(t, err)
		require.JSONEq(t, tt.want, string(got), tt.give)
	}
}

var mistakes = []struct{ give, want string }{
	{" skipDownNodes: true\ncanary: {nodes: 1}\napproval: manual", "^line 2: .*indentation of its first line"},
	{"{paused: true}\npartition: 3", "^line 2: "},
	{"paused: true\nEOF\n", "^line 2: "},
	{"tolerateFailed: -1", "^line 1: tolerateFailed: .*negative"},
	{"tolerateFailed: -2%", "^line 1: tolerateFailed: .*negative"},
	{"tolerateFailed: 0.5%", "^line 1: tolerateFailed: .*whole percentage"},
	{"canary:\n  nodeSelector: {a: b}\n  perLabel: pool", "^line 3: canary.perLabel: cannot be combined with nodeSelector"},
	{"canary: {perLabel: pool}", "^line 1: canary.perLabel: needs the number"},
	{"canary: {nodes: 1, perLabel: pool=a}", "^line 1: canary.perLabel: .* is not a label key"},
	{"{canary: {nodes: 1, perLabel: pool}, gate: pool}", "^line 1: gate: must differ from canary.perLabel"},
	{"waves:\n-\n", "^line 2: waves.0.: has no value; .*{zone: "},
	{"canary:\n\tnodes: 1", "^line 2: .*tabs"},
	{"canary:\n  nodes: 1\n  bakeTime: 1h", `^line 3: canary: unknown field "bakeTime"; it belongs at the top level`},
	{"canary: {nodes:1}", "^line 1: canary: .*space after the colon"},
	{"canary:\n  nodes: {{ .Values.n }}", "^line 2: canary.nodes: must be a whole number"},
	{"paused: true\nPaused: false", `^line 2: "paused" already set`},
	{"paused:\u00a0true", "^line 1: .*no-break"},
	{"```yaml\npaused: true\n```", "^line 1: .*Markdown"},
	{"// stop\npaused: true", "^line 2: .*comments with #"},
	{"bake_time: 1h", "write bakeTime$"},
	{"partition: 010", "^line 1: partition: must be a whole number"},
	{"partition: 4294967297", `^line 1: partition: "4294967297" is out of range; the largest number is 2147483647$`},
	{"steps: [-3000000000]", "^line 1: steps.0.: .* is out of range"},
	{"maxFailed: {pods: 2147483648}", "^line 1: maxFailed.pods: .* is out of range"},
	{"bakeTime: 3000000000", "^line 1: bakeTime: must be a duration"},
	{"bakeTime: 600", "^line 1: bakeTime: must be a duration"},
	{"bakeTime: 1h1d", "^line 1: bakeTime: must be a duration"},
	{"bakeTime: 213504d", "^line 1: bakeTime: must be a duration"},
	{"perGroup:\n  nodeLabel: a\n  maxUnavailable: 0%", "^line 3: perGroup.maxUnavailable: must be at least 1"},
	{"perGroup: {nodeLabel: a, maxUnavailable: 1%, share: 2%}", "already set"},
	{"waves:\n  zone: a", "^line 2: waves: must be a list"},
	{"waves:\n- zone: a\n  zone: b", `^line 3: waves\[0\]: "zone" already set in line 2`},
	{"waves:\n- zone: !a", "^line 2: .*YAML tag"},
	{"waves:\n- zone: “a”", "^line 2: .*typographic quotes"},
	{"waves:\n- pool: x\n  zone: a, b", `^line 3: .*"a, b" is not a label value`},
	{"waves:\n- matchLabels: {}", "^line 2: .*must contain a node label"},
	{"waves:\n- matchLabels: {a: b}\n  zone: a", `^line 3: .*unknown field "zone"`},
	{"waves:\n- matchExpressions:\n  - key: a\n    operator: in", "^line 4: .*operator: must be In"},
	{"waves:\n- a: b\n  'c: d': e", "^line 3: .*is not a label key"},
	{"waves: [{<<: a}]", "needs a mapping"},
	{"waves: [{a: b}]\nwaveSelectors: [{a: c}]", "^line 2: .*write one list"},
	{"window:\n  start: 24:00", "^line 2: window.start: .*write 00:00"},
	{"window:\n  days: Mon-", "^line 2: window.days: "},
	{"waves: &a [*a]", "nested more than 32 deep"},
}

func TestMistakes(t *testing.T) {
	for _, tt := range mistakes {
		t.Run(tt.give, func(t *testing.T) {
			_, err := parse(tt.give)
			require.Error(t, err)
			require.Regexp(t, tt.want, err.Error())
		})
	}
}

func TestLimits(t *testing.T) {
	for _, tt := range []struct {
		before, repeated, after string
		most                    int
		want                    string
	}{
		{"", "#", "", 64 << 10, "longer than 64 KiB"},
		{"waves:\n", "- a: b\n", "", 100, "more than 100 waves"},
		{"waves: [{matchExpressions: [{key: a, operator: In, values: [", "a,", "]}]}]", 2000, "more than 2000 label values"},
	} {
		_, err := parse(tt.before + strings.Repeat(tt.repeated, tt.most) + tt.after)
		require.NoError(t, err)
		_, err = parse(tt.before + strings.Repeat(tt.repeated, tt.most+1) + tt.after)
		require.ErrorContains(t, err, tt.want)
	}
}

func TestErrorsAreShort(t *testing.T) {
	for _, form := range []string{
		"X", "? X", "*X", "!X a", "partition: X", "partition: X%", "bakeTime: X", "waves: [{? X}]", "waves: [{? X: a}]", "waves: [{a: X}]",
		"window: {start: X}", "window: {days: X}", "window: {days: Mon, timeZone: X}", "perGroup: {nodeLabel: X, maxUnavailable: 1}",
	} {
		_, err := parse(strings.ReplaceAll(form, "X", strings.Repeat("9", 20_000)))
		require.Error(t, err, form)
		require.Less(t, len(err.Error()), 300, form)
	}
}

func TestDays(t *testing.T) {
	for give, want := range map[string]string{
		"Mon-Fri": "Mon Tue Wed Thu Fri", "[friday - MON]": "Mon Fri Sat Sun", "Sat-Sun, tues": "Tue Sat Sun", "[monday, THU]": "Mon Thu",
	} {
		p, err := parse("window:\n  start: 11:00\n  end: 24:00\n  days: " + give)
		require.NoError(t, err)
		var open []string
		for i := range 7 {
			now := noon.AddDate(0, 0, i-1)
			if pace := p.Update(rollout.Progress{}, now); pace.Partition == 0 {
				open = append(open, now.Format("Mon"))
				require.Equal(t, "12h0m0s", pace.Until.Sub(now).String())
			}
		}
		require.Equal(t, want, strings.Join(open, " "))
	}
}

// TestSelectorText protects running updates: another text would open their stages again.
func TestSelectorText(t *testing.T) {
	p, err := parse("waves: [{b: x, a: y}, {matchLabels: {b: x, a: y}}, {matchLabels: {b: x}, matchExpressions: [{key: a, operator: NotIn, values: [z, y]}]}]")
	require.NoError(t, err)
	for i, want := range []string{"a=y,b=x", "a=y,b=x", "a notin (y,z),b=x"} {
		require.Equal(t, want, p.Rules.Stages[i].Selector.String())
	}
}

// FuzzParse checks that errors have a line, that no text is ignored, and that a Spec survives being stored.
func FuzzParse(f *testing.F) {
	for _, tt := range slices.Concat(forms, mistakes) {
		f.Add(tt.give)
	}
	type resource struct {
		policy.Spec `json:",inline"`
		Image       string `json:"image"`
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := policy.Parse([]byte(text))
		if err != nil {
			require.Regexp(t, `^(line [1-9]|the text is longer)`, err.Error())
			require.Less(t, len(err.Error()), 1000)
			return
		}
		if isUTF16 := strings.HasPrefix(text, "\xff") || strings.HasPrefix(text, "\xfe"); !isUTF16 {
			_, err = policy.Parse([]byte(text + "\nunknown: 1\n"))
			require.Error(t, err)
		}
		data, err := json.Marshal(s)
		require.NoError(t, err)
		again, err := policy.Parse(data)
		require.NoError(t, err)
		require.True(t, equality.Semantic.DeepEqual(s, again), "%s", data)

		want, got := resource{s, "agent"}, resource{}
		stored, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&want)
		require.NoError(t, err)
		data, err = json.Marshal(stored)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(data, &got))
		require.True(t, equality.Semantic.DeepEqual(want, got), "%s", data)
	})
}

func BenchmarkFromAnnotation(b *testing.B) {
	for b.Loop() {
		_, err := parse("canary: {nodes: 1}\nbakeTime: 10m\nskipDownNodes: true\nmaxFailed: {pods: 1, deadline: 5m, rollback: true}")
		require.NoError(b, err)
	}
}

func TestLabelWithoutValueIsEmpty(t *testing.T) {
	spec, err := policy.Parse([]byte("waves:\n- node-role.kubernetes.io/canary:"))
	require.NoError(t, err)
	require.Equal(t, []map[string]string{{"node-role.kubernetes.io/canary": ""}}, spec.Waves)
}

// TestFieldWithoutValueIsUnset: Helm writes such fields, and stored policies contain them.
func TestFieldWithoutValueIsUnset(t *testing.T) {
	spec, err := policy.Parse([]byte("waves:\ncanary:\npaused: true"))
	require.NoError(t, err)
	require.Equal(t, policy.Spec{Paused: true}, spec)
}

func TestErrorsCarryTheirField(t *testing.T) {
	for want, give := range map[string]policy.Spec{
		"gate":        {Gate: "true"},
		"maxFailed":   {MaxFailed: &policy.FailureSpec{}},
		"approval":    {Approval: policy.Manual},
		"waves[1]":    {Waves: []map[string]string{{"a": "b"}, {}}},
		"window.days": {Window: &policy.Window{Days: []string{"never"}}},
	} {
		var invalid *rollout.FieldError
		require.ErrorAs(t, give.Validate(), &invalid, want)
		require.Equal(t, want, invalid.Field)
	}
}
