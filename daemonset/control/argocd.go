package control

import "github.com/daemonplan/daemonplan/internal/deploytool"

// The sync options of Argo CD that defeat a rollout policy.
const replaceOption, forceOption = "Replace=true", "Force=true"

// warnAboutReplace says that Argo CD removes the annotations that are not in Git. The effect continues that sentence.
func (c *Change) warnAboutReplace(effect string) {
	if deploytool.HasSyncOption(&c.basis.ObjectMeta, replaceOption) {
		c.warn("With " + replaceOption + ", each sync of Argo CD replaces the DaemonSet, " + effect)
	}
}

// warnAboutForce says that Argo CD deletes the DaemonSet, and with it the pods and the record.
func (c *Change) warnAboutForce() {
	if !deploytool.HasSyncOption(&c.basis.ObjectMeta, forceOption) {
		return
	}
	when := "if the API server refuses a change, or if its Application has " + replaceOption
	if deploytool.HasSyncOption(&c.basis.ObjectMeta, replaceOption) {
		when = "in each sync"
	}
	c.warn("With " + forceOption + ", Argo CD deletes the DaemonSet " + when + ". All nodes then get the template at once, without a canary. " +
		"Even an abort holds only if you remove that option from the annotation " + deploytool.SyncOptions + ", in Git and in the cluster.")
}
