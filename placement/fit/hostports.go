package fit

import (
	"cmp"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// anyAddress stands for all addresses of the node. Kubernetes v1.37.2 does not treat "::" in this
// way.
const anyAddress = "0.0.0.0"

// hostPort is a port of the node that a container uses.
type hostPort struct {
	protocol corev1.Protocol
	address  string
	port     int32
}

func (p hostPort) conflictsWith(q hostPort) bool {
	return p.port == q.port && p.protocol == q.protocol &&
		(p.address == q.address || p.address == anyAddress || q.address == anyAddress)
}

// hostPorts returns the host ports of a running pod. It fills in the defaults of the API server.
func hostPorts(spec *corev1.PodSpec) []hostPort {
	containers := kube.RunningContainers(spec)
	var ports []hostPort
	for i := range containers {
		for _, p := range containers[i].Ports {
			port := hostPort{
				protocol: cmp.Or(p.Protocol, corev1.ProtocolTCP),
				address:  cmp.Or(p.HostIP, anyAddress),
				port:     p.HostPort,
			}
			if spec.HostNetwork {
				port.port = cmp.Or(p.HostPort, p.ContainerPort)
			}
			if port.port > 0 {
				ports = append(ports, port)
			}
		}
	}
	return ports
}

// checkHostPorts returns a finding for each host port of the template that another pod uses.
func (m *Matcher) checkHostPorts(others []*podUsage) []placement.Finding {
	var findings []placement.Finding
	for _, port := range m.ports {
		users := usersOf(others, func(u *podUsage) bool { return slices.ContainsFunc(u.ports, port.conflictsWith) })
		if len(users) > 0 {
			f := conflict(placement.HostPortTaken, "spec.containers.ports", string(port.protocol)+" "+port.address+":"+strconv.Itoa(int(port.port)), users)
			f.Detail = "host port " + f.Detail
			findings = append(findings, f)
		}
	}
	return findings
}
