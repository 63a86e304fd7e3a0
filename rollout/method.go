package rollout

import "cmp"

// Method says how a node updates once the update has chosen it. The zero value deletes the outdated pod at once. No other value
// works with surge. Package daemonset plans the first thing that is missing: the pull, the gate, then the patch or delete.
type Method struct {
	PrePull bool   `json:"prePull,omitempty"` // the outdated pod stays until the node has the new images
	Gate    string `json:"gate,omitempty"`    // the key of a node label; see RequestLabel
	InPlace bool   `json:"inPlace,omitempty"` // patch the images of the pod where that is safe; it includes PrePull
}

func (m Method) and(o Method) Method {
	return Method{PrePull: m.PrePull || o.PrePull, Gate: cmp.Or(m.Gate, o.Gate), InPlace: m.InPlace || o.InPlace}
}
