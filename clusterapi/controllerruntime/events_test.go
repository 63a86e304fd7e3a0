package controllerruntime_test

import (
	"context"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/client-go/kubernetes/scheme"
	toolsevents "k8s.io/client-go/tools/events"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

// noteSink receives the note of each event that a broadcaster writes.
type noteSink chan string

func (s noteSink) Create(_ context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	s <- e.Note
	return e, nil
}

func (s noteSink) Update(ctx context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	return s.Create(ctx, e)
}

func (s noteSink) Patch(ctx context.Context, e *eventsv1.Event, _ []byte) (*eventsv1.Event, error) {
	return s.Create(ctx, e)
}

// The recorder of events.k8s.io counts events that differ only in their notes as repetitions of the first one.
func TestEachNoteIsPublished(t *testing.T) {
	sink := make(noteSink, 2)
	broadcaster := toolsevents.NewBroadcaster(sink)
	defer broadcaster.Shutdown()
	require.NoError(t, broadcaster.StartRecordingToSinkWithContext(t.Context()))
	api := &controllerruntime.API{Recorder: broadcaster.NewRecorder(scheme.Scheme, "daemonplan")}

	for _, note := range []string{"the service account is missing", "the quota is exceeded"} {
		event := daemonset.Event{Type: corev1.EventTypeWarning, Reason: "FailedCreate", Note: note}
		api.RecordEvent(t.Context(), daemonset.Ref{Namespace: "demo", Name: "agent", UID: "1"}, event)
		select {
		case got := <-sink:
			require.Equal(t, note, got)
		case <-time.After(timeout): //nolint:forbidigo // the real recorder uses the real clock
			t.Fatal("no event was written")
		}
	}
}
