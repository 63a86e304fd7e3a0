package rollout

// Attempt describes the update to the current revision.
type Attempt struct {
	// Hashes contains the hash of the current revision, and then those of other revisions with an equal template.
	Hashes []string
}
