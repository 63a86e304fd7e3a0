package main_test

import (
	"bufio"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestBadLimitIsRefused(t *testing.T) {
	for _, args := range []string{"-max-held=0 a b c", "-max-held=-1 a b c", "-max-held=10% a b c", "-max-held a b c", "a b c -max-held=2"} {
		cmd := program(t, http.NotFoundHandler(), args)
		out, _ := cmd.CombinedOutput()
		assert.Equal(t, 1, cmd.ProcessState.ExitCode(), args)
		assert.Contains(t, string(out), "N must be 1 or more", args)
	}
}

func TestLogDoesNotRepeatItself(t *testing.T) {
	t.Parallel()
	var syncs atomic.Int32
	cmd := program(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, fmt.Sprint("fault ", (syncs.Add(1)+1)/2), http.StatusForbidden) // the first two are equal
	}), "storage driver example.com/drained")
	stderr, err := cmd.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills the program
	lines := bufio.NewScanner(stderr)
	for _, want := range []string{"fault 1", "fault 2"} {
		require.True(t, lines.Scan())
		assert.Contains(t, lines.Text(), want)
	}
}
