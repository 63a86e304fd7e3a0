package policy

import (
	"maps"
	"slices"

	"github.com/daemonplan/daemonplan/internal/deepcopy"
)

// DeepCopyInto overwrites out with a deep copy, for the code of controller-gen.
func (s *Spec) DeepCopyInto(out *Spec) {
	*out = *s
	out.Partition, out.MaxUnavailable, out.TolerateFailed = deepcopy.Of(s.Partition), deepcopy.Of(s.MaxUnavailable), deepcopy.Of(s.TolerateFailed)
	out.PerGroup, out.Canary, out.Window = deepcopy.Of(s.PerGroup), s.Canary.DeepCopy(), s.Window.DeepCopy()
	out.BakeTime, out.MaxFailed = deepcopy.Of(s.BakeTime), deepcopy.Of(s.MaxFailed)
	out.Steps, out.Waves, out.WaveSelectors = slices.Clone(s.Steps), slices.Clone(s.Waves), slices.Clone(s.WaveSelectors)
	for i, wave := range s.Waves {
		out.Waves[i] = maps.Clone(wave)
	}
	for i, wave := range s.WaveSelectors {
		wave.DeepCopyInto(&out.WaveSelectors[i])
	}
}

// DeepCopy returns a copy that shares no memory, or nil for nil.
func (s *Spec) DeepCopy() *Spec { return deepcopy.Of(s) }

// DeepCopyInto overwrites out with a deep copy.
func (c *CanarySpec) DeepCopyInto(out *CanarySpec) {
	*out = *c
	out.Nodes, out.NodeSelector, out.Selector = deepcopy.Of(c.Nodes), maps.Clone(c.NodeSelector), c.Selector.DeepCopy()
}

// DeepCopy returns a copy that shares no memory, or nil for nil.
func (c *CanarySpec) DeepCopy() *CanarySpec { return deepcopy.Of(c) }

// DeepCopyInto overwrites out with a deep copy.
func (w *Window) DeepCopyInto(out *Window) {
	*out = *w
	out.Days = slices.Clone(w.Days)
}

// DeepCopy returns a copy that shares no memory, or nil for nil.
func (w *Window) DeepCopy() *Window { return deepcopy.Of(w) }
