# What the scripts of this folder share. They run in the root of the checkout, and have the temporary folder $tmp.
set -Eeuo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
root=$PWD
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

# A clone that belongs to somebody else has no version information to stamp.
export GOFLAGS="-buildvcs=false ${GOFLAGS:-}"

project=github.com/daemonplan/daemonplan

# The names of the releases, oldest first.
release_list=internal/testing/releases/releases.txt
mapfile -t releases < <(cut -d' ' -f1 $release_list)

# The folders of the published modules, and of all modules except the tools.
libraries=(. ./clusterapi/clientgo ./clusterapi/controllerruntime)
programs=(./examples/dsplan ./examples/controller ./examples/steer ./examples/kubectl-dsplan)
mapfile -t modules < <(find . -name go.mod -not -path './.*' -not -path '*/testdata/*' | sed 's,/go.mod$,,' | sort)

run() {
	printf '+ %s\n' "$*"
	"$@"
}

fail() {
	printf '.ci/%s: %s\n' "${0##*/}" "$*" >&2
	return 1
}

# unpack writes the files of a release into the folder $tmp/NAME.
unpack() {
	local commit
	commit=$(grep "^$1 " $release_list | cut -d' ' -f2) || fail "unknown release \"$1\"; the releases are: ${releases[*]}"
	git cat-file -e "$commit" || fail "this clone lacks the release $1; run git fetch --unshallow"
	mkdir "$tmp/$1"
	git archive "$commit" | tar -x -C "$tmp/$1"
}

# import_path prints the import path of a folder.
import_path() {
	printf '%s\n' "$project${1#.}"
}

is_program() {
	[[ " ${programs[*]} " == *" $1 "* ]]
}

# requirements prints the path and version of each module that the module in a folder requires.
requirements() {
	awk '{ sub(/^require /, "") } $2 ~ /^v[0-9]/ && !/=>/ { print $1, $2 }' "$1/go.mod"
}

# siblings prints those requirements that are modules of this repository.
siblings() {
	requirements "$1" | awk -v project="$project" 'index($1, project) == 1'
}

# pinned prints the versions at which the published modules require each other. After .ci/pin there is only one.
pinned() {
	local module
	for module in "${libraries[@]}" "${programs[@]}"; do
		siblings "$module"
	done | cut -d' ' -f2 | sort -u
}
