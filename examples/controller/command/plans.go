package command

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/daemonset"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// planTimeout is how long a request for a plan can wait for a running sync.
const planTimeout = 5 * time.Second

// plans serves /plans.
type plans struct {
	compute func(daemonset.Snapshot, daemonset.Options) (daemonset.Plan, error)
	report  func(r clusterapi.SyncRecord, changes string) // reports a changed plan in a dry run; otherwise nil

	mu    sync.Mutex
	syncs map[types.NamespacedName]lastSync
}

// lastSync describes the last sync of a DaemonSet.
type lastSync struct {
	end     time.Time
	changes string
	problem string // first line of the error
}

// record remembers a sync for the list.
func (p *plans) record(r clusterapi.SyncRecord) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case r.Result.Postponed != nil: // another sync follows soon
		return
	case r.Result.NotFound:
		delete(p.syncs, r.Key)
		return
	}
	changes := describe(r.Result.Plan)
	if p.report != nil && r.Err == nil && changes != p.syncs[r.Key].changes {
		p.report(r, changes)
	}
	last := lastSync{end: time.Now(), changes: changes}
	if r.Err != nil {
		last.problem, _, _ = strings.Cut(r.Err.Error(), "\n")
	}
	p.syncs[r.Key] = last
}

// describe counts the changes of a plan. It omits the status, which changes whenever a pod becomes ready.
func describe(p daemonset.Plan) string {
	var changes []string
	deletes := slices.DeleteFunc(slices.Clone(p.Deletes), func(d daemonset.PodDelete) bool { return d.Reason == daemonset.PullEnded })
	for _, change := range []struct {
		format string
		count  int
	}{
		{"adopt or release %d object(s)", len(p.Claims)},
		{"relabel %d pod(s)", len(p.Relabels)},
		{"change %d revision(s)", len(p.Revisions)},
		{"create %d pod(s)", len(p.Creates)},
		{"delete %d pod(s)", len(deletes)},
		{"end %d pull(s)", len(p.Deletes) - len(deletes)},
		{"pull on %d node(s)", len(p.Pulls)},
		{"change %d request(s)", len(p.Requests)},
		{"patch %d pod(s)", len(p.Updates)},
	} {
		if change.count > 0 {
			changes = append(changes, fmt.Sprintf(change.format, change.count))
		}
	}
	return strings.Join(changes, ", ")
}

// handler adds /plans to the paths of the controller.
func (p *plans) handler(c *clientgo.Controller, options daemonset.Options) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", c.Handler())
	// The last sync of each DaemonSet, on the replica that reconciles. The URL must have an IP address or localhost as its host,
	// so that no web page can read the plans through a browser.
	mux.HandleFunc("GET /plans", requireAddress(p.list))
	// The changes of the next sync, and the reason for every node. With "?format=json", the answer is JSON without pod templates.
	// The same rule applies to the host.
	mux.HandleFunc("GET /plans/{namespace}/{name}", requireAddress(func(w http.ResponseWriter, r *http.Request) {
		key := types.NamespacedName{Namespace: r.PathValue("namespace"), Name: r.PathValue("name")}
		snapshot, err := observe(r.Context(), c, key)
		if errors.Is(err, clusterapi.ErrNotFound) {
			http.Error(w, err.Error(), http.StatusNotFound)
			return
		}
		var plan daemonset.Plan
		if err == nil {
			plan, err = p.compute(snapshot, options)
		}
		switch {
		case err != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		case r.FormValue("format") == "json":
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(withoutTemplates(plan)) // fails only if the client has closed the connection
		default:
			fmt.Fprint(w, daemonset.Describe(plan))
		}
	}))
	return mux
}

// requireAddress refuses DNS names in the Host header, except localhost. This prevents DNS rebinding, with which a web
// page could read the plans.
func requireAddress(handler http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		host := (&url.URL{Host: r.Host}).Hostname()
		if _, err := netip.ParseAddr(host); err != nil && host != "localhost" {
			http.Error(w, "use an IP address or localhost instead of a DNS name", http.StatusForbidden)
			return
		}
		handler(w, r)
	}
}

// withoutTemplates removes the pod templates, because their environment variables, arguments and annotations can contain
// secrets. Revisions contain templates, and the annotations of the DaemonSet.
func withoutTemplates(plan daemonset.Plan) daemonset.Plan {
	plan.Template = nil
	for i := range plan.Creates {
		plan.Creates[i].Template, plan.Creates[i].Stable = nil, nil
	}
	for i := range plan.Pulls {
		plan.Pulls[i].Pod = nil
	}
	for i := range plan.Updates {
		plan.Updates[i].Patch = nil
	}
	for i := range plan.Revisions {
		plan.Revisions[i].Revision = withoutContent(plan.Revisions[i].Revision)
	}
	if plan.Rollback != nil {
		plan.Rollback.Revision = withoutContent(plan.Rollback.Revision)
	}
	return plan
}

func withoutContent(r *appsv1.ControllerRevision) *appsv1.ControllerRevision {
	return &appsv1.ControllerRevision{ObjectMeta: metav1.ObjectMeta{Namespace: r.Namespace, Name: r.Name, UID: r.UID}, Revision: r.Revision}
}

// observe returns the input of a plan. If the DaemonSet is being synced, observe tries again until planTimeout.
func observe(ctx context.Context, c *clientgo.Controller, key types.NamespacedName) (daemonset.Snapshot, error) {
	if err := c.Ready(); err != nil {
		return daemonset.Snapshot{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()
	for {
		observation, err := c.Driver().Observe(ctx, key)
		if err == nil {
			return observation.Snapshot(), nil
		}
		postponed, ok := errors.AsType[*clusterapi.PostponedError](err)
		if !ok {
			return daemonset.Snapshot{}, err
		}
		select {
		case <-time.After(postponed.After):
		case <-ctx.Done():
			return daemonset.Snapshot{}, err
		}
	}
}

// list prints the last sync of each DaemonSet.
func (p *plans) list(w http.ResponseWriter, _ *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NAMESPACE\tNAME\tLAST SYNC\tCHANGES\tERROR")
	for _, key := range slices.SortedFunc(maps.Keys(p.syncs), func(a, b types.NamespacedName) int { return cmp.Compare(a.String(), b.String()) }) {
		s := p.syncs[key]
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", key.Namespace, key.Name, s.end.UTC().Format(time.RFC3339), cmp.Or(s.changes, "none"), s.problem)
	}
	_ = table.Flush() // fails only if the client has closed the connection
}
