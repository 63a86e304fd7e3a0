package capacity_test

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/capacity"
)

func parse[T any](t *testing.T, fields string) *T {
	t.Helper()
	var v T
	require.NoError(t, yaml.UnmarshalStrict([]byte("{"+fields+"}"), &v))
	return &v
}

func cpu(amount string) string {
	return "containers: [{name: a, resources: {requests: {cpu: " + amount + "}}}], "
}

func TestCheck(t *testing.T) {
	const (
		critical = "priorityClassName: system-node-critical, "
		pressure = "conditions: [{type: DiskPressure, status: 'True'}], allocatable: {cpu: 2, pods: 9}"
		port     = "hostNetwork: true, containers: [{name: a, ports: [{containerPort: 80}]}], "
		modern   = "allocatable: {cpu: 2, pods: 9}, nodeInfo: {kubeletVersion: v1.37.2, operatingSystem: linux}"
		feature  = "hostNetwork: true, hostUsers: false, "
		windows  = "os: {name: windows}, "
		own      = "metadata: {name: own}, "
	)
	on := func(spec string) string { return "spec: {nodeName: node, " + spec + "}, " }
	half, all, gpu := on(cpu("1")), cpu("2"), cpu("1, a.example/gpu: 1")
	for name, tt := range map[string]struct {
		spec, node string
		pods       []string
		want       capacity.Result
		text       string // part of the cause, the victims or the notes
	}{
		"a pod counts once":     {spec: cpu("1"), pods: []string{half}, text: "no pods of other namespaces"},
		"too large":             {spec: cpu("1100m"), pods: []string{half}, want: capacity.NoRoom, text: "cpu: 1100m requested, 100m missing"},
		"own pod":               {spec: all, pods: []string{own + half}},
		"finished":              {spec: all, pods: []string{half + "status: {phase: Failed}"}},
		"resized":               {spec: all, pods: []string{on(cpu("0")) + "status: {containerStatuses: [{name: a, allocatedResources: {cpu: 1}}]}"}, want: capacity.NoRoom},
		"huge neighbor":         {spec: cpu("1"), pods: []string{on(cpu("9E"))}, want: capacity.NoRoom},
		"terminating":           {spec: all, pods: []string{half + "metadata: {deletionTimestamp: '2026-01-01T12:00:30Z'}"}, text: "12:00:30"},
		"never terminates":      {spec: all, pods: []string{half + "metadata: {deletionTimestamp: '2026-01-01T11:00:00Z'}"}, want: capacity.NoRoom},
		"nominated":             {spec: all, pods: []string{"spec: {" + all + "}, status: {nominatedNodeName: node}"}, want: capacity.NoRoom},
		"host port":             {spec: port, pods: []string{on(port)}, want: capacity.NoRoom, text: "host port TCP"},
		"unknown size":          {spec: all, node: "allocatable: {pods: 9}", want: capacity.Fits, text: "resources of 1 node"},
		"no device":             {spec: gpu, node: "allocatable: {cpu: 2, pods: 9}, nodeInfo: {kubeletVersion: v1.33.0}", want: capacity.NoRoom},
		"unknown device":        {spec: gpu, text: "assumed to fit where the node lists no a.example/gpu"},
		"unknown and too large": {spec: cpu("3, a.example/gpu: 1"), want: capacity.NoRoom, text: "insufficient cpu"},
		"no huge pages":         {spec: cpu("1, hugepages-2Mi: 2Mi"), want: capacity.NoRoom},
		"no feature":            {spec: feature + critical, node: modern, pods: []string{half}, want: capacity.NoRoom, text: "UserNamespacesHostNetworkSupport[]"},
		"bound without feature": {spec: feature + critical + "nodeName: node", node: modern, want: capacity.Rejected},
		"unknown feature":       {spec: feature, text: "assumed to fit where no kubelet has reported"},
		"unknown system":        {spec: windows, text: "operating system of some nodes"},
		"other system":          {spec: windows, node: modern, want: capacity.Rejected, text: `"windows"`},
		"preempts in vain":      {spec: windows + all + critical, node: modern, pods: []string{half}, want: capacity.Rejected, text: "[p0]"},
		"bound to other system": {spec: windows + all + critical + "nodeName: node", node: modern, pods: []string{half}, want: capacity.Rejected, text: `"linux"[]`},
		"critical is too large": {spec: cpu("8") + critical, pods: []string{half}, want: capacity.NoRoom},
		"lowest priority goes":  {spec: cpu("1") + critical, pods: []string{half, on(cpu("1") + "priority: 5")}, want: capacity.Preempts, text: "[p0]"},
		"static":                {spec: all + critical, pods: []string{half + "metadata: {annotations: {kubernetes.io/config.mirror: x}}"}, want: capacity.NoRoom},
		"unknown class":         {spec: all + "priorityClassName: x", pods: []string{half}, want: capacity.NoRoom, text: "priority of the class x"},
		"default class":         {spec: all, pods: []string{half, own + on("priorityClassName: x, priority: 5")}, want: capacity.Preempts},
		"class never preempts":  {spec: all, pods: []string{half, own + on("priorityClassName: x, priority: 5, preemptionPolicy: Never")}, want: capacity.NoRoom},
		"overhead":              {spec: all + "runtimeClassName: x", pods: []string{own + on("runtimeClassName: x, overhead: {cpu: 250m}")}, want: capacity.NoRoom},
		"injected":              {spec: all, pods: []string{own + on("containers: [{name: proxy, resources: {requests: {cpu: 1}}}]")}, want: capacity.NoRoom},
		"limit range": {spec: "containers: [{name: b}]", want: capacity.NoRoom, pods: []string{
			on(all) + "metadata: {annotations: {kubernetes.io/limit-ranger: 'LimitRanger plugin set: cpu request for container a'}}",
		}},
		"pressure":                {node: pressure, want: capacity.Rejected, text: "DiskPressure"},
		"critical under pressure": {spec: critical, node: pressure},
		"bound":                   {spec: all + "nodeName: node, priority: 5", pods: []string{half}, want: capacity.Rejected},
		"bound and critical":      {spec: all + critical + "nodeName: node", pods: []string{half}, want: capacity.Preempts},
	} {
		t.Run(name, func(t *testing.T) {
			o := daemonset.Objects{
				DaemonSet: parse[appsv1.DaemonSet](t, "metadata: {uid: u}"),
				Revisions: []*appsv1.ControllerRevision{parse[appsv1.ControllerRevision](t,
					"metadata: {ownerReferences: [{uid: u, controller: true}]}, data: {spec: {template: {spec: {containers: [{name: a}]}}}}")},
			}
			for i, text := range tt.pods {
				pod := parse[corev1.Pod](t, text)
				pod.Name = cmp.Or(pod.Name, fmt.Sprint("p", i))
				o.Pods, o.OtherPods = append(o.Pods, pod), append(o.OtherPods, pod)
			}
			s := daemonset.Snapshot{Objects: o, Now: time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)}
			c := capacity.New(s, func(p *corev1.Pod) bool { return p.Name == "own" })
			node := parse[corev1.Node](t, "metadata: {name: node}, status: {"+cmp.Or(tt.node, "allocatable: {cpu: 2, pods: 9}")+"}")
			a := c.ForTemplate(nil, parse[corev1.PodSpec](t, tt.spec)).Check(node)
			var victims []string
			for _, pod := range a.Victims {
				victims = append(victims, pod.Name)
			}
			assert.Equal(t, tt.want, a.Result)
			assert.Contains(t, fmt.Sprint(a.Cause(), victims, a.After.UTC(), c.Notes()), tt.text)
		})
	}
}
