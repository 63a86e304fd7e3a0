# The steps that each change must pass. .ci/run sources this file.

core=(./... ./examples/dsplan/...)
# Slow comparisons take only these releases, so that a new release costs no time. The second tier takes all.
outer_releases=("${releases[0]}" "${releases[-1]}")
# The end-to-end tests of this tier. The step "e2e-rest" runs all others.
e2e_core=(TestContract TestScenarios TestPolicy TestSteer TestMethods TestWitness "${outer_releases[@]/#/TestProgramUpgrade/}")

step_tidy() {
	.ci/tidy -diff
}

# step_generate runs the lines go:generate with the controller-gen of .ci/generate, and fails if that changes a file.
step_generate() {
	local tool=sigs.k8s.io/controller-tools folders=(examples/operator examples/e2e/crd) version generator lines file line words folder
	version=$(GOWORK=off go -C .ci/generate list -m -f '{{.Version}}' $tool)
	generator=$(go_tool $tool/cmd/controller-gen .ci/generate)
	mkdir "$tmp/before"
	tar -c "${folders[@]}" | tar -x -C "$tmp/before"
	lines=$(grep -r --include='*.go' '^//go:generate ' "${folders[@]}")
	while IFS=: read -r file line; do
		read -ra words <<<"$line"
		[[ ${words[*]:1:3} == "go run $tool/cmd/controller-gen@$version" ]] || fail "$file must run controller-gen@$version"
		(cd "${file%/*}" && run "$generator" "${words[@]:4}")
	done <<<"$lines"
	for folder in "${folders[@]}"; do
		diff -ru "$tmp/before/$folder" "$folder" || fail "generated files in $folder were not current; they are now, so commit them"
	done
}

# step_readme runs the command of the README as a newcomer does, which is a small run.
step_readme() {
	recorded go test -json "${core[@]}"
}

# step_speed runs the benchmarks that have a limit. Nothing may run beside it.
step_speed() {
	run go test -vet=off -run='^$' -bench='^BenchmarkHostileFiles$' -benchtime=3x ./daemonset/dump | tee "$tmp/log"
	grep -q hostile/harmless "$tmp/log" || fail "BenchmarkHostileFiles did not run"
	run go test -vet=off -run='^$' -bench='^BenchmarkScheduling$' -benchtime=3x ./internal/testing/growth | tee "$tmp/log"
	grep -q scheduling-join "$tmp/log" || fail "BenchmarkScheduling did not run"
}

# step_test runs the searches, of which "readme" plays a sample. The four slowest tests have steps of their own.
step_test() {
	local packages
	packages=$(searching_packages)
	need_browser
	has_browser || cannot_test "no chromium and chromedriver here" ' TestBrowser$'
	DAEMONPLAN_SEEDS=more go_test -skip "$(pattern TestMishaps TestRates TestHistories TestCompareWithReleases)" $packages
}

# searching_packages prints the packages in which DAEMONPLAN_SEEDS can change a test.
searching_packages() {
	go list -test -f '{{.ImportPath}} {{join .Deps " "}} ' "${core[@]}" |
		grep -F " $project/internal/testing/gen " | cut -d' ' -f1 | sed -n 's/\.test$//p'
}

# step_modules tests each module that has no step of its own.
step_modules() {
	local module packages=()
	for module in "${modules[@]}"; do
		case $module in
		. | ./examples/dsplan | ./examples/images | ./examples/upstream | ./examples/e2e) ;;
		*) packages+=("$module/...") ;;
		esac
	done
	DAEMONPLAN_SEEDS=more go_test -skip "$(pattern TestImporterVersions)" "${packages[@]}"
}

# step_outcomes plays all mishaps and all kinds of releases. None may be worse than its stored result.
# The tests do one thing at a time, so a second thread would only cost processor time.
step_outcomes() {
	DAEMONPLAN_SEEDS=all go_test_only TestMishaps TestRates -- -cpu=1 ./internal/testing/errorrates
}

# step_histories plays all histories of up to three actions in the main variants, and of two in the others and the recipes.
step_histories() {
	local main=(TestHistories/production/budget-1/{controller,steering})
	DAEMONPLAN_DEPTH=2 go_test_only TestHistories -- -skip "$(pattern "${main[@]}")" -cpu=1 ./rollout/internal/scenarios
	DAEMONPLAN_DEPTH=3 go_test_only "${main[@]}" -- -cpu=1 ./rollout/internal/scenarios
}

step_apidiff() {
	.ci/apidiff "${outer_releases[@]}"
}

# step_outputs compares the JSON keys and exit statuses of dsplan with those of releases.
step_outputs() {
	DAEMONPLAN_SEEDS=more go_test_only "${outer_releases[@]/#/TestCompareWithReleases/}" -- ./examples/dsplan
}

# step_race takes only the Driver and the packages that start goroutines, because the detector makes tests seven times slower.
# In the large package daemonset, only the tests of race_test.go start some.
step_race() {
	local concurrent packages
	use_race_detector
	concurrent=$(git grep --untracked -lE '^\s*go |\.Go\(|\.Parallel\(' -- '*.go' ':!daemonset/race_test.go' | sed "s,^,$project/,; s,/[^/]*$,,")
	packages=$(go list "${core[@]}" | grep -xF "$concurrent")
	go_test -race -shuffle=on ./clusterapi ./clusterapi/steering $packages
	go_test_only $(grep -oE '^func Test\w+' daemonset/race_test.go | cut -d' ' -f2) -- -race ./daemonset
}

use_race_detector() {
	command -v "$(go env CC)" >/dev/null || fail "the race detector needs a C compiler: $(go env CC)"
	export CGO_ENABLED=1
}

# step_upstream compares with the stock controller and scheduler, and runs the unit suite of Kubernetes.
step_upstream() {
	go_test -skip "$(pattern TestKubernetesIntegrationSuite)" ./examples/upstream/...
}

step_e2e() {
	go_test_only "${e2e_core[@]}" -- ./examples/e2e
}

step_workflows() {
	optional "actionlint or shellcheck cannot be installed here; the workflows are not checked" .ci/workflows
}

# step_lint runs the slow linters once for the whole workspace. golangci-lint keeps a cache for each content of the go.mod
# of the current folder. From its own folder, each module would analyse Kubernetes again.
step_lint() {
	local linter module packages=() linters
	linter=$(go_tool github.com/golangci/golangci-lint/v2/cmd/golangci-lint .ci/tools)
	# The linter is faster if it collects garbage less often. The limit leaves room for its analysis of Kubernetes.
	export GOGC=400 GOMEMLIMIT=12GiB GOWORK=$root/go.work
	for module in "${modules[@]}"; do
		printf -- '--- %s\n' "$module"
		if [[ $module == ./examples/images ]]; then
			(cd "$module" && GOWORK=off "$linter" run) # it is not part of the workspace
			continue
		fi
		packages+=("$module/...")
		if is_program "$module"; then
			(cd "$module" && "$linter" run --fast-only)
		else
			(cd "$module" && GOWORK=off "$linter" run --fast-only)
		fi
	done
	# Naming the linters turns the formatters off. --fast-only ran them, because the order of imports depends on the module.
	linters=$("$linter" linters | sed -n '/^Enabled/,/^$/s/^\([a-z0-9_]\{1,\}\)[ :].*/\1/p' | paste -sd,)
	[[ $linters ]] || fail "golangci-lint lists no enabled linter"
	run "$linter" run --enable-only="$linters" "${packages[@]}"
}
