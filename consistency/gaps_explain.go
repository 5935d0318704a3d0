package consistency

// This file finds out whether a violation rests on the gaps of a log, and then names the timed-out write that has no
// room there.

import (
	"fmt"
	"slices"
	"strings"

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
	if p.Kind != spec.Violation || !hasGaps(c.rules) {
		return
	}
	p.MayRestOnGaps = p.Engine == engine.WalkEngine || p.Engine == ConditionsEngine
	if p.Engine != engine.WalkEngine || p.Explain == nil || c.opts.Mute {
		return
	}
	_, rules := c.viewAndRulesOf(t)
	stuck := positionsIn(t.keep, c.view.N, []int32{p.Explain.Op})[0]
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
			p.MayRestOnGaps = err != nil || lenient.Kind != spec.Violation
			if err == nil && lenient.Kind == spec.Consistent {
				proof = c.lastOverflow(t, rules, lenient.Witness[:slices.Index(lenient.Witness, stuck)+1])
			}
		})
	})
	if proof != nil {
		proof.Translate(func(x int32) int32 { return t.keep[x] })
		p.Proof = proof
	}
}

// statesToPassOnce returns enough states for a walk over n operations that seldom goes back.
func statesToPassOnce(n int) int64 { return 1000 + int64(n)/5 }

// lastOverflow returns the proof that names the last pending writes of an order that have no room in the log, or nil if
// all have.
func (c *checker) lastOverflow(t task, r *order.Rules, ops []int32) *spec.Proof {
	log := walk.LogOf(r)
	m := newGapMonitor(log, r, c.subject, c.plainMachines(r.View))
	var from, to int // indexes into ops
	var room int64
	for i, op := range ops {
		before, occupies := m.placeAndTell(op)
		if before == op { // the order breaks a rule for which no pending write is to blame
			return nil
		}
		if before < 0 {
			continue
		}
		from = slices.Index(ops, before)
		to = i
		room = m.room(before, op, occupies)
		m.placeWithoutRoom(op)
	}
	writes := slices.DeleteFunc(slices.Clone(ops[from:to]), func(x int32) bool {
		return log.Need(x) != order.NeedsAny || m.cursorOf(x) != m.cursorOf(ops[to])
	})
	if len(writes) == 0 {
		return nil
	}
	text := func(x int32) string {
		return `"` + strings.TrimSuffix(phrase.Printable(c.subject.Text(c.whole[t.keep[x]])), " (no answer)") + `"`
	}
	free := "no free position"
	if room > 0 {
		free = "only " + phrase.Count(int(room), "free position")
	}
	words := fmt.Sprintf("the timed-out %s could explain that, by taking effect between %s and %s. "+
		"But each write has a position of its own, and the log has %s there",
		phrase.And(phrase.Each(writes, text)), m.withPosition(ops[from], text), m.withPosition(ops[to], text), free)
	return &spec.Proof{
		Kind:    spec.ProofExhausted,
		Ops:     slices.Concat([]int32{ops[from]}, writes, []int32{ops[to]}),
		Finding: &spec.Finding{Name: taxonomy.Impossible, Text: words},
	}
}
