package staleness

// This file recognizes a late replica with any model, by checking the whole key again with reads that may be late.
//
// A pass alone proves little. Where states repeat, each result after a lost write fits some old state by chance. But a
// replica applies the writes in order, so its reads move forward through the states, and chance matches do not. That
// rule also makes the check cheap, because only a few reads of each node can come next.

import (
	"math"
	"slices"
	"sync"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// LateReplica fits a key whose results are all explained if each node applies the writes in order, but late. Some
// evidence must speak against a lost write: another result, or that only nodes without writes are late.
func LateReplica(e *cores.Explorer) *story.Story {
	suspect := suspectedRead(e)
	if suspect < 0 {
		return nil
	}
	s, _ := tellLateRead(e, replicaLevel(anyLag, -1), suspect)
	return s
}

// WithLaterReads revises a story that has found no cause, or a stale read, in the light of later reads. A core ends at
// the first wrong result, and so cannot show whether the node caught up.
func WithLaterReads(s *story.Story) *story.Story {
	e := s.Explorer.Fork()
	isStale := s.Name == taxonomy.StaleRead && !s.IsOnlyLag && e.Registers == nil && !e.Subject.OnDemand
	isUnnamed := s.Name == taxonomy.Impossible && s.Detail == ""
	if !isStale && !isUnnamed {
		return nil
	}
	suspect := suspectedRead(e)
	// A cause that explains only some results is no rival to a read replica that explains all.
	isRival := func(c story.Cause) bool {
		return c.Kind != "wrong-result" && (c.ExplainsAll || !atReadReplica(e)(suspect))
	}
	if suspect < 0 || slices.ContainsFunc(s.Causes, isRival) {
		return nil
	}
	if e.Subject.OnDemand {
		return withGreaterBound(e, suspect)
	}
	// At anyLag, a check of all reads would be costly.
	later := e.Returns(completedReads(e, e.Pool))
	later = later[slices.Index(later, suspect):]
	sample := opset.Union(later[:min(len(later), cores.MaxOps)], opset.Last(later, cores.MaxOps))
	o, kind := findOrder(e.ForDetail(sampleWork), anyLag, withWrites(e, sample...))
	switch {
	case kind == spec.Violation && isStale:
		s.Detail = phrase.JoinNonEmpty("; ", s.Detail, "but lag alone does not explain the history")
		s.Advice = append(s.Advice, "No lag, however great, explains all results of this key. "+
			"A write may have been lost, or applied out of order.")
		return s
	case o != nil && s.Stale == nil:
		_, lagOfSample := o.stalest()
		return goesBack(e, suspect, lagOfSample)
	}
	return nil
}

// goesBack asks for less than LateReplica: the node of the suspect may also go back to older states, as after a
// restore, or if its name stands for several replicas. That check is cheap only under a bound near the true lag.
func goesBack(e *cores.Explorer, suspect int32, likelyLag time.Duration) *story.Story {
	for _, margin := range []int64{2, 8} {
		bounded := anyLag
		if !e.View.Untimed && len(e.Pool) > cores.LargeCore {
			bounded = withinTime(margin * int64(likelyLag))
		}
		if s, kind := tellLateRead(e, replicaLevel(bounded, e.View.Node[suspect]), suspect); kind != spec.Violation {
			return s
		}
	}
	return nil
}

// withGreaterBound takes the place of goesBack for a model with keys on demand, under a bound in time. The story of the
// keys follows one order of the calls, which need not have the old state that a read of several keys saw. The reads
// need not move forward here, since that would join all keys. Instead, a bound near the stated one keeps chance matches
// rare.
func withGreaterBound(e *cores.Explorer, suspect int32) *story.Story {
	bound := BoundOf(e, suspect)
	if bound == nil || bound.Time <= 0 || bound.Time > math.MaxInt64/8 {
		return nil
	}
	// Without any bound, each read would be open from the start, and the check would be far too costly.
	for _, greater := range []time.Duration{roundUp(bound.Time + bound.Time/2), roundUp(4 * bound.Time)} {
		level := withinTime(int64(greater))
		o, kind := findOrder(e, level, e.Pool)
		if kind == spec.Violation {
			continue
		}
		if o == nil {
			return nil
		}
		late := ifTooLate(o, suspect)
		if late == nil || !late.weighEvidence(o, level) {
			return nil
		}
		late.boundThatHolds = greater
		return late.tell()
	}
	return nil
}

// suspectedRead returns the last read that the engine has named, or -1 if there is no reason to try late reads.
func suspectedRead(e *cores.Explorer) int32 {
	if !canMeasure(e) || len(e.Findings) > 0 {
		return -1
	}
	reads := completedReads(e, algo.Filter(e.Suspects(), func(x int32) bool { return opset.Has(e.Pool, x) }))
	if len(reads) == 0 && e.Stuck >= 0 {
		reads = awaitedReads(e)
	}
	if len(reads) == 0 {
		return -1
	}
	read := slices.MaxFunc(reads, e.ByReturn)
	allShare := func(column []int32) bool {
		return algo.All(e.Pool, func(x int32) bool { return column[x] == column[read] })
	}
	// If nothing hints at replicas, a stale result is just one of the hypotheses of package causes.
	mayHaveReplicas := !allShare(e.View.Node) || len(e.Hints.Hard) > 0 || !e.Case.ForbidsStaleReads()
	if !allShare(e.View.Key) || !mayHaveReplicas {
		return -1
	}
	return read
}

// awaitedReads lists the reads that precede the operation at which the engine got stuck, and that it could not place.
func awaitedReads(e *cores.Explorer) []int32 {
	placed := opset.Union(e.Part.Explain.Prefix)
	return algo.Filter(completedReads(e, e.Pool), func(x int32) bool {
		return e.Precedes(x, e.Stuck) && !opset.Has(placed, int32(e.Case.PositionOf(e.HistoryIndexOf(x))))
	})
}

// replicaLevel returns a level for one key. It has the order of base, and the reads of each node must move forward.
// freeNode is exempt, or -1. A client whose node is not recorded is assumed to stay with one.
func replicaLevel(base consistency.Level, freeNode int32) consistency.Level {
	return consistency.Level{Name: "late replicas", Local: true, Order: func(v *history.View, r *order.Rules) error {
		if err := base.Order(v, r); err != nil {
			return err
		}
		replica := slices.Clone(v.Node)
		firstCall := int64(history.Never)
		for x, node := range v.Node {
			if v.NodeName[node] == "" {
				replica[x] = int32(len(v.NodeName)) + v.Process[x]
			}
			if v.Read[x] {
				firstCall = min(firstCall, v.Call[x])
			}
		}
		movesForward := func(x int32) bool { return v.Read[x] && v.Node[x] != freeNode }
		// The first read follows no other. If one clock had all reads, the engine would not expect late ones.
		follows := func(x int32) bool { return movesForward(x) && v.Call[x] > firstCall }
		forward := order.Span{From: movesForward, To: follows, Within: replica, PerKey: true}
		r.Hard = append(r.Hard, order.RealTime(v, forward)...)
		return nil
	}}
}

// tellLateRead checks the pool at a level. It returns the story of a late read, or nil, and the kind of the verdict.
func tellLateRead(e *cores.Explorer, level consistency.Level, suspect int32) (*story.Story, spec.Kind) {
	o, kind := findOrder(e, level, e.Pool)
	if o == nil {
		return nil, kind
	}
	stalest, bound := o.stalest()
	// Under a bound, a read of a healthy node may look late only because of the order found.
	late := ifTooLate(o, suspect)
	if stalest >= 0 && (late == nil || e.Case.ForbidsStaleReads() || e.View.Node[stalest] == e.View.Node[suspect]) {
		// The stalest read may be late only because of how o has ordered two concurrent writes.
		if other := ifTooLate(o, stalest); other != nil && (late == nil || !other.mayBeFresh()) {
			late = other
		}
	}
	if late == nil || !late.weighEvidence(o, level) {
		return nil, kind
	}
	late.boundThatHolds = bound
	return late.tell(), kind
}

// weighEvidence sets mayBeLost, and reports whether a lag is likelier than a lost write. o is the order of
// the pool at the level.
func (l *lateRead) weighEvidence(o *lateOrder, level consistency.Level) bool {
	l.mayBeLost = !isNeeded(o, level, l.missed[0], l.read)
	return !l.mayBeLost || l.isOnlyAtFollower(level)
}

// isOnlyAtFollower reports whether the read went to a node that has got no write since the one that it missed, and the
// node that got that write is never late. A write that its own node lacks too is lost.
func (l *lateRead) isOnlyAtFollower(level consistency.Level) bool {
	e := l.e
	write := l.missed[0]
	follower := e.View.NodeName[e.View.Node[l.read]]
	all := e.Case.Subject.View
	since := all.Call[e.Case.PositionOf(e.HistoryIndexOf(write))]
	isLaterWriteThere := func(x int32) bool {
		return !all.Read[x] && all.Call[x] >= since && all.NodeName[all.Node[x]] == follower
	}
	if follower == "" || slices.ContainsFunc(all.Positions(), isLaterWriteThere) {
		return false
	}
	primary := e.View.Node[write]
	if !slices.ContainsFunc(completedReads(e, e.Pool), func(x int32) bool { return e.View.Node[x] == primary }) {
		return true
	}
	withFreshPrimary := level
	withFreshPrimary.Order = func(v *history.View, r *order.Rules) error {
		isWrite := func(x int32) bool { return !v.Read[x] && v.Node[x] == primary }
		isRead := func(x int32) bool { return v.Read[x] && v.Node[x] == primary }
		err := level.Order(v, r)
		r.Hard = append(r.Hard, order.RealTime(v, order.Span{From: isWrite, To: isRead, PerKey: true})...)
		return err
	}
	return e.CheckAt(withFreshPrimary, cores.Core{Ops: e.Pool}).Kind == spec.Consistent
}

// ifTooLate returns nil unless the read misses a write in o, and the level of the case forbids its place there.
func ifTooLate(o *lateOrder, read int32) *lateRead {
	e := o.e
	late := &lateRead{e: e, sighting: o.sightingOf(read), overtaken: -1}
	late.leastLag = sync.OnceValues(func() (history.Lag, bool) { return leastLag(e, late.sighting, workForLag(e)) })
	// The lag would count a cache's miss as a version, so a read that passes over one is left to other patterns.
	if len(late.missed) == 0 || !algo.All(late.missed, e.IsWrite) {
		return nil
	}
	if late.isForbidden(late.lag) {
		return late
	}
	for _, x := range slices.Backward(late.unseen) {
		if e.Precedes(x, read) {
			return late.ifMustSee(x)
		}
	}
	return nil
}

// ifMustSee is given an operation that the level orders before the read, although the read saw an older state. It
// returns l if the level forbids that, and otherwise nil.
func (l *lateRead) ifMustSee(earlier int32) *lateRead {
	e := l.e
	validity := e.Case.Level.Validity
	reads := []int32{l.read}
	if validity.Over == nil || validity.EagerReads && !validity.OldStates { // a read stands at the state that it saw
		l.overtaken = earlier
		reads = opset.Union(reads, []int32{earlier})
	}
	// A validity may allow an old result, or any result, whatever precedes the read. Only a check can tell.
	if validity.Over != nil && e.CheckAt(e.Case.Level, cores.Core{Ops: withWrites(e, reads...)}).Kind != spec.Violation {
		return nil
	}
	return l
}

// isForbidden reports whether the read would violate the level with this lag, whatever its client has seen.
func (l *lateRead) isForbidden(lag history.Lag) bool {
	e := l.e
	bound := BoundOf(e, l.read)
	return lag.Versions > 0 && (e.Case.ForbidsStaleReads() || bound != nil && lag.Exceeds(*bound))
}

// isNeeded reports whether the pool, which has the order o at a level, violates it without a write that a read missed.
func isNeeded(o *lateOrder, level consistency.Level, write, read int32) bool {
	e := o.e
	atReplica := atReadReplica(e)
	// A node that takes writes may lose one that was seen, as in a failover. So an earlier read counts only if both reads
	// were at replicas.
	isNoEvidence := func(x int32) bool { return !o.isBefore(read, x) && !(atReplica(x) && atReplica(read)) }
	earlierReads := algo.Filter(completedReads(e, o.ops[o.place[write]:]), isNoEvidence)
	failsWithout := func(others ...[]int32) bool {
		omitted := opset.Union([]int32{write}, slices.Concat(others...))
		return e.CheckAt(level, cores.Core{Ops: opset.Without(e.Pool, omitted)}).Kind == spec.Violation
	}
	if failsWithout(earlierReads) {
		return true
	}
	// A pending write may have stood in for the omitted one. If reads had seen that one, this is too much of a
	// coincidence: it would have been lost, and then replaced by a write of which no result knows.
	unused := o.unusedPending()
	return len(unused) > 0 && len(earlierReads) > 0 && failsWithout() && failsWithout(earlierReads, unused)
}

// atReadReplica returns a test of whether an operation went to a named node that got reads, but no write of any key.
func atReadReplica(e *cores.Explorer) func(x int32) bool {
	v := e.Case.Subject.View
	gotRead := make([]bool, len(v.NodeName))
	gotWrite := make([]bool, len(v.NodeName))
	for x, node := range v.Node {
		gotRead[node] = gotRead[node] || v.Read[x]
		gotWrite[node] = gotWrite[node] || !v.Read[x]
	}
	replicas := map[string]bool{}
	for node, name := range v.NodeName {
		if name != "" && gotRead[node] && !gotWrite[node] {
			replicas[name] = true
		}
	}
	return func(x int32) bool { return replicas[e.View.NodeName[e.View.Node[x]]] }
}
