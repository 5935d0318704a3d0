package question

// This file has the gate, which turns what the strategies have found into the verdict.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// Answer is what the strategies have found.
type Answer struct {
	plan.Outcome
	// GaveUp says that a search for an order which meets the conditions was too hard. A pass that breaks a condition
	// then stands with a reservation, which says more than no verdict, unless the user's budget was too small.
	GaveUp bool
	// Reservations are what a strategy that vouches for a clause has left unchecked.
	Reservations []Reservation
	// Warnings are further remarks on a pass, and Doubts those on a violation.
	Warnings, Doubts []spec.Remark
}

// Reservation says that a clause, or a part of one, was not checked.
type Reservation struct {
	Warning remark.Kind // of the warning that a pass gets
	Kind    spec.ClauseKind
	Name    string // of what requires the clause; "" stands for all
	// Statement is the name of the oracle's statement that it concerns; "" stands for all that the clause tests.
	Statement string
	What      string // such as "the gaps in the log were not checked"
	Why       string // follows the word "because"
	Advice    string // a sentence without its period, or ""
}

// warning words r. All reservations have this one form.
func (r Reservation) warning() spec.Remark {
	text := r.What + ", because " + r.Why + ". The check is incomplete, and may have missed a violation"
	if r.Advice != "" {
		text += ". " + r.Advice
	}
	w := r.Warning.Warning(r.What, text)
	w.Clause = r.Kind
	return w
}

// reservation says that c was not checked, and why.
func (c *clause) reservation(why string) Reservation {
	return Reservation{
		Warning: cmp.Or(c.warning, remark.ClauseUnchecked.About(string(c.kind))),
		Kind:    c.kind,
		What:    cmp.Or(c.unchecked, fmt.Sprintf("the clause %s was not checked", c.kind)),
		Why:     why,
	}
}

// gate is the state of one call of Gate.
type gate struct {
	*Question
	answer       *Answer
	reservations []Reservation
	vouchedFor   []spec.ClauseKind // the clauses for which the word of answer.Decider was taken
	unchecked    []int32           // see UncheckedResults
}

var errShape = errors.New("the keys cannot be decided apart")

// allowsShapeOf reports whether o has one verdict for all operations, or one for each key if that answers q.
func (q *Question) allowsShapeOf(o *plan.Outcome) bool {
	return o.Keys == nil || q.Split && len(o.Keys) == len(q.Keys())
}

// Gate returns the verdict for an answer. A part passes only if its evidence meets each clause, or the verdict says
// which clause was not checked. An error means that a user's function failed.
func (q *Question) Gate(b budget.Budget, a Answer) (*spec.Verdict, error) {
	if !q.allowsShapeOf(&a.Outcome) {
		a.Outcome = plan.CannotTell(errShape.Error())
	}
	g := &gate{Question: q, answer: &a, reservations: a.Reservations}
	v := q.newVerdict()
	v.Plan = a.Plan
	v.Split = a.Keys != nil
	keys := []Key{{Ops: q.All()}}
	if v.Split {
		keys = q.Keys()
		v.Parts = a.Keys
	} else {
		v.Parts = []spec.Part{a.Part}
		v.Parts[0].Plan = nil
	}
	for i := range v.Parts {
		if err := g.judge(b, &v.Parts[i], keys[i].Ops); err != nil {
			return nil, err
		}
	}
	if WorstVerdict(v.Parts) == spec.Consistent {
		g.judgeTogether(b, v.Parts)
	}
	g.withdrawIfCutShort(b, v.Parts)
	g.markVacuous(v, keys)
	q.onlyConvicts(v)
	g.conclude(v)
	return v, nil
}

