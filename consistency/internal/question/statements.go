package question

// This file accounts for everything that the oracles state. An oracle lists its statements without knowing the level,
// and the clauses that test them are built from its Rules alone. So each statement is either tested, or the gate has a
// reservation about it.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// clauseOfAspect has the kind of clause that tests each aspect of a statement.
var clauseOfAspect = []struct {
	aspect order.Aspects
	kind   spec.ClauseKind
}{
	{order.AboutOrder, spec.ClauseHints},
	{order.AboutReads, spec.ClauseReads},
	{order.AboutPositions, spec.ClausePositions},
	{order.AboutNumbering, spec.ClauseNumbering},
	{order.AboutGaps, spec.ClauseGaps},
}

func clausesTesting(s order.Statement) (kinds []spec.ClauseKind) {
	for _, row := range clauseOfAspect {
		if s.About&row.aspect != 0 {
			kinds = append(kinds, row.kind)
		}
	}
	return kinds
}

// unappliedStatements returns a reservation for each oracle that the level cannot use, and for each statement whose
// hints the history lacks.
func (q *Question) unappliedStatements() (list []Reservation) {
	for _, o := range q.unapplied {
		list = append(list, Reservation{
			Warning: remark.OracleUnused.OfOracle(o.Name),
			Kind:    spec.ClauseHints, Name: o.Name, What: "oracle " + o.Name + " was not used",
			Why:    "level " + q.Level.Name + " does not depend on the order of operations",
			Advice: "To check without it, pass --oracle none",
		})
	}
	for _, u := range q.oracleUses {
		for _, s := range u.Statements {
			if why := lackOfHints(q.Subject.View, s); why != "" && !s.IsOptional {
				r := u.reservation(remark.RuleNeverApplies.About(s.Name), "oracle %s"+order.NeverApplies, why)
				r.What = s.Name + " of " + r.What
				r.Statement = s.Name
				list = append(list, r)
			}
		}
	}
	return list
}

// lackOfHints says which hints of the statement no write or no read of v has, or returns "".
func lackOfHints(v *history.View, s order.Statement) string {
	for kind, names := range [][]string{s.WriteHints, s.ReadHints} {
		isOfKind := func(op int32) bool { return !v.Info[op] && (v.Read == nil || v.Read[op] == (kind == 1)) }
		hasHints := func(op int32) bool {
			return isOfKind(op) && !slices.ContainsFunc(names, func(name string) bool { return !v.Hints[name].Has(op) })
		}
		if names != nil && slices.ContainsFunc(v.Positions(), isOfKind) && !slices.ContainsFunc(v.Positions(), hasHints) {
			return fmt.Sprintf("no completed %s has %s", []string{"write", "read"}[kind], phrase.And(names))
		}
	}
	return ""
}

// describeStatements returns the Statements of a verdict of this kind.
func (g *gate) describeStatements(verdict spec.Kind) (described []spec.Statement) {
	for _, o := range slices.Concat(g.Oracles, g.unapplied) {
		for _, s := range o.AllStatements() {
			one := spec.Statement{Oracle: o.Name, Text: s.Text, Clauses: clausesTesting(s)}
			if verdict != spec.Violation {
				one.Unchecked = g.uncheckedPartOf(o.Name, s)
			}
			described = append(described, one)
		}
	}
	return described
}

// uncheckedPartOf sums up the reservations that concern a statement of the named oracle.
func (g *gate) uncheckedPartOf(oracle string, s order.Statement) string {
	if why := lackOfHints(g.Subject.View, s); why != "" {
		return why
	}
	var unchecked []string
	for _, r := range g.reservations {
		// Every aspect rests on the order that the oracle derives from its hints.
		concernsAspect := slices.Contains(clausesTesting(s), r.Kind) || r.Kind == spec.ClauseHints && s.About != 0
		concernsStatement := r.Statement == "" && concernsAspect || r.Statement != "" && r.Statement == s.Name
		if concernsStatement && (r.Name == "" || r.Name == oracle) {
			unchecked = algo.AppendNew(unchecked, r.What)
		}
	}
	return strings.Join(unchecked, "; ")
}

// oraclesOf returns the names of the oracles that have a source of hard order which passes the test.
func (q *Question) oraclesOf(test func(*order.Source) bool) (names []string) {
	for i := range q.Rules.Hard {
		if source := &q.Rules.Hard[i]; source.Hint && !source.RepeatsRealTime() && test(source) {
			names = algo.AppendNew(names, oracleOf(source))
		}
	}
	return names
}

// oracleOf returns the name of the oracle that added a source, which is named "ORACLE" or "ORACLE: RULE".
func oracleOf(source *order.Source) string {
	name, _, _ := strings.Cut(source.Name, ": ")
	return name
}
