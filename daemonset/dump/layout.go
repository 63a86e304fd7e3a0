package dump

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

// Patterns of paths. They match the end, because a bundle can be in any directory.
var (
	dataName    = regexp.MustCompile(`(?i)\.(ya?ml|json)$`)
	archiveName = regexp.MustCompile(`(?i)\.(tar|tgz|zip|(tar|ya?ml|json)\.gz)$`)

	// resourcePath matches the bundles that sort objects by resource. The group of the match is the resource.
	resourcePath = regexp.MustCompile(`/(?:` + strings.Join([]string{
		`cluster-resources/([^/]+?)(?:/[^/]+)?\.json`,                                 // troubleshoot
		`resources/(?:cluster|non-ns|ns/[^/]+)/(?:(?:core|apps)?_v1_)?([^/]+)\.json`,  // Sonobuoy
		`yamls/(?:cluster|namespaced/[^/]+)/(?:(?:apps/)?v1/|kubernetes/)?(.+)\.yaml`, // support-bundle-kit
		`cluster-scoped-resources/(?:core/)?([^/]+)(?:/[^/]+){0,2}\.yaml`,             // must-gather
		`namespaces/[^/]+/(pods)/[^/]+/[^/]+\.yaml`,
	}, "|") + `)$`)
	resourceName = regexp.MustCompile(`(?i)/(?:(?:core|apps)_v1_)?(\w+)\.(?:ya?ml|json)$`)

	// unrelatedPath matches files that can look like a dump, but are none.
	unrelatedPath = regexp.MustCompile(`/(` + strings.Join([]string{
		`\._[^/]*`, // attributes of macOS
		`cluster-resources/custom-resources/.+|yamls/longhorn/[^/]+|analysis\.json`,
		`supportbundle[^/]*/nodes/[^/]+\.zip|logs\.txt|[^/]+\.log([.-][\d-]+)?\.gz`,
	}, "|") + `)$`)

	// manifestDir matches the manifests that bundles copy from nodes. They are not the state of the cluster.
	manifestDir = regexp.MustCompile(`/(pod-manifests|etc/kubernetes/manifests|server/manifests|static-pod-resources/[^/]+)/[^/]+$`)

	// sideName matches the files without objects that a shell pattern finds in a bundle.
	sideName = regexp.MustCompile(`(\.logs?([.-][\d-]+)?|\.html|\.md|-errors\.json|` +
		`/(logs\.txt|timestamp|versions?|metadata\.yaml|(analysis|serverversion|servergroups)\.json))$`)
)

// Patterns of YAML and JSON.
var (
	neededKind  = regexp.MustCompile(`kind["']?\s*:\s*["']?(DaemonSet|Node|Pod|ControllerRevision|Event)(List)?\b`)
	typedHeader = regexp.MustCompile(`(?im)^(kind: *(DaemonSet|Node|Pod)|apiVersion: *apps/v1)\s`) // the other half can be missing
	kindOfList  = regexp.MustCompile(`kind"?: *"?\w*List\b`)
	listItems   = regexp.MustCompile(`\n( {0,4}"items"|items):`)

	// dumpStart matches the output of kubectl get, which can follow messages of kubectl.
	dumpStart = regexp.MustCompile(`^(\n*(#|---|Warning: |Error from server|[IWE]\d{4} ).*\n)*[\s\[{]*` +
		`("?kind"?: *"?\w+[",\s]+)?"?apiVersion"?: *"?(apps/)?v1\b`)
)

// resourceOf returns the group of the pattern that matches a path, in lower case.
func resourceOf(pattern *regexp.Regexp, path string) string {
	match := pattern.FindStringSubmatch(path)
	if match == nil {
		return ""
	}
	return strings.ToLower(strings.Join(match[1:], ""))
}

// impliedBy returns the kind of the objects at a path. It is zero if the kind is unknown or not needed.
func impliedBy(path string) header {
	resource := resourceOf(resourcePath, path)
	if resource == "" {
		resource = resourceOf(resourceName, path)
	}
	return map[string]header{
		"daemonsets":          {apiVersion: "apps/v1", kind: daemonSetKind},
		"controllerrevisions": {apiVersion: "apps/v1", kind: revisionKind},
		"nodes":               {apiVersion: "v1", kind: nodeKind},
		"pods":                {apiVersion: "v1", kind: podKind},
		"events":              {apiVersion: "v1", kind: eventKind},
	}[resource]
}

// isUnrelated reports whether a file in a bundle can be skipped by its path alone.
func isUnrelated(path string) bool {
	return unrelatedPath.MatchString(path) || resourcePath.MatchString(path) && impliedBy(path).kind == ""
}

// mustHaveObjects reports whether the path promises objects that plans need. Then any other content is an error.
func (in input) mustHaveObjects() bool {
	kind := impliedBy(in.path).kind
	return kind != "" && kind != eventKind || archiveName.MatchString(in.path)
}

// mayHaveObjects decides by the first bytes of a file whether to read the rest.
func (in input) mayHaveObjects(head []byte) bool {
	head = yamltext.Normalize(bytes.Clone(head))
	switch {
	case in.named:
		return !sideName.MatchString(in.path) && !isUnrelated(in.path) || dumpStart.Match(head)
	case dataName.MatchString(in.path) && (bytes.Contains(head, []byte("apiVersion")) || bytes.Contains(head, []byte("metadata"))):
		return true
	}
	return in.mustHaveObjects() || dumpStart.Match(head) && (!sideName.MatchString(in.path) || listItems.Match(head))
}

// hasObjects decides whether to parse a file in a bundle, so that mistakes in unrelated files do not matter.
func (in input) hasObjects(text []byte) bool {
	if isUTF16(text) {
		text = yamltext.Normalize(text)
	}
	switch {
	case in.isUnrendered(text):
		return false
	case in.mustHaveObjects() || impliedBy(in.path).kind == eventKind:
		return true
	}
	return bytes.Contains(text, []byte("apiVersion")) && (neededKind.Match(text) || listItems.Match(text) && !kindOfList.Match(text)) || // or it is cut off
		len(text) <= maxTyped && typedHeader.Match(text)
}

// isUnrendered reports whether the file is a template of a Helm chart.
func (in input) isUnrendered(text []byte) bool {
	has := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	return strings.Contains(in.path, "/templates/") && has("{{") && !has("# Source: ") && !has("resourceVersion")
}

// The support-bundle-kit of Rancher writes the string "null" both for null and for an empty string.
var (
	kitPath    = regexp.MustCompile(`/yamls/(cluster|namespaced/[^/]+)/(apps/)?v1/\w+\.yaml$`)
	kitNullKey = regexp.MustCompile(`(Time|Timestamp|edAt|\b(time|timeAdded|items|names|sources)): $`)
)

// restoreEmpty restores these values in place. Otherwise a template with a hostPath would differ from its manifest.
func restoreEmpty(text []byte) {
	for line := range bytes.Lines(text) {
		key, ok := bytes.CutSuffix(line, []byte("\"null\"\n"))
		switch {
		case !ok:
		case kitNullKey.Match(key):
			copy(line[len(key):], `null  `)
		case bytes.HasSuffix(key, []byte(": ")) || bytes.HasSuffix(key, []byte("  - ")):
			copy(line[len(key):], `""    `)
		}
	}
}
