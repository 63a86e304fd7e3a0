package fit

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
)

const volumesField = "spec.volumes"

// diskKind is the kind of a disk, as findings show it.
type diskKind string

const (
	gcePD     diskKind = "gce-pd"
	awsEBS    diskKind = "aws-ebs"
	azureDisk diskKind = "azure-disk"
	cinder    diskKind = "cinder"
	iscsi     diskKind = "iscsi"
	rbd       diskKind = "rbd"
	claim     diskKind = "claim"
)

// disk is a volume that several pods can use.
type disk struct {
	kind     diskKind
	id       string   // NAMESPACE/NAME for a claim
	monitors []string // for rbd
	readOnly bool
}

// disksOf returns the disks of a pod, or of a template if pod is empty.
func disksOf(volumes []corev1.Volume, namespace, pod string) []disk {
	var disks []disk
	for i := range volumes {
		if d := diskOf(&volumes[i], namespace, pod); d.kind != "" {
			disks = append(disks, d)
		}
	}
	return disks
}

// diskOf returns the disk of a volume. It returns an empty disk for volumes that belong to one pod
// only.
func diskOf(volume *corev1.Volume, namespace, pod string) disk {
	switch {
	case volume.GCEPersistentDisk != nil:
		return disk{kind: gcePD, id: volume.GCEPersistentDisk.PDName, readOnly: volume.GCEPersistentDisk.ReadOnly}
	case volume.AWSElasticBlockStore != nil:
		return disk{kind: awsEBS, id: volume.AWSElasticBlockStore.VolumeID}
	case volume.AzureDisk != nil:
		return disk{kind: azureDisk, id: volume.AzureDisk.DiskName}
	case volume.Cinder != nil:
		return disk{kind: cinder, id: volume.Cinder.VolumeID}
	case volume.ISCSI != nil:
		return disk{kind: iscsi, id: volume.ISCSI.IQN, readOnly: volume.ISCSI.ReadOnly}
	case volume.RBD != nil:
		image := cmp.Or(volume.RBD.RBDPool, "rbd") + "/" + volume.RBD.RBDImage
		return disk{kind: rbd, id: image, monitors: volume.RBD.CephMonitors, readOnly: volume.RBD.ReadOnly}
	case volume.PersistentVolumeClaim != nil:
		return disk{kind: claim, id: namespace + "/" + volume.PersistentVolumeClaim.ClaimName}
	case volume.Ephemeral != nil && pod != "": // the name of the claim contains the name of the pod
		return disk{kind: claim, id: namespace + "/" + pod + "-" + volume.Name}
	}
	return disk{}
}

// volumesByClaim returns the persistent volumes by the namespace and name of their claim.
func volumesByClaim(volumes []*corev1.PersistentVolume) map[string]*corev1.PersistentVolume {
	byClaim := map[string]*corev1.PersistentVolume{}
	for _, volume := range volumes {
		if volume == nil || volume.Spec.ClaimRef == nil ||
			volume.Status.Phase == corev1.VolumeReleased || volume.Status.Phase == corev1.VolumeFailed {
			continue
		}
		byClaim[volume.Spec.ClaimRef.Namespace+"/"+volume.Spec.ClaimRef.Name] = volume
	}
	return byClaim
}

// checkVolumeConflicts returns a finding for each disk of the template that another pod uses and
// does not share.
func (m *Matcher) checkVolumeConflicts(others []*podUsage) []placement.Finding {
	var findings []placement.Finding
	for _, d := range m.disks {
		users := usersOf(others, func(u *podUsage) bool {
			return slices.ContainsFunc(u.disks, func(used disk) bool { return m.conflicts(d, used) })
		})
		if len(users) > 0 {
			findings = append(findings, conflict(placement.VolumeConflict, volumesField, string(d.kind)+" "+d.id, users))
		}
	}
	return findings
}

// conflicts reports whether two pods on the same node cannot use the disks a and b.
func (m *Matcher) conflicts(a, b disk) bool {
	if a.kind != b.kind || a.id != b.id {
		return false
	}
	switch a.kind {
	case awsEBS:
		return true
	case gcePD, iscsi:
		return !a.readOnly || !b.readOnly
	case rbd: // the same image only if the disks have a monitor in common
		shared := slices.ContainsFunc(a.monitors, func(monitor string) bool { return slices.Contains(b.monitors, monitor) })
		return shared && (!a.readOnly || !b.readOnly)
	case claim:
		volume := m.volumes[a.id]
		return volume != nil && slices.Contains(volume.Spec.AccessModes, corev1.ReadWriteOncePod)
	case azureDisk, cinder:
	}
	return false
}
