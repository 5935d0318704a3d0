package propose

// This file finds the times of each row with their units, and its client.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Words in the names of the columns of times.
const (
	tookWords  = "latency duration elapsed took dur rtt lat cost spent taken"
	startWords = "invoke invoked invocation start started begin began call called sent send issued submitted " +
		"submit t0 request requested req before inv"
	endWords = "return returned end ended finish finished complete completed completion done replied reply received " +
		"recv acked ack stop t1 response responded resp ret after answered"
	notTimeWords = "id offset code status seq version timeout ttl value key commit read bytes size server modified " +
		"expires"
	timeWords = "timestamp time ts at datetime date t when clock epoch mono wall"
)

var unitsByWord = [][2]string{
	{"ns", "ns nano nanos nanoseconds nsec"}, {"us", "us µs micro micros microseconds usec usecs"},
	{"ms", "ms milli millis milliseconds msec"}, {"s", "s sec secs seconds"},
}

// timeOf returns a cell as a time or a duration, in nanoseconds.
func (t *table) timeOf(r *row, column, unit string) (int64, bool) {
	return t.sample.Time(r.cells[column], lengthOf(unit))
}

// lengthOf returns the length of a unit such as ms. That of "" is a nanosecond.
func lengthOf(unit string) time.Duration {
	length, _ := time.ParseDuration("1" + cmp.Or(unit, "ns"))
	return length
}

// holdsTimes reports whether all filled cells of a column are dates, durations or numbers.
func (t *table) holdsTimes(column string) bool {
	return algo.All(filling(t.rows, column), func(r *row) bool {
		_, isTime := t.timeOf(r, column, "")
		return isTime
	})
}

// findTimes finds two of the call, the return and the latency. The cells must bear out the names.
func (t *table) findTimes() error {
	if t.stated.has("time") && !t.stated.has("type") {
		return t.useRowOrder(t.stated.one("time"))
	}
	candidates := algo.Filter(t.freeInAll(), func(c string) bool {
		return 2*len(filling(t.rows, c)) >= len(t.rows) && t.holdsTimes(c) && c != t.stated.one("return") &&
			!under(c, notTimeWords)
	})
	take := func(w wanted) string {
		column := t.pick(candidates, w)
		candidates = algo.Filter(candidates, func(c string) bool { return c != column })
		return column
	}
	took := t.findLatency(candidates)
	candidates = algo.Filter(candidates, func(c string) bool { return c != took })
	kept := algo.Filter(t.rows, func(r *row) bool { return !t.stated.skips(r.name) })
	first := cmp.Or(t.stated.one("time"), take(wanted{
		name: "invoke", words: startWords + " " + timeWords,
		must:   func(c string) bool { return isFull(kept, c) && (named(c, startWords) || !named(c, endWords)) },
		prefer: []test{not(isOfResponse)},
	}))
	isCall := named(first, startWords) || t.stated.has("invoke") || t.stated.has("time")
	ret := take(wanted{
		name: "return", words: endWords, must: func(c string) bool { return t.mayBeReturn(first, c) },
		orElse: func(c string) bool { return isCall && named(c, timeWords) || c == answerPrefix+first },
		prefer: []test{func(c string) bool { return named(c, endWords) || c == answerPrefix+first }},
	})
	isIncomplete := took == "" || first == "" && ret == ""
	switch {
	case first != "" && ret != "" && !t.stated.has("took"):
		t.taken[took] = true
		return t.assignTimes(first, ret, "")
	case isIncomplete && t.rows[0].has(positionColumn):
		clock := t.clockOfPairs()
		return t.assignTimes(clock, answerPrefix+clock, "")
	case isIncomplete && (t.given.InOrder || t.wantsWeakerLevel()):
		return t.useRowOrder("")
	case first == "" && isIncomplete && anyNamed(candidates, startWords):
		column := t.pick(candidates, wanted{name: "invoke", words: startWords})
		r := algo.Minus(kept, filling(kept, column))[0]
		return fmt.Errorf("line %v has no %s. If the rows of %s are no operations, add %s. Otherwise complete or "+
			"remove that line", r.line, column, r.name, inMap("skip", r.name))
	case isIncomplete:
		return errors.New("no two columns hold the times of the call and the return. Name them with " +
			"invoke=COLUMN,return=COLUMN in --map, or a latency with took=COLUMN. If calls and returns are separate " +
			"rows, name the column that tells them apart with type=COLUMN in --map. If each row ended before " +
			"the next one began, add --order file. If only the order within each client is known, add --level " +
			"sequential, or for transactions a level such as --level serializable")
	case first == "", t.stated.has("return"):
		return t.assignTimes("", ret, took)
	case !isCall && t.isReturn(first, took):
		return t.assignTimes("", first, took)
	}
	return t.assignTimes(first, "", took)
}

