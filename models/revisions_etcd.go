package models

// This file describes the model etcd as spec.Revisions (see revisions.go), so that the engine can work out what became
// of pending requests from the revisions in later results.
//
// For each request, etcdCases lists the ways in which it can have returned its result. Each spec.Case has the
// conditions that held before it (If, and Spans for the number of keys in a range), how much the revision grew (Adds, 0
// or 1), and the keys that it wrote (Changes). For example, a delete of k without a result has two cases: k existed,
// and the revision grew by 1; or it did not, and nothing changed. revisionIs, valueIs and keyExists make conditions.
//
// A request, EtcdIn, has its name F, the Revision that a range or a compaction names (0 for the latest), and the Lease
// that it grants or revokes. A transaction has comparisons (Compare), each of one Target of a key, such as its version,
// and the operations of its branches Then and Else. Such an EtcdOp is a put, or a delete or range from Key up to End.
//
// Whatever is unusual in a request or a result is left out of the conditions. That is safe, because the model's step
// function confirms every order.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// etcdRevisions returns the description. It applies only to a store that starts without keys and leases; for any
// other, Start returns the revision -1.
func etcdRevisions() *spec.Revisions[EtcdState, EtcdIn, history.Value] {
	return &spec.Revisions[EtcdState, EtcdIn, history.Value]{
		Start: func(s EtcdState) (int64, []spec.Change) {
			if s != (EtcdState{Revision: s.Revision}) {
				return -1, nil
			}
			return s.Revision, nil
		},
		Cases: etcdCases,
	}
}

// leaseKey is a made-up key of the description that exists as long as its lease does.
type leaseKey struct{ id history.Value }

func (l leaseKey) String() string { return "lease " + l.id.Label() }

// keyExists returns the condition that key exists, if n is 1, or that it does not, if n is 0.
func keyExists(key any, n int64) spec.Cond { return spec.Cond{Key: key, Field: spec.FieldExists, N: n} }

// etcdFields maps etcd's names for the numbers of a key to those of package spec.
var etcdFields = map[string]spec.Field{
	"mod_revision":    spec.FieldModified,
	"create_revision": spec.FieldCreated,
	"version":         spec.FieldVersion,
}

// etcdCases returns the cases of a request, or nil if it cannot be described. A request that is no transaction has its
// one operation in in.Then.
func etcdCases(in EtcdIn, out *history.Value) (cases []spec.Case) {
	result := *cmp.Or(out, &history.Absent)
	revision, known := result.Get("revision").Int64()
	switch lease := (leaseKey{leaseID(in.Lease)}); {
	case !isWellFormedEtcd(in), !isDescribable(in.Then), !isDescribable(in.Else):
		return nil
	case in.F == "defragment": // its revision may lag
		return []spec.Case{readOnlyCase(revisionIs(">", revision-1))}
	case in.F == "lease-grant" && in.Lease == history.Absent:
		cases = []spec.Case{{}} // one case, without conditions or changes
	case in.F == "compact", in.F == "range" && in.Revision != 0 && in.Revision != revision:
		cases = []spec.Case{readOnlyCase(revisionIs(">", in.Revision-1))} // that revision must exist by now
	case in.F == "lease-grant":
		cases = []spec.Case{{Changes: []spec.Change{{Key: lease}}}}
	case in.F == "lease-revoke":
		// It deletes the keys of the lease (Expires), and takes a revision only if there are any.
		c := spec.Case{
			If:      []spec.Cond{keyExists(lease, 1)},
			Changes: []spec.Change{{Key: lease, Delete: true}},
			Expires: lease.id,
		}
		cases = []spec.Case{c, c}
		cases[1].Adds = 1
	case in.F == "txn":
		cases = etcdTxnCases(in, result)
	default:
		// a single operation, under no conditions
		cases = etcdBranch(nil, in.Then, []history.Value{result})
	}
	if known && revision != -1 && revision != 0 { // these stand for a revision that is not known
		for i, c := range cases {
			cases[i].If = append(slices.Clip(c.If), revisionIs("=", revision-c.Adds))
		}
	}
	return cases
}

// isWellFormedEtcd reports whether a request is one that a history file could hold. Go code can build others, such as a
// put with comparisons.
func isWellFormedEtcd(in EtcdIn) bool {
	ok := in.Revision >= 0 && (in.F == "txn" || in.Compare.Len() == 0 && in.Then.Len() <= 1) &&
		(in.F != "lease-revoke" || leaseID(in.Lease) != history.Absent)
	for _, op := range slices.Concat(in.Then.Slice(), in.Else.Slice()) {
		ok = ok && op.Key.Kind() == history.KindString && (in.F == "txn" || op.F == in.F)
	}
	return ok
}

