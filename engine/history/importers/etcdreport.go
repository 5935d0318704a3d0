package importers

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"os"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// An etcd robustness report is a folder of client-*/operations.json, each a
// run of JSON objects {"ClientId", "Input", "Call", "Output", "Return"}. What
// they become, for the model etcd, all of one object without a key (the
// revision is one for all of them):
//
//	f             in                                        out
//	range         {start, end, limit, revision}             {kvs, count, revision}
//	put           {key, value, lease}                       {revision}
//	delete        {key, end}                                {deleted, revision}
//	txn           {compare, then, else}                     {succeeded, results, revision}
//	lease-grant   {lease}                                   {revision}
//	lease-revoke  {lease}                                   {revision}
//	compact       {revision}                                {revision}
//	defragment    {}                                        {revision}
//
// A transaction without comparisons that does one thing is that put, delete or
// range. In a range end is "" for one key, and limit and revision are 0 for
// none. kvs is a list of {key, value, mod_revision, version}; version is
// absent where the report lacks it. A value is a string, or {hash: n} where
// the report has only its hash, as of all of 20 bytes and more. lease is absent where
// there is none, and so is the end of a delete and the revision of a range in a txn.
// A range may have keys_only or count_only: then its kvs have no
// values, or there are none. What else a request may ask for is refused by its name,
// since its answer could leave out more.
//
// In a txn compare is a list of {key, mod_revision} or {key, version}; then and
// else are lists of {op: "range", start, end, limit, revision}, {op: "put", key,
// value, lease} and {op: "delete", key, end}; results has an entry for each
// operation of the branch taken: {kvs, count}, {} and {deleted}.
//
// The hint revision is the revision of the answer (none where the answer came
// from one member's local state), and the hint mod_revision that of the one key
// that a range found. A request that failed is Info: it may have taken effect.
// One that etcd itself refused (a compacted or future revision) did nothing:
// Fail. For watches see etcdWatches.
type etcdReader struct {
	src *ingest.Source
	x   *ingest.Intervals
	one bool // one file makes the history, so lines say where operations stand
}

// readEtcdReport reads the parts of a report, or one operations.json.
func readEtcdReport(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	r := &etcdReader{src: src, x: ingest.NewIntervals(src), one: src.Parts == nil}
	if err := src.Objects(r.operation); err != nil { // a source that has parts has no text of its own
		return nil, err
	}
	for _, path := range src.Parts {
		var err error
		if r.src, err = openEtcdPart(path, o); err == nil {
			err = r.src.Objects(r.operation)
		}
		if err != nil {
			return nil, err
		}
	}
	model := "etcd"
	if watches := clientFiles(src.Path, "watch.json"); !o.Watches {
		rep.UnreadWatches = len(watches)
	} else if err := readEtcdWatches(r.x, watches, o); err != nil {
		return nil, err
	} else {
		model = "watch"
	}
	h, err := r.x.Finish(o, rep)
	if err == nil {
		h.Header.Model = model
	}
	return h, err
}

func openEtcdPart(path string, o *Options) (*ingest.Source, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, &history.Error{Path: path, Msg: "is not a regular file"}
	}
	src, err := open(path, o)
	if err == nil {
		src.Format = "etcd-report"
	}
	return src, err
}

// operation reads one object of operations.json.
func (r *etcdReader) operation(es []ingest.Entry, at int) error {
	var fields []ingest.Entry
	for _, name := range [...]string{"ClientId", "Input", "Call", "Output", "Return"} {
		k := slices.IndexFunc(es, func(e ingest.Entry) bool { return strings.EqualFold(e.Key, name) })
		if k < 0 {
			return r.src.ErrorAt(at, "an operation of an etcd report needs ClientId, Input, Call, Output and Return")
		}
		fields = append(fields, es[k])
	}
	client, input, call, output, ret := fields[0], fields[1], fields[2], fields[3], fields[4]
	op := ingest.RawOp{}
	var okCall, okReturn bool
	op.Invoke, okCall = call.Value.Int64()
	op.Return, okReturn = ret.Value.Int64()
	if !okCall || !okReturn {
		return r.src.ErrorAt(at, "Call and Return must be integers")
	}
	why := cmp.Or(wrongEtcdField(input.Value), wrongEtcdField(output.Value))
	if why != "" {
		return r.src.ErrorAt(at, "%s", why)
	}
	if op.F, op.In, why = etcdRequest(input.Value); why != "" {
		return r.src.ErrorAt(input.At, "%s", why)
	}
	if why = etcdResponse(&op, output.Value); why != "" {
		return r.src.ErrorAt(output.At, "%s", why)
	}
	if op.Outcome != history.Info && op.Return < op.Invoke {
		return r.src.ErrorAt(ret.At, "the request has a response, but returns at %d, before its call at %d", op.Return, op.Invoke)
	}
	line := int32(0)
	if r.one {
		line = r.src.Line(at)
	}
	r.x.Add(client.Val(), op, line)
	return nil
}

