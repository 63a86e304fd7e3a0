package script_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/script"
)

// echo prints each command. "quiet" prints nothing.
type echo struct{}

func (echo) Run(command string) (string, error) {
	switch command {
	case "quiet":
		return "", nil
	case "fail":
		return "", errors.New("not found")
	case "hole":
		return "a\n\nb\n", nil
	}
	return command, nil
}

func TestExecute(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name, why, give, want string
	}{
		{
			name: "replaces the output",
			why:  "the caller compares the script with the result",
			give: "say a\n----\nold\nlines\n",
			want: "say a\n----\nsay a\n",
		},
		{
			name: "keeps comments and empty lines",
			why:  "comments describe the behaviour",
			give: "# one\n\n# two\nsay a\n# three\nsay b\n----\n\n\n# four\n",
			want: "# one\n\n# two\nsay a\n# three\nsay b\n----\nsay a\nsay b\n\n\n# four\n",
		},
		{
			name: "prints ok for no output",
			why:  "a block without output would look as if it never ran",
			give: "quiet\n----\n",
			want: "quiet\n----\nok\n",
		},
		{
			name: "ends the output at an empty line",
			why:  "the next block is not output",
			give: "say a\n----\nold\n\nsay b\n----\nold\n",
			want: "say a\n----\nsay a\n\nsay b\n----\nsay b\n",
		},
		{
			name: "replaces a comment in the output",
			why:  "otherwise the comment would move into the next block",
			give: "say a\n----\n# old\n",
			want: "say a\n----\nsay a\n",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, err := script.Execute(tt.give, echo{})
			require.NoError(t, err, tt.why)
			assert.Equal(t, tt.want, got, tt.why)
			again, err := script.Execute(got, echo{})
			require.NoError(t, err)
			assert.Equal(t, got, again, "the second run changes nothing")
		})
	}
}

func TestExecuteErrors(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name, why, give, want string
	}{
		{
			name: "command that fails",
			why:  "an invalid command must not become part of a golden file",
			give: "say a\n\nfail\n----\n",
			want: "line 3: fail: not found",
		},
		{
			name: "divider without commands",
			why:  "no command can have printed the output",
			give: "# only this\n----\nx\n",
			want: "line 2: ---- without commands",
		},
		{
			name: "commands without divider",
			why:  "nothing would check their output",
			give: "say a\n",
			want: "the last commands have no ---- after them",
		},
		{
			name: "output with an empty line",
			why:  "the next run would read it as the end of the output",
			give: "hole\n----\n",
			want: "line 1: hole: prints an empty line, which ends a block",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			_, err := script.Execute(tt.give, echo{})
			require.EqualError(t, err, tt.want, tt.why)
		})
	}
}
