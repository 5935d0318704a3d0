package measure

// This file implements --anomalies. A check stops at the first violation. CountAnomalies instead lists all the
// anomalies that an isolation level forbids in a history of transactions, such as 12 cases of write skew and 3
// lost updates. Package txn finds them, package taxonomy names them, and this file groups them by name.

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/budget"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// Census lists the anomalies of a history of transactions. Each anomaly has a culprit: the transaction whose read
// completes it. For a cycle that is a convention, mostly its last read. No two of one kind have the same culprit.
type Census struct {
	Classes []AnomalyClass // the most frequent first
	// Complete says that the level holds apart from these anomalies. Otherwise there may be more, and Reason may
	// say why the list stops, such as which budget ran out.
	Complete bool
	Reason   string
}

// AnomalyClass holds the anomalies of one kind.
type AnomalyClass struct {
	Name string // "write skew"
	Code string // "G2-item"; may be empty
	// Cases has the transactions of each anomaly, as positions in the View.
	Cases [][]int32
}

// CountAnomalies finds the anomalies of s that an isolation level forbids. The error
// wraps ErrOptions if the model or the level is not one of transactions.
func CountAnomalies(ctx context.Context, s *spec.Subject, level levels.Level, o strategy.Options) (*Census, error) {
	if !s.Transactional && s.Groups == nil || level.Isolation == nil {
		return nil, fmt.Errorf("%w: --anomalies needs a transactional model, such as list-append, and an "+
			"isolation level", question.ErrOptions)
	}
	// The caller may already have the verdict (Options.Known). Without a violation there is nothing to count.
	if v := knownVerdictAt(o, level.Name); v != nil && v.Kind != spec.Violation {
		return &Census{Complete: v.Kind != spec.Unknown}, nil
	}
	q, b, end, err := strategy.Start(ctx, s, level, o)
	if err != nil {
		return nil, err
	}
	defer end()
	var p txn.Problem // the input of package txn; the nil below leaves out the operations of models without transactions
	if ranOut := b.Run(func() { p, err = q.IsolationProblem(b, nil) }); ranOut != "" {
		return &Census{Reason: budget.Reason(ranOut)}, nil
	} else if err != nil || len(q.Rules.Findings) > 0 {
		// The isolation checker does not support this model, or the hints contradict each other.
		return &Census{}, nil
	}
	// The search uses the taxonomy to rank the cycles that it finds by severity.
	p.Forbids = taxonomy.Forbids(p.Strength)
	found := p.Anomalies()
	// Anomalies removes the read that completes each anomaly that it finds, and searches on, so no two in Independent
	// rest on the same such read. Overlapping has short cycles of the whole history, which may pass through those reads
	// again, or be allowed by the level. So they are listed only if their kind is forbidden and would be missing.
	isAllowed := func(a *txn.Anomaly) bool { return mayAllow(q, a) }
	classes := classify(q, found.Independent)
	for _, k := range classify(q, slices.DeleteFunc(found.Overlapping, isAllowed)) {
		if !slices.ContainsFunc(classes, k.sameKind) {
			classes = append(classes, k)
		}
	}
	// The reads that are left fit the level, so whatever fails now is due to the rows that the statements found.
	if rows := q.RowClaims(false /* guesses */); len(rows) > 0 && found.Complete {
		p.Uses = found.Rest
		found = p.WithRowClaims(rows).Anomalies()
		wrongCounts := AnomalyClass{Name: taxonomy.WrongRowCount}
		for _, k := range classify(q, found.Independent) {
			wrongCounts.Cases = append(wrongCounts.Cases, k.Cases...)
		}
		if wrongCounts.Cases != nil {
			algo.SortFunc(wrongCounts.Cases, slices.Compare)
			classes = append(classes, wrongCounts)
		}
	}
	// A model may have a rule of its own for every level, such as that no SQL row is inserted twice.
	if broken := q.BrokenRule(); broken != nil {
		proof := broken.Proof
		proof.Translate(func(x int32) int32 { return q.Whole[x] })
		classes = append(classes, AnomalyClass{Name: proof.Finding.Name, Cases: [][]int32{proof.Ops}})
		found.Complete = false // the rule gives only its first case
	}
	algo.SortFunc(classes, func(a, b AnomalyClass) int {
		return cmp.Or(len(b.Cases)-len(a.Cases), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Code, b.Code))
	})
	// The operations of a model without transactions were not examined.
	return &Census{Classes: classes, Complete: found.Complete && s.TransactionalFor(q.View), Reason: found.Reason}, nil
}

// mayAllow reports whether a is a dependency cycle of a kind that the level may allow. An anomaly with a Flaw is
// no cycle, but a read that is wrong by itself, such as a read of an aborted write.
func mayAllow(q *question.Question, a *txn.Anomaly) bool {
	// Repeatable read allows only phantoms: cycles through a row that a scan did not find.
	if q.Level.Isolation.Strength == txn.Repeatable {
		return a.Flaw == nil && a.Shape.Phantom
	}
	if a.Flaw != nil {
		return false
	}
	// Shape describes the edges of the cycle, and the taxonomy gives its kind.
	weakestThatForbids := taxonomy.Of(a.Shape, q.Level.Isolation.Strength).Breaks
	return !q.Level.Isolation.Implies(*txn.LevelNamed(weakestThatForbids))
}

func (k AnomalyClass) sameKind(other AnomalyClass) bool {
	return k.Name == other.Name && k.Code == other.Code
}

// classify groups anomalies by kind. A class gets one case for each culprit (see Census). A case lists the
// transactions of the cycle, or else all that the anomaly rests on.
func classify(q *question.Question, list []*txn.Anomaly) (classes []AnomalyClass) {
	counted := map[[2]int]bool{} // by index in classes, and culprit
	for _, a := range list {
		kind := taxonomy.Of(a.Shape, q.Level.Isolation.Strength)
		class := AnomalyClass{Name: kind.Name, Code: kind.Code}
		i := slices.IndexFunc(classes, class.sameKind)
		if i < 0 {
			i = len(classes)
			classes = append(classes, class)
		}
		if counted[[2]int{i, int(a.Culprit)}] {
			continue
		}
		txns := a.Txns
		counted[[2]int{i, int(a.Culprit)}] = true
		if a.Cycle != nil {
			txns = txn.Txns(a.Cycle)
		}
		for k, x := range txns {
			txns[k] = q.Whole[x]
		}
		algo.Sort32(txns)
		classes[i].Cases = append(classes[i].Cases, txns)
	}
	for i, k := range classes {
		algo.SortFunc(k.Cases, slices.Compare)
		classes[i].Cases = slices.CompactFunc(k.Cases, slices.Equal)
	}
	return classes
}
