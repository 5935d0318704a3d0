package follow

// This file turns the lines that a stream holds into a history that can be checked. A stream keeps text, and parses it
// anew in every round with the ordinary parser: the header of each file, followed by those of its lines that are left.
// The parser numbers the lines as it sees them, so this file restores the numbers that they have in the real file,
// and records which lines belong to each operation, so that an operation can be discarded by marking its lines.

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"math"
	"regexp"
	"slices"
	"sort"
	"strconv"

	"pinyon/engine/history"
	"pinyon/internal/pipeline/internal/merge"
)

// linePos identifies a line of the input for good.
type linePos struct {
	number int64 // in its file, from 1
	file   int32 // an index into stream.files
}

func (p linePos) compare(q linePos) int {
	if p.file != q.file {
		return cmp.Compare(p.file, q.file)
	}
	return cmp.Compare(p.number, q.number)
}

// line is a line of the window, or one that may return to it. It is a call, a completion, both at once (a "one-line
// operation", written only when it has ended), or a note, such as the start of a fault.
type line struct {
	text string // with its line feed
	linePos
	key      *keyState // nil for a note, and until the line has been in a round
	opNumber int64     // of a call: which operation of its file it is, from 1; 0 until it has been parsed
	expires  int64     // of a pending operation that has left the window: when it can no longer take effect
	id       int64     // of a call: that of its operation in the whole file
	// These are those of a call, whose end is history.Never while it is pending. process is history.Absent if it may have
	// several calls at once, and so is a client that nobody has named.
	process, client history.Value
	end             int64
	// removedList is the list that this completion took out of a queue, or history.Absent; see queue.go.
	removedList history.Value
	place       *place // of a call: where it stands among the discarded operations, or nil; see order.go

	consumed        bool // of a line in the undo log: it moves on to keyState.consumed
	overdue         bool // it is a call that was taken to have timed out; see overdue.go
	ownsText        bool // text shares no memory with other lines
	counted         bool // it completes an operation whose outcome has been added to the totals
	hintsRemembered bool // it calls an operation whose hints are in stream.pastHints
	lagMeasured     bool // it calls a read whose lag has been added to the totals

	isRemembered bool // it calls an attempt whose answer is in stream.requests
	isLateRetry  bool // it calls a retry of a request that was answered and discarded, and is not checked
}

// destination says where stream.removeMarkedLines sends a line after a check.
type destination uint8

const (
	staysInWindow destination = iota
	toUndoLog                 // to the undo log, from which it is deleted in time
	toConsumed                // to the undo log, and from there to keyState.consumed
	toWithheld                // to keyState.withheld
	toNowhere                 // it is deleted at once
)

// window is some lines, parsed as a history.
type window struct {
	*history.Raw
	pieces    []*history.Raw // by file, what Raw was merged from
	lines     []line
	opLines   []opLines // by operation
	noteLines []int32   // the notes, as indexes into lines
	// destinations says, by line, where the lines go after the check. It is a list of its own so that marking and
	// counting need not touch the lines, which are too large for the processor's cache.
	destinations []destination

	// Both are nil if no operation has a request id; see attempts.go.
	requests, requestByOp []*windowRequest
}

// opLines are the lines of one operation, as indexes into window.lines. done is -1 while the operation is in flight,
// and equals call for a one-line operation.
type opLines struct{ call, done int32 }

// firstBodyLine is the number that the parser gives to the line after the header.
const firstBodyLine = 2

// parse sorts lines in place, by file and number, and parses them as one history.
func (s *stream) parse(lines []line) (w *window, err error) {
	sortLines(lines)
	w = &window{lines: lines, destinations: make([]destination, len(lines))}
	from := 0 // lines[from:to] are those of one file
	for file, f := range s.files {
		text := append(s.parseBuffer[:0], f.header...)
		to := from
		for ; to < len(lines) && int(lines[to].file) == file; to++ {
			text = append(text, lines[to].text...)
		}
		s.parseBuffer = text
		h, err := history.ReadNativeAt(context.Background(), f.path, bytes.NewReader(text), int64(len(text)))
		if err != nil {
			return nil, withRealLineNumbers(err, int32(file), lines[from:to])
		}
		w.addPiece(f, h, from, s.userOptions.Parse.Async)
		w.pieces = append(w.pieces, h)
		from = to
	}
	w.Raw = w.pieces[0]
	if len(w.pieces) > 1 {
		// The headers may disagree only on what the options override. namesByFile puts the file's name into that
		// of every process.
		w.Raw, err = merge.Pieces(w.pieces, s.userOptions.OverriddenFields(), s.namesByFile)
	}
	if err == nil {
		s.userOptions.SettleTimeouts(&w.Header)
		s.findRequests(w)
	}
	return w, err
}

// sortLines sorts lines by file and number. Usually a few lines that have returned to the window are followed by many
// new ones, which are in their places already and need no sorting.
func sortLines(lines []line) {
	less := func(i, j int) bool { return lines[i].compare(lines[j].linePos) < 0 }
	lastRun := len(lines) - 1 // lines[lastRun:] are in order
	for lastRun > 0 && less(lastRun-1, lastRun) {
		lastRun--
	}
	if lastRun <= 0 {
		return
	}
	greatest := 0 // of the lines before the last run
	for i := range lastRun {
		if less(greatest, i) {
			greatest = i
		}
	}
	inPlace := lastRun // lines[inPlace:] are in order, and greater than all others
	for inPlace < len(lines) && less(inPlace, greatest) {
		inPlace++
	}
	sort.Slice(lines[:inPlace], less)
}

