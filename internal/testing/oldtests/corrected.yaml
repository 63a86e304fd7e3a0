# The tests of releases that fail with the present code, and why that is right. ".ci/old-tests" fails for any other one, and for
# each line of its release that no failure needs. Copy a line from its output, after "=== FAIL:". A line is one of:
#
#   rollout TestDecide/surge  exactly this test or subtest
#   rollout decide_test.go    a file that no longer compiles, and is left out
#
# A corrected result also belongs in the changelog.

- why: Decide no longer waits with PrePull, InPlace or CanaryPerLabel.
  release: "41e9b5d4"
  tests:
    - rollout/policy TestDecideWithIncompleteInput

- why: An annotation that the method DaemonSet drops from a copy of the ObjectMeta does not apply.
  release: "41e9b5d4"
  tests:
    - clusterapi/controllerruntime TestIdentityComesFromTheResource/replaced

- why: A NotFound error without a resource and a name is that of a filtered cache, and is not retried.
  release: "41e9b5d4"
  tests:
    - clusterapi TestNotFoundOfAnotherObject

- why: Beside a refused create, steering keeps working pods at every size, and no longer writes its record each second.
  release: "41e9b5d4"
  tests:
    - rollout/internal/scenarios TestSteeringPromptsTheControllerWhileAnotherCreateFails
    - rollout/internal/scenarios TestSteeringUpdatesSmallClusterBesideFailingCreate
    - rollout/internal/scenarios TestSteeringUpdatesSmallPoolOfLargeClusterBesideFailingCreate

- why: A pod that breaks after the end of an update is left out or Stalled after a deadline.
  release: "41e9b5d4"
  tests:
    - rollout/internal/scenarios TestCompleteDoesNotWaitForNodesThatComeAndGo
    - rollout/internal/scenarios TestEndings/good_undo-v1_break/production/budget-1/controller
    - rollout/internal/scenarios TestEndings/good_undo-v1_break/production/budget-1/steering
    - rollout/internal/scenarios TestStories/attempt_evidence.txt/line-99
    - rollout/internal/scenarios TestStories/attempt_next.txt/line-305
    - rollout/internal/scenarios TestStories/attempt_outage_nodes.txt/line-126
    - rollout/internal/scenarios TestStories/attempt_overdue.txt/line-233
    - rollout/internal/scenarios TestStories/attempt_pod_state.txt/line-16
    - rollout/internal/scenarios TestStories/attempt_tolerance.txt/line-105

- why: Broken stable pods get a fix after two deadlines too.
  release: "41e9b5d4"
  tests:
    - rollout/internal/scenarios TestDamageWaitsTwoDeadlinesForTheFix/AwaitingApproval/good_fix
    - rollout/internal/scenarios TestDamageWaitsTwoDeadlinesForTheFix/CanaryIncomplete/good_fix
    - rollout/internal/scenarios TestStories/attempt_gate.txt/line-30
    - rollout/internal/scenarios TestStories/attempt_pod_state.txt/line-185

- why: An old pod that has just begun to fail can be part of an outage, so its node is not used as a sick one at once.
  release: "41e9b5d4"
  tests:
    - rollout/internal/scenarios TestCanaryInEachPool/a_sick_pool
    - rollout/internal/scenarios TestStories/attempt_account.txt/line-29
    - rollout/internal/scenarios TestStories/attempt_completion.txt/line-95
    - rollout/internal/scenarios TestStories/attempt_entries.txt/line-97
    - rollout/internal/scenarios TestStories/attempt_pod_state.txt/line-157

