package plugin

// rootHelp contains what applies to all commands. docs/reference/plugin.md is generated from the texts in this file.
const rootHelp = `Show, explain and control the rollouts of DaemonSets.

Flags such as --context and -n work as in kubectl, and come after "dsplan". NAME can also be ds/NAME.
Commands that write use the field manager dsplan. They stop if the spec or an annotation changes meanwhile.

Permissions:
  Commands that use the cluster list nodes. In the namespace, they list daemonsets, controllerrevisions and pods.
  status, explain, simulate and dump also list events, which add causes. Without that permission, they say what is missing.
  diff, simulate and dump also list the pods of all namespaces, which use resources of the nodes. Without that permission, they say so.
  diff, simulate and dump also list priorityclasses. Without that permission, they take priorities from pods, and say if they must assume one.
  status and explain list the pods of a node on which a host port is taken, to name its holder. Beyond ten nodes, they list only pods that share labels with those holders. Without that permission, they say so.
  Commands that write also get and patch the DaemonSet. verdict patches pods instead.
  pause, resume, abort and retry work without the permission to list nodes.

Exit status:
  0  success, even with a warning; status and simulate have their own rules
  1  an error, or the command refuses the change
  2  wrong usage`

// These texts continue the short description of a command.
const (
	statusHelp = `.

Without NAME, status prints a table with the phase, progress and cause of each DaemonSet.
With NAME, it shows the stages, the failing nodes and the next step.

--watch continues through pauses, approvals, analyses and restarts of the API server. It reads the
DaemonSet every second, and lists the other objects after a change or every few seconds. In a large
cluster, it waits up to a minute between lists. A slow gate needs a longer --deadline.

Start the watch right after your change. Without keepSpec, a watch that starts after an abort or a
rollback ends with 0 when the stable revision is complete.

Exit status:
  0  every DaemonSet is Complete, WaitingForDelete or Terminating
  1  an error
  2  wrong usage
  3  a DaemonSet is Progressing or Waiting, and none is Stalled
  4  a DaemonSet is Stalled

Exit status with --watch:
  0  the current generation is complete, or only waits for manual deletes under OnDelete without a policy
  1  an error, the DaemonSet was deleted, or the API server is unreachable at the start or at the timeout
  2  wrong usage
  3  the update is still unfinished after --timeout
  4  stalled, rejected or rolled back during the watch, or a misspelled annotation leaves pods outdated`

	simulateHelp = `. A SHARE is a number from 0 to 1.

--image or -f changes the template first. "dsplan help simulate" explains the output.

Exit status:
  0  every simulation is complete, and exceeds no budget
  1  an error, a failed audit, or a rollout that does not end, even if it only awaits an approval
  2  wrong usage`

	steerHelp = `.

The command checks the policy, and sets it together with the update strategy OnDelete. It keeps
maxUnavailable. If the program controller has written the status, the strategy stays RollingUpdate.
The command warns if a deploy tool will undo the change. It stores the word production as it is, and
prints the fields that the word stands for. An existing file of that name takes precedence.`

	pauseHelp = `.

Nodes that have started finish their update. The command refuses if only kube-controller-manager
updates the DaemonSet, because that controller ignores pauses.`

	resumeHelp = `.

The command removes the annotation daemonplan.dev/paused, and "paused: true" from the policy.
With HASH, it refuses if the DaemonSet has another revision by now.`

	abortHelp = `.

The command finds the stable revision even after several bad ones. A complete update is stable
itself, so use "kubectl rollout undo" or your deploy tool after it. With HASH, the command refuses if
the DaemonSet has another revision by now. A restart of a rejected revision is rejected too.

It waits up to ten seconds until the program has recorded the rejection, and warns otherwise. After
that warning, it leaves a pause in place if the policy has keepSpec, or if a deploy tool or an
operator manages the template.`

	retryHelp = `.

The command ends the rejection of the current template, or else the last rejection. It waits up to
ten seconds until the program has recorded this, and warns otherwise. With HASH, it refuses to end
the rejection of another revision.`

	handBackHelp = `.

The command also removes a pause and the approvals. kube-controller-manager then updates the remaining
nodes at once, within maxUnavailable. --dry-run warns of that. The command refuses a rejected template,
and warns about nodes that a gate holds, and about unfinished patches.`
)
