package scenarios_test

import "slices"

// waitsAsAsked reports whether the update is in a wait that the user has asked for.
func (j *judge) waitsAsAsked() bool {
	if j.shutsDown {
		return !slices.ContainsFunc(j.pods[1:], func(p podTruth) bool { return !p.works() || p.version != j.spec })
	}
	switch j.phase {
	case "AwaitingApproval":
		return j.variant.approval
	case "OutsideWindow":
		return j.closed
	}
	return j.phase != "" && j.phase == j.variant.awaits
}

// checkRecipe checks rule 7 for one node.
func (j *judge) checkRecipe(i int, before *sight) {
	switch old, p := &before.pods[i], &j.pods[i]; {
	case j.shutsDown && i == 0 && old.endsIn(p):
		j.violate(recipeHolds, "a pod is replaced on a node that shuts down")
	case !j.hasPolicy:
	case j.spares[i].name != "" && before.spares[i].name == "":
		j.checkSurge()
	case old.works() && old.endsIn(p):
		j.checkLoss(i)
	case p.name != "" && p.name != old.name:
		j.checkArrival(&j.nodes[i], p)
	}
}

// checkSurge counts the surge pods beside working pods.
func (j *judge) checkSurge() {
	surged := 0
	for i := range j.spares {
		if j.spares[i].name != "" && j.pods[i].works() {
			surged++
		}
	}
	if surged > j.variant.budget {
		j.violate(recipeHolds, "%d nodes have a surge pod", surged)
	}
}

// checkLoss judges a node that has just lost a working pod.
func (j *judge) checkLoss(i int) {
	if j.closed {
		j.violate(recipeHolds, "a working pod is replaced outside the window")
	}
	if j.variant.surges && !j.pods[i].works() {
		j.violate(recipeHolds, "a working pod is deleted before its surge pod works")
	}
	for other, p := range j.present() {
		sharesLimit := j.variant.limitsZones && other != i && liveZones[other] == liveZones[i]
		if sharesLimit && !p.works() && j.nodes[other].brokenBy != ofMishap {
			j.violate(recipeHolds, "the update takes two nodes of one zone")
		}
	}
}

// checkArrival judges a new pod.
func (j *judge) checkArrival(n *nodePast, p *podTruth) {
	hasJoined, hasFailed := n.replaced.name == "", j.stalled && !j.hasWorked(p.version)
	if j.variant.keepsStable && hasJoined && hasFailed {
		j.violate(recipeHolds, "a new node gets the failed %s", p.version)
	}
	needsPull := n.underPolicy && n.replaced.works() && n.replaced.version.image != p.version.image
	if j.variant.pullsFirst && needsPull && p.noImage {
		j.violate(recipeHolds, "a working pod is replaced with %s, whose image is missing", p.version)
	}
}
