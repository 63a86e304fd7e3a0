package policy_test

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Users write a policy in an annotation or a file.
func ExampleParse() {
	spec, err := policy.Parse([]byte(`
skipDownNodes: true          # nodes that were down before do not stop the update
canary: {nodes: 3}           # or {nodeSelector: {pool: canary}}
waves: [{zone: a}, {zone: b}]
bakeTime: 10m                # for which the pods of canaries and waves must be ready
approval: manual             # canaries and waves wait for the annotation daemonplan.dev/approved-revision
perGroup: {nodeLabel: zone, maxUnavailable: 2}
maxFailed: {pods: 4, deadline: 5m, rollback: true}
window: {start: "22:00", end: "04:00", days: [Mon, Tue, Wed, Thu], timeZone: Europe/Berlin}
`))
	if err != nil {
		fmt.Println(err)
		return
	}
	p, _ := spec.Policy(&appsv1.DaemonSet{}) // Parse has checked the fields
	noon := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	pace := p.Update(rollout.Progress{Desired: 288, Outdated: 288}, noon)
	fmt.Println(pace.Reason, "until", pace.Until)

	_, err = policy.Parse([]byte("bakeTime: 10m"))
	fmt.Println(err)
	// Output:
	// OutsideWindow until 2026-03-10 21:00:00 +0000 UTC
	// line 1: bakeTime: has no effect without canary, steps or waves
}
