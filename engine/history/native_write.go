package history

import (
	"bufio"
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// WriteNative writes h in the native format: the header, then operations in
// the order of their invocation, equal times by id, with each note before the
// first operation that is invoked at or after the note's start. Equal
// histories are written as equal bytes, and ReadNative gives h back but for
// origins, which then name the new file's lines.
//
// A history whose line order is the clock (ByLine) keeps its verdict: see
// NativeTimes. Its ties and clock error are left out, as lines have neither.
//
// An operation whose answer was not recorded (NoOut) is written as a read of
// null under "nil_read":"unknown", which means the same; where that is not
// possible, WriteNative fails with an *Error.
func WriteNative(w io.Writer, h *Raw) error {
	nw, err := newNativeWriter(h)
	if err != nil {
		return err
	}
	b := bufio.NewWriterSize(w, 1<<16)
	buf := appendHeader(nil, &nw.header)
	_, _ = b.Write(buf) // b keeps its first error
	notes := nw.notes
	for _, i := range nw.order {
		buf = buf[:0]
		for len(notes) > 0 && notes[0].From <= nw.clock.invoke(i) {
			buf = appendNote(buf, notes[0])
			notes = notes[1:]
		}
		if _, err := b.Write(nw.appendOp(buf, i)); err != nil {
			return err
		}
	}
	for _, note := range notes {
		_, _ = b.Write(appendNote(nil, note))
	}
	return b.Flush()
}

type nativeWriter struct {
	h       *Raw
	header  Header
	clock   nativeClock
	order   []int32 // operations as they are written
	withIDs bool
	notes   []Note
}

func newNativeWriter(h *Raw) (*nativeWriter, error) {
	nw := &nativeWriter{h: h, header: h.Header, clock: nativeClock{h: h}}
	if h.Order == ByLine {
		if h.Origins == nil {
			return nil, &Error{Path: h.Path, Msg: "cannot order by file: the operations have no line numbers"}
		}
		if nw.clock.lines = !NativeTimes(h); nw.clock.lines {
			nw.header.TimeOrigin = 0
		}
		nw.header.Ties, nw.header.HasTies, nw.header.ClockError = TiesConcurrent, false, ClockError{}
	}
	nw.header.Untimed = h.Header.Untimed || h.Untimed || nw.clock.lines
	nw.header.OrderAssumed = h.Header.OrderAssumed && nw.clock.lines
	if h.Header.PendingExpires > 0 && (nw.clock.lines || h.Untimed) && slices.Contains(h.outcome, Info) {
		const msg = "the native format would have event positions in place of this history's times, " +
			"so it cannot keep the limit on pending operations; remove it with --pending-expires 0"
		return nil, &Error{Path: h.Path, Msg: msg}
	}
	if err := nw.unrecorded(); err != nil {
		return nil, err
	}
	nw.order = algo.Identity(h.n)
	algo.Sort32StableFunc(nw.order, func(a, b int32) int {
		return cmp.Or(cmp.Compare(nw.clock.invoke(a), nw.clock.invoke(b)), cmp.Compare(h.ID(int(a)), h.ID(int(b))))
	})
	for k, i := range nw.order {
		nw.withIDs = nw.withIDs || h.ID(int(i)) != int64(k)
	}
	nw.notes = nw.clock.moved(h.Notes)
	algo.SortStableFunc(nw.notes, func(a, b Note) int { return cmp.Compare(a.From, b.From) })
	return nw, nil
}

// ignoredResult is written in place of a result that --answer has declared meaningless. The header then has a
// statement that says so again (reading.Answers.Remaining).
const ignoredResult = `"(ignored)"`

func (nw *nativeWriter) canWriteIgnored() bool {
	return strings.Contains(nw.header.Answers, "*:"+ignoredResult+"=ignored")
}

// unrecorded finds a way to write answers that were not recorded. The format
// can only say that a read's null means nothing, and says it of all reads.
func (nw *nativeWriter) unrecorded() error {
	if nw.canWriteIgnored() {
		return nil
	}
	first, null := -1, false
	for i := range nw.h.n {
		op := nw.h.Op(i)
		read := opname.KindOf(op.F) == opname.Read
		switch {
		case op.Outcome == OK && op.NoOut && !read:
			return nw.h.Errorf(i, "the result of this %s was not recorded, which the native format supports only for read and get", op.F)
		case op.Outcome == OK && op.NoOut && first < 0:
			first = i
		case op.Outcome == OK && !op.NoOut && read && op.Out == Null:
			null = true
		}
	}
	if first < 0 || nw.header.NilRead == "unknown" {
		return nil
	}
	if null {
		return nw.h.Errorf(first, "the result was not recorded, and other reads returned null; the native format cannot tell the two apart")
	}
	nw.header.NilRead = "unknown"
	return nil
}

func (nw *nativeWriter) appendOp(b []byte, i int32) []byte {
	op := nw.h.Op(int(i))
	process, client := nw.h.ProcessValue(op.Process), nw.h.ClientOf(op.Process)
	b = append(append(b, `{"process":`...), nameText(process)...)
	if client != process {
		b = appendField(b, "client", nameText(client))
	}
	if nw.withIDs {
		b = appendField(b, "id", strconv.FormatInt(nw.h.ID(int(i)), 10))
	}
	b = appendField(b, "request", nw.h.Request(int(i)).Text())
	b = appendQuoted(append(b, `,"f":`...), op.F)
	b = appendField(b, "key", ParseLabel(op.Key).Text())
	b = appendField(b, "in", op.In.Text())
	b = strconv.AppendInt(append(b, `,"invoke":`...), nw.clock.invoke(i), 10)
	if op.Outcome != Info {
		b = strconv.AppendInt(append(b, `,"return":`...), nw.clock.done(i), 10)
	}
	b = append(append(append(b, `,"outcome":"`...), op.Outcome.String()...), '"')
	switch {
	case op.Outcome == OK && op.NoOut && nw.canWriteIgnored():
		b = appendField(b, "out", ignoredResult)
	case op.Outcome == OK && op.NoOut:
		b = append(b, `,"out":null`...)
	case op.Outcome == OK:
		b = appendField(b, "out", op.Out.Text())
	}
	b = appendString(b, "node", op.Node)
	// A failed compare-and-set without an error would read back as refused by the store, whatever its origin says.
	if op.Outcome == Fail && IsConditional(op.F) && op.Error == "" && nw.h.Origins != nil && !nw.h.Origins[i].Refused {
		op.Error = "no refusal was recorded"
	}
	b = appendString(b, "error", op.Error)
	if nw.clock.lines {
		op.Hints = nw.clock.withTimes(i)
	}
	return append(appendHints(b, withoutRequest(op.Hints)), "}\n"...)
}

// appendString is appendField for a string, which it quotes.
func appendString(b []byte, name, s string) []byte {
	if s == "" {
		return b
	}
	return appendQuoted(append(append(append(b, `,"`...), name...), `":`...), s)
}

// nameText writes the name of a process or client, an integer or a string.
func nameText(v Value) string {
	if k := v.Kind(); k != KindInt && k != KindString && v != Absent {
		v = String(v.Label())
	}
	return v.Text()
}

// appendHints writes the field "hints", where there is one to write.
func appendHints(b []byte, hints []Hint) []byte {
	from := len(b)
	for _, hint := range hints {
		if hint.Value == Absent {
			continue
		}
		if len(b) == from {
			b = append(b, `,"hints":{`...)
		} else {
			b = append(b, ',')
		}
		b = append(append(appendQuoted(b, hint.Name), ':'), hint.Value.Text()...)
	}
	if len(b) > from {
		b = append(b, '}')
	}
	return b
}

func appendNote(b []byte, n Note) []byte {
	b = appendQuoted(append(b, `{"note":`...), n.Name)
	b = strconv.AppendInt(append(b, `,"from":`...), n.From, 10)
	if n.To != Never {
		b = strconv.AppendInt(append(b, `,"to":`...), n.To, 10)
	}
	return append(appendField(b, "detail", n.Detail.Text()), "}\n"...)
}
