package main_test

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/assert"
)

const keepSpec = "{keepSpec: true, maxFailed: {pods: 1, deadline: 5m, rollback: true}}"

// podSpec returns the pod spec of a release, as the API server stores it. The bad one, v2, has another selector and fits on no node.
func podSpec(release string) string {
	selector, resources := "pool: main", ""
	if release == "v2" {
		selector, resources = "os: linux", `requests: {cpu: "8"}`
	}
	return fmt.Sprintf(`{nodeSelector: {%s}, dnsPolicy: ClusterFirst, restartPolicy: Always, schedulerName: default-scheduler,
    securityContext: {}, terminationGracePeriodSeconds: 30, containers: [{name: agent, image: "agent:%s", resources: {%s},
    imagePullPolicy: IfNotPresent, terminationMessagePath: /dev/termination-log, terminationMessagePolicy: File}]}`, selector, release, resources)
}

// release describes a cluster with the nodes n1 to n4, and the node other, which no template selects.
type release struct {
	template  string   // of the DaemonSet; empty means v2
	policy    string   // empty means keepSpec
	steered   bool     // the strategy is OnDelete
	metadata  string   // more annotations
	revisions []string // oldest first, as "HASH NUMBER", followed by the fields of the record, if there is one
	pods      string   // the revision on each node; "-" means no pod, and the suffix "!" a crash loop
}

func (r release) manifest(template string) string {
	strategy := "RollingUpdate"
	if r.steered {
		strategy = "OnDelete"
	}
	return fmt.Sprintf(`apiVersion: apps/v1
kind: DaemonSet
metadata:
  namespace: demo
  name: agent
  annotations: {daemonplan.dev/rollout-policy: '%s', %s}
spec:
  selector: {matchLabels: {app: agent}}
  updateStrategy: {type: %s}
  template: {metadata: {labels: {app: agent}}, spec: %s}
`, cmp.Or(r.policy, keepSpec), r.metadata, strategy, podSpec(template))
}

func (r release) dump() string {
	const owner = `ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: "1", controller: true}]`
	created := map[string]string{"v1": "2026-03-01T00:00:00Z", "v2": "2026-03-10T11:00:00Z"}
	ds := strings.Replace(r.manifest(cmp.Or(r.template, "v2")), "  name: agent\n", "  name: agent\n  uid: '1'\n  generation: 2\n", 1)
	objects := []string{ds + "status: {observedGeneration: 2}", "{apiVersion: v1, kind: Node, metadata: {name: other}}"}
	for _, revision := range r.revisions {
		words, record := strings.SplitN(revision, " ", 3), ""
		if len(words) == 3 {
			record = fmt.Sprintf(`daemonplan.dev/rollout-record: '{"version": 1, "attempt": %s, "started": "2026-03-10T11:00:00Z", %s}'`, words[1], words[2])
		}
		objects = append(objects, fmt.Sprintf(`{apiVersion: apps/v1, kind: ControllerRevision, revision: %s,
  metadata: {namespace: demo, name: agent-%s, creationTimestamp: %q, labels: {app: agent, controller-revision-hash: %[2]s}, annotations: {%[4]s}, %s},
  data: {spec: {template: {$patch: replace, metadata: {labels: {app: agent}}, spec: %s}}}}`, words[1], words[0], created[words[0]], record, owner, podSpec(words[0])))
	}
	for i, pod := range strings.Fields(r.pods) {
		objects = append(objects, fmt.Sprintf(`{apiVersion: v1, kind: Node, metadata: {name: n%d, labels: {pool: main, os: linux}}, status: {allocatable: {cpu: "4", pods: "9"}}}`, i+1))
		hash, crashes := strings.CutSuffix(pod, "!")
		since, ready, containers := created[hash], "True", ""
		if crashes {
			since, ready, containers = "2026-03-10T11:30:00Z", "False", "{name: agent, restartCount: 9, state: {waiting: {reason: CrashLoopBackOff}}}"
		}
		if hash != "-" {
			objects = append(objects, fmt.Sprintf(`{apiVersion: v1, kind: Pod, spec: {nodeName: n%d},
  metadata: {namespace: demo, name: agent-n%[1]d, creationTimestamp: %[2]q, labels: {app: agent, controller-revision-hash: %s}, %s},
  status: {phase: Running, containerStatuses: [%s], conditions: [{type: Ready, status: %q, lastTransitionTime: %[2]q}]}}`, i+1, since, hash, owner, containers, ready))
		}
	}
	return strings.Join(objects, "\n---\n") + "\n"
}

// The revisions after the controller has begun the return, and while only the record of v2 has the rejection.
var (
	returning = []string{`v2 2`, `v1 3 "stable": "v1", "rejected": ["v2"], "undone": "v2", "undoneOn": ["n1"]`}
	stopped   = []string{`v1 1`, `v2 2 "stable": "v1", "rejected": ["v2"], "undone": "v2", "undoneOn": ["n1"]`}
	updating  = []string{`v1 1`, `v2 2 "stable": "v1"`}
)

