package analysis

// This file reads a history for the analysis watch. scan calls one handler of watchOps for each operation, in the order
// of the calls; i is always the index of that operation. The handlers add writes and received events to the ledger of
// each key, and collect the events of each watcher. They accept the forms of etcd and of Kubernetes, whose name for a
// revision is resourceVersion (see watch_kubernetes.go).

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/models/internal/decode"
)

// eventDoc describes valid events, for help and error messages.
const eventDoc = "an event {revision, key, value} or {revision, key, type: delete}, a {bookmark: revision}, " +
	"Kubernetes' {type, object}, or a list of these"

// watchOps returns the operations of watch, each with its handler. etcdTxn is the input of a transaction of the model
// etcd.
func watchOps(etcdTxn decode.Shape) []handler[*watches] {
	handlerFor := func(f string) func(*watches, int) error {
		return func(w *watches, i int) error { return w.putOrDelete(i, f) }
	}
	text := decode.InText
	return []handler[*watches]{
		{"put write set create update patch", text("a value; {key, value, lease} if the operation has no key"),
			text("its revision, or {revision}; optional"), handlerFor("put")},
		{"delete", oneKey, text("its revision, or {revision, deleted}; optional"), handlerFor("delete")},
		{"txn", etcdTxn, text("{succeeded, results, revision}"), (*watches).txn},
		{"watch subscribe final-watch", requestShape, text("a list of responses as for events; optional"),
			(*watches).open},
		{"events event receive poll", unread, text("the next response of the client's latest watch: " + eventDoc),
			(*watches).next},
		{"read-at", requestShape.Called(readAtInDoc), text(readAtOutDoc), (*watches).readAt},
		{"get read range list lease-grant lease-revoke compact defragment", text("ignored"), unread,
			func(*watches, int) error { return nil }},
	}
}

var (
	// oneKey is the input of a delete. Taking a range for its first key would leave the other deletions unexplained.
	oneKey = decode.Custom("nothing, or {key} if the operation has no key (record one delete for each key of a range)",
		func(r decode.Recorded) (history.Value, bool) {
			return history.Absent, !setsField(r.Out, endsOfRange...)
		})

	// endsOfRange are the fields that make a delete one of a range, spelled as for decode.FieldOf.
	endsOfRange = []string{"end", "rangeend", "prefix", "fromkey"}

	revisionShape = decode.Position.Where(decode.Position.Form(),
		func(n history.Value) bool { return decode.Int64(n) < endOffset })

	// requestShape is the input of a watch. A number alone is its revision.
	requestShape = decode.OneOf(revisionShape, decode.Record(
		decode.Optional("key", decode.NotNull),
		decode.Optional("prefix", decode.OneOf(decode.Text, decode.Flag)),
		decode.Optional("revision", revisionShape),
		decode.Optional("resourceVersion", decode.OneOf(revisionShape, decode.Word("").Means(history.Int(0)))),
	)).Or(history.Absent).Where(
		"{key, prefix, revision or resourceVersion}, each optional, or the first revision to receive",
		func(v history.Value) bool {
			return v.Get("revision") == history.Absent || v.Get("resourceVersion") == history.Absent
		})
)

// setsField reports whether a request has one of the named fields, with a value other than false or a blank.
func setsField(request history.Value, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		end := decode.FieldOf(request, name)
		return !(end == history.False || history.WordOf(end) == history.WordBlank)
	})
}

// ledger returns the changes of a key, and creates them at its first mention.
func (w *watches) ledger(key string) *watchedKey {
	l := getOrCreate(w.keys, key)
	if l.scanner != nil {
		return l
	}
	l.scanner = &w.scanner
	l.findings = &w.findings
	l.mayNotChange = map[int]noChangeReason{}
	l.wording = wording{entry: "event", offset: w.offsetName(), sent: "written"}
	l.wording.label = func(value history.Literal) string {
		if value == tombstone {
			return "the deletion of " + history.String(key).Label()
		}
		// uncomparedValue replaces the values of all puts if some event was recorded without its value.
		if value == uncomparedValue {
			return "a change of " + history.String(key).Label()
		}
		return history.String(key).Label() + " = " + decode.Brief(value.Value())
	}
	return l
}

