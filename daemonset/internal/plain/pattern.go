package plain

// This file finds what differs between two reports of one fault. Its results are keys for groups, and are never shown.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

const (
	blank = "#"
	// generated contains the characters from which Kubernetes v1.37.2 makes the ends of names.
	generated = `[bcdfghjklmnpqrstvwxz24-9]`
	// firstClientPort is the lowest port that Linux gives to an outgoing connection by default.
	firstClientPort = 32768
)

var (
	word = regexp.MustCompile(`[[:alnum:]]([[:alnum:].-]*[[:alnum:]])?`)
	// timeOrAddress matches times of day, and addresses that contain colons.
	timeOrAddress = regexp.MustCompile(`\[[0-9a-f]*:[0-9a-f:]+\]|\b[[:xdigit:]]{1,4}(:[[:xdigit:]]{0,4}){2,6}:[[:xdigit:]]{1,4}\b|` +
		`\b[0-9a-f]{4}::[0-9a-f]{1,4}\b|(\d{4}-\d\d-\d\dT)?\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)?`)
	// id matches UUIDs, hexadecimal IDs, IPv4 addresses, also as part of a host name, and dates.
	id = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|0x[0-9a-f]{8,}|[[:xdigit:]]{8,}|\d+([.-]\d+){3}|\d{4}-\d\d-\d\d`)
	// amount matches numbers, quantities, durations, and the date with which klog begins a line.
	amount = regexp.MustCompile(`^(\d+(\.\d+)?([kKMGTP]i?B?|B|[num]?s|[mhd])?|(\d+[dhm])+[\d.]+[hms]|[IWEF]\d{4})$`)
	// generatedEnd matches the end of a generated name, with the hash of a ReplicaSet.
	generatedEnd = regexp.MustCompile(`(-` + generated + `{6,10})?-` + generated + `{5}$`)
	// nameContinues matches what joins the parts of a name, such as a namespace, a tag or a digest.
	nameContinues = regexp.MustCompile(`^[/:@_]\w`)
	// unitFollows matches the text after a number that counts something.
	unitFollows = regexp.MustCompile(`^(/|%| [a-z]{3,}s\b)`)
)

// WithoutIDs blanks the name of the node, times, addresses and IDs. Other numbers stay.
func WithoutIDs(text, node string) string {
	return word.ReplaceAllStringFunc(withoutTimes(text), func(w string) string { return withoutID(withoutNames(w, node, "")) })
}

// Pattern is like [WithoutIDs] for a message about a pod. It also blanks generated names, counts and measurements.
// Words that say which fault it is stay, such as an exit code, the port of a server, or the name of a Secret.
func Pattern(message, node, pod string) string {
	message = withoutTimes(strings.ReplaceAll(withoutCut(message), "µs", "us"))
	var pattern strings.Builder
	previous, end := "", 0
	for _, at := range word.FindAllStringIndex(message, -1) {
		w := message[at[0]:at[1]]
		p := place{previous: previous, gap: message[end:at[0]], rest: message[at[1]:]}
		pattern.WriteString(p.gap)
		pattern.WriteString(p.pattern(withoutNames(w, node, pod)))
		if end = at[1]; !p.namesObject() || !nameContinues.MatchString(p.rest) {
			previous = strings.ToLower(w)
		}
	}
	return pattern.String() + message[end:]
}

// withoutCut keeps a fixed number of words at each end of a shortened message, because longer numbers move the cut.
func withoutCut(message string) string {
	const first, last = 40, 30
	if len(message) < 2*messageEnd {
		return message
	}
	before, after, found := strings.Cut(message[messageEnd-utf8.UTFMax:], dots)
	start, end := strings.Fields(message[:messageEnd-utf8.UTFMax]+before), strings.Fields(after)
	if !found || len(start) < 2 || len(end) < 2 {
		return message
	}
	return strings.Join(slices.Concat(start[:min(len(start)-1, first)], end[max(1, len(end)-last):]), " ")
}

// place describes what surrounds a word.
type place struct {
	previous string // the word before, in lower case
	gap      string // between the two words
	rest     string // the text after the word
}

func (p place) pattern(w string) string {
	switch {
	case p.namesObject():
		return w
	case strings.HasPrefix(w, "kube-api-access-"), p.namesID() && hasDigit(w), isDayOrMonth(w):
		return blank
	case w == "restarts", w == "times", w == "attempts", w == "seconds": // "1 restart" is like "2 restarts"
		return strings.TrimSuffix(w, "s")
	case !hasDigit(w) || !amount.MatchString(w):
		return withoutID(withoutGeneratedEnd(w))
	case p.identifiesFault(w):
		return w
	}
	return blank
}

func (p place) follows(words ...string) bool { return slices.Contains(words, p.previous) }

// namesObject reports whether the word belongs to a name that a user has chosen, even if it looks generated.
func (p place) namesObject() bool {
	return p.follows("secret", "secrets", "configmap", "configmaps", "image") && !strings.Contains(p.gap, ": ")
}

func (p place) namesID() bool {
	return p.follows("id", "uid", "requestid", "traceid", "hostid", "token") || strings.HasSuffix(p.previous, "-id")
}

// identifiesFault reports whether a number is a code, a port or a version.
func (p place) identifiesFault(number string) bool {
	n, _ := strconv.Atoi(number) // zero for a tag such as 1.2
	switch {
	case strings.HasPrefix(p.rest, "->"): // the port of a client
		return false
	case strings.HasPrefix(p.rest, "/TCP"), strings.HasPrefix(p.rest, "/UDP"):
		return true
	case strings.HasSuffix(p.gap, `":`): // a value in JSON, whose key decides
	case strings.HasSuffix(p.gap, ":"): // a port, or the tag of an image
		return n < firstClientPort || strings.HasPrefix(p.rest, ": bind") || strings.HasPrefix(p.rest, ": connect:")
	}
	return p.isCode(number)
}

