package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
)

// TestPatchNeedsProof gives bad images to pods whose status could hide them after an update in place.
func TestPatchNeedsProof(t *testing.T) {
	t.Parallel()
	r := &methodRunner{policy: policyOfClass("")}
	r.plane, r.process = controlledPlane(t)
	const canary = "{inPlace: true, canary: {nodes: 1}}"
	for name, probes := range map[string]func(*appsv1.DaemonSet){
		"startup-probe":               withProbes(execProbe("check"), nil),
		"startup-and-readiness-probe": withProbes(execProbe("check"), execProbe("true")),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, nodes := r.start(t, 2, canary, probes)
			s.requireOnlyCanaryGets("v2-unready", nodes)
		})
	}
	t.Run("no-generation", func(t *testing.T) {
		t.Parallel()
		s, nodes := r.start(t, 2, canary, withProbes(nil, execProbe("check")), pullAlways)
		s.removeGenerations()
		s.requireOnlyCanaryGets("v2-2s-unready", nodes)
		patched := s.pods()[s.node(0)]
		assert.Contains(t, patched.Annotations, "daemonplan.dev/patched")
		assert.EqualValues(t, 1, patched.Generation)
	})
	t.Run("admission-policy", func(t *testing.T) {
		t.Parallel()
		s, nodes := r.start(t, 1, "inPlace: true")
		s.denyImage("v2")
		s.change(image("v2"))
		s.eventually("the status names the policy", func() (bool, string) {
			require.Len(t, nodes[0].runs(), 1, "the daemon never stopped")
			c := condition(s.get(), daemonset.Stalled)
			return c.Status == corev1.ConditionTrue && strings.Contains(c.Message, "ValidatingAdmissionPolicy"), c.Message
		})
		assert.Equal(t, "v1:1", s.versions())
	})
}

// execProbe has a period in which the controller can react to a wrong status.
func execProbe(program string) *corev1.Probe {
	return &corev1.Probe{ProbeHandler: corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: []string{program}}}, PeriodSeconds: 3, FailureThreshold: 100}
}

func withProbes(startup, readiness *corev1.Probe) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		main := &ds.Spec.Template.Spec.Containers[0]
		main.StartupProbe, main.ReadinessProbe = startup, readiness
	}
}

// requireOnlyCanaryGets releases a bad image. The second node must not even begin to pull it.
func (s *fixture) requireOnlyCanaryGets(tag string, nodes []kubeletNode) {
	s.t.Helper()
	s.change(image(tag))
	s.eventually("the bad image runs on the canary", func() (bool, string) { return len(nodes[0].runs()) >= 3, fmt.Sprint(nodes[0].journal()) })
	s.waitUntilIdle()
	journal := nodes[1].journal()
	require.False(s.t, slices.ContainsFunc(journal, func(e runtimeEvent) bool { return tagHas(e.Image, "v2") }), "%v", journal)
	require.Equal(s.t, "v1:1 "+tag+":1", s.versions())
}

// removeGenerations stores the pods as an API server before v1.33 did. No request can do that.
func (s *fixture) removeGenerations() {
	s.t.Helper()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{s.plane.EtcdURL()}})
	require.NoError(s.t, err)
	defer func() { require.NoError(s.t, etcd.Close()) }()
	codec := protobuf.NewSerializer(scheme.Scheme, scheme.Scheme)
	for _, pod := range s.pods() {
		pod.APIVersion, pod.Kind, pod.Generation, pod.ResourceVersion, pod.Status.ObservedGeneration = "v1", "Pod", 0, "", 0
		data, err := runtime.Encode(codec, &pod)
		require.NoError(s.t, err)
		_, err = etcd.Put(s.ctx, "/registry/pods/"+s.ns+"/"+pod.Name, string(data))
		require.NoError(s.t, err)
	}
}

// denyImage forbids an image tag in daemon pods, but not in pull pods. It returns when the API server enforces that.
func (s *fixture) denyImage(tag string) {
	s.t.Helper()
	s.kubectl(fmt.Sprintf(`
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    objectSelector: {matchLabels: {app: agent}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]
  validations: [{expression: "!object.spec.containers[0].image.endsWith(':%[2]s')"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny]}
`, s.ns, tag), "apply", "-f", "-")
	s.t.Cleanup(func() {
		admission := s.client.AdmissionregistrationV1()
		assert.NoError(s.t, admission.ValidatingAdmissionPolicyBindings().Delete(context.Background(), s.ns, metav1.DeleteOptions{}))
		assert.NoError(s.t, admission.ValidatingAdmissionPolicies().Delete(context.Background(), s.ns, metav1.DeleteOptions{}))
	})
	template := s.newDaemonSet(daemonSetName, image(tag)).Spec.Template
	template.Name = "probe"
	s.eventually("the policy applies", func() (bool, string) {
		pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
		_, err := s.client.CoreV1().Pods(s.ns).Create(s.ctx, pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return strings.Contains(fmt.Sprint(err), "ValidatingAdmissionPolicy"), fmt.Sprint(err)
	})
}
