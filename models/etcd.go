package models

import (
	"fmt"
	"slices"
	"strconv"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// EtcdIn is a request to etcd.
type EtcdIn struct {
	F          string
	Compare    List[EtcdCompare]
	Then, Else List[EtcdOp]  // a request without comparisons is its Then
	Revision   int64         // of range (0: the latest) and compact
	Lease      history.Value // of lease-grant and lease-revoke
}

// EtcdOp is one operation of a request: a "range", a "put" or a "delete".
type EtcdOp struct {
	F               string
	Key, End, Value history.Value
	Limit           int64
	Lease           history.Value
	KeysOnly        bool // a range whose answer has no values
	CountOnly       bool // a range whose answer has no keys
}

// EtcdCompare is one comparison of a transaction: Target is "mod_revision",
// "create_revision", "version" or "value", Op is "=", "!=", "<" or ">".
type EtcdCompare struct {
	Key        history.Value
	Target, Op string
	Value      history.Value
}

// EtcdDo is a request that does one thing.
func EtcdDo(op EtcdOp) EtcdIn { return EtcdIn{F: op.F, Then: ListOf(op)} }

// EtcdKey is what etcd holds under a key.
type EtcdKey struct {
	Value                history.Value
	Create, Mod, Version int64
	Lease                history.Value
}

// EtcdState is a whole store.
type EtcdState struct {
	Revision int64
	Keys     Tree[EtcdKey]
	Leases   Map
}

// Etcd is a whole etcd store, empty at the given revision (a new one is at 1).
// The revision grows by one with each request that changes a key. An output is
// an object of what the answer held, and only what stands there is compared:
// revision (of the store after the request; -1 for not known), for range kvs
// and count, for delete deleted, for txn succeeded and results. A revision or
// version of 0 is not known either, except for the revision of a store that
// starts at 0. A range as of an earlier revision, and a compaction, only need
// the revision to exist: states do not keep the past. Leases do not expire, and
// a put under a lease that is not there is impossible. The model that Lookup
// returns for "etcd" also checks what a range as of an earlier revision returned.
func Etcd(revision int64) spec.Model[EtcdState, EtcdIn, history.Value] {
	step := etcdStep
	if revision == 0 {
		step = etcdStepFromZero
	}
	return spec.Model[EtcdState, EtcdIn, history.Value]{
		Name: "etcd", Family: traits.Computed,
		Init:      func() EtcdState { return EtcdState{Revision: revision} },
		Step:      step,
		Revisions: etcdRevisions(),
		ReadOnly:  etcdReadOnly,
		Effect:    etcdEffect,
		Text:      etcdText,
		Describe:  describeEtcd,
		Refusable: etcdRefusable,
	}.Sealed()
}

func describeEtcd(s EtcdState) string {
	return fmt.Sprintf("revision %d %s", s.Revision, describePairs(s.Keys))
}

// String writes a key's value with its numbers.
func (k EtcdKey) String() string {
	return fmt.Sprintf("%s (revision %d, version %d)", k.Value.Label(), k.Mod, k.Version)
}

func etcdStep(s EtcdState, in EtcdIn, out *history.Value) (next EtcdState, ok bool) {
	t := etcdTxn{EtcdState: s, at: s.Revision + 1}
	var answer []history.Member
	switch in.F {
	case "range":
		if in.Revision > s.Revision {
			return s, false
		}
		answer, ok = t.all(in, in.Revision == 0 || in.Revision == s.Revision)
	case "put", "delete", "txn":
		answer, ok = t.all(in, true)
	case "lease-grant":
		t.Leases, ok = t.Leases.put(in.Lease, history.True), true
	case "lease-revoke":
		t.revoke(in.Lease)
		ok = s.Leases.has(in.Lease)
	case "compact":
		// etcd_compactions.go compares compactions with each other.
		ok = in.Revision <= s.Revision
	case "defragment":
		ok = true
	default:
		panic(noSuch("etcd", in.F))
	}
	if t.changed {
		t.Revision = t.at
	}
	if !ok || out == nil {
		return t.EtcdState, ok
	}
	return t.EtcdState, fits(*out, append(answer, field("revision", history.Int(t.Revision))))
}

// etcdStepFromZero is etcdStep for a store that starts at revision 0, whose answers may really have that revision.
func etcdStepFromZero(s EtcdState, in EtcdIn, out *history.Value) (next EtcdState, ok bool) {
	next, ok = etcdStep(s, in, out)
	if out != nil && out.Get("revision") == history.Int(0) {
		ok = ok && next.Revision == 0
	}
	return next, ok
}

// fits compares what was recorded of an answer. Only what stands in both is
// compared, and no number that the client did not know.
func fits(recorded history.Value, answer []history.Member) bool {
	ms, isObject := recorded.Members()
	if !isObject {
		return false
	}
	for _, m := range ms {
		i := slices.IndexFunc(answer, func(a history.Member) bool { return a.Key == m.Key })
		if i < 0 || m.Value == answer[i].Value || isUnknownNumber(m) {
			continue
		}
		// A stored value is compared whole, also if it is an object.
		if m.Key == history.String("value") || !fitsValue(m.Value, answer[i].Value) {
			return false
		}
	}
	return true
}

func fitsValue(recorded, computed history.Value) bool {
	switch {
	case recorded == computed:
		return true
	case recorded.Kind() == history.KindArray && computed.Kind() == history.KindArray:
		a, _ := recorded.Elems()
		b, _ := computed.Elems()
		return slices.EqualFunc(a, b, fitsValue)
	case recorded.Kind() == history.KindObject && computed.Kind() == history.KindObject:
		answer, _ := computed.Members()
		return fits(recorded, answer)
	}
	return false
}

func field(name string, v history.Value) history.Member {
	return history.Member{Key: history.String(name), Value: v}
}

// etcdReadOnly holds for requests that only look, and for those whose answer
// says that there was nothing to delete.
func etcdReadOnly(in EtcdIn, out *history.Value) bool {
	switch in.F {
	case "range", "compact", "defragment":
		return true
	case "lease-grant", "lease-revoke":
		return false
	case "put", "delete":
		return in.F == "delete" && out != nil && out.Get("deleted") == history.Int(0)
	}
	if out == nil || out.Get("succeeded") == history.Absent {
		return looks(in.Then, nil) && looks(in.Else, nil)
	}
	results, _ := out.Get("results").Elems()
	if out.Get("succeeded") == history.True {
		return looks(in.Then, results)
	}
	return looks(in.Else, results)
}

// looks reports whether no operation of a branch changes anything.
func looks(branch List[EtcdOp], results []history.Value) bool {
	for i, op := range branch.Slice() {
		missed := op.F == "delete" && i < len(results) && results[i].Get("deleted") == history.Int(0)
		if op.F != "range" && !missed {
			return false
		}
	}
	return true
}

func etcdText(in EtcdIn, out *history.Value) string {
	branch := func(ops List[EtcdOp]) string { return joined(algo.Map(ops.Slice(), EtcdOp.String), ", ") }
	text := in.F
	switch {
	case in.F == "txn":
		condition := joined(algo.Map(in.Compare.Slice(), EtcdCompare.String), " and ")
		text = "txn if " + condition + " then " + branch(in.Then) + " else " + branch(in.Else)
	case in.Then.Len() > 0:
		text = branch(in.Then)
	case in.Lease != history.Absent:
		text += " " + in.Lease.Label()
	}
	if in.Revision > 0 {
		text += " at revision " + strconv.FormatInt(in.Revision, 10)
	}
	return answered(text, out, "null")
}

// String writes an operation of a request.
func (o EtcdOp) String() string {
	switch {
	case o.F == "put":
		return "put " + o.Key.Label() + " " + o.Value.Label()
	case o.F == "range" && o.End != history.String(""):
		return "range " + o.Key.Label() + " to " + o.End.Label()
	}
	return o.F + " " + o.Key.Label()
}

// String writes a comparison.
func (c EtcdCompare) String() string {
	return c.Target + " of " + c.Key.Label() + " " + c.Op + " " + c.Value.Label()
}
