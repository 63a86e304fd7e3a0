// Package link lets two packages of this module share a value through an exported type, without adding to the API of that type.
package link

// Slot contains the value. A type embeds it under an unexported alias, so that importers see neither a field nor a method.
type Slot[T any] struct{ value T }

func (s *Slot[T]) slot() *T { return &s.value }

// Of returns the value in the Slot that owner embeds.
func Of[T any](owner interface{ slot() *T }) *T { return owner.slot() }
