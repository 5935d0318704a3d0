package table

// Many clients log the condition of a write in a column of its own, such as If-Match or expected_version. This file
// turns such a write into a cas or a put-if-absent, by the assignments if=, if-absent= and version=. It also warns of
// such a column if the mapping leaves it out, since the write would then be checked as an unconditional one.

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/opname"
)

// keyAnd is a version or a value of one key.
type keyAnd struct{ key, text string }

// versionedValues translates a condition on a version into one on a value. The two are the same condition if the
// version belongs to one value, and every write of that value gives it this version.
type versionedValues struct {
	values    map[keyAnd][]history.Value // by version: the different values that rows show with it
	stored    map[keyAnd]*storedValue    // by value
	relied    []keyAnd                   // the values on which conditions rely
	initialOf map[string]history.Value   // the stated value by key
	initial   history.Value              // that of all other keys
	// overwritten has, by key, the earliest return of a write that succeeded. If reads are fresh, a later one cannot see
	// the initial value.
	overwritten   map[string]int64
	areReadsFresh bool
	// areHashes says that the mapping has versions=hashes, and areNoHashes that some value has two versions.
	areHashes, areNoHashes, isInitialUnknown bool
	// cameBack says that two writes of one value show their versions. Unless areNoHashes, those are the same.
	cameBack bool
	// replaced has the conditions of the successful writes that show some other version.
	replaced []keyAnd
	// startAtZero says that 0 is a real version, as in ZooKeeper. Other stores take it for an absent key.
	startAtZero bool
}

// operationOf returns the model's name for the operation of a row.
func (r *tableReader) operationOf(row *tableRow) string {
	f, _ := r.get(row, "f") // an error is reported when the row is read
	return cmp.Or(r.src.Renamed(r.m.ops, f.text), ingest.OpName(f.text))
}

// isAnswered reports whether the status of a row, if it has one, is neither a failure nor a timeout.
func (d *deriver) isAnswered(row *tableRow) bool {
	return d.ruleOf(row, d.operationOf(row)).outcome == ingest.EvOK
}

// hasReturned reports whether a row is answered, and has the time of its return or a latency.
func (d *deriver) hasReturned(row *tableRow) bool {
	_, hasReturn, _ := d.time(row, "return")
	_, hasLatency, _ := d.time(row, "took")
	return d.isAnswered(row) && (hasReturn || hasLatency)
}

// hadNoEffect reports whether a write certainly changed nothing.
func (d *deriver) hadNoEffect(row *tableRow) bool {
	u := d.ruleOf(row, d.operationOf(row))
	out, _ := d.get(row, "out")
	return u.outcome == ingest.EvFail || u.outcome == ingest.EvOK && (u.saysNo() || isRefusal(u.result(out).v))
}

// learnVersion notes the version that a row shows for the value that it read or wrote.
func (d *deriver) learnVersion(row *tableRow) error {
	if err := d.derive(row); err != nil {
		return err
	}
	key, _ := d.get(row, "key")
	u := d.ruleOf(row, d.operationOf(row))
	out, _ := d.get(row, "out")
	value := u.result(out)
	version, _ := d.get(row, "version")
	isWrite := !d.onlyReads(u.f)
	if u.f == "exists" || d.skips(row) || isWrite && d.hadNoEffect(row) {
		return nil
	}
	if isWrite {
		value, _ = d.get(row, "in")
	}
	known := d.versions
	ofValue := keyAnd{key.v.Label(), ingest.OrNull(value.v).Text()}
	if known.stored[ofValue] == nil {
		isInitial := ingest.OrNull(value.v).FoldNumbers() == cmp.Or(known.initialOf[key.text], known.initial)
		known.stored[ofValue] = &storedValue{
			firstWrite: history.Never, firstRead: history.Never, firstReadCall: history.Never, isStatedInitial: isInitial,
		}
	}
	stored := known.stored[ofValue]
	d.noteCall(ofValue.key, stored, row, isWrite)
	if version.text == "" || ingest.OrNull(value.v) == history.Null {
		return nil
	}
	// A write may show the version that it expects, and not the one that it made. Other rows must tell which.
	condition, _ := d.get(row, "if")
	expected := logtext.Unquote(condition.text)
	if isWrite && expected == logtext.Unquote(version.text) {
		if d.hasReturned(row) {
			stored.kept = append(stored.kept, expected)
		}
		return nil
	}
	if isWrite && expected != "" && d.hasReturned(row) {
		known.replaced = append(known.replaced, keyAnd{key.v.Label(), expected})
	}
	ofVersion := keyAnd{key.v.Label(), logtext.Unquote(version.text)}
	known.values[ofVersion] = algo.AppendNew(known.values[ofVersion], value.v)
	known.startAtZero = known.startAtZero || ofVersion.text == "0"
	if len(stored.versions) < 2 { // more would tell nothing new
		stored.versions = algo.AppendNew(stored.versions, ofVersion.text)
	}
	stored.shown += algo.OneIf(isWrite)
	known.cameBack = known.cameBack || stored.shown > 1
	known.areNoHashes = known.areNoHashes || len(stored.versions) > 1
	return nil
}

