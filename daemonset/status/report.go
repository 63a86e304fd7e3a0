package status

import (
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/deepcopy"
)

// Phase says whether a DaemonSet is complete.
type Phase string

// The phases.
const (
	Complete         Phase = "Complete"         // every eligible node has an available updated pod, or the rollout policy leaves it out
	Progressing      Phase = "Progressing"      // the plan changes pods, or the controller must first observe the spec
	Waiting          Phase = "Waiting"          // the next change needs an event, time, or a decision that the rollout policy leaves to the user
	Stalled          Phase = "Stalled"          // no change is possible without help, or the template is rejected; see the package documentation
	WaitingForDelete Phase = "WaitingForDelete" // with OnDelete, a user or an operator must delete the remaining outdated pods
	Terminating      Phase = "Terminating"      // the DaemonSet is being deleted
)

// Activity says why the DaemonSet changes, in every phase.
type Activity string

// The activities.
const (
	Idle       Activity = "Idle"       // no change is needed
	RollingOut Activity = "RollingOut" // the current pod template is being rolled out
	Repairing  Activity = "Repairing"  // no rollout is running, but nodes lost their pod or are new
)

// Report is the state of a DaemonSet.
type Report struct {
	DaemonSetRef daemonset.Ref `json:"set"`
	Revision     string        `json:"revision,omitempty"` // name of the current revision; see daemonset.Rollout.Rejected
	Phase        Phase         `json:"phase"`
	Activity     Activity      `json:"activity"`
	Message      string        `json:"message"`         // one line for people
	Waits        []Wait        `json:"waits,omitempty"` // those of the most nodes first
	Problems     []Problem     `json:"troubles,omitempty"`
	Until        time.Time     `json:"until,omitzero"` // when the next change happens by itself; zero if it does not
	Counts       Counts        `json:"counts"`
	// MainCause says in a few words what the DaemonSet waits for, such as "CrashLoop (OOMKilled) on 2 nodes". It is for people,
	// and fits into a table. It is empty if the DaemonSet is complete or progresses without a fault, unless no node is eligible,
	// or nodes lose their pods. For a complete DaemonSet, it can also be Churn.
	MainCause string `json:"mainCause,omitempty"`
	// Headline is like Message, but begins with the main fault, if there is one.
	Headline string `json:"headline,omitempty"`
	// Notes are the facts for people that no other field shows, such as "deleting 2 pods".
	Notes []string `json:"notes,omitzero"`
	// Rollout is the rollout status of the plan. It is nil without a rollout policy. For a verdict, its message names the plugin.
	// A node that loses its pod is not among those that are left out.
	Rollout *daemonset.Rollout `json:"rollout,omitempty"`

	Generation         int64     `json:"generation"`
	ObservedGeneration int64     `json:"observedGeneration"`
	At                 time.Time `json:"at"` // time of the snapshot

	// CompletedRollout identifies the last complete rollout, or says that there is none. Callers store it, for example in
	// an annotation, and pass it to the next call. Only then is Activity right for the last pod of a rollout.
	CompletedRollout string `json:"-"`

	maxUnavailable int
	titleCause     string // takes the place of MainCause on the first line, which must fit a terminal; can be empty
	mainLabel      string // of the problems that MainCause names
}

// Wait is a reason for which nodes wait.
type Wait struct {
	Reason daemonset.Reason `json:"reason"`
	Nodes  int              `json:"nodes"`          // number of nodes
	Until  time.Time        `json:"until,omitzero"` // when the first wait ends by itself; zero if none does
	Next   string           `json:"next,omitempty"` // what the user can do; usually empty
}

// Cause says why a pod is a problem.
type Cause string

// The causes. If a pod has several, the report contains the first one.
const (
	NodeDown         Cause = "NodeDown"         // the node is not ready
	StillTerminating Cause = "StillTerminating" // the pod is terminating
	Failing          Cause = "Failing"          // the pod failed or succeeded, or one pod after the other does
	Unscheduled      Cause = "Unscheduled"      // the pod is not scheduled yet
	ImagePull        Cause = "ImagePull"        // the kubelet cannot pull an image
	CrashLoop        Cause = "CrashLoop"        // a container ends again and again
	BadConfig        Cause = "BadConfig"        // the kubelet cannot create a container from the pod template
	NotStarted       Cause = "NotStarted"       // the containers do not run, for another reason
	NotReady         Cause = "NotReady"         // the pod runs, but is not ready
	NoRoom           Cause = "NoRoom"           // the pod does not fit on the node, so there is none
	NoReadyTime      Cause = "NoReadyTime"      // the Ready condition has no time, so the pod never becomes available
	NodeNotFound     Cause = "NodeNotFound"     // the node does not exist
	CreateRefused    Cause = "CreateRefused"    // an event shows that the API server refuses new pods
	DeleteRefused    Cause = "DeleteRefused"    // an event shows that the API server refuses to delete pods
	NotCreated       Cause = "NotCreated"       // the pod is missing for longer than the deadline, and no event says why
	ControllerIdle   Cause = "ControllerIdle"   // the stored status shows that the controller has not acted for longer than the deadline
	PatchRefused     Cause = "PatchRefused"     // an event shows that the API server refuses to patch pods
	Pulling          Cause = "Pulling"          // the pull pod has no result yet
	PullFailed       Cause = "PullFailed"       // the pull pod has an error, or the kubelet has rejected it
	GateClosed       Cause = "GateClosed"       // the program behind the gate has not answered the request with its token
	GateHeld         Cause = "GateHeld"         // that program has not removed its label from the node
	AnalysisFailed   Cause = "AnalysisFailed"   // the updated pod has the verdict failed
	Churn            Cause = "Churn"            // the pods are replaced again and again; this does not change the phase
)

