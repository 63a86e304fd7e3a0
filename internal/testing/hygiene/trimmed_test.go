package hygiene_test

import (
	"go/ast"
	"go/types"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/policyfields"
)

// ruleFiles matches the files with the rules of policies, and with the facts about pods and nodes that those use.
var ruleFiles = regexp.MustCompile(`/(rollout/|daemonset/policy|daemonset/internal/advice/|internal/pulls/|internal/kube/(kube|node_problem|waiting))`)

var conditionType = regexp.MustCompile(`^(Pod|Node)ConditionType\.`)

// TestRulesReadNoDroppedField finds a rule that would do nothing with a trimmed cache, even if no rig sets its field.
func TestRulesReadNoDroppedField(t *testing.T) {
	listed, used := listedFields(), []string{}
	for _, s := range load(t, root, "./rollout/...", "./daemonset", "./daemonset/internal/advice", "./internal/kube", "./internal/pulls") {
		for _, file := range s.files {
			name, _, _ := strings.Cut(s.place(file.Pos()), ":")
			if !ruleFiles.MatchString(name) {
				continue
			}
			for _, field := range s.coreFields(file) {
				isListed, isKnown := listed[field]
				if !isListed && (isKnown || conditionType.MatchString(field)) {
					t.Errorf("%s reads %s, which is not in package policyfields", name, field)
				}
				used = append(used, field)
			}
		}
	}
	require.Subset(t, used, []string{"ContainerStatus.LastTerminationState", "Node.CreationTimestamp", "PodConditionType.PodReady"}, "the search must find fields")
	require.Subset(t, listed, map[string]bool{"ContainerStateTerminated.Message": false, "Node.Annotations": false}, "it must know dropped ones")
}

// coreFields returns the fields of k8s.io/api/core/v1 that a file uses, such as "PodStatus.Phase". A getter counts as its field.
// The type of a condition counts as a field too, such as "PodConditionType.PodReady".
func (s source) coreFields(file *ast.File) (fields []string) {
	for node := range ast.Preorder(file) {
		selector, ok := node.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		ownerType := s.info.TypeOf(selector.X)
		if constant, ok := s.info.Uses[selector.Sel].(*types.Const); ok {
			ownerType = constant.Type()
		}
		owner := strings.TrimPrefix(types.TypeString(ownerType, nil), "*")
		if name, isCore := strings.CutPrefix(owner, "k8s.io/api/core/v1."); isCore {
			fields = append(fields, name+"."+strings.TrimPrefix(selector.Sel.Name, "Get"))
		}
	}
	return fields
}

// listedFields reports for each field of a node or pod whether package policyfields lists it.
func listedFields() map[string]bool {
	listed := map[string]bool{"PodConditionType.PodReady": true, "NodeConditionType.NodeReady": true}
	noteSetFields(reflect.ValueOf(policyfields.Node()), listed)
	noteSetFields(reflect.ValueOf(policyfields.Pod()), listed)
	return listed
}

func noteSetFields(v reflect.Value, isSet map[string]bool) {
	switch v = reflect.Indirect(v); {
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			noteSetFields(v.Index(i), isSet)
		}
	case v.Kind() == reflect.Struct:
		for _, field := range reflect.VisibleFields(v.Type()) {
			name, value := v.Type().Name()+"."+field.Name, v.FieldByIndex(field.Index)
			isSet[name] = isSet[name] || !value.IsZero()
			noteSetFields(value, isSet)
		}
	}
}
