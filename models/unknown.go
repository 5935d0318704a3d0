package models

// This file lets a model check a history that began while the store was in use, so that its initial state is not known
// (--init unknown).
//
// Such a model is wrapped so that its state is either a known state of the plain model, or clues: what the results so
// far have shown. A learner, one for each kind of model, steps the clues. As soon as a result reveals the state, the
// plain model takes over. For example, a counter stays unknown while it is added to, and a read of 7 makes it 7. A set
// remembers for single elements whether they are members, until it is read whole.
//
// This file has the learners of counters, sets and locks. That of registers is in unknown_register.go.

import (
	"cmp"
	"errors"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// ErrNeedsInitial marks a model that cannot start from an unknown state.
var ErrNeedsInitial = errors.New("cannot start from an unknown state; remove --init unknown or initial_unknown, or " +
	"give the state with --init")

// initial returns the value at which the objects of h start, or Absent if none was given.
func (o Options) initial(h *history.Raw) history.Value { return o.decoding().InitialOf(h) }

// startsUnknown reports whether the objects of h start in an unknown state.
func (o Options) startsUnknown(h *history.Raw) bool { return o.decoding().StartsUnknown(h) }

// unknownStart is the type of Entry.fromUnknown. Like spec.EraseOperations, it makes a Subject from the operations of v
// and a model, but for an unknown initial state. from is a spec.Operations, which gives the decoded operations, and
// model is a spec.Model. Both have the types of the entry's own model.
type unknownStart func(h *history.About, v *history.View, from, model any) (*spec.Subject, error)

// partlyKnown is a state S of the plain model or, until some result reveals that, the clues C to it.
type partlyKnown[S, C comparable] struct {
	known bool
	state S // if known
	clues C // otherwise
}

// learner steps a state that is not known yet. found are the states in which the operation may have begun, if its
// result reveals that; the plain model then steps each. rest are the clues afterwards, if the state may also remain
// unknown. If both are empty, the operation is impossible.
type learner[S, C comparable, In any, Out comparable] func(clues C, in In, out *Out) (found []S, rest []C)

// learning returns the unknownStart that uses learn, and starts with the zero C as its clues.
func learning[S, C comparable, In any, Out comparable](learn learner[S, C, In, Out]) unknownStart {
	return learn.erase
}

// erase is the unknownStart: it wraps model, and makes the Subject.
func (learn learner[S, C, In, Out]) erase(h *history.About, v *history.View, from, model any) (*spec.Subject, error) {
	m := model.(spec.Model[S, In, Out])
	step := m.Step
	if step == nil {
		step = func(s S, in In, out *Out) (S, bool) {
			next, want, ok := m.Apply(s, in)
			return next, ok && (out == nil || *out == want)
		}
	}
	return spec.EraseOperations(h, v, from.(spec.Operations[In, Out]), spec.Model[partlyKnown[S, C], In, Out]{
		Name: m.Name, ReadOnly: m.ReadOnly, Refusable: m.Refusable, Text: m.Text, Learns: true,
		Effect: learn.effects(m),
		Init:   func() (none partlyKnown[S, C]) { return none },
		Steps: func(p partlyKnown[S, C], in In, out *Out) (all []partlyKnown[S, C]) {
			found := []S{p.state}
			rest := []C(nil)
			if !p.known {
				found, rest = learn(p.clues, in, out)
			}
			for _, s := range found {
				if next, ok := step(s, in, out); ok {
					all = append(all, partlyKnown[S, C]{known: true, state: next})
				}
			}
			for _, clues := range rest {
				all = append(all, partlyKnown[S, C]{clues: clues})
			}
			return all
		},
		Why: func(p partlyKnown[S, C], _ In, _ *Out) string {
			nothingIsKnown := p == partlyKnown[S, C]{}
			if nothingIsKnown {
				return "no state can give this result"
			}
			return ""
		},
		Describe: func(p partlyKnown[S, C]) string {
			if p.known {
				return m.Describe(p.state)
			}
			return "known only from the earlier results"
		},
	})
}

// effects returns the Effect of the wrapped model. It is that of the plain model m, and also says which results reveal
// the state. Only after such a result can an oracle tell a change of the object from a change of the clues.
func (learn learner[S, C, In, Out]) effects(m spec.Model[S, In, Out]) func(In, *Out) history.Effect {
	plain := spec.EffectsOf(m)
	if m.Writes != nil { // it names the states itself
		return plain
	}
	return func(in In, out *Out) history.Effect {
		effect := plain(in, out)
		var noClues C
		if found, rest := learn(noClues, in, out); len(found) == 1 && len(rest) == 0 {
			effect.Finds = history.String(m.Describe(found[0]))
		}
		return effect
	}
}

// learnCount is the learner of a counter, which needs no clues. Any operation that returns the count reveals it:
// before the operation, it was that count less the amount added, in.N. Count is the plain model's state.
func learnCount(none struct{}, in CounterIn, out *history.Value) ([]Count, []struct{}) {
	if out == nil || in.F == "add" {
		return nil, []struct{}{none}
	}
	return []Count{countOf(decode.Difference(*out, cmp.Or(in.N, history.Int(0))))}, nil
}

// learnSet is the learner of a set. Its clues, isMember, map some elements to true or false. The Answer of an add
// says that the element was new, and that of a remove or a contains that it was there. A read returns Elems, a Map
// with the elements as its keys, which is also the plain model's state.
func learnSet(isMember Map, in SetIn, out *SetOut) ([]Map, []Map) {
	wasMember := isMember.Get(in.Elem)
	switch {
	case out == nil && (in.F == "read" || in.F == "contains"):
		return nil, []Map{isMember}
	case in.F == "read":
		for elem, member := range isMember.All() {
			if member != history.Bool(out.Elems.has(elem)) {
				return nil, nil
			}
		}
		return []Map{out.Elems}, nil
	case out != nil && wasMember != history.Absent && (wasMember == out.Answer) == (in.F == "add"):
		return nil, nil // the answer contradicts the clues
	case in.F == "contains":
		return nil, []Map{isMember.put(in.Elem, out.Answer)}
	}
	return nil, []Map{isMember.put(in.Elem, history.Bool(in.F == "add"))}
}

// learnMutex is the learner of a mutex, which has only two states, free and held. It tries both.
func learnMutex(struct{}, MutexIn, *history.Value) ([]bool, []struct{}) {
	return []bool{false, true}, nil
}

// ownerClues is what refusals have shown about a lock whose holder is not known yet.
type ownerClues struct {
	held       bool // an attempt was refused, so somebody holds the lock
	notHolders Map  // its keys are the owners whose release was refused
}

// learnOwner returns the learner of a lock that knows its owner. heldBy makes the state in which an owner holds it, or
// in which it is free if the owner is Absent.
func learnOwner[S comparable](heldBy func(owner history.Value) S) learner[S, ownerClues, OwnedIn, history.Value] {
	return func(clues ownerClues, in OwnedIn, out *history.Value) (found []S, rest []ownerClues) {
		switch {
		case in.F == refusedRelease:
			clues.notHolders = clues.notHolders.put(in.Owner, history.True)
			return nil, []ownerClues{clues}
		case in.F == "release" && clues.notHolders.has(in.Owner):
			return nil, nil
		case in.F == "release":
			return []S{heldBy(in.Owner)}, nil
		}
		if !clues.held {
			found = []S{heldBy(history.Absent)}
		}
		if in.F == "try-acquire" && (out == nil || *out == history.False || *out == history.Null) {
			clues.held = true
			rest = []ownerClues{clues}
		}
		return found, rest
	}
}
