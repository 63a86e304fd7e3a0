// Package holders describes a placement.Contention without its subject, for findings and their explanations.
package holders

import (
	"strconv"
	"strings"

	"github.com/daemonplan/daemonplan/placement"
)

const usedBy = "used by "

// AfterAmounts separates the amounts from their holders in the result of [Amounts].
const AfterAmounts = "; " + usedBy

// Amounts describes a resource of which too little is free.
func Amounts(c *placement.Contention) string {
	text := c.Requested.String() + " requested, " + c.Free.String() + " free of " + c.Allocatable.String()
	if len(c.Holders) == 0 {
		return text
	}
	return text + AfterAmounts + list(c, func(h *placement.Holder) string { return " " + h.Amount.String() })
}

// Users describes a host port or disk that other pods do not share.
func Users(c *placement.Contention) string {
	return usedBy + list(c, func(*placement.Holder) string { return "" })
}

func list(c *placement.Contention, detail func(*placement.Holder) string) string {
	var texts []string
	for i := range c.Holders {
		h := &c.Holders[i]
		texts = append(texts, h.Namespace+"/"+h.Name+detail(h))
	}
	if c.More > 0 {
		texts = append(texts, "and "+strconv.Itoa(c.More)+" more")
	}
	return strings.Join(texts, ", ")
}
