package question

// This file has the clause that a pending write takes effect within a time limit, or never. The limit becomes hard
// order (order.Expiry), so every strategy that obeys hard order obeys it too.

import (
	"fmt"
	"slices"
	"time"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
	"pinyon/internal/witness"
)

// hasExpiry reports whether a limit is stated, and there is a pending write for it to bind.
func (q *Question) hasExpiry() bool {
	return q.View.PendingExpires > 0 && slices.ContainsFunc(q.View.Positions(), q.View.Expires)
}

func (q *Question) limit() time.Duration { return time.Duration(q.View.PendingExpires) }

// addExpiry adds the deadlines to the Rules. It must follow the oracles, which may derive order from that of the level,
// but never through a pending operation.
func (q *Question) addExpiry() error {
	if !q.hasExpiry() {
		return nil
	}
	sources, err := order.Expiry(q.View, q.limit(), q.Level.Order)
	if len(sources) > 0 && q.View.Untimed {
		return &history.Error{Msg: "--pending-expires needs the time of each call, but some events have no time; " +
			"record the times, or check without that limit"}
	}
	q.Rules.Hard = append(q.Rules.Hard, sources...)
	return err
}

// WithLimit returns q, which must have no limit, with a limit on its pending writes. See Variant.
func (q *Question) WithLimit(limit time.Duration) (*Question, error) {
	limited := &Question{Terms: q.Terms, View: new(*q.View), Whole: q.Whole, Rules: new(*q.Rules), Split: q.Split}
	limited.View.PendingExpires = int64(limit)
	limited.Rules.View = limited.View
	limited.Rules.Hard = slices.Clip(q.Rules.Hard)
	err := limited.addExpiry()
	limited.withClauses()
	limited.keys = q.keys
	return limited, err
}

func testExpiry(b budget.Budget, s *Subhistory, ops []int32) error {
	r := s.Rules()
	deadlines := slices.DeleteFunc(slices.Clone(r.Hard), func(source order.Source) bool { return !order.IsExpiry(source) })
	return witness.Obeys(b, r.View, deadlines, ops)
}

func (q *Question) hasDeadlines() bool {
	return slices.ContainsFunc(q.Rules.Hard, order.IsExpiry) || slices.ContainsFunc(q.Each, (*Question).hasDeadlines)
}

const expiryUnchecked = "the limit of --pending-expires was not applied"

// unusedLimit returns a reservation if the limit does not bind every pending write.
func (q *Question) unusedLimit() []Reservation {
	r := Reservation{Warning: remark.ExpiryUnchecked, Kind: spec.ClauseExpiry, What: expiryUnchecked}
	isOfAnalysis := func(op int32) bool {
		_, answer := q.analysisOf(op)
		return q.View.Info[op] && answer != nil
	}
	switch {
	case q.isLoneAnalysis(): // the gate has said so
		return nil
	case q.hasExpiry() && !q.hasDeadlines():
		r.Why = "level " + q.Level.Name + " has no order of the writes that follows real time"
	case len(q.Subject.Analyses) > 0 && slices.ContainsFunc(q.All(), isOfAnalysis):
		r.What += " to all keys"
		r.Why = "an analysis lets a pending operation take effect at any time"
	case q.hasExpiry() && q.Subject.ReadsTimes:
		r.What += " to the times that the model reads"
		r.Why = "the limit orders a pending write before later calls, but the model takes it never to have returned"
	default:
		return nil
	}
	return []Reservation{r}
}

// settleExpiry completes p.NeedsNoExpiry for the violation of ops.
func (q *Question) settleExpiry(p *spec.Part, ops []int32) {
	// A cycle has only completed operations, and neither a rule of the model nor an analysis looks at hard order.
	ignoresOrderOfPending := p.Proof != nil && (p.Proof.Kind == spec.ProofCycle || p.Proof.Kind == spec.ProofHints) ||
		p.Analysis != "" || q.brokenRule() != nil
	p.NeedsNoExpiry = p.NeedsNoExpiry || ignoresOrderOfPending || !q.hasDeadlines() ||
		!slices.ContainsFunc(ops, q.View.Expires)
}

// warnIfRestsOnLimit adds a warning to the violation v, unless it also holds without the limit.
func (q *Question) warnIfRestsOnLimit(v *spec.Verdict) {
	mayRestOnLimit := func(p spec.Part) bool { return p.Kind == spec.Violation && !p.NeedsNoExpiry }
	if q.hasDeadlines() && slices.ContainsFunc(v.Parts, mayRestOnLimit) {
		v.AddRemarks(remark.RestsOnExpiry.Warning(
			"the violation may rest on --pending-expires",
			fmt.Sprintf("the violation may rest on --pending-expires %v. The history may be possible if a "+
				"timed-out write took effect more than %[1]v after its call", q.limit())))
	}
}