// keyOf returns the key of operation i without quotes, or "" if it has none. In Jepsen's workload, only the events name
// the one key.
func (w *watches) keyOf(i int) string {
	if w.jepsen != nil && w.h.Key(i) == "" {
		return w.jepsen.key
	}
	return decode.NameIn(history.ParseLabel(w.h.Key(i)).Literal())
}

// putOrDelete handles a single write; f is "put" or "delete". The key is that of the operation, or else is in the
// input: as the field "key", or as the name of a Kubernetes object. Such a write is in no branch of a transaction,
// so the last argument of etcdWrite and change, ran, is true.
func (w *watches) putOrDelete(i int, f string) error {
	answer := w.h.Out(i)
	// SaysAbsent tests for an answer such as false, 0 or "not found".
	if f == "delete" && !decode.IsInt(decode.Unquoted(answer)) && (decode.Recorded{Out: answer}).SaysAbsent() {
		return nil // it found no key, so it causes no event (an integer would be its revision)
	}
	revision, err := w.revision(i)
	if w.jepsen != nil && w.jepsen.byPosition {
		revision = noOffset // it could not be compared with a position
	}
	in := w.h.InLiteral(i)
	out := w.h.OutLiteral(i)
	if f == "delete" && decode.FieldIn(out, "metadata") != "" {
		revision = noOffset // Kubernetes may return the deleted object with its old revision
	}
	switch {
	case err != nil:
		return err
	case w.h.Key(i) == "" && decode.FieldIn(in, "key") != "":
		return w.etcdWrite(i, f, in, out, revision, true)
	case w.h.Key(i) == "" && nameOfObject(in).name != "":
		return w.change(w.ledger(w.objectKey(nameOfObject(in))), f, observation{op: i, offset: revision, value: in},
			out, true)
	case w.h.Key(i) == "" && f == "delete" && (decode.HasFields(in) || in.Kind() == history.KindArray):
		return w.malformed(i, "{key} as input, since the operation has no key", in)
	}
	return w.change(w.ledger(w.keyOf(i)), f, observation{op: i, offset: revision, value: in}, out, true)
}

// revision decodes the revision that the write i returned. It is noOffset if the output has none.
func (w *watches) revision(i int) (int64, error) {
	out := w.h.OutLiteral(i)
	if decode.OnlyFields(out, "deleted", "succeeded", "results") {
		return noOffset, nil // a result of etcd that was recorded without its revision
	}
	if decode.NameIn(decode.FieldIn(out, "kind")) == "Status" &&
		decode.NameIn(decode.FieldIn(out, "status")) == "Success" {
		return noOffset, nil // the acknowledgement of Kubernetes
	}
	ofEtcd := decode.FieldIn(decode.FieldIn(out, "header"), "revision")
	// metadata returns that field of out, or else out itself. resourceVersion lists the spellings of that name.
	ofKubernetes := decode.FieldIn(metadata(out), resourceVersion...)
	if revision, ok := offsetOf(cmp.Or(ofEtcd, ofKubernetes)); ok {
		return revision, nil
	}
	// a bare number, the field revision, or a mere acknowledgement
	return w.position(i, "revision")
}

// etcdWrite adds a put or delete (f) of operation i whose input has the form {key, value, lease}. The other arguments
// are as for change.
func (w *watches) etcdWrite(i int, f string, in, result history.Literal, revision int64, ran bool) error {
	isPlain := decode.OnlyFields(in, "op", "key", "value", "lease") // this test spares parsing most inputs
	if !isPlain && f == "delete" && setsField(in.Value(), endsOfRange...) {
		return w.malformed(i, "a delete of one key (record one delete for each key of a range)", in)
	}
	if !isPlain && f == "put" && setsField(in.Value(), "ignorevalue") {
		return w.malformed(i, "a put that names its value, without ignore_value", in)
	}
	l := w.ledger(cmp.Or(decode.NameIn(decode.FieldIn(in, "key")), decode.NameIn(decode.FieldIn(in, "start"))))
	lease := decode.FieldIn(in, "lease")
	if l.firstLeased == nil && !decode.IsBlank(lease) && decode.NameIn(lease) != "0" && w.h.Outcome(i) != history.Fail {
		// from here on, the key may vanish without a delete
		l.firstLeased = new(i)
	}
	return w.change(l, f, observation{op: i, offset: revision, value: decode.FieldIn(in, "value")}, result, ran)
}

