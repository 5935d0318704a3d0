package retries

// A client goes on as a new process after a timeout, because nothing orders its next call after the pending one. Once
// a retry is answered, that call is no longer pending. This file makes the two processes one again, so that the levels
// without real time still know that the client's later reads must see its write.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
)

// assignSessions changes the processes of out, whose operations are those with the indexes kept.
func (j joiner) assignSessions(requests []request, kept []int32, out *Joined) {
	sessionOf := j.continuedSessions(requests, kept)
	sizes := map[int]int{}
	for i := range out.Len() {
		out.SetProcess(i, sessionOf(out.Process(i)))
		sizes[out.Process(i)]++
	}
	out.Processes = slices.Clip(out.Processes) // the recorded history shares both lists
	out.Clients = slices.Clone(out.Clients)
	schedules := schedulesOf(out.Raw)
	for _, r := range requests {
		at, _ := slices.BinarySearch(kept, int32(r.first))
		// What a store tells one client need not follow the earlier calls of another. A disputed request has become
		// pending, and so must be the last of its process.
		if r.dispute != nil || r.answer >= 0 && j.client(r.answer) != j.client(r.first) {
			sizes[out.Process(at)]--
			detach(out.Raw, at)
		} else if r.answer >= 0 && sizes[out.Process(at)] == 1 {
			// An attempt that --answer has made pending is alone in its process, and its client goes on in the old one.
			session := sessionOf(j.Process(r.answer))
			followsAnswer := func(i int) bool { return j.compareCalls(r.answer, int(kept[i])) < 0 }
			if session != out.Process(at) && sizes[session] > 0 && schedules.reserve(session, at, followsAnswer) {
				sizes[out.Process(at)]--
				sizes[session]++
				out.SetProcess(at, session)
			}
		}
		isElsewhere := func(i int) bool {
			session := sessionOf(j.Process(i))
			return session != out.Process(at) && sizes[session] > 0
		}
		if !slices.ContainsFunc(j.having(history.OK, r), isElsewhere) {
			continue
		}
		out.LeftSession = cmp.Or(out.LeftSession, j.Where(r.first))
		// The request overlaps later calls of its client, and would keep their process from joining the earlier one.
		if j.Header.Sessions == history.SessionsByClient && sizes[out.Process(at)] > 1 {
			sizes[out.Process(at)]--
			detach(out.Raw, at)
		}
	}
}

// schedules says when each process of a history is busy.
type schedules struct {
	joiner
	calls map[int][]int // by process, its operations in the order of their calls
}

func schedulesOf(h *history.Raw) schedules {
	s := schedules{joiner: newJoiner(h), calls: map[int][]int{}}
	for i := range h.Len() {
		s.calls[h.Process(i)] = append(s.calls[h.Process(i)], i)
	}
	for _, ops := range s.calls {
		slices.SortFunc(ops, s.compareCalls)
	}
	return s
}

// reserve adds the completed operation i to the schedule of a process, or returns false if the process is busy then.
// mayFollow must accept the next operation of the process, since equal times do not show that it came after a retry.
func (s schedules) reserve(process, i int, mayFollow func(int) bool) bool {
	precedes := func(a, b int) bool {
		return s.Outcome(a) != history.Info && s.clock.ReturnTime(a) <= s.clock.CallTime(b)
	}
	ops := s.calls[process]
	at, _ := slices.BinarySearchFunc(ops, i, s.compareCalls)
	if at > 0 && !precedes(ops[at-1], i) || at < len(ops) && !(precedes(i, ops[at]) && mayFollow(ops[at])) {
		return false
	}
	s.calls[process] = slices.Insert(ops, at, i)
	return true
}

// detach gives operation i a new process of the same client, which is a session of its own.
func detach(h *history.Raw, i int) {
	client := h.ClientOf(h.Process(i))
	h.SetProcess(i, len(h.Processes))
	h.Processes = append(h.Processes, history.String(fmt.Sprintf("%s (op %d)", client.Label(), h.ID(i))))
	_ = h.SetClient(h.Process(i), client) // this cannot fail for a new process
	h.KeepOutOfSession(h.Process(i))
}

// continuedSessions returns a function that gives the earliest process whose session a process continues.
func (j joiner) continuedSessions(requests []request, kept []int32) func(process int) int {
	firstOp := map[int]int{} // by process
	for _, i := range kept {
		process := j.Process(int(i))
		if first, ok := firstOp[process]; !ok || j.compareCalls(int(i), first) < 0 {
			firstOp[process] = int(i)
		}
	}
	// continues leads from a process to one whose first operation is earlier, so it has no cycle.
	continues := map[int]int{}
	for _, r := range requests {
		if r.answer < 0 || j.Outcome(r.first) != history.Info {
			continue
		}
		before := j.Process(r.first)
		after := j.Process(r.answer)
		next, hasNext := firstOp[after]
		// A call that the client made between the attempts overlaps the request, and cannot share its process.
		waited := hasNext && j.compareCalls(r.answer, next) < 0 && j.clock.ReturnTime(r.answer) <= j.clock.CallTime(next)
		if waited && j.ClientOf(before) == j.ClientOf(after) {
			continues[after] = before
		}
	}
	var earliest func(process int) int
	earliest = func(process int) int {
		before, ok := continues[process]
		if !ok {
			return process
		}
		continues[process] = earliest(before) // shortens the chain of a client with many timeouts
		return continues[process]
	}
	return earliest
}
