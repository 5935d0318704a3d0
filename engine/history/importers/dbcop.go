package importers

// This file reads the histories of dbcop (Biswas and Enea, 2019), a checker of transactions. They are nested JSON:
// a list of sessions, each a list of transactions.
//
//	[[{"events": [{"Write": {"variable": 4, "version": 1}}, {"Read": {"variable": 5, "version": null}}],
//	   "committed": true}]]
//
// The list may also be the field "data" of an object that describes the run. Older versions write an event as
// {"write": true, "variable": 4, "value": 1, "success": true}, and "success" in place of "committed".
//
// There is also a text form. Brackets enclose a transaction, and a ! after them says that it did not commit. x:=1 is
// a write, x==1 a read, and x==? a read of null. A line of dashes separates sessions, and // starts a comment:
//
//	[x:=1 y==?] [x:=2]!
//	---
//	[x==1]
//
// The model is rw-register. A read of version null saw the initial state, and so did a read of 0 unless some
// transaction writes 0 to that variable. There are no times, so only sessions order the transactions; see
// history.View.NoRealTime.

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// dbcopStart matches the start of the list of sessions, up to the first field of the first transaction.
var dbcopStart = lazyregexp.New(
	`(?s)^(\{.*"data"\s*:\s*)?` +
		`\[(\s*\[\s*\]\s*,)*\s*\[\s*\{\s*"(events|committed|success)"`) // the sessions

// dbcopTextStart matches a line of the text form that starts with a transaction.
var dbcopTextStart = lazyregexp.New(`^\[\s*\w+(:=|==)[\d?]`)

// isDbcop reports whether the first 4 KiB of text look like a history of dbcop.
func isDbcop(text string) bool {
	head := text[:min(len(text), 1<<12)]
	return strings.Contains(head, `"events"`) && dbcopStart().MatchString(head)
}

// dbcopStep returns a read or a write.
func dbcopStep(isWrite bool, key, version history.Value) ingest.RowStep {
	if isWrite {
		return ingest.WriteStep("w", key, version)
	}
	return ingest.ReadStep(key, version)
}

type dbcopTransaction struct {
	session   int
	line      int32
	committed bool
	steps     []ingest.RowStep
}

// dbcopReader parses the file.
type dbcopReader struct {
	*ingest.JSONRows
	transactions []dbcopTransaction
}

// readDbcop is the reader of the format dbcop. Each session becomes a process, and each transaction an operation.
func readDbcop(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	r := &dbcopReader{JSONRows: src.JSONFrom(0)}
	r.IsLazy = true
	read := r.readJSON
	if dbcopTextStart().MatchString(phrase.FirstLine(ingest.AfterComments(src.Text))) {
		read = r.readText
	}
	if err := read(); err != nil {
		return nil, err
	}
	h, err := r.operations().Finish(o, rep)
	if err != nil {
		return nil, err
	}
	h.Header.Model = "rw-register"
	rep.Timed = false
	return h, nil
}

func (r *dbcopReader) readJSON() error {
	if r.NextIs('{') {
		if _, err := r.Enter([]string{"data"}); err != nil {
			return err
		}
	}
	session := 0
	err := r.List("sessions", func() error {
		session++
		return r.List("transactions", func() error { return r.transaction(session - 1) })
	})
	return cmp.Or(err, r.ExpectEnd())
}

// readText reads the text form.
func (r *dbcopReader) readText() error {
	session := 0
	return r.Src.Lines(func(text string, line int32, _ int) error {
		text, _, _ = strings.Cut(text, "//")
		text = strings.TrimSpace(text)
		if isRule(text, "-") {
			session++
			return nil
		}
		for text != "" {
			events, rest, closed := strings.Cut(text, "]")
			if !closed || events == "" || events[0] != '[' {
				return r.Src.ErrorOn(line, "invalid transaction %q; expected a form such as [x==1 x:=2], or --- "+
					"between sessions", ingest.OrNone(text))
			}
			rest, aborted := strings.CutPrefix(rest, "!")
			txn := dbcopTransaction{session: session, line: line, committed: !aborted}
			for event := range strings.FieldsSeq(events[1:]) {
				step, ok := dbcopStepOfText(event)
				if !ok {
					return r.Src.ErrorOn(line, "invalid event %q; expected x:=1, x==1 or x==?", ingest.OrNone(event))
				}
				txn.steps = append(txn.steps, step)
			}
			r.transactions = append(r.transactions, txn)
			text = strings.TrimSpace(rest)
		}
		return nil
	})
}

