package trim_test

import (
	"fmt"
	"math/rand/v2"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

const (
	podsPerNode = 3 // of other owners
	gpu         = "example.com/gpu"
)

// crowd fills the fields that decide where a pod fits.
type crowd struct{ *rand.Rand }

func oneOf[T any](c crowd, values ...T) T { return values[c.IntN(len(values))] }

func (c crowd) oneIn(n int) bool { return c.IntN(n) == 0 }

// crowdedSnapshot returns a generated snapshot whose pods compete with those of other owners. OtherPods has them in the order of the nodes.
func crowdedSnapshot(seed uint64) daemonset.Snapshot {
	c, s := crowd{rand.New(rand.NewPCG(seed, 1))}, gen.Make(gen.Bytes(seed), gen.Options{}).Snapshot
	template := &s.Objects.DaemonSet.Spec.Template.Spec
	c.fillSpec(template)
	if c.oneIn(6) {
		template.OS = &corev1.PodOS{Name: corev1.Linux}
		template.HostUsers = ptr.To(false)
	}
	for _, pod := range s.Objects.Pods {
		c.fillPod(pod)
	}
	for _, node := range s.Objects.Nodes {
		c.fillNode(node)
		for range podsPerNode {
			pod := c.otherPod(fmt.Sprint("web-", len(s.Objects.OtherPods)), node.Name)
			pod.CreationTimestamp = metav1.NewTime(s.Now.Add(oneOf(c, 0, -24*time.Hour)))
			s.Objects.OtherPods = append(s.Objects.OtherPods, pod)
		}
	}
	return s
}

func (c crowd) otherPod(name, node string) *corev1.Pod {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID("uid-" + name), Labels: map[string]string{"app": "web"}},
		Spec:       corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "web"}}},
		Status:     corev1.PodStatus{Phase: oneOf(c, corev1.PodRunning, corev1.PodRunning, corev1.PodPending, corev1.PodSucceeded, "")},
	}
	if owner := oneOf(c, [2]string{"apps/v1", "ReplicaSet"}, [2]string{"batch/v1", "Job"}, [2]string{"apps/v1", "DaemonSet"}, [2]string{}); owner[0] != "" {
		pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: owner[0], Kind: owner[1], Name: "web", UID: "uid-web", Controller: ptr.To(true)}}
	}
	if c.oneIn(5) {
		pinned := corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{node}}}}
		pod.Spec.NodeName, pod.Spec.Affinity = "", &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{pinned}},
		}}
	}
	if c.oneIn(6) {
		pod.DeletionTimestamp = ptr.To(metav1.Unix(1, 0))
	}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: oneOf(c, corev1.ConditionTrue, corev1.ConditionTrue, corev1.ConditionFalse)}}
	c.fillPod(pod)
	return pod
}

// fillPod also adds a resize in place, and devices from a class.
func (c crowd) fillPod(pod *corev1.Pod) {
	c.fillSpec(&pod.Spec)
	status := &pod.Status
	if c.oneIn(3) {
		status.ContainerStatuses = append(status.ContainerStatuses, corev1.ContainerStatus{Name: "extra", AllocatedResources: c.list(), Resources: ptr.To(c.resources())})
		status.InitContainerStatuses = append(status.InitContainerStatuses, corev1.ContainerStatus{Name: "init", AllocatedResources: c.list()})
	}
	if c.oneIn(5) {
		status.AllocatedResources, status.Resources = c.list(), ptr.To(c.resources())
	}
	if c.oneIn(8) {
		status.Conditions = append(status.Conditions, corev1.PodCondition{Type: corev1.PodResizePending, Reason: corev1.PodReasonInfeasible})
	}
	if c.oneIn(6) {
		status.ExtendedResourceClaimStatus = &corev1.PodExtendedResourceClaimStatus{RequestMappings: []corev1.ContainerExtendedResourceRequest{{ResourceName: gpu}}}
	}
}

