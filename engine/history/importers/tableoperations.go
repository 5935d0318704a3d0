package importers

// What a cell means depends on the operation of its row: one column may hold the input of an add and the result of a
// remove. This file answers such questions from the chosen model, and otherwise from the operation's name.

import (
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// operationNamed returns what the name f means in the rows of the table.
func (r *tableReader) operationNamed(f string) *resolved {
	if r.txns != nil { // statements are steps of the model, and not its operations
		return r.src.plainNames.resolve(f)
	}
	return r.src.names.resolve(f)
}

// onlyReads reports whether the result of the operation f is the value or element that it found, or says whether its
// object exists.
func (r *tableReader) onlyReads(f string) bool {
	operation := r.operationNamed(f)
	return operation.kind.Finds() || operation.Name == "lookup" || f == "stat" || f == "head"
}

// returnsOldValue reports whether an operation is a write that returns the value it found. A status cannot stand in for
// that result, since true would be taken for the value.
func returnsOldValue(name string) bool {
	return name == "swap" || name == "get-or-put" || name == "get-and-delete"
}

// mayBeDeclined reports whether the operation f may be one to which a store can answer "no", such as an acquire.
func (r *tableReader) mayBeDeclined(f string) bool {
	if r.txns != nil {
		return tagVerbs[f] != "" || f == "commit"
	}
	operation := r.operationNamed(f)
	onlyStores := !operation.HasOutput && (operation.kind.ReturnsNoValue() || operation.kind.Stores())
	return f != "" && !r.onlyReads(f) && !onlyStores && !isScan(f) && !isTransaction(f)
}

// columnHoldsResult reports whether a column for both inputs and outputs holds the result of an operation.
func (r *tableReader) columnHoldsResult(operation *resolved) bool {
	if operation.kind.Finds() {
		return true
	}
	if r.x == nil { // a call and its completion have a row each
		return false
	}
	// The cell of a delete may also be the value that was deleted.
	takesNothing := operation.HasOutput && !operation.HasInput && !operation.kind.ReturnsNoValue()
	return takesNothing || operation.squeezed == "incrementandget" || operation.squeezed == "decrementandget"
}

// amountNames maps the names of operations whose one value may be an amount or a reply, as with Redis's INCR, to the
// names that say "amount" and "reply".
var amountNames = map[string][2]string{
	"inc": {"incr-by", "increment-and-get"}, "incr": {"incr-by", "increment-and-get"},
	"dec": {"decr-by", "decrement-and-get"}, "decr": {"decr-by", "decrement-and-get"},
	"increment": {"incr-by", "increment-and-get"}, "decrement": {"decr-by", "decrement-and-get"},
}

// checkAmounts examines the increments of a table that has one column for inputs and outputs. Their cells were read
// as amounts. It refuses cells that look like the replies of a counter, because on some key most of them differ and
// they are no further apart than single steps could take it. Other cells earn a warning, unless they are all 1.
// If no counter is ever read, amounts cannot fail where replies could, so that earns a warning too.
func (r *tableReader) checkAmounts(h *history.Raw) error {
	if r.x == nil || !r.m.oneColumn() && !r.sharesAmounts {
		return nil
	}
	var increments []int
	for i := range h.Len() {
		if f := h.F(i); (strings.HasPrefix(f, "inc") || strings.HasPrefix(f, "dec")) && amountNames[f][0] != "" {
			increments = append(increments, i)
		}
	}
	const advice = "add op.%[1]s=%[2]s to the mapping if it is the amount, or op.%[1]s=%[3]s if it is the reply"
	unclear := -1
	// unconfirmed is an increment whose key might not pass if its cells were replies.
	unconfirmed := -1
	var opsByKey map[string][]int // built only if it is needed
	for _, steps := range algo.GroupBy(increments, h.Key) {
		filled := algo.Filter(steps, func(i int) bool { return h.In(i).Kind() == history.KindInt })
		if filled == nil {
			continue
		}
		numbers := algo.Map(filled, func(i int) int64 {
			n, _ := h.In(i).Int64()
			return n
		})
		least, greatest := slices.Min(numbers), slices.Max(numbers)
		mostDiffer := 2*len(algo.Set(numbers)) > len(filled) && len(filled) > 1
		mayBeReplies := mostDiffer && uint64(greatest-least) < uint64(len(steps))
		if mayBeReplies && opsByKey == nil {
			opsByKey = map[string][]int{}
			for i := range h.Len() {
				opsByKey[h.Key(i)] = append(opsByKey[h.Key(i)], i)
			}
		}
		if mayBeReplies && !r.showsAmounts(h, opsByKey[h.Key(steps[0])], greatest+int64(len(steps)-len(filled))) {
			f := h.F(filled[0])
			return r.failAt(h, filled[0], "in", "the value of this %[1]s may be its amount or the new count; "+advice,
				f, amountNames[f][0], amountNames[f][1])
		}
		if unconfirmed < 0 && !mayBeReplies && (len(filled) > 1 || least != 1) {
			unconfirmed = filled[0]
		}
		if unclear < 0 && (least != 1 || greatest != 1) {
			unclear = filled[0]
		}
	}
	if unconfirmed >= 0 && !r.readsAnyKeyOf(h, increments) {
		f := h.F(unconfirmed)
		r.rep.warnEitherWay("the value of the %[1]s on line %[4]d is read as its amount, and no read of its key "+
			"in this file tests that; "+advice, f, amountNames[f][0], amountNames[f][1], h.Origins[unconfirmed].Line)
	} else if unclear >= 0 {
		f := h.F(unclear)
		r.rep.warnMayAccuse("the value of the %[1]s on line %[4]d is read as its amount; "+advice,
			f, amountNames[f][0], amountNames[f][1], h.Origins[unclear].Line)
	}
	return nil
}

// readsAnyKeyOf reports whether some operation returns the value of a key of ops. A scan does not count, since it may
// cover only other keys.
func (r *tableReader) readsAnyKeyOf(h *history.Raw, ops []int) bool {
	keys := algo.SetOf(ops, h.Key)
	for i := range h.Len() {
		operation := r.operationNamed(h.F(i))
		if keys[h.Key(i)] && (operation.kind.Finds() || strings.HasSuffix(operation.squeezed, "andget")) {
			return true
		}
	}
	return false
}

// showsAmounts reports whether the cells of the increments among ops, the operations on one key, can be taken as
// amounts, although they look like replies. They can if a read returned their sum, and that is more than limit, the
// greatest count that replies allow. They also can if there are only increments and they count up from 1 in time,
// since both readings then pass.
func (r *tableReader) showsAmounts(h *history.Raw, ops []int, limit int64) bool {
	var sum int64
	var read []history.Value
	byAmount := map[int64]int{}
	for _, i := range ops {
		if f := h.F(i); amountNames[f][0] == "incr-by" && h.Outcome(i) == history.OK {
			amount, _ := h.In(i).Int64()
			sum += amount
			byAmount[amount] = i
		} else if r.onlyReads(f) {
			read = append(read, h.Out(i))
		}
	}
	return countsUp(h, byAmount, len(ops)) || sum > limit && slices.Contains(read, history.Int(sum))
}

// countsUp reports whether byAmount has an operation for each number from 1 to count, and none of them ended before
// one with a smaller number began.
func countsUp(h *history.Raw, byAmount map[int64]int, count int) bool {
	latestCall := int64(math.MinInt64)
	for n := range int64(count) {
		i, found := byAmount[n+1]
		if !found || h.Invoke(i) < latestCall && h.Return(i) <= latestCall {
			return false
		}
		latestCall = max(latestCall, h.Invoke(i))
	}
	return true
}
