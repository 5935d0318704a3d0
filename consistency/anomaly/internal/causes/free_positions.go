package causes

// This file points out the positions of a log that no completed write has, just before a failure. The store has done
// something there that the history does not show, such as the first attempt of a call that its driver repeated.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// sayFreePositions returns a sentence on the last free positions before the culprit, and the calls that could have
// filled them. It returns "" if there are none nearby, or if free positions are so common that they say nothing.
func (d *diagnosis) sayFreePositions() string {
	const nearWrites, mostGaps, mostCalls = 24, 3, 3
	e := d.e
	for i := range e.Hints.Hard {
		writes, hint := writesUpTo(e, &e.Hints.Hard[i], d.culprit())
		writes = writes[max(0, len(writes)-nearWrites):]
		var gaps []string
		var before, after int32 // the operations around the last gap
		for at := 1; at < len(writes); at++ {
			first := writes[at-1].position + 1
			end := writes[at].position
			if first >= end {
				continue
			}
			gaps = append(gaps, phrase.JoinNonEmpty(" to ", slices.Compact([]string{fmt.Sprint(first), fmt.Sprint(end - 1)})...))
			before = writes[at-1].op
			after = writes[at].op
		}
		if gaps == nil || len(gaps) > mostGaps && 4*len(gaps) > len(writes) {
			continue
		}
		text := fmt.Sprintf("No completed write has %s %s",
			wording.Clip(hint, wording.MaxQuoted), phrase.And(gaps[max(0, len(gaps)-mostGaps):]))
		candidates := algo.Filter(e.Pool, func(x int32) bool {
			return e.IsOrderedAsWrite(x) && e.View.Call[x] <= e.View.Ret[after] && e.View.Ret[x] >= e.View.Call[before]
		})
		if len(candidates) == 0 {
			return text + "."
		}
		// The calls with a position of their own come first, since they should not have needed another. One place
		// is kept for the latest pending write.
		pending := slices.DeleteFunc(slices.Clone(candidates), e.Completed)
		completed := e.Returns(algo.Filter(candidates, e.Completed))
		slices.Reverse(pending)
		slices.Reverse(completed)
		candidates = slices.Insert(completed, min(len(completed), mostCalls-1), pending...)
		calls := algo.Map(candidates[:min(len(candidates), mostCalls)],
			func(x int32) string { return d.cite(opset.IndexOf(e.Pool, x)) })
		if len(candidates) > mostCalls {
			calls = append(calls, phrase.Count(len(candidates)-mostCalls, "other call"))
		}
		return fmt.Sprintf("%s. At %s %s, %s may have been running.",
			text, wording.Clip(hint, wording.MaxQuoted), gaps[len(gaps)-1], phrase.And(calls))
	}
	return ""
}

// placedOp is an operation with its position in a log.
type placedOp struct {
	op       int32
	position int64
}

// positionIn returns the log of x and its position there. Unless the source states its positions, they are read off its
// clock, on which each has one place for writes and one for reads.
func positionIn(source *order.Source, x int32) (log int32, position int64, ok bool) {
	clock, isClock := source.Relation.(*order.Clock)
	if source.HasPosition(x) || !isClock {
		return source.PositionOf(x)
	}
	log = clock.GroupOf(x)
	return log, clock.In[x] / 2, log >= 0 && clock.In[x] != order.InNever
}

// writesUpTo returns the completed writes of the log of x, up to the position of x and sorted by position. If x is a
// read, it follows them, with the position after its own. hint is the name of the hint that has the positions. There
// are no writes unless the source orders by such a number.
func writesUpTo(e *cores.Explorer, source *order.Source, x int32) (writes []placedOp, hint string) {
	log, end, ok := positionIn(source, x)
	if !ok {
		return nil, ""
	}
	// A write that was refused counts as a read, but may have a position all the same.
	isNameOfWrite := make([]bool, len(e.View.FName))
	for _, y := range algo.Filter(e.View.Positions(), e.IsUpdate) {
		isNameOfWrite[e.View.F[y]] = true
	}
	for y := range int32(e.View.N) {
		if inLog, at, ok := positionIn(source, y); ok && inLog == log && at <= end &&
			isNameOfWrite[e.View.F[y]] && e.Completed(y) {
			writes = append(writes, placedOp{op: y, position: at})
		}
	}
	if len(writes) == 0 {
		return nil, ""
	}
	// Reads may have their positions in another hint. And a source may rank its hints, or pack several into one number,
	// so that its gaps mean nothing to the reader.
	last := writes[len(writes)-1]
	for _, name := range e.View.Hints.Names() {
		if text, _ := e.View.Hints[name].Text(last.op); text == strconv.FormatInt(last.position, 10) {
			hint = name
		}
	}
	if hint == "" {
		return nil, ""
	}
	if !e.IsOrderedAsWrite(x) {
		writes = append(writes, placedOp{op: x, position: end + 1})
	}
	algo.SortStableFunc(writes, func(a, b placedOp) int { return cmp.Compare(a.position, b.position) })
	return writes, hint
}
