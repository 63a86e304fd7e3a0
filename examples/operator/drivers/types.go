// +groupName=drivers.example.com
// +versionName=v1
// +kubebuilder:object:generate=true

package main

import (
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

//go:generate go run sigs.k8s.io/controller-tools/cmd/controller-gen@v0.23.0 object crd:maxDescLen=0 paths=. output:crd:dir=manifests

// Driver runs a device driver on every node that its selector matches.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="Image",type=string,JSONPath=`.spec.image`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.rollout.phase`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 63",message="the name must fit in a label"
type Driver struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   DriverSpec   `json:"spec"`
	Status DriverStatus `json:"status,omitzero"`
}

// DriverSpec is the desired state of a Driver.
type DriverSpec struct {
	// +kubebuilder:validation:MinLength=1
	Image string `json:"image"`
	// NodeSelector selects nodes by their labels. If it is empty, it selects all nodes.
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// Rollout is the rollout policy. Without a canary, it gets one of one node.
	Rollout policy.Spec `json:"rollout,omitzero"`
}

// DriverStatus is the observed state of a Driver.
type DriverStatus struct {
	Rollout *daemonset.Rollout `json:"rollout,omitempty"`
}

// DriverList is a list of Drivers.
//
// +kubebuilder:object:root=true
type DriverList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Driver `json:"items"`
}

var version = schema.GroupVersion{Group: "drivers.example.com", Version: "v1"}

// addToScheme adds the types of this file to a scheme, and returns it.
func addToScheme(scheme *runtime.Scheme) *runtime.Scheme {
	scheme.AddKnownTypes(version, &Driver{}, &DriverList{})
	metav1.AddToGroupVersion(scheme, version)
	return scheme
}