// etcdFieldKinds gives the type of each field that the reader takes for empty, zero or false if it is missing.
var etcdFieldKinds = func() map[string]history.Kind {
	kinds := map[string]history.Kind{}
	for kind, names := range map[history.Kind]string{
		history.KindArray:  "Conditions OperationsOnSuccess OperationsOnFailure Results KVs",
		history.KindString: "Key Start End Error ClientError",
		history.KindBool:   "Failure Persisted PartialResponse KeysOnly CountOnly WithPrefix IsCreate IsProgressNotify",
		history.KindInt: "Revision ModRevision ExpectedRevision PersistedRevision Version ExpectedVersion Limit " +
			"Count Deleted LeaseID",
	} {
		for name := range strings.FieldsSeq(names) {
			kinds[name] = kind
		}
	}
	return kinds
}()

// wrongEtcdField describes the first field in v, at any depth, that has the wrong type. Such a field would otherwise
// be read as if it were missing.
func wrongEtcdField(v history.Value) (why string) {
	inner, _ := v.Elems()
	members, _ := v.Members()
	for _, m := range members {
		name, _ := m.Key.Str()
		if kind, known := etcdFieldKinds[name]; known && m.Value != history.Null && m.Value.Kind() != kind {
			return fmt.Sprintf("%s must be %s, got %s", name, kind, ingest.OrNone(m.Value.Text()))
		}
		inner = append(inner, m.Value)
	}
	for _, part := range inner {
		why = cmp.Or(why, wrongEtcdField(part))
	}
	return why
}

// etcdRequest names the operation of a request and its input.
func etcdRequest(in history.Value) (f string, v history.Value, why string) {
	switch kind, _ := in.Get("Type").Str(); kind {
	case "range":
		r := in.Get("Range")
		v, why = etcdRange(r)
		return "range", with(v, "revision", number64(r.Get("Revision"))), why
	case "txn":
		return etcdTxn(in.Get("Txn"))
	case "leaseGrant":
		return "lease-grant", ingest.Object("lease", number64(in.Get("LeaseGrant").Get("LeaseID"))), ""
	case "leaseRevoke":
		return "lease-revoke", ingest.Object("lease", number64(in.Get("LeaseRevoke").Get("LeaseID"))), ""
	case "compact":
		return "compact", ingest.Object("revision", number64(in.Get("Compact").Get("Revision"))), ""
	case "defragment":
		return "defragment", ingest.Object(), ""
	}
	return "", v, "unknown type " + ingest.OrNone(in.Get("Type").Text()) + " of a request; expected range, txn, leaseGrant, leaseRevoke, compact or defragment"
}

// unknownField says that a part of a request asks for something that none of
// names is. One that is zero asks for nothing.
func unknownField(what string, v history.Value, names ...string) (why string) {
	members, _ := v.Members()
	for _, m := range members {
		switch m.Value {
		case history.Null, history.False, history.Int(0), history.String(""):
			continue
		}
		if name, _ := m.Key.Str(); !slices.Contains(names, name) {
			return "a " + what + " with the field " + ingest.OrNone(name) + ", which is not supported; supported fields: " + strings.Join(names, ", ")
		}
	}
	return ""
}

