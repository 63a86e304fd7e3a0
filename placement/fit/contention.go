package fit

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/holders"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/internal/text"
)

// maxHolders limits the pods in a finding, because a node can have hundreds of them.
const maxHolders = 3

// contention compares a request with what the users leave free. It sorts users.
func contention(request amount, free, allocatable int64, users []placement.Holder) *placement.Contention {
	slices.SortStableFunc(users, func(a, b placement.Holder) int { return b.Amount.Cmp(a.Amount) })
	shown := min(len(users), maxHolders)
	return &placement.Contention{
		Subject:     text.Limit(string(request.name)),
		Requested:   quantityOf(request.name, request.value),
		Free:        quantityOf(request.name, free),
		Allocatable: quantityOf(request.name, allocatable),
		Holders:     users[:shown:shown],
		More:        len(users) - shown,
	}
}

// usersOf returns the pods for which uses returns true.
func usersOf(others []*podUsage, uses func(*podUsage) bool) []placement.Holder {
	var users []placement.Holder
	for _, other := range others {
		if uses(other) {
			users = append(users, other.holder("", 1))
		}
	}
	return users
}

// conflict returns the finding for a host port or disk that users do not share.
func conflict(code placement.Code, field, subject string, users []placement.Holder) placement.Finding {
	c := contention(amount{name: corev1.ResourceName(subject), value: 1}, 0, 1, users)
	return placement.Finding{Code: code, Field: field, Contention: c, Detail: c.Subject + " is " + holders.Users(c)}
}

// shortage returns the finding for a resource of which too little is free.
func shortage(code placement.Code, field string, c *placement.Contention) placement.Finding {
	return placement.Finding{Code: code, Field: field, Contention: c, Detail: c.Subject + ": " + holders.Amounts(c)}
}
