package levels

// This file defines the level max-staleness, which bounds how far a read may lag behind the writes of its key.
//
// For each key there must be one order of the operations in which every output matches the model. In it, whatever
// returned before a write was invoked comes before that write, and each process's writes keep their order. A read
// may stand earlier than real time would have it, and then misses the later writes. No read may miss more
// acknowledged writes than the bound allows, or one that was acknowledged longer ago than the bound. For example,
// if write(1) and then write(2) have returned, a read that starts 30 ms later and returns 1 is allowed by the
// bound "1,50ms", but not by "0" or "20ms".
//
// A bound is a history.Lag, in which a negative field means no limit. Package lag decides most keys directly, and
// the general search decides the rest.

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

const maxStalenessName = "max-staleness"

// MaxStaleness implements consistency.MaxStaleness.
func MaxStaleness(bound string) (Level, error) {
	b := history.Lag{Time: -1, Versions: -1}
	for word := range strings.SplitSeq(strings.ReplaceAll(bound, " ", ""), ",") {
		n, notCount := strconv.ParseInt(word, 10, 32)
		t, notTime := time.ParseDuration(word)
		switch {
		case notCount != nil && notTime != nil, n < 0, t < 0:
			return Level{}, fmt.Errorf("invalid bound %q; expected a duration (200ms), a number of writes (3), or "+
				"both (3,200ms)", word)
		case notCount == nil && b.Versions < 0:
			b.Versions = n
		case notCount != nil && b.Time < 0:
			b.Time = t
		default:
			return Level{}, fmt.Errorf("invalid bound %q; give at most one duration and one number of writes", bound)
		}
	}
	return WithinLag(b), nil
}

// WithinLag returns the level for the bound b.
func WithinLag(b history.Lag) Level {
	// timed makes the check refuse a history whose recorded times contradict the order of its lines.
	l := Level{Local: true, timed: b.Time >= 0, Bound: &b, IsMaxStaleness: true,
		Doc: "No read is more than N writes or a given time behind its key. A read must not miss more than " +
			"N acknowledged writes to its key, or any write that was acknowledged more than DURATION before the " +
			"read started. Each key has one order of writes, which follows real time and each client's order. " +
			"Reads need not be monotonic. The flag --max-staleness BOUND selects this level. It differs from the " +
			"level bounded-staleness, as docs/reference/levels.md explains.",
		Source: "docs/guides/checking-staleness.md", WhyLocal: "it is a promise about each key"}
	var bounds []string
	// A bound on versions changes what is legal: a read is illegal if it misses too many writes. KRealTimeReads is
	// the name of that rule. A bound on time is just more hard order.
	if b.Versions >= 0 {
		l.Validity = staleBy{writes: int(b.Versions)}.validity("KRealTimeReads")
		l.countsVersions = true
		bounds = []string{strconv.FormatInt(b.Versions, 10)}
	}
	if b.Time >= 0 {
		bounds = append(bounds, strings.Replace(b.Time.String(), "µ", "u", 1))
	}
	l.Name = maxStalenessName + ":" + strings.Join(bounds, ",")
	l.Order = orderTowardsWrites
	if b.Time >= 0 {
		overdue := orderOverdueWrites(b.Time)
		l.Order = func(v *history.View, r *order.Rules) error { return cmp.Or(orderTowardsWrites(v, r), overdue(v, r)) }
		l = l.withConflicts(orderTowardsWrites, overdue)
	}
	return l
}

// orderTowardsWrites is the order of max-staleness, apart from its bounds.
func orderTowardsWrites(v *history.View, r *order.Rules) error {
	first := len(r.Hard)
	// orderTimeline puts each write after the operations of its key that returned before its call.
	if err := orderTimeline(v, r); err != nil {
		return err
	}
	if writesOverlap(v, r.Hard[first].Relation.(*order.Clock)) {
		const perKey = true
		addHardOrder(r, order.Session(v, writes(v), perKey))
	}
	return nil
}

// orderOverdueWrites returns the order for a bound in time.
func orderOverdueWrites(bound time.Duration) orderFunc {
	return func(v *history.View, r *order.Rules) error {
		early := bound
		// In this history, a return precedes a call at the same instant. But a lag of exactly the bound is
		// allowed.
		if v.Ties == history.TiesPrecede && v.Order == history.ByTime && early < math.MaxInt64 {
			early++
		}
		// A write precedes the reads of its key that were called more than the bound after it returned. A Span
		// limits real time to pairs From some operations To others, Within one group, and moves calls Early.
		span := order.Span{From: v.MakesVersion, To: reads(v), Early: readsEarlier(v, early), Within: v.Key, PerKey: true}
		return addRealTime(v, r, span)
	}
}

// writesOverlap reports whether real time leaves two writes of one process unordered, as it may at a tie or within
// the clock error. Otherwise session order adds nothing, and leaving it out keeps hard order simple.
func writesOverlap(v *history.View, realTime *order.Clock) bool {
	lastWriteEnd := slices.Repeat([]int64{order.InNever}, len(v.ProcessName)) // by process
	// This is the session order of all operations (nil: no filter), across keys (false).
	for _, x := range SortedBySession(v, order.Session(v, nil, false).Relation.(*order.Clock)) {
		if v.Read[x] {
			continue
		}
		if lastWriteEnd[v.Process[x]] >= realTime.In[x] {
			return true
		}
		if !v.Info[x] {
			lastWriteEnd[v.Process[x]] = realTime.Out[x]
		}
	}
	return false
}

// lagBound returns the bound of a level such as bounded-staleness, whose parameters are k, a number of versions (0
// if not given), and t, a time (if hasT). A read of one of the last k versions misses at most k-1 writes. If both
// are given, each relaxes the other, so neither is a bound and the result is nil.
func (p params) lagBound() *history.Lag {
	switch {
	case !p.hasT:
		return &history.Lag{Time: -1, Versions: int64(p.k - 1)}
	case p.k == 0:
		return &history.Lag{Time: p.t, Versions: -1}
	}
	return nil
}

// CheckMissedWrites returns nil if a linearization of one key keeps the bound on versions. It counts the missed
// writes in a pass of its own, which is much quicker than stepping the model under the level's Validity.
func (l Level) CheckMissedWrites(r *order.Rules, linearization []int32) error {
	maxMissed := l.Bound.Versions
	if maxMissed < 0 {
		return nil
	}
	// The counter is told of each operation that is placed. missed gives the writes that returned before the call
	// of a read, and are not placed yet.
	count := staleBy{}.newMissCounter(r.View)
	for _, x := range linearization {
		if r.View.Read[x] && int64(count.missed(x)) > maxMissed {
			return errors.New("a read misses too many writes")
		}
		count.Placed(x)
	}
	return nil
}
