package daemonset_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// property is a statement that must be true for every plan.
type property struct {
	name string
	why  string
	// check returns an error if the statement is false. It counts the situations in which a wrong plan
	// could make the statement false.
	check func(s *sample, seen counter) error
	// situations lists what check must have counted at least once in a test run.
	situations []string
	// anyInput means that the statement is also true for input that an API server rejects.
	anyInput bool
}

// properties returns all properties, the simple ones first.
func properties() []property {
	return []property{
		inputUnmodified(), planOwnsItsMemory(), anyOrder(), anyTimeZone(), inputAsJSON(), repeatable(),
		deletesOwnPods(), createsMissingPods(),
		withinMaxUnavailable(), withinMaxSurge(), largerBudgetIncludesSmaller(),
		reportsEveryNode(), reportsReasons(), reportsReasonForTwoPods(),
		waitsForPendingWrites(), correctStatus(), correctNextChange(),
		equalsReference(), converges(), limitedMemory(),
	}
}

// sample is a generated case with its plan. Properties must not modify it.
type sample struct {
	gen.Case
	data []byte // from which the case was made
	plan daemonset.Plan
	text string // of the plan

	cachedReference *referenceCluster
}

func newSample(c gen.Case, data []byte) (*sample, error) {
	plan, err := daemonset.Compute(c.Snapshot, c.Options)
	if err != nil {
		return nil, err
	}
	text, err := textOf(plan)
	return &sample{Case: c, data: data, plan: plan, text: text}, err
}

func newValidSample(data []byte) (*sample, error) {
	return newSample(gen.Make(data, gen.Options{Lenient: true, Rewritten: true}), data)
}

// complete reports whether the plan contains a whole sync. Otherwise its reason says why not.
func (s *sample) complete() bool { return s.plan.Reason == "" }

// skipped reports whether nothing is planned for the DaemonSet.
func (s *sample) skipped() bool {
	return s.plan.Reason == daemonset.SetDeleting || s.plan.Reason == daemonset.SelectsEverything
}

// reference returns the plan of the reference implementation.
func (s *sample) reference() *referenceCluster {
	if s.cachedReference == nil {
		s.cachedReference = newReferenceCluster(s.Case, s.plan)
	}
	return s.cachedReference
}

// samePlan returns an error if another snapshot has another plan.
func (s *sample) samePlan(other daemonset.Snapshot) error {
	plan, err := daemonset.Compute(other, s.Options)
	if err != nil {
		return err
	}
	text, err := textOf(plan)
	if err != nil {
		return err
	}
	return compareTexts(s.text, text)
}

// TestProperties checks all properties with the same generated cases.
func TestProperties(t *testing.T) {
	all := properties()
	seen := make([]counter, len(all))
	failed := make([]bool, len(all))
	for i := range all {
		seen[i] = counter{}
	}
	for seed := range uint64(gen.Sample(gen.Seeds(300, 2000))) {
		s, err := newValidSample(gen.Bytes(seed))
		if err != nil {
			t.Fatalf("seed %d: no plan for a valid case: %v", seed, err)
		}
		for i, p := range all {
			if err := p.check(s, seen[i]); err != nil && !failed[i] {
				failed[i] = true // one example is enough
				t.Errorf("%s, seed %d: %v\n%s", p.name, seed, err, reproduce(p, s.data))
			}
		}
	}
	var situations []string
	total := counter{}
	for i, p := range all {
		for _, situation := range p.situations {
			name := p.name + ": " + situation
			situations, total[name] = append(situations, name), seen[i][situation]
		}
		t.Logf("%s: %v", p.name, seen[i])
	}
	for _, name := range gen.Missing(total, situations...) {
		t.Errorf("never seen: %s", name)
	}
}

// reproduce shortens the data of a failed case, and returns it as a file of the fuzz corpus.
func reproduce(p property, data []byte) string {
	fails := func(data []byte) bool {
		s, err := newValidSample(data)
		return err != nil || p.check(s, counter{}) != nil
	}
	for cut := len(data) / 2; cut > 0; {
		if shorter := data[:len(data)-cut]; fails(shorter) {
			data = shorter
		} else {
			cut /= 2
		}
		cut = min(cut, len(data)/2)
	}
	return fmt.Sprintf("why: %s\ntestdata/fuzz/FuzzCompute/NAME:\ngo test fuzz v1\n[]byte(%q)\n", p.why, data)
}

// FuzzCompute checks all properties with valid input, and some of them with invalid input.
func FuzzCompute(f *testing.F) {
	f.Add([]byte{})
	for seed := range uint64(gen.Sample(20)) {
		f.Add(gen.Bytes(seed)[:120])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := newValidSample(data)
		if err != nil {
			t.Fatalf("no plan for a valid case: %v", err)
		}
		for _, p := range properties() {
			if err := p.check(s, counter{}); err != nil {
				t.Errorf("%s: %v", p.name, err)
			}
		}
		if err := checkInvalidInput(data); err != nil {
			t.Error(err)
		}
	})
}

// TestRandomInvalidInput checks that Compute never panics, and that its errors name the invalid field.
func TestRandomInvalidInput(t *testing.T) {
	for seed := range uint64(gen.Sample(gen.Seeds(200, 500))) {
		if err := checkInvalidInput(gen.Bytes(seed)); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func checkInvalidInput(data []byte) error {
	s, err := newSample(gen.Hostile(data, gen.Options{Lenient: true, Rewritten: true}), data)
	if err != nil {
		var invalid *daemonset.InvalidError
		ok := errors.As(err, &invalid)
		if !ok || invalid.Field == "" || invalid.Err == nil || !strings.Contains(err.Error(), invalid.Field) {
			return fmt.Errorf("invalid input: the error names no field: %w", err)
		}
		return nil
	}
	for _, p := range properties() {
		if !p.anyInput {
			continue
		}
		if err := p.check(s, counter{}); err != nil {
			return fmt.Errorf("invalid input: %s: %w", p.name, err)
		}
	}
	return nil
}
