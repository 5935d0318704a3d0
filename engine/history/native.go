package history

import (
	"context"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"
)

// MaxLine bounds a line of a history file, in bytes.
const MaxLine = 64 << 20

// ReadNative reads a history in the native format, JSON Lines version 1; path
// is for messages. The header stands first, all other lines in any order. Blank lines and
// comments may stand anywhere.
//
// Reading is strict: an unknown, missing or repeated field, a value of the
// wrong type or out of range, a cut-off line, an event without its partner and
// an id that stands for two operations are each an *Error with line and column.
// Whether the operations fit together in time is for Validate to say. Whether
// an ok operation needed an "out" depends on the model, so an absent one is
// left Absent here, and the model's binding of recorded values decides.
//
// An empty file is an empty history. Any other error is the reader's own.
func ReadNative(path string, r io.Reader) (*Raw, error) {
	text, err := io.ReadAll(r)
	if err != nil {
		return nil, fmt.Errorf("%s: after %d bytes: %w", path, len(text), err)
	}
	return ParseNative(context.Background(), path, string(text))
}

// smallest is how many bytes a line that holds an operation has, at least.
const smallest = len(`{"process":0,"f":"","invoke":0,"outcome":"ok"}`)

// ParseNative is ReadNative for a text in memory. It ends with the error of ctx
// soon after that has one.
func ParseNative(ctx context.Context, path, text string) (*Raw, error) {
	return ReadNativeAt(ctx, path, strings.NewReader(text), int64(len(text)))
}

// ReadNativeAt is ParseNative for the first size bytes of a file. It never holds
// the whole text, and reads a large one in parallel.
func ReadNativeAt(ctx context.Context, path string, r io.ReaderAt, size int64) (*Raw, error) {
	workers := min(runtime.GOMAXPROCS(0), maxWorkers)
	if workers == 1 || size < 32*blockSize {
		workers = 0
	}
	return readNative(ctx, path, io.NewSectionReader(r, 0, size), min(blockSize, 1024+size/32), workers)
}

func readNative(ctx context.Context, path string, file *io.SectionReader, block int64, workers int) (*Raw, error) {
	n := newNativeReader(path, estimateOps(file))
	body, err := n.readUpToHeader(file)
	if err != nil {
		return nil, err
	}
	if err := n.readBlocks(ctx, file, body, block, workers); err != nil {
		return nil, err
	}
	return n.finish()
}

// nativeReader builds a history line by line.
type nativeReader struct {
	h    *Raw
	line int // number of the line at hand

	keys      valueIndex // their numbers in h.key
	processes valueIndex
	byID      places            // of the operations with an id of their own
	early     map[int64]*record // completions whose invocation did not come yet
}

// newNativeReader makes room for about so many operations.
func newNativeReader(path string, room int) *nativeReader {
	room = max(room, 0)
	h := NewRaw(room)
	h.Path, h.Format, h.Origins = path, "native", make([]Origin, 0, room)
	return &nativeReader{
		h:         h,
		keys:      valueIndex{all: map[Value]int{}},
		processes: valueIndex{all: map[Value]int{}},
		byID:      places{table: map[int64]int32{}},
		early:     map[int64]*record{},
	}
}

// valueIndex is a map with a small cache in front, which spares hashing the few
// processes and keys of most files.
type valueIndex struct {
	all    map[Value]int // no key is Absent, and no entry ever changes
	recent [512]struct {
		v Value
		n int
	}
}

func (x *valueIndex) get(v Value) (n int, ok bool) {
	e := &x.recent[uint64(v.num)*0x9e3779b97f4a7c15>>55]
	if e.v == v {
		return e.n, v != Absent
	}
	if n, ok = x.all[v]; ok {
		e.v, e.n = v, n
	}
	return n, ok
}

// places finds operations by their ids: in a list while ids are about as close together
// as operations are many, as they mostly are, and in a table otherwise.
type places struct {
	list  []int32 // by id less first; one more than the place, 0: none
	first int64
	table map[int64]int32
	n     int64
}

func (p *places) get(id int64) (int32, bool) {
	if k := uint64(id - p.first); k < uint64(len(p.list)) && p.list[k] > 0 {
		return p.list[k] - 1, true
	}
	at, ok := p.table[id]
	return at, ok
}

func (p *places) set(id int64, at int32) {
	p.n++
	switch k, grown := uint64(id-p.first), uint64(len(p.list)); {
	case k < grown:
		p.list[k] = at + 1
	case k < uint64(2*p.n+16):
		p.list = append(p.list, make([]int32, k+1-grown)...)
		p.list[k] = at + 1
	case id > p.first && grown < 1024: // the history may begin late, or with a few old ones
		for k, place := range p.list {
			if place > 0 {
				p.table[p.first+int64(k)] = place - 1
			}
		}
		p.list, p.first = append(p.list[:0], at+1), id
	default:
		p.table[id] = at
	}
}

