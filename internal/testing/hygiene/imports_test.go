package hygiene_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// imports contains the packages of this module that each package may import. The linter depguard checks other imports.
var imports = map[string][]string{
	module:                            nil, // the root package has only a comment
	"placement/internal/text":         nil,
	"placement":                       {"placement/internal/text"},
	"placement/fit":                   {"internal/holders", "internal/kube", "placement", "placement/internal/text"},
	"rollout":                         {"internal/recordmarks", "internal/kube", "internal/pulls"},
	"rollout/internal/scenarios":      nil,
	"rollout/policy":                  {"placement", "rollout", "internal/yamltext", "internal/deepcopy"},
	"internal/deepcopy":               nil,
	"backoff":                         nil,
	"expectations":                    nil,
	"internal/kube":                   nil,
	"internal/recordmarks":            {},
	"internal/pulls":                  {"internal/kube"},
	"internal/storedtext":             nil,
	"internal/holders":                {"placement"},
	"internal/deploytool":             nil,
	"internal/lifecycle":              {"internal/kube"},
	"internal/precondition":           nil,
	"internal/cutoff":                 nil,
	"internal/fakeclient":             {"daemonset"},
	"internal/policyfields":           {"daemonset", "rollout"},
	"internal/link":                   nil,
	"internal/podindex":               {"expectations", "internal/kube", "placement", "placement/fit"},
	"internal/ptr":                    nil,
	"internal/yamltext":               nil,
	"daemonset/internal/plain":        nil,
	"daemonset/internal/refusal":      nil,
	"daemonset/internal/condition":    {"internal/kube"},
	"daemonset/internal/advice":       {"internal/storedtext", "internal/kube", "internal/pulls", "daemonset/internal/plain", "rollout", "rollout/policy", "internal/deploytool"},
	"daemonset/internal/defaults":     {"internal/kube", "placement/fit"},
	"daemonset/internal/method":       {"daemonset/internal/defaults", "rollout"},
	"internal/hashtext":               nil,
	"daemonset/internal/revisiondata": {"internal/hashtext", "daemonset/internal/plain"},
	"daemonset/internal/recordtext":   {"rollout"},
	"daemonset":                       {"internal/recordmarks", "internal/kube", "internal/link", "internal/podindex", "daemonset/internal/defaults", "internal/deepcopy", "internal/pulls", "internal/deploytool", "daemonset/internal/advice", "daemonset/internal/method", "daemonset/internal/recordtext", "daemonset/internal/revisiondata", "daemonset/internal/condition", "rollout/policy", "daemonset/internal/plain", "placement", "placement/fit", "rollout", "backoff", "expectations"},
	"daemonset/events":                {"internal/kube", "daemonset", "placement", "placement/fit"},
	"daemonset/internal/inspect":      {"internal/kube", "daemonset/steer", "placement", "placement/fit", "rollout", "daemonset", "daemonset/internal/plain", "daemonset/internal/advice"},
	"daemonset/explain":               {"internal/kube", "daemonset/status", "daemonset", "daemonset/steer", "daemonset/internal/inspect", "daemonset/internal/plain", "placement", "rollout", "internal/holders", "rollout/policy"},
	"daemonset/diff":                  {"internal/deploytool", "internal/kube", "rollout/policy", "daemonset/internal/defaults", "daemonset/internal/revisiondata", "daemonset", "daemonset/internal/inspect", "daemonset/internal/plain", "daemonset/explain", "daemonset/internal/capacity", "daemonset/steer", "placement", "rollout"},
	"daemonset/status":                {"internal/storedtext", "internal/holders", "daemonset/internal/advice", "internal/kube", "internal/deepcopy", "internal/pulls", "placement", "placement/fit", "daemonset/internal/capacity", "daemonset", "daemonset/steer", "daemonset/internal/condition", "daemonset/internal/inspect", "daemonset/internal/plain", "rollout", "backoff"},
	"daemonset/summary":               {"daemonset", "daemonset/status", "daemonset/internal/inspect", "daemonset/internal/plain"},
	"daemonset/internal/capacity":     {"internal/kube", "daemonset", "daemonset/internal/plain", "placement", "placement/fit"},
	"daemonset/simulate":              {"internal/kube", "rollout/policy", "daemonset", "daemonset/internal/capacity", "daemonset/internal/condition", "daemonset/internal/inspect", "daemonset/internal/method", "daemonset/internal/plain", "daemonset/internal/recordtext", "daemonset/steer", "placement", "rollout", "backoff", "expectations", "internal/lifecycle"},
	"daemonset/steer":                 {"internal/storedtext", "internal/kube", "placement", "daemonset", "daemonset/internal/condition", "daemonset/internal/method", "daemonset/internal/plain", "rollout", "rollout/policy", "internal/deploytool", "daemonset/internal/advice"},
	"daemonset/control":               {"daemonset/internal/refusal", "daemonset/internal/revisiondata", "daemonset", "daemonset/steer", "daemonset/internal/condition", "daemonset/internal/inspect", "daemonset/internal/plain", "rollout", "rollout/policy", "internal/yamltext", "internal/deploytool", "daemonset/internal/advice"},
	"daemonset/dump":                  {"internal/kube", "daemonset/steer", "daemonset/internal/inspect", "daemonset", "daemonset/internal/plain", "rollout/policy", "rollout", "internal/yamltext"},
	"daemonset/plantest":              {"daemonset/internal/refusal", "daemonset/explain", "placement", "internal/hashtext", "daemonset", "daemonset/dump", "daemonset/steer", "rollout/policy", "daemonset/control", "daemonset/diff", "daemonset/simulate", "daemonset/internal/defaults", "daemonset/internal/inspect", "daemonset/internal/method", "internal/lifecycle", "internal/ptr", "rollout"},
	"clusterapi":                      {"internal/cutoff", "internal/link", "internal/podindex", "internal/kube", "internal/storedtext", "internal/pulls", "daemonset", "daemonset/events", "daemonset/steer", "backoff", "expectations"}, // without placement and rollout, because it makes no decisions
	"clusterapi/steering":             {"internal/link", "internal/precondition", "internal/storedtext", "internal/kube", "clusterapi", "daemonset", "daemonset/steer", "placement", "rollout", "rollout/policy"},
	"clusterapi/trim":                 {"internal/kube", "placement", "placement/fit", "internal/deploytool"},
	"clusterapi/contract":             {"internal/policyfields", "clusterapi", "daemonset", "placement"},
	"clusterapi/fake":                 {"internal/precondition", "internal/kube", "clusterapi", "daemonset", "placement", "rollout", "backoff", "expectations", "internal/lifecycle", "internal/ptr"},
}

