package importers

import (
	"slices"
	"strings"

	"pinyon/engine/history"
)

// splitbrainRow is the fields of one line of Splitbrain's JSON Lines, by name.
type splitbrainRow map[string]entry

// splitbrainFields are all fields that a line may hold, and what each must be.
var splitbrainFields = map[string]history.Kind{
	"process": history.KindInt, "key": history.KindString, "kind": history.KindString, "value": history.KindAbsent,
	"from": history.KindAbsent, "to": history.KindAbsent, "observed": history.KindAbsent, "swapped": history.KindBool,
	"outcome": history.KindString, "invoke_ns": history.KindInt, "complete_ns": history.KindInt, "error": history.KindString,
}

// readSplitbrain reads Splitbrain's JSON Lines: both ends of an operation
// stand on one line, so the times decide the order.
func readSplitbrain(src *source, o *Options, rep *Report) (*history.Raw, error) {
	x := newIntervals(src)
	r := src.jsonFrom(0)
	err := src.lines(func(text string, line int32, at int) error {
		if strings.TrimSpace(text) == "" {
			return nil
		}
		r.seek(at, at+len(text))
		row, err := readSplitbrainRow(r, at)
		if err != nil {
			return err
		}
		op, err := row.op(src, at)
		x.add(row["process"].value, op, line)
		return err
	})
	if err != nil {
		return nil, err
	}
	return x.finish(o, rep)
}

func readSplitbrainRow(r *jsonRows, at int) (splitbrainRow, error) {
	row := splitbrainRow{}
	src := r.src
	es, err := r.object()
	if err != nil {
		return row, err
	}
	if r.at() < r.end {
		return row, src.errorAt(r.at(), "unexpected text after the operation")
	}
	for _, e := range es {
		want, known := splitbrainFields[e.key]
		if !known {
			return row, src.errorAt(e.at, "unknown field %q", e.key)
		}
		if want != history.KindAbsent && e.value.Kind() != want {
			return row, src.errorAt(e.at, "%q must be %s, got %s", e.key, want, e.value.Kind())
		}
		row[e.key] = e
	}
	for _, name := range [...]string{"process", "key", "kind", "outcome", "invoke_ns"} {
		if _, ok := row[name]; !ok {
			return row, src.errorAt(at, "the field %q is missing", name)
		}
	}
	return row, nil
}

// op returns the operation of the row that starts at this offset; its process is numbered later.
func (row splitbrainRow) op(src *source, start int) (op rawOp, err error) {
	outcome, _ := row["outcome"].value.Str()
	k, known := kinds[outcome]
	if !known || k == evInvoke {
		return op, src.errorAt(row["outcome"].at, "unknown outcome %q; expected ok, fail or info", outcome)
	}
	done, has := row["complete_ns"]
	if has == (k == evInfo) {
		return op, src.errorAt(start, `"complete_ns" must be absent exactly when the outcome is info`)
	}

	op.Outcome = k.outcome()
	op.Invoke, _ = row["invoke_ns"].value.Int64()
	op.Return, _ = done.value.Int64()
	op.F, _ = row["kind"].value.Str()
	op.Key = row["key"].value.Label()
	op.Error, _ = row["error"].value.Str()
	needs := map[string][]string{"read": {}, "write": {"value"}, "cas": {"from", "to"}}
	answer := map[string]string{"read": "observed", "cas": "swapped"}[op.F]
	names, known := needs[op.F]
	if !known {
		return op, src.errorAt(row["kind"].at, "unknown kind %q; expected read, write or cas", op.F)
	}
	if answer != "" && k == evOK {
		names = append(names, answer)
	}
	for _, name := range names {
		if _, ok := row[name]; !ok {
			return op, src.errorAt(start, "a %s with the outcome %s needs the field %q", op.F, op.Outcome, name)
		}
	}
	for _, name := range [...]string{"value", "from", "to", "observed", "swapped"} {
		if e, ok := row[name]; ok && name != answer && !slices.Contains(names, name) {
			return op, src.errorAt(e.at, "a %s does not have the field %q", op.F, name)
		}
	}
	switch op.F {
	case "write":
		op.In = row["value"].value
	case "cas":
		op.In = history.Array(row["from"].value, row["to"].value)
	}
	if k == evOK && answer != "" {
		op.Out = row[answer].value
	}
	return op, nil
}
