package cores

// This file has the Explorer, which holds the work on one violation.

import (
	"cmp"
	"context"
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// MaxOps is the most operations that an Anomaly shows.
const MaxOps = 12

// MaxExamined is the most operations that patterns are looked for in.
const MaxExamined = 64

// Explorer is a view of one violation: the history, the engine's evidence, and the best core so far.
type Explorer struct {
	*scope.Scope
	Case    *scope.Case
	Context context.Context
	Part    *spec.Part // of the verdict
	Key     string     // that failed, or ""
	Proof   spec.Proof // the engine's evidence, in positions of the Scope
	Stuck   int32      // the operation at which the engine's search stopped, or -1
	Pool    []int32    // the operations of the Part, from which a core is chosen
	// ReliesOnHints says that a check of a core is either decided at once or hopeless; see findRelianceOnHints.
	ReliesOnHints bool

	Core Core      // at first the whole Pool
	Flaw *txn.Flaw // the impossible read of a transaction that is being told, or nil
	*Effort

	isPatient   bool // see CheckPatiently
	isForDetail bool // see ForDetail
}

// Fork returns a copy of e, in which another core can be chosen without changing e.
func (e *Explorer) Fork() *Explorer { return new(*e) }

// NewExplorer returns the view of p, which is a part of the verdict of c. b becomes the budget of c.
func NewExplorer(c *scope.Case, b budget.Budget, p *spec.Part) *Explorer {
	c.Budget = b
	e := &Explorer{Case: c, Context: b.Context(), Part: p, Key: cmp.Or(p.Key, p.Culprit), Stuck: -1}
	e.Pool = c.OfOneModel(c.PartOps(e.Key, p.Ops), p)
	if c.Finds != nil && slices.Contains(c.Subject.View.KeyName, "") {
		e.Pool = c.Subject.View.Positions() // an operation without a key may concern any
	}
	local := func(x int32) int32 { return x }
	if ops := e.Pool; len(ops) < c.Subject.View.N && len(c.Oracles) == 0 { // an oracle may need other keys
		e.Scope = c.NewScope(subset.Of(c.Subject, ops, nil))
		e.Pool = e.View.Positions()
		local = func(x int32) int32 { return opset.IndexOf(ops, x) }
	} else {
		if c.Whole == nil || c.Whole.IsUnexamined {
			c.Whole = c.NewScope(c.Subject)
		}
		e.Scope, c.Whole.Pace = c.Whole, c.Pace(c.Whole.View.N)
	}
	if p.Proof != nil {
		e.Proof = *p.Proof
		e.Proof.Ops, e.Proof.Cycle = slices.Clone(p.Proof.Ops), slices.Clone(p.Proof.Cycle)
		e.Proof.Steps, e.Proof.Hinted = nil, nil
		e.Proof.Translate(local)
	}
	if p.Explain != nil {
		e.Stuck = local(p.Explain.Op)
	}
	e.Effort = e.newEffort()
	e.findRelianceOnHints()
	e.Core = Core{Ops: e.Pool, Seeds: e.Suspects(), IsWhole: true}
	return e
}

// Suspects are the operations that the engine named.
func (e *Explorer) Suspects() []int32 {
	ops := append(slices.Clone(e.Proof.Ops), e.Stuck)
	for _, edge := range e.Proof.Cycle {
		ops = append(ops, edge.From)
	}
	return algo.Filter(opset.Union(ops), func(x int32) bool { return x >= 0 })
}

// IsByOrder reports whether the engine has found a contradiction in hard order, or in the hints.
func (e *Explorer) IsByOrder() bool {
	return e.Proof.Kind == spec.ProofHints || e.Proof.Kind == spec.ProofCycle
}

// IsBeyondBound reports whether the engine has measured a read that is staler than a bound allows.
func (e *Explorer) IsBeyondBound() bool { return e.Proof.Finding != nil && e.Proof.Finding.Lag != nil }

// Certain reports whether x completed, and does not count as pending in the core.
func (e *Explorer) Certain(x int32) bool { return e.Completed(x) && !opset.Has(e.Core.InFlight, x) }

// Shown chooses what to draw, by call: the whole core if it is small, else the
// key operations and the last few others.
func (e *Explorer) Shown(key []int32) []int32 {
	ops := opset.Union(e.Core.Ops, key)
	if len(ops) > MaxOps {
		ops = opset.Last(opset.Union(key), MaxOps)
		if len(ops) < 2 && !e.Core.IsWhole {
			ops = opset.Union(ops, opset.Last(e.Returns(e.Core.Ops), 4))
		}
	}
	algo.Sort32Func(ops, e.ByCall)
	return ops
}

// findRelianceOnHints sets ReliesOnHints: the part is long, has many pending updates, and its results may depend on all
// earlier updates. Only the walk decides that, and it needs both the hints and the reads.
func (e *Explorer) findRelianceOnHints() {
	const fewPendingUpdates = 12
	if len(e.Hints.Hard) == 0 || len(e.Pool) <= LargeCore || e.IsUnexamined {
		return
	}
	pending := algo.Count(e.Pool, func(x int32) bool { return !e.Completed(x) && e.IsUpdate(x) })
	hasSmallCores := e.isOftenOverwritten() || e.SeesLatest && e.Elements != nil || e.Txns != nil
	e.ReliesOnHints = pending > fewPendingUpdates && !hasSmallCores
	e.Case.HardWithoutHints = e.Case.HardWithoutHints || e.ReliesOnHints
}

// isOftenOverwritten reports whether the object is like a register, and a fair part of its updates store a known value
// whatever they find. What came before such an update does not matter to later results.
func (e *Explorer) isOftenOverwritten() bool {
	if e.Registers == nil {
		return false
	}
	const maxUpdatesPerOverwrite = 10
	updates := algo.Filter(e.Pool, func(x int32) bool { return e.IsUpdate(x) && e.Completed(x) })
	overwrites := func(x int32) bool { return e.Registers.Written[x] >= 0 && e.Registers.Found[x] < 0 }
	return maxUpdatesPerOverwrite*algo.Count(updates, overwrites) >= len(updates)
}

// OrderOfConflicts returns the order that the level gives two operations on one key. With keys on demand, the hard
// order of a level such as max-staleness lacks its edges to reads, since it cannot know their keys.
func (e *Explorer) OrderOfConflicts() []order.Source {
	if e.Case.ForbidsStaleReads() { // all of real time is hard order already
		return nil
	}
	ofOneKey := e.View.Slice(e.View.Positions())
	ofOneKey.OnDemand = false
	sources, _, _ := e.Case.Level.OrderWith(ofOneKey, nil) // the check has applied this level without an error
	return sources
}
