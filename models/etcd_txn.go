package models

// This file carries out etcd's ranges, puts, deletes and transactions. It follows the package server/etcdserver/txn of
// etcd. Its functions get the recorded answer, or Absent, so that they compute optional fields only if those were
// recorded.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// etcdTxn is a store in the course of one request.
type etcdTxn struct {
	EtcdState
	before EtcdState // the store as the request found it
}

// etcdKV is a key with what etcd holds under it.
type etcdKV struct {
	key history.Value
	EtcdKey
}

// number returns the key's "mod_revision", "create_revision" or "version".
func (k EtcdKey) number(name string) int64 {
	switch name {
	case "mod_revision":
		return k.Mod
	case "create_revision":
		return k.Create
	case "version":
		return k.Version
	}
	panic("etcd cannot compare " + name)
}

// leaseID returns the ID of a lease in one spelling, or Absent for no lease.
func leaseID(recorded history.Value) history.Value { return decode.Unquoted(unlessZero(recorded)) }

// within returns the keys that an operation with this Key and End is about, in order.
func (s EtcdState) within(key, end history.Value) (kvs []etcdKV) {
	if !isOfRange(end) {
		if s.Keys.has(key) {
			kvs = append(kvs, etcdKV{key, s.Keys.Get(key)})
		}
		return kvs
	}
	span := etcdSpan(key, end)
	for key, k := range s.Keys.All() {
		if name, _ := key.Str(); spanHas(span, name) {
			kvs = append(kvs, etcdKV{key, k})
		}
	}
	algo.SortFunc(kvs, func(a, b etcdKV) int {
		first, _ := a.key.Str()
		second, _ := b.key.Str()
		return cmp.Compare(first, second)
	})
	return kvs
}

// branch returns the operations that the request runs in this state, and whether its comparisons hold.
func (s EtcdState) branch(in EtcdIn) (ops []EtcdOp, succeeded bool) {
	if algo.All(in.Compare.Slice(), s.compare) {
		return in.opsOf(in.Then), true
	}
	return in.opsOf(in.Else), false
}

// opsOf returns the operations of a branch of the request. Each range has the revision that it reads.
func (in EtcdIn) opsOf(branch List[EtcdOp]) []EtcdOp {
	ops := branch.Slice()
	if in.F == "range" {
		for i := range ops {
			ops[i].Revision = cmp.Or(in.Revision, ops[i].Revision)
		}
	}
	return ops
}

// resultsOf returns the part of the recorded answer out that belongs to each operation of the branch taken.
func (in EtcdIn) resultsOf(out history.Value) []history.Value {
	if in.F != "txn" {
		return []history.Value{out}
	}
	results, _ := out.Get("results").Elems()
	return results
}

// elementAt returns element i of a recorded list, or Absent if the list is shorter.
func elementAt(list []history.Value, i int) history.Value {
	if i < len(list) {
		return list[i]
	}
	return history.Absent
}

// all carries out a request. ok is false if etcd would refuse it.
func (t *etcdTxn) all(in EtcdIn, out history.Value) (answer []history.Member, ok bool) {
	ops, succeeded := t.branch(in)
	recorded := in.resultsOf(out)
	var results []history.Value
	for i, op := range ops {
		answer, ok = t.one(op, elementAt(recorded, i))
		if !ok {
			return nil, false
		}
		if in.F == "txn" {
			result, _ := history.Object(answer...) // the names differ
			results = append(results, result)
		}
	}
	if in.F == "txn" {
		answer = []history.Member{field("succeeded", history.Bool(succeeded)), field("results", history.Array(results...))}
	}
	return answer, true
}

// compare evaluates a comparison, which must hold for each of its keys. If there is none, every number counts as 0,
// and there is no value to compare.
func (s EtcdState) compare(c EtcdCompare) bool {
	kvs := s.within(c.Key, c.End)
	if len(kvs) == 0 {
		return c.Target != "value" && c.holdsFor(etcdKV{})
	}
	return algo.All(kvs, c.holdsFor)
}

