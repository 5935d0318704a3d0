package importers

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// chaosReader reads the JSON Lines of chaos (tipocket): {"action", "proc",
// "time", "data"}, where data means what the case says it does. The members of
// a request tell the case:
//
//		{op, value}              a register; op is 0 or false to read, 1 or true to write
//		{op, arg1, arg2}         a register with cas (op 2), where -1 is absent; arg1 is
//		                         what a write writes and a cas expects
//		{op, from, to}           a register with cas, by the names read, write and cas
//		{op, key, val}           a key-value store: 0 gets, 1 puts, 2 deletes; 0 is absent
//		{op, from, to, amount}   a bank: 0 reads all balances, 1 transfers
//
//	  - Any other data is kept as it is: the input of a call, and its output.
//	  - An answer {unknown: true}, or one with an error, says nothing: Info.
//	  - A state that stands before all operations, as the action dump or as a
//	    line of its own, is the initial value if the case can take it. It is a
//	    note too, as are states later on and the actions of the nemesis.
type chaosReader struct {
	noResult int32 // the first line with a response whose result was not found; 0: none
	src      *ingest.Source
	events   ingest.EventList
	start    time.Time
	dumped   history.Value                 // the state before all operations
	cases    map[chaosCase]bool            // what the calls are of
	calls    map[history.Value]*chaosAsked // the operation in flight of each process
}

// chaosCase is what a request belongs to.
type chaosCase int

const (
	chaosOther chaosCase = iota
	chaosRegister
	chaosFlagRegister // op is a boolean
	chaosCasRegister
	chaosKV
	chaosBank
)

// chaosAsked is a request that has no answer yet.
type chaosAsked struct {
	of  chaosCase
	f   string
	key history.Value
}

func readChaos(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	r := &chaosReader{src: src, cases: map[chaosCase]bool{}, calls: map[history.Value]*chaosAsked{}}
	if err := src.Objects(r.line); err != nil {
		return nil, err
	}
	h, err := ingest.Build(src, &r.events, o, rep)
	if err == nil {
		r.header(h)
	}
	if r.noResult > 0 {
		rep.WarnMayHide("the response on line %d lacks its result, or has it in an unknown form, so it is not checked",
			r.noResult)
	}
	return h, err
}

// header names the model where all calls are of one case, and what it held at
// first.
func (r *chaosReader) header(h *history.Raw) {
	dumped := r.dumped
	if k := dumped.Kind(); k == history.KindInt || k == history.KindBigInt || k == history.KindString {
		h.Header.Initial = dumped
	}
	if len(r.cases) != 1 {
		return
	}
	for of := range r.cases {
		switch of {
		case chaosRegister, chaosFlagRegister, chaosCasRegister:
			h.Header.Model = "register"
			if slices.Contains(h.OperationNames(), "cas") {
				h.Header.Model = "cas-register"
			}
		case chaosKV:
			h.Header.Model, h.Header.Initial = "kv", chaosPairs(dumped)
		case chaosBank:
			h.Header.Model, h.Header.Initial = "bank", chaosBalances(dumped)
		}
		if of == chaosFlagRegister && dumped == history.Absent {
			h.Header.Initial = history.Int(0) // where its model starts
		}
		if of == chaosCasRegister {
			h.Header.Initial = chaosHeld(ingest.OrNull(dumped))
		}
	}
}

