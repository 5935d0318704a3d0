package recorder

// This file looks for the cause of a round of the stress tester that hung. A wrong result often causes a hang: if
// a queue wrongly refuses an element, a correct Dequeue waits for it for ever. So before the hang is reported, the
// calls so far are checked, and a violation among them is reported instead.

import (
	"errors"
	"slices"

	"pinyon/engine/spec"
)

// errNotReturned makes a call that hangs a pending operation, which may or may not have taken effect.
var errNotReturned = errors.New("did not return")

// explainHang checks the calls of a round that hung, with those that did not return (retSeq 0) as pending. It
// returns the failure of their violation if they have one, and otherwise hang.
func (t *trial) explainHang(log *opLog[*Op, result], hang *failure) *failure {
	ops := slices.Clone(hang.calls)
	if len(ops.modeled()) == 0 {
		return hang
	}
	for i, op := range ops {
		if op.retSeq != 0 {
			continue
		}
		// Each of these "returns" after every real event, so that it overlaps all later calls.
		pending := *op.entry
		pending.retSeq = log.clock.events.Load() + int32(i)
		pending.ret = log.clock.now()
		ops[i] = loggedOp[*Op, result]{entry: &pending, extra: &extra{err: errNotReturned}, client: op.client}
	}
	h := ops.history(log)
	r, err := t.check(h)
	if err != nil || r.Kind != spec.Violation {
		return hang
	}
	violation := t.violation(hang.calls, h, r)
	violation.round = hang.round
	violation.hang = hang
	return violation
}

// leftHanging reports whether a call of the round never returned: f is a hang, or the violation that explains one.
// Such a failure is not shrunk: each try could take the whole timeout, and leave goroutines behind.
func (f *failure) leftHanging() bool { return f.kind == hung || f.hang != nil }