func etcdTxn(txn history.Value) (f string, v history.Value, why string) {
	compare, _ := txn.Get("Conditions").Elems()
	then, whyThen := etcdOps(txn.Get("OperationsOnSuccess"))
	other, whyElse := etcdOps(txn.Get("OperationsOnFailure"))
	if why = cmp.Or(whyThen, whyElse); why != "" {
		return "", v, why
	}
	if len(compare) == 0 && len(then) == 1 && len(other) == 0 {
		f, v = alone(then[0])
		return f, v, ""
	}
	for i, c := range compare {
		if why := unknownField("condition", c, "Key", "ExpectedRevision", "ExpectedVersion"); why != "" {
			return "", v, why
		}
		if version := number64(c.Get("ExpectedVersion")); version != history.Int(0) {
			compare[i] = ingest.Object("key", text(c.Get("Key")), "version", version)
		} else {
			compare[i] = ingest.Object("key", text(c.Get("Key")), "mod_revision", number64(c.Get("ExpectedRevision")))
		}
	}
	return "txn", ingest.Object("compare", history.Array(compare...), "then", history.Array(then...), "else", history.Array(other...)), ""
}

// alone makes an operation of its own of the one step of a transaction.
func alone(step history.Value) (f string, v history.Value) {
	f, _ = step.Get("op").Str()
	members, _ := step.Members()
	v, _ = history.Object(slices.DeleteFunc(members, func(m history.Member) bool { return m.Key == history.String("op") })...)
	if f == "range" {
		v = with(v, "revision", history.Int(0))
	}
	return f, v
}

func etcdOps(list history.Value) (ops []history.Value, why string) {
	ops, _ = list.Elems()
	for i, op := range ops {
		switch kind, _ := op.Get("Type").Str(); kind {
		case "range-operation":
			ops[i], why = etcdRange(op.Get("Range"))
			ops[i] = with(ops[i], "op", history.String("range"))
			if revision := number64(op.Get("Range").Get("Revision")); revision != history.Int(0) {
				ops[i] = with(ops[i], "revision", revision)
			}
		case "put-operation":
			put := op.Get("Put")
			why = unknownField("put", put, "Key", "Value", "LeaseID")
			ops[i] = ingest.Object("op", history.String("put"), "key", text(put.Get("Key")), "value", etcdValue(put.Get("Value")))
			if lease := number64(put.Get("LeaseID")); lease != history.Int(0) {
				ops[i] = with(ops[i], "lease", lease)
			}
		case "delete-operation":
			why = unknownField("delete", op.Get("Delete"), "Key", "End")
			ops[i] = ingest.Object("op", history.String("delete"), "key", text(op.Get("Delete").Get("Key")))
			if end := text(op.Get("Delete").Get("End")); end != history.String("") {
				ops[i] = with(ops[i], "end", end)
			}
		default:
			return nil, "unknown type " + ingest.OrNone(op.Get("Type").Text()) + " of an operation; expected range-operation, put-operation or delete-operation"
		}
		if why != "" {
			return nil, why
		}
	}
	return ops, ""
}

func etcdRange(r history.Value) (v history.Value, why string) {
	v = ingest.Object("start", text(r.Get("Start")), "end", text(r.Get("End")), "limit", number64(r.Get("Limit")))
	for _, only := range [...][2]string{{"KeysOnly", "keys_only"}, {"CountOnly", "count_only"}} {
		if r.Get(only[0]) == history.True {
			v = with(v, only[1], history.True)
		}
	}
	return v, unknownField("range", r, "Start", "End", "Limit", "Revision", "KeysOnly", "CountOnly")
}

// etcdValue is a string, or a hash where the value was long: reports hash what
// was read, and not always what was put.
func etcdValue(v history.Value) history.Value {
	if s, _ := v.Get("Value").Str(); len(s) >= 20 {
		h := fnv.New32a()
		h.Write([]byte(s))
		return ingest.Object("hash", history.Int(int64(h.Sum32())))
	} else if s != "" {
		return history.String(s)
	}
	if hash := v.Get("Hash"); hash.Kind() == history.KindInt && hash != history.Int(0) {
		return ingest.Object("hash", hash)
	}
	return history.String("")
}

