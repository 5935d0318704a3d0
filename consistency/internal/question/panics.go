package question

import (
	"errors"
	"fmt"

	"pinyon/engine/spec"
)

// PanicError turns what a user's function threw into an error.
func PanicError(s *spec.Subject, r any) error {
	var e *spec.StepError
	if err, ok := r.(error); ok && errors.As(err, &e) {
		return fmt.Errorf("%s: %w", s.Where(e.Op), e)
	}
	return fmt.Errorf("a function of the level, oracle or model failed: %v", r)
}

// Blame is deferred around the steps of a machine for the operations keep. It turns a
// panic of a user's function into an error that names the operation.
func (q *Question) Blame(keep []int32, err *error) {
	if r := recover(); r == any(spec.ErrInterrupted) {
		panic(r)
	} else if r != nil {
		*err = q.Failure(keep, r)
	}
}

// Failure is the error for what a user's function threw.
func (q *Question) Failure(keep []int32, r any) error {
	if e, ok := r.(*spec.StepError); ok {
		return fmt.Errorf("%s: %w", q.Subject.Where(q.Whole[keep[e.Op]]), e)
	}
	return PanicError(q.Subject, r)
}
