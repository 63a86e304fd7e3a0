package live_test

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/live"
)

// TestReleasedFields uses the fields of the aliases, because apidiff does not look into internal types. Never remove a field.
func TestReleasedFields(t *testing.T) {
	var out strings.Builder
	streams := live.Streams{In: io.Reader(strings.NewReader("")), Out: io.Discard, Err: io.Writer(&out)}
	source := live.Source{Namespace: "demo", Read: func([]string) (*dump.Cluster, error) { return nil, errors.New("no cluster") }}
	exit, err := live.Run("plan", nil, streams, source)
	require.NoError(t, err)
	assert.Equal(t, 1, exit)
	assert.Contains(t, out.String(), "no cluster")

	values := map[string]string{}
	for _, f := range live.Flags("plan") {
		values[f.Name] = f.Value + " " + f.Usage
	}
	assert.Regexp(t, `^FILE \S`, values["policy"])
}
