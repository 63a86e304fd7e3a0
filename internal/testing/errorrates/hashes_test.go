package errorrates_test

import (
	"runtime/debug"
	"testing"

	"github.com/daemonplan/daemonplan/internal/hashtext"
)

func TestMain(m *testing.M) {
	hashtext.PinForTests()
	debug.SetGCPercent(800) // the tests make much garbage, and keep little
	m.Run()
}
