package page

// This file finds all operations that are known to show a violation, and counts them by fault. An explanation has only
// one such case for each key, which would make the faults around all the others look harmless.

import (
	"slices"

	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// A caseKind says whether an operation is known to show a violation, and of what kind.
type caseKind uint8

const (
	noCase caseKind = iota
	staleCase
	otherCase
)

// knownCases returns the kind of each operation of the run. The cases are the reads that are staler than the level
// allows, those that the text counts, and at least one for each key that fails. shown are the parts that are explained.
func (r *run) knownCases(shown []*spec.Part) []caseKind {
	kinds := make([]caseKind, len(r.byCall))
	keyHasCase := make([]bool, len(r.keys))
	add := func(x int32, name anomaly.Name) {
		if name == anomaly.StaleRead {
			kinds[x] = staleCase
		} else if kinds[x] == noCase {
			kinds[x] = otherCase
		}
		if int(x) < r.v.N { // a failed operation is not in the View
			keyHasCase[r.v.Key[x]] = true
		}
	}
	for _, x := range r.forbidden {
		add(x, anomaly.StaleRead)
	}
	if extent := r.in.Extent(); extent != nil {
		for _, at := range extent.Cases {
			if x, found := r.find(at); found {
				add(x, extent.Name)
			}
		}
	}
	isCase := func(op anomaly.Op) bool {
		x, found := r.find(op.At)
		return found && kinds[x] != noCase
	}
	for _, p := range shown {
		// The extent may count the same anomaly by another of its operations.
		if a := r.in.Anomaly(p); a != nil && len(a.Ops) > 0 && !slices.ContainsFunc(a.Ops, isCase) {
			if x, found := r.find(a.Showing().At); found {
				add(x, a.Name)
			}
		}
	}
	for _, p := range r.parts {
		isExplained := slices.Contains(shown, p) && r.in.Anomaly(p) != nil
		if x := stuckAt(p); p.Kind == spec.Violation && !isExplained && x >= 0 && !keyHasCase[r.v.Key[x]] {
			add(x, anomaly.Impossible)
		}
	}
	return kinds
}

// casesByCall lists the known cases in the order of their calls.
func (b builder) casesByCall() []int32 {
	return algo.Filter(b.byCall, func(x int32) bool { return b.cases[x] != noCase })
}

// A caseCount counts the cases of some period.
type caseCount struct {
	stale, other int
	first        int32 // the first to return, as in the text; valid only if there is a case
	firstEnd     int64 // when that was
}

func (c *caseCount) add(x int32, end int64, kind caseKind) {
	if c.isZero() || end < c.firstEnd {
		c.first = x
		c.firstEnd = end
	}
	if kind == staleCase {
		c.stale++
	} else {
		c.other++
	}
}

func (c *caseCount) isZero() bool { return c.stale+c.other == 0 }

// faultCases counts the cases that overlapped a fault, and those that came after it healed, while no fault was active.
type faultCases struct {
	anomaly.Fault
	during, after caseCount
}

// countByFault returns the counts of each fault, and of the time before the first. A case that overlaps several faults
// counts for each.
func (b builder) countByFault() (faults []faultCases, before caseCount) {
	faults = algo.Map(b.faults, func(f anomaly.Fault) faultCases { return faultCases{Fault: f} })
	var active []*faultCases // those that began before some case so far ended, and have not healed since
	var lastHealed *faultCases
	next := 0
	for _, x := range b.casesByCall() {
		t := b.times(x)
		for ; next < len(faults) && faults[next].From <= t.end(); next++ {
			active = append(active, &faults[next])
		}
		overlapsAny := false
		for _, f := range active {
			if f.To >= t.from && f.From <= t.end() {
				f.during.add(x, t.end(), b.cases[x])
				overlapsAny = true
			} else if f.To < t.from && (lastHealed == nil || f.To >= lastHealed.To) {
				lastHealed = f
			}
		}
		active = slices.DeleteFunc(active, func(f *faultCases) bool { return f.To < t.from })
		switch {
		case overlapsAny:
		case lastHealed != nil:
			lastHealed.after.add(x, t.end(), b.cases[x])
		default:
			before.add(x, t.end(), b.cases[x])
		}
	}
	return faults, before
}

// faultSection is the table of violations by fault, which page.html prints.
type faultSection struct {
	Before *caseCell // nil if no case came before the first fault
	Rows   []faultRow
	More   int // the faults that are not listed

	named []int32 // the operations that the table refers to
}

type faultRow struct {
	Fault, When   string
	During, After *caseCell // nil if there is no case
}

// A caseCell has a count such as "12 stale reads and 1 other violation", and the place of the first in the history.
type caseCell struct{ Count, First string }

// faultSection returns nil unless the history has both faults and violations.
func (b builder) faultSection() *faultSection {
	if len(b.faults) == 0 || len(b.casesByCall()) == 0 {
		return nil
	}
	section := &faultSection{}
	cell := func(c caseCount) *caseCell {
		if c.isZero() {
			return nil
		}
		var counts []string
		if c.stale > 0 {
			counts = append(counts, phrase.Counted(c.stale, "stale read", "stale reads"))
		}
		if c.other > 0 && c.stale > 0 {
			counts = append(counts, phrase.Counted(c.other, "other violation", "other violations"))
		} else if c.other > 0 {
			counts = append(counts, phrase.Counted(c.other, "violation", "violations"))
		}
		section.named = append(section.named, c.first)
		first := b.op(c.first, b.limits.Label)
		place := anomaly.Places([]anomaly.Op{{ID: first.ID, File: first.File, Line: first.Line, Node: first.Node}})[0]
		return &caseCell{Count: phrase.And(counts), First: place}
	}
	faults, before := b.countByFault()
	if len(faults) > b.limits.Rows { // there is room only for those that matter
		faults = slices.DeleteFunc(faults, func(f faultCases) bool { return f.during.isZero() && f.after.isZero() })
	}
	section.Before = cell(before)
	for _, f := range head(faults, b.limits.Rows) {
		section.Rows = append(section.Rows, faultRow{
			Fault:  b.limits.Short(f.Text),
			When:   b.period(span{f.From, f.To}.since(b.clock.Origin)),
			During: cell(f.during),
			After:  cell(f.after),
		})
	}
	section.More = len(b.faults) - len(section.Rows)
	return section
}

// period writes a span that is counted from the clock's origin.
func (r *run) period(s span) string { return r.clock.Moment(s.from) + " to " + r.clock.Moment(s.to) }
