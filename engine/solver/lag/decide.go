package lag

// This file has the two questions about all reads of a key together: Least asks for the least bound
// that holds, and Decide asks whether a given bound holds. Both find the sources of the reads
// (sources.go), order the writes (arrange.go), and improve that order (guess.go). The file also
// builds the proofs of a violation. One of kind spec.ProofCore lists operations that are a violation
// by themselves, whereas spec.ProofPattern does not promise that. Words and Finding give the user a
// sentence and the name of the anomaly.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// Least returns a lag in time and one in versions below which no bound holds. It also returns up to
// two orders, one that aims at the least time and one at the fewest versions. If each read has one
// candidate, or hints name its source, the orders reach those lags.
func (k *Key) Least(b budget.Budget) (low history.Lag, orders []Order) {
	return k.least(b, k.findSources(b, k.source))
}

// least is Least for the given sources. s is nil if no order can exist.
func (k *Key) least(b budget.Budget, s *sources) (low history.Lag, orders []Order) {
	// The lags of single reads are a lower bound.
	low = k.greatestLag()
	for _, limit := range []history.Lag{{Time: low.Time, Versions: -1}, {Time: -1, Versions: low.Versions}} {
		// The second order is not needed if the first already has the fewest versions.
		if s == nil || len(orders) > 0 && !orders[0].Lag.Exceeds(limit) {
			break
		}
		a, complete := s.arrange(b, limit, true)
		if !complete {
			break
		}
		// Without guesses, the limit was raised no more than every order requires.
		if s.certain {
			low = maxLag(low, a.limit)
		}
		if o := a.improve(b, true); o.Witness != nil {
			orders = append(orders, o)
		}
	}
	return low, orders
}

// Decide returns a violation of the bound, or a pass with an order within the bound, which the
// caller must still check. If it finds neither, the verdict is unknown.
func (k *Key) Decide(b budget.Budget, bound history.Lag) spec.Part {
	if p := k.proveByOneRead(bound); p != nil {
		return spec.Part{Kind: spec.Violation, Proof: p}
	}
	s := k.findSources(b, k.source)
	if s == nil {
		return spec.Part{Kind: spec.Unknown}
	}
	a, complete := s.arrange(b, bound, false)
	if !complete {
		if p := a.proveStuck(b); p != nil {
			return spec.Part{Kind: spec.Violation, Proof: p}
		}
		return spec.Part{Kind: spec.Unknown}
	}
	orders := []Order{a.improve(b, false)}
	fits := func(o Order) bool { return o.Witness != nil && !o.Lag.Exceeds(bound) }
	// The order of the writes ignored the reads without a source. Aiming lower may suit these
	// better.
	if s.hasOpenReads && !fits(orders[0]) {
		_, orders = k.least(b, s)
	}
	if i := slices.IndexFunc(orders, fits); i >= 0 {
		return spec.Part{Kind: spec.Consistent, Witness: orders[i].Witness}
	}
	return spec.Part{Kind: spec.Unknown}
}

// proveByOneRead looks for a read whose lower bound already exceeds the bound, and takes the
// stalest. The proof has that read, its source if that is known, and enough of the writes that it
// missed. The result is nil if there is no such read.
func (k *Key) proveByOneRead(bound history.Lag) *spec.Proof {
	worst := int32(-1)
	byTime := bound.Time >= 0 && k.greatestLag().Time > bound.Time
	for x, r := range k.Reads {
		switch {
		case r.Sight == Unwritten:
			k.assertUnwritten(int32(x))
			return &spec.Proof{
				Kind:  spec.ProofCore,
				Ops:   []int32{int32(x)},
				Words: "nobody wrote this value before the read returned",
			}
		case !r.Lag().Exceeds(bound):
		case worst < 0, byTime && r.Time > k.Reads[worst].Time, !byTime && r.Versions > k.Reads[worst].Versions:
			worst = int32(x)
		}
	}
	if worst < 0 {
		return nil
	}
	ops := []int32{worst}
	missed := k.missedWrites(worst)
	k.assertLagIsShown(worst, missed)
	if w := k.source[worst]; w >= 0 && !slices.Contains(missed, w) {
		ops = append(ops, w)
	}
	if byTime {
		missed = missed[:1]
	} else {
		missed = missed[:bound.Versions+1]
	}
	const words = "the read misses more of these writes than the bound allows"
	return &spec.Proof{Kind: spec.ProofCore, Ops: append(ops, missed...), Words: words,
		Finding: &spec.Finding{Name: taxonomy.StaleRead, Text: words, Lag: new(k.Reads[worst].Lag())}}
}

// proveStuck turns an incomplete order, to which no write can be added within the limit, into the
// proof of a violation. It returns nil if the failure rests on a guess, or if there is no order
// even without a limit, so that staleness is not the problem.
//
// a embeds the sources, whose hasChains says that some compare-and-set must directly follow the write that it read.
// a.placed is the order so far.
func (a *writeOrder) proveStuck(b budget.Budget) *spec.Proof {
	if !a.certain {
		return nil
	}
	if _, complete := a.arrange(b, history.Lag{Time: -1, Versions: -1}, false); !complete {
		return nil
	}
	a.assertStuckForCertain()
	// The proof has each write that real time allows to come next (readyWrites), with the readers that constrain it.
	// With chains it also has the last placed write, whose chain may be what cannot continue.
	var writes, ops []int32
	if a.hasChains {
		writes = slices.Clone(a.placed[max(0, len(a.placed)-1):])
	}
	// Some write is unplaced: the linked list byDeadline, which ends at End, is not empty.
	if a.byDeadline.First() != a.byDeadline.End {
		writes = slices.AppendSeq(writes, a.readyWrites)
	}
	for _, w := range writes {
		ops = append(ops, w, a.firstToEnd[w])
		if a.lastReader[w] >= 0 {
			ops = append(ops, a.lastReader[w])
		}
	}
	// It also has enough unplaced writes, the first to end, for the reader of any one of them to miss too many.
	// That is one more than the limit allows, and one that may be the source.
	l := a.unplaced.byEnd
	listed := int64(0)
	for w := l.First(); w != l.End && listed-2 < max(a.limit.Versions, 0); w = l.Next(w) {
		ops = append(ops, w)
		listed++
	}
	const words = "in every order of these writes, some read was staler than the bound allows"
	p := &spec.Proof{
		Kind:    spec.ProofCore,
		Ops:     algo.SortedSet(ops),
		Words:   words,
		Finding: &spec.Finding{Name: taxonomy.StaleRead, Text: words},
	}
	// The operations listed are no violation by themselves: that would take the chains of
	// compare-and-sets too.
	if a.hasChains {
		p.Kind = spec.ProofPattern
	}
	return p
}
