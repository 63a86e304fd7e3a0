// Package policyword reads the policy flag of dsplan and kubectl-dsplan, and explains the word "production".
package policyword

import (
	"fmt"
	"io"
	"os"
	"strings"

	"go.yaml.in/yaml/v3"
)

const word = "production"

// ShortNote is for an output that already has a [Note].
const ShortNote = "policy: " + word + "\n"

// Read returns up to limit bytes of the policy that a flag names. "-" is the standard input. A file takes precedence over the word.
func Read(name string, stdin io.Reader, limit int64) ([]byte, error) {
	_, linkErr := os.Lstat(name) // so that a broken link counts as an unreadable file
	info, err := os.Stat(name)
	switch noFile := os.IsNotExist(linkErr) || err == nil && info.IsDir(); {
	case name == "-":
		return io.ReadAll(io.LimitReader(stdin, limit))
	case noFile && strings.TrimSpace(name) == word:
		return []byte(word), nil
	case noFile && strings.HasPrefix(strings.ToLower(name), "prod"):
		return nil, fmt.Errorf("there is no file %q; name a file, or write the word %s", name, word)
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, limit))
}

// FileNote returns a message if Read takes a file, although the name is the word. Otherwise it is empty.
func FileNote(name string) string {
	if info, err := os.Stat(name); name != word || err != nil || info.IsDir() {
		return ""
	}
	return "using the file ./production as the policy; for the built-in policy, run this in another directory"
}

// Note returns a line that ends with the fields that the word stands for. It is empty for any other policy.
func Note(policy string) string {
	var value string
	if yaml.Unmarshal([]byte(policy), &value) != nil || strings.TrimSpace(value) != word {
		return ""
	}
	return "policy: production stands for {canary: {nodes: 1}, bakeTime: 10m, skipDownNodes: true, " +
		"maxFailed: {pods: 1, deadline: 5m, rollback: true}, tolerateFailed: 2%, keepSpec: true}\n"
}
