package dump_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// A simulation checks a pod that waits for the scheduler, so a dump must keep what that pod needs from a node.
func TestTrimKeepsNeedsOfUnboundPods(t *testing.T) {
	const node = nodeYAML + "status: {allocatable: {pods: 1}, declaredFeatures: [Other], nodeInfo: {operatingSystem: linux}}\n"
	const pod = podYAML + `  labels: {app: agent}
spec:
  os: {name: windows}
  hostNetwork: true
  hostUsers: false
  containers:
  - {name: a, restartPolicyRules: [{action: RestartAllContainers}], volumeMounts: [{name: v, mountPath: /v}]}
`
	c := dump.Cluster{Trim: true}
	require.NoError(t, c.Read("dump", strings.NewReader(daemonSetYAML+"---\n"+node+"---\n"+pod)))
	objects := c.DaemonSets()[0].Objects
	require.Len(t, objects.Pods, 1)
	spec := &objects.Pods[0].Spec
	assert.Regexp(t, "OSMismatch.*NodeFeatureMissing.*RestartAll.*NodeFeatureMissing.*UserNamespaces",
		fit.NewMatcher(spec, fit.Options{}).Evaluate(objects.Nodes[0], nil).String())
	assert.Len(t, spec.Containers[0].VolumeMounts, 1, "they can have bindMountOptions")
}

func TestTrimsOnlyOnRequest(t *testing.T) {
	const node = nodeYAML + "status: {images: [{names: [agent]}]}\n"
	const pod = podYAML + "  labels: {app: agent}\nspec: {containers: [{name: a, env: [{name: ROLE, value: leader}]}]}\n"
	for trims, want := range map[bool]int{false: 1, true: 0} {
		c := dump.Cluster{Trim: trims}
		require.NoError(t, c.Read("dump", strings.NewReader(daemonSetYAML+"---\n"+node+"---\n"+pod)))
		require.NoError(t, c.Read("copy", strings.NewReader(strings.Replace(pod, "leader", "redacted", 1))))
		ds := c.DaemonSets()[0]
		require.NoError(t, ds.Err, "a redacted copy is no conflict")
		assert.Len(t, ds.Objects.Nodes[0].Status.Images, want)
		assert.Len(t, ds.Objects.Pods[0].Spec.Containers[0].Env, want)
	}
}
