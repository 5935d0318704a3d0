package losses

// This file prepares the search for lost writes (lost.go). That search applies to any object that collects
// elements: a string that is appended to, a log, a set, or the lists and sets in a transactional store. This file
// translates the history of each into one form, a growth: which operations add an element, which may remove one,
// and which results show elements.
//
// For example, in a set, "add 3" is an addition, and "contains 3 = false" is an observation of the slot 3 that
// shows no element.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// growth is a history in terms of additions, removals and observations of elements.
type growth struct {
	adds         []addition
	observations []observation
	// removers lists the operations that may remove an element. Under a key whose value is Absent are the
	// operations that may remove any element of the cell.
	removers map[scope.Element][]int32
	// appendOnly says that elements have an order, and that each state of a cell extends the one before, unless one
	// of the removers came in between.
	appendOnly bool
}

// addition is an operation that adds an element.
type addition struct {
	op int32
	scope.Element
	// slot is what an observation of a single element must ask for to see this one: the member of a set, or the
	// index in a log. It is Absent if that is not known.
	slot history.Value
	// minIndex is a lower bound on the index of the element in a log, and otherwise 0.
	minIndex int64
}

// observation is a completed operation whose result shows one slot of a cell. If slot is Absent, it shows all
// elements of the cell from firstIndex on.
type observation struct {
	op, cell   int32
	slot       history.Value
	firstIndex int64
	// shows lists every element that the operation may have seen. sure says that it certainly saw them all. It is
	// a function because taking a long result apart is costly, and not always needed.
	shows func() (values []history.Value, sure bool)
}

// wouldShow reports whether o must show the element of a, if that element is present.
func (o *observation) wouldShow(a *addition) bool {
	return o.cell == a.Cell &&
		(o.slot == history.Absent && o.firstIndex <= a.minIndex || o.slot != history.Absent && o.slot == a.slot)
}

// fixedElements returns an observation.shows for exactly these values.
func fixedElements(values ...history.Value) func() ([]history.Value, bool) {
	return func() ([]history.Value, bool) { return values, true }
}

// elementsOf returns an observation.shows for the elements of a recorded list.
func elementsOf(list history.Value) func() ([]history.Value, bool) {
	return func() ([]history.Value, bool) {
		values, _ := list.Elems()
		return values, true
	}
}

// newGrowth translates the history. It returns nil if the model does not collect elements, or if nothing was
// added. Of transactions it keeps only the cells that matter to the story s.
func newGrowth(e *cores.Explorer, s *story.Story) *growth {
	g := &growth{removers: map[scope.Element][]int32{}}
	switch {
	case e.Subject.Transactional:
		growingCells(e, g, cellsOf(e, s))
	case e.Registers != nil:
		if a := e.Registers.Appends; a != nil {
			growingText(e, g, a)
		}
	case !e.HasValues(): // the remaining cases need the recorded values
	case e.Family == traits.List:
		growingLog(e, g)
	case e.Family == traits.Set:
		// Effects is the model's description of what each operation does, and Members is its part for sets.
		if m := spec.CapabilitiesOf(e.Subject.Machine(e.Context, e.View, false)).Effects; m != nil && m.Members() != nil {
			growingSet(e, g, m.Members().Kind)
		}
	}
	if len(g.adds) == 0 {
		return nil
	}
	return g
}

func (g *growth) add(a addition) { g.adds = algo.AppendDoubling(g.adds, a) }

func (g *growth) observe(o observation) { g.observations = algo.AppendDoubling(g.observations, o) }

// addRemover records that x may remove value from cell, or any element if value is Absent.
func (g *growth) addRemover(x, cell int32, value history.Value) {
	g.removers[scope.Element{Cell: cell, Value: value}] = append(g.removers[scope.Element{Cell: cell, Value: value}], x)
}

// cellsOf returns the cells in which chooseLoss looks for a loss: those that a story of transactions mentions, and
// those that its culprit uses. For another story it returns nil, which stands for all cells.
func cellsOf(e *cores.Explorer, s *story.Story) map[int32]bool {
	if s.Cells == nil || e.Steps == nil {
		return nil
	}
	cells := algo.Set(s.Cells)
	if s.Culprit >= 0 {
		for _, step := range e.Steps[s.Culprit] {
			cells[step.Cell] = true
		}
	}
	return cells
}

// growingCells fills g from the steps of transactions on the given lists and sets, or on all if cells is nil. A
// pending transaction has no steps that read, so all observations are completed.
func growingCells(e *cores.Explorer, g *growth, cells map[int32]bool) {
	for x, steps := range e.Steps {
		e.Pace.Check()
		for _, s := range steps {
			if cells != nil && !cells[s.Cell] {
				continue
			}
			switch s.Kind {
			case spec.CellAppend, spec.CellInsert:
				g.add(addition{op: int32(x), Element: scope.Element{Cell: s.Cell, Value: s.Value}})
				g.appendOnly = s.Kind == spec.CellAppend
			case spec.CellReadList, spec.CellReadSet:
				g.observe(observation{op: int32(x), cell: s.Cell, shows: fixedElements(s.List...)})
			}
		}
	}
}

