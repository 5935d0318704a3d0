package reconsider

// This file keeps an oracle from blaming a store that has another design than the oracle assumes. Each combination of
// the Alternatives of the oracles' assumptions is a design, which is tried after a violation (alternatives.go).

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/remark"
)

// fewTimeouts is the number of pending operations up to which they hardly slow a check down.
const fewTimeouts = 12

// departure is one way in which a store may differ from what an oracle assumes.
type departure struct {
	oracle     int // its index among the oracles of the check
	assumption order.Assumption
	order.Alternative
	objection string // what in the history speaks against it, or ""
	// isUnrelated says that it cannot explain the first violation. It may still be needed for a later one, once another
	// departure has explained the first.
	isUnrelated bool
}

// storeDesigns are the designs that might explain a violation under the strictest one.
type storeDesigns struct {
	oracles []order.Oracle // as the user has stated them
	strict  *spec.Verdict  // their violation
	// likely and unlikely are what otherDesigns returns.
	likely   [][]departure
	unlikely []departure
	// needsNoHints reports whether a brief check finds the violation without hints. No design can then explain it.
	needsNoHints func() bool
}

// findDesigns returns the designs for the first answer of a check, which must be a violation.
func (a answer) findDesigns(ctx context.Context) *storeDesigns {
	d := &storeDesigns{oracles: a.Report.CheckedOracles, strict: a.Report.Verdict}
	d.likely, d.unlikely = otherDesigns(a.Subject.View, d.oracles, d.strict)
	d.needsNoHints = sync.OnceValue(func() bool {
		plain, _ := a.checkAgain(ctx, change{oracles: noOracles, stricter: d.strict})
		return plain.Report.Verdict.Kind == spec.Violation && failsWherever(plain.Report.Verdict, d.strict)
	})
	// With timeouts, a check without hints can be much harder than one under another design.
	if (a.Subject.Unanswered <= fewTimeouts && len(d.likely) > 0 || len(d.likely) > 1) && d.needsNoHints() {
		return &storeDesigns{}
	}
	return d
}

// changeTo returns the change that checks a design.
func (d *storeDesigns) changeTo(design []departure, effort allowance.Effort) change {
	c := change{design: design, stricter: d.strict, effort: effort, isMoot: d.needsNoHints}
	c.condition = designText(design)
	c.advice = fmt.Sprintf("if the store works as oracle %s assumes, %s. If %s, %s", d.oracles[design[0].oracle].Name,
		howToState(d.oracles, design, func(d departure) string { return d.assumption.Setting }),
		c.condition, howToAdopt(d.oracles, design))
	c.oracles, c.failure = withDepartures(d.oracles, design)
	if isExclusive(design) {
		c.stricter = nil
	}
	return c
}

// likelyDesigns returns a change for each design that a check may adopt.
func likelyDesigns(_ context.Context, a answer) []change {
	d := a.designs()
	return algo.Map(d.likely, func(design []departure) change { return d.changeTo(design, allowance.Decisive) })
}

// adoptPassingDesign makes the history pass, with a warning that says how to state either design.
func adoptPassingDesign(ctx context.Context, t trial) amendment {
	pass := t.other.Report.Verdict
	// Nothing has tested which transactions were idle, and hard order lets any be that writes a common value. So
	// the design is only named if the pass depends on such a transaction.
	s := t.first.Subject
	if pass.Kind == spec.Consistent && s.Transactional && pass.LeavesUnchecked(spec.ClauseNumbering) {
		cautious, err := t.other.checkAgain(ctx, change{subject: withoutIdleRewrites(s), effort: t.effort, purpose: t.purpose})
		if cautious.Report.Verdict.Kind == spec.Unknown {
			return amendment{isUndecided: true, err: err}
		}
		if cautious.Report.Verdict.Kind == spec.Violation {
			return nameSettings(ctx, t)
		}
	}
	return amendment{adopt: &t.other, warnings: warnOfExcuse(t), isFinal: true}
}

