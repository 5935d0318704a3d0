package pipeline_test

// These tests explain a violation of a model program that asks for its keys, and fails in some states.

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/modelprogram"
)

const deskCount, ticketCount, deskRoom = 8, 12, 2

// handover gives a ticket to another desk.
type handover struct{ Ticket, To string }

// desks has the tickets of each desk, and for each ticket a list with its one desk.
type desks map[string][]string

func firstDesks() desks {
	d := desks{}
	for i := range ticketCount {
		ticket, desk := fmt.Sprint("t", i), fmt.Sprint("d", i%deskCount)
		d[ticket] = []string{desk}
		d[desk] = append(d[desk], ticket)
	}
	return d
}

// move makes a handover, whether or not there is room.
func (d desks) move(h handover) {
	from := d[h.Ticket][0]
	d[from] = slices.DeleteFunc(d[from], func(ticket string) bool { return ticket == h.Ticket })
	d[h.To] = append(d[h.To], h.Ticket)
	slices.Sort(d[h.To])
	d[h.Ticket] = []string{h.To}
}

type deskRequest struct {
	Call  string
	State desks
	In    handover
	Out   *string
}

// deskReply is the model. A handover returns the desk that the ticket has left, or "full".
func deskReply(q deskRequest) map[string]any {
	if q.Call == "describe" {
		return map[string]any{"name": "desks", "keys": "on-demand", "initial": firstDesks()}
	}
	if _, isSent := q.State[q.In.Ticket]; !isSent {
		return map[string]any{"need": []string{q.In.Ticket, q.In.To}}
	}
	from := q.State[q.In.Ticket][0]
	if _, isSent := q.State[from]; !isSent {
		return map[string]any{"need": []string{from}}
	}
	if !slices.Contains(q.State[from], q.In.Ticket) {
		return map[string]any{"error": "the ticket is not at its desk"}
	}
	out, changes := "full", desks{}
	if len(q.State[q.In.To]) < deskRoom {
		q.State.move(q.In)
		out, changes = from, q.State
	}
	if q.Out != nil && *q.Out != out {
		return map[string]any{"next": []desks{}}
	}
	return map[string]any{"next": []desks{changes}}
}

// racingHandovers returns a history in which two overlapping calls twice take the last place at a desk.
func racingHandovers(seed uint64) string {
	const calls, callsPerRace = 150, 60
	random := rand.New(rand.NewPCG(seed, 0))
	d := firstDesks()
	text := `{"pinyon":"history","version":1}` + "\n"
	record := func(process, at int, h handover, hasRoom bool) {
		out := "full"
		if hasRoom {
			out = d[h.Ticket][0]
			d.move(h)
		}
		text += fmt.Sprintf(`{"process":%d,"f":"move","in":{"ticket":%q,"to":%q},"out":%q,"invoke":%d,"return":%d,`+
			`"outcome":"ok"}`+"\n", process, h.Ticket, h.To, out, 10*at+process, 10*at+5+process)
	}
	ticket := func() string { return fmt.Sprint("t", random.IntN(ticketCount)) }
	nextRace := callsPerRace
	for at := range calls {
		to := fmt.Sprint("d", random.IntN(deskCount))
		first, second := handover{ticket(), to}, handover{ticket(), to}
		isRace := at >= nextRace && len(d[to]) == deskRoom-1 && first != second &&
			d[first.Ticket][0] != to && d[second.Ticket][0] != to
		record(0, at, first, len(d[to]) < deskRoom)
		if isRace {
			record(1, at, second, true)
			nextRace += callsPerRace
		}
	}
	return text
}

// explainHandovers returns the report of a violation, with reply as the model program.
func explainHandovers(t *testing.T, text string, reply func(deskRequest) map[string]any) string {
	t.Helper()
	requests, stdin := io.Pipe()
	stdout, replies := io.Pipe()
	go func() {
		defer replies.Close()
		for decoder := json.NewDecoder(requests); ; {
			var q deskRequest
			if decoder.Decode(&q) != nil || json.NewEncoder(replies).Encode(reply(q)) != nil {
				return
			}
		}
	}()
	stop := func() string {
		stdin.Close()
		return "exit status 0"
	}
	defer stop()
	process := modelprogram.Process{Stdin: stdin, Stdout: stdout, Stop: stop, Stderr: new(modelprogram.Tail)}
	program, err := modelprogram.Connect(process, "desks", false)
	if err != nil {
		t.Fatal(err)
	}
	h, err := history.ReadNative("desks.jsonl", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	r, err := pinyon.CheckRaw(t.Context(), h, pinyon.Options{Definitions: pinyon.Definitions{Model: program.Entry()}})
	if err != nil || r.Kind != pinyon.Violation {
		t.Fatal(r, err)
	}
	return r.String()
}

// The search for causes puts together states that no order of the calls leads to. The errors of the model there must not
// use up its work.
func TestARaceIsNamedAlthoughTheModelFailsInMixedStates(t *testing.T) {
	var failures atomic.Int64
	report := explainHandovers(t, racingHandovers(0), func(q deskRequest) map[string]any {
		reply := deskReply(q)
		if q.Call == "describe" {
			reply["accepts_edited_states"] = true
		} else if reply["error"] != nil {
			failures.Add(1)
		}
		return reply
	})
	if !strings.Contains(report, "race, move is not atomic") || failures.Load() == 0 {
		t.Errorf("after %d failures of the model:\n%s", failures.Load(), report)
	}
}

// Both calls of the race change one list, so it takes an edited value to test that cause.
func TestARaceThatCannotBeTestedGetsAdviceAndNoOtherName(t *testing.T) {
	report := explainHandovers(t, racingHandovers(0), deskReply)
	if !strings.Contains(report, "impossible result") || !strings.Contains(report, `add "accepts_edited_states"`) {
		t.Error(report)
	}
}

func TestAServiceThatFailsWithoutAResultIsToldOfUntestedCauses(t *testing.T) {
	report := explainHandovers(t, racingHandovers(0), func(q deskRequest) map[string]any {
		if q.Call != "describe" && q.Out == nil {
			return map[string]any{"error": "no result"}
		}
		return deskReply(q)
	})
	if !strings.Contains(report, "Some causes could not be tested") {
		t.Error(report)
	}
}
