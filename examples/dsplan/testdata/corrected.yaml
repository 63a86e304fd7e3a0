# The differences between dsplan and its releases that are corrected results. ".ci/run compatibility" fails for any other one, and
# for each word of these lists that no difference needs. An entry allows each combination of its lists. A change is one of:
#
#   .report.until     a lost JSON key
#   object            no JSON for a DaemonSet
#   exit 0 to 1       another exit status
#   value of .report  another value; it needs no entry
#
# A new entry also belongs in the changelog.

- why: An archive that is cut off is an error again. Objects can follow a log.
  releases: ["85f19297"]
  commands: [diff, explain, plan, simulate, status]
  inputs: [bundles/cut-tar]
  changes: [exit 0 to 1, object]

- why: No label is advised that describes the platform of a node, such as its system or type=virtual-kubelet.
  releases: [d736b10, "1883398"]
  commands: [explain]
  inputs: [bundles/advice-fixed-label.yaml, fleet.yaml, rollouts/selector-typo-ignores-pause.yaml]
  changes: [".nodes[].obstacles[].label"]

- why: If old pods fail together with new ones, the update waits with CauseUnclear, and blames no release.
  releases: ["1883398", "85f19297"]
  commands: [explain, plan, simulate, status]
  inputs: [rollouts/unready-old-pods-ignore-limits.yaml]
  changes: [".nodes[].story", .report.rollout.failed, .report.until, .rollout.failed, .rollout.wayBack]

- why: A new pod that has not been ready once in two deadlines is Stalled, even if old pods fail too.
  releases: ["1883398", "85f19297", "13fe684e"]
  commands: [status]
  inputs: [rollouts/unready-old-pods-ignore-limits.yaml]
  changes: [exit 3 to 4]

- why: Without Nodes the state is unknown, so status gives an error instead of Complete.
  releases: [d736b10, "1883398"]
  commands: [status]
  inputs: [../../../daemonset/dump/testdata/agent-manifest.yaml, ../../../daemonset/dump/testdata/sidecar.yaml,
    bundles/no-nodes.yaml, bundles/one-argument, bundles/server-down, bundles/two-manifests, bundles/two-manifests.yaml,
    policies/surge.yaml, policies/typo.yaml]
  changes: [.conditions, .kstatus, .report, exit 0 to 1, exit 3 to 1]

- why: Without Nodes there is nothing to simulate, so each DaemonSet gets an error instead of Complete.
  releases: [d736b10, "1883398"]
  commands: [simulate]
  inputs: [../../../daemonset/dump/testdata/agent-manifest.yaml, ../../../daemonset/dump/testdata/sidecar.yaml,
    bundles/no-nodes.yaml, bundles/one-argument, bundles/server-down, bundles/two-manifests, bundles/two-manifests.yaml,
    policies/surge.yaml, policies/typo.yaml]
  changes: [.audit, .capacity, .curve, .desired, .duration, .for, .model, .nodes, .outcome, .passes, .peakPods, .revision, .seed,
    .settled, .start, .worst, .writes, .zones, exit 0 to 1]

- why: Between two manifests, diff assumes nothing, because the first is the last applied one.
  releases: ["1883398"]
  commands: [diff]
  inputs: [bundles/one-argument, bundles/server-down, bundles/two-manifests, bundles/two-manifests.yaml, policies/surge.yaml,
    policies/typo.yaml]
  changes: [.assumedRemoved]

- why: An old probe event is not the reason of a crash loop.
  releases: ["1883398"]
  commands: [explain, status]
  inputs: [bundles/old-probe-event.yaml]
  changes: [".nodes[].problems[].reason", ".report.troubles[].reason"]

- why: While a canary bakes, the main cause begins with that.
  releases: ["1883398"]
  commands: [status]
  inputs: [rollouts/pass-bake-restarts.yaml]
  changes: [value of .report.mainCause]

- why: A restart of a node is no crash loop.
  releases: ["1883398"]
  commands: [explain, status]
  inputs: [bundles/node-restarted.yaml]
  changes: [".nodes[].problems", .report.mainCause, .report.troubles, exit 4 to 0]

- why: If kube-controller-manager ignores a policy, so does dsplan.
  releases: [d736b10, "1883398"]
  commands: [explain, plan, simulate, status]
  inputs: [answers/policy-that-nothing-follows.yaml]
  changes: [.recordWrites, .report.rollout.baked, .report.rollout.members, .report.rollout.reason, .report.rollout.stable,
    .report.rollout.stage, .report.rollout.stages, .rollout, .rollout.baked, .rollout.members, .rollout.reason, .rollout.stable,
    .rollout.stage, .rollout.stages, .waits, exit 1 to 0, exit 3 to 4]

- why: simulate -with accepts a first install.
  releases: [d736b10, "1883398"]
  commands: [simulate]
  inputs: [changes/demo-agent.yaml, changes/new.yaml]
  changes: [exit 1 to 0]

- why: Side files no longer stop a bundle, and no path hides stored objects.
  releases: [d736b10, "1883398"]
  commands: [diff, explain, plan, simulate, status]
  inputs: [bundles/bundle-collector-events, bundles/bundle-empty-tar, bundles/bundle-insights, bundles/bundle-own-manifest,
    bundles/hidden-by-path]
  changes: [.error, exit 1 to 0]

