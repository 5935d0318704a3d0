package paths

// Registers. Where each result names one write (its value was written once, or all
// other writes of it are out by the order), a legal order consists of blocks: a write,
// or the start, and what read it. A compare-and-set ends the block that it read and
// begins its own, so blocks form chains, and each chain is contiguous. An order exists
// exactly when no hard edge leads back within a chain and the chains, each taken as
// one, have an order under the edges between them; the chain of the initial value is
// first (Gibbons and Korach, "Testing Shared Memories", 1997, for real time). Hard
// order may be any number of clocks and explicit edges. On a clock a chain has an entry
// with its least out and its greatest in; the edges are never listed. A chain may come
// next when no other that is left has an out less than its in. Where the groups of a
// clock are sequences, as sessions are, nothing is sorted: each operation waits for the
// one ahead of it that completed. Where that is stuck, two chains (on one clock) or a
// cycle of them hold each other back. A core must hold every write of each value that
// it finds; then what it leaves out is of no value to it (brute.Core checks that, and
// tries every order).

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Register decides register-like objects in which each answer names one write.
var Register = &Path{"register", registerApplies, decideRegister}

func registerApplies(p *Problem) (ok bool, reason string) {
	if !p.registerLike() || p.several() { // several keys are for ManyKeys
		return false, ""
	}
	_, reason = p.hard()
	return reason == "", reason
}

// hardOrder is hard order as clocks and explicit edges.
type hardOrder struct {
	clocks []*order.Clock
	edges  []*order.Edges
}

// hard takes hard order apart; what is neither clocks nor edges becomes edges
// (order.Sparse). Where one clock implies all others it is alone.
// An operation without an answer that comes before another is left to the
// search: that order holds only if the operation happened.
func (p *Problem) hard() (h hardOrder, reason string) {
	if in, out, ok := p.Intervals(); ok {
		return hardOrder{clocks: []*order.Clock{{In: in, Out: out}}}, ""
	}
	sources, ok := p.sparse()
	if !ok {
		return h, "a pending operation precedes others"
	}
	for _, s := range sources {
		switch r := s.Relation.(type) {
		case *order.Clock:
			h.clocks = append(h.clocks, r)
		case *order.Edges:
			h.edges = append(h.edges, r)
		}
	}
	for x, pending := range p.Rules.View.Info {
		if pending && (slices.ContainsFunc(h.clocks, func(c *order.Clock) bool { return c.Out[x] != order.OutNever }) ||
			slices.ContainsFunc(h.edges, func(e *order.Edges) bool { return len(e.To[x]) > 0 })) {
			return h, "a pending operation precedes others"
		}
	}
	return h, ""
}

// interval is the clock that is all of hard order, if there is one: an interval
// order over all operations.
func (h *hardOrder) interval() *order.Clock {
	if len(h.clocks) == 1 && len(h.edges) == 0 && h.clocks[0].Within == nil {
		return h.clocks[0]
	}
	return nil
}

func (h *hardOrder) precedes(a, b int32) bool {
	for _, c := range h.clocks { // a function for each clock would cost as much as the comparison
		if c.Precedes(a, b) {
			return true
		}
	}
	return len(h.edges) > 0 && slices.ContainsFunc(h.edges, func(e *order.Edges) bool { return e.Precedes(a, b) })
}

// obeyed reports whether linearization obeys each of the clocks and lists of edges that make up h.
func (h *hardOrder) obeyed(linearization []int32) bool {
	if !algo.All(h.clocks, func(c *order.Clock) bool { return c.Obeyed(linearization) }) {
		return false
	}
	if len(h.edges) == 0 {
		return true
	}
	place := order.Places(linearization, len(h.edges[0].To)) // To has an entry for each operation
	return !slices.ContainsFunc(h.edges, func(e *order.Edges) bool { return !e.Obeyed(place) })
}

// register is a history of a register-like object.
type register struct {
	readsFrom
	initial int32
	writers *writers
	rank    []int32 // the operations in an order that hard order allows
	idle    []int32 // required, neither read nor write: their value is not known
	loose   bool    // not all operations that may leave a value stand under it
}

// newRegister returns the history as that of one register.
func newRegister(p *Problem) *register {
	r := &register{readsFrom: newReadsFrom(p)}
	if r.v.N > 0 {
		r.initial = r.initialOf(r.v.Key[0])
	}
	return r
}

