package paths

// This file checks an order that was guessed from hints, such as the revisions that a store reported. It does the
// job of Problem.Check (witness.go), but never builds the graph of hard order, which can cost more than all the
// rest of such a check.

import (
	"errors"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// CheckDirectly returns nil only if linearization is complete, obeys hard order, and is legal in the model. The
// Machine must have no Watcher.
func (p *Problem) CheckDirectly(linearization []int32) error {
	if err := p.checkComplete(linearization); err != nil {
		return err
	}
	if !p.obeysEach(linearization, p.Rules.Hard) {
		return errors.New("hard order is violated")
	}
	// This comes last, because a model need not expect the states of an impossible order.
	if !p.legalByKey(linearization) {
		return errors.New("an operation is not legal")
	}
	return nil
}

// obeysEach reports whether linearization obeys each of the sources. A pending operation that it leaves out
// constrains nothing, so there is no more to hard order than that. It also shows that the completed operations form
// no cycle.
func (p *Problem) obeysEach(linearization []int32, sources []order.Source) bool {
	return !slices.ContainsFunc(sources, func(s order.Source) bool {
		return !p.obeysRelation(linearization, s.Relation)
	})
}

// obeysRelation reports whether no operation in ops stands before one that precedes it.
func (p *Problem) obeysRelation(ops []int32, relation order.Relation) bool {
	switch r := relation.(type) {
	case *order.Clock:
		return r.Obeyed(ops)
	case *order.Edges:
		// Edges take the place of each operation, rather than the list.
		return r.Obeyed(order.Places(ops, p.Rules.View.N))
	// The relation has an index. last(x, from) is the last place in ops, at or after from, of a predecessor of x,
	// or negative.
	case order.Indexed:
		if order.SurelyObeyed(r, ops) { // much cheaper than building the index
			return true
		}
		last := r.Index(ops)
		for at, x := range ops {
			p.Budget.Check()
			if last(x, int32(at)+1) >= 0 {
				return false
			}
		}
		return true
	}
	// Any other relation can only be asked about every pair.
	for at, x := range ops {
		p.Budget.Check()
		if slices.ContainsFunc(ops[at+1:], func(y int32) bool { return relation.Precedes(y, x) }) {
			return false
		}
	}
	return true
}

// legalByKey reports whether the operations of each key, in the order of linearization, are legal in the model.
func (p *Problem) legalByKey(linearization []int32) bool {
	v := p.Rules.View
	if !p.several() {
		return p.legal(linearization)
	}
	keys := algo.Group(len(v.KeyName), linearization, func(x int32) int32 { return v.Key[x] })
	for k := range int32(len(v.KeyName)) {
		if !p.legal(keys.Of(k)) {
			return false
		}
	}
	return true
}

// legal reports whether an order of operations of one key is legal. It replays them in the cheapest way that the
// Machine offers.
func (p *Problem) legal(linearization []int32) bool {
	p.Budget.Check()
	switch {
	case len(linearization) == 0:
		return true
	case p.can().Replayer == nil:
		first := p.Machine.Init(p.Rules.View.Key[linearization[0]])
		// Perform returns how many operations were legal. It also stops when the budget runs out, so the budget is
		// checked before that result is used.
		legal := spec.Trying(p.Machine).Perform(first, linearization, p.Budget.Stopped) == len(linearization)
		p.Budget.Check()
		return legal
	}
	// The Replayer performs the order on the model.
	replays := []Replay{p.can().Replayer.Replay}
	// A container (p.access) may be replayed on a plain slice, if all its operations are supported (understood)
	// and no element repeats. acceptPlain chooses the replays: a long order skips the slow one on the model.
	if p.Accesses() != nil {
		if plain, _ := p.understood(); plain && !p.Repeats() {
			replays = p.acceptPlain(linearization, p.replayOnPlainContainer).Replays
		}
	}
	return !slices.ContainsFunc(replays, func(replay Replay) bool { return replay(linearization) < len(linearization) })
}

// Obeys reports whether no operation of ops stands before one that hard order puts directly before it.
func (p *Problem) Obeys(ops []int32) bool { return p.obeysEach(ops, p.Rules.Hard) }
