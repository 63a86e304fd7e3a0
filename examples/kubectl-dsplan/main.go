// Kubectl-dsplan is a kubectl plugin that shows, explains and controls the rollouts of DaemonSets.
//
//	kubectl dsplan status -A
//
// "kubectl dsplan help" lists all commands.
package main

import (
	"os"
	_ "time/tzdata" // for the time windows of rollout policies

	"github.com/daemonplan/daemonplan/examples/kubectl-dsplan/plugin"
)

func main() { os.Exit(plugin.Main()) }
