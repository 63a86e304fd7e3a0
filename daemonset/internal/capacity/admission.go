package capacity

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// limitRanger is an annotation such as "LimitRanger plugin set: cpu, memory request for container a; cpu limit for container a".
const limitRanger = "kubernetes.io/limit-ranger"

// admission contains the priority classes, and the newest pods that show what admission adds.
type admission struct {
	ds             *appsv1.DaemonSet
	classes        classes
	priorities     map[string]*corev1.Pod // by priority class
	runtimes       map[string]*corev1.Pod // by runtime class
	limited        *corev1.Pod            // has the defaults of a LimitRange
	own            *corev1.Pod
	defaultClass   string
	injected, init []corev1.Container // containers of own that its template lacks
	raises         []Raise            // of own, beyond what admit predicts
}

func (a *admission) learn(pod *corev1.Pod) {
	if class := pod.Spec.PriorityClassName; class != "" && pod.Spec.Priority != nil {
		a.priorities[class] = newer(a.priorities[class], pod)
	}
	if class := pod.Spec.RuntimeClassName; class != nil {
		a.runtimes[*class] = newer(a.runtimes[*class], pod)
	}
	if pod.Namespace == a.ds.Namespace && strings.Contains(pod.Annotations[limitRanger], " request for ") {
		a.limited = newer(a.limited, pod)
	}
}

// compareOwn compares the newest pod of the DaemonSet with the template of its revision.
func (a *admission) compareOwn(revisions []*appsv1.ControllerRevision) {
	const hash = appsv1.ControllerRevisionHashLabelKey
	at := slices.IndexFunc(revisions, func(r *appsv1.ControllerRevision) bool {
		return r != nil && a.own != nil && metav1.IsControlledBy(r, a.ds) && r.Labels[hash] == a.own.Labels[hash]
	})
	var patch appsv1.DaemonSet
	template := &patch.Spec.Template.Spec
	if at < 0 || plain.CheckQuantities(revisions[at].Data.Raw, &patch) != nil || json.Unmarshal(revisions[at].Data.Raw, &patch) != nil ||
		len(template.Containers) == 0 {
		return
	}
	if template.PriorityClassName == "" {
		a.defaultClass = a.own.Spec.PriorityClassName
	}
	inTemplate := func(c corev1.Container) bool {
		return slices.ContainsFunc(slices.Concat(template.Containers, template.InitContainers), func(t corev1.Container) bool { return t.Name == c.Name })
	}
	a.injected = slices.DeleteFunc(slices.Clone(a.own.Spec.Containers), inTemplate)
	a.init = slices.DeleteFunc(slices.Clone(a.own.Spec.InitContainers), inTemplate)
	a.raises = Raises(fit.Requests(a.admit(template)), &a.own.Spec)
}

// Raise is a resource of which a pod requests more than its template.
type Raise struct {
	Resource      corev1.ResourceName
	Template, Pod resource.Quantity
}

// Raises returns what admission has added to the requests of a template, sorted by resource.
func Raises(template corev1.ResourceList, pod *corev1.PodSpec) []Raise {
	var raises []Raise
	after := fit.Requests(pod)
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if r := (Raise{name, template[name], after[name]}); r.Pod.Cmp(r.Template) > 0 {
			raises = append(raises, r)
		}
	}
	return raises
}

// String continues a sentence about the pod.
func (r Raise) String() string {
	return plain.Clip("requests " + r.Pod.String() + " of " + string(r.Resource) + ", but its template requests " + r.Template.String())
}

// admit returns a copy of a template with what admission adds.
func (a *admission) admit(template *corev1.PodSpec) *corev1.PodSpec {
	spec := *template
	a.admitClass(&spec)
	if class := spec.RuntimeClassName; class != nil && spec.Overhead == nil && a.runtimes[*class] != nil {
		spec.Overhead = a.runtimes[*class].Spec.Overhead
	}
	defaults := defaultRequests(a.own)
	maps.Copy(defaults, defaultRequests(a.limited))
	spec.Containers = admitContainers(spec.Containers, a.injected, defaults)
	spec.InitContainers = admitContainers(spec.InitContainers, a.init, defaults)
	return &spec
}

func admitContainers(containers, injected []corev1.Container, defaults corev1.ResourceList) []corev1.Container {
	containers = slices.Clone(containers)
	for i := range containers {
		requests := maps.Clone(defaults)
		maps.Copy(requests, kube.ContainerRequests(&containers[i])) // the API server copies limits to requests before admission
		containers[i].Resources.Requests = requests
	}
	for _, extra := range injected {
		if !slices.ContainsFunc(containers, func(c corev1.Container) bool { return c.Name == extra.Name }) {
			containers = append(containers, extra)
		}
	}
	return containers
}

// defaultRequests returns the requests that a LimitRange has given to the containers of a pod, which can be nil.
func defaultRequests(pod *corev1.Pod) corev1.ResourceList {
	defaults := corev1.ResourceList{}
	if pod == nil {
		return defaults
	}
	containers := slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers)
	for part := range strings.SplitSeq(strings.TrimPrefix(pod.Annotations[limitRanger], "LimitRanger plugin set: "), "; ") {
		names, target, _ := strings.Cut(part, " request for ")
		at := slices.IndexFunc(containers, func(c corev1.Container) bool { return strings.HasSuffix(target, " "+c.Name) })
		if at < 0 {
			continue
		}
		for name := range strings.SplitSeq(names, ", ") {
			defaults[corev1.ResourceName(name)] = containers[at].Resources.Requests[corev1.ResourceName(name)]
		}
	}
	return defaults
}
