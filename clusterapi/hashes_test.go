package clusterapi_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/internal/hashtext"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

func TestMain(m *testing.M) {
	hashtext.PinForTests()
	gen.SaveCollections()
	m.Run()
}
