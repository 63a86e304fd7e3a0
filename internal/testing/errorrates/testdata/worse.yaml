# The results in mishaps.txt and rates.txt that became worse on purpose. UPDATE_GOLDEN=1 refuses any other one. An entry has:
#
#   why        why the result cannot be kept
#   changelog  a sentence that CHANGELOG.md must contain
#   changes    the lines that the failing test prints; each allows only that step
#
# Remove an entry when its results are repaired.

- why: >
    The failed canary fills the budget, so it gets the hotfix first. If each new pod crashes on that node, a good hotfix looks like one that
    crashes everywhere. Only a second canary could tell them apart, and a bad hotfix would then break two nodes with a budget of one.
  changelog: If the node itself makes each new pod crash, a good hotfix is rejected there too.
  changes:
    - calm/50/steered-one-by-one/good-after-latent-node seeds=8 wrong=0 harmed=0 most-harmed=0 -> seeds=8 wrong=7 harmed=0 most-harmed=0

- why: >
    The canary restarts after its bake, as with a leak. The release used to become stable before the second restart. Now it waits, and that
    restart is a failure, of which 2% of these clusters tolerate none. A longer wait would let a leak break all updated nodes.
  changelog: A good release can be rejected if its oldest pod keeps crashing after the bake, or the node of that pod is lost.
  changes:
    - good/flaky-pod/canary/last/10/controller/plain outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/10/controller/prePull outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/10/steer/plain outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/10/steer/prePull outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/2/controller/plain outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/2/controller/prePull outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/2/steer/plain outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/2/steer/prePull outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/3/controller/plain outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/3/controller/prePull outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/3/steer/plain outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/last/3/steer/prePull outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/middle/3/controller/plain outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/middle/3/controller/prePull outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/middle/3/steer/plain outcome=right harmed=0 -> outcome=rejected harmed=0
    - good/flaky-pod/canary/middle/3/steer/prePull outcome=right harmed=0 -> outcome=rejected harmed=0

- why: >
    With seed 7, the node of the canary dies two minutes after its bake. A release that takes its nodes down looks the same.
    A wait would lose all updated nodes to such a release, and a rollback saves most of them.
  changelog: A good release can be rejected if its oldest pod keeps crashing after the bake, or the node of that pod is lost.
  changes:
    - calm/50/policy/good seeds=8 wrong=0 harmed=0 most-harmed=0 -> seeds=8 wrong=1 harmed=0 most-harmed=0
    - calm/50/policy/good-network seeds=8 wrong=0 harmed=0 most-harmed=0 -> seeds=8 wrong=1 harmed=0 most-harmed=0
    - calm/50/steered/good seeds=8 wrong=0 harmed=0 most-harmed=0 -> seeds=8 wrong=1 harmed=0 most-harmed=0
    - calm/50/steered/good-network seeds=8 wrong=0 harmed=0 most-harmed=0 -> seeds=8 wrong=1 harmed=0 most-harmed=0
