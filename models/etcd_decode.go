package models

// This file declares the shapes of the requests and answers of the model etcd, and makes its entry. The names of the
// fields are those of etcd's API. The normal form of an answer is an object, which etcdStep compares field by field.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

const unsupportedField = "empty or left out, since the model etcd does not support it here"

// unsetEnum is unset for an enumeration, whose zero value may also be written as its name.
func unsetEnum(field, zeroName string) decode.Field {
	zero := decode.OneOf(decode.Word(zeroName), decode.Anything.Where(unsupportedField, isZeroValue))
	return decode.Optional(field, zero.Called(unsupportedField)).Unlisted()
}

// unset returns fields that an operation does not have, or that the model does not support. A client that prints one
// struct for all operations writes them all the same, with zero values, and only those are accepted.
func unset(names ...string) []decode.Field {
	zero := decode.Anything.Where(unsupportedField, isZeroValue)
	return algo.Map(names, func(name string) decode.Field { return decode.Optional(name, zero).Unlisted() })
}

// etcdRequest is one kind of operation, which is a request by itself or a step of a transaction.
type etcdRequest struct {
	f      string
	fields []decode.Field
}

// etcdRequests returns the operations range, put and delete. Not every range may be of an earlier revision, so the
// caller supplies that field.
func etcdRequests(revision decode.Field) []etcdRequest {
	key := decode.Required("key", decode.Text)
	// These are the options of etcd's requests that the model does not support.
	options := append(
		unset("prev_kv", "ignore_value", "ignore_lease", "serializable",
			"min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision"),
		unsetEnum("sort_order", "NONE"), unsetEnum("sort_target", "KEY"))
	return []etcdRequest{
		{"range", slices.Concat([]decode.Field{
			decode.Required("start", decode.Text, "key"), decode.Optional("end", decode.Text, "range_end"),
			decode.Optional("limit", decode.Position), revision,
			decode.Optional("keys_only", decode.Flag), decode.Optional("count_only", decode.Flag),
		}, unset("value", "lease"), options)},
		{"put", slices.Concat(
			[]decode.Field{key, decode.Required("value", decode.Anything), decode.Optional("lease", decode.NotNull)},
			unset("start", "end", "range_end", "limit", "revision", "keys_only", "count_only"), options)},
		{"delete", slices.Concat([]decode.Field{key},
			unset("start", "end", "range_end", "limit", "revision", "value", "lease", "keys_only", "count_only"),
			options)},
	}
}

// etcdOp makes the operation f from the normal form of its request.
func etcdOp(f string, request history.Value) (op EtcdOp) {
	op.F = f
	if f == "range" {
		op.End = history.String("")
	}
	fields, _ := request.Members()
	for _, field := range fields {
		switch f + " " + decode.BareName(field.Key) {
		case "range start", "put key", "delete key":
			op.Key = field.Value
		case "range end":
			op.End = field.Value
		case "range limit":
			op.Limit = decode.Int64(field.Value)
		case "range keys_only":
			op.KeysOnly = field.Value == history.True
		case "range count_only":
			op.CountOnly = field.Value == history.True
		case "put value":
			op.Value = field.Value
		case "put lease":
			op.Lease = unlessZero(field.Value)
		}
	}
	return op
}

// etcdTargets are what a comparison may be about.
var etcdTargets = []string{"mod_revision", "create_revision", "version", "value"}

// targetOf returns what a comparison is about, or "" if that is unclear. A client that prints a struct writes all
// targets, and those that it does not use have zero values.
func targetOf(comparison history.Value) string {
	given := algo.Filter(etcdTargets, func(t string) bool { return comparison.Get(t) != history.Absent })
	set := algo.Filter(given, func(t string) bool { return !isZeroValue(comparison.Get(t)) })
	switch {
	case len(given) == 1:
		return given[0]
	case len(set) == 1:
		return set[0]
	case len(set) == 0 && len(given) > 1 && !slices.Contains(given, "value"):
		return given[0] // the numbers of a key are all 0 or all positive, so any of them compares alike with 0
	}
	return ""
}

