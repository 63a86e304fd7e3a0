package scenarios_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/internal/testing/script"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestStories plays the scripts in testdata/stories on a timeline. Each story ends at a moment at which one condition of a rule
// decides the plan. Its file is named after the file with the rule, and the comment above it names the function.
//
// The output shows what the rules do today. A difference means that a rule has changed, and you must judge whether that is right.
func TestStories(t *testing.T) {
	paths, err := filepath.Glob("testdata/stories/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			content, err := os.ReadFile(path)
			require.NoError(t, err)
			var results []string
			var heading string
			for text := range strings.SplitSeq(strings.TrimSpace(string(content)), "\n\n") {
				if first, _, _ := strings.Cut(text, "\n"); strings.HasPrefix(first, "#") {
					heading = first
				}
				results = append(results, playStory(t, heading, text))
			}
			plantest.GoldenText(t, path, strings.Join(results, "\n"))
		})
	}
}

// playStory returns the story with its present output. It logs a story that differs, because a diff does not show all its commands.
func playStory(t *testing.T, heading, text string) (got string) {
	t.Helper()
	defer func() {
		if got != text+"\n" {
			t.Logf("this story below %q has another result:\n%s", heading, text)
		}
	}()
	got, err := script.Execute(text, &story{t: t})
	require.NoError(t, err)
	return got
}

// story gives the actions of a timeline the form of commands. NODES is a list such as n00,n01, or "all". For REVISION, see nameRevision.
type story struct {
	*timeline
	t      *testing.T
	began  time.Time
	images map[string]string // by revision hash
	named  []string          // all nodes that have existed
}

// Run runs a command. Only "run" and "show" plan, and only "show" prints.
func (s *story) Run(command string) (string, error) {
	verb, rest, _ := strings.Cut(command, " ")
	switch verb {
	case "cluster":
		s.begin(rest)
	case "run": // run DURATION
		s.run(s.duration(rest))
	case "stop": // stop DURATION: time passes while the controller is down
		for end := s.now.Add(s.duration(rest)); s.now.Before(end); {
			s.step()
		}
	case "show": // the plan of the next step
		s.step()
		plan := s.compute()
		if !gen.IsSmallRun() {
			s.requireFollowsRecord()
		}
		return s.describe(plan), nil
	default:
		if !s.actAsUser(verb, rest) && !s.actOnNodes(verb, rest) {
			return "", fmt.Errorf("unknown command %q", verb)
		}
	}
	s.nameRevisions()
	return "", nil
}

// begin starts a new story: "cluster nodes=4 maxUnavailable=2 steer {POLICY}". The nodes have run v1 for a day, unless the cluster is new.
func (s *story) begin(text string) {
	words, fields, _ := strings.Cut(text, "{")
	ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.MinReady(30*time.Second), plantest.Policy("{"+fields))
	var o daemonset.Options
	*s = story{t: s.t, images: map[string]string{}}
	for word := range strings.FieldsSeq(words) {
		key, value, _ := strings.Cut(word, "=")
		n, _ := strconv.Atoi(value)
		switch key {
		case "nodes":
			s.named = numberedNodes(n)
		case "maxUnavailable":
			ds.Spec.UpdateStrategy = rollingUpdate(intstr.FromInt(n), intstr.FromInt(0))
		case "maxSurge":
			ds.Spec.UpdateStrategy = rollingUpdate(intstr.FromInt(0), intstr.FromInt(n))
		case "minReadySeconds":
			ds.Spec.MinReadySeconds = int32(n)
		case "burst":
			o.Burst = n
		case "tolerates-all":
			ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		case "custom-resource":
			o.Owner = schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Agent"}
		case "steer":
			o.Steer = true
		case "no-record":
			o.NoRecord = true
		case "scheduling":
			o.Scheduling = &fit.Options{}
		default:
			require.Equal(s.t, "new", word)
		}
	}
	s.timeline = install(s.t, ds, o, s.named)
	s.keepsRejected = true
	if !strings.Contains(words, "new") {
		s.runForADay()
	}
	s.began, s.writes = s.now, nil
}

