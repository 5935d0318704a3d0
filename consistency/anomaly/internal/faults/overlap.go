package faults

// This file says which faults were active while the operations of an anomaly ran.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Call says when and where an operation ran.
type Call struct {
	At   scope.HistoryIndex
	Name string // for a sentence
	Node string
	// End is the time of the return, or Invoke again if the operation is pending.
	Invoke, End int64
	IsPending   bool
	IsTimed     bool // Invoke and End are real times
	IsCulprit   bool // its result is the impossible one
}

// Overlaps reports whether f was active at some time during the call.
func (c Call) Overlaps(f Fault) bool { return f.From <= c.End && c.Invoke <= f.To }

// hits reports whether f overlaps the call, and singles out its node.
func (f Fault) hits(c Call) bool { return slices.Contains(f.Nodes, c.Node) && c.Overlaps(f) }

// During returns the last few faults that were active between the start of the first call and the end of the last.
func During(calls []Call, all []Fault) []Fault {
	const most = 4
	span := Call{Invoke: history.Never, End: -history.Never}
	for _, c := range calls {
		span.Invoke = min(span.Invoke, c.Invoke)
		span.End = max(span.End, c.End)
	}
	active := algo.Filter(all, span.Overlaps)
	return active[max(0, len(active)-most):]
}

// SayOverlap returns sentences about the last of the calls whose node an active fault hit, or "".
func SayOverlap(calls []Call, active []Fault) string {
	for _, c := range slices.Backward(calls) {
		hit := algo.Filter(active, func(f Fault) bool { return f.hits(c) })
		if !c.IsPending && len(hit) > 0 {
			return sayHit(calls, c, hit)
		}
	}
	return ""
}

// sayHit says that op overlapped the faults hit. It does not say that op was served during them, which a killed or
// paused node cannot have done. If they had healed before the impossible result was asked for, it says so too, since a
// reader would otherwise blame that result on a fault in progress.
func sayHit(calls []Call, op Call, hit []Fault) string {
	texts := slices.Compact(algo.Map(hit, func(f Fault) string { return f.Text }))
	text := fmt.Sprintf("Node %s served %s, which overlapped a fault: %s.",
		op.Node, op.Name, strings.Join(texts, "; "))
	if slices.ContainsFunc(hit, Fault.IncludesRestart) {
		text += " The fault includes the restart, so the node was not down for all of it."
	}
	healed := slices.Max(algo.Map(hit, func(f Fault) int64 { return f.To }))
	i := slices.IndexFunc(calls, func(c Call) bool { return c.IsCulprit })
	if i >= 0 && calls[i].IsTimed && calls[i].Invoke > healed {
		which := "that fault"
		if len(hit) > 1 {
			which = "those faults"
		}
		gap := phrase.Duration(calls[i].Invoke - healed)
		text += fmt.Sprintf(" But %s was called %s after %s had healed.", calls[i].Name, gap, which)
	}
	return text
}
