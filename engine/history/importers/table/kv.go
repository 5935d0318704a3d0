package table

// A log of statements that each commit by themselves can also be checked with a key-value model, which then checks
// the conditions of its updates. This file turns such statements into the operations of that model:
//
//	statement   kv                    versioned-kv
//	select      get                   get
//	insert      put-if-absent         put over version 0, which is no row
//	update      cas, with in=old+new  put, with in=value+version

import (
	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// kvOperations maps the verb of a statement to the operation of the model kv.
var kvOperations = map[string]string{"select": "get", "insert": "put-if-absent", "update": "cas", "delete": "delete"}

// translateStatements rewrites the SQL statements among the operations of h in place, if the chosen model is kv or
// versioned-kv.
func (r *tableReader) translateStatements(h *history.Raw) error {
	var translate func(h *history.Raw, i int, verb string, op *ingest.RawOp) error
	switch r.opts.Model {
	case "kv":
		translate = r.translateForKV
	// The variant with gaps, in which a version may grow by more than 1, has the same operations.
	case "versioned-kv", "versioned-kv:gaps":
		translate = r.translateForVersionedKV
	default:
		return nil
	}
	kinds := r.statementKinds(h)
	var updates []int
	for i := 0; len(kinds) > 0 && i < h.Len(); i++ {
		kind := kinds[h.F(i)]
		if kind == nil {
			continue
		}
		if _, isText := h.Out(i).Str(); h.F(i) == "delete" && !isText {
			continue // the common case, which needs no change
		}
		r.rep.RowCounts = r.opts.Model == "kv"
		op := h.Op(i)
		op.Out = kind.answerOf(op.Out, op.In)
		if kind.verb == "insert" && !kind.answered && op.Outcome == history.OK {
			op.Out = history.True // beside the counts of updates, a put without a result would look like a refusal
		}
		if !kind.renamed {
			if err := translate(h, i, kind.verb, &op); err != nil {
				return err
			}
			if kind.verb == "update" {
				updates = append(updates, i)
			}
		}
		op.NoOut = op.NoOut && op.Out == history.Absent
		h.Set(i, &op)
	}
	if r.opts.Model == "kv" {
		return r.checkExpectedValues(h, updates)
	}
	return nil
}

// statementKind describes all rows that share one operation name, if that name is an SQL statement.
type statementKind struct {
	// verb is select, insert, update or delete.
	verb string
	// renamed says that the user's mapping has given these rows an operation of the model, as with op.update=cas.
	// Only their results are translated.
	renamed  bool
	answered bool // some row has a result
	// notCounted says that some result is a number above 1. Bare numbers are then versions or statuses, and not
	// counts of rows.
	notCounted bool
}

// statementKinds returns a statementKind for each operation name in h that is an SQL statement.
func (r *tableReader) statementKinds(h *history.Raw) map[string]*statementKind {
	kinds := map[string]*statementKind{}
	for _, f := range h.OperationNames() {
		if verb := firstWord(f); isSQLVerb(verb) && StatementName(f) != "" && f != "delete-if" {
			kinds[f] = &statementKind{verb: verb}
		}
	}
	for _, verb := range [...]string{"select", "insert", "update"} {
		// Other operations, such as swap and add, return values that may be 0 or 1.
		f := r.m.ops[verb]
		kind := opname.KindOf(f)
		if kinds[f] == nil && (kind.Finds() || kind.ReturnsNoValue() || kind.IsConditional()) {
			kinds[f] = &statementKind{verb: verb, renamed: true}
		}
	}
	for i := 0; len(kinds) > 0 && i < h.Len(); i++ {
		if kind := kinds[h.F(i)]; kind != nil {
			kind.answered = kind.answered || ingest.OrNull(h.Out(i)) != history.Null
			number, _ := h.Out(i).Int64()
			kind.notCounted = kind.notCounted || number > 1
		}
	}
	return kinds
}

// answerOf turns a result that counts rows, such as 1 or "UPDATE 0", into an output that the models take, such as
// true or false. Any other result is returned unchanged.
func (k *statementKind) answerOf(result, input history.Value) history.Value {
	tag, isTag := parseCommandTag(result)
	count := result
	switch {
	case k.verb == "select" && tag == commandTag{verb: "select", rows: 0}:
		return history.Null
	case k.verb == "select":
		return result
	case isTag && tag.rows <= 1 && tag.verb != "select":
		count = history.Int(int64(tag.rows))
	// The number may be the written value repeated. The model decides that from the other results.
	case k.notCounted, result == input:
		return result
	}
	switch {
	case count != history.Int(0) && count != history.Int(1):
		return result
	case k.verb == "delete":
		// Keep the count. For a delete, true would say only that it was acknowledged, not that a row existed.
		return count
	}
	return history.Bool(count == history.Int(1))
}

// selectedValue returns what a select found, which is null if it found no row. valueRead takes the command tag
// "SELECT 0" for that, and refuses any other tag, which lacks the value.
func (r *tableReader) selectedValue(h *history.Raw, i int, op *ingest.RawOp) (history.Value, error) {
	if op.Outcome != history.OK {
		return op.Out, nil
	}
	return r.valueRead(op.Out, cell{line: int(h.Origins[i].Line)})
}

// translateForKV rewrites op, which is operation i of h and a statement with this verb, for the model kv.
func (r *tableReader) translateForKV(h *history.Raw, i int, verb string, op *ingest.RawOp) (err error) {
	op.F = kvOperations[verb]
	switch verb {
	case "select":
		op.Out, err = r.selectedValue(h, i, op)
	case "insert", "update":
		pair, _ := op.In.Elems()
		hasTwoColumns := len(pair) == 2 && len(r.m.columns["in"]) == 2
		if hasTwoColumns && r.versionAt["in"] >= 0 {
			return r.failAt(h, i, "in", "this %s has a version, but the model kv has only values; "+
				"use --model versioned-kv", verb)
		}
		if verb == "update" && !hasTwoColumns {
			return r.failAt(h, i, "in", "the model kv takes an update as a compare-and-set, with in=old+new; "+
				"for updates without a condition, use --model rw-register")
		}
	}
	return err
}

// checkExpectedValues refuses a log in which the first input column of the updates is evidently not the expected
// old value: no successful update expected a value that any row wrote or read. updates are indexes in h.
func (r *tableReader) checkExpectedValues(h *history.Raw, updates []int) error {
	successful := algo.Filter(updates, func(i int) bool { return h.Outcome(i) == history.OK && h.Out(i) != history.False })
	if len(successful) == 0 {
		return nil
	}
	values := map[history.Value]bool{}
	for i := range h.Len() {
		if pair, _ := h.In(i).Elems(); h.F(i) == "cas" && len(pair) == 2 {
			values[pair[1]] = true
		} else {
			values[h.In(i)] = true
			values[h.Out(i)] = true
		}
	}
	for _, i := range successful {
		if pair, _ := h.In(i).Elems(); values[pair[0]] {
			return nil
		}
	}
	return r.failAt(h, successful[0], "in", "the expected values of the updates match no value that was written or read; if "+
		"the first column is the expected value, add op.update=cas, and if one is a version, use --model versioned-kv")
}

// translateForVersionedKV is translateForKV for the model versioned-kv. There a get returns [value, version], and
// a put takes [value, expected version].
func (r *tableReader) translateForVersionedKV(h *history.Raw, i int, verb string, op *ingest.RawOp) (err error) {
	switch verb {
	case "delete":
		// The model has no delete, and reports that itself.
		return nil
	case "select":
		op.F = "get"
		op.Out = r.valueThenVersion(op.Out, "out")
		tag, isTag := parseCommandTag(op.Out)
		foundRow := op.Out == history.Absent || op.Out == history.Int(1) || isTag && tag.rows == 1
		if op.In.Kind() == history.KindArray && foundRow && op.Outcome == history.OK {
			// This log puts what a select read into the columns that hold the input of other statements.
			op.Out = r.valueThenVersion(op.In, "in")
		} else if op.Out == history.Int(0) { // a count of no rows
			op.Out = history.Null
		} else if op.In != history.Absent && op.Out == history.Absent && op.Outcome == history.OK {
			// It is not a pair of value and version. The model reports that.
			op.Out = op.In
		}
		op.In = history.Absent
		op.Out, err = r.selectedValue(h, i, op)
		return err
	}
	op.F = "put"
	if r.versionAt["in"] < 0 {
		return r.failAt(h, i, "in", "the model versioned-kv needs the value and the expected version of this %s; "+
			"map in=value+version, and add op.%s=put if the second column has another name", verb, verb)
	}
	pair, _ := r.valueThenVersion(op.In, "in").Elems()
	switch {
	case verb == "update" && len(pair) != 2:
		return r.failAt(h, i, "in", "this update needs both a value and the version that it expected")
	case verb == "update" && pair[1] != history.Int(0):
		op.In = history.Array(pair...)
	case verb == "insert" && len(pair) != 2:
		op.In = history.Array(op.In, history.Int(0))
	case verb == "insert" && (pair[1] == history.Int(0) || pair[1] == history.Int(1)):
		op.In = history.Array(pair[0], history.Int(0))
	default:
		return r.failAt(h, i, "in", "this %s has the version %s, but in the model versioned-kv a new row has the "+
			"version 1; if your versions start at 0, add 1 to each", verb, ingest.OrNone(pair[1].Text()))
	}
	return nil
}

// valueThenVersion returns v with the value first and the version second, if v is a pair. name is "in" or "out".
func (r *tableReader) valueThenVersion(v history.Value, name string) history.Value {
	if pair, _ := v.Elems(); len(pair) == 2 && r.versionAt[name] == 0 {
		return history.Array(pair[1], pair[0])
	}
	return v
}
