package table_test

// This file tests that no cell of a table is read in vain: changing a filled cell that the mapping names must change
// an operation, or raise a warning or an error. cellIsUnused lists the exceptions.

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/testkit/compare"
	"pinyon/internal/testkit/effort"
)

// loggedCall is a call as a client knows it, before it is logged in some style.
type loggedCall struct {
	client, op, key string
	expected        string // the condition of a put, or ""
	input, result   string
	ending          string // ok, refused, missing, fail or info
	start, end      int
}

// loggedRow is one row of a generated table, and the call that it is about.
type loggedRow struct {
	call  loggedCall
	cells map[string]string
}

// logStyle is one way to log calls. Its mapping names all the columns that its rows fill.
type logStyle struct {
	name, mapping string
	// calls lists the operations that the style can log, each with an ending. A put with a condition is called cas.
	calls   string
	rows    func(c loggedCall) []map[string]string
	options importers.Options
}

const (
	plainCalls  = "put/ok put/fail put/info get/ok get/missing get/fail get/info delete/ok "
	fullCalls   = plainCalls + "delete/missing setnx/ok setnx/refused add/ok add/refused swap/ok "
	rowColumns  = "process=client,f=op,key=key,invoke=start,return=end,outcome=status,"
	eventFields = "process=client,f=op,key=key,type=type,time=time,outcome=status,"
	httpWords   = "ok=200|404|412,fail=500,info=504"
	ownWords    = "ok=200,fail=500,info=504,missing.get=404,missing.delete=404,refused.setnx=412,refused.add=412"
)

var httpStatus = map[string]string{"ok": "200", "missing": "404", "refused": "412", "fail": "500", "info": "504"}

// oneRow logs a call in one row, with separate columns for the input and the result.
func oneRow(c loggedCall) []map[string]string {
	return []map[string]string{{
		"client": c.client, "op": c.op, "key": c.key, "if": c.expected, "value": c.input, "result": c.result,
		"status": httpStatus[c.ending], "start": strconv.Itoa(c.start), "end": strconv.Itoa(c.end),
	}}
}

// oneValue logs a call in one row, with one column for what was written and what was read.
func oneValue(c loggedCall) []map[string]string {
	rows := oneRow(c)
	if c.op == "get" {
		rows[0]["value"] = c.result
	}
	delete(rows[0], "result")
	return rows
}

// withFlag logs a miss as a success whose column found is false.
func withFlag(c loggedCall) []map[string]string {
	rows := oneRow(c)
	rows[0]["found"] = strconv.FormatBool(c.op == "get" && c.ending == "ok")
	rows[0]["status"] = strings.Replace(rows[0]["status"], "404", "200", 1)
	return rows
}

// withError logs no status for a miss, but an error.
func withError(c loggedCall) []map[string]string {
	rows := oneRow(c)
	rows[0]["error"] = map[string]string{"missing": "NoSuchKey", "fail": "reset", "info": "late"}[c.ending]
	rows[0]["status"] = strings.Replace(rows[0]["status"], "404", "", 1)
	return rows
}

// twoRows logs a call and its end in a row each. The end has only the result and the status.
func twoRows(c loggedCall) []map[string]string {
	return []map[string]string{
		{"client": c.client, "type": "call", "op": c.op, "key": c.key, "value": c.input, "time": strconv.Itoa(c.start)},
		{"client": c.client, "type": "end", "value": c.result, "status": httpStatus[c.ending], "time": strconv.Itoa(c.end)},
	}
}

// twoFullRows is twoRows, but the end repeats the operation and the key.
func twoFullRows(c loggedCall) []map[string]string {
	rows := twoRows(c)
	rows[1]["op"] = c.op
	rows[1]["key"] = c.key
	return rows
}

// asStatement logs a call as an SQL statement that commits by itself.
func asStatement(c loggedCall) []map[string]string {
	rows := oneRow(c)
	rows[0]["op"] = map[string]string{"get": "select", "put": "update", "setnx": "insert", "delete": "delete"}[c.op]
	return rows
}

