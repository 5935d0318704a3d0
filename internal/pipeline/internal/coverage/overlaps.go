package coverage

// This file finds the calls that could have raced: those that overlapped another on a key that one of the two changed.

import (
	"slices"

	"github.com/bits-and-blooms/bitset"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/effects"
)

// overlappingCalls returns those calls, as indexes into p.calls. It looks at no more than the first limit operations.
// isKnown is false if the history has no times, or if the keys of the calls cannot be found.
func (p pass) overlappingCalls(limit int) (calls *bitset.BitSet, isKnown bool) {
	v := p.Subject.View
	if v.NoRealTime() {
		return nil, false
	}
	var a *effects.Accesses
	// A model program may fail in a step, or may have been closed since the check, or p.ctx may end. a then stays nil.
	_ = spec.Guarded(func() error {
		a = effects.New(p.ctx, p.Subject, p.Raw).Accesses(p.Verdict, min(limit, v.N))
		return nil
	})
	if a == nil {
		return nil, false
	}
	f := overlapFinder{pass: p, clock: v.Clock(), found: bitset.New(0)}
	for _, key := range append(a.ByKey, a.Scans) {
		f.markAmong(key.Readers, key.Writers)
		f.mark(key.Writers, key.Writers, 1) // each writer also overlaps itself
	}
	f.markAmong(slices.Concat(a.Scans.Readers, a.Scans.Writers), a.PlainWriters)
	return f.found, true
}

// overlapFinder collects the calls that overlap others. Its methods take positions in the View.
type overlapFinder struct {
	pass
	clock *history.Clock
	found *bitset.BitSet

	starts, ends []int64 // memory for mark
}

// interval returns the time from start up to, but not including, end, in which operation x certainly ran. Of a pending
// operation, that is only the moment of its call, or else a single timeout would overlap the rest of the history.
func (f *overlapFinder) interval(x int32) (start, end int64) {
	start = f.clock.CallTime(int(x))
	if f.Subject.View.Info[x] {
		return start, start + 1
	}
	return start, max(f.clock.ReturnTime(int(x)), start+1)
}

// markAmong marks the operations of each list that overlap one of the other list. No operation may be in both.
func (f *overlapFinder) markAmong(some, others []int32) {
	f.mark(some, others, 0)
	f.mark(others, some, 0)
}

// mark marks each of ops that overlaps more than so many of others.
func (f *overlapFinder) mark(ops, others []int32, moreThan int) {
	if len(ops) == 0 || len(others) <= moreThan {
		return
	}
	f.starts = f.starts[:0]
	f.ends = f.ends[:0]
	for _, x := range others {
		start, end := f.interval(x)
		f.starts = append(f.starts, start)
		f.ends = append(f.ends, end)
	}
	algo.Sort64(f.starts)
	algo.Sort64(f.ends)
	var started, ended int
	for _, x := range ops {
		start, end := f.interval(x)
		started = algo.CountLess(f.starts, started, end)
		ended = algo.CountLess(f.ends, ended, start+1)
		if started-ended > moreThan {
			f.found.Set(uint(f.callOf(x)))
		}
	}
}

// callOf returns the index in p.calls of the operation at position x of the View.
func (p pass) callOf(x int32) int32 {
	index := p.Subject.View.Ops[x]
	if p.Raw != nil && p.Raw.Parts != nil {
		return p.Raw.Parts.Of[index]
	}
	return index
}