func (r *chaosReader) line(es []ingest.Entry, at int) error {
	ev := ingest.Event{Kind: ingest.EvInfo, Line: r.src.Line(at)}
	action, data := "", history.Absent
	for _, e := range es {
		switch e.Key {
		case "action":
			if action, _ = e.Value.Str(); action == "call" { // as chaos itself writes it
				action = "invoke"
			}
		case "proc":
			ev.Process = e.Value
		case "time":
			if err := r.time(&ev, e); err != nil {
				return err
			}
		case "data":
			data = e.Val()
		}
	}
	switch {
	case action == "" && r.events.N == 0:
		data, _ = history.Object(algo.Map(es, func(e ingest.Entry) history.Member {
			return ingest.StringMember(e.Key, e.Val())
		})...)
		r.state(&ev, "state", data)
	case action == "":
		return r.src.ErrorAt(at, `an event without "action"`)
	case action != "invoke" && action != "return":
		r.state(&ev, action, data)
	case ev.Process.Kind() != history.KindInt && ev.Process.Kind() != history.KindString:
		return r.src.ErrorAt(at, `the event needs "proc", a number or a name`)
	case action == "invoke":
		r.call(&ev, data)
	default:
		r.answer(&ev, data)
	}
	r.events.Add(ev)
	return nil
}

func (r *chaosReader) time(ev *ingest.Event, e ingest.Entry) error {
	s, _ := e.Val().Str()
	t, err := time.Parse(time.RFC3339Nano, s)
	if err != nil {
		ns, _, problem := table.ParseDate(s)
		if problem != "" {
			return r.src.ErrorAt(e.At, "%q must be a time such as 2020-05-13T10:57:38.07Z, got %s", e.Key, ingest.OrNone(e.Src))
		}
		t = time.Unix(0, ns)
	}
	if r.start.IsZero() {
		r.start = t
	}
	ns := int64(t.Sub(r.start)) // saturates, so it may leave the range
	if ns > history.MaxTime || ns < -history.MaxTime {
		return r.src.ErrorAt(e.At, "%q is decades away from the first time", e.Key)
	}
	ev.Time, ev.HasTime = ns, true
	return nil
}

// state makes a note of what is no operation.
func (r *chaosReader) state(ev *ingest.Event, action string, data history.Value) {
	ev.Process, ev.F, ev.Value = history.Keyword(action), action, data.Literal()
	if len(r.cases) == 0 && action == "dump" {
		r.dumped = data
	}
}

// chaosOps are the operations of a case, by op.
var chaosOps = map[chaosCase][]string{
	chaosRegister: {"read", "write", "cas"}, chaosFlagRegister: {"read", "write"}, chaosCasRegister: {"read", "write", "cas"},
	chaosKV: {"get", "put", "delete"}, chaosBank: {"read", "transfer"},
}

// chaosCaseOf tells what a request is of, and its operation, by its members.
func chaosCaseOf(data history.Value) (of chaosCase, f string) {
	members, _ := data.Members()
	has, op := map[string]bool{}, history.Absent
	for _, m := range members {
		name, _ := m.Key.Str()
		if name = strings.ToLower(name); name == "op" {
			op = m.Value
		}
		has[name] = true
	}
	only := func(names ...string) bool { // no others, and op
		return 1+algo.Count(names, func(name string) bool { return has[name] }) == len(members) && has["op"]
	}
	_, flag := op.Bool()
	switch {
	case flag && only("value"):
		of = chaosFlagRegister
	case has["arg1"] && only("arg1", "arg2"):
		of = chaosCasRegister
	case has["amount"] && only("from", "to", "amount"):
		of = chaosBank
	case has["key"] && only("key", "val"):
		of = chaosKV
	case only("value", "from", "to"):
		of = chaosRegister
	}
	names := chaosOps[of]
	if name, ok := op.Str(); ok && of == chaosRegister && slices.Contains(names, name) {
		return of, name
	}
	n, ok := op.Int64()
	if flag && op == history.True {
		n = 1
	}
	if !ok && !flag || n < 0 || n >= int64(len(names)) {
		return chaosOther, "call"
	}
	return of, names[n]
}

// chaosHeld is what a register with cas holds, where -1 is absent.
func chaosHeld(v history.Value) history.Value {
	if v == history.Int(-1) {
		return history.Null
	}
	return v
}

