package converge

// This file has the entry point, and what registers and counters share: real time, and which reads are settled.

import (
	"errors"
	"maps"
	"slices"
	"time"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/leveldef"
)

// FinalHint is the name of the hint that says whether a read is final; see readMark.
const FinalHint = "final"

// ErrModel is wrapped by the error for an object whose convergence Check cannot judge.
var ErrModel = errors.New("it can check only registers, key-value maps, sets and built-in counters")

// Settling says which reads are settled besides the final ones.
type Settling struct {
	Timed bool // those that began at least After after the last write returned
	After time.Duration
}

// Result is the verdict on one key.
type Result struct {
	Kind      spec.Kind
	Reason    string     // why it is vacuous or unknown
	Violation *Violation // if Kind says so
	// Approximate says that some counts which are not settled were only held between bounds, because the adds have too
	// many different sums.
	Approximate bool
}

// Flaw is a way to violate the level.
type Flaw uint8

// The flaws.
const (
	Unwritten Flaw = iota // a result has no source
	Diverged              // settled reads disagree
	Lost                  // settled reads agree on a state that lacks an acknowledged write
)

// Violation describes a flaw.
type Violation struct {
	Flaw    Flaw
	Culprit int32 // the operation whose result is wrong
	// Holders say what the replicas held in the end. There are none for the flaw Unwritten.
	Holders []Holder
	// Writes are the writes of the values that Holders hold, and the write that was lost. For the flaw Unwritten, they
	// are the first write of the value, if there is one that came too late or that is Unfounded.
	Writes []int32
	// Unfounded says that Writes[0] was called in time, but depends on a value that has no source.
	Unfounded bool
	// Missed is the acknowledged write that the flaw Lost lacks, or -1 if no single one can be named.
	Missed int32
	// Needs are operations that violate the level by themselves, for the same reason, in ascending order.
	Needs []int32
	// OfElement says that the violation concerns the one element of a set that Writes add or remove.
	OfElement bool
	// OfCounter says that the key is a counter. Expected is then its count after the closed adds, and OpenAdds the
	// number of other adds that the culprit may have seen.
	OfCounter bool
	Expected  int64
	OpenAdds  int
}

// Holder is what one node held in the end. If the history names no nodes, it is what one client saw.
type Holder struct {
	Read    int32 // a settled read
	Since   int32 // the first of the unbroken series of equal results there that ends with Read
	Source  int32 // a write of that value, or -1 for the initial value or a count
	Present bool  // whether it has the element, if the violation is OfElement
}

// maxHolders keeps the holders and their sources few enough to draw.
const maxHolders = 5

// key is the check of one key.
type key struct {
	subject  *spec.Subject
	ops      []int32       // by position: the position in the subject's View
	view     *history.View // of ops
	budget   budget.Budget
	settling Settling
	clock    *history.Clock // of view

	isQuery      []bool // by position: it only asks for the state, and has a result
	isSettled    []bool
	firstSettled []int32 // the settled read that was called first, for each group of the clock that has one
}

// Check decides the operations ops of s, which are all those of one key. It must run inside b.Run.
func Check(b budget.Budget, s *spec.Subject, ops []int32, settling Settling) (Result, error) {
	k := &key{subject: s, ops: ops, view: s.View.Slice(ops), budget: b, settling: settling}
	if len(ops) == 0 {
		return k.pass(), nil
	}
	if err := k.checkMarks(); err != nil {
		return Result{}, err
	}
	k.isQuery = make([]bool, len(ops))
	k.clock = k.view.Clock()
	return k.describeAndCheck()
}

// precedes reports whether a certainly returned before b was called.
func (k *key) precedes(a, b int32) bool {
	return !k.view.Info[a] && k.clock.ReturnedBefore(int(a), int(b))
}

// precedesFrom reports whether a precedes first and every operation that was called later, on any node.
func (k *key) precedesFrom(a, first int32) bool { return k.returnedBefore(a, k.view.Call[first]) }

// returnedBefore reports whether a certainly returned before any call at the given time.
func (k *key) returnedBefore(a int32, call int64) bool {
	// At a tie, an operation that took no time does not precede another that took none.
	isInstant := k.view.Call[a] == k.view.Ret[a]
	if isInstant {
		return k.view.Ret[a]+k.clock.MaxSkew() < call
	}
	return !k.view.Info[a] && k.clock.Before(k.view.Ret[a], call)
}

