package race

import (
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/internal/algo"
	"pinyon/internal/dbproxy"
)

// This file tells which call has sent each statement of a round with a pause. The proxy does not know, but the pause
// does most of the work: before it only one call was running, and during it only the other.

// A sending is a statement with the call that has sent it.
type sending struct {
	dbproxy.Statement
	client int
}

// sendingsOf returns the statements of a round in the order in which they reached the databases. The pause began after
// the first held of them, and ended after the first released.
func sendingsOf(r *round) (sendings []sending, held, released int) {
	log := r.log.Statements
	paused := r.Pause.Client
	held = r.log.HeldAt
	released = r.log.ReleasedAt
	lastUser := map[int]int{} // by connection
	for i, s := range log {
		client, isKnown := lastUser[s.Connection]
		switch {
		case held <= i && i < released:
			client = 1 - paused
		// If the other call has had to wait, both go on together. Each keeps its connection, unless it is one to Redis.
		case i < held || r.pauseOutcome() == Ended || !isKnown || s.IsRedis:
			client = paused
		}
		lastUser[s.Connection] = client
		sendings = append(sendings, sending{s, client})
	}
	if point := r.Pause.Point; !point.HoldsReply {
		// The proxy logs a statement when it arrives, also if it then holds it.
		if at := nthOfShape(log, point.Shape, point.Nth); 0 <= at && at < held {
			one := sendings[at]
			sendings = slices.Insert(slices.Delete(sendings, at, at+1), released-1, one)
			return sendings, held - 1, released - 1
		}
	}
	return sendings, held, released
}

// nthOfShape returns the index of a statement that has n others of its shape before it, or -1.
func nthOfShape(log []dbproxy.Statement, shape string, n int) int {
	return slices.IndexFunc(log, func(s dbproxy.Statement) bool {
		if s.Shape == shape {
			n--
		}
		return n < 0
	})
}

// drawRound sets the Round of a window, and the numbers of its ends.
func (rp reporter) drawRound(w *report.RaceWindow, r *round) {
	sendings, held, released := sendingsOf(r)
	var sent [2][]dbproxy.Statement // so far, by client
	var connections [2][]int
	for i, s := range sendings {
		write := r.Calls[s.client].Write
		isAlike := func(other dbproxy.Statement) bool { return other.Shape == s.Shape }
		timesAlone := algo.Count(rp.traces[write], func(other statement) bool { return isAlike(other.Statement) })
		if timesAlone == 0 && slices.Contains(rp.api.BackgroundShapes, s.Shape) {
			continue
		}
		sent[s.client] = append(sent[s.client], s.Statement)
		step := report.RaceStep{
			Call: s.client, Number: len(sent[s.client]), Phase: report.AfterPause, HasFailed: s.HasFailed,
			IsUndone: s.IsUndone && !s.HasFailed && len(s.Changes) > 0, IsExtra: algo.Count(sent[s.client], isAlike) > timesAlone,
		}
		step.Text = s.Text
		if command, _, hasKey := strings.Cut(s.Text, " "); s.IsRedis && hasKey && timesAlone == 0 {
			step.Text = command + " ?" // a key may be shown only if it was the same in two rounds
		}
		if !s.IsRedis {
			connections[s.client] = algo.AppendNew(connections[s.client], s.Connection)
			step.Connection = slices.Index(connections[s.client], s.Connection) + 1
		}
		if len(s.Names) > 0 {
			step.Rows = s.Rows
		}
		step.Conflicts = s.IsCommit || conflicting([]statement{{Statement: s.Statement}}, rp.statements[r.Calls[1-s.client].Write]) != nil
		if i < held {
			step.Phase = report.BeforePause
		} else if i < released {
			step.Phase = report.DuringPause
		}
		w.Round = append(w.Round, step)
	}
	trace := rp.traces[w.Operation]
	numberOf := func(index int) int {
		if index == len(trace) {
			return 0
		}
		point := pointAt(trace, index)
		return nthOfShape(sent[w.Call], point.Shape, point.Nth) + 1
	}
	w.AfterNumber = numberOf(w.AfterIndex)
	w.BeforeNumber = numberOf(w.BeforeIndex)
}
