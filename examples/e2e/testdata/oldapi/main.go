// Oldapi is a DaemonSet controller that TestUnknownFields builds with the lowest supported version of k8s.io/api.
// Its arguments are the URL of the test server, its certificate file, and a token.
package main

import (
	"context"
	"log"
	"log/slog"
	"os"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: oldapi SERVER CERTIFICATE TOKEN")
	}
	config := &rest.Config{Host: os.Args[1], TLSClientConfig: rest.TLSClientConfig{CAFile: os.Args[2]}, BearerToken: os.Args[3], QPS: -1}
	controller, err := clientgo.New(clientgo.Config{Client: kubernetes.NewForConfigOrDie(config), Logger: slog.Default()})
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(controller.Run(context.Background()))
}
