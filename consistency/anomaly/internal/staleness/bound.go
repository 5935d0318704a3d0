package staleness

// This file explains reads that were staler than a bound allows. A read's lag (history.Lag) is how far it was
// behind the acknowledged writes, in time, in versions, or both; a negative field is not given. For example, if a
// write returned 30 ms before a read was called and the read missed it, the lag is 30 ms and 1 version, which
// breaks a bound of 20 ms.
//
// The bound comes from the level or from an oracle. Level.StalenessBound returns the level's bound, and calls it
// exact if the bound is all that the level asks of reads, as with consistency.MaxStaleness. An oracle may instead
// bound how many log entries a replica is behind.
//
// The engine reports such a violation in one of four ways, each with a function here: as a finding (Finding),
// as an oracle's finding (ByHints), as a cycle of hard order (StaleCycle), or as a plain failure of the
// search (RetellAsBeyondBound). Throughout, boundWrite is the missed write at which the bound was broken.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// BoundOf returns how far the level lets a read lag behind its key, or nil if it has no such bound.
func BoundOf(e *cores.Explorer, read int32) *history.Lag {
	if promise, ok := e.Case.Level.PromiseOf(e.View, read); ok {
		return &promise.Bound
	}
	bound, _ := e.Case.Level.StalenessBound()
	return bound
}

// setLag records in s that the culprit had this lag, which exceeds bound, and puts both into the title. A bound in
// time counts from the return of boundWrite. A bound in versions is used up when boundWrite returns.
func setLag(s *story.Story, lag, bound history.Lag, boundWrite int32, unit wording.LagUnit) {
	late := phrase.Duration(int64(lag.Time))
	if late == phrase.Duration(int64(bound.Time)) { // rounding would hide the difference
		late = wording.ExactDuration(lag.Time)
	}
	s.Stale = &story.Stale{Versions: int(lag.Versions), Late: int64(lag.Time)}
	// If the recorded times show no lag, the title gives no time.
	lag.Time = cmp.Or(lag.Time, -1)
	b := &story.Bound{
		Text:  wording.LagText(bound, wording.ExactDuration(bound.Time), unit),
		After: boundWrite,
		Label: "more than " + unit.Count(bound.Versions) + " behind",
	}
	// An oracle with a bound in both log entries and time counts only the entries that are older than that time,
	// so there is no single moment at which the bound ran out.
	if unit == wording.InEntries && bound.Time >= 0 && bound.Versions >= 0 {
		b.Text = unit.Count(bound.Versions) + " older than " + wording.ExactDuration(bound.Time)
		b.After = -1
	}
	if bound.Time >= 0 && lag.Time > bound.Time {
		b.Wait = int64(bound.Time)
		b.Label = wording.ExactDuration(bound.Time)
	}
	s.Bound = b
	s.Detail = wording.LagText(lag, late, unit) + " behind; the bound is " + b.Text
	if unit == wording.InVersions && bound.Time >= 0 && bound.Versions >= 0 && lag.Exceeds(bound) {
		s.Detail = wording.LagText(lag, late, unit) + " behind, which breaks " + brokenBounds(lag, bound)
	}
	s.Detail = s.NodeWas() + s.Detail
}

// brokenBounds names those of a bound in time and a bound in versions that lag exceeds. It does not say that the other
// one holds, since another read may break it.
func brokenBounds(lag, bound history.Lag) string {
	switch {
	case lag.Versions <= bound.Versions:
		return "the bound of " + wording.ExactDuration(bound.Time)
	case lag.Time <= bound.Time:
		return "the bound of " + wording.InVersions.Count(bound.Versions)
	}
	return "both bounds, " + wording.BoundText(bound)
}

// mentionBound adds the level's bound to the story of a stale read that another pattern has measured (s.Stale), if
// that lag exceeds the bound. first is the missed write that returned first.
func mentionBound(s *story.Story, first int32) {
	bound := BoundOf(s.Explorer, s.Culprit)
	lag := history.Lag{Time: time.Duration(s.Stale.Late), Versions: int64(s.Stale.Versions)}
	if bound == nil || !lag.Exceeds(*bound) {
		return
	}
	// The measured lag ignores the clock error, so it proves nothing if that error is significant.
	if clock := s.Explorer.View.Clock(); bound.Time >= 0 && (clock.MaxSkew() > bound.Time.Nanoseconds()/10 || clock.ByNode()) {
		return
	}
	// A bound in versions is used up by a later write than first, so there is no boundWrite to give.
	if bound.Time < 0 {
		first = -1
	}
	setLag(s, lag, *bound, first, wording.InVersions)
}

