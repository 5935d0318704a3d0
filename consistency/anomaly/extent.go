package anomaly

// This file says when an anomaly began, how often it showed, and whether it outlasted the fault before it. An Anomaly
// cannot tell, because its core is one case, chosen for being small.
//
// The cases come from the first of four sources that applies. Stale reads are all measured (internal/scope/ages.go).
// A replay along the hints finds all lost writes or wrong results. Anomalies of transactions are listed by a census.
// Of any other anomaly, only the cases that were explained are known.
// Each case is represented by one operation, and happens when that operation returns.

import (
	"cmp"
	"context"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/faults"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/budget"
	"pinyon/internal/algo"
)

// Extent describes all known cases of an anomaly in a history, on every key.
type Extent struct {
	// Name is the anomaly that is counted. It is StaleRead also if stale reads came with an anomaly of another name.
	// Under a bound on staleness, only the reads beyond the bound count.
	Name  Name `json:"name"`
	Count int  `json:"count"`
	// Unit says what a replay along the hints has counted, such as "lost write", and IDs has the id of each. Both are
	// empty if the cases come from another source.
	Unit string  `json:"unit,omitempty"`
	IDs  []int64 `json:"operations,omitempty"`
	// Complete is false if there may be more cases, which may also be earlier than First or later than Last.
	Complete bool        `json:"complete"`
	Nodes    []NodeCount `json:"nodes"` // the node with the most cases first; empty if nodes were not recorded
	// First and Last are the cases that returned first and last. Each is the operation whose result is impossible,
	// or else the last to return of the operations that conflict.
	First Op `json:"first"`
	Last  Op `json:"last"`
	// Cases has the index into the history of each case.
	Cases []int32 `json:"-"`

	// Fault preceded First, which does not prove it to be the cause. Of the faults that were active while First ran, it
	// is the last to begin, but one that singles out the node of First is preferred. If none was active, it is the last
	// to have healed. It is nil if no fault had begun.
	Fault *Fault `json:"fault,omitempty"`
	// ActiveFaults counts the faults that were active while First ran.
	ActiveFaults int `json:"active_faults"`
	// AfterHealing counts the cases that were called after Fault had healed, and returned before the next fault. The
	// last of them was called Outlasted nanoseconds after the healing. The next fault is the first to begin after
	// First.
	AfterHealing int   `json:"after_healing"`
	Outlasted    int64 `json:"outlasted_ns"`
	// AfterNextFault counts the cases that returned after the next fault had begun, which may have caused them anew.
	AfterNextFault int `json:"after_next_fault"`
	// WithoutFault counts all cases that ran while no fault was active. It is 0 if Fault is nil.
	WithoutFault int `json:"without_fault"`

	// LaterReads counts the measured reads at Nodes that were called after Last had returned. It is nil unless all
	// reads were measured.
	LaterReads *int `json:"later_reads,omitempty"`
	// LaterUnmeasured counts the other reads at Nodes after Last. They look stale, but may have seen an update that does
	// not say what it leaves.
	LaterUnmeasured int `json:"later_unmeasured,omitempty"`

	_ struct{}
}

// NodeCount says how many cases of an anomaly a node served.
type NodeCount struct {
	Node  string `json:"node"`
	Count int    `json:"count"`

	_ struct{}
}

// End returns when the operation returned, or when it was called if it is pending.
func (op Op) End() int64 { return *cmp.Or(op.Return, &op.Invoke) }

// Showing returns the operation that shows the anomaly: the culprit, or else the last of Ops to return. Ops must not be
// empty.
func (a *Anomaly) Showing() Op {
	if i := slices.IndexFunc(a.Ops, func(op Op) bool { return op.Culprit }); i >= 0 {
		return a.Ops[i]
	}
	return slices.MaxFunc(a.Ops, byEnd)
}

func byEnd(a, b Op) int { return cmp.Or(cmp.Compare(a.End(), b.End()), cmp.Compare(a.At, b.At)) }

// ForbiddenReads returns the reads that are staler than the level allows, as positions in the Subject's View. It
// returns nil if the level sets no such limit, or if the reads cannot be measured.
func (c *Case) ForbiddenReads(ctx context.Context) []int32 {
	b, end := budget.Start(ctx, 0, 0, 0)
	defer end()
	c.shared.Budget = b
	return c.current().MeasureReads().Forbidden
}

// ReplayedExtent returns the extent of a, if a replay along the hints has found its other cases. Otherwise it returns
// nil. c must have explained a.
func (c *Case) ReplayedExtent(a *Anomaly) *Extent {
	if a.cases == nil {
		return nil
	}
	extent := c.extentOf(a.Name, algo.Map(a.cases.Ops, c.outline))
	extent.Unit = a.cases.Unit
	extent.Complete = a.cases.IsComplete
	extent.IDs = algo.Map(a.cases.Ops, func(x int32) int64 { return story.Describe(c.Subject, x).ID })
	return extent
}

