// Package conformance compares plans with the syncs of the DaemonSet controller of Kubernetes v1.37.2 for the same
// snapshots.
package conformance

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
)

// Case contains a snapshot and the result of a stock sync.
type Case struct {
	ID       string            `json:"id"`
	Now      time.Time         `json:"now"`
	Burst    int               `json:"burst"`
	Snapshot daemonset.Objects `json:"snapshot"`
	Backoff  backoff.Entries   `json:"backoff,omitempty"`
	Want     Answer            `json:"want"`
}

// Answer contains the writes and events of a stock sync. The sync ran several times, because the stock controller can
// choose other nodes and pods each time.
type Answer struct {
	Error           string                  `json:"error"`
	CreateOnNodes   Choice                  `json:"createOnNodes"`
	DeletePods      Choice                  `json:"deletePods"`
	Status          *appsv1.DaemonSetStatus `json:"status"`
	Events          []string                `json:"events"`
	RevisionCreated *Revision               `json:"revisionCreated"`
	RevisionUpdated []Revision              `json:"revisionUpdated"`
	RevisionDeleted []string                `json:"revisionDeleted"`
	PodPatched      []string                `json:"podPatched"`
	RevisionPatched []string                `json:"revisionPatched"`
	RequeueAfter    []string                `json:"requeueAfter"`
	CreatedNode     string                  `json:"createdNode"`
	CreatedTemplate *corev1.PodTemplateSpec `json:"createdTemplate"`
	Runs            int                     `json:"runs"`
}

// Choice contains the names that the stock controller chose. Each run chose Count names.
type Choice struct {
	Count  int      `json:"count"`
	Always []string `json:"always"` // in all runs
	Ever   []string `json:"ever"`   // in at least one run
}

// Revision contains the compared fields of a ControllerRevision.
type Revision struct {
	Name     string `json:"name"`
	Revision int64  `json:"revision"`
	Hash     string `json:"hash"`
}

// Read returns the cases of a gzip file with one JSON object per case. The test fails if it cannot read the whole file.
func Read(t *testing.T, path string) iter.Seq[Case] {
	t.Helper()
	return func(yield func(Case) bool) {
		file, err := os.Open(path)
		require.NoError(t, err)
		defer file.Close()
		unpacked, err := gzip.NewReader(file)
		require.NoError(t, err)
		for decoder := json.NewDecoder(unpacked); ; {
			var c Case
			err := decoder.Decode(&c)
			if errors.Is(err, io.EOF) {
				return
			}
			require.NoError(t, err, path)
			if !yield(c) {
				return
			}
		}
	}
}
