package fit_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// thousandths returns the quantities in the precision of the API server.
func thousandths(l corev1.ResourceList) map[string]int64 {
	out := map[string]int64{}
	for name, q := range l {
		out[string(name)] = q.ScaledValue(resource.Milli)
	}
	return out
}

// referenceContainer returns the requests of a container, with its limits as default.
func referenceContainer(c corev1.Container) map[string]int64 {
	out := thousandths(c.Resources.Limits)
	maps.Copy(out, thousandths(c.Resources.Requests))
	return out
}

// referenceRequests returns the largest requests of all phases of a pod. The containers of a phase
// run at the same time.
func referenceRequests(spec *corev1.PodSpec) map[string]int64 {
	var phases [][]corev1.Container
	var sidecars []corev1.Container
	for _, c := range spec.InitContainers {
		phases = append(phases, append(slices.Clone(sidecars), c))
		if c.RestartPolicy != nil && *c.RestartPolicy == "Always" {
			sidecars = append(sidecars, c)
		}
	}
	phases = append(phases, append(slices.Clone(sidecars), spec.Containers...))
	total := map[string]int64{}
	for _, phase := range phases {
		sum := map[string]int64{}
		for _, c := range phase {
			for name, v := range referenceContainer(c) {
				sum[name] += v
			}
		}
		for name, v := range sum {
			total[name] = max(total[name], v)
		}
	}
	if spec.Resources != nil {
		for name, v := range thousandths(spec.Resources.Requests) {
			if name == "cpu" || name == "memory" {
				total[name] = v
			}
		}
	}
	for name, v := range thousandths(spec.Overhead) {
		total[name] += v
	}
	for name, v := range total {
		if name != "cpu" {
			total[name] = (v + 999) / 1000
		}
	}
	return total
}

type referencePort struct {
	protocol, address string
	number            int32
}

func referencePorts(spec *corev1.PodSpec) []referencePort {
	running := slices.Clone(spec.Containers)
	for _, c := range spec.InitContainers {
		if c.RestartPolicy != nil && *c.RestartPolicy == "Always" {
			running = append(running, c)
		}
	}
	var ports []referencePort
	for _, c := range running {
		for _, p := range c.Ports {
			number := p.HostPort
			if spec.HostNetwork && number == 0 {
				number = p.ContainerPort
			}
			if number > 0 {
				ports = append(ports, referencePort{protocol: orElse(string(p.Protocol), "TCP"), address: orElse(p.HostIP, "0.0.0.0"), number: number})
			}
		}
	}
	return ports
}

func orElse(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}

func referenceClash(a, b referencePort) bool {
	sameAddress := a.address == b.address || a.address == "0.0.0.0" || b.address == "0.0.0.0"
	return a.number == b.number && a.protocol == b.protocol && sameAddress
}

// reference is a second, slower implementation of Evaluate. It returns the results of the three
// methods of the decision, and the code and subject of each finding.
func reference(spec *corev1.PodSpec, n *corev1.Node, pods, own []*corev1.Pod) (answers []bool, codes []string) {
	run, schedule, continueRunning := true, true, true
	note := func(code placement.Code, what string) { codes = append(codes, string(code)+" "+what) }
	var others []*corev1.Pod
	for _, p := range pods {
		if !slices.Contains(own, p) && p.Status.Phase != corev1.PodFailed && p.Status.Phase != corev1.PodSucceeded {
			others = append(others, p)
		}
	}
	allocatable := thousandths(n.Status.Allocatable)
	if spec.PriorityClassName != "system-node-critical" {
		if int64(len(others)+1)*1000 > allocatable["pods"] {
			schedule = false
			note(placement.InsufficientResources, "pods")
		}
		used := map[string]int64{}
		for _, p := range others {
			for name, v := range referenceRequests(&p.Spec) {
				used[name] += v
			}
		}
		for name, v := range referenceRequests(spec) {
			has := allocatable[name]
			if name != "cpu" {
				has /= 1000
			}
			if v > 0 && used[name]+v > has {
				schedule = false
				if name == "example.com/gpu" && has == 0 {
					note(placement.FitUnknown, "")
				} else {
					note(placement.InsufficientResources, name)
				}
			}
		}
	}
	for _, mine := range referencePorts(spec) {
		for _, p := range others {
			if slices.ContainsFunc(referencePorts(&p.Spec), func(theirs referencePort) bool { return referenceClash(mine, theirs) }) {
				run, schedule, continueRunning = false, false, false
				note(placement.HostPortTaken, fmt.Sprintf("%s %s:%d", mine.protocol, mine.address, mine.number))
			}
		}
	}
	evaluated := placement.NewMatcher(spec, placement.Options{}).Evaluate(n) // package placement has its own reference
	for _, f := range evaluated.Findings {
		note(f.Code, "")
	}
	if evaluated.Decision != placement.Run {
		run, schedule = false, false
		continueRunning = continueRunning && evaluated.Decision == placement.Keep
	}
	bare := spec.DeepCopy()
	bare.Overhead = nil // it has no effect on the QoS class
	asked := referenceRequests(bare)
	tolerant := slices.ContainsFunc(spec.Tolerations, func(t corev1.Toleration) bool { return t.Key == "" && t.Effect != corev1.TaintEffectNoExecute })
	for _, c := range n.Status.Conditions {
		prevents := c.Type == corev1.NodeDiskPressure || c.Type == corev1.NodePIDPressure ||
			c.Type == corev1.NodeMemoryPressure && !tolerant && asked["cpu"] == 0 && asked["memory"] == 0
		if prevents && spec.PriorityClassName != "system-node-critical" && c.Status == corev1.ConditionTrue {
			schedule = false
			note(placement.Code("Node"+c.Type), "")
		}
	}
	slices.Sort(codes)
	return []bool{run, schedule, continueRunning}, slices.Compact(codes)
}

