package models

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// etcdRevisions describes etcdStep. Whatever is not plain in a request or a
// result is left out, and so left to the step.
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

// leaseKey is a key that exists as long as its lease does.
type leaseKey struct{ id history.Value }

func (l leaseKey) String() string { return "lease " + l.id.Label() }

// exists says whether key exists: n is 1 or 0.
func exists(key any, n int64) spec.Cond { return spec.Cond{Key: key, Field: spec.FieldExists, N: n} }

var etcdFields = map[string]spec.Field{"mod_revision": spec.FieldModified, "create_revision": spec.FieldCreated, "version": spec.FieldVersion}

// etcdResult is an object in a result, taken apart once.
type etcdResult []history.Member

func newEtcdResult(v history.Value) etcdResult {
	ms, _ := v.Members()
	return ms
}

func (r etcdResult) get(name string) history.Value {
	for _, m := range r {
		if s, _ := m.Key.Str(); s == name && m.Key.Kind() == history.KindString {
			return m.Value
		}
	}
	return history.Absent
}

func etcdCases(in EtcdIn, out *history.Value) (cases []spec.Case) {
	var result etcdResult
	if out != nil {
		result = newEtcdResult(*out)
	}
	revision, known := result.get("revision").Int64()
	switch lease := (leaseKey{in.Lease}); {
	case !etcdPlain(in):
		return nil
	case in.F == "defragment":
		cases = []spec.Case{{}}
	case in.F == "compact", in.F == "range" && in.Revision != 0 && in.Revision != revision:
		cases = []spec.Case{only(revisionIs(">", in.Revision-1))}
	case in.F == "lease-grant":
		cases = []spec.Case{{Changes: []spec.Change{{Key: lease}}}}
	case in.F == "lease-revoke":
		c := spec.Case{If: []spec.Cond{exists(lease, 1)}, Changes: []spec.Change{{Key: lease, Delete: true}}, Expires: in.Lease}
		cases = []spec.Case{c, c}
		cases[1].Adds = 1
	case in.F == "txn":
		cases = etcdTxnCases(in, result)
	default:
		cases = etcdBranch(nil, in.Then, []etcdResult{result})
	}
	if known && revision != -1 {
		for i, c := range cases {
			cases[i].If = append(slices.Clip(c.If), revisionIs("=", revision-c.Adds))
		}
	}
	return cases
}

// etcdPlain reports whether a request is one that a file could hold. Go code can
// build others.
func etcdPlain(in EtcdIn) bool {
	ok := in.Revision >= 0 && (in.F == "txn" || in.Compare.Len() == 0 && in.Then.Len() <= 1) && (in.F != "lease-revoke" || in.Lease != history.Absent)
	for _, op := range slices.Concat(in.Then.Slice(), in.Else.Slice()) {
		ok = ok && op.Key.Kind() == history.KindString && (in.F == "txn" || op.F == in.F)
	}
	return ok
}

