package errorrates_test

import (
	"errors"
	"strings"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// rule says how the DaemonSet updates. It has minReadySeconds 60, unless it is quick.
type rule struct {
	name     string
	policy   string // empty means an update as in Kubernetes
	steered  bool
	quick    bool // minReadySeconds is 0, as by default
	oneByOne bool // maxUnavailable is 1, as by default; otherwise 10%
}

// afterCanary is the rest of the policy for production, for its variants.
const afterCanary = "bakeTime: 10m, skipDownNodes: true, maxFailed: {pods: 1, deadline: 5m, rollback: true}, tolerateFailed: 2%, keepSpec: true"

var (
	noPolicy        = rule{name: "none"}
	recommended     = rule{name: "policy", policy: "production"}
	steered         = rule{name: "steered", policy: recommended.policy, steered: true}
	steeredOneByOne = rule{name: "steered-one-by-one", policy: recommended.policy, steered: true, oneByOne: true}
	tolerant        = rule{name: "tolerate-one", policy: "{canary: {nodes: 1}, " + strings.Replace(afterCanary, "2%", "1", 1) + "}"}
	perPool         = rule{name: "per-pool", policy: "{canary: {nodes: 1, perLabel: " + poolLabel + "}, " + afterCanary + "}"}
)

var key = types.NamespacedName{Namespace: "default", Name: "agent"}

func (t *trial) newDaemonSet() *appsv1.DaemonSet {
	labels := map[string]string{"app": key.Name}
	ds := &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: key.Name, Image: oldImage}}},
			},
			MinReadySeconds: 60,
			UpdateStrategy: appsv1.DaemonSetUpdateStrategy{
				Type:          appsv1.RollingUpdateDaemonSetStrategyType,
				RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: ptr.To(intstr.FromString("10%"))},
			},
		},
	}
	if t.rule.oneByOne {
		ds.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable = ptr.To(intstr.FromInt32(1))
	}
	if t.rule.quick {
		ds.Spec.MinReadySeconds = 0
	}
	if t.toleratesAll {
		ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	}
	if t.rule.policy != "" {
		ds.Annotations = map[string]string{policy.Annotation: t.rule.policy}
	}
	if t.rule.steered {
		ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	}
	return ds
}

// programs contains the Drivers of a trial. They share a client, because no cache is stale.
type programs struct {
	client   *fake.Client
	refusal  error // the only error that a sync may have; usually nil
	runners  []*clusterapi.Runner
	handlers []fake.Handlers // the first ones belong to the trial, and one follows for each runner
}

// startPrograms starts the program with the policy, and with steering also the controller of Kubernetes.
func (t *trial) startPrograms() {
	if t.rule.steered {
		controller := t.newDriver(clusterapi.Config{})
		t.start(controller, controller)
	}
	t.startProgram()
}

// startProgram starts the program with the policy.
func (t *trial) startProgram() {
	options := daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}
	if !t.rule.steered {
		controller := t.newDriver(clusterapi.Config{Options: options, Conditions: true})
		t.start(controller, controller)
		return
	}
	config := clusterapi.Config{Options: options, Select: func(ds *appsv1.DaemonSet) bool { return ds.Annotations[policy.Annotation] != "" }}
	newSyncer, err := steering.Configure(&config, trimmingClient{t.client}, steering.Options{Program: "example.com/steer"})
	require.NoError(t.tb, err)
	steerer := t.newDriver(config)
	t.start(steerer, newSyncer(steerer))
}

// restartProgram starts the program again, whose informers begin with an event for each object.
func (t *trial) restartProgram() {
	t.deliver()
	t.startProgram()
	informers := t.cluster.NewClient()
	defer informers.Close()
	for _, event := range informers.Events() {
		t.handlers[len(t.handlers)-1].Handle(event)
	}
}

// stopProgram stops the program with the policy. With steering, the controller of Kubernetes continues.
func (t *trial) stopProgram() {
	t.runners, t.handlers = t.runners[:len(t.runners)-1], t.handlers[:len(t.handlers)-1]
}

func (t *trial) newDriver(c clusterapi.Config) *clusterapi.Driver {
	c.API, c.Now, c.Incremental, c.NoPodEvents, c.Parallelism = trimmingClient{t.client}, t.cluster.Now, true, true, 1
	driver, err := clusterapi.NewDriver(c)
	require.NoError(t.tb, err)
	return driver
}

func (t *trial) start(driver *clusterapi.Driver, syncer clusterapi.Syncer) {
	runner, err := clusterapi.NewRunner(syncer, clusterapi.RunnerOptions{Now: t.cluster.Now, OnSync: func(r clusterapi.SyncRecord) {
		if t.refusal == nil || !errors.Is(r.Err, t.refusal) {
			require.NoError(t.tb, r.Err, "seed %d", t.seed)
		}
		t.deliver()
	}})
	require.NoError(t.tb, err)
	mapper := driver.NewEventMapper()
	t.runners = append(t.runners, runner)
	t.handlers = append(t.handlers, fake.Handlers{
		DaemonSet: func(old, ds *appsv1.DaemonSet) { runner.Add(mapper.DaemonSet(trimmed(old), trimmed(ds))...) },
		Pod:       func(old, pod *corev1.Pod) { runner.Add(mapper.Pod(trimmed(old), trimmed(pod))...) },
		Revision: func(old, revision *appsv1.ControllerRevision) {
			runner.Add(mapper.Revision(trimmed(old), trimmed(revision))...)
		},
		Node: func(old, node *corev1.Node) { runner.Add(mapper.Node(trimmed(old), trimmed(node))...) },
	})
}

// deliver passes all new events to the nodes and the programs.
func (t *trial) deliver() {
	for _, event := range t.client.Events() {
		for _, h := range t.handlers {
			h.Handle(event)
		}
	}
}

// sync runs the programs until none has work.
func (t *trial) sync() {
	t.deliver()
	for busy := true; busy; {
		busy = false
		for _, runner := range t.runners {
			syncs, err := runner.RunUntilIdle(t.tb.Context())
			require.NoError(t.tb, err)
			busy = busy || syncs > 0
		}
	}
}
