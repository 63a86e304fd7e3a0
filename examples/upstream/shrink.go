package upstream

import (
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
)

// Shrink removes objects from a snapshot as long as differs returns true. It does not modify s, and differs must not modify
// its argument.
func Shrink(s daemonset.Snapshot, differs func(daemonset.Snapshot) bool) daemonset.Snapshot {
	stillDiffers := func() bool { return differs(s) }
	for {
		before := countObjects(s)
		shrinkList(&s.Objects.Pods, stillDiffers)
		shrinkList(&s.Objects.Nodes, stillDiffers)
		shrinkList(&s.Objects.Revisions, stillDiffers)
		shrinkList(&s.Backoff, stillDiffers)
		if countObjects(s) == before {
			return s
		}
	}
}

func countObjects(s daemonset.Snapshot) int {
	return len(s.Objects.Pods) + len(s.Objects.Nodes) + len(s.Objects.Revisions) + len(s.Backoff)
}

// shrinkList tries to remove half of a list, then quarters, and finally single elements.
func shrinkList[S ~[]E, E any](list *S, differs func() bool) {
	for size := (len(*list) + 1) / 2; size > 0; size /= 2 {
		for at := 0; at < len(*list); {
			before := *list
			*list = slices.Delete(slices.Clone(before), at, min(at+size, len(before)))
			if !differs() {
				*list = before
				at += size
			}
		}
	}
}
