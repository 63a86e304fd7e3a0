package command

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// jsonToYAML returns a YAML document with the same values in the same order.
func jsonToYAML(text string) (string, error) {
	text = strings.NewReplacer("\ufeff", `\ufeff`, "\ufffe", `\ufffe`, "\uffff", `\uffff`).Replace(escape(text)) // invalid in YAML
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		return "", err
	}
	useBlockStyle(&document, regexp.MustCompile(`^[A-Za-z][\w ./-]*$`))
	var out strings.Builder
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	err := errors.Join(encoder.Encode(&document), encoder.Close())
	return "---\n" + out.String(), err
}

// useBlockStyle removes brackets, and the quotes of plain text. Other text needs its quotes, because escapes only work there.
func useBlockStyle(node *yaml.Node, plain *regexp.Regexp) {
	isOldBool := slices.Contains([]string{"y", "n", "yes", "no", "on", "off"}, strings.ToLower(node.Value))
	if node.Kind != yaml.ScalarNode || plain.MatchString(node.Value) && !isOldBool {
		node.Style = 0
	}
	for _, child := range node.Content {
		useBlockStyle(child, plain)
	}
}
