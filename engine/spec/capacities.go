package spec

// Two states whose slices differ only in their capacities are different, because a model may give a capacity a meaning, as
// a bounded queue does. But in most models a capacity is just a trace of earlier appends, and to tell such states apart
// multiplies the work of a search. So a check may first guess that capacities mean nothing.

import (
	"context"
	"sync/atomic"
)

// A CapacityGuess lets machines give one number to states that differ only in capacities. It notes whether one has.
type CapacityGuess struct{ hasMerged atomic.Bool }

// HasMerged reports whether the guess has had an effect, so that a verdict may rest on it.
func (g *CapacityGuess) HasMerged() bool { return g.hasMerged.Load() }

type capacityGuessKey struct{}

// WithCapacityGuess returns a context in which Subject.Machine makes machines that follow g. If g is nil, they follow no
// guess.
func WithCapacityGuess(ctx context.Context, g *CapacityGuess) context.Context {
	return context.WithValue(ctx, capacityGuessKey{}, g)
}

// CapacityMerger is implemented by States that can follow a CapacityGuess.
type CapacityMerger interface {
	// MergeCapacities makes Number ignore the capacities of slices, and call onMerge whenever that makes a difference.
	MergeCapacities(onMerge func())
}

// followCapacityGuess makes the cursor follow the guess of ctx, if there is one.
func (c cursor) followCapacityGuess(ctx context.Context) {
	if c.merger == nil {
		return
	}
	if g, _ := ctx.Value(capacityGuessKey{}).(*CapacityGuess); g != nil {
		c.merger.MergeCapacities(func() { g.hasMerged.Store(true) })
	}
}
