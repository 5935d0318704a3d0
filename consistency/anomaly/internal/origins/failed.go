package origins

// This file looks for an operation that took effect although it was recorded as failed.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/taxonomy"
	"pinyon/internal/traits"
)

// FailedWrite fits a result that an operation recorded as failed would explain.
// value is what x saw and nobody wrote; Absent if that is not known.
func FailedWrite(e *cores.Explorer, x int32, value history.Value) *story.Story {
	all := e.Case.WithFailed()
	if all == nil {
		return nil
	}
	f := findFailed(e, all, x, value)
	if f < 0 {
		return nil
	}
	s := story.New(e, taxonomy.FailedWrite, x, x)
	concerns(s, value)
	op := ShowFailed(s, f)
	if beganAfter(e, all, f, x) {
		s.Advice = []string{"That write was called only after the read had returned. Did the store start with data (--init)?"}
	}
	failure := SayFailure(e.Case, op.At)
	places, areIDs := story.PlacesAndForm([]story.Op{op, story.Describe(e.Subject, x)}) // as the drawing labels its rows
	place := places[0]
	writer := "The operation on " + place
	if areIDs {
		writer = fmt.Sprintf("Op %d", op.ID)
	}
	s.Conclusion = fmt.Sprintf("%s (%s) %s, but %s saw its effect.", wording.Quote(op.Text), place, failure, s.Ref(x))
	if value != history.Absent && !appendsOnly(e, all, f, value) {
		s.Conclusion = fmt.Sprintf("%s wrote %s, but %s; %s saw it anyway.", writer, wording.ValueText(value), failure, s.Ref(x))
	}
	return s
}

// appendsOnly reports whether the failed operation f appends something other than the whole value.
func appendsOnly(e *cores.Explorer, all *spec.Subject, f int32, value history.Value) bool {
	if e.Registers == nil || e.Registers.Appends == nil {
		return false
	}
	appends := spec.CapabilitiesOf(all.Likeliest(e.Context, all.View.Slice([]int32{f}))).Appends
	if appends == nil {
		return false
	}
	piece, ok := appends.Piece(0)
	return ok && history.String(piece) != value
}

// ShowFailed adds the failed operation with index f, whose effect the culprit saw.
func ShowFailed(s *story.Story, f int32) story.Op {
	e, all := s.Explorer, s.Explorer.Case.Revived
	op := story.Describe(all, f)
	s.Failed = &op
	if !rolledBack(e.Case, op.At) {
		s.Advice = []string{"If that was a timeout, record its outcome as info (unknown). " +
			"The outcome fail means that the operation certainly had no effect."}
	}
	return op
}

// rollback matches an error which says that a transaction was undone. The reader of SQL logs
// writes "rolled back". "Connection aborted" must not match: it leaves the outcome open.
var rollback = lazyregexp.New(`(?i)^\W*((txn|transaction)[ _-])?(roll(ed)?[ _-]?back|abort(ed)?\b)`)

// rolledBack reports whether the failed operation with index f is known to have been rolled back.
func rolledBack(c *scope.Case, f scope.HistoryIndex) bool {
	return c.Failure != nil && rollback().MatchString(c.Failure(int(f)))
}

// SayFailure says what became of the failed operation with index f, to follow its name.
func SayFailure(c *scope.Case, f scope.HistoryIndex) string {
	if rolledBack(c, f) {
		return "was rolled back"
	}
	return "was recorded as failed"
}

// beganAfter reports whether the failed operation f was called only after x had returned.
func beganAfter(e *cores.Explorer, all *spec.Subject, f, x int32) bool {
	v := all.View
	return !v.NoRealTime() && v.Call[f] > v.Ret[e.View.Ops[x]]
}

// findFailed returns a failed operation that explains what x saw, or -1. It prefers one that x can have seen in real
// time.
func findFailed(e *cores.Explorer, all *spec.Subject, x int32, value history.Value) int32 {
	failed := FailedBefore(e, all, x)
	later := algo.Filter(failed, func(f int32) bool { return beganAfter(e, all, f, x) })
	if f := lastThatExplains(e, all, opset.Without(failed, later), x, value); f >= 0 {
		return f
	}
	return lastThatExplains(e, all, later, x, value)
}

