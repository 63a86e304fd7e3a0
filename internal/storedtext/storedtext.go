// Package storedtext contains the words that programs write into conditions and events, and that other packages read there.
// Writer and reader can be of different releases, so never change them.
package storedtext

// The words, and the values of clusterapi.Verb that follow RefusesTo.
const (
	RefusesTo    = "refuses to "                         // in the condition Stalled, before the verb of a refused write
	ReplacingPod = "Replacing pod "                      // begins the event about a pod that is deleted, because its patch is invalid
	TwoPrograms  = "two programs steer this DaemonSet: " // in the phase OtherProgram, before "NAME and NAME. "

	SickBeforeUpdate = "the daemon was broken there before the update, and still is" // after the names of left-out nodes, and "(Sick: "

	CreatePull = "create pull pod"
	SetRequest = "change the request of pod"
	UpdatePod  = "patch pod"
)