// isCode reports whether the words around a number make it a name, and not an amount.
func (p place) isCode(number string) bool {
	n, err := strconv.Atoi(number)
	switch {
	case p.follows("version", "kernel", "driver"):
		return true
	case err != nil, unitFollows.MatchString(p.rest):
		return false
	case p.follows("1.1"), strings.HasSuffix(p.gap, "(") && strings.HasPrefix(p.rest, ")"): // a status of HTTP
		return n >= 400 && n < 600
	}
	return p.follows("code", "exitcode", "statuscode", "status", "exit", "exited", "with", "error", "errno", "signal",
		"http", "returned", "response", "port", "hostport")
}

func isDayOrMonth(w string) bool {
	return len(w) == 3 && strings.Contains("Mon Tue Wed Thu Fri Sat Sun Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec", w)
}

func hasDigit(w string) bool { return strings.ContainsAny(w, "0123456789") }

// withoutNames also finds the names of static pods, which end with their node, and of claims, which begin with their pod.
func withoutNames(w, node, pod string) string {
	switch {
	case w == node, w == pod:
		return blank
	case strings.HasPrefix(w, pod+"-"):
		return blank + w[len(pod):]
	case strings.HasPrefix(w, node+"."):
		return blank + w[len(node):]
	case strings.HasSuffix(w, "-"+node):
		return strings.TrimSuffix(w, node) + blank
	}
	return w
}

// withoutTimes searches only the fields that can match, because a report can have thousands of messages.
func withoutTimes(text string) string {
	fields := strings.Fields(text)
	for i, field := range fields {
		if strings.Count(field, ":") > 1 {
			fields[i] = timeOrAddress.ReplaceAllString(field, blank)
		}
	}
	return strings.Join(fields, " ")
}

func withoutID(w string) string {
	if !hasDigit(w) {
		return w
	}
	return id.ReplaceAllString(w, blank)
}

func withoutGeneratedEnd(w string) string {
	if !strings.Contains(w, "-") {
		return w
	}
	return generatedEnd.ReplaceAllString(w, "-"+blank)
}