// lastThatExplains returns the last of the failed operations that wrote what x saw, or with which the core is no
// violation; -1 if there is none.
func lastThatExplains(e *cores.Explorer, all *spec.Subject, failed []int32, x int32, value history.Value) int32 {
	const tries = 64
	switch {
	case len(failed) == 0:
		return -1
	case e.Flaw != nil && e.Flaw.Txn == x && (value != history.Absent || e.ReadsTwice(x)):
		// Then no core passes with it.
		return failedSupplier(e, all, failed, e.Flaw)
	case e.Registers != nil && e.Registers.Found[x] >= 0 &&
		algo.All(e.Writers(x), func(w int32) bool { return e.Precedes(x, w) }):
		if exact := failedWriters(e, all, failed, x); len(exact) > 0 {
			return exact[len(exact)-1]
		}
	case value != history.Absent:
		revived := &scope.Scope{Subject: all, View: all.View}
		for _, f := range slices.Backward(failed) {
			if in := revived.Input(f); in == value || e.Family != traits.Register && slices.Contains(scope.Atoms(in), value) {
				return f
			}
		}
	}
	ops, inFlight := e.Indexes(e.Core.Ops), e.Indexes(e.Core.InFlight)
	if e.Run(subset.Of(all, ops, inFlight), nil).Kind != spec.Violation {
		return -1
	}
	for _, f := range slices.Backward(opset.Last(failed, tries)) {
		if cores.Allowed(e.Run(subset.Of(all, opset.Union(ops, []int32{f}), inFlight), nil)) {
			return f
		}
	}
	return -1
}

// FailedBefore lists the failed updates of x's key that were called before x returned. For transactions it lists the
// later ones too, since most of their levels ignore real time.
func FailedBefore(e *cores.Explorer, all *spec.Subject, x int32) []int32 {
	v, at := all.View, e.View.Ops[x]
	return algo.Filter(v.Positions(), func(f int32) bool {
		return v.Info[f] && v.Key[f] == v.Key[at] && (v.Call[f] <= v.Ret[at] || e.Txns != nil) &&
			(v.Idle == nil || !v.Idle[f]) && !opset.Has(e.View.Ops, f)
	})
}

// failedWriters keeps those of failed that would have written what x finds in a register.
func failedWriters(e *cores.Explorer, all *spec.Subject, failed []int32, x int32) []int32 {
	ops := opset.Union(failed, []int32{e.View.Ops[x]})
	t := spec.CapabilitiesOf(all.Likeliest(e.Context, all.View.Slice(ops))).Tokens
	if t == nil { // a failed append hides an unknown initial value
		return nil
	}
	want := t.Want(opset.IndexOf(ops, e.View.Ops[x]))
	return algo.Filter(failed, func(f int32) bool { return t.Write(opset.IndexOf(ops, f)) == want })
}

// MentionFailed names a failed write that would have brought back the value that
// u replaced. Compare-and-sets fail all the time, so they do not count.
func MentionFailed(s *story.Story, u int32) {
	e := s.Explorer
	if e.Case.Subject.View.N > cores.MaxPass/10 || e.Case.WithFailed() == nil {
		return
	}
	all := e.Case.Revived
	since := algo.Filter(FailedBefore(e, all, s.Culprit), func(f int32) bool { return all.View.Call[f] >= e.View.Call[u] })
	for _, f := range slices.Backward(failedWriters(e, all, since, s.Culprit)) {
		if spec.CapabilitiesOf(all.Likeliest(e.Context, all.View.Slice([]int32{f}))).Tokens.Want(0) < 0 {
			s.Advice = append(s.Advice, fmt.Sprintf("%s (op %d) would explain it, but was recorded as failed.",
				wording.Quote(scope.TextOf(all, f, true)), all.ID(f)))
			return
		}
	}
}

// failedSupplier returns the last of the failed transactions that would explain the value that the flaw's read
// found, or -1. Such a transaction wrote that value to the cell, or added an amount that leads to it from another
// value of the counter. all is the history with its failed operations, and failed holds positions in it.
func failedSupplier(e *cores.Explorer, all *spec.Subject, failed []int32, flaw *txn.Flaw) int32 {
	uses := spec.CellsOf(all.Machine(e.Context, all.View.Slice(failed), false))
	c := &e.Txns.Cells[flaw.Cell]
	wrote := func(s spec.CellUse) bool {
		switch {
		case !s.Kind.Updates() || uses.Key[s.Cell] != c.Key:
			return false
		case s.Kind != spec.CellAdd:
			return s.Value == flaw.Value
		}
		found, _ := flaw.Value.Int64()
		added, _ := s.Value.Int64()
		return c.Initial == history.Int(found-added) || c.Writers(history.Int(found-added)) != nil
	}
	for i, f := range slices.Backward(failed) {
		if uses != nil && slices.ContainsFunc(uses.Steps[i], wrote) {
			return f
		}
	}
	return -1
}
