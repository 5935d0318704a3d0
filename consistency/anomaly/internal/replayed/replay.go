package replayed

// This file makes a Replay, tries the culprit in its states, and trims its core.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Replay is a linearization of the core up to its culprit. It needs nothing of a
// model but its step, and asks: in which state would the result have been right?
type Replay struct {
	Explorer *cores.Explorer
	Culprit  int32        // the operation whose result is impossible
	Order    []int32      // the linearization of the other operations on the culprit's key
	States   []int32      // the state before each of Order, and after the last
	ops      []int32      // the set that the machines know; they number an operation by its index here
	Base     spec.Machine // the model's machine for ops
	machine  spec.Machine // Base, made deterministic
}

// OfCulprit returns the replay for the likeliest operation without which the core is no violation, or nil.
func OfCulprit(e *cores.Explorer) *Replay {
	if e.Core.IsWhole || !e.HasOneOrder {
		return nil
	}
	e.RenewWork()
	undecidedBefore := e.Undecided
	for _, x := range e.Culprits() {
		// If the check of x was too hard, a less likely operation would get the blame only because its check is easier.
		if r := New(e, x); r != nil || e.Undecided > undecidedBefore {
			return r
		}
	}
	return nil
}

// New returns the replay with the culprit x. It returns nil if the core is a violation without x, too, if that
// stays undecided, if the work for explaining is spent, or if x is legal at the end of the order found.
func New(e *cores.Explorer, x int32) *Replay {
	rest := coreUpTo(e, x)
	rest.Ops = opset.Without(rest.Ops, []int32{x})
	return alongWitness(e, x, rest, e.CheckPatiently(rest))
}

// coreUpTo returns the core without the operations that must follow x.
func coreUpTo(e *cores.Explorer, x int32) cores.Core {
	c := e.Core
	c.Ops = algo.Filter(c.Ops, func(y int32) bool { return !e.Precedes(x, y) })
	return c
}

// ThroughStateSeen returns a replay whose order of concurrent updates leads through a state that fits the culprit, or
// nil if a brief search finds none.
func (r *Replay) ThroughStateSeen() *Replay {
	e := r.Explorer
	if e.IsUpdate(r.Culprit) {
		return nil
	}
	checked := coreUpTo(e, r.Culprit)
	return alongWitness(e, r.Culprit, checked, staleness.CheckWithAnyLag(e, checked))
}

// alongWitness is New for the order in v, which is the verdict on a part of the core. It leaves x out of that order.
func alongWitness(e *cores.Explorer, x int32, checked cores.Core, v *spec.Verdict) *Replay {
	if !cores.Allowed(v) {
		return nil
	}
	r := &Replay{Explorer: e, Culprit: x, ops: e.Core.Ops}
	view := subset.Of(e.Subject, r.ops, checked.InFlight).View
	r.Base = e.Subject.Machine(e.Context, view, false)
	r.machine = spec.Deterministic(r.Base)
	state := r.machine.Init(view.Key[opset.IndexOf(r.ops, x)])
	r.States = []int32{state}
	for i := range v.Parts {
		for _, at := range v.Parts[i].Witness {
			if y := checked.Ops[at]; y != x && e.View.Key[y] == e.View.Key[x] {
				if next, ok := r.step(state, y); ok { // the level may excuse a read that the model refuses
					state = next
					r.Order, r.States = append(r.Order, y), append(r.States, state)
				}
			}
		}
	}
	if r.Fits(state) || e.Spent() {
		return nil
	}
	return r
}

func (r *Replay) step(state, x int32) (int32, bool) {
	r.Explorer.Charge(spec.StepWork)
	if r.Explorer.Spent() {
		return 0, false
	}
	return r.machine.Step(state, opset.IndexOf(r.ops, x))
}

// run returns the state to which ops lead, and whether they are all legal.
func (r *Replay) run(state int32, ops []int32) (end int32, isLegal bool) {
	for _, y := range ops {
		if state, isLegal = r.step(state, y); !isLegal {
			return state, false
		}
	}
	return state, true
}

// Fits reports whether the culprit is possible after ops, from this state.
func (r *Replay) Fits(state int32, ops ...int32) bool {
	state, isLegal := r.run(state, algo.Filter(ops, r.Explorer.IsUpdate))
	if isLegal {
		_, isLegal = r.step(state, r.Culprit)
	}
	return isLegal
}

