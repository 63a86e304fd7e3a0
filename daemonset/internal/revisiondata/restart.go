package revisiondata

import (
	"bytes"
	"encoding/json"
	"maps"
	"strings"
)

// RestartedAt is the template annotation of kubectl rollout restart. Applying a manifest does not remove it.
const RestartedAt = "kubectl.kubernetes.io/restartedAt"

// isRestart reports whether a program writes the time to this template annotation, only to get new pods. Many copy the name from
// kubectl, as the Vault Secrets Operator does. A checksum is no restart, because the new configuration can be a fix.
func isRestart(key string) bool {
	const rancher, onePassword = "cattle.io/timestamp", "operator.1password.io/last-restarted"
	name := key[strings.LastIndex(key, "/")+1:]
	return name == "restartedAt" || name == "restarted-at" || key == rancher || key == onePassword
}

// WithoutRestart returns data that is equal for templates that differ at most by restarts. It keeps the fields that the Go types
// lack, and returns nil for invalid data. Records contain a digest of the result, so its form must not change.
func WithoutRestart(raw []byte) []byte { return withoutAnnotations(raw, isRestart) }

// WithoutRestartedAt is WithoutRestart for RestartedAt alone, as rollout.Record.Release needs it.
func WithoutRestartedAt(raw []byte) []byte {
	return withoutAnnotations(raw, func(key string) bool { return key == RestartedAt })
}

func withoutAnnotations(raw []byte, matches func(key string) bool) []byte {
	var document genericDocument
	decoder := json.NewDecoder(bytes.NewReader(raw))
	if decoder.UseNumber(); decoder.Decode(&document) != nil || document.Spec.Template == nil {
		return nil
	}
	metadata, _ := document.Spec.Template["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	maps.DeleteFunc(annotations, func(key string, _ any) bool { return matches(key) })
	if len(annotations) == 0 {
		delete(metadata, "annotations")
	}
	pruneNulls(document.Spec.Template)
	data, _ := json.Marshal(document) // it was decoded from JSON
	return data
}
