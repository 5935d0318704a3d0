package keyed

// This file finds the failed calls that belong to the story. No order has them, but a store may have applied a part of
// one before it gave up.

import (
	"slices"

	"pinyon/internal/ondemand"
)

// FailedWrites returns the failed calls that would have changed a key which the culprit has read, since a result last
// confirmed that key. They are ascending indexes into FailedCalls. endsBefore reports whether a failed call had returned
// when an operation was called.
func (p *Part) FailedWrites(endsBefore func(failed, op int32) bool) (writes []int32) {
	culprit := p.entries[p.failure]
	called := int32(len(p.FailedCalls))
	for called > 0 && p.FailedCalls[called-1] > p.View.Ret[culprit.op] {
		called--
	}
	for failed := max(0, called-maxUnanswered); failed < called; failed++ {
		op := 2*int32(p.View.N) + failed
		values := p.valuesAt(min(p.pointOf(op), p.failure))
		mayHaveSpoiled := func(c ondemand.Change) bool {
			if culprit.ignores(c.Key) || c.Value == values(c.Key) {
				return false
			}
			confirmation := p.lastConfirmation(p.failure, c.Key)
			return confirmation < 0 || !endsBefore(failed, p.entries[confirmation].op)
		}
		if slices.ContainsFunc(slices.Concat(p.tryStep(values, op).Next...), mayHaveSpoiled) {
			writes = append(writes, failed)
		}
	}
	return writes
}
