// Package diff shows what a change does to the pods of a DaemonSet before the change is made. It says which nodes get,
// lose or replace a pod, and when.
//
// [Snapshots] compares the plans for two snapshots. These can be snapshots of a cluster at two times, or contain
// different specs. [Merge] returns the DaemonSet for the second snapshot from a manifest that a user wrote, and [Apply]
// from a changed copy. [CheckFit] says where the new pods lack room.
//
// The prediction runs neither the validation nor the webhooks of an API server. CheckFit has the limits that package simulate lists.
package diff