func (c crowd) fillSpec(spec *corev1.PodSpec) {
	spec.Containers = append(spec.Containers, c.container("extra"))
	if c.oneIn(2) {
		spec.Containers[0].Resources = c.resources()
	}
	if c.oneIn(3) {
		spec.InitContainers = append(spec.InitContainers, c.container("init"))
		spec.InitContainers[len(spec.InitContainers)-1].RestartPolicy = oneOf(c, nil, ptr.To(corev1.ContainerRestartPolicyAlways))
	}
	if c.oneIn(5) {
		spec.Resources = ptr.To(c.resources())
	}
	if c.oneIn(5) {
		spec.Overhead = c.list()
	}
	spec.HostNetwork = c.oneIn(4)
	for i := range c.IntN(3) {
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: fmt.Sprint("data-", i), VolumeSource: c.volume()})
	}
}

func (c crowd) container(name string) corev1.Container {
	container := corev1.Container{Name: name, Image: name, Resources: c.resources()}
	if c.oneIn(2) {
		container.Ports = []corev1.ContainerPort{{
			ContainerPort: 80, HostPort: oneOf[int32](c, 0, 80, 81), Protocol: oneOf(c, "", corev1.ProtocolUDP), HostIP: oneOf(c, "", "10.0.0.1", "10.0.0.2"),
		}}
	}
	return container
}

func (c crowd) resources() corev1.ResourceRequirements {
	return corev1.ResourceRequirements{Requests: oneOf(c, nil, c.list()), Limits: oneOf(c, nil, nil, c.list())}
}

func (c crowd) list() corev1.ResourceList {
	list := corev1.ResourceList{"cpu": resource.MustParse(oneOf(c, "0", "100m", "1"))}
	for _, name := range []corev1.ResourceName{"memory", "hugepages-2Mi", gpu} {
		if c.oneIn(4) {
			list[name] = resource.MustParse(oneOf(c, "1", "2"))
		}
	}
	return list
}

func (c crowd) volume() corev1.VolumeSource {
	id, readOnly := oneOf(c, "a", "b"), c.oneIn(2)
	return oneOf(c,
		corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}},
		corev1.VolumeSource{GCEPersistentDisk: &corev1.GCEPersistentDiskVolumeSource{PDName: id, ReadOnly: readOnly}},
		corev1.VolumeSource{AWSElasticBlockStore: &corev1.AWSElasticBlockStoreVolumeSource{VolumeID: id}},
		corev1.VolumeSource{RBD: &corev1.RBDVolumeSource{RBDImage: id, CephMonitors: []string{"monitor"}, ReadOnly: readOnly}},
		corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: oneOf(c, "a", "web-1-data-0")}},
		corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{}},
	)
}

// exclusiveVolumes returns the volumes of the claims that pods can name. The second one is the ephemeral volume of a pod.
func exclusiveVolumes() (volumes []*corev1.PersistentVolume) {
	for _, claim := range []string{"a", "web-1-data-0"} {
		volumes = append(volumes, &corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{
			ClaimRef: &corev1.ObjectReference{Namespace: "shop", Name: claim}, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod},
		}})
	}
	return volumes
}

func (c crowd) fillNode(node *corev1.Node) {
	room := func() corev1.ResourceList {
		return corev1.ResourceList{
			"cpu": resource.MustParse(oneOf(c, "2", "4", "16")), "memory": resource.MustParse(oneOf(c, "4", "8Gi")), "hugepages-2Mi": resource.MustParse("8"),
			"pods": resource.MustParse(oneOf(c, "4", "110")), gpu: resource.MustParse(oneOf(c, "0", "8")), "attachable-volumes-gce-pd": resource.MustParse("1"),
		}
	}
	status := &node.Status
	status.Capacity, status.Allocatable = room(), oneOf(c, nil, room(), room())
	status.NodeInfo = corev1.NodeSystemInfo{OperatingSystem: oneOf(c, "", "linux", "windows"), KubeletVersion: oneOf(c, "", "v1.33.0", "v1.37.2")}
	status.DeclaredFeatures = oneOf(c, nil, []string{"UserNamespacesHostNetworkSupport"})
	for _, kind := range []corev1.NodeConditionType{corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure, corev1.NodeNetworkUnavailable, corev1.NodeReady} {
		unusual, value := c.oneIn(12), corev1.ConditionFalse
		if unusual != (kind == corev1.NodeReady) {
			value = corev1.ConditionTrue
		}
		status.Conditions = append(status.Conditions, corev1.NodeCondition{
			Type: kind, Status: value, Reason: "Reported", Message: "by the kubelet", LastTransitionTime: metav1.Date(2026, time.March, 1, 11, c.IntN(62), 0, 0, time.UTC),
		})
	}
}