// isReturn asks whether a column of timestamps, beside the latencies in took, has the returns and not the calls.
func (t *table) isReturn(column, took string) bool {
	atReturn := "the return (" + inMap("return", column) + ")"
	answers := []string{"the call (" + inMap("invoke", column) + ")", atReturn}
	if latenciesOfTools[ownName(took)].isStampedAtReturn {
		slices.Reverse(answers)
	}
	question := fmt.Sprintf("Is %s the time of the call or of the return?", column)
	return answers[t.choose(question, answers...)] == atReturn
}

// mayBeReturn reports whether a column has times of the same size as the column of calls, which in most rows follow
// those. call may be "".
func (t *table) mayBeReturn(call, column string) bool {
	callUnit := t.evidentUnit(call)
	unit := t.evidentUnit(column)
	later := algo.Filter(t.rows, func(r *row) bool {
		start, _ := t.timeOf(r, call, callUnit)
		end, _ := t.timeOf(r, column, unit)
		return end == history.Never || end >= start && (start < 1e9 || end < 2*start)
	})
	return call == "" || 2*len(later) > len(filling(t.rows, column))
}

// clockOfPairs returns a column that grows from each request to its response. If there is none, the positions of the
// rows serve as the clock.
func (t *table) clockOfPairs() string {
	answered := filling(t.rows, answerPrefix+positionColumn)
	for _, column := range t.freeInAll() {
		grows := func(r *row) bool {
			start, hasStart := t.timeOf(r, column, "")
			end, hasEnd := t.timeOf(r, answerPrefix+column, "")
			return hasStart && hasEnd && start < end
		}
		if isFull(t.rows, column) && algo.All(answered, grows) {
			return column
		}
	}
	remark(&t.out.Notes, "The log has no clock, so the order of its rows is taken as real time.")
	return positionColumn
}

// useRowOrder accepts a table that does not show which operations overlapped. column has the one time of each row, or
// is "".
func (t *table) useRowOrder(column string) error {
	t.isUntimed = true
	t.taken[column] = true
	for i, r := range t.rows {
		r.start = int64(2 * i)
		r.end = r.start + 1
	}
	return nil
}

// assignTimes maps two of the three columns with their units, and sets the times of the rows.
func (t *table) assignTimes(invoke, ret, took string) error {
	common := ""
	var units [3]string
	for i, column := range []string{invoke, ret, took} {
		name := []string{"invoke", "return", "took"}[i]
		t.take(name, column)
		switch units[i] = t.unitOf(name, column, common, took); {
		case units[i] == "" || units[i] == common:
		case common == "":
			common = units[i]
			t.assignWords("unit", common)
		default:
			t.assignWords("unit."+name, units[i])
		}
	}
	t.timesAreGuessed = took != "" && len(t.out.Choices) > 0
	pending := t.stated.words("pending")
	for _, r := range t.rows {
		r.start, _ = t.timeOf(r, invoke, units[0])
		r.end, r.returned = t.timeOf(r, ret, units[1])
		latency, hasLatency := t.timeOf(r, took, units[2])
		switch {
		case invoke == "":
			r.start = r.end - latency
		case ret == "":
			r.end = r.start + latency
			r.returned = hasLatency
		}
		last := r.text(cmp.Or(ret, took))
		// No call returns before it began, so a return at 0 or -1 stands for none.
		if r.returned && r.end < r.start && (last == "0" || last == "-1") && !slices.Contains(pending, last) {
			pending = append(pending, last)
			remark(&t.out.Notes, "%s in %s is taken to mean that the call never returned.", last, cmp.Or(ret, took))
		}
		if r.end == history.Never || slices.Contains(pending, last) {
			r.returned = false
			r.end = 0
		}
		if r.returned && r.end < r.start {
			return fmt.Errorf("%w: on line %v, %s is before %s. Name the times with invoke=COLUMN,return=COLUMN "+
				"in --map", errImpossible, r.line, cmp.Or(ret, took), invoke)
		}
	}
	t.assignWords("pending", pending...)
	if took != "" {
		t.findResolution(cmp.Or(invoke, ret), cmp.Or(units[0], units[1]))
	}
	return nil
}

