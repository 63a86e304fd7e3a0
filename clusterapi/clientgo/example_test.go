package clientgo_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"github.com/daemonplan/daemonplan/clusterapi"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
)

// A controller reconciles the DaemonSets that have an annotation. Several replicas can run, and one of them is the leader.
func ExampleController() { //nolint:testableexamples // it needs a cluster
	config, err := rest.InClusterConfig()
	if err != nil {
		panic(err)
	}
	config.QPS, config.Burst = 100, 200 // the defaults of 5 and 10 delay rollouts
	controller, err := clientgo.New(clientgo.Config{
		Client: kubernetes.NewForConfigOrDie(config),
		Driver: clusterapi.Config{
			Select: func(ds *appsv1.DaemonSet) bool { return ds.Annotations["example.com/controller"] == "daemonplan" },
		},
		Leader: &clientgo.LeaderConfig{
			Namespace: "daemonplan", Name: "daemonplan",
			Client: kubernetes.NewForConfigOrDie(rest.CopyConfig(config)), // other writes must not delay the lease
		},
		Logger: slog.New(slog.NewJSONHandler(os.Stderr, nil)),
	})
	if err != nil {
		panic(err)
	}
	go func() { _ = http.ListenAndServe(":8080", controller.Handler()) }() // /healthz, /readyz, /metrics

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := controller.Run(ctx); err != nil {
		panic(err)
	}
}

// A test uses the fake clientset of client-go. The objects that the test adds need a UID.
func ExampleNew() {
	labels := map[string]string{"app": "agent"}
	client := fake.NewClientset(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "agent", UID: "1"},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}},
		},
	})
	ctx, stop := context.WithCancel(context.Background())
	controller, err := clientgo.New(clientgo.Config{
		Client: client,
		Logger: slog.Default(),
		Runner: clusterapi.RunnerOptions{OnSync: func(r clusterapi.SyncRecord) {
			fmt.Println(r.Result.Count(clusterapi.CreatePod, clusterapi.Done), "pod created")
			stop()
		}},
	})
	if err != nil {
		panic(err)
	}
	if err := controller.Run(ctx); err != nil {
		panic(err)
	}
	// Output: 1 pod created
}
