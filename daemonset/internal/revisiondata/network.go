package revisiondata

import (
	"encoding/json"

	kjson "k8s.io/apimachinery/pkg/util/json"
)

// KeepsPodNetwork reports whether a return from one template to another would leave podNetwork set. Kubernetes v1.38 keeps the stored
// value if an update omits the field, unless hostNetwork is turned on. Each argument is a DaemonSet or the data of a revision, in JSON.
func KeepsPodNetwork(from, to []byte) bool {
	var current, wanted struct {
		Spec struct{ Template struct{ Spec network } }
	}
	_, _ = json.Unmarshal(from, &current), json.Unmarshal(to, &wanted) // invalid data sets nothing
	return current.Spec.Template.Spec.PodNetwork != "" && wanted.Spec.Template.Spec == network{}
}

type network struct {
	PodNetwork  string
	HostNetwork bool
}

// WithDefaultNetwork returns the data of a revision with the podNetwork Default, which means the same as none. Invalid data gives nil.
func WithDefaultNetwork(raw []byte) []byte {
	var data map[string]map[string]map[string]any
	_ = kjson.Unmarshal(raw, &data) // keeps large integers
	spec, ok := data["spec"]["template"]["spec"].(map[string]any)
	if !ok {
		return nil
	}
	spec["podNetwork"] = "Default"
	raw, _ = json.Marshal(data) // it was decoded from JSON
	return raw
}
