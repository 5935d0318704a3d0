package paths

// This file checks a witness: the linearization that comes with a pass. The engine checks the witness of every
// strategy here, not only those of the fast paths, so that a bug in a strategy cannot cause a wrong pass. The file
// also has the functions with which a path returns a witness.

import (
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/threshold"
)

// Replay performs the operations of a linearization on some version of the object. It returns the index of the
// first illegal operation, or the length of the linearization if there is none.
type Replay func(linearization []int32) int

// Check returns nil if linearization has every completed operation, has none twice, obeys hard order, and is legal
// in each of the replays.
func (p *Problem) Check(linearization []int32, replays ...Replay) error {
	if err := p.checkComplete(linearization); err != nil {
		return err
	}
	if !p.obeyed(linearization) {
		return errors.New("hard order is violated")
	}
	for _, replay := range replays {
		if at := replay(linearization); at < len(linearization) {
			return fmt.Errorf("operation %d is not legal", linearization[at])
		}
	}
	return nil
}

// checkComplete returns an error unless linearization has every completed operation, and none twice.
func (p *Problem) checkComplete(linearization []int32) error {
	seen := make([]bool, p.Rules.View.N)
	for _, x := range linearization {
		if seen[x] {
			return fmt.Errorf("operation %d appears twice", x)
		}
		seen[x] = true
	}
	for x, pending := range p.Rules.View.Info {
		if !pending && !seen[x] {
			return fmt.Errorf("operation %d is missing", x)
		}
	}
	return nil
}

// obeyed reports whether linearization is known to obey hard order.
//
// It is cheapest to check each clock and each list of edges by itself. Any other relation (General) is checked on
// the graph, unless a path has already converted that relation to edges.
func (p *Problem) obeyed(linearization []int32) bool {
	switch {
	case p.timed > 0: // hard order is known to be one interval order
		return (&order.Clock{In: p.in, Out: p.out}).Obeyed(linearization)
	case p.thinned > 0:
		return p.obeysEach(linearization, p.thin)
	case !slices.ContainsFunc(p.Rules.Hard, General):
		return p.obeysEach(linearization, p.Rules.Hard)
	}
	g := p.graph()
	if g == nil { // the caller has provided none
		return false
	}
	// A frontier tracks the placed operations, and knows which ones hard order allows next.
	f := g.NewFrontier()
	for _, x := range linearization {
		if !f.Ready(x) {
			return false
		}
		f.Place(x)
	}
	return true
}

// obeyed reports whether linearization obeys each of the clocks and lists of edges that make up h.
func (h *hardOrder) obeyed(linearization []int32) bool {
	for _, c := range h.clocks {
		if !c.Obeyed(linearization) {
			return false
		}
	}
	if len(h.edges) == 0 {
		return true
	}
	place := order.Places(linearization, len(h.edges[0].To)) // To has an entry for each operation
	return !slices.ContainsFunc(h.edges, func(e *order.Edges) bool { return !e.Obeyed(place) })
}

// accept returns a pass with a witness. The engine will check that it is legal in each of the replays.
func (p *Problem) accept(linearization []int32, replays ...Replay) Answer {
	return Answer{Kind: spec.Consistent, Witness: linearization, Replays: replays}
}

// acceptPlain is accept for a path that has a plain, mutable version of its object, on which the Replay plain
// works. A long witness is replayed only on that. But a custom model that merely claims to be like such an object
// (spec.Claim) is always asked itself.
func (p *Problem) acceptPlain(linearization []int32, plain Replay) Answer {
	if like, _ := spec.Claim(p.Machine); len(linearization) > threshold.PlainReplay && like == "" {
		return p.accept(linearization, plain)
	}
	return p.accept(linearization, plain, p.can().Replayer.Replay)
}

// CheckContainer is Check for a linearization of a container that no path has found.
func (p *Problem) CheckContainer(linearization []int32) error {
	return p.Check(linearization, p.acceptPlain(linearization, p.replayOnPlainContainer).Replays...)
}

// replayOnPlainContainer is the Replay on a plain queue, stack, priority queue or log, without the model.
func (p *Problem) replayOnPlainContainer(linearization []int32) int {
	return Replayed(p.accesses, linearization)
}

// Replayed performs the accesses on a simple container of tokens, in the order of a linearization. It returns how
// many operations come before the first illegal one.
func Replayed(accesses *spec.Accesses, linearization []int32) int {
	return replayed(accesses, linearization)
}

// Steps is the Replay on the model, for operations of one key. If the budget runs out, it stops and reports the
// current operation as illegal.
func (p *Problem) Steps(linearization []int32) int {
	// Trying gives steps that are not cached, and Perform takes them until one is illegal or Stopped returns true.
	return spec.Trying(p.Machine).Perform(p.Machine.Init(p.Rules.View.Key[0]), linearization, p.Budget.Stopped)
}
