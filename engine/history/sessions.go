package history

// This file decides which operations form a session. Normally each process is one, so a timeout ends a session. With
// SessionsByClient, the processes of one client are joined. Only the View shows that: the history keeps its recorded
// processes, and with them the rule that a pending operation is the last of its process.

import (
	"cmp"
	"maps"
	"slices"

	"pinyon/internal/algo"
)

// The values of Header.Sessions.
const (
	// SessionsByProcess makes each process a session.
	SessionsByProcess = "process"
	// SessionsByClient lets a session go on after a timeout, in the next process of the same client. The pending
	// operation follows the earlier operations of the session, and precedes none of the later ones.
	SessionsByClient = "client"
)

// KeepOutOfSession makes a process a session of its own, even under SessionsByClient.
func (a *About) KeepOutOfSession(process int) {
	a.outOfSession = maps.Clone(a.outOfSession) // copies of the history share the map
	if a.outOfSession == nil {
		a.outOfSession = map[int]bool{}
	}
	a.outOfSession[process] = true
}

// NamesClients reports whether the history of v says which client some process is. Without that, SessionsByClient
// cannot join any processes.
func (v *View) NamesClients() bool { return v.recorded != nil }

// WithSessionsByClient returns v as it would be under SessionsByClient, or nil if that joins none of its sessions.
func (v *View) WithSessionsByClient() *View {
	if !v.NamesClients() || v.Sessions == SessionsByClient {
		return nil
	}
	joined := *v
	joined.Sessions = SessionsByClient
	joined.Process, joined.ProcessName = v.recorded.process.named(v.Ops, v.recorded.clientSessionNames())
	if len(joined.ProcessName) == len(algo.SortedSet(slices.Clone(v.Process))) {
		return nil
	}
	return &joined
}

// SessionTurnEnd returns the time from which the session of x may make its next call. It sorts the operations of a
// session that have the same call time. A pending operation ends its session, unless sessions go on after timeouts.
func (v *View) SessionTurnEnd(x int32) int64 {
	if v.Info[x] && v.Sessions == SessionsByClient {
		return v.Call[x]
	}
	return v.Ret[x]
}

// setSessions sets the columns of v about processes. ops are the indexes of its operations, or nil for all.
func (v *View) setSessions(about *About, c *calls, ops []int32) {
	h := &recording{About: about, calls: c}
	nameOf := h.processName
	v.Sessions = about.Header.Sessions
	if about.Clients != nil {
		v.recorded = h
		if v.Sessions == SessionsByClient {
			nameOf = h.clientSessionNames()
		}
	}
	v.Process, v.ProcessName = c.process.named(ops, nameOf)
}

// recording is a history without its inputs and outputs. Its methods identify a process by its code.
type recording struct {
	*About
	*calls
}

func (h *recording) processName(process int32) string { return h.nameOf(h.process.numberOf(process)) }

func (h *recording) client(process int32) Value { return h.ClientOf(h.process.numberOf(process)) }

// clientSessionNames returns a function that names the session of a process under SessionsByClient. A session of
// several processes has the name of its client, or that of its first process if the former could mean another session.
func (h *recording) clientSessionNames() func(process int32) string {
	first := h.firstProcesses()
	const several = -1
	meaning := map[string]int32{} // by the name of a process or client: the first process of its session, or several
	isJoined := make([]bool, len(first))
	for process, session := range first {
		isJoined[session] = isJoined[session] || session != int32(process)
		for _, name := range [...]string{h.processName(int32(process)), h.client(int32(process)).Label()} {
			if other, isKnown := meaning[name]; isKnown && other != session {
				meaning[name] = several
			} else {
				meaning[name] = session
			}
		}
	}
	return func(process int32) string {
		session := first[process]
		if name := h.client(session).Label(); isJoined[session] && meaning[name] == session {
			return name
		}
		return h.processName(session)
	}
}

// firstProcesses returns, by process, the process that begins its session under SessionsByClient.
//
// A client that makes one call at a time is one session. If calls of a client overlap, as under SplitAsync, its
// processes ran side by side. A new process then continues only a session that has ended in a timeout.
func (h *recording) firstProcesses() []int32 {
	first := algo.Identity(h.process.count)
	clock := (&Raw{About: *h.About, calls: *h.calls}).Clock()
	hasBegun := make([]bool, len(first))
	for _, ops := range h.callsOfClients(clock) {
		isSequential := h.areSequential(ops, clock)
		var timedOut []int32 // the sessions that wait for a process, with the latest on top
		for _, i := range ops {
			process := h.process.code[i]
			switch {
			case hasBegun[process]:
			case isSequential:
				first[process] = h.process.code[ops[0]]
			case len(timedOut) > 0:
				first[process] = timedOut[len(timedOut)-1]
				timedOut = timedOut[:len(timedOut)-1]
			}
			hasBegun[process] = true
			if h.outcome[i] == Info {
				timedOut = append(timedOut, first[process])
			}
		}
	}
	return first
}

// callsOfClients lists the operations of each client in session order. Of the parts of one operation, it has the first.
func (h *recording) callsOfClients(clock *Clock) (byClient [][]int32) {
	numbers := map[Value]int{}
	clientOf := make([]int, h.process.count) // by process: one more than its index in byClient, or 0
	for i, code := range h.process.code {
		isLaterPart := h.Parts != nil && i > 0 && h.Parts.Of[i] == h.Parts.Of[i-1]
		if isLaterPart || h.outOfSession[h.process.numberOf(code)] {
			continue
		}
		if clientOf[code] == 0 {
			client := h.client(code)
			if numbers[client] == 0 {
				byClient = append(byClient, nil)
				numbers[client] = len(byClient)
			}
			clientOf[code] = numbers[client]
		}
		ops := &byClient[clientOf[code]-1]
		*ops = append(*ops, int32(i))
	}
	turnEnd := func(i int32) int64 { // as View.SessionTurnEnd
		if h.outcome[i] == Info {
			return clock.CallTime(int(i))
		}
		return clock.ReturnTime(int(i))
	}
	for _, ops := range byClient {
		algo.Sort32StableFunc(ops, func(a, b int32) int {
			byCall := cmp.Compare(clock.CallTime(int(a)), clock.CallTime(int(b)))
			return cmp.Or(byCall, cmp.Compare(turnEnd(a), turnEnd(b)))
		})
	}
	return byClient
}

// areSequential reports whether the operations of a client, in session order, change to another process only after a
// timeout, or after a call that had certainly returned.
func (h *recording) areSequential(ops []int32, clock *Clock) bool {
	for k := 1; k < len(ops); k++ {
		a, b := ops[k-1], ops[k]
		if h.process.code[a] != h.process.code[b] && h.outcome[a] != Info && !clock.ReturnedBefore(int(a), int(b)) {
			return false
		}
	}
	return true
}