// holdsFor evaluates the comparison for one key.
func (c EtcdCompare) holdsFor(k etcdKV) bool {
	var order int
	switch c.Target {
	case "value":
		a, _ := k.Value.Str()
		b, _ := c.Value.Str()
		if order = strings.Compare(a, b); order == 0 && k.Value != c.Value {
			order = history.Compare(k.Value, c.Value)
		}
	case "lease":
		order = history.Compare(cmp.Or(k.Lease, history.Int(0)), cmp.Or(leaseID(c.Value), history.Int(0)))
	default:
		order = decode.CompareNumbers(history.Int(k.number(c.Target)), c.Value)
	}
	switch c.Op {
	case "=":
		return order == 0
	case "!=":
		return order != 0
	case "<":
		return order < 0
	case ">":
		return order > 0
	}
	panic("etcd has no comparison " + c.Op)
}

// one carries out one operation. ok is false if etcd would refuse the whole request because of it.
func (t *etcdTxn) one(op EtcdOp, recorded history.Value) (result []history.Member, ok bool) {
	switch {
	case op.F == "put":
		return t.put(op, recorded.Get("prev_kv"))
	case op.F == "delete":
		return t.delete(op, recorded.Get("prev_kvs")), true
	case op.F != "range":
		panic(noSuch("etcd", op.F))
	case op.Revision <= 0:
		return t.look(op, recorded), true
	case op.Revision == t.before.Revision: // the range does not see the earlier writes of its own transaction
		return t.before.look(op, recorded), true
	}
	// etcd_past.go checks the rest of the result, unless the revision is before the start.
	kvs, _ := recorded.Get("kvs").Elems()
	isFromLater := func(kv history.Value) bool {
		return max(decode.Int64(kv.Get("mod_revision")), decode.Int64(kv.Get("create_revision"))) > op.Revision
	}
	return nil, op.Revision < t.before.Revision && !slices.ContainsFunc(kvs, isFromLater)
}

// put stores a key. recorded is the field prev_kv of the recorded result.
func (t *etcdTxn) put(op EtcdOp, recorded history.Value) (result []history.Member, ok bool) {
	old := t.Keys.Get(op.Key)
	existed := old.Version > 0
	at := t.before.Revision + 1
	k := EtcdKey{Value: op.Value, Create: at, Mod: at, Version: old.Version + 1, Lease: leaseID(op.Lease)}
	if k.Lease != history.Absent && !t.Leases.has(k.Lease) || !existed && (op.IgnoreValue || op.IgnoreLease) {
		return nil, false
	}
	if existed {
		k.Create = old.Create
	}
	if op.IgnoreValue {
		k.Value = old.Value
	}
	if op.IgnoreLease {
		k.Lease = old.Lease
	}
	t.Keys = t.Keys.put(op.Key, k)
	t.Revision = at
	if !tellsPrevious(op, recorded) {
		return nil, true
	}
	previous := history.Null
	if existed {
		previous = etcdKV{op.Key, old}.answer(op, recorded)
	}
	return []history.Member{field("prev_kv", previous)}, true
}

// delete removes the keys of a range. recorded is the field prev_kvs of the recorded result.
func (t *etcdTxn) delete(op EtcdOp, recorded history.Value) []history.Member {
	kvs := t.within(op.Key, op.End)
	for _, kv := range kvs {
		t.remove(kv.key)
	}
	result := []history.Member{field("deleted", history.Int(int64(len(kvs))))}
	if tellsPrevious(op, recorded) {
		result = append(result, field("prev_kvs", listKVs(kvs, op, recorded)))
	}
	return result
}

// tellsPrevious reports whether the recorded field prev_kv or prev_kvs says what a write replaced. If the request did
// not ask for that, etcd leaves the field empty, and a client that prints its structs records it all the same.
func tellsPrevious(op EtcdOp, recorded history.Value) bool {
	return recorded != history.Absent && (op.PrevKV || !isZeroValue(recorded))
}