// judge replaces p, a strategy's verdict on ops, by the final one.
func (g *gate) judge(b budget.Budget, p *spec.Part, ops []int32) (err error) {
	defer g.Blame(ops, &err)
	// A vacuous key lets the other keys pass, so it needs the same evidence, unless it has nothing to account for.
	isCompleted := func(op int32) bool { return !g.View.Info[op] }
	if p.Kind == spec.Consistent || p.Kind == spec.Vacuous && slices.ContainsFunc(ops, isCompleted) {
		b = b.Renew()
		if ranOut := b.Run(func() { g.admit(b, p, ops) }); ranOut != "" {
			overrule(p, spec.Part{Kind: spec.Unknown, Budget: ranOut})
		}
	} else if p.Kind == spec.Vacuous {
		g.decideWithoutOrder(p, ops)
	}
	// An analysis takes no level, so its violation stands even if no strategy could decide the level.
	if p.Kind == spec.Unknown && len(g.Subject.Analyses) > 0 {
		if verdict := g.askAnalyses(ops); verdict != nil && verdict.Kind == spec.Violation {
			overrule(p, *verdict)
		}
	}
	p.Analysis = cmp.Or(p.Analysis, g.soleAnalysis(ops))
	if p.Kind == spec.Violation {
		g.settleExpiry(p, ops)
	}
	finishPart(p)
	return nil
}

// judgeTogether adds the reservations about keys that pass one by one.
func (g *gate) judgeTogether(b budget.Budget, keys []spec.Part) {
	ranOut := b.Run(func() { g.reservations = append(g.reservations, g.BrokenAcrossKeys(b, keys)...) })
	if ranOut != "" {
		overrule(&keys[0], spec.Part{Kind: spec.Unknown, Budget: ranOut})
		finishPart(&keys[0])
	}
}

// withdrawIfCutShort takes back a pass whose evidence leaves something unchecked, if one of the user's limits has ended
// a search. With a larger budget, that search might have found better evidence, or a violation.
func (g *gate) withdrawIfCutShort(b budget.Budget, parts []spec.Part) {
	if WorstVerdict(parts) != spec.Consistent || len(g.reservations)+len(g.unchecked) == 0 {
		return
	}
	ranOut := b.Reached()
	for i := range parts {
		if ranOut != "" && parts[i].Kind == spec.Consistent {
			overrule(&parts[i], spec.Part{Kind: spec.Unknown, Budget: ranOut, Reason: budget.Reason(ranOut)})
		}
	}
}

// admit tests the pass p of ops against each clause, and takes it back if it breaks one.
func (g *gate) admit(b budget.Budget, p *spec.Part, ops []int32) {
	g.decideWithoutOrder(p, ops)
	if p.Kind == spec.Violation || p.Kind == spec.Unknown {
		return
	}
	o := &g.answer.Outcome
	trials, err := g.tryPart(b, o, p, ops, func(c *clause) bool { return !g.answer.GaveUp || !isCondition(c) })
	if err != nil {
		overrule(p, spec.Part{Kind: spec.Unknown, Reason: "the order that was found does not hold: " + err.Error()})
		return
	}
	for _, condition := range g.clauses {
		if g.answer.GaveUp && isCondition(condition) {
			// The trials keep the result, and record makes a reservation of a failure.
			trials, _ = g.tryPart(b, o, p, ops, func(c *clause) bool { return c == condition })
		}
	}
	for _, t := range trials {
		g.record(t)
	}
	g.reservePresumedIdleness(b, p, ops)
	if !g.accountsForAllResults(b, o.Serial) {
		g.unchecked = g.UncheckedResults(b)
	}
}

// decideWithoutOrder replaces p, the verdict on ops, if these do not meet a clause that needs no evidence.
func (g *gate) decideWithoutOrder(p *spec.Part, ops []int32) {
	for _, c := range g.clauses {
		if c.decide == nil || p.Kind == spec.Violation {
			continue
		}
		switch verdict := c.decide(g.Question, ops); {
		case verdict == nil:
		case verdict.Kind != spec.Vacuous:
			overrule(p, *verdict)
		case p.Kind == spec.Consistent: // a vacuous part keeps its evidence
			p.Kind = spec.Vacuous
			p.Reason = verdict.Reason
			p.Partly = verdict.Partly
		}
	}
}

