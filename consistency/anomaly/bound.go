package anomaly

// This file explains reads that were staler than a bound allows. A read's lag (history.Lag) is how far it was
// behind the acknowledged writes, in time, in versions, or both; a negative field is not given. For example, if a
// write returned 30 ms before a read was called and the read missed it, the lag is 30 ms and 1 version, which
// breaks a bound of 20 ms.
//
// The bound comes from the level or from an oracle. Level.StalenessBound returns the level's bound, and calls it
// exact if the bound is all that the level asks of reads, as with consistency.MaxStaleness. An oracle may instead
// bound how many log entries a replica is behind.
//
// The engine reports such a violation in one of four ways, each with a function here: as a finding (staleFinding),
// as an oracle's finding (staleByHints), as a cycle of hard order (staleCycle), or as a plain failure of the
// search (retellAsBeyondBound). Throughout, boundWrite is the missed write at which the bound was broken.

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Bound is the bound on staleness that a read broke.
type Bound struct {
	Text string `json:"text"` // "20 ms and 3 versions"
	// The bound ran out Wait nanoseconds after Ops[After] returned. After is -1 if that
	// operation is not shown.
	After int    `json:"-"`
	Wait  int64  `json:"-"`
	Label string `json:"-"` // for a drawing: "20 ms"
	// Whole says that the level or oracle is about nothing but this bound.
	Whole bool `json:"-"`

	_ struct{}
}

// ExactDuration is Duration with all its digits: "20.5 ms".
func ExactDuration(d time.Duration) string {
	unit := time.Nanosecond
	name := "ns"
	for _, next := range []string{"us", "ms", "s"} {
		if d >= 1000*unit {
			unit = 1000 * unit
			name = next
		}
	}
	return strconv.FormatFloat(float64(d)/float64(unit), 'f', -1, 64) + " " + name
}

// BoundText writes a bound on the lag behind a key: "20 ms and 3 versions".
func BoundText(b history.Lag) string { return lagText(b, ExactDuration(b.Time), inVersions) }

// lagUnit is the singular and the plural of what a lag is counted in.
type lagUnit [2]string

var (
	inVersions = lagUnit{"version", "versions"}
	inEntries  = lagUnit{"entry", "entries"} // of a replicated log
	inWrites   = lagUnit{"write", "writes"}
)

// count writes a number with its unit: "3 versions".
func (u lagUnit) count(n int64) string {
	if n == 1 {
		return "1 " + u[0]
	}
	return fmt.Sprintf("%d %s", n, u[1])
}

// lagText writes the fields of l that are given: "20 ms and 3 versions". time is l.Time, already formatted.
func lagText(l history.Lag, time string, unit lagUnit) string {
	var parts []string
	if l.Time >= 0 {
		parts = append(parts, time)
	}
	if l.Versions >= 0 {
		parts = append(parts, unit.count(l.Versions))
	}
	return strings.Join(parts, " and ")
}

// setLag records in s that the culprit had this lag, which exceeds bound, and puts both into the title. A bound in
// time counts from the return of boundWrite. A bound in versions is used up when boundWrite returns.
func (s *story) setLag(lag, bound history.Lag, boundWrite int32, unit lagUnit) {
	v := s.e.v
	late := Duration(int64(lag.Time))
	if late == Duration(int64(bound.Time)) { // rounding would hide the difference
		late = ExactDuration(lag.Time)
	}
	s.stale = &Stale{Versions: int(lag.Versions), Late: int64(lag.Time)}
	// If the recorded times show no lag, the title gives no time.
	if lag.Time == 0 {
		lag.Time = -1
	}
	b := &Bound{
		Text:  lagText(bound, ExactDuration(bound.Time), unit),
		After: int(boundWrite),
		Label: "more than " + unit.count(bound.Versions) + " behind",
	}
	// An oracle with a bound in both log entries and time counts only the entries that are older than that time,
	// so there is no single moment at which the bound ran out.
	if unit == inEntries && bound.Time >= 0 && bound.Versions >= 0 {
		b.Text = unit.count(bound.Versions) + " older than " + ExactDuration(bound.Time)
		b.After = -1
	}
	if bound.Time >= 0 && lag.Time > bound.Time {
		b.Wait = int64(bound.Time)
		b.Label = ExactDuration(bound.Time)
	}
	s.bound = b
	s.detail = lagText(lag, late, unit) + " behind; the bound is " + b.Text
	if unit == inVersions && bound.Time >= 0 && bound.Versions >= 0 && lag.Exceeds(bound) {
		s.detail = lagText(lag, late, unit) + " behind, which breaks " + brokenBounds(lag, bound)
	}
	if node := v.NodeName[v.Node[s.culprit]]; node != "" {
		s.detail = Clip(node, quoted) + " was " + s.detail
	}
}

