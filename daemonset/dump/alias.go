package dump

import (
	"bytes"
	"strings"
)

// expandsWithin reports whether the aliases of a YAML document add at most limit bytes to it. It overestimates: all text
// between an anchor and its alias counts as the value, and an ampersand in a string counts as an anchor.
func expandsWithin(text []byte, limit int) bool {
	if bytes.IndexByte(text, '*') < 0 {
		return true
	}
	begins := map[string]int{} // where the value of an anchor begins, without what its aliases add
	added := 0
	for i := range text {
		name := markName(text, i)
		if name == "" {
			continue
		}
		begin, anchored := begins[name]
		switch {
		case text[i] == '&':
			begins[name] = i + added
		case anchored:
			size := i + added - begin
			added += size
			begins[name] += size // so that the next alias of this anchor does not count this one
		}
		if added > limit {
			return false
		}
	}
	return true
}

// isFreeOfAliases reports whether a document contains no aliases, but only strings that look like them. Without its
// anchors, such a document still converts.
func isFreeOfAliases(text []byte) bool {
	masked := bytes.Clone(text)
	for i := range masked {
		if masked[i] == '&' && markName(masked, i) != "" {
			masked[i] = '_'
		}
	}
	_, err := toJSON(masked)
	return err == nil
}

// markName returns the name of the anchor or alias that may begin at i, or an empty string.
func markName(text []byte, i int) string {
	if text[i] != '&' && text[i] != '*' {
		return ""
	}
	if i > 0 && !strings.ContainsRune(" \t\n[{,:?-", rune(text[i-1])) {
		return ""
	}
	end := i + 1
	for end < len(text) && isNameByte(text[end]) {
		end++
	}
	return string(text[i+1 : end])
}

// isNameByte reports whether the YAML package takes c for part of a name.
func isNameByte(c byte) bool {
	return c == '_' || c == '-' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}