// locate turns an error about the line at hand into an *Error. raw is that line,
// with its line feed if it has one.
func (n *nativeReader) locate(err error, raw string) error {
	if err == errLongLine {
		return &Error{Path: n.h.Path, Line: n.line, Msg: err.Error()}
	}
	line, whole := strings.CutSuffix(raw, "\n")
	s, ok := err.(*SyntaxError)
	if !ok {
		return err
	}
	e := &Error{Path: n.h.Path, Line: n.line, Col: s.Offset + 1, Msg: s.Msg}
	if !whole && (s.Offset >= len(line) || !strings.HasSuffix(strings.TrimSpace(line), "}")) {
		e.Msg = "truncated last line: " + e.Msg
	}
	return e
}

// readUpToHeader reads the header, and the blank lines and comments above it. It returns the offset of the next line.
func (n *nativeReader) readUpToHeader(file *io.SectionReader) (next int64, err error) {
	for {
		raw, err := new(nativeBlock).read(file, next, next+1)
		if err != nil || raw == "" && next == 0 {
			return 0, err
		}
		if raw == "" {
			// A line that a writer began and did not fill is no empty history.
			return 0, &Error{Path: n.h.Path, Line: 1, Col: 1, Msg: "the file has only blank lines and comments"}
		}
		n.line++
		next += int64(len(raw))
		if len(raw) > MaxLine || !IsBlankOrComment(raw) {
			return next, n.locate(n.readHeaderLine(raw), raw)
		}
	}
}

func (n *nativeReader) readHeaderLine(raw string) error {
	line, err := lineText(raw)
	if err != nil {
		return err
	}
	if strings.HasPrefix(line, "\uFEFF") {
		return syntax(0, "the file starts with a byte order mark; remove it")
	}
	return readHeader(line, &n.h.Header)
}

// take adds what a line records to the history.
func (n *nativeReader) take(rec *record) error {
	switch rec.shape {
	case nil: // a blank line or a comment
		return nil
	case noteLine:
		n.addNote(rec)
		return nil
	case completeLine:
		return n.complete(rec)
	case invokeLine:
		return n.invoke(rec)
	}
	i, err := n.add(rec, rec.num(fInvoke))
	if err != nil {
		return err
	}
	return n.settle(i, rec, fReturn)
}

func (n *nativeReader) addNote(rec *record) {
	note := Note{Name: strings.Clone(rec.str(fNote)), From: rec.num(fFrom), To: Never, Detail: rec.val(fDetail), Line: rec.line}
	if rec.has(fTo) {
		note.To = rec.num(fTo)
	}
	n.h.Notes = append(n.h.Notes, note.WithoutSecrets())
}

// add appends the operation that rec opens, without its answer, and returns
// its index.
func (n *nativeReader) add(rec *record, invoke int64) (int32, error) {
	i := int32(n.h.n)
	id := int64(i)
	if rec.has(fID) {
		id = rec.num(fID)
		if other, known := n.byID.get(id); known {
			return 0, syntax(rec.at(fID), "duplicate id %d (also on line %d); ids must be unique", id, n.h.Origins[other].Line)
		}
		n.byID.set(id, i)
	}
	n.addID(id)
	process, known := n.processes.get(rec.val(fProcess))
	if !known {
		process = len(n.h.Processes)
		n.processes.all[rec.val(fProcess)] = process
		n.h.Processes = append(n.h.Processes, rec.val(fProcess))
	}
	if rec.has(fClient) {
		if err := n.h.SetClient(process, rec.val(fClient)); err != nil {
			return 0, syntax(rec.at(fClient), "%v", err)
		}
	}
	key := ""
	code, known := n.keys.get(rec.val(fKey))
	if known {
		key = n.h.key.expect(code)
	} else {
		key = rec.val(fKey).Label()
	}
	n.h.add(process, rec.str(fF), key, rec.str(fNode), invoke, Never, Info)
	if !known && key != "" {
		n.keys.all[rec.val(fKey)] = int(n.h.key.number(key))
	}
	n.h.errors.set(int(i), n.h.n, n.h.room(), "")
	rec.store(fIn, &n.h.in, int(i), n.h.n, n.h.room())
	if rec.has(fRequest) {
		n.h.SetRequest(int(i), rec.val(fRequest))
	}
	n.h.Origins = append(n.h.Origins, Origin{Line: int32(rec.line), Seq: rec.seq(), DoneSeq: -1})
	return i, nil
}

// addID records the id of the next operation. IDs stays nil while ids are positions.
func (n *nativeReader) addID(id int64) {
	h := n.h
	if h.IDs == nil {
		if id == int64(h.n) {
			return
		}
		h.IDs = grown(h.IDs, h.n, h.room())
		for i := range h.IDs {
			h.IDs[i] = int64(i)
		}
	}
	h.IDs = append(h.IDs, id)
}

// invoke opens the operation of an invoke event.
func (n *nativeReader) invoke(rec *record) error {
	i, err := n.add(rec, rec.num(fTime))
	if err != nil {
		return err
	}
	id := rec.num(fID)
	done, ok := n.early[id]
	if !ok {
		return nil
	}
	delete(n.early, id)
	err = n.settle(i, done, fTime)
	if s, ok := err.(*SyntaxError); ok { // it stands on the completion's line
		return &Error{Path: n.h.Path, Line: done.line, Col: s.Offset + 1, Msg: s.Msg}
	}
	return err
}

