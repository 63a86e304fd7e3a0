package clusterapi_test

import (
	"context"
	"encoding/json"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
)

func TestTemplateCache(t *testing.T) {
	var cache clusterapi.TemplateCache
	ds, reads := newDaemonSet(), 0
	for _, step := range []struct {
		name string
		give func()
		want string // number of reads so far
	}{
		{"first", func() { ds.ResourceVersion = "10" }, "1"},
		{"status", func() { ds.ResourceVersion = "30" }, "1"},
		{"restored", func() { ds.ResourceVersion = "20" }, "2"},
		{"generation", func() { ds.Generation++ }, "3"},
		{"recreated", func() { ds.UID = "other" }, "4"},
		{"template in a fake client", func() { ds.Spec.Template.Spec.HostPID = true }, "5"},
		{"forgotten", func() { cache.Forget(agent) }, "6"},
	} {
		ds = ds.DeepCopy()
		step.give()
		got, err := cache.Get(t.Context(), ds, func(context.Context) (clusterapi.TemplateRead, error) {
			reads++
			return clusterapi.TemplateRead{Object: ds, Template: json.RawMessage(strconv.Itoa(reads))}, nil
		})
		require.NoError(t, err)
		require.Equal(t, step.want, string(got), step.name)
	}
}

func TestTemplateOfStaleDaemonSet(t *testing.T) {
	var cache clusterapi.TemplateCache
	newer, recreated := newDaemonSet(), newDaemonSet()
	newer.Generation, recreated.UID = 2, "other"
	for live, liveErr := range map[*appsv1.DaemonSet]error{newer: nil, recreated: nil, nil: apierrors.NewNotFound(appsv1.Resource("daemonsets"), "agent")} {
		_, err := cache.Get(t.Context(), newDaemonSet(), func(context.Context) (clusterapi.TemplateRead, error) {
			return clusterapi.TemplateRead{Object: live}, liveErr
		})
		require.ErrorAs(t, err, new(*clusterapi.PostponedError))
	}
}

// TestNewGenerationBeforePlan checks that no plan uses a generation that only an event has shown.
func TestNewGenerationBeforePlan(t *testing.T) {
	c := newFixedCache(t)
	c.Pods = nil
	observation, err := c.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	prev, cur := c.DaemonSet, atVersion(c.DaemonSet, "600")
	cur.Generation++
	c.DaemonSet, c.StoredTemplate = cur, json.RawMessage(`{"spec":{"future":true}}`)
	c.mapper.DaemonSet(prev, cur)
	plan, err := c.driver.Plan(observation)
	require.NoError(t, err)
	require.Equal(t, prev.Generation, plan.Status.ObservedGeneration)

	result, err := c.driver.Sync(t.Context(), agent)
	require.NoError(t, err)
	require.Equal(t, daemonset.UnknownTemplateFields, result.Plan.Reason)
	require.Empty(t, result.Plan.Creates)
	require.Equal(t, c.StoredTemplate, c.snapshot(t).StoredTemplate)
}
