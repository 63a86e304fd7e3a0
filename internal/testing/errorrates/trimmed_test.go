package errorrates_test

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
)

// trimmingClient has the caches of our programs, so that no result depends on a field that they drop.
type trimmingClient struct{ *fake.Client }

func (c trimmingClient) Observe(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	o, err := c.Client.Observe(ctx, key)
	return daemonset.Objects{
		DaemonSet: trimmed(o.DaemonSet), Nodes: allTrimmed(o.Nodes), Pods: allTrimmed(o.Pods), Revisions: allTrimmed(o.Revisions),
	}, err
}

// trimmed returns nil for nil, which is the missing side of an add or a delete.
func trimmed[T any](object *T) *T {
	if object == nil {
		return nil
	}
	result, _ := trim.Object(object) // the error is always nil
	return result.(*T)
}

func allTrimmed[T any](objects []*T) []*T {
	result := make([]*T, len(objects))
	for i, object := range objects {
		result[i] = trimmed(object)
	}
	return result
}
