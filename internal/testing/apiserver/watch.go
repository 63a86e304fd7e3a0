package apiserver

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

// pollInterval is how often a watch looks for new changes.
const pollInterval = time.Millisecond

// Pause stops all watches from showing new changes until Resume is called.
func (s *Server) Pause() {
	s.readChanges()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paused = true
}

// Resume ends Pause.
func (s *Server) Resume() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paused = false
}

// IsShown reports whether the store of an informer contains exactly the objects of this type in the cluster. The
// resource version of the informer is not enough, because the store is updated later.
func IsShown[T fake.Object](s *Server, store []any) bool {
	versions := map[types.UID]string{}
	for _, cached := range store {
		if obj, ok := cached.(T); ok {
			versions[obj.GetUID()] = obj.GetResourceVersion()
		}
	}
	stored := fake.List[T](s.Cluster, "")
	return len(stored) == len(versions) && !slices.ContainsFunc(stored, func(obj T) bool {
		return versions[obj.GetUID()] != obj.GetResourceVersion()
	})
}

// readChanges returns all changes since the start of the server that watches can show.
func (s *Server) readChanges() []fake.Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.paused {
		s.changes = append(s.changes, s.client.Events()...)
	}
	return s.changes
}

// list answers a list or watch request.
func list[T fake.Object](s *Server, w http.ResponseWriter, r *http.Request, kind schema.GroupVersionKind) {
	switch {
	case r.URL.Query().Get("sendInitialEvents") != "":
		respond(w, nil, apierrors.NewInvalid(kind.GroupKind(), "", nil)) // clients then send a list request
	case r.URL.Query().Get("watch") != "":
		stream[T](s, w, r, kind)
	default:
		p, err := nextPage[T](s, r, kind)
		respond(w, p, err)
	}
}

func stream[T fake.Object](s *Server, w http.ResponseWriter, r *http.Request, kind schema.GroupVersionKind) {
	after, _ := strconv.ParseUint(r.URL.Query().Get("resourceVersion"), 10, 64)
	w.Header().Set("Content-Type", runtime.ContentTypeJSON)
	w.WriteHeader(http.StatusOK)
	encoder, controller := json.NewEncoder(w), http.NewResponseController(w)
	for sent := 0; r.Context().Err() == nil; time.Sleep(pollInterval) { //nolint:forbidigo // a real server
		changes := s.readChanges()
		for _, change := range changes[sent:] {
			event, object := watch.Modified, change.New
			switch {
			case change.New == nil:
				event, object = watch.Deleted, change.Old
			case change.Old == nil:
				event = watch.Added
			}
			version, _ := strconv.ParseUint(object.GetResourceVersion(), 10, 64) // the simulated cluster uses numbers
			if shared, ok := object.(T); ok && version > after {
				_ = encoder.Encode(map[string]any{"type": event, "object": withKind(shared.DeepCopyObject(), kind, nil)})
			}
		}
		sent = len(changes)
		if controller.Flush() != nil {
			return
		}
	}
}
