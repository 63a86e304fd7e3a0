package clientgo

import (
	"cmp"
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/pager"
)

// newFactory returns a factory whose informers transform each object.
func newFactory(cfg Config) informers.SharedInformerFactory {
	resync := max(0, cmp.Or(cfg.Resync, DefaultResync))
	factory := informers.NewSharedInformerFactoryWithOptions(cfg.Client, resync, informers.WithTransform(cfg.transform))
	factory.InformerFor(&corev1.Pod{}, func(client kubernetes.Interface, resync time.Duration) cache.SharedIndexInformer {
		return newPodInformer(client, resync, cfg.transform)
	})
	return factory
}

// newPodInformer returns an informer that never holds all complete pods at once. If the API server cannot stream a list,
// the informer of client-go reads the whole list before it transforms the first pod.
func newPodInformer(client kubernetes.Interface, resync time.Duration, transform cache.TransformFunc) cache.SharedIndexInformer {
	pods := client.CoreV1().Pods(metav1.NamespaceAll)
	pages := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		page, err := pods.List(ctx, options)
		if err != nil {
			return nil, err
		}
		for i := range page.Items {
			trimmed, _ := transform(&page.Items[i]) // the error is always nil
			page.Items[i] = *trimmed.(*corev1.Pod)
		}
		return page, nil
	})
	return cache.NewSharedIndexInformer(cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
			// The most recent list is as new as any that the informer asks for.
			// With the version "0", which it asks for first, the API server ignores the page size.
			list, _, err := pages.List(ctx, metav1.ListOptions{})
			return list, err
		},
		WatchFuncWithContext: pods.Watch,
	}, client), &corev1.Pod{}, resync, cache.Indexers{})
}
