package porcupine

// This file has Model.Order, by which the user passes on what the store said about its own order. The function
// becomes an oracle of the engine. The call-order search of check.go knows nothing of oracles, so a partition with an
// Order goes straight to the engine.

import (
	"context"
	"fmt"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// Ordering is what [Model.Order] knows about the order of two operations a and b. It is not in Porcupine.
type Ordering = order.Ordering

// The five answers. A history that contradicts hard order is illegal. Soft order only says what to try first.
const (
	Unordered  = order.Unordered  // nothing is known
	HardBefore = order.HardBefore // a took effect before b
	HardAfter  = order.HardAfter  // a took effect after b
	SoftBefore = order.SoftBefore // a probably took effect before b
	SoftAfter  = order.SoftAfter  // a probably took effect after b
)

// oracleName is what explanations call Model.Order.
const oracleName = "Order"

// newComparison returns m.Order for the View v of a history that has the operations ops.
func newComparison(ctx context.Context, m *Model, ops []Operation, v *history.View) order.Comparison {
	describe := m.withDescriptions().DescribeOperationMetadata
	metadata := func(x int32) string {
		value := ops[v.Ops[x]].Metadata
		return describeSafely(func() string { return describe(value) }, value)
	}
	return order.Comparison{
		Compare:    func(a, b int32) Ordering { return m.Order(ops[v.Ops[a]], ops[v.Ops[b]]) },
		Transitive: m.Transitive,
		Owner:      m,
		Inputs:     v.Ops,
		Stop:       func() bool { return ctx.Err() != nil },
		Describe: func(x int32) string {
			op := ops[v.Ops[x]]
			return fmt.Sprintf("operation %d (client %d, %.200s, Metadata %.200s)",
				v.Ops[x], op.ClientId, plainText(op.Input), plainText(op.Metadata))
		},
		Reason: func(a, b int32) string {
			if ops[v.Ops[a]].Metadata == nil || ops[v.Ops[b]].Metadata == nil {
				return "Model.Order puts it first"
			}
			return fmt.Sprintf("metadata %s comes before %s", metadata(a), metadata(b))
		},
	}
}

// newOracle returns m.Order as an oracle for a history that has the operations ops, and for any part of that history.
func newOracle(m *Model, ops []Operation) order.Oracle {
	return order.Oracle{Name: oracleName, Order: func(v *history.View, r *order.Rules) error {
		return r.AddComparison(newComparison(context.Background(), m, ops, v))
	}}
}

// decideWithOrder is decide for a model that has an Order.
func (p *partition) decideWithOrder(ctx context.Context, m *Model, verbose bool) error {
	if len(p.ops) == 0 {
		p.result.Kind = spec.Consistent
		return nil
	}
	h, _ := newHistory([]partition{*p})
	view := history.NewView(h)
	compared, err := order.NewCompared(view, newComparison(ctx, m, p.ops, view), true)
	if err != nil {
		return fmt.Errorf("Model.Order: %w", err)
	}
	all := order.NewRules(view)
	compared.AddTo(all)
	p.isOrdered = len(all.Hard)+len(all.Soft) > 0
	// The engine may ask for the oracle several times, but the order of all operations is derived only once.
	oracle := newOracle(m, p.ops)
	derive := oracle.Order
	oracle.Order = func(v *history.View, r *order.Rules) error {
		if v.N < len(p.ops) {
			return derive(v, r)
		}
		compared.AddTo(r)
		r.Unused = nil // only all partitions together can show that; see warnIfUnordered
		return nil
	}
	p.oracles = []order.Oracle{oracle}

	// A timeout must be free to go anywhere after its call, so that it can be added to a witness afterwards.
	isFree := func(op int32) bool { return ctx.Err() == nil && !compared.Orders(op) }
	err = p.decideWithoutFirstTry(ctx, m, verbose, isFree)
	if failure := compared.Err(); failure != nil {
		return fmt.Errorf("Model.Order: %w", failure)
	}
	return err
}

// warnIfUnordered adds a warning to a pass if Model.Order had pairs to compare, and ordered none in any partition.
func warnIfUnordered(to *spec.Remarks, parts []partition) {
	hadPairs := slices.ContainsFunc(parts, func(p partition) bool { return p.oracles != nil && len(p.ops) > 1 })
	isOrdered := slices.ContainsFunc(parts, func(p partition) bool { return p.isOrdered })
	if !hadPairs || isOrdered {
		return
	}
	const brief = "Model.Order puts no operation before another"
	text := brief + ", so the check has not tested it. Make sure that Metadata has the type that Order expects"
	to.AddRemarks(remark.OracleUnused.Warning(brief, text))
}

// withEarlyTimeouts returns witness with the pending operations of h that it lacks, each as early as real time allows.
// It returns nil if the model refuses that order.
//
// Some models, such as etcd's, keep a set of possible states, which each timeout doubles and each result narrows down
// again. They could not take many timeouts in a row at the end, where completeWitness puts them.
func withEarlyTimeouts(ctx context.Context, m *Model, h *engineHistory, witness []int32) []int32 {
	if len(witness) == len(h.Ops) {
		return nil
	}
	var missing []int32
	calls := make([]int64, len(h.Ops))
	for x, place := range order.Places(witness, len(h.Ops)) {
		calls[x] = h.Ops[x].Invoke
		if place < 0 {
			missing = append(missing, int32(x))
		}
	}
	order.SortBy(missing, calls)
	// Go backwards, and put each missing operation right after the last one that returned before its call.
	all := make([]int32, 0, len(h.Ops))
	addCalledAfter := func(time int64) {
		for len(missing) > 0 && calls[missing[len(missing)-1]] > time {
			all = append(all, missing[len(missing)-1])
			missing = missing[:len(missing)-1]
		}
	}
	for _, x := range slices.Backward(witness) {
		addCalledAfter(h.Ops[x].Return)
		all = append(all, x)
	}
	addCalledAfter(math.MinInt64)
	slices.Reverse(all)

	isLegal := func() bool {
		current, ok := m.Init(), true
		for i := 0; ok && i < len(all); i++ {
			ok, current = m.step(ctx, current, h.Ops[all[i]].In.in, h.Ops[all[i]].In.out)
		}
		return ok
	}
	if !falseIfPanics(isLegal) {
		return nil
	}
	return all
}
