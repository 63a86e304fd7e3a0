// Command drain is a gate that drains each node before its update. See README.md.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/daemonplan/daemonplan/examples/drain/gate"
)

func main() {
	if len(os.Args) != 4 || len(validation.IsQualifiedName(os.Args[3])) > 0 {
		log.Fatal("usage: drain NAMESPACE DAEMONSET GATE, where GATE is a label key such as example.com/drained")
	}
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{}).ClientConfig()
	if err != nil {
		log.Fatal(err)
	}
	config.Timeout = time.Minute
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		log.Fatal(err)
	}
	g := gate.Gate{Client: client, Namespace: os.Args[1], Name: os.Args[2], Label: os.Args[3]}
	for now := range time.Tick(5 * time.Second) {
		if err := g.Sync(context.Background(), now); err != nil {
			log.Print(err)
		}
	}
}
