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
// A bound is a history.Lag, in which a negative field means no limit. With the session guarantees that may be joined
// to it, it is a spec.ReadPromise, whose order is in promises.go.

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

const maxStalenessName = "max-staleness"

// MaxStaleness implements consistency.MaxStaleness.
func MaxStaleness(text string) (Level, error) {
	promise, err := parsePromise(text)
	if err != nil {
		return Level{}, err
	}
	return Promising(promise), nil
}

// parsePromise reads what follows "max-staleness:", such as "3,200ms+monotonic-reads".
func parsePromise(text string) (p spec.ReadPromise, err error) {
	p.Bound = history.Lag{Time: -1, Versions: -1}
	for word := range strings.SplitSeq(strings.ReplaceAll(text, " ", ""), ",") {
		word, joined, hasGuarantees := strings.Cut(strings.TrimPrefix(word, "+"), "+") // a number may have a sign
		n, notCount := strconv.ParseInt(word, 10, 32)
		t, notTime := time.ParseDuration(word)
		switch {
		case notCount != nil && notTime != nil, n < 0, t < 0:
			return p, fmt.Errorf("invalid bound %q; expected a duration (200ms), a number of writes (3), or "+
				"both (3,200ms)", word)
		case notCount == nil && p.Bound.Versions < 0:
			p.Bound.Versions = n
		case notCount != nil && p.Bound.Time < 0:
			p.Bound.Time = t
		default:
			return p, fmt.Errorf("invalid bound %q; give at most one duration and one number of writes", text)
		}
		if !hasGuarantees {
			continue
		}
		set := guaranteesOf(joined)
		if set == 0 || set&^(monotonicReads|readYourWrites) != 0 {
			return p, fmt.Errorf("a bound can be joined only with monotonic-reads and read-your-writes, not with %q; "+
				"the writes to each key are linearizable in any case", joined)
		}
		p.MonotonicReads = p.MonotonicReads || set&monotonicReads != 0
		p.ReadYourWrites = p.ReadYourWrites || set&readYourWrites != 0
	}
	return p, nil
}

// promiseName returns the name of the level that gives each read the promise p.
func promiseName(p spec.ReadPromise) string {
	var bounds []string
	if p.Bound.Versions >= 0 {
		bounds = []string{strconv.FormatInt(p.Bound.Versions, 10)}
	}
	if p.Bound.Time >= 0 {
		bounds = append(bounds, strings.Replace(p.Bound.Time.String(), "µ", "u", 1))
	}
	name := maxStalenessName + ":" + strings.Join(bounds, ",")
	if p.MonotonicReads {
		name += "+" + MonotonicReads
	}
	if p.ReadYourWrites {
		name += "+" + ReadYourWrites
	}
	return name
}

// WithinLag returns the level for the bound b.
func WithinLag(b history.Lag) Level { return Promising(spec.ReadPromise{Bound: b}) }

// Promising returns the level that gives each read the promise p.
func Promising(p spec.ReadPromise) Level {
	l := Level{Name: promiseName(p), Local: true, Bound: &p.Bound, IsMaxStaleness: true,
		Doc: "No read is more than N writes or a given time behind its key. A read must not miss more than " +
			"N acknowledged writes to its key, or any write that was acknowledged more than DURATION before the " +
			"read started. Each key has one order of writes, which follows real time and each client's order. " +
			"With +monotonic-reads after the bound, a read also comes after its client's earlier reads of that key. " +
			"With +read-your-writes, it comes after its client's earlier writes to that key. " +
			"The flag --max-staleness BOUND selects this level. It differs from the " +
			"level bounded-staleness, as docs/reference/levels.md explains.",
		Source: "docs/guides/checking-staleness.md", WhyLocal: "it is a promise about each key"}
	l.Order = orderTowardsWrites
	l = l.withPromises(promises{common: &p})
	if p.Bound.Versions >= 0 {
		l = l.countingMisses()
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