- why: A failure is excused only once another new pod works, and has outlived it.
  release: "41e9b5d4"
  tests:
    - rollout/internal/scenarios TestStories/attempt_account.txt/line-99
    - rollout/internal/scenarios TestStories/attempt_answers.txt/line-136
    - rollout/internal/scenarios TestStories/attempt_answers.txt/line-42
    - rollout/internal/scenarios TestStories/attempt_evidence.txt/line-263
    - rollout/internal/scenarios TestStories/attempt_outage.txt/line-22
    - rollout/internal/scenarios TestStories/attempt_outage.txt/line-69
    - rollout/internal/scenarios TestStories/attempt_outage_pods.txt/line-59
    - rollout/internal/scenarios TestStories/attempt_overdue.txt/line-200
    - rollout/internal/scenarios TestStories/attempt_stable.txt/line-25
    - rollout/internal/scenarios TestStories/attempt_stable.txt/line-56
    - rollout/internal/scenarios TestStories/attempt_stage.txt/line-188
    - rollout/internal/scenarios TestStories/attempt_tolerance.txt/line-17
    - rollout/internal/scenarios TestStories/attempt_tolerance.txt/line-225
    - rollout/internal/scenarios TestStories/attempt_tolerance.txt/line-46
    - rollout/internal/scenarios TestStories/policy_method.txt/line-166

- why: StatusDelay no longer delays a status if kubectl rollout status would report a false success without it.
  release: "13fe684e"
  tests:
    - clusterapi TestCompletionDoesNotWait
    - clusterapi TestCountsDoNotWaitForClockThatWasSetBack
    - clusterapi TestCountsThatReturnAreNotWritten
    - clusterapi TestCountsWaitFromTheirFirstChange
    - clusterapi TestNewGenerationDoesNotWait
    - clusterapi TestNextLeaderDoesNotWaitAgain

- why: The library keeps complete objects, unless the caller asks for trimming.
  release: "13fe684e"
  tests:
    - clusterapi/clientgo TestCachesForScheduling
    - clusterapi/clientgo TestPodsAreTrimmedPageByPage
    - daemonset/dump TestOnlyDaemonSetsKeepManagedFields
    - daemonset/dump TestReadNeedsLittleMemory/indented
    - daemonset/dump TestReadNeedsLittleMemory/json
    - daemonset/dump TestReadNeedsLittleMemory/key_order
    - daemonset/dump TestReadNeedsLittleMemory/kyaml
    - daemonset/dump TestReadNeedsLittleMemory/yaml

- why: The message advises kubectl dsplan approve, and no longer names the annotation. These tests search the message for it.
  release: "13fe684e"
  tests:
    - clusterapi/clientgo TestScenarios/pause_and_approval
    - clusterapi/controllerruntime TestScenarios/DaemonSet/pause_and_approval
    - rollout/internal/scenarios TestClosedWindowKeepsItsPromise/approval

- why: With Scheduling or Surge, a controller missed the syncs after these events.
  release: "13fe684e"
  tests:
    - daemonset/events TestSuspensionsNodeChanged
    - daemonset/events TestSuspensionsPodChanged/added

- why: NodeDown has the time of the node instead of the pod. The node of this test has none.
  release: "13fe684e"
  tests:
    - daemonset/status TestCauses/node_down

- why: An undone release stays stable until the undo has finished.
  release: "13fe684e"
  tests:
    - daemonset/simulate TestAuditReturnDuringUndo
    - rollout/internal/scenarios TestFailedFixReturnsToTheTargetOfTheUndo
    - rollout/internal/scenarios TestUndoneRevisionNeedsItsStagesAtOnce

- why: With steering, a retry replaces the failed pods.
  release: "13fe684e"
  tests:
    - daemonset/steer TestRetryIsNotRejectedAgainForTheSamePod
    - daemonset/steer TestRetryWithoutFailuresKeepsTheRollback
    - rollout/internal/scenarios TestStories/policy_next.txt/line-45
    - rollout/internal/scenarios TestStories/policy_reject.txt/line-111

- why: A node without room for a pull pod updates without its pull.
  release: "13fe684e"
  tests:
    - rollout/internal/scenarios TestFullNodeLetsOtherNodesUpdate
    - rollout/internal/scenarios TestOneNodeWithoutImagesIsLeftOutOfSmallCluster/a_full_node
    - rollout/internal/scenarios TestStories/attempt_tolerance.txt/line-239
    - rollout/internal/scenarios TestStories/policy_pull.txt/line-107
    - rollout/internal/scenarios TestStories/policy_pull.txt/line-174
    - rollout/internal/scenarios TestToleranceCoversFullNodes

