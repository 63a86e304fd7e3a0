package dump

import (
	"bytes"
	"cmp"
	"encoding/json"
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
		`cluster-resources/(custom-resources)/.+`,                                                          // troubleshoot
		`cluster-resources/([^/]+?)(?:/[^/]+)?\.json`,                                                      // troubleshoot
		`resources/(?:cluster|non-ns|ns/[^/]+)/(?:(?:core|apps|scheduling\.k8s\.io)?_v1_)?([^/]+)\.json`,   // Sonobuoy
		`yamls/(?:cluster|namespaced/[^/]+)/(?:(?:apps/|scheduling\.k8s\.io/)?v1/|kubernetes/)?(.+)\.yaml`, // support-bundle-kit
		`yamls/(longhorn)/[^/]+`,
		`cluster-scoped-resources/(?:core/|scheduling\.k8s\.io/)?([^/]+)(?:/[^/]+){0,2}\.yaml`, // must-gather
		`namespaces/[^/]+/(pods)/[^/]+/[^/]+\.yaml`,
	}, "|") + `)$`)
	resourceName = regexp.MustCompile(`(?i)/(?:(?:core|apps)_v1_)?(\w+)\.(?:ya?ml|json)$`)

	// unrelatedPath matches attributes of macOS, and logs and archives that can contain older copies of objects.
	unrelatedPath = regexp.MustCompile(`/(\._[^/]*|logs\.txt|[^/]+\.log([.-][\d-]+)?\.gz|supportbundle[^/]*/nodes/[^/]+\.zip|insights-operator/[^/]+\.gz)$`)

	// nodeManifest matches the manifests that bundles copy from nodes.
	nodeManifest = regexp.MustCompile(`/(pod-manifests|etc/kubernetes/manifests|server/manifests|static-pod-resources/[^/]+)/[^/]+$`)

	// sideName matches the files without objects that a shell pattern finds in a bundle.
	sideName = regexp.MustCompile(`(\.logs?([.-][\d-]+)?|\.html|\.md|-errors\.json|` +
		`/(logs\.txt|timestamp|versions?|metadata\.yaml|(analysis|serverversion|servergroups)\.json))$`)
)

// Patterns of YAML and JSON.
var (
	// anyKind also matches references to objects. In an object, the metadata follows the kind.
	anyKind    = regexp.MustCompile(`kind["']?\s*:\s*["']?(DaemonSet|Node|Pod|ControllerRevision|Event|PriorityClass)(List)?\b`)
	objectKind = regexp.MustCompile(`kind["']?\s*:\s*["']?(DaemonSet|Node|Pod|ControllerRevision)(List)?["',\s]*` +
		`(apiVersion["']?\s*:\s*["']?[\w/]+["',\s]*)?(metadata|items|spec|$)`)
	typedHeader = regexp.MustCompile(`(?im)^(kind: *(DaemonSet|Node|Pod)|apiVersion: *apps/v1)\s`) // the other half can be missing
	kindOfList  = regexp.MustCompile(`kind"?: *"?\w*List\b`)
	listItems   = regexp.MustCompile(`\n( {0,4}"items"|items):`)
	headerStart = regexp.MustCompile(`^\{\s*"(apiVersion|kind|metadata|items":\s*null)`)
	dataStart   = regexp.MustCompile(`^\s*([-#%\[{]|[\w."'-]+:\s)`) // not a sentence with a colon, which is valid YAML too
	auditStart  = regexp.MustCompile(`^\W*kind\W+Event(List)?\W+apiVersion\W+audit\.k8s\.io/`)

	// stateMark matches what a server stores, and no manifest has.
	stateMark = regexp.MustCompile(`\b(uid|resourceVersion|nodeName)"?: *["']?\w|kind"?: *"?(Node|ControllerRevision)\b|(?m:^items:)`)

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
	resource := cmp.Or(resourceOf(resourcePath, path), resourceOf(resourceName, path))
	return map[string]header{
		"daemonsets":          {apiVersion: "apps/v1", kind: daemonSetKind},
		"controllerrevisions": {apiVersion: "apps/v1", kind: revisionKind},
		"nodes":               {apiVersion: "v1", kind: nodeKind},
		"pods":                {apiVersion: "v1", kind: podKind},
		"events":              {apiVersion: "v1", kind: eventKind},
		"priorityclasses":     {apiVersion: "scheduling.k8s.io/v1", kind: classKind},
	}[resource]
}

// role says what an error in a file means.
type role int

const (
	ignoredFile  role = iota // the file has no objects, and is not parsed
	sideFile                 // an error skips the file
	deferredFile             // a manifest, or a file whose content is unknown; see deferredContent
	neededFile               // an error stops the input
)

