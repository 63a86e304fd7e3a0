// Command drain is a gate that drains each node before its update. See README.md.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/daemonplan/daemonplan/examples/drain/gate"
)

func main() {
	flags := flag.NewFlagSet("drain", flag.ContinueOnError)
	limit := flags.Int("max-held", 1, "the most `nodes` that the program holds at the same time")
	if flags.Parse(os.Args[1:]) != nil || *limit < 1 || flags.NArg() != 3 || len(validation.IsQualifiedName(flags.Arg(2))) > 0 {
		log.Fatal("usage: drain NAMESPACE DAEMONSET GATE, where GATE is a label key such as example.com/drained\n" +
			"Put -max-held=N first to hold up to N nodes at the same time. N must be 1 or more.\n\n" +
			"The program runs until a signal ends it. It logs errors of the API server, and tries again.\n" +
			"Its exit status is 1 for wrong usage, or if it cannot use the kubeconfig.")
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
	g := gate.Gate{Client: client, Namespace: flags.Arg(0), Name: flags.Arg(1), Label: flags.Arg(2), MaxHeld: *limit}
	for last := ""; ; {
		time.Sleep(5 * time.Second) // no ticker, so that the next list shows a patch that has timed out
		err := g.Sync(context.Background(), time.Now())
		if err != nil && err.Error() != last {
			log.Print(err)
		}
		last = fmt.Sprint(err)
	}
}
