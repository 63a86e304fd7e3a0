package diff

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/defaults"
)

func setDefaults(ds *appsv1.DaemonSet) { defaults.Set(ds) }

// fill sets the field if it is empty.
func fill[T comparable](p *T, value T) { *p = cmp.Or(*p, value) }