// overrule replaces the verdict and the evidence of p, and keeps what p says of its operations and of the work done.
func overrule(p *spec.Part, verdict spec.Part) {
	verdict.Key = p.Key
	verdict.Ops = p.Ops
	verdict.Engine = cmp.Or(verdict.Engine, p.Engine)
	verdict.States = p.States
	verdict.Plan = p.Plan
	verdict.Elapsed = p.Elapsed
	if verdict.Kind == spec.Violation && verdict.Proof == nil { // reports need one
		verdict.Proof = &spec.Proof{Kind: spec.ProofPattern, Words: verdict.Reason}
	}
	*p = verdict
}

// record notes the clauses that the evidence of an admitted pass does not show.
func (g *gate) record(t *trial) {
	for _, r := range t.results {
		if r.err == nil {
			continue
		}
		switch open, isOpen := r.err.(*leftOpen); {
		case isOpen:
			if !slices.ContainsFunc(g.reservations, func(r Reservation) bool { return r.What == open.What }) {
				g.reservations = append(g.reservations, open.Reservation)
			}
		case r.err == errNeedsDecider:
			g.vouchedFor = algo.AppendNew(g.vouchedFor, r.clause.kind)
		case r.err == errCannotTest:
			g.reservations = algo.AppendNew(g.reservations, r.clause.reservation(r.err.Error()))
		default:
			const why = "an order fits everything else, but a brief search could not tell whether one fits that too"
			g.reservations = algo.AppendNew(g.reservations, r.clause.reservation(why))
		}
	}
}

// conclude sets the Kind of v from its parts, and says what was checked.
func (g *gate) conclude(v *spec.Verdict) {
	v.Kind = WorstVerdict(v.Parts)
	if v.Kind != spec.Violation && slices.ContainsFunc(v.Parts, func(p spec.Part) bool { return p.Skipped }) {
		v.Kind = spec.Unknown // the violation at which the check stopped was taken back
	}
	// A hint that cannot be read is a mistake in the recording, of which the user must hear whatever the verdict.
	shown := g.unusableHints()
	if v.Kind != spec.Violation {
		if len(g.unchecked) > 0 {
			g.reservations = append(g.reservations, g.aboutUncheckedResults(g.unchecked))
		}
		for _, c := range g.clauses {
			if c.omits != nil {
				g.reservations = append(g.reservations, c.omits(g.Question)...)
			}
		}
		g.reservations = slices.Concat(shown, g.reservations, g.unappliedStatements())
		v.Clauses = g.describeClauses(v)
		v.AddRemarks(g.answer.Warnings...)
	} else {
		v.AddRemarks(g.answer.Doubts...)
	}
	v.Statements = g.describeStatements(v.Kind)
	if v.Kind == spec.Consistent {
		shown = g.reservations
	}
	for _, r := range shown {
		v.AddRemarks(r.warning())
	}
	g.warnIfRestsOnLimit(v)
	g.warnOfInexactSetback(v)
	g.reportUnusedClasses(v)
}

// describeClauses returns the Clauses of v.
func (g *gate) describeClauses(v *spec.Verdict) (described []spec.Clause) {
	keys := g.countKeysByAnalysis(v)
	for _, c := range g.clauses {
		for _, name := range c.requiredBy(g.Question) {
			one := spec.Clause{Kind: c.kind, Name: name, Keys: keys[""]}
			if slices.Contains(g.vouchedFor, c.kind) {
				one.Decider = g.answer.Decider
			}
			if c.kind == spec.ClauseAnalysis {
				one.Decider = name
				one.Keys = keys[name]
			}
			var unchecked []string
			for _, r := range g.reservations {
				if r.Kind == c.kind && (r.Name == "" || r.Name == name) {
					unchecked = algo.AppendNew(unchecked, r.What)
				}
			}
			one.Unchecked = strings.Join(unchecked, "; ")
			if keys == nil || one.Keys > 0 || one.Unchecked != "" {
				described = append(described, one)
			}
		}
	}
	return described
}