// brokenBounds names those of a bound in time and a bound in versions that lag exceeds. It does not say that the other
// one holds, since another read may break it.
func brokenBounds(lag, bound history.Lag) string {
	switch {
	case lag.Versions <= bound.Versions:
		return "the bound of " + ExactDuration(bound.Time)
	case lag.Time <= bound.Time:
		return "the bound of " + inVersions.count(bound.Versions)
	}
	return "both bounds, " + BoundText(bound)
}

// mentionBound adds the level's bound to the story of a stale read that another pattern has measured (s.stale), if
// that lag exceeds the bound. first is the missed write that returned first.
func (s *story) mentionBound(first int32) {
	bound, _ := s.e.c.Level.StalenessBound()
	lag := history.Lag{Time: time.Duration(s.stale.Late), Versions: int64(s.stale.Versions)}
	if bound == nil || !lag.Exceeds(*bound) {
		return
	}
	// The measured lag ignores the clock error, so it proves nothing if that error is significant.
	if clock := s.e.v.Clock(); bound.Time >= 0 && (clock.MaxSkew() > bound.Time.Nanoseconds()/10 || clock.ByNode()) {
		return
	}
	// A bound in versions is used up by a later write than first, so there is no boundWrite to give.
	if bound.Time < 0 {
		first = -1
	}
	s.setLag(lag, *bound, first, inVersions)
}

// noteHintContradiction rewords the story of a stale read that is within the level's bound, and fails only because
// its own hints say that it included the write that it missed. path leads from that write to the read. Otherwise
// the title would state a small lag, and readers would wonder why a large bound does not allow it.
func (s *story) noteHintContradiction(path []link) {
	_, exact := s.e.c.Level.StalenessBound()
	if !exact || s.bound != nil || len(path) != 1 || path[0].source != Hinted {
		return
	}
	s.detail = "older than its own hints say"
	s.advice = append(s.advice, "No staleness bound allows this, because the value contradicts the read's own hints. "+
		"If the client fetches the hint and the value in separate requests, "+
		"the replica may have advanced between the two.")
}

// staleFinding returns the story of a stale read that the engine's strategy for MaxStaleness has reported as a
// finding, or nil. If the finding has a Lag, the proof lists the read first and the missed writes last. Otherwise
// the engine knows only that some read is too stale in every order of the writes.
func (e *explainer) staleFinding() *story {
	bound, exact := e.c.Level.StalenessBound()
	f := e.proof.Finding
	ops := e.proof.Ops
	// With hints, bounded-staleness:k is tested against its bound too, and such a finding has a Lag.
	if bound == nil || f == nil || !exact && f.Lag == nil || Name(f.Name) != StaleRead {
		return nil
	}
	switch {
	case e.bare: // the budget ran out, so the core stays as it is
	case e.registers != nil && !e.reliesOnHints:
		// withSources adds the writes that ops may have read. Leaving out the writes that nobody saw only makes reads
		// less stale, so this core is faithful.
		e.core = core{ops: e.withSources(union(ops)), seeds: union(ops)}
	default:
		e.core = e.closure(ops)
	}
	var s *story
	if f.Lag == nil {
		s = e.tellWords(StaleRead, algo.SortedFunc(ops, e.byCall), sentence(f.Text))
		s.setStaleInEveryOrder(*bound)
		// The operations of such a proof need not be a violation by themselves, so the core is the whole pool.
		if e.proof.Kind == spec.ProofPattern {
			e.core = core{ops: e.pool, seeds: e.core.seeds, whole: true}
		}
	} else {
		// One old write breaks a bound in time. A bound of n versions takes n+1 writes.
		missed := last(ops, 1)
		if bound.Time < 0 || f.Lag.Time <= bound.Time {
			missed = last(ops, int(bound.Versions)+1)
		}
		s = e.tellMissed(ops[0], without(ops[1:], union(missed)), missed, *f.Lag, inWrites)
		s.setLag(*f.Lag, *bound, missed[len(missed)-1], inVersions)
		s.bound.Whole = true
	}
	e.supportOracles()
	return s
}

