package revisiondata

import "encoding/json"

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