// isRule reports whether a line consists of one character, as a separator does.
func isRule(line, character string) bool { return line != "" && strings.Trim(line, character) == "" }

// dbcopStepOfText parses an event of the text form.
func dbcopStepOfText(event string) (step ingest.RowStep, ok bool) {
	variable, version, isWrite := strings.Cut(event, ":=")
	if !isWrite {
		variable, version, _ = strings.Cut(event, "==")
	}
	key := history.String(strings.ToValidUTF8(variable, "?"))
	if version == "?" && !isWrite {
		return ingest.ReadStep(key, history.Null), variable != ""
	}
	value, _, ok := plumeField(version+" ", ' ')
	return dbcopStep(isWrite, key, value), ok && variable != ""
}

// transaction reads one transaction of the given session. Events that are marked as unsuccessful are dropped.
func (r *dbcopReader) transaction(session int) error {
	start := r.At()
	fields, err := r.Object()
	if err == nil {
		err = r.Src.Interrupted(int32(len(r.transactions)))
	}
	if err != nil {
		return err
	}
	txn := dbcopTransaction{session: session, line: r.Src.Line(start)}
	var events history.Cursor
	var hasEvents, hasOutcome bool
	for _, field := range fields {
		switch field.Key {
		case "events":
			events = field.Literal.Cursor()
			hasEvents = events.Enter()
		case "committed", "success":
			txn.committed, hasOutcome = field.Value.Bool()
		}
	}
	if !hasEvents || !hasOutcome {
		return r.Src.ErrorAt(start, `a transaction of dbcop needs a list "events", and true or false for "committed"`)
	}
	for events.More() {
		event := events.Literal()
		step, ok := dbcopStepOf(event)
		success := cmp.Or(event.Get("success").Value(), history.True)
		succeeded, isFlag := history.FlagOf(success)
		succeeded = succeeded || success == history.Null // null says as little as a missing field
		if !ok || !isFlag {
			return r.Src.ErrorAt(start, `invalid event %s; expected {"Read": {"variable": 1, "version": 2}}, `+
				`or the same with "Write"`, ingest.OrNone(string(event)))
		}
		if succeeded {
			txn.steps = append(txn.steps, step)
		}
	}
	r.transactions = append(r.transactions, txn)
	return nil
}

// dbcopStepOf parses an event in the new form, which has one member, or in the old form.
func dbcopStepOf(event history.Literal) (step ingest.RowStep, ok bool) {
	var name, access history.Literal
	count := 0
	for name, access = range event.Members() {
		count++
	}
	if count == 1 {
		verb := ingest.FName(name.Value())
		step = dbcopStep(verb == "Write", access.Get("variable").Value(), access.Get("version").Value())
		ok = verb == "Write" || verb == "Read"
	} else {
		var isWrite bool
		isWrite, ok = event.Get("write").Value().Bool()
		step = dbcopStep(isWrite, event.Get("variable").Value(), event.Get("value").Value())
	}
	return step, ok && step.Key != history.Absent && step.Output != history.Absent
}

// operations returns the transactions as operations of the model rw-register, whose input and output are lists of
// read and write steps (ingest.RowStep). ingest.SetSteps writes those lists.
func (r *dbcopReader) operations() *ingest.Intervals {
	zero := history.Int(0)
	zeroIsWritten := map[history.Value]bool{}
	for _, txn := range r.transactions {
		for _, step := range txn.steps {
			if step.Verb == "w" && step.Output == zero {
				zeroIsWritten[step.Key] = true
			}
		}
	}
	x := &ingest.Intervals{Src: r.Src, H: history.NewRaw(len(r.transactions))}
	for i, txn := range r.transactions {
		for k, step := range txn.steps {
			if step.Output == zero && !zeroIsWritten[step.Key] { // so it is a read
				txn.steps[k].Output = history.Null
			}
		}
		op := ingest.RawOp{F: "txn"}
		if !txn.committed {
			op.Outcome = history.Fail
		}
		x.Add(history.Int(int64(txn.session)), op, txn.line)
		ingest.SetSteps(x.H, i, txn.steps)
	}
	return x
}
