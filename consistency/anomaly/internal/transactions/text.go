package transactions

// This file turns a flaw or a cycle of transactions, which transactions.go has found, into a story with links and
// sentences. tellFlaw and tellTxnCycle are its entry points. The wording for counters and for tables is in
// counters.go and scans.go.
//
// An edge on a register may itself need a proof. For example, "T1 missed T3's write" may hold because T1 read from
// T2, and T3 overwrote T2. Edge.Because holds such a path, and its edges are stated first. Edge.Lasted marks a Missed
// edge from a scan with another kind of proof: a transaction after the scan still saw the row that it missed. A cell
// that Grows is a list or a set (IsSet), whose reads show the order of its versions directly. Access.Version numbers
// those versions, and Access.List has the elements that a write added.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// newTxnStory begins a story about ops that is named after shape. If the core is small and has nothing pending,
// the story also shows the rest of the core, before ops.
func newTxnStory(e *cores.Explorer, shape txn.Shape, culprit int32, ops ...int32) *story.Story {
	if len(e.Core.Ops) <= cores.MaxOps/2 && len(e.Core.InFlight) == 0 {
		ops = append(opset.Without(e.Shown(nil), opset.Union(ops)), ops...)
	}
	s := story.New(e, "", culprit, ops...)
	s.Name, s.Code = nameOf(e.Scope, shape)
	return s
}

// nameOf returns the name and the code, such as "G2-item", of an anomaly with this shape at the checked level.
func nameOf(sc *scope.Scope, shape txn.Shape) (name string, code string) {
	kind := taxonomy.Of(shape, sc.Txns.Strength)
	return kind.Name, kind.Code
}

// tellFlaw returns the story of a read that is impossible in any order. f.Txn made the read, and f.Other is the
// second transaction involved, or f.Txn again. f.Rival is the element that conflicts with f.Value.
func tellFlaw(e *cores.Explorer, f *txn.Flaw) *story.Story {
	e.Flaw = f
	if f.Scan != nil {
		return tellScanFlaw(e, f)
	}
	if e.IsCounter(f.Cell) && f.Kind != txn.Unrepeatable {
		return tellUnreachedCounter(e, f)
	}
	// An element that is in a list twice may come from a failed append that the client retried. At
	// ReadUncommitted, seeing that append is not the anomaly.
	retried := f.Kind == txn.Duplicate && !e.Txns.Cells[f.Cell].IsSet && e.Txns.Strength > txn.ReadUncommitted
	if f.Kind == txn.Unwritten || retried {
		if s := abortedRead(e, f.Txn, f.Cell, f.Value); s != nil {
			return s
		}
	}
	s := newTxnStory(e, txn.Shape{Flaw: f.Kind}, f.Txn, f.Other, f.Txn)
	s.Cells = []int32{f.Cell}
	s.LinkInOrder()
	who := s.TxnRef(f.Txn)
	other := s.TxnRef(f.Other)
	key := story.CellName(e, f.Cell)
	value := wording.ValueText(f.Value)
	switch f.Kind {
	case txn.Unwritten:
		s.Conclusion = fmt.Sprintf("Nobody wrote %s to %s, but %s read it.", value, key, who)
		origins.Advise(s, f.Value)
		// Advise may have added a write to s.Ops, which the core must then include.
		e.AcceptSeeds(s.Ops)
	case txn.Internal:
		s.Conclusion = sayInternal(s, f)
	case txn.Truncated:
		s.Conclusion = fmt.Sprintf("What %s read from %s lacks the initial elements.", who, key)
	case txn.Intermediate:
		s.Conclusion = fmt.Sprintf("%s read %s from %s, "+
			"but not the final result of the transaction of %s that wrote it.", who, value, key, other)
		if s.Name == taxonomy.OutOfOrder {
			s.Conclusion = fmt.Sprintf("%s found %s in %s, "+
				"but not after all that %s had appended before it in the same transaction.", who, value, key, other)
		}
	case txn.Duplicate:
		s.Conclusion = fmt.Sprintf("%s found %s in %s more often than it was added.", who, value, key)
	case txn.Unrepeatable:
		s.Conclusion = fmt.Sprintf("%s read %s twice, and got different results although it did not cause the change.",
			who, key)
	case txn.Interleaved:
		s.Conclusion = fmt.Sprintf("%s found %s after %s in %s, in the middle of what %s appended in one transaction.",
			who, wording.ValueText(f.Rival), value, key, other)
	case txn.Diverged:
		s.Conclusion = fmt.Sprintf("%s %s %s in %s where %s %s %s, but each version extends the one before.",
			who, foundOrPut(e, f.Txn, f.Cell, f.Value), value, key, other,
			foundOrPut(e, f.Other, f.Cell, f.Rival), wording.ValueText(f.Rival))
	}
	return s
}

