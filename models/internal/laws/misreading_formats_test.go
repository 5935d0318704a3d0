package laws

// This file saves a simulated history in the formats that TestNoChangeIsSilent tries. It writes them as other programs
// would, and not with Pinyon's own converter, which adds fields to keep the meaning.

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/simulated"
)

// otherFormats are the changes of format.
var otherFormats = []*change{
	{name: "save as CSV", apply: asCSV},
	{name: "save as a table of JSON Lines", apply: asJSONLines},
	{name: "save as Jepsen's EDN", apply: asEDN},
}

// native returns h in the native format.
func native(h *simulated.History) recording { return recording{text: h.String()} }

// flagsForHeader returns the options that say what the header of h says in the native format. They also set the rules
// whose defaults depend on the format.
func flagsForHeader(h *simulated.History) pinyon.Options {
	o := pinyon.Options{Model: h.Store.Model, InitUnknown: h.UnknownStart, NilRead: "absent", FailCas: "drop"}
	o.Answers = h.Store.Answers
	if h.Store.Initial != "" && !h.UnknownStart {
		o.Init, _ = history.ParseValue(h.Store.Initial)
	}
	return o
}

var tableColumns = []string{"client", "node", "op", "key", "arg", "result", "start", "end", "outcome"}

const tableMapping = "process=client,node=node,f=op,key=key,in=arg,out=result,invoke=start,return=end," +
	"outcome=outcome,unit=ms"

// tableRow returns the cells of tableColumns for an operation, as JSON. An empty cell is "".
func tableRow(op simulated.Op) []string {
	if op.Outcome != history.OK {
		op.Out = ""
	}
	return []string{
		fmt.Sprint(op.Client), fmt.Sprintf(`"n%d"`, op.Client), jsonText(op.F), op.Key, op.In, op.Out,
		fmt.Sprint(op.Call), fmt.Sprint(op.Return), jsonText(op.Outcome.String()),
	}
}

// asCSV returns h as a CSV table. A word loses its quotes, unless it would then be another value of JSON.
func asCSV(h *simulated.History) (recording, bool) {
	rows := [][]string{tableColumns}
	for _, op := range h.Ops {
		row := tableRow(op)
		for i, cell := range row {
			word := strings.Trim(cell, `"`)
			if _, err := history.ParseValue(word); err != nil && word != "" {
				row[i] = word
			}
		}
		rows = append(rows, row)
	}
	var b strings.Builder
	if err := csv.NewWriter(&b).WriteAll(rows); err != nil {
		panic(err)
	}
	o := flagsForHeader(h)
	o.Map = tableMapping
	return recording{b.String(), o}, true
}

// asJSONLines returns h as a table with one object for each row. The mapping names only the fields that occur.
func asJSONLines(h *simulated.History) (recording, bool) {
	var b strings.Builder
	occurs := map[string]bool{"ms": true}
	for _, op := range h.Ops {
		var fields []string
		for i, cell := range tableRow(op) {
			if cell != "" {
				fields = append(fields, jsonText(tableColumns[i])+":"+cell)
				occurs[tableColumns[i]] = true
			}
		}
		b.WriteString("{" + strings.Join(fields, ",") + "}\n")
	}
	o := flagsForHeader(h)
	o.Map = strings.Join(slices.DeleteFunc(strings.Split(tableMapping, ","), func(assignment string) bool {
		_, column, _ := strings.Cut(assignment, "=")
		return !occurs[column]
	}), ",")
	return recording{b.String(), o}, len(h.Ops) > 0
}

// asEDN returns h as Jepsen records it: an event has one value, so a completion without an output repeats the input.
// A client continues under its own number after a timeout, since the owner of a lock has no other identity there.
// Values are pairs [key value] if every operation has a key. Otherwise a key is a field of its own.
func asEDN(h *simulated.History) (recording, bool) {
	allHaveKeys := !slices.ContainsFunc(h.Ops, func(op simulated.Op) bool { return op.Key == "" })
	var b strings.Builder
	for _, e := range h.Events() {
		op := h.Ops[e.Op]
		event := "invoke"
		value := op.In
		if e.End {
			event = op.Outcome.String()
		}
		if e.End && op.Outcome == history.OK && op.Out != "" {
			value = op.Out
		}
		fmt.Fprintf(&b, `{:type :%s, :f :%s, :process %d, :node "n%d", :time %d000000`,
			event, op.F, op.Client, op.Client, e.Time)
		value = ednText(parseJSON(cmp.Or(value, "null")))
		if allHaveKeys {
			value = "[" + op.Key + " " + value + "]"
		} else if op.Key != "" {
			b.WriteString(", :key " + op.Key)
		}
		b.WriteString(", :value " + value + "}\n")
	}
	o := flagsForHeader(h)
	o.Format = "jepsen-edn"
	o.Keyed = "no"
	if allHaveKeys {
		o.Keyed = "yes"
	}
	return recording{b.String(), o}, true
}

// ednText writes a value of JSON in EDN. The verbs of steps become keywords.
func ednText(v any) string {
	var parts []string
	switch v := v.(type) {
	case nil:
		return "nil"
	case []any:
		for _, element := range v {
			parts = append(parts, ednText(element))
		}
		if verb := verbOf(v); verb != "" {
			parts[0] = ":" + verb
		}
		return "[" + strings.Join(parts, " ") + "]"
	case map[string]any:
		for _, field := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, jsonText(field)+" "+ednText(v[field]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return jsonText(v)
}
