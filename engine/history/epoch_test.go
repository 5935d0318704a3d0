package history_test

import (
	"strings"
	"testing"

	"pinyon/engine/history"
)

const newYear = 1767225600_000000000 // 2026-01-01T00:00:00Z

func TestUnixTimesSurviveRecordingAndConverting(t *testing.T) {
	var recorded, converted strings.Builder
	r, _ := history.NewRecorder(&recorded, &history.Header{})
	r.Note(history.Note{Name: "partition", From: newYear - 5, To: newYear + 15})
	r.Note(history.Note{Name: "kill", From: newYear + 1, To: history.Never})
	r.Call(history.Called{ID: 0, F: "put", Time: newYear})
	r.End(history.Ended{ID: 0, Time: newYear + 10})
	r.Call(history.Called{ID: 1, F: "get", Time: newYear + 20})
	quoted := strings.Replace(recorded.String(), "1767225600000000010", `"1767225600000000010"`, 1)
	if quoted == recorded.String() {
		t.Fatalf("the Recorder changed the times:\n%s", quoted)
	}
	if err := history.WriteNative(&converted, read(t, quoted)); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{recorded.String(), quoted, converted.String()} {
		h := read(t, text)
		got := [...]int64{h.Header.TimeOrigin, h.Invoke(0), h.Return(0), h.Invoke(1), h.Return(1), h.Notes[0].From, h.Notes[0].To, h.Notes[1].To}
		if got != [...]int64{newYear, 0, 10, 20, history.Never, -5, 15, history.Never} || h.Header.Started != "2026-01-01T00:00:00Z" {
			t.Errorf("times %v since %s in\n%s", got, h.Header.Started, text)
		}
	}
}

func oneCall(invoke, ret int64) *history.Records {
	return &history.Records{Ops: []history.Op[history.Value, history.Value]{{Invoke: invoke, Return: ret}}}
}

// Times that fit are left alone, because the digests of proofs cover them.
func TestUnixTimesInGo(t *testing.T) {
	for start, origin := range map[int64]int64{newYear: newYear, history.MaxTime: history.MaxTime, history.MaxTime - 10: 0} {
		typed := oneCall(start, start+10)
		typed.Notes = []history.Note{{From: start, To: start}}
		for _, h := range []history.History{typed, history.Pack(typed)} {
			v, err := history.ValidView(h)
			if err != nil || v.TimeOrigin != origin || v.Invoke[0] != start-origin || v.Return[0] != start-origin+10 {
				t.Errorf("%T from %d: %+v, %v", h, start, v, err)
			}
		}
		if typed.Notes[0].From != start || typed.Header.TimeOrigin != 0 {
			t.Error("the caller's history was changed")
		}
	}
}

func TestReturnLeftAtZero(t *testing.T) {
	for _, invoke := range []int64{-5, 0, 5, newYear} {
		h := oneCall(invoke, 0)
		h.Header.ClockError.All = 100
		if err := history.Validate(h); err == nil || !strings.Contains(err.Error(), "set Return") {
			t.Errorf("invoked at %d: %v", invoke, err)
		}
		if h.Ops[0].Outcome = history.Info; history.Validate(h) != nil {
			t.Errorf("a pending call at %d needs no Return", invoke)
		}
	}
	file := read(t, `{"pinyon":"history","version":1}`+"\n"+`{"process":0,"f":"get","invoke":0,"return":0,"outcome":"ok"}`)
	for _, h := range []history.History{file, file.Records(), oneCall(newYear, newYear)} {
		if err := history.Validate(h); err != nil {
			t.Error(err)
		}
	}
}
