package porcupine

// A search returns to earlier states, so a step that modifies one corrupts the verdict. Porcupine forbids that, but does
// not notice it. And many models do it unawares: append writes to the spare capacity of an array that other states share.
// This file gets the right verdict for such a model, at little cost to the others. A partition is decided in up to three
// ways, each only if the one before has failed:
//
//  1. The first try calls the model as Porcupine does. Its result stands if no state can have been damaged. A pass also
//     stands if the model accepts the order once more from the start, since that replay returns to no state.
//     Neither holds for a NondeterministicModel whose states have pointers, since one step serves several states.
//  2. Every step is watched: its state is compared before and after.
//  3. Every step gets a deep copy of its state. This is the last resort, because a model may tell a pointer from its copy.

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
)

// references are the parts through which states can share memory.
const references = govalue.Collections | govalue.Pointers

const (
	modifiesState = "Step modifies its state"
	copyAdvice    = "; make Step copy what it modifies"

	// errModified ends a search whose states are watched. It reaches the user only if the steps have had copies.
	errModified spec.Misuse = modifiesState + " through a pointer that an input or output has too" + copyAdvice
)

var (
	errSharedInitialState = errors.New(modifiesState + ", and Init returns the same memory each time" + copyAdvice +
		", and keep caches and counters out of the state")
	errCopyDiffers = errors.New(modifiesState + ", and gives other results on a copy of it" + copyAdvice)
)

// A protection keeps the states of a model intact, or notices that they are not.
type protection struct {
	// copyOf returns what a step gets in place of a state. If it is nil, the step gets the state itself.
	copyOf func(state any) any
	// watcher ends the search if a step modifies the original state. It may be nil.
	watcher *govalue.Watcher
}

// protectedBy returns a copy of m with this protection.
func (m Model) protectedBy(p *protection) *Model {
	m.protection = p
	return &m
}

// partsOf returns the parts of a state, or for a set of states those of its members.
func (m *Model) partsOf(state any) (parts govalue.Parts) {
	set, isList := state.([]any)
	if !isList || !m.stepsSets() {
		return govalue.PartsOfType(reflect.TypeOf(state))
	}
	for _, member := range set {
		parts |= govalue.PartsOfType(reflect.TypeOf(member))
	}
	return parts
}

// protectedStep is userStep under the model's protection, if it has one.
func (m *Model) protectedStep(ctx context.Context, state, in, out any) (ok bool, next any) {
	p := m.protection
	if p == nil {
		return m.userStep(ctx, state, in, out)
	}
	parts := m.partsOf(state)
	if parts&references == 0 {
		return m.userStep(ctx, state, in, out)
	}
	hasPointers := parts&govalue.Pointers != 0
	if p.watcher != nil && (p.copyOf == nil || hasPointers) { // a copy without pointers shares nothing
		defer p.verify(p.watcher.Before(state))
	}
	if p.copyOf == nil {
		return m.userStep(ctx, state, in, out)
	}
	own := m.copyState(state, p.copyOf)
	if !hasPointers {
		return m.userStep(ctx, own, in, out)
	}
	// The model may compare states by their addresses, so a step that changes nothing must lead to the original.
	unchanged := govalue.Fingerprint(own)
	ok, next = m.userStep(ctx, own, in, out)
	if ok && govalue.Fingerprint(next) == unchanged {
		return true, state
	}
	return ok, next
}

// copyState applies copyOf to a state. The members of a set are copied one by one, so that they share nothing either.
func (m *Model) copyState(state any, copyOf func(any) any) any {
	if set, isList := state.([]any); isList && m.stepsSets() {
		return algo.Map(set, copyOf)
	}
	return copyOf(state)
}

// verify ends a step, and panics if a state has been modified.
func (p *protection) verify(before *govalue.Ledger) {
	if !p.watcher.After(before) {
		panic(errModified)
	}
}

// deepCopier returns the function that copies the states of these partitions. It keeps the pointers that their operations
// have, since the model may compare those with the ones in its state.
func deepCopier(parts ...partition) func(state any) any {
	kept := govalue.PointerSet{}
	for _, op := range allOperations(parts) {
		kept.Add(op.Input)
		kept.Add(op.Output)
	}
	return func(state any) any { return govalue.DeepCopy(state, kept) }
}

// protectionForReports returns the protection under which decided partitions are explained and drawn. It never fails.
func protectionForReports(parts []partition) *protection {
	if slices.ContainsFunc(parts, func(p partition) bool { return p.needsCopies }) {
		return &protection{copyOf: deepCopier(parts...)}
	}
	// The steps of a partition that passed at once have not been watched, and may append.
	return &protection{copyOf: func(state any) any {
		if govalue.HasSpareCapacity(state) {
			return govalue.Clone(state)
		}
		return state
	}}
}

