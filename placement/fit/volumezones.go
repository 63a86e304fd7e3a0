package fit

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/internal/text"
)

// claimedVolume is the persistent volume of a claim in the template.
type claimedVolume struct {
	claim    string // NAMESPACE/NAME
	volume   *corev1.PersistentVolume
	affinity *placement.Matcher // nil if the volume requires no node affinity
}

func claimedVolumes(disks []disk, volumes map[string]*corev1.PersistentVolume) []claimedVolume {
	var claimed []claimedVolume
	for _, d := range disks {
		volume := volumes[d.id]
		if d.kind != claim || volume == nil {
			continue
		}
		c := claimedVolume{claim: d.id, volume: volume}
		if volume.Spec.NodeAffinity != nil && volume.Spec.NodeAffinity.Required != nil {
			// This Matcher compares only the node affinity, because it tolerates every taint.
			c.affinity = placement.NewMatcher(&corev1.PodSpec{
				Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
					RequiredDuringSchedulingIgnoredDuringExecution: volume.Spec.NodeAffinity.Required,
				}},
				Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
			}, placement.Options{})
		}
		claimed = append(claimed, c)
	}
	return claimed
}

// checkVolumeZones returns a finding for each zone label and each node affinity of a persistent
// volume that the node does not match.
func (m *Matcher) checkVolumeZones(node *corev1.Node) []placement.Finding {
	var findings []placement.Finding
	for _, c := range m.claimed {
		add := func(problem string) {
			detail := "volume " + text.Limit(c.volume.Name) + " of claim " + text.Limit(c.claim) + " " + problem
			findings = append(findings, placement.Finding{Code: placement.VolumeZoneMismatch, Field: volumesField, Detail: detail})
		}
		for _, keys := range topologyLabels() {
			if problem := zoneProblem(c.volume.Labels, node.Labels, keys); problem != "" {
				add(problem)
			}
		}
		if c.affinity != nil && c.affinity.Decide(node) != placement.Run {
			add("cannot be used on the node, because its node affinity does not match")
		}
	}
	return findings
}

// topologyLabels returns the zone and region labels of a volume, each with the newer label that a
// node can have instead.
func topologyLabels() [][]string {
	return [][]string{
		{corev1.LabelFailureDomainBetaZone, corev1.LabelTopologyZone},
		{corev1.LabelFailureDomainBetaRegion, corev1.LabelTopologyRegion},
		{corev1.LabelTopologyZone},
		{corev1.LabelTopologyRegion},
	}
}

// zoneProblem compares the label keys[0] of a volume with the labels of a node. It returns "" if
// the node can use the volume.
func zoneProblem(volume, node labels.Set, keys []string) string {
	value := volume[keys[0]]
	zones := strings.Split(value, "__")
	for i := range zones {
		zones[i] = strings.TrimSpace(zones[i])
	}
	if slices.Contains(zones, "") {
		return "" // the volume has no such label, or one with an empty zone, which Kubernetes ignores
	}
	problem := "is in " + keys[0] + " " + strconv.Quote(value) + ", the node has "
	switch i := slices.IndexFunc(keys, node.Has); {
	case i >= 0 && !slices.Contains(zones, node[keys[i]]):
		return problem + strconv.Quote(node[keys[i]])
	case i < 0 && slices.ContainsFunc(slices.Concat(topologyLabels()...), node.Has): // a cluster with one zone needs no labels
		return problem + "no such label"
	}
	return ""
}
