# Installs pinned tools for .ci/release and .ci/workflows. Source it after common.sh.

# tools keeps the installed tools between runs.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/daemonplan/tools

# from_conda installs NAME==VERSION from conda-forge, unless it has done that before, and prints the path of the program.
from_conda() (
	prefix=$tools/${1/==/-}
	mkdir -p "$tools" || exit 1
	# Several clones may be checked on one machine.
	if command -v flock >/dev/null; then
		exec 9>"$tools/.lock"
		flock 9
	fi
	# The marker comes last, so that an interrupted installation is repeated.
	if [[ ! -f $prefix/.installed ]]; then
		command -v micromamba >/dev/null || exit 1
		printf '+ micromamba create %s\n' "$1" >&2
		rm -rf "$prefix"
		micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$1" >&2 || exit 1
		touch "$prefix/.installed"
	fi
	printf '%s\n' "$prefix/bin/${1%%==*}"
)

# pinned_tool prints the path of the program NAME in VERSION: that in PATH if it has this version, or else that of conda-forge.
pinned_tool() {
	local name=$1 version=$2 printed
	# A Go program without this flag still knows the version of its module.
	printed=$("$name" --version 2>/dev/null || go version -m "$(command -v "$name")" 2>/dev/null | awk '$1 == "mod" { print $3 }') || true
	if grep -qE "(^|[ v])${version//./\\.}\$" <<<"$printed"; then
		command -v "$name"
	else
		from_conda "$name==$version"
	fi
}

# unavailable ends the script with the exit status 3, on which .ci/run skips it.
unavailable() {
	fail "cannot install $1 $2; put micromamba, or that version of $1, into PATH" || exit 3
}
