package dump_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

func TestNewerCopy(t *testing.T) {
	const (
		v9, v10     = `"uid":"a","resourceVersion":"9"`, `"uid":"a","resourceVersion":"10"`
		early, late = `"uid":"a","creationTimestamp":"2026-03-10T11:00:00Z"`, `"uid":"b","creationTimestamp":"2026-03-10T11:00:05Z"`
		unknown     = "it is unknown which one is newer; keep only one"
	)
	tests := []struct{ name, object, loser, winner, wantErr string }{
		{"versions are numbers", podJSON, v9, v10, ""},
		{"recreated pod", podJSON, early, late, ""},
		{"redacted", podJSON, v9 + `,"generateName":"***HIDDEN***"`, v9, ""},
		{"edited by hand", podJSON, v9, v9, unknown},
		{"no UID", podJSON, `"resourceVersion":"9"`, `"resourceVersion":"10"`, unknown},
		{"no version", podJSON, `"uid":"a"`, v10, unknown},
		{"recreated at an unknown time", podJSON, v9, late, "the UIDs differ"},
		{"node of another cluster", nodeJSON, early, late, "the UIDs differ"},
		{"before and after an update", daemonSetJSON, v9 + `,"generation":1`, v10 + `,"generation":2`, "the spec changed"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			copyOf := func(label, metadata string) string {
				return strings.Replace(tt.object, `"name"`, fmt.Sprintf(`"labels":{"copy":%q},%s,"name"`, label, metadata), 1)
			}
			loser, winner := copyOf("loser", tt.loser), copyOf("winner", tt.winner)
			for _, text := range []string{loser + winner, winner + loser} {
				c := &dump.Cluster{}
				require.NoError(t, c.Read("f", strings.NewReader(text+daemonSetJSON)))
				if tt.wantErr != "" {
					require.ErrorContains(t, c.Err(), tt.wantErr)
					continue
				}
				require.NoError(t, c.Err())
				pods := c.DaemonSets()[0].Objects.Pods
				require.Len(t, pods, 1)
				assert.Equal(t, "winner", pods[0].Labels["copy"])
			}
		})
	}
}
