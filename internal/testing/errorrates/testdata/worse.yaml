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
