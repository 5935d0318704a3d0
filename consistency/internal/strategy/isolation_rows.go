package strategy

// This file checks a history of transactions a second time after it has passed, with what its statements say about the
// existence of rows (spec.RowClaims).

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/internal/question"
	"pinyon/engine/plan"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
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
// If only the likeliest reading of those fails, the user must say what is true.
func (c *checker) meetRowClaims(o *plan.Outcome) {
	iso := c.level.Isolation
	if o.Kind != spec.Consistent || c.subject.RowClaims == nil || iso == nil ||
		iso.Strength == txn.ReadUncommitted || c.level.Validity.Over != nil {
		return
	}
	reading := spec.RowReading{IsSerial: iso.Strength >= txn.Repeatable, BindsRealTime: iso.Binding == txn.RealTime, Guesses: true}
	likeliest := c.decideWithRowClaims(o, c.subject.RowClaims(c.view, reading))
	if likeliest.Kind == spec.Consistent {
		return
	}
	reading.Guesses = false
	rows := c.subject.RowClaims(c.view, reading)
	switch certain := c.decideWithRowClaims(o, rows); {
	case certain.Kind == spec.Violation:
		certain.Engine = "transactions"
		certain.Plan = o.Plan
		certain.Proof.Dependencies = false // those are between registers that the user has never seen
		certain.Proof.Finding = c.describeRowClaims(rows, certain.Proof.Ops)
		*o = plan.Outcome{Part: certain}
	case certain.Kind == spec.Consistent && likeliest.Kind == spec.Violation:
		suspects := algo.Map(likeliest.Proof.Ops[:min(len(likeliest.Proof.Ops), maxRowSuspects)],
			func(x int32) string { return c.subject.Where(c.whole[x]) })
		c.warnings = append(c.warnings, remark.RowCountsContradict.Warning(
			"the rows that its statements say they found contradict that",
			fmt.Sprintf("at level %s, no order explains which rows the inserts, updates and deletes found; see %s. "+
				"That is a violation, unless a row existed at the start, a read of null found a row that holds NULL, or "+
				"a delete missed its row without answering false. List the first rows with --init (null for a missing "+
				"row, or '{}' for an empty table), record NULL as another value, and record a delete as "+
				`"delete-existing" if it found its row, with false if it did not, or with null if it cannot tell`,
				c.level.Name, strings.Join(suspects, ", "))))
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
}

// decideWithRowClaims decides the history together with the claims about its rows. If it finds a commit order that can
// stand in for that of the pass o, it puts it there, so that a proof shows the claims too.
func (c *checker) decideWithRowClaims(o *plan.Outcome, rows []spec.RowClaims) (part spec.Part) {
	if len(rows) == 0 {
		return spec.Part{Kind: spec.Consistent}
	}
	states := o.States + rowCheckStates + rowCheckStatesEach*int64(c.view.N)
	for _, key := range o.Keys {
		states += key.States
	}
	part.Kind = spec.Unknown
	c.budget.Run(func() {
		p, err := c.question.IsolationProblem(c.budget, nil)
		if err != nil {
			return
		}
		p.Uses = p.Uses.WithRowClaims(rows)
		p.Budget = c.untilGivingUp(c.budget, states)
		// A statement finds the latest state of its row. Only at a level without lost updates is that also the state
		// that its transaction reads.
		if !p.Strength.KeepsUpdates() {
			p.Strength = txn.ReadCommitted
		}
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
