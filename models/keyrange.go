package models

// This file decodes the two halves of a range scan, for the models kv and rw-register: the range that it asked for,
// such as {"prefix": "a/", "limit": 10}, and the rows that it returned, such as [["a/1", 7]]. They become a spec.Range
// and spec.Rows. Whether the rows fit the range is for the model to check.

import (
	"errors"
	"math"
	"strings"
	"sync"
	"sync/atomic"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
	"pinyon/models/internal/yamlmodel"
	"pinyon/oracles/rule"
)

// Descriptions of valid values, for help and error messages.
const (
	rangeDoc = "a range: an object with any of from (included), to (excluded), prefix, limit, reverse and where"
	rowsDoc  = "a list of [key, value]"
)

// rangeShape is a range. Stores differ in whether a to of "" is no bound or the least one, and in whether a limit of 0
// is no limit or no rows, so both are refused.
var rangeShape = decode.Record(
	decode.Optional("from", decode.NotNull),
	decode.Optional("to", decode.NotNull.Where(`a key other than "" (leave it out for no upper bound)`,
		func(to history.Value) bool { return to != history.String("") })),
	decode.Optional("prefix", decode.Text),
	decode.Optional("limit", decode.Integer.Where("a positive integer (leave it out for no limit)",
		func(n history.Value) bool { return decode.Int64(n) > 0 })),
	decode.Optional("reverse", decode.Flag),
	decode.Optional("where", decode.Checked(whereDoc, func(r decode.Recorded) (want string) {
		if r.Out.Kind() != history.KindString {
			return whereDoc
		}
		return conditionOf(decode.BareName(r.Out)).want
	})),
).Called(rangeDoc)

const whereDoc = `a string such as "value % 3 == 0"`

// decodeRange decodes a range, and reports whether it fits rangeShape.
func decodeRange(v history.Value) (r spec.Range, ok bool) {
	normal, ok := rangeShape.Read(v)
	fields := rangeShape.Fields(normal)
	r = spec.Range{
		From: fields[0], To: fields[1], Prefix: decode.BareName(fields[2]),
		Limit: int(min(decode.Int64(fields[3]), math.MaxInt32)), Reverse: fields[4] == history.True,
	}
	if where, isText := fields[5].Str(); isText {
		// A Range has the condition both as a function (Where) and as text (Condition).
		c := conditionOf(where)
		r.Where = c.holds
		r.Condition = c.text
	}
	return r, ok
}

// rowCondition is the compiled "where" of a range, which selects rows by key and value.
type rowCondition struct {
	holds func(key, value history.Value) bool
	text  string // the condition on one line, for messages
	want  string // what is wrong with it, or ""
}

// conditions caches the rowConditions by their text, since a history has few, and its scans are decoded more than once.
// It is emptied after every maxConditions entries, to bound its memory.
var conditions struct {
	sync.Map
	made atomic.Int64
}

const maxConditions = 4096

// conditionOf returns the compiled condition, from the cache if possible.
func conditionOf(text string) rowCondition {
	if c, ok := conditions.Load(text); ok {
		return c.(rowCondition)
	}
	if conditions.made.Add(1)%maxConditions == 0 {
		conditions.Clear()
	}
	c := compileCondition(text)
	conditions.Store(text, c)
	return c
}

func compileCondition(text string) rowCondition {
	holds, err := yamlmodel.CompileRowCondition(text)
	// Package rule parses expressions. Msg is its error without the position.
	if bad, ok := errors.AsType[*rule.Error](err); ok {
		return rowCondition{want: "a condition on key and value (" + bad.Msg + ")"}
	}
	isControl := func(r rune) bool { return r < ' ' }
	return rowCondition{text: strings.Join(strings.FieldsFunc(text, isControl), " "), holds: holds}
}

// appendRows decodes l, which a scan of r returned, and appends its rows in their recorded order. The rows need not fit
// r.
func appendRows(rows []spec.Row, r *spec.Range, l history.Literal) (all []spec.Row, want string) {
	c := l.Cursor()
	before := len(rows)
	if !c.Enter() {
		return rows, rowsDoc
	}
	for c.More() {
		if !c.Enter() {
			return rows, rowsDoc
		}
		key := c.Literal()
		value := c.Literal()
		if value == "" || c.More() {
			return rows, rowsDoc
		}
		if value == history.NullLiteral {
			return rows, rowsDoc + " without null, which stands for no row"
		}
		rows = append(rows, spec.Row{Key: key.Value(), Value: value.Value()})
	}
	// Some stores take the upper bound first in a reverse scan. Recorded that way, the range is empty, and any row
	// would be a false positive.
	swapped := r.Reverse && r.From != history.Absent && r.To != history.Absent && history.CompareKeys(r.From, r.To) > 0
	return rows, decode.Unless(!swapped || len(rows) == before,
		"no rows, as from is above to (from is the lower bound, even in reverse)")
}
