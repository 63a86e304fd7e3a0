# The results in mishaps.txt and rates.txt that became worse on purpose. UPDATE_GOLDEN=1 refuses any other one. An entry has:
#
#   why        why the result cannot be kept
#   changelog  a sentence that CHANGELOG.md must contain
#   changes    the lines that the failing test prints; each allows only that step
#
# Remove an entry when its results are repaired.
