package models

import (
	"cmp"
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

// EtcdOp is one operation of a request: a "range", a "put" or a "delete". A range or a delete is of the keys from Key
// up to, but not including, End. As in etcd, an empty End means the one key, and "\x00" all keys from Key on.
type EtcdOp struct {
	F               string
	Key, End, Value history.Value
	Limit           int64
	Lease           history.Value
	KeysOnly        bool  // a range whose answer has no values
	CountOnly       bool  // a range whose answer has no keys
	Revision        int64 // of a range in a transaction (0: the latest)
	// SortBy orders a range by "mod_revision", "create_revision" or "version". If it is "", the order is by key.
	SortBy     string
	Descending bool
	// A range returns only the keys whose revisions are within these inclusive bounds. 0 is no bound.
	MinMod, MaxMod, MinCreate, MaxCreate int64
	// PrevKV says that a put or a delete asks for what it replaces.
	PrevKV bool
	// IgnoreValue and IgnoreLease make a put keep the value or the lease of its key, which must exist.
	IgnoreValue, IgnoreLease bool
}

// isOfRange reports whether end, the End of an operation or a comparison, makes it one of a range of keys.
func isOfRange(end history.Value) bool { return end != history.Absent && end != history.String("") }

// filters reports whether a range has a bound on the revisions of its keys.
func (o EtcdOp) filters() bool {
	return o.MinMod != 0 || o.MaxMod != 0 || o.MinCreate != 0 || o.MaxCreate != 0
}

// EtcdCompare is one comparison of a transaction: Target is "mod_revision",
// "create_revision", "version", "lease" or "value", Op is "=", "!=", "<" or ">".
type EtcdCompare struct {
	Key        history.Value
	Target, Op string
	Value      history.Value
	End        history.Value // as in EtcdOp; the comparison must hold for every key of the range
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
	// past has the keys at each earlier revision. Only the model that Etcd returns fills it in; see etcd_past.go.
	past rangeMap[etcdSnapshot]
}

// Etcd is a whole etcd store, empty at the given revision (a new one is at 1).
// The revision grows by one with each request that changes a key. An output is
// an object of what the answer held, and only what stands there is compared:
// revision (of the store after the request; -1 for not known), for range kvs,
// count and more, for put prev_kv (null for none), for delete deleted and
// prev_kvs, for txn succeeded and results. A revision or
// version of 0 is not known either, except for the revision of a store that
// starts at 0. So include the fields that are empty, which etcd's JSON leaves out.
// A range as of an earlier revision must return what the store held then. It is
// an error if that revision is before the start. A compaction only needs its
// revision to exist. Leases do not expire, and a put under a lease that is not
// there is impossible.
//
// The states keep the whole past, which slows a search if the answers lack
// revisions. The model that Lookup returns for "etcd" avoids that.
func Etcd(revision int64) spec.Model[EtcdState, EtcdIn, history.Value] {
	m := etcdOfPresent(revision)
	m.Step = keepingPast(m.Step)
	m.Revisions.Cases = etcdCasesSince(revision)
	return m
}

// etcdOfPresent is Etcd without the past. A range as of an earlier revision only needs the revision to exist.
func etcdOfPresent(revision int64) spec.Model[EtcdState, EtcdIn, history.Value] {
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
	t := etcdTxn{EtcdState: s, before: s}
	var answer []history.Member
	switch in.F {
	case "range", "put", "delete", "txn":
		answer, ok = t.all(in, *cmp.Or(out, &history.Absent))
	case "lease-grant":
		// If no client learned the ID, no request can name the lease, so the state need not have it.
		if in.Lease != history.Absent {
			t.Leases = t.Leases.put(leaseID(in.Lease), history.True)
		}
		answer = []history.Member{field("lease", leaseID(in.Lease))}
		ok = true
	case "lease-revoke":
		t.revoke(leaseID(in.Lease))
		ok = s.Leases.has(leaseID(in.Lease))
	case "compact":
		// etcd_compactions.go compares compactions with each other.
		ok = in.Revision <= s.Revision
	case "defragment":
		// One member answers without asking the others, so its revision may lag.
		revision, _ := cmp.Or(out, &history.Absent).Get("revision").Int64()
		return s, revision <= s.Revision
	default:
		panic(noSuch("etcd", in.F))
	}
	if !ok || out == nil {
		return t.EtcdState, ok
	}
	return t.EtcdState, fits(*out, append(answer, field("revision", history.Int(t.Revision))))
}

// etcdStepFromZero is etcdStep for a store that starts at revision 0, whose answers may really have that revision.
func etcdStepFromZero(s EtcdState, in EtcdIn, out *history.Value) (next EtcdState, ok bool) {
	next, ok = etcdStep(s, in, out)
	if out != nil && out.Get("revision") == history.Int(0) && in.F != "defragment" {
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
		if m.Key == history.String("lease") && leaseID(m.Value) == leaseID(answer[i].Value) {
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
	case "lease-grant":
		return in.Lease == history.Absent
	case "lease-revoke":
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
	text := o.F + " " + o.Key.Label()
	switch {
	case o.F == "put" && o.IgnoreValue:
		text += " keeping its value"
	case o.F == "put":
		text += " " + o.Value.Label()
	case o.F == "range" && o.End != history.String(""), isOfRange(o.End):
		text += " to " + o.End.Label()
	}
	addIf := func(isSet bool, words string) {
		if isSet {
			text += " " + words
		}
	}
	addNumber := func(words string, n int64) { addIf(n != 0, words+" "+strconv.FormatInt(n, 10)) }
	addIf(o.IgnoreLease, "keeping its lease")
	addIf(o.PrevKV, "with prev_kv")
	addIf(o.SortBy != "", "by "+o.SortBy)
	addIf(o.Descending, "descending")
	addNumber("min_mod_revision", o.MinMod)
	addNumber("max_mod_revision", o.MaxMod)
	addNumber("min_create_revision", o.MinCreate)
	addNumber("max_create_revision", o.MaxCreate)
	addNumber("at revision", o.Revision)
	return text
}

// String writes a comparison.
func (c EtcdCompare) String() string {
	keys := c.Key.Label()
	if isOfRange(c.End) {
		keys += " to " + c.End.Label()
	}
	return c.Target + " of " + keys + " " + c.Op + " " + c.Value.Label()
}