- why: An outage of two deadlines is Stalled.
  release: "13fe684e"
  tests:
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_keepSpec:_true2_false
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_keepSpec:_true2_true
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_keepSpec:_true30_false
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_keepSpec:_true30_true
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_keepSpec:_true3_false
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_keepSpec:_true3_true
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_tolerateFailed:_2%,_keepSpec:_true2_false
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_tolerateFailed:_2%,_keepSpec:_true2_true
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_tolerateFailed:_2%,_keepSpec:_true30_false
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_tolerateFailed:_2%,_keepSpec:_true30_true
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_tolerateFailed:_2%,_keepSpec:_true3_false
    - rollout/internal/scenarios TestUpdateWaitsWhileOldPodsFailToo/canary:_{nodes:_1},_bakeTime:_10m,_skipDownNodes:_true,_maxFailed:_{pods:_1,_deadline:_5m,_rollback:_true},_tolerateFailed:_2%,_keepSpec:_true3_true

- why: Flapping old pods and failing creates no longer keep an update waiting for ever.
  release: "13fe684e"
  tests:
    - rollout/internal/scenarios TestStories/attempt_outage.txt/line-461
    - rollout/internal/scenarios TestStories/attempt_step.txt/line-225

- why: A rejection no longer replaces a pod of another release than the rejected one.
  release: "13fe684e"
  tests:
    - rollout/internal/scenarios TestStories/policy_reject.txt/line-50

- why: The same pods change, but nodes wait with another reason.
  release: "13fe684e"
  tests:
    - rollout/internal/scenarios TestStories/attempt_choice.txt/line-356
    - rollout/internal/scenarios TestStories/attempt_observe.txt/line-1

- why: A node that had no pod before the release counts as sick, so its crash rejects no release.
  release: "13fe684e"
  tests:
    - rollout/internal/scenarios TestStories/attempt_stage.txt/line-148

- why: The same pods change, but the plan writes the record at other times, or has another timer.
  release: "13fe684e"
  tests:
    - rollout/internal/scenarios TestStories/attempt_account.txt/line-113
    - rollout/internal/scenarios TestStories/attempt_account.txt/line-14
    - rollout/internal/scenarios TestStories/attempt_account.txt/line-59
    - rollout/internal/scenarios TestStories/attempt_evidence.txt/line-30
    - rollout/internal/scenarios TestStories/attempt_outage.txt/line-184
    - rollout/internal/scenarios TestStories/attempt_outage.txt/line-376
    - rollout/internal/scenarios TestStories/attempt_outage.txt/line-420
    - rollout/internal/scenarios TestStories/attempt_outage.txt/line-475
    - rollout/internal/scenarios TestStories/attempt_outage.txt/line-918
    - rollout/internal/scenarios TestStories/attempt_select.txt/line-1
    - rollout/internal/scenarios TestStories/attempt_select.txt/line-64
    - rollout/internal/scenarios TestStories/attempt_stable.txt/line-170
    - rollout/internal/scenarios TestStories/attempt_stable.txt/line-70
    - rollout/internal/scenarios TestStories/attempt_step.txt/line-37
    - rollout/internal/scenarios TestStories/policy.txt/line-125
    - rollout/internal/scenarios TestStories/policy_method.txt/line-166
    - rollout/internal/scenarios TestStories/policy_stable.txt/line-162

- why: These tests list all reasons, or all types in the record, and there are new ones.
  release: "13fe684e"
  tests:
    - daemonset/simulate TestPlannerFollowsRecord
    - daemonset/status TestPhaseOfEachWait

- why: These texts have other words.
  release: "13fe684e"
  tests:
    - daemonset/simulate TestFirstLineOfReport
    - daemonset/simulate TestRandomRejections
    - daemonset/status TestComparison/port_of_the_old_pod
