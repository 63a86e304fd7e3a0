// Package scenarios tests the rules of rollout policies, which are in rollout/attempt*.go and daemonset/policy*.go. It contains only
// tests. They need whole syncs, so they import package daemonset.
package scenarios
