package effects

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/bits-and-blooms/bitset"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// FirstCalls is how many calls to look at first, since they usually settle the question.
const FirstCalls = 256

// Of tells what the operations of a history do to its initial state. The model says so, except for the keys of an
// analysis, which has no states. Its methods may panic as the model does, so call them inside spec.Guarded.
type Of struct {
	*spec.Subject
	raw     *history.Raw        // nil for a history of Go values
	machine func() spec.Machine // built when first needed; it panics with spec.ErrInterrupted once the context has ended
	traits  map[int32]traits.Of // a cache of the traits of each key's model
	// transactions returns the steps of each transaction, which the check has usually listed already, or else nil.
	// View.Effect tells as much, but first indexes all writes of the history, which takes as long as some checks.
	transactions func() *spec.CellUses
}

// New returns the effects of s. raw is the history that s was decoded from, if any.
func New(ctx context.Context, s *spec.Subject, raw *history.Raw) *Of {
	ctx = traits.WithOptionalSteps(ctx) // a model program that fails must not cost the verdict
	e := &Of{Subject: s, raw: raw, traits: map[int32]traits.Of{}}
	e.machine = sync.OnceValue(func() spec.Machine { return spec.Interruptible(s.Machine(ctx, s.View, false)) })
	e.transactions = sync.OnceValue(func() *spec.CellUses {
		if !s.Transactional {
			return nil
		}
		return s.Transactions(ctx, s.View, nil)
	})
	return e
}

// acknowledgedWrites returns the writes among the first count operations that have completed. They are divided by whether
// a result among those operations could have shown their effect.
func (e *Of) acknowledgedWrites(v *spec.Verdict, hasOracle bool, count int) (read, unread []int32) {
	var a *Accesses
	// A history of writes alone is a test of their hints. One with reads is meant to read what it has written.
	isQuery := func(x int32) bool { return e.isRead(x) && (e.Asks == nil || e.Asks(x)) } // a refused write is none
	if !hasOracle || slices.ContainsFunc(e.View.Positions(), isQuery) {
		a = e.Accesses(v, count)
	}
	allAreRead := a == nil || len(a.Scans.Readers)+len(a.Scans.Writers) > 0
	var isRead bitset.BitSet
	for i := 0; !allAreRead && i < len(a.ByKey); i++ {
		if key := a.ByKey[i]; key.isRead {
			for _, x := range key.Writers {
				isRead.Set(uint(x))
			}
		}
	}
	for x := range int32(count) {
		switch {
		case e.View.Info[x] || e.isRead(x):
		case allAreRead || isRead.Test(uint(x)):
			read = append(read, x)
		default:
			unread = append(unread, x)
		}
	}
	return read, unread
}

// Changes is what the writes of a history have done.
type Changes struct {
	MayShow      bool    // the results do not all fit an object that has never left its initial state
	Read, Unread []int32 // the completed writes, by whether a result could show them; they may be incomplete if MayShow is set
	IsCut        bool    // the context has left the question open
}

// Changes looks for a change that a result may show, in the history that has passed with v.
func (e *Of) Changes(v *spec.Verdict, hasOracle bool) (c Changes) {
	isCustom := e.Traits.Family == traits.Other
	isChange := func(x int32) bool {
		if _, _, analysed := e.classifyByName(x); analysed || !isCustom && e.declaresChange(x) {
			return true
		}
		legal, changes := e.stepFromStart(x)
		return !legal || changes
	}
	err := spec.Guarded(func() error {
		// Most passes end among the first calls, with a write that the model has declared.
		for limit := FirstCalls; !c.MayShow; limit *= 8 {
			c.Read, c.Unread = e.acknowledgedWrites(v, hasOracle, min(limit, e.View.N))
			c.MayShow = slices.ContainsFunc(c.Read, isChange)
			if limit >= e.View.N {
				break
			}
		}
		c.MayShow = c.MayShow || (len(c.Unread) > 0 || e.CountPendingWrites() > 0) && e.anyResultShowsWrite()
		return nil
	})
	c.MayShow = c.MayShow || err != nil
	c.IsCut = errors.Is(err, spec.ErrInterrupted)
	return c
}

// declaresChange reports whether the model's description of the write x shows that it changes the initial state.
func (e *Of) declaresChange(x int32) bool {
	if uses := e.transactions(); uses != nil {
		storesValue := func(step spec.CellUse) bool { return step.Kind.Updates() && step.Value != history.Null }
		return slices.ContainsFunc(uses.Steps[x], storesValue)
	}
	effect := e.View.Effect(x)
	storesInitial := e.raw != nil && effect.Stores == cmp.Or(e.raw.Header.Initial, history.Null)
	return effect.Change != history.MayChangeNothing && !storesInitial
}

