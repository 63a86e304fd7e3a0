// Package script runs golden scripts. A script is a text file that builds a small cluster with commands, and shows the
// plans for this cluster.
//
// A script consists of blocks. A block contains commands, the line "----", and the output of the commands up to an empty
// line. The output of commands that print nothing is "ok". Lines that start with "#" are comments:
//
//	# A node without a pod gets one.
//	daemonset image=v1
//	nodes a
//	plan only=create
//	----
//	create  a  MissingPod
//
// The methods of [Cluster] describe the commands. Another [Runner] can add commands and pass the others to a Cluster.
package script
