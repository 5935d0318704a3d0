package history

// This file decides which processes of a client are one session under SessionsByClient.
//
// Two processes clash if a call of one overlaps a call of the other, or if a step of the clock may have swapped two of
// their calls. A pending call counts as an instant. Each process, in the order of their first calls, joins a session of
// its client in which no process clashes with it. So a client that makes one call at a time is one session, and the
// processes that SplitAsync has separated stay apart. Like SplitAsync, a process that has a choice takes the session
// that was busy last.

import (
	"cmp"
	"slices"

	"pinyon/internal/algo"
)

// turn is the time for which a call kept its process busy, on the clock that orders the history.
type turn struct {
	op, process int32
	call, end   int64
}

// firstProcesses returns, by process, the process that begins its session.
func (h *recording) firstProcesses() []int32 {
	first := algo.Identity(h.process.count)
	hasBegun := make([]bool, len(first))
	busyUntil := make([]int64, len(first)) // by the first process of a session
	for _, turns := range h.turnsOfClients() {
		clashes := h.clashesAmong(turns)
		var sessions []int32
		for _, t := range turns {
			if !hasBegun[t.process] {
				hasClash := map[int32]bool{} // by session
				for other := range clashes[t.process] {
					hasClash[first[other]] = true
				}
				candidates := slices.DeleteFunc(slices.Clone(sessions), func(session int32) bool { return hasClash[session] })
				if len(candidates) == 0 {
					sessions = append(sessions, t.process)
				} else {
					byEnd := func(a, b int32) int { return cmp.Compare(busyUntil[a], busyUntil[b]) }
					first[t.process] = slices.MaxFunc(candidates, byEnd)
				}
				hasBegun[t.process] = true
			}
			busyUntil[first[t.process]] = t.end
		}
	}
	return first
}

// turnsOfClients lists the turns of each client in session order, as View.SessionTurnEnd sorts them. The parts of one
// operation have one turn.
func (h *recording) turnsOfClients() (byClient [][]turn) {
	isKeptOut := map[int]bool{}
	for list := h.outOfSession; list != nil; list = list.rest {
		isKeptOut[list.process] = true
	}
	const none = -1
	clientOf := slices.Repeat([]int32{none}, h.process.count) // by process: its index in byClient
	indexes := map[Value]int32{}
	for process := range int32(h.process.count) {
		if !isKeptOut[h.process.numberOf(process)] {
			clientOf[process], _ = algo.Number(indexes, h.client(process))
		}
	}
	byClient = make([][]turn, len(indexes))
	for i, process := range h.process.code {
		isLaterPart := h.Parts != nil && i > 0 && h.Parts.Of[i] == h.Parts.Of[i-1]
		if isLaterPart || clientOf[process] == none {
			continue
		}
		call, end := h.interval(i)
		if h.outcome[i] == Info {
			end = call
		}
		turns := &byClient[clientOf[process]]
		*turns = append(*turns, turn{op: int32(i), process: process, call: call, end: end})
	}
	for _, turns := range byClient {
		algo.SortStableFunc(turns, func(a, b turn) int {
			return cmp.Or(cmp.Compare(a.call, b.call), cmp.Compare(a.end, b.end))
		})
	}
	return byClient
}

// clashesAmong returns, by process, the set of those that clash with it. turns are those of one client, in session
// order.
//
// As in AbsorbClockSteps, the times of two calls within the clock error are trusted only if the history lists the
// calls in the same order.
func (h *recording) clashesAmong(turns []turn) map[int32]map[int32]bool {
	var slack int64 // how far the client's clock may have stepped back
	if h.Order == ByTime && h.Header.ClockError.ByNode == nil {
		slack = h.Header.ClockError.All
	}
	clashes := map[int32]map[int32]bool{}
	// recent has one turn for each process that a further call may still clash with. That is its latest, but with the
	// highest index of any as op.
	var recent []turn
	for _, t := range turns {
		latest := t
		recent = slices.DeleteFunc(recent, func(earlier turn) bool {
			if earlier.process == t.process {
				latest.op = max(t.op, earlier.op)
				return true
			}
			// Without slack, this also drops a call that ends at the instant of t, of which there may be very many.
			return earlier.end+slack < t.call || slack == 0 && earlier.end == t.call
		})
		if clashes[t.process] == nil {
			clashes[t.process] = map[int32]bool{}
		}
		known := clashes[t.process]
		for _, earlier := range recent {
			doesClash := earlier.end > t.call || slack > 0 && earlier.op > t.op
			if doesClash && !known[earlier.process] {
				known[earlier.process] = true
				clashes[earlier.process][t.process] = true
			}
		}
		recent = append(recent, latest)
	}
	return clashes
}
