// Package controlplane runs a Kubernetes v1.37.2 control plane on 127.0.0.1. It consists of etcd, kube-apiserver,
// kube-scheduler and kube-controller-manager without its DaemonSet controller. kwok simulates the kubelets.
//
// Each component is a child process with the executable of the caller; see package components. The processes end when
// the caller calls Stop, and also when the caller is killed.
//
// Options.Binaries selects the programs of another Kubernetes version. Only on Linux do they end when the caller is killed.
package controlplane
