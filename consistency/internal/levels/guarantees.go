package levels

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// guarantee is a session guarantee. Under a single order it keeps one class of
// session edges.
type guarantee struct {
	name             string
	fromRead, toRead bool
}

var guarantees = []guarantee{
	{ReadYourWrites, false, true},
	{MonotonicReads, true, true},
	{"monotonic-writes", false, false},
	{"writes-follow-reads", true, false},
}

// parseGuarantees reads "a+b".
func parseGuarantees(text string) (set guaranteeBits, err error) {
	names := phrase.Each(guarantees, func(g guarantee) string { return g.name })
	for _, word := range strings.Split(text, "+") {
		i := slices.Index(names, word)
		switch {
		case i < 0 && suggest.Closest(word, names) != "":
			return 0, fmt.Errorf("unknown guarantee %q; did you mean %q?", word, suggest.Closest(word, names))
		case i < 0:
			return 0, fmt.Errorf("unknown guarantee %q; expected one of %s", word, strings.Join(names, ", "))
		case set&(1<<i) != 0:
			return 0, fmt.Errorf("duplicate %s", word)
		}
		set |= 1 << i
	}
	return set, nil
}

// orderGuarantees keeps the session edges of the chosen classes. A session is
// one clock only as a whole; a class of its edges is a clock that hides the
// other kind's In or Out.
func orderGuarantees(chosen guaranteeBits) func(v *history.View, r *order.Rules) error {
	return func(v *history.View, r *order.Rules) error {
		if v.Read == nil {
			return spec.ErrCannotTell
		}
		for i, g := range guarantees {
			if chosen&(1<<i) != 0 {
				from := func(x int32) bool { return v.Read[x] == g.fromRead }
				to := func(x int32) bool { return v.Read[x] == g.toRead }
				addHardOrder(r, sessionPairs(v, from, to, false))
			}
		}
		return nil
	}
}

func orderPrefix(v *history.View, r *order.Rules) error {
	return addRealTime(v, r, order.Span{From: writes(v), To: writes(v), Within: v.Key, PerKey: true})
}

func orderTimeline(v *history.View, r *order.Rules) error {
	return addRealTime(v, r, order.Span{To: writes(v), Within: v.Key, PerKey: true})
}

func orderRegularRegister(v *history.View, r *order.Rules) error {
	keepsVersion := func(x int32) bool { return !v.MakesVersion(x) }
	return addRealTime(v, r, order.Span{From: v.MakesVersion, Within: v.Key, PerKey: true},
		order.Span{From: keepsVersion, To: writes(v), Within: v.Key, PerKey: true})
}

// freeReads lets the reads that overlap a write return anything.
type freeReads struct {
	spec.Machine
	free []bool
}

func (f *freeReads) Step(state, op int32) (int32, bool) {
	if f.free[op] {
		return state, true
	}
	return f.Machine.Step(state, op)
}

// Describe implements spec.Describer.
func (f *freeReads) Describe(state int32) string { return spec.DescribeState(f.Machine, state) }

// freeReadSets is freeReads over a nondeterministic model.
type freeReadSets struct {
	*freeReads
	nd spec.Nondeterministic
}

func (f *freeReadSets) Steps(state, op int32) []int32 {
	if f.free[op] {
		return []int32{state}
	}
	return f.nd.Steps(state, op)
}

// freeRegister is freeReads over a register. To its fast paths and to the rules of the
// search, a free read is one whose result was not recorded.
type freeRegister struct {
	*freeReads
	spec.Tokens
	base spec.Replayer
}

func (f *freeRegister) unlessFree(op, token int32) int32 {
	if f.free[op] {
		return -1
	}
	return token
}

func (f *freeRegister) Demand(op int32) int32  { return f.unlessFree(op, f.Tokens.Demand(op)) }
func (f *freeRegister) Want(op int32) int32    { return f.unlessFree(op, f.Tokens.Want(op)) }
func (f *freeRegister) Write(op int32) int32   { return f.unlessFree(op, f.Tokens.Write(op)) }
func (f *freeRegister) Observes(op int32) bool { return !f.free[op] && f.Tokens.Observes(op) }

func (f *freeRegister) Replay(line []int32) int {
	bound := slices.DeleteFunc(slices.Clone(line), func(x int32) bool { return f.free[x] })
	if at := f.base.Replay(bound); at < len(bound) {
		return slices.Index(line, bound[at])
	}
	return len(line)
}

// readsOverlappingWrites finds the reads that overlap a write of one of their keys: those for
// which some write is neither before nor after them in real time.
func readsOverlappingWrites(v *history.View) []bool {
	free := make([]bool, v.N)
	sources := order.RealTime(v, order.Span{})
	for _, ops := range v.ByKeyWithinObject() {
		// An unanswered read writes nothing.
		writes := algo.Filter(ops, func(x int32) bool { return !v.Read[x] && (v.Idle == nil || !v.Idle[x]) })
		count := countApart(sources, writes)
		for _, x := range ops {
			free[x] = free[x] || v.Read[x] && count(x) < len(writes)
		}
	}
	return free
}

// countApart returns a function that counts the writes before or after a read.
// On one clock that is two look-ups in sorted numbers; where clock error by
// node makes it two clocks, every pair is asked.
func countApart(sources []order.Source, writes []int32) func(read int32) int {
	if len(sources) > 1 {
		return func(read int32) int {
			return algo.Count(writes, func(w int32) bool {
				return slices.ContainsFunc(sources, func(s order.Source) bool { return s.Precedes(w, read) || s.Precedes(read, w) })
			})
		}
	}
	c := sources[0].Relation.(*order.Clock)
	outs := algo.Map(writes, func(w int32) int64 { return c.Out[w] })
	ins := algo.Map(writes, func(w int32) int64 { return c.In[w] })
	algo.Sort64(outs)
	algo.Sort64(ins)
	return func(read int32) int {
		before, _ := slices.BinarySearch(outs, c.In[read])
		upTo, _ := slices.BinarySearch(ins, c.Out[read]+1)
		return before + len(ins) - upTo
	}
}