// isDescribable reports whether a spec.Case can state the effect of a branch. It cannot if a put keeps a value or a
// lease that it does not name, or if a delete of a range covers an earlier put. etcd refuses most of the latter.
func isDescribable(branch List[EtcdOp]) bool {
	var written []string
	for _, op := range branch.Slice() {
		covers := func(key string) bool { return spanHas(etcdSpan(op.Key, op.End), key) }
		switch {
		case op.IgnoreValue, op.IgnoreLease,
			op.F == "delete" && isOfRange(op.End) && slices.ContainsFunc(written, covers):
			return false
		case op.F == "put":
			key, _ := op.Key.Str()
			written = append(written, key)
		}
	}
	return true
}

// etcdSpan returns the keys of an operation with this Key and End. In etcd, an empty end asks for the one key, and
// "\x00" for all keys from it on. In a Span, "" is no end.
func etcdSpan(key, end history.Value) spec.Span {
	from, _ := key.Str()
	to, _ := end.Str()
	switch to {
	case "":
		to = from + "\x00"
	case "\x00":
		to = ""
	}
	return spec.Span{From: from, To: to}
}

// spanHas reports whether a key is in the range of a span.
func spanHas(span spec.Span, key string) bool {
	return span.From <= key && (span.To == "" || key < span.To)
}

// etcdTxnCases returns the cases of a transaction: the branch "then" if all comparisons hold, and the branch "else"
// once for each comparison that may be the one that failed. The result may rule out either branch.
func etcdTxnCases(in EtcdIn, result history.Value) (cases []spec.Case) {
	results, _ := result.Get("results").Elems()
	succeeded := result.Get("succeeded")
	var all []spec.Cond
	for _, c := range in.Compare.Slice() {
		holds, fails := etcdConds(c)
		all = append(all, holds...)
		if succeeded != history.True {
			cases = append(cases, etcdBranch(fails, in.Else, results)...)
		}
	}
	if succeeded != history.False || cases == nil {
		cases = append(cases, etcdBranch(all, in.Then, results)...)
	}
	return cases
}

// etcdConds returns the conditions that follow if a comparison holds, and those that follow if it fails. Both are empty
// for a comparison that the description cannot express.
func etcdConds(c EtcdCompare) (holds, fails []spec.Cond) {
	key, _ := c.Key.Str()
	n, isNumber := c.Value.Int64()
	yes := spec.Cond{Key: key, Field: etcdFields[c.Target], Op: c.Op, N: n}
	switch {
	case c.Key.Kind() != history.KindString, isOfRange(c.End), c.Target == "lease":
		return nil, nil
	case c.Target == "value" && c.Op == "=":
		yes.Field = spec.FieldValue
		yes.Value = c.Value
	case c.Target == "value" || !isNumber:
		return nil, nil
	case n == 0: // each number of a key is positive exactly if the key exists
		yes.Field = spec.FieldExists
	}
	no := yes
	switch c.Op {
	case "=":
		no.Op = "!="
	case "!=":
		no.Op = "="
	case "<": // there is no >=, but the numbers are integers
		no.Op = ">"
		no.N = n - 1
	case ">":
		no.Op = "<"
		no.N = n + 1
	}
	return []spec.Cond{yes}, []spec.Cond{no}
}