// change adds the put or delete (f) m to the ledger l. result is the write's own output, which for a delete may say how
// many keys it deleted. ran is false for a write in a branch of a transaction that may not have been taken.
func (w *watches) change(l *watchedKey, f string, m observation, result history.Literal, ran bool) error {
	deleted := decode.NameIn(decode.FieldIn(result, "deleted"))
	switch {
	case f == "put" && m.value == "":
		return w.malformed(m.op, "a value to put", w.h.InLiteral(m.op))
	case f == "put":
		if l.firstPutWithoutRevision == nil && m.offset == noOffset && w.h.Outcome(m.op) != history.Fail {
			l.firstPutWithoutRevision = new(m.op)
		}
	case history.WordOfText(deleted) == history.WordNo:
		return nil
	default:
		m.value = tombstone
		if decode.IsBlank(history.Literal(deleted)) {
			// It does not say whether the key existed. If not, it changed nothing, and causes no event.
			l.mayNotChange[len(l.writes)] = noChangeReason{mayBeNoOp: true, revision: m.offset}
		}
	}
	if !ran {
		l.mayNotChange[len(l.writes)] = noChangeReason{branchMayBeSkipped: true}
	}
	l.writes = append(l.writes, m)
	return nil
}

// txn handles an etcd transaction {compare, then, else}. It adds the writes of the branch that ran. If that is not
// known, it adds those of both branches as writes that may have happened.
func (w *watches) txn(i int) error {
	in := w.input.Literal()
	out := w.h.OutLiteral(i)
	comparisons, _ := w.input.Get("compare").Elems()
	revision, err := w.revision(i)
	branches := []string{"then", "else"}
	switch succeeded := history.ResultOf(decode.FieldIn(out, "succeeded").Value()); {
	case succeeded == history.ResultRefused:
		branches = branches[1:]
	case succeeded == history.ResultSucceeded || len(comparisons) == 0:
		branches = branches[:1]
	default:
		revision = noOffset
	}
	for _, branch := range branches {
		steps := decode.FieldIn(in, branch).Cursor()
		results := decode.FieldIn(out, "results").Cursor()
		results.Enter()
		for ok := steps.Enter(); ok && err == nil && steps.More(); {
			step := steps.Literal()
			result := results.Literal()
			if f := decode.NameIn(decode.FieldIn(step, "op")); f != "range" { // a range is etcd's read
				err = w.etcdWrite(i, f, step, result, revision, len(branches) == 1)
			}
		}
	}
	return err
}

// request returns a new watcher for the input of the watch operation i. Without any key, it watches all keys.
func (w *watches) request(i int) *watcher {
	// With prefix set, the range has all keys that begin with key. sub.from will be the first revision to receive,
	// or 0 if the watch asks for none.
	sub := &watcher{op: i, keyRange: keyRange{key: w.keyOf(i), prefix: w.h.Key(i) == ""}}
	if key := w.input.Get("key"); key != history.Absent {
		sub.keyRange = keyRange{key: decode.BareName(key)}
	}
	if prefix := w.input.Get("prefix"); prefix == history.True {
		sub.prefix = true
	} else if prefix.Kind() == history.KindString {
		sub.keyRange = keyRange{key: decode.BareName(prefix), prefix: true}
	}
	sub.from = decode.Int64(cmp.Or(w.input.Get("revision"), w.input))
	if after := decode.Int64(w.input.Get("resourceVersion")); after > 0 {
		sub.from = after + 1 // Kubernetes sends only the changes after the given resourceVersion
	}
	return sub
}

// open handles an operation that opens a watch. Its output may already be a list of responses.
func (w *watches) open(i int) error {
	sub := w.request(i)
	if w.h.Outcome(i) == history.Fail {
		return nil
	}
	if w.jepsen != nil {
		return w.resume(i)
	}
	w.watchers = append(w.watchers, sub)
	w.latestWatcher[w.h.ClientOf(w.h.Process(i))] = sub
	c := w.h.OutLiteral(i).Cursor()
	if !c.Enter() {
		if !(decode.Recorded{In: w.h.In(i), Out: w.h.Out(i)}).Acknowledges() {
			return w.malformed(i, "a list of responses or nothing as output", w.h.OutLiteral(i))
		}
		return nil
	}
	for c.More() {
		if err := w.response(i, sub, c.Literal()); err != nil {
			return err
		}
	}
	return nil
}