// applyCondition changes the operation and the input of a write that has a condition.
func (d *deriver) applyCondition(row *tableRow) error {
	condition, _ := d.get(row, "if")
	ifAbsent, _ := d.get(row, "if-absent")
	u := d.ruleOf(row, d.operationOf(row))
	f := u.f
	if f == "exists" && d.opts.Model == "kv" {
		return d.translateExists(row, u)
	}
	if f == "get-and-add" && d.opts.Model == "kv" {
		d.translateGetAndAdd(row, u)
	}
	if d.onlyReads(f) {
		return nil
	}
	needsAbsent, isFlag := history.FlagOf(ifAbsent.v)
	if !isFlag && ifAbsent.text != "*" && ifAbsent.text != "0" {
		return d.fail(ifAbsent, "if-absent", "expected true, false or *, got %s", ingest.OrNone(ifAbsent.text))
	}
	needsAbsent = needsAbsent || !isFlag
	expected := history.Null
	switch {
	case needsAbsent:
	// ZooKeeper and others take the version -1 for "any version".
	case ingest.OrNull(condition.v) == history.Null, condition.text == "", condition.text == "-1" &&
		d.m.columns["version"] != nil:
		if !history.IsCas(f) || d.m.columns["if"] == nil {
			return nil
		}
	default:
		var err error
		if expected, err = d.expectedValue(row, condition); err != nil {
			return err
		}
	}
	at, _ := d.get(row, "f")
	in, _ := d.get(row, "in")
	if u.skipsInput {
		in = cell{line: in.line}
	}
	switch operation := d.operationNamed(f); {
	case operation.Kind == opname.Delete || operation.Name == "compare-and-delete":
		row.derived.set("f", at.holding(history.String("compare-and-delete")))
		row.derived.set("in", in.holding(expected).final())
		d.keepAnswerOfDelete(row, u, in, expected)
	case operation.Kind != opname.Write && operation.Name != "replace" && !operation.Kind.IsConditional():
		return d.fail(at, "f", "%s has a condition, which only a put, a cas or a delete can have; rename it "+
			"with op.%s=", ingest.OrNone(at.text), ingest.OpName(at.text))
	case expected == history.Null:
		row.derived.set("f", at.holding(history.String("put-if-absent")))
	default:
		row.derived.set("f", at.holding(history.String("cas")))
		row.derived.set("in", in.holding(history.Array(expected, ingest.OrNull(in.v))).final())
	}
	return nil
}

// keepAnswerOfDelete makes the shared cell of a conditional delete its result, since a delete stores nothing. But the
// cell may also be a filler, or repeat the value that the delete expected.
func (d *deriver) keepAnswerOfDelete(row *tableRow, u *rule, shared cell, expected history.Value) {
	isFiller := ingest.OrNull(shared.v) == history.Null || shared.text == "" || looksNull(shared)
	switch {
	case !u.isShared, d.txns != nil, isFiller, u.outcome != ingest.EvOK, u.meaning != "":
	case shared.v == expected, shared.v.Kind() == expected.Kind() && isRefusal(shared.v):
		d.doubtEcho(shared.v, row.line)
	default:
		row.derived.set("out", shared.final())
	}
}

// translateExists turns a test for a key, such as HTTP's HEAD, into what the model kv has for each answer: a get that
// found nothing, or the name of the key in a listing.
func (d *deriver) translateExists(row *tableRow, u *rule) error {
	at, _ := d.get(row, "f")
	out, _ := d.get(row, "out")
	out = u.result(out).final()
	answer := history.ResultOf(out.v)
	switch {
	case u.outcome != ingest.EvOK, u.saysNo(), isRefusal(out.v):
		row.derived.set("f", at.holding(history.String("get")))
		row.derived.set("out", out.holding(history.Null))
	case answer == history.ResultSucceeded, out.v == history.Absent && u.hasOutcome:
		row.derived.set("f", at.holding(history.String("listed-name")))
		row.derived.set("out", out.holding(history.True))
	default:
		return d.fail(at, "f", "neither the result nor the status of this %s says whether the key exists", at.text)
	}
	return nil
}

