package importers

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// This file reads the text format of Plume, PolySI and AWDIT, three checkers of transactions. It has one step per
// line:
//
//	w(key,value,session,transaction)
//	r(key,value,session,transaction)
//
// All four are integers, and the model is rw-register. The lines of a transaction
// need not be adjacent, but must name one session. Its first line gives its place
// in the session. Each line of transaction -1 is an aborted transaction.
//
// The tests of AWDIT have a second form, with steps such as "w key value". A line of dashes separates transactions,
// and a line of equals signs separates sessions.
//
// The value 0 is the initial state, and becomes null; see takeLoadsAsInitial. There are no times, so all
// operations are at time 0, and only sessions order them; see history.View.NoRealTime.

// plumeAborted is the transaction number of every aborted step.
const plumeAborted = -1

// plumeStep is one line.
type plumeStep struct {
	verb byte // r or w
	// operands is the key, a comma and the value, in canonical JSON. The key has keyLength bytes.
	operands     string
	keyLength    int
	session, txn int64
	// tail is the text of the session and transaction fields. The next line usually repeats it, and then need not
	// parse them.
	tail string
}

// startsPlumeStep reports whether text starts like a step.
func startsPlumeStep(text string) bool {
	return strings.HasPrefix(text, "r(") || strings.HasPrefix(text, "w(")
}

// awditStart matches the start of a file in the form of AWDIT's tests.
var awditStart = lazyregexp.New(`^[-=\s]*[rw][ \t]+\w+[ \t]+\d+[ \t\r]*(\n|$)`)

// plumeRun is consecutive steps of one transaction as JSON, each with a comma in front. in is their form in the
// transaction's input, and out in its output.
type plumeRun struct{ in, out []byte }

// plumeReader groups steps into transactions.
type plumeReader struct {
	src *ingest.Source
	h   *history.Raw
	// sessions and txns map the numbers in the file to the index of the process and of the operation, plus 1. 0
	// means not seen yet. A ingest.PerProcess is a map from values that is fast for small integers.
	sessions, txns ingest.PerProcess[int32]

	// step is the step that was parsed last.
	step plumeStep
	// current is the index of the operation that step belongs to, or -1 before the first step.
	current int
	// session is the number of that operation's session in the file.
	session int64
	// run has the steps of that operation since the last line of another transaction.
	run plumeRun
	// later has, by operation, the steps that came after its first run. They are appended at the end, so that
	// interleaved transactions do not take quadratic time.
	later map[int]plumeRun
	// block holds the latest inputs and outputs, so that they need no allocations of their own.
	block strings.Builder
	// zeroWriters lists the operations that write 0.
	zeroWriters []int
}

// readPlume is the reader of the format plume. It keeps the number of each transaction in h.Indexes.
func readPlume(src *ingest.Source, _ *Options, rep *Report) (*history.Raw, error) {
	room := estimatePlumeTransactions(src.Text)
	h := history.NewRaw(room)
	h.Header.Model = "rw-register"
	h.Origins = make([]history.Origin, 0, room)
	h.Indexes = make([]int64, 0, room)
	r := &plumeReader{src: src, h: h, current: -1, later: map[int]plumeRun{}}
	read := r.readSteps
	if rest := ingest.AfterComments(src.Text); awditStart().MatchString(rest[:min(len(rest), 256)]) {
		read = r.readAwditSteps
	}
	if err := read(); err != nil {
		return nil, err
	}
	r.flush()
	for _, i := range algo.SortedKeys(r.later) {
		in := h.InLiteral(i)
		out := h.OutLiteral(i)
		run := r.later[i]
		h.SetIn(i, in[:len(in)-1]+history.Literal(run.in)+"]")
		h.SetOut(i, out[:len(out)-1]+history.Literal(run.out)+"]")
	}
	r.takeLoadsAsInitial(rep)
	return h, nil
}

// takeLoadsAsInitial removes the steps of the transactions that only load the initial state. Those write nothing but
// 0, and come first in their sessions. As ordinary writes they could run at any time, and would then explain a read
// of 0 that is really stale.
func (r *plumeReader) takeLoadsAsInitial(rep *Report) {
	if r.zeroWriters == nil {
		return
	}
	h := r.h
	writesZero := algo.Set(r.zeroWriters)
	var firstLoad, firstOther int32
	pastLoads := make([]bool, len(h.Processes))
	for i := range h.Len() {
		steps := string(h.InLiteral(i))
		switch {
		case h.Outcome(i) != history.OK:
		case !pastLoads[h.Process(i)] && writesZero[i] && !strings.Contains(steps, `["r",`) &&
			strings.Count(steps, `["w",`) == strings.Count(steps, ",null]"):
			h.SetIn(i, "[]")
			h.SetOut(i, "[]")
			ingest.NoteLine(&firstLoad, h.Origins[i].Line)
		default:
			pastLoads[h.Process(i)] = true
			if writesZero[i] {
				ingest.NoteLine(&firstOther, h.Origins[i].Line)
			}
		}
	}
	if firstLoad > 0 {
		rep.Warn("the transaction on line %d starts its session and writes only 0, so it is taken as the initial "+
			"state, which comes before all other transactions", firstLoad)
	}
	if firstOther > 0 {
		rep.WarnMayHide("the transaction on line %d writes 0, which is also the initial value, so a stale read of 0 "+
			"may pass; give each write a value of its own", firstOther)
	}
}

