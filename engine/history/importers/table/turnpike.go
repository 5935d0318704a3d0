package table

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// turnpike's older tables have an operation a row: of a key-value store, in which
// a get that found nothing says NotFound, or of one queue, without a column of
// keys, in which a dequeue that found nothing says <empty>.
const (
	turnpikeKV    = "process=client_id,f=op,key=key,in=value,out=output,invoke=call_ns,return=return_ns,nil=NotFound"
	turnpikeQueue = "process=client_id,f=op,in=value,out=output,invoke=call_ns,return=return_ns,nil=<empty>"
)

// ReadTurnpike reads turnpike's tables of operations.
func ReadTurnpike(src *ingest.Source, o *ingest.Options, rep *ingest.Report) (*history.Raw, error) {
	mapping, model, names := turnpikeKV, "kv", []string{"get", "put", "delete"}
	if !HasColumns(src, "call_ns", "key") {
		mapping, model, names = turnpikeQueue, "queue", []string{"enq", "deq"}
	}
	h, err := readMapped(&tableSource{Source: src}, mapping, o, rep)
	if err == nil && h.Len() > 0 && hasOnly(h, names...) { // otherwise only the user knows the model
		h.Header.Model = model
	}
	return h, err
}

// turnpikeEvents reads turnpike's tables of events, in the order of the rows:
//
//	UniqueID,ClientID,Kind,Action,Payload
//	0,3,Invocation,ClientInterface.Write,"["""", ""{\""type\"":\""VString\"",\""value\"":\""k1\""}"", ""{\""type\"":\""VString\"",\""value\"":\""a\""}""]"
//	0,3,Response,ClientInterface.Write,"[""{\""type\"":\""VTuple\"",\""value\"":[]}"", """", """"]"
//
// The payload is a list, or stands in columns Payload1, Payload2 and so on. That
// of a call to the client interface is the node that was asked, the key and the
// input; that of its response begins with the output. Older files name actions by
// a number and a word ("32_write"), and their calls hold a key and an input.
// System events (System.Crash) and simulated timeouts are notes.
//
// A VString or VInt is its value, a VOption its value or null, and an empty
// VTuple nothing. Where reads return the list of all that was written, each key
// is a log.
type turnpikeEvents struct {
	src      *tableSource
	payloads []string // the names of their columns
	events   ingest.EventList
	open     map[history.Value]turnpikeCall // by UniqueID, or by client where there is none
	busy     map[history.Value]bool         // clients with a call in flight

	clientInterface     bool  // every call was to it
	lists, wrote, other int32 // lines of reads that returned a list, of writes of one, and of reads of anything else; 0: none
}

type turnpikeCall struct{ process, key history.Value }

// ReadTurnpikeEvents reads turnpike's tables of events.
func ReadTurnpikeEvents(src *ingest.Source, o *ingest.Options, rep *ingest.Report) (*history.Raw, error) {
	r := &turnpikeEvents{
		src: &tableSource{Source: src}, clientInterface: true,
		open: map[history.Value]turnpikeCall{}, busy: map[history.Value]bool{},
	}
	if err := r.src.rows(r.checkNames, r.row); err != nil {
		return nil, err
	}
	r.src.warnOfTitles(rep)
	model := ""
	if r.clientInterface {
		model = "kv"
	}
	if r.lists > 0 && r.wrote == 0 {
		if r.other > 0 {
			return nil, src.ErrorOn(r.other, "this read returned a value, but the read on line %d returned a list of writes; no model accepts both", r.lists)
		}
		model = "log"
		r.logs()
	}
	h, err := ingest.Build(src, &r.events, o, rep)
	if err == nil && h.Len() > 0 {
		h.Header.Model = model
	}
	return h, err
}

// logs makes appends and reads of whole logs of all calls.
func (r *turnpikeEvents) logs() {
	for i := range r.events.N {
		ev := r.events.At(i)
		switch {
		case ev.F == "write":
			ev.F = "append"
		case ev.F == "read" && ev.Kind == ingest.EvInvoke:
			ev.SetInput(history.Int(0))
		case ev.F == "read" && ev.Own.Out == history.Null:
			ev.Own.Out = history.Array()
		}
	}
}

func (r *turnpikeEvents) checkNames(names []string) error {
	r.payloads = slices.DeleteFunc(slices.Clone(names), func(n string) bool { return !strings.HasPrefix(strings.ToLower(n), "payload") })
	return r.src.needColumns(names, "ClientID", "Kind", "Action")
}

// turnpikeRow is a row by its parts.
type turnpikeRow struct {
	id, client, kind, action cell
	args                     []history.Value // Absent: blank
}

