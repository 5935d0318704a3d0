package repair

// This file asks what the faulty calls have in common. If they all meet some condition, only the calls that meet it
// could have had the fault. That makes the faults cheaper to describe, but the condition has to be described too.

import (
	"math"
	"slices"
	"sort"

	"pinyon/internal/algo"
)

// condition is what the faults of an order have in common, apart from their time.
type condition struct {
	// partners has the names of the writes with which the calls have raced, in sorted order.
	partners []string
	// includesIdle says that some of the racing calls had nothing to change, so that other such calls had a chance too.
	includesIdle bool
	// fillsGaps says that the log had a free position for each repeated call.
	fillsGaps bool
	// node is the one that got the first faulty call, or anyNode. fault.isElsewhere says whether it got the others.
	node int32
}

const anyNode = -1

// tally counts calls that could have had a fault: all of them, and those at the node of the condition.
// undoable counts the writes that a read could have undone.
type tally struct{ all, atNode, undoable int }

// selection is a way to say which calls had the fault.
type selection struct {
	bits                  float64
	isAtNode, isInStretch bool
}

// isAboutOverlaps reports whether the faults of kind k need two calls that overlap.
func (k Kind) isAboutOverlaps() bool { return k == Race || k == Torn }

// mayBeConfined reports whether the faults of kind k may be tied to a node or to a stretch of time. A race has its
// overlaps instead, and a failed call or a rollback has no place among the calls of an order.
func (k Kind) mayBeConfined() bool { return !k.isAboutOverlaps() && k != Failed && k != Rollback }

// conditionOf returns the condition of the order that ends at n.
func (s *search) conditionOf(n *node) condition {
	d := s.d
	c := condition{fillsGaps: s.Kind == Twice, node: anyNode}
	if n.fault != nil && s.Kind.mayBeConfined() && len(d.view.NodeName) > 1 {
		if node := d.view.Node[n.fault.first.op]; d.view.NodeName[node] != "" {
			c.node = node
		}
	}
	for f := n.fault; f != nil; f = f.earlier {
		if s.Kind.isAboutOverlaps() && !slices.Contains(c.partners, d.nameOf(f.since.op)) {
			c.partners = append(c.partners, d.nameOf(f.since.op))
		}
		c.includesIdle = c.includesIdle || f.wroteBack
		c.fillsGaps = c.fillsGaps && f.isInGap
	}
	d.Spend(int64(n.faults()))
	c.partners = algo.Sorted(c.partners)
	return c
}

// updateCondition takes the condition from the guide.
func (s *search) updateCondition() {
	c := s.conditionOf(s.best)
	if c.node != s.node || c.fillsGaps != s.fillsGaps || c.includesIdle != s.includesIdle ||
		!slices.Equal(c.partners, s.partners) {
		s.condition = c
		s.counted = nil
	}
}

// bitsToChoose returns what it takes to say which few of so many things are meant.
func bitsToChoose(few, many int) float64 {
	logFactorial := func(n int) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value / math.Ln2
	}
	many = max(few, many)
	return logFactorial(many) - logFactorial(few) - logFactorial(many-few)
}

// cheapestSelection describes the faulty calls of the order that ends at n, if only so many results are known.
func (s *search) cheapestSelection(n *node, results int32) selection {
	faults := n.faults()
	chances := s.countChances(results)
	if s.WritesBack { // it is enough to name either the reads, or the writes that they undid
		chances.all = min(chances.all, chances.undoable)
	}
	charge := float64(bitsPerFault * min(faults, chargedFaults))
	best := selection{bits: charge + bitsToChoose(faults, chances.all)}
	best.bits += float64(len(s.partners)) * bitsToChoose(1, s.d.writers)
	const ends = 2 // of a stretch. So few faults have a stretch in common whatever their cause.
	if faults <= ends || !s.Kind.mayBeConfined() {
		return best
	}
	consider := func(other selection) {
		other.bits += clearLead // a condition must be more than luck
		if other.bits < best.bits {
			best = other
		}
	}
	inStretch := func(all, inside int) float64 { return bitsToChoose(ends, all) + bitsToChoose(faults-ends, inside-ends) }
	before := s.countChances(n.fault.first.results)
	through := s.countChances(n.fault.results + 1)
	consider(selection{bits: charge + inStretch(chances.all, through.all-before.all), isInStretch: true})
	if n.fault.isElsewhere || s.d.view.Node[n.fault.op] != s.node {
		return best
	}
	naming := bitsToChoose(1, len(s.d.view.NodeName))
	atAnyTime := bitsToChoose(faults, chances.atNode)
	consider(selection{bits: charge + naming + atAnyTime, isAtNode: true})
	// A node that is out of order for a while is one fault, however many calls it gets.
	if outage := inStretch(chances.atNode, through.atNode-before.atNode); outage+clearLead <= atAnyTime {
		consider(selection{bits: bitsPerFault + naming + outage, isAtNode: true, isInStretch: true})
	}
	return best
}

