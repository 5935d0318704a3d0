package models

// This file refuses histories of the model etcd whose operations fit their shapes, but leave open something that could
// decide the verdict.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
	"pinyon/models/internal/decode"
)

// refuseUnclearDeletes returns an error if a delete of a range has an answer that does not show its count for sure. A
// bare 204 may be a count or a status. And where other deletes answer false, true is read as the count 1.
func refuseUnclearDeletes(s *spec.Subject, h *history.Raw) error {
	for x, op := range s.View.Ops {
		i := int(op)
		if s.View.Info[x] || s.Verb(int32(x)) != "delete" || decode.HasFields(h.OutLiteral(i)) || !namesRange(h.In(i)) {
			continue
		}
		_, out := s.NormalForms(int32(x))
		n, _ := out.Get("deleted").Int64()
		if n > 0 && decode.Unquoted(h.Out(i)) != history.Int(n) || 200 <= n && n < 600 {
			return h.Errorf(i, "%s of model etcd: want {deleted} as output of a delete of a range, got %s, "+
				"which may not be the number of keys", h.F(i), decode.Brief(h.Out(i)))
		}
	}
	return nil
}

// grantedLease returns the ID in the normal forms of a lease-grant and its answer, or Absent.
func grantedLease(in, out history.Value) history.Value {
	return leaseID(cmp.Or(in.Get("lease"), out.Get("lease")))
}

// refuseUnnamedGrants returns an error if a lease-grant succeeded, but has no ID, since later requests may name that
// lease.
func refuseUnnamedGrants(s *spec.Subject, h *history.Raw) error {
	for x, op := range s.View.Ops {
		isGranted := !s.View.Info[x] && s.Verb(int32(x)) == "lease-grant"
		if isGranted && grantedLease(s.NormalForms(int32(x))) == history.Absent {
			return h.Errorf(int(op), "%s of model etcd: want the ID of the lease, as {lease} in the input or the "+
				"output; if etcd chose it, record the ID from its answer", h.F(int(op)))
		}
	}
	return nil
}

// hasExpiringLease reports whether some grant has a time to live.
func hasExpiringLease(h *history.Raw, ops []decode.Decoder) bool {
	b := decode.AsRecorded(h, "etcd", ops)
	for i := range h.Len() {
		if b.Canonical(h.F(i)) != "lease-grant" || h.Outcome(i) == history.Fail {
			continue
		}
		if in, out, _ := b.NormalForms(i); cmp.Or(in.Get("ttl"), out.Get("ttl")) != history.Absent {
			return true
		}
	}
	return false
}

// mappingWithoutTTL returns the value of --map that drops the time to live from some grants, however they spell it.
func mappingWithoutTTL(h *history.Raw, grants []int) string {
	var assignments []string
	for _, i := range grants {
		in, _ := h.In(i).Members()
		out, _ := h.Out(i).Members()
		for _, m := range slices.Concat(in, out) {
			if name := decode.BareName(m.Key); opname.Squeeze(name) == "ttl" {
				assignments = algo.AppendNew(assignments, "field."+name+"=")
			}
		}
	}
	return phrase.ShellWord(strings.Join(assignments, ","))
}

// refuseExpiringLeases is the trait Unsuited. The model's leases do not expire. So if a put names a lease that has a
// time to live, a violation may only show that etcd deleted the key when its time was up.
func refuseExpiringLeases(h *history.Raw, ops []decode.Decoder) error {
	b := decode.AsRecorded(h, "etcd", ops)
	var grants []int // those with a time to live
	var leases []history.Value
	isUsed := map[history.Value]bool{}
	for i := range h.Len() {
		f := b.Canonical(h.F(i))
		if f == "" || h.Outcome(i) == history.Fail {
			continue
		}
		in, out, _ := b.NormalForms(i) // the history has been decoded without an error
		if f == "lease-grant" && cmp.Or(in.Get("ttl"), out.Get("ttl")) != history.Absent {
			grants = append(grants, i)
			leases = append(leases, grantedLease(in, out))
		} else if f == "put" || f == "txn" {
			then, _ := in.Get("then").Elems()
			otherwise, _ := in.Get("else").Elems()
			for _, step := range slices.Concat(then, otherwise, []history.Value{in}) {
				isUsed[leaseID(step.Get("lease"))] = true
			}
		}
	}
	for k, lease := range leases {
		if lease != history.Absent && isUsed[lease] {
			return h.Errorf(grants[k], "the history fails the model etcd, in which leases do not expire, but this "+
				"lease has a ttl. For each lease that may have expired, record a pending lease-revoke that is called "+
				"one ttl after the call of its grant, or of its last successful keep-alive. Then drop the ttl with "+
				"--map %s", mappingWithoutTTL(h, grants))
		}
	}
	return nil
}
