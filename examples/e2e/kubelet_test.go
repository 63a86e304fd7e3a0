package e2e_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// kubeletNode is a node with a real kubelet.
type kubeletNode struct {
	t       *testing.T
	folder  string
	process *controlplane.Process
}

// addKubelet is addNode with a real kubelet instead of kwok. It does not wait until the node is ready.
// Its container runtime is in memory. The words of an image tag, such as v2-3s-crash, select what happens there:
//
//   - A duration is the time of the pull, and "missing" makes the pull fail.
//   - "crash" and "oom" end the container. With "cni", a crash also makes the network of the node unready.
//   - "unready" fails each exec probe whose command is not true.
//
// An image has only the programs sleep, which is the default, and true. Use only exec probes and hooks, because the other kinds
// would connect to your machine.
func (s *fixture) addKubelet(i int) kubeletNode {
	s.t.Helper()
	if runtime.GOOS != "linux" {
		s.t.Skip("the kubelet needs Linux")
	}
	s.publishRootCA()
	// A node that registers itself would have a taint until a cloud provider removes it.
	_, err := s.client.CoreV1().Nodes().Create(s.ctx, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{
			Name: s.node(i), Labels: map[string]string{pool: s.ns, group: strconv.Itoa(i % groups), controlplane.Dead: "true"},
		},
		Status: corev1.NodeStatus{Addresses: []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "127.0.0.1"}}},
	}, metav1.CreateOptions{})
	require.NoError(s.t, err)
	folder, err := os.MkdirTemp(s.plane.Folder(), "node")
	require.NoError(s.t, err)
	kubeconfig, err := s.plane.Kubeconfig(controlplane.Admin(), s.plane.Server())
	require.NoError(s.t, err)
	process := s.plane.Component(kubeletComponent, s.node(i), kubeconfig, s.node(i), folder)
	process.Env = append(process.Env, "HOME="+folder, "TMPDIR="+folder)
	start(s.t, process)
	return kubeletNode{s.t, folder, process}
}

// publishRootCA creates the ConfigMap that the token volume of each pod needs.
func (s *fixture) publishRootCA() {
	s.t.Helper()
	ca := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "kube-root-ca.crt"}, Data: map[string]string{"ca.crt": ""}}
	if _, err := s.client.CoreV1().ConfigMaps(s.ns).Create(s.ctx, ca, metav1.CreateOptions{}); !apierrors.IsAlreadyExists(err) {
		require.NoError(s.t, err)
	}
}

// fillDisk causes disk pressure within ten seconds.
func (n kubeletNode) fillDisk() {
	require.NoError(n.t, os.WriteFile(filepath.Join(n.folder, diskFullFile), nil, 0o600))
}

// journal returns what the runtime has done so far.
func (n kubeletNode) journal() []runtimeEvent {
	data, err := os.ReadFile(filepath.Join(n.folder, journalFile))
	require.NoError(n.t, err)
	var events []runtimeEvent
	for line := range bytes.Lines(data[:bytes.LastIndexByte(data, '\n')+1]) {
		var event runtimeEvent
		require.NoError(n.t, json.Unmarshal(line, &event))
		events = append(events, event)
	}
	return events
}

