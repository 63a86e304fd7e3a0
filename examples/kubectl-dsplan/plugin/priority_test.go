package plugin_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPriorityClassesAreOptional(t *testing.T) {
	for _, tt := range []struct {
		command       string
		status, lists int
		want          string
	}{
		{"dump", http.StatusOK, 1, "kind: PriorityClass\n"},
		{"dump", http.StatusForbidden, 1, "the dump lacks the PriorityClasses"},
		{"simulate", http.StatusForbidden, 1, "2 of 2 nodes complete"},
		{"plan", http.StatusOK, 0, "to create"},
		{"explain", http.StatusOK, 0, "default/agent"},
	} {
		lists, serve := 0, pagedServer(t, 0)
		out, exit := askServer(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/apis/scheduling.k8s.io/v1/priorityclasses" {
				serve(w, r)
				return
			}
			lists++
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(tt.status)
			fmt.Fprint(w, `{"kind":"PriorityClassList","apiVersion":"scheduling.k8s.io/v1","metadata":{},"items":[{"metadata":{"name":"high"},"value":9}]}`)
		}, strings.Fields(tt.command)...)
		assert.Zero(t, exit, out)
		assert.Contains(t, out, tt.want, tt.command)
		assert.Equal(t, tt.lists, lists, tt.command)
	}
}
