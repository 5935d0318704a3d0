package importers

import (
	"strings"

	"pinyon/engine/history"
)

// The text format of Plume, PolySI and AWDIT has one step per line:
//
//	w(key,value,session,transaction)
//	r(key,value,session,transaction)
//
// The lines of a transaction need not be adjacent. Its first line gives its place
// in the session. The value 0 is the initial state, and becomes null. There are no
// times, so all operations are at time 0; see history.View.NoRealTime.

// plumeAborted is the transaction number of every aborted step.
const plumeAborted = -1

// plumeStep is one line.
type plumeStep struct {
	f            byte   // r or w
	key, value   string // canonical JSON
	session, txn int64
}

// plumeOpens reports whether text starts like a step.
func plumeOpens(text string) bool {
	return strings.HasPrefix(text, "r(") || strings.HasPrefix(text, "w(")
}

// plumeTxn is a transaction being read. Each step of in and out starts with a comma.
type plumeTxn struct {
	in, out         []byte
	session, number int64
	first, last     int32 // lines
}

// plumeReader groups steps into transactions.
type plumeReader struct {
	src     *source
	txns    []plumeTxn
	place   perProcess[int32] // by transaction number: its index in txns, plus 1
	in, out []byte            // the latest adjacent steps of one transaction
	current int32             // that transaction's index, plus 1
}

func readPlume(src *source, _ *Options, rep *Report) (*history.Raw, error) {
	if err := refuseLineOrder(src, rep); err != nil {
		return nil, err
	}
	r := &plumeReader{src: src}
	if err := src.lines(r.line); err != nil {
		return nil, err
	}
	r.flush()
	return r.history(), nil
}

func (r *plumeReader) line(text string, line int32, _ int) error {
	for text = strings.TrimSpace(text); text != ""; text = strings.TrimSpace(text) {
		var s plumeStep
		rest, ok := s.parse(text)
		if !ok {
			return r.src.errorOn(line, "invalid step %q; expected r(key,value,session,transaction) or w(...), with four integers", orNone(text))
		}
		if err := r.add(&s, line); err != nil {
			return err
		}
		text = rest
	}
	return nil
}

// parse reads the step at the start of text.
func (s *plumeStep) parse(text string) (rest string, ok bool) {
	if !plumeOpens(text) {
		return "", false
	}
	s.f, rest = text[0], text[2:]
	var fields [4]string
	for i := range fields {
		if fields[i], rest, ok = plumeField(rest, ",,,)"[i]); !ok {
			return "", false
		}
	}
	if s.key, s.value = fields[0], fields[1]; s.value == "0" {
		s.value = "null"
	}
	if s.session, ok = history.Literal(fields[2]).Value().Int64(); ok {
		s.txn, ok = history.Literal(fields[3]).Value().Int64()
	}
	return rest, ok
}

// plumeField reads an integer of any size and the byte that ends it.
func plumeField(text string, end byte) (canonical, rest string, ok bool) {
	n := 0
	for n < len(text) && isDigit(text[n]) {
		n++
	}
	if n > 0 && n < len(text) && text[n] == end && (n == 1 || text[0] != '0') {
		return text[:n], text[n+1:], true
	}
	field, rest, ok := strings.Cut(text, string(end))
	v, _ := history.Number(strings.TrimSpace(field))
	return v.Text(), rest, ok && (v.Kind() == history.KindInt || v.Kind() == history.KindBigInt)
}

func (r *plumeReader) add(s *plumeStep, line int32) error {
	if r.current == 0 || s.txn == plumeAborted || s.txn != r.txns[r.current-1].number {
		r.flush()
		if r.current = r.place.get(history.Int(s.txn)); r.current == 0 || s.txn == plumeAborted {
			r.txns = append(r.txns, plumeTxn{session: s.session, number: s.txn, first: line})
			r.current = int32(len(r.txns))
			r.place.set(history.Int(s.txn), r.current)
		}
	}
	t := &r.txns[r.current-1]
	if t.session != s.session {
		return r.src.errorOn(line, "transaction %d is in session %d here, but in session %d on line %d; transaction numbers must be unique across sessions",
			s.txn, s.session, t.session, t.first)
	}
	t.last = line
	if r.out = s.appendTo(r.out); s.f == 'r' {
		s.value = "null"
	}
	r.in = s.appendTo(r.in)
	return nil
}

// appendTo appends a comma and the step as JSON.
func (s *plumeStep) appendTo(b []byte) []byte {
	b = append(append(b, ',', '[', '"', s.f, '"', ','), s.key...)
	return append(append(append(b, ','), s.value...), ']')
}

// flush moves the buffered steps to their transaction, which usually takes one
// allocation of the right size.
func (r *plumeReader) flush() {
	if r.current > 0 {
		t := &r.txns[r.current-1]
		t.in, t.out = append(t.in, r.in...), append(t.out, r.out...)
		r.in, r.out = r.in[:0], r.out[:0]
	}
}

func (r *plumeReader) history() *history.Raw {
	h := history.NewRaw(len(r.txns))
	h.Header.Model = "rw-register"
	h.Origins, h.Indexes = make([]history.Origin, len(r.txns)), make([]int64, len(r.txns))
	array := func(steps []byte) history.Literal { return history.Literal("[" + string(steps[1:]) + "]") }
	var sessions perProcess[int] // their process numbers, plus 1
	for i, t := range r.txns {
		session := history.Int(t.session)
		if sessions.get(session) == 0 {
			h.Processes = append(h.Processes, session)
			sessions.set(session, len(h.Processes))
		}
		op := rawOp{Process: sessions.get(session) - 1, F: "txn"}
		if t.number == plumeAborted {
			op.Outcome = history.Fail
		}
		h.Add(&op)
		h.SetIn(i, array(t.in))
		h.SetOut(i, array(t.out))
		h.Origins[i] = history.Origin{Line: t.first, DoneLine: t.last, Seq: int32(i), DoneSeq: int32(i)}
		h.Indexes[i], r.txns[i] = t.number, plumeTxn{}
	}
	return h
}
