# The steps that ".ci/run all" adds, and the search before a release. .ci/run sources this file.

# Only these steps run the tests that match one of these expressions; see check_every_test_ran.
second_tier_tests=(
	'^./examples/e2e[/ ]'
	'^./examples/images '
	' TestImporterVersions$'
	' TestKubernetesIntegrationSuite$'
	' (TestClaimsCanUseCPU|TestRollbackOfPodNetworkKeepsTheTemplate)$' # they need the k8s.io/api of "newest"
)

# The tests of examples/gitops that need a deploy tool.
gitops_tests=(TestArgoCD TestArgoCDHealth TestFluxFiles TestFluxInstallsNothingOptional)

# need_versions sets DAEMONPLAN_E2E_VERSIONS. Without micromamba, it excuses the tests that match the expression.
need_versions() {
	local versions status=0
	versions=$(.ci/kubernetes) || status=$?
	case $status in
	0) export DAEMONPLAN_E2E_VERSIONS=$versions ;;
	3) cannot_test "no micromamba here, for the deploy tools and older versions of Kubernetes" "$1" ;;
	*) fail "cannot install the deploy tools and older versions of Kubernetes" ;;
	esac
}

step_e2e-rest() {
	[[ $(go env GOOS) == linux ]] || cannot_test "the kubelet needs Linux" ' Test(Kubelet|Diagnosis)$'
	need_versions ' Test(HelmResults|OtherVersions|ClusterUpgrade)$'
	# These tests measure memory, so the garbage collector keeps its defaults.
	DAEMONPLAN_SECONDS=60 recorded go test -json -vet=off -timeout=90m -skip "$(pattern "${e2e_core[@]}" "${gitops_tests[@]}")" ./examples/e2e/...
}

# step_gitops runs without a network, because the controller of Argo CD serves its metrics on all addresses.
step_gitops() {
	need_versions "$(printf ' %s$\n' "${gitops_tests[@]}")"
	[[ ${DAEMONPLAN_E2E_VERSIONS:-} ]] || return 0
	need_ip
	if .ci/only-loopback true; then
		go_test_only "${gitops_tests[@]}" -- -exec "'$root/.ci/only-loopback'" ./examples/e2e
	else
		cannot_test "cannot make a network namespace here, for Argo CD" ' TestArgoCD$'
		go_test -run "$(pattern "${gitops_tests[@]}")" ./examples/e2e
	fi
}

# step_integration runs the integration suite of Kubernetes, and searches longer for a difference from the stock controller.
step_integration() {
	# With -trimpath, the test server of Kubernetes cannot find its source. These variables of Bazel point it to the module cache.
	TEST_SRCDIR=$(go env GOMODCACHE) TEST_WORKSPACE=. DAEMONPLAN_SECONDS=60 \
		go_test_only TestKubernetesIntegrationSuite TestDifferential -- ./examples/upstream
}

# step_histories-rest plays three actions in the variants for which "histories" plays two, except in the recipes.
step_histories-rest() {
	DAEMONPLAN_DEPTH=3 go_test_only TestHistories/{production/budget-2,{no-keepSpec,approval}/budget-{1,2}}/{controller,steering} -- \
		-cpu=1 ./rollout/internal/scenarios
}

# step_compatibility is "apidiff" and "outputs" for all releases.
step_compatibility() {
	.ci/apidiff
	DAEMONPLAN_SEEDS=more go_test_only TestCompareWithReleases -- ./examples/dsplan
}

# step_old-tests runs the tests of the last release. They are not recorded, because they must not count for present tests of the same name.
step_old-tests() {
	.ci/old-tests
}

# step_soak runs the race detector for longer on the Driver and the reader of dumps, and on the examples that use them.
step_soak() {
	use_race_detector
	DAEMONPLAN_SEEDS=more go_test -race -shuffle=on ./clusterapi ./clusterapi/steering ./daemonset/dump
	DAEMONPLAN_SEEDS=all go_test_only TestSoak -- -race ./clusterapi
	go_test -race -shuffle=on ./examples/{quickstart,scheduler,dsplan}
}

step_32bit() {
	run env GOOS=linux GOARCH=386 go vet "${core[@]}"
	run env GOOS=linux GOARCH=386 go test -vet=off -c -o "$tmp/386.test" ./rollout
	if "$tmp/386.test" -test.run '^$' >/dev/null 2>&1; then
		export GOARCH=386 GOMEMLIMIT=1GiB # the limit keeps the heap within 32 bits
		go_test -shuffle=on "${core[@]}"
		DAEMONPLAN_SEEDS=more go_test ./daemonset/dump # a small run reads no huge files
	else
		note "this machine does not run 386 programs; their tests were compiled by vet"
	fi
}

