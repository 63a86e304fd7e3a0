package fit

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/daemonplan/daemonplan/placement"
)

// checkVolumeLimits returns a finding for each kind of volume of which the node cannot attach all.
func (m *Matcher) checkVolumeLimits(node *corev1.Node, others []*podUsage) []placement.Finding {
	var findings []placement.Finding
	for _, kind := range m.attachedKinds {
		limit, limited := m.volumeLimit(node, kind)
		if !limited {
			continue
		}
		attached, users := sets.New[string](), []placement.Holder{}
		for _, other := range others {
			if volumes := m.attachedVolumes(other.disks)[kind]; len(volumes) > 0 {
				attached = attached.Union(volumes)
				users = append(users, other.holder("", int64(len(volumes))))
			}
		}
		request := amount{name: limitName(kind), value: int64(m.attached[kind].Difference(attached).Len())}
		free := limit - int64(attached.Len())
		if request.value > 0 && request.value > free {
			findings = append(findings, shortage(placement.VolumeCountExceeded, volumesField, contention(request, free, limit, users)))
		}
	}
	return findings
}

// attachedVolumes returns the volumes behind disks, by kind. The node attaches each of them once,
// even if several pods or claims use it.
func (m *Matcher) attachedVolumes(disks []disk) map[diskKind]sets.Set[string] {
	attached := map[diskKind]sets.Set[string]{}
	for _, d := range disks {
		if volume := m.volumes[d.id]; d.kind == claim && volume != nil {
			d = diskOfVolume(&volume.Spec)
		}
		if attached[d.kind] == nil {
			attached[d.kind] = sets.New[string]()
		}
		attached[d.kind].Insert(d.id)
	}
	return attached
}

// diskOfVolume returns the kind and the identity of a persistent volume, if nodes can have a limit
// for its kind.
func diskOfVolume(volume *corev1.PersistentVolumeSpec) disk {
	switch {
	case volume.CSI != nil:
		return disk{kind: csiKind(volume.CSI.Driver), id: volume.CSI.VolumeHandle}
	case volume.Cinder != nil:
		return disk{kind: cinder, id: volume.Cinder.VolumeID}
	}
	return diskOf(&corev1.Volume{VolumeSource: corev1.VolumeSource{
		GCEPersistentDisk:    volume.GCEPersistentDisk,
		AWSElasticBlockStore: volume.AWSElasticBlockStore,
		AzureDisk:            volume.AzureDisk,
	}}, "", "")
}

func csiKind(driver string) diskKind { return diskKind("csi-" + driver) }

// limitName returns the resource of the node that limits a kind of volume.
func limitName(kind diskKind) corev1.ResourceName {
	return corev1.ResourceAttachableVolumesPrefix + corev1.ResourceName(kind)
}

// volumeLimit returns how many volumes of a kind the node can attach. If there is no limit, limited
// is false.
func (m *Matcher) volumeLimit(node *corev1.Node, kind diskKind) (limit int64, limited bool) {
	if csiNode := m.csiNodes[node.Name]; csiNode != nil {
		for _, driver := range csiNode.Spec.Drivers {
			if csiKind(driver.Name) == kind && driver.Allocatable != nil && driver.Allocatable.Count != nil {
				return int64(*driver.Allocatable.Count), true
			}
		}
	}
	quantity, limited := allocatable(node)[limitName(kind)]
	return valueOf(limitName(kind), quantity), limited
}
