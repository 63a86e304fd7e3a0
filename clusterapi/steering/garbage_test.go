package steering_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

func TestMain(m *testing.M) {
	gen.SaveCollections()
	m.Run()
}
