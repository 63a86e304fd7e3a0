package upstream_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/daemonplan/daemonplan/placement"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/examples/upstream"
)

// fitCase contains a template and its pod, and a node with its other pods.
type fitCase struct {
	template corev1.PodSpec
	pod      *corev1.Pod
	node     *corev1.Node
	others   []*corev1.Pod
	volumes  upstream.Claims

	critical, notAdmitted, beyond, negativeOther, overheadInTotals bool // see knownDifferences
}

// generator creates random cases.
type generator struct{ *rand.Rand }

// amountOf returns a quantity in canonical form, as an API server does. The stock code modifies other quantities, and then
// adds an overhead twice.
func amountOf(text string) resource.Quantity {
	q := resource.MustParse(text)
	return resource.MustParse(q.String())
}

func (g generator) oneIn(n int) bool { return g.IntN(n) == 0 }

func choose[T any](g generator, from ...T) T { return from[g.IntN(len(from))] }

func newFitCase(random *rand.Rand) *fitCase {
	g := generator{random}
	c := &fitCase{node: g.node(), template: g.spec()}
	for i := range g.IntN(6) {
		c.others = append(c.others, g.other(i))
	}
	g.claim(c)
	g.addKnownDifference(c)
	c.template.Tolerations = g.tolerations()
	c.pod = &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "agent-x", UID: "agent-x"}, Spec: *c.template.DeepCopy()}
	c.pod.Spec.Tolerations = placement.Tolerations(&c.template, placement.Options{})
	return c
}

// addKnownDifference sometimes adds a value for which a difference is known.
func (g generator) addKnownDifference(c *fitCase) {
	first := &c.template.Containers[0].Resources
	if first.Requests == nil {
		first.Requests = corev1.ResourceList{}
	}
	switch g.IntN(200) {
	case 0:
		c.critical = true
		c.template.PriorityClassName = choose(g, "system-node-critical", "system-cluster-critical")
	case 1:
		c.notAdmitted = true
		first.Requests[choose[corev1.ResourceName](g, "gpu", "requests.example.com/x", "storage", "pods")] = amountOf("1")
	case 2:
		c.notAdmitted = true
		first.Requests["example.com/tpu"] = amountOf("-1")
	case 3:
		c.beyond = true
		c.node.Status.Allocatable[corev1.ResourceMemory] = amountOf(choose(g, "1e19", "1e30", "20E"))
	case 4, 5, 6, 7, 8, 9:
		if len(c.others) > 0 {
			c.negativeOther = true
			c.others[0].Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: amountOf("-8")}
		}
	case 10, 11, 12, 13, 14, 15:
		if len(c.others) > 0 {
			total, other := corev1.ResourceList{corev1.ResourceCPU: amountOf("8")}, c.others[0]
			c.overheadInTotals, other.Spec.Overhead = true, corev1.ResourceList{corev1.ResourceCPU: amountOf("1")}
			other.Status.AllocatedResources, other.Status.Resources = total, &corev1.ResourceRequirements{Requests: total.DeepCopy()}
		}
	}
}

