// Package apiserver serves a simulated cluster over HTTP, so that the tests of adapters use real clients. It
// supports the requests that a DaemonSet controller sends.
package apiserver

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
)

// CustomResource is the kind of a custom resource with the fields of a DaemonSet. The server serves each DaemonSet of the
// cluster also as this kind.
var CustomResource = schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Agent"} //nolint:gochecknoglobals // a constant

// Server is an API server for one cluster.
type Server struct {
	*fake.Cluster
	URL string

	client *fake.Client // applies patches, records events and reads the changes

	mu      sync.Mutex
	changes []fake.Event
	paused  bool // watches show no new changes
	refuse  func(r *http.Request) error
	pages   map[string]any // the rest of a list, by continue token
}

// New starts a server for an empty cluster. The server stops when the test ends.
func New(tb testing.TB) *Server {
	tb.Helper()
	cluster := fake.New(1)
	s := &Server{Cluster: cluster, client: cluster.NewClient(), pages: map[string]any{}}
	mux := http.NewServeMux()
	serve[*corev1.Node](s, mux, "/api", corev1.SchemeGroupVersion.WithKind("Node"))
	serve[*corev1.Pod](s, mux, "/api", corev1.SchemeGroupVersion.WithKind("Pod"))
	serve[*appsv1.DaemonSet](s, mux, "/apis", appsv1.SchemeGroupVersion.WithKind("DaemonSet"))
	serve[*appsv1.DaemonSet](s, mux, "/apis", CustomResource)
	serve[*appsv1.ControllerRevision](s, mux, "/apis", appsv1.SchemeGroupVersion.WithKind("ControllerRevision"))
	mux.HandleFunc("POST /api/v1/namespaces/{namespace}/events", s.recordEvent)
	mux.HandleFunc("POST /apis/events.k8s.io/v1/namespaces/{namespace}/events", s.recordEvent)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := s.checkRequest(r); err != nil {
			respond(w, nil, err)
			return
		}
		mux.ServeHTTP(w, r)
	}))
	tb.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	s.URL = server.URL
	return s
}

// Refuse sets the function that returns an error for the requests to refuse. Nil accepts all requests.
func (s *Server) Refuse(refuse func(r *http.Request) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refuse = refuse
}

// Stall stops answering requests other than watches until resume is called. It replaces the function of Refuse.
func (s *Server) Stall() (resume func()) {
	resumed := make(chan struct{})
	s.Refuse(func(r *http.Request) error {
		if r.URL.Query().Get("watch") != "" {
			return nil
		}
		select {
		case <-resumed:
			return nil
		case <-r.Context().Done():
			return r.Context().Err()
		}
	})
	return func() { close(resumed) }
}

// checkRequest returns the error of a refused request.
func (s *Server) checkRequest(r *http.Request) error {
	s.mu.Lock()
	refuse := s.refuse
	s.mu.Unlock()
	if refuse != nil {
		return refuse(r)
	}
	return nil
}

// serve adds the handlers for one kind. The root is the path above its API group and version.
func serve[T fake.Object](s *Server, mux *http.ServeMux, root string, kind schema.GroupVersionKind) {
	group, resource := root+"/"+kind.GroupVersion().String(), strings.ToLower(kind.Kind)+"s"
	path := group + "/namespaces/{namespace}/" + resource
	if kind.Kind == "Node" {
		path = group + "/" + resource
	} else {
		mux.HandleFunc("GET "+group+"/"+resource, func(w http.ResponseWriter, r *http.Request) { list[T](s, w, r, kind) })
	}
	mux.HandleFunc("GET "+path, func(w http.ResponseWriter, r *http.Request) { list[T](s, w, r, kind) })

	handle := func(pattern string, f func(r *http.Request, key types.NamespacedName) (runtime.Object, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			object, err := f(r, types.NamespacedName{Namespace: r.PathValue("namespace"), Name: r.PathValue("name")})
			respond(w, withKind(object, kind, err), err)
		})
	}
	write := func(function func(*fake.Cluster, T) (T, error)) func(*http.Request, types.NamespacedName) (runtime.Object, error) {
		return func(r *http.Request, key types.NamespacedName) (runtime.Object, error) {
			object, err := decode[T](r)
			if err != nil {
				return nil, err
			}
			object.SetNamespace(key.Namespace)
			return function(s.Cluster, object)
		}
	}
	handle("GET "+path+"/{name}", func(_ *http.Request, key types.NamespacedName) (runtime.Object, error) {
		object, err := fake.Get[T](s.Cluster, key)
		if err != nil {
			return nil, err
		}
		return asOtherVersion(object)
	})
	handle("POST "+path, write(fake.Create[T]))
	handle("PUT "+path+"/{name}", write(fake.Update[T]))
	handle("PUT "+path+"/{name}/status", write(fake.UpdateStatus[T]))
	handle("PATCH "+path+"/{name}", func(r *http.Request, key types.NamespacedName) (runtime.Object, error) {
		return s.patch(r, key, kind.Kind)
	})
	handle("PATCH "+path+"/{name}/status", func(r *http.Request, key types.NamespacedName) (runtime.Object, error) {
		return s.patchStatus(r, key)
	})
	handle("DELETE "+path+"/{name}", func(r *http.Request, key types.NamespacedName) (runtime.Object, error) {
		return deleteObject[T](s, r, key)
	})
}

