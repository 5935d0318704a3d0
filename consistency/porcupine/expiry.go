package porcupine

// This file has Model.PendingExpires, the limit on how late a timeout takes effect. The limit can change the verdict,
// so it applies only to the operations that the user has marked, and never to those that pending.go merely guesses to
// be timeouts. The engine applies it, and for that needs the user's times in place of their ranks.

import (
	"fmt"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

func hasTimedOut(op Operation) bool { return op.Return == math.MaxInt64 }

// limits reports whether m.PendingExpires applies to some operation of parts.
func (m *Model) limits(parts ...partition) bool {
	hasTimeout := func(p partition) bool { return slices.ContainsFunc(p.ops, hasTimedOut) }
	return m.PendingExpires > 0 && slices.ContainsFunc(parts, hasTimeout)
}

// applyLimit gives the limit, the user's times and the timeouts to h, which is newHistory(parts). It does nothing if
// the limit applies to no operation.
func (m *Model) applyLimit(h *engineHistory, parts ...partition) {
	if !m.limits(parts...) {
		return
	}
	h.Untimed = false
	h.Header.PendingExpires = m.PendingExpires
	ops := allOperations(parts)
	convert := sinceFirstCall(ops)
	for index, recorded := range ops {
		op := &h.Ops[index]
		op.Invoke = convert(recorded.Call)
		op.Return = convert(recorded.Return)
		switch {
		case op.Invoke == history.MaxTime:
			panicf("with PendingExpires, the calls must be less than %d apart", int64(history.MaxTime))
		case hasTimedOut(recorded):
			op.Outcome = history.Info
		case op.Outcome == history.Info: // a guess of markPending
			op.Error = history.StillInFlight
		}
	}
}

// sinceFirstCall returns a function that converts the user's times to the engine's range, from 0 to history.MaxTime.
func sinceFirstCall(ops []Operation) func(int64) int64 {
	first := int64(math.MaxInt64)
	for _, op := range ops {
		first = min(first, op.Call)
	}
	// The difference may overflow an int64, but is right as a uint64.
	return func(t int64) int64 { return int64(min(uint64(max(t, first)-first), history.MaxTime)) }
}

// expires reports whether applyLimit has subjected operation x of h to the limit.
func expires(h *engineHistory, x int32) bool {
	return h.Header.PendingExpires > 0 && h.Ops[x].Outcome == history.Info && h.Ops[x].Error == ""
}

// hasUnmarkedTimeout reports whether some operation of p returns after all calls, and would have expired before the last
// of them. If it timed out, the limit was meant for it.
func (m *Model) hasUnmarkedTimeout(p partition) bool {
	lastCall := int64(math.MinInt64)
	for _, op := range p.ops {
		lastCall = max(lastCall, op.Call)
	}
	return slices.ContainsFunc(p.ops, func(op Operation) bool {
		return op.Return > lastCall && uint64(lastCall-op.Call) > uint64(m.PendingExpires)
	})
}

// noteLimit says what m.PendingExpires has meant for the check of parts.
func (m *Model) noteLimit(to *spec.Remarks, verdict spec.Kind, parts []partition) {
	switch {
	case m.PendingExpires == 0:
	case !m.limits(parts...):
		const brief = "Model.PendingExpires had no effect"
		const text = brief + ", because no operation has the Return math.MaxInt64 that marks a timeout"
		kind := remark.SettingUnused.ExcusedIf(!slices.ContainsFunc(parts, m.hasUnmarkedTimeout))
		to.AddRemarks(kind.Warning(brief, text))
	case verdict == spec.Violation:
		// This replaces the engine's warning, which names a flag of the command.
		to.DropRemarks(remark.RestsOnExpiry.Is)
		const brief = "the violation may rest on Model.PendingExpires"
		text := fmt.Sprintf("%s, which assumes that a timeout takes effect within %d of its call, or never. "+
			"Times are shown as if their unit were a nanosecond", brief, m.PendingExpires)
		to.AddRemarks(remark.RestsOnExpiry.Warning(brief, text))
	}
}
