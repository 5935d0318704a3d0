package models

// This file says what it means to the model etcd that an answer lacks a field. etcd's JSON leaves out every field that
// is empty, so a range that found nothing answers only {"revision": "2"}. But a client that records only some fields
// writes the same for a range that found a key.
//
// The variants etcd:json and etcd:partial say which is meant. The plain model reads as etcd:partial, which blames no
// correct store. Its pass stands only if the history passes etcd:json too.

import (
	"cmp"
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/reading"
	"pinyon/internal/remark"
	"pinyon/models/internal/decode"
)

// omissionMeaning is what the user has said of the fields that an answer lacks.
type omissionMeaning uint8

const (
	omissionUnstated   omissionMeaning = iota
	omittedIsEmpty                     // etcd:json
	omittedIsNotLogged                 // etcd:partial
)

// etcdCalls are the decoded requests of a history, with their answers.
type etcdCalls = spec.Decoded[EtcdIn, history.Value]

// omission is a field that the answer to an operation lacks, and that may have been empty.
type omission struct {
	op    int32 // its position in the View
	field string
}

// answerFiller restores the empty fields of the answers of one history.
type answerFiller struct {
	isRecorded map[string]bool // by the name of a field: some answer has it, and it is not empty there
	usesLeases bool            // some put names a lease; otherwise the lease of every key is 0
	firstAdded string          // the name of the first field that was restored, or ""
}

// fillOmitted returns the answers of the calls with their empty fields restored. It also returns the first omission,
// or nil if there was nothing to restore.
func fillOmitted(calls *etcdCalls) (answers []history.Value, first *omission) {
	f := answerFiller{isRecorded: map[string]bool{}}
	for x, in := range calls.In {
		f.noteFields(calls.Out[x])
		for _, op := range append(in.Then.Slice(), in.Else.Slice()...) {
			f.usesLeases = f.usesLeases || op.Lease != history.Absent
		}
	}
	answers = make([]history.Value, len(calls.Out))
	for x, in := range calls.In {
		if calls.Known[x] {
			answers[x] = f.answer(in, calls.Out[x])
		}
		if first == nil && f.firstAdded != "" {
			first = &omission{op: int32(x), field: f.firstAdded}
		}
	}
	return answers, first
}

// noteFields adds the fields of an answer to isRecorded, at any depth.
func (f *answerFiller) noteFields(answer history.Value) {
	elements, _ := answer.Elems()
	for _, element := range elements {
		f.noteFields(element)
	}
	fields, _ := answer.Members()
	for _, m := range fields {
		name := decode.BareName(m.Key)
		f.isRecorded[name] = f.isRecorded[name] || !isZeroValue(m.Value)
		if name != "value" { // a stored value has fields of its own
			f.noteFields(m.Value)
		}
	}
}

// restore returns the object with the field at its empty value, if the object lacks the field. cannotBeEmpty says that
// the request, or the rest of the answer, already contradicts that value, as keys do a count of 0. Such a field is
// restored only if the client records it in other answers.
func (f *answerFiller) restore(object history.Value, name string, empty history.Value, cannotBeEmpty bool) history.Value {
	if object.Get(name) != history.Absent || cannotBeEmpty && !f.isRecorded[name] {
		return object
	}
	f.firstAdded = cmp.Or(f.firstAdded, name)
	return withField(object, name, empty)
}

// withField returns the object with the field set to v.
func withField(object history.Value, name string, v history.Value) history.Value {
	members := []history.Member{field(name, v)}
	old, _ := object.Members()
	for _, m := range old {
		if m.Key != members[0].Key {
			members = append(members, m)
		}
	}
	object, _ = history.Object(members...) // the names differ
	return object
}

// answer restores the fields of the answer to a request.
func (f *answerFiller) answer(in EtcdIn, out history.Value) history.Value {
	if in.F != "txn" {
		for _, op := range in.Then.Slice() { // there is one, or none for a request that is not about keys
			out = f.result(op, out)
		}
		return out
	}
	out = f.restore(out, "succeeded", history.False, in.Compare.Len() == 0)
	ops := in.Then.Slice()
	if out.Get("succeeded") == history.False {
		ops = in.Else.Slice()
	}
	if len(ops) > 0 {
		out = f.restore(out, "results", history.Array(), true)
	}
	results, isList := out.Get("results").Elems()
	if !isList || len(results) != len(ops) {
		return out
	}
	for i, op := range ops {
		results[i] = f.result(op, results[i])
	}
	return withField(out, "results", history.Array(results...))
}