// setStaleInEveryOrder makes s the story of a stale read, without saying which read or by how much.
func (s *story) setStaleInEveryOrder(bound history.Lag) {
	s.name = StaleRead
	s.bound = &Bound{Text: BoundText(bound), After: -1, Whole: true}
	s.detail = "in every order of the writes, some read is beyond the bound of " + s.bound.Text
}

// retellAsBeyondBound takes a story with a vague name (Impossible or OrderCycle). If only the bound of
// MaxStaleness, or a bound in versions on hinted reads, makes its core a violation, it returns the story of a stale
// read. Otherwise it returns s.
func (e *explainer) retellAsBeyondBound(s *story) *story {
	bound, exact := e.c.Level.StalenessBound()
	isWindow := bound != nil && bound.Time < 0 && e.c.Level.PlacesReadsByHints(e.v, e.c.Oracles)
	if !exact && !isWindow || s.name != Impossible && s.name != OrderCycle {
		return s
	}
	for _, x := range last(filter(e.core.seeds, func(x int32) bool { return e.v.Read[x] }), MaxOps) {
		if stale := e.staleByOrder(x, *bound); stale != nil {
			return stale
		}
	}
	// No single read stands out. Check the core again, with a bound so large that it allows any lag.
	defer func(l consistency.Level) { e.c.Level = l }(e.c.Level)
	e.c.Level, _ = consistency.MaxStaleness(strconv.Itoa(math.MaxInt32))
	e.work = maxWork
	if !allowed(e.check(e.core)) {
		return s
	}
	if s.name == Impossible {
		s.conclusion = "These results are possible, but only if a read is staler than the bound allows."
	}
	s.setStaleInEveryOrder(*bound)
	return s
}

// staleCycle takes a cycle of hard order. If the level is MaxStaleness and a link of real time leads to a read, it
// returns the story of a stale read, since at that level only the bound puts a write before a read in real time.
// Otherwise it returns nil.
func (e *explainer) staleCycle(cycle []link) *story {
	bound, exact := e.c.Level.StalenessBound()
	i := slices.IndexFunc(cycle, func(l link) bool { return exact && l.source == RealTime && e.v.Read[l.to] })
	if i < 0 {
		return nil
	}
	boundWrite := cycle[i].from
	x := cycle[i].to
	if s := e.staleByOrder(x, *bound); s != nil {
		return s
	}
	// The cycle is rotated to start at the read, so that the link of real time closes it.
	s := e.tellCycle(StaleRead, slices.Concat(cycle[i+1:], cycle[:i+1]))
	s.setStaleInEveryOrder(*bound)
	s.culprit = x
	s.bound.After = int(boundWrite)
	s.bound.Wait = int64(bound.Time)
	s.bound.Label = ExactDuration(bound.Time)
	return s
}

// staleByOrder looks at the writes that returned before the read x was called, but that hard order puts after x.
// If they are more, or older, than the bound allows, it returns the story of that stale read. Otherwise it returns
// nil.
func (e *explainer) staleByOrder(x int32, bound history.Lag) *story {
	// The first relation of real time is the one that applies to all pairs of operations.
	realTime := order.RealTime(e.v, order.Span{})[0]
	missed := e.returns(filter(e.updates[e.v.Key[x]],
		func(w int32) bool { return realTime.Precedes(w, x) && e.precedes(x, w) }))
	clock := e.v.Clock()
	if len(missed) == 0 || clock.ByNode() {
		return nil
	}
	lag := history.Lag{Versions: int64(len(missed))}
	// If real-time order comes from the file's lines, the times may disagree with it, and the gap may be negative.
	if !e.v.Untimed {
		lag.Time = time.Duration(max(0, clock.Gap(int(missed[0]), int(x))))
	}
	// Keep only the missed writes that it takes to break the bound.
	switch {
	case !lag.Exceeds(bound):
		return nil
	case bound.Time >= 0 && lag.Time > bound.Time:
		missed = missed[:1]
	default:
		missed = missed[:bound.Versions+1]
	}
	e.core = e.closure(union(missed, []int32{x}))
	s := e.tellMissed(x, nil, missed, lag, inWrites)
	s.setLag(lag, bound, missed[len(missed)-1], inVersions)
	s.bound.Whole = true
	return s
}

