package models

import (
	"slices"
	"strings"

	"pinyon/engine/history"
)

// The forms of spec.Model.Refusable that several models share.

// hasOutput is for models in which only a recorded output can be wrong.
func hasOutput[In, Out any](_ In, out *Out) bool { return out != nil }

// returnsValue is hasOutput where an operation that returns nothing has the
// output history.Absent.
func returnsValue[In any](_ In, out *history.Value) bool {
	return out != nil && *out != history.Absent
}

// lockRefusable: a grant or a release can be wrong without any output. Only an
// attempt whose result is not known fits every state.
func lockRefusable(f string, out *history.Value) bool {
	return out != nil || !strings.HasPrefix(f, "try-")
}

func ownedRefusable(in OwnedIn, out *history.Value) bool { return lockRefusable(in.F, out) }

// etcdRefusable: a request can be wrong by what it returned, or by naming a
// revision or a lease that does not exist.
func etcdRefusable(in EtcdIn, out *history.Value) bool {
	leased := func(op EtcdOp) bool { return op.Lease != history.Absent }
	if in.Revision > 0 || in.F == "lease-revoke" || slices.ContainsFunc(slices.Concat(in.Then.Slice(), in.Else.Slice()), leased) {
		return true
	}
	if out == nil {
		return false
	}
	fields, _ := out.Members()
	return slices.ContainsFunc(fields, func(m history.Member) bool { return m.Value != history.Int(-1) }) // -1: not known
}