// generator generates templates, nodes and pods.
type generator struct{ *rand.Rand }

func oneOf[T any](w generator, from ...T) T { return from[w.IntN(len(from))] }

func (w generator) list() corev1.ResourceList {
	l := corev1.ResourceList{}
	for _, name := range []string{"cpu", "memory", "example.com/gpu"} {
		if w.IntN(4) == 0 {
			l[corev1.ResourceName(name)] = *quantity(oneOf(w, "1", "2", "500m", "3", "1001m"))
		}
	}
	return l
}

func (w generator) spec() *corev1.PodSpec {
	s := &corev1.PodSpec{HostNetwork: w.IntN(5) == 0, PriorityClassName: oneOf(w, "", "", "", "", "system-node-critical")}
	for range 1 + w.IntN(2) {
		s.Containers = append(s.Containers, w.container())
	}
	for range w.IntN(3) {
		c := w.container()
		if w.IntN(2) == 0 {
			c.RestartPolicy = ptr.To(corev1.ContainerRestartPolicyAlways)
		}
		s.InitContainers = append(s.InitContainers, c)
	}
	if w.IntN(5) == 0 {
		s.Overhead = w.list()
	}
	if w.IntN(5) == 0 {
		s.Resources = &corev1.ResourceRequirements{Requests: w.list()}
	}
	if w.IntN(4) == 0 {
		s.NodeSelector = set{"zone": oneOf(w, "a", "b")}
	}
	return s
}

func (w generator) container() corev1.Container {
	c := corev1.Container{Resources: corev1.ResourceRequirements{Requests: w.list()}}
	if w.IntN(4) == 0 {
		c.Resources.Limits = w.list()
	}
	if w.IntN(3) == 0 {
		c.Ports = []corev1.ContainerPort{{
			HostPort: int32(w.IntN(3)), ContainerPort: int32(1 + w.IntN(2)),
			HostIP: oneOf(w, "", "0.0.0.0", "10.0.0.1", "10.0.0.2"), Protocol: oneOf(w, "", corev1.ProtocolTCP, corev1.ProtocolUDP),
		}}
	}
	return c
}

func (w generator) node() *corev1.Node {
	n := node("n", set{"zone": oneOf(w, "a", "b")})
	n.Status.Allocatable = list("cpu", oneOf(w, "4", "9", "20"), "memory", oneOf(w, "8", "20"), "example.com/gpu", oneOf(w, "0", "6"), "pods", oneOf(w, "3", "9"))
	if w.IntN(4) == 0 {
		n.Spec.Taints = []corev1.Taint{taint(oneOf(w, "db:NoSchedule", "db:NoExecute", "db:PreferNoSchedule"))}
	}
	for _, kind := range []corev1.NodeConditionType{corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure} {
		if w.IntN(4) == 0 {
			n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: kind, Status: oneOf(w, corev1.ConditionTrue, corev1.ConditionFalse, corev1.ConditionUnknown)})
		}
	}
	return n
}

// TestEvaluateAgainstReference also checks that every decision and every code occurs.
func TestEvaluateAgainstReference(t *testing.T) {
	gen.SkipInSmallRun(t)
	w := generator{rand.New(rand.NewPCG(7, 11))}
	occurred := map[string]int{}
	runs := gen.Seeds(5_000, 10_000)
	for range runs {
		spec, n := w.spec(), w.node()
		var pods, own []*corev1.Pod
		for i := range w.IntN(5) {
			p := podOf(fmt.Sprint("p", i), w.spec())
			p.Status.Phase = oneOf(w, "", corev1.PodRunning, corev1.PodRunning, corev1.PodRunning, corev1.PodFailed, corev1.PodSucceeded)
			pods = append(pods, p)
			if w.IntN(6) == 0 {
				own = append(own, p)
			}
		}
		answers, codes := reference(spec, n, pods, own)
		got := fit.NewMatcher(spec, fit.Options{Placement: placement.Options{OmitTolerations: []string{corev1.TaintNodeMemoryPressure}}}).Evaluate(n, fit.NewOccupancy(pods...), own...)
		var found []string
		for _, f := range got.Findings {
			what := ""
			if f.Contention != nil {
				what = f.Contention.Subject
			}
			found = append(found, string(f.Code)+" "+what)
			occurred[string(f.Code)]++
		}
		slices.Sort(found)
		require.Equal(t, codes, slices.Compact(found), "%+v\n%+v", spec, n)
		require.Equal(t, answers, []bool{got.Decision.ShouldRun(), got.Decision.ShouldSchedule(), got.Decision.ShouldContinueRunning()}, "%v", found)
		occurred[got.Decision.String()]++
	}
	for _, what := range []string{
		"Run", "Suspend", "Keep", "Exclude", "InsufficientResources", "HostPortTaken", "NodeMemoryPressure", "NodeDiskPressure", "NodePIDPressure",
		"NodeSelectorMismatch", "UntoleratedNoScheduleTaint", "UntoleratedNoExecuteTaint", "FitUnknown",
	} {
		assert.Greater(t, occurred[what], 50, "%s is too rare", what)
	}
	t.Log(occurred)
}
