package command_test

import (
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

// TestRepeatedFlags gives each flag of each command two different values, under all its names.
func TestRepeatedFlags(t *testing.T) {
	aliases := map[string][]string{"o": {"-output"}, "n": {"-namespace"}, "A": {"-all-namespaces"}, "R": {"-recursive"}, "problems": {"troubles"}}
	for _, name := range []string{"plan", "explain", "status", "diff", "simulate"} {
		refusal := func(flags ...string) string {
			var err strings.Builder
			status := command.Run(append(append([]string{name}, flags...), "-h"), command.Streams{Out: io.Discard, Err: &err}, noon)
			assert.Equal(t, err.Len() > 0, status == 2)
			return err.String()
		}
		require.Contains(t, command.FlagNames(name), "policy")
		for _, flag := range command.FlagNames(name) {
			if flag == "f" { // all files are read
				continue
			}
			var values []string
			for _, value := range []string{"=0", "=1", "=2", "=1s", "=2s", "=a=b", "=a=c", "=dump", "=@1"} {
				if refusal("-"+flag+value) == "" {
					values = append(values, value)
				}
			}
			require.GreaterOrEqual(t, len(values), 2, flag)
			for _, alias := range append(aliases[flag], flag, "-"+flag) {
				assert.Contains(t, refusal("-"+flag+values[0], "-"+alias+values[1]), "it is given twice", alias)
				assert.Contains(t, refusal("-"+alias+values[0], "-"+flag+values[1]), "it is given twice", alias)
				assert.Empty(t, refusal("-"+flag+values[0], "-"+alias+values[0]), "an equal value is used")
			}
		}
	}
}

func TestSpellingsOfTime(t *testing.T) {
	for want, spellings := range map[string][]string{
		"2026-03-03T00:00:00Z":    {"2026-03-03", "Tue Mar  3 00:00:00 UTC 2026", "Tue Mar  3 12:00:00 AM UTC 2026"},
		"2026-03-10T12:00:00.25Z": {"2026-03-10T12:00:00.25Z", "1773144000250", "2026-03-10 13:00:00.25 +0100 CET"},
		"2026-03-10T12:00:00Z": {
			"2026-03-10T12:00:00Z", "2026-03-10t12:00:00z", "2026-03-10T17:30:00+05:30", "2026-03-10T13:00:00+0100", "2026-03-10T12:00Z",
			"2026-03-10 12:00:00+00:00", " 2026-03-10 12:00\n", "2026-03-10T12:00:00", "2026-03-10 12:00 UTC", "2026/03/10 12:00:00",
			"2026-03-10 20:00:00 +0800 CST", "Tue Mar 10 13:00:00 CET 2026", "Tue Mar 10 05:00:00 AM PDT 2026", "Tue Mar 10 09:00:00 -03 2026",
			"Tue 10 Mar 12:00:00 GMT 2026", "Tue 10 Mar 2026 01:00:00 PM CET", "Tue, 10 Mar 2026 07:00:00 -0500", "Tue Mar 10 12:00:00 2026",
			"1773144000", "@1773144000",
		},
	} {
		for _, give := range spellings {
			got, err := command.ParseNow(give)
			assert.NoError(t, err, give)
			assert.Equal(t, want, got.UTC().Format(time.RFC3339Nano), give)
		}
	}
	for want, spellings := range map[string][]string{
		"write its offset": {"Tue Mar 10 12:00:00 CST 2026", "2026-03-10 12:00 IST", "Tue, 10 Mar 2026 12:00:00 XYZ"},
		"want a time":      {"", "12:00", "03/10/2026", "20260310", "2026031012", "2026-02-30", "2026-03-10 12:00 GMT+1", "2026-03-10T12:00Z CET"},
	} {
		for _, give := range spellings {
			_, err := command.ParseNow(give)
			assert.ErrorContains(t, err, want, give)
		}
	}
}

func TestTimeWithoutZoneOutsideUTC(t *testing.T) {
	var err strings.Builder
	local := func() time.Time { return noon().In(time.FixedZone("", 3600)) }
	command.Run([]string{"plan", "-f", "../../testdata/fleet.yaml", "-now", "2026-03-10 12:00"}, command.Streams{Out: io.Discard, Err: &err}, local)
	assert.Equal(t, "dsplan: -now has no zone, so it means 2026-03-10T12:00:00Z, not your local time\n", err.String())
}

func TestYAMLKeepsText(t *testing.T) {
	for _, text := range []string{hostile, "", "no", "On", "null", "True", "1.30", "12:00", "a ", "a: b", "a\n---\nb", "\ufeff\uffff\u0085\u2028😀"} {
		want, err := json.Marshal(map[string]any{text: []any{text, 1, 1e-7, nil, []int{}}})
		require.NoError(t, err)
		converted, err := command.JSONToYAML(string(want))
		require.NoError(t, err)
		got, err := yaml.ToJSON([]byte(converted))
		require.NoError(t, err)
		assert.JSONEq(t, string(want), string(got))
	}
}

func TestHelpListsEveryFlag(t *testing.T) {
	for _, name := range []string{"plan", "explain", "status", "diff", "simulate"} {
		var help strings.Builder
		require.Zero(t, command.Run([]string{"help", name}, command.Streams{Out: &help, Err: io.Discard}, noon))
		for _, flag := range command.FlagNames(name) {
			assert.Regexp(t, `\n\t-`+flag+` \S* +[a-z]`, help.String(), name)
		}
	}
}
