package models

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// fieldsByName returns the members of an object by name; ok is false when v is none
// or has a member that is not among names.
func fieldsByName(v history.Value, names ...string) (by map[string]history.Value, ok bool) {
	ms, ok := v.Members()
	by = make(map[string]history.Value, len(ms))
	for _, m := range ms {
		name, _ := m.Key.Str()
		ok = ok && slices.Contains(names, name)
		by[name] = m.Value
	}
	return by, ok
}

// count reads an integer from 0, which is what an absent one means.
func count(v history.Value) (n int64, ok bool) {
	if v == history.Absent {
		return 0, true
	}
	n, ok = decode.Unquoted(v).Int64()
	return n, ok && n >= 0
}

// text reports whether all vs are strings, or absent.
func text(vs ...history.Value) bool {
	return !slices.ContainsFunc(vs, func(v history.Value) bool { return v != history.Absent && v.Kind() != history.KindString })
}

// flag reads true or false, which is what an absent one means.
func flag(v history.Value) (yes, ok bool) {
	yes, ok = v.Bool()
	return yes, ok || v == history.Absent
}

const etcdOpWant = "{op: range, start, end, limit, keys_only, count_only}, {op: put, key, value, lease} or {op: delete, key}"

// etcdOp decodes one operation f of a request.
func etcdOp(f string, v history.Value) (op EtcdOp, ok bool) {
	op.F = f
	by, known := fieldsByName(v, "op", "start", "end", "limit", "revision", "key", "value", "lease", "keys_only", "count_only")
	if !known {
		return op, false
	}
	switch f {
	case "range":
		op.Key, op.End = cmp.Or(by["start"], by["key"]), cmp.Or(by["end"], history.String(""))
		var okKeys, okCount bool
		op.Limit, ok = count(by["limit"])
		op.KeysOnly, okKeys = flag(by["keys_only"])
		op.CountOnly, okCount = flag(by["count_only"])
		return op, ok && okKeys && okCount && op.Key != history.Absent && text(op.Key, op.End)
	case "put":
		op.Key, op.Value, op.Lease = by["key"], by["value"], by["lease"]
		return op, op.Key != history.Absent && op.Value != history.Absent && text(op.Key)
	case "delete":
		op.Key = by["key"]
		return op, op.Key != history.Absent && text(op.Key)
	}
	return op, false
}

// etcdSingle decodes a request that does one thing.
//
//go:noinline
func etcdSingle(f, want string) func(history.Value) (EtcdIn, string) {
	return func(v history.Value) (in EtcdIn, bad string) {
		op, ok := etcdOp(f, v)
		in = EtcdDo(op)
		if f == "range" && ok {
			in.Revision, ok = count(v.Get("revision"))
		}
		return in, decode.Unless(ok, want)
	}
}

func etcdTxnInput(v history.Value) (in EtcdIn, want string) {
	const txn = "{compare, then, else}"
	in.F = "txn"
	by, ok := fieldsByName(v, "compare", "then", "else")
	if !ok {
		return in, txn
	}
	compare, _ := by["compare"].Elems()
	for _, e := range compare {
		c, ok := etcdCompare(e)
		if !ok {
			return in, fmt.Sprintf("%s with comparisons such as {key, mod_revision} (found %s)", txn, decode.Brief(e))
		}
		in.Compare = in.Compare.push(c)
	}
	branches := []*List[EtcdOp]{&in.Then, &in.Else}
	for i, name := range []string{"then", "else"} {
		list, _ := by[name].Elems()
		for _, e := range list {
			f, _ := e.Get("op").Str()
			op, ok := etcdOp(f, e)
			if !ok {
				return in, fmt.Sprintf("%s with operations %s (found %s)", txn, etcdOpWant, decode.Brief(e))
			}
			*branches[i] = branches[i].push(op)
		}
	}
	return in, ""
}

// etcdCompare decodes {key, target: value} with an optional op.
func etcdCompare(v history.Value) (c EtcdCompare, ok bool) {
	by, ok := fieldsByName(v, "key", "op", "mod_revision", "create_revision", "version", "value")
	if c.Key = by["key"]; !ok || c.Key == history.Absent || !text(c.Key) {
		return c, false
	}
	c.Op, _ = cmp.Or(by["op"], history.String("=")).Str()
	targets := 0
	for _, target := range []string{"mod_revision", "create_revision", "version", "value"} {
		if value, given := by[target]; given {
			targets++
			if c.Target, c.Value = target, value; target != "value" {
				c.Value = decode.Unquoted(value)
			}
		}
	}
	return c, targets == 1 && slices.Contains([]string{"=", "!=", "<", ">"}, c.Op) && (c.Target == "value" || decode.IsInt(c.Value))
}

// etcdOutput takes an object; an answer without anything says nothing.
func etcdOutput(r decode.Recorded) (out history.Value, known bool, want string) {
	if _, ok := fieldsByName(r.Out, "revision", "kvs", "count", "deleted", "succeeded", "results"); ok {
		return etcdNumbers(r.Out), true, ""
	}
	return out, false, decode.Unless(r.Acknowledges(), "an object with any of the fields revision, kvs, count, deleted, succeeded, results")
}

