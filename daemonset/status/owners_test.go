package status_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/ptr"
)

// answer is a cluster, with a pattern that the text of its report must match, and one that it must not.
type answer struct {
	name        string
	groups      []group
	want, never string
}

// checkAnswers also keeps the texts in a golden file, so that a reviewer can read the advice.
func checkAnswers(t *testing.T, file string, answers []answer) {
	t.Helper()
	var golden strings.Builder
	for _, tt := range answers {
		r, err := status.FromSnapshot(cluster(t, tt.groups...), status.Options{})
		require.NoError(t, err, tt.name)
		text := status.DescribeCauses(r, 10)
		assert.Regexp(t, tt.want, text, tt.name)
		assert.NotRegexp(t, tt.never, text, tt.name)
		golden.WriteString("# " + tt.name + "\n" + text)
	}
	plantest.GoldenText(t, "testdata/diagnosis/"+file, golden.String())
}

// eventOnPod adds an event about the pod of the node.
func eventOnPod(text string) step {
	return func(o *daemonset.Objects) {
		warning(corev1.ObjectReference{Kind: "Pod", Name: o.Pods[0].Name}, text, minute, minute)(o)
	}
}

func deleting(o *daemonset.Objects) { o.Nodes[0].DeletionTimestamp = ptr.To(ago(5 * minute)) }

func TestKindOfNode(t *testing.T) {
	down, stuck := nodeHas(corev1.NodeReady, "False", time.Hour, ""), waits("ContainerCreating")
	const removed, repair, exclude = "is being removed, so it needs no repair", "Repair the node", "Exclude them"
	virtual := tainted("virtual-kubelet.io/provider=x:NoSchedule")
	checkAnswers(t, "nodes.txt", []answer{
		{"deleted node", []group{nodes(1, stuck, down, deleting)}, `NodeDown \(NodeLeaving\)(?s).*deletion time.*` + removed, repair},
		{"node of the cluster autoscaler", []group{nodes(1, stuck, down, tainted("ToBeDeletedByClusterAutoscaler=1:NoSchedule"))}, removed, repair},
		{"ready node of Karpenter", []group{nodes(1, refusedFor("Insufficient cpu"), tainted("karpenter.sh/disrupted:NoSchedule")), nodes(2)}, removed, "priority"},
		{"only a candidate", []group{nodes(1, stuck, down, tainted("karpenter.sh/disrupted:PreferNoSchedule"))}, repair + ".*only if its machine is gone", removed},
		{"cordoned node", []group{nodes(1, stuck, down, tainted("node.kubernetes.io/unschedulable:NoSchedule"))}, "The node is cordoned.*only if its machine is gone", removed + "|unless"},
		{"bad image on a deleted node", []group{nodes(1, waits("ImagePullBackOff"), deleting)}, "Check the image name", removed},

		{"virtual node updates first", []group{nodes(1, pending, virtual), nodes(2, oldRevision)}, `virtual-kubelet.io/provider=x(?s).*` + exclude, "Read the events"},
		{"only a label shows it", []group{nodes(1, pending, label("type", "virtual-kubelet"))}, "the label type=virtual-kubelet", "Read the events"},
		{"Fargate", []group{nodes(1, refusedFor("Too many pods"), label("eks.amazonaws.com/compute-type", "fargate"))}, exclude, "priority"},
		{"another virtual node runs the daemon", []group{nodes(1, pending, virtual), nodes(1, virtual, oldRevision)}, "Read the events", exclude},
		{"crash on a virtual node", []group{nodes(1, waits("CrashLoopBackOff"), virtual), nodes(2, oldRevision)}, "logs --previous", exclude},
		{"reserved node updates first", []group{nodes(1, pending, tainted("dedicated=db:NoSchedule")), nodes(2, oldRevision)}, "Read the events", exclude},
	})
}

func onDelete(change func(*metav1.ObjectMeta)) step {
	return func(o *daemonset.Objects) {
		oldRevision(o)
		o.DaemonSet.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{Type: appsv1.OnDeleteDaemonSetStrategyType}
		o.DaemonSet.Status.ObservedGeneration = o.DaemonSet.Generation
		change(&o.DaemonSet.ObjectMeta)
	}
}