// NoteHintContradiction rewords the story of a stale read that is within the level's bound, and fails only because
// its own hints say that it included the write that it missed. path leads from that write to the read. Otherwise
// the title would state a small lag, and readers would wonder why a large bound does not allow it.
func NoteHintContradiction(s *story.Story, path []story.Link) {
	_, exact := s.Explorer.Case.Level.StalenessBound()
	if !exact || s.Bound != nil || len(path) != 1 || path[0].Source != scope.Hinted {
		return
	}
	s.Detail = "older than its own hints say"
	s.Advice = append(s.Advice, OlderThanItsHints)
}

// OlderThanItsHints is the advice for a read whose value is older than its hints say, at a level that allows some lag.
const OlderThanItsHints = "No staleness bound allows this, because the value contradicts the read's own hints. " +
	"If the client fetches the hint and the value in separate requests, the replica may have advanced between the two."

// Finding returns the story of a stale read that the engine's strategy for MaxStaleness has reported as a
// finding, or nil. If the finding has a Lag, the proof lists the read first and the missed writes last. Otherwise
// the engine knows only that some read is too stale in every order of the writes.
func Finding(e *cores.Explorer) *story.Story {
	bound, exact := e.Case.Level.StalenessBound()
	f := e.Proof.Finding
	ops := e.Proof.Ops
	// With hints, bounded-staleness:k is tested against its bound too, and such a finding has a Lag.
	if bound == nil || f == nil || !exact && f.Lag == nil || f.Name != taxonomy.StaleRead {
		return nil
	}
	switch {
	case e.IsUnexamined: // the budget ran out, so the core stays as it is
	case e.Registers != nil && !e.ReliesOnHints:
		// Leaving out the writes that nobody saw only makes reads less stale, so this core is faithful.
		e.Core = cores.Core{Ops: e.WithSources(opset.Union(ops)), Seeds: opset.Union(ops)}
	default:
		e.Core = e.Closure(ops)
	}
	var s *story.Story
	if f.Lag == nil {
		if s = staleByEarlierRead(e.Fork(), bound); s != nil {
			return s
		}
		s = story.TellWords(e, taxonomy.StaleRead, algo.SortedFunc(ops, e.ByCall), wording.Sentence(f.Text))
		setStaleInEveryOrder(s, *bound)
		// The operations of such a proof need not be a violation by themselves, so the core is the whole pool.
		if e.Proof.Kind == spec.ProofPattern {
			e.Core = cores.Core{Ops: e.Pool, Seeds: e.Core.Seeds, IsWhole: true}
		}
	} else {
		// One old write breaks a bound in time. A bound of n versions takes n+1 writes.
		missed := opset.Last(ops, 1)
		if bound.Time < 0 || f.Lag.Time <= bound.Time {
			missed = opset.Last(ops, int(bound.Versions)+1)
		}
		s = tellMissed(e, ops[0], opset.Without(ops[1:], opset.Union(missed)), missed, *f.Lag, wording.InWrites)
		setLag(s, *f.Lag, *bound, missed[len(missed)-1], wording.InVersions)
		s.Bound.Whole = true
	}
	e.SupportOracles()
	return s
}

// setStaleInEveryOrder makes s the story of a stale read, without saying which read or by how much.
func setStaleInEveryOrder(s *story.Story, bound history.Lag) {
	s.Name = taxonomy.StaleRead
	s.Bound = &story.Bound{Text: wording.BoundText(bound), After: -1, Whole: true}
	s.Detail = "in every order of the writes, some read is beyond the bound of " + s.Bound.Text
}