// etcdResponse sets outcome, output, error and hints.
func etcdResponse(op *ingest.RawOp, out history.Value) (why string) {
	if out.Kind() != history.KindObject {
		return "Output must be an object, got " + ingest.OrNone(out.Text())
	}
	revision := number64(out.Get("Revision"))
	failed, _ := out.Get("Error").Str()
	refused, _ := out.Get("ClientError").Str()
	switch {
	case failed != "" || out.Get("Persisted") == history.True || out.Get("PartialResponse") == history.True:
		op.Outcome, op.Error = history.Info, failed
		revision = number64(out.Get("PersistedRevision")) // that of a write whose answer was lost but found in the log
		if revision != history.Int(0) {
			op.Hints = append(op.Hints, history.Hint{Name: "revision", Value: revision})
		}
		return ""
	case refused != "":
		op.Outcome, op.Error = history.Fail, refused
		return ""
	}
	if revision != history.Int(-1) {
		op.Hints = append(op.Hints, history.Hint{Name: "revision", Value: revision})
	}
	op.Out, why = etcdAnswer(op, out)
	op.Out = with(op.Out, "revision", revision)
	return why
}

func etcdAnswer(op *ingest.RawOp, out history.Value) (v history.Value, why string) {
	txn := out.Get("Txn")
	results, _ := txn.Get("Results").Elems()
	answer := out.Get("Range")
	if op.F == "range" && answer.Kind() != history.KindObject && len(results) == 1 {
		answer = results[0]
	}
	switch op.F {
	case "range":
		if answer.Kind() != history.KindObject {
			return v, "the response to a range needs Range"
		}
		v = etcdKVs(op.In, answer)
		if kvs, _ := v.Get("kvs").Elems(); len(kvs) == 1 && op.In.Get("end") == history.String("") {
			op.Hints = append(op.Hints, history.Hint{Name: "mod_revision", Value: kvs[0].Get("mod_revision")})
		}
		return v, ""
	case "put", "delete", "txn":
		if txn.Kind() != history.KindObject {
			return v, "the response to a " + op.F + " needs Txn"
		}
	default:
		return ingest.Object(), ""
	}
	failure := txn.Get("Failure") == history.True
	switch {
	case op.F == "put":
		return ingest.Object(), ""
	case op.F == "delete" && len(results) != 1:
		return v, "the response to a delete needs one result"
	case op.F == "delete":
		return ingest.Object("deleted", number64(results[0].Get("Deleted"))), ""
	}
	branch, _ := op.In.Get("then").Elems()
	if failure {
		branch, _ = op.In.Get("else").Elems()
	}
	if len(branch) != len(results) {
		return v, "the response to a txn needs a result for each operation of the branch taken"
	}
	for i, step := range branch {
		switch kind, _ := step.Get("op").Str(); kind {
		case "range":
			results[i] = etcdKVs(step, results[i])
		case "put":
			results[i] = ingest.Object()
		default:
			results[i] = ingest.Object("deleted", number64(results[i].Get("Deleted")))
		}
	}
	return ingest.Object("succeeded", history.Bool(!failure), "results", history.Array(results...)), ""
}

// etcdKVs is the answer of a range, without what it did not ask for.
func etcdKVs(asked, answer history.Value) history.Value {
	count := ingest.Object("count", number64(answer.Get("Count")))
	if asked.Get("count_only") == history.True {
		return count
	}
	kvs, _ := answer.Get("KVs").Elems()
	for i, kv := range kvs {
		kvs[i] = ingest.Object("key", text(kv.Get("Key")), "mod_revision", number64(kv.Get("ModRevision")))
		if asked.Get("keys_only") != history.True {
			kvs[i] = with(kvs[i], "value", etcdValue(kv.Get("Value")))
		}
		if version := number64(kv.Get("Version")); version != history.Int(0) {
			kvs[i] = with(kvs[i], "version", version)
		}
	}
	return with(count, "kvs", history.Array(kvs...))
}

// with adds a member to an object.
func with(v history.Value, name string, value history.Value) history.Value {
	members, _ := v.Members()
	w, _ := history.Object(append(members, ingest.StringMember(name, value))...)
	return cmp.Or(w, v) // v if it has one of this name
}

// text is a string, "" where a report leaves it out.
func text(v history.Value) history.Value {
	if v.Kind() != history.KindString {
		return history.String("")
	}
	return v
}

// number64 is an integer, 0 where a report leaves it out.
func number64(v history.Value) history.Value {
	n, _ := v.Int64()
	return history.Int(n)
}
