package staleness

// This file tells the story of a late replica.

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// lateRead is a read that is later than the level allows, in an order that explains all results.
type lateRead struct {
	e *cores.Explorer
	sighting
	leastLag func() (history.Lag, bool) // calls the function of that name once
	// isCertain says that the lag is the least in any order. Otherwise it is that in the order found.
	isCertain bool
	// overtaken is an operation that the level puts before the read, but the order after it. It is -1 if the lag is
	// reason enough.
	overtaken int32
	// mayBeLost says that no other result was found to need the first write that the read missed.
	mayBeLost      bool
	boundThatHolds time.Duration
}

// mayBeFresh reports whether the read misses no write in some order of the writes.
func (l *lateRead) mayBeFresh() bool {
	least, _ := l.leastLag()
	return least.Versions == 0
}

func (l *lateRead) tell() *story.Story {
	e := l.e
	lagInOrder := l.lag
	if least, ok := l.leastLag(); ok && least.Versions > 0 && l.isForbidden(least) == l.isForbidden(l.lag) {
		l.lag = least
		l.isCertain = true
	}
	first := l.missed[0]
	drawn := opset.Union([]int32{first, l.read, l.boundWrite()})
	if l.overtaken >= 0 {
		drawn = opset.Union(drawn, []int32{l.overtaken})
	}
	l.chooseCore(drawn)
	if len(e.Core.Ops) <= cores.MaxOps/2 {
		drawn = e.Core.Ops
	}
	s := story.New(e, taxonomy.StaleRead, l.read, algo.SortedFunc(drawn, e.ByCall)...)
	s.IsOnlyLag = true
	s.AnyStart = true
	l.setTitle(s)

	acknowledged := story.RealTimeLink(e.Scope, first, l.read)
	s.Links = []story.Link{acknowledged}
	s.Close(l.read, first, "fits the state before")
	s.Conclusion = s.Clause(acknowledged) + ", yet the result fits a state from before that write."
	sayOutdatedKey(s, l.key)
	if l.overtaken >= 0 {
		link := story.HardLink(e.Scope, l.overtaken, l.read)
		s.Links = append(s.Links, link)
		s.Context = append(s.Context, s.Clause(link)+", so the level requires a state at least that new.")
	}
	if l.isCertain {
		drawnWrites := algo.Count(l.missed, func(w int32) bool { return opset.Has(drawn, w) })
		SayUndrawn(s, int(l.lag.Versions)-drawnWrites, wording.InWrites)
	} else {
		s.Conclusion += " The lag is an estimate, from one order that explains all results."
	}
	lagOfTitle := phrase.Duration(int64(l.lag.Time))
	if lagOfTitle != phrase.Duration(int64(lagInOrder.Time)) {
		s.Conclusion += " The drawing follows one order of the writes. In any order, the lag is at least " +
			lagOfTitle + "."
	}
	l.sayEvidence(s)
	story.AddSupport(s)
	return s
}

// sayOutdatedKey names the key that a story is about, if the model has keys on demand. Otherwise the title has it.
func sayOutdatedKey(s *story.Story, key string) {
	if s.Explorer.Subject.OnDemand {
		s.About = key
		s.Conclusion += fmt.Sprintf(" The key that is out of date is %q.", wording.Clip(key, wording.MaxQuoted))
	}
}

// boundWrite returns the missed write at which the level's bound was broken, or else the one that returned first.
func (l *lateRead) boundWrite() int32 {
	byReturn := l.e.Returns(l.missed)
	bound := BoundOf(l.e, l.read)
	if bound != nil && l.lag.Exceeds(*bound) && (bound.Time < 0 || l.lag.Time <= bound.Time) {
		return byReturn[bound.Versions]
	}
	return byReturn[0]
}

// chooseCore makes the core a violation that has the drawn operations.
func (l *lateRead) chooseCore(drawn []int32) {
	e := l.e
	short := e.Cut(e.Closure(drawn))
	// With keys on demand the lag is never certain, so only a check can lead to less than the whole history.
	isWorthChecking := len(short.Ops) <= cores.LargeCore || e.Subject.OnDemand
	switch {
	case isWorthChecking && e.CheckAt(e.Case.Level, short).Kind == spec.Violation:
		e.Core = short
	case l.isCertain && l.isForbidden(l.lag):
		e.Core = cores.Core{Ops: withWrites(e, drawn...), Seeds: drawn}
	default:
		e.Core = cores.Core{Ops: e.Pool, Seeds: drawn, IsWhole: true}
	}
	e.SupportOracles()
}

// setTitle names the node, the lag, and the bound if the lag exceeds one.
func (l *lateRead) setTitle(s *story.Story) {
	e := l.e
	shown := l.lag
	shown.Time = cmp.Or(shown.Time, -1)
	lagText := wording.LagText(shown, phrase.Duration(int64(l.lag.Time)), wording.InVersions)
	s.Stale = &story.Stale{Versions: int(l.lag.Versions), Late: int64(l.lag.Time)}
	s.Detail = s.NodeWas() + lagText + " behind"
	if bound := BoundOf(e, l.read); bound != nil && l.lag.Exceeds(*bound) {
		setLag(s, l.lag, *bound, l.boundWrite(), wording.InVersions)
		_, s.Bound.Whole = e.Case.Level.StalenessBound()
	}
	if !l.isCertain {
		s.Stale = nil // it holds only lower bounds
		s.Detail = s.NodeWas() + "about " + strings.TrimPrefix(s.Detail, s.NodeWas())
	}
}

// sayEvidence says why this is a stale read, and whether a loss would look the same.
func (l *lateRead) sayEvidence(s *story.Story) {
	explained := "All results of this key are explained if reads may be late"
	if l.e.Subject.OnDemand {
		explained = "All results are explained if reads may be late"
	}
	if !l.e.View.Untimed && l.boundThatHolds > 0 {
		explained += ": they fit --max-staleness " + strings.Replace(roundUp(l.boundThatHolds).String(), "µ", "u", 1)
		if len(l.e.Case.Oracles) == 0 && len(l.e.View.Hints) > 0 { // that flag would infer an oracle
			explained += " --oracle none"
		}
	}
	s.Advice = append(s.Advice, explained+".")
	if l.mayBeLost {
		s.Detail += "; the write may be gone for good"
		s.Advice = append(s.Advice, fmt.Sprintf("Pinyon found no later result that depends on %s, "+
			"so it cannot tell whether that write was late or lost.", s.Ref(l.missed[0])))
	}
}

// roundUp rounds d up to two significant digits.
func roundUp(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 100 {
		unit *= 10
	}
	return (d + unit - 1) / unit * unit
}
