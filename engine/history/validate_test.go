package history_test

import (
	"strings"
	"testing"

	"pinyon/engine/history"
)

type op = history.Op[string, string]

// Validate on typed histories; testdata/malformed has the same for files.
func TestValidate(t *testing.T) {
	info := history.Info
	lines := func(at ...int32) (o []history.Origin) {
		for k := 0; k < len(at); k += 2 {
			o = append(o, history.Origin{Line: at[k] + 1, Seq: at[k], DoneSeq: at[k+1]})
		}
		return o
	}
	byNode := history.Header{ClockError: history.ClockError{ByNode: map[string]int64{"n1": 5, "n2": 5}}}
	precede := history.Header{Ties: history.TiesPrecede}
	for name, c := range map[string]struct {
		h    history.Of[string, string]
		want string
	}{
		"empty":                     {},
		"touching":                  {h: history.Of[string, string]{Ops: []op{{Invoke: 5, Return: 9}, {Invoke: 1, Return: 5}}}},
		"zero width then wide":      {h: history.Of[string, string]{Ops: []op{{Invoke: 5, Return: 9}, {Invoke: 5, Return: 5}}}},
		"info last":                 {h: history.Of[string, string]{Ops: []op{{Invoke: 5, Outcome: info}, {Invoke: 1, Return: 5}}}},
		"overlap":                   {history.Of[string, string]{Ops: []op{{Invoke: 4, Return: 9}, {Invoke: 1, Return: 5}}}, "op 0: process 0 invokes this operation at 4 ns, while its op 1 is in flight until 5 ns; if the client is asynchronous, give each concurrent call its own process; if the clock stepped back, set --clock-error to at least 1ns, which hides stale reads and other misorderings within that error"},
		"failed ones overlap":       {history.Of[string, string]{Ops: []op{{Invoke: 1, Return: 5, Outcome: history.Fail}, {Invoke: 2, Return: 3}}}, "op 1: process 0 invokes this operation at 2 ns, while its op 0 is in flight until 5 ns; if the client is asynchronous, give each concurrent call its own process; if the clock stepped back, set --clock-error to at least 3ns, which hides stale reads and other misorderings within that error"},
		"after info":                {history.Of[string, string]{Ops: []op{{Process: 2, Invoke: 1, Outcome: info}, {Process: 2, Invoke: 7, Outcome: info}}}, "op 1: process 2 continues at 7 ns while its op 0 is pending; use a new process after a timeout, and give both the same client field"},
		"backwards":                 {history.Of[string, string]{Ops: []op{{Invoke: 4, Return: 3}}}, "op 0: the operation returns at 3 ns, before it is invoked at 4 ns; if the clock stepped back, set --clock-error to at least 1ns, which hides stale reads and other misorderings within that error"},
		"far":                       {history.Of[string, string]{Ops: []op{{Return: history.Never}}}, "op 0: return time 9223372036854775807 is more than 54 years from the start of the run; all times must be nanoseconds on one clock (a pending operation has outcome info)"},
		"far invoke":                {history.Of[string, string]{Ops: []op{{Invoke: -history.MaxTime - 1}}}, "op 0: invoke time -1729382256910270465 is more than 54 years from the start of the run; all times must be nanoseconds on one clock"},
		"outcome":                   {history.Of[string, string]{Ops: []op{{Outcome: 7}}}, "op 0: invalid outcome 7; must be ok, fail or info"},
		"ids":                       {history.Of[string, string]{About: history.About{IDs: []int64{1}}, Ops: []op{{}, {}}}, "there are 2 operations but 1 ids; give each operation one, or set IDs to nil"},
		"process name":              {history.Of[string, string]{About: history.About{Processes: []history.Value{history.Null}}, Ops: []op{{Process: 1}}}, "operation 0 belongs to process 1, but 1 processes have names; name them all, or set Processes to nil"},
		"origins":                   {history.Of[string, string]{About: history.About{Origins: lines(0, 1, 2, 3)}, Ops: []op{{}}}, "there are 1 operations but 2 origins; give each operation one, or set Origins to nil"},
		"same id":                   {history.Of[string, string]{About: history.About{IDs: []int64{4, 2, 4}}, Ops: []op{{}, {}, {}}}, "op 4: duplicate id: operation 0 of the list and operation 2 of the list"},
		"same id in a file":         {history.Of[string, string]{About: history.About{IDs: []int64{4, 4}, Path: "f", Origins: lines(0, 1, 2, 3)}, Ops: []op{{}, {}}}, "f:3: op 4: duplicate id: f:1 and f:3"},
		"clock error":               {history.Of[string, string]{About: history.About{Header: history.Header{ClockError: history.ClockError{All: -1}}}}, "the clock error is -1 ns; it must be between 0 and 1729382256910270464"},
		"clock error of a node":     {history.Of[string, string]{About: history.About{Header: history.Header{ClockError: history.ClockError{ByNode: map[string]int64{"b": -2}}}}}, `the clock error of node "b" is -2 ns; it must be between 0 and 1729382256910270464`},
		"node unknown":              {history.Of[string, string]{About: history.About{Header: byNode}, Ops: []op{{Node: "n1"}, {Node: "n3", Process: 1}}}, `op 1: no clock error is given for its node "n3", only for n1, n2`},
		"node missing":              {history.Of[string, string]{About: history.About{Header: byNode}, Ops: []op{{}}}, `op 0: it names no node, but the clock error is given by node, for n1, n2`},
		"instants":                  {history.Of[string, string]{About: history.About{Header: precede}, Ops: []op{{Key: "a"}, {Key: "b", Process: 1}, {Key: "a", Process: 2}}}, "op 2: it has zero duration at 0 ns, as does op 0 on the same key; with ties precede neither comes first, so use ties concurrent"},
		"instants, one failed":      {h: history.Of[string, string]{About: history.About{Header: precede}, Ops: []op{{}, {Process: 1, Outcome: history.Fail}}}},
		"instants, ties concurrent": {h: history.Of[string, string]{Ops: []op{{}, {Process: 1}}}},
		"lines without lines":       {history.Of[string, string]{About: history.About{Order: history.ByLine}, Ops: []op{{}}}, "cannot order by file: the operations have no line numbers; set Origins, or order by time"},
		"times backwards by line":   {h: history.Of[string, string]{About: history.About{Order: history.ByLine, Origins: lines(0, 1, 2, 3)}, Ops: []op{{Invoke: 9, Return: 3}, {Invoke: 1, Return: 0}}}},
		"overlap by line":           {history.Of[string, string]{About: history.About{Order: history.ByLine, Origins: lines(0, 2, 1, 3)}, Ops: []op{{Invoke: 0, Return: 1}, {Invoke: 2, Return: 3}}}, "2: op 1: process 0 invokes this operation at event 1, while its op 0 (line 1) is in flight until event 2; if the client is asynchronous, give each concurrent call its own process"},
		"backwards by line":         {history.Of[string, string]{About: history.About{Order: history.ByLine, Origins: lines(3, 2)}, Ops: []op{{}}}, "4: op 0: the operation returns at event 2, before it is invoked at event 3"},
		"no completion by line":     {history.Of[string, string]{About: history.About{Order: history.ByLine, Origins: lines(3, -1)}, Ops: []op{{}}}, "4: op 0: it is ok, but no line completes it; only an info operation has no completion"},
	} {
		t.Run(name, func(t *testing.T) {
			c.h.Format = "native" // where a return at 0 is meant
			err := history.Validate(&c.h)
			if got := message(err); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			if _, ok := err.(*history.Error); err != nil && !ok {
				t.Errorf("%T is no *Error", err)
			}
		})
	}
}

