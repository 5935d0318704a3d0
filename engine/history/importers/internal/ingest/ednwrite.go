package ingest

import (
	"bufio"
	"bytes"
	"io"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/internal/reading"
)

// WriteEDN writes raw so that the builder makes raw of it again; importers.WriteEDN has the details.
func WriteEDN(w io.Writer, raw *history.Raw) error {
	raw, err := recorded(raw)
	if err != nil {
		return err
	}
	h := raw.Records()
	e := &ednWriter{h: h, w: bufio.NewWriterSize(w, 1<<16), names: map[string]string{}}
	e.keys = map[string]history.Value{}
	if h.Order == history.ByLine && h.Origins == nil && len(h.Ops) > 0 {
		return &history.Error{Path: h.Path, Msg: "cannot order by file: the operations have no line numbers"}
	}
	for i := range h.Ops {
		if h.Ops[i].F == "" {
			return h.Errorf(i, "an operation without a name cannot be written as EDN")
		}
	}
	if err := e.header(); err != nil {
		return err
	}
	e.nameProcesses()
	e.decideKeys()
	for k, line := range ednLines(h) {
		e.b = e.b[:0]
		if line.isNote {
			e.note(k, &h.Notes[line.index])
		} else {
			e.event(k, line)
		}
		e.b = append(e.b, "}\n"...)
		if _, err := e.w.Write(e.b); err != nil {
			return err
		}
	}
	return e.w.Flush()
}

// recorded returns h with outputs that were not recorded written as the native
// format does: as null reads that say nothing.
func recorded(h *history.Raw) (*history.Raw, error) {
	for i := range h.Len() {
		if h.NoOut(i) && h.Outcome(i) == history.OK {
			var b bytes.Buffer
			if err := history.WriteNative(&b, h); err != nil {
				return nil, err
			}
			return history.ReadNative(h.Path, &b)
		}
	}
	return h, nil
}

type ednWriter struct {
	operations Resolver
	h          *history.Records
	w          *bufio.Writer
	b          []byte
	names      map[string]string        // of operations and hints, as they are written
	keys       map[string]history.Value // by label

	processes []string // by Op.Process: :process, and its name where that is another
	nemesis   string   // the process of notes
	tuples    bool     // values are [key value]
	marked    bool     // the first event says whether they are
	time      int64    // of the latest line
	invoked   int64    // operations so far
}

// name writes the name of an operation or a hint, as a keyword where one can hold it and as a string elsewhere.
func (e *ednWriter) name(s string) string {
	n, ok := e.names[s]
	if !ok {
		n = ":" + s
		if !isKeyword(s) {
			n = EDNString(s)
		}
		e.names[s] = n
	}
	return n
}

// header writes the comment that OwnHeader reads.
func (e *ednWriter) header() error {
	head, clock := e.h.Header, "times "
	if e.h.Order == history.ByLine {
		clock = "lines "
		head.Ties, head.HasTies, head.ClockError = history.TiesConcurrent, false, history.ClockError{} // lines have neither
	}
	e.w.WriteString(HeaderMark + clock)
	return history.WriteNative(e.w, &history.Raw{About: history.About{Header: head, Untimed: e.h.Untimed}})
}

// nameProcesses gives every process a number or, where it had one, a keyword.
func (e *ednWriter) nameProcesses() {
	count := len(e.h.Processes)
	used := map[history.Value]bool{}
	for i := range e.h.Ops {
		count = max(count, e.h.Ops[i].Process+1)
	}
	own := make([]history.Value, count)
	for p := range own {
		own[p] = ednProcess(e.h.ProcessValue(p))
		used[own[p]] = true
	}
	next := int64(0)
	for p, v := range own {
		text := EDNText(v)
		if k := v.Kind(); k != history.KindInt && k != history.KindKeyword {
			for used[history.Int(next)] {
				next++
			}
			text = strconv.FormatInt(next, 10) + ", :" + ownPrefix + "process " + text
			next++
		}
		if client := ednProcess(e.h.ClientOf(p)); client != v {
			text += ", :" + ownPrefix + "client " + EDNText(client)
		}
		e.processes = append(e.processes, text)
	}
	e.nemesis = "nemesis"
	for used[history.Keyword(e.nemesis)] {
		e.nemesis += "'"
	}
}

