package retries

// This file finds the requests that ran twice, by replaying the orders in which a history from JoinByResult has passed.

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// TwoRuns has the operation ids of two attempts of one request. Both changed the state, and each got the result of its
// own change.
type TwoRuns struct {
	First, Second int64
	Key           string
	// MayBeOneRun says that a store which answers a retry with its current state could have given the second result
	// without running it. That result does not show its own change, or another request may have made that change.
	MayBeOneRun bool
	// KeyNeedsTwoRuns is for the caller to set. It says that the key, or the whole history, fails if each request runs at
	// most once, whatever the disputed ones returned.
	KeyNeedsTwoRuns bool
}

// FindTwoRuns returns at most one pair for each key. h comes from JoinByResult, s is h with its model, and pass is their
// verdict. Call it within spec.Interrupted.
func FindTwoRuns(ctx context.Context, h *history.Raw, s *spec.Subject, pass *spec.Verdict) (found []TwoRuns) {
	opsByKey := s.View.Keys()
	orders := make([][]int32, len(opsByKey)) // by key, as positions among the operations of that key
	for _, part := range pass.Parts {
		for _, op := range part.Witness {
			key := s.View.Key[op]
			position, _ := slices.BinarySearch(opsByKey[key], op)
			orders[key] = append(orders[key], int32(position))
		}
	}
	for key, order := range orders {
		if len(order) == 0 {
			continue
		}
		v := s.View.Slice(opsByKey[key])
		machine := spec.Deterministic(spec.Interruptible(s.Machine(ctx, v, false)))
		if runs, ok := twoRunsIn(h, v, machine, order); ok {
			found = append(found, runs)
		}
	}
	return found
}

// twoRunsIn returns the first pair in an order of v, which has the operations of one key. It prefers a pair that cannot
// be one run.
func twoRunsIn(h *history.Raw, v *history.View, machine spec.Machine, order []int32) (found TwoRuns, ok bool) {
	pairsLeft := 100 // each takes a pass over the operations
	requestOf := func(x int32) history.Value { return h.Request(int(v.Ops[x])) }
	firstRuns := map[history.Value]int32{} // by request
	state := machine.Init(v.Key[0])
	for _, x := range order {
		before := state
		if after, isLegal := machine.Step(before, x); isLegal { // otherwise the level allows a stale result
			state = after
		}
		if v.Info[x] || requestOf(x) == history.Absent || state == before || v.Read != nil && v.Read[x] {
			continue
		}
		first, hasRun := firstRuns[requestOf(x)]
		if !hasRun {
			firstRuns[requestOf(x)] = x
			continue
		}
		// If the first result is legal here too, the model does not care how the two differ.
		if _, firstFitsToo := machine.Step(before, first); firstFitsToo {
			continue
		}
		clock := v.Clock()
		mayComeBetween := func(y int32) bool {
			isReadOnly := isRead(v.FName[v.F[y]]) || v.Read != nil && (v.Read[y] || v.Idle[y])
			isEarlier := !v.Info[y] && clock.ReturnedBefore(int(y), int(first))
			return !isReadOnly && requestOf(y) != requestOf(x) && !isEarlier && !clock.ReturnedBefore(int(x), int(y))
		}
		pair := TwoRuns{
			First: h.ID(int(v.Ops[first])), Second: h.ID(int(v.Ops[x])), Key: v.KeyName[v.Key[x]],
			MayBeOneRun: !showsChange(h.Out(int(v.Ops[x])), machine, before, state) ||
				slices.ContainsFunc(v.Positions(), mayComeBetween),
		}
		if !pair.MayBeOneRun {
			return pair, true
		}
		if !ok {
			found, ok = pair, true
		}
		pairsLeft--
		if pairsLeft == 0 {
			break
		}
	}
	return found, ok
}

// showsChange reports whether a result has a word or a number that only the state after its step has. That is true of
// an increment that returns the sum, and false of one that returns the old value. A model does not say which kind of
// result it has, so this compares texts, and is false if the state is spelled in another way than the result.
func showsChange(result history.Value, machine spec.Machine, before, after int32) bool {
	isNew := algo.Set(wordsOf(spec.DescribeState(machine, after)))
	for _, word := range wordsOf(spec.DescribeState(machine, before)) {
		delete(isNew, word)
	}
	return slices.ContainsFunc(wordsOf(result.Text()), func(word string) bool { return isNew[word] })
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' })
}
