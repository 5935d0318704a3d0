package importers

import (
	"slices"
	"strings"
	"unicode/utf8"

	"pinyon/engine/history"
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
		from, to := word(text, at)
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
		fFrom, _ := word(text, to)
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
		r := newEDN(text)
		r.at = from
		if _, err := r.value(0); err == nil {
			return r.at
		}
	}
	_, to := word(text, from)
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
	return t != "" && (isDigit(t[0]) || t[0] == '-' && len(t) > 1 && isDigit(t[1]) || t[0] == ':' && len(t) > 1)
}

// readLog reads jepsen-txt, jepsen-log and etcd-log.
func readLog(src *source, o *Options, rep *Report) (*history.Raw, error) {
	var events eventList
	var skipped []int32
	err := src.lines(func(text string, line int32, at int) error {
		l := cutLog(text)
		if !l.isOp() {
			if strings.TrimSpace(text) != "" {
				rep.skip(line, text)
				skipped = append(skipped, line)
			}
			return nil
		}
		ev, err := l.event(src, line)
		if err == nil && src.format == "etcd-log" {
			err = checkEtcd(src, &ev, &l)
		}
		events.add(ev)
		return err
	})
	if err != nil {
		return nil, err
	}
	b := newBuilder(src, &events, o, rep)
	b.supplyCalls()
	h, err := b.finish()
	if err != nil {
		return nil, err
	}
	if src.format == "jepsen-txt" { // Jepsen writes nothing but operations into history.txt
		rep.warnOfLeftOut(remark.LinesSkipped, "text without :invoke, :ok, :fail or :info is left out", skipped)
	} else {
		rep.warnOfLeftOut(remark.LinesSkipped, "a call has no completion, and text after it is left out", afterOpenCall(h, skipped))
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
func (l *logLine) event(src *source, line int32) (event, error) {
	ev := event{line: line, kind: kinds[l.kind]}
	lacksResult := l.kind == "ok" && strings.TrimSpace(l.rest) == "" // Jepsen writes nil if there is no result
	if !l.complete || lacksResult {
		return ev, src.errorOn(line, "an operation needs the columns process, type, f and value")
	}
	if cutLog(l.rest).columns {
		return ev, src.errorOn(line, "the line has two events; put each on a line of its own")
	}
	process, err := parseEDNLiteral(l.process)
	ev.process = process.Value()
	if err != nil || !processName(l.process) {
		return ev, src.errorOn(line, "%q is not a process: expected a number or a keyword before :%s", l.process, l.kind)
	}
	f, err := parseEDNLiteral(l.f)
	if k := f.Kind(); err != nil || k != history.KindKeyword && k != history.KindString && k != history.KindArray && f != history.NullLiteral {
		return ev, src.errorOn(line, "%q is not an operation name: expected a keyword after :%s", l.f, l.kind)
	}
	cursor := f.Cursor()
	name, isName := cursor.Name()
	if !isName {
		name = fName(f.Value())
	}
	ev.f = name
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
			c.value, c.malformed = parseEDNLiteral(c.valueText)
		}
	} else if rest != "" {
		r := newEDN(rest)
		c.value, c.malformed = r.literal(0)
		if c.malformed == nil {
			c.valueText = rest[:r.at]
			c.errorText = rest[r.at:]
		}
	}
	c.errorText = strings.TrimSpace(c.errorText)
	return c
}

// cutColumns finds the value, the error and the hint of a line. The hint may stand before or after the error.
func (l *logLine) cutColumns() logColumns {
	rest := strings.TrimSpace(l.rest)
	if before, hint, found := cutFinalHint(rest); found {
		// If the value is incomplete without the hint, then the hint was a part of the value.
		if c := l.cutValue(before); c.malformed == nil {
			c.hint = hint
			return c
		}
	}
	c := l.cutValue(rest)
	c.hint, c.errorText, _ = cutInitialHint(c.errorText)
	return c
}

// value gives ev the value, the error and the hint of the line. A value that cannot be read is kept as text for
// notes, and is an error for clients.
func (l *logLine) value(src *source, ev *event) {
	c := l.cutColumns()
	ev.value = c.value
	if c.errorText != "" {
		ev.say().err = c.errorText
	}
	if c.hint != history.Absent {
		ev.also(logHintName, c.hint)
	}
	if c.malformed != nil {
		ev.rare().malformed = src.errorOn(ev.line, "%s: the value %q of %s cannot be read: %s",
			ev.who(), c.valueText, ev.f, c.malformed)
		ev.value = ""
		if utf8.ValidString(c.valueText) {
			ev.value = history.String(c.valueText).Literal()
		}
	}
}

// etcdPrefix opens every operation of the etcd logs.
const etcdPrefix = "INFO  jepsen.util - "

// checkEtcd holds a client's event to the grammar of the etcd logs.
func checkEtcd(src *source, ev *event, l *logLine) error {
	if !isDigit(l.process[0]) {
		return nil // the nemesis of the unedited logs
	}
	if err := ev.seldom().malformed; err != nil {
		return err
	}
	if !etcdEvent(ev, l) {
		return src.errorOn(ev.line, "process %s: not in the grammar of the etcd logs: %s :%s %s", l.process, ev.kind, ev.f, src.written(ev.value))
	}
	return nil
}

func etcdEvent(ev *event, l *logLine) bool {
	if l.prefix != etcdPrefix || ev.error() != "" {
		return false
	}
	timedOut := ev.value.Value() == history.Keyword("timed-out")
	scalar := ev.value.Kind() == history.KindInt
	p := split(ev.value)
	pair := ev.value.Kind() == history.KindArray && p.key.Kind() == history.KindInt && p.value.Kind() == history.KindInt
	switch ev.f {
	case "read":
		return ev.kind == evInvoke && ev.value == history.NullLiteral || ev.kind == evOK && (ev.value == history.NullLiteral || scalar) ||
			(ev.kind == evFail || ev.kind == evInfo) && timedOut
	case "write":
		return (ev.kind == evInvoke || ev.kind == evOK) && scalar || ev.kind == evInfo && timedOut
	case "cas":
		return ev.kind != evInfo && pair || ev.kind == evInfo && timedOut
	}
	return false
}