// result restores the fields of the result of a range, a put or a delete. It skips a field whose empty value says
// nothing new, such as the keys of a range whose count is 0.
func (f *answerFiller) result(op EtcdOp, out history.Value) history.Value {
	switch op.F {
	case "put":
		if op.PrevKV {
			out = f.restore(out, "prev_kv", history.Null, false)
		}
		if previous := out.Get("prev_kv"); previous.Kind() == history.KindObject {
			out = withField(out, "prev_kv", f.kv(op, previous))
		}
		return out
	case "delete":
		previous, _ := out.Get("prev_kvs").Elems()
		out = f.restore(out, "deleted", history.Int(0), len(previous) > 0)
		if op.PrevKV && decode.Int64(out.Get("deleted")) > 0 {
			out = f.restore(out, "prev_kvs", history.Array(), true)
		}
		return f.kvs(op, out, "prev_kvs")
	}
	// These ranges return no keys, or only some, but count all.
	countsMore := op.CountOnly || op.filters()
	if kvs, isList := out.Get("kvs").Elems(); !isList || len(kvs) > 0 || countsMore {
		out = f.restore(out, "count", history.Int(0), len(kvs) > 0)
	}
	if op.CountOnly || out.Get("count") == history.Int(0) {
		return out
	}
	out = f.restore(out, "kvs", history.Array(), !countsMore)
	if op.Limit > 0 {
		out = f.restore(out, "more", history.False, false)
	}
	return f.kvs(op, out, "kvs")
}

// kvs restores the fields of each key in the list that the result out has under the given name.
func (f *answerFiller) kvs(op EtcdOp, out history.Value, name string) history.Value {
	kvs, isList := out.Get(name).Elems()
	if !isList {
		return out
	}
	for i := range kvs {
		kvs[i] = f.kv(op, kvs[i])
	}
	return withField(out, name, history.Array(kvs...))
}

// kv restores the fields of one key that op returned.
func (f *answerFiller) kv(op EtcdOp, kv history.Value) history.Value {
	// No key that exists lacks any of these. They become null, because a 0 would count as not recorded.
	for _, name := range []string{"key", "mod_revision", "create_revision", "version"} {
		kv = f.restore(kv, name, history.Null, true)
	}
	if op.KeysOnly {
		return kv
	}
	if f.usesLeases {
		kv = f.restore(kv, "lease", history.Int(0), false)
	}
	return f.restore(kv, "value", history.String(""), false)
}

// isEtcdReport reports whether h comes from etcd's robustness tests. Their reader supplies the empty fields itself, so
// a field that is still missing was not recorded.
func isEtcdReport(h *history.Raw) bool {
	return cmp.Or(h.Header.ConvertedFrom, h.Format) == "etcd-report"
}

// doubtOmission makes a pass of s, which was bound to the plain model, depend on a check of h with etcd:json.
// isAmongModels says that s is one of several models, for which there is no such second check.
func doubtOmission(s *spec.Subject, h *history.Raw, first omission, isAmongModels bool) {
	question := fmt.Sprintf("what it means that an answer lacks a field, as that of %s lacks %s",
		decode.Where(h, int(s.View.Ops[first.op])), first.field)
	empty := reading.Choice{Flag: reading.Model, Value: "etcd:json", Text: "such a field is empty, as in etcd's JSON"}
	notLogged := reading.Choice{Flag: reading.Model, Value: "etcd:partial", Text: "such a field was not recorded"}
	// The second check needs the whole history.
	s.Separable = false
	if isAmongModels {
		s.Warnings = append(s.Warnings, remark.ReadingUntried.About(empty.Value).Warning(
			"the fields that answers lack were not checked",
			fmt.Sprintf("the verdict may depend on %s. If %s, use the model %s. If %s, use %s",
				question, empty.Text, empty.Value, notLogged.Text, notLogged.Value)))
		return
	}
	otherGuesses := s.Guesses
	s.Guesses = func(violated bool) []reading.Guess {
		if violated { // more fields can only add violations
			return otherGuesses(violated)
		}
		return append(otherGuesses(violated), reading.Guess{
			Basis:        reading.Default,
			Alternatives: []reading.Alternative{{Question: question, Chosen: notLogged, Other: empty}},
		})
	}
}