// isList reports whether the name of a file promises objects that plans need.
func (in input) isList() bool {
	kind := impliedBy(in.path).kind
	return kind != "" && kind != eventKind && kind != classKind
}

// roleByName returns the role of a file whose content cannot be read.
func (in input) roleByName() role {
	switch {
	case in.named || in.isList() || archiveName.MatchString(in.path):
		return neededFile
	case dataName.MatchString(in.path):
		return deferredFile
	}
	return sideFile
}

// mayHaveObjects decides by the first bytes of a file whether to read the rest.
func (in input) mayHaveObjects(head []byte) bool {
	head = yamltext.Normalize(bytes.Clone(head))
	switch {
	case in.isClassFile():
		return !isBinary(head)
	case in.named:
		return !sideName.MatchString(in.path) && !unrelatedPath.MatchString(in.path) && !in.isOtherResource() || dumpStart.Match(head)
	case dataName.MatchString(in.path) && (bytes.Contains(head, []byte("apiVersion")) || bytes.Contains(head, []byte("metadata"))):
		return true
	}
	return in.roleByName() == neededFile || dumpStart.Match(head) && (!sideName.MatchString(in.path) || listItems.Match(head))
}

func (in input) isOtherResource() bool {
	return resourcePath.MatchString(in.path) && impliedBy(in.path).kind == ""
}

// roleOf returns the role of a file in a directory or an archive. Its content counts more than its path.
func (in input) roleOf(text []byte) role {
	switch {
	case in.isLookalike(text):
		return ignoredFile
	case hasKind(text, objectKind) && stateMark.Match(text):
		return neededFile
	case nodeManifest.MatchString(in.path) && !in.top:
		return ignoredFile
	case in.isList() && isForeign(text):
		return ignoredFile
	case in.roleByName() == neededFile:
		return neededFile
	case isManifestOrCutList(text):
		return deferredFile
	case impliedBy(in.path).kind != "" || hasKind(text, anyKind):
		return sideFile
	}
	return ignoredFile
}

func hasKind(text []byte, kind *regexp.Regexp) bool {
	return bytes.Contains(text, []byte("apiVersion")) && kind.Match(text)
}

// isLookalike recognizes templates of Helm charts, audit logs and the output of crictl.
func (in input) isLookalike(text []byte) bool {
	has := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	return strings.Contains(in.path, "/templates/") && has("{{") && !has("# Source: ") && !has("resourceVersion") ||
		auditStart.Match(text[:min(len(text), maxMatched)]) || has(`"SANDBOX_READY"`) && !has("apiVersion")
}

// isForeign reports whether a text is whole data without objects, because other tools also have a nodes.json or a pods.yaml.
func isForeign(text []byte) bool {
	text = yamltext.Normalize(text)
	if head := text[:min(len(text), maxMatched)]; !dataStart.Match(head) || isMessage(head) {
		return false
	}
	for p := range documents("", header{}, text) {
		value, err := noted{text: p.text[contentStart(p.text):]}, error(nil)
		if !looksLikeJSON(value.text) {
			value, err = toJSON(p.text, 1)
		}
		if err != nil || !json.Valid(value.text) || mayHoldObject(value.text) {
			return false
		}
	}
	return true
}

// mayHoldObject reports whether a JSON value can be an object or a list of them. An empty list can.
func mayHoldObject(value []byte) bool {
	h, _ := readHeader(value, header{}) // it is filled even without a kind
	if !isArray(h.items) || strings.TrimPrefix(h.apiVersion, "apps/") == "v1" && !isArray(value) {
		return mayBeObject(value)
	}
	empty := isArray(value) || h.kind == ""
	for _, item := range elements(h.items) {
		if mayBeObject(item) {
			return true
		}
		empty = false
	}
	return empty
}

// mayBeObject also recognizes an object without its kind, and YAML that is cut off in the header.
func mayBeObject(value []byte) bool {
	h, _ := writtenHeader(value)
	isNamed, onlyHeader := readIdentity(h).name != "", true
	for name, member := range members(value) {
		if isNamed && (name == "revision" || isObject(member) && (name == "spec" || name == "status")) {
			return true
		}
		onlyHeader = onlyHeader && isHeaderKey(name)
	}
	return h.kind != "" && h.apiVersion != "" || onlyHeader && headerStart.Match(value)
}

// isManifestOrCutList also recognizes a list of kubectl without its last lines, in which objects of any kind can be missing.
func isManifestOrCutList(text []byte) bool {
	return hasKind(text, objectKind) || len(text) <= maxTyped && typedHeader.Match(text) ||
		dumpStart.Match(text[:min(len(text), headSize)]) && listItems.Match(text) && !kindOfList.Match(text)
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
