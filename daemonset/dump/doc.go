// Package dump reads the objects of a cluster from the output of kubectl, from support bundles, and from manifests.
// Start with [Load] and [Cluster.Snapshot]. The file docs/input.md of the repository lists the formats, and links to the limits.
//
// # Dumps
//
// A dump is collected over seconds or minutes, and can come from a cluster that is newer than the program.
//
//   - If an object occurs twice, the newer state counts. Two generations of a DaemonSet are an error, because their pods would mix.
//   - An invalid object stops only the DaemonSets that need it. A broken or cut-off file with objects stops all of them.
//   - PriorityClasses are optional. An invalid one is skipped with a note.
//   - Unknown fields are ignored, except in a pod template; see [Cluster.DaemonSets].
//   - Objects stay complete. To save memory with a large dump, set Cluster.Trim, and call [Cluster.ReadPaths] instead of [Load].
//
// # Side files
//
// A support bundle also has logs, manifests, empty archives and the files of other tools. Stored objects count in every folder, and take
// precedence over a manifest of the same object, in any order of the paths. [Cluster.Notes] counts the skipped files. If a file cannot be read, its kind decides:
//
//   - A file that the caller names is an error. So is a file with stored DaemonSets, Nodes, Pods or ControllerRevisions, or with a name
//     such as pods.json, unless it is the whole data of another program.
//   - A damaged or cut-off archive is an error, because objects can follow a log. Only a single compressed log is skipped.
//   - A manifest or another list is skipped if the input has a DaemonSet with a UID. Otherwise it is an error.
//   - Any other file is skipped.
//
// # Manifests
//
// A typo in a manifest would silently give a wrong prediction, so [Cluster.Manifests] and [Cluster.Typos] report unknown fields and values.
// In files over 1 MiB, they check only the fields of DaemonSets. Input with Nodes is a dump and no manifest, so dsplan does not merge it.
package dump