// StaleExtent returns the extent of the stale reads that the level forbids, if a is about such reads. Otherwise, or if
// the reads cannot be measured, it returns nil. c must have explained a.
func (c *Case) StaleExtent(ctx context.Context, a *Anomaly) *Extent {
	stale := algo.Map(c.ForbiddenReads(ctx), c.outline)
	reads := c.shared.MeasureReads() // ForbiddenReads has made this measurement, and it is kept
	v := c.Subject.View
	shown := a.Showing()
	complete := reads.Complete
	switch {
	case slices.ContainsFunc(stale, func(op Op) bool { return op.At == shown.At }):
	case len(stale) > 0 && a.Name == Inversion: // the write that it missed was not acknowledged yet
	case len(stale) > 0 && a.Name == StaleRead && shown.Culprit: // it takes more than the measurement to show this one
		stale = append(stale, shown)
		complete = false
	default:
		return nil
	}
	extent := c.extentOf(StaleRead, stale)
	extent.Complete = complete
	extent.LaterReads = new(0)
	served := algo.SetOf(stale, func(op Op) string { return op.Node })
	for x := range int32(v.N) {
		if v.Invoke[x] <= extent.Last.End() || !served[v.NodeName[v.Node[x]]] {
			continue
		}
		switch reads.SightOf(x) { // a refused compare-and-set, for one, is neither of these
		case consistency.Measured:
			*extent.LaterReads++
		case consistency.Unsettled:
			extent.LaterUnmeasured++
		}
	}
	return extent
}

// CensusExtent returns the extent of the kind of anomaly that a is, or nil if census does not list that kind. It is
// never complete, since a census counts a read that is part of two anomalies only once.
func (c *Case) CensusExtent(a *Anomaly, census *consistency.Census) *Extent {
	i := slices.IndexFunc(census.Classes, func(class consistency.AnomalyClass) bool {
		return class.Name == string(a.Name) && class.Code == a.Code
	})
	if i < 0 {
		return nil
	}
	var cases []Op
	for _, transactions := range census.Classes[i].Cases {
		if len(transactions) > 0 {
			cases = append(cases, slices.MaxFunc(algo.Map(transactions, c.outline), byEnd))
		}
	}
	if cases == nil {
		return nil
	}
	// The census may have missed the explained case. If that is the earliest, it takes the place of another, so that
	// the count remains the census's.
	algo.SortFunc(cases, byEnd)
	if explained := slices.MaxFunc(a.Ops, byEnd); byEnd(explained, cases[0]) < 0 {
		cases[0] = explained
	}
	return c.extentOf(a.Name, cases)
}

// ExplainedExtent returns the extent of those anomalies that are of the same kind as the first.
func (c *Case) ExplainedExtent(anomalies []*Anomaly) *Extent {
	var cases []Op
	for _, a := range anomalies {
		if a.Name == anomalies[0].Name && a.Code == anomalies[0].Code && len(a.Ops) > 0 {
			cases = append(cases, a.Showing())
		}
	}
	algo.SortFunc(cases, byEnd)
	// One operation, such as a scan, may be at fault on several keys.
	cases = slices.CompactFunc(cases, func(a, b Op) bool { return a.At == b.At })
	return c.extentOf(anomalies[0].Name, cases)
}

// outline returns the place, node and times of the operation at position x of the Subject's View. That is much
// cheaper than to describe it.
func (c *Case) outline(x int32) Op {
	v := c.Subject.View
	op := Op{At: v.Ops[x], Node: v.NodeName[v.Node[x]], Invoke: v.Invoke[x]}
	if !v.Info[x] {
		op.Return = &v.Return[x]
	}
	return op
}

// extentOf summarizes cases, which must not be empty, and may be outlines.
func (c *Case) extentOf(name Name, cases []Op) *Extent {
	inFull := func(op Op) Op {
		if x, found := slices.BinarySearch(c.Subject.View.Ops, op.At); found {
			return describe(c.Subject, int32(x), false)
		}
		return op // a failed operation, which an explanation has described
	}
	extent := &Extent{
		Name:  name,
		Count: len(cases),
		Nodes: countByNode(cases),
		First: inFull(slices.MinFunc(cases, byEnd)),
		Last:  inFull(slices.MaxFunc(cases, byEnd)),
		Cases: algo.Map(cases, func(op Op) int32 { return op.At }),
	}
	if c.About != nil {
		all := faults.Read(c.About)
		extent.findFault(all)
		extent.countAfterHealing(algo.SortedFunc(cases, byEnd), all)
	}
	return extent
}

func countByNode(cases []Op) []NodeCount {
	counts := map[string]int{}
	for _, op := range cases {
		counts[op.Node]++
	}
	delete(counts, "")
	nodes := []NodeCount{}
	for _, node := range algo.SortedKeys(counts) {
		nodes = append(nodes, NodeCount{Node: node, Count: counts[node]})
	}
	algo.SortStableFunc(nodes, func(a, b NodeCount) int { return b.Count - a.Count })
	return nodes
}
