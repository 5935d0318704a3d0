package main

import (
	"bytes"
	"encoding/json"
	"io"
	"testing"

	"github.com/hashicorp/raft"
)

func apply(m *machine, entry string) string {
	answer, _ := json.Marshal(m.Apply(&raft.Log{Index: m.Applied + 1, Data: []byte(entry)}))
	return string(answer)
}

func TestCommands(t *testing.T) {
	m := newMachine()
	for _, step := range [][2]string{
		{`{"op":"get"}`, `{"value":null,"wrote":false}`},
		{`{"op":"cas","expect":0,"value":1}`, `{"value":null,"wrote":false}`},
		{`{"op":"cas","value":2}`, `{"value":null,"wrote":true}`},
		{`{"op":"cas","value":3}`, `{"value":2,"wrote":false}`},
		{`{"op":"cas","expect":2,"value":4}`, `{"value":2,"wrote":true}`},
		{`{"op":"put","value":5}`, `{"value":4,"wrote":true}`},
		{`{"op":"get"}`, `{"value":5,"wrote":false}`},
	} {
		if got := apply(m, step[0]); got != step[1] {
			t.Errorf("%s: got %s, want %s", step[0], got, step[1])
		}
	}
}

func TestDivergedMachinesDifferUntilOneIsRestored(t *testing.T) {
	a := newMachine()
	b := newMachine()
	apply(a, `{"op":"put","key":"a"}`)
	apply(b, `{"op":"put","key":"b"}`)
	if a.state() == b.state() {
		t.Errorf("both have the state %s", a.state())
	}
	saved, err := a.Snapshot()
	if err == nil {
		err = b.Restore(io.NopCloser(bytes.NewReader(saved.(snapshot))))
	}
	if err != nil || a.state() != b.state() || len(b.Values) != 1 {
		t.Errorf("restored %+v from %+v: %v", b.contents, a.contents, err)
	}
}
