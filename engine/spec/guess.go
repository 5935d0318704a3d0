package spec

import (
	"context"

	"pinyon/engine/history"
)

// Initial values for Subject.Guess, besides the position of an operation.
const (
	GuessLikeliest = -1 // for each key, the first value seen that no write explains
	GuessUnseen    = -2 // a value that appears nowhere in the history
)

// Guessed returns s with the likeliest values in place of unknown initial ones, or
// s itself if there is nothing to guess. Any order that it allows, s allows too.
func (s *Subject) Guessed() *Subject {
	if s.Guess == nil || s.Guess(context.Background(), s.View, GuessLikeliest) == nil {
		return s
	}
	known := *s
	known.Learns, known.Guess = false, nil
	known.Machine = func(ctx context.Context, v *history.View, _ bool) Machine { return s.Likeliest(ctx, v) }
	return &known
}

// Likeliest is Machine, with the likeliest initial values where Guess has them.
func (s *Subject) Likeliest(ctx context.Context, v *history.View) Machine {
	if s.Guess != nil {
		if m := s.Guess(ctx, v, GuessLikeliest); m != nil {
			return m
		}
	}
	return s.Machine(ctx, v, false)
}

// StartAt makes every key of m start in state. m must be new from Subject.Machine,
// and its model must state its initial value only in Init or InitFor.
func StartAt[S any](m Machine, state S) { own(m).start = new(any(state)) }

// CanForget reports whether the model of m has an Unknown state.
func CanForget(m Machine) bool {
	t := own(m)
	return t != nil && t.model.unknown != nil
}

// Forget is StartAt the Unknown state.
func Forget(m Machine) Machine {
	if t := own(m); t.model.unknown != nil {
		StartAt(m, deref(t.model.unknown))
	}
	return m
}
