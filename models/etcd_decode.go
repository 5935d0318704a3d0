package models

// This file declares the shapes of the requests and answers of the model etcd, and makes its entry. The names of the
// fields are those of etcd's API. The normal form of an answer is an object, which etcdStep compares field by field.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

const unsupportedField = "empty or left out, since the model etcd does not support it here"

// etcdEnum returns the shape of an enumeration, whose values are written as their names or their numbers. The normal
// form is the name. form describes the values.
func etcdEnum(form string, names ...string) decode.Shape {
	isKnown := func(n history.Value) bool { return decode.Int64(n) < int64(len(names)) }
	nameOf := func(n history.Value) history.Value { return history.String(names[decode.Int64(n)]) }
	number := decode.Position.Where("", isKnown).Then(nameOf)
	return decode.OneOf(decode.Word(names...), number, zeroValue).Called(form)
}

// zeroValue is the shape of a field that is not set.
var zeroValue = decode.Anything.Where(unsupportedField, isZeroValue).Means(history.Absent)

// options returns fields that help does not list in the form of their record. Any zero value counts as left out.
func options(shape decode.Shape, names ...string) []decode.Field {
	shape = decode.OneOf(shape, zeroValue).Called(shape.Form())
	return algo.Map(names, func(name string) decode.Field { return decode.Optional(name, shape).Unlisted() })
}

// unset returns fields that an operation does not have, or that the model does not support. A client that prints one
// struct for all operations writes them all the same, with zero values, and only those are accepted.
func unset(names ...string) []decode.Field {
	// The value stays in the normal form, since the text of an operation shows its whole answer.
	return options(zeroValue.Whole(), names...)
}

// etcdRequests returns the shapes of range, put and delete, by their names. Each is a request by itself or a step of a
// transaction, so the caller supplies the field "op".
func etcdRequests(op func(f string) decode.Field) map[string]decode.Shape {
	record := func(f string, fields ...[]decode.Field) decode.Shape {
		return decode.Record(append(slices.Concat(fields...), op(f))...)
	}
	// orElse accepts a second form of a request, but words its errors for the first.
	orElse := func(usual, other decode.Shape) decode.Shape {
		return decode.OneOf(usual, decode.Custom("", other.ReadOutput)).Called(usual.Form())
	}
	integer := decode.Number.Where("a 64-bit integer", func(number history.Value) bool {
		_, fits := number.Int64()
		return fits
	})
	bounds := []string{"min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision"}
	notOfRange := slices.Concat(
		unset("limit", "revision", "keys_only", "count_only", "serializable"), unset(bounds...),
		options(etcdEnum(unsupportedField, "NONE"), "sort_order"),
		options(etcdEnum(unsupportedField, "KEY"), "sort_target"))
	notOfPut := unset("value", "lease", "ignore_value", "ignore_lease")
	key := decode.Required("key", decode.Text)
	lease := decode.Optional("lease", decode.NotNull)
	ofPut := slices.Concat(options(decode.Flag, "prev_kv", "ignore_lease"), notOfRange,
		unset("start", "end", "range_end", "prefix", "from_key"))
	isSet := func(flag history.Value) bool { return flag == history.True }
	keepsValue := decode.Required("ignore_value", decode.Flag.Where("", isSet))
	end := decode.Optional("end", decode.OneOf(decode.Text, zeroValue).Called(decode.Text.Form()))
	ofDelete := slices.Concat(options(decode.Text, "range_end"), options(decode.Flag, "prefix", "from_key", "prev_kv"),
		notOfRange, notOfPut)
	return map[string]decode.Shape{
		"range": record("range",
			[]decode.Field{
				decode.Required("start", decode.Text, "key"), decode.Optional("end", decode.Text, "range_end"),
				decode.Optional("limit", decode.Position), decode.Optional("revision", integer),
				decode.Optional("keys_only", decode.Flag), decode.Optional("count_only", decode.Flag),
			},
			options(decode.Flag, "prefix", "from_key"), options(integer, bounds...),
			options(etcdEnum("NONE, ASCEND or DESCEND", "NONE", "ASCEND", "DESCEND"), "sort_order"),
			options(etcdEnum("KEY, VERSION, CREATE or MOD, since the model etcd does not support an order of values",
				"KEY", "VERSION", "CREATE", "MOD"), "sort_target"),
			unset("prev_kv", "serializable"), notOfPut),
		"put": orElse(
			record("put", []decode.Field{key, decode.Required("value", decode.Anything), lease},
				options(decode.Flag, "ignore_value"), ofPut),
			record("put", []decode.Field{key, lease, keepsValue}, ofPut)),
		"delete": orElse(
			record("delete", []decode.Field{key, end}, unset("start"), ofDelete),
			record("delete", []decode.Field{decode.Required("start", decode.Text), end}, unset("key"), ofDelete)),
	}
}