# step_lowest uses the lowest versions of Go and Kubernetes that an importer may have.
step_lowest() {
	local module
	export GOWORK=off
	for module in "${modules[@]}"; do
		if [[ $module == . ]]; then
			# The golden plans of the root module contain hashes of the newest version, so its tests are only compiled.
			GOTOOLCHAIN=go1.25.0 run go vet ./...
		elif [[ " ${libraries[*]} " == *" $module "* ]]; then
			(cd "$module" && GOTOOLCHAIN=go1.25.0 go_test -skip "$(pattern TestImporterVersions)" ./...)
		elif ! is_program "$module"; then
			go -C "$module" list -export -test ./... >/dev/null # an example must compile without the workspace
		fi
	done
}

# step_newest tests the library with a k8s.io/api that is newer than that of the workspace. It uses a copy of the checkout,
# because some tests start go themselves, and would not see a -modfile.
step_newest() {
	export GOTOOLCHAIN=go1.27.3 GOWORK=off
	mkdir "$tmp/newest"
	git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$tmp/newest"
	cd "$tmp/newest"
	run go get k8s.io/api@v0.38.0 k8s.io/apimachinery@v0.38.0
	run go mod tidy
	go_test ./...
}

# step_importers builds a program with each supported version of client-go.
step_importers() {
	go_test_only TestImporterVersions -- ./clusterapi/clientgo
}

step_install() {
	.ci/install
}

step_release() {
	# The configuration of goreleaser must add -trimpath and turn cgo off by itself.
	CGO_ENABLED=1 GOFLAGS=${GOFLAGS//-trimpath/} optional "goreleaser cannot be installed here; the release archives are not checked" .ci/release --check
}

# step_deploy runs the programs from their images, and checks the alert rules and the configuration in docs/install.md.
step_deploy() {
	local program
	[[ $(go env GOOS) == linux ]] || cannot_test "this is not Linux" '^./examples/images '
	(cd examples/images && go_test -short .)
	need_promtool
	if ! command -v promtool >/dev/null; then
		note "no promtool here; the tests of the alert rules are skipped"
		return
	fi
	for program in steer controller; do
		cp "examples/$program/alerts.yaml" "$tmp"
		sed "s/PROGRAM/daemonplan-$program/g" .ci/alerts_test.yaml >"$tmp/alerts_test.yaml"
		run promtool check rules "examples/$program/alerts.yaml"
		run promtool test rules "$tmp/alerts_test.yaml"
	done
	# The promtool of Debian 12 is built without the discovery of Kubernetes.
	sed -n '/^rule_files:/,/^```/p' docs/install.md | sed '$d; /kubernetes_sd_configs:/,/namespaces:/d' >"$tmp/prometheus.yaml"
	run promtool check config "$tmp/prometheus.yaml"
}

# fuzz runs one target. Some Go releases report the end of the fuzzing time itself as a
# failure; that is told apart by its message and tried once more.
fuzz() {
	local command=(go test -vet=off -run='^$' -fuzz="^$2\$" -fuzztime="${FUZZTIME:-5s}" -fuzzminimizetime=5x "$1")
	if run "${command[@]}" 2>&1 | tee "$tmp/log"; then
		return
	fi
	if ! grep -q 'context deadline exceeded' "$tmp/log" || grep -q 'Failing input written' "$tmp/log"; then
		fail "fuzz target $2 of $1"
	fi
	run "${command[@]}"
}

# step_fuzz finds the targets in the source, because go test -list links the tests of every package.
step_fuzz() {
	local targets target
	targets=$(grep -rEo --include='*_test.go' --exclude-dir=testdata '^func Fuzz\w*' ./* | sed 's/:func /:/' | sort) ||
		fail "no fuzz target was found"
	for target in $targets; do
		fuzz "${target%/*}" "${target##*:}"
	done
}

# step_seeds repeats the searches of the first tier with all their seeds, and with longer histories. It is in neither tier.
step_seeds() {
	local packages
	packages=$(searching_packages)
	export DAEMONPLAN_SEEDS=all
	go_test -skip "$(pattern TestMishaps TestRates TestCompareWithReleases)" $packages
	DAEMONPLAN_DEPTH=4 go_test_only TestHistories/production/budget-1/{controller,steering} -- ./rollout/internal/scenarios
}