// Since returns what ran after the last state in which the culprit was possible;
// nil if there was no such state.
func (r *Replay) Since() []int32 {
	for i := range slices.Backward(r.Order) {
		if r.Fits(r.States[i]) && r.agreesWithRest(i) {
			return r.Order[i:]
		}
	}
	return nil
}

// agreesWithRest reports whether Order stays legal if a read that is the culprit comes before Order[i]. An unknown
// initial state fits any read, but the other results may show that the object never had that value.
func (r *Replay) agreesWithRest(i int) bool {
	if !r.Explorer.Subject.Learns || r.Explorer.IsUpdate(r.Culprit) {
		return true
	}
	state, isLegal := r.step(r.States[i], r.Culprit)
	if isLegal {
		_, isLegal = r.run(state, r.Order[i:])
	}
	return isLegal
}

// Miscounted returns an update that explains the culprit if it is applied not
// once but this many times, or -1.
func (r *Replay) Miscounted(times int) int32 {
	for _, u := range slices.Backward(r.lastSeen(algo.Filter(r.Order, r.Explorer.IsUpdate), times, cores.LargeCore)) {
		i := slices.Index(r.Order, u)
		if r.Fits(r.States[i], append(slices.Repeat([]int32{u}, times), r.Order[i+1:]...)...) {
			return u
		}
	}
	return -1
}

// lastSeen returns at most limit of the last updates. Of more than cores.LargeCore updates of a collection, it takes
// only those whose elements the culprit saw this many times.
func (r *Replay) lastSeen(updates []int32, times, limit int) []int32 {
	if e := r.Explorer; e.Family.Collects() && e.HasValues() && len(updates) > cores.LargeCore {
		seen := map[any]int{}
		for _, v := range scope.Atoms(e.Seen(r.Culprit)) {
			seen[v]++
		}
		updates = algo.Filter(updates, func(u int32) bool { return seen[added(e, u)] == times })
	}
	return opset.Last(updates, limit)
}

// trim drops what ran before the operations that the culprit missed, and pending
// operations, as far as the violation stays the same one: it must go away both
// without the culprit and without what it missed. Whatever completed beside the
// missed operations stays, as a reader would want to rule it out. The later missed
// ones may go only if the first is reason enough.
func (r *Replay) trim(missed []int32, firstSuffices bool) {
	e := r.Explorer
	isLarge := len(e.Core.Ops) > cores.MaxOps
	// The story says so if it leaves out pending operations.
	mayOmit := func(y int32) bool { return isLarge && !e.Completed(y) }
	e.TrimFaithfully(mayOmit, func(keep []int32) { r.trimKeeping(keep, missed, firstSuffices) })
}

// trimKeeping is one attempt of trim, which does not drop the operations of keep.
func (r *Replay) trimKeeping(keep, missed []int32, firstSuffices bool) {
	e, base := r.Explorer, r.Explorer.Core
	first, missed := missed[0], opset.Union(missed)
	loose := algo.Filter(slices.Concat(opset.Without(base.Ops, opset.Union(r.Order)), r.Order), func(y int32) bool {
		return !opset.Has(base.Seeds, y) && y != r.Culprit && y != first &&
			(e.Precedes(y, first) || firstSuffices && opset.Has(missed, y) || !e.Certain(y) && len(base.Ops) > cores.MaxOps)
	})
	loose = opset.Without(loose, keep)
	kept := opset.Without(base.Ops, opset.Union(loose))
	enough := func(more []int32) bool {
		c := cores.Core{Ops: opset.Union(kept, more), Seeds: base.Seeds, IsTrimmed: true}
		c.InFlight = algo.Filter(base.InFlight, func(y int32) bool { return opset.Has(c.Ops, y) })
		same := e.AllowsWithout(c, missed...) && e.AllowsWithout(c, r.Culprit) && e.Violates(c)
		if same {
			e.Core = c
		}
		return same
	}
	for n := range min(len(loose), cores.MaxOps) { // the latest are the easiest to follow
		if enough(opset.Last(loose, n)) {
			loose = opset.Last(loose, n)
			break
		}
	}
	if len(loose) <= cores.LargeCore { // else the result depends on them, as a sum does
		e.Shrink(loose, enough)
	}
}

// MustShow reports whether u is an update whose effect the culprit had to see.
func (r *Replay) MustShow(u int32) bool {
	return r.Explorer.IsUpdate(u) && r.Explorer.Certain(u) && r.Explorer.Precedes(u, r.Culprit)
}
