// Package hygiene contains tests of this repository that no compiler or linter makes: its imports and requirements,
// its package comments, and the documentation of reasons and phases.
package hygiene