// etcdSortTargets maps etcd's names of the orders of a range to EtcdOp.SortBy.
var etcdSortTargets = map[string]string{"VERSION": "version", "CREATE": "create_revision", "MOD": "mod_revision"}

// etcdOp makes the operation f from the normal form of its request. want is as in decode.Operation.Input.
func etcdOp(f string, request history.Value) (op EtcdOp, want string) {
	op.F = f
	order := "NONE"
	fields, _ := request.Members()
	for _, field := range fields {
		isSet := field.Value == history.True
		number := decode.Int64(field.Value)
		switch f + " " + decode.BareName(field.Key) {
		case "range start", "put key":
			op.Key = field.Value
		case "delete key", "delete start": // a client that prints a struct writes both, and leaves one empty
			if key, isText := field.Value.Str(); isText && (key != "" || op.Key == history.Absent) {
				op.Key = field.Value
			}
		case "range limit":
			op.Limit = number
		case "range revision":
			op.Revision = max(0, number) // for etcd, 0 and below mean the latest
		case "range keys_only":
			op.KeysOnly = isSet
		case "range count_only":
			op.CountOnly = isSet
		case "range sort_order":
			order = decode.BareName(field.Value)
		case "range sort_target":
			op.SortBy = etcdSortTargets[decode.BareName(field.Value)]
		case "range min_mod_revision":
			op.MinMod = number
		case "range max_mod_revision":
			op.MaxMod = number
		case "range min_create_revision":
			op.MinCreate = number
		case "range max_create_revision":
			op.MaxCreate = number
		case "put value":
			op.Value = field.Value
		case "put lease":
			op.Lease = unlessZero(field.Value)
		case "put ignore_value":
			op.IgnoreValue = isSet
		case "put ignore_lease":
			op.IgnoreLease = isSet
		case "put prev_kv", "delete prev_kv":
			op.PrevKV = isSet
		}
	}
	op.Descending = order == "DESCEND"
	if op.SortBy != "" && order == "NONE" && op.Limit > 0 && !op.filters() {
		return op, "a sort_order with a sort_target and a limit (without one, etcd sorts only some of the keys)"
	}
	if f != "put" {
		op.End, want = etcdEnd(op.Key, request)
	}
	if f == "range" {
		op.End = cmp.Or(op.End, history.String(""))
	}
	return op, want
}

// etcdEnd returns the end of the range that starts at key, or Absent for one key. request is the normal form of an
// operation or a comparison, which has several ways to give the end. want is as in decode.Operation.Input.
func etcdEnd(key, request history.Value) (end history.Value, want string) {
	ends := []history.Value{request.Get("end"), request.Get("range_end")}
	if request.Get("from_key") == history.True {
		ends = append(ends, history.String("\x00"))
	}
	if request.Get("prefix") == history.True {
		prefix, _ := key.Str()
		ends = append(ends, history.String(etcdPrefixEnd(prefix)))
	}
	ends = slices.Compact(algo.Filter(ends, isOfRange))
	return elementAt(ends, 0), decode.Unless(len(ends) <= 1, "only one of end, prefix and from_key")
}

// etcdPrefixEnd returns the End of the keys with a prefix. It increments the last character, where etcd's clients
// increment the last byte, because a key in a history is valid UTF-8. Both give the same range of such keys.
func etcdPrefixEnd(prefix string) string {
	characters := []rune(strings.TrimRight(prefix, string(utf8.MaxRune)))
	if len(characters) == 0 {
		return "\x00"
	}
	last := &characters[len(characters)-1]
	*last++
	for !utf8.ValidRune(*last) { // skips the surrogates
		*last++
	}
	return string(characters)
}

// etcdTargets are what a comparison may be about.
var etcdTargets = []string{"mod_revision", "create_revision", "version", "lease", "value"}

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
	case len(set) == 0 && len(given) > 1 && !slices.Contains(given, "value") && !slices.Contains(given, "lease"):
		return given[0] // the numbers of a key are all 0 or all positive, so any of them compares alike with 0
	}
	return ""
}

