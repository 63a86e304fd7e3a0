package upstream

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/daemonplan/daemonplan/placement"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/dynamic-resource-allocation/deviceclass/extendedresourcecache"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	defaults "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodedeclaredfeatures"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodeports"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/noderesources"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/tainttoleration"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/volumerestrictions"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/volumezone"
)

// Filters contains the filters of the stock scheduler that decide whether a pod fits on a node. They have the default
// features.
type Filters struct {
	handle  *handle
	plugins map[string]fwk.FilterPlugin // by the reason that they give
}

// Claims contains persistent volume claims with their volumes.
type Claims struct {
	Volumes []*corev1.PersistentVolume
	Claims  []*corev1.PersistentVolumeClaim
}

// handle contains the parts of a scheduler that the filters use.
type handle struct {
	fwk.Handle
	fwk.SharedLister
	informers informers.SharedInformerFactory
	claims    map[string]int // number of pods on the node that use each claim
}

func (h *handle) SharedInformerFactory() informers.SharedInformerFactory { return h.informers }

func (h *handle) SnapshotSharedLister() fwk.SharedLister { return h }

func (h *handle) StorageInfos() fwk.StorageInfoLister { return h }

func (h *handle) IsPVCUsedByPods(key string) bool { return h.claims[key] > 0 }

// devices contains the part of dynamic resource allocation that the resource filter uses.
type devices struct {
	fwk.SharedDRAManager
	classes *extendedresourcecache.ExtendedResourceCache
}

func (d devices) DeviceClassResolver() fwk.DeviceClassResolver { return d.classes }

// NewFilters returns filters that need no scheduler.
func NewFilters(ctx context.Context) (*Filters, error) {
	h := &handle{informers: informers.NewSharedInformerFactory(fake.NewClientset(), 0)}
	f := &Filters{handle: h, plugins: map[string]fwk.FilterPlugin{}}
	for name, newFilter := range map[string]func(context.Context, runtime.Object, fwk.Handle, feature.Features) (fwk.Plugin, error){
		string(placement.NodeFeatureMissing): nodedeclaredfeatures.New,
		"Taint":                              tainttoleration.New,
		string(placement.VolumeConflict):     volumerestrictions.New,
		string(placement.VolumeZoneMismatch): volumezone.New,
	} {
		filter, err := newFilter(ctx, nil, h, feature.Features{EnableNodeDeclaredFeatures: true})
		if err != nil {
			return nil, err
		}
		f.plugins[name] = filter.(fwk.FilterPlugin)
	}
	return f, nil
}

// Input contains a pod that needs a node, and the pods that the node already runs.
type Input struct {
	Pod       *corev1.Pod
	Node      *corev1.Node
	OtherPods []*corev1.Pod
	Claims    Claims

	DeviceClasses []*resourcev1.DeviceClass // the filters do not allocate their devices
}

// Evaluate returns the sorted reasons why the pod does not fit. A reason is the name of a filter, or the name of a resource
// with its requested, free and allocatable quantity. The objects do not need the defaults of the API server.
func (f *Filters) Evaluate(ctx context.Context, in Input) ([]string, error) {
	info := framework.NewNodeInfo()
	for _, other := range in.OtherPods {
		if other.Status.Phase == corev1.PodSucceeded || other.Status.Phase == corev1.PodFailed {
			continue // the informer of the scheduler excludes them
		}
		info.AddPod(asStored(other))
	}
	stored := in.Node.DeepCopy()
	defaults.SetObjectDefaults_Node(stored)
	info.SetNode(stored)
	f.handle.claims = info.GetPVCRefCounts()
	core := f.handle.informers.Core().V1()
	err := errors.Join(fill(core.PersistentVolumes().Informer(), in.Claims.Volumes), fill(core.PersistentVolumeClaims().Informer(), in.Claims.Claims))
	if err != nil {
		return nil, err
	}
	dra := devices{classes: extendedresourcecache.NewExtendedResourceCache(klog.FromContext(ctx))}
	for _, class := range in.DeviceClasses {
		dra.classes.OnAdd(class, true)
	}
	return f.run(ctx, asStored(in.Pod), info, dra)
}

// asStored returns a copy of the pod with the defaults of the API server. The defaults of the pod resources depend on the
// containers, so they come last.
func asStored(pod *corev1.Pod) *corev1.Pod {
	stored := pod.DeepCopy()
	podResources := stored.Spec.Resources
	stored.Spec.Resources = nil
	defaults.SetObjectDefaults_Pod(stored)
	stored.Spec.Resources = podResources
	defaults.SetObjectDefaults_Pod(stored)
	return stored
}

func (f *Filters) run(ctx context.Context, pod *corev1.Pod, info *framework.NodeInfo, dra devices) ([]string, error) {
	var found []string
	options := noderesources.ResourceRequestsOptions{EnablePodLevelResources: true, EnableDRAExtendedResource: true}
	for _, r := range noderesources.Fits(pod, info, dra, options) {
		found = append(found, resourceLine(string(r.ResourceName), r.Requested, r.Capacity-r.Used, r.Capacity))
	}
	if !nodeports.Fits(pod, info) {
		found = append(found, string(placement.HostPortTaken))
	}
	matches, err := nodeaffinity.GetRequiredNodeAffinity(pod).Match(info.Node())
	if err == nil && !matches || err != nil {
		found = append(found, "NodeAffinity")
	}
	for name, filter := range f.plugins {
		rejected, err := rejects(ctx, filter, pod, info)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if rejected {
			found = append(found, name)
		}
	}
	slices.Sort(found)
	return found, nil
}

// rejects runs PreFilter, which can skip the filter, and Filter.
func rejects(ctx context.Context, filter fwk.FilterPlugin, pod *corev1.Pod, info *framework.NodeInfo) (bool, error) {
	state := framework.NewCycleState()
	if first, has := filter.(fwk.PreFilterPlugin); has {
		_, status := first.PreFilter(ctx, state, pod, nil)
		if status.IsSkip() {
			return false, nil
		}
		if !status.IsSuccess() {
			return false, status.AsError()
		}
	}
	status := filter.Filter(ctx, state, pod, info)
	if status.Code() == fwk.Error {
		return false, status.AsError()
	}
	return !status.IsSuccess(), nil
}

func resourceLine(name string, requested, free, allocatable int64) string {
	return fmt.Sprintf("%s %d %d %d", name, requested, free, allocatable)
}

// FilterName returns the reason that [Filters.Evaluate] returns for a finding. This is the code of the finding, unless
// one filter covers several codes or resources.
func FilterName(f placement.Finding) string {
	switch f.Code {
	case placement.InsufficientResources:
		c := f.Contention
		if c.Subject == string(corev1.ResourceCPU) {
			return resourceLine(c.Subject, c.Requested.MilliValue(), c.Free.MilliValue(), c.Allocatable.MilliValue())
		}
		return resourceLine(c.Subject, c.Requested.Value(), c.Free.Value(), c.Allocatable.Value())
	case placement.NodeSelectorMismatch, placement.NodeAffinityMismatch, placement.InvalidNodeAffinity:
		return "NodeAffinity"
	case placement.UntoleratedNoExecuteTaint, placement.UntoleratedNoScheduleTaint:
		return "Taint"
	}
	return string(f.Code)
}
