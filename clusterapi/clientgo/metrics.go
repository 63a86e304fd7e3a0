package clientgo

import (
	"strings"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/prometheus/client_golang/prometheus"
)

// Metrics is a Prometheus collector with the metrics of a Controller:
//
//	daemonplan_syncs_total{outcome}         succeeded, failed, postponed or not_found
//	daemonplan_sync_duration_seconds        duration of syncs, a histogram
//	daemonplan_writes_total{verb,outcome}   writes of plans
//	daemonplan_queue_length                 DaemonSets that wait for a sync
//	daemonplan_syncs_running                running syncs
//	daemonplan_leader                       1 if this replica reconciles, otherwise 0
type Metrics struct {
	syncs, writes *prometheus.CounterVec
	duration      prometheus.Histogram
	collectors    []prometheus.Collector
}

func newMetrics(c *Controller) *Metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: "daemonplan_" + name, Help: help}, labels)
	}
	gauge := func(name, help string, value func() int) prometheus.Collector {
		options := prometheus.GaugeOpts{Name: "daemonplan_" + name, Help: help}
		return prometheus.NewGaugeFunc(options, func() float64 { return float64(value()) })
	}
	m := &Metrics{
		syncs:  counter("syncs_total", "Syncs by outcome: succeeded, failed, postponed or not_found.", "outcome"),
		writes: counter("writes_total", "Writes of plans by verb, such as create_pod, and by outcome: done, already_done, failed or skipped.", "verb", "outcome"),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "daemonplan_sync_duration_seconds", Help: "Duration of syncs.", Buckets: prometheus.ExponentialBuckets(0.001, 4, 10),
		}),
	}
	m.collectors = []prometheus.Collector{
		m.syncs, m.writes, m.duration,
		gauge("queue_length", "DaemonSets that wait for a sync.", func() int { queued, _ := c.runner.Len(); return queued }),
		gauge("syncs_running", "Running syncs.", func() int { _, running := c.runner.Len(); return running }),
		gauge("leader", "1 if this replica reconciles, otherwise 0.", func() int {
			if c.ready.Load() && (c.election == nil || c.election.elector.IsLeader()) {
				return 1
			}
			return 0
		}),
	}
	return m
}

// Metrics returns the collector, which the caller registers.
func (c *Controller) Metrics() *Metrics { return c.metrics }

func (m *Metrics) count(r clusterapi.SyncRecord) {
	outcome := "succeeded"
	switch {
	case r.Err != nil:
		outcome = "failed"
	case r.Result.Postponed != nil:
		outcome = "postponed"
	case r.Result.NotFound:
		outcome = "not_found"
	}
	m.syncs.WithLabelValues(outcome).Inc()
	m.duration.Observe(r.Duration.Seconds())
	for _, w := range r.Result.Writes {
		label := func(text string) string { return strings.ReplaceAll(text, " ", "_") }
		m.writes.WithLabelValues(label(string(w.Verb)), label(string(w.Outcome))).Inc()
	}
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(descs chan<- *prometheus.Desc) {
	for _, c := range m.collectors {
		c.Describe(descs)
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(metrics chan<- prometheus.Metric) {
	for _, c := range m.collectors {
		c.Collect(metrics)
	}
}