// call reads a request.
func (r *chaosReader) call(ev *ingest.Event, data history.Value) {
	asked := &chaosAsked{}
	asked.of, asked.f = chaosCaseOf(data)
	r.cases[asked.of] = true
	ev.Kind, ev.F, ev.Value = ingest.EvInvoke, asked.f, data.Literal()
	own := ev.Exact()
	arg := func(names ...string) history.Value {
		v := ingest.OrNull(anyCase(data, names...))
		if asked.of == chaosCasRegister {
			v = chaosHeld(v)
		}
		return v
	}
	if asked.of == chaosKV {
		asked.key = anyCase(data, "key")
		own.Key = asked.key
	}
	switch asked.f {
	case "read", "get", "delete":
		own.NoIn = true
	case "write", "put":
		own.In = arg("arg1", "value", "val")
	case "cas":
		own.In = history.Array(arg("from", "arg1"), arg("to", "arg2", "value"))
	case "transfer":
		own.In = ingest.Object("from", arg("from"), "to", arg("to"), "amount", arg("amount"))
	default:
		own.In, own.NoIn = data, data == history.Absent
	}
	r.calls[ev.Process] = asked
}

// answer reads a response.
func (r *chaosReader) answer(ev *ingest.Event, data history.Value) {
	asked := cmp.Or(r.calls[ev.Process], &chaosAsked{}) // without a call, ingest.Build reports the error
	ev.Kind, ev.F, ev.Value = ingest.EvOK, asked.f, data.Literal()
	for _, name := range [...]string{"err", "error"} {
		if e := anyCase(data, name); e != history.Absent && e != history.Null && e != history.String("") {
			ev.Kind = ingest.EvInfo
			ev.Say().Err = e.Label()
		}
	}
	if anyCase(data, "unknown") == history.True {
		ev.Kind = ingest.EvInfo
	}
	own := ev.Exact()
	own.Key = asked.key
	switch {
	case asked.of == chaosOther:
		own.Out = data
	case asked.of == chaosBank && asked.f == "read":
		own.Out = chaosBalances(anyCase(data, "balances"))
	case asked.f == "get":
		if own.Out = anyCase(data, "val"); own.Out == history.Int(0) {
			own.Out = history.Null
		}
	case asked.f == "read":
		if own.Out = ingest.OrNull(anyCase(data, "value")); anyCase(data, "exists") == history.False || asked.of == chaosCasRegister && own.Out == history.Int(-1) {
			own.Out = history.Null
		}
	case asked.f == "cas" || asked.f == "transfer":
		own.Out = anyCase(data, "ok")
	}
	own.NoOut = own.Out == history.Absent
	if own.NoOut && ev.Kind == ingest.EvOK && (opname.KindOf(asked.f).Finds() || asked.f == "cas" ||
		asked.f == "transfer") {
		ingest.NoteLine(&r.noResult, ev.Line)
	}
}

// chaosBalances makes a list of balances an object by account; Absent: it is none.
func chaosBalances(v history.Value) history.Value {
	list, ok := v.Elems()
	if !ok {
		return history.Absent
	}
	members := make([]history.Member, len(list))
	for i, balance := range list {
		members[i] = ingest.StringMember(strconv.Itoa(i), balance)
	}
	accounts, _ := history.Object(members...) // the names differ
	return accounts
}

// chaosPairs makes the dump of a key-value store, a list of {K, V}, an object by
// key; Absent: it is none.
func chaosPairs(v history.Value) history.Value {
	list, _ := v.Elems()
	if len(list) == 0 {
		return history.Absent
	}
	held, _ := history.Object(algo.Map(list, func(pair history.Value) history.Member {
		return ingest.StringMember(anyCase(pair, "k").Text(), anyCase(pair, "v"))
	})...)
	return held
}

// anyCase returns the first member with one of the names, in any case, or
// Absent.
func anyCase(v history.Value, names ...string) history.Value {
	members, _ := v.Members()
	for _, name := range names {
		for _, m := range members {
			if s, _ := m.Key.Str(); strings.EqualFold(s, name) {
				return m.Value
			}
		}
	}
	return history.Absent
}