// RetellAsBeyondBound takes a story with a vague name (Impossible or OrderCycle). If only the bound of
// MaxStaleness, or a bound in versions on hinted reads, makes its core a violation, it returns the story of a stale
// read. Otherwise it returns s.
func RetellAsBeyondBound(s *story.Story) *story.Story {
	e := s.Explorer
	bound, exact := e.Case.Level.StalenessBound()
	isWindow := bound != nil && bound.Time < 0 && e.Case.Level.PlacesReadsByHints(e.View, e.Case.Oracles)
	if !exact && !isWindow || s.Name != taxonomy.Impossible && s.Name != taxonomy.OrderCycle {
		return s
	}
	for _, x := range opset.Last(algo.Filter(e.Core.Seeds, func(x int32) bool { return e.View.Read[x] }), cores.MaxOps) {
		if stale := staleByOrder(e, x, bound); stale != nil {
			return stale
		}
	}
	// No single read stands out. Check the core again, with a bound so large that it allows any lag. That says nothing
	// if the core also passes within the bound, as when the violation needs the hints of other keys.
	if !cores.Allowed(e.CheckAt(anyLag, e.Core)) || cores.Allowed(e.Check(e.Core)) {
		return s
	}
	if hasGuarantees(e) && e.CheckAt(withoutGuarantees(e.Case.Level), e.Core).Kind != spec.Violation {
		return s
	}
	if s.Name == taxonomy.Impossible {
		s.Conclusion = "These results are possible, but only if a read is staler than the bound allows."
	}
	setStaleInEveryOrder(s, *bound)
	return s
}

// StaleCycle returns the story of a stale read if a cycle of hard order shows one, and otherwise nil. It does if real
// time leads to a read, and hints lead on from there. Under MaxStaleness it takes no hints, since only the bound puts
// a write before a read in real time.
func StaleCycle(e *cores.Explorer, cycle []story.Link) *story.Story {
	_, isOnlyBound := e.Case.Level.StalenessBound()
	i := slices.IndexFunc(cycle, func(l story.Link) bool {
		leadsOnByHints := func(next story.Link) bool { return next.From == l.To && next.Source == scope.Hinted }
		return l.Source == scope.RealTime && !e.IsOrderedAsWrite(l.To) &&
			(isOnlyBound || slices.ContainsFunc(cycle, leadsOnByHints))
	})
	if i < 0 {
		return nil
	}
	x := cycle[i].To
	bound := BoundOf(e, x)
	if s := staleByOrder(e, x, bound); s != nil {
		return s
	}
	if bound == nil {
		s := story.TellCycle(e, taxonomy.StaleRead, slices.Concat(cycle[i:], cycle[:i]))
		s.Culprit = x
		s.Detail = s.NodeWas() + "behind an earlier reply"
		isMissed := func(w int32) bool { return e.Precedes(x, w) && !e.Precedes(cycle[i].From, w) }
		if !slices.ContainsFunc(e.Updates[e.View.Key[x]], isMissed) {
			s.Conclusion += " No write of the read's own key is known to lie between them, so its value may have been current."
		}
		return s
	}
	// The cycle is rotated to start at the read, so that the link of real time closes it.
	s := story.TellCycle(e, taxonomy.StaleRead, slices.Concat(cycle[i+1:], cycle[:i+1]))
	s.Culprit = x
	setStaleInEveryOrder(s, *bound)
	s.Bound.After = cycle[i].From
	s.Bound.Wait = int64(bound.Time)
	s.Bound.Label = wording.ExactDuration(bound.Time)
	return s
}

// staleByOrder looks at the writes that returned before the read x was called, but that hard order puts after x.
// If they are more, or older, than the bound allows, it returns the story of that stale read. Otherwise it returns
// nil. Without a bound, x may miss no write that the level puts before it.
func staleByOrder(e *cores.Explorer, x int32, bound *history.Lag) *story.Story {
	return staleByMissing(e, x, bound, nil, func(w int32) bool { return e.Precedes(x, w) })
}

