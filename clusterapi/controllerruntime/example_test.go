package controllerruntime_test

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

// A manager reconciles the DaemonSets that have an annotation.
func ExampleSetupWithManager() { //nolint:testableexamples // it needs a cluster
	ctrl.SetLogger(logr.FromSlogHandler(slog.Default().Handler())) // shows failed syncs
	mgr, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		LeaderElection:   true,
		LeaderElectionID: "daemonplan",
		Cache:            cache.Options{DefaultTransform: trim.Object}, // saves memory
	})
	if err != nil {
		panic(err)
	}
	_, err = controllerruntime.SetupWithManager(mgr, controllerruntime.Options{
		Driver: clusterapi.Config{
			Select: func(ds *appsv1.DaemonSet) bool { return ds.Annotations["example.com/controller"] == "daemonplan" },
		},
	})
	if err != nil {
		panic(err)
	}
	if err := mgr.Start(ctrl.SetupSignalHandler()); err != nil {
		panic(err)
	}
}

// A test uses the fake client of controller-runtime. The objects that the test adds need a UID.
func ExampleAPI() {
	labels := map[string]string{"app": "agent"}
	ds := &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "agent", UID: "1"},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}},
		},
	}
	c := fake.NewClientBuilder().
		WithObjects(ds, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}).
		WithStatusSubresource(ds).
		Build()
	driver, err := clusterapi.NewDriver(clusterapi.Config{API: &controllerruntime.API{Client: c, Live: c}, Logger: slog.Default()})
	if err != nil {
		panic(err)
	}
	result, err := driver.Sync(context.Background(), client.ObjectKeyFromObject(ds))
	if err != nil {
		panic(err)
	}
	fmt.Println(result.Count(clusterapi.CreatePod, clusterapi.Done), "pod created")
	// Output: 1 pod created
}
