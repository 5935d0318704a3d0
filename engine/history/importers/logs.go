package importers

import (
	"slices"
	"strings"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/remark"
)

// logLine is a line of history.txt or of a Jepsen log, cut into columns.
type logLine struct {
	prefix           string // what the logger wrote before the operation
	process, kind, f string
	rest             string // value and error
	op, complete     bool   // holds an event type; has all columns
	columns          bool   // tabs stand around the event type, not spaces
}

// cutLog finds the columns of a line by its event type, the first word that is
// :invoke, :ok, :fail or :info.
func cutLog(text string) logLine {
	var l logLine
	prevFrom, prevTo := 0, -1
	for at := 0; ; {
		from, to := ingest.WordAt(text, at)
		if from == to {
			return l
		}
		at = to
		t := text[from:to]
		if t != ":invoke" && t != ":ok" && t != ":fail" && t != ":info" {
			prevFrom, prevTo = from, to
			continue
		}
		l.op, l.kind = true, t[1:]
		fFrom, _ := ingest.WordAt(text, to)
		l.columns = (prevTo < 0 || strings.Contains(text[prevTo:from], "\t")) && strings.Contains(text[to:fFrom], "\t")
		fTo := l.endOfName(text, fFrom)
		if prevTo < 0 || fFrom == fTo {
			return l
		}
		l.complete = true
		l.prefix, l.process = text[:prevFrom], text[prevFrom:prevTo]
		l.f, l.rest = text[fFrom:fTo], text[fTo:]
		return l
	}
}

// endOfName returns where the name of the operation at an offset ends. A
// nemesis for one role has vectors for names, as [:db :kill].
func (l *logLine) endOfName(text string, from int) int {
	if from < len(text) && text[from] == '[' {
		r := ingest.NewEDN(text)
		r.At = from
		if _, err := r.Value(0); err == nil {
			return r.At
		}
	}
	_, to := ingest.WordAt(text, from)
	return to
}

// isOp reports whether the line is an operation. With tabs around the event
// type it must be one; with spaces it must look like one, because prose may
// hold such a word too.
func (l *logLine) isOp() bool {
	if l.columns || !l.op {
		return l.op
	}
	p := strings.TrimSpace(l.prefix)
	logger := p == "" || strings.HasSuffix(p, "-") || strings.HasSuffix(p, "jepsen.util") || strings.HasSuffix(p, ":")
	return l.complete && logger && processName(l.process) && strings.IndexByte(":[", l.f[0]) >= 0
}

func processName(t string) bool {
	return t != "" && (ingest.IsDigit(t[0]) || t[0] == '-' && len(t) > 1 && ingest.IsDigit(t[1]) ||
		t[0] == ':' && len(t) > 1)
}

// readLog reads jepsen-txt, jepsen-log and etcd-log.
func readLog(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	var events ingest.EventList
	var skipped []int32
	err := src.Lines(func(text string, line int32, at int) error {
		l := cutLog(text)
		if !l.isOp() {
			if strings.TrimSpace(text) != "" {
				rep.Skip(line, text)
				skipped = append(skipped, line)
			}
			return nil
		}
		ev, err := l.event(src, line)
		if err == nil && src.Format == "etcd-log" {
			err = checkEtcd(src, &ev, &l)
		}
		events.Add(ev)
		return err
	})
	if err != nil {
		return nil, err
	}
	b := ingest.NewBuilder(src, &events, o, rep)
	b.SupplyCalls()
	h, err := b.Finish()
	if err != nil {
		return nil, err
	}
	if src.Format == "jepsen-txt" { // Jepsen writes nothing but operations into history.txt
		rep.WarnOfLeftOut(remark.LinesSkipped, "text without :invoke, :ok, :fail or :info is left out", skipped)
	} else {
		rep.WarnOfLeftOut(remark.LinesSkipped, "a call has no completion, and text after it is left out", afterOpenCall(h, skipped))
	}
	return h, nil
}

// afterOpenCall returns those of the lines that follow a call without a completion. A log has many messages between
// its operations, but only one of these lines can be a damaged completion. A damaged call needs no such doubt, because
// the completion that follows it is an error.
func afterOpenCall(h *history.Raw, lines []int32) (after []int32) {
	open := slices.IndexFunc(h.Origins, func(o history.Origin) bool { return o.DoneSeq < 0 })
	for _, line := range lines {
		if open >= 0 && line > h.Origins[open].Line {
			after = append(after, line)
		}
	}
	return after
}