// staleByHints returns the story of a finding by an oracle that bounds a replica's lag, or nil. e.findings has the
// findings of all oracles, each under its oracle's Name. The Ops of such a finding are a write and the read that
// missed it. Only such a finding has a Measure, which returns the read's lag and the first write that the read
// missed.
func (e *explainer) staleByHints() *story {
	i := slices.IndexFunc(e.findings,
		func(f order.Finding) bool { return f.Measure != nil && slices.Equal(f.Ops, e.proof.Ops) })
	if e.proof.Kind != spec.ProofHints || i < 0 {
		return nil
	}
	f := e.findings[i]
	o := e.c.Oracles[slices.IndexFunc(e.c.Oracles, func(o order.Oracle) bool { return o.Name == f.Name })]
	if o.Bound == nil {
		return nil
	}
	lag, first := f.Measure()
	missed := []int32{first}
	if o.Bound.Versions >= 0 && first != f.Ops[0] {
		missed = append(missed, f.Ops[0])
	}
	x := f.Ops[1]
	e.core = e.closure(union(missed, []int32{x}))
	s := e.tellMissed(x, nil, missed, lag, inEntries)
	if s.context == nil {
		s.context = []string{sentence(f.Words)}
	}
	s.setLag(lag, *o.Bound, missed[len(missed)-1], inEntries)
	s.bound.Whole = true
	e.supportOracles()
	return s
}

// tellMissed returns the story of the read x, which had this lag. source holds the write that x read from; if it
// is empty, tellMissed looks for that write. missed has some of the writes that x missed, in the order of their
// returns, and ends with the write at which the bound was broken.
func (e *explainer) tellMissed(x int32, source, missed []int32, lag history.Lag, unit lagUnit) *story {
	boundWrite := missed[len(missed)-1]
	why := e.reason(x, boundWrite)
	// hinted says that hints, and not the value read, show that x missed the write.
	hinted := why != nil && why.Hint
	if len(source) == 0 && e.registers != nil && e.registers.finds[x] >= 0 {
		source = last(e.returns(filter(e.writers(x), func(w int32) bool {
			return (hinted || has(e.core.ops, w)) && e.precedes(w, boundWrite) && !e.precedes(x, w) &&
				!slices.Contains(missed, w)
		})), 1)
	}
	if hinted && (len(e.core.ops) > MaxOps ||
		len(source) > 0 && e.registers != nil && every(slices.Concat(source, missed), e.blind)) {
		e.core.ops = union(e.core.seeds, source) // the violation does not depend on any value
	}
	e.core.ops = union(e.core.ops, source)
	s := e.newStory(StaleRead, x, slices.Concat(source, last(missed, MaxOps-2), []int32{x})...)
	for _, w := range source {
		if e.precedes(w, s.ops[1]) {
			s.links = append(s.links, e.hardLink(w, s.ops[1]))
		}
		if e.precedes(w, boundWrite) && !hinted {
			s.sayHidden([]link{e.hardLink(w, boundWrite)})
		}
	}
	gap := e.gap(boundWrite, x)
	late := link{
		from:   boundWrite,
		to:     x,
		source: RealTime,
		why:    startedAfter(gap),
		short:  gap + "later",
	}
	s.links = append(s.links, late, closing(x, boundWrite, "but "+fromName+" did not see "+toName))
	if hinted {
		s.sayHidden([]link{e.hardLink(x, boundWrite)})
	}
	s.conclusion = s.clause(late) + ", yet the read did not see it."
	if len(missed) > 1 {
		s.conclusion = fmt.Sprintf("%s missed %s that had been acknowledged before the read was called.",
			s.ref(x), unit.count(lag.Versions))
	} else {
		s.sayUndrawn(int(lag.Versions)-1, unit)
	}
	// off is the part of the recorded gap that the lag does not count, because of clock error.
	off := e.v.Invoke[x] - e.v.Return[missed[0]] - int64(lag.Time)
	visible := Duration(int64(lag.Time)) != Duration(int64(lag.Time)+off) // in the rounded figures
	if lag.Time > 0 && off > 0 && visible && e.v.Clock().MaxSkew() > 0 {
		s.conclusion += " The lag counts as " + Duration(int64(lag.Time)) + ", since the clocks may be off by " +
			Duration(off) + "."
	}
	return s
}

// placeBound returns b for the finished Anomaly a. In a story, Bound.After is a position; in the result it is an
// index into a.Ops, or -1 if the end of the bound cannot be drawn.
func (e *explainer) placeBound(a *Anomaly, b Bound) *Bound {
	if b.After >= 0 {
		at := e.v.Ops[b.After]
		// A span of time can be drawn only after an operation that is placed by its recorded times (Timed).
		b.After = slices.IndexFunc(a.Ops,
			func(op Op) bool { return op.At == at && op.Return != nil && (op.Timed || b.Wait == 0) })
	}
	return &b
}