func message(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestUnrecordedAnswersAreWrittenAsNullOrRefused(t *testing.T) {
	raw := func(ops ...history.Op[history.Value, history.Value]) *history.Raw {
		return history.Pack(&history.Records{Ops: ops})
	}
	type rawOp = history.Op[history.Value, history.Value]
	h := raw(rawOp{F: "read", NoOut: true})
	if got, want := write(t, h), `{"pinyon":"history","version":1,"nil_read":"unknown"}`+"\n"+`{"process":0,"f":"read","invoke":0,"return":0,"outcome":"ok","out":null}`+"\n"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	for want, h := range map[string]*history.Raw{
		"op 0: the result of this dequeue was not recorded, which the native format supports only for read and get":     raw(rawOp{F: "dequeue", NoOut: true}),
		"op 0: the result was not recorded, and other reads returned null; the native format cannot tell the two apart": raw(rawOp{F: "read", NoOut: true}, rawOp{F: "read", Out: history.Null}),
	} {
		if err := history.WriteNative(&strings.Builder{}, h); message(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestFoldNumbers(t *testing.T) {
	h := read(t, header+`{"process":0,"f":"w","in":[1.0,{"a":2.0}],"invoke":1,"return":2,"outcome":"ok","out":2.50,"hints":{"i":1.0}}`)
	history.FoldNumbers(h)
	if o := h.Op(0); o.In.Text() != `[1,{"a":2}]` || o.Out.Text() != "2.5" || o.Hints[0].Value.Text() != "1.0" {
		t.Errorf("%s %s %s", o.In.Text(), o.Out.Text(), o.Hints[0].Value.Text())
	}
}