// staleByEarlierRead returns the story of a read in the core that is beyond the bound, or nil. It dates the read's value
// by an earlier read of it. That helps if the value's write was slow or timed out, so that its own times order nothing.
func staleByEarlierRead(e *cores.Explorer, bound *history.Lag) *story.Story {
	r := e.Registers
	if e.IsUnexamined || r == nil || e.Core.IsWhole {
		return nil
	}
	realTime := order.RealTime(e.View, order.Span{})[0]
	reads := e.Returns(completedReads(e, e.Core.Seeds))
	for _, x := range slices.Backward(opset.Last(reads, cores.MaxOps)) {
		key := e.View.Key[x]
		first := reads[slices.IndexFunc(reads, func(y int32) bool { return e.View.Key[y] == key && r.Found[y] == r.Found[x] })]
		// Both reads must have seen the same write.
		sources := e.Writers(x)
		if first == x || r.Found[x] < 0 || len(sources) != 1 || r.Found[x] == r.Held(r.Machine.Init(key)) {
			continue
		}
		s := staleByMissing(e, x, bound, []int32{sources[0], first}, func(w int32) bool { return realTime.Precedes(first, w) })
		if s == nil {
			continue
		}
		oldestMissed := s.Ops[2]
		later := story.RealTimeLink(e.Scope, first, oldestMissed)
		s.Links = append(s.Links, story.ValueLink(sources[0], first), later)
		s.Context = append(s.Context, fmt.Sprintf("%s, so %s had taken effect by then.", s.Clause(later), s.Ref(sources[0])))
		e.SupportOracles()
		return s
	}
	return nil
}

// staleByMissing is staleByOrder for any evidence that a write is newer than the value that x read. source is as for
// tellMissed.
func staleByMissing(
	e *cores.Explorer, x int32, bound *history.Lag, source []int32, isNewer func(write int32) bool,
) *story.Story {
	// The first relation of real time is the one that applies to all pairs of operations.
	realTime := order.RealTime(e.View, order.Span{})[0]
	missed := e.Returns(algo.Filter(e.Updates[e.View.Key[x]],
		func(w int32) bool { return !e.View.IsRewrite(w) && realTime.Precedes(w, x) && isNewer(w) }))
	missed = onStalestKey(e, x, missed)
	clock := e.View.Clock()
	if len(missed) == 0 || clock.ByNode() {
		return nil
	}
	lag := history.Lag{Versions: int64(len(missed))}
	// If real-time order comes from the file's lines, the times may disagree with it, and the gap may be negative.
	if !e.View.Untimed {
		lag.Time = time.Duration(max(0, clock.Gap(int(missed[0]), int(x))))
	}
	// Keep only the missed writes that it takes to break the bound.
	switch {
	case bound == nil && !e.Precedes(missed[0], x), bound != nil && !lag.Exceeds(*bound):
		return nil
	case bound == nil, bound.Time >= 0 && lag.Time > bound.Time:
		missed = missed[:1]
	default:
		missed = missed[:bound.Versions+1]
	}
	e.Core = e.Closure(opset.Union(missed, []int32{x}))
	s := tellMissed(e, x, source, missed, lag, wording.InWrites)
	if bound == nil {
		s.Stale = &story.Stale{Versions: int(lag.Versions), Late: int64(lag.Time)}
		s.Detail = s.NodeWas() + wording.InVersions.Count(lag.Versions) + " behind"
		return s
	}
	setLag(s, lag, *bound, missed[len(missed)-1], wording.InVersions)
	_, s.Bound.Whole = e.Case.Level.StalenessBound()
	return s
}

// onStalestKey takes the writes to its object that a read has missed, and keeps those of one key that it has read. Under a
// bound in versions, that is the key with the most. Otherwise it is the key with the oldest.
func onStalestKey(e *cores.Explorer, read int32, missed []int32) []int32 {
	v := e.View
	if !v.JoinsKeys() {
		return missed
	}
	if bound := BoundOf(e, read); bound != nil && bound.Versions >= 0 {
		return levels.MostOnOneKey(v, read, missed)
	}
	for _, oldest := range e.Returns(missed) {
		for _, key := range v.KeysOf(oldest) {
			if slices.Contains(v.KeysOf(read), key) {
				return algo.Filter(missed, func(write int32) bool { return slices.Contains(v.KeysOf(write), key) })
			}
		}
	}
	return nil
}

