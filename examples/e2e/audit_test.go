package e2e_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
)

// calls counts API requests by verb and resource, for example "create pods".
type calls map[string]int

func (c calls) total() int {
	total := 0
	for _, n := range c {
		total += n
	}
	return total
}

// countCalls counts the requests of a user after an offset in the audit log of the API server.
// It counts a watch once, when the watch starts.
func countCalls(t *testing.T, log string, offset int64, user string) calls {
	t.Helper()
	counted := calls{}
	for _, event := range readAuditLog(t, log, offset) {
		began := event.Stage == auditv1.StageResponseStarted
		if event.User.Username != user || began != (event.Verb == "watch") {
			continue
		}
		what := event.Verb
		if ref := event.ObjectRef; ref != nil {
			what += " " + strings.TrimSuffix(ref.Resource+"/"+ref.Subresource, "/")
		}
		counted[what]++
	}
	return counted
}

// readAuditLog returns the events after an offset in an audit log.
func readAuditLog(t *testing.T, log string, offset int64) (events []auditv1.Event) {
	t.Helper()
	file, err := os.Open(log)
	require.NoError(t, err)
	defer file.Close()
	_, err = file.Seek(offset, io.SeekStart)
	require.NoError(t, err)
	for lines := bufio.NewReader(file); ; {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) { // the API server can be in the middle of a line for another test
			return events
		}
		require.NoError(t, err)
		var event auditv1.Event
		require.NoError(t, json.Unmarshal(line, &event), "%s", line)
		events = append(events, event)
	}
}

func fileSize(t *testing.T, file string) int64 {
	t.Helper()
	info, err := os.Stat(file)
	require.NoError(t, err)
	return info.Size()
}

func sortedCalls(a, b calls) []string {
	var all []string
	for what := range a {
		all = append(all, what)
	}
	for what := range b {
		if _, ok := a[what]; !ok {
			all = append(all, what)
		}
	}
	slices.Sort(all)
	return all
}
