package combinations

// This file defines the levels and real time for the reference, after docs/reference/levels.md and file-formats.md.

import "time"

const (
	stalenessBound = 5 * ms
	maxStaleness   = "max-staleness:5ms"
	stickyReplica  = maxStaleness + "+monotonic-reads+read-your-writes"
	errorOfAll     = 4 * ms
)

var errorOfNode = map[string]time.Duration{"n1": ms, "n2": 3 * ms}

// clockErrorOf returns how far the times of an operation may be from true time.
func (d *draw) clockErrorOf(o *operation) time.Duration {
	switch d[clockError] {
	case "all":
		return errorOfAll / 2
	case "by node":
		return errorOfNode[o.node()]
	}
	return 0
}

// limit returns how long after its call a pending operation can take effect, or 0 if there is no limit.
func (d *draw) limit() time.Duration {
	if d.isPlain(expiry) {
		return 0
	}
	return must(time.ParseDuration(d[expiry]))
}

func (d *draw) inOneSession(a, b *operation) bool {
	return a.process == b.process && (a.earlierTimeouts == b.earlierTimeouts || !d.isPlain(sessions))
}

// A pair has what a level needs to say whether an operation a must come before an operation b.
type pair struct {
	realTime         bool // a returned or expired before b started
	longAgo          bool // a returned more than stalenessBound before b started
	session          bool // a came before b in their session
	sameKey          bool
	aWrites, bWrites bool
}

func (d *draw) pairOf(a, b *operation, how reading) pair {
	gap := b.call - a.latest()
	if a.pending && !d.isPlain(expiry) {
		gap = b.call - (a.call + d.limit())
	}
	if d[clockError] != "by node" || a.node() != b.node() {
		gap -= d.clockErrorOf(a) + d.clockErrorOf(b)
	}
	longAgo := gap > stalenessBound || gap == stalenessBound && d[ties] == "precede" && how == strictly
	bWrites := b.isOrderedAsWrite()
	return pair{
		realTime: gap > 0 || gap == 0 && d[ties] == "precede",
		longAgo:  longAgo,
		session:  d.inOneSession(a, b) && a.call < b.call && !a.pending,
		sameKey:  a.key() == b.key(),
		aWrites:  !a.isRead() || bWrites && a.isOrderedAsWrite(), // a read may miss a write that kept the value
		bWrites:  bWrites,
	}
}

type levelDefinition struct {
	name   string
	orders func(pair) bool
	// isWeaker says that the level allows more than one legal order does. The reference then knows only of some
	// passes, and the rest is left to the verifier and to the comparison of phrasings.
	isWeaker bool
}

func linearizable(p pair) bool { return p.realTime || p.session }
func sequential(p pair) bool   { return p.session }
func serializable(pair) bool   { return false }

var levels = []levelDefinition{
	{name: "linearizable", orders: linearizable},
	{name: "sequential", orders: sequential},
	{name: "strict-serializable", orders: linearizable},
	{name: "strong-session-serializable", orders: sequential},
	{name: "serializable", orders: serializable},
	{name: "ordered-sequential", orders: func(p pair) bool { return p.session || p.realTime && p.bWrites }},
	{name: "real-time-writes", orders: func(p pair) bool { return p.session || p.realTime && p.aWrites && p.bWrites }},
	{name: "regular-sequential", orders: func(p pair) bool {
		return p.session || p.realTime && p.aWrites && (p.bWrites || p.sameKey)
	}},
	{name: "per-key-sequential", orders: func(p pair) bool { return p.sameKey && p.session }},
	{name: "regular", orders: func(p pair) bool { return p.sameKey && p.realTime && (p.aWrites || p.bWrites) }},
	{name: "timeline", orders: func(p pair) bool { return p.sameKey && p.realTime && p.bWrites }},
	{name: maxStaleness, orders: func(p pair) bool {
		if p.bWrites {
			return p.sameKey && (p.realTime || p.session && p.aWrites)
		}
		return p.sameKey && p.aWrites && p.longAgo
	}},
	{name: "bounded-staleness:t=5ms", orders: func(p pair) bool {
		if p.bWrites {
			return p.realTime || p.session && p.aWrites
		}
		return p.longAgo
	}},
	{name: "bounded-staleness:k=2", orders: linearizable, isWeaker: true},
	{name: stickyReplica, isWeaker: true, orders: func(p pair) bool { // hints may go back where a key is the same
		return p.sameKey && (p.session || p.bWrites && p.realTime || p.aWrites && p.longAgo)
	}},
	{name: "causal", orders: sequential, isWeaker: true},
	{name: "session", orders: sequential, isWeaker: true},
	{name: "snapshot-isolation", orders: serializable, isWeaker: true},
	{name: "read-atomic", orders: serializable, isWeaker: true},
	{name: "read-committed", orders: serializable, isWeaker: true},
}

func levelNames() (names []string) {
	for _, l := range levels {
		names = append(names, l.name)
	}
	return names
}

func (d *draw) level() levelDefinition { return levels[d.index(level)] }