// remove deletes a key that exists.
func (t *etcdTxn) remove(key history.Value) {
	t.Keys = t.Keys.remove(key)
	t.Revision = t.before.Revision + 1
}

// revoke ends a lease and deletes the keys that are bound to it.
func (t *etcdTxn) revoke(lease history.Value) {
	t.Leases = t.Leases.remove(lease)
	for key, k := range t.Keys.All() {
		if k.Lease == lease {
			t.remove(key)
		}
	}
}

// look answers a range in this state. The count is of all keys in the range, whatever its limit and its bounds on
// revisions. The answer leaves out what was not asked for.
func (s EtcdState) look(op EtcdOp, recorded history.Value) (answer []history.Member) {
	kvs := s.within(op.Key, op.End)
	count := len(kvs)
	more := false
	if !op.CountOnly {
		kvs = slices.DeleteFunc(kvs, op.filtersOut)
		sortKVs(kvs, op, recorded.Get("kvs"))
		more = op.Limit > 0 && int64(len(kvs)) > op.Limit
		if more {
			kvs = kvs[:op.Limit]
		}
		answer = append(answer, field("kvs", listKVs(kvs, op, recorded.Get("kvs"))))
	}
	if recorded.Get("more").Kind() == history.KindBool {
		answer = append(answer, field("more", history.Bool(more)))
	}
	return append(answer, field("count", history.Int(int64(count))))
}

// filtersOut reports whether a key is outside the range's bounds on revisions.
func (o EtcdOp) filtersOut(k etcdKV) bool {
	return k.Mod < o.MinMod || o.MaxMod != 0 && k.Mod > o.MaxMod ||
		k.Create < o.MinCreate || o.MaxCreate != 0 && k.Create > o.MaxCreate
}

// sortKVs puts kvs, which are in the order of their keys, into the order that the range asks for. etcd may return keys
// with equal numbers in any order, so those follow the recorded list.
func sortKVs(kvs []etcdKV, op EtcdOp, recorded history.Value) {
	if op.SortBy != "" {
		algo.SortStableFunc(kvs, func(a, b etcdKV) int { return cmp.Compare(a.number(op.SortBy), b.number(op.SortBy)) })
	}
	if op.Descending {
		slices.Reverse(kvs)
	}
	if op.SortBy == "" {
		return
	}
	entries, _ := recorded.Elems()
	for i, entry := range entries {
		for j := i; j < len(kvs) && kvs[j].number(op.SortBy) == kvs[i].number(op.SortBy); j++ {
			if fitsValue(entry, kvs[j].answer(op, entry)) {
				kvs[i], kvs[j] = kvs[j], kvs[i]
				break
			}
		}
	}
}

// listKVs returns the list kvs or prev_kvs of the answer to op.
func listKVs(kvs []etcdKV, op EtcdOp, recorded history.Value) history.Value {
	entries, _ := recorded.Elems()
	list := make([]history.Value, len(kvs))
	for i, kv := range kvs {
		list[i] = kv.answer(op, elementAt(entries, i))
	}
	return history.Array(list...)
}

// answer returns the key as an answer to op shows it.
func (k etcdKV) answer(op EtcdOp, recorded history.Value) history.Value {
	members := []history.Member{field("key", k.key), field("mod_revision", history.Int(k.Mod)),
		field("create_revision", history.Int(k.Create)), field("version", history.Int(k.Version))}
	if !op.KeysOnly {
		members = append(members, field("value", k.Value))
	}
	// Some versions of etcd leave out the lease together with the value.
	if !op.KeysOnly && !decode.IsNil(recorded.Get("lease")) {
		members = append(members, field("lease", cmp.Or(k.Lease, history.Int(0))))
	}
	kv, _ := history.Object(members...) // the names differ
	return kv
}
