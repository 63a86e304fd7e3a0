package policy_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestProduction pins each value. The word never changes its meaning, because clusters store it. A better policy needs another word.
func TestProduction(t *testing.T) {
	want := policy.Spec{
		Canary:         &policy.CanarySpec{Nodes: ptr.To(intstr.FromInt32(1))},
		BakeTime:       &metav1.Duration{Duration: 10 * time.Minute},
		SkipDownNodes:  true,
		MaxFailed:      &policy.FailureSpec{Pods: 1, Deadline: metav1.Duration{Duration: 5 * time.Minute}, Rollback: true},
		TolerateFailed: ptr.To(intstr.FromString("2%")),
		KeepSpec:       true,
	}
	got := policy.Production()
	require.Equal(t, want, got)

	got.Canary.Nodes.IntVal, got.BakeTime.Duration, got.MaxFailed.Pods, got.TolerateFailed.StrVal = 7, 7, 7, "7%"
	require.Equal(t, want, policy.Production(), "each call returns a new Spec")
}

func TestFormsOfTheWord(t *testing.T) {
	for _, give := range []string{"production", " production \n", "\nproduction\n\n", "\ufeffproduction\r\n", `"production"`, "|\n production\n", "# ours\n---\nproduction # safe"} {
		got, err := policy.Parse([]byte(give))
		require.NoError(t, err, give)
		require.Equal(t, policy.Production(), got, give)
	}
}

func TestNearMissesOfTheWord(t *testing.T) {
	for _, give := range []string{
		"Production", "prod", "porduction", "production: true", "{production: true}", "- production", "production.yaml",
		"production\npaused: true", "paused: true\nproduction", "production\n---\npaused: true",
	} {
		_, err := policy.Parse([]byte(give))
		require.Error(t, err, give)
		require.Regexp(t, `^line \d.*(the word|the policy) production`, err.Error(), give)
	}
}

// TestSchemaHasTheWord also checks the fields that the reference shows for the word.
func TestSchemaHasTheWord(t *testing.T) {
	data, err := os.ReadFile("policy.schema.json")
	require.NoError(t, err)
	var root struct {
		Description, Pattern string
		Type                 []string
	}
	require.NoError(t, json.Unmarshal(data, &root))
	require.Contains(t, root.Type, "string")
	require.Regexp(t, root.Pattern, "production\n")
	require.NotRegexp(t, root.Pattern, "production.yaml")

	_, rest, _ := strings.Cut(root.Description, "```yaml\n")
	fields, _, _ := strings.Cut(rest, "```")
	got, err := policy.Parse([]byte(fields))
	require.NoError(t, err)
	require.Equal(t, policy.Production(), got)
}