// readAwditSteps reads a file in the form of AWDIT's tests.
func (r *plumeReader) readAwditSteps() error {
	s := &r.step
	return r.src.Lines(func(text string, line int32, _ int) error {
		text = strings.TrimSpace(text)
		fields := strings.Fields(text)
		switch {
		case history.IsBlankOrComment(text):
			return nil
		case isRule(text, "="):
			s.session++
			s.txn++
			return nil
		case isRule(text, "-"):
			s.txn++
			return nil
		case len(fields) == 3 && (fields[0] == "r" || fields[0] == "w") && utf8.ValidString(text):
			if value, _, ok := plumeField(fields[2]+" ", ' '); ok {
				key := table.CellValue(fields[1]).Text()
				s.verb = text[0]
				s.operands = key + "," + value.Text()
				s.keyLength = len(key)
				return r.add(s, line)
			}
		}
		return r.src.ErrorOn(line, "invalid step %q; expected r or w with a key and an integer, --- between "+
			"transactions, or === between sessions", ingest.OrNone(text))
	})
}

// estimatePlumeTransactions guesses how many transactions a text has, so that the columns of the history need not
// grow by copying. It counts the different transactions, which the last field names, in some samples of the text.
func estimatePlumeTransactions(text string) int {
	const samples, sampleSize = 16, 4096
	stride := max(len(text)/samples, sampleSize)
	sampled := map[string]bool{}
	for at := 0; at < len(text); at += stride {
		previous := ""
		for line := range strings.Lines(text[at:min(at+sampleSize, len(text))]) {
			txn := line[strings.LastIndexByte(line, ',')+1:]
			if txn != previous { // most lines repeat it, and need no lookup
				sampled[txn] = true
			}
			previous = txn
		}
	}
	estimate := int(int64(len(sampled)) * int64(stride) / sampleSize)
	// Too much room costs less than too little.
	return min(estimate+estimate/8, len(text)/len("r(0,0,0,0)"))
}

// readSteps reads the whole file. It does not cut the text into lines first, which would take as long as parsing it.
func (r *plumeReader) readSteps() error {
	line := int32(1)
	for text := r.src.Text; text != ""; {
		if text[0] == '\n' {
			text = text[1:]
			line++
			if err := r.src.Interrupted(line); err != nil {
				return err
			}
		} else if rest, ok := r.step.parse(text); ok {
			text = rest
			if err := r.add(&r.step, line); err != nil {
				return err
			}
		} else if rest := strings.TrimLeftFunc(text, isSpaceWithinLine); len(rest) < len(text) {
			text = rest
		} else {
			return r.src.ErrorOn(line, "invalid step %q; expected r(key,value,session,transaction) or w(...), with "+
				"four integers", ingest.OrNone(strings.TrimSpace(phrase.FirstLine(text))))
		}
	}
	return nil
}

func isSpaceWithinLine(c rune) bool { return c != '\n' && unicode.IsSpace(c) }

// parse reads the step at the start of text into s, which holds the previous step, and returns the remaining text.
func (s *plumeStep) parse(text string) (rest string, ok bool) {
	if !startsPlumeStep(text) {
		return "", false
	}
	s.verb = text[0]
	rest, ok = s.parseOperands(text[2:])
	if !ok {
		return "", false
	}
	if s.tail != "" && strings.HasPrefix(rest, s.tail) {
		return rest[len(s.tail):], true
	}
	tail := rest
	s.session, rest, ok = plumeInt64(rest, ',')
	if ok {
		s.txn, rest, ok = plumeInt64(rest, ')')
	}
	s.tail = tail[:len(tail)-len(rest)]
	return rest, ok
}

// parseOperands reads the key and the value at the start of text into s, and returns the text after their commas.
func (s *plumeStep) parseOperands(text string) (rest string, ok bool) {
	// Usually the file has them in canonical form already.
	if _, keyLength := canonicalDigits(text, ','); keyLength > 0 {
		if _, valueLength := canonicalDigits(text[keyLength+1:], ','); valueLength > 0 {
			s.operands = text[:keyLength+1+valueLength]
			s.keyLength = keyLength
			return text[len(s.operands)+1:], true
		}
	}
	key, rest, keyOK := plumeField(text, ',')
	value, rest, valueOK := plumeField(rest, ',')
	s.operands = key.Text() + "," + value.Text()
	s.keyLength = len(key.Text())
	return rest, keyOK && valueOK
}

