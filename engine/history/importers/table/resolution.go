package table

// This file handles times that are coarser than the calls that they describe. For example, k6 and nginx log a timestamp
// in whole seconds beside a latency in milliseconds.
//
// A timestamp that was cut to its second moves the whole call back by up to a second. Two calls are then misplaced
// against each other by less than that, which is just what a clock error of a second allows. So the resolution becomes
// the clock error of the history. It makes no difference whether the times were cut or rounded.
//
// That leaves the calls of one process, which seem to overlap if they have the same timestamp. They are put one after
// the other if their order is known, and otherwise go to separate processes.

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// timeGrid finds the resolution of a column of times. The zero value has seen none.
type timeGrid struct {
	step     int64   // the greatest divisor of a minute that divides all the times
	examples []int64 // the first different times
}

const (
	// Times are taken to be coarser than their digits only if the odds against a coincidence are at least minOdds.
	minOdds = 1e9
	// maxExamples is how many times it takes to reach those odds if each of them only doubles the odds.
	maxExamples = 30
)

// add takes note of a time, in nanoseconds.
func (g *timeGrid) add(ns int64) {
	if g.step == 1 {
		return
	}
	g.step = gcd(ns, cmp.Or(g.step, int64(time.Minute)))
	if len(g.examples) < maxExamples && !slices.Contains(g.examples, ns) {
		g.examples = append(g.examples, ns)
	}
}

// resolution returns the resolution of the times, in nanoseconds. digit is what the last digit of one of them counts.
func (g *timeGrid) resolution(digit int64) int64 {
	if g.step == 0 {
		return 1
	}
	// Whole seconds are often padded with zeros, and need no further evidence.
	if g.step%int64(time.Second) == 0 {
		digit = max(digit, int64(time.Second))
	}
	// Other times may have more digits, if trailing zeros are left out.
	for g.step%digit != 0 {
		digit = max(digit/10, 1)
	}
	odds := 1.0
	for range g.examples {
		odds *= float64(g.step / digit)
	}
	if odds >= minOdds {
		return g.step
	}
	return digit
}

// gcd returns the greatest common divisor of a and b, which is not negative.
func gcd(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return max(a, -a)
}

// lastDigitOf returns how many nanoseconds the last digit of a time counts. unit is that of a plain number.
func lastDigitOf(text string, unit int64) int64 {
	fraction := ""
	if m := numberForm().FindStringSubmatch(text); m != nil {
		fraction = m[4]
	} else if m := secondsForm().FindStringSubmatch(text); m != nil {
		unit = int64(time.Second)
		fraction = m[1]
	} else if strings.Contains(text, ":") {
		return int64(time.Minute)
	} else { // a duration, such as 20ms
		length, _ := time.ParseDuration("1" + text[strings.LastIndexAny(text, "0123456789 ")+1:])
		unit = int64(length)
	}
	for range fraction {
		unit /= 10
	}
	return max(unit, 1)
}

// resolution returns the resolution of the table's instants, in nanoseconds.
func (r *tableReader) resolution() int64 {
	name := r.timeName()
	if name == "took" {
		name = "invoke"
	}
	unit, _ := r.m.unit(name)
	if r.clock.way == "" { // all of them are 0
		return unit
	}
	return r.clock.grid.resolution(lastDigitOf(r.clock.first.text, unit))
}

// warnOfCoarseTimes says that a pass leaves the order of nearby calls unchecked.
func (r *tableReader) warnOfCoarseTimes() {
	if r.opts.ExactTimes || remark.CoarseTimes.In(r.rep.Remarks) {
		return
	}
	r.rep.Add(remark.CoarseTimes, "times such as %s have a resolution of only %v, so the order of calls within about "+
		"that time is not checked, and a stale read can pass; log finer times, or pass --clock-error 0 if these are exact",
		cmp.Or(r.clock.first.text, "0"), time.Duration(r.resolution()))
}

// findResolution sets Report.Resolution if the rows have a timestamp and a latency, and the timestamps are too coarse
// for the latencies.
func (r *tableReader) findResolution() {
	if r.m.columns["took"] == nil || r.m.noClock || r.opts.ExactTimes {
		return
	}
	h := r.x.H
	resolution := r.resolution()
	answered := algo.Filter(algo.Identity(h.Len()), func(i int32) bool { return h.Outcome(int(i)) != history.Info })
	shorter := algo.Count(answered, func(i int32) bool { return h.Return(int(i))-h.Invoke(int(i)) < resolution })
	mostAreShorter := 2*shorter > len(answered)
	hasFinerLatencies := r.took.grid.step%resolution != 0
	if !mostAreShorter && !hasFinerLatencies {
		return
	}
	if r.opts.ClockErrorIsTotal {
		if r.clockError < resolution {
			return
		}
		r.clockError -= resolution
	}
	r.rep.Resolution = resolution
	// Milliseconds beside longer calls hide about as little as they do in a log without latencies.
	if mostAreShorter || resolution > int64(time.Millisecond) {
		r.warnOfCoarseTimes()
	}
}

