package controlplane

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
)

// readyTimeout is for slow machines. Usually the API server is ready after two seconds.
const readyTimeout = 3 * time.Minute

// Options configure a control plane.
type Options struct {
	// Users can use the API server, like Admin and StockController.
	Users []User
	// Counted are the users whose requests are in the audit log.
	Counted []User
	// NoScheduler starts no kube-scheduler.
	NoScheduler bool
	// Bare starts only etcd and the API server.
	Bare bool
	// Binaries is a folder with kube-apiserver, kube-scheduler and kube-controller-manager of any version. If it is
	// empty, the compiled components run. Otherwise all controllers of a kubeadm cluster run, also the DaemonSet controller.
	Binaries string
	// FeatureGates is the value of --feature-gates for the API server. It can be empty.
	FeatureGates string
}

// Plane is a running control plane. All methods except Stop, Upgrade and SetControllers are safe for concurrent use.
type Plane struct {
	// These are the processes. A process is nil if the options exclude it.
	Etcd, APIServer, Scheduler, ControllerManager, Kwok *Process
	// EtcdProxy is between the API server and etcd.
	EtcdProxy *Proxy
	// Config is the configuration of Admin, without a rate limit.
	Config *rest.Config
	// Client uses Config.
	Client kubernetes.Interface

	folder       string
	executable   string
	binaries     string            // folder; empty for the compiled components
	tokens       map[string]string // by user
	server, etcd string            // URLs
	kubectl      string            // kubeconfig file of Admin

	mu        sync.Mutex
	processes []*Process
	proxies   []*Proxy
}

// Start starts a control plane and waits until its API server is ready. An error contains the end of each log.
func Start(ctx context.Context, opts Options) (*Plane, error) {
	executable, err := os.Executable()
	if err != nil {
		return nil, err
	}
	folder, err := os.MkdirTemp("", "daemonplan-e2e-")
	if err != nil {
		return nil, err
	}
	p := &Plane{folder: folder, executable: executable, binaries: opts.Binaries, tokens: map[string]string{}}
	if err := p.start(ctx, opts); err != nil {
		return nil, errors.Join(fmt.Errorf("control plane: %w\n%s", err, p.logs()), p.Stop())
	}
	return p, nil
}

// Component returns a process for a component without starting it. Stop also stops this process.
func (p *Plane) Component(component, name string, args ...string) *Process {
	p.mu.Lock()
	defer p.mu.Unlock()
	process := &Process{
		Name: name, Path: p.executable, Args: args,
		Env: []string{components.Variable + "=" + component},
		Log: filepath.Join(p.folder, fmt.Sprintf("%02d-%s.log", len(p.processes), name)),
	}
	p.processes = append(p.processes, process)
	return process
}

// Proxy starts a proxy to the API server. Its address can be the server of a kubeconfig file.
func (p *Plane) Proxy() (*Proxy, error) { return p.proxy(strings.TrimPrefix(p.server, "https://")) }

func (p *Plane) proxy(target string) (*Proxy, error) {
	proxy, err := newProxy(target)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.proxies = append(p.proxies, proxy)
	return proxy, nil
}

// Server returns the URL of the API server.
func (p *Plane) Server() string { return p.server }

// EtcdURL returns the URL of etcd without the proxy.
func (p *Plane) EtcdURL() string { return p.etcd }

// Folder returns the temporary folder of the control plane. Stop removes it.
func (p *Plane) Folder() string { return p.folder }

// AuditLog returns the file that has a line for each request of the counted users.
func (p *Plane) AuditLog() string { return p.file("audit.log") }

func (p *Plane) file(name string) string { return filepath.Join(p.folder, name) }

// WaitReady waits until the API server is ready.
func (p *Plane) WaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for {
		err := p.Client.Discovery().RESTClient().Get().AbsPath("/readyz").Do(ctx).Error()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the API server is not ready: %w", err)
		case <-p.APIServer.Done():
			return fmt.Errorf("the API server ended: %w", err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// Lost returns an error if the scheduler, the controller manager or kwok has ended. Tests stop the other processes.
func (p *Plane) Lost() error {
	for _, process := range []*Process{p.Scheduler, p.ControllerManager, p.Kwok} {
		if process != nil && !process.Running() {
			return fmt.Errorf("%s ended with code %d:\n%s", process.Name, process.ExitCode(), process.Tail(3000))
		}
	}
	return nil
}

// logs returns the end of each log.
func (p *Plane) logs() string {
	var text strings.Builder
	for _, process := range p.processes {
		text.WriteString("--- " + process.Name + "\n" + process.Tail(3000))
	}
	return text.String()
}

// Stop kills all processes and removes the folder.
func (p *Plane) Stop() error {
	var errs []error
	for _, process := range slices.Backward(p.processes) {
		errs = append(errs, process.Kill())
	}
	for _, proxy := range p.proxies {
		proxy.close()
	}
	return errors.Join(append(errs, os.RemoveAll(p.folder))...)
}
