package components

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/daemonplan/daemonplan/examples/controller/command"
	"github.com/daemonplan/daemonplan/examples/kubectl-dsplan/plugin"
	"github.com/daemonplan/daemonplan/examples/steer/program"
)

// Variable is the environment variable that selects a component. Its value is one of the constants below.
const Variable = "DAEMONPLAN_E2E_COMPONENT"

// The components.
const (
	Etcd              = "etcd"
	APIServer         = "kube-apiserver"
	Scheduler         = "kube-scheduler"
	ControllerManager = "kube-controller-manager"
	Kwok              = "kwok"
	Kubectl           = "kubectl"
	Controller        = "daemonplan-controller" // examples/controller
	Steer             = "daemonplan-steer"      // examples/steer
)

// The names of links to the executable, under which it runs examples/kubectl-dsplan.
const (
	Plugin           = "kubectl-dsplan"
	PluginCompletion = "kubectl_complete-dsplan"
)

// Dispatch runs the component that Variable selects, and exits with its exit code. If Variable is not set, Dispatch
// returns. Call it first in main or TestMain, because the component parses the arguments of the process.
// The argument has further components, by name. Each returns its exit code.
func Dispatch(more map[string]func() int) {
	if link := filepath.Base(os.Args[0]); link == Plugin || link == PluginCompletion {
		os.Exit(plugin.Main())
	}
	name, ok := os.LookupEnv(Variable)
	if !ok {
		return
	}
	run, ok := map[string]func() int{
		Etcd:              runEtcd,
		APIServer:         runAPIServer,
		Scheduler:         runScheduler,
		ControllerManager: runControllerManager,
		Kwok:              runKwok,
		Kubectl:           runKubectl,
		Controller:        func() int { return runTrimmed(command.Controller()) },
		Steer:             func() int { return runTrimmed(program.New()) },
	}[name]
	if !ok {
		run, ok = more[name]
	}
	if !ok {
		fmt.Fprintf(os.Stderr, "%s: unknown component %q\n", Variable, name)
		os.Exit(2)
	}
	_ = os.Unsetenv(Variable) // the child processes of the component are other programs
	if name != Kubectl {      // kubectl can read a manifest from its standard input
		go exitWithParent()
	}
	if err := setVersion(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Args[0] = name
	os.Exit(run())
}

// exitWithParent exits at the end of the standard input. The parent keeps it open, so it also ends if the parent crashes.
func exitWithParent() {
	_, _ = io.Copy(io.Discard, os.Stdin)
	os.Exit(1)
}

// runTrimmed runs a program as its package main does.
func runTrimmed(p *command.Program) int {
	p.Trim = true
	return p.Main(os.Args[1:])
}
