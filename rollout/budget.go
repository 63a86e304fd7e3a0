package rollout

import (
	"errors"
	"fmt"
	"math"
	"math/bits"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Budget is maxUnavailable and maxSurge as numbers of nodes.
type Budget struct {
	// MaxUnavailable is the number of nodes that may be without an available pod while an available
	// outdated pod is deleted. Only updates without surge read it.
	MaxUnavailable int
	// MaxSurge is the number of nodes that may have an updated pod next to an available outdated one.
	// An update has surge if MaxSurge is above zero.
	MaxSurge int
}

// FieldError names the invalid field of an update strategy or of a policy.
type FieldError struct {
	Field string // path in the strategy or in policy.Spec, such as "rollingUpdate.maxSurge"
	Err   error
}

// Error returns the field and its problem.
func (e *FieldError) Error() string { return fmt.Sprintf("%s: %v", e.Field, e.Err) }

// Unwrap returns Err.
func (e *FieldError) Unwrap() error { return e.Err }

// BudgetFor returns the budget of an update strategy for a number of nodes that should run a pod.
//
// Percentages are rounded up. Missing fields have the defaults of the API: maxUnavailable is 1 and
// maxSurge is 0. If both are 0 and there are nodes, MaxUnavailable is 1, as in Kubernetes v1.37.2.
// The budget of OnDelete is zero. BudgetFor replaces SurgeCount, UnavailableCount and AllowsSurge of Kubernetes.
//
// An error is always a [*FieldError]. The strategy type is unknown, or a value is negative or neither
// a number nor a whole percentage.
func BudgetFor(s appsv1.DaemonSetUpdateStrategy, desired int) (Budget, error) {
	switch s.Type {
	case appsv1.OnDeleteDaemonSetStrategyType:
		return Budget{}, nil
	case appsv1.RollingUpdateDaemonSetStrategyType, "":
	default:
		return Budget{}, &FieldError{Field: "type", Err: fmt.Errorf("%.40q is not an update strategy", s.Type)}
	}
	var given appsv1.RollingUpdateDaemonSet
	if s.RollingUpdate != nil {
		given = *s.RollingUpdate
	}
	desired = max(desired, 0)
	unavailable, err := Scale(given.MaxUnavailable, 1, desired)
	if err != nil {
		return Budget{}, &FieldError{Field: "rollingUpdate.maxUnavailable", Err: err}
	}
	surge, err := Scale(given.MaxSurge, 0, desired)
	if err != nil {
		return Budget{}, &FieldError{Field: "rollingUpdate.maxSurge", Err: err}
	}
	if unavailable == 0 && surge == 0 && desired > 0 {
		unavailable = 1
	}
	return Budget{MaxUnavailable: unavailable, MaxSurge: surge}, nil
}

// WithoutSurge returns a rolling update with the maxUnavailable of a strategy of any type.
func WithoutSurge(s appsv1.DaemonSetUpdateStrategy) appsv1.DaemonSetUpdateStrategy {
	result := appsv1.DaemonSetUpdateStrategy{Type: appsv1.RollingUpdateDaemonSetStrategyType}
	if s.RollingUpdate != nil {
		result.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: s.RollingUpdate.MaxUnavailable}
	}
	return result
}

// Scale returns a limit as a number of nodes. A percentage of total is rounded up. If the limit is nil, Scale returns missing.
func Scale(limit *intstr.IntOrString, missing, total int) (int, error) {
	// The functions of intstr accept negative values and overflow for large ones.
	if limit == nil {
		return missing, nil
	}
	switch limit.Type {
	case intstr.Int:
		if limit.IntVal < 0 {
			return 0, fmt.Errorf("%d is negative", limit.IntVal)
		}
		return int(limit.IntVal), nil
	case intstr.String:
		percent, err := parsePercent(limit.StrVal)
		if err != nil {
			return 0, err
		}
		return share(percent, uint64(total)), nil
	}
	return 0, errors.New("is neither a number nor a percentage")
}

// parsePercent parses a whole number that is followed by "%".
func parsePercent(text string) (uint64, error) {
	digits, ok := strings.CutSuffix(text, "%")
	if !ok {
		return 0, fmt.Errorf("%.40q is not a percentage", text)
	}
	percent, err := strconv.ParseInt(digits, 10, 64)
	switch {
	case errors.Is(err, strconv.ErrRange):
		return 0, fmt.Errorf("%.40q is out of range", text)
	case err != nil:
		return 0, fmt.Errorf("%.40q is not a whole percentage", text)
	case percent < 0:
		return 0, fmt.Errorf("%.40q is negative", text)
	}
	return uint64(percent), nil
}

// share returns a percentage of total, rounded up, and at most the largest int.
func share(percent, total uint64) int {
	high, low := bits.Mul64(percent, total)
	low, carry := bits.Add64(low, 99, 0)
	high += carry
	if high >= 100 { // the quotient needs more than 64 bits
		return math.MaxInt
	}
	quotient, _ := bits.Div64(high, low, 100)
	return int(min(quotient, math.MaxInt))
}