// Problem is the diagnosis of a pod, or a missing pod, that prevents its node from being complete.
type Problem struct {
	Node  string `json:"node"`          // empty if the pod has no node
	Pod   string `json:"pod,omitempty"` // empty if the node has no pod
	Cause Cause  `json:"cause"`
	Text  string `json:"text,omitempty"` // details from the pod or node
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Format=date-time
	Since time.Time `json:"since,omitzero"` // zero if the time is unknown; for NodeDown, when the node went down
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Format=date-time
	Until    time.Time `json:"until,omitzero"`  // the deadline; zero if the problem is overdue from the start
	Overdue  bool      `json:"over"`            // the deadline has passed
	WasReady bool      `json:"again,omitempty"` // the pod was ready before, so the problem is not its start

	// Reason refines the cause in one word, mostly one of Kubernetes, such as OOMKilled, FailedMount or PodSecurity. It can be empty.
	Reason    string `json:"reason,omitempty"`
	Container string `json:"container,omitempty"` // the container whose log can say more
	Evidence  string `json:"evidence,omitempty"`  // what objects and events show besides Text, one item per line
	Next      string `json:"next,omitempty"`      // what the user can do; empty while the pod starts or stops normally
}

// DeepCopyInto overwrites out with a copy, so that a Problem can be in the status of a custom resource.
func (p *Problem) DeepCopyInto(out *Problem) { *out = *p }

// DeepCopy returns a copy, or nil for nil.
func (p *Problem) DeepCopy() *Problem { return deepcopy.Of(p) }

// Counts contains numbers of nodes or pods. The first seven are those in the status of the DaemonSet after the plan. Of
// these, kubectl rollout status shows Desired, Updated and Available.
type Counts struct {
	Desired      int `json:"desired"`
	Current      int `json:"current"`
	Ready        int `json:"ready"`
	Updated      int `json:"updated"`
	Available    int `json:"available"`
	Unavailable  int `json:"unavailable"`
	Misscheduled int `json:"misscheduled"`

	Complete         int `json:"done"`               // nodes; zero while the template is rejected
	Restored         int `json:"restored,omitempty"` // nodes with an available stable pod, while the template is rejected
	Outdated         int `json:"outdated"`           // nodes with an outdated pod that is not terminating
	Lost             int `json:"lost"`               // nodes without an available pod, and not because of the update
	RemovedByUpdate  int `json:"byChoice"`           // nodes without an available pod, because the update deleted it
	WaitingForBudget int `json:"held"`               // outdated nodes that wait for maxUnavailable or maxSurge
	Exempt           int `json:"leftOut,omitempty"`  // nodes that the rollout policy leaves out
	WaitingForDelete int `json:"onDelete"`           // outdated nodes on which a user must delete the pod
	Excluded         int `json:"evicted"`            // pods that are deleted now, because their node must not run them
	Backoff          int `json:"backoff"`            // nodes with a failed pod that the controller replaces later
	Suspended        int `json:"noRoom"`             // nodes on which the pod does not fit now
	Terminating      int `json:"deleting"`           // pods
	StillTerminating int `json:"stillTerminating"`   // terminating pods after their grace period
	Unscheduled      int `json:"unscheduled"`        // pods that are not scheduled yet
	ImagePull        int `json:"imagePull"`          // pods with an image that the kubelet cannot pull
	CrashLoop        int `json:"crashLoop"`          // pods with a container that ends again and again
	NodesDown        int `json:"nodesDown"`          // eligible nodes that are not ready
}

// KStatus returns the phase as a status of kstatus. WaitingForDelete is "Current", because the controller has finished
// its work. The real kstatus (sigs.k8s.io/cli-utils v0.37.2) differs for OnDelete with outdated pods: it ignores the
// update strategy, and says "InProgress" until all pods are updated.
func (r Report) KStatus() string {
	switch r.Phase {
	case Complete, WaitingForDelete:
		return "Current"
	case Progressing, Waiting:
		return "InProgress"
	case Stalled:
		return "Failed"
	case Terminating:
		return "Terminating"
	}
	return "Unknown"
}
