package oracles

// This file applies the hint start_ts, which says at which timestamp a transaction took its snapshot. A read-only
// transaction simply stands at that timestamp. One that writes stands at its commit, so its start goes into
// order.Starts.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

const startHint = "start_ts"

// withStarts returns the document for v. If v has start timestamps, it sorts the reads by those.
func (d *document) withStarts(v *history.View, r *order.Rules) *document {
	if !d.ordersCommits || v.Hints[startHint] == nil {
		return d
	}
	with := *d
	with.orderBy = new(*d.orderBy)
	with.orderBy.read = anyParts([]string{startHint})
	with.orderBy.byKind = true
	with.hasStarts = true
	var obstacle string
	switch {
	case d.design.reads != readsExact:
		obstacle = fmt.Sprintf("with %s=%s no timestamp describes a snapshot", readsSetting, d.design.reads)
	case d.design.serialOrder == serialDiffers:
		obstacle = fmt.Sprintf("with %s=%s the timestamps are no serial order", serialOrder, serialDiffers)
	case !with.hasOneNotation(v):
		obstacle = "it is not written like " + d.orderBy.write[0].name
	default:
		return &with
	}
	const advice = "if it is not the timestamp of a snapshot, rename it"
	isReadWithStart := func(op int32) bool { return v.Read != nil && v.Read[op] && v.Hints[startHint].Has(op) }
	if !slices.ContainsFunc(v.Positions(), isReadWithStart) {
		r.Omit("%s is not used, since %s; %s", startHint, obstacle, advice)
		return d
	}
	// Beside a start timestamp, the commit timestamp of a read-only transaction may be anything, such as 0.
	with.orderBy.read = nil
	with.hasStarts = false
	r.Omit("%s is not used, and read-only transactions are not ordered, since %s; %s", startHint, obstacle, advice)
	return &with
}

// hasOneNotation reports whether the hints by which d sorts can all be compared with each other.
func (d *document) hasOneNotation(v *history.View) bool {
	read, _ := d.readPrinted(v)
	lengths := map[int]bool{}
	for _, name := range d.sortedHints() {
		column := v.Hints[name]
		if column != nil && read == v && hasPrinted(v, column) {
			return false
		}
		for op := range int32(v.N) {
			if list, isList := column.List(op); isList {
				lengths[len(list)] = true
			} else if n, isInt := column.Int(op); isInt && n != 0 { // 0 comes first in every notation
				lengths[1] = true
			}
		}
	}
	return len(lengths) <= 1
}

// timestamp is the commit_ts or the start_ts of an operation.
type timestamp struct {
	op      int32
	isStart bool
	numbers []int64
}

// startsOf returns the start timestamps of the transactions, or nil if none that writes has one. p has the places of a
// document from withStarts, and c their order.
func (n *numberedView) startsOf(p *places, c *order.Clock, r *order.Rules) *order.Starts {
	writes := algo.Filter(n.Positions(), func(op int32) bool { return !n.Read[op] })
	hasStart := func(op int32) bool { return complete(p.o.read, p.columns[1], op) }
	if !slices.ContainsFunc(writes, hasStart) {
		return nil
	}
	if lacking := algo.Count(writes, func(op int32) bool { return !n.Info[op] && !hasStart(op) }); lacking > 0 {
		r.Omit("%s is missing from %d of the transactions that write, so their snapshots are not checked", startHint, lacking)
	}
	starts := &order.Starts{
		Snapshot:       slices.Repeat([]int64{order.InNever}, n.N),
		EarliestCommit: slices.Repeat([]int64{order.InNever}, n.N),
		LatestCommit:   slices.Repeat([]int64{order.OutNever}, n.N),
		DescribeCommit: p.describe,
		DescribeSnapshot: func(op int32) string {
			if !hasStart(op) {
				return p.describe(op)
			}
			return describeHints(n.View, op, []string{startHint})
		},
	}
	// A commit gets twice the rank of its timestamp. A snapshot gets one more, since it holds the commits of that rank.
	stamps := n.sortedTimestamps(p)
	number := int64(0)
	for i, stamp := range stamps {
		if i > 0 && !slices.Equal(stamps[i-1].numbers, stamp.numbers) {
			number += 2
		}
		op := stamp.op
		switch {
		case !stamp.isStart:
			starts.EarliestCommit[op] = number
			starts.LatestCommit[op] = number
		case !n.Read[op] && starts.LatestCommit[op] == order.OutNever:
			starts.EarliestCommit[op] = number // it may have no commit_ts, as after a timeout
		}
		if stamp.isStart {
			// A pending transaction may have committed at that same timestamp.
			starts.Snapshot[op] = number + int64(algo.OneIf(!n.Info[op]))
		}
	}
	for _, op := range writes {
		if c.Out[op] == order.OutNever { // the store's design may make a commit_ts a mere bound
			starts.LatestCommit[op] = order.OutNever
		} else if c.In[op] == order.InNever {
			starts.EarliestCommit[op] = order.InNever
		}
		switch snapshot, commit := starts.Snapshot[op], starts.LatestCommit[op]; {
		case snapshot <= commit:
		case snapshot == commit+1: // no transaction sees its own commit
			starts.Snapshot[op] = commit
		case n.Info[op]: // the hints of a pending transaction may be from an attempt that failed
			starts.Snapshot[op] = order.InNever
		default:
			words := fmt.Sprintf("a transaction has %s, which is after its own %s", starts.DescribeSnapshot(op), p.describe(op))
			r.Findings = append(r.Findings, order.Finding{Ops: []int32{op}, Words: words})
		}
	}
	return starts
}

// sortedTimestamps returns the timestamps of all commits and snapshots, in ascending order.
func (n *numberedView) sortedTimestamps(p *places) (stamps []timestamp) {
	add := func(op int32, isStart bool, column *history.Column) {
		stamps = append(stamps, timestamp{op: op, isStart: isStart, numbers: numbers(column, op, new([1]int64))})
	}
	for op := range int32(n.N) {
		if _, columns := p.at(op); p.has(op) {
			add(op, n.Read[op], columns[0])
		}
		if !n.Read[op] && complete(p.o.read, p.columns[1], op) {
			add(op, true, p.columns[1][0])
		}
	}
	slices.SortStableFunc(stamps, func(a, b timestamp) int { return slices.Compare(a.numbers, b.numbers) })
	return stamps
}
