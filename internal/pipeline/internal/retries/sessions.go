package retries

// A client goes on as a new process after a timeout, because nothing orders its next call after the pending one. Once
// a retry is answered, that call is no longer pending. This file makes the two processes one again, so that the levels
// without real time still know that the client's later reads must see its write.

import "pinyon/engine/history"

// continueSessions changes the processes of out, whose operations are those with the indexes kept.
func (j joiner) continueSessions(requests []request, kept []int32, out *history.Raw) {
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
		waited := hasNext && j.compareCalls(r.answer, next) < 0 && j.end(r.answer) <= j.call(next)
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
	for i := range out.Len() {
		out.SetProcess(i, earliest(out.Process(i)))
	}
}
