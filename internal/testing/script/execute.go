package script

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// Runner runs the commands of a script.
type Runner interface {
	// Run runs one command and returns its output. An error means that the script is invalid. An error from planning is
	// output.
	Run(command string) (string, error)
}

// divider separates commands from their output.
const divider = "----"

// Run runs every script that matches pattern, each with its own runner. It compares the output as
// [plantest.GoldenText] does, so UPDATE_GOLDEN=1 writes the output into the scripts. It fails if there is no script.
func Run(t *testing.T, pattern string, start func(*testing.T) Runner) {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, paths, "no script matches %s", pattern)
	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)), func(t *testing.T) {
			content, err := os.ReadFile(path)
			require.NoError(t, err)
			got, err := Execute(string(content), start(t))
			require.NoError(t, err, "%s", path)
			plantest.GoldenText(t, path, got)
		})
	}
}

// Execute runs the commands of a script. It returns the script with their output in place of the old output.
func Execute(script string, r Runner) (string, error) {
	var result, output strings.Builder
	inOutput, commands := false, 0
	for i, line := range strings.Split(strings.TrimRight(script, "\n"), "\n") {
		line = strings.TrimRight(line, " \t")
		if inOutput && line != "" {
			continue // the old output
		}
		inOutput = line == divider
		switch {
		case inOutput && commands == 0:
			return "", fmt.Errorf("line %d: %s without commands", i+1, divider)
		case inOutput:
			if output.Len() == 0 {
				output.WriteString("ok\n")
			}
			line += "\n" + strings.TrimSuffix(output.String(), "\n")
			output.Reset()
			commands = 0
		case line != "" && !strings.HasPrefix(line, "#"):
			commands++
			text, err := runCommand(r, line)
			if err != nil {
				return "", fmt.Errorf("line %d: %s: %w", i+1, line, err)
			}
			output.WriteString(text)
		}
		result.WriteString(line + "\n")
	}
	if commands > 0 {
		return "", fmt.Errorf("the last commands have no %s after them", divider)
	}
	return result.String(), nil
}

func runCommand(r Runner, command string) (string, error) {
	text, err := r.Run(command)
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	if err == nil && strings.Contains("\n"+text, "\n\n") {
		err = errors.New("prints an empty line, which ends a block")
	}
	return text, err
}
