package advice

// noCanaryMessage says why the first stage has no member. It blames the labels only if they select no node.
func (s *Situation) noCanaryMessage() string {
	stage, hasLabels := "the canary", false
	if stages := s.Rules.Stages; len(stages) > 0 {
		hasLabels = stages[0].Selector != nil
		if !stages[0].Canary {
			stage = "the first wave"
		}
	}
	switch {
	case s.TooManyPools:
		return "The label of canary.perLabel has too many values. Choose the label of your node pools."
	case !hasLabels:
		return "No node can try the new template now. Check whether the nodes are down or tainted, or their pods fail."
	case s.StageSelectsNode:
		return "The nodes of " + stage + " cannot try the new template now. Check whether they are down or tainted, or their pods fail."
	}
	return "No eligible node has the labels of " + stage + ". Correct the rollout policy, or label a node if these labels are your own."
}
