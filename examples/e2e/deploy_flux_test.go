package e2e_test

import (
	"strings"
	"sync"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	ssautils "github.com/fluxcd/pkg/ssa/utils"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const fluxManager = "kustomize-controller"

// flux applies manifests with the library that the kustomize-controller of Flux uses.
type flux struct {
	*fixture
	manager  *ssa.ResourceManager
	warnings *warningLog
}

// warningLog keeps the warnings of the API server.
type warningLog struct {
	mu    sync.Mutex
	texts []string
}

func (w *warningLog) HandleWarningHeader(_ int, _, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.texts = append(w.texts, text)
}

// take returns the warnings since the last call.
func (w *warningLog) take() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := strings.Join(w.texts, "\n")
	w.texts = nil
	return text
}

func newFlux(s *fixture) flux {
	warnings, config := &warningLog{}, rest.CopyConfig(s.plane.Config)
	config.WarningHandler = warnings
	c, err := client.New(config, client.Options{})
	require.NoError(s.t, err)
	poller := polling.NewStatusPoller(c, c.RESTMapper(), polling.Options{})
	return flux{s, ssa.NewResourceManager(c, poller, ssa.Owner{Field: fluxManager, Group: "kustomize.toolkit.fluxcd.io"}), warnings}
}

func (f flux) apply(ds *appsv1.DaemonSet) error {
	_, err := f.applyAll(f.manifestOf(ds))
	return err
}

func (f flux) release(ds *appsv1.DaemonSet) error {
	changes, err := f.applyAll(f.manifestOf(ds))
	if err != nil {
		return err
	}
	return f.manager.WaitForSetWithContext(f.ctx, changes.ToObjMetadataSet(), ssa.WaitOptions{Interval: 500 * time.Millisecond, Timeout: timeout, FailFast: true})
}

// applyAll has the clean-up of kustomize-controller. It removes the fields of each manager whose name starts with one of these names.
func (f flux) applyAll(manifests string) (*ssa.ChangeSet, error) {
	objects, err := ssautils.ReadObjects(strings.NewReader(manifests))
	require.NoError(f.t, err)
	require.NoError(f.t, normalize.UnstructuredList(objects))
	f.manager.SetOwnerLabels(objects, daemonSetName, f.ns)
	options := ssa.DefaultApplyOptions()
	options.Cleanup.Annotations = []string{corev1.LastAppliedConfigAnnotation}
	options.Cleanup.FieldManagers = []ssa.FieldManager{{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationApply}}
	for _, name := range []string{"kubectl", "before-first-apply", fluxManager} {
		options.Cleanup.FieldManagers = append(options.Cleanup.FieldManagers, ssa.FieldManager{Name: name, OperationType: metav1.ManagedFieldsOperationUpdate})
	}
	return f.manager.ApplyAllStaged(f.ctx, objects, options)
}
