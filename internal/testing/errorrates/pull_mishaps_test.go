package errorrates_test

// The ends of the messages of a kubelet that does not get an answer about the image.
const (
	rateLimit = "toomanyrequests: You have reached your pull rate limit"
	dnsDown   = "dial tcp: lookup registry.example on 192.0.2.53:53: server misbehaving"
	noRoute   = "dial tcp 192.0.2.1:443: connect: no route to host"
)

// stayFull leaves no room for a pull pod, even after the end of the mishap.
func (n *node) stayFull() func() {
	n.setObstacles(obstacles{noRoom: true})
	return func() {}
}