func (g generator) node() *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "n", Labels: map[string]string{}}}
	n.Status.Allocatable = corev1.ResourceList{
		corev1.ResourceCPU:              amountOf(choose(g, "2", "4", "8", "3999m", "16000m")),
		corev1.ResourceMemory:           amountOf(choose(g, "1Gi", "4Gi", "8G", "16Gi", "2000000001")),
		corev1.ResourceEphemeralStorage: amountOf(choose(g, "10Gi", "5G", "20Gi")),
		corev1.ResourcePods:             amountOf(choose(g, "110", "10", "5", "3")),
		"hugepages-2Mi":                 amountOf(choose(g, "0", "64Mi", "256Mi")),
		"example.com/gpu":               amountOf(choose(g, "0", "1", "4", "8")),
	}
	if g.oneIn(10) {
		delete(n.Status.Allocatable, choose[corev1.ResourceName](g, "cpu", "memory", "pods", "hugepages-2Mi", "example.com/gpu"))
	}
	if g.oneIn(50) {
		n.Status.Allocatable[choose[corev1.ResourceName](g, "cpu", "memory", "example.com/gpu")] = amountOf("-1")
	}
	if g.oneIn(20) {
		n.Status.Capacity, n.Status.Allocatable = n.Status.Allocatable, nil
		n.Status.Allocatable = map[bool]corev1.ResourceList{true: nil, false: n.Status.Capacity}[g.oneIn(2)]
		if n.Status.Allocatable == nil {
			n.Status.Allocatable = n.Status.Capacity.DeepCopy()
			delete(n.Status.Capacity, "pods")
		}
	}
	for _, key := range []string{"zone", "disk", corev1.LabelTopologyZone, corev1.LabelFailureDomainBetaZone, corev1.LabelTopologyRegion} {
		if g.oneIn(3) {
			n.Labels[key] = choose(g, "a", "b", "7")
		}
	}
	for range g.IntN(3) {
		n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{
			Key:    choose(g, "dedicated", "spot", corev1.TaintNodeUnschedulable, corev1.TaintNodeNotReady),
			Value:  choose(g, "", "x"),
			Effect: choose(g, corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute, corev1.TaintEffectPreferNoSchedule),
		})
	}
	return n
}

func (g generator) tolerations() []corev1.Toleration {
	var list []corev1.Toleration
	for range g.IntN(4) {
		list = append(list, corev1.Toleration{
			Key:      choose(g, "dedicated", "spot", ""),
			Operator: choose(g, corev1.TolerationOpExists, corev1.TolerationOpEqual, ""),
			Value:    choose(g, "", "x"),
			Effect:   choose(g, corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute, ""),
		})
	}
	return list
}

// resources returns quantities with different notations and precisions, so that the test includes rounding.
func (g generator) resources() corev1.ResourceList {
	l := corev1.ResourceList{}
	if g.oneIn(2) {
		l[corev1.ResourceCPU] = amountOf(choose(g, "0", "100m", "250m", "1", "1500m", "1500u", "333333n", "0.1"))
	}
	if g.oneIn(2) {
		l[corev1.ResourceMemory] = amountOf(choose(g, "0", "64Mi", "1Gi", "100M", "100m", "1.5Gi", "1000001"))
	}
	if g.oneIn(4) {
		l[corev1.ResourceEphemeralStorage] = amountOf(choose(g, "1Gi", "4Gi", "2G", "1500m"))
	}
	if g.oneIn(6) {
		l["example.com/gpu"] = amountOf(choose(g, "0", "1", "2"))
	}
	return l
}

func (g generator) container(name string) corev1.Container {
	c := corev1.Container{Name: name}
	if !g.oneIn(4) {
		c.Resources.Requests = g.resources()
	}
	if g.oneIn(4) {
		c.Resources.Limits = g.resources()
	}
	if g.oneIn(8) { // requests and limits of huge pages must be equal
		pages := amountOf(choose(g, "2Mi", "64Mi", "128Mi"))
		if c.Resources.Limits == nil {
			c.Resources.Limits = corev1.ResourceList{}
		}
		c.Resources.Limits["hugepages-2Mi"] = pages
		if c.Resources.Requests != nil {
			c.Resources.Requests["hugepages-2Mi"] = pages
		}
	}
	for range g.IntN(3) {
		c.Ports = append(c.Ports, corev1.ContainerPort{
			ContainerPort: int32(choose(g, 80, 8080, 8081, 9100)),
			HostPort:      int32(choose(g, 0, 0, 0, 8080, 8081)),
			HostIP:        choose(g, "", "0.0.0.0", "10.0.0.1", "10.0.0.2", "::"),
			Protocol:      choose(g, "", corev1.ProtocolTCP, corev1.ProtocolUDP),
		})
	}
	return c
}

