package consistency

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/engine/txn"
)

// Census lists the anomalies of a history of transactions. They are independent: once
// one is counted, the reads of the transaction that closed it are ignored.
type Census struct {
	Classes []AnomalyClass // the most frequent first
	// Complete says that the level holds apart from them. Otherwise there may be more.
	Complete bool

	_ struct{}
}

// AnomalyClass holds the anomalies of one kind.
type AnomalyClass struct {
	Name string // "write skew"
	Code string // "G2-item"; may be empty
	// Cases has the transactions of each anomaly, as positions in the View.
	Cases [][]int32

	_ struct{}
}

// CountAnomalies finds the anomalies of s that an isolation level forbids. The error
// wraps ErrOptions if the model or the level is not one of transactions.
func CountAnomalies(ctx context.Context, s *spec.Subject, level Level, o Options) (*Census, error) {
	if !s.Transactional && s.Groups == nil || level.isolation == nil {
		return nil, fmt.Errorf("%w: --anomalies needs a transactional model, such as list-append, and an isolation level", ErrOptions)
	}
	c, err := newChecker(s, level.forSubject(s), o)
	if err != nil {
		return nil, err
	}
	defer c.begin(ctx)()
	var p txn.Problem
	if c.budget.Run(func() { p, err = c.problem(nil) }) != "" || err != nil || len(c.rules.Findings) > 0 {
		return &Census{}, nil
	}
	list, complete := p.Anomalies()
	census := &Census{Complete: complete && s.TransactionalFor(c.view)}
	for _, a := range list {
		i := slices.IndexFunc(census.Classes, func(k AnomalyClass) bool { return k.Name == a.Name && k.Code == a.Code })
		if i < 0 {
			i, census.Classes = len(census.Classes), append(census.Classes, AnomalyClass{Name: a.Name, Code: a.Code})
		}
		txns := a.Txns
		if a.Cycle != nil {
			txns = txn.Txns(a.Cycle)
		}
		for k, x := range txns {
			txns[k] = c.whole[x]
		}
		slices.Sort(txns)
		census.Classes[i].Cases = append(census.Classes[i].Cases, txns)
	}
	for _, k := range census.Classes {
		slices.SortFunc(k.Cases, slices.Compare)
	}
	slices.SortFunc(census.Classes, func(a, b AnomalyClass) int {
		return cmp.Or(len(b.Cases)-len(a.Cases), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Code, b.Code))
	})
	return census, nil
}
