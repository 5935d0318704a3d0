package cores

// This file makes small cores possible for strings that are appended to. In general a read of such a string may
// depend on every earlier update. But a string that was read needs only the updates that made it: one write, and
// the appends since. For example, a read of "ab" needs the updates that wrote or appended "a", "b" or "ab", and
// not an append of "c" that was overwritten.
//
// That closure is faithful. Restrict a linearization to these updates and any others, and the read finds the same
// string. Other appends may then be applied to a different string, but an append succeeds on any string.

import (
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// stringSources lists the updates that may have made the string that x read. An update that was overwritten before
// x counts only if its piece has no other source. Without it, a stale piece would look like one that nobody wrote.
func (e *Explorer) stringSources(x int32) []int32 {
	m := e.StringUpdates
	r := e.Registers
	ops, known := m.SourcesCache[x]
	if known || r.Found[x] < 0 {
		e.chargeScan(len(ops))
		return ops
	}
	text, _ := r.Appends.Text(r.Found[x])
	values, _ := m.Split(text)
	// overwriters are a few of the last blind writes that precede x.
	overwriters := e.LatestBefore(x, e.Blind)
	seen := map[history.Value]bool{}
	// A write of the empty string may be the start of any string.
	for _, v := range append(values, history.String("")) {
		if seen[v] {
			continue
		}
		seen[v] = true
		all := m.ByPiece[scope.Element{Cell: e.View.Key[x], Value: v}]
		earlier := algo.Filter(all, func(w int32) bool { return !e.Precedes(x, w) })
		live := e.NotBefore(earlier, overwriters)
		if live == nil && (v != history.String("") || text == "") {
			live = earlier
		}
		ops = append(ops, live...)
		e.Charge(OpWork + int64(len(all))) // a rough cost of the filters above
	}
	m.SourcesCache[x] = ops
	return ops
}
