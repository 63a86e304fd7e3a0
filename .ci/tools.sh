# Installs the tools of the scripts in this folder. Source it after common.sh.

# tools keeps the installed tools between runs.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/daemonplan/tools

# go_tool builds a program, unless it has done that before, and prints its path. The arguments are PACKAGE@VERSION, or PACKAGE and the
# folder of a module that requires it.
go_tool() {
	local package=$1 module=${2:-} name program unfinished
	name=$(basename "${package%@*}")
	program=$tools/$name-$({ go version && echo "$package" && cat /dev/null ${module:+"$module/go.mod"}; } | git hash-object --stdin)
	if [[ ! -x $program ]]; then
		mkdir -p "$tools" && unfinished=$(mktemp -d "$program.XXXXXX") || return
		GOWORK=off GOBIN=$unfinished run go -C "${module:-.}" install -ldflags='-s -w' "$package" >&2 || return
		mv "$unfinished/$name" "$program" && rmdir "$unfinished" || return
	fi
	printf '%s\n' "$program"
}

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

can_use_apt() {
	command -v apt-get >/dev/null && [[ $(id -u) == 0 ]]
}

has_browser() {
	command -v chromium >/dev/null && command -v chromedriver >/dev/null
}

# need_browser installs the browser that tests look at pictures with, if that is possible.
need_browser() {
	if ! has_browser && can_use_apt; then
		run apt-get update -q
		run env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends chromium chromium-driver
	fi
}

# need_ip installs the program that .ci/only-loopback needs, if that is possible.
need_ip() {
	if ! command -v ip >/dev/null && can_use_apt; then
		run apt-get update -q
		run env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends iproute2
	fi
}

# need_promtool unpacks the package of Debian, because an installation would start a server. That of conda-forge has no promtool.
need_promtool() {
	local package=prometheus
	if command -v promtool >/dev/null || ! can_use_apt; then
		return
	fi
	run apt-get update -q
	if [[ $(apt-cache search --names-only '^promtool$') ]]; then
		package=promtool
	fi
	(cd "$tmp" && run apt-get download -q "$package")
	dpkg-deb --extract "$tmp/$package"_*.deb "$tmp/prometheus"
	PATH=$PATH:$tmp/prometheus/usr/bin
	run promtool --version
}
