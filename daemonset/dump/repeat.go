package dump

import (
	"errors"

	corev1 "k8s.io/api/core/v1"
)

// newer returns the copy to keep of an object that the input has in two different states.
func newer(first, _ object) (object, error) {
	if _, ok := first.(*corev1.Event); ok {
		return first, nil
	}
	return nil, errors.New("it is unknown which one is newer")
}