// noteNews records in lastNews that the operation x shows a write to have happened, unless x is -1. lastNews has the
// last such operation to return in each group of the clock.
func (k *key) noteNews(lastNews map[int]int32, x int32) {
	if x < 0 {
		return
	}
	group := k.clock.Group(int(x))
	if last, ok := lastNews[group]; ok {
		x = k.laterReturn(last, x)
	}
	lastNews[group] = x
}

// laterReturn returns whichever of two completed operations returned last. Either may be -1, for none.
func (k *key) laterReturn(a, b int32) int32 {
	if a < 0 || b >= 0 && k.view.Ret[b] > k.view.Ret[a] {
		return b
	}
	return a
}

// settle finds the settled reads. lastNews is what noteNews has recorded.
func (k *key) settle(lastNews map[int]int32) {
	v := k.view
	lastOfGroups := slices.Collect(maps.Values(lastNews))
	isLate := func(x int32) bool {
		return !slices.ContainsFunc(lastOfGroups, func(news int32) bool {
			return !k.precedes(news, x) || k.clock.Gap(int(news), int(x)) < int64(k.settling.After)
		})
	}
	k.isSettled = make([]bool, v.N)
	marks := v.Hints[FinalHint]
	for x := range int32(v.N) {
		isFinal, _ := readMark(marks, x) // Check has refused the unknown ones
		k.isSettled[x] = k.isQuery[x] && (isFinal || k.settling.Timed && isLate(x))
		if !k.isSettled[x] {
			continue
		}
		sameGroup := func(y int32) bool { return k.clock.Group(int(y)) == k.clock.Group(int(x)) }
		if g := slices.IndexFunc(k.firstSettled, sameGroup); g < 0 {
			k.firstSettled = append(k.firstSettled, x)
		} else if v.Call[x] < v.Call[k.firstSettled[g]] {
			k.firstSettled[g] = x
		}
	}
}

// closes reports whether a write is closed, given the operation whose return shows that it happened, or -1.
func (k *key) closes(news int32) bool {
	return news >= 0 && !slices.ContainsFunc(k.firstSettled, func(read int32) bool { return !k.precedes(news, read) })
}

// pass returns the result for a key without a violation.
func (k *key) pass() Result {
	switch {
	case len(k.firstSettled) > 0:
		return Result{Kind: spec.Consistent}
	case k.settling.Timed:
		return Result{Kind: spec.Vacuous, Reason: "no read is marked as final, or began " + k.settling.After.String() +
			" or more after the last write of its key"}
	}
	return Result{Kind: spec.Vacuous, Reason: `no read that is marked as final returned a result; ` +
		`give such reads the hint "final": 1, or use eventual:t=DURATION`}
}

// violated returns the result for a violation, whose Needs it completes and sorts.
func violated(v *Violation) Result {
	v.Needs = append(v.Needs, v.Culprit)
	v.Needs = append(v.Needs, v.Writes...)
	for _, h := range v.Holders {
		v.Needs = append(v.Needs, h.Read)
	}
	v.Needs = algo.SortedSet(v.Needs)
	return Result{Kind: spec.Violation, Violation: v}
}

// holderOf identifies the node that served x or, if the history does not say, the client that asked.
func (k *key) holderOf(x int32) [2]int32 {
	if k.view.NodeName[k.view.Node[x]] != "" {
		return [2]int32{k.view.Node[x], -1}
	}
	return [2]int32{-1, k.view.Process[x]}
}

// holders describes the reads in chosen, and then the last of the reads in others at each further node. results has
// what every read returned, in a form that == compares.
func (k *key) holders(chosen, others []int32, results map[int32]int64) (list []Holder) {
	all := slices.Collect(maps.Keys(results))
	k.sortByCall(all)
	reads := slices.Clone(chosen)
	k.sortByCall(others)
	for _, x := range slices.Backward(others) {
		isCovered := slices.ContainsFunc(reads, func(y int32) bool { return k.holderOf(y) == k.holderOf(x) })
		if !isCovered && len(reads) < maxHolders {
			reads = append(reads, x)
		}
	}
	k.sortByCall(reads)
	for _, read := range reads {
		h := Holder{Read: read, Since: read, Source: -1}
		for _, x := range slices.Backward(all[:slices.Index(all, read)]) {
			if k.holderOf(x) != k.holderOf(read) {
				continue
			}
			if results[x] != results[read] {
				break
			}
			h.Since = x
		}
		list = append(list, h)
	}
	return list
}

// sortByCall sorts operations by their calls, and then by position.
func (k *key) sortByCall(ops []int32) { leveldef.SortByCall(k.view, ops) }