// etcdTxnShape returns the shape of the input of a transaction. rangeRevision is the field revision of its ranges.
func etcdTxnShape(rangeRevision decode.Field) decode.Shape {
	operators := []string{"=", "!=", "<", ">"}
	comparison := decode.Record(
		decode.Required("key", decode.Text),
		decode.Optional("op", decode.Anything.Then(unlessZero).Where("=, !=, < or >", func(op history.Value) bool {
			return op == history.Absent || slices.Contains(operators, decode.BareName(op))
		})),
		decode.Optional("mod_revision", decode.Number), decode.Optional("create_revision", decode.Number),
		decode.Optional("version", decode.Number), decode.Optional("value", decode.Anything),
	).Where("{key, mod_revision}, or the same with create_revision, version or value", func(c history.Value) bool {
		return targetOf(c) != ""
	})
	steps := map[string]decode.Shape{}
	for _, r := range etcdRequests(rangeRevision) {
		steps[r.f] = decode.Record(append(r.fields, decode.Required("op", decode.Word(r.f)))...)
	}
	step := decode.Tagged("op", steps).
		Called("{op: range, start, end, limit, keys_only, count_only}, {op: put, key, value, lease} or {op: delete, key}")
	return decode.Record(
		decode.Optional("compare", decode.ListOf(comparison)),
		decode.Optional("then", decode.ListOf(step), "success"),
		decode.Optional("else", decode.ListOf(step), "failure"),
	).Noting("three lists. A comparison is " + comparison.Form() + ", and may have op: =, !=, < or >. " +
		"An operation is " + step.Form())
}

// etcdTxnOf makes a transaction from the normal form of its input.
func etcdTxnOf(request history.Value) EtcdIn {
	in := EtcdIn{F: "txn"}
	comparisons, _ := request.Get("compare").Elems()
	for _, comparison := range comparisons {
		target := targetOf(comparison)
		op := cmp.Or(decode.BareName(comparison.Get("op")), "=")
		c := EtcdCompare{Key: comparison.Get("key"), Target: target, Op: op, Value: comparison.Get(target)}
		in.Compare = in.Compare.push(c)
	}
	branch := func(name string) (ops List[EtcdOp]) {
		steps, _ := request.Get(name).Elems()
		for _, step := range steps {
			ops = ops.push(etcdOp(decode.BareName(step.Get("op")), step))
		}
		return ops
	}
	in.Then = branch("then")
	in.Else = branch("else")
	return in
}

// etcdAnswers returns the shape of the answer to each operation, by its name. That of "" is for the other operations.
func etcdAnswers() map[string]decode.Shape {
	number := func(name string) decode.Field { return decode.Optional(name, decode.Number) }
	// These fields cannot bear on the verdict. They stay in the normal form, since the text of an operation shows its
	// whole answer, and is part of the digest in proofs.
	kept := func(name string) decode.Field { return decode.Optional(name, decode.Anything).Unlisted() }
	kvs := decode.Optional("kvs", decode.ListOf(decode.Record(
		decode.Optional("key", decode.Text), decode.Optional("value", decode.Anything),
		number("mod_revision"), number("create_revision"), number("version"), kept("lease"),
	)))
	revision := number("revision")
	result := decode.Record(kvs, number("count"), number("deleted"), revision.Unlisted(), kept("more"), kept("header"))
	// etcd's JSON gateway wraps each result of a transaction in an object that names its kind.
	wrapped := decode.Record(decode.Required("response_range", result, "response_put", "response_delete_range")).
		Then(func(wrapper history.Value) history.Value { return wrapper.Get("response_range") })
	// An answer without anything says nothing.
	answer := func(fields []decode.Field, absent ...string) decode.Shape {
		record := decode.Record(append(fields, unset(absent...)...)...)
		return decode.OneOf(decode.Done, record).Called(record.Form())
	}
	succeeded := decode.Optional("succeeded", decode.Flag)
	acknowledged := decode.Optional("succeeded", decode.Flag.Where("true", func(yes history.Value) bool {
		return yes == history.True
	})).Unlisted()
	deleted := answer([]decode.Field{number("deleted"), revision, acknowledged}, "kvs", "count", "results")
	counted := decode.Found.Then(func(found history.Value) history.Value {
		switch found {
		case history.True:
			return history.ParseLabel(`{"deleted":1}`)
		case history.False:
			return history.ParseLabel(`{"deleted":0}`)
		}
		return history.Absent
	})
	return map[string]decode.Shape{
		"range": answer([]decode.Field{kvs, number("count"), revision, acknowledged, kept("more")}, "deleted", "results").
			Noting("kvs is a list of {key, value, mod_revision, create_revision, version}; omitted fields are not checked"),
		"delete": decode.OneOf(counted, deleted).Called(deleted.Form() + ", or only the number deleted"),
		"txn": answer([]decode.Field{
			succeeded, decode.Optional("results", decode.ListOf(decode.OneOf(result, wrapped).Called(result.Form())), "responses"),
			revision,
		}, "kvs", "count", "deleted").Noting("a result for each operation of the branch taken"),
		"": answer([]decode.Field{revision, acknowledged}, "kvs", "count", "deleted", "results"),
	}
}

