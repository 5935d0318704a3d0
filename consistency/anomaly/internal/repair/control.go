package repair

// This file states the condition of a fit together with its control: the calls that do not meet the condition.
// Unlike the chances in conditions.go, these counts can be read off the history.

import (
	"cmp"
	"slices"

	"pinyon/internal/algo"
)

// Control divides the completed calls that a Fit explains by a condition.
type Control struct {
	// Names has the operations whose calls are counted.
	Names []string
	// A call meets the condition if it overlaps a completed call with one of the names in Overlaps, went to Node, and
	// began no earlier than the first of Stretch and no later than the second. An empty field requires nothing.
	Overlaps []string
	Node     string
	Stretch  []int32
	// Inside has the calls that meet the condition, and Outside the rest.
	Inside, Outside Share
}

// Share counts some calls, and those of them that are in a case of a Fit.
type Share struct{ Affected, All int }

// evidence returns the bits that the condition saves in saying which calls were affected.
func (c *Control) evidence() float64 {
	in, out := c.Inside, c.Outside
	if in.Affected*out.All <= out.Affected*in.All {
		return 0
	}
	without := bitsToChoose(in.Affected+out.Affected, in.All+out.All)
	return without - bitsToChoose(in.Affected, in.All) - bitsToChoose(out.Affected, out.All)
}

// IsTiedToOverlaps reports whether the faults of f strike mainly calls that overlap some operation. The bug is then
// a race, even if its search has failed, and the kind of f tells only what that race does.
func (f Fit) IsTiedToOverlaps() bool {
	return f.Kind.isAboutOverlaps() || f.Control != nil && len(f.Control.Overlaps) > 0
}

// evidenceOfRace returns the bits that f saves by an overlap which its search has not counted.
func (f Fit) evidenceOfRace() int {
	if f.Kind.isAboutOverlaps() || !f.IsTiedToOverlaps() {
		return 0
	}
	return int(f.Control.evidence())
}

// control returns the Control of a fit whose order has these operations, or nil if it would show nothing.
func (s *search) control(fit Fit, ops []int32) *Control {
	d := s.d
	v := d.view
	if s.Kind == Failed || s.Kind == Rollback {
		return nil
	}
	affected := algo.Map(fit.Cases, func(c Case) int32 { return c.Op })
	c := Control{Overlaps: s.conditionOf(s.kept).partners}
	if fit.WritesBack { // the reads themselves are right, and the writes suffer
		affected = d.undoneBy(fit)
		c.Overlaps = []string{fit.Name}
	}
	affected = algo.SortedSet(affected)
	// A single event proves little, because a fault that loses writes also makes their calls slow.
	if len(fit.Cases) == 1 || algo.All(affected, func(x int32) bool { return d.Overlap(x, affected[0]) }) {
		return nil
	}
	c.Names = slices.Compact(algo.Sorted(algo.Map(affected, d.nameOf)))
	isLeftOut := func(x int32) bool { return v.Info[x] || !slices.Contains(c.Names, d.nameOf(x)) }
	calls := slices.DeleteFunc(slices.Clone(ops), isLeftOut)
	chosen := s.cheapestSelection(s.kept, s.kept.results)
	if chosen.isAtNode {
		c.Node = v.NodeName[s.node]
	}
	if chosen.isInStretch {
		byCall := func(x, y int32) int { return cmp.Compare(v.Call[x], v.Call[y]) }
		c.Stretch = []int32{slices.MinFunc(affected, byCall), slices.MaxFunc(affected, byCall)}
	}
	if counted := d.count(c, calls, affected); counted.evidence() >= clearLead {
		return counted
	}
	// A repeated call has waited for its retry, and so overlaps much. A stale one has missed a write that was over.
	if s.Kind == Lost || s.Kind == Partly || s.Kind == WrongResult {
		return d.sharedOverlap(c.Names, calls, affected)
	}
	return nil
}

// undoneBy returns the writes that the reads of f are known to have undone.
func (d *Diagnosis) undoneBy(f Fit) (writes []int32) {
	for _, c := range f.Cases {
		if c.restoresAll {
			writes = append(writes, c.Ignored...)
		} else {
			writes = append(writes, c.victim())
		}
	}
	return slices.DeleteFunc(writes, func(x int32) bool { return d.nameOf(x) == f.Name })
}

// sharedOverlap returns the Control for the operation that the affected calls tend to overlap, or nil. It must stand out
// from the other operations, since a fault that makes a call slow lets it overlap all of them.
func (d *Diagnosis) sharedOverlap(names []string, calls, affected []int32) *Control {
	controls := algo.Map(d.view.FName, func(name string) *Control {
		return d.count(Control{Names: names, Overlaps: []string{name}}, calls, affected)
	})
	algo.SortStableFunc(controls, func(a, b *Control) int { return cmp.Compare(b.evidence(), a.evidence()) })
	// Both the name and the number of exceptions were chosen to fit.
	needed := 2*clearLead + bitsToChoose(1, len(controls))
	if controls[0].Outside.Affected > 0 {
		needed += bitsToChoose(1, len(affected))
	}
	if len(controls) > 1 {
		needed = max(needed, 2*controls[1].evidence())
	}
	if controls[0].evidence() < needed {
		return nil
	}
	return controls[0]
}

// count returns c with the counts of the given calls. affected must be sorted.
func (d *Diagnosis) count(c Control, calls, affected []int32) *Control {
	for _, x := range calls {
		share := &c.Outside
		if d.meets(x, &c) {
			share = &c.Inside
		}
		share.All++
		if _, isAffected := slices.BinarySearch(affected, x); isAffected {
			share.Affected++
		}
	}
	return &c
}

func (d *Diagnosis) meets(x int32, c *Control) bool {
	v := d.view
	overlaps := func(name string) bool { return d.overlapsCallOf(x, name) }
	return (len(c.Overlaps) == 0 || slices.ContainsFunc(c.Overlaps, overlaps)) &&
		(c.Node == "" || c.Node == v.NodeName[v.Node[x]]) &&
		(c.Stretch == nil || v.Call[c.Stretch[0]] <= v.Call[x] && v.Call[x] <= v.Call[c.Stretch[1]])
}

// Partner returns a call that the example of f overlaps, and that its Control names. It returns -1 if there is none.
func (d *Diagnosis) Partner(f Fit) int32 {
	if f.Control == nil {
		return -1
	}
	x := f.Cases[f.Example].Op
	for _, y := range d.byReturn {
		if y != x && d.Overlap(x, y) && slices.Contains(f.Control.Overlaps, d.nameOf(y)) {
			return y
		}
	}
	return -1
}
