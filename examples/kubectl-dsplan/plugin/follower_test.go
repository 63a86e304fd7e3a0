package plugin_test

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestStockControllerIgnoresPolicy checks that the answers and the dump show who writes the status.
func TestStockControllerIgnoresPolicy(t *testing.T) {
	steered := releasedServer(t, "{canary: {nodes: 1}, approval: manual}", "agent:v1")
	stock := strings.NewReplacer(`"OnDelete"`, `"RollingUpdate"`, `"resourceVersion":"1"`, `"resourceVersion":"1","managedFields":[`+
		`{"manager":"helm"},{"manager":"kube-controller-manager","subresource":"status","fieldsType":"FieldsV1","fieldsV1":{"f:status":{}}}]`)
	server := func(w http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()
		steered(answer, r)
		w.Header().Set("Content-Type", "application/json")
		_, err := stock.WriteString(w, answer.Body.String())
		assert.NoError(t, err)
	}
	out, exit := askServer(t, server, "status", "agent", "-n", "demo")
	assert.Equal(t, 3, exit)
	assert.Contains(t, out, "no program follows the rollout policy")
	assert.NotContains(t, out, "AwaitingApproval")

	out, _ = askServer(t, server, "dump", "agent", "-n", "demo")
	assert.Contains(t, out, "manager: kube-controller-manager")
	assert.Contains(t, out, "manager: helm", "diff needs to know who has set the policy")
	assert.Equal(t, 1, strings.Count(out, "managedFields:"), "only the DaemonSet keeps them")
}

func TestLiveClusterHasNoGaps(t *testing.T) {
	served := momentServer(t, moment{template: "v2", pods: "v2 v1"})
	count := regexp.MustCompile(`"desiredNumberScheduled":\d+`)
	out, exit := askServer(t, func(w http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()
		served(answer, r)
		w.Header().Set("Content-Type", "application/json")
		_, err := w.Write(count.ReplaceAll(answer.Body.Bytes(), []byte(`"desiredNumberScheduled":9`)))
		assert.NoError(t, err)
	}, "plan", "agent", "-n", "demo")
	assert.Zero(t, exit, out)
	assert.NotContains(t, out, "dump", "the stored status counts more nodes only because it is out of date")
}
