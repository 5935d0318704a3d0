package anomaly

import (
	"fmt"
	"slices"

	"pinyon/engine/txn"
)

// newTxnStory is newStory, with the rest of the core if that is small.
func (e *explainer) newTxnStory(name Name, culprit int32, ops ...int32) *story {
	if len(e.core.ops) <= MaxOps/2 && len(e.core.inFlight) == 0 {
		ops = append(without(e.shown(nil), union(ops)), ops...)
	}
	return e.newStory(name, culprit, ops...)
}

// txnRef names a transaction by its client, as its text is too long to repeat.
func (s *story) txnRef(x int32) string {
	e, ops := s.e, []Op{}
	if every(s.ops, func(y int32) bool { return y == x || e.v.Process[y] != e.v.Process[x] }) {
		return e.client(x)
	}
	for _, y := range s.ops {
		ops = append(ops, describe(e.s, y, false))
	}
	return e.client(x) + " (" + Places(ops)[slices.Index(s.ops, x)] + ")"
}

func (e *explainer) cellName(cell int32) string {
	return "key " + Clip(e.txns.Cells[cell].Key.Label(), quoted)
}

// tellFlaw tells a read that is impossible in any order.
func (e *explainer) tellFlaw(f *txn.Flaw) *story {
	s := e.newTxnStory(Impossible, f.Txn, f.Other, f.Txn)
	s.linkInOrder()
	who, other, key, value := s.txnRef(f.Txn), s.txnRef(f.Other), e.cellName(f.Cell), valueText(f.Value)
	switch f.Kind {
	case txn.Unwritten:
		if failed := e.failedWrite(f.Txn, f.Value); failed != nil {
			return failed
		}
		s.name, s.conclusion = NeverWritten, fmt.Sprintf("Nobody wrote %s to %s, but %s read it.", value, key, who)
		s.advise(f.Value)
		e.refutes(s.ops) // advice may add one
	case txn.Internal:
		s.conclusion = fmt.Sprintf("What %s read from %s contradicts the other steps of the same transaction.", who, key)
	case txn.Truncated:
		s.conclusion = fmt.Sprintf("What %s read from %s does not start with the initial list.", who, key)
	case txn.Intermediate:
		s.conclusion = fmt.Sprintf("%s read %s from %s, but not the final result of the transaction of %s that wrote it.", who, value, key, other)
	case txn.Duplicate:
		s.name, s.conclusion = DuplicateElement, fmt.Sprintf("%s found %s in %s more often than it was appended.", who, value, key)
	case txn.Diverged:
		list := func(x int32) *txn.Access {
			return e.txns.Reads[x][slices.IndexFunc(e.txns.Reads[x], func(r *txn.Access) bool { return r.Cell == f.Cell })]
		}
		a, b := list(f.Other).List, list(f.Txn).List
		for a[0] == b[0] {
			a, b = a[1:], b[1:]
		}
		s.name = Disagreement
		s.conclusion = fmt.Sprintf("%s found %s in %s where %s found %s, but a list only grows at its end.", who, valueText(b[0]), key, other, valueText(a[0]))
	}
	return s
}

// tellTxnCycle tells a cycle edge by edge, each after the edges that it follows from.
func (e *explainer) tellTxnCycle(cycle []*txn.Edge) *story {
	// End with the edge that is likeliest to be the bug: the last read to miss a write.
	rank := map[txn.EdgeKind]int{txn.Saw: 1, txn.Overwrote: 2, txn.Missed: 3}
	final := slices.MaxFunc(cycle, func(a, b *txn.Edge) int {
		if a.Kind != b.Kind {
			return rank[a.Kind] - rank[b.Kind]
		}
		return e.byReturn(a.From, b.From)
	})
	if final.Read == nil {
		return nil
	}
	at := slices.Index(cycle, final) + 1
	cycle = slices.Concat(cycle[at:], cycle[:at])
	s := e.newTxnStory(OrderCycle, final.Read.Txn, txn.Txns(slices.Concat(final.Because, cycle))...)
	s.sayEdges(slices.Concat(final.Because, cycle[:len(cycle)-1]))
	l, clause := s.txnLink(final)
	l.closes, l.why = true, "but "+l.why
	s.links, s.conclusion = append(s.links, l), clause+", which closes a cycle."
	if len(cycle) == 2 {
		s.nameTxnPair(cycle[0], final, clause)
	}
	return s
}