// earlyUpdateIsUnknown reports whether one of the first updates of a long history does not say what it writes. It can
// take long to ask a model about all operations.
func earlyUpdateIsUnknown(p *Problem) bool {
	const sample, longHistory = 64, 1000
	v := p.Rules.View
	if v.N < longHistory || p.can().Appends != nil || spec.HasTokenColumns(p.can().Tokens) {
		return false
	}
	return slices.ContainsFunc(v.Positions()[:sample], func(x int32) bool {
		return !v.Read[x] && !v.Info[x] && p.can().Tokens.Write(x) < 0
	})
}

func decideRegister(p *Problem) Answer {
	if earlyUpdateIsUnknown(p) {
		return cannotTell(reasonUnknownWrite)
	}
	r := newRegister(p)
	reason, appends := r.classify(r.postpone)
	if reason != "" {
		return cannotTell(reason)
	}
	if len(appends) > 0 {
		return r.grown(appends)
	}
	return r.decide()
}

// decide decides, once it is known what each operation demands and leaves.
func (r *register) decide() Answer {
	r.writers = r.newWriters()
	if a, done := r.link(r.writers); done {
		return a
	}
	if r.rank = r.byRank(); len(r.rank) < r.v.N {
		return cannotTell("hard order has a cycle")
	}
	b, bad := r.blocks()
	if bad == nil {
		bad = b.backwards()
		b.assertLeadsBack(bad)
	}
	if bad != nil {
		return r.refuted(bad)
	}
	line, circle := b.arrange()
	if circle != nil {
		return r.refuted(circle)
	}
	if len(r.aside.ops) > 0 {
		r.tellAside()
	}
	return r.accept(r.p.withIdle(line, r.idle), func(int32) int32 { return r.initial })
}

// tellAside tells what is put back what the path knows.
func (r *register) tellAside() {
	r.aside.spare = algo.Filter(r.v.Positions(), func(x int32) bool {
		return r.v.Info[x] && !r.live[x] && r.write[x] >= 0 && r.demand[x] < 0
	})
	r.aside.demand, r.aside.rank, r.aside.budget = r.demand, order.Places(r.rank, r.v.N), r.p.Budget
}

// postpone leaves a read of unknown value out until the order is found.
func (r *register) postpone(x int32) {
	if r.live[x] = false; r.hard.interval() == nil {
		r.aside.add(x, -1)
	} else {
		r.idle = append(r.idle, x)
	}
}

// refuted is the answer that some operations are impossible by themselves.
func (r *register) refuted(core []int32) Answer {
	core = r.closed(core)
	return convicts(core, !r.loose && len(core) <= maxCore && r.whole(core), "no order keeps each of these writes together with its reads")
}

// whole reports whether the operations hold every write of each value that one
// of them finds: then anybody can see that the others do not matter.
func (r *register) whole(ops []int32) bool {
	outside := func(w int32) bool { return !slices.Contains(ops, w) }
	return !slices.ContainsFunc(ops, func(x int32) bool {
		return r.demand[x] >= 0 && slices.ContainsFunc(r.writers.written(r.demand[x]), outside)
	})
}

// closed is withSources, with the rivals of the operations.
func (r *register) closed(core []int32) (ops []int32) {
	for more := core; len(more) > 0; more = r.rivals(ops) {
		ops = r.withSources(append(ops, more...))
	}
	return ops
}

// rivals are the writes that overwrote, before an operation of ops, another
// write in ops (or the initial value) of what it read.
func (r *register) rivals(ops []int32) (more []int32) {
	for _, x := range ops {
		if r.demand[x] < 0 {
			continue
		}
		rival := r.initial == r.demand[x] && r.from[x] != fromStart
		for _, y := range ops {
			rival = rival || y != x && y != r.from[x] && r.write[y] == r.demand[x]
		}
		if over := r.writers.over(x); rival && over >= 0 && !slices.Contains(ops, over) {
			more = append(more, over)
		}
	}
	return more
}

// withIdle puts the reads of unknown value into the line: where the order is
// one interval order, what comes before such a read also comes before what
// comes after it, so there is a place.
func (p *Problem) withIdle(line, idle []int32) []int32 {
	if len(idle) == 0 {
		return line
	}
	in, out, _ := p.Intervals()
	idle = slices.Clone(idle)
	order.SortBy(idle, out)
	whole := make([]int32, 0, len(line)+len(idle))
	latest := int64(order.InNever)
	for _, x := range line {
		latest = max(latest, in[x])
		for len(idle) > 0 && out[idle[0]] < latest {
			whole = append(whole, idle[0])
			idle = idle[1:]
		}
		whole = append(whole, x)
	}
	return append(whole, idle...)
}
