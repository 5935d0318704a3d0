package threshold

var (
	// Linearize is the size above which a level without a single order is first checked for linearizability.
	Linearize = 30
	// FollowHints is the size above which the order that hints suggest is tried first. Below it, the other strategies
	// take no noticeable time.
	FollowHints = 50
	// AddRealTime is the size above which a search at a weaker level first tries the orders that obey real time.
	AddRealTime = 100
	// Interleave is the size above which the orders of single keys are first merged by time, since building a graph of
	// hard order then costs more.
	Interleave = 1000
	// LateReads is the size above which a history whose reads may be late goes to package jit before the general search.
	LateReads = 50
	// PlainReplay is the size above which the order of a container or a set is replayed on a plain, mutable one. The
	// immutable states of the model cost several microseconds a step.
	PlainReplay = 50_000
)

// All lists the thresholds.
var All = []*int{&Linearize, &FollowHints, &AddRealTime, &Interleave, &LateReads, &PlainReplay}