func (s *story) duration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	require.NoError(s.t, err)
	return d
}

// revision returns the hash for a name.
func (s *story) revision(name string) string {
	require.NotEmpty(s.t, s.hashOf(name), "there is no revision %s", name)
	return s.hashOf(name)
}

// is reports whether a word is the first of the allowed ones.
func (s *story) is(word string, allowed ...string) bool {
	require.Contains(s.t, allowed, word)
	return word == allowed[0]
}

// actAsUser changes the DaemonSet, its revisions, or what the API server accepts. It reports whether it knows the verb.
func (s *story) actAsUser(verb, rest string) bool {
	template := func(change func(*podTemplate)) { s.edit(func(ds *appsv1.DaemonSet) { change(&ds.Spec.Template) }) }
	switch verb {
	case "release": // release IMAGE
		s.release(rest)
	case "restart": // as kubectl rollout restart
		template(func(p *podTemplate) {
			p.Annotations = map[string]string{"kubectl.kubernetes.io/restartedAt": s.now.Format(time.RFC3339)}
		})
	case "select": // select pool=a: the template gets this nodeSelector; "select all" removes it
		template(func(p *podTemplate) {
			if p.Spec.NodeSelector = nil; rest != "all" {
				p.Spec.NodeSelector = map[string]string{"pool": strings.TrimPrefix(rest, "pool=")}
			}
		})
	case "tolerate-nothing":
		template(func(p *podTemplate) { p.Spec.Tolerations = nil })
	case "policy": // policy {POLICY}
		s.edit(func(ds *appsv1.DaemonSet) { ds.Annotations[policy.Annotation] = rest })
	case "approve":
		s.approve()
	case "reject", "retry": // reject REVISION
		s.annotate(rollout.OrderAnnotation, fmt.Sprint(s.now.Unix(), " ", verb, " ", s.revision(rest)))
	case "damage-record": // damage-record REVISION
		s.editRevision(s.revision(rest), func(r *appsv1.ControllerRevision) {
			metav1.SetMetaDataAnnotation(&r.ObjectMeta, daemonset.RecordAnnotation, "{")
		})
	case "remove-record": // remove-record REVISION
		s.editRevision(s.revision(rest), func(r *appsv1.ControllerRevision) { delete(r.Annotations, daemonset.RecordAnnotation) })
	case "add-unknown-field": // add-unknown-field REVISION: the revision is that of a newer Kubernetes
		s.editRevision(s.revision(rest), withUnknownField)
	case "delete-revision": // delete-revision REVISION
		s.removeRevision("agent-" + s.revision(rest))
	case "refuse": // refuse pods, refuse pulls, or refuse nothing
		s.noPods, s.noPulls = s.is(rest, "pods", "pulls", "nothing"), rest == "pulls"
	case "gate": // gate down, or gate up
		s.gateIsDown = s.is(rest, "down", "up")
	default:
		return false
	}
	return true
}

// actOnNodes runs a command of the form "VERB NODES ...". It reports whether it knows the verb.
func (s *story) actOnNodes(verb, rest string) bool {
	list, rest, _ := strings.Cut(rest, " ")
	nodes := strings.Split(list, ",")
	if list == "all" {
		nodes = slices.Sorted(maps.Keys(s.nodes))
	} else if verb != "join" {
		require.Subset(s.t, s.named, nodes, "unknown node")
	}
	has := func(p *corev1.Pod) bool { return list == "all" || slices.Contains(nodes, p.Spec.NodeName) }
	switch verb {
	case "pods": // pods NODES IMAGE STATUS: from now on; IMAGE can be "any", and runContainer lists the statuses
		image, status, _ := strings.Cut(rest, " ")
		before := s.status
		s.status = func(p *corev1.Pod) string {
			if has(p) && (image == "any" || image == p.Spec.Containers[0].Image) {
				return status
			}
			return before(p)
		}
	case "pulls": // pulls NODES RESULT: from now on; see pullResults
		require.Contains(s.t, pullResults, rest)
		before := s.pull
		s.pull = func(p *corev1.Pod) corev1.PodStatus {
			if has(p) {
				return pullResults[rest]
			}
			return before(p)
		}
	default:
		for _, node := range nodes {
			if !s.actOnNode(verb, node, rest) {
				return false
			}
		}
	}
	return true
}

