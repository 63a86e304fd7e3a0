package e2e_test

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

// TestSteer updates DaemonSets with examples/steer beside the stock controller. Both run for all scenarios at the same time.
func TestSteer(t *testing.T) {
	t.Parallel()
	plane, process := steeredPlane(t)
	for _, sc := range slices.Concat(steerPolicyScenarios(), steerRollbackScenarios(), steerNodeScenarios()) {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, plane, "steer-"+sc.name, sc.nodes)
			s.waitForNodes(sc.nodes)
			s.controller = process
			sc.run(s)
		})
	}
}

// withoutLease is for parallel scenarios. On a busy machine, they can make the program lose its short lease.
const withoutLease = "--leader-elect=false"

func steerUser() controlplane.User {
	return controlplane.ServiceAccount("kube-system", "daemonplan-steer")
}

// runSteer starts the program and stops it at the end of the test.
func runSteer(t *testing.T, plane *controlplane.Plane, replica string, args ...string) *controlplane.Process {
	t.Helper()
	kubeconfig, err := plane.Kubeconfig(steerUser(), plane.Server())
	require.NoError(t, err)
	args = append([]string{"--kubeconfig=" + kubeconfig, "--listen=", "--kube-api-qps=500", "--kube-api-burst=1000"}, args...)
	process := plane.Component(components.Steer, components.Steer+replica, append(args, launch{elect: true}.election()...)...)
	start(t, process)
	return process
}

// steered hands a DaemonSet to the program, with this rollout policy and a maxUnavailable of 10%.
func steered(spec string) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		rollingUpdate(intstr.FromString("10%"), intstr.FromInt(0))(ds)
		ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
		metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, spec)
	}
}

// createSteered creates a DaemonSet and waits until the program steers it.
func (s *fixture) createSteered(spec string, change ...func(*appsv1.DaemonSet)) {
	s.t.Helper()
	s.create(append(change, steered(spec))...)
	s.waitForStatus(complete(int32(len(s.nodes()))))
	s.waitForPhase(steer.Complete)
}

// waitForPhase returns when the conditions contain the phase.
func (s *fixture) waitForPhase(want steer.Phase) (message string) {
	s.t.Helper()
	s.eventually("phase "+string(want), func() (bool, string) {
		ds := s.get()
		c := condition(ds, steer.Reconciling)
		message = c.Message
		rolledOut := condition(ds, daemonset.RolledOut)
		stale := rolledOut.Status == corev1.ConditionTrue && rolledOut.Reason != fmt.Sprint("Generation", ds.Generation)
		return c.Reason == string(want) && !stale && ds.Status.ObservedGeneration == ds.Generation, fmt.Sprintf("%+v, %s", ds.Status.Conditions, s.versions())
	})
	return message
}

func condition(ds *appsv1.DaemonSet, t appsv1.DaemonSetConditionType) appsv1.DaemonSetCondition {
	i := slices.IndexFunc(ds.Status.Conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == t })
	if i < 0 {
		return appsv1.DaemonSetCondition{}
	}
	return ds.Status.Conditions[i]
}

// follow runs the kubectl command at the end of a message.
func (s *fixture) follow(message string) {
	s.t.Helper()
	_, command, found := strings.Cut(message, "kubectl ")
	require.True(s.t, found, message)
	_, err := s.plane.Kubectl(s.ctx, strings.Fields(command)...)
	require.NoError(s.t, err)
}

