package clientgo

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Handler serves /healthz, /readyz and /metrics. The metrics include those of the process.
func (c *Controller) Handler() http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(c.metrics, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	registry.MustRegister(c.cfg.Collectors...)
	mux := http.NewServeMux()
	// The liveness probe. It answers with 503 if the process has neither renewed nor released its lease.
	mux.Handle("GET /healthz", checkHandler(c.Healthy))
	// The readiness probe. Until the caches are filled, it answers with 503, and names the resources that the program cannot read.
	// A replica that is not the leader is ready as well.
	mux.Handle("GET /readyz", checkHandler(c.Ready))
	// The metrics for Prometheus, including those of the process and the Go runtime.
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	return mux
}

// checkHandler answers with the status 200, or with 503 and the error.
func checkHandler(check func() error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		if err := check(); err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprintln(w, err)
			return
		}
		fmt.Fprintln(w, "ok")
	})
}

// Healthy returns an error if the process should restart, because it neither renewed nor released its lease.
func (c *Controller) Healthy() error {
	if c.election == nil {
		return nil
	}
	return c.election.elector.Check(c.election.deadline)
}

// Ready returns an error if the caches are not filled. A replica that is not the leader is ready as well.
func (c *Controller) Ready() error {
	if c.ready.Load() {
		return nil
	}
	if err := c.api.CheckSynced(); err != nil {
		return err
	}
	return errors.New("clientgo: the controller starts or ends")
}
