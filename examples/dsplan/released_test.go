package main_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestReleasedFlags contains flags that users depend on. Never remove or change an entry.
func TestReleasedFlags(t *testing.T) {
	const shared = "-f=file -o=json -burst=1 -ds=demo/agent -policy=testdata/policies/pause.yaml -now=2026-03-10T12:00:00Z " +
		"-o=text -o=yaml -n=demo -A -R --filename=file --output=json --namespace=demo --all-namespaces --recursive "
	for name, flags := range map[string]string{
		"plan":    "",
		"explain": "-node=file -names=1 -deadline=1m",
		"status":  "-deadline=1m -problems=1 -troubles=1",
		"diff":    "-with=file -names=1",
		"simulate": "-with=file -image=a=b -steer -seed=1 -limit=1h -bind=1s -start=1s -stop=1s -fail=0.1 -stuck=0.1 -lost=0.1 -slow=0.1 " +
			"-pull=1s-2s -pull-fail=0.1 -gate=1s -verdict=1s -not-ready=0.1 -crash=0.1 -old-unready=0.1 -join=1 -leave=1 -period=1m " +
			"-remove-after=1m -replace -max-removals=1",
	} {
		for flag := range strings.FieldsSeq(shared + flags) {
			got := dsplan("", name, flag, "-h")
			assert.Zero(t, got.status, "%s %s: %s", name, flag, got.err)
		}
	}
}

// TestReleasedExitStatuses contains exit statuses that scripts depend on. Never remove or change an entry.
func TestReleasedExitStatuses(t *testing.T) {
	for line, want := range map[string]int{
		"plan": 0, "explain": 0, "diff -with testdata/problems.yaml": 0, "status": 4, "status -deadline 24h": 3,
		"simulate -image agent=v2": 0, "simulate -image agent=v2 -stuck 1": 1,
		"plan -policy production": 0, "explain -policy production": 0, "diff -with testdata/problems.yaml -policy production": 0,
	} {
		for _, output := range []string{"text", "json", "yaml"} {
			args := line + " -f testdata/problems.yaml -o " + output
			assert.Equal(t, want, dsplan("", strings.Fields(args)...).status, args)
			assert.Equal(t, 1, dsplan("", strings.Fields(args+" -f testdata/none")...).status, args)
			assert.Equal(t, 2, dsplan("", strings.Fields(args+" -unknown")...).status, args)
		}
	}
	updating, err := os.ReadFile("testdata/policies/cluster.yaml")
	require.NoError(t, err)
	complete := strings.Replace(string(updating), "agent:v2", "agent:v1", 1)
	complete = strings.Replace(complete, "\nspec:", "\nstatus: {observedGeneration: 2}\nspec:", 1)
	assert.Zero(t, dsplan(complete, "status", "-f", "-").status)
	assert.Zero(t, dsplan(complete, "status", "-f", "-", "-policy", "production").status)
	assert.Zero(t, dsplan(string(updating), "simulate", "-f", "-", "-policy", "production").status)
	assert.Zero(t, dsplan("", "plan", "-f", "testdata/problems.yaml", "-o", "summary").status)
	assert.Zero(t, dsplan("", "help", "BudgetExhausted").status)
	for _, name := range []string{"version", "-version", "--version"} {
		assert.Zero(t, dsplan("", name).status, name)
	}
	assert.Zero(t, dsplan("", "simulate", "-f", "testdata/problems.yaml", "-image", "agent=v2", "-o", "html").status)
}

func TestDeprecatedFlag(t *testing.T) {
	status := func(flag string) outcome { return dsplan("", "status", "-f", "testdata/problems.yaml", flag) }
	want := status("-problems=1")
	require.NotEqual(t, status("-problems=10").out, want.out)
	want.err = "dsplan: -troubles is deprecated; use -problems\n"
	assert.Equal(t, want, status("-troubles=1"))
	assert.Equal(t, 2, status("-troubles=many").status)
}