// sayInternal says how a read contradicts the writes of its own transaction.
func sayInternal(s *story.Story, f *txn.Flaw) string {
	who := s.TxnRef(f.Txn)
	key := story.CellName(s.Explorer, f.Cell)
	wrote := history.Absent
	for _, step := range s.Explorer.Steps[f.Txn] {
		switch {
		case step.Cell != f.Cell:
		case step.Kind == spec.CellWrite:
			wrote = step.Value
		case step.Kind == spec.CellRead && step.Value == f.Value && wrote != history.Absent && wrote != f.Value:
			return fmt.Sprintf("%s read %s from %s, although its own last write there was %s.",
				who, wording.ValueText(f.Value), key, wording.ValueText(wrote))
		}
	}
	if wrote != history.Absent {
		return fmt.Sprintf("%s read %s from %s before it wrote that itself.", who, wording.ValueText(f.Value), key)
	}
	return fmt.Sprintf("What %s read from %s contradicts its own writes in the same transaction.", who, key)
}

// foundOrPut returns the verb for how x shows the place of the element v in a list: "found" if x read v, and "put"
// if x appended v to a list that it had read.
func foundOrPut(e *cores.Explorer, x, cell int32, v history.Value) string {
	if slices.ContainsFunc(e.Steps[x], func(s spec.CellUse) bool { return s.Cell == cell && slices.Contains(s.List, v) }) {
		return "found"
	}
	return "put"
}

// abortedRead returns the story that x read value from cell although only a failed transaction wrote it. It
// returns nil if no failed transaction explains the read. value is Absent if the failed write's value is not
// known.
func abortedRead(e *cores.Explorer, x, cell int32, value history.Value) *story.Story {
	s := origins.FailedWrite(e, x, value)
	if s != nil {
		s.Name, s.Code = nameOf(e.Scope, txn.Shape{Flaw: txn.Unwritten, Aborted: true})
		s.Cells = []int32{cell}
		if e.Subject.Transactional && value != history.Absent {
			s.Conclusion = fmt.Sprintf("%s read %s from %s. %s wrote that, but %s.",
				s.TxnRef(x), wording.ValueText(value), story.CellName(e, cell),
				s.FailedLabel(), origins.SayFailure(e.Case, s.Failed.At))
		}
	}
	return s
}

// tellTxnCycle returns the story of a cycle. It states the cycle edge by edge, each after the edges that it
// follows from. The last edge closes the cycle, and the transaction of its read is the culprit.
func tellTxnCycle(e *cores.Explorer, cycle []*txn.Edge, shape txn.Shape) *story.Story {
	isPair := len(cycle) == 2 // before joining, since missedWrites does not follow chains
	cycle = joinHintChains(e, cycle)
	final := cycle[len(cycle)-1]
	culprit := final.From
	if final.Read != nil {
		culprit = final.Read.Txn
	}
	named := txn.Txns(slices.Concat(final.Because, cycle))
	s := newTxnStory(e, shape, culprit, named...)
	// newTxnStory may have put the rest of the core before named. Those transactions only supply values, so move them
	// to the end.
	s.Ops = slices.Concat(named, s.Ops[:len(s.Ops)-len(named)])
	sayEdges(s, slices.Concat(final.Because, cycle[:len(cycle)-1]))
	sayNarrowed(s, final)
	l, clause := txnLink(s, final)
	l.Closes = true
	l.Why = "but " + l.Why
	s.Links = append(s.Links, l)
	s.Context = append(s.Context, clause+".")
	s.Conclusion = summarizeCycle(s, cycle)
	// A link that is not part of the cycle only supports one that is.
	for i, l := range s.Links {
		s.Links[i].Supports = !slices.ContainsFunc(cycle, func(edge *txn.Edge) bool {
			return edge.From == l.From && edge.To == l.To && dependencyOf(edge) == l.Dependency
		})
	}
	// If every edge is a row that a scan did not find, without a write that had removed the row, then advice to
	// start from other rows would only hide the anomaly.
	s.AnyStart = !slices.ContainsFunc(cycle, func(edge *txn.Edge) bool {
		return edge.Kind != txn.Missed || edge.Read.Scan == nil || edge.Because != nil && !edge.Lasted
	})
	switch {
	case s.Name == taxonomy.LostUpdate:
		s.Conclusion = fmt.Sprintf("The later of %s and %s changed %s without seeing the other's change.",
			s.TxnRef(final.To), s.TxnRef(culprit), story.CellName(e, final.Cell))
	case !isPair || final.Kind != txn.Missed:
	case s.Name == taxonomy.SessionBroken:
		s.Detail = "a client missed its own write"
	case s.Name == taxonomy.StaleRead:
		staleness.Measure(s, final.To, missedWrites(e, final))
	}
	return s
}