// event reads the columns of an operation.
func (l *logLine) event(src *ingest.Source, line int32) (ingest.Event, error) {
	ev := ingest.Event{Line: line, Kind: ingest.Kinds[l.kind]}
	lacksResult := l.kind == "ok" && strings.TrimSpace(l.rest) == "" // Jepsen writes nil if there is no result
	if !l.complete || lacksResult {
		return ev, src.ErrorOn(line, "an operation needs the columns process, type, f and value")
	}
	if cutLog(l.rest).columns {
		return ev, src.ErrorOn(line, "the line has two events; put each on a line of its own")
	}
	process, err := ingest.ParseEDNLiteral(l.process)
	ev.Process = process.Value()
	if err != nil || !processName(l.process) {
		return ev, src.ErrorOn(line, "%q is not a process: expected a number or a keyword before :%s", l.process, l.kind)
	}
	f, err := ingest.ParseEDNLiteral(l.f)
	if k := f.Kind(); err != nil || k != history.KindKeyword && k != history.KindString && k != history.KindArray && f != history.NullLiteral {
		return ev, src.ErrorOn(line, "%q is not an operation name: expected a keyword after :%s", l.f, l.kind)
	}
	cursor := f.Cursor()
	name, isName := cursor.Name()
	if !isName {
		name = ingest.FName(f.Value())
	}
	ev.F = name
	l.value(src, &ev)
	return ev, nil
}

// logColumns are the columns of a line that follow the name of the operation.
type logColumns struct {
	value     history.Literal
	valueText string
	malformed error // why valueText cannot be read, or nil
	errorText string
	hint      history.Value // Absent if the line has none
}

// cutValue splits rest into the columns value and error. Between tabs, the value is the whole column. Between spaces,
// it is one EDN value, and what follows is the error.
func (l *logLine) cutValue(rest string) logColumns {
	c := logColumns{valueText: rest}
	if l.columns {
		c.valueText, c.errorText, _ = strings.Cut(rest, "\t")
		c.valueText = strings.TrimSpace(c.valueText)
		if c.valueText != "" {
			c.value, c.malformed = ingest.ParseEDNLiteral(c.valueText)
		}
	} else if rest != "" {
		r := ingest.NewEDN(rest)
		c.value, c.malformed = r.Literal(0)
		if c.malformed == nil {
			c.valueText = rest[:r.At]
			c.errorText = rest[r.At:]
		}
	}
	c.errorText = strings.TrimSpace(c.errorText)
	return c
}

// cutColumns finds the value, the error and the hint of a line. The hint may stand before or after the error.
func (l *logLine) cutColumns() logColumns {
	rest := strings.TrimSpace(l.rest)
	if before, hint, found := ingest.CutFinalHint(rest); found {
		// If the value is incomplete without the hint, then the hint was a part of the value.
		if c := l.cutValue(before); c.malformed == nil {
			c.hint = hint
			return c
		}
	}
	c := l.cutValue(rest)
	c.hint, c.errorText, _ = ingest.CutInitialHint(c.errorText)
	return c
}

// value gives ev the value, the error and the hint of the line. A value that cannot be read is kept as text for
// notes, and is an error for clients.
func (l *logLine) value(src *ingest.Source, ev *ingest.Event) {
	c := l.cutColumns()
	ev.Value = c.value
	if c.errorText != "" {
		ev.Say().Err = c.errorText
	}
	if c.hint != history.Absent {
		ev.Also(ingest.LogHintName, c.hint)
	}
	if c.malformed != nil {
		ev.Rare().Malformed = src.ErrorOn(ev.Line, "%s: the value %q of %s cannot be read: %s",
			ev.Who(), c.valueText, ev.F, c.malformed)
		ev.Value = ""
		if utf8.ValidString(c.valueText) {
			ev.Value = history.String(c.valueText).Literal()
		}
	}
}

// etcdPrefix opens every operation of the etcd logs.
const etcdPrefix = "INFO  jepsen.util - "

// checkEtcd holds a client's event to the grammar of the etcd logs.
func checkEtcd(src *ingest.Source, ev *ingest.Event, l *logLine) error {
	if !ingest.IsDigit(l.process[0]) {
		return nil // the nemesis of the unedited logs
	}
	if err := ev.Seldom().Malformed; err != nil {
		return err
	}
	if !etcdEvent(ev, l) {
		return src.ErrorOn(ev.Line, "process %s: not in the grammar of the etcd logs: %s :%s %s", l.process, ev.Kind, ev.F, src.Written(ev.Value))
	}
	return nil
}

func etcdEvent(ev *ingest.Event, l *logLine) bool {
	if l.prefix != etcdPrefix || ev.ErrorText() != "" {
		return false
	}
	timedOut := ev.Value.Value() == history.Keyword("timed-out")
	scalar := ev.Value.Kind() == history.KindInt
	p := ingest.Split(ev.Value)
	pair := ev.Value.Kind() == history.KindArray && p.Key.Kind() == history.KindInt && p.Value.Kind() == history.KindInt
	switch ev.F {
	case "read":
		return ev.Kind == ingest.EvInvoke && ev.Value == history.NullLiteral || ev.Kind == ingest.EvOK && (ev.Value == history.NullLiteral || scalar) ||
			(ev.Kind == ingest.EvFail || ev.Kind == ingest.EvInfo) && timedOut
	case "write":
		return (ev.Kind == ingest.EvInvoke || ev.Kind == ingest.EvOK) && scalar || ev.Kind == ingest.EvInfo && timedOut
	case "cas":
		return ev.Kind != ingest.EvInfo && pair || ev.Kind == ingest.EvInfo && timedOut
	}
	return false
}