// nameTxnPair names a cycle of two edges, the second of which clause states.
func (s *story) nameTxnPair(first, final *txn.Edge, clause string) {
	e, r := s.e, final.Read
	switch {
	case final.Kind == txn.Missed && e.writeOf(r.Txn, r.Cell) != nil && e.readsSame(final.To, r):
		s.name, s.context = LostUpdate, append(s.context, clause+".")
		s.conclusion = fmt.Sprintf("%s and %s both read the same version of %s and then changed it, but one of them must come second.",
			s.txnRef(final.To), s.txnRef(r.Txn), e.cellName(r.Cell))
	case first.Kind != txn.Hard:
	case final.Kind == txn.Saw:
		s.name = FutureRead
	case final.Kind == txn.Missed:
		s.name, s.conclusion = StaleRead, clause+"."
		if e.hardLink(first.From, first.To).source == Session {
			s.name, s.detail = SessionBroken, "a client missed its own write"
		} else if e.txns.Cells[r.Cell].IsList && e.writeOf(final.To, r.Cell).Version == txn.Unplaced {
			s.name = LostElement
		} else {
			s.measure(final.To, e.missedWrites(final))
		}
	}
}

// missedWrites lists the writes that preceded the read of a Missed edge, and had
// certainly replaced its version.
func (e *explainer) missedWrites(missed *txn.Edge) (ops []int32) {
	r, c := missed.Read, &e.txns.Cells[missed.Read.Cell]
	for _, w := range c.Writes {
		newer := missed.Because == nil || e.precedes(missed.Because[0].From, w.Txn)
		if c.IsList {
			newer = w.Version == txn.Unplaced || w.Version > r.Version
		}
		if newer && e.precedes(w.Txn, r.Txn) {
			ops = append(ops, w.Txn)
		}
	}
	return ops
}

func (s *story) sayEdges(edges []*txn.Edge) {
	for _, edge := range edges {
		if l, clause := s.txnLink(edge); !slices.Contains(s.links, l) {
			s.sayEdges(edge.Because)
			s.links, s.context = append(s.links, l), append(s.context, clause+".")
		}
	}
}

// txnLink returns the link of an edge, and a clause that states it.
func (s *story) txnLink(edge *txn.Edge) (l link, clause string) {
	e, a, b := s.e, s.txnRef(edge.From), s.txnRef(edge.To)
	if edge.Kind == txn.Hard {
		if l = e.hardLink(edge.From, edge.To); l.source == RealTime {
			return l, fmt.Sprintf("%s finished %sbefore %s started", a, e.gap(edge.From, edge.To), b)
		}
		return l, fmt.Sprintf("%s comes after %s (%s)", b, a, l.why)
	}
	r := edge.Read
	key, isList := e.cellName(r.Cell), e.txns.Cells[r.Cell].IsList
	written := func(x int32) string {
		if isList {
			return fmt.Sprintf("the %s that %s appended", valueText(e.writeOf(x, r.Cell).List[0]), s.txnRef(x))
		}
		return fmt.Sprintf("the %s that %s wrote", valueText(e.writeOf(x, r.Cell).Value), s.txnRef(x))
	}
	l = link{from: edge.From, to: edge.To, source: Value}
	switch edge.Kind {
	case txn.Saw:
		l.why, l.short = "saw its write to "+key, "saw it"
		return l, fmt.Sprintf("%s read %s to %s", b, written(edge.From), key)
	case txn.Missed:
		l.why, l.short, l.missed = key+" was read before it was changed", "must come first", true
		if isList {
			return l, fmt.Sprintf("%s read %s without %s", a, key, written(edge.To))
		}
		if edge.Because == nil {
			return l, fmt.Sprintf("%s read the initial value of %s, not %s", a, key, written(edge.To))
		}
		return l, fmt.Sprintf("%s read %s to %s, which is older than %s", a, written(edge.Because[0].From), key, written(edge.To))
	}
	l.why, l.short = "wrote a later version of "+key, "wrote later"
	return l, fmt.Sprintf("What %s read from %s shows that %s came before %s", s.txnRef(r.Txn), key, written(edge.From), written(edge.To))
}
