package kube

import (
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// noSuchPath begins the message of a status 404 that is about no object, in client-go and the API server of Kubernetes v1.37.2.
// It comes from discovery, from a proxy, or for a kind that the server does not serve.
const noSuchPath = "the server could not find the requested resource"

// OnlyObjectNotFound returns an error that satisfies IsNotFound only if the API server has said that an object does not exist.
// Other errors, and nil, stay as they are.
func OnlyObjectNotFound(err error) error {
	if strings.HasPrefix(statusOf(err).Message, noSuchPath) {
		return NeverNotFound(err)
	}
	return err
}

// NeverNotFound returns an error with the same text that does not satisfy IsNotFound. Other errors, and nil, stay as they are.
func NeverNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return errors.New(err.Error())
	}
	return err
}

// IsAboutDaemonSet reports whether a NotFound error from reading the objects of a plan says that the DaemonSet, or the custom resource,
// is missing. An error without a name counts, unless it is about nodes, pods or revisions, or can come from a proxy.
func IsAboutDaemonSet(notFound error, key types.NamespacedName) bool {
	status := statusOf(notFound)
	about := status.Details
	switch {
	case strings.HasPrefix(status.Message, noSuchPath):
		return false
	case about == nil: // a proxy can send a status with its own message
		return status.Message == ""
	case slices.Contains([]string{"node", "pod", "controllerrevision"}, strings.TrimSuffix(strings.ToLower(about.Kind), "s")):
		return false
	}
	return about.Name == "" || about.Name == key.Name || about.Name == key.String()
}

// statusOf is empty unless the error has a status.
func statusOf(err error) metav1.Status {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		return status.Status()
	}
	return metav1.Status{}
}