func (g generator) spec() corev1.PodSpec {
	var s corev1.PodSpec
	for i := range 1 + g.IntN(2) {
		s.Containers = append(s.Containers, g.container(fmt.Sprintf("c%d", i)))
	}
	for i := range g.IntN(3) {
		c := g.container(fmt.Sprintf("i%d", i))
		if g.oneIn(2) {
			c.RestartPolicy = new(choose(g, corev1.ContainerRestartPolicyAlways, corev1.ContainerRestartPolicyAlways, "Never"))
		}
		s.InitContainers = append(s.InitContainers, c)
	}
	if g.oneIn(5) {
		s.Overhead = g.resources()
	}
	if g.oneIn(5) {
		s.Resources = g.podLevel()
	}
	s.HostNetwork = g.oneIn(6)
	if s.HostNetwork { // then the API server requires equal ports
		fixHostPorts(s.Containers)
		fixHostPorts(s.InitContainers)
	}
	for i := range g.IntN(2) {
		s.Volumes = append(s.Volumes, corev1.Volume{Name: fmt.Sprintf("v%d", i), VolumeSource: g.disk()})
	}
	if g.oneIn(4) {
		s.NodeSelector = map[string]string{choose(g, "zone", "disk"): choose(g, "a", "b")}
	}
	if g.oneIn(4) {
		s.Affinity = g.affinity()
	}
	return s
}

func fixHostPorts(containers []corev1.Container) {
	for i := range containers {
		for j := range containers[i].Ports {
			if p := &containers[i].Ports[j]; p.HostPort != 0 {
				p.ContainerPort = p.HostPort
			}
		}
	}
}

func (g generator) podLevel() *corev1.ResourceRequirements {
	var r corev1.ResourceRequirements
	if g.oneIn(2) {
		r.Requests = g.resources()
	}
	if g.oneIn(2) {
		r.Limits = g.resources()
	}
	if g.oneIn(4) {
		pages := amountOf("64Mi")
		r.Limits = corev1.ResourceList{"hugepages-2Mi": pages}
		r.Requests = choose(g, corev1.ResourceList(nil), corev1.ResourceList{"hugepages-2Mi": pages})
	}
	return &r
}

func (g generator) disk() corev1.VolumeSource {
	ro := g.oneIn(2)
	switch g.IntN(5) {
	case 0:
		return corev1.VolumeSource{GCEPersistentDisk: &corev1.GCEPersistentDiskVolumeSource{PDName: choose(g, "p", "q"), ReadOnly: ro}}
	case 1:
		return corev1.VolumeSource{AWSElasticBlockStore: &corev1.AWSElasticBlockStoreVolumeSource{VolumeID: choose(g, "p", "q"), ReadOnly: ro}}
	case 2:
		return corev1.VolumeSource{ISCSI: &corev1.ISCSIVolumeSource{IQN: choose(g, "p", "q"), ReadOnly: ro}}
	case 3:
		return corev1.VolumeSource{RBD: &corev1.RBDVolumeSource{
			CephMonitors: [][]string{{"m1"}, {"m2", "m1"}, {"m3"}}[g.IntN(3)],
			RBDPool:      choose(g, "", "rbd", "fast"), RBDImage: "i", ReadOnly: ro,
		}}
	}
	return corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}
}

