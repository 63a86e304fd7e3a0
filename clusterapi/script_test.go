package clusterapi_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/internal/testing/script"
)

// TestScripts runs the scripts in testdata. Each one shows one behaviour of the Driver, sync by sync.
func TestScripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(t *testing.T) script.Runner {
		t.Helper()
		return newScripted(t)
	})
}

// scripted is a testCluster that the lines of a script change. It starts without nodes and DaemonSets, and its caches
// are never stale.
type scripted struct {
	*testCluster
	names podNames
}

func newScripted(t *testing.T) *scripted {
	t.Helper()
	s := &scripted{testCluster: &testCluster{T: t, cluster: fake.New(1)}, names: podNames{}}
	s.restart()
	return s
}

// Run implements script.Runner.
func (s *scripted) Run(command string) (string, error) {
	words := strings.Fields(command)
	name, words := words[0], words[1:]
	if name == "sync" {
		return s.showSync(), nil
	}
	do := map[string]func([]string) error{
		"nodes":     s.addNodes,
		"daemonset": s.changeDaemonSet,
		"delete":    s.deleteDaemonSet,
		"driver":    s.startDriver,
		"fault":     s.inject,
		"cache":     s.changeCache,
		"run":       s.runCluster,
		"limit":     s.limitPods,
		"namespace": s.terminateNamespace,
	}[name]
	if do == nil {
		return "", errors.New("unknown command")
	}
	return "", do(words)
}

// addNodes adds nodes with these names.
func (s *scripted) addNodes(names []string) error {
	for _, name := range names {
		if _, err := fake.Create(s.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}); err != nil {
			return err
		}
	}
	return nil
}

// changeDaemonSet creates or edits the DaemonSet: "daemonset image=v2 max-unavailable=2 max-surge=1".
func (s *scripted) changeDaemonSet(words []string) error {
	if _, err := fake.Get[*appsv1.DaemonSet](s.cluster, agent); err != nil {
		if _, err := fake.Create(s.cluster, newDaemonSet()); err != nil {
			return err
		}
	}
	var invalid error
	_, err := fake.Edit(s.cluster, agent, func(ds *appsv1.DaemonSet) {
		for _, word := range words {
			key, value, _ := strings.Cut(word, "=")
			amount := intstr.Parse(value)
			switch key {
			case "image":
				ds.Spec.Template.Spec.Containers[0].Image = value
			case "max-unavailable":
				ds.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable = &amount
			case "max-surge":
				ds.Spec.UpdateStrategy.RollingUpdate.MaxSurge = &amount
			default:
				invalid = fmt.Errorf("unknown option %q", word)
			}
		}
	})
	return errors.Join(invalid, err)
}

// deleteDaemonSet deletes the DaemonSet without its pods.
func (s *scripted) deleteDaemonSet([]string) error {
	orphan := metav1.DeletePropagationOrphan
	return fake.Delete[*appsv1.DaemonSet](s.cluster, agent, metav1.DeleteOptions{PropagationPolicy: &orphan})
}

// startDriver starts a new controller: "driver", or "driver names=deterministic".
func (s *scripted) startDriver(words []string) error {
	deterministic := false
	for _, word := range words {
		if word != "names=deterministic" {
			return fmt.Errorf("unknown option %q", word)
		}
		deterministic = true
	}
	s.restart(func(c *clusterapi.Config) { c.DeterministicNames = deterministic })
	return nil
}

// serverErrors contains the errors for "fault err=".
func serverErrors() map[string]error {
	pods := corev1.Resource("pods")
	terminating := apierrors.NewForbidden(pods, "", errors.New("the namespace is being terminated"))
	terminating.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}
	return map[string]error{
		"forbidden":   apierrors.NewForbidden(pods, "", errors.New("exceeded quota")),
		"invalid":     apierrors.NewInvalid(corev1.SchemeGroupVersion.WithKind("Pod").GroupKind(), "", nil),
		"conflict":    apierrors.NewConflict(appsv1.Resource("daemonsets"), agent.Name, errors.New("the object has been modified")),
		"not-found":   apierrors.NewNotFound(pods, ""),
		"busy":        apierrors.NewTooManyRequests("busy", 7),
		"timeout":     apierrors.NewServerTimeout(pods, "create", 0),
		"lost":        context.DeadlineExceeded,
		"terminating": terminating,
		"internal":    apierrors.NewInternalError(errors.New("webhook failed")),
		"broken":      apierrors.NewGenericServerResponse(http.StatusBadGateway, "create", pods, "", "bad gateway", 0, true),
	}
}

// inject lets calls of the Driver fail: "fault CreatePod err=lost n=2 times=3 node=b after". It affects the n-th
// matching call. With "after", the call takes effect in spite of the error.
func (s *scripted) inject(words []string) error {
	if len(words) == 0 {
		return errors.New("needs a call")
	}
	f := fake.Fault{Call: fake.Call(words[0])}
	for _, word := range words[1:] {
		key, value, _ := strings.Cut(word, "=")
		number, notNumber := strconv.Atoi(value)
		switch {
		case key == "err":
			f.Err = serverErrors()[value]
		case key == "node":
			f.Node = value
		case key == "n" && notNumber == nil:
			f.Skip = number - 1
		case key == "times" && notNumber == nil:
			f.Times = number
		case word == "after":
			f.When = fake.After
		default:
			return fmt.Errorf("unknown option %q", word)
		}
	}
	if f.Err == nil {
		return errors.New("needs a known err=")
	}
	s.client.Inject(f)
	return nil
}

// changeCache makes the cache for a kind stale, or current again: "cache hold Pod", "cache sync Pod".
func (s *scripted) changeCache(words []string) error {
	if len(words) != 2 {
		return errors.New("needs hold or sync, and a kind")
	}
	kind := fake.Kind(words[1])
	switch words[0] {
	case "hold":
		s.client.SetLag(fake.Lag{Hold: true}, kind)
	case "sync":
		s.client.SetLag(fake.Lag{}, kind)
		s.client.Sync(kind)
	default:
		return fmt.Errorf("unknown state %q", words[0])
	}
	return nil
}

// runCluster gives the scheduler and the kubelets time: "run 10s".
func (s *scripted) runCluster(words []string) error {
	if len(words) != 1 {
		return errors.New("needs a duration")
	}
	d, err := time.ParseDuration(words[0])
	s.cluster.Run(d)
	return err
}

// limitPods sets a quota for the pods of the namespace: "limit 1".
func (s *scripted) limitPods(words []string) error {
	n, err := strconv.Atoi(strings.Join(words, " "))
	s.cluster.LimitPods(agent.Namespace, n)
	return err
}

// terminateNamespace starts the deletion of the namespace: "namespace terminates".
func (s *scripted) terminateNamespace([]string) error {
	s.cluster.TerminateNamespace(agent.Namespace)
	return nil
}
