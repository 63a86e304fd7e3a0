package main_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// typed runs a command line without standard input.
func typed(line string) outcome { return dsplan("", strings.Fields(line)...) }

func textOf(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(text)
}

func TestSpellingsOfKubectl(t *testing.T) {
	t.Chdir("testdata/files")
	expand := strings.NewReplacer("TWO", "two-daemonsets.yaml").Replace
	for plain, spellings := range map[string][]string{
		"-f TWO -ds demo/agent": {
			"-f TWO -n demo", "-f TWO -ndemo", "-f TWO -n=demo", "-f TWO --namespace demo", "-f TWO --namespace=demo -ds demo/agent",
			"ds/agent -n demo -f TWO", "-f TWO ds/demo/agent",
		},
		"-f TWO":               {"--filename TWO -A", "--filename=TWO --all-namespaces", "-fTWO -R", "-Rf TWO", "--recursive -f TWO --"},
		"-f TWO -o json":       {"-f TWO -ojson", "-f TWO -o=json", "-f TWO --output json", "-f TWO -Aojson"},
		"-f TWO -ds agent":     {"-f healthy.yaml TWO", "--filename=healthy.yaml ./TWO ds/agent", "-f TWO --filename healthy.yaml"},
		"-f TWO -ds elsewhere": {"-f TWO ds/elsewhere", "-f TWO daemonset/elsewhere", "daemonset.apps/elsewhere -f TWO", "-f TWO DaemonSets/elsewhere"},
	} {
		for _, name := range []string{"plan ", "explain n1 ", "status ", "simulate ", "diff -with TWO "} {
			want := typed(expand(name + plain))
			require.Equal(t, strings.Contains(plain, "elsewhere"), want.out == "", want.err)
			for _, give := range spellings {
				assert.Equal(t, want, typed(expand(name+give)), name+give)
			}
		}
	}
}

func TestNameAsArgument(t *testing.T) {
	for _, give := range []string{"log-shipper", "ds log-shipper", "daemonset -n logging log-shipper", "logging/log-shipper", "ds -n logging"} {
		assert.Equal(t, []string{"# logging/log-shipper"}, titles(typed("status -f "+fleet+" "+give).out), give)
		assert.Equal(t, []string{"# logging/log-shipper"}, titles(typed("status "+give+" -f "+fleet).out), give)
	}
}

func TestNamesThatLookLikeKindsOrPaths(t *testing.T) {
	text := strings.NewReplacer("demo", "ds", "n2", "ds").Replace(textOf(t, "testdata/files/two-daemonsets.yaml"))
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("n1", 0o700))
	got := dsplan(text, "explain", "-ds", "ds/agent", "-f", "-", "ds", "n1")
	assert.Equal(t, []string{"# ds/agent"}, titles(got.out), got.err)
	assert.Regexp(t, `(?s)node ds: eligible.*node n1: eligible`, got.out)
}

func TestRefusedCommandLines(t *testing.T) {
	t.Chdir("testdata/files")
	for give, want := range map[string]string{
		"plan -f a -n demo -A":              "-n and -A contradict",
		"plan -f a -n demo -ds other/agent": `names the namespace "other"`,
		"plan -f a -n=":                     "want the name of one namespace",
		"plan -f a -n -A":                   "want the name of one namespace",
		"plan -f a -n":                      "flag needs an argument: -n",
		"plan -f a -ndemo -nother":          "given twice",
		"plan -f a -ds a ds/b":              "given twice",
		"plan ds/ -f a":                     "want namespace/name",
		"plan -f a -names 3":                "not defined: -names",
		"plan -f a -not-ready 1":            "not defined: -not-ready",
		"plan -f a -fail=0.1":               "not defined: -fail",
		"explain -f a -nodes n1":            "not defined: -nodes",
		"plan -f a -R=false":                "-R cannot be turned off",
		"plan -f a cluster-info":            "write ./cluster-info or ds/cluster-info",
		"plan -f a -policy=":                "-policy is empty",
		"plan -f a -policy none":            "-policy none: open none",
		"plan -f a -policy healthy.yaml":    "-policy healthy.yaml: ",
		"plan -f- -":                        "-f - is given twice",
		"plan -f - -policy -":               "- is the value of -f and -policy",
		"diff -f - -with -":                 "- is the value of -f and -with",
		"explain -f - -node -":              "- is the value of -f and -node",
		"simulate -f a -with - -policy -":   "- is the value of -policy and -with",
	} {
		got := typed(give)
		assert.Equal(t, 2, got.status, give)
		assert.Contains(t, got.err, want, give)
	}
	assert.Zero(t, typed("simulate -image a=1 -image b=2 -h").status, "each container has its own image")
	assert.Equal(t, outcome{status: 1, err: "dsplan: 4 files: has no DaemonSet in the namespace x\n"}, typed("plan -nx -f"+strings.Repeat(" healthy.yaml", 4)))
}

