// Command operator runs an agent on each node that a NodeAgent selects. It creates the pods itself, as
// docs/controllers.md explains. Apply the folder manifests, start the command with your kubeconfig, and create a NodeAgent:
//
//	apiVersion: agents.example.com/v1
//	kind: NodeAgent
//	metadata:
//	  name: logs
//	spec:
//	  image: registry.example/logs:v1
//	  nodeSelector: {kubernetes.io/os: linux}
//	  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 10%}}
//	  requests: # the last entry that matches a node takes effect
//	    - resources: {cpu: 50m, memory: 64Mi}
//	    - minCPU: 16
//	      resources: {cpu: 200m, memory: 256Mi}
//
// "kubectl wait --for=condition=Ready nodeagent/logs" returns when all pods are updated and available. An invalid NodeAgent, for
// example with "maxUnavailable: ten", keeps its pods and gets the Warning event InvalidSpec, which names the field.
// The right to write a NodeAgent is the right to run pods in its namespace.
//
// "go generate ./..." writes the CRD and the deepcopy code. TestOperator in examples/e2e runs the operator on a real API server.
package main

import (
	"flag"
	"fmt"
	"os"

	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/daemonplan/daemonplan/examples/operator/agents"
)

func main() {
	flag.Parse() // --kubeconfig
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "operator:", err)
		os.Exit(1)
	}
}

func run() error {
	ctrl.SetLogger(klog.Background())
	config, err := ctrl.GetConfig()
	if err != nil {
		return err
	}
	mgr, err := agents.NewManager(config, ctrl.Options{
		LeaderElection: true, LeaderElectionID: "nodeagent-operator", LeaderElectionNamespace: "nodeagent-system",
	})
	if err != nil {
		return err
	}
	return mgr.Start(ctrl.SetupSignalHandler())
}
