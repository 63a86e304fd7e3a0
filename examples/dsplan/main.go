// Dsplan shows what a DaemonSet controller would do next, from a dump of a cluster.
//
//	kubectl get daemonsets,nodes,pods,controllerrevisions,events,priorityclasses -A -o yaml > dump.yaml
//	dsplan plan -f dump.yaml
//
// It never connects to a cluster. "dsplan help" lists all commands.
package main

import (
	"os"
	"time"
	_ "time/tzdata" // for the time windows of rollout policies, because images often have no time zone database

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

func main() {
	streams := command.Streams{In: os.Stdin, Out: os.Stdout, Err: os.Stderr}
	os.Exit(command.Run(os.Args[1:], streams, time.Now))
}