// etcdTxnCases: all comparisons hold, or one of them does not.
func etcdTxnCases(in EtcdIn, result etcdResult) (cases []spec.Case) {
	var results []etcdResult
	list, _ := result.get("results").Elems()
	for _, v := range list {
		results = append(results, newEtcdResult(v))
	}
	succeeded := result.get("succeeded")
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

// etcdConds returns what follows if a comparison holds, and if it fails.
func etcdConds(c EtcdCompare) (holds, fails []spec.Cond) {
	key, _ := c.Key.Str()
	n, isNumber := c.Value.Int64()
	yes := spec.Cond{Key: key, Field: etcdFields[c.Target], Op: c.Op, N: n}
	switch {
	case c.Key.Kind() != history.KindString:
		return nil, nil
	case c.Target == "value" && c.Op == "=":
		yes.Field, yes.Value = spec.FieldValue, c.Value
	case c.Target == "value" || !isNumber:
		return nil, nil
	case n == 0: // each number is positive exactly if the key exists
		yes.Field = spec.FieldExists
	}
	no := yes
	switch c.Op {
	case "=":
		no.Op = "!="
	case "!=":
		no.Op = "="
	case "<":
		no.Op, no.N = ">", n-1
	case ">":
		no.Op, no.N = "<", n+1
	}
	return []spec.Cond{yes}, []spec.Cond{no}
}

// etcdBranch describes a list of operations. It takes a revision if it puts a key
// or deletes one that exists.
func etcdBranch(conds []spec.Cond, ops List[EtcdOp], results []etcdResult) (cases []spec.Case) {
	c := spec.Case{If: conds}
	for i, op := range ops.Slice() {
		key, _ := op.Key.Str()
		var result etcdResult
		changed := func(w spec.Change) bool { return w.Key == key || op.F == "range" && op.End != history.String("") }
		if i < len(results) && !slices.ContainsFunc(c.Changes, changed) { // it shows the state before the request
			result = results[i]
		}
		switch op.F {
		case "range":
			etcdListed(&c, op, result)
		case "put":
			w := spec.Change{Key: key, Value: op.Value}
			if op.Lease != history.Absent {
				w.Owner, c.If = op.Lease, append(c.If, exists(leaseKey{op.Lease}, 1))
			}
			c.Adds, c.Changes = 1, append(c.Changes, w)
		case "delete":
			n, known := result.get("deleted").Int64()
			if known {
				c.If, c.Adds = append(c.If, exists(key, n)), max(c.Adds, min(n, 1))
			}
			if !known || n != 0 {
				c.Changes = append(c.Changes, spec.Change{Key: key, Delete: true})
			}
		}
	}
	if c.Adds == 0 {
		for _, w := range c.Changes { // w is the first to find its key
			cases = append(cases, spec.Case{If: append(slices.Clip(c.If), exists(w.Key, 1)), Spans: c.Spans, Adds: 1, Changes: c.Changes})
			c.If = append(c.If, exists(w.Key, 0))
		}
		c.Changes = nil
	}
	return append(cases, c)
}

// etcdListed adds to c what the result of a range shows.
func etcdListed(c *spec.Case, op EtcdOp, result etcdResult) {
	from, _ := op.Key.Str()
	to, _ := op.End.Str()
	switch to {
	case "":
		to = from + "\x00"
	case "\x00":
		to = ""
	}
	if n, ok := result.get("count").Int64(); ok {
		c.Spans = append(c.Spans, spec.Span{From: from, To: to, Count: n})
	}
	kvs, ok := result.get("kvs").Elems()
	if !ok || op.CountOnly {
		return
	}
	key := from
	for _, v := range kvs {
		kv := newEtcdResult(v)
		if name, ok := kv.get("key").Str(); ok {
			key = name
		} else if op.End != history.String("") {
			return
		}
		c.If = etcdFound(c.If, key, kv, op.KeysOnly)
	}
	if op.Limit > 0 && int64(len(kvs)) >= op.Limit { // there may be more keys after the last
		to = key + "\x00"
	}
	if span := (spec.Span{From: from, To: to, Count: int64(len(kvs))}); !slices.Contains(c.Spans, span) {
		c.Spans = append(c.Spans, span)
	}
}

// etcdFound appends what one entry of a range shows.
func etcdFound(conds []spec.Cond, key any, kv etcdResult, keysOnly bool) []spec.Cond {
	conds = append(conds, exists(key, 1))
	for _, name := range []string{"mod_revision", "create_revision", "version"} {
		if n, ok := kv.get(name).Int64(); ok {
			conds = append(conds, spec.Cond{Key: key, Field: etcdFields[name], N: n})
		}
	}
	// Arrays and objects may be recorded in part; see fits.
	if v := kv.get("value"); !keysOnly && v != history.Absent && v.Kind() != history.KindArray && v.Kind() != history.KindObject {
		conds = append(conds, valueIs(key, v))
	}
	return conds
}
