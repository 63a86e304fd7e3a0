package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	cadvisorapi "github.com/google/cadvisor/lib/model"
	"go.opentelemetry.io/otel/trace"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/record"
	critesting "k8s.io/cri-api/pkg/apis/testing"
	"k8s.io/kubernetes/cmd/kubelet/app/options"
	"k8s.io/kubernetes/pkg/kubelet"
	kubeletconfig "k8s.io/kubernetes/pkg/kubelet/apis/config"
	cadvisortesting "k8s.io/kubernetes/pkg/kubelet/cadvisor/testing"
	"k8s.io/kubernetes/pkg/kubelet/cm"
	"k8s.io/kubernetes/pkg/kubemark"
	"k8s.io/kubernetes/pkg/volume"
)

const (
	kubeletComponent = "kubelet"
	// These files are in the folder of a kubelet.
	journalFile  = "journal.json"
	diskFullFile = "disk-full"
)

// runKubelet runs the kubelet of Kubernetes over a simulated runtime. The arguments of the process are a kubeconfig
// file, the name of the node and a folder. Kubemark replaces mounts, OOM scores and the links in /var/log with fakes.
// The container manager is a stub, so nothing writes cgroups or sysctls.
func runKubelet() int {
	err := errors.New("the arguments are: KUBECONFIG NODE FOLDER")
	if len(os.Args) == 4 && !slices.Contains(os.Args, "") {
		err = serveNode(os.Args[1], os.Args[2], os.Args[3])
	}
	fmt.Fprintln(os.Stderr, "kubelet:", err)
	return 1
}

func serveNode(kubeconfig, node, folder string) error {
	connection, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	connection.QPS = -1
	client := kubernetes.NewForConfigOrDie(connection)
	config, err := kubeletConfig(folder)
	if err != nil {
		return err
	}
	// With this file, the kubelet does not look for the registry passwords of the user.
	if err := os.WriteFile(filepath.Join(folder, "config.json"), []byte(`{"auths":{}}`), 0o600); err != nil {
		return err
	}
	journal, err := os.OpenFile(filepath.Join(folder, journalFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	flags := options.NewKubeletFlags()
	flags.HostnameOverride, flags.RootDirectory, flags.CertDirectory = node, folder, folder
	flags.CloudProvider = "external" // no DNS query for the name of the node
	kubelet.ContainerLogsDir = folder
	critesting.FakePodSandboxIPs = []string{"127.0.0.1"}
	machine := simulatedMachine{&cadvisortesting.Fake{NodeName: node}, folder}
	hollow := kubemark.NewHollowKubelet(flags, config, client, client, machine,
		newSimulatedImages(journal), newSimulatedRuntime(journal), cm.NewStubContainerManager())

	deps := hollow.KubeletDeps
	deps.ProbeManager = nil // selects the real prober
	deps.VolumePlugins = slices.DeleteFunc(deps.VolumePlugins, reachesHost)
	events := record.NewBroadcaster()
	events.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: client.CoreV1().Events("")})
	recorder := events.NewRecorder(scheme.Scheme, corev1.EventSource{Component: kubeletComponent, Host: node})
	deps.TracerProvider = lateRecorder{deps.TracerProvider, deps, recorder}
	hollow.Run(context.Background())
	return errors.New("the kubelet has ended")
}

func kubeletConfig(folder string) (*kubeletconfig.KubeletConfiguration, error) {
	c, err := options.NewKubeletConfiguration()
	if err != nil {
		return nil, err
	}
	c.EnableServer, c.Address, c.Port, c.ReadOnlyPort, c.HealthzPort = false, "127.0.0.1", 0, 0, 0
	c.MakeIPTablesUtilChains, c.CgroupsPerQOS, c.EnforceNodeAllocatable = false, false, nil
	c.ContainerRuntimeEndpoint, c.ImageServiceEndpoint, c.ResolverConfig = "", "", ""
	c.PodLogsDir, c.VolumePluginDir = filepath.Join(folder, "logs"), folder
	c.ShutdownGracePeriod.Duration = 0 // any other value uses D-Bus and configures logind
	c.MaxOpenFiles = 1024              // only for this process
	c.RegistryPullQPS, c.SerializeImagePulls, c.MaxParallelImagePulls = 0, false, nil
	c.ImageGCHighThresholdPercent = 100
	c.EvictionHard = map[string]string{"nodefs.available": "10%"}
	c.SyncFrequency.Duration, c.NodeStatusUpdateFrequency.Duration = 5*time.Second, time.Second
	return c, nil
}

// reachesHost reports whether a volume plugin can run programs or use devices. The plugin for host paths is a fake.
func reachesHost(plugin volume.VolumePlugin) bool {
	harmless := []string{"empty-dir", "host-path", "secret", "configmap", "downward-api", "projected"}
	return !slices.Contains(harmless, filepath.Base(plugin.GetPluginName()))
}

// lateRecorder gives the kubelet a real event recorder when it asks for its tracer. With a real recorder from the
// start, the kubelet would read /dev/kmsg. It decides that just before this call.
type lateRecorder struct {
	trace.TracerProvider
	deps     *kubelet.Dependencies
	recorder record.EventRecorderLogger
}

func (l lateRecorder) Tracer(name string, opts ...trace.TracerOption) trace.Tracer {
	l.deps.Recorder = l.recorder
	return l.TracerProvider.Tracer(name, opts...)
}

// simulatedMachine has one CPU and one disk. The disk is full while diskFullFile exists.
type simulatedMachine struct {
	*cadvisortesting.Fake
	folder string
}

func (m simulatedMachine) RootFsInfo() (cadvisorapi.FsInfo, error) {
	const size = 100 << 30
	if _, err := os.Stat(filepath.Join(m.folder, diskFullFile)); err == nil {
		return cadvisorapi.FsInfo{Capacity: size, Usage: size}, nil
	}
	return cadvisorapi.FsInfo{Capacity: size, Available: size}, nil
}

func (m simulatedMachine) GetDirFsInfo(string) (cadvisorapi.FsInfo, error) { return m.RootFsInfo() }

// ContainerInfoV2 returns an empty sample. Without one, the kubelet does not look at the disk.
func (simulatedMachine) ContainerInfoV2(name string, _ cadvisorapi.RequestOptions) (map[string]cadvisorapi.ContainerInfo, error) {
	return map[string]cadvisorapi.ContainerInfo{name: {Stats: []*cadvisorapi.ContainerStats{{Timestamp: time.Now()}}}}, nil
}