// deleteObject uses the grace period and the UID of the request.
func deleteObject[T fake.Object](s *Server, r *http.Request, key types.NamespacedName) (runtime.Object, error) {
	options, err := decode[*metav1.DeleteOptions](r)
	if err != nil {
		return nil, err
	}
	return &metav1.Status{Status: metav1.StatusSuccess}, fake.Delete[T](s.Cluster, key, *options)
}

// patch treats the UID in a patch as a precondition, as an API server does.
func (s *Server) patch(r *http.Request, key types.NamespacedName, kind string) (runtime.Object, error) {
	patchType := types.MergePatchType
	if kind == "DaemonSet" || kind == "Pod" && r.Header.Get("Content-Type") != string(patchType) {
		patchType = types.StrategicMergePatchType
	}
	if r.Header.Get("Content-Type") != string(patchType) {
		return nil, apierrors.NewBadRequest("another patch type than " + string(patchType))
	}
	patch, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	var given metav1.PartialObjectMetadata
	if err := json.Unmarshal(patch, &given); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	ref := daemonset.Ref{Namespace: key.Namespace, Name: key.Name, UID: given.UID}
	switch kind {
	case "Pod":
		if patchType == types.StrategicMergePatchType {
			return s.client.UpdatePod(r.Context(), ref, patch)
		}
		return s.client.PatchPod(r.Context(), ref, patch)
	case "DaemonSet":
		return s.client.PatchDaemonSet(r.Context(), ref, patch)
	}
	return s.client.PatchRevision(r.Context(), ref, patch)
}

// patchStatus supports JSON patches that contain the UID, the resource version and the status.
func (s *Server) patchStatus(r *http.Request, key types.NamespacedName) (runtime.Object, error) {
	operations, err := decode[[]struct {
		Path  string
		Value json.RawMessage
	}](r)
	if err != nil {
		return nil, err
	}
	ds := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}
	targets := map[string]any{"/metadata/uid": &ds.UID, "/metadata/resourceVersion": &ds.ResourceVersion, "/status": &ds.Status}
	for _, o := range operations {
		if err := json.Unmarshal(o.Value, targets[o.Path]); err != nil {
			return nil, apierrors.NewBadRequest(o.Path + ": " + err.Error())
		}
	}
	return fake.UpdateStatus(s.Cluster, ds)
}

func (s *Server) recordEvent(w http.ResponseWriter, r *http.Request) {
	// The two versions of the API have different names for the same fields.
	event, err := decode[struct {
		metav1.TypeMeta
		metav1.ObjectMeta         `json:"metadata"`
		InvolvedObject, Regarding corev1.ObjectReference
		Type, Reason              string
		Message, Note             string
	}](r)
	about := event.InvolvedObject
	if about.Name == "" {
		about = event.Regarding
	}
	ref := daemonset.Ref{Namespace: about.Namespace, Name: about.Name, UID: about.UID}
	s.client.RecordEvent(r.Context(), ref, daemonset.Event{Type: event.Type, Reason: event.Reason, Note: event.Message + event.Note})
	respond(w, event, err)
}

func decode[T any](r *http.Request) (T, error) {
	var object T
	if err := json.NewDecoder(r.Body).Decode(&object); err != nil {
		return object, apierrors.NewBadRequest(err.Error())
	}
	return object, nil
}

// withKind adds the kind, without which clients cannot decode an object.
func withKind(object runtime.Object, kind schema.GroupVersionKind, err error) runtime.Object {
	if err != nil {
		return nil
	}
	if _, ok := object.(*metav1.Status); ok {
		kind = corev1.SchemeGroupVersion.WithKind("Status")
	}
	object.GetObjectKind().SetGroupVersionKind(kind)
	return object
}

func respond(w http.ResponseWriter, object any, err error) {
	code := http.StatusOK
	if err != nil {
		status := apierrors.NewInternalError(err).Status()
		if known := apierrors.APIStatus(nil); errors.As(err, &known) {
			status = known.Status()
		}
		status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
		if seconds, ok := apierrors.SuggestsClientDelay(err); ok {
			w.Header().Set("Retry-After", strconv.Itoa(seconds))
		}
		code, object = int(status.Code), status
	}
	w.Header().Set("Content-Type", runtime.ContentTypeJSON)
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(object) // the client can be disconnected
}
