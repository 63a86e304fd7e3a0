// Package storedtext contains the words that clusterapi writes into conditions and events, and that status reads there.
// Writer and reader can be of different releases, so never change them.
package storedtext

// The words, and the values of clusterapi.Verb that follow RefusesTo.
const (
	RefusesTo    = "refuses to "    // in the condition Stalled, before the verb of a refused write
	ReplacingPod = "Replacing pod " // begins the event about a pod that is deleted, because its patch is invalid

	CreatePull = "create pull pod"
	SetRequest = "change the request of pod"
	UpdatePod  = "patch pod"
)
