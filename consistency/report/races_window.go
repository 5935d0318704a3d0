package report

import (
	"fmt"
	"strings"
)

// RaceWindow says where in one call a pause lets the other do harm. Its statements have no values.
type RaceWindow struct {
	// Operation is the name of the call that was paused. Call is 0 if that is A, and 1 if it is B.
	Operation string `json:"operation"`
	Call      int    `json:"call"`
	// After and Before are the statements at the ends of the window. Before is "reply" if none follows.
	After  string `json:"after"`
	Before string `json:"before"`
	// Rounds counts those that have tested the pause that confirmed the race, and Races of them fit no serial order.
	Races  int `json:"races"`
	Rounds int `json:"rounds"`
	// HarmsAlone says that the pause does the harm even if the other call comes only afterwards.
	HarmsAlone bool `json:"harms_alone,omitempty"`
	// OtherWaits says that the other call could not end within the pause.
	OtherWaits bool `json:"other_waits,omitempty"`
	// Statements has those that A and B each make if they come first.
	Statements [2][]RaceStatement `json:"statements"`
	// These are indexes into the Statements of the paused call. The pause that confirmed the race follows PauseIndex.
	AfterIndex  int `json:"after_index"`
	BeforeIndex int `json:"before_index"`
	PauseIndex  int `json:"pause_index"`
	// Round has what the calls have sent in the round of the example. AfterNumber and BeforeNumber are the numbers of the
	// window's ends there, or 0 if they were not sent.
	Round        []RaceStep `json:"round,omitempty"`
	AfterNumber  int        `json:"after_number,omitempty"`
	BeforeNumber int        `json:"before_number,omitempty"`
}

// RaceStep is a statement of a round with a pause.
type RaceStep struct {
	RaceStatement
	// Call is 0 for A, and 1 for B. Number counts the statements of that call, from 1.
	Call   int       `json:"call"`
	Number int       `json:"number"`
	Phase  RacePhase `json:"phase"`
	// Connection numbers the connections on which the call has sent SQL, from 1. It is 0 for Redis.
	Connection int `json:"connection,omitempty"`
	// Rows is the number of rows that the statement changed or returned, or nil if the server has not said.
	Rows      *int `json:"rows,omitempty"`
	HasFailed bool `json:"failed,omitempty"`
	IsUndone  bool `json:"rolled_back,omitempty"`
	// IsExtra says that the call does not send the statement so often if it is made alone.
	IsExtra bool `json:"extra,omitempty"`
}

// RacePhase says when a statement came.
type RacePhase string

// The phases of a round with a pause.
const (
	BeforePause RacePhase = "before"
	DuringPause RacePhase = "during"
	AfterPause  RacePhase = "after"
)

// Result words what is known of a statement apart from its text, or returns "".
func (s RaceStep) Result() string {
	var parts []string
	add := func(holds bool, text string) {
		if holds {
			parts = append(parts, text)
		}
	}
	if s.Rows != nil {
		parts = append(parts, counted(*s.Rows, "row", "rows"))
	}
	add(s.HasFailed, "failed")
	add(s.IsUndone, "rolled back")
	add(s.Connection > 1, fmt.Sprint("on its connection ", s.Connection))
	add(s.IsExtra, "not sent if the call is alone")
	return strings.Join(parts, "; ")
}

// RaceStatement is a statement of SQL or a command of Redis.
type RaceStatement struct {
	Text string `json:"text"`
	// Conflicts says that it names a table or a key which the other call changes, or the reverse, or commits such a change.
	Conflicts bool `json:"conflicts"`
}

// Lines says in words where the window lies.
func (w *RaceWindow) Lines() []string {
	paused := 'A' + w.Call
	other := 'B' - w.Call
	times := fmt.Sprintf("%d of %d times", w.Races, w.Rounds)
	headline := fmt.Sprintf("%c does harm (%s) if it comes", other, times)
	if w.HarmsAlone {
		headline = fmt.Sprintf("A pause does harm (%s) even without %c, as when a job or a timeout overtakes %c, if it comes",
			times, other, paused)
	}
	end := func(word, text string, number int) string {
		if number > 0 {
			text += fmt.Sprintf("  (statement %d)", number)
		}
		return fmt.Sprintf("  %-6s %c's %s", word, paused, text)
	}
	return []string{headline, end("after", w.After, w.AfterNumber), end("before", w.Before, w.BeforeNumber)}
}

// describePauses says what the pauses have forced, or returns "" if there were none.
func (p *RacePair) describePauses() string {
	if p.Pauses == 0 {
		return ""
	}
	text := fmt.Sprintf("%s, at %s of which the other call had to wait for a lock",
		counted(p.Pauses, "pause", "pauses"), number(p.PausesAtLock))
	if p.PausesOutside > 0 {
		text += ", and " + number(p.PausesOutside) + " at which it waited outside the databases"
	}
	return text
}
