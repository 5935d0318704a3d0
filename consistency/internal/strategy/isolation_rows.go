package strategy

// This file checks a history of transactions a second time. A pass is checked with what its statements say about the
// existence of rows (spec.RowClaims), and a violation with what they leave unsaid.

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/engine/plan"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/taxonomy"
)

// The second check may take as many states as the first, plus rowCheckStates, plus rowCheckStatesEach for each
// transaction.
const rowCheckStates, rowCheckStatesEach = 20_000, 100

// maxRowSuspects is how many transactions or claims a message names.
const maxRowSuspects = 4

// meetRowClaims replaces the pass o by a violation, unless the level also allows what the statements say they found.
// It then returns those claims. If only their likeliest reading fails, the user must say what is true.
func (c *checker) meetRowClaims(o *plan.Outcome) (broken []spec.RowClaims) {
	if o.Kind != spec.Consistent {
		return nil
	}
	likeliest := c.decideWithRowClaims(o, c.question.RowClaims(true /* guesses */))
	if likeliest.Kind == spec.Consistent {
		return nil
	}
	rows := c.question.RowClaims(false /* guesses */)
	switch certain := c.decideWithRowClaims(o, rows); {
	case certain.Kind == spec.Violation:
		certain.Engine = "transactions"
		certain.Plan = o.Plan
		certain.Proof.Dependencies = false // those are between registers that the user has never seen
		certain.Proof.Finding = c.describeRowClaims(rows, certain.Proof.Ops)
		*o = plan.Outcome{Part: certain}
		return rows
	case certain.Kind == spec.Consistent && likeliest.Kind == spec.Violation:
		c.warnings = append(c.warnings, remark.RowCountsContradict.Warning(
			"the rows that its statements say they found contradict that",
			fmt.Sprintf("at level %s, no order explains which rows the inserts, updates and deletes found; see %s. "+
				"That is a violation, unless a row existed at the start, a read of null found a row that holds NULL, or "+
				"a delete missed its row without answering false. List the first rows with --init "+
				`('{"KEY":null}' for a missing row, or '{}' for an empty table), record NULL as another value, `+
				"and record a delete as "+
				`"delete-existing" if it found its row, with false if it did not, or with null if it cannot tell`,
				c.level.Name, c.whereIs(likeliest.Proof))))
	default:
		c.reservations = append(c.reservations, question.Reservation{
			Warning: remark.RowCountsUnchecked,
			Kind:    spec.ClauseRules,
			What:    "the row counts of its statements were only partly checked",
			Why: "Pinyon gave up the search for an order that also explains which rows the inserts, updates and " +
				"deletes found, and has only counted these statements",
			Advice: "A shorter history, or fewer deletes of each key, makes that search easier",
		})
	}
	return nil
}

// doubtsOfViolation returns a question for the user, unless the violation o stands whether or not the deletes and updates
// without a count found their rows. rows are the claims that it needs. If the budget ends first, o becomes unknown.
func (c *checker) doubtsOfViolation(o *plan.Outcome, rows []spec.RowClaims) (doubts []spec.Remark) {
	if c.level.Isolation == nil || c.level.Validity.Over != nil || c.rules.Findings != nil || c.subject.AlwaysWrites ||
		!c.subject.Transactional && c.subject.Groups == nil {
		return nil
	}
	var strict spec.Part
	ranOut := c.budget.Run(func() {
		p, err := c.question.IsolationProblem(c.budget, nil)
		if err != nil {
			return
		}
		p = p.WithRowClaims(rows)
		lenient := p.WithMisses()
		lenient.Budget = c.budget.Share(c.statesForRows(o))
		// If this search gives up, the violation is not shown to stand either.
		decide := func(p txn.Problem, explain bool) spec.Part {
			if rows != nil { // a claim is about the row at the commit, and not at the start timestamp
				return p.Decide(explain)
			}
			scratch := *c
			scratch.opts.Mute = !explain
			return scratch.withStarts(p, plan.Outcome{Part: p.Decide(explain)}).Part
		}
		if lenient.HasOpenSteps() && decide(lenient, false).Kind != spec.Violation {
			strict = decide(p, true) // it passes if the violation needs more, such as the gaps of a log
		}
	})
	if strict.Kind == spec.Unknown && strict.Reason == "" {
		ranOut = c.budget.Why(strict.States)
	}
	switch {
	case ranOut != "":
		*o = plan.Outcome{Part: spec.Part{Kind: spec.Unknown, Engine: "transactions", Budget: ranOut}}
	case strict.Kind == spec.Violation:
		doubts = append(doubts, remark.RowCountsMissing.Warning(
			"that assumes that each delete and update found its row",
			fmt.Sprintf("the history breaks level %s if each delete and update wrote its row; see %s. But some do not say "+
				"whether they found one, and an SQL statement that finds none writes nothing. Log the count of rows, or "+
				`record each as "delete-existing" or "update-existing" if it found its row, as "read-missing" if it did `+
				`not, or as "w" if this store always writes`, c.level.Name, c.whereIs(strict.Proof))))
	}
	return doubts
}

// whereIs says where the first few transactions of a proof are recorded.
func (c *checker) whereIs(proof *spec.Proof) string {
	return phrase.Join(proof.Ops[:min(len(proof.Ops), maxRowSuspects)], ", ",
		func(x int32) string { return c.subject.Where(c.whole[x]) })
}

// statesForRows returns the limit of a second check, after the one that has led to o.
func (c *checker) statesForRows(o *plan.Outcome) int64 {
	return withoutVerdict(*o).States + rowCheckStates + rowCheckStatesEach*int64(c.view.N)
}

// decideWithRowClaims decides the history together with the claims about its rows. If it finds a commit order that can
// stand in for that of the pass o, it puts it there, so that a proof shows the claims too.
func (c *checker) decideWithRowClaims(o *plan.Outcome, rows []spec.RowClaims) (part spec.Part) {
	if len(rows) == 0 {
		return spec.Part{Kind: spec.Consistent}
	}
	part.Kind = spec.Unknown
	c.budget.Run(func() {
		p, err := c.question.IsolationProblem(c.budget, nil)
		if err != nil {
			return
		}
		p = p.WithRowClaims(rows)
		p.Budget = c.untilGivingUp(c.budget, c.statesForRows(o))
		part = p.Decide(true) // true: a violation lists its transactions
		isAtLevel := p.Strength == c.level.Isolation.Strength
		if part.Kind != spec.Consistent || !isAtLevel || !o.Commits || o.Keys != nil || c.question.HasConditions() {
			return
		}
		other := *o
		other.Witness = part.Witness
		if c.Confirm(other) == nil {
			*o = other
		}
	})
	return part
}

// describeRowClaims words the violation that the transactions ops show.
func (c *checker) describeRowClaims(rows []spec.RowClaims, ops []int32) *spec.Finding {
	var claims []string
	for _, row := range rows {
		for _, s := range row.Steps {
			if s.Kind != spec.CellRead || len(claims) == maxRowSuspects || !slices.Contains(ops, s.Op) {
				continue
			}
			found := "no row"
			if s.Exists {
				found = "a row"
			}
			claim := fmt.Sprintf(`"%s" of process %s found %s under key %s`,
				c.subject.ShownText(c.whole[s.Op]), c.view.ProcessName[c.view.Process[s.Op]], found, row.Key.Label())
			claims = append(claims, phrase.Printable(claim))
		}
	}
	text := "no order that the level allows explains both what these transactions read, and which rows their " +
		"statements found"
	if claims != nil {
		text += ": " + phrase.And(claims)
	}
	return &spec.Finding{Name: taxonomy.WrongRowCount, Text: text}
}
