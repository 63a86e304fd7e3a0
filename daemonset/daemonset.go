package daemonset

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// defaultHistoryLimit is the API default of spec.revisionHistoryLimit.
const defaultHistoryLimit = 10

// daemonSet is a DaemonSet with its defaults set and its strings parsed.
type daemonSet struct {
	obj                *appsv1.DaemonSet
	ref                Ref
	kind               schema.GroupVersionKind // of the owner of the pods; not DaemonSet for a custom resource
	selector           labels.Selector
	version            rollout.EmulatedVersion
	steered            bool // see Options.Steer
	strategy           appsv1.DaemonSetUpdateStrategy
	strategyErr        error // why steering cannot use maxUnavailable
	onDelete           bool
	surge              bool // two pods can run on a node during an update
	minReady           time.Duration
	historyLimit       int
	templateGeneration string // the legacy template generation; empty if there is none
	restoresStable     bool   // the template is rejected, and pods get the stable one instead
}

// parseDaemonSet checks and parses a DaemonSet. If the DaemonSet is skipped, only its identity and
// selector must be valid.
func parseDaemonSet(obj *appsv1.DaemonSet, o Options) (daemonSet, error) {
	switch {
	case obj == nil:
		return daemonSet{}, &InvalidError{Field: "daemonSet", Err: errors.New("is nil")}
	case obj.Name == "":
		return daemonSet{}, &InvalidError{Field: "daemonSet.metadata.name", Err: errors.New("is empty")}
	case obj.Spec.Selector == nil: // it would match nothing, and release every pod
		return daemonSet{}, &InvalidError{Field: "daemonSet.spec.selector", Err: errors.New("is missing")}
	}
	selector, err := metav1.LabelSelectorAsSelector(obj.Spec.Selector)
	if err != nil {
		return daemonSet{}, &InvalidError{Field: "daemonSet.spec.selector", Err: err}
	}
	ds := daemonSet{obj: obj, ref: refTo(&obj.ObjectMeta), kind: kube.OwnerKind(o.Owner), selector: selector, version: o.EmulatedVersion, steered: o.Steer}
	if ds.skipReason() == "" {
		err = ds.parseSpec(&obj.Spec)
	}
	return ds, err
}

// skipReason returns why nothing is planned for the DaemonSet; empty if something is.
func (ds *daemonSet) skipReason() Reason {
	switch {
	case ds.selector.Empty():
		return SelectsEverything
	case ds.obj.DeletionTimestamp != nil:
		return SetDeleting
	}
	return ""
}

func (ds *daemonSet) parseSpec(spec *appsv1.DaemonSetSpec) error {
	ds.historyLimit = defaultHistoryLimit
	if spec.RevisionHistoryLimit != nil {
		ds.historyLimit = int(*spec.RevisionHistoryLimit)
	}
	switch {
	case !ds.selector.Matches(labels.Set(spec.Template.Labels)):
		return &InvalidError{Field: "daemonSet.spec.template.metadata.labels", Err: errors.New("do not match the selector")}
	case ds.historyLimit < 0:
		return &InvalidError{Field: "daemonSet.spec.revisionHistoryLimit", Err: fmt.Errorf("%d is negative", ds.historyLimit)}
	case spec.MinReadySeconds < 0:
		return &InvalidError{Field: "daemonSet.spec.minReadySeconds", Err: fmt.Errorf("%d is negative", spec.MinReadySeconds)}
	}
	if err := ds.parseStrategy(spec.UpdateStrategy); err != nil {
		return err
	}
	ds.minReady = time.Duration(spec.MinReadySeconds) * time.Second
	ds.onDelete = ds.strategy.Type == appsv1.OnDeleteDaemonSetStrategyType
	ds.surge = ds.budget(1).MaxSurge > 0
	ds.templateGeneration, _ = ds.legacyGeneration()
	return nil
}

// parseStrategy sets the update strategy. An API server does not check maxUnavailable for OnDelete, so with steering its error
// is one of the policy.
func (ds *daemonSet) parseStrategy(s appsv1.DaemonSetUpdateStrategy) error {
	if !ds.steered {
		ds.strategy = s
		return checkStrategy(s)
	}
	s = rollout.WithoutSurge(s)
	if ds.strategyErr = checkStrategy(s); ds.strategyErr == nil {
		ds.strategy = s
	}
	return nil
}

func checkStrategy(s appsv1.DaemonSetUpdateStrategy) error {
	if _, err := rollout.BudgetFor(s, 1); err != nil {
		field := "daemonSet.spec.updateStrategy"
		var invalid *rollout.FieldError
		if errors.As(err, &invalid) {
			field, err = field+"."+invalid.Field, invalid.Err
		}
		return &InvalidError{Field: field, Err: err}
	}
	return nil
}

// budget returns the update budget for a number of desired nodes. Kubernetes v1.12 has no maxSurge.
func (ds *daemonSet) budget(desired int) rollout.Budget {
	budget, _ := rollout.BudgetFor(ds.strategy, desired) // parseSpec has checked the strategy
	if ds.version == rollout.Kubernetes112 && budget.MaxSurge > 0 {
		return rollout.Budget{MaxUnavailable: max(budget.MaxUnavailable, min(desired, 1))}
	}
	return budget
}

// legacyGeneration returns the template generation from the annotation of extensions/v1beta1, in the
// form of the pod label. If the annotation is not a number, Kubernetes uses only the revision hash.
// A custom resource can have a copy of the annotation, but no API server increments that.
func (ds *daemonSet) legacyGeneration() (string, error) {
	text, ok := ds.obj.Annotations[appsv1.DeprecatedTemplateGeneration]
	if !ok || kube.IsCustomOwner(ds.kind) {
		return "", nil
	}
	generation, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		_, err = strconv.ParseInt(plain.Clip(text), 10, 64) // the error quotes the text
		return "", fmt.Errorf("%s: %w", appsv1.DeprecatedTemplateGeneration, err)
	}
	return strconv.FormatInt(generation, 10), nil
}