// TestKubelet runs a pod from its pull to its deletion, and checks that the kubelet leaves the host alone.
func TestKubelet(t *testing.T) {
	t.Parallel()
	before := hostSettings()
	s := newFixture(t, sharedPlane(t), "kubelet", 0)
	node, pods := s.addKubelet(0), s.client.CoreV1().Pods(s.ns)
	pod, err := pods.Create(s.ctx, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "agent"},
		Spec: corev1.PodSpec{NodeName: s.node(0), RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{
			{Name: "main", Image: "registry.example/agent:v1-500ms", Ports: []corev1.ContainerPort{{ContainerPort: 9100, HostPort: 9100}}},
			{Name: "pull", Image: "registry.example/agent:v2", Command: []string{"/no-such-command"}},
		}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	s.eventually("one container runs and the other has ended", func() (bool, string) {
		require.True(t, node.process.Running())
		pod, err = pods.Get(s.ctx, pod.Name, metav1.GetOptions{})
		require.NoError(t, err)
		all := pod.Status.ContainerStatuses
		return len(all) == 2 && all[0].Ready && all[1].State.Terminated != nil, pod.Status.String()
	})
	assert.Equal(t, "StartError", pod.Status.ContainerStatuses[1].State.Terminated.Reason)
	assert.NotEmpty(t, pod.Status.ContainerStatuses[1].ImageID)
	node.assertContained(s.plane)
	assert.Equal(t, before, hostSettings())

	require.NoError(t, pods.Delete(s.ctx, pod.Name, metav1.DeleteOptions{}))
	s.eventually("the pod is gone", func() (bool, string) { return len(s.allPods()) == 0, "it exists" })
	journal := node.journal()
	var actions []string
	for _, event := range journal {
		actions = append(actions, event.Action+" "+tagWords(event.Image)[0])
	}
	require.Equal(t, []string{"pull v1", "pulled v1", "start v1", "pull v2", "pulled v2", "stop v1"}, actions)
	assert.GreaterOrEqual(t, journal[1].Time.Sub(journal[0].Time), 500*time.Millisecond)
}

// hostSettings returns the folders and sysctls that a usual kubelet creates or changes.
func hostSettings() map[string]string {
	settings := map[string]string{}
	for _, path := range []string{
		"/var/lib/kubelet", "/var/log/pods", "/var/log/containers", "/usr/libexec/kubernetes", "/etc/systemd/logind.conf.d",
		"/sys/fs/cgroup/kubepods", "/proc/sys/vm/overcommit_memory", "/proc/sys/kernel/panic", "/proc/sys/kernel/panic_on_oops",
	} {
		data, err := os.ReadFile(path)
		settings[path] = fmt.Sprint(string(data), err)
	}
	return settings
}

// assertContained checks the open files, sockets, mounts, cgroup and OOM score of the kubelet.
func (n kubeletNode) assertContained(plane *controlplane.Plane) {
	proc := fmt.Sprintf("/proc/%d/", n.process.PID())
	read := func(path string) string {
		data, err := os.ReadFile(path)
		if !os.IsNotExist(err) { // some kernels have no IPv6
			require.NoError(n.t, err)
		}
		return string(data)
	}
	assert.NotContains(n.t, read(proc+"mounts"), n.folder)
	assert.Equal(n.t, read("/proc/self/cgroup"), read(proc+"cgroup"))
	assert.Equal(n.t, read("/proc/self/oom_score_adj"), read(proc+"oom_score_adj"))

	descriptors, err := os.ReadDir(proc + "fd")
	require.NoError(n.t, err)
	open := map[string]bool{}
	for _, descriptor := range descriptors {
		link := proc + "fd/" + descriptor.Name()
		target, _ := os.Readlink(link) // empty if it has just been closed
		open[target] = true
		assert.NotEqual(n.t, "/dev/kmsg", target)
		info, err := os.Lstat(link)
		if again, _ := os.Readlink(link); err == nil && again == target && info.Mode()&0o200 != 0 && filepath.IsAbs(target) {
			assert.True(n.t, strings.HasPrefix(target, n.folder) || target == n.process.Log, "the kubelet writes %s", target)
		}
	}
	port, err := strconv.Atoi(strings.TrimPrefix(plane.Server(), "https://127.0.0.1:"))
	require.NoError(n.t, err)
	peers := map[string]bool{} // a listening socket has a peer of zeros
	for _, protocol := range []string{"tcp", "tcp6", "udp", "udp6"} {
		for line := range strings.Lines(read(proc + "net/" + protocol)) {
			if fields := strings.Fields(line); open["socket:["+fields[9]+"]"] {
				peers[protocol+" "+fields[2]] = true
			}
		}
	}
	assert.Equal(n.t, map[string]bool{fmt.Sprintf("tcp 0100007F:%04X", port): true}, peers, "it only talks to the API server")
}