// versions counts the pods of each image, for example "v1:3 v2:1".
func (s *fixture) versions() string {
	counts := map[string]int{}
	for _, pod := range s.pods() {
		_, version, _ := strings.Cut(pod.Spec.Containers[0].Image, ":")
		counts[version]++
	}
	var parts []string
	for version, n := range counts {
		parts = append(parts, fmt.Sprintf("%s:%d", version, n))
	}
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

func (s *fixture) waitForVersions(want string) {
	s.t.Helper()
	s.eventually(want, func() (bool, string) { return s.versions() == want, s.versions() })
}

// replacements returns how many pods the DaemonSet has had in addition to the first one on each node.
func (s *fixture) replacements() int { return s.witness.History().CountPods(s.get()) - len(s.nodes()) }

func steerPolicyScenarios() []scenario {
	return []scenario{
		{
			name: "approval", description: "the canary waits for the command in its message", nodes: 20,
			run: func(s *fixture) {
				s.createSteered("canary: {nodes: 1}\napproval: manual")
				since := s.change(image("v2")).ResourceVersion
				message := s.waitForPhase(steer.AwaitingApproval)
				s.waitUntilIdle()
				assert.Equal(s.t, "v1:19 v2:1", s.versions())
				s.kstatus()
				s.follow(message)
				s.kubectl("", "wait", "--for=condition=Reconciling=False", "--timeout=2m", "daemonset/"+daemonSetName)
				s.waitForStatus(complete(20))
				s.kstatus()
				assert.Equal(s.t, "v2:20", s.versions())
				assert.LessOrEqual(s.t, s.worst(since), 2)
				assert.Equal(s.t, 20, s.replacements())
				assert.Contains(s.t, s.results.String(), "kstatus InProgress: The first updated pods are available.")
				assert.Contains(s.t, s.results.String(), "kstatus Current: ")
				assert.Subset(s.t, s.events(), []string{"CanaryIncomplete", "AwaitingApproval", "Updating", "Complete"})
			},
		},
		{
			name: "bake", description: "the update continues when a canary with a label has been ready for some time", nodes: 20,
			run: func(s *fixture) {
				s.changeNode(s.node(13), func(node *corev1.Node) { node.Labels["canary"] = "true" })
				s.createSteered("canary: {nodeSelector: {canary: 'true'}}\nbakeTime: 5s")
				s.change(image("v2"))
				s.waitForPhase(steer.CanaryIncomplete)
				s.waitForStatus(status{desired: 20, current: 20, ready: 20, available: 20, updated: 1})
				assert.Contains(s.t, s.images(), "13=v2")
				s.waitForPhase(steer.Complete)
				assert.Equal(s.t, "v2:20", s.versions())
			},
		},
		{
			name: "pause", description: "a partition and a pause keep outdated pods, but new and repaired nodes get the new template", nodes: 20,
			run: func(s *fixture) {
				s.createSteered("partition: 5")
				s.change(image("v2"))
				s.waitForPhase(steer.PartitionReached)
				s.waitUntilIdle()
				assert.Equal(s.t, "v1:5 v2:15", s.versions())
				s.change(steered("paused: true"))
				s.waitForPhase(steer.Paused)
				s.addNode(20)
				for node, pod := range s.pods() {
					if strings.HasSuffix(pod.Spec.Containers[0].Image, ":v1") {
						s.deletePod(node)
						break
					}
				}
				s.waitForVersions("v1:4 v2:17")
				s.waitUntilIdle()
				assert.Equal(s.t, "v1:4 v2:17", s.versions())
				s.change(steered(""))
				s.waitForPhase(steer.Complete)
				assert.Equal(s.t, "v2:21", s.versions())
			},
		},
		{
			name: "zones", description: "one node of each zone at a time", nodes: 30,
			run: func(s *fixture) {
				for i := range 30 {
					s.changeNode(s.node(i), func(node *corev1.Node) { node.Labels[corev1.LabelTopologyZone] = fmt.Sprint("zone-", i%3) })
				}
				s.createSteered("perGroup: {nodeLabel: topology.kubernetes.io/zone, maxUnavailable: 1}", func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 1 })
				since := s.change(func(ds *appsv1.DaemonSet) {
					image("v2")(ds)
					half := intstr.FromString("50%")
					ds.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable = &half
				}).ResourceVersion
				s.waitForPhase(steer.Complete)
				assert.LessOrEqual(s.t, s.worst(since), 3)
			},
		},
		{
			name: "invalid", description: "an invalid policy and another update strategy stop the update", nodes: 5,
			run: func(s *fixture) {
				s.create(steered("pause: true"))
				s.waitForStatus(complete(5))
				s.change(image("v2"))
				assert.Contains(s.t, s.waitForPhase(steer.InvalidPolicy), `unknown field "pause"`)
				s.waitForEvent(string(steer.InvalidPolicy))
				s.kstatus()
				assert.Contains(s.t, s.results.String(), "kstatus Failed: No pod is deleted, because the rollout policy is invalid")
				assert.Equal(s.t, "v1:5", s.versions())
				s.change(steered("paused: true"))
				s.waitForPhase(steer.Paused)
				s.change(rollingUpdate(intstr.FromInt(1), intstr.FromInt(0)))
				s.waitForPhase(steer.NotOnDelete)
				s.waitForEvent(string(steer.NotOnDelete))
				s.waitForStatus(complete(5))
			},
		},
	}
}

