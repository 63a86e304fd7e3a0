package kube

import (
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// noSuchPath begins the message of a status 404 that is about no object, in client-go and the API server of Kubernetes v1.37.2.
// It comes from discovery, from a proxy, or for a kind that the server does not serve.
const noSuchPath = "the server could not find the requested resource"

// OnlyObjectNotFound returns an error that satisfies IsNotFound only if the API server has said that an object does not exist.
// Other errors, and nil, stay as they are.
func OnlyObjectNotFound(err error) error {
	var status apierrors.APIStatus
	if apierrors.IsNotFound(err) && errors.As(err, &status) && strings.HasPrefix(status.Status().Message, noSuchPath) {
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

// NameIn returns the name of the object that an error of the API server is about; empty if it has none.
func NameIn(err error) string {
	var status apierrors.APIStatus
	if errors.As(err, &status) && status.Status().Details != nil {
		return status.Status().Details.Name
	}
	return ""
}
