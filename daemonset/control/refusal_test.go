package control_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestErrorsAreRefusals protects the golden files of users, because package plantest compares each word of other errors.
func TestErrorsAreRefusals(t *testing.T) {
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	plainError := regexp.MustCompile(`(errors\.New|fmt\.Errorf)\(.*`)
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.Empty(t, plainError.FindString(string(source)), "%s must use package refusal", file)
	}
}