// growingSet fills g from the operations on a set. kinds says what each does to the member in its input.
// MemberEnter and MemberLeave are an add and a remove whose result shows that it changed the set, so they are
// observations too. MemberPut and MemberDrop have no such result. MemberIn and MemberOut are tests, and
// MemberOther is a read of the whole set.
func growingSet(e *cores.Explorer, g *growth, kinds []spec.MemberKind) {
	for _, x := range e.Pool {
		e.Pace.Check()
		kind := kinds[x]
		key := e.View.Key[x]
		member := e.Input(x)
		switch kind {
		case spec.MemberEnter, spec.MemberPut:
			g.add(addition{op: x, Element: scope.Element{Cell: key, Value: member}, slot: member})
		case spec.MemberLeave, spec.MemberDrop:
			g.addRemover(x, key, member)
		}
		switch {
		case !e.Completed(x):
		case kind == spec.MemberIn || kind == spec.MemberLeave:
			g.observe(observation{op: x, cell: key, slot: member, shows: fixedElements(member)})
		case kind == spec.MemberOut || kind == spec.MemberEnter:
			g.observe(observation{op: x, cell: key, slot: member, shows: fixedElements()})
		case kind == spec.MemberOther:
			g.observe(observation{op: x, cell: key, shows: elementsOf(e.Output(x))})
		}
	}
}

// growingLog fills g from the operations on a log: append, trim, get of one index, and read from an index on.
func growingLog(e *cores.Explorer, g *growth) {
	g.appendOnly = true
	for _, x := range e.Pool {
		e.Pace.Check()
		key := e.View.Key[x]
		in, out := e.Values(x)
		from, _ := in.Int64()
		verb := e.Subject.Verb(x)
		answered := e.Subject.Tests(x) // x completed, with a result that could have been wrong
		switch {
		case verb == "append":
			add := addition{op: x, Element: scope.Element{Cell: key, Value: in}}
			// An append that returns its index also shows that the log had nothing else from that index on.
			if at, ok := out.Int64(); ok && answered {
				add.slot = out
				add.minIndex = at
				g.observe(observation{op: x, cell: key, firstIndex: at, shows: fixedElements(in)})
			}
			g.add(add)
		case verb == "trim":
			g.addRemover(x, key, history.Absent)
		case !answered:
		case verb == "get":
			g.observe(observation{op: x, cell: key, slot: in, shows: fixedElements(cmp.Or(out, history.Null))})
		default:
			g.observe(observation{op: x, cell: key, firstIndex: from, shows: elementsOf(out)})
		}
	}
}

// growingText fills g from the operations on a string. Each appended piece is an element, and a read shows the
// pieces into which its string can be split (scope.Pieces). A write replaces the whole string, and so removes every
// element. a gives the piece of an append, and the text of a token.
func growingText(e *cores.Explorer, g *growth, a spec.Appends) {
	r := e.Registers
	known := new(scope.Pieces)
	var texts []string
	var writes []int32
	for _, x := range e.Pool {
		e.Pace.Check()
		if piece, ok := a.Piece(x); ok && piece != "" {
			g.add(addition{op: x, Element: scope.Element{Cell: e.View.Key[x], Value: known.Add(piece)}})
		} else if !ok && e.IsUpdate(x) {
			writes = append(writes, x)
		}
	}
	g.appendOnly = true
	if len(g.adds) == 0 {
		return
	}
	textOf := func(token int32) (text string, ok bool) {
		if token < 0 {
			return "", false
		}
		return a.Text(token)
	}
	for _, x := range e.Pool {
		e.Pace.Check()
		if text, ok := textOf(r.Found[x]); ok && e.Completed(x) {
			texts = append(texts, text)
			g.observe(observation{
				op:    x,
				cell:  e.View.Key[x],
				shows: func() ([]history.Value, bool) { return known.Split(text) },
			})
		}
	}
	// A string starts with the initial value or with a written one, so these are pieces too. A pending write
	// counts only if some read begins with its text.
	starts := []int32{r.Held(r.Machine.Init(g.adds[0].Cell))}
	for _, x := range writes {
		start, _ := textOf(r.Written[x])
		if e.Completed(x) || slices.ContainsFunc(texts, func(t string) bool { return strings.HasPrefix(t, start) }) {
			g.addRemover(x, e.View.Key[x], history.Absent)
			starts = append(starts, r.Written[x])
		}
	}
	for _, token := range starts {
		start, _ := textOf(token)
		known.Add(start)
	}
}
