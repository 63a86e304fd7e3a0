package apiserver

import (
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// Scenarios tests a complete controller with unknown fields, failed reads, paged lists, throttling and rollouts. The function
// start runs the controller with [Server.DriverConfig], until stop is called.
func Scenarios(t *testing.T, start func(t *testing.T, s *Server) (stop func())) {
	t.Helper()
	for name, run := range map[string]func(*scenario){
		"unknown field": unknownFieldAdded, "failed read": failedRead, "paged lists": pagedLists, "throttling": throttling,
		"removed canary": removedCanary, "pause and approval": pauseAndApproval,
	} {
		t.Run(name, func(t *testing.T) {
			s := &scenario{Server: New(t), t: t, counts: map[string]int{}}
			s.start = func() func() { return start(t, s.Server) }
			for _, name := range []string{"a", "b", "c"} {
				s.addNode(name)
				s.addDaemonSet(name)
			}
			run(s)
		})
	}
}

// scenario is a cluster with the nodes a, b and c. The namespaces a, b and c each have a DaemonSet.
type scenario struct {
	*Server
	t     *testing.T
	start func() (stop func())

	countsMu sync.Mutex
	counts   map[string]int
}

// unknownFieldAdded changes the template in a way that no informer shows.
func unknownFieldAdded(s *scenario) {
	defer s.start()()
	s.requireComplete(3, "a", "b", "c")
	setField := func(value string) {
		_, err := fake.Edit(s.Cluster, agentIn("a"), func(ds *appsv1.DaemonSet) {
			metav1.SetMetaDataAnnotation(&ds.ObjectMeta, unknownField, value)
			limit := int32(20 + ds.Generation)
			ds.Spec.RevisionHistoryLimit = &limit // for a new generation
		})
		require.NoError(s.t, err)
	}
	before := fake.List[*corev1.Pod](s.Cluster, "a")
	setField("noexec")
	s.eventually(func() bool {
		return slices.ContainsFunc(s.Recorded(), func(e fake.RecordedEvent) bool {
			return e.About.Namespace == "a" && e.Event.Type == corev1.EventTypeWarning && strings.Contains(e.Event.Note, unknownField)
		})
	})
	s.addNode("d")
	s.requireComplete(4, "b", "c")
	require.Equal(s.t, before, fake.List[*corev1.Pod](s.Cluster, "a"))
	setField("")
	s.requireComplete(4, "a")

	revisions := fake.List[*appsv1.ControllerRevision](s.Cluster, "a")
	require.Len(s.t, revisions, 1)
	require.Equal(s.t, revisions[0].OwnerReferences[0].Kind == "DaemonSet", strings.Contains(string(revisions[0].Data.Raw), `"creationTimestamp":null`),
		"only the revisions of DaemonSets must have the bytes of the stock controller")
}

func failedRead(s *scenario) {
	s.Refuse(func(r *http.Request) error {
		if r.Method != http.MethodGet || !strings.Contains(r.URL.Path, "/namespaces/a/") {
			return nil
		}
		s.count("refused", 1)
		return apierrors.NewServiceUnavailable("not now")
	})
	defer s.start()()
	s.requireComplete(3, "b", "c")
	s.eventually(func() bool { return s.count("refused", 0) > 1 })
	require.Empty(s.t, fake.List[*corev1.Pod](s.Cluster, "a"))
	s.Refuse(nil)
	s.requireComplete(3, "a")
}

// pagedLists restarts a controller. If it acted on a part of a list, it would create or delete pods.
func pagedLists(s *scenario) {
	stop := s.start()
	s.requireComplete(3, "a", "b", "c")
	stop()
	s.Refuse(func(r *http.Request) error {
		resource := path.Base(r.URL.Path)
		s.count(r.Method, 1)
		s.count(r.Method+" "+resource, 1)
		if r.URL.Query().Get("continue") != "" && s.count(resource, 1) == 1 && resource == "pods" {
			return apierrors.NewTooManyRequests("slow down", 1) // the other lists end long before this one
		}
		return nil
	})
	s.addNode("d")
	defer s.start()()
	s.requireComplete(4, "a", "b", "c")
	require.Equal(s.t, 3, s.count("POST pods", 0))
	require.Zero(s.t, s.count("POST controllerrevisions", 0)+s.count(http.MethodDelete, 0))
	require.Equal(s.t, 5, s.count("pods", 0), "four more pages, and one retry")
	require.Equal(s.t, 3, s.count("nodes", 0)+s.count("controllerrevisions", 0)+s.count("daemonsets", 0)+s.count("agents", 0))
}

// throttling refuses the first two requests of each type. The client repeats the first one, which has the header Retry-After.
// The second error reaches the informer or the Driver.
func throttling(s *scenario) {
	s.Refuse(func(r *http.Request) error {
		request := r.Method
		if r.Method != http.MethodDelete {
			request += " " + path.Base(r.URL.Path) + r.URL.Query().Get("watch")
		}
		if n := s.count(request, 1); n <= 2 {
			return apierrors.NewTooManyRequests("slow down", 2-n)
		}
		return nil
	})
	defer s.start()()
	s.requireComplete(3, "a", "b", "c")
	s.setImage("agent:v2")
	s.requireComplete(3, "a")
	require.Equal(s.t, 2+9+3, s.count("POST pods", 0), "refused, first and updated pods")
	require.Equal(s.t, 2+3, s.count(http.MethodDelete, 0), "refused and outdated pods")
}

// count adds n to a counter, and returns the sum.
func (s *scenario) count(name string, n int) int {
	s.countsMu.Lock()
	defer s.countsMu.Unlock()
	s.counts[name] += n
	return s.counts[name]
}

func agentIn(namespace string) types.NamespacedName {
	return types.NamespacedName{Namespace: namespace, Name: "agent"}
}

func (s *scenario) addNode(name string) {
	_, err := fake.Create(s.Cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}})
	require.NoError(s.t, err)
}

func (s *scenario) addDaemonSet(namespace string) {
	_, err := fake.Create(s.Cluster, plantest.DaemonSet(namespace+"/agent", plantest.Image("agent:v1")))
	require.NoError(s.t, err)
}

// eventually lets the kubelets work until the condition is true.
func (s *scenario) eventually(condition func() bool) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		s.Run(100 * time.Millisecond)
		return condition()
	}, time.Minute, 10*time.Millisecond)
}

func (s *scenario) requireComplete(nodes int32, namespaces ...string) {
	s.t.Helper()
	for _, namespace := range namespaces {
		s.eventually(func() bool {
			ds, err := fake.Get[*appsv1.DaemonSet](s.Cluster, agentIn(namespace))
			return err == nil && ds.Status.ObservedGeneration == ds.Generation &&
				ds.Status.UpdatedNumberScheduled == nodes && ds.Status.NumberAvailable == nodes
		})
		require.Len(s.t, fake.List[*corev1.Pod](s.Cluster, namespace), int(nodes))
	}
}