// dependencyOf returns Adya's name for the kind of an edge: write-read, read-write or write-write. It is "" for
// hard order.
func dependencyOf(edge *txn.Edge) string {
	return [...]string{txn.Hard: "", txn.Saw: "wr", txn.Missed: "rw", txn.Overwrote: "ww"}[edge.Kind]
}

// missedWrites measures a stale read. It lists the writers that precede the read of a Missed edge in hard order,
// and had certainly replaced the version that it read.
func missedWrites(e *cores.Explorer, missed *txn.Edge) (ops []int32) {
	r := missed.Read
	c := &e.Txns.Cells[missed.Read.Cell]
	for _, w := range c.Writes {
		// Because is nil if the read saw the initial value, and otherwise starts at the source of the read.
		newer := missed.Because == nil || e.Precedes(missed.Because[0].From, w.Txn)
		if missed.Lasted {
			newer = w.Txn == missed.To // the read is a scan's miss whose source is not known
		}
		if c.Grows {
			newer = w.Version == txn.Unplaced || w.Version > r.Version // Unplaced: no read shows the write
		}
		if newer && e.Precedes(w.Txn, r.Txn) {
			ops = append(ops, w.Txn)
		}
	}
	return ops
}

// sayEdges adds a link and a sentence for each edge that s does not have yet, after those for the edges that it
// follows from.
func sayEdges(s *story.Story, edges []*txn.Edge) {
	for _, edge := range edges {
		if l, clause := txnLink(s, edge); !slices.Contains(s.Links, l) {
			sayEdges(s, edge.Because)
			sayNarrowed(s, edge)
			s.Links = append(s.Links, l)
			// An earlier sentence may have stated the same fact, and drawn a conclusion from it.
			alreadySaid := func(said string) bool { return strings.HasPrefix(said, clause+", so ") }
			if !slices.ContainsFunc(s.Context, alreadySaid) {
				s.Context = append(s.Context, clause+".")
			}
		}
	}
}

// sayNarrowed applies if several transactions wrote the value that the edge's read found. It adds a sentence that
// says why the story takes one of them as the source: that one is the likeliest (Edge.Likely), or hard order rules
// out the others (Edge.NarrowedBy).
func sayNarrowed(s *story.Story, edge *txn.Edge) {
	const likely = "Where several versions fit a read, this explanation uses the version that real time suggests. " +
		"Every other choice is a violation too."
	if edge.Likely && !slices.Contains(s.Context, likely) {
		s.Context = append(s.Context, likely)
	}
	// by names the kind of hard order, such as real time, or is "".
	if by := edge.NarrowedBy(); by != "" {
		why := fmt.Sprintf("Several versions of %s have the value that %s found, "+
			"but %s leaves only one that it can have read.", story.CellName(s.Explorer, edge.Cell), s.TxnRef(edge.Read.Txn), by)
		if edge.Read.Value == history.Null && tableClause(s, edge) != "" {
			why = fmt.Sprintf("At several times %s would not have found %s, but %s leaves only one of them.",
				s.TxnRef(edge.Read.Txn), rowName(s.Explorer, edge.Cell), by)
		}
		s.Context = algo.AppendNew(s.Context, why)
	}
}

