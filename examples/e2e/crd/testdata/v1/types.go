// Package v1 contains a custom resource with each type that users can embed, in each place that needs other generated code.
//
// +groupName=test.example.com
// +kubebuilder:object:generate=true
package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

//go:generate go run sigs.k8s.io/controller-tools/cmd/controller-gen@v0.23.0 object crd:maxDescLen=0 paths=. output:crd:dir=..

// Sample is the custom resource.
//
// +kubebuilder:object:root=true
type Sample struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`

	Spec   []policy.Spec `json:"spec,omitempty"` // a list without a limit, in which CEL rules cost most
	Status Status        `json:"status,omitzero"`
}

// Status is the status of a Sample.
type Status struct {
	Rollout  *daemonset.Rollout `json:"rollout,omitempty"`
	Problems []status.Problem   `json:"problems,omitempty"`
	Counts   status.Counts      `json:"counts"`
}

// Parts is in no schema. Its deep copy must compile.
type Parts struct {
	Spec     policy.Spec
	Group    policy.GroupSpec
	Failure  *policy.FailureSpec
	Canary   *policy.CanarySpec
	Rollout  *daemonset.Rollout
	Problem  *status.Problem
	Specs    map[string]policy.Spec
	Groups   map[string]policy.GroupSpec
	Canaries map[string]policy.CanarySpec
	Windows  map[string]policy.Window
	Failures map[string]policy.FailureSpec
	Rollouts map[string]daemonset.Rollout
	Problems map[string]status.Problem
	Counts   map[string]status.Counts
}