// keepBetterViolation keeps the violation that other designs explain least. Of equally good ones, it keeps the first.
func keepBetterViolation(_ context.Context, t trial) amendment {
	current := t.current.Report.Verdict
	other := t.other.Report.Verdict
	// An exclusive design forbids more than the others, but only through its Numbering.
	breaksNumbering := func(p *spec.Part) bool { return p.Engine == consistency.ConditionsEngine }
	switch {
	case isExclusive(t.design) && slices.ContainsFunc(violatedParts(other), breaksNumbering):
		return amendment{}
	case explainsMore(t.first.Subject.View, other, current):
		t.other.Report.Verdict = restingOnGapsOf(other, current)
		return amendment{adopt: &t.other, warnings: warnOfExcuse(t)}
	}
	t.current.Report.Verdict = restingOnGapsOf(current, other)
	return amendment{adopt: &t.current}
}

// restingOnGapsOf returns the violation v, marked wherever the one under another design may rest on the gaps in the
// log. A violation stands only because every design fails, so it rests on whatever their failures rest on.
func restingOnGapsOf(v, other *spec.Verdict) *spec.Verdict {
	restsOnGaps := map[string]bool{} // by key
	for _, p := range violatedParts(other) {
		restsOnGaps[p.Key] = p.MayRestOnGaps
	}
	marked := new(*v)
	marked.Parts = slices.Clone(v.Parts)
	for _, p := range violatedParts(marked) {
		p.MayRestOnGaps = p.MayRestOnGaps || restsOnGaps[p.Key]
	}
	return marked
}

// warnOfExcuse returns a warning if some key passes only under the design of t.
func warnOfExcuse(t trial) []spec.Remark {
	excused := excusedParts(t.first.Report.Verdict, t.other.Report.Verdict)
	if len(excused) == 0 {
		return nil
	}
	return []spec.Remark{excusedByDesign(t.first.designs().oracles, t.design, describeFailures(t.first.Subject, excused))}
}

// withoutIdleRewrites returns s as if every transaction that writes a value changed something.
func withoutIdleRewrites(s *spec.Subject) *spec.Subject {
	view := *s.View
	view.Effects = func(index int32, pending bool) history.Effect {
		effect := s.View.Effects(index, pending)
		if effect.Change == history.Writes && effect.Stores == history.Absent {
			effect.Change = history.Changes
		}
		return effect
	}
	cautious := *s
	cautious.View = &view
	return &cautious
}

// failsWherever reports whether a has a violation on each key on which b has one. A check that was not split blames all
// keys alike.
func failsWherever(a, b *spec.Verdict) bool {
	fails := algo.SetOf(violatedParts(a), func(part *spec.Part) string { return part.Key })
	isOnlyInB := func(part *spec.Part) bool { return !fails[part.Key] }
	return !a.Split || !b.Split || !slices.ContainsFunc(violatedParts(b), isOnlyInB)
}

func isExclusive(design []departure) bool {
	return slices.ContainsFunc(design, func(d departure) bool { return d.Exclusive })
}

