package threshold

var (
	// StrongerLevels is the size above which a weak level takes turns with stronger ones.
	StrongerLevels = 30
	// FollowHints is the size above which the order that hints suggest is tried first. Below it, the other strategies
	// take no noticeable time.
	FollowHints = 50
	// Interleave is the size above which the orders of single keys are first merged by time, since building a graph of
	// hard order then costs more.
	Interleave = 1000
	// LateReads is the size above which a history whose reads may be late goes to package jit before the general search.
	LateReads = 50
	// LagShortcuts is the size above which the smallest bounds on staleness are first sought without a full search.
	LagShortcuts = 1000
	// HeadStart is added to the size when the turns of the searches are computed, so that most short histories need only
	// one turn.
	HeadStart = 1000
	// PlainReplay is the size above which the order of a container or a set is replayed on a plain, mutable one. The
	// immutable states of the model cost several microseconds a step.
	PlainReplay = 50_000
)

// All lists the thresholds.
var All = []*int{&StrongerLevels, &FollowHints, &Interleave, &LateReads, &LagShortcuts, &HeadStart, &PlainReplay}