func steerRollbackScenarios() []scenario {
	undo := func(s *fixture) { s.kubectl("", "rollout", "undo", "daemonset/"+daemonSetName) }
	return []scenario{
		{
			name: "broken", description: "an update with a broken image stops after one pod, and a rollback replaces only this pod", nodes: 20,
			run: func(s *fixture) {
				s.createSteered("canary: {nodes: 1}\nmaxFailed: {pods: 1, deadline: 2s}")
				before := s.uids()
				s.change(neverReady("v2"))
				message := s.waitForPhase(steer.TooManyFailed)
				s.waitUntilIdle()
				assert.Equal(s.t, "v1:19 v2:1", s.versions())
				s.kstatus()
				assert.Regexp(s.t, "kstatus Failed: .*NAMESPACE-0.* The update fails on too many nodes", s.results.String())
				s.follow(message)
				s.waitForPhase(steer.Complete)
				assert.Equal(s.t, 19, countSamePods(before, s.uids()))
			},
		},
		{
			name: "undo", description: "a rollback in the middle replaces only updated pods, and needs no approval", nodes: 40,
			run: func(s *fixture) {
				s.createSteered("canary: {nodes: 1}\napproval: manual", slowUpdate)
				before := s.uids()
				since := s.change(image("v2")).ResourceVersion
				s.follow(s.waitForPhase(steer.AwaitingApproval))
				s.waitForUpdateStart()
				undo(s)
				s.waitForPhase(steer.Complete)
				assert.Equal(s.t, "v1:40", s.versions())
				kept := countSamePods(before, s.uids())
				assert.Positive(s.t, kept)
				assert.LessOrEqual(s.t, s.replacements(), 2*(40-kept), "pods are replaced at most twice")
				assert.LessOrEqual(s.t, s.worst(since), 4)
			},
		},
		{
			name: "next", description: "the next template starts with its own canary, in the middle of an approved update", nodes: 40,
			run: func(s *fixture) {
				s.createSteered("canary: {nodes: 1}\napproval: manual", slowUpdate)
				s.change(image("v2"))
				s.follow(s.waitForPhase(steer.AwaitingApproval))
				s.waitForUpdateStart()
				s.change(image("v3"))
				message := s.waitForPhase(steer.AwaitingApproval)
				s.waitUntilIdle()
				updated := int(s.get().Status.UpdatedNumberScheduled)
				assert.LessOrEqual(s.t, updated, 1+4, "the canary, and pods that were being replaced")
				s.follow(message)
				s.waitForPhase(steer.Complete)
				assert.Equal(s.t, "v3:40", s.versions())
			},
		},
		{
			name: "handover", description: "a DaemonSet can be taken over and handed back in the middle of an update, in both directions", nodes: 40,
			run: func(s *fixture) {
				stock := rollingUpdate(intstr.FromString("10%"), intstr.FromInt(0))
				s.create(stock, slowUpdate)
				s.waitForStatus(complete(40))
				since := s.change(image("v2")).ResourceVersion
				s.waitForUpdateStart()
				s.change(steered("partition: 20"))
				s.waitForPhase(steer.PartitionReached)
				s.waitUntilIdle()
				assert.Equal(s.t, "v1:20 v2:20", s.versions())
				assert.LessOrEqual(s.t, s.worst(since), 4)

				// From here on only the stock controller may delete pods. It can exceed the budget; see newMeasuredFixture.
				s.allowed = append(s.allowed, witness.OverBudget)
				deleting := regexp.MustCompile(`daemonset=` + s.ns + `/agent .*deletes=[1-9]`)
				steeredDeletes := deleting.FindAllString(s.controller.Tail(math.MaxInt32), -1)
				assert.NotEmpty(s.t, steeredDeletes)
				s.change(func(ds *appsv1.DaemonSet) {
					stock(ds)
					delete(ds.Annotations, policy.Annotation)
				})
				s.waitForStatus(complete(40))
				s.eventually("the conditions are false", func() (bool, string) {
					conditions := s.get().Status.Conditions
					return !slices.ContainsFunc(conditions, func(c appsv1.DaemonSetCondition) bool { return c.Status == corev1.ConditionTrue }), fmt.Sprint(conditions)
				})
				s.waitForEvent("HandedBack")
				assert.Equal(s.t, 40, s.replacements())
				assert.Equal(s.t, steeredDeletes, deleting.FindAllString(s.controller.Tail(math.MaxInt32), -1), "steer deletes nothing after the hand-back")
				s.rollout("status")
			},
		},
	}
}