// findResolution sets t.resolution from the column of timestamps.
func (t *table) findResolution(column, unit string) {
	cells := algo.Map(t.rows, func(r *row) history.Value { return r.cells[column] })
	resolution := t.sample.Resolution(cells, lengthOf(unit))
	if slices.ContainsFunc(t.rows, func(r *row) bool { return r.returned && (r.end-r.start)%resolution != 0 }) {
		t.resolution = resolution
	}
}

// evidentUnit returns the unit that the name of a column gives, or that makes its numbers Unix times of our days.
func (t *table) evidentUnit(column string) string {
	for _, unit := range unitsByWord {
		if named(column, unit[1]) {
			return unit[0]
		}
	}
	number, _ := t.firstNumber(column)
	for _, unit := range unitsByWord {
		if unixSeconds := number * lengthOf(unit[0]).Seconds(); unixSeconds > 1e9 && unixSeconds < 3e9 {
			return unit[0]
		}
	}
	return ""
}

// firstNumber returns the first filled cell of a column, and whether it is a number.
func (t *table) firstNumber(column string) (float64, bool) {
	at := slices.IndexFunc(t.rows, func(r *row) bool { return r.has(column) })
	number, err := strconv.ParseFloat(t.rows[max(at, 0)].text(column), 64)
	return number, err == nil
}

// unitOf returns the unit of a column of numbers, and "" for any other column. role is the mapping's name for column.
// common is the unit of the other times, if it is known, and took is the column of latencies, if there is one.
func (t *table) unitOf(role, column, common, took string) string {
	number, isPlain := t.firstNumber(column)
	if !isPlain || strings.HasSuffix(column, positionColumn) {
		return ""
	}
	name := "unit"
	if role == "took" {
		name = "unit.took"
	}
	if unit := cmp.Or(t.stated.one("unit."+role), t.stated.one(name), t.evidentUnit(column)); unit != "" {
		return unit
	}
	if column == jmeterLatency && t.isFromJMeter() || column == k6Latency && t.taken[k6Metric] {
		return "ms"
	}
	if role == "return" && common != "" {
		return common
	}
	// Only long units are logged with a fraction, and a time cannot have more than about 1e18 nanoseconds.
	units := []string{"ms", "us", "ns", "s"}
	if !algo.All(texts(t.rows, column), isNumber) {
		units = []string{"ms", "s"}
		if latenciesOfTools[ownName(column)].isInSeconds {
			slices.Reverse(units)
		}
	}
	units = algo.Filter(units, func(unit string) bool { return number*float64(lengthOf(unit)) < 1e18 })
	if len(units) == 0 {
		return "ns"
	}
	// The order of the times is the same in any unit. But their lengths matter beside a latency or a time to live.
	if took == "" && !t.given.MeasuresTime && !anyNamed(t.freeInAll(), ttlWords) {
		remark(&t.out.Notes, "The unit of %s is taken to be %s.", column, units[0])
		return units[0]
	}
	return t.chooseValue(fmt.Sprintf("What is the unit of %s?", column), name, units...)
}

// findProcess finds the client. A client makes one call at a time, so a column in which calls overlap is none.
func (t *table) findProcess() error {
	words := processWords
	if t.family == locks {
		words = "owner holder session " + words
	}
	overlapping := ""
	// Producers and consumers may be named in different columns, but one that all rows fill is likelier.
	for _, op := range t.checked() {
		candidates := algo.Filter(t.free(op), func(c string) bool {
			return (named(c, words) || t.mayNameClient(c)) && op.sends(c) && !under(c, "version timeout group request count ms key")
		})
		isClient := func(c string) bool {
			second := t.overlapIn([]string{c}, t.resolution)
			if second != nil && overlapping == "" {
				overlapping = fmt.Sprintf("the call on line %v overlaps another of the same %s", second.line, c)
			}
			return second == nil
		}
		if op.column("process") == "" {
			main := t.pick(candidates, wanted{
				name: "process", words: words, must: isClient,
				prefer: []test{func(c string) bool { return isFull(t.rows, c) }},
			})
			op.set("process", t.wholeClient(main, candidates)...)
			t.doubtProcess(op.columns["process"])
		}
	}
	switch {
	case algo.All(t.checked(), func(op *operation) bool { return op.column("process") != "" }):
		return nil
	// The times are more likely to be misread than the client to be asynchronous, if they have another reading.
	case overlapping != "" && (t.timesAreGuessed || t.family == locks || t.family == transactions):
		return fmt.Errorf("%w: %s. Name the client with %s", errImpossible, overlapping, inMap("process", "COLUMN"))
	case t.family == locks, t.family == streams, t.wantsWeakerLevel(), t.isUntimed && !t.given.InOrder:
		return fmt.Errorf("%w. If each machine numbers its own clients, join two columns with a +",
			lacks("process", "the name of the client"))
	}
	remark(&t.out.Notes, "No column names a client that makes one call at a time, so each row is a client of its own.")
	return nil
}

