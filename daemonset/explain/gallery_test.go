package explain_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/testing/script"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// gallery contains one explanation for each reason and code.
type gallery struct {
	golden   string
	examples []example
}

type example struct{ word, source, text string }

func (e example) title() string { return e.word + ", as in " + e.source + "\n" }

// add adds an example. The source in the golden file takes precedence over others, so that a new script does not
// change the file.
func (g *gallery) add(word, source, text string) {
	if word == "" {
		return
	}
	e := example{word, source, text}
	i := slices.IndexFunc(g.examples, func(e example) bool { return e.word == word })
	if i < 0 {
		g.examples = append(g.examples, e)
		return
	}
	if g.examples[i].source != source && !g.isGolden(g.examples[i]) && g.isGolden(e) {
		g.examples[i] = e
	}
}

func (g *gallery) isGolden(e example) bool { return strings.Contains(g.golden, "\n"+e.title()) }

func (g *gallery) text() string {
	slices.SortFunc(g.examples, func(a, b example) int { return strings.Compare(a.word, b.word) })
	var b strings.Builder
	b.WriteString("# An explanation for each reason and code. See TestGallery.\n")
	for _, e := range g.examples {
		b.WriteString("\n" + e.title() + e.text)
	}
	return b.String()
}

// addPlan adds the explanations of a plan.
func (g *gallery) addPlan(source string, s daemonset.Snapshot, p daemonset.Plan) {
	for _, node := range explain.Nodes(s, p) {
		g.add(string(node.Reason), source, explain.Describe(node))
		if node.Method != nil {
			g.add(string(node.Method.Reason), source, explain.Describe(node))
		}
		for _, a := range node.Actions {
			g.add(string(a.Reason), source, explain.Describe(node))
		}
		for _, f := range node.Findings {
			g.add(string(f.Code), source, explain.Describe(node))
		}
	}
	if slices.ContainsFunc(p.Revisions, daemonset.RevisionChange.OnlyRecord) {
		why, _ := explain.OfReason(daemonset.RecordChanged)
		g.add(string(daemonset.RecordChanged), source, why.Means+" "+why.Next+"\n")
	}
	for _, r := range explain.Remarks(p) {
		g.add(string(r.Reason), source, explain.DescribeRemarks([]explain.Remark{r}))
	}
}

// TestGallery compares an explanation for each reason and code with the golden file. The plans are those of the scripts
// in the packages daemonset and scenarios, and the other findings are those of a crowded node.
func TestGallery(t *testing.T) {
	const golden = "testdata/gallery.txt"
	want, err := os.ReadFile(golden)
	require.NoError(t, err)
	g := &gallery{golden: string(want)}
	paths, err := filepath.Glob("../testdata/*.txt")
	require.NoError(t, err)
	ofPolicies, err := filepath.Glob("../../rollout/internal/scenarios/testdata/*.txt")
	require.NoError(t, err)
	paths = append(paths, ofPolicies...)
	slices.SortFunc(paths, func(a, b string) int { return strings.Compare(filepath.Base(a), filepath.Base(b)) })
	for _, path := range paths {
		content, err := os.ReadFile(path)
		require.NoError(t, err)
		_, err = script.Execute(string(content), script.NewCluster(func(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
			plan, err := daemonset.Compute(s, o)
			if err == nil {
				g.addPlan(filepath.Base(path), s, plan)
			}
			return plan, err
		}))
		require.NoError(t, err, path)
	}
	for _, tt := range methodCases() {
		s, p := tt.build(t)
		g.addPlan(tt.name, s, p)
	}
	s := plantest.Snapshot(plantest.DaemonSet("demo/agent"))
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.ForAll(policy.Approval())})
	require.NoError(t, err)
	g.addPlan("a policy in Go", s, plan)
	s, p := steeredByOperator(t)
	g.addPlan("an update by an operator", s, p)
	p, err = steer.Preview(s, daemonset.Options{Policy: policy.ForAll(policy.Skip(labels.SelectorFromSet(s.Objects.Nodes[0].Labels)))})
	require.NoError(t, err)
	g.addPlan("an update by an operator", s, p)
	s, p = steeredByOperator(t)
	p.Nodes[0].Reason = daemonset.Reason(rollout.IncompleteInput) // no plan has this reason
	g.addPlan("a result of rollout.Decide", s, p)
	for _, f := range crowdedNode(t) {
		g.add(string(f.Code), "a crowded node", fmt.Sprintf("  because %s\n    %s\n", f.Text(), f.Remedy))
	}
	plantest.GoldenText(t, golden, pullName.ReplaceAllString(g.text(), "-pull"))
}

