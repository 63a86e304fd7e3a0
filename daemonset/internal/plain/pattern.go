package plain

// This file finds what differs between two reports of one fault. Its results are keys for groups, and are never shown.

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	blank = "#"
	// generated contains the characters from which Kubernetes v1.37.2 makes the ends of names.
	generated = `[bcdfghjklmnpqrstvwxz24-9]`
)

var (
	word = regexp.MustCompile(`[[:alnum:]]([[:alnum:].-]*[[:alnum:]])?`)
	// timeOrAddress matches times of day, and addresses that contain colons.
	timeOrAddress = regexp.MustCompile(`\[[0-9a-f]*:[0-9a-f:]+\]|\b[[:xdigit:]]{1,4}(:[[:xdigit:]]{0,4}){2,6}:[[:xdigit:]]{1,4}\b|` +
		`\b[0-9a-f]{4}::[0-9a-f]{1,4}\b|(\d{4}-\d\d-\d\dT)?\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)?`)
	// date matches the dates of logs that have several words.
	date = regexp.MustCompile(`\d{4}/\d\d/\d\d|\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun|(\d\d )?(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)( \d\d?)?)\b`)
	// id matches UUIDs, hexadecimal IDs, IPv4 addresses, also as part of a host name, and dates.
	id = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|0x[0-9a-f]{8,}|[[:xdigit:]]{8,}|\d+(\.\d+){3}|\d+(-\d+){3}|\d{4}-\d\d-\d\d`)
	// amount matches quantities, durations, and the date with which klog begins a line.
	amount = regexp.MustCompile(`^(\d+(\.\d+)?([kKMGTP]i?B?|B|[num]?s|[mhd])|(\d+[dhm])+[\d.]+[hms]|[IWEF]\d{4})$`)
	// generatedEnd matches the end of a generated name, with the hash of a ReplicaSet.
	generatedEnd = regexp.MustCompile(`(-` + generated + `{6,10})?-` + generated + `{5}$`)
	// nameContinues matches what joins the parts of a name, such as a namespace, a tag or a digest.
	nameContinues = regexp.MustCompile(`^[/:@_]\w`)
	// number matches words that can be a code as well as an ID or a count.
	number = regexp.MustCompile(`^(\d+(\.\d+)?|0x[[:xdigit:]]{1,8})$`)
	// unitFollows matches the text after a share, a count of Kubernetes, or the port of a client.
	unitFollows = regexp.MustCompile(`^(%|->| (restart|time|node)s?\b)`)
	// clientPort matches an address with a port from about the range that Linux gives to outgoing connections.
	clientPort = regexp.MustCompile(`(\d+(\.\d+){3}|\]):[3-6]\d{4}\b`)
)

// WithoutIDs blanks the name of the node, times, addresses and IDs. Other numbers stay.
func WithoutIDs(text, node string) string {
	return word.ReplaceAllStringFunc(withoutTimes(text), func(w string) string { return withoutID(withoutNames(w, node, "")) })
}

// Pattern splits a message about a pod into its words with digits, and the shape that remains. It blanks what surely belongs
// to one node: names, times, addresses, IDs and amounts with a unit. Exit codes and the names of objects are part of the shape.
// Equal shapes have equally many values. Only other messages can show whether a value says which fault it is.
func Pattern(message, node, pod string) (shape string, values []string) {
	const hole = "\t" // withoutTimes leaves no tabs
	message = date.ReplaceAllString(withoutTimes(strings.ReplaceAll(withoutCut(message), "µs", "us")), blank)
	var text strings.Builder
	previous, end := "", 0
	for _, at := range word.FindAllStringIndex(message, -1) {
		w := message[at[0]:at[1]]
		p := place{previous: previous, gap: message[end:at[0]], rest: message[at[1]:]}
		part, isValue := p.pattern(withoutNames(w, node, pod))
		if isValue {
			part, values = hole, append(values, part)
		}
		text.WriteString(p.gap)
		text.WriteString(part)
		if end = at[1]; !p.namesObject() || !nameContinues.MatchString(p.rest) {
			previous = strings.ToLower(w)
		}
	}
	return text.String() + message[end:], values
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

func (p place) pattern(w string) (part string, isValue bool) {
	switch {
	case p.namesObject():
		return w, false
	case strings.HasPrefix(w, "kube-api-access-"):
		return blank, false
	case w == "restarts", w == "times", w == "attempts", w == "seconds": // "1 restart" is like "2 restarts"
		return strings.TrimSuffix(w, "s"), false
	case amount.MatchString(w):
		return blank, true
	case !number.MatchString(w):
		w = withoutGeneratedEnd(w)
		return withoutID(w), hasDigit(w)
	case unitFollows.MatchString(p.rest):
		return blank, true
	}
	return w, !p.namesCode()
}

func (p place) follows(words ...string) bool { return slices.Contains(words, p.previous) }

// namesObject reports whether the word belongs to a name that a user has chosen, even if it looks generated.
func (p place) namesObject() bool {
	return p.follows("secret", "secrets", "configmap", "configmaps", "image") && !strings.Contains(p.gap, ": ")
}

// namesCode reports whether a number says which fault it is, even if each node has another one.
func (p place) namesCode() bool { return p.gap == " " && p.follows("code", "status", "error") }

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

// withoutTimes also blanks addresses with colons, and the ports of clients.
// It searches only the fields that can match, because a report can have thousands of messages.
func withoutTimes(text string) string {
	fields := strings.Fields(text)
	for i, field := range fields {
		colons := strings.Count(field, ":")
		isServer := i > 0 && strings.EqualFold(fields[i-1], "tcp") // as in "dial tcp" and "listen tcp"
		if colons > 0 && !isServer {
			fields[i] = clientPort.ReplaceAllString(field, "$1:0")
		}
		if colons > 1 {
			fields[i] = timeOrAddress.ReplaceAllString(fields[i], blank)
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

// Variant joins the results of [Pattern]. Two messages with the same variant surely report the same fault.
func Variant(message, node, pod string) string {
	shape, values := Pattern(message, node, pod)
	return shape + strings.Join(values, " ")
}