func etcdOps() (ops []decode.Operation[EtcdIn, history.Value]) {
	answers := etcdAnswers()
	add := func(f string, takes decode.Shape, input func(history.Value) EtcdIn) {
		op := decode.Operation[EtcdIn, history.Value]{OpDoc: OpDoc{F: f}, Takes: takes, Input: decode.From(input)}
		op.Returns = answers[""]
		if answer, ok := answers[f]; ok {
			op.Returns = answer
		}
		switch f {
		case "range":
			op.Aliases = []string{"get"}
			op.Takes = takes.Noting("without an end, it is of one key")
		case "delete":
			op.Asks = decode.WhetherFound
		}
		ops = append(ops, op)
	}
	revision := decode.Optional("revision", decode.Number.Where("a 64-bit integer", func(number history.Value) bool {
		_, fits := number.Int64()
		return fits
	}))
	for _, r := range etcdRequests(revision) {
		add(r.f, decode.Record(append(r.fields, decode.Ignored("op"))...), func(request history.Value) EtcdIn {
			in := EtcdDo(etcdOp(r.f, request))
			if r.f == "range" {
				in.Revision = max(0, decode.Int64(request.Get("revision"))) // for etcd, 0 and below mean the latest
			}
			return in
		})
	}
	add("txn", etcdTxnShape(unset("revision")[0]), etcdTxnOf)
	lease := decode.Record(decode.Required("lease", decode.Anything))
	// A grant of lease 0 asks etcd to choose the ID. The model would then not know the lease that later puts name.
	chosenID := decode.Anything.Where("the ID of the lease; if etcd chose it, record the ID from its answer",
		func(id history.Value) bool { return !isZeroValue(id) })
	granted := decode.Record(decode.Required("lease", chosenID))
	add("lease-grant", granted, func(request history.Value) EtcdIn {
		return EtcdIn{F: "lease-grant", Lease: request.Get("lease")}
	})
	add("lease-revoke", lease, func(request history.Value) EtcdIn {
		return EtcdIn{F: "lease-revoke", Lease: request.Get("lease")}
	})
	upTo := decode.Optional("revision", decode.Position)
	add("compact", decode.Arguments(upTo, decode.Ignored("physical")), func(request history.Value) EtcdIn {
		return EtcdIn{F: "compact", Revision: decode.Int64(request.Get("revision"))}
	})
	add("defragment", decode.Irrelevant.Unlisted(), func(history.Value) EtcdIn { return EtcdIn{F: "defragment"} })
	return ops
}

func etcdEntry() Entry {
	e := Entry{
		Name: "etcd",
		Doc: "A whole etcd store: ranges, puts, deletes and transactions over many keys, under one revision that grows with each request that changes a key. " +
			"Leases do not expire. A range as of an earlier revision must return what the store held then, " +
			"unless that was before the start.",
		Initial:    "The store starts empty, at revision 1. To start at another revision, give it to --init.",
		Traits:     traits.Of{Family: traits.Computed, Found: revisionsFound},
		NeverSplit: true,
	}
	ops := decode.Decoders(etcdOps())
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		hasPast := false
		s, err := bindable(e, ops, func(initial history.Value) (decode.Eraser, error) {
			start, err := etcdStart(initial)
			return func(requests *decode.ViewOps, _ bool) (s *spec.Subject, err error) {
				s, hasPast, err = eraseEtcd(requests, start)
				return s, err
			}, err
		}).Bind(h, o)
		if err != nil {
			return nil, err
		}
		s.Separable = s.Separable && !hasPast
		warnOfZeroNumbers(s, h, o.initial(h) == history.Int(0))
		addCompactionRule(s, h)
		return s, nil
	}
	documented := e // a copy, since bindable appends to the Ops of e for each history
	documented.Ops = decode.OpDocs(ops)
	return documented
}

// etcdStart returns the revision at which the store starts, given the initial value.
func etcdStart(initial history.Value) (int64, error) {
	if decode.IsNil(initial) {
		return 1, nil
	}
	n, ok := initial.Int64()
	if !ok || n < 0 {
		return 0, fmt.Errorf("want a non-negative revision, got %s", decode.Brief(initial))
	}
	return n, nil
}

// revisionsFound suggests the revision before an operation, which may have been a write.
func revisionsFound(_, out history.Value) []history.Value {
	if n, ok := cmp.Or(out.Get("revision"), out).Int64(); ok {
		return []history.Value{history.Int(n), history.Int(n - 1)}
	}
	return nil
}
