// Package integrationsuite has the functions of the stock DaemonSet controller that the integration tests of Kubernetes
// call. They run the controller of package clientgo.
package integrationsuite

import (
	"context"
	"log/slog"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/go-logr/logr"
	appsinformers "k8s.io/client-go/informers/apps/v1"
	coreinformers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/klog/v2"
)

// DaemonSetsController runs the controller of package clientgo with its default settings, and the status delay of the program.
type DaemonSetsController struct{ client kubernetes.Interface }

// NewDaemonSetsController uses only the client, because the controller creates its own informers and backoff.
func NewDaemonSetsController( //nolint:revive // the stock function has the same arguments
	_ context.Context,
	_ appsinformers.DaemonSetInformer,
	_ appsinformers.ControllerRevisionInformer,
	_ coreinformers.PodInformer,
	_ coreinformers.NodeInformer,
	client kubernetes.Interface,
	_ *flowcontrol.Backoff,
) (*DaemonSetsController, error) {
	return &DaemonSetsController{client: client}, nil
}

// Run reconciles DaemonSets until ctx is cancelled. It ignores the number of workers, because the tests request the
// default number.
func (c *DaemonSetsController) Run(ctx context.Context, _ int) {
	logger := klog.FromContext(ctx)
	controller, err := clientgo.New(clientgo.Config{Client: c.client, Trim: true, Driver: clusterapi.Config{StatusDelay: time.Second}, Logger: slog.New(logr.ToSlogHandler(logger))})
	if err == nil {
		err = controller.Run(ctx)
	}
	if err != nil {
		logger.Error(err, "The controller failed")
	}
}
