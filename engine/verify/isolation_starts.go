package verify

// This file defines what start timestamps add to a level. A transaction with such a timestamp has one snapshot, which is
// a prefix of the commit order:
//
//   - The snapshot has the commits up to that timestamp, and no later ones. So a later start has all that an earlier one
//     has, and equal starts have the same.
//   - It lacks the transaction itself, if that writes. One that only reads changes no state, and may be in it.
//   - It gives every read of the transaction its result.
//   - At the levels that are defined by a snapshot, it is that snapshot. It then has the transactions that the level puts
//     before this one, and under snapshot isolation also the earlier writers of the cells that this one writes.

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"pinyon/engine/spec"
)

// Starts has the timestamps of transactions, by operation. The numbers are ranks, which can only be compared.
type Starts struct {
	// Snapshot returns the start of a transaction, if it has one. Its snapshot has the commits with a lower number, and none
	// with a higher one. isOwnCommit says that the transaction may have committed at that very timestamp, so that
	// others with the same start may see more or less.
	Snapshot func(op int32) (start int64, isOwnCommit, ok bool)
	// Commit returns bounds on the commit of a transaction. They lie beyond all starts if nothing is known.
	Commit func(op int32) (earliest, latest int64)
}

const unshownStarts = "start timestamps"

// checkStarts accepts a pass unless one of its orders contradicts the start timestamps. It is for orders that have not been
// through checkCommitOrder.
func (c *checker) checkStarts(orders [][]int32) Result {
	s := c.subject
	if c.file.Starts == nil || c.hasCheckedStarts {
		return Result{}
	}
	uses := s.Transactions(context.Background(), s.View, nil)
	if uses == nil || s.Groups != nil || len(orders) != 1 || len(orders[0]) == 0 || len(orders[0]) > maxCommits {
		return unshown(unshownStarts)
	}
	e := c.newExecution(uses, latestVersion, spec.Consistent)
	e.starts = c.file.Starts
	e.respectsOrder = func([]int32) bool { return true } // the order has been checked as a witness
	return e.checkCommitOrder("", orders[0])
}

// startsFit reports whether each transaction of the complete commit order can have its snapshot at its start timestamp.
// It goes from the first start to the last, and gives each the shortest prefix that will do, since a longer one could only
// make it harder for the later starts.
func (e *execution) startsFit() bool {
	if e.starts == nil {
		return true
	}
	commits := e.commitsByLatest()
	required := 0  // the prefix that has all commits before the current start
	allowed := 0   // the prefix that has no commit after it
	ofEarlier := 0 // the longest snapshot of an earlier start
	ofCurrent := 0 // the longest snapshot so far
	previous := int64(0)
	for _, txns := range e.sharingSnapshots() {
		start, _, _ := e.starts.Snapshot(txns[0])
		if start != previous {
			ofEarlier = ofCurrent
			previous = start
		}
		for ; len(commits) > 0 && e.latestCommit(commits[0]) < start; commits = commits[1:] {
			required = max(required, e.place[commits[0]]+1)
		}
		for allowed < len(e.order) && e.earliestCommit(e.order[allowed]) <= start {
			allowed++
		}
		length := max(required, ofEarlier)
		longest := allowed
		for _, x := range txns {
			length = e.withRequiredCommits(x, length)
			if len(e.committed[x].updates) > 0 {
				longest = min(longest, e.place[x])
			}
		}
		for length <= longest && !e.allReadFrom(txns, length) {
			length++
		}
		if length > longest {
			return false
		}
		ofCurrent = max(ofCurrent, length)
	}
	return true
}

func (e *execution) earliestCommit(x int32) int64 {
	earliest, _ := e.starts.Commit(x)
	return earliest
}

func (e *execution) latestCommit(x int32) int64 {
	_, latest := e.starts.Commit(x)
	return latest
}

func (e *execution) commitsByLatest() []int32 {
	byLatest := func(a, b int32) int { return cmp.Compare(e.latestCommit(a), e.latestCommit(b)) }
	commits := slices.Clone(e.order)
	slices.SortFunc(commits, byLatest)
	return commits
}

// sharingSnapshots returns the committed transactions that have a start, by ascending start. Those that must have the same
// snapshot are in one list.
func (e *execution) sharingSnapshots() (lists [][]int32) {
	startOf := func(x int32) int64 {
		start, _, _ := e.starts.Snapshot(x)
		return start
	}
	byStart := slices.Clone(e.order)
	slices.SortFunc(byStart, func(a, b int32) int { return cmp.Compare(startOf(a), startOf(b)) })
	for _, x := range byStart {
		start, isOwnCommit, ok := e.starts.Snapshot(x)
		last := len(lists) - 1
		switch {
		case !ok:
		case last >= 0 && !isOwnCommit && startOf(lists[last][0]) == start:
			lists[last] = append(lists[last], x)
		default:
			lists = append(lists, []int32{x})
		}
	}
	return lists
}

// withRequiredCommits extends a prefix of the commit order until it has all that the level requires in the snapshot of x.
// It returns the new length.
func (e *execution) withRequiredCommits(x int32, length int) int {
	if e.rule != prefixView && e.rule != snapshotView {
		return length
	}
	for at := e.place[x] - 1; at >= length; at-- {
		earlier := e.order[at]
		if e.levelOrders(earlier, x) || e.rule == snapshotView && e.writeCommonCell(earlier, x) {
			return at + 1
		}
	}
	return length
}

// writeCommonCell reports whether two committed transactions update the same cell.
func (e *execution) writeCommonCell(a, b int32) bool {
	return slices.ContainsFunc(e.committed[a].updates, func(ofA spec.CellUse) bool {
		return slices.ContainsFunc(e.committed[b].updates, func(ofB spec.CellUse) bool { return ofA.Cell == ofB.Cell })
	})
}

// allReadFrom reports whether the state after a prefix of the commit order gives all reads of txns their results.
func (e *execution) allReadFrom(txns []int32, length int) bool {
	for _, x := range txns {
		for _, r := range e.readsOf(e.committed[x]) {
			versions := e.versions[r.Cell]
			inPrefix := sort.Search(len(versions)-1, func(i int) bool { return e.place[versions[i+1].txn] >= length })
			if !r.returns(versions[inPrefix].content) {
				return false
			}
		}
	}
	return true
}
