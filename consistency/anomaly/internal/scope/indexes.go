package scope

import (
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/internal/algo"
)

// HistoryIndex is the index of an operation in the recorded history, where failed operations count too.
type HistoryIndex int32

// SubjectPosition is the position of an operation in the View of Case.Subject, which has all keys.
type SubjectPosition int32

// HistoryIndexOf returns the HistoryIndex of position x.
func (sc *Scope) HistoryIndexOf(x int32) HistoryIndex { return HistoryIndex(sc.View.Ops[x]) }

// PositionOf returns where an operation is in the Subject, or -1 if it failed.
func (c *Case) PositionOf(i HistoryIndex) SubjectPosition {
	return SubjectPosition(opset.IndexOf(c.Subject.View.Ops, int32(i)))
}

// Indexes turns positions into indexes into the history. They are plain numbers, as Recording takes them, and are
// also the positions in the View of Case.WithFailed.
func (sc *Scope) Indexes(ops []int32) []int32 {
	return algo.Map(ops, func(x int32) int32 { return sc.View.Ops[x] })
}