// etcdTxnShape returns the shape of the input of a transaction.
func etcdTxnShape() decode.Shape {
	operators := []string{"=", "!=", "<", ">"}
	ends := slices.Concat(options(decode.Flag, "prefix", "from_key"), options(decode.Text, "end", "range_end"))
	comparison := decode.Record(append(ends,
		decode.Required("key", decode.Text),
		decode.Optional("op", decode.Anything.Then(unlessZero).Where("=, !=, < or >", func(op history.Value) bool {
			return op == history.Absent || slices.Contains(operators, decode.BareName(op))
		})),
		decode.Optional("mod_revision", decode.Number), decode.Optional("create_revision", decode.Number),
		decode.Optional("version", decode.Number), decode.Optional("lease", decode.Number),
		decode.Optional("value", decode.Anything),
	)...).Where("{key, mod_revision}, or the same with create_revision, version, lease or value",
		func(c history.Value) bool { return targetOf(c) != "" })
	steps := etcdRequests(func(f string) decode.Field { return decode.Required("op", decode.Word(f)) })
	step := decode.Tagged("op", steps).Called("a range, put or delete with its name in the field op (no nested txn)")
	return decode.Record(
		decode.Optional("compare", decode.ListOf(comparison)),
		decode.Optional("then", decode.ListOf(step), "success"),
		decode.Optional("else", decode.ListOf(step), "failure"),
	).Noting("three lists. A comparison is " + comparison.Form() + ", and may have an end, and op: =, !=, < or >. " +
		"An operation is " + step.Form())
}

// etcdTxnOf makes a transaction from the normal form of its input. want is as in decode.Operation.Input.
func etcdTxnOf(request history.Value) (in EtcdIn, want string) {
	in.F = "txn"
	comparisons, _ := request.Get("compare").Elems()
	for _, comparison := range comparisons {
		target := targetOf(comparison)
		op := cmp.Or(decode.BareName(comparison.Get("op")), "=")
		key := comparison.Get("key")
		end, problem := etcdEnd(key, comparison)
		want = cmp.Or(want, problem)
		c := EtcdCompare{Key: key, End: end, Target: target, Op: op, Value: comparison.Get(target)}
		in.Compare = in.Compare.push(c)
	}
	branch := func(name string) (ops List[EtcdOp]) {
		steps, _ := request.Get(name).Elems()
		for _, step := range steps {
			op, problem := etcdOp(decode.BareName(step.Get("op")), step)
			want = cmp.Or(want, problem)
			ops = ops.push(op)
		}
		return ops
	}
	in.Then = branch("then")
	in.Else = branch("else")
	return in, want
}

