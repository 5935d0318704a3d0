package draft

// This file puts a draft into words.

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"pinyon/engine/history/importers/table"
	"pinyon/internal/commandline"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// meanings explains the answers, in the order in which they are listed. A name that ends in a dot stands for all that
// start with it.
var meanings = []struct{ answer, meaning string }{
	{"process", "the client; to join several columns, answer it for each"},
	{"node", "the server that got the call"},
	{"f", "the name of the operation; if the model calls it otherwise, add that, as in op.load=get,op.save=put"},
	{"statement", "a whole statement or command, such as SET k v"},
	{"key", "the object, or a further part of its name"},
	{"in", "what the call was given; for all the fields of an object, name that object once"},
	{"out", "what it returned; if one column has both, answer twice, as in in=data,out=data"},
	{"in.", "what the operation x was given, with x as the file spells it; join columns as in in.cas=old+new"},
	{"out.", "what the operation x returned"},
	{"found", "false if a read found nothing"},
	{"if", "the value that a compare-and-set expects"},
	{"invoke", "when the call began; add a unit, as in unit=ms"},
	{"return", "when it returned; beside a latency, see in your client's code which of the two a timestamp is"},
	{"took", "how long it took"},
	{"type", "whether the row is a call or a return; add its words, as in start=send,end=recv,info=timeout"},
	{"time", "the time of such a row; if a row is a whole call, answer invoke or return instead"},
	{"pair", "the id of a request, but only if its response lacks the client, or if a client makes several calls at once"},
	{"txn", "the transaction of an SQL statement"},
	{"outcome", "the status; add all its words, as in ok=200|204,missing=404,fail=DENIED,info=LOST"},
	{"error", "the message of an error; if no other column shows the failure, answer outcome instead"},
	{"fault", "the text of a row that is no operation, such as \"killed n2\", for reports to show"},
	{"request", "the id by which the store recognizes a retry"},
	{"hint.", "a number from the store, for --oracle"},
	{"unused", "it does not bear on any result"},
	{"start", "the row is a call"},
	{"end", "the row is a return, and does not say with which outcome"},
	{"ok", "the store answered, and the result is in the row"},
	{"refused", "the store answered no, as to a compare-and-set"},
	{"missing", "the store answered that the key is absent, or that the queue is empty"},
	{"fail", "the call certainly had no effect, and the store gave no answer that could be checked"},
	{"info", "it may have taken effect; answer this if you are unsure about a write"},
}

// manyColumns is the number of open columns from which it is worth knowing how to answer all at once.
const manyColumns = 3

// Text returns the user's command with the draft as its mapping, and then the questions. The other arguments come from
// reading the table with Trial: the model that was inferred, or "", and what was refused, or nil.
func (d *Draft) Text(given commandline.Line, model string, refusal error) string {
	lines := []string{"", "  " + given.Without("map").With("map", d.Map()).String(), ""}
	if d.questions == nil {
		lines = append(lines, "It rests only on the names in the table, so confirm it with --dry-run.")
	} else {
		lines = append(lines, "Replace each ? by your answer, and run that command:")
		lines = slices.Concat(lines, d.questionLines(), d.legend())
	}
	if len(d.openColumns) >= manyColumns {
		lines = append(lines, "To leave several columns unused, keep their holes, and add unused=* to the mapping.")
	}
	if names := d.modelsToName(); len(names) > 0 && model == "" {
		lines = append(lines, "Add --model, which tells what these operations take and return. Choose from "+oneOf(names)+".")
	}
	switch {
	case refusal != nil:
		lines = append(lines, "Unless you mend this too, the command will stop with: "+phrase.FirstLine(refusal.Error()))
	case model != "" && d.given.Model == nil:
		lines = append(lines, "Without --model, Pinyon will take the model "+model+".")
	case d.given.Model == nil && d.openColumns != nil && !d.mapping.Has("f") && len(d.columnsWithOperations()) == 0:
		lines = append(lines, "No column has the name of a known operation. So add --model, such as kv (get, put, delete, "+
			"cas), counter (add, read, and add-and-get if it returns the new count) or queue (enqueue, dequeue), and rename "+
			"each operation, as in op.load=get. `pinyon models` lists all.")
	}
	return phrase.Join(lines, "\n", phrase.Printable)
}

func (d *Draft) questionLines() (lines []string) {
	const mostWidth = 24
	width := 0
	for _, q := range d.questions {
		width = max(width, min(utf8.RuneCountInString(q.hole), mostWidth))
	}
	for _, q := range d.questions {
		lines = append(lines, fmt.Sprintf("  %-*s  %s", width, q.hole, phrase.JoinNonEmpty(": ", q.about, oneOf(q.answers))))
	}
	return lines
}

// oneOf lists answers, as in "a, b or c".
func oneOf(answers []string) string {
	last := max(0, len(answers)-1)
	return phrase.JoinNonEmpty(" or ", strings.Join(answers[:last], ", "), strings.Join(answers[last:], ""))
}

// legend explains the answers that may replace the ? at the start of a hole.
func (d *Draft) legend() (lines []string) {
	for _, m := range meanings {
		isMeant := func(answer string) bool {
			return answer == m.answer || strings.HasSuffix(m.answer, ".") && strings.HasPrefix(answer, m.answer)
		}
		for _, q := range d.questions {
			if at := slices.IndexFunc(q.answers, isMeant); at >= 0 && strings.HasPrefix(q.hole, table.Hole) {
				line := fmt.Sprintf("  %-9s  %s", strings.Replace(m.answer, ".", ".x", 1), m.meaning)
				if m.answer == "hint." {
					line += ", as in " + strings.Replace(q.hole, table.Hole, q.answers[at], 1)
				}
				lines = append(lines, line)
				break
			}
		}
	}
	if lines == nil {
		return nil
	}
	return slices.Insert(lines, 0, "The answers mean:")
}

// example returns a text of the table as a question quotes it.
func example(text string) string {
	const most = 60
	runes := []rune(redact.Recorded(text)) // before it is cut, which could split a URL
	if len(runes) > most {
		return string(runes[:most]) + "..."
	}
	return string(runes)
}

// place says where a row is.
func (d *Draft) place(r table.SampleRow) string {
	if d.isJoined {
		return fmt.Sprintf("line %d of %s", r.Line, r.Path)
	}
	return fmt.Sprintf("line %d", r.Line)
}

// cite quotes a cell, with its place.
func (d *Draft) cite(r table.SampleRow, column string) string {
	return cell(column, r.Text(column)) + " on " + d.place(r)
}

// cell is example for a text in a column, whose name may show that it is a secret.
func cell(column, text string) string { return example(redact.Cell(column, text)) }

// escapeName returns the name of an operation as a mapping has it. Secrets go first, since escapes would disguise them.
func escapeName(name string) string { return logtext.Escape(redact.Recorded(name)) }
