package main

import (
	"bytes"
	"encoding/json"
	"io"
	"testing"

	"github.com/hashicorp/raft"
)

func apply(m *machine, entry string) string {
	answer, _ := json.Marshal(m.Apply(&raft.Log{Term: 1, Index: m.Applied + 1, Data: []byte(entry)}))
	return string(answer)
}

func TestCommands(t *testing.T) {
	m := newMachine()
	for _, step := range [][2]string{
		{`{"op":"get"}`, `{"value":null,"wrote":false,"term":1,"index":1}`},
		{`{"op":"cas","expect":0,"value":1}`, `{"value":null,"wrote":false,"term":1,"index":2}`},
		{`{"op":"cas","value":2}`, `{"value":null,"wrote":true,"term":1,"index":3}`},
		{`{"op":"cas","value":3}`, `{"value":2,"wrote":false,"term":1,"index":4}`},
		{`{"op":"cas","expect":2,"value":4}`, `{"value":2,"wrote":true,"term":1,"index":5}`},
		{`{"op":"put","value":5}`, `{"value":4,"wrote":true,"term":1,"index":6}`},
		{`{"op":"get"}`, `{"value":5,"wrote":false,"term":1,"index":7}`},
		{`{"op":"add","value":1000000}`, `{"value":5,"wrote":true,"term":1,"index":8}`},
		{`{"op":"get"}`, `{"value":12,"wrote":false,"term":1,"index":9}`},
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

func TestResultNamesItsOwnEntryAfterARestore(t *testing.T) {
	leader := newMachine()
	apply(leader, `{"op":"put","value":5}`)
	saved, err := leader.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	follower := newMachine()
	if err := follower.Restore(io.NopCloser(bytes.NewReader(saved.(snapshot)))); err != nil {
		t.Fatal(err)
	}
	// The library passes only commands to Apply, so the index skips the entry that a new leader begins with.
	got := follower.Apply(&raft.Log{Term: 2, Index: 3, Data: []byte(`{"op":"get"}`)}).(result)
	if got.Term != 2 || got.Index != 3 || got.Value == nil || *got.Value != 5 {
		t.Errorf("got %+v, want the value 5 at term 2 and index 3", got)
	}
}