// canonicalDigits reads the digits at the start of text. Their length is returned as 0 unless the byte end follows
// them, they have no leading zero, and they are so few that n cannot overflow.
func canonicalDigits(text string, end byte) (n int64, length int) {
	for length < len(text) && ingest.IsDigit(text[length]) {
		n = 10*n + int64(text[length]-'0')
		length++
	}
	if length == len(text) || text[length] != end || length > 18 || length > 1 && text[0] == '0' {
		return 0, 0
	}
	return n, length
}

// plumeInt64 is plumeField for an integer that must fit an int64.
func plumeInt64(text string, end byte) (n int64, rest string, ok bool) {
	if n, length := canonicalDigits(text, end); length > 0 {
		return n, text[length+1:], true
	}
	v, rest, ok := plumeField(text, end)
	n, fits := v.Int64()
	return n, rest, ok && fits
}

// plumeField reads an integer of any size and spelling that is followed, on the same line, by the byte end. It also
// returns the text after that byte.
func plumeField(text string, end byte) (v history.Value, rest string, ok bool) {
	field, rest, ok := strings.Cut(text, string(end))
	if !ok || strings.Contains(field, "\n") {
		return history.Absent, "", false
	}
	v, _ = history.Number(strings.TrimSpace(field))
	return v, rest, v.Kind() == history.KindInt || v.Kind() == history.KindBigInt
}

// add appends a step to its transaction.
func (r *plumeReader) add(s *plumeStep, line int32) error {
	h := r.h
	if r.current < 0 || s.txn == plumeAborted || s.txn != h.Indexes[r.current] {
		r.flush()
		r.current = int(r.txns.Get(history.Int(s.txn))) - 1
		if r.current < 0 || s.txn == plumeAborted {
			r.begin(s, line)
		}
		r.session, _ = h.Processes[h.Process(r.current)].Int64()
	}
	origin := &h.Origins[r.current]
	if s.session != r.session {
		return r.src.ErrorOn(line, "transaction %d is in session %d here, but in session %d on line %d; transaction "+
			"numbers must be unique across sessions",
			s.txn, s.session, r.session, origin.Line)
	}
	// The transaction's last line so far counts as that of its completion.
	origin.DoneLine = line
	isInitial := s.operands[s.keyLength:] == ",0"
	if isInitial && s.verb == 'w' {
		r.zeroWriters = append(r.zeroWriters, r.current)
	}
	r.run.out = s.appendTo(r.run.out, isInitial)
	// The input of a read does not have its result.
	r.run.in = s.appendTo(r.run.in, isInitial || s.verb == 'r')
	return nil
}

// begin adds the operation for a step that is the first of its transaction.
func (r *plumeReader) begin(s *plumeStep, line int32) {
	h := r.h
	session := history.Int(s.session)
	if r.sessions.Get(session) == 0 {
		h.Processes = append(h.Processes, session)
		r.sessions.Set(session, int32(len(h.Processes)))
	}
	op := ingest.RawOp{Process: int(r.sessions.Get(session)) - 1, F: "txn"}
	if s.txn == plumeAborted {
		op.Outcome = history.Fail
	}
	r.current = h.Len()
	r.txns.Set(history.Int(s.txn), int32(r.current)+1)
	h.Add(&op)
	// Seq and DoneSeq rank the call and the completion in the file. Here the transaction's index serves for both.
	h.Origins = append(h.Origins, history.Origin{Line: line, Seq: int32(r.current), DoneSeq: int32(r.current)})
	h.Indexes = append(h.Indexes, s.txn)
}

// appendTo appends a comma and the step as JSON. withNull puts null in place of its value.
func (s *plumeStep) appendTo(b []byte, withNull bool) []byte {
	b = append(b, ',', '[', '"', s.verb, '"', ',')
	if withNull {
		return append(append(b, s.operands[:s.keyLength]...), ",null]"...)
	}
	return append(append(b, s.operands...), ']')
}

// flush empties r.run into the input and output of the current operation, or into r.later if that is not its first
// run.
func (r *plumeReader) flush() {
	i := r.current
	run := r.run
	switch {
	case i < 0:
	case r.h.InLiteral(i) != "":
		r.later[i] = plumeRun{in: append(r.later[i].in, run.in...), out: append(r.later[i].out, run.out...)}
	default:
		// The comma before the first step becomes the opening bracket.
		run.in[0] = '['
		run.out[0] = '['
		run.in = append(run.in, ']')
		run.out = append(run.out, ']')
		in := r.keep(run.in)
		r.h.SetIn(i, in)
		if string(in) == string(run.out) { // no read found a value, so the two can share their memory
			r.h.SetOut(i, in)
		} else {
			r.h.SetOut(i, r.keep(run.out))
		}
	}
	r.run = plumeRun{in: run.in[:0], out: run.out[:0]}
}

// keep returns a copy of text, which it cuts from r.block.
func (r *plumeReader) keep(text []byte) history.Literal {
	const blockSize = 64 << 10
	if r.block.Cap()-r.block.Len() < len(text) {
		r.block.Reset() // the strings that were cut from the old block stay valid
		r.block.Grow(max(len(text), blockSize))
	}
	from := r.block.Len()
	r.block.Write(text)
	return history.Literal(r.block.String()[from:])
}
