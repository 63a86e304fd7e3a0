// Package summary shows plans and status reports in a few lines, for people at a terminal.
//
// [Plan] lists the changes of a plan, [Table] compares DaemonSets, and [Progress] follows one rollout. Nodes with the same
// reason share a line, so a large cluster needs no more lines than a small one.
//
// Text from the cluster is escaped, so callers can write the results directly. The layout can change in any version.
// Programs should read the fields, and golden files should use daemonset.Describe.
package summary
