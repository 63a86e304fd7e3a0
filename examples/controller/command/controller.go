package command

import (
	"flag"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement/fit"
	appsv1 "k8s.io/api/apps/v1"
)

// ClassAnnotation is an annotation of a DaemonSet. Users set it to select the instance of the program controller that has the value
// as its --class. An instance without --class reconciles the DaemonSets without the annotation. As a label of a namespace, the key
// selects the namespace for the admission policies in manifests/beside-stock.yaml.
const ClassAnnotation = "daemonplan.dev/class"

// Controller returns the program that replaces the DaemonSet controller of kube-controller-manager.
func Controller() *Program {
	c := &controller{podNames: newChoice("unique", "deterministic")}
	c.podNames.deprecated = []string{serverPodNames}
	return &Program{
		Name: "daemonplan-controller",
		Help: `replaces the DaemonSet controller of kube-controller-manager.
Turn that controller off: append ",-daemonset" to the flag --controllers of kube-controller-manager.
If it has no such flag, add --controllers=*,-daemonset.
With --dry-run, the program only reports changes, and both controllers can run at the same time.`,
		Flags: c.addFlags, Configure: c.configure, Plan: daemonset.Compute, deprecatedFlags: addDeprecatedFlags,
	}
}

// controller contains the values of the flags that only the controller has.
type controller struct {
	class     string
	podNames  choice
	placePods bool
}

func (c *controller) addFlags(f *flag.FlagSet) {
	f.StringVar(&c.class, "class", "", "reconcile the DaemonSets whose annotation "+ClassAnnotation+" has this `value`; empty: those without the annotation. The default name of the lease ends with the class")
	f.Var(&c.podNames, "pod-names", "unique gives each pod a new name; deterministic prevents duplicates after a crash, but a replacement waits until the old pod is deleted")
	f.BoolVar(&c.placePods, "place-pods", false, "bind pods to their nodes without kube-scheduler, and sync one DaemonSet at a time")
}

func (c *controller) configure(cfg *clientgo.Config) {
	cfg.Driver.Select = func(ds *appsv1.DaemonSet) bool { return ds.Annotations[ClassAnnotation] == c.class }
	cfg.Driver.Conditions, cfg.Driver.StatusDelay = true, time.Second
	cfg.Driver.DeterministicNames = c.podNames.value == "deterministic"
	if c.podNames.value == serverPodNames {
		cfg.Logger.Warn("deprecated flag", "advice", "--pod-names=server: use --pod-names=unique")
	}
	if c.placePods {
		cfg.Driver.Options.Scheduling = &fit.Options{}
	}
	if cfg.Leader != nil && cfg.Leader.Name == cfg.Name {
		cfg.Leader.Name = strings.TrimSuffix(cfg.Name+"-"+c.class, "-")
	}
}
