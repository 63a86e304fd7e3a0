package components

import (
	"fmt"
	"os"
	_ "unsafe" // for go:linkname

	"github.com/spf13/pflag"
	"go.etcd.io/etcd/server/v3/etcdmain"
	"k8s.io/component-base/cli"
	"k8s.io/component-base/logs"
	_ "k8s.io/component-base/logs/json/register"          // as in the original programs
	_ "k8s.io/component-base/metrics/prometheus/clientgo" // the same
	"k8s.io/component-base/version"
	kubectl "k8s.io/kubectl/pkg/cmd"
	"k8s.io/kubectl/pkg/cmd/util"
	apiserver "k8s.io/kubernetes/cmd/kube-apiserver/app"
	manager "k8s.io/kubernetes/cmd/kube-controller-manager/app"
	scheduler "k8s.io/kubernetes/cmd/kube-scheduler/app"
	"sigs.k8s.io/kwok/pkg/config"
	"sigs.k8s.io/kwok/pkg/kwok/cmd"
	"sigs.k8s.io/kwok/pkg/log"
	"sigs.k8s.io/kwok/pkg/utils/signals"
)

func runEtcd() int {
	etcdmain.Main(os.Args) // exits after an error
	return 0
}

func runAPIServer() int { return cli.Run(apiserver.NewAPIServerCommand()) }

func runScheduler() int { return cli.Run(scheduler.NewSchedulerCommand()) }

func runControllerManager() int { return cli.Run(manager.NewControllerManagerCommand()) }

func runKubectl() int {
	_, _ = logs.GlogSetter(kubectl.GetLogVerbosity(os.Args))
	if err := cli.RunNoErrOutput(kubectl.NewDefaultKubectlCommand()); err != nil {
		util.CheckErr(err) // prints the error and exits, like kubectl
	}
	return 0
}

func runKwok() int {
	// kwok accepts all global flags, but the Kubernetes components have registered flags with the same names.
	pflag.CommandLine = pflag.NewFlagSet(Kwok, pflag.ContinueOnError)
	flags := pflag.NewFlagSet(Kwok, pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.Usage = func() {}
	ctx, _ := log.InitFlags(signals.SetupSignalContext(), flags)
	ctx, err := config.InitFlags(ctx, flags)
	if err == nil {
		command := cmd.NewCommand(ctx)
		command.PersistentFlags().AddFlagSet(flags)
		err = command.ExecuteContext(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "kwok:", err)
		return 1
	}
	return 0
}

// kubernetesVersion is the version of the module k8s.io/kubernetes.
const kubernetesVersion = "v1.37.2"

// gitVersion is a variable that the linker sets in official builds. Without it, the API server reports v0.0.0.
//
//go:linkname gitVersion k8s.io/component-base/version.gitVersion
var gitVersion string //nolint:gochecknoglobals // a variable of Kubernetes

func setVersion() error {
	gitVersion = kubernetesVersion
	return version.SetDynamicVersion(kubernetesVersion)
}
