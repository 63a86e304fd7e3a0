#!/bin/sh
# Prints the ConfigMaps and Secrets with the label generated-for that no workload, revision or pod names. It deletes nothing.
# The arguments are flags of kubectl, such as -n agent.
set -eu

generated=$(kubectl get configmaps,secrets --selector=generated-for --output=name "$@")
users=$(kubectl get all,controllerrevisions --output=json "$@")
for object in $generated; do
	case $users in
	*"${object#*/}"*) ;;
	*) echo "$object" ;;
	esac
done