var logStyles = []logStyle{
	{name: "two columns", mapping: rowColumns + "in=value,out=result," + httpWords, calls: fullCalls, rows: oneRow},
	{name: "answers as failures", mapping: rowColumns + "in=value,out=result,fail=404|412|500,info=504",
		calls: plainCalls + "delete/missing setnx/ok setnx/refused", rows: oneRow},
	{name: "words by operation", mapping: rowColumns + "in=value,out=result," + ownWords + ",missing.swap=404",
		calls: fullCalls + "swap/missing", rows: oneRow},
	{name: "one column", mapping: rowColumns + "in=value,out=value,in.swap=value," + httpWords, calls: fullCalls, rows: oneValue},
	{name: "one column, by operation", mapping: rowColumns + "in=value,out=value,in.swap=value," + ownWords, calls: fullCalls,
		rows: oneValue},
	{name: "conditions", mapping: rowColumns + "in=value,out=result,if=if," + httpWords,
		calls: plainCalls + "cas/ok cas/refused", rows: oneRow},
	{name: "a flag", mapping: rowColumns + "in=value,out=result,found=found," + httpWords, calls: plainCalls, rows: withFlag},
	{name: "errors", mapping: rowColumns + "in=value,out=result,error=error," + httpWords, calls: plainCalls, rows: withError},
	{name: "events", mapping: eventFields + "in=value,out=value," + httpWords, calls: fullCalls, rows: twoRows},
	{name: "full events", mapping: eventFields + "in=value,out=value," + ownWords, calls: fullCalls, rows: twoFullRows},
	{name: "pairs", mapping: "process=client,f=op,key=key,type=type,pair=client,in=value,out=answer.value," +
		"outcome=answer.status,invoke=time,return=answer.time," + ownWords, calls: fullCalls, rows: twoRows},
	{name: "pairs without prefixes", mapping: eventFields + "pair=client,in=value,out=value," + ownWords, calls: fullCalls,
		rows: twoRows},
	{name: "statements", mapping: rowColumns + "in=value,out=result,autocommit=on,ok=200,fail=500,info=504,missing.select=404",
		calls: "get/ok get/missing put/ok put/fail put/info setnx/ok delete/ok", rows: asStatement,
		options: importers.Options{Model: "rw-register", Statements: true, Transactional: true}},
}

// generate returns the rows of a table in this style. It has each of the style's calls once, in a random order.
func (s logStyle) generate(random *rand.Rand) (rows []loggedRow) {
	calls := strings.Fields(s.calls)
	random.Shuffle(len(calls), func(i, j int) { calls[i], calls[j] = calls[j], calls[i] })
	for i, call := range calls {
		c := loggedCall{client: fmt.Sprint("c", i), key: fmt.Sprint("k", random.IntN(3)), start: 1001 + 100*i}
		c.end = c.start + 11 + random.IntN(300)
		c.op, c.ending, _ = strings.Cut(call, "/")
		if c.op == "cas" {
			c.op = "put"
			c.expected = strconv.Itoa(2 + random.IntN(90))
		}
		if c.op != "get" && c.op != "delete" {
			c.input = strconv.Itoa(100 + random.IntN(100))
		}
		switch {
		case c.ending == "ok" && (c.op == "get" || c.op == "add" || c.op == "swap"):
			c.result = strconv.Itoa(500 + random.IntN(100))
		case c.ending != "ok" && s.options.Model == "" && random.IntN(2) == 0: // some clients repeat what went wrong
			c.result = map[string]string{"missing": "NOT_FOUND", "refused": "false", "fail": "oops", "info": "oops"}[c.ending]
		}
		for _, cells := range s.rows(c) {
			rows = append(rows, loggedRow{call: c, cells: cells})
		}
	}
	return rows
}

// otherTexts returns what a cell is changed to. Each text means something else than the cell did.
func otherTexts(column, text string) []string {
	others := map[string][]string{
		"op": {"get", "put", "delete"}, "status": {"200", "404", "412", "500", "504"}, "type": {"call", "end"},
		"found": {"true", "false"}, "value": {"7", "true", "other"}, "result": {"7", "true", "other"},
	}[column]
	if text == "select" {
		others = []string{"put", "delete"} // get is another name for it
	}
	if others != nil {
		return slices.DeleteFunc(others, func(other string) bool { return other == text })
	}
	if number, err := strconv.Atoi(text); err == nil {
		return []string{strconv.Itoa(number + 1)}
	}
	return []string{text + "x"}
}

