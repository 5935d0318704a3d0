package question

// This file writes the parts of a verdict that say what was asked, and words the reasons of the undecided parts.

import (
	"fmt"
	"strings"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// newVerdict returns a verdict on q that has no parts yet, and so is no pass.
func (q *Question) newVerdict() *spec.Verdict {
	s := q.Subject
	v := &spec.Verdict{
		Kind:           spec.Unknown,
		Model:          s.Model,
		Level:          strings.Join(append(oracleNames(q), q.Level.Name), "-"),
		Oracles:        oracleNames(q),
		OnlyKey:        q.OnlyKey,
		ExactPositions: q.placed != nil,
		ReadsByHints:   q.HasWindow(),
		Counts: spec.Counts{
			OK: s.OK, Fail: s.Failed, Info: s.Unanswered, Constrained: s.Constrained, Keys: len(s.View.KeyName),
		},
	}
	remark.ModelReading.Note(v, s.Notices...)
	remark.Ordering.Note(v, q.Rules.Notices...)
	remark.LevelMeaning.Note(v, q.Level.Notice)
	return v
}

// WorstVerdict returns the worst verdict among the parts that were not skipped: a violation, else unknown, else a
// pass, else vacuous.
func WorstVerdict(parts []spec.Part) spec.Kind {
	kind := spec.Vacuous
	for i := range parts {
		if !parts[i].Skipped {
			kind = spec.Worse(kind, parts[i].Kind)
		}
	}
	return kind
}

// finishPart words the reason of an unknown part.
func finishPart(p *spec.Part) {
	if p.Kind != spec.Unknown || p.Reason != "" {
		return
	}
	p.Reason = budget.Reason(p.Budget)
	if p.States > 0 { // a search that was interrupted in a step of the model has lost its count
		p.Reason += " after " + phrase.Count(int(p.States), "state")
	}
	if p.Budget != budget.Cancelled && p.Placed > 0 {
		p.Reason += fmt.Sprintf("; the longest order found has %d of %d operations", p.Placed, p.Ops)
		if p.Stuck != "" {
			p.Reason += ", and stops before " + p.Stuck
		}
	}
}

// onlyConvicts takes back what one key alone cannot show: at a level that is
// not local, the other keys may still forbid what each key allows.
func (q *Question) onlyConvicts(v *spec.Verdict) {
	p := &v.Parts
	if q.OnlyKey == nil || len(q.Subject.View.KeyName) < 2 || q.Split || len(*p) != 1 || (*p)[0].Kind != spec.Consistent {
		return
	}
	(*p)[0].Kind, (*p)[0].Witness = spec.Unknown, nil
	(*p)[0].Views, (*p)[0].Saw, (*p)[0].Arbitration = nil, nil, nil
	(*p)[0].Reason = "this key passes on its own, but the level applies to all keys together; " +
		"check without --key to get a verdict"
}