// etcdAnswers returns the shape of the answer to each operation, by its name. That of "" is for the other operations.
func etcdAnswers() map[string]decode.Shape {
	number := func(name string) decode.Field { return decode.Optional(name, decode.Number) }
	// These fields stay in the normal form as they were recorded, since the text of an operation shows its whole answer,
	// and is part of the digest in proofs.
	kept := func(name string) decode.Field { return decode.Optional(name, decode.Anything).Unlisted() }
	kv := decode.Record(
		decode.Optional("key", decode.Text), decode.Optional("value", decode.Anything),
		number("mod_revision"), number("create_revision"), number("version"), kept("lease"),
	)
	kvs := decode.Optional("kvs", decode.ListOf(kv))
	prevKVs := decode.Optional("prev_kvs", decode.ListOf(kv))
	// Some clients show the lack of a previous key as one with empty fields. etcd has no key "".
	previous := kv.Then(func(kv history.Value) history.Value {
		if fields, _ := kv.Members(); len(fields) == 0 || kv.Get("key") == history.String("") {
			return history.Null
		}
		return kv
	})
	prevKV := decode.Optional("prev_kv", decode.OneOf(previous, decode.Null))
	revision := number("revision")
	result := decode.Record(kvs, number("count"), number("deleted"), prevKV, prevKVs,
		revision.Unlisted(), kept("more"), kept("header"))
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
	deleted := answer([]decode.Field{number("deleted"), revision, acknowledged, prevKVs.Unlisted()},
		"kvs", "count", "results", "prev_kv")
	countOfRange := decode.Custom("", func(r decode.Recorded) (history.Value, bool) {
		count, isCount := decode.Position.Read(r.Out)
		normal, _ := history.Object(field("deleted", count))
		return normal, isCount && namesRange(r.In)
	})
	counted := decode.Found.Then(func(found history.Value) history.Value {
		switch found {
		case history.True:
			return history.ParseLabel(`{"deleted":1}`)
		case history.False:
			return history.ParseLabel(`{"deleted":0}`)
		}
		return history.Absent
	})
	found := answer([]decode.Field{kvs, number("count"), revision, acknowledged, kept("more")},
		"deleted", "results", "prev_kv", "prev_kvs")
	// A client may answer null if it found nothing. So that is an answer without fields; see etcd_omitted.go.
	withoutFields := decode.Null.Means(history.ParseLabel("{}")).Unlisted()
	return map[string]decode.Shape{
		"range": decode.OneOf(withoutFields, found).Called(found.Form()).
			Noting("kvs is a list of {key, value, mod_revision, create_revision, version}"),
		"delete": decode.OneOf(countOfRange, counted, deleted).Called(deleted.Form() + ", or only the number deleted"),
		"txn": answer([]decode.Field{
			succeeded, decode.Optional("results", decode.ListOf(decode.OneOf(result, wrapped).Called(result.Form())), "responses"),
			revision,
		}, "kvs", "count", "deleted", "prev_kv", "prev_kvs").Noting("a result for each operation of the branch taken"),
		"put": answer([]decode.Field{revision, prevKV, acknowledged}, "kvs", "count", "deleted", "results", "prev_kvs"),
		"lease-grant": answer(
			[]decode.Field{decode.Optional("lease", anyLease, "id"), number("ttl"), revision, acknowledged},
			"kvs", "count", "deleted", "results"),
		"": answer([]decode.Field{revision, acknowledged}, "kvs", "count", "deleted", "results"),
	}
}

// anyLease is the shape of the ID of a lease that may not be known.
var anyLease = decode.Anything.Then(unlessZero)

// namesRange reports whether the input of a delete, as it was recorded, is of a range of keys.
func namesRange(in history.Value) bool {
	return slices.ContainsFunc([]string{"end", "rangeend", "prefix", "fromkey"}, func(name string) bool {
		v := decode.FieldOf(in, name)
		return v == history.String("0") || unlessZero(v) != history.Absent // "0" is the end of the prefix "/"
	})
}

func etcdOps() (ops []decode.Operation[EtcdIn, history.Value]) {
	answers := etcdAnswers()
	add := func(f string, takes decode.Shape, input func(history.Value) (EtcdIn, string)) {
		op := decode.Operation[EtcdIn, history.Value]{OpDoc: OpDoc{F: f}, Takes: takes, Input: input}
		op.Returns = answers[""]
		if answer, ok := answers[f]; ok {
			op.Returns = answer
		}
		switch f {
		case "range":
			op.Aliases = []string{"get"}
			op.Takes = takes.Noting("without an end, it is of one key")
		case "delete":
			op.Aliases = []string{"delete-range"}
			op.Takes = takes.Noting("without an end, it is of one key")
			op.Asks = decode.WhetherFound
		case "lease-grant":
			op.InputIfAnswered = func(in EtcdIn, out history.Value) EtcdIn {
				in.Lease = cmp.Or(in.Lease, out.Get("lease"))
				return in
			}
		}
		ops = append(ops, op)
	}
	requests := etcdRequests(func(string) decode.Field { return decode.Ignored("op") })
	for _, f := range []string{"range", "put", "delete"} {
		add(f, requests[f], func(request history.Value) (EtcdIn, string) {
			op, want := etcdOp(f, request)
			revision := op.Revision
			op.Revision = 0 // outside a transaction, the request has the revision
			return EtcdIn{F: f, Then: ListOf(op), Revision: revision}, want
		})
	}
	add("txn", etcdTxnShape(), etcdTxnOf)
	granted := decode.Record(decode.Optional("lease", anyLease, "id"), decode.Optional("ttl", decode.Number))
	add("lease-grant", granted.Or(history.Absent), decode.From(func(request history.Value) EtcdIn {
		return EtcdIn{F: "lease-grant", Lease: request.Get("lease")}
	}))
	revoked := decode.Record(decode.Required("lease", decode.Anything, "id"))
	add("lease-revoke", revoked, decode.From(func(request history.Value) EtcdIn {
		return EtcdIn{F: "lease-revoke", Lease: request.Get("lease")}
	}))
	upTo := decode.Arguments(decode.Optional("revision", decode.Position), decode.Ignored("physical"))
	add("compact", upTo, decode.From(func(request history.Value) EtcdIn {
		return EtcdIn{F: "compact", Revision: decode.Int64(request.Get("revision"))}
	}))
	add("defragment", decode.Irrelevant.Unlisted(), decode.Always(EtcdIn{F: "defragment"}))
	return ops
}

