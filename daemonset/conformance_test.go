package daemonset_test

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/conformance"
)

// corpusFile contains generated snapshots, and what the DaemonSet controller of Kubernetes v1.37.2 did
// with each of them.
const corpusFile = "testdata/conformance/upstream-v1.37.2.jsonl.gz"

// TestUpstreamConformance compares the plans with the changes that Kubernetes made.
func TestUpstreamConformance(t *testing.T) {
	var total, equal, otherChoices int
	for c := range conformance.Read(t, corpusFile) {
		total++
		diff, otherChoice := c.Compare()
		if otherChoice != "" {
			otherChoices++
			t.Logf("%s: a valid choice that Kubernetes did not make in %d runs: %s", c.ID, c.Want.Runs, otherChoice)
		}
		if diff == "" {
			equal++
			continue
		}
		t.Errorf("%s: the plan differs (-upstream +plan):\n%s", c.ID, diff)
	}
	require.NotZero(t, total, "%s contains no cases", corpusFile)
	t.Logf("%s: %d of %d plans are equal, %d of them with a choice that Kubernetes did not make",
		filepath.Base(corpusFile), equal, total, otherChoices)
}

// TestConformanceFindsDifferences checks the comparison itself. It changes one field of an expected
// answer at a time, and Compare must report a difference.
func TestConformanceFindsDifferences(t *testing.T) {
	// Each function changes one field. It returns false if the answer has no such field.
	changes := map[string]func(w *conformance.Answer) bool{
		"createOnNodes": func(w *conformance.Answer) bool { w.CreateOnNodes.Count++; return true },
		"always": func(w *conformance.Answer) bool {
			w.DeletePods.Always = append(w.DeletePods.Always, "nobody")
			return true
		},
		"deletePods": func(w *conformance.Answer) bool { w.DeletePods.Count++; return true },
		"status": func(w *conformance.Answer) bool {
			if w.Status == nil {
				return false
			}
			w.Status.NumberReady += 7
			return true
		},
		"no status": func(w *conformance.Answer) bool { had := w.Status != nil; w.Status = nil; return had },
		"events":    func(w *conformance.Answer) bool { w.Events = append(w.Events, "Normal X"); return true },
		"revisionCreated": func(w *conformance.Answer) bool {
			if w.RevisionCreated == nil {
				return false
			}
			w.RevisionCreated.Hash += "x"
			return true
		},
		"revisionUpdated": func(w *conformance.Answer) bool {
			if len(w.RevisionUpdated) == 0 {
				return false
			}
			w.RevisionUpdated[0].Revision++
			return true
		},
		"revisionDeleted": func(w *conformance.Answer) bool { w.RevisionDeleted = append(w.RevisionDeleted, "x"); return true },
		"podPatched":      func(w *conformance.Answer) bool { w.PodPatched = append(w.PodPatched, "x"); return true },
		"revisionPatched": func(w *conformance.Answer) bool { w.RevisionPatched = append(w.RevisionPatched, "x"); return true },
		"requeueAfter":    func(w *conformance.Answer) bool { w.RequeueAfter = []string{"1ns"}; return true },
		"createdTemplate": func(w *conformance.Answer) bool {
			if w.CreatedTemplate == nil {
				return false
			}
			w.CreatedTemplate.Spec.Tolerations = nil
			return true
		},
	}
	seen := counter{}
	for c := range conformance.Read(t, corpusFile) {
		if c.Want.Error != "" {
			continue
		}
		raw, err := json.Marshal(c.Want)
		require.NoError(t, err)
		for name, change := range changes {
			changed := c
			changed.Want = conformance.Answer{}
			require.NoError(t, json.Unmarshal(raw, &changed.Want))
			if !change(&changed.Want) {
				continue
			}
			seen[name]++
			if diff, _ := changed.Compare(); diff == "" {
				t.Errorf("%s: no difference for a wrong %s", c.ID, name)
			}
		}
		if len(seen) == len(changes) && seen["revisionUpdated"] > 5 && seen["createdTemplate"] > 5 {
			break
		}
	}
	require.Len(t, seen, len(changes), "the corpus must contain all fields")
}
