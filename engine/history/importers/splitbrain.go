package importers

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// splitbrainRow is the fields of one line of Splitbrain's JSON Lines, by name.
type splitbrainRow map[string]ingest.Entry

// splitbrainFields are all fields that a line may hold, and what each must be.
var splitbrainFields = map[string]history.Kind{
	"process": history.KindInt, "key": history.KindString, "kind": history.KindString, "value": history.KindAbsent,
	"from": history.KindAbsent, "to": history.KindAbsent, "observed": history.KindAbsent, "swapped": history.KindBool,
	"outcome": history.KindString, "invoke_ns": history.KindInt, "complete_ns": history.KindInt, "error": history.KindString,
}

// readSplitbrain reads Splitbrain's JSON Lines: both ends of an operation
// stand on one line, so the times decide the order.
func readSplitbrain(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	x := ingest.NewIntervals(src)
	r := src.JSONFrom(0)
	err := src.Lines(func(text string, line int32, at int) error {
		if strings.TrimSpace(text) == "" {
			return nil
		}
		r.Seek(at, at+len(text))
		row, err := readSplitbrainRow(r, at)
		if err != nil {
			return err
		}
		op, err := row.op(src, at)
		x.Add(row["process"].Value, op, line)
		return err
	})
	if err != nil {
		return nil, err
	}
	return x.Finish(o, rep)
}

func readSplitbrainRow(r *ingest.JSONRows, at int) (splitbrainRow, error) {
	row := splitbrainRow{}
	src := r.Src
	es, err := r.Object()
	if err != nil {
		return row, err
	}
	if r.At() < r.End {
		return row, src.ErrorAt(r.At(), "unexpected text after the operation")
	}
	for _, e := range es {
		want, known := splitbrainFields[e.Key]
		if !known {
			return row, src.ErrorAt(e.At, "unknown field %q", e.Key)
		}
		if want != history.KindAbsent && e.Value.Kind() != want {
			return row, src.ErrorAt(e.At, "%q must be %s, got %s", e.Key, want, e.Value.Kind())
		}
		row[e.Key] = e
	}
	for _, name := range [...]string{"process", "key", "kind", "outcome", "invoke_ns"} {
		if _, ok := row[name]; !ok {
			return row, src.ErrorAt(at, "the field %q is missing", name)
		}
	}
	return row, nil
}

// op returns the operation of the row that starts at this offset; its process is numbered later.
func (row splitbrainRow) op(src *ingest.Source, start int) (op ingest.RawOp, err error) {
	outcome, _ := row["outcome"].Value.Str()
	k, known := ingest.Kinds[outcome]
	if !known || k == ingest.EvInvoke {
		return op, src.ErrorAt(row["outcome"].At, "unknown outcome %q; expected ok, fail or info", outcome)
	}
	done, has := row["complete_ns"]
	if has == (k == ingest.EvInfo) {
		return op, src.ErrorAt(start, `"complete_ns" must be absent exactly when the outcome is info`)
	}

	op.Outcome = k.Outcome()
	op.Invoke, _ = row["invoke_ns"].Value.Int64()
	op.Return, _ = done.Value.Int64()
	op.F, _ = row["kind"].Value.Str()
	op.Key = row["key"].Value.Label()
	op.Error, _ = row["error"].Value.Str()
	needs := map[string][]string{"read": {}, "write": {"value"}, "cas": {"from", "to"}}
	answer := map[string]string{"read": "observed", "cas": "swapped"}[op.F]
	names, known := needs[op.F]
	if !known {
		return op, src.ErrorAt(row["kind"].At, "unknown kind %q; expected read, write or cas", op.F)
	}
	if answer != "" && k == ingest.EvOK {
		names = append(names, answer)
	}
	for _, name := range names {
		if _, ok := row[name]; !ok {
			return op, src.ErrorAt(start, "a %s with the outcome %s needs the field %q", op.F, op.Outcome, name)
		}
	}
	for _, name := range [...]string{"value", "from", "to", "observed", "swapped"} {
		if e, ok := row[name]; ok && name != answer && !slices.Contains(names, name) {
			return op, src.ErrorAt(e.At, "a %s does not have the field %q", op.F, name)
		}
	}
	switch op.F {
	case "write":
		op.In = row["value"].Value
	case "cas":
		op.In = history.Array(row["from"].Value, row["to"].Value)
	}
	if k == ingest.EvOK && answer != "" {
		op.Out = row[answer].Value
	}
	return op, nil
}