// ednProcess is the name of a process or client: a keyword where the native format
// wrote one as a string.
func ednProcess(v history.Value) history.Value {
	if name, ok := v.Str(); ok && v.Kind() == history.KindString && strings.HasPrefix(name, ":") && isKeyword(name[1:]) {
		return history.Keyword(name[1:])
	}
	return v
}

// decideKeys writes keys as tuples where every operation has one, and says so
// on the first event where a reader could not tell.
func (e *ednWriter) decideKeys() {
	with := algo.Count(e.h.Ops, func(op RawOp) bool { return op.Key != "" })
	e.tuples = with > 0 && with == len(e.h.Ops)
	if with > 0 && !e.tuples {
		return // each key stands in its own field
	}
	var t keyTally
	var unplaced Event // no message names it
	for i := range e.h.Ops {
		op := &e.h.Ops[i]
		call, _ := e.values(op)
		t.add(callShape(e.operations.Resolve(op.F).Kind, e.withKey(op, call)), &unplaced)
	}
	keyed, plain := t.first[onlyKeyed] != nil, t.first[onlyPlain] != nil
	e.marked = t.undecided() || keyed != e.tuples || keyed && plain
}

// values returns the :value of an operation's call and, if it was ok, of its
// completion, as the rules of settle read them: without the key of a tuple. Absent: none.
func (e *ednWriter) values(op *RawOp) (call, done history.Value) {
	call, done = op.In, op.Out
	name := e.operations.Resolve(op.F)
	if call == history.Absent && name.Kind != opname.Transaction && !name.Kind.Stores() {
		call = history.Null
	}
	switch {
	case name.Kind == opname.Transaction || name.Kind.Finds():
	case name.SucceedsByEcho():
		if done == history.True {
			done = call
		}
	case done == history.Absent && !name.alwaysAnswers():
		done = call
	}
	if op.Outcome != history.OK {
		done = call
	}
	if e.tuples {
		return OrNull(call), OrNull(done)
	}
	return call, done
}

// key returns the key of an operation.
func (e *ednWriter) key(op *RawOp) history.Value {
	key, known := e.keys[op.Key]
	if !known {
		key = history.ParseLabel(op.Key)
		e.keys[op.Key] = key
	}
	return key
}

// withKey returns one of the values of an operation as it is written: in a tuple, if keys are.
func (e *ednWriter) withKey(op *RawOp, v history.Value) history.Literal {
	if e.tuples {
		return "[" + e.key(op).Literal() + "," + v.Literal() + "]"
	}
	return v.Literal()
}

func (e *ednWriter) start(k int, at int64, kind, process, f string) {
	e.time = at
	e.b = strconv.AppendInt(append(e.b, "{:index "...), int64(k), 10)
	e.b = strconv.AppendInt(append(e.b, ", :time "...), at, 10)
	e.b = append(append(e.b, ", :type "...), kind...)
	e.b = append(append(e.b, ", :process "...), process...)
	e.b = append(append(e.b, ", :f "...), e.name(f)...)
}

// field writes one more key; an empty text leaves it out.
func (e *ednWriter) field(key, text string) {
	if text != "" {
		e.b = append(append(append(append(e.b, ", "...), key...), ' '), text...)
	}
}

// own writes one of Pinyon's keys.
func (e *ednWriter) own(key string, v history.Value) { e.field(":"+ownPrefix+key, EDNText(v)) }

func (e *ednWriter) value(v history.Value) {
	if v != history.Absent {
		e.field(":value", EDNText(v))
	}
}

// valueOf writes one of the values of an operation.
func (e *ednWriter) valueOf(op *RawOp, v history.Value) {
	if !e.tuples {
		e.value(v)
		return
	}
	// This is EDNText without the cost of making a Value of each tuple.
	key := e.key(op)
	text := "[" + key.EDN() + " " + v.EDN() + "]"
	if !isPlainEDN(key) || !isPlainEDN(v) {
		tuple := e.withKey(op, v)
		if back, err := ParseEDNLiteral(text); err != nil || back != tuple {
			text = EDNText(tuple.Value())
		}
	}
	e.field(":value", text)
}