// otherDesigns returns every combination of the departures that can matter to a violation of v, with at most one for
// each assumption. The ones that excuse the least come first. unlikely has the departures that a check must not
// adopt: those that v speaks against, as a user would state them, and those that are OnlyIfStated.
func otherDesigns(
	v *history.View, oracles []order.Oracle, violation *spec.Verdict,
) (designs [][]departure, unlikely []departure) {
	designs = [][]departure{nil}
	if v.Read == nil { // the model cannot tell which operations write
		return nil, nil
	}
	for i, oracle := range oracles {
		for _, assumption := range oracle.Assumptions {
			without := slices.Clone(designs)
			for _, alternative := range assumption.Alternatives {
				if oracle.WithSettings == nil {
					continue
				}
				d := departure{oracle: i, assumption: assumption, Alternative: alternative}
				d.isUnrelated = alternative.Affects != nil && !mayRestOn(alternative.Affects(v), v, violation)
				applies := alternative.Applies
				if len(oracles) > 1 && alternative.AppliesAmongOthers != nil {
					applies = alternative.AppliesAmongOthers
				}
				if applies != nil && !applies(v) {
					if alternative.WhyNot != nil {
						d.objection = alternative.WhyNot(v)
					}
					if d.objection != "" {
						d.Guess = ""
						unlikely = append(unlikely, d)
					}
					continue
				}
				if alternative.OnlyIfStated {
					unlikely = append(unlikely, d)
					continue
				}
				for _, design := range without {
					designs = append(designs, append(slices.Clip(design), d))
				}
			}
		}
	}
	rank := func(design []departure) int {
		if isExclusive(design) { // it takes a check of all keys
			return len(designs) + len(design)
		}
		return len(design)
	}
	slices.SortStableFunc(designs, func(a, b []departure) int { return rank(a) - rank(b) })
	isUnrelated := func(d departure) bool { return d.isUnrelated }
	designs = slices.DeleteFunc(designs[1:], func(design []departure) bool { return algo.All(design, isUnrelated) })
	return designs, slices.DeleteFunc(unlikely, isUnrelated)
}

// withDepartures returns the oracles for a store with this design.
func withDepartures(oracles []order.Oracle, design []departure) (weaker []order.Oracle, err error) {
	weaker = slices.Clone(oracles)
	for _, d := range design {
		if weaker[d.oracle], err = weaker[d.oracle].WithSettings([]string{cmp.Or(d.Guess, d.Setting)}); err != nil {
			return nil, fmt.Errorf("oracle %s: %w", oracles[d.oracle].Name, err)
		}
	}
	return weaker, nil
}

// excusedByDesign returns the warning for a history that passes only with this design.
func excusedByDesign(oracles []order.Oracle, design []departure, where string) spec.Remark {
	assumed := phrase.Join(design, " ", func(d departure) string { return d.assumption.Text })
	settings := phrase.Join(design, ",", func(d departure) string { return d.Setting })
	return remark.OtherDesign.OfOracle(oracles[design[0].oracle].Name).About(settings).Warning(
		"only if "+designText(design),
		fmt.Sprintf("the hints break an assumption of oracle %s%s. It assumes: %s The hints fit if %s. "+
			"If that is how the store works, %s. If it works as assumed, this is a violation; to have it reported, %s",
			oracles[design[0].oracle].Name, where, assumed, designText(design), howToAdopt(oracles, design),
			howToState(oracles, design, func(d departure) string { return d.assumption.Setting })))
}

func designText(design []departure) string {
	return phrase.Join(design, ", and ", func(d departure) string { return d.Text })
}

// howToAdopt returns an instruction to state a design, which also says what Pinyon would no longer check.
func howToAdopt(oracles []order.Oracle, design []departure) string {
	instruction := howToState(oracles, design, func(d departure) string { return d.Setting })
	unchecked := algo.Map(design, func(d departure) string { return d.Unchecked })
	if slices.Contains(unchecked, "") { // an oracle in Go need not say
		return instruction + ". Pinyon then checks less"
	}
	return instruction + ". Pinyon then stops checking " + strings.Join(unchecked, ", and ")
}

// howToState returns an instruction to give the oracles one setting for each departure.
func howToState(oracles []order.Oracle, design []departure, settingOf func(departure) string) string {
	settings := map[int][]string{}
	for _, d := range design {
		settings[d.oracle] = append(settings[d.oracle], settingOf(d))
	}
	return phrase.Join(algo.SortedKeys(settings), " and ", func(i int) string {
		oracle := oracles[i]
		if definitions.OracleSource(oracle) == "" {
			oracle.Settings = slices.Concat(oracle.Settings, settings[i])
			return "pass --oracle " + definitions.OracleName(oracle)
		}
		asYAML := strings.NewReplacer("-", "_", "=", ": ")
		lines := phrase.Each(settings[i], func(setting string) string { return `"` + asYAML.Replace(setting) + `"` })
		return "put " + phrase.And(lines) + " into the file of oracle " + oracle.Name
	})
}
