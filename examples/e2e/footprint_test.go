package e2e_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func footprintSpecs() map[string]string {
	const (
		limited = "containers: [{name: a, image: a, resources: {limits: {cpu: 500m, memory: 1Gi, example.com/gpu: 1}, requests: {memory: 64Mi}}}]\n"
		pages   = "containers: [{name: a, image: a, resources: {limits: {cpu: 1, hugepages-2Mi: 4Mi}}}]\n"
		ports   = "containers: [{name: a, image: a, ports: [{containerPort: 80}, {containerPort: 53, hostPort: 53, protocol: UDP}]}]\n"
		sidecar = "initContainers: [{name: s, image: a, restartPolicy: Always, ports: [{containerPort: 90}], resources: {limits: {cpu: 1}}}]\n"
		keys    = "topologyKey: zone, labelSelector: {}, matchLabelKeys: [app, missing]"
		term    = "{" + keys + ", mismatchLabelKeys: [tenant]}"
		terms   = "{requiredDuringSchedulingIgnoredDuringExecution: [" + term + ", {topologyKey: zone}], " +
			"preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: " + term + "}]}"
	)
	return map[string]string{
		"nothing":             "",
		"limits":              limited,
		"tiny":                "containers: [{name: a, image: a, resources: {limits: {cpu: 100u}}}]",
		"init":                "initContainers: [{name: i, image: a, resources: {limits: {cpu: 2}}}]",
		"ports":               ports + sidecar,
		"host-network":        ports + sidecar + "hostNetwork: true",
		"pod-limits":          "resources: {limits: {cpu: 4, memory: 2Gi}}",
		"pod-and-containers":  limited + sidecar + "resources: {limits: {cpu: 4, memory: 2Gi}}",
		"pod-requests":        limited + "resources: {requests: {cpu: 1}}",
		"huge-pages":          pages + "resources: {requests: {cpu: 1}}",
		"huge-pages-of-pod":   pages + "resources: {limits: {cpu: 2, hugepages-2Mi: 8Mi}}",
		"node-critical":       "priorityClassName: system-node-critical",
		"cluster-critical":    "priorityClassName: system-cluster-critical",
		"affinity":            "affinity: {podAffinity: " + terms + ", podAntiAffinity: " + terms + "}",
		"spread":              "topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, " + keys + "}]",
		"defaults-of-volumes": "volumes: [{name: v, rbd: {monitors: [m], image: i}}]",
	}
}

// TestFootprintPodsAreLikeStoredPods compares the whole spec, apart from what ignoreUnscheduled names.
func TestFootprintPodsAreLikeStoredPods(t *testing.T) {
	t.Parallel()
	s := newFixture(t, sharedPlane(t), "footprint", 0)
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "future", Labels: map[string]string{pool: s.ns}}}
	for name, fields := range footprintSpecs() {
		ds := s.newDaemonSet(name)
		template := &ds.Spec.Template
		template.Labels = map[string]string{"app": name, "tenant": "a"}
		template.Spec.AutomountServiceAccountToken, template.Spec.ServiceAccountName = new(false), "default"
		require.NoError(t, yaml.UnmarshalStrict([]byte(fields), &template.Spec), name)

		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: template.Labels}, Spec: template.Spec}
		stored, err := s.client.CoreV1().Pods(s.ns).Create(s.ctx, pod, metav1.CreateOptions{})
		require.NoError(t, err, name)
		storedSet, err := s.client.AppsV1().DaemonSets(s.ns).Create(s.ctx, ds, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		require.NoError(t, err, name)

		for _, set := range []*appsv1.DaemonSet{ds, storedSet} {
			footprint := daemonset.NewFootprints([]*appsv1.DaemonSet{set}, daemonset.Options{}).OnNode(node)
			require.Len(t, footprint.Pods, 1, name)
			assert.Equal(t, ignoreUnscheduled(t, stored), ignoreUnscheduled(t, footprint.Pods[0]), name)
		}
	}
}

// ignoreUnscheduled returns the spec without fields that no scheduler reads, or whose default means the same as no value.
// It also leaves out tolerations, which the controller adds.
func ignoreUnscheduled(t *testing.T, pod *corev1.Pod) string {
	t.Helper()
	spec := pod.Spec.DeepCopy()
	spec.Tolerations, spec.EnableServiceLinks, spec.PreemptionPolicy = nil, nil, nil
	if spec.Priority != nil && *spec.Priority == 0 {
		spec.Priority = nil
	}
	if spec.Resources != nil {
		spec.Resources.Limits = nil
	}
	text, err := yaml.Marshal(spec)
	require.NoError(t, err)
	return string(text)
}