func TestWhoDeletes(t *testing.T) {
	owners := func(refs ...metav1.OwnerReference) []group {
		return []group{nodes(2, onDelete(func(m *metav1.ObjectMeta) { m.OwnerReferences = refs }))}
	}
	managedBy := func(name string) []group {
		return []group{nodes(2, onDelete(func(m *metav1.ObjectMeta) { m.Labels = map[string]string{"app.kubernetes.io/managed-by": name} }))}
	}
	inventory, driver := metav1.OwnerReference{APIVersion: "example.com/v1", Kind: "Bundle", Name: "all"}, metav1.OwnerReference{Kind: "Driver", Name: "gpus", Controller: ptr.To(true)}
	checkAnswers(t, "on-delete.txt", []answer{
		{"controller", owners(inventory, driver), "(?s)^WaitingForDelete.*Driver gpus owns this DaemonSet", "must delete"},
		{"other owner", owners(inventory), "Bundle all owns this DaemonSet", "must delete"},
		{"anchor for garbage collection", owners(metav1.OwnerReference{APIVersion: "v1", Kind: "ConfigMap"}), "must delete", "operator"},
		{"only a label", managedBy("gpu-operator"), "gpu-operator owns this DaemonSet", "must delete"},
		{"only a field manager", []group{nodes(2, onDelete(func(m *metav1.ObjectMeta) { m.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "gpu-operator"}} }))}, "gpu-operator owns", "must delete"},
		{"Helm", managedBy("Helm"), "a user must delete .* one at a time", "operator"},
	})
}

// stored sets the status of a DaemonSet that is four days old.
func stored(observed int64, desired int32) step {
	return func(o *daemonset.Objects) {
		o.DaemonSet.CreationTimestamp = ago(96 * time.Hour)
		o.DaemonSet.Status = appsv1.DaemonSetStatus{ObservedGeneration: observed, DesiredNumberScheduled: desired, CurrentNumberScheduled: desired}
	}
}

func TestIdleController(t *testing.T) {
	// report changes the template before the revision is made, and lets one node with a pod precede the others.
	report := func(spec func(*corev1.PodSpec), steps ...step) status.Report {
		ds := plantest.DaemonSet("demo/agent")
		ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		spec(&ds.Spec.Template.Spec)
		labels := []plantest.NodeOption{plantest.Label(corev1.LabelOSStable, "linux"), plantest.Label("agent", "on")}
		s := plantest.Snapshot(ds, ds, plantest.Node("a", labels...), plantest.Node("b", labels...), plantest.Pod(ds, "b"))
		s.Objects.Nodes[0].CreationTimestamp, s.Objects.Nodes[1].CreationTimestamp = ago(30*minute), ago(90*time.Hour)
		for _, change := range append([]step{stored(1, 1)}, steps...) {
			change(&s.Objects)
		}
		r, err := status.FromSnapshot(s, status.Options{})
		require.NoError(t, err)
		return r
	}
	same := func(*corev1.PodSpec) {}
	selects := func(key, value string) func(*corev1.PodSpec) {
		return func(s *corev1.PodSpec) { s.NodeSelector = map[string]string{key: value} }
	}
	const idle, works = "Stalled ControllerIdle on node a", "Progressing"
	var golden strings.Builder
	for _, tt := range []struct {
		name string
		got  status.Report
		want string
	}{
		{"uncounted node", report(same), idle},
		{"only the system is selected", report(selects(corev1.LabelOSStable, "linux")), idle},
		{"never observed", report(selects("agent", "on"), stored(0, 0)), idle},
		{"the change can be new", report(same, func(o *daemonset.Objects) { o.DaemonSet.Generation = 2 }), works},
		{"new DaemonSet", report(same, stored(0, 0), func(o *daemonset.Objects) { o.DaemonSet.CreationTimestamp = ago(minute) }), works},
		{"the dump is old", report(same, func(o *daemonset.Objects) {
			for _, node := range o.Nodes {
				node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: "True", LastHeartbeatTime: ago(29 * minute)}}
			}
		}), works},
		{"new node", report(same, newNode), works},
		{"the label can be new", report(selects("agent", "on")), works},
		{"a taint can have just gone", report(func(s *corev1.PodSpec) { s.Tolerations[0].Effect = corev1.TaintEffectNoExecute }), works},
		{"the controller has just created a pod", report(same, young), works},
		{"the controller has just deleted a pod", report(same, warning(corev1.ObjectReference{Kind: "DaemonSet", Name: "agent"}, "SuccessfulDelete", 0, 0)), works},
		{"a refusal says more", report(same, func(o *daemonset.Objects) {
			warning(corev1.ObjectReference{Kind: "DaemonSet", Name: "agent"}, "FailedCreate: exceeded quota", time.Hour, 0)(o)
		}), "Stalled CreateRefused (ResourceQuota) on node a"},
	} {
		assert.Equal(t, tt.want, strings.TrimSpace(string(tt.got.Phase)+" "+tt.got.MainCause), tt.name)
		if tt.want == idle {
			golden.WriteString("# " + tt.name + "\n" + status.DescribeCauses(tt.got, 10))
		}
	}
	plantest.GoldenText(t, "testdata/diagnosis/idle.txt", golden.String())
}

