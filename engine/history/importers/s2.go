package importers

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// s2Reader reads the records.jsonl of S2's verification: an event a line, in
// the order of the file,
//
//	{"event":{"Start":{"Append":{...}}},"client_id":2,"op_id":9}
//	{"event":{"Finish":"AppendIndefiniteFailure"},"client_id":2,"op_id":9}
//
// of one log without a key. What they become:
//
//	f           in                                              out
//	append      {num_records, record_hashes, match_seq_num,     {tail}
//	             set_fencing_token, fencing_token}
//	read        -                                               {tail, stream_hash}
//	check-tail  -                                               {tail}
//
// Members that are null are left out; what else an event carries is kept. Hashes
// are exact over all of uint64. Hints: tail, match_seq_num, fencing_token and
// set_fencing_token. A definite failure is Fail, as is a read that failed; an
// indefinite one is Info.
type s2Reader struct {
	src    *ingest.Source
	async  bool
	events ingest.EventList
	calls  map[s2Call]string // the names of those in flight
}

type s2Call struct{ client, id history.Value }

// s2Finish says what a finish event answers, and with what outcome.
var s2Finish = map[string]struct {
	f string
	ingest.Kind
}{
	"AppendSuccess": {"append", ingest.EvOK}, "AppendDefiniteFailure": {"append", ingest.EvFail}, "AppendIndefiniteFailure": {"append", ingest.EvInfo},
	"ReadSuccess": {"read", ingest.EvOK}, "ReadFailure": {"read", ingest.EvFail},
	"CheckTailSuccess": {"check-tail", ingest.EvOK}, "CheckTailFailure": {"check-tail", ingest.EvFail},
}

var s2Start = map[string]string{"Append": "append", "Read": "read", "CheckTail": "check-tail"}

var s2Hints = map[string]bool{"tail": true, "match_seq_num": true, "fencing_token": true, "set_fencing_token": true}

func readS2(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	r := &s2Reader{src: src, async: o.Async, calls: map[s2Call]string{}}
	if err := src.Objects(r.line); err != nil {
		return nil, err
	}
	return ingest.Build(src, &r.events, o, rep)
}

func (r *s2Reader) line(es []ingest.Entry, at int) error {
	ev := ingest.Event{Line: r.src.Line(at)}
	var what ingest.Entry
	id := history.Absent
	for _, e := range es {
		switch e.Key {
		case "event":
			what = e
		case "client_id":
			ev.Process = e.Value
		case "op_id":
			id = e.Value
		default:
			ev.Also(e.Key, e.Val())
		}
	}
	if k := ev.Process.Kind(); k != history.KindInt && k != history.KindString {
		return r.src.ErrorAt(at, `the event needs "client_id", a number or a name`)
	}
	if r.async {
		ev.Also("op_id", id) // which pairs the events
	}
	start, finish := what.Value.Get("Start"), what.Value.Get("Finish")
	var err error
	switch {
	case start != history.Absent && finish == history.Absent:
		err = r.call(&ev, start, id, what.At)
	case finish != history.Absent && start == history.Absent:
		err = r.answer(&ev, finish, id, what.At)
	default:
		err = r.src.ErrorAt(at, `"event" must hold Start or Finish`)
	}
	r.events.Add(ev)
	return err
}

// variant splits an enum of Rust's: a name alone, or an object of one member.
func variant(v history.Value) (name string, fields history.Value) {
	if name, ok := v.Str(); ok {
		return name, history.Absent
	}
	if members, _ := v.Members(); len(members) == 1 {
		name, _ := members[0].Key.Str()
		return name, members[0].Value
	}
	return v.Label(), history.Absent
}

func (r *s2Reader) call(ev *ingest.Event, start, id history.Value, at int) error {
	name, fields := variant(start)
	ev.F = s2Start[name]
	if ev.F == "" {
		return r.src.ErrorAt(at, "unknown start %s; expected Append, Read or CheckTail", ingest.OrNone(name))
	}
	r.calls[s2Call{ev.Process, id}] = ev.F
	ev.SetInput(take(ev, fields))
	return nil
}

func (r *s2Reader) answer(ev *ingest.Event, finish, id history.Value, at int) error {
	name, fields := variant(finish)
	how, known := s2Finish[name]
	f, open := r.calls[s2Call{ev.Process, id}]
	switch {
	case !known:
		return r.src.ErrorAt(at, "unknown finish %s; expected AppendSuccess, AppendDefiniteFailure, AppendIndefiniteFailure, "+
			"ReadSuccess, ReadFailure, CheckTailSuccess or CheckTailFailure", ingest.OrNone(name))
	case !open:
		return r.src.ErrorAt(at, "%s finishes %s (op_id %s) without having started it", ev.Who(), how.f, id.Text())
	case f != how.f:
		return r.src.ErrorAt(at, "%s finishes %s (op_id %s), but what it started is %s (op_id %[3]s)", ev.Who(), how.f, id.Text(), f)
	}
	delete(r.calls, s2Call{ev.Process, id})
	ev.Kind, ev.F = how.Kind, how.f
	if how.Kind != ingest.EvOK {
		ev.Say().Err = name
	}
	ev.SetOutput(take(ev, fields))
	return nil
}

// take returns the fields of an event without those that are null, and keeps
// those that say something of the order as hints.
func take(ev *ingest.Event, fields history.Value) history.Value {
	members, ok := fields.Members()
	if !ok {
		return fields
	}
	members = slices.DeleteFunc(members, func(m history.Member) bool { return m.Value == history.Null })
	for _, m := range members {
		if name, _ := m.Key.Str(); s2Hints[name] {
			ev.Also(name, m.Value)
		}
	}
	v, _ := history.Object(members...)
	return v
}