func steerNodeScenarios() []scenario {
	return []scenario{
		{
			name: "dead", description: "dead nodes do not stop the update, and follow when they are back", nodes: 20,
			run: func(s *fixture) {
				s.allowed = append(s.allowed, witness.Missing)
				s.createSteered("skipDownNodes: true", func(ds *appsv1.DaemonSet) {
					ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}} // as system daemons do
				})
				dead := []string{s.node(3), s.node(7), s.node(11), s.node(19)}
				s.killNodes(dead)
				s.change(image("v2"))
				s.waitForVersions("v1:4 v2:16")
				message := s.waitForPhase(steer.Complete)
				assert.Contains(s.t, message, "left out: "+strings.Join(slices.Sorted(slices.Values(dead)), ", ")+" (NodeDown).")
				for _, name := range dead {
					s.changeNode(name, func(node *corev1.Node) { delete(node.Labels, controlplane.Dead) })
				}
				s.waitForVersions("v2:20")
			},
		},
		{
			name: "tainted", description: "a pod stays on a node with a new taint, because it would get no replacement", nodes: 5,
			run: func(s *fixture) {
				s.allowed = append(s.allowed, witness.Misscheduled)
				s.createSteered("")
				s.changeNode(s.node(2), func(node *corev1.Node) {
					node.Spec.Taints = []corev1.Taint{{Key: "dedicated", Effect: corev1.TaintEffectNoSchedule}}
				})
				time.Sleep(time.Second) // the stock controller does not sync for this taint, so the status does not show it
				s.change(image("v2"))
				s.waitForVersions("v1:1 v2:4")
				s.waitUntilIdle()
				assert.Equal(s.t, "0=v2 1=v2 2=v1 3=v2 4=v2", s.images())
			},
		},
	}
}

// killNodes takes the kubelets away. The node lifecycle controller of Kubernetes needs about a minute to notice this, so the
// test sets the conditions itself.
func (s *fixture) killNodes(names []string) {
	s.t.Helper()
	for _, name := range names {
		s.changeNode(name, func(node *corev1.Node) { node.Labels[controlplane.Dead] = "true" })
	}
	time.Sleep(time.Second) // kwok can still send a heartbeat
	ready := readyPatch(corev1.ConditionUnknown, time.Now())
	for _, name := range names {
		_, err := s.client.CoreV1().Nodes().Patch(s.ctx, name, types.StrategicMergePatchType, ready, metav1.PatchOptions{}, "status")
		require.NoError(s.t, err)
	}
	for _, pod := range s.allPods() {
		if slices.Contains(names, pod.Spec.NodeName) {
			_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, pod.Name, types.StrategicMergePatchType, ready, metav1.PatchOptions{}, "status")
			require.NoError(s.t, err)
		}
	}
}
