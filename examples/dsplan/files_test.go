package main_test

import (
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestOrdinaryFiles requires that files as people have them give the result of a clean file, or a message with the cause.
func TestOrdinaryFiles(t *testing.T) {
	t.Chdir("testdata/files")
	const (
		status, healthy = "status -f ", "status -f healthy.yaml"
		diff            = "diff -f healthy.yaml -with "
		node            = "explain -f healthy.yaml -node "
		update          = "simulate -f healthy.yaml -with with-image.yaml"
		policy          = update + " -policy "
		number          = "simulate -f label-like-number.yaml -with with-image.yaml -policy "
		annotated       = "simulate -f - -with with-image.yaml"
		complete        = `Complete \(Idle\): 3 of 3`
	)
	annotation := func(file string) string {
		quoted := `"` + strings.ReplaceAll(textOf(t, file), "\n", `\n`) + `"`
		return strings.Replace(textOf(t, "healthy.yaml"), "    annotations:\n", "    annotations:\n      daemonplan.dev/rollout-policy: "+quoted+"\n", 1)
	}
	notApplied := strings.Replace(textOf(t, "live-set-env.yaml"), "last-applied-configuration", "other", 1)
	for _, tt := range []struct {
		give     string
		clean    string // a command line with the same output and exit status; empty for none
		stdin    string // for both command lines
		status   int
		out, err string // regular expressions; empty if there must be no text
	}{
		{give: "diff -f two-daemonsets.yaml -with with-helm-test-pod.yaml", clean: diff + "with-same.yaml", out: "template: unchanged"},
		{give: policy + "policy-first-line-indented.yaml", status: 2, err: `policy-first-line-indented.yaml: .*line \d`},
		{give: policy + "-", stdin: textOf(t, "policy-first-line-indented.yaml")[1:], status: 1, out: "1 of 3 nodes complete"},
		{give: annotated, stdin: annotation("policy-first-line-indented.yaml"), status: 1, out: `(?s)0 of 3 nodes complete.*line \d`, err: "lacks the rollout policy"},
		{give: policy + "policy-waves-match-nothing.yaml", status: 1, out: `(?s)0 of 3 nodes complete.*NoCanaryNodes`},
		{give: annotated, stdin: annotation("policy-waves-match-nothing.yaml"), status: 1, out: `(?s)0 of 3 nodes complete.*NoCanaryNodes`, err: "lacks the rollout policy"},
		{
			give: number + "policy-unquoted-number.yaml", clean: number + "-", stdin: `{waves: [{version: "1.30"}], approval: manual}`,
			status: 1, out: "1 of 3 nodes complete",
		},
		{give: status + "annotation-aliases.json", out: "the rollout policy is invalid"},
		{
			give: status + "appended-lists.yaml", clean: status + "-", status: 4, out: `(?s)Stalled.*Complete|Complete.*Stalled`,
			stdin: strings.ReplaceAll(textOf(t, "appended-lists.yaml"), "\napiVersion:", "\n---\napiVersion:"),
		},
		{give: diff + "with-no-namespace.yaml", clean: diff + "with-image.yaml", out: "^# demo/agent\n", err: "using demo/agent"},
		{give: "diff -f two-daemonsets.yaml -n demo -with with-no-namespace.yaml", clean: "diff -f two-daemonsets.yaml -with with-image.yaml", out: "^# demo/agent\n"},
		{give: diff + "with-misindented.yaml", status: 1, out: `with-misindented.yaml.*spec.template.tolerations`},
		{give: diff + "with-misspelled.yaml", status: 1, out: `with-misspelled.yaml.*maxUnavaliable`},
		{give: node + "node-misplaced-taints.yaml", status: 1, err: `node-misplaced-taints.yaml.*taints`},
		{give: node + "node-effect-case.yaml", status: 1, err: `node-effect-case.yaml.*NO_SCHEDULE`},
		{give: status + "pods-of-other-namespace.yaml", status: 3, out: "creating 3 pods", err: "counts 3 pods"},
		{give: status + "one-node-of-three.yaml", out: "1 of 1", err: "counts 3 nodes"},
		{give: policy + "policy-paused.yaml -policy policy-skip-down.yaml", status: 2, err: "-policy: it is given twice"},
		{give: update + " -with with-same.yaml", status: 2, err: "-with: it is given twice"},
		{give: policy + "policy-empty.yaml", clean: update, out: "3 of 3 nodes complete", err: "policy-empty.yaml: is empty"},

		{give: status + "no-revisions.yaml", clean: healthy, out: complete, err: "no ControllerRevisions"},
		{give: status + "no-revisions-after-undo.yaml", status: 1, out: "deleting 1 pod", err: "no ControllerRevisions.*wrong"},
		{give: "status" + strings.Repeat(" -f no-revisions.yaml", 50), clean: healthy, out: complete, err: `\b50 files\b`},
		{
			give:   "status" + strings.Repeat(" -f no-revisions-after-undo.yaml", 50),
			status: 1, out: "deleting 1 pod", err: "^dsplan: [^:]*no ControllerRevisions.*50 files",
		},
		{give: status + "cluster-info", clean: healthy, out: complete, err: "skipped.* 1"},
		{
			give:  status + "cluster-info/nodes.json cluster-info/demo/daemonsets.json cluster-info/demo/pods.json",
			clean: healthy, out: complete, err: "no ControllerRevisions",
		},
		{give: status + "cluster-info/demo cluster-info/nodes.json", clean: healthy, out: complete, err: "no ControllerRevisions"},
		{give: status + "cluster-info.txt", clean: healthy, out: complete, err: "no ControllerRevisions"},
		{give: status + "array.json", clean: healthy, out: complete},
		{give: status + "quoted-null.yaml", clean: healthy, out: complete},
		{give: status + "log-line-above.yaml", clean: healthy, out: complete, err: "skipped.*E0310"},
		{give: status + "healthy.yaml.gz", clean: healthy, out: complete},
		{give: diff + "with-helm-oci-header.yaml", clean: diff + "with-image.yaml", out: "template: changed", err: "skipped.*Pulled:"},
		{give: "diff -f live-host-port.yaml -with with-host-network.yaml", clean: diff + "with-same.yaml", out: "template: unchanged"},
		{give: "diff -f live-set-env.yaml -with with-same.yaml", clean: diff + "with-same.yaml", out: "template: unchanged"},
		{give: "simulate -f live-set-env.yaml -with with-same.yaml", clean: "simulate -f live-set-env.yaml", out: "Complete"},
		{give: "simulate -f live-set-env.yaml -with with-image.yaml", clean: "simulate -f live-set-env.yaml -image agent=agent:v2", out: "Complete"},
		{give: "diff -f - -with with-same.yaml", stdin: notApplied, out: `(?s)replaced on 3 nodes.*assumed: .*\[agent\].env\n`},
		{give: "diff -o json -f - -with with-same.yaml", stdin: notApplied, out: `"assumedRemoved":\["spec.template.spec.containers\[agent\].env"`},
		{give: "simulate -f - -with with-same.yaml", stdin: notApplied, out: "Complete", err: "demo/agent: assumed: "},
		{give: diff + "with-patch.yaml", status: 1, out: "selector.*missing.*whole manifest"},
		{give: diff + "-", stdin: textOf(t, "with-image.yaml"), clean: diff + "with-image.yaml", out: "pods are replaced on 3 nodes"},
		{give: "simulate -f healthy.yaml -with with-no-namespace.yaml", clean: update, out: "3 of 3 nodes complete", err: "using demo/agent"},
		{give: policy + "policy-match-labels.yaml", clean: policy + "-", stdin: `canary: {nodeSelector: {canary: "true"}}`, out: "3 of 3 nodes complete"},
		{give: policy + "policy-one-day.yaml", clean: policy + "-", stdin: "{canary: {nodes: 1}, bakeTime: 24h}", out: "Complete after 24h"},
		{
			give: policy + "policy-day-names.yaml", clean: policy + "-", stdin: `window: {start: "22:00", end: "00:00", days: [Mon]}`,
			out: "Complete after 154h",
		},
	} {
		t.Run(tt.give[:min(len(tt.give), 100)], func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			got := dsplan(tt.stdin, strings.Fields(tt.give)...)
			runtime.ReadMemStats(&after)
			assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(200<<20), "small files need little memory")
			assert.Equal(t, tt.status, got.status)
			assert.Regexp(t, tt.out, got.out)
			assert.Regexp(t, tt.err, got.err)
			assert.Equal(t, tt.out == "", got.out == "", got.out)
			assert.Equal(t, tt.err == "", got.err == "", got.err)
			if tt.clean != "" {
				assert.Equal(t, dsplan(tt.stdin, strings.Fields(tt.clean)...), outcome{status: got.status, out: got.out})
			}
		})
	}
}