func (g generator) affinity() *corev1.Affinity {
	required := &corev1.NodeSelector{}
	for range g.IntN(3) {
		var term corev1.NodeSelectorTerm
		for range g.IntN(3) {
			operator := choose(g, corev1.NodeSelectorOpIn, corev1.NodeSelectorOpNotIn, corev1.NodeSelectorOpExists, corev1.NodeSelectorOpDoesNotExist, corev1.NodeSelectorOpGt)
			r := corev1.NodeSelectorRequirement{Key: choose(g, "zone", "disk"), Operator: operator}
			switch operator {
			case corev1.NodeSelectorOpIn, corev1.NodeSelectorOpNotIn:
				r.Values = []string{choose(g, "a", "b")}
			case corev1.NodeSelectorOpGt:
				r.Values = []string{choose(g, "5", "9", "x")}
			case corev1.NodeSelectorOpExists, corev1.NodeSelectorOpDoesNotExist, corev1.NodeSelectorOpLt:
			}
			term.MatchExpressions = append(term.MatchExpressions, r)
		}
		required.NodeSelectorTerms = append(required.NodeSelectorTerms, term)
	}
	return &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: required}}
}

// other returns a pod on the node. Some pods are finished, and some are being resized.
func (g generator) other(i int) *corev1.Pod {
	name := fmt.Sprintf("other-%d", i)
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, UID: types.UID(name)}, Spec: g.spec()}
	p.Status.Phase = choose(g, corev1.PodRunning, corev1.PodRunning, corev1.PodRunning, corev1.PodPending, corev1.PodSucceeded, corev1.PodFailed)
	if g.oneIn(2) {
		p.Status.ContainerStatuses = g.statuses(p.Spec.Containers)
		p.Status.InitContainerStatuses = g.statuses(p.Spec.InitContainers)
	}
	if g.oneIn(6) && p.Spec.Overhead == nil { // see addKnownDifference
		p.Status.AllocatedResources = g.resources()
		p.Status.Resources = &corev1.ResourceRequirements{Requests: g.resources()}
	}
	if g.oneIn(5) {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodResizePending, Reason: choose(g, corev1.PodReasonInfeasible, corev1.PodReasonDeferred)}}
	}
	return p
}

func (g generator) statuses(containers []corev1.Container) []corev1.ContainerStatus {
	var list []corev1.ContainerStatus
	for i := range containers {
		s := corev1.ContainerStatus{Name: containers[i].Name}
		if g.oneIn(2) {
			s.AllocatedResources = g.resources()
		}
		if g.oneIn(2) {
			s.Resources = &corev1.ResourceRequirements{Requests: g.resources()}
		}
		list = append(list, s)
	}
	return list
}

// claim sometimes adds a claim with a volume to the template. The volume can be in a zone.
func (g generator) claim(c *fitCase) {
	if !g.oneIn(4) {
		return
	}
	c.template.Volumes = append(c.template.Volumes, corev1.Volume{Name: "data", VolumeSource: corev1.VolumeSource{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"},
	}})
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pv", Labels: map[string]string{}}}
	pv.Spec.ClaimRef = &corev1.ObjectReference{Namespace: "ns", Name: "data"}
	for _, key := range []string{corev1.LabelTopologyZone, corev1.LabelFailureDomainBetaZone, corev1.LabelTopologyRegion} {
		if g.oneIn(3) {
			pv.Labels[key] = choose(g, "a", "b", "a__b", "b__ 7", "a__", "")
		}
	}
	mode := choose(g, corev1.ReadWriteOncePod, corev1.ReadWriteMany, corev1.ReadWriteOnce)
	pv.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{mode}
	if len(c.others) > 0 && g.oneIn(3) {
		used := &c.others[0].Spec
		used.Volumes = append(used.Volumes, c.template.Volumes[len(c.template.Volumes)-1])
	}
	pvc := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "data"}, Spec: corev1.PersistentVolumeClaimSpec{VolumeName: "pv", AccessModes: pv.Spec.AccessModes}}
	c.volumes = upstream.Claims{Volumes: []*corev1.PersistentVolume{pv}, Claims: []*corev1.PersistentVolumeClaim{pvc}}
}

func firstWord(line string) string {
	word, _, _ := strings.Cut(line, " ")
	return word
}

func asJSON(what any) string {
	data, err := json.Marshal(what)
	if err != nil {
		return err.Error()
	}
	return string(data)
}