func (r *turnpikeEvents) row(row *tableRow) error {
	t, err := r.cells(row)
	if err != nil {
		return err
	}
	ev := ingest.Event{Line: row.line}
	if ev.Process = t.client.v; t.client.v.Kind() != history.KindInt {
		ev.Process = history.String(t.client.text)
	}
	toClient := strings.Contains(t.action.text, "ClientInterface.")
	ev.F = strings.TrimPrefix(strings.ToLower(strings.TrimLeft(t.action.text[strings.LastIndexByte(t.action.text, '.')+1:], "0123456789")), "_")
	switch {
	case ev.F == "":
		return r.fail(t.action, "the row names no action")
	case strings.Contains(t.action.text, "System.") || ev.F == "simulatetimeout":
		ev.Kind, ev.Process, ev.Value = ingest.EvInfo, history.Keyword("system"), oneOrList(there(t.args)).Literal()
	case t.kind.text == "Invocation":
		r.call(&ev, &t, toClient)
	case t.kind.text == "Response":
		r.answer(&ev, &t, toClient)
		if list, _ := ev.Own.Out.Elems(); len(list) > 0 && ev.F == "read" && toClient && list[0].Kind() == history.KindArray {
			return r.fail(t.action, "the read returned before/after pairs; turnpike's kv_rmw model is not supported")
		}
	default:
		return r.fail(t.kind, "unknown Kind "+ingest.OrNone(t.kind.text)+"; expected Invocation or Response")
	}
	r.events.Add(ev)
	return nil
}

func (r *turnpikeEvents) fail(c cell, msg string) error {
	return &history.Error{Path: r.src.Path, Line: c.line, Col: c.col, Msg: msg}
}

func (r *turnpikeEvents) cells(row *tableRow) (t turnpikeRow, err error) {
	to := [...]*cell{&t.id, &t.client, &t.kind, &t.action}
	for i, name := range [...]string{"UniqueID", "ClientID", "Kind", "Action"} {
		if *to[i], err = row.cell(name); err != nil {
			return t, err
		}
	}
	for _, name := range r.payloads {
		c, err := row.cell(name)
		if err != nil {
			return t, err
		}
		t.args = append(t.args, c.v)
	}
	if len(r.payloads) == 1 && t.args[0].Kind() == history.KindArray {
		t.args, _ = t.args[0].Elems()
	}
	for i, v := range t.args {
		if text, ok := v.Str(); ok && strings.HasPrefix(text, "{") {
			v = CellValue(text)
		} else if v == history.String("") {
			v = history.Absent
		}
		t.args[i] = unwrapV(v, 0)
	}
	return t, nil
}

// call reads an invocation. A client whose earlier call has no answer yet goes on
// under another name, since its calls are told apart by their UniqueID.
func (r *turnpikeEvents) call(ev *ingest.Event, t *turnpikeRow, toClient bool) {
	r.clientInterface = r.clientInterface && toClient
	args := t.args
	if toClient && len(args) > 0 {
		if args[0] != history.Absent {
			ev.Rare().Node = history.String(args[0].Label())
		}
		args = args[1:]
	}
	given := there(args)
	own := ev.Exact()
	if lone := len(r.payloads) == 1 && len(t.args) == 1 && !toClient; len(given) > 0 && !lone {
		own.Key, given = given[0], given[1:]
	}
	if ev.SetInput(oneOrList(given)); own.In.Kind() == history.KindArray {
		ingest.NoteLine(&r.wrote, ev.Line)
	}
	client := ev.Process
	if t.id.v == history.Absent {
		r.open[client] = turnpikeCall{client, own.Key}
		return
	}
	for n := 2; r.busy[ev.Process]; n++ {
		ev.Process = history.String(client.Label() + "/" + strconv.Itoa(n))
	}
	if ev.Process != client {
		ev.Rare().Client = client
	}
	r.busy[ev.Process] = true
	r.open[t.id.v] = turnpikeCall{ev.Process, own.Key}
}

// answer reads a response.
func (r *turnpikeEvents) answer(ev *ingest.Event, t *turnpikeRow, toClient bool) {
	id := cmp.Or(t.id.v, ev.Process)
	call, known := r.open[id]
	if known {
		ev.Process = call.process
		delete(r.open, id)
		delete(r.busy, call.process)
	}
	args := t.args
	if toClient && len(args) > 1 {
		args = args[:1]
	}
	own := ev.Exact()
	ev.Kind, own.Key = ingest.EvOK, call.key
	ev.SetOutput(oneOrList(there(args)))
	switch {
	case !toClient || ev.F != "read" || own.Out == history.Null:
	case own.Out.Kind() == history.KindArray:
		r.lists = ev.Line
	default:
		r.other = ev.Line
	}
}

// there are the values that are not Absent.
func there(vs []history.Value) []history.Value {
	return slices.DeleteFunc(slices.Clone(vs), func(v history.Value) bool { return v == history.Absent })
}

func oneOrList(vs []history.Value) history.Value {
	switch len(vs) {
	case 0:
		return history.Absent
	case 1:
		return vs[0]
	}
	return history.Array(vs...)
}

// unwrapV takes the type off a value {type, value}.
func unwrapV(v history.Value, depth int) history.Value {
	members, _ := v.Members()
	kind, _ := v.Get("type").Str()
	if len(members) != 2 || !strings.HasPrefix(kind, "V") || depth > ingest.MaxDepth {
		return v
	}
	inner := v.Get("value")
	switch elems, isList := inner.Elems(); {
	case kind == "VTuple" && isList && len(elems) == 0:
		return history.Absent
	case isList && inner.Kind() == history.KindArray:
		return history.Array(algo.Map(elems, func(e history.Value) history.Value { return unwrapV(e, depth+1) })...)
	}
	return unwrapV(inner, depth+1)
}