// etcdBranch returns the cases of a list of operations that run under the conditions conds. results has the result of
// each operation, as far as they are known. The list takes a revision if it puts a key, or deletes one that exists.
func etcdBranch(conds []spec.Cond, ops List[EtcdOp], results []history.Value) (cases []spec.Case) {
	c := spec.Case{If: conds}
	for i, op := range ops.Slice() {
		key, _ := op.Key.Str()
		var result history.Value
		span := etcdSpan(op.Key, op.End)
		isInSpan := func(w spec.Change) bool { return spanHas(span, w.Key.(string)) }
		// Conditions are about the state before the request, so ignore a result that an earlier operation may affect.
		if len(c.Clears) == 0 && !slices.ContainsFunc(c.Changes, isInSpan) {
			result = elementAt(results, i)
		}
		switch {
		case op.F == "range" && op.Revision > 0:
			c.If = append(c.If, revisionIs(">", op.Revision-1)) // that revision must exist by now
		case op.F == "range":
			etcdListed(&c, op, result)
		case op.F == "put":
			if previous := result.Get("prev_kv"); previous == history.Null && op.PrevKV {
				c.If = append(c.If, keyExists(key, 0))
			} else if previous.Kind() == history.KindObject {
				c.If = etcdFound(c.If, key, previous, op.KeysOnly)
			}
			w := spec.Change{Key: key, Value: op.Value}
			if lease := leaseID(op.Lease); lease != history.Absent {
				// the key expires with that lease
				w.Owner = lease
				c.If = append(c.If, keyExists(leaseKey{lease}, 1))
			}
			c.Adds = 1
			c.Changes = append(c.Changes, w)
		case op.F == "delete":
			etcdDeleted(&c, op, result)
		}
	}
	if c.Adds == 0 {
		// All changes are deletes with unknown results. Add a case for each delete of one key that may be the first to
		// find its key, and one for each delete of a range. The last case is that none finds a key.
		deletesSome := func(conds ...spec.Cond) spec.Case {
			conds = slices.Concat(c.If, conds)
			return spec.Case{If: conds, Spans: c.Spans, Adds: 1, Clears: c.Clears, Changes: c.Changes}
		}
		for _, w := range c.Changes {
			cases = append(cases, deletesSome(keyExists(w.Key, 1)))
			c.If = append(c.If, keyExists(w.Key, 0))
		}
		for _, span := range c.Clears {
			findsKey := deletesSome()
			findsKey.Spans = append(slices.Clip(c.Spans), spec.Span{From: span.From, To: span.To, Count: 1, OrMore: true})
			cases = append(cases, findsKey)
		}
		c.Spans = slices.Concat(c.Spans, c.Clears) // the Count of each is 0
		c.Clears = nil
		c.Changes = nil
	}
	return append(cases, c)
}

// etcdDeleted adds to c what the delete op removes, and what its result shows of the keys before.
func etcdDeleted(c *spec.Case, op EtcdOp, result history.Value) {
	key, _ := op.Key.Str()
	span := etcdSpan(op.Key, op.End)
	n, known := result.Get("deleted").Int64()
	if previous := result.Get("prev_kvs"); tellsPrevious(op, previous) {
		listing, _ := history.Object(field("kvs", previous))
		etcdListed(c, EtcdOp{Key: op.Key, End: op.End}, listing)
	}
	if known && isOfRange(op.End) {
		c.Spans = append(c.Spans, spec.Span{From: span.From, To: span.To, Count: n})
	} else if known {
		c.If = append(c.If, keyExists(key, n))
	}
	if known {
		c.Adds = max(c.Adds, min(n, 1))
	}
	switch {
	case known && n == 0:
	case isOfRange(op.End):
		c.Clears = append(c.Clears, span)
	default:
		c.Changes = append(c.Changes, spec.Change{Key: key, Delete: true})
	}
}

// etcdListed adds to c what the result of the range op shows: the keys that it returned, and that there are no others.
func etcdListed(c *spec.Case, op EtcdOp, result history.Value) {
	span := etcdSpan(op.Key, op.End)
	if n, ok := result.Get("count").Int64(); ok {
		c.Spans = append(c.Spans, spec.Span{From: span.From, To: span.To, Count: n})
	}
	kvs, ok := result.Get("kvs").Elems()
	if !ok || op.CountOnly {
		return
	}
	key := span.From
	for _, kv := range kvs {
		if name, ok := kv.Get("key").Str(); ok {
			key = name
		} else if isOfRange(op.End) {
			return
		}
		c.If = etcdFound(c.If, key, kv, op.KeysOnly)
	}
	reachesLimit := op.Limit > 0 && int64(len(kvs)) >= op.Limit
	if op.filters() || reachesLimit && (op.SortBy != "" || op.Descending) {
		return // there may be more keys anywhere in the range
	}
	if reachesLimit { // there may be more keys after the last
		span.To = key + "\x00"
	}
	span.Count = int64(len(kvs))
	if !slices.Contains(c.Spans, span) {
		c.Spans = append(c.Spans, span)
	}
}

// etcdFound appends the conditions that follow from kv, one entry in the result of a range. keysOnly says that the
// range asked for no values.
func etcdFound(conds []spec.Cond, key any, kv history.Value, keysOnly bool) []spec.Cond {
	conds = append(conds, keyExists(key, 1))
	for _, name := range []string{"mod_revision", "create_revision", "version"} {
		if n, ok := kv.Get(name).Int64(); ok && n != 0 {
			conds = append(conds, spec.Cond{Key: key, Field: etcdFields[name], N: n})
		}
	}
	// The model lets a history record only some parts of an array or object, so those need not equal the value.
	v := kv.Get("value")
	if !keysOnly && v != history.Absent && v.Kind() != history.KindArray && v.Kind() != history.KindObject {
		conds = append(conds, valueIs(key, v))
	}
	return conds
}
