package gen

import (
	"flag"
	"runtime/debug"
)

// SaveCollections makes the garbage collector run less often, which speeds up tests with a small heap. Call it in TestMain.
// It does nothing if benchmarks run, because they must measure the default.
func SaveCollections() {
	if flag.Parse(); flag.Lookup("test.bench").Value.String() == "" {
		debug.SetGCPercent(400)
	}
}