// next handles an operation that receives the next response of its client's latest watch.
func (w *watches) next(i int) error {
	sub := w.latestWatcher[w.h.ClientOf(w.h.Process(i))]
	switch out := w.h.OutLiteral(i); {
	case w.h.Outcome(i) == history.Fail:
	case sub == nil:
		return w.h.Errorf(i, "process %s has no watch; record a watch operation before its events", w.h.ProcessName(i))
	case w.h.Key(i) != "" && !sub.prefix && w.keyOf(i) != sub.key:
		return w.h.Errorf(i, "the latest watch of process %s is for another key; give each watch its own process",
			w.h.ProcessName(i))
	case !w.returned(i): // it may have received any number of events
		// afterGaps has the indexes in events before which some may be missing.
		sub.afterGaps = append(sub.afterGaps, len(sub.events))
		sub.emptyFetch = nil
	case decode.IsBlank(out), out == "[]":
		sub.emptyFetch = &i
	default:
		sub.emptyFetch = nil
		w.setup[i] = sub.op
		return w.response(i, sub, out)
	}
	return nil
}

// response adds the events in l, which operation i received, to the watcher sub and to the ledgers of their keys. l is
// one event or a list of them.
func (w *watches) response(i int, sub *watcher, l history.Literal) error {
	c := l.Cursor()
	// numbers the responses that are lists, from 1
	batch := 0
	if c.Enter() {
		w.responses++
		batch = w.responses
	}
	defaultKey := sub.key // for events that name none
	if i != sub.op && w.h.Key(i) != "" {
		defaultKey = w.keyOf(i)
	}
	for c.More() {
		item := c.Literal()
		if decode.NameIn(decode.FieldIn(item, "type")) == "ERROR" { // Kubernetes ends a watch with such an event
			continue
		}
		e := event{observation: observation{op: i}, batch: batch}
		object, ok := e.decode(item)
		if !ok {
			return w.malformed(i, eventDoc, item)
		}
		e.key = cmp.Or(e.key, w.objectKey(object), defaultKey)
		if e.value == uncomparedValue && w.firstWithoutValue == nil {
			w.firstWithoutValue = new(i)
		}
		sub.events = algo.AppendDoubling(sub.events, e)
		if !e.bookmark {
			changes := w.ledger(e.key)
			changes.reads = append(changes.reads, e.observation)
		}
	}
	return nil
}

// decode fills in e from the JSON object l. It returns the name of the event's Kubernetes object, if it has one. ok is
// false if l is no event, which includes one with an unknown field.
func (e *event) decode(l history.Literal) (object objectName, ok bool) {
	kind := ""
	e.offset = noOffset
	for name, value := range l.Members() {
		switch name := decode.NameIn(name); {
		case name == "value":
			e.value = value
		case decode.IsBlank(value): // any other field that is null counts as left out
		case name == "bookmark":
			kind = name
			fallthrough
		case name == "revision" || slices.Contains(resourceVersion, name):
			e.offset, ok = offsetOf(value)
			if !ok {
				return object, false
			}
		case name == "object" && decode.HasFields(value):
			// also sets the revision and the value of e
			object = e.decodeObject(value)
		case name == "name":
			object.name = decode.NameIn(value)
		case name == "namespace":
			object.namespace = decode.NameIn(value)
		case name == "key":
			e.key = decode.NameIn(value)
		case name == "type":
			kind = opname.Fold(decode.NameIn(value))
		case name == "create" && value.Kind() == history.KindBool:
			// The event says whether its key was absent before.
			e.saysCreated = value
		case name == "prev" && decode.FieldIn(value, "value") != "" &&
			decode.IsInt(decode.Unquoted(decode.FieldIn(value, "revision").Value())):
			// The event gives the previous revision and value of its key.
			e.saysReplaced = value
		default:
			return object, false
		}
	}
	hasRevision := e.offset != noOffset
	switch cmp.Or(kind, "put") {
	case "added", "modified":
		e.kind = strings.ToUpper(kind)
		e.saysCreated = history.Literal(strconv.FormatBool(kind == "added"))
		e.value = cmp.Or(e.value, uncomparedValue)
		return object, hasRevision
	case "put":
		return object, hasRevision && e.value != ""
	case "delete", "deleted":
		e.value = tombstone
		return object, hasRevision
	}
	e.value = ""
	e.bookmark = true
	return object, hasRevision && kind == "bookmark" && e.saysCreated == "" && e.saysReplaced == ""
}