// sequences returns the rows of each process that has a name, in the order of the file. In a log of statements, it
// goes by the id of the transaction too, where the process is unknown or asynchronous.
func (r *tableReader) sequences() [][]int32 {
	type owner struct{ process, txn history.Value }
	ownerOf := func(i int32) owner {
		who := owner{process: r.x.Names[r.x.H.Process(int(i))]}
		if r.txns != nil && (who.process == history.Absent || r.opts.Async) {
			who.txn = r.txns.rows[i].id
		}
		return who
	}
	hasOwner := func(i int32) bool { return ownerOf(i) != owner{} }
	return algo.GroupBy(algo.Filter(algo.Identity(r.x.H.Len()), hasOwner), ownerOf)
}

// orderCoarseCalls puts the calls of each process one after the other, by their timestamps and then by their rows. It
// returns false if the table does not show their order, which calls for separateNearbyCalls.
func (r *tableReader) orderCoarseCalls() (isOrdered bool, err error) {
	byTimestamp := func(a, b int32) int { return cmp.Compare(r.timestamps[a], r.timestamps[b]) }
	sequences := r.sequences()
	if sequences == nil {
		return true, nil
	}
	rowsAreInOrder := !isDescending(r.timestamps)
	var tiedLine int32 // a line with the same timestamp as an earlier one of its process; 0: none
	for _, rows := range sequences {
		if !slices.IsSortedFunc(rows, byTimestamp) {
			rowsAreInOrder = false
			algo.Sort32StableFunc(rows, byTimestamp)
		}
		for k := 1; k < len(rows) && tiedLine == 0; k++ {
			if byTimestamp(rows[k-1], rows[k]) == 0 {
				tiedLine = r.x.H.Origins[rows[k]].Line
			}
		}
	}
	// Under a clock error, a clock may have stepped back, so that even different timestamps give no certain order.
	timestampsSuffice := tiedLine == 0 && r.clockError == 0
	isOrdered = !r.opts.Async && (rowsAreInOrder || timestampsSuffice)
	if !isOrdered && r.txns == nil { // statements need some order to form transactions
		return false, nil
	}
	if tiedLine > 0 {
		r.rep.WarnMayAccuse("calls of one process with the same time, as on line %d, are taken to have run one after "+
			"the other, in the order of their rows; if they may not have, use --async", tiedLine)
	}
	for _, rows := range sequences {
		if err := r.delayOverlappingCalls(rows); err != nil {
			return false, err
		}
	}
	return isOrdered, nil
}

// isDescending reports whether the times fall, and never rise.
func isDescending(times []int64) bool {
	return !slices.IsSorted(times) && slices.IsSortedFunc(times, func(a, b int64) int { return cmp.Compare(b, a) })
}

// delayOverlappingCalls lets each of the rows begin no sooner than the one before it has returned. A call cannot have
// run earlier than that, so its new times are still early by less than the resolution.
func (r *tableReader) delayOverlappingCalls(rows []int32) error {
	h := r.x.H
	// A latency may have been rounded up, by less than its last digit. That must not add up over many calls.
	rounding := int64(time.Second)
	for r.took.grid.step%rounding != 0 {
		rounding /= 10
	}
	type span struct{ call, ret int64 }
	var previous, moved span // of the row before, as recorded and as it is now
	free := h.Invoke(int(rows[0]))
	for k, row := range rows {
		i := int(row)
		recorded := span{call: h.Invoke(i), ret: h.Return(i)}
		if h.Outcome(i) == history.Info { // its process need not have waited for it
			recorded.ret = recorded.call
		}
		// Each statement of a transaction may have the times of the whole.
		sharesTimes := k > 0 && r.txns != nil && recorded == previous
		if !sharesTimes {
			delay := max(free-recorded.call, 0)
			if delay > r.rep.Resolution+rounding+r.clockError {
				return r.failAt(h, i, "took", "this call overlaps earlier calls of its "+
					"process by %v, which is more than the resolution of the times explains; check the unit of the "+
					"latencies and whether the time belongs in invoke= or in return=, or use --async if the client is "+
					"asynchronous, or --clock-error if its clock stepped back",
					time.Duration(delay))
			}
			moved.call = recorded.call + delay
			moved.ret = max(moved.call, recorded.ret, recorded.ret+delay-rounding)
		}
		h.SetTimes(i, moved.call, moved.ret)
		previous = recorded
		free = moved.ret
	}
	return nil
}

// separateNearbyCalls divides the processes of h, so that the calls of each are certainly one after the other.
func (r *tableReader) separateNearbyCalls(h *history.Raw) {
	lengthen := func(by int64) {
		for i := range h.Len() {
			if h.Outcome(i) != history.Info {
				h.SetTimes(i, h.Invoke(i), h.Return(i)+by)
			}
		}
	}
	doubt := r.rep.Resolution + r.clockError
	lengthen(doubt)
	wereDivided := history.SplitAsync(h) != nil
	lengthen(-doubt)
	for process := range h.Processes {
		h.KeepOutOfSession(process)
	}
	const effect = "calls of one process that are within %v of each other have no session order"
	if wereDivided && r.opts.Async {
		r.rep.Warn(effect, time.Duration(doubt))
	} else if wereDivided {
		r.rep.WarnMayHide(effect+"; to check it, list them in the order in which they ran", time.Duration(doubt))
	}
}
