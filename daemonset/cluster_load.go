package daemonset

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// load replaces everything in the cluster. A caller that needs no node reports can pass the nodes by name, and must keep them up to date.
func (c *cluster) load(o Objects, allNodes map[string]*corev1.Node) error {
	*c = newCluster(c.options)
	c.strategy = kubernetes{c}
	c.rollout = rollout.Input{EmulatedVersion: c.options.EmulatedVersion, ReplaceInPlace: c.options.Surge == SurgeOrReplace}
	var err error
	if c.ds, err = parseDaemonSet(o.DaemonSet, c.options); err != nil {
		return err
	}
	c.matcher = placement.NewMatcher(&o.DaemonSet.Spec.Template.Spec, c.options.Placement)
	if c.ds.skipReason() != "" {
		return c.loadNodes(o.Nodes)
	}
	if c.history, err = c.ds.readHistory(o); err != nil {
		return err
	}
	c.revision, c.hashes = c.history.current, c.history.hashes()
	c.template = c.ds.podTemplate(c.revision, c.options.Placement)
	c.unknownFields = slices.Concat(c.history.unknownFields, plain.MarkedFields(c.template.Annotations))
	c.readPolicy()
	c.omitsExcluded = !c.rollout.Policy.Rules.KeepStable // with it, the matcher does not decide alone
	c.allNodes = allNodes
	if err := c.loadNodes(o.Nodes); err != nil {
		return err
	}
	if err := c.loadPods(o.Pods); err != nil {
		return err
	}
	c.loadOtherPods(o)
	return c.ds.checkUID(o)
}

// loadedNode is a node with the decision of the matcher.
type loadedNode struct {
	name     string // a copy, so that sorting need not read the objects
	obj      *corev1.Node
	decision placement.Decision
}

func compareLoaded(a, b loadedNode) int { return strings.Compare(a.name, b.name) }

func (c *cluster) loadNodes(objects []*corev1.Node) error {
	loaded, err := c.sortNodes(objects)
	if err != nil {
		return err
	}
	isOmitted := func(n loadedNode) bool { return c.omitsExcluded && n.decision == placement.Exclude }
	count := 0
	for _, entry := range loaded {
		count += toInt(!isOmitted(entry))
	}
	c.nodes, c.changed, c.index = make([]*node, 0, count), make([]*node, 0, count), make(map[string]*node, count)
	nodes, pods := make([]node, count), make([]pod, count)
	for _, entry := range loaded {
		if i := len(c.nodes); !isOmitted(entry) {
			n := &nodes[i]
			n.name, n.pods = entry.name, pods[i:i:i+1] // most nodes have one pod
			c.nodes, c.index[n.name] = append(c.nodes, n), n
			c.setNode(n, entry.obj, entry.decision)
		}
	}
	if c.allNodes == nil && count < len(loaded) {
		c.excluded = slices.DeleteFunc(loaded, func(n loadedNode) bool { return !isOmitted(n) })
	}
	return nil
}

// sortNodes checks the nodes. Later steps visit them by name, which is faster if they are in that order in memory.
func (c *cluster) sortNodes(objects []*corev1.Node) ([]loadedNode, error) {
	loaded := make([]loadedNode, len(objects))
	for i, obj := range objects {
		switch {
		case obj == nil:
			return nil, invalidEntry("nodes", i, errIsNil)
		case obj.Name == "":
			return nil, invalidEntry("nodes", i, errHasNoName)
		}
		loaded[i] = loadedNode{obj.Name, obj, c.matcher.Decide(obj)}
	}
	slices.SortFunc(loaded, compareLoaded)
	for i := 1; i < len(loaded); i++ {
		if loaded[i-1].name == loaded[i].name {
			return nil, duplicateName("nodes", objects, func(o *corev1.Node) string { return o.Name })
		}
	}
	return loaded, nil
}

func (c *cluster) loadPods(objects []*corev1.Pod) error {
	names, count := make(map[string]struct{}, min(len(objects), len(c.nodes))), 0
	for i, obj := range objects {
		if i%prefetchSize == 0 {
			prefetch(objects[i:min(i+prefetchSize, len(objects))])
		}
		if obj == nil {
			return invalidEntry("pods", i, errIsNil)
		}
		if !c.addPod(obj) {
			continue
		}
		if obj.Name == "" {
			return invalidEntry("pods", i, errHasNoName)
		}
		names[obj.Name] = struct{}{}
		count++
	}
	if len(names) == count {
		return nil
	}
	claimed := slices.DeleteFunc(slices.Clone(objects), func(obj *corev1.Pod) bool {
		owned, change := c.ds.claim(&obj.ObjectMeta)
		return !owned && change == ""
	})
	return duplicateName("pods", claimed, func(o *corev1.Pod) string { return o.Name })
}

var (
	errIsNil     = errors.New("is nil")
	errHasNoName = errors.New("has no name")
)

func invalidEntry(list string, i int, err error) error {
	return &InvalidError{Field: fmt.Sprintf("%s[%d]", list, i), Err: err}
}

// duplicateName returns an error that contains the first name, in alphabetical order, that two
// objects have. It returns nil if there is none.
func duplicateName[T any](list string, objects []T, name func(T) string) error {
	names := make([]string, len(objects))
	for i, obj := range objects {
		names[i] = name(obj)
	}
	slices.Sort(names)
	for i := 1; i < len(names); i++ {
		if names[i-1] == names[i] {
			return &InvalidError{Field: list, Err: fmt.Errorf("duplicate name %q", names[i])}
		}
	}
	return nil
}