// etcdDeleteOutput is etcdOutput for a delete, which may also return only whether it found its key.
func etcdDeleteOutput(r decode.Recorded) (out history.Value, known bool, want string) {
	found, known, _ := decode.DeleteOutput(r)
	if !known {
		return etcdOutput(r)
	}
	deleted := history.Int(0)
	if found == history.True {
		deleted = history.Int(1)
	}
	out, _ = history.Object(history.Member{Key: history.String("deleted"), Value: deleted})
	return out, true, ""
}

// etcdNumbers unquotes the revisions and counts of an answer.
func etcdNumbers(v history.Value) history.Value {
	if !slices.ContainsFunc([]string{`sion":"`, `count":"`, `deleted":"`}, func(s string) bool { return strings.Contains(v.Text(), s) }) {
		return v
	}
	if elems, ok := v.Elems(); ok && v.Kind() == history.KindArray {
		return history.Array(algo.Map(elems, etcdNumbers)...)
	}
	fields, ok := v.Members()
	for k, m := range fields {
		switch name, _ := m.Key.Str(); name {
		case "kvs", "results":
			fields[k].Value = etcdNumbers(m.Value)
		case "revision", "mod_revision", "create_revision", "version", "count", "deleted":
			fields[k].Value = decode.Unquoted(m.Value)
		}
	}
	if object, err := history.Object(fields...); ok && err == nil {
		return object
	}
	return v
}

func leaseInput(grant bool) func(history.Value) (EtcdIn, string) {
	return func(v history.Value) (in EtcdIn, want string) {
		by, ok := fieldsByName(v, "lease")
		return EtcdLease(grant, by["lease"]), decode.Unless(ok && by["lease"] != history.Absent, "{lease}")
	}
}

func etcdOps() []decode.Operation[EtcdIn, history.Value] {
	row := func(f, in, out string, input func(history.Value) (EtcdIn, string), aliases ...string) decode.Operation[EtcdIn, history.Value] {
		return decode.Operation[EtcdIn, history.Value]{OpDoc: OpDoc{F: f, Aliases: aliases, In: in, Out: out}, Input: input, Output: etcdOutput}
	}
	const rangeIn, putIn, deleteIn = "{start, end, limit, revision, keys_only, count_only}; end empty: one key", "{key, value, lease}", "{key}"
	deleteRow := row("delete", deleteIn, "{deleted, revision}, or only the number deleted", etcdSingle("delete", deleteIn))
	deleteRow.Output = etcdDeleteOutput
	deleteRow.Asks = decode.WhetherFound
	compact := func(v history.Value) (EtcdIn, string) {
		revision, ok := count(v.Get("revision"))
		return EtcdCompact(revision), decode.Unless(ok, "{revision}")
	}
	return []decode.Operation[EtcdIn, history.Value]{
		row("range", rangeIn, "{kvs, count, revision}, kvs a list of {key, value, mod_revision, create_revision, version}; omitted fields are not checked", etcdSingle("range", rangeIn), "get"),
		row("put", putIn, "{revision}", etcdSingle("put", putIn)),
		deleteRow,
		row("txn", "{compare, then, else}: comparisons {key, mod_revision} (or create_revision, version, value; op: =, !=, < or >), operations "+etcdOpWant,
			"{succeeded, results, revision}, a result for each operation of the branch taken", etcdTxnInput),
		row("lease-grant", "{lease}", "{revision}", leaseInput(true)),
		row("lease-revoke", "{lease}", "{revision}", leaseInput(false)),
		row("compact", "{revision}", "{revision}", compact),
		row("defragment", "", "{revision}", func(history.Value) (EtcdIn, string) { return EtcdDefragment(), "" }),
	}
}

func etcdEntry() Entry {
	return entry(Entry{
		Name: "etcd",
		Doc: "A whole etcd store: ranges, puts, deletes and transactions over many keys, under one revision that grows with each request that changes a key. " +
			"Leases do not expire; ranges as of an earlier revision are compared by their revision only.",
		Initial:    "The store starts empty, at revision 1. To start at another revision, give it to --init.",
		Traits:     traits.Of{Family: traits.Computed, Found: revisionsFound},
		NeverSplit: true,
	}, etcdOps(), func(initial history.Value) (m spec.Model[EtcdState, EtcdIn, history.Value], err error) {
		if decode.IsNil(initial) {
			return Etcd(1), nil
		}
		n, ok := initial.Int64()
		if !ok || n < 0 {
			return m, fmt.Errorf("want a non-negative revision, got %s", decode.Brief(initial))
		}
		return Etcd(n), nil
	})
}

// revisionsFound suggests the revision before an operation, which may have been a write.
func revisionsFound(_, out history.Value) []history.Value {
	if n, ok := cmp.Or(out.Get("revision"), out).Int64(); ok {
		return []history.Value{history.Int(n), history.Int(n - 1)}
	}
	return nil
}