func TestSharedClaim(t *testing.T) {
	next := func(source corev1.VolumeSource, working int, steps ...step) string {
		ds := plantest.DaemonSet("demo/agent")
		ds.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: source}}
		s := plantest.Snapshot(ds, ds, plantest.Node("a"), plantest.Pod(ds, "a"))
		for i := range working {
			name := fmt.Sprint("n", i)
			s.Objects.Nodes, s.Objects.Pods = append(s.Objects.Nodes, plantest.Node(name)), append(s.Objects.Pods, plantest.Pod(ds, name))
		}
		for _, change := range steps {
			change(&s.Objects)
		}
		r, err := status.FromSnapshot(s, status.Options{})
		require.NoError(t, err)
		return r.Problems[0].Next
	}
	claim := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "state"}}
	stuck := func(o *daemonset.Objects) { waits("ContainerCreating")(o); o.Pods[0].Status.Phase = corev1.PodPending }
	attached := eventOnPod("FailedAttachVolume: Multi-Attach error for volume")
	const shared = "All pods share the claim state."
	assert.Contains(t, next(claim, 1, stuck, attached), shared)
	assert.NotContains(t, next(claim, 0, stuck, attached), shared, "there is only one pod")
	assert.Contains(t, next(claim, 1, stuck), shared, "the event has expired")
	assert.Contains(t, next(claim, 1, stuck, eventOnPod("FailedMount: Unable to attach or mount volumes: timed out")), shared)
	assert.Contains(t, next(claim, 1, unschedulable("1 node(s) had volume node affinity conflict")), shared)
	assert.Contains(t, next(claim, 1, unschedulable("node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode")), shared)
	assert.NotContains(t, next(claim, 2, stuck, attached), shared, "two nodes use the claim")
	assert.NotContains(t, next(claim, 1, stuck, eventOnPod("FailedCreatePodSandBox: address already in use")), shared)
	assert.NotContains(t, next(claim, 0, stuck), shared, "nothing points at the claim")
	assert.NotContains(t, next(claim, 1, stuck, eventOnPod("FailedMount: MountVolume.SetUp failed: access denied")), shared)
	assert.NotContains(t, next(corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{}}, 1, stuck, attached), "share")
}

func TestEqualFaults(t *testing.T) {
	says := func(format string) step {
		return func(o *daemonset.Objects) {
			waits("ImagePullBackOff")(o)
			node := o.Nodes[0].Name
			for _, c := range o.Pods[0].Status.ContainerStatuses {
				if c.State.Waiting != nil {
					c.State.Waiting.Message = strings.NewReplacer("NODE", node, "POD", o.Pods[0].Name, "N", node[3:]).Replace(format)
				}
			}
		}
	}
	checkAnswers(t, "groups.txt", []answer{
		{
			"one fault",
			[]group{nodes(30, says("NODE denies POD: tcp 10.0.0.N:443 [fd00::N]:80 kube-api-access-xN")), nodes(1, outOfMemory)},
			`on 30 nodes \(n0000, .* and 25 more\) for 60m(?s).*OOMKilled`, "(?s)denies.*denies",
		},
		{"two errors", []group{nodes(2, says("status 401")), nodes(1, says("status 404"))}, `(?s)on 2 nodes \(.*401.*on node n0002.*404`, `3 nodes \(`},
		{"many variants", []group{nodes(12, says("error N")), nodes(1, outOfMemory)}, "(?s)OOMKilled.*and 3 more problems", `nodes \(`},
	})
	r, err := status.FromSnapshot(cluster(t, nodes(30, says("denied"))), status.Options{})
	require.NoError(t, err)
	assert.Contains(t, status.DescribeCauses(r, -1), "n0029)", "a negative limit lists all nodes")
}

// Only a DaemonSet of the group apps has kube-controller-manager as its controller.
func TestIdleControllerOfOwner(t *testing.T) {
	for group, want := range map[string]bool{"apps": true, "example.com": false} {
		s := plantest.Snapshot(plantest.DaemonSet("demo/agent"), plantest.Node("a"))
		stored(0, 0)(&s.Objects)
		owner := schema.GroupVersionKind{Group: group, Version: "v1", Kind: "DaemonSet"}
		r, err := status.FromSnapshot(s, status.Options{Plan: daemonset.Options{Owner: owner}})
		require.NoError(t, err)
		require.Equal(t, want, r.Phase == status.Stalled, "%s: %s", group, r.Message)
	}
}