const (
	// placeWords name no client by themselves, but each such place may number its own clients.
	placeWords = "machine region zone az dc datacenter"
	// machineWords may name the machine of a client, or else the server that it called.
	machineWords = nodeWords + " ip addr address container vm"
	// threadWords name what is unique only within one machine.
	threadWords = "thread tid goroutine pid vu worker"
)

// mayNameClient reports whether a column may be a part of the name of each client, as a host or a thread is.
func (t *table) mayNameClient(column string) bool {
	isOfClient := named(column, processWords+" "+placeWords) && !named(column, "node "+scopeWords)
	mayRunThreads := named(column, machineWords) && anyNamed(t.sample.Columns, threadWords)
	return (isOfClient || mayRunThreads) && isFull(t.rows, column)
}

// wholeClient returns those of the candidates that together name the client, or nil. main is one that could name it
// alone, or "". Another is needed if calls overlap without it. If sessions are checked, it is otherwise a question.
func (t *table) wholeClient(main string, candidates []string) []string {
	whole := algo.Filter(candidates, func(c string) bool { return c == main || t.mayNameClient(c) })
	if main == "" && (!anyNamed(whole, processWords) || t.overlapIn(whole, t.resolution) != nil) {
		return nil
	}
	for _, column := range algo.Minus(whole, []string{main}) {
		rest := algo.Minus(whole, []string{column})
		switch {
		case len(rest) == 0, main == "" && t.overlapIn(rest, t.resolution) != nil:
		case !t.wantsWeakerLevel(), t.countNames(rest) == t.countNames(whole),
			t.choose(fmt.Sprintf("Is %s a part of the name of a client?", column),
				"no ("+inMap("process", rest...)+")", "yes ("+inMap("process", whole...)+")") == 0:
			whole = rest
		}
	}
	return whole
}

// countNames returns how many different names the rows have in the columns id.
func (t *table) countNames(id []string) int {
	return len(algo.SetOf(t.rows, func(r *row) string { return r.nameBy(id) }))
}

// doubtProcess notes that the columns id, if any, name the client only if coarse times explain why its calls overlap.
func (t *table) doubtProcess(id []string) {
	if t.resolution > 0 && id != nil && !t.stated.has("process") && t.overlapIn(id, 0) != nil {
		remark(&t.out.MayExcuse, "the times are too coarse to show that each %s makes one call at a time. Either it "+
			"does (%s), or it may not (%s)", id[len(id)-1], inMap("process", id...), inMap("unused", id[len(id)-1]))
	}
}

// overlapIn returns a call that starts more than slack nanoseconds before an earlier one with the same cells in the
// columns id has returned, or nil.
func (t *table) overlapIn(id []string, slack int64) *row {
	rows := filling(t.rows, id[0])
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	lastLine := map[string]place{} // the statements of a transaction may share a line and its times
	busyUntil := map[string]int64{}
	for _, r := range rows {
		who := r.nameBy(id)
		if end, isKnown := busyUntil[who]; isKnown && r.start+slack < end && r.line != lastLine[who] {
			return r
		}
		lastLine[who] = r.line
		// A client may go on without waiting for a call that times out.
		timedOut := slices.ContainsFunc(r.leaves, func(c string) bool { return isIndefinite(r.text(c)) })
		if r.returned && !timedOut {
			busyUntil[who] = r.end
		}
	}
	return nil
}