// ByHints returns the story of a finding by an oracle that bounds a replica's lag, or nil. e.Findings has the
// findings of all oracles, each under its oracle's Name. The Ops of such a finding are a write and the read that
// missed it. Only such a finding has a Measure, which returns the read's lag and the first write that the read
// missed.
func ByHints(e *cores.Explorer) *story.Story {
	i := slices.IndexFunc(e.Findings,
		func(f order.Finding) bool { return f.Measure != nil && slices.Equal(f.Ops, e.Proof.Ops) })
	if e.Proof.Kind != spec.ProofHints || i < 0 {
		return nil
	}
	f := e.Findings[i]
	o := e.Case.Oracles[slices.IndexFunc(e.Case.Oracles, func(o order.Oracle) bool { return o.Name == f.Name })]
	if o.Bound == nil {
		return nil
	}
	lag, first := f.Measure()
	missed := []int32{first}
	if o.Bound.Versions >= 0 && first != f.Ops[0] {
		missed = append(missed, f.Ops[0])
	}
	x := f.Ops[1]
	e.Core = e.Closure(opset.Union(missed, []int32{x}))
	s := tellMissed(e, x, nil, missed, lag, wording.InEntries)
	if s.Context == nil {
		s.Context = []string{wording.Sentence(f.Words)}
	}
	setLag(s, lag, *o.Bound, missed[len(missed)-1], wording.InEntries)
	s.Bound.Whole = true
	e.SupportOracles()
	return s
}

// tellMissed returns the story of the read x, which had this lag. source holds the write that x read from, and
// perhaps an earlier read of it; if it is empty, tellMissed looks for that write. missed has some of the writes that x
// missed, in the order of their returns, and ends with the write at which the bound was broken.
func tellMissed(e *cores.Explorer, x int32, source, missed []int32, lag history.Lag, unit wording.LagUnit) *story.Story {
	boundWrite := missed[len(missed)-1]
	why := e.Reason(x, boundWrite)
	// hinted says that hints, and not the value read, show that x missed the write.
	hinted := why != nil && why.Hint
	if len(source) == 0 && e.Registers != nil && e.Registers.Found[x] >= 0 {
		source = opset.Last(e.Returns(algo.Filter(e.Writers(x), func(w int32) bool {
			return (hinted || opset.Has(e.Core.Ops, w)) && e.Precedes(w, boundWrite) && !e.Precedes(x, w) &&
				!slices.Contains(missed, w)
		})), 1)
	}
	if hinted && (len(e.Core.Ops) > cores.MaxOps ||
		len(source) > 0 && e.Registers != nil && algo.All(slices.Concat(source, missed), e.Blind)) {
		e.Core.Ops = opset.Union(e.Core.Seeds, source) // the violation does not depend on any value
	}
	e.Core.Ops = opset.Union(e.Core.Ops, source)
	s := story.New(e, taxonomy.StaleRead, x, slices.Concat(source, opset.Last(missed, cores.MaxOps-2), []int32{x})...)
	for _, w := range source {
		if e.Precedes(w, s.Ops[1]) {
			s.Links = append(s.Links, story.HardLink(e.Scope, w, s.Ops[1]))
		}
		if e.Precedes(w, boundWrite) && !hinted {
			s.SayHidden([]story.Link{story.HardLink(e.Scope, w, boundWrite)})
		}
	}
	late := story.RealTimeLink(e.Scope, boundWrite, x)
	s.Links = append(s.Links, late, story.Closing(x, boundWrite, "but "+wording.FromName+" did not see "+wording.ToName))
	if hinted {
		s.SayHidden([]story.Link{story.HardLink(e.Scope, x, boundWrite)})
	}
	s.Conclusion = s.Clause(late) + ", yet the read did not see it."
	if len(missed) > 1 {
		s.Conclusion = fmt.Sprintf("%s missed %s that had been acknowledged before the read was called.",
			s.Ref(x), unit.Count(lag.Versions))
	} else {
		SayUndrawn(s, int(lag.Versions)-1, unit)
	}
	// off is the part of the recorded gap that the lag does not count, because of clock error.
	off := e.View.Invoke[x] - e.View.Return[missed[0]] - int64(lag.Time)
	visible := phrase.Duration(int64(lag.Time)) != phrase.Duration(int64(lag.Time)+off) // in the rounded figures
	if lag.Time > 0 && off > 0 && visible && e.View.Clock().MaxSkew() > 0 {
		s.Conclusion += " The lag counts as " + phrase.Duration(int64(lag.Time)) + ", since the clocks may be off by " +
			phrase.Duration(off) + "."
	}
	return s
}