// times has when the completed calls of one name began and returned. Each list is sorted.
type times struct{ calls, returns []int64 }

// overlapsCallOf reports whether x overlaps another call that has the given name, and is completed.
func (d *Diagnosis) overlapsCallOf(x int32, name string) bool {
	v := d.view
	t, isKnown := d.timesOf[name]
	if !isKnown {
		for _, y := range d.byReturn {
			if d.nameOf(y) == name {
				t.calls = append(t.calls, v.Call[y])
				t.returns = append(t.returns, v.Ret[y])
			}
		}
		slices.Sort(t.calls)
		d.timesOf[name] = t
	}
	begun := sort.Search(len(t.calls), func(i int) bool { return t.calls[i] > v.Ret[x] })
	over, _ := slices.BinarySearch(t.returns, v.Call[x])
	if d.nameOf(x) == name && !v.Info[x] {
		begun--
	}
	return begun > over
}

// countChances returns how many calls could have had the fault, up to so many results of the guide.
func (s *search) countChances(results int32) tally {
	d := s.d
	if s.Kind == Failed {
		return tally{all: len(d.Failed) * int(results) / int(d.completed)}
	}
	valid := min(len(s.counted), len(s.guide))
	for valid > 0 && s.counted[valid-1] != s.guide[valid-1] {
		valid--
	}
	valid = max(0, valid-sameFailure) // whether a call overlaps a write also depends on the steps after it
	s.counted = append(s.counted[:valid], s.guide[valid:]...)
	s.chancesUpTo = s.chancesUpTo[:valid]
	var total tally
	if valid > 0 {
		total = s.chancesUpTo[valid-1]
	}
	for _, n := range s.guide[valid:] {
		if n.op != inserted && s.hadChance(n) {
			total.all++
			if d.view.Node[n.op] == s.node {
				total.atNode++
			}
		}
		if s.WritesBack && n.changes() && slices.Contains(s.partners, d.nameOf(n.op)) && d.overlapsCallOf(n.op, s.Name) {
			total.undoable++
		}
		s.chancesUpTo = algo.AppendDoubling(s.chancesUpTo, total)
	}
	d.Spend(int64(len(s.guide) - valid))
	at := sort.Search(len(s.guide), func(i int) bool { return s.guide[i].results >= results })
	return s.chancesUpTo[min(at, len(s.guide)-1)]
}

// hadChance reports whether the call at a node of the guide could have had the fault.
func (s *search) hadChance(n *node) bool {
	d := s.d
	switch {
	case s.fillsGaps:
		return n.filled > n.parent.filled && !d.view.Info[n.op]
	case !s.isNamed(n.op):
		return false
	case n.isFaulty() || s.Kind == WrongResult:
		return true
	case s.Kind == Late:
		return d.view.Info[n.op]
	case s.Kind == Stale:
		return !n.changes()
	case !s.Kind.isAboutOverlaps():
		return n.changes()
	case n.changes() != (s.Kind == Race) && !s.includesIdle:
		return false
	}
	near := s.guide[max(0, n.length-sameFailure):min(len(s.guide), int(n.length)+sameFailure+1)]
	return slices.ContainsFunc(near, func(other *node) bool {
		// A pending write overlaps all later calls, but most likely took effect soon after its own call.
		return other != n && other.changes() && !d.view.Info[other.op] && d.Overlap(n.op, other.op) &&
			slices.Contains(s.partners, d.nameOf(other.op))
	})
}
