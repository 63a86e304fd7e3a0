package apiserver

import (
	"net/http"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

// pageSize is the most items in the response to a request with a limit. An API server can return fewer items than the limit.
const pageSize = 2

// page is a list, or a part of it.
type page[T any] struct {
	metav1.TypeMeta
	metav1.ListMeta `json:"metadata"`
	Items           []T `json:"items"`
}

// nextPage answers a list request. All pages of a list show the cluster at the time of the first one.
func nextPage[T fake.Object](s *Server, r *http.Request, kind schema.GroupVersionKind) (page[T], error) {
	p := page[T]{TypeMeta: metav1.TypeMeta{Kind: kind.Kind + "List", APIVersion: kind.GroupVersion().String()}}
	p.ResourceVersion = s.Version() // before the list, so that a watch misses no change
	p.Items = fake.List[T](s.Cluster, r.PathValue("namespace"))
	s.mu.Lock()
	defer s.mu.Unlock()
	if token := r.URL.Query().Get("continue"); token != "" {
		var ok bool
		if p, ok = s.pages[token].(page[T]); !ok {
			return p, apierrors.NewBadRequest("unknown continue token")
		}
	}
	if limit, _ := strconv.Atoi(r.URL.Query().Get("limit")); limit > 0 && len(p.Items) > min(limit, pageSize) {
		rest, size := p, min(limit, pageSize)
		p.Items, rest.Items = p.Items[:size], p.Items[size:]
		p.Continue = strconv.Itoa(len(s.pages))
		s.pages[p.Continue] = rest
	}
	return p, nil
}
