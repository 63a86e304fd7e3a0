package plain

// Losing says how many nodes lose the daemon. It is empty for zero.
func Losing(nodes int) string {
	switch nodes {
	case 0:
		return ""
	case 1:
		return "1 node loses the daemon"
	}
	return Count(nodes, "node") + " lose the daemon"
}
