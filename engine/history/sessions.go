package history

// This file tells a View which operations form a session. Normally each process is one, so a timeout ends a session.
// With SessionsByClient, the processes of one client are joined (sessions_join.go). Only the View shows that. The
// history keeps its recorded processes, and with them the rule that a pending operation is the last of its process.

import (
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
	a.outOfSession = &processList{process: process, rest: a.outOfSession}
}

// processList is a list of process numbers that never changes, so that copies of a history can share it.
type processList struct {
	process int
	rest    *processList
}

// NoticeOfSeparateSessions returns a notice if h is under SessionsByClient, and some client has several sessions.
func NoticeOfSeparateSessions(h *Raw) string {
	if h.Header.Sessions != SessionsByClient || h.Clients == nil {
		return ""
	}
	recorded := &recording{About: &h.About, calls: &h.calls}
	sessionOf := map[Value]int32{} // by client
	for process, session := range recorded.firstProcesses() {
		client := recorded.client(int32(process))
		if other, isKnown := sessionOf[client]; isKnown && other != session {
			return "client " + client.Label() + " has several sessions, because some of its calls overlap, " +
				"or are in no certain order"
		}
		sessionOf[client] = session
	}
	return ""
}

// NamesClients reports whether the history of v says which client some process is. Without that, SessionsByClient
// cannot join any processes.
func (v *View) NamesClients() bool { return v.recorded != nil }

// WithSessionsByClient returns v as it would be under SessionsByClient, or nil if that joins none of its sessions.
func (v *View) WithSessionsByClient() *View {
	if v.recorded == nil || v.recorded.Clients == nil || v.Sessions == SessionsByClient {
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
	// In a table, a client keeps its name after a timeout, and so Clients is nil only if none went on.
	if about.Clients != nil || about.Format == "table" {
		v.recorded = h
	}
	if about.Clients != nil && v.Sessions == SessionsByClient {
		nameOf = h.clientSessionNames()
	}
	v.Process, v.ProcessName = c.process.named(ops, nameOf)
}

// recording is a history without its inputs and outputs. Its methods identify a process by its code.
type recording struct {
	*About
	*calls
}

func (h *recording) processName(process int32) string {
	return h.ProcessValue(h.process.numberOf(process)).Label()
}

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
