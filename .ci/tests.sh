# Runs tests for the steps, and finds the tests that no step has run. .ci/run sources this file, and sets $results and $gotestsum.

# recorded runs a command that prints the events of go test -json. It shows the failures, and notes each test that has passed.
recorded() {
	printf '+ %s\n' "$*"
	"$gotestsum" --format=standard-quiet --hide-summary=skipped --jsonfile="$tmp/events" --raw-command --ignore-non-json-output-lines -- "$@"
	sed -nE 's,^\{"Time":"[^"]*"."Action":"pass"."Package":"'$project'([^"]*)"."Test":"([^"]*)".*,.\1 \2,p' "$tmp/events" |
		tee "$tmp/last-passed" >>"$tmp/passed"
}

# go_test is go test without vet, which the step "lint" runs on all modules. Most tests are faster if they collect garbage less often.
go_test() {
	GOGC=400 recorded go test -json -vet=off -timeout=90m "$@"
}

# go_test_only takes names of tests or subtests, "--", and the arguments of go_test. Unlike -run, it fails if one of them does not run.
go_test_only() {
	local name names=()
	while [[ $1 != -- ]]; do
		names+=("$1")
		shift
	done
	go_test -run "$(pattern "${names[@]}")" "${@:2}"
	for name in "${names[@]}"; do
		grep -q " $name\$" "$tmp/last-passed" || fail "$name does not exist, or was skipped"
	done
}

# pattern prints the value of -run or -skip that matches exactly the named tests or subtests.
pattern() {
	printf '^%s$\n' "$@" | sed 's,/,$/^,g' | paste -sd'|' -
}

# cannot_test takes the reason why this machine cannot run some tests, and an expression for check_every_test_ran that matches them.
cannot_test() {
	note "$1; some tests are skipped"
	printf '%s\n' "$2" >>"$results/excused"
}

# check_every_test_ran fails if a test of the source has passed in no step, as after a skip, a build tag or a wrong pattern.
# It ignores the lines "./FOLDER TestName" that match one of its arguments. The linter finds the examples that do not run.
check_every_test_ran() {
	local declared missing
	# These functions are no tests. The last two are programs, which TestDefects and .ci/mirror start.
	printf '%s\n' "$@" ' TestMain$' '/contract TestDefect$' '/mirror TestWriteList$' >>"$results/excused"
	declared=$(git grep --untracked -oE '^func (Test|Fuzz)\w*' -- '*_test.go' ':!*/testdata/*' |
		sed -E 's,^,./,; s,/[^/]*:func , ,' | grep -vEf "$results/excused" | sort -u)
	missing=$(sort -u "$results"/*/passed | comm -23 <(printf '%s\n' "$declared") -)
	[[ $missing ]] || return 0
	printf '\nno step has run these tests; see docs/testing.md:\n%s\n' "$missing"
	end_with_failure "the check that every test has run"
}
