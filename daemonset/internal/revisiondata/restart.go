package revisiondata

import (
	"bytes"
	"encoding/json"
)

// RestartedAt is the template annotation of kubectl rollout restart. Applying a manifest does not remove it.
const RestartedAt = "kubectl.kubernetes.io/restartedAt"

// WithoutRestart returns data that is equal for templates that differ at most in RestartedAt. It keeps the fields that the Go types
// lack, and returns nil for invalid data. Records contain a digest of the result, so its form must not change.
func WithoutRestart(raw []byte) []byte {
	var document genericDocument
	decoder := json.NewDecoder(bytes.NewReader(raw))
	if decoder.UseNumber(); decoder.Decode(&document) != nil || document.Spec.Template == nil {
		return nil
	}
	metadata, _ := document.Spec.Template["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	if delete(annotations, RestartedAt); len(annotations) == 0 {
		delete(metadata, "annotations")
	}
	pruneNulls(document.Spec.Template)
	data, _ := json.Marshal(document) // it was decoded from JSON
	return data
}
