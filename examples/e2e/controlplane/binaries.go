package controlplane

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// KubeadmControllers is the value of --controllers that kubeadm gives kube-controller-manager.
const KubeadmControllers = "*,bootstrapsigner,tokencleaner"

// kubernetes returns a process for a Kubernetes component in the version of the control plane.
func (p *Plane) kubernetes(component string, args ...string) *Process {
	process := p.Component(component, component, args...)
	if p.binaries != "" {
		process.Path = filepath.Join(p.binaries, component)
	}
	return process
}

// SetControllers restarts kube-controller-manager with this value of --controllers.
func (p *Plane) SetControllers(value string) error {
	const flag = "--controllers="
	manager := p.ControllerManager
	if manager == nil {
		return errors.New("the control plane has no controller manager")
	}
	manager.Args = append(slices.DeleteFunc(manager.Args, func(arg string) bool { return strings.HasPrefix(arg, flag) }), flag+value)
	return errors.Join(manager.Kill(), manager.Start())
}

// Upgrade restarts the Kubernetes components with the programs in a folder, first the API server. etcd keeps its data.
func (p *Plane) Upgrade(ctx context.Context, binaries string) error {
	for _, process := range []*Process{p.APIServer, p.ControllerManager, p.Scheduler} {
		if process == nil {
			continue
		}
		process.Path = filepath.Join(binaries, process.Name)
		if err := errors.Join(process.Kill(), process.Start(), p.WaitReady(ctx)); err != nil {
			return fmt.Errorf("upgrade of %s: %w\n%s", process.Name, err, process.Tail(3000))
		}
	}
	return nil
}
