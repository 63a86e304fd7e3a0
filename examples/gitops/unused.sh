#!/bin/sh
# Prints the ConfigMaps and Secrets with the label generated-for that no workload, revision or pod names. It deletes nothing.
# Give that label only to objects that pods read. The script does not know other users, such as an Ingress.
set -eu

# Other flags of kubectl, such as a selector, could hide a pod that needs an object.
if [ $# != 2 ] || [ "$1" != -n ]; then
	echo "usage: unused.sh -n NAMESPACE" >&2
	exit 2
fi

generated=$(kubectl get configmaps,secrets --namespace="$2" --selector=generated-for --output=name)
users=$(kubectl get all,controllerrevisions --namespace="$2" --output=json)
for object in $generated; do
	case $users in
	*"${object#*/}"*) ;;
	*) echo "$object" ;;
	esac
done
