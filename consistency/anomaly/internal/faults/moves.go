package faults

// This file says when the client of an operation that is shown had just moved from another node.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// callsAfterMove is how many of a client's first calls at a node count as coming just after its move.
const callsAfterMove = 3

// SayMove returns a sentence about the last of the calls whose client had just moved, or "". v is the whole history.
func SayMove(calls []Call, v *history.View, about *history.About) string {
	if len(calls) == 0 {
		return ""
	}
	clients := clientsOfProcesses(v, about)
	for _, op := range slices.Backward(calls) {
		position, found := slices.BinarySearch(v.Ops, int32(op.At))
		if !found || op.Node == "" {
			continue
		}
		previous := previousCalls(v, clients, position)
		for i, earlier := range previous[:min(len(previous), callsAfterMove)] {
			from := v.NodeName[v.Node[earlier]]
			if from == "" || from == op.Node || !wouldHaveServed(v, position, previous[i:]) {
				continue
			}
			when := "after"
			if gap := op.Invoke - v.Invoke[earlier]; op.IsTimed && gap > 0 {
				when = phrase.Duration(gap) + " after"
			}
			labels := phrase.ClipApart([]string{op.Node, from}, wording.MaxQuoted, wording.Clip, "...")
			return fmt.Sprintf("A client had just moved: it sent %s to %s, %s a call to %s.",
				op.Name, labels[op.Node], when, labels[from])
		}
	}
	return ""
}

// clientsOfProcesses returns the name of the client of each of v.ProcessName.
func clientsOfProcesses(v *history.View, about *history.About) []string {
	byName := map[string]string{}
	for process := range about.Clients {
		name := strconv.Itoa(process)
		if process < len(about.Processes) {
			name = about.Processes[process].Label()
		}
		if client := about.Clients[process]; client != history.Absent {
			byName[name] = client.Label()
		}
	}
	return algo.Map(v.ProcessName, func(name string) string { return cmp.Or(byName[name], name) })
}

// previousCalls returns the positions in v of the calls that a client made before the one at the given
// position, latest first. clients is the result of clientsOfProcesses.
func previousCalls(v *history.View, clients []string, position int) (calls []int) {
	for other := range v.N {
		if v.Call[other] < v.Call[position] && clients[v.Process[other]] == clients[v.Process[position]] {
			calls = append(calls, other)
		}
	}
	slices.SortFunc(calls, func(x, y int) int { return cmp.Compare(v.Call[y], v.Call[x]) })
	return calls
}

// wouldHaveServed reports whether the node of previous[0] would then have got the call at the given position too.
// previous are earlier calls of the same client, latest first. A client can use several nodes without ever moving: it
// may write at a primary and read at a replica, or send each key to its shard. So that node must have got the client's
// last call of the same kind, and somebody's call of that kind on the same key.
func wouldHaveServed(v *history.View, position int, previous []int) bool {
	node := v.Node[previous[0]]
	// All transactions have one name, whether or not they write.
	isReadOnly := func(x int) bool { return v.Read != nil && v.Read[x] || v.Idle != nil && v.Idle[x] }
	isSameKind := func(x int) bool { return v.F[x] == v.F[position] && isReadOnly(x) == isReadOnly(position) }
	last := slices.IndexFunc(previous, isSameKind)
	if last < 0 || v.Node[previous[last]] != node {
		return false
	}
	return slices.ContainsFunc(v.Positions(), func(x int32) bool {
		return v.Node[x] == node && v.Key[x] == v.Key[position] && isSameKind(int(x))
	})
}