// translateGetAndAdd turns an addition that returns the old count into the model kv's, which returns the new one. If
// the cells are no integers of a usual size, it leaves the row for the model to refuse.
func (d *deriver) translateGetAndAdd(row *tableRow, u *rule) {
	in, _ := d.get(row, "in")
	out, _ := d.get(row, "out")
	in.v = d.input(u, in)
	out = u.result(out)
	amount, hasAmount := cmp.Or(in.v, history.Int(1)).Int64()
	old, hasOld := out.v.Int64()
	if in.v == history.Null {
		amount, hasAmount = 1, true
	}
	if !hasAmount || max(amount, -amount, old, -old) > 1<<61 {
		return
	}
	row.derived.set("f", in.holding(history.String("incr")))
	if hasOld {
		row.derived.set("out", out.holding(history.Int(old+amount)))
	}
}

// expectedValue returns the value that the key must hold for a condition to be true, or null if it must be absent.
func (d *deriver) expectedValue(row *tableRow, condition cell) (history.Value, error) {
	// Only one call is accepted here, and no expression around it.
	if rest, isCall := strings.CutPrefix(condition.text, "attribute_not_exists("); isCall &&
		strings.Index(rest, ")") == len(rest)-1 {
		return history.Null, nil
	}
	if d.m.columns["version"] == nil {
		if condition.v.Kind() == history.KindString && strings.ContainsAny(condition.text, "=<>(*") {
			return history.Absent, d.fail(condition, "if", "the condition %s is an expression; log the value that it "+
				"expects in a column of its own", ingest.OrNone(condition.text))
		}
		return condition.v, nil
	}
	key, _ := d.get(row, "key")
	values := d.versions.values[keyAnd{key.v.Label(), logtext.Unquote(condition.text)}]
	switch {
	case len(values) == 0 && condition.text == "0" && !d.versions.startAtZero:
		return history.Null, nil
	case len(values) == 0 && d.hadNoEffect(row):
		return history.String("the value of version " + condition.text), nil
	case len(values) == 0:
		return history.Absent, d.fail(condition, "if", "the log does not show which write made the version %s; that "+
			"needs a row with this version and its value", ingest.OrNone(condition.text))
	case len(values) > 1:
		return history.Absent, d.fail(condition, "if", "the version %s stands for two values, %s and %s",
			ingest.OrNone(condition.text), ingest.OrNone(values[0].Text()), ingest.OrNone(values[1].Text()))
	}
	known := d.versions
	ofValue := keyAnd{key.v.Label(), values[0].Text()}
	stored := known.stored[ofValue]
	if stored.doubt == nil {
		advice := "if each version is a hash of its value, add versions=hashes to the mapping, and otherwise "
		if known.areNoHashes {
			advice = ""
		}
		if known.isInitialUnknown {
			advice += "if it was not the initial value, state that one with --init (null for none), or else "
		}
		stored.doubt = d.fail(condition, "if", "the log does not show which write made the version %s, as several "+
			"may have stored %s; %sgive each write a different value", ingest.OrNone(condition.text), ingest.OrNone(ofValue.text), advice)
		known.relied = append(known.relied, ofValue)
	}
	if known.isAmbiguous(ofValue.key, stored) {
		return history.Absent, stored.doubt
	}
	return values[0], nil
}

// warnOfUnmappedConditions warns of a column that the mapping leaves out, although its name suggests a condition and a
// write fills it. To keep large tables fast, it looks only at the first rows.
func (r *tableReader) warnOfUnmappedConditions() {
	const rowsToSearch = 2000
	for _, name := range algo.SortedKeys(r.m.byOperation) {
		if !r.m.byOperation[name] {
			r.rep.Add(ingest.UnmatchedMayHide, "no row has the operation of %s, so that column is not read", r.m.assignment(name))
		}
	}
	skip := map[string]bool{}
	isOpened := map[string]bool{} // the mapping has a path into the column
	for _, columns := range r.m.columns {
		for _, c := range columns {
			skip[strings.ToLower(c.text)] = true
			isOpened[strings.ToLower(c.parts[0])] = true
		}
	}
	count := 0
	r.rows(func(row *tableRow) error { // the table has been read, so there is no other error
		if count++; count > rowsToSearch {
			return ingest.ErrEnough
		}
		if r.deriver != nil {
			r.deriver.derive(row)
		}
		f := r.operationOf(row)
		if f == "" || r.onlyReads(f) || history.IsConditional(f) && !history.IsCas(f) {
			return nil
		}
		row.eachCell(func(name string, v history.Value) bool {
			if skip[strings.ToLower(name)] {
				return false
			}
			if isOpened[strings.ToLower(name)] {
				return true
			}
			if text := ingest.FName(v); v != history.False && text != "" && text != "-" && text != "-1" &&
				logtext.MayHoldCondition(name) {
				skip[strings.ToLower(name)] = true
				r.rep.WarnMayHide("the column %s may hold a condition of the %s on line %d, but it is not in the "+
					"mapping, so it is not checked; map it with if= or if-absent=", ingest.OrNone(name), f, row.line)
				return false
			}
			return true
		})
		return nil
	})
}
