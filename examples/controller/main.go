// Command controller reconciles DaemonSets instead of the DaemonSet controller of kube-controller-manager. See README.md.
package main

import (
	"os"
	_ "time/tzdata" // for the time windows of rollout policies, because images often have no time zone database

	"github.com/daemonplan/daemonplan/examples/controller/command"
)

func main() {
	os.Exit(newProgram().Main(os.Args[1:]))
}

// newProgram returns the program with trimmed caches, because only the library reads them.
func newProgram() *command.Program {
	p := command.Controller()
	p.Trim = true
	return p
}