// cellIsUnused reports whether changing a cell of the row to the text may rightly have no effect.
func cellIsUnused(style logStyle, row loggedRow, column, text string) bool {
	c := row.call
	isEnd := row.cells["type"] == "end"
	isResult := column == "result" || column == "value" && (isEnd || c.op == "get")
	saysNoElsewhere := c.ending == "refused" && c.result == "false" ||
		c.ending == "missing" && (row.cells["found"] == "false" || row.cells["op"] == "select")
	switch {
	// A call that failed or timed out has no result. Its cell is usually a message.
	case isResult && (c.ending == "fail" || c.ending == "info"):
	// A call that timed out may take effect at any later time, so it does not matter when its client gave up.
	case c.ending == "info" && (column == "end" || isEnd && column == "time"):
	// Programs that log a struct fill the flag in all rows, so it counts only for a read that was answered.
	case column == "found" && (c.op != "get" || c.ending == "fail" || c.ending == "info"):
	// The end of a call may have a name of its own, such as put_ok. The call says what the operation is.
	case isEnd && column == "op":
	// A write that found its key missing stored nothing, so it is checked as a read.
	case c.ending == "missing" && c.input != "" && column == "value":
	// The mapping says that both statuses are failures, and the operation has no answer that either could give.
	case column == "status" && c.ending == "fail" && strings.Contains(style.mapping, "fail=404|412|500") && text != "200":
	// The status is mapped to ok, and the value that the read returned is checked.
	case column == "status" && text == "412" && c.op == "get" && c.ending == "ok":
	// Another cell says the same as the status: false, found=false, or the empty result of a select.
	case column == "status" && (text == "200" || text == "404") && saysNoElsewhere:
	default:
		return false
	}
	return true
}

// notations has the ways to write a table, each as a function of its columns and rows.
var notations = map[string]func(columns []string, rows []loggedRow) string{
	"CSV": func(columns []string, rows []loggedRow) string {
		text := lines(strings.Join(columns, ","))
		for _, row := range rows {
			var cells []string
			for _, column := range columns {
				cells = append(cells, row.cells[column])
			}
			text += lines(strings.Join(cells, ","))
		}
		return text
	},
	"JSON Lines": func(_ []string, rows []loggedRow) (text string) {
		for _, row := range rows {
			var fields []string
			for _, column := range slices.Sorted(maps.Keys(row.cells)) {
				if cell := row.cells[column]; cell != "" {
					fields = append(fields, fmt.Sprintf("%q:%s", column, table.CellValue(cell).Text()))
				}
			}
			text += lines("{" + strings.Join(fields, ",") + "}")
		}
		return text
	},
}

// readingOf returns all that a check gets of a table, and the warnings or the error apart.
func readingOf(text string, o importers.Options) (operations, complaints string) {
	h, report, err := load(text, o)
	if err != nil {
		return "", err.Error()
	}
	for _, line := range report.Lines() {
		if strings.HasPrefix(line, "warning: ") {
			complaints += line + "\n"
		}
	}
	return compare.Show(h), complaints
}

func TestEveryMappedCellMatters(t *testing.T) {
	for i, style := range logStyles {
		t.Run(style.name, func(t *testing.T) {
			for round := range effort.Cases(2, 20) {
				notation := slices.Sorted(maps.Keys(notations))[round%len(notations)]
				checkEveryCell(t, style, notation, round*len(logStyles)+i)
			}
		})
	}
}

// checkEveryCell generates a table, and changes each of its filled cells in turn.
func checkEveryCell(t *testing.T, style logStyle, notation string, seed int) {
	rows := style.generate(rand.New(rand.NewPCG(uint64(seed), 0)))
	named := map[string]string{}
	for _, row := range rows {
		maps.Copy(named, row.cells)
	}
	columns := slices.Sorted(maps.Keys(named))
	o := style.options
	o.Map = style.mapping
	if o.Model == "" {
		o.Model = "kv"
	}
	table := notations[notation](columns, rows)
	original, complaints := readingOf(table, o)
	if complaints != "" {
		t.Fatalf("seed %d: %s\n%s", seed, complaints, table)
	}
	for i, row := range rows {
		for _, column := range columns {
			was := row.cells[column]
			if was == "" {
				continue
			}
			for _, text := range otherTexts(column, was) {
				row.cells[column] = text
				changed, complaints := readingOf(notations[notation](columns, rows), o)
				row.cells[column] = was
				if changed == original && complaints == "" && !cellIsUnused(style, row, column, text) {
					t.Errorf("seed %d, %s: changing %s to %s has no effect in row %d, %v", seed, notation, column, text, i+1, row.cells)
				}
			}
		}
	}
}
