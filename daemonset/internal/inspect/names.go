package inspect

// The API server shortens the prefix of a generated name, and adds random characters.
const (
	maxPrefix    = 58
	randomLength = 5
)

// PodPrefix returns how the generated names of the pods of a DaemonSet begin.
func PodPrefix(daemonSet string) string { return (daemonSet + "-")[:min(len(daemonSet)+1, maxPrefix)] }

// PrefixOf returns a generated name without its random end.
func PrefixOf(pod string) string { return pod[:max(0, len(pod)-randomLength)] }