// addPiece records the lines of the operations and notes of h, which was parsed from the lines of f that start at
// w.lines[from]. It also gives h the line numbers and the operation ids that a check of the whole file would show.
// isAsync says that a process may have several calls in flight.
func (w *window) addPiece(f *inputFile, h *history.Raw, from int, isAsync bool) {
	indexOf := func(parsedNumber int32) int32 { return int32(from) + parsedNumber - firstBodyLine }
	realNumber := func(index int32) int32 {
		if n := w.lines[index].number; n <= math.MaxInt32 {
			return int32(n)
		}
		return 0 // "no line": reports then name the operation by its id
	}
	w.opLines = slices.Grow(w.opLines, h.Len())
	ids := make([]int64, h.Len())
	for i := range h.Origins {
		origin := &h.Origins[i] // its Seq and DoneSeq count the lines after the header, from 0
		at := opLines{call: indexOf(origin.Line), done: -1}
		call := &w.lines[at.call]
		if call.opNumber == 0 {
			f.opCount++
			call.opNumber = f.opCount
			call.id = idInFile(h, i, call)
			f.hasOneLineOps = f.hasOneLineOps || isOneLineOp(h, i)
		}
		ids[i] = call.id
		if !isAsync {
			call.process = h.Processes[h.Process(i)]
		}
		if h.Process(i) < len(h.Clients) {
			call.client = h.Clients[h.Process(i)]
		}
		call.end = history.Never
		if h.Outcome(i) != history.Info {
			call.end = h.Return(i) + h.Header.TimeOrigin
		}
		origin.Line = realNumber(at.call)
		origin.Seq = origin.Line - firstBodyLine
		if origin.DoneLine > 0 {
			at.done = indexOf(origin.DoneLine)
			origin.DoneLine = realNumber(at.done)
			origin.DoneSeq = origin.DoneLine - firstBodyLine
		}
		w.opLines = append(w.opLines, at)
	}
	h.IDs = ids
	for i := range h.Notes {
		index := indexOf(int32(h.Notes[i].Line))
		w.noteLines = append(w.noteLines, index)
		h.Notes[i].Line = int(realNumber(index))
	}
}

// withRealLineNumbers rewrites the parser's error about some lines of a file with the numbers that they have in that
// file. It returns a badLineError, unless a later line may mend the error.
func withRealLineNumbers(err error, file int32, lines []line) error {
	realNumber := func(n int) int {
		if n < firstBodyLine || n-firstBodyLine >= len(lines) {
			return n
		}
		return int(lines[n-firstBodyLine].number)
	}
	if e, ok := errors.AsType[*history.Error](err); ok {
		e.Line = realNumber(e.Line)
		e.Msg = regexp.MustCompile(`\bline \d+`).ReplaceAllStringFunc(e.Msg, func(text string) string {
			n, _ := strconv.Atoi(text[len("line "):])
			return "line " + strconv.Itoa(realNumber(n))
		})
		// Only a completion without a call can be mended, by a late line with the call.
		if !e.NoCall {
			return badLineError{error: err, at: linePos{number: int64(e.Line), file: file}}
		}
	}
	return err
}

// callLine returns the line with the call of operation i.
func (w *window) callLine(i int) *line { return &w.lines[w.opLines[i].call] }

// doneLine returns the line with the completion of operation i, which must not be in flight.
func (w *window) doneLine(i int) *line { return &w.lines[w.opLines[i].done] }

// inFlight reports whether no line has completed operation i yet.
func (w *window) inFlight(i int) bool { return w.opLines[i].done < 0 }

// key returns the key of operation i, or nil if the stream has not taken note of the operation yet.
func (w *window) key(i int) *keyState { return w.callLine(i).key }

// call is the time of the call of operation i. It includes the time origin, which differs from window to window.
func (w *window) call(i int) int64 { return w.Invoke(i) + w.Header.TimeOrigin }

// end is like call, for the return. A pending operation never ends.
func (w *window) end(i int) int64 {
	if w.Outcome(i) == history.Info {
		return history.Never
	}
	return w.Return(i) + w.Header.TimeOrigin
}

// setTimeOrigin makes the times in w.Raw count from another origin, so that all explanations of a stream show times
// on the same scale.
func (w *window) setTimeOrigin(origin int64) {
	shift := w.Header.TimeOrigin - origin
	if shift == 0 {
		return
	}
	for i := range w.Len() {
		w.SetTimes(i, w.Invoke(i)+shift, w.Return(i)+shift) // SetTimes ignores the return of a pending operation
	}
	for i := range w.Notes {
		w.Notes[i].From += shift
		if w.Notes[i].To != history.Never {
			w.Notes[i].To += shift
		}
	}
	w.Header.TimeOrigin = origin
	w.Header.Started = "" // the date of the old origin
}

// mark sets the destination of the lines of operation i.
func (w *window) mark(i int, to destination) {
	w.destinations[w.opLines[i].call] = to
	if !w.inFlight(i) {
		w.destinations[w.opLines[i].done] = to
	}
}

// markJoined is mark for operation i and the other attempts of its request.
func (w *window) markJoined(i int, to destination) {
	for _, attempt := range w.attemptsOf(i) {
		w.mark(attempt, to)
	}
}

// markPending is markJoined for a pending operation that is withheld or consumed. It also sets the time of expiry.
func (w *window) markPending(i int, to destination, expires int64) {
	for _, attempt := range w.attemptsOf(i) {
		w.mark(attempt, to)
		w.callLine(attempt).expires = expires
		if !w.inFlight(attempt) {
			w.doneLine(attempt).expires = expires
		}
	}
}