// An initialWatch notices that a step has modified memory that Init returns each time. Every search or replay calls Init
// again, and would then start from a damaged state. All partitions share one watch, since that memory may be large.
type initialWatch struct {
	once sync.Once
	// untouched is a result of Init that no step gets, and fingerprint is its first one. They are set only if the state has
	// pointers.
	untouched   any
	fingerprint uint64
}

// begin must be called before the first step of a partition, with its initial state.
func (w *initialWatch) begin(m *Model, state any) {
	w.once.Do(func() {
		if m.partsOf(state)&govalue.Pointers != 0 {
			w.untouched = m.Init()
			w.fingerprint = govalue.Fingerprint(w.untouched)
		}
	})
}

// isIntact reports whether Init still returns the initial state.
func (w *initialWatch) isIntact() bool {
	return w.untouched == nil || govalue.Fingerprint(w.untouched) == w.fingerprint
}

// ownInitialState returns the initial state, as a copy if no model can tell that from the original.
func (m *Model) ownInitialState() any {
	state := m.Init()
	if v := reflect.ValueOf(state); v.Kind() == reflect.Slice && v.Cap() == 0 { // the usual case, made quick
		return state
	}
	if m.partsOf(state)&references == govalue.Collections {
		return govalue.DeepCopy(state, nil)
	}
	return state
}

// longSearch is the number of states beyond which a search is too costly to repeat for a plain breach of Porcupine's rule.
const longSearch = 10_000

// firstTryStands reports whether p.result can be trusted, which a search without protection has found on t.
func (p *partition) firstTryStands(ctx context.Context, m *Model, t *trail) bool {
	switch {
	case t.parts&references == 0:
		return true
	case p.result.Kind == spec.Unknown && ctx.Err() != nil: // there is no verdict, and no time for another search
		return true
	case t.hasBranched && t.parts&govalue.Pointers != 0:
		// The step of one member may have damaged another, and a replay would do the same.
		return false
	case !t.hasRetreated:
		return true
	case p.result.Kind == spec.Consistent:
		return p.replay(ctx, m, p.result.Witness) == len(p.ops)
	case t.parts&(govalue.Slices|govalue.Pointers) == 0 && p.result.States > longSearch:
		// Nobody writes to a map unawares, and a model that does so by design shows it in any long order.
		watched := m.protectedBy(&protection{watcher: new(govalue.Watcher)})
		return p.replay(ctx, watched, p.longest) == len(p.longest) && watched.protection.watcher.IsIntact()
	}
	return false
}

// replay performs an order from the initial state, and returns how many of its operations were legal before one was not,
// or the model panicked.
func (p *partition) replay(ctx context.Context, m *Model, order []int32) (legal int) {
	falseIfPanics(func() bool {
		state := m.ownInitialState()
		for _, op := range order {
			isLegal, next := m.step(ctx, state, p.ops[op].Input, p.ops[op].Output)
			if !isLegal {
				return false
			}
			state = next
			legal++
		}
		return true
	})
	return legal
}

// decideWithProtection decides p with watched steps, and again with copies if a step modifies its state. try is a first
// try that may be continued, or nil.
func (p *partition) decideWithProtection(
	b budget.Budget, m *Model, initial *initialWatch, try *firstTry, verbose bool,
) error {
	undecided := *p
	watched := m.protectedBy(&protection{watcher: new(govalue.Watcher)})
	watched.Init = m.ownInitialState
	err := p.decideInStages(b, watched, try, verbose)
	if watched.protection.watcher.IsIntact() {
		return err
	}
	if !initial.isIntact() {
		return errSharedInitialState
	}
	*p = undecided
	p.needsCopies = true
	copying := m.protectedBy(&protection{watcher: new(govalue.Watcher), copyOf: deepCopier(*p)})
	switch err := p.decideInStages(b, copying, nil, verbose); {
	case err != nil:
		return err
	case !copying.protection.watcher.IsIntact():
		return errors.New(string(errModified))
	case !p.copiesAgree(b.Context(), m, copying):
		return errCopyDiffers
	}
	return nil
}

// copiesAgree tests the assumption that m behaves on copies as on its own states. Both must get equally far in the longest
// order that was found, followed by the operation at which that order ends.
func (p *partition) copiesAgree(ctx context.Context, m, copying *Model) bool {
	if m.stepsSets() {
		return true // without copies, the members of a set damage each other even within one order
	}
	order := p.result.Witness
	if p.result.Kind != spec.Consistent {
		order = p.longest
		if stuck := p.stuckOperation(); stuck >= 0 {
			order = append(slices.Clip(order), stuck)
		}
	}
	return p.replay(ctx, copying, order) == p.replay(ctx, m, order) || ctx.Err() != nil
}
