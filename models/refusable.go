package models

// This file has the functions that several models use as their Refusable. Each reports whether some state would refuse
// a completed operation with this input and output, which is nil if it was not recorded. A history without any such
// operation cannot fail, so Pinyon calls it vacuous instead of consistent.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
)

// hasOutput is for models in which only a recorded output can be wrong.
func hasOutput[In, Out any](_ In, out *Out) bool { return out != nil }

// returnsValue is hasOutput for a model in which an operation that returns nothing has the output history.Absent.
func returnsValue[In any](_ In, out *history.Value) bool {
	return out != nil && *out != history.Absent
}

// lockRefusable is for the operation f of a lock. An acquire or a release can be wrong without any output. Only a
// try-acquire whose result is not known fits every state.
func lockRefusable(f string, out *history.Value) bool {
	return out != nil || !strings.HasPrefix(f, "try-")
}

// ownedRefusable is lockRefusable for the locks that know their owner.
func ownedRefusable(in OwnedIn, out *history.Value) bool { return lockRefusable(in.F, out) }

// etcdRefusable is for a request to etcd. It can be wrong by what it returned, or by needing a revision, a lease or
// a key that does not exist. Then and Else are the two branches of a transaction; a request without comparisons has
// only Then.
func etcdRefusable(in EtcdIn, out *history.Value) bool {
	needsSomething := func(op EtcdOp) bool {
		return op.Lease != history.Absent || op.Revision > 0 || op.IgnoreValue || op.IgnoreLease
	}
	if in.Revision > 0 || in.F == "lease-revoke" ||
		slices.ContainsFunc(slices.Concat(in.Then.Slice(), in.Else.Slice()), needsSomething) {
		return true
	}
	if out == nil {
		return false
	}
	fields, _ := out.Members()
	return slices.ContainsFunc(fields, func(m history.Member) bool {
		ofGrant := m.Key == history.String("lease") || m.Key == history.String("ttl") // these fit any state
		return !isUnknownNumber(m) && !ofGrant
	})
}
