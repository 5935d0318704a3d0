package workload

import (
	"cmp"
	"strconv"

	"pinyon/engine/history"
)

// This file has the scripts for the workloads stream and watch. Each makes one client's operations, and tracks how
// far the client has read.
//
// The final reads at each node get a new script, which has read nothing yet. After each of their operations that
// succeeded, progress is called first, and then observe. So progress sees the position from before that operation.

// position converts an offset or a revision, which may be a number or a string of digits. It reports whether v is
// either.
func position(v history.Value) (int64, bool) {
	if digits, ok := v.Str(); ok {
		n, err := strconv.ParseInt(digits, 10, 64)
		return n, err == nil
	}
	return v.Int64()
}

// streamScript sends to and polls the partitions of a stream; each key is a partition. It polls from the offset
// after the last record that it received. Every poll names that offset, so a timeout loses no position.
type streamScript struct {
	basicScript
	from map[history.Value]int64 // by key, the offset for the next poll
}

func newStreamScript(g *Generator) script {
	return streamScript{basicScript: basicScript{g}, from: map[history.Value]int64{}}
}

func (s streamScript) nextOperation(f string) Operation {
	if f == "poll" {
		// Only the final reads poll every third partition. Records that nobody has received yet are the only ones
		// whose loss shows if a stream is emptied, or vanishes.
		slot := s.rng.IntN(s.Keys)
		if slot%3 == 2 {
			slot--
		}
		return s.finalRead(f, KeyName(slot))
	}
	return s.basicScript.nextOperation(f)
}

// nextOffset returns the offset that follows the records of a poll, or 0 if there are none. A record is an object
// with an offset, or an array that begins with one.
func (streamScript) nextOffset(r Result) (next int64) {
	records, _ := r.Out.Elems()
	for _, record := range records {
		at := record.Get("offset")
		if pair, _ := record.Elems(); len(pair) > 0 {
			at = pair[0]
		}
		if offset, ok := position(at); ok {
			next = max(next, offset+1)
		}
	}
	return next
}

func (s streamScript) observe(op Operation, r Result) {
	if op.F == "poll" {
		s.from[op.Key] = max(s.from[op.Key], s.nextOffset(r))
	}
}

// finalRead returns a poll of a partition from its next offset. nextOperation uses it too.
func (s streamScript) finalRead(f string, key history.Value) Operation {
	return Operation{F: f, Key: key, In: history.Int(s.from[key])}
}

// progress goes on until a poll returns nothing new. A broken partition may have no end, so there are at most a
// hundred polls for each record that was sent.
func (s streamScript) progress(op Operation, r Result) Progress {
	if s.nextOffset(r) > s.from[op.Key] && s.taken.Add(1) <= 100*s.added.Load() {
		return Advanced
	}
	return Finished
}

// watchScript writes keys, and watches all of them. "watch" opens a watch, and "events" fetches what it has
// received. A watch ends with its connection, and the next one resumes after the last revision that was received.
//
// A watch may lag, so only a later event shows that an event is missing. The final read therefore writes once more,
// and watches from the run's first write until the event of that final write arrives. While it waits it writes
// again, since that very event may be the missing one.
type watchScript struct {
	basicScript
	open bool  // the client has a watch
	from int64 // the revision at which the next watch starts; 0: the current one
	goal int64 // the revision of the final read's first write; 0: not made yet
	idle int   // the final read's fetches without news since its last write
}

func newWatchScript(g *Generator) script { return &watchScript{basicScript: basicScript{g}} }

func (s *watchScript) nextOperation(f string) Operation {
	switch {
	case f == "events" && s.open:
		return Operation{F: f}
	case f == "delete":
		return Operation{F: f, Key: s.key(true)}
	case f != "events" && f != "watch":
		return s.basicScript.nextOperation(f)
	}
	in := fields{"prefix": history.String("k")} // the keys are k0, k1, ...
	if s.from > 0 {
		in["revision"] = history.Int(s.from)
	}
	return Operation{F: "watch", In: object(in)}
}

// needsSameConnection lets a client move when it replaces its watch, which then resumes at the other node.
func (s *watchScript) needsSameConnection(op Operation) bool { return s.open && op.F != "watch" }

// highestRevision returns the highest revision in the output of a write, or in a list of events and bookmarks. A
// bookmark reports no change, but says that the watch has got as far as some revision. The result is 0 if there is
// no revision.
func highestRevision(out history.Value) (highest int64) {
	list, ok := out.Elems()
	if !ok {
		list = []history.Value{out}
	}
	for _, v := range list {
		n, _ := position(cmp.Or(v.Get("revision"), v.Get("bookmark"), v))
		highest = max(highest, n)
	}
	return highest
}

// compactRevision returns the oldest revision that the store still has, if a list of events ends with the news that
// the watch has fallen behind a compaction: {"type": "ERROR", "compact_revision": N}. Otherwise it returns 0.
func compactRevision(out history.Value) int64 {
	list, _ := out.Elems()
	if len(list) == 0 {
		return 0
	}
	revision, _ := position(list[len(list)-1].Get("compact_revision"))
	return revision
}

func (s *watchScript) observe(op Operation, r Result) {
	switch latest := highestRevision(r.Out); {
	case op.F == "watch" || op.F == "events":
		s.open = r.Outcome == history.OK
		if latest > 0 {
			s.from = max(s.from, latest+1)
		} else if r.Never { // the store has compacted that revision
			s.from = 0
		}
		if oldest := compactRevision(r.Out); oldest > 0 {
			s.open = false
			s.from = oldest
		}
	// After an unknown outcome the client gets a new connection, which has no watch.
	case r.Outcome == history.Info:
		s.open = false
	case op.F == "put" && latest > 0:
		// Lower s.first, the lowest revision of any client's write, to this one.
		for first := s.first.Load(); (first == 0 || latest < first) && !s.first.CompareAndSwap(first, latest); {
			first = s.first.Load()
		}
	}
}

// finalRead writes at first, and again after three fetches without news. Otherwise it fetches events.
func (s *watchScript) finalRead(_ string, key history.Value) Operation {
	if s.goal == 0 || s.idle >= 3 {
		s.idle = 0
		return Operation{F: "put", Key: key, In: s.value()}
	}
	s.from = cmp.Or(s.from, s.first.Load())
	return s.nextOperation("events")
}

// progress says that the final read has finished once the watch has delivered the revision goal.
func (s *watchScript) progress(op Operation, r Result) Progress {
	switch latest := highestRevision(r.Out); {
	case op.F == "put" && latest > 0 && s.goal == 0:
		s.goal = latest
		return Advanced
	case op.F == "put":
		return Stalled
	case latest == 0 || latest < s.from:
		s.idle++
		return Stalled
	case latest < s.goal:
		return Advanced
	}
	return Finished
}