// TestRejection compares what all commands say about a release that is given up with the files in testdata/rejection.
func TestRejection(t *testing.T) {
	const rollback = "maxFailed: {pods: 1, deadline: 5m, rollback: true}"
	for _, tt := range []struct {
		name string
		give release
		want int // the exit status of the command status
	}{
		{"rejects", release{revisions: updating, pods: "v2! v2 v1 v1"}, 4},
		{"return-begins", release{revisions: stopped, pods: "v2! v2 v1 v1"}, 4},
		{"returning", release{revisions: returning, pods: "v1 v2 v2 v1"}, 4},
		{"returned", release{revisions: returning, pods: "v1 v1 v1 v1"}, 4},
		{"returned-invalid-policy", release{revisions: returning, pods: "v1 v1 v1 v1", policy: "keepSpec: yes please"}, 4},
		{"stable-fails", release{revisions: returning, pods: "v1! v2 v2 v1"}, 4},
		{"paused", release{revisions: returning, pods: "v1 v2 v2 v1", metadata: "daemonplan.dev/paused: 'true'"}, 4},
		{"stable-missing", release{revisions: stopped[1:], pods: "v2! v2 v1 v1"}, 4},
		{"steered-rejects", release{steered: true, revisions: updating, pods: "v2! v2 v1 v1"}, 4},
		{"steered", release{steered: true, revisions: stopped, pods: "v2! v2 - v1"}, 4},
		{"steered-everywhere", release{steered: true, revisions: updating, pods: "v2 v2 v2 v2", metadata: "daemonplan.dev/order: 1 reject v2"}, 4},
		{"gone-back", release{template: "v1", revisions: returning, pods: "v1 v1 v1 v1"}, 0},
		{"steered-gone-back", release{template: "v1", steered: true, revisions: returning, pods: "v1 v1 v1 v1"}, 0},
		{"rolls-back", release{policy: rollback, revisions: updating, pods: "v2! v2 v1 v1"}, 4},
		{"rolled-back", release{template: "v1", policy: rollback, revisions: []string{`v2 2`, `v1 3 "stable": "v1", "undone": "v2", "undoneOn": ["n1"]`}, pods: "v1 v1 v1 v1"}, 0},
		{"malformed-order", release{template: "v1", revisions: []string{`v1 1 "stable": "v1"`}, pods: "v1 v1 v1 v1", metadata: "daemonplan.dev/order: reject v1"}, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var text strings.Builder
			run := func(args ...string) outcome { return dsplan(tt.give.dump(), append(args, "-f", "-")...) }
			for _, command := range []string{"status", "explain", "plan -o summary", "simulate"} {
				got := run(strings.Fields(command)...)
				assert.Empty(t, got.err, command)
				assert.NotRegexp(t, `rollout restart|(?m:rollout undo( --namespace \S+ \S+|\.)$)`, got.out, "%s must not select the bad revision", command)
				fmt.Fprintf(&text, "$ dsplan %s\n%s\n", command, essentials(got.out))
			}
			for _, template := range []string{"v1", "v2", "v3"} {
				got := run("diff", "-with", write(t, "new.yaml", tt.give.manifest(template))[0])
				fmt.Fprintf(&text, "$ dsplan diff -with %s.yaml\n%s\n", template, essentials(got.out))
			}
			plantest.GoldenText(t, "testdata/rejection/"+tt.name+".txt", text.String())

			status := run("status", "-o", "json")
			assert.Equal(t, tt.want, status.status)
			assert.Contains(t, status.out, map[int]string{0: `"kstatus":"Current"`, 4: `"kstatus":"Failed"`}[tt.want])
			assert.Equal(t, min(tt.want, 1), run("simulate").status)
		})
	}
}

// essentials removes the lines that do not depend on a rejection.
func essentials(out string) string {
	return regexp.MustCompile(`(?m)^(# demo|  spec\.|note:? +The input|assumed:|  They stay|strategy:|pods  |worst |writes |n\d \||    0s|1 other node).*\n`).ReplaceAllString(out, "")
}

// TestSimulateKeepSpec simulates a bad release with the policy for production.
func TestSimulateKeepSpec(t *testing.T) {
	got := dsplan("", "simulate", "-f", "testdata/policies/cluster.yaml", "-policy", "production", "-stuck", "1")
	assert.Equal(t, 1, got.status)
	assert.Regexp(t, `outcome +RolledBack after 5m\d+s: the template is rejected\n(?s).*0 of 12 nodes complete`, got.out)
	assert.Regexp(t, `rollback +The pods return to the stable revision 766f7784bd. The template stays, and its revision \w+ stays rejected`, got.out)
	assert.Contains(t, got.out, "audit      passed")
}

func TestRejectionInJSON(t *testing.T) {
	returned := release{revisions: returning, pods: "v1 v1 v1 v1"}
	for command, want := range map[string]string{
		"plan":     `"revision":\{"name":"agent-v1".*"phase":"Rejected".*"rejected":"v2"`,
		"status":   `"updated":0,.*"done":0,"restored":4,`,
		"explain":  `"name":"agent-n1","updated":false,`,
		"simulate": `"outcome":"RolledBack".*"rejected":"v2"`,
	} {
		assert.Regexp(t, want, dsplan(returned.dump(), command, "-f", "-", "-o", "json").out)
	}
	returned.template = "v1"
	got := dsplan(returned.dump(), "diff", "-f", "-", "-o", "json", "-with", write(t, "new.yaml", returned.manifest("v2"))[0])
	assert.Contains(t, got.out, `"template":{"changed":true,"before":"agent-v1","after":"agent-v2","rejected":true,"replaced":0}`)
}