func etcdEntry() Entry {
	e := etcdWith("etcd", omissionUnstated)
	e.options = []option{
		wordOption("json", func(name string) Entry { return etcdWith(name, omittedIsEmpty) }),
		wordOption("partial", func(name string) Entry { return etcdWith(name, omittedIsNotLogged) }),
	}
	return e
}

// etcdWith returns the entry of the model or of a variant.
func etcdWith(name string, omitted omissionMeaning) Entry {
	e := Entry{
		Name: name,
		Doc: "A whole etcd store: ranges, puts, deletes and transactions over many keys, under one revision that grows with each request that changes a key. " +
			"Leases do not expire. A range as of an earlier revision must return what the store held then. " +
			"A field that an answer lacks is empty with etcd:json, and was not recorded with etcd:partial.",
		Initial:    "The store starts empty, at revision 1. To start at another revision, give it to --init.",
		Traits:     traits.Of{Family: traits.Computed, Found: revisionsFound},
		NeverSplit: true,
	}
	ops := decode.Decoders(etcdOps())
	e.Traits.Unsuited = func(h *history.Raw, _ func(string) bool) error { return refuseExpiringLeases(h, ops) }
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		binding := etcdBinding{name: name, omitted: omitted}
		if omitted == omissionUnstated && isEtcdReport(h) {
			binding.omitted = omittedIsNotLogged
		}
		s, err := bindable(e, ops, func(initial history.Value) (_ decode.Eraser, err error) {
			binding.start, err = etcdStart(initial)
			return binding.erase, err
		}).Bind(h, o)
		if err != nil {
			return nil, err
		}
		if err := cmp.Or(refuseUnclearDeletes(s, h), refuseUnnamedGrants(s, h)); err != nil {
			return nil, err
		}
		// A grant with a time to live bears on any later violation, so it must not be discarded. And if there are
		// ranges at past revisions, the model was made for this very history.
		s.Separable = s.Separable && len(binding.past.ids) == 0 && !hasExpiringLease(h, ops)
		if binding.openOmission != nil {
			doubtOmission(s, h, *binding.openOmission, o.hasKey != nil)
		}
		binding.past.warnOfRangesBeforeStart(s, h)
		warnOfZeroNumbers(s, h, binding.start == 0)
		addCompactionRule(s, h)
		return s, nil
	}
	documented := e // a copy, since bindable appends to the Ops of e for each history
	documented.Ops = decode.OpDocs(ops)
	return documented
}

// etcdBinding pairs the operations of one history with their model.
type etcdBinding struct {
	name    string // of the model or its variant
	omitted omissionMeaning
	start   int64 // the initial revision

	// The rest is set by erase.
	past         *pastRanges
	openOmission *omission // the first of which the user has not said what it means, or nil
}

// erase is the decode.Eraser of the model.
func (b *etcdBinding) erase(o *decode.ViewOps, _ bool) (_ *spec.Subject, err error) {
	ops := (*decode.TypedViewOps[EtcdIn, history.Value])(o)
	n := o.View.N
	calls := &etcdCalls{In: make([]EtcdIn, n), Out: make([]history.Value, n), Known: make([]bool, n)}
	for x := range int32(n) {
		if calls.Known[x], err = ops.Decode(x, &calls.In[x], &calls.Out[x]); err != nil {
			return nil, err
		}
	}
	switch b.omitted {
	case omittedIsEmpty:
		calls.Out, _ = fillOmitted(calls)
	case omissionUnstated:
		_, b.openOmission = fillOmitted(calls)
	}
	b.past = findPastRanges(calls, b.start)
	if len(b.past.ids) > 0 {
		m := b.past.model()
		m.Name = b.name
		return spec.EraseOperations(o.About, o.View, calls, m)
	}
	m := etcdOfPresent(b.start)
	m.Name = b.name
	return spec.EraseOperations(o.About, o.View, calls, m)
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
