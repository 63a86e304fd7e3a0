package command

import (
	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/prometheus/client_golang/prometheus"
)

// rolloutMetrics has the metrics for alerts about DaemonSets with a rollout policy.
type rolloutMetrics struct{ stalled, needsHelp, leftOut *prometheus.GaugeVec }

func newRolloutMetrics() rolloutMetrics {
	gauge := func(name, help string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, []string{"namespace", "name"})
	}
	return rolloutMetrics{
		stalled:   gauge("daemonplan_rollout_stalled", "1 if the user must correct something before the rollout continues, otherwise 0."),
		needsHelp: gauge("daemonplan_rollout_needs_help", "1 if the rollout is not complete, and nodes or pods fail, otherwise 0."),
		leftOut:   gauge("daemonplan_rollout_left_out_nodes", "The number of nodes on which the update is not complete, and for which it does not wait."),
	}
}

// record keeps the values if a sync has no plan, because a gap would end an alert.
func (m rolloutMetrics) record(sync clusterapi.SyncRecord) {
	labels, value := []string{sync.Key.Namespace, sync.Key.Name}, map[bool]float64{true: 1}
	if r := sync.Result.Plan.Rollout; r != nil {
		m.stalled.WithLabelValues(labels...).Set(value[r.Stalled])
		m.needsHelp.WithLabelValues(labels...).Set(value[r.Phase != rollout.Complete && len(r.NeedHelp) > 0])
		m.leftOut.WithLabelValues(labels...).Set(float64(len(r.LeftOut)))
	} else if sync.Err == nil && sync.Result.Postponed == nil && sync.Result.Plan.Reason == "" {
		m.stalled.DeleteLabelValues(labels...)
		m.needsHelp.DeleteLabelValues(labels...)
		m.leftOut.DeleteLabelValues(labels...)
	}
}
