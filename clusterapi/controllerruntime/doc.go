// Package controllerruntime runs package clusterapi in a manager of sigs.k8s.io/controller-runtime.
//
// [SetupWithManager] is all that most programs need. [API] implements clusterapi.ClusterAPI on a client.Client. The guide
// docs/controllers.md has examples and the permissions.
//
// The package needs controller-runtime v0.23 or newer. It is a module of its own, so that the library does not depend on
// controller-runtime. To use a checkout, replace both this module and github.com/daemonplan/daemonplan in your go.mod.
//
// Each created or deleted pod has an event of its own, unless Options.Driver.NoPodEvents is set. The field related of
// an event contains a hash of the note, because the recorder would otherwise merge different notes.
package controllerruntime