// isRead reports whether x is known to change nothing.
func (e *Of) isRead(x int32) bool {
	if len(e.Analyses) > 0 {
		if writes, known, analysed := e.classifyByName(x); analysed {
			// An analysis without updates, such as that of unique ids, takes every call to change the store.
			return known && !writes && e.traits[e.View.Key[x]].Updates != nil
		}
	}
	return e.View.Read != nil && (e.View.Read[x] || e.View.Idle[x])
}

// AnyWriteShown reports whether a write was acknowledged, or a result is not that of the
// initial state.
func (e *Of) AnyWriteShown() bool {
	v := e.View
	for x := range int32(v.N) {
		if v.Read != nil && !v.Info[x] && !v.Read[x] { // the usual end, before any step
			return true
		}
	}
	return e.anyResultShowsWrite()
}

// anyResultShowsWrite reports whether a result is not that of the initial state.
func (e *Of) anyResultShowsWrite() bool {
	v := e.View
	// Learns says that the initial state is unknown. A read then cannot tell a pending write from that state.
	if e.Learns && e.CountPendingWrites() > 0 {
		return true
	}
	for x := range int32(v.N) {
		if v.Info[x] {
			continue
		}
		// For an analysis, any result that has data counts. For a model, a result counts if it is illegal in the
		// initial state.
		if writes, known, analysed := e.classifyByName(x); analysed {
			if out := e.raw.Out(int(v.Ops[x])); writes || !known || out != e.raw.Header.Initial && showsData(out) {
				return true
			}
		} else if legal, changes := e.stepFromStart(x); !legal || changes && v.Read == nil {
			return true
		}
	}
	return false
}

// CountPendingWrites counts the pending writes.
func (e *Of) CountPendingWrites() (n int) {
	v := e.View
	for x := range int32(v.N) {
		if !v.Info[x] {
			continue
		}
		writes, _, analysed := e.classifyByName(x)
		switch {
		case analysed:
		case v.Read != nil:
			writes = !v.Idle[x]
		default:
			_, writes = e.stepFromStart(x)
		}
		if writes {
			n++
		}
	}
	return n
}

// stepFromStart performs x in the initial state, and reports whether that is legal and can change the state.
func (e *Of) stepFromStart(x int32) (legal, changes bool) {
	m := e.machine()
	start := m.Init(e.View.Key[x])
	if many := spec.CapabilitiesOf(m).Nondeterministic; many != nil {
		next := many.Steps(start, x)
		return len(next) > 0, slices.ContainsFunc(next, func(s int32) bool { return s != start })
	}
	next, legal := m.Step(start, x)
	return legal, legal && next != start
}

// classifyByName tells by its name whether x is a write. analysed is false, and the rest means nothing, unless the
// key of x is judged by an analysis. known is false if the analysis does not know the name.
func (e *Of) classifyByName(x int32) (writes, known, analysed bool) {
	t, ok := e.traits[e.View.Key[x]]
	if !ok && e.raw != nil {
		// Keys may have different models, so ask for the traits of a View of x alone.
		t = e.TraitsFor(e.View.Slice([]int32{x}))
		e.traits[e.View.Key[x]] = t
	}
	if t.Verb == nil {
		return false, false, false
	}
	i := int(e.View.Ops[x])
	if verb := t.Verb(e.raw.F(i)); verb != "txn" {
		return slices.Contains(t.Updates, verb), verb != "", true
	}
	// A transaction is a list of steps, and is a write unless all of them read.
	steps, ok := e.raw.In(i).Elems()
	return !ok || slices.ContainsFunc(steps, func(step history.Value) bool { return !isReadStep(step) }), true, true
}

// isReadStep reports whether v is a step of a transaction, such as [:r key value], that reads, scans or polls.
func isReadStep(v history.Value) bool {
	step, _ := v.Elems()
	return len(step) > 0 &&
		slices.Contains([]string{"r", "read", "scan", "poll"}, strings.TrimPrefix(step[0].Label(), ":"))
}

// showsData reports whether a result is anything but 0 or a way to say "nothing".
func showsData(out history.Value) bool {
	if out.Kind() == history.KindInt {
		return out != history.Int(0)
	}
	return history.WordOf(out) != history.WordEmpty && holdsData(out)
}

// holdsData reports whether v is, or contains, a value other than null. Of a step that reads, only the result
// counts.
func holdsData(v history.Value) bool {
	if members, ok := v.Members(); ok {
		return slices.ContainsFunc(members, func(m history.Member) bool { return holdsData(m.Value) })
	}
	elems, ok := v.Elems()
	if isReadStep(v) {
		return len(elems) > 1 && holdsData(elems[len(elems)-1])
	}
	return ok && slices.ContainsFunc(elems, holdsData) || !ok && v != history.Absent && v != history.Null
}
