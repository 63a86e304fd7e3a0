// Package scenarios tests the rules in rollout/attempt*.go and daemonset/policy*.go. It contains only tests, and docs/testing.md
// says how to add one.
package scenarios
