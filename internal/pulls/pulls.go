// Package pulls reads the errors of pull pods, and contains what several packages must know about pre-pull.
package pulls

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// MaxWaits is the most nodes in rollout.Record.PullWaits.
const MaxWaits = 100

// Grace is how long the kubelet can retry a failed pull, or another error at the start of a container. After it, an updated pod
// is broken, and a pull pod stalls the update. Errors that are not about the image get a whole deadline instead.
// The comment of package policy states the value. The judges in simulate and internal/testing/promises have their own startGrace.
const Grace = time.Minute

// Retry is the age at which a rejected pull pod is replaced, and at which a running one counts as delayed.
const Retry = time.Minute

// Remedy is the advice for an update that waits for a pull.
const Remedy = "As a last resort, remove prePull and inPlace from the rollout policy; a node that cannot pull then loses its working pod."

// IsNoRoom reports whether a kubelet has rejected a pull pod for lack of something that the old pod frees. A pull pod requests
// nothing, but the overhead of a RuntimeClass or a webhook can add CPU and memory. A lack of storage counts as pressure.
func IsNoRoom(rejection string) bool {
	return rejection == "OutOfpods" || rejection == "OutOfcpu" || rejection == "OutOfmemory"
}

// LacksOnlyRoom reports whether a node has rejected its pull pod only because it is full. The new pod can then take the
// place of the old one. Under pressure, the kubelet could reject the new pod too. The node can be nil.
func LacksOnlyRoom(node *corev1.Node, rejection string) bool {
	if !IsNoRoom(rejection) || node == nil {
		return false
	}
	return !slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { // the pressure can have begun after the rejection
		return t.Key == corev1.TaintNodeDiskPressure || t.Key == corev1.TaintNodePIDPressure || t.Key == corev1.TaintNodeMemoryPressure
	})
}

// Error is why a container of a pull pod waits. The zero value means that none has an error.
type Error struct {
	Image  string
	Reason string
	Cause  string // the end of the message; empty if the kubelet gives none, as between two tries before v1.32
}

// ErrorOf returns the first error of a pull pod, and prefers one that is about the image.
func ErrorOf(pull *corev1.Pod) (first Error) {
	for _, c := range pull.Status.ContainerStatuses {
		w := c.State.Waiting
		if kube.HasImage(&c) || !kube.WaitOf(&c).IsError() {
			continue
		}
		e := Error{Reason: w.Reason}
		if i := slices.IndexFunc(pull.Spec.Containers, func(s corev1.Container) bool { return s.Name == c.Name }); i >= 0 {
			e.Image = pull.Spec.Containers[i].Image
		}
		if e.Cause = causeIn(w.Message, e.Image); first.Reason == "" || e.IsAboutImage() && !first.IsAboutImage() {
			first = e
		}
	}
	return first
}

// hidesCause reports whether a message is that of a kubelet before v1.32 between two tries. The next try shows the cause again.
func hidesCause(message string) bool {
	return strings.HasPrefix(message, "Back-off pulling image ") && strings.Count(message, " ") == 3
}

// causeIn returns what follows the last name of the image, because runtimes repeat the name and end with the cause.
func causeIn(message, image string) string {
	if hidesCause(message) {
		return ""
	}
	for _, name := range []string{image + `": `, image + ": "} {
		if at := strings.LastIndex(message, name); at >= 0 && image != "" {
			message = message[at+len(name):]
		}
	}
	return strings.Join(strings.Fields(strings.TrimPrefix(message, "ErrImagePull: ")), " ")
}

// IsAboutImage reports whether a working node and registry would give the same error. An unfamiliar cause is not about
// the image, but a missing one is.
func (e Error) IsAboutImage() bool {
	if e.Reason != "ErrImagePull" && e.Reason != "ImagePullBackOff" {
		return slices.Contains([]string{"InvalidImageName", "ErrImageNeverPull", "SignatureValidationFailed", "CreateContainerConfigError"}, e.Reason)
	}
	if e.Cause == "" || LacksPlatform(e.Cause) || IsNotFound(e.Cause) {
		return true
	}
	return says(answerIn(e.Cause), "does not exist", "no such image", "no image", "was deleted or has expired",
		"unauthorized", "authentication required", "no basic auth credentials", "denied", "403 forbidden")
}

// IsNotFound reports whether the registry says that it lacks the image. It is false if the answer can also mean wrong credentials.
func IsNotFound(message string) bool {
	return says(answerIn(message), "not found", "manifest unknown", "name unknown")
}

// LacksPlatform reports whether an error of containerd, Docker or CRI-O says that the image is not built for the node.
func LacksPlatform(message string) bool {
	return says(message, "no match for platform", "no matching manifest", "no image found in ", "exec format error")
}

// says reports whether a message contains one of the phrases, which are in lower case.
func says(message string, phrases ...string) bool {
	message = strings.ToLower(message)
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(message, phrase) })
}

// ownWords returns a message without addresses and quoted names, which can contain any word.
func ownWords(message string) string {
	return strings.Join(slices.DeleteFunc(strings.Fields(message), func(word string) bool {
		return strings.ContainsAny(strings.TrimRight(word, "."), `/."`)
	}), " ")
}

// answerIn returns what the registry has said about the image. It is empty if the request has not arrived, or was throttled.
// Resolvers and proxies also say "not found", and some rate limits say "denied".
func answerIn(message string) string {
	if _, last, found := strings.Cut(message, "]): "); found { // CRI-O first lists the errors of the mirrors
		message = last
	}
	answer := strings.ToLower(ownWords(message))
	if says(answer, "dial tcp", "failed to do request", "proxyconnect", "toomanyrequests", "too many requests", "rate limit", "quota exceeded",
		"internal server error", "bad gateway", "service unavailable", "timeout", "deadline exceeded") {
		return ""
	}
	return strings.ReplaceAll(answer, "permission denied", "") // a file on the node
}

// CanRecover reports whether a container waits for a pull that can succeed soon, so that its pod gets a whole deadline.
// That is any failed pull whose error is not about the image. A full disk is the exception, because the image can be too large.
func CanRecover(w *corev1.ContainerStateWaiting) bool {
	if w == nil || !slices.Contains([]string{"ErrImagePull", "ImagePullBackOff", "RegistryUnavailable"}, w.Reason) {
		return false
	}
	if hidesCause(w.Message) { // unlike for a pull pod, no record has the last cause
		return true
	}
	e := Error{Reason: w.Reason, Cause: causeIn(w.Message, "")}
	return !e.IsAboutImage() && !says(e.Cause, "no space left on device")
}