- why: The first release refused these inputs, which are bundles, lack ControllerRevisions, or have messages or another form.
  releases: [d736b10]
  commands: [diff, explain, plan, simulate, status]
  inputs: [bundles/advice-fixed-label.yaml, bundles/escape-in-page.yaml, bundles/log-tail.yaml, bundles/node-restarted.yaml,
    bundles/old-probe-event.yaml, bundles/one-argument, bundles/one-argument.yaml, bundles/pass-bundle, bundles/server-down,
    bundles/shell-in-name.yaml, bundles/two-manifests, files/array.json, files/cluster-info, files/cluster-info.txt,
    files/healthy.yaml.gz, files/log-line-above.yaml, files/no-revisions.yaml, files/quoted-null.yaml,
    files/with-helm-oci-header.yaml, files/with-no-namespace.yaml]
  changes: [.error, exit 1 to 0, exit 1 to 4]

- why: A manifest without a namespace belongs to the only DaemonSet with its name. Its other objects do not count.
  releases: [d736b10]
  commands: [diff]
  inputs: [files/with-helm-test-pod.yaml, files/with-no-namespace.yaml]
  changes: [.report.nodes, object]

- why: Unknown fields in a manifest are errors.
  releases: [d736b10]
  commands: [diff, simulate]
  inputs: [files/with-misindented.yaml, files/with-misspelled.yaml]
  changes: [.report, exit 0 to 1, object]

- why: A policy is invalid if a part of it would be ignored.
  releases: [d736b10]
  commands: [explain, plan, simulate, status]
  inputs: [files/policy-first-line-indented.yaml]
  changes: [exit 0 to 2, exit 3 to 2, object]

- why: Appended dumps are read whole.
  releases: [d736b10]
  commands: [status]
  inputs: [files/appended-lists.yaml]
  changes: [exit 0 to 4]

- why: The first release did not know keepStable, and called this policy invalid.
  releases: [d736b10]
  commands: [explain]
  inputs: [answers/first-install.yaml]
  changes: [".remarks[].detail"]

- why: A pause waits for a person, and is not Stalled.
  releases: [d736b10]
  commands: [status]
  inputs: [files/policy-paused.yaml, policies/pause.yaml]
  changes: [exit 4 to 3]

- why: Refused or overdue creates, crash loops and pods that do not fit make a DaemonSet Stalled.
  releases: [d736b10]
  commands: [simulate, status]
  inputs: [answers/crash-resets-deadline.yaml, answers/create-refused-account.yaml, answers/create-refused-simulate.yaml,
    answers/create-refused.yaml, answers/disk-pressure.yaml, answers/never-created.yaml, answers/no-room.yaml,
    answers/own-requests.yaml, answers/probe-event-throttled.yaml, cases/I11-pod-without-target-node.yaml,
    rollouts/pass-partition-missing.yaml]
  changes: [exit 0 to 1, exit 3 to 4]

- why: Waves that select no node release no other nodes, and unquoted label values keep their text.
  releases: [d736b10]
  commands: [explain, simulate, status]
  inputs: [files/policy-unquoted-number.yaml, files/policy-waves-match-nothing.yaml]
  changes: [".nodes[].actions", ".nodes[].story", exit 0 to 1, exit 3 to 4]

- why: A steered update is not finished while it waits, and diff keeps its steering.
  releases: [d736b10]
  commands: [diff, status]
  inputs: [rollouts/canary-takes-node-down-steered.yaml, rollouts/status-of-steered-daemonset.yaml, rollouts/steered.yaml]
  changes: [".report.nodes[].was", exit 0 to 3, exit 0 to 4]

- why: An undo or a repair does not wait for approvals, partitions, waves or nodes that are down.
  releases: [d736b10]
  commands: [diff, explain, simulate, status]
  inputs: [rollouts/fix-goes-to-healthy-node.yaml, rollouts/new-node-reopens-wave.yaml, rollouts/rollback-waits-for-approval.yaml,
    rollouts/skip-down-blocks-fix.yaml, rollouts/undo-skips-node-that-update-broke.yaml, rollouts/undo-with-partition.yaml,
    rollouts/waves-deadlock.yaml]
  changes: [".nodes[].until", .report.counts.leftOut, .report.nodes, ".report.nodes[].was", .report.waits, .waits, exit 1 to 0,
    exit 4 to 3]

- why: No further node updates after a failed canary, before an approval, or beyond a limit.
  releases: [d736b10]
  commands: [diff, explain, simulate, status]
  inputs: [rollouts/canary-takes-node-down.yaml, rollouts/empty-first-wave-skips-approval.yaml,
    rollouts/failed-canary-node-removed.yaml, rollouts/new-node-outvotes-failed-canary.yaml,
    rollouts/restarting-canary-passes.yaml, rollouts/restarts-pass-max-failed.yaml, rollouts/selector-typo-ignores-pause.yaml,
    rollouts/unready-old-pods-ignore-limits.yaml]
  changes: [".nodes[].actions", ".nodes[].story", .report.nodes, exit 0 to 1, exit 3 to 4]
