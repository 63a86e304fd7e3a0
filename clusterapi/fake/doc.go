// Package fake simulates a Kubernetes cluster in memory, for tests of DaemonSet controllers.
//
// A [Cluster] contains nodes, pods, DaemonSets and ControllerRevisions. [Create], [Edit], [Delete] and
// similar functions act as users. The simulated scheduler, kubelets, node controller and garbage
// collector act only in [Cluster.Run]. The clock moves only in this method.
//
// A [Client] simulates one process that uses the cluster, and implements clusterapi.ClusterAPI. Its
// informers fill its caches, and [Client.Events] returns their events. The caches can be stale
// ([Client.SetLag]), and calls can fail ([Client.Inject], [Client.SetChaos]).
//
// A Driver and a Runner must use the clock of the cluster. Set the field Now of clusterapi.Config and of
// clusterapi.RunnerOptions to cluster.Now. Otherwise they use the real time, and plans ignore
// minReadySeconds without an error.
//
// The server checks what controllers rely on: names, required fields, UIDs, resource versions,
// selectors, the status subresource, finalizers and grace periods. It does not check other fields.
//
// After [Client.UpdatePod], a pod stays ready with its old container IDs until the new containers start, as on a real node.
//
// All random decisions depend on the seed and on the affected object, not on the order of concurrent calls.
// Timestamps of objects have whole seconds.
//
// Package daemonset/simulate resembles this package. It has no API server and no stale caches, because it is a pure
// function that predicts rollouts for users.
package fake
