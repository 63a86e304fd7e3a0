package revisiondata

import (
	"bytes"
	"encoding/json"
)

// RestartedAt is the template annotation of kubectl rollout restart. Applying a manifest does not remove it.
const RestartedAt = "kubectl.kubernetes.io/restartedAt"

// SameRelease reports whether the templates of two revisions differ at most in RestartedAt. It is false for invalid data.
func SameRelease(a, b []byte) bool {
	a = withoutRestart(a)
	return a != nil && bytes.Equal(a, withoutRestart(b))
}

// withoutRestart keeps the fields that the Go types lack. It returns nil for invalid data.
func withoutRestart(raw []byte) []byte {
	var document struct {
		Spec struct {
			Template map[string]any `json:"template"`
		} `json:"spec"`
	}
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