func TestPolicyOnStandardInput(t *testing.T) {
	t.Chdir("testdata/files")
	const line = "simulate -f healthy.yaml -with with-image.yaml -policy "
	args := strings.Fields(line + "-")
	assert.Equal(t, typed(line+"policy-paused.yaml"), dsplan("paused: true", args...))
	assert.Empty(t, dsplan("# comment\npaused: false", args...).err)
	assert.Contains(t, dsplan("# paused: true\n\n", args...).err, "-policy standard input: is empty")
	assert.Contains(t, dsplan(strings.Repeat(" ", 2<<20), args...).err, "-policy standard input: is too large")
}

func TestTimeOfTheDump(t *testing.T) {
	t.Chdir("testdata/files")
	dumpOf := func(year string) string {
		text, err := yaml.ToJSON([]byte(strings.ReplaceAll(textOf(t, "healthy.yaml"), "2026-", year+"-")))
		require.NoError(t, err)
		return string(text) + "\n"
	}
	for _, name := range []string{"plan", "status", "explain -node healthy.yaml", "diff -with healthy.yaml", "simulate -with with-image.yaml"} {
		at := func(now string) outcome {
			return dsplan(dumpOf("2020"), strings.Fields(name+" -f - -ojson -now "+now)...)
		}
		assert.Equal(t, at("2020-03-10T11:59:00Z"), at("dump"), name)
		assert.NotEqual(t, at(noon), at("dump"), name)
	}
	const timeless = "[" + healthyDaemonSet + "," + healthyNode + "]"
	file := write(t, "a.jsonl", dumpOf("2020")+timeless+"\n"+dumpOf("2021"))[0]
	got := dsplan("", "status", "-f", file, "-now", "dump", "-ojson")
	assert.Regexp(t, `^.*2020-03-10T11:59:00Z.*\n.*2021-03-10T11:59:00Z.*\n$`, got.out)
	assert.Contains(t, got.err, "found no time in "+file+": document 2")
	assert.Equal(t, outcome{status: 1, err: "dsplan: -now dump: found no time in standard input; give a time, such as -now 2006-01-02T15:04:05Z\n"},
		dsplan(timeless, "plan", "-f", "-", "-now", "dump"))
}

func TestYAMLEqualsJSON(t *testing.T) {
	for _, name := range []string{"plan", "explain", "status", "simulate", "diff -with testdata/changes/image.yaml"} {
		want, got := typed(name+" -ojson -f "+fleet), typed(name+" -oyaml -f "+fleet)
		assert.Equal(t, want.status, got.status)
		require.Regexp(t, `^---\ndaemonSet: \w`, got.out)
		decoder := yaml.NewYAMLToJSONDecoder(strings.NewReader(got.out))
		for line := range strings.Lines(want.out) {
			var document json.RawMessage
			require.NoError(t, decoder.Decode(&document))
			assert.JSONEq(t, line, string(document))
		}
	}
}
