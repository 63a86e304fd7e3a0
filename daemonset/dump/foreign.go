package dump

import (
	"encoding/json"
	"path"
	"regexp"
	"slices"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

var (
	// dataStart matches the start of YAML or JSON data. A sentence with a colon is valid YAML too.
	dataStart   = regexp.MustCompile(`^\s*([-#%\[{]|[\w."'-]+:\s)`)
	headerStart = regexp.MustCompile(`^\{\s*"(apiVersion|kind|metadata|items":\s*null)`)
)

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
	if !isArray(h.items) || path.Base(h.apiVersion) == "v1" && !isArray(value) {
		return mayBeObject(value)
	}
	empty := isArray(value) || h.kind == ""
	for _, item := range elements(h.items) {
		if empty = false; mayBeObject(item) {
			return true
		}
	}
	return empty
}

// mayBeObject also recognizes an object without its kind, and YAML that is cut off in the header.
func mayBeObject(value []byte) bool {
	h, _ := writtenHeader(value)
	isNamed, onlyHeader := readIdentity(h).name != "", true
	for name, member := range members(value) {
		if isNamed && (name == "revision" || isObject(member) && slices.Contains([]string{"spec", "status"}, name)) {
			return true
		}
		onlyHeader = onlyHeader && isHeaderKey(name)
	}
	return h.kind != "" && h.apiVersion != "" || onlyHeader && headerStart.Match(value)
}
