package models

// This file finds out when nodes crashed, for the models in which a crash excuses something: extent, where it may undo
// writes that were not synced, and rw-mutex with a time to live, where it ends a hold.
//
// A history tells of crashes in its notes. A history.Note is an event that is no operation, such as a fault that the
// test injected. It has a name ("kill"), a detail that says which nodes it hit, and the times From and To. A note may
// name a client in place of a node; below, "node" means either.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/models/internal/decode"
)

// crash is one crash of one node.
type crash struct {
	name string // of the node
	// when it crashed
	at      int64
	restart int64 // history.Never if no note tells of one
	// lastAlive is the node's last sign of life up to the time at. If it never restarted, it is the last in the
	// whole history.
	lastAlive int64
}

// crashes are what a history says about the lives of its nodes.
type crashes struct {
	byName    map[string][]*crash // in the order of time
	lastAlive map[string]int64    // the last sign of life of each node
	slack     int64               // how far the clock of a note may differ from that of an operation
}

// NamesNodes reports whether a note with this name says that the nodes in its detail crashed or restarted. The
// models extent and rw-mutex read such notes.
func NamesNodes(note string) bool { return isCrash(note) || isRestart(note) }

// isCrash reports whether the name of a note has a word for a crash, as "kill-primary" and "power failure" have.
func isCrash(note string) bool {
	return slices.ContainsFunc(strings.FieldsFunc(opname.Fold(note), func(r rune) bool {
		return r < 'a' || r > 'z'
	}), func(word string) bool {
		return slices.Contains([]string{"crash", "crashed", "kill", "killed", "sigkill", "power"}, word)
	})
}

func isRestart(note string) bool {
	return slices.Contains([]string{"restart", "restarted", "start", "started"}, opname.Fold(note))
}

// readCrashes reads the notes of the whole recording. The signs of life of a node are the calls and returns of its
// completed operations. Other calls do not count, because a node that is cut off goes on calling.
func readCrashes(r *decode.Reading, o decode.Options) *crashes {
	const maxNotices = 3
	h := cmp.Or(o.Recording, r.History)
	r.Provisional = "a crash that has not been recorded yet may explain it"
	c := &crashes{byName: map[string][]*crash{}, lastAlive: map[string]int64{}, slack: h.Clock().OutsideSkew()}
	signsOfLife := map[string][]int64{} // by node
	for i := range h.Len() {
		// An operation counts for its node and for its client. NodeOf is h.Node(i), or the client if no node was
		// recorded.
		for _, name := range slices.Compact([]string{decode.NodeOf(h, i), decode.ClientName(h, i)}) {
			if signsOfLife[name] == nil {
				signsOfLife[name] = []int64{-history.MaxTime} // before any real time, so that no list is empty
			}
			if h.Outcome(i) == history.OK {
				signsOfLife[name] = append(signsOfLife[name], h.Invoke(i), h.Return(i))
			}
		}
	}
	notes := slices.Clone(h.Notes)
	algo.SortStableFunc(notes, func(a, b history.Note) int { return cmp.Compare(a.From, b.From) })
	for _, note := range notes {
		names := slices.DeleteFunc(NamesIn(note.Detail), func(name string) bool { return signsOfLife[name] == nil })
		if len(names) == 0 && isCrash(note.Name) && len(r.Notices) < maxNotices {
			r.Notice(`the note %q with the detail %s names no node that has operations, `+
				`so it cannot explain any lost data; expected e.g. {"node": "n1"}`, note.Name, decode.Brief(note.Detail))
		}
		for _, name := range names {
			c.add(name, note)
		}
	}
	for name, times := range signsOfLife {
		algo.Sort64(times)
		c.lastAlive[name] = times[len(times)-1]
		for _, crash := range c.byName[name] {
			upToCrash, _ := slices.BinarySearch(times, crash.at+1)
			if crash.restart == history.Never {
				crash.lastAlive = c.lastAlive[name]
			} else if upToCrash > 0 {
				crash.lastAlive = times[upToCrash-1]
			}
		}
	}
	return c
}

// add applies a note to the named node. A crash whose note has a duration ends with a restart. Notes must be added in
// the order of time.
func (c *crashes) add(name string, note history.Note) {
	switch {
	case isCrash(note.Name):
		k := &crash{name: name, at: note.From, lastAlive: note.From, restart: history.Never}
		if note.To > note.From {
			k.restart = note.To
		}
		c.byName[name] = append(c.byName[name], k)
	case isRestart(note.Name):
		for _, k := range c.byName[name] {
			k.restart = min(k.restart, note.From)
		}
	}
}

// NamesIn lists what may be nodes in a note's detail: a name, several, a field
// such as "node", or the keys of a map.
func NamesIn(v history.Value) []string {
	named := decode.FieldOf(v, "node", "nodes", "client", "process", "victim", "target", "targets")
	if named != history.Absent {
		return NamesIn(named)
	}
	elems, isList := v.Elems()
	members, isObject := v.Members()
	for _, m := range members {
		elems = append(elems, m.Key)
	}
	switch name := decode.BareName(v); {
	case isList || isObject:
		return algo.Map(elems, decode.BareName)
	case strings.HasPrefix(name, "["): // the test harness writes a list as one string, "[n1 n2]"
		return strings.Fields(strings.Trim(name, "[]"))
	default:
		return []string{name}
	}
}

// nextCrash returns the first crash that may have hit operation i's node or client after the operation was called,
// or nil. A call between a crash and the restart counts as before that crash.
func (c *crashes) nextCrash(h *history.Raw, i int) *crash {
	all := slices.DeleteFunc(slices.Concat(c.byName[h.Node(i)], c.byName[decode.ClientName(h, i)]),
		func(k *crash) bool {
			if k.restart != history.Never {
				return h.Invoke(i)-c.slack >= k.restart
			}
			return h.Invoke(i)-c.slack > k.at
		})
	algo.SortStableFunc(all, func(a, b *crash) int { return cmp.Compare(a.at, b.at) })
	return cmp.Or(all...)
}

// withClockError returns the earliest time at which operation i may have been called, and the latest at which it may
// have returned, by the clock of the notes.
func withClockError(h *history.Raw, i int, slack int64) (call, ret int64) {
	return h.Invoke(i) - slack, min(h.Return(i), history.Never-slack) + slack
}