var pullResults = map[string]corev1.PodStatus{
	"succeed":      pullDone(),
	"never-begin":  {Phase: corev1.PodPending},
	"are-slow":     pullError("ContainerCreating", ""),
	"are-rejected": pullRejected("OutOfpods"),
	"are-evicted":  pullRejected("Evicted"),
	"find-no-tag":  pullError("ErrImagePull", "not found"),
	"time-out":     pullError("ErrImagePull", "i/o timeout"),
	"back-off":     pullError("ImagePullBackOff", ""),
}

func (s *story) actOnNode(verb, node, rest string) bool {
	switch verb {
	case "join":
		s.join(node)
		s.named = append(s.named, node)
	case "remove":
		s.removeNode(node)
	case "forget": // the cache of nodes lacks the node, but its pods still exist
		delete(s.nodes, node)
		s.planner.RemoveNode(node)
	case "unreachable":
		s.setNodeWithTaint(node, corev1.ConditionUnknown, corev1.TaintNodeUnreachable)
	case "not-ready":
		s.setNodeWithTaint(node, corev1.ConditionFalse, corev1.TaintNodeNotReady)
	case "ready": // it also ends a taint and a shutdown
		s.setNodeWithTaint(node, corev1.ConditionTrue, "")
	case "taint":
		s.changeNode(node, func(n *corev1.Node) { n.Spec.Taints = noSchedule("dedicated") })
	case "cordon":
		s.changeNode(node, func(n *corev1.Node) { n.Spec.Unschedulable = true })
	case "shut-down":
		s.changeNode(node, func(n *corev1.Node) {
			n.Status.Conditions = append(n.Status.Conditions,
				corev1.NodeCondition{Type: "GracefulNodeShutdownInProgress", Status: corev1.ConditionTrue},
				corev1.NodeCondition{Type: "DrainInProgress", Status: corev1.ConditionTrue})
		})
	case "fill": // with "scheduling", no new pod fits
		s.changeNode(node, func(n *corev1.Node) { n.Status.Allocatable[corev1.ResourcePods] = resource.MustParse("0") })
	case "label": // label NODES KEY=VALUE
		key, value, _ := strings.Cut(rest, "=")
		s.label(node, key, value)
	case "hang": // the pods of this node never terminate
		s.stuck = node
	case "evict":
		for _, p := range s.podsOn(node) {
			s.deletePod(p)
		}
	case "verdict": // verdict NODES passed, or failed
		label := rollout.FailedLabel
		if s.is(rest, "passed", "failed") {
			label = rollout.PassedLabel
		}
		for _, p := range s.podsOn(node) {
			s.changePod(p, func(p *corev1.Pod) { p.Labels[label] = s.plan.Revision.Hash })
		}
	default:
		return false
	}
	return true
}

// setNodeWithTaint acts as the node controller does. The taint keeps new pods from the node.
func (s *story) setNodeWithTaint(node string, ready corev1.ConditionStatus, taint string) {
	s.setNode(node, ready)
	s.changeNode(node, func(n *corev1.Node) { n.Spec.Taints = noSchedule(taint) })
}

func noSchedule(key string) []corev1.Taint {
	if key == "" {
		return nil
	}
	return []corev1.Taint{{Key: key, Effect: corev1.TaintEffectNoSchedule}}
}
