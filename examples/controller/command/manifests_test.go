package command_test

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/daemonplan/daemonplan/examples/controller/command"
	"github.com/daemonplan/daemonplan/examples/controller/manifests"
)

// objects decodes a manifest. Unknown fields are errors.
func objects[T runtime.Object](t *testing.T, manifest []byte) []T {
	t.Helper()
	strict := json.NewSerializerWithOptions(json.DefaultMetaFactory, scheme.Scheme, scheme.Scheme, json.SerializerOptions{Yaml: true, Strict: true})
	documents := yaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(manifest)))
	var found []T
	for {
		document, err := documents.Read()
		if errors.Is(err, io.EOF) {
			return found
		}
		require.NoError(t, err)
		object, _, err := strict.Decode(document, nil, nil)
		require.NoError(t, err, "%s", document)
		if object, ok := object.(T); ok {
			found = append(found, object)
		}
	}
}

func only[T runtime.Object](t *testing.T, manifest []byte) T {
	t.Helper()
	found := objects[T](t, manifest)
	require.Len(t, found, 1)
	return found[0]
}

func TestManifestNames(t *testing.T) {
	account := only[*corev1.ServiceAccount](t, manifests.RBAC)
	subjects := []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: account.Namespace, Name: account.Name}}
	role, binding := only[*rbacv1.Role](t, manifests.RBAC), only[*rbacv1.RoleBinding](t, manifests.RBAC)
	clusterRole, clusterBinding := only[*rbacv1.ClusterRole](t, manifests.RBAC), only[*rbacv1.ClusterRoleBinding](t, manifests.RBAC)
	assert.Equal(t, subjects, binding.Subjects)
	assert.Equal(t, subjects, clusterBinding.Subjects)
	assert.Equal(t, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role.Name}, binding.RoleRef)
	assert.Equal(t, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: clusterRole.Name}, clusterBinding.RoleRef)

	deployment := only[*appsv1.Deployment](t, manifests.Deployment)
	namespace := only[*corev1.Namespace](t, manifests.RBAC).Name
	assert.Equal(t, []string{namespace, namespace, namespace, namespace},
		[]string{account.Namespace, role.Namespace, binding.Namespace, deployment.Namespace})
	assert.Equal(t, account.Name, deployment.Spec.Template.Spec.ServiceAccountName)
	selector, err := metav1.LabelSelectorAsSelector(deployment.Spec.Selector)
	require.NoError(t, err)
	assert.True(t, selector.Matches(labels.Set(deployment.Spec.Template.Labels)))
}

func TestDeployment(t *testing.T) {
	deployment := only[*appsv1.Deployment](t, manifests.Deployment)
	container := deployment.Spec.Template.Spec.Containers[0]
	assert.Equal(t, "linux", deployment.Spec.Template.Spec.NodeSelector[corev1.LabelOSStable])
	flags := command.Flags()
	require.NoError(t, flags.Parse(container.Args))
	assert.Equal(t, deployment.Namespace, flags.Lookup("leader-elect-resource-namespace").Value.String())
	assert.Equal(t, ":8080", flags.Lookup("listen").Value.String())
	assert.EqualValues(t, 8080, container.Ports[0].ContainerPort)
	p := start(t, newClient(), "--listen=127.0.0.1:0")
	for _, probe := range []*corev1.Probe{container.LivenessProbe, container.ReadinessProbe} {
		assert.Equal(t, container.Ports[0].Name, probe.HTTPGet.Port.StrVal)
		eventually(t, func() bool { return strings.HasPrefix(p.get(t, probe.HTTPGet.Path), "200\n") })
	}
}

// TestRBAC compares the rules of the manifest with the requests of the program.
func TestRBAC(t *testing.T) {
	client := newClient(node("a"), daemonSet("agent", ""))
	p := start(t, client, "--listen=")
	eventually(t, func() bool {
		ds, err := client.AppsV1().DaemonSets("ops").Get(t.Context(), "agent", metav1.GetOptions{})
		return err == nil && ds.Status.CurrentNumberScheduled == 1
	})
	require.NoError(t, p.stop())
	callAPI(t, &clientgo.API{Client: client})
	// The fake clientset shows neither repeated events nor the checks of admission plugins.
	used := []string{"patch events.", "update daemonsets.apps/finalizers"}
	for _, action := range client.Actions() {
		resource := action.GetResource()
		used = append(used, strings.TrimSuffix(action.GetVerb()+" "+resource.Resource+"."+resource.Group+"/"+action.GetSubresource(), "/"))
	}
	slices.Sort(used)

	var granted []string
	rules := slices.Concat(only[*rbacv1.ClusterRole](t, manifests.RBAC).Rules, only[*rbacv1.Role](t, manifests.RBAC).Rules)
	for _, rule := range rules {
		for _, resource := range rule.Resources {
			name, subresource, _ := strings.Cut(resource, "/")
			for _, verb := range rule.Verbs {
				granted = append(granted, strings.TrimSuffix(verb+" "+name+"."+rule.APIGroups[0]+"/"+subresource, "/"))
			}
		}
	}
	slices.Sort(granted)
	assert.Equal(t, granted, slices.Compact(used))
}

// callAPI sends all requests that an API can send. Their results do not matter.
func callAPI(t *testing.T, api *clientgo.API) {
	t.Helper()
	ctx, ref, patch := t.Context(), daemonset.Ref{Namespace: "ops", Name: "none", UID: "1"}, []byte("{}")
	key := types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}
	revision := &appsv1.ControllerRevision{ObjectMeta: metav1.ObjectMeta{Namespace: ref.Namespace, Name: ref.Name}}
	_, _ = api.GetDaemonSet(ctx, key)
	_, _ = api.GetRevision(ctx, key)
	_, _ = api.PatchPod(ctx, ref, patch)
	_ = api.DeletePod(ctx, ref)
	_, _ = api.UpdateRevision(ctx, revision)
	_, _ = api.PatchRevision(ctx, ref, patch)
	_ = api.DeleteRevision(ctx, ref)
	_, _ = api.PatchDaemonSet(ctx, ref, patch)
}

func TestPodSecurity(t *testing.T) {
	assert.Equal(t, "restricted", only[*corev1.Namespace](t, manifests.RBAC).Labels["pod-security.kubernetes.io/enforce"])
	pod := only[*appsv1.Deployment](t, manifests.Deployment).Spec.Template.Spec
	assert.True(t, *pod.SecurityContext.RunAsNonRoot)
	assert.Equal(t, corev1.SeccompProfileTypeRuntimeDefault, pod.SecurityContext.SeccompProfile.Type)
	container := pod.Containers[0].SecurityContext
	assert.False(t, *container.AllowPrivilegeEscalation)
	assert.Equal(t, &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}, container.Capabilities)
}

func TestAdmissionPolicies(t *testing.T) {
	policies := objects[*admissionregistrationv1.ValidatingAdmissionPolicy](t, manifests.BesideStock)
	bindings := objects[*admissionregistrationv1.ValidatingAdmissionPolicyBinding](t, manifests.BesideStock)
	require.Len(t, policies, 2)
	require.Len(t, bindings, 2)
	for i, policy := range policies {
		assert.Equal(t, policy.Name, bindings[i].Spec.PolicyName)
		assert.Equal(t, []admissionregistrationv1.ValidationAction{admissionregistrationv1.Deny}, bindings[i].Spec.ValidationActions)
	}
	assert.Contains(t, string(manifests.BesideStock), "- key: "+command.ClassAnnotation)
	assert.Contains(t, string(manifests.BesideStock), `annotations["`+command.ClassAnnotation+`"]`)
}
