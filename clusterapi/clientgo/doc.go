// Package clientgo connects package clusterapi to a cluster through k8s.io/client-go.
//
// [New] returns a [Controller] with informers, a work queue, leader election, metrics and health checks. Programs
// that have these parts can use [API] and [Caches] alone. The guide docs/controllers.md has an example and the permissions.
//
// The package needs client-go v0.35 or newer. It is a module of its own, so that the library does not depend on client-go and
// Prometheus. To use a checkout, replace both this module and github.com/daemonplan/daemonplan in your go.mod.
package clientgo
