// Package witness checks the work of a DaemonSet controller from its effects. A Recorder reads every change of
// DaemonSets, pods and nodes from etcd, and Check replays these changes.
//
// The package uses its own rules and functions of Kubernetes, but no code of the library, so that it finds errors of the
// library. The rules support node selectors and taints, but no affinity.
package witness
