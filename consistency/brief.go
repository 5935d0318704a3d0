package consistency

// This file sizes the checks that nobody asked for, such as whether a violation remains without its hints.

import "pinyon/engine/history"

// BriefStates returns how many states a search of v gets for the work that the given number usually takes. For each
// state, the search looks at the next operation of every process. And in a fault test, each timeout starts a new one.
// Pinyon itself limits such checks by counted work instead.
func BriefStates(v *history.View, states int64) int64 {
	const usualProcesses = 32
	return max(1, states*usualProcesses/int64(max(len(v.ProcessName), usualProcesses)))
}