func (e *ednWriter) note(k int, n *history.Note) {
	e.start(k, n.From, ":info", ":"+e.nemesis, n.Name)
	e.value(n.Detail)
	switch n.To {
	case n.From:
	case history.Never:
		e.own("to", noEnd)
	default:
		e.own("to", history.Int(n.To))
	}
}

func (e *ednWriter) event(k int, line ednLine) {
	op := &e.h.Ops[line.index]
	call, done := e.values(op)
	if line.isDone {
		e.completion(k, int(line.index), call, done)
	} else {
		e.start(k, op.Invoke, ":invoke", e.processes[op.Process], op.F)
		e.valueOf(op, call)
		if got := e.readInput(op, call, done); got != op.In && op.In == history.Absent {
			e.own("no-in", history.True)
		} else if got != op.In {
			e.own("in", op.In)
		}
		if e.h.ID(int(line.index)) != e.invoked {
			e.own("id", history.Int(e.h.ID(int(line.index))))
		}
		if e.marked && e.invoked == 0 {
			e.own("keyed", history.Bool(e.tuples))
		}
		e.invoked++
	}
	if op.Key != "" && !e.tuples {
		e.own("key", e.key(op))
	}
}

// readInput is the input that a reader takes from the values of a call and its
// completion; where the two would disagree, one that is not the operation's.
func (e *ednWriter) readInput(op *RawOp, call, done history.Value) history.Value {
	name := e.operations.Resolve(op.F)
	in := name.input(call.Literal()).Value()
	_, keepsCall := name.settle(call.Literal(), done.Literal())
	if op.Outcome == history.OK && name.repeatsAnswer(call.Literal(), done.Literal()) {
		return history.Absent
	}
	if keepsCall && op.Outcome == history.OK && in == op.In {
		return call
	}
	return in
}

func (e *ednWriter) completion(k, i int, call, done history.Value) {
	op := &e.h.Ops[i]
	kind, at := [...]string{":ok", ":fail", ":info"}[op.Outcome], op.Return
	if op.Outcome == history.Info {
		at = e.time // nobody knows when
	}
	e.start(k, at, kind, e.processes[op.Process], op.F)
	e.valueOf(op, done)
	e.hints(op)
	if op.Error != "" {
		e.field(":error", ednError(op.Error))
	}
	if op.Outcome == history.OK {
		got, _ := e.operations.Resolve(op.F).settle(call.Literal(), done.Literal())
		switch {
		case got == op.Out.Literal():
		case op.Out == history.Absent:
			e.own("no-out", history.True)
		default:
			e.own("out", op.Out)
		}
	}
	if op.Outcome == history.Fail && history.IsConditional(op.F) {
		want := op.Error == ""
		if e.h.Origins != nil {
			want = e.h.Origins[i].Refused
		}
		if looks := op.Error == "" && (e.tuples || OrNull(done) != history.Null); looks != want {
			e.own("refused", history.Bool(want))
		}
	}
}

// jepsenKeys are no names for hints.
var jepsenKeys = map[string]bool{"type": true, "process": true, "f": true, "value": true, "time": true, "index": true, "error": true}

// hints writes the hints of an operation as extra keys, and its node. From the
// first that no extra key can hold on, all stand in one list, in order.
func (e *ednWriter) hints(op *RawOp) {
	node, rest := "", []history.Value(nil)
	for _, h := range op.Hints {
		if h.Value == history.Absent {
			continue
		}
		plain, ok := hint(h.Value)
		ok = ok && plain == h.Value && len(rest) == 0 && !jepsenKeys[h.Name] && !strings.HasPrefix(h.Name, ownPrefix)
		if !ok || !strings.HasPrefix(e.name(h.Name), ":") {
			rest = append(rest, history.Array(history.String(h.Name), h.Value))
			continue
		}
		if h.Name == "node" || h.Name == "host" {
			node = reading.Spelling(plain)
		}
		e.field(e.name(h.Name), EDNText(h.Value))
	}
	if len(rest) > 0 {
		e.own("hints", history.Array(rest...))
	}
	if op.Node != node {
		e.own("node", history.String(op.Node))
	}
}
