package workload

import (
	"slices"

	"pinyon/engine/history"
)

// This file has the script for the workloads subscriptions and revisions, which test a store that keeps its past
// revisions, as etcd does. Both extend the workload watch. The first opens watches in the ways that real clients do,
// and the second adds transactions and reads of the past. The model watch checks both.

// slowDelaysMS are the times that a slow reader may take for each response of its watch, in milliseconds.
var slowDelaysMS = []int64{25, 100, 200}

// revisionScript is watchScript with more operations. Four names in its mix are variants of watch and events, and are
// recorded as those:
//
//   - watch-past and watch-future open a watch from an earlier revision, and from one that does not exist yet;
//   - progress is a fetch of events that first asks the store for a bookmark;
//   - slow makes the client read its watch slowly, until it is drawn again.
//
// Every second client of a node is a subscriber, which never writes and seldom replaces its watch. A client whose write
// times out loses its connection, so only a subscriber's watch lasts through a partition.
type revisionScript struct {
	*watchScript
	subscriber bool
	started    bool  // it has asked for a watch before
	delayMS    int64 // one of slowDelaysMS while it reads slowly, and otherwise 0
	latest     int64 // the highest revision that it has seen
}

func newRevisionScript(g *Generator) script {
	return &revisionScript{
		watchScript: &watchScript{basicScript: basicScript{g}},
		subscriber:  g.number/max(1, g.nodes)%2 == 1,
	}
}

func (s *revisionScript) nextOperation(f string) Operation {
	if s.subscriber {
		f = s.asSubscriber(f)
	}
	switch f {
	case "txn":
		return s.transaction()
	case "read-at":
		in := fields{"prefix": history.String("k"), "revision": history.Int(s.pastRevision())}
		return Operation{F: f, In: object(in)}
	case "watch-past":
		s.from = s.pastRevision()
		f = "watch"
	case "watch-future":
		s.from = s.latest + s.distance()
		f = "watch"
	case "slow":
		if s.delayMS > 0 {
			s.delayMS = 0
		} else {
			s.delayMS = slowDelaysMS[s.rng.IntN(len(slowDelaysMS))]
		}
		return s.fetch(false)
	case "events", "progress":
		return s.fetch(f == "progress")
	}
	return s.watchScript.nextOperation(f)
}

// asSubscriber returns the operation that a subscriber performs when the mix has drawn f.
func (s *revisionScript) asSubscriber(f string) string {
	if !s.started {
		s.started = true
		// The first watch may last for the whole run, so this is the chance for a long wait for a future revision.
		watchesFuture := slices.ContainsFunc(s.mix, func(m Share) bool { return m.F == "watch-future" && m.Parts > 0 })
		if watchesFuture && s.rng.IntN(2) == 0 {
			s.from = 1 + s.rng.Int64N(2000)
		}
		return "watch"
	}
	switch f {
	case "put", "delete", "txn":
		return "events"
	case "watch", "watch-past", "watch-future":
		if s.rng.IntN(50) > 0 {
			return "events"
		}
	}
	return f
}

// fetch returns an operation that fetches events, or one that opens a watch if there is none.
func (s *revisionScript) fetch(asksForProgress bool) Operation {
	op := s.watchScript.nextOperation("events")
	in := fields{}
	if asksForProgress {
		in["progress"] = history.True
	}
	if s.delayMS > 0 {
		in["delay_ms"] = history.Int(s.delayMS)
	}
	if op.F == "events" && len(in) > 0 {
		op.In = object(in)
	}
	return op
}

// distance draws a number of revisions from 1 to 2,048. Each order of magnitude is about as likely as any other.
func (s *revisionScript) distance() int64 { return 1 + s.rng.Int64N(1<<s.rng.IntN(12)) }

// pastRevision draws a revision that has existed. The store may have compacted it.
func (s *revisionScript) pastRevision() int64 { return max(1, s.latest+1-s.distance()) }

// transaction returns a transaction in the form of the model etcd. Half of them depend on whether a key has changed
// lately, and so take either branch.
func (s *revisionScript) transaction() Operation {
	in := fields{"then": s.branch()}
	if s.rng.IntN(2) == 0 {
		in["compare"] = history.Array(object(fields{
			"key":          s.key(false),
			"op":           history.String("<"),
			"mod_revision": history.Int(s.pastRevision()),
		}))
		in["else"] = s.branch()
	}
	return Operation{F: "txn", In: object(in)}
}

// branch returns steps that write one or two different keys. A third of the time they first read a key at a past
// revision. If that has been compacted, the whole transaction must fail.
func (s *revisionScript) branch() history.Value {
	var steps []history.Value
	if s.rng.IntN(3) == 0 {
		steps = append(steps, object(fields{
			"op":       history.String("range"),
			"key":      s.key(false),
			"revision": history.Int(s.pastRevision()),
		}))
	}
	for _, key := range slices.Compact([]history.Value{s.key(true), s.key(true)}) {
		step := fields{"op": history.String("delete"), "key": key}
		if s.rng.IntN(4) > 0 {
			step = fields{"op": history.String("put"), "key": key, "value": s.value()}
		}
		steps = append(steps, object(step))
	}
	return history.Array(steps...)
}

func (s *revisionScript) observe(op Operation, r Result) {
	s.latest = max(s.latest, highestRevision(r.Out))
	s.watchScript.observe(op, r)
}
