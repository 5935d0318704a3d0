package paths

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Path decides the histories of one kind of object.
type Path struct {
	Name string // what a verdict calls it
	// Applies reports whether the path can be tried on p. Without a reason the
	// object is of another kind; otherwise the reason says what stands against
	// it.
	Applies func(p *Problem) (ok bool, reason string)
	// Decide decides p, to which the path applies.
	Decide func(p *Problem) Answer
}

// Problem is one history of one object under an order.
type Problem struct {
	Rules        *order.Rules
	Machine      spec.Machine
	Graph        func() *order.Graph // makes the hard order ready, or has; nil: there may be a circle in it
	Budget       budget.Budget
	Capabilities *spec.Capabilities // of the Machine; if nil, they are looked up when needed

	askedIntervals, timed  bool // timed: there are in and out
	in, out                []int64
	lined                  bool // line is known; nil: there is none
	line                   []int32
	askedSparse, hasSparse bool // hasSparse: there is thin
	thin                   []order.Source
	accesses               *spec.Accesses
	locks                  *spec.Locks
	members                *spec.Memberships
	tallies                *spec.Tallies

	looseAccesses *spec.Accesses // by spec.ElementsOf
}

// Answer is what a path says. Its Core is a counterexample: a few operations that are impossible by themselves,
// whatever the others did. The engine checks that by a search, if there are at most maxCore. If the counterexample is
// larger, or not self-contained, Words describes the violation instead.
type Answer struct {
	Kind    spec.Kind // Consistent, Violation, or Unknown: it cannot tell
	Witness []int32   // Consistent
	Core    []int32   // Violation: operations that are impossible by themselves, ascending
	// Words say what is wrong with the core where it is too large, or not closed
	// enough, to be looked at alone.
	Words   string
	Anomaly string // the name of what Words describe, or ""
	Reason  string // Unknown: why
}

// accept returns a pass with a witness, which the caller must check.
func accept(linearization []int32) Answer {
	return Answer{Kind: spec.Consistent, Witness: linearization}
}

// Common reasons why a path does not apply.
const (
	reasonKeys  = "there are several keys"
	reasonOrder = "the hard order is not one interval order"
	reasonOther = "an operation is not supported by this fast path"
)

// The paths for containers. The others stand in their own files.
var (
	Queue         = container{spec.FIFO, solveQueue}.path("queue")
	Stack         = container{spec.LIFO, solveStack}.path("stack")
	PriorityQueue = container{spec.ByPriority, solvePriority}.path("priority-queue")
)

// Intervals is order.Intervals of the Rules, computed once. If ok, hard order is one interval order: every operation
// takes effect at some instant from its in to its out, ends included, and operations at one instant in any order.
// Comments call these numbers the call and the return, though they need not be times.
func (p *Problem) Intervals() (in, out []int64, ok bool) {
	if !p.askedIntervals {
		p.in, p.out, p.timed = order.Intervals(p.Rules)
		p.askedIntervals = true
	}
	return p.in, p.out, p.timed
}

// Line is order.Line of the Rules, asked once.
func (p *Problem) Line() []int32 {
	if !p.lined {
		p.line, p.lined = order.Line(p.Rules), true
	}
	return p.line
}

// graph is the hard order without a circle; nil where it was not made ready.
func (p *Problem) graph() *order.Graph {
	if p.Graph == nil {
		return nil
	}
	return p.Graph()
}

// sparse is hard order as clocks and explicit edges, made by order.Graph.Sparse
// where it has other forms; asked once.
func (p *Problem) sparse() (hard []order.Source, ok bool) {
	if !p.askedSparse {
		p.askedSparse = true
		p.thin, p.hasSparse = p.thinSources()
	}
	return p.thin, p.hasSparse
}

func (p *Problem) thinSources() (hard []order.Source, ok bool) {
	if !slices.ContainsFunc(p.Rules.Hard, General) {
		return p.Rules.Hard, true
	}
	g, v := p.graph(), p.Rules.View
	if g == nil {
		g = order.NewGraph(v.N, p.Rules.Hard, v.Info, v.Call, p.Budget.Stopped)
		p.Budget.Check()
	}
	return g.Sparse()
}

// General reports whether a source is neither a clock nor explicit edges.
func General(s order.Source) bool {
	switch s.Relation.(type) {
	case *order.Clock, *order.Edges:
		return false
	}
	return true
}

// Accesses describes a container: what each operation does, and with which element. It is nil if the Machine does not
// know. The result is kept in p.accesses.
func (p *Problem) Accesses() *spec.Accesses {
	if c := p.can().Containers; c != nil && p.accesses == nil {
		p.accesses = c.Accesses()
	}
	return p.accesses
}

// readable is what every path over containers needs.
func (p *Problem) readable(d spec.Discipline) (ok bool, reason string) {
	if a := p.Accesses(); a == nil || a.Discipline != d {
		return false, ""
	}
	if _, _, ok := p.Intervals(); !ok {
		return false, reasonOrder
	}
	return p.understood()
}

// understood reports whether there is one container, and a path can use all its
// operations. Only a log must not hold an element twice.
func (p *Problem) understood() (ok bool, reason string) {
	if p.several() {
		return false, reasonKeys
	}
	for i, kind := range p.accesses.Kind {
		switch {
		case kind == spec.AccessOther:
			return false, reasonOther
		case kind == spec.AccessUnknown && !p.Rules.View.Info[i]:
			return false, "the result of a removal was not recorded"
		}
	}
	if p.accesses.Discipline == spec.ByIndex && p.Repeats() {
		return false, "two operations add the same element"
	}
	return true, ""
}

// Repeats reports whether two operations add the same element.
func (p *Problem) Repeats() bool {
	added := make([]bool, p.accesses.Count)
	for i, kind := range p.accesses.Kind {
		if kind == spec.AccessAdd {
			if added[p.accesses.Value[i]] {
				return true
			}
			added[p.accesses.Value[i]] = true
		}
	}
	return false
}

// memberships is what the operations do to members, where the Machine knows; nil otherwise.
func (p *Problem) memberships() *spec.Memberships {
	if e := p.can().Effects; e != nil && p.members == nil {
		p.members = e.Members()
	}
	return p.members
}

// can returns the capabilities of the Machine.
func (p *Problem) can() *spec.Capabilities {
	if p.Capabilities == nil {
		p.Capabilities = new(spec.CapabilitiesOf(p.Machine))
	}
	return p.Capabilities
}

// several reports whether the operations are of several keys.
func (p *Problem) several() bool {
	keys := p.Rules.View.Key
	return slices.ContainsFunc(keys, func(k int32) bool { return k != keys[0] })
}

// notOneInterval says why a path for one key under one interval order does not apply, or is "".
func (p *Problem) notOneInterval() string {
	if p.several() {
		return reasonKeys
	}
	if _, _, ok := p.Intervals(); !ok {
		return reasonOrder
	}
	return ""
}