// sayWrite names what x did to a cell, as in "the 3 that T1 appended".
func sayWrite(s *story.Story, x, cell int32) string {
	c := &s.Explorer.Txns.Cells[cell]
	switch w := c.WriteBy(x); {
	case s.Explorer.IsCounter(cell):
		_, added := s.Explorer.CounterStepsOf(x, cell)
		return fmt.Sprintf("the %d that %s added", added, s.TxnRef(x))
	case c.IsSet:
		return fmt.Sprintf("the %s that %s added", wording.ValueText(w.List[0]), s.TxnRef(x))
	case c.Grows:
		return fmt.Sprintf("the %s that %s appended", wording.ValueText(w.List[0]), s.TxnRef(x))
	default:
		return fmt.Sprintf("the %s that %s wrote", wording.ValueText(w.Value), s.TxnRef(x))
	}
}

// txnLink returns the link of an edge, and a clause that states it.
func txnLink(s *story.Story, edge *txn.Edge) (l story.Link, clause string) {
	l, clause = plainLink(s, edge)
	if edge.Kind == txn.Missed && edge.Read.Scan != nil {
		l.Why = "a scan did not find " + story.CellName(s.Explorer, edge.Cell)
	}
	return l, cmp.Or(tableClause(s, edge), clause)
}

// plainLink is txnLink without the wording for scans, inserts and deletes. It also adds the edge's cell to
// s.Cells.
func plainLink(s *story.Story, edge *txn.Edge) (l story.Link, clause string) {
	e := s.Explorer
	a := s.TxnRef(edge.From)
	b := s.TxnRef(edge.To)
	if edge.Kind == txn.Hard {
		l = hardLink(e, edge)
		if l.Source == scope.RealTime {
			return l, fmt.Sprintf("%s finished %sbefore %s started", a, e.Gap(edge.From, edge.To), b)
		}
		if l.Source == scope.Session {
			return l, fmt.Sprintf("%s ran before %s in the same session", a, b)
		}
		return l, fmt.Sprintf("%s comes after %s (%s)", b, a, l.Why)
	}
	r := edge.Read
	key := story.CellName(e, edge.Cell)
	cell := &e.Txns.Cells[edge.Cell]
	s.Cells = append(s.Cells, edge.Cell)
	written := func(x int32) string { return sayWrite(s, x, edge.Cell) }
	l = story.Link{
		From:       edge.From,
		To:         edge.To,
		Source:     scope.Value,
		Dependency: dependencyOf(edge),
		Key:        cell.Key.Label(),
		Steps:      stepsOf(e, edge),
	}
	switch edge.Kind {
	case txn.Saw:
		l.Why = "saw its write to " + key
		l.Short = "saw it"
		if e.IsCounter(edge.Cell) {
			return l, counterClause(s, edge, written(edge.From))
		}
		return l, fmt.Sprintf("%s read %s to %s", b, written(edge.From), key)
	case txn.Missed:
		l.Why = key + " was read before it was changed"
		l.Short = "must come first"
		l.Missed = true
		if e.IsCounter(edge.Cell) {
			return l, counterClause(s, edge, written(edge.To))
		}
		if cell.Grows {
			return l, fmt.Sprintf("%s read %s without %s", a, key, written(edge.To))
		}
		if edge.Because == nil || edge.Lasted { // for Lasted, txnLink replaces this clause
			return l, fmt.Sprintf("%s read %s of %s, not %s", a, e.Case.InitialName, key, written(edge.To))
		}
		return l, fmt.Sprintf("%s read %s to %s, which is older than %s",
			a, written(edge.Because[0].From), key, written(edge.To))
	}
	// The remaining kind of edge is Overwrote.
	l.Why = "wrote a later version of " + key
	l.Short = "wrote later"
	if r == nil {
		l.Why = "also changed " + key + ", and cannot have committed first"
		return l, fmt.Sprintf("%s and %s both changed %s, so whichever committed first must be in the other's "+
			"snapshot, and %s is not in the snapshot of %s", a, b, key, b, a)
	}
	return l, fmt.Sprintf("What %s read from %s shows that %s came before %s",
		s.TxnRef(r.Txn), key, written(edge.From), written(edge.To))
}
