package consistency

// This file finds out whether a violation rests on the gaps of a log, and then names the timed-out write that has no
// room there.

import (
	"fmt"
	"slices"

	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// explainLackOfRoom adds a Finding to the verdict p of t, if it is a violation that the walk has found, and if the same
// operations pass where pending writes need no free position.
func (c *checker) explainLackOfRoom(p *spec.Part, t task) {
	if p.Kind != spec.Violation || p.Engine != engine.WalkEngine || p.Explain == nil || c.opts.Mute {
		return
	}
	_, rules := c.viewAndRulesOf(t)
	if !hasGaps(rules) {
		return
	}
	ops := rules.View.Positions()
	if p.Culprit != "" {
		ops = rules.View.Keys()[c.view.Key[p.Explain.Op]]
	}
	b := c.budget.Renew().Share(statesToPassOnce(len(ops)))
	var proof *spec.Proof
	// The verdict stands without this explanation, and the model need not expect an order that the log forbids.
	b.Run(func() {
		spec.Speculate(func() {
			lenient, err := c.walk(b, rules, ops, func(p *walk.Problem) { p.IgnoreGaps = true })
			if err == nil && lenient.Kind == spec.Consistent {
				proof = c.firstOverflow(t, rules, lenient.Witness)
			}
		})
	})
	if proof != nil {
		proof.Translate(func(x int32) int32 { return t.keep[x] })
		p.Proof = proof
	}
}

// statesToPassOnce returns enough states for a walk over n operations that seldom goes back.
func statesToPassOnce(n int) int64 { return 20_000 + 3*int64(n) }

// firstOverflow returns the proof that names the first pending writes in an order that have no room in the
// log, or nil if all have.
func (c *checker) firstOverflow(t task, r *order.Rules, witness []int32) *spec.Proof {
	log := walk.LogOf(r)
	m := newGapMonitor(log, r, c.subject, c.plainMachines(r.View))
	for i, op := range witness {
		before, occupies := m.placeAndTell(op)
		if before < 0 {
			continue
		}
		if before == op { // no pending write is to blame
			return nil
		}
		writes := slices.DeleteFunc(slices.Clone(witness[slices.Index(witness, before):i]), func(x int32) bool {
			return log.Need(x) != order.NeedsAny
		})
		if len(writes) == 0 {
			return nil
		}
		text := func(x int32) string { return `"` + phrase.Printable(c.subject.Text(c.whole[t.keep[x]])) + `"` }
		room := "no free position"
		if free := m.room(before, op, occupies); free > 0 {
			room = "only " + phrase.Count(int(free), "free position")
		}
		words := fmt.Sprintf("the timed-out %s could explain the results, between %s and %s. "+
			"But each write has a position of its own, and the log has %s there",
			phrase.And(phrase.Each(writes, text)), m.withPosition(before, text), m.withPosition(op, text), room)
		return &spec.Proof{
			Kind:    spec.ProofExhausted,
			Ops:     slices.Concat([]int32{before}, writes, []int32{op}),
			Finding: &spec.Finding{Name: taxonomy.Impossible, Text: words},
		}
	}
	return nil
}
