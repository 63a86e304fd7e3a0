// Package refusal contains the type of the errors of package control, so that package plantest can tell them from a user's errors.
package refusal

import (
	"errors"
	"fmt"
)

// Error says why a command is refused. Its words can change.
type Error struct{ err error }

// New is like [errors.New].
func New(text string) error { return &Error{errors.New(text)} }

// Errorf is like [fmt.Errorf].
func Errorf(format string, args ...any) error { return &Error{fmt.Errorf(format, args...)} }

func (e *Error) Error() string { return e.err.Error() }

// Unwrap returns the operand of %w, or nil.
func (e *Error) Unwrap() error { return errors.Unwrap(e.err) }