// complete answers the operation of a complete event, or keeps the answer
// until the invocation comes.
func (n *nativeReader) complete(rec *record) error {
	id := rec.num(fID)
	i, known := n.byID.get(id)
	if !known {
		if other, twice := n.early[id]; twice {
			return syntax(rec.at(fID), "op %d completes twice, here and on line %d", id, other.line)
		}
		n.early[id] = rec.clone()
		return nil
	}
	switch o := n.h.Origins[i]; {
	case o.DoneLine == o.Line:
		return syntax(rec.at(fID), "op %d completes here, but line %d already holds the whole operation", id, o.Line)
	case o.DoneLine > 0:
		return syntax(rec.at(fID), "op %d completes twice, here and on line %d; it was invoked on line %d", id, o.DoneLine, o.Line)
	}
	return n.settle(i, rec, fTime)
}

// settle gives operation i the answer that rec records; its return time stands
// in the field when.
func (n *nativeReader) settle(i int32, rec *record, when field) error {
	h, from, outcome := n.h, &n.h.Origins[i], Info
	switch s := rec.str(fOutcome); {
	case s == "ok", strings.EqualFold(s, "ok"): // the first test is the faster one
		outcome = OK
	case strings.EqualFold(s, "fail"):
		outcome = Fail
	case !strings.EqualFold(s, "info"):
		return syntax(rec.at(fOutcome), "unknown outcome %q; %s", s, suggest(s, []string{"ok", "fail", "info"}))
	}
	switch {
	case outcome == Info && rec.has(fReturn):
		return syntax(rec.at(fReturn), `an info operation cannot have "return"; omit it, or use outcome ok or fail`)
	case outcome != Info && !rec.has(when):
		return syntax(0, `the field "return" is missing; only info operations may omit it`)
	case outcome != OK && rec.has(fOut):
		named := [...]string{Fail: "a fail", Info: "an info"}[outcome]
		return syntax(rec.at(fOut), `%s operation cannot have "out"; only ok operations have a result`, named)
	case rec.has(fNode) && h.node.get(int(i)) != "" && h.nodeName(rec.str(fNode)) != h.node.get(int(i)):
		return syntax(rec.at(fNode), "op %d was sent to node %q on line %d, but completes on node %q; the two must match", h.ID(int(i)), h.node.get(int(i)), from.Line, rec.str(fNode))
	}
	n.answer(int(i), outcome, rec, when)
	from.DoneLine, from.DoneSeq = int32(rec.line), rec.seq()
	// A native completion repeats nothing, so an error is all that tells a
	// refused compare from a request that never arrived.
	from.Refused = outcome == Fail && IsConditional(h.F(int(i))) && rec.str(fError) == ""
	return nil
}

// answer stores the answer that rec records.
func (n *nativeReader) answer(i int, outcome Outcome, rec *record, when field) {
	h, room := n.h, n.h.room()
	if h.outcome[i] = outcome; outcome != Info {
		h.ret[i] = rec.num(when)
	} else if rec.has(when) {
		h.noteErrorTime(i, h.invoke[i], rec.num(when))
	}
	rec.store(fOut, &h.out, i, h.n, room)
	h.setError(i, rec.str(fError))
	request := h.Request(i) // from the call
	h.hints.set(i, h.n, room, rec.hints)
	if request != Absent {
		h.SetRequest(i, request)
	}
	if rec.has(fNode) {
		h.setNode(i, rec.str(fNode))
	}
}

// finish checks what only the whole file can tell.
func (n *nativeReader) finish() (*Raw, error) {
	if len(n.early) > 0 {
		first := slices.MinFunc(slices.Collect(maps.Values(n.early)), func(a, b *record) int { return a.line - b.line })
		return nil, &Error{Path: n.h.Path, Line: first.line, Col: first.at(fID) + 1, NoCall: true,
			Msg: fmt.Sprintf("op %d completes, but no line invokes it", first.num(fID))}
	}
	for i, id := range n.h.IDs {
		other, taken := n.byID.get(int64(i))
		if id != int64(i) || !taken || other == int32(i) {
			continue
		}
		return nil, &Error{Path: n.h.Path, Line: int(n.h.Origins[i].Line), Col: 1,
			Msg: fmt.Sprintf("the operation has no id, so it is op %d by its position, and line %d gives that id to another; give ids to all operations or to none", id, n.h.Origins[other].Line)}
	}
	if err := n.settleTimes(); err != nil {
		return nil, err
	}
	return n.h, nil
}

// settleTimes rebases Unix times, and rejects those that remain out of range.
func (n *nativeReader) settleTimes() error {
	Rebase(n.h)
	for _, note := range n.h.Notes {
		if beyond(note.From) || beyond(note.To) && note.To != Never {
			return &Error{Path: n.h.Path, Line: note.Line, Msg: "the note's time is " + outOfRange}
		}
	}
	return (&recording{&n.h.About, &n.h.calls}).ranges()
}
