package e2e_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// undoOnFullDisk has a release that stays ready and fills the disk. The kubelet then admits the critical daemon, but no pull pod.
func (r *methodRunner) undoOnFullDisk(t *testing.T) {
	t.Helper()
	s, nodes := r.start(t, 1, "prePull: true", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.PriorityClassName = "system-node-critical" })
	s.change(image("v2"))
	s.waitForEnd()
	nodes[0].fillDisk()
	s.kubectl("", "wait", "node/"+s.node(0), "--for=condition=DiskPressure", "--timeout=2m")

	s.change(image("v3"))
	s.eventually("the message names the rejection", func() (bool, string) {
		conditions := fmt.Sprint(s.get().Status.Conditions)
		return strings.Contains(conditions, "rejects its pull pod (Evicted)"), conditions
	})
	assert.Equal(t, "v2:1", s.versions(), "on the way forward, the old pod stays")

	s.change(image("v1"))
	s.waitForVersions("v1:1")
	s.waitForPhase(steer.Complete)
	assert.Len(t, nodes[0].runs(), 5)
}

// pullUnderLimits has a LimitRange and a quota, and each refuses a pod without requests.
func (r *methodRunner) pullUnderLimits(t *testing.T) {
	t.Helper()
	s, nodes := r.start(t, 1, "prePull: true", func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Containers[0].Resources.Limits = corev1.ResourceList{"cpu": resource.MustParse("100m")}
	})
	s.kubectl(`{"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "ratio"},
		"spec": {"limits": [{"type": "Container", "maxLimitRequestRatio": {"cpu": "2"}}]}}`, "create", "--filename=-")
	s.kubectl("", "create", "quota", "no-best-effort", "--hard=pods=0", "--scopes=BestEffort")
	s.kubectl("", "wait", "quota/no-best-effort", "--for=jsonpath={.status.used.pods}=0", "--timeout=2m")
	s.change(image("v2"))
	s.waitForEnd()
	assert.Equal(t, "v2:1", s.versions())
	assert.Len(t, nodes[0].runs(), 3)
}
