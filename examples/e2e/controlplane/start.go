package controlplane

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"strconv"
	"strings"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
)

func (p *Plane) start(ctx context.Context, opts Options) error {
	if err := p.writeSecrets(append([]User{Admin(), StockController()}, opts.Users...)); err != nil {
		return err
	}
	ports, err := freePorts(3)
	if err != nil {
		return err
	}
	if err := p.startEtcd(ports[0], ports[1]); err != nil {
		return err
	}
	if err := p.startAPIServer(ports[2], opts); err != nil {
		return err
	}
	if err := p.connect(ctx); err != nil || opts.Bare {
		return err
	}
	if !opts.NoScheduler {
		err = p.startScheduler()
	}
	return errors.Join(err, p.startControllerManager(), p.startKwok())
}

// connect creates the client of Admin and waits for the API server.
func (p *Plane) connect(ctx context.Context) error {
	if err := p.linkPlugin(); err != nil {
		return err
	}
	var err error
	if p.kubectl, err = p.Kubeconfig(Admin(), p.server); err != nil {
		return err
	}
	if p.Config, err = clientcmd.BuildConfigFromFlags("", p.kubectl); err != nil {
		return err
	}
	p.Config.QPS, p.Config.UserAgent = -1, "daemonplan-e2e"
	if p.Client, err = kubernetes.NewForConfig(p.Config); err != nil {
		return err
	}
	if err := p.WaitReady(ctx); err != nil {
		return err
	}
	return p.bindStockRoles(ctx)
}

// freePorts returns different ports of 127.0.0.1 that no process uses. They are below the range from which the system assigns
// ports, because a proxy or a connection could otherwise get one before its component starts.
func freePorts(count int) ([]int, error) {
	const first, firstAssigned = 10000, 32768
	var ports []int
	for _, offset := range rand.Perm(firstAssigned - first) {
		listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", first+offset))
		if err != nil {
			continue
		}
		_ = listener.Close()
		if ports = append(ports, first+offset); len(ports) == count {
			return ports, nil
		}
	}
	return nil, errors.New("127.0.0.1 has no free ports")
}

func (p *Plane) startEtcd(clientPort, peerPort int) error {
	address := fmt.Sprintf("127.0.0.1:%d", clientPort)
	p.etcd = "http://" + address
	peer := fmt.Sprintf("http://127.0.0.1:%d", peerPort)
	p.Etcd = p.Component(components.Etcd, components.Etcd,
		"--data-dir="+p.file("etcd"), "--log-level=warn",
		"--listen-client-urls="+p.etcd, "--advertise-client-urls="+p.etcd,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer,
		"--unsafe-no-fsync") // the tests do not need the data after a crash of the machine
	var err error
	p.EtcdProxy, err = p.proxy(address)
	return errors.Join(err, p.Etcd.Start())
}

func (p *Plane) startAPIServer(port int, opts Options) error {
	p.server = fmt.Sprintf("https://127.0.0.1:%d", port)
	p.APIServer = p.kubernetes(components.APIServer,
		"--etcd-servers=http://"+p.EtcdProxy.Address(),
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
		fmt.Sprintf("--secure-port=%d", port),
		"--endpoint-reconciler-type=none", // Kubernetes rejects a loopback address as an endpoint
		"--tls-cert-file="+p.file("apiserver.crt"),
		"--tls-private-key-file="+p.file("apiserver.key"),
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-signing-key-file="+p.file("sa.key"),
		"--service-account-key-file="+p.file("sa.key"),
		"--service-cluster-ip-range=10.96.0.0/16",
		"--token-auth-file="+p.file("tokens.csv"),
		"--authorization-mode=RBAC",
		"--feature-gates="+opts.FeatureGates,
		"--audit-policy-file="+p.file("audit-policy.yaml"),
		"--audit-log-path="+p.AuditLog(),
		"--audit-log-mode=blocking", // so that the log contains each answered request
		"--cert-dir="+p.folder)
	return errors.Join(p.write("audit-policy.yaml", auditPolicy(opts.Counted)), p.APIServer.Start())
}

// auditPolicy returns a policy that logs the requests of these users.
func auditPolicy(users []User) string {
	names := make([]string, len(users))
	for i, user := range users {
		names[i] = strconv.Quote(user.Name)
	}
	return fmt.Sprintf("apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [RequestReceived]\nrules:\n"+
		"- {level: Metadata, users: [%s]}\n- level: None\n", strings.Join(names, ", "))
}

func (p *Plane) startScheduler() error {
	config := fmt.Sprintf(`apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection: {leaderElect: false}
clientConnection: {kubeconfig: %q, qps: 1000, burst: 1000}
`, p.kubectl)
	p.Scheduler = p.kubernetes(components.Scheduler, "--config="+p.file("scheduler.yaml"), "--secure-port=0")
	return errors.Join(p.write("scheduler.yaml", config), p.Scheduler.Start())
}

func (p *Plane) startControllerManager() error {
	controllers := []string{
		"node-lifecycle-controller",        // removes the taint of new nodes
		"taint-eviction-controller",        // deletes pods that do not tolerate NoExecute
		"pod-garbage-collector-controller", // deletes pods of deleted nodes
		"garbage-collector-controller",     // deletes the pods of deleted DaemonSets
		"disruption-controller",
		"namespace-controller",
		"resourcequota-controller",
		"serviceaccount-controller", // creates the accounts that pods need
	}
	if p.binaries != "" {
		controllers = []string{KubeadmControllers}
	}
	p.ControllerManager = p.kubernetes(components.ControllerManager,
		"--kubeconfig="+p.kubectl, "--controllers="+strings.Join(controllers, ","),
		"--leader-elect=false", "--secure-port=0", "--kube-api-qps=500", "--kube-api-burst=1000",
		"--use-service-account-credentials=false",
		"--concurrent-gc-syncs=20", "--concurrent-namespace-syncs=10",
		"--flex-volume-plugin-dir="+p.file("volume-plugins"), // a controller creates this folder
		"--namespace-sync-period=1m")
	return p.ControllerManager.Start()
}

func (p *Plane) startKwok() error {
	stages, err := stages()
	if err != nil {
		return err
	}
	p.Kwok = p.Component(components.Kwok, components.Kwok,
		"--kubeconfig="+p.kubectl, "--manage-nodes-with-label-selector=!"+Dead, "--config="+p.file("stages.yaml"),
		"--node-lease-duration-seconds=40")
	return errors.Join(p.write("stages.yaml", stages), p.Kwok.Start())
}

func (p *Plane) write(name, text string) error {
	return os.WriteFile(p.file(name), []byte(text), 0o600)
}