// TestImports compares the imports with the table. Examples may import all packages except internal.
func TestImports(t *testing.T) {
	var names []string
	for _, p := range goList(t, root, "./...") {
		name := strings.TrimPrefix(p.ImportPath, module+"/")
		names = append(names, name)
		if strings.HasPrefix(name, "internal/testing/") {
			continue
		}
		allowed, ok := imports[name]
		isExample := strings.HasPrefix(name, "examples/")
		if !ok && !isExample {
			t.Errorf("%s is not in the table", name)
		}
		for _, path := range p.Imports {
			imported, own := strings.CutPrefix(path, module+"/")
			if own && !slices.Contains(allowed, imported) && (!isExample || strings.HasPrefix(imported, "internal/")) {
				t.Errorf("%s must not import %s", name, imported)
			}
		}
	}
	for name := range imports {
		require.Contains(t, names, name, "the table contains a package that does not exist")
	}
}

// TestRequirements checks that importers of the library get only these modules. The library cannot use a replace
// directive, because it has no effect for importers.
func TestRequirements(t *testing.T) {
	var mod struct {
		Require []struct {
			Path     string
			Indirect bool
		}
		Replace []any
	}
	require.NoError(t, json.Unmarshal(runGo(t, root, "mod", "edit", "-json"), &mod))
	var direct []string
	for _, r := range mod.Require {
		if !r.Indirect {
			direct = append(direct, r.Path)
		}
	}
	require.ElementsMatch(t, []string{
		"github.com/google/go-cmp", "github.com/stretchr/testify", "go.yaml.in/yaml/v3", "k8s.io/api", "k8s.io/apimachinery",
	}, direct, "code that needs more belongs in a module of its own")
	require.Empty(t, mod.Replace)
}