// steeredByOperator returns an update whose policy the DaemonSet does not show.
func steeredByOperator(t *testing.T) (daemonset.Snapshot, daemonset.Plan) {
	t.Helper()
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.OnDelete(), plantest.Image("agent:v2"))
	s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Pod(v1, "a"))
	s.Objects.DaemonSet.Status.Conditions = []appsv1.DaemonSetCondition{{Type: steer.Steered, Status: corev1.ConditionTrue, Message: "operator"}}
	p, err := steer.Preview(s, daemonset.Options{})
	require.NoError(t, err)
	return s, p
}

// crowdedNode returns all findings of package fit. The pod requests more than the node has.
func crowdedNode(t *testing.T) []explain.Finding {
	t.Helper()
	quantity := resource.MustParse
	disk := corev1.Volume{Name: "disk", VolumeSource: corev1.VolumeSource{GCEPersistentDisk: &corev1.GCEPersistentDiskVolumeSource{PDName: "shared"}}}
	attached := func(name string) corev1.Volume {
		return corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{AzureDisk: &corev1.AzureDiskVolumeSource{DiskName: name}}}
	}
	claimed := corev1.Volume{Name: "claimed", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}}}
	spec := corev1.PodSpec{
		Containers: []corev1.Container{{
			Name:  "agent",
			Ports: []corev1.ContainerPort{{HostPort: 443, ContainerPort: 443}},
			Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{
				"example.com/gpu": quantity("2"), "gpu": quantity("-1"), "example.com/fpga": quantity("1"),
			}},
			RestartPolicyRules: []corev1.ContainerRestartRule{{Action: corev1.ContainerRestartRuleActionRestartAllContainers}},
		}},
		OS:      &corev1.PodOS{Name: corev1.Windows},
		Volumes: []corev1.Volume{disk, attached("one"), attached("two"), claimed},
	}
	condition := func(kind corev1.NodeConditionType, status corev1.ConditionStatus) corev1.NodeCondition {
		return corev1.NodeCondition{Type: kind, Status: status}
	}
	node := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: "crowded", Labels: map[string]string{corev1.LabelTopologyZone: "a"}},
		Status: corev1.NodeStatus{
			NodeInfo:    corev1.NodeSystemInfo{OperatingSystem: "linux", KubeletVersion: "v1.37.2"},
			Allocatable: corev1.ResourceList{"example.com/gpu": quantity("1"), corev1.ResourcePods: quantity("10"), "attachable-volumes-azure-disk": quantity("1")},
			Conditions: []corev1.NodeCondition{
				condition(corev1.NodeReady, corev1.ConditionFalse), condition(corev1.NodeMemoryPressure, corev1.ConditionTrue),
				condition(corev1.NodeDiskPressure, corev1.ConditionTrue), condition(corev1.NodePIDPressure, corev1.ConditionTrue),
				condition(corev1.NodeNetworkUnavailable, corev1.ConditionTrue),
			},
		},
	}
	volume := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: "pv", Labels: map[string]string{corev1.LabelTopologyZone: "b"}},
		Spec:       corev1.PersistentVolumeSpec{ClaimRef: &corev1.ObjectReference{Namespace: "demo", Name: "data"}},
	}
	other := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "web", UID: "web"},
		Spec: corev1.PodSpec{NodeName: "crowded", Volumes: []corev1.Volume{disk}, Containers: []corev1.Container{{
			Name: "web", Ports: []corev1.ContainerPort{{HostPort: 443, ContainerPort: 443}},
		}}},
	}
	result := fit.NewMatcher(&spec, fit.Options{
		Namespace: "demo", PersistentVolumes: []*corev1.PersistentVolume{volume},
		RequiredLabels: []string{"pool"}, NodeConditions: true,
	}).Evaluate(node, fit.NewOccupancy(other))
	var findings []explain.Finding
	for _, f := range result.Findings {
		findings = append(findings, explain.OfFinding(f, &spec, node))
	}
	return findings
}
