package errorrates_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/internal/hashtext"
)

func TestMain(m *testing.M) {
	hashtext.PinForTests()
	m.Run()
}
