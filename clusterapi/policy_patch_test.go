package clusterapi_test

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
)

// TestRefusedPatchDeletesPodOnlyIfReplacementWorks uses errors with the status 422, in the forms of Kubernetes v1.37.2.
func TestRefusedPatchDeletesPodOnlyIfReplacementWorks(t *testing.T) {
	invalid := func(errs ...*field.Error) *apierrors.StatusError {
		return apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, "agent", errs)
	}
	const denied = "ValidatingAdmissionPolicy 'images' with binding 'images' denied request: this image is not allowed"
	byPolicy := apierrors.NewForbidden(corev1.Resource("pods"), "agent", errors.New(denied))
	byPolicy.ErrStatus.Reason, byPolicy.ErrStatus.Code = metav1.StatusReasonInvalid, http.StatusUnprocessableEntity
	byPolicy.ErrStatus.Details.Causes = []metav1.StatusCause{{Message: denied}}
	spec := field.NewPath("spec")
	immutable := field.Forbidden(spec, "pod updates may not change fields other than `spec.containers[*].image`")
	byWebhook := invalid(field.Forbidden(spec, "no signature"))
	byWebhook.ErrStatus.Message = `admission webhook "images.example.com" denied the request: ` + byWebhook.ErrStatus.Message
	main := spec.Child("containers").Index(0)
	badImage := field.Invalid(main.Child("image"), "agent ", "must not have leading or trailing whitespace")

	for name, tt := range map[string]struct {
		give     error
		replaced bool
	}{
		"an immutable field":        {invalid(immutable), true},
		"an added container":        {invalid(field.Forbidden(spec.Child("containers"), "pod updates may not add or remove containers")), true},
		"an admission policy":       {give: byPolicy},
		"a webhook with a field":    {give: byWebhook},
		"a webhook without details": {give: &apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusUnprocessableEntity, Message: "no"}}},
		"no cause":                  {give: invalid()},
		"an invalid value":          {give: invalid(badImage)},
		"immutable and invalid":     {give: invalid(immutable, badImage)},
		"forbidden in new pods too": {give: invalid(field.Forbidden(main.Child("securityContext", "privileged"), "disallowed by cluster policy"))},
	} {
		t.Run(name, func(t *testing.T) {
			w := newRecordCluster(t, "inPlace: true")
			w.client.Inject(fake.Fault{Call: fake.UpdatePod, Times: -1, Err: tt.give})
			w.update("v2")
			w.runWithinBudget(90 * time.Second)
			if tt.replaced {
				w.requireVersion("v2", 4)
				return
			}
			require.Zero(t, w.count(clusterapi.DeletePod, clusterapi.Done))
			require.Contains(t, w.shown(daemonset.Stalled), "True")
			w.client.ClearFaults()
			w.runWithinBudget(2 * time.Minute)
			w.requireVersion("v2", 4)
			require.Equal(t, 4, w.count(clusterapi.UpdatePod, clusterapi.Done))
		})
	}
}
