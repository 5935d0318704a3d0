package propose

// This file finds the columns that do not depend on the operation: its name, its times and its client. If a request and
// its response are separate rows, it first joins them.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// answerPrefix starts the path of a column of the response, once that has been joined to its request.
const answerPrefix = "answer."

const (
	operationWords = "f fn func function op operation method command cmd action api verb call syscall statement stmt " +
		"sql cql query rpc request"
	callWords = "invoke invocation call start started request req begin send sent issue issued submit tx out " +
		"outbound c2s"
	answerWords = "return returned response resp res rsp reply end complete completed completion done finish " +
		"finished " +
		"recv receive received rx in inbound s2c"
	processWords = "thread tid goroutine process worker conn connection client pid spid session sess sid channel " +
		"agent actor caller consumer producer proc app instance pod member user owner holder who requester " +
		"principal identity source src node host"
)

// isCall reports whether the type of a row says that it is a request.
func isCall(event string) bool {
	return logtext.HasWord(event, callWords) || slices.Contains([]string{">", ">>", "->", "-->", "=>", "C"}, event)
}

// positionColumn is the reader's name for the position of a request or a response in the file.
const positionColumn = "(row)"

// findDirection returns the column that tells requests from responses, and the text that it has in a request. It
// returns "" if each row is a whole operation.
func (t *table) findDirection() (column, call string) {
	if column := t.stated.one("type"); column != "" {
		return column, cmp.Or(t.stated.one("start"), t.rows[0].text(column))
	}
	for _, column := range t.freeInAll() {
		calls := where(t.rows, func(r *row) bool { return isCall(r.text(column)) })
		if !isFull(t.rows, column) || 2*len(calls) < len(t.rows) || len(calls) == len(t.rows) ||
			len(texts(calls, column)) > 1 {
			continue
		}
		// Words such as send and receive may also be operations, unless another column names those.
		hasOperations := slices.ContainsFunc(t.freeInAll(), func(c string) bool {
			return c != column && t.verbsIn(c) > 0
		})
		endsCall := func(r *row) bool { return isCall(r.text(column)) || logtext.HasWord(r.text(column), answerWords) }
		isType := named(column, "type event phase kind stage dir direction ev evt msg message state")
		if isType && verbOf(t.rows[len(t.rows)-1].text(column)) != "dequeue" ||
			hasOperations && (isType && len(texts(t.rows, column)) == 2 || all(t.rows, endsCall)) {
			return column, calls[0].text(column)
		}
	}
	return "", ""
}

// pairRows joins each response to its request, if the table has a row for each.
func (t *table) pairRows() error {
	direction, call := t.findDirection()
	if direction == "" {
		return nil
	}
	isRequest := func(r *row) bool { return r.text(direction) == call }
	requests := where(t.rows, isRequest)
	id := t.stated.columns("pair")
	if id == nil {
		id = t.findPairing(direction, isRequest)
	}
	if id == nil || len(requests) == 0 {
		return fmt.Errorf("by %s, requests and responses are separate rows, but no column pairs them; name it with %s",
			direction, inMap("pair", "COLUMN"))
	}
	for i, r := range t.rows {
		r.cells[positionColumn] = history.Int(int64(i + 1))
	}
	t.assign("type", direction)
	t.assignWords("start", texts(requests, direction)...)
	t.assign("pair", id...)
	for _, column := range append(id, direction) {
		t.taken[column] = true
	}
	for request, answer := range t.pairsBy(isRequest, id) {
		request.addAnswer(answer)
	}
	// The type of a response may also be its outcome.
	isOnlyType := t.stated.has("type") && len(texts(requests, answerPrefix+direction)) == 1
	isPlain := func(text string) bool {
		return logtext.HasWord(text, answerWords) || len(logtext.Words(text)) == 0 ||
			isOnlyType && !looksLikeError(text)
	}
	t.taken[answerPrefix+direction] = all(texts(requests, answerPrefix+direction), isPlain)
	for _, text := range texts(requests, answerPrefix+direction) {
		if isPlain(text) && !looksLikeError(text) || history.WordOfText(text) == history.WordSuccess {
			t.plainResponses = append(t.plainResponses, text)
		}
	}
	t.rows = requests
	// A column that pairs the rows may also be the client.
	for _, column := range id {
		t.taken[column] = !named(column, processWords)
	}
	return nil
}

// findPairing returns the columns by which every response follows exactly one open request, or nil.
func (t *table) findPairing(direction string, isRequest func(*row) bool) []string {
	isFit := func(column string) bool { return column != direction && isFull(t.rows, column) }
	process := cmp.Or(t.stated.one("process"), find(t.freeInAll(), processWords, isFit))
	for _, words := range []string{"correlation corr request req call op rid xid seq id tag opaque span",
		processWords} {
		for _, word := range strings.Fields(words) {
			for _, column := range t.freeInAll() {
				if !named(column, word) || !isFit(column) || t.verbsIn(column) > 0 ||
					words != processWords && column == process {
					continue
				}
				for _, id := range [][]string{{column}, {process, column}} {
					if id[0] != "" && t.pairsBy(isRequest, id) != nil {
						return id
					}
				}
			}
		}
	}
	if process != "" && t.pairsBy(isRequest, []string{process}) != nil {
		return []string{process}
	}
	return nil
}

// pairsBy returns the response of each request that has one. It returns nil if the columns id do not pair the rows.
func (t *table) pairsBy(isRequest func(*row) bool, id []string) map[*row]*row {
	pairs := map[*row]*row{}
	waiting := map[string]*row{}
	isComplete := len(t.rows) == t.sample.Total
	for _, r := range t.rows {
		name := r.text(id[0]) + "\n" + r.text(id[len(id)-1])
		switch {
		case isRequest(r) && waiting[name] != nil && isComplete && !named(id[len(id)-1], processWords):
			return nil
		case isRequest(r):
			waiting[name] = r
		case waiting[name] != nil:
			pairs[waiting[name]] = r
			delete(waiting, name)
		case isComplete:
			return nil
		}
	}
	return pairs
}

// addAnswer adds the cells of a response to its request. Those that repeat the request need no explanation.
func (r *row) addAnswer(answer *row) {
	for path, v := range answer.cells {
		r.cells[answerPrefix+path] = v
	}
	for _, leaf := range answer.leaves {
		if answer.cells[leaf] != r.cells[leaf] || named(leaf, timeWords+" "+valueWords) {
			r.leaves = append(r.leaves, answerPrefix+leaf)
		}
	}
}

// verbsIn counts the rows in which a column starts with the name of an operation.
func (t *table) verbsIn(column string) (count int) {
	isVerb := map[string]bool{}
	for _, r := range t.rows {
		text := r.text(column)
		if _, isKnown := isVerb[text]; !isKnown {
			parts := logtext.Parts(r.cells[column])
			isVerb[text] = len(parts) > 0 && verbOf(textOf(parts[0].Value)) != "" || verbOf(text) != ""
		}
		if isVerb[text] {
			count++
		}
	}
	return count
}

// likeliestOperationColumn returns the column with the most cells that are names of operations, commands or statements.
func (t *table) likeliestOperationColumn(candidates []string) (likeliest string) {
	best := 0
	for _, column := range candidates {
		score := 2 * t.verbsIn(column)
		if named(column, operationWords) {
			score = 2*score + 1
		} else if score < len(t.rows) { // a few values or keys may look like operations by chance
			continue
		}
		if score > best {
			best = score
			likeliest = column
		}
	}
	return likeliest
}

// chooseOperationColumn returns the column that names the operations, or "".
func (t *table) chooseOperationColumn() string {
	candidates := slices.DeleteFunc(t.freeInAll(), func(c string) bool {
		return !isFull(t.rows, c) || isResult(c) || t.stated.isUnused(c)
	})
	best := t.likeliestOperationColumn(candidates)
	var rivals []string
	for _, column := range candidates {
		isVerb := func(r *row) bool { return verbOf(r.text(column)) != "" }
		agrees := func(r *row) bool { return verbOf(r.text(column)) == verbOf(r.text(best)) }
		isShorter := func(r *row) bool { return len(r.text(column)) < len(r.text(best)) }
		hasOneWord := func(r *row) bool { return !strings.ContainsAny(r.text(best), " (") }
		switch {
		case column == best, !all(t.rows, isVerb):
		case !all(t.rows, agrees):
			if len(texts(t.rows, column)) > 1 {
				rivals = append(rivals, column)
			}
		// Labels such as write-1 and write-2 say the same as the name write, in more words.
		case all(t.rows, hasOneWord) && all(t.rows, isShorter):
			best = column
		}
	}
	if len(rivals) == 0 {
		return best
	}
	rivals = slices.Insert(rivals, 0, best)
	answers := phrase.Each(rivals, func(column string) string { return inMap("f", column) })
	return rivals[t.choose("Which column names the operation?", answers...)]
}

// findOperationColumn sets t.f, and takes its cells apart if they have arguments.
func (t *table) findOperationColumn() error {
	// The first word of a command is named by a path, such as command.0.
	t.f = strings.TrimSuffix(cmp.Or(t.stated.one("f"), t.stated.one("statement")), ".0")
	if t.f == "" {
		t.f = t.chooseOperationColumn()
	}
	switch {
	case t.f == "" && slices.ContainsFunc(t.rows[0].leaves, t.rows[0].isList):
		return fmt.Errorf("no column seems to name the operation; name it with %s. If each row is a transaction, "+
			`write the whole mapping: in= and out= take steps such as [["w","x",1]], and steps= a list of objects`,
			inMap("f", "COLUMN"))
	case t.f == "":
		return fmt.Errorf("no column seems to name the operation; name it with %s. If calls and returns are separate "+
			"rows, name the column that tells them apart with %s", inMap("f", "COLUMN"), inMap("type", "COLUMN"))
	case !isFull(t.rows, t.f):
		return fmt.Errorf("not every row has a column %s that could name its operation. If calls and returns are "+
			"separate rows, name the column that tells them apart with %s", t.f, inMap("type", "COLUMN"))
	case verbOf(t.f) != "" && slices.Contains(texts(t.rows, t.f), t.f) && !t.stated.has("header"):
		return askForHeader(t.sample.Columns) // the first row was taken for one
	}
	t.isSQL = slices.ContainsFunc(t.rows, func(r *row) bool {
		return logtext.HasWord(r.text(t.f), "where values") && len(strings.Fields(r.text(t.f))) > 3
	})
	if t.isSQL {
		t.taken[t.f] = true
		return nil
	}
	// Further words are arguments, unless they belong to the name, as in INSERT IF NOT EXISTS.
	hasArguments := slices.ContainsFunc(t.rows, func(r *row) bool {
		parts := logtext.Parts(r.cells[t.f])
		return r.isList(t.f) || strings.Contains(r.text(t.f), "(") || len(parts) > 1 && !isOnlyName(r.text(t.f))
	})
	if hasArguments {
		for _, r := range t.rows {
			r.open(t.f)
		}
		t.f += ".0"
	}
	t.taken[t.f] = true
	t.assign("f", t.f)
	return nil
}

// Words in the names of the columns of times.
const (
	tookWords  = "latency duration elapsed took dur rtt lat cost spent taken"
	startWords = "invoke invoked invocation start started begin began call called sent send issued submitted " +
		"submit t0 " +
		"request requested req before inv"
	endWords = "return returned end ended finish finished complete completed completion done replied reply received " +
		"recv acked ack stop t1 response responded resp ret after answered"
	timeWords = "timestamp time ts at datetime date t when clock epoch mono wall"
)

var unitsByWord = [][2]string{
	{"ns", "ns nano nanos nanoseconds nsec"}, {"us", "us µs micro micros microseconds usec usecs"},
	{"ms", "ms milli millis milliseconds msec"}, {"s", "s sec secs seconds"},
}

// timeOf returns a cell as a time or a duration, in nanoseconds.
func (t *table) timeOf(r *row, column, unit string) (int64, bool) {
	length, _ := time.ParseDuration("1" + cmp.Or(unit, "ns"))
	return t.sample.Time(r.cells[column], length)
}

// holdsTimes reports whether all filled cells of a column are dates, durations or numbers.
func (t *table) holdsTimes(column string) bool {
	return all(filling(t.rows, column), func(r *row) bool {
		_, isTime := t.timeOf(r, column, "")
		return isTime
	})
}

// findTimes finds two of the call, the return and the latency. The cells must bear out the names.
func (t *table) findTimes() error {
	candidates := slices.DeleteFunc(t.freeInAll(), func(column string) bool {
		return 2*len(filling(t.rows, column)) < len(t.rows) || !t.holdsTimes(column) || under(column,
			"id offset code status seq version timeout ttl value key commit read bytes size server modified expires")
	})
	isInAll := func(column string) bool { return isFull(t.rows, column) }
	if t.stated.has("time") && !t.stated.has("type") {
		return t.useRowOrder(t.stated.one("time"))
	}
	took := cmp.Or(t.stated.one("took"), find(candidates, tookWords, nil))
	candidates = slices.DeleteFunc(candidates, func(column string) bool {
		return column == took || column == t.stated.one("return") || t.stated.isUnused(column)
	})
	invoke := cmp.Or(t.stated.one("invoke"), t.stated.one("time"), find(candidates, startWords, isInAll))
	unlabelled := find(candidates, timeWords, func(c string) bool { return isInAll(c) && !named(c, endWords) })
	first := cmp.Or(invoke, unlabelled)
	// A return has the same form as its call, and in most rows follows it.
	isReturn := func(column string) bool {
		later := where(t.rows, func(r *row) bool {
			start, _ := t.timeOf(r, first, t.unitByEvidence(first))
			end, _ := t.timeOf(r, column, t.unitByEvidence(column))
			return end == history.Never || end >= start && (start < 1e9 || end < 2*start)
		})
		return column != first && (first == "" || 2*len(later) > len(filling(t.rows, column)))
	}
	isOtherTime := func(c string) bool {
		return first != "" && (invoke != "" || c == answerPrefix+first) && isReturn(c)
	}
	ret := cmp.Or(t.stated.one("return"), find(candidates, endWords, isReturn),
		find(candidates, timeWords, isOtherTime))
	if took == "" && (ret == "" || first == "") {
		took = find(candidates, "response ms millis us micros ns nanos seconds time", func(c string) bool {
			return c != first && c != ret
		})
	}
	isPaired := t.rows[0].has(positionColumn)
	switch {
	case first != "" && ret != "" && !t.stated.has("took"):
		t.taken[took] = true
		return t.assignTimes(first, ret, "")
	case isPaired && (took == "" || first == "" && ret == ""):
		clock := t.clockOfPairs()
		return t.assignTimes(clock, answerPrefix+clock, "")
	case (took == "" || first == "" && ret == "") && (t.given.InOrder || t.wantsWeakerLevel()):
		return t.useRowOrder("")
	case took == "" || first == "" && ret == "":
		return errors.New("no two columns hold the times of the call and the return. Name them with " +
			"invoke=COLUMN,return=COLUMN in --map. If calls and returns are separate rows, name the column that " +
			"tells them apart with type=COLUMN in --map. If each row ended before the next one began, add --order " +
			"file. If only the order within each client is known, add --level sequential, or for " +
			"transactions a level such as --level serializable")
	case first == "", t.stated.has("return"):
		return t.assignTimes("", ret, took)
	case invoke == "" && !t.isLoggedOnReturn(first, took) &&
		t.choose(fmt.Sprintf("Is %s the time of the call or of the return?", first),
			"the call ("+inMap("invoke", first)+")", "the return ("+inMap("return", first)+")") == 1:
		return t.assignTimes("", first, took)
	}
	return t.assignTimes(first, "", took)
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
		if isFull(t.rows, column) && !t.stated.isUnused(column) && all(answered, grows) {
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

// isLoggedOnReturn reports whether the order of the rows shows that a column has the times of the calls: it is the
// order of those times plus the latencies, and not that of the times alone.
func (t *table) isLoggedOnReturn(column, took string) bool {
	byTime := func(latencyCounts bool) func(a, b *row) int {
		at := func(r *row) int64 {
			start, _ := t.timeOf(r, column, t.unitByEvidence(column))
			if latency, _ := t.timeOf(r, took, t.unitByEvidence(took)); latencyCounts {
				return start + latency
			}
			return start
		}
		return func(a, b *row) int { return cmp.Compare(at(a), at(b)) }
	}
	return slices.IsSortedFunc(t.rows, byTime(true)) && !slices.IsSortedFunc(t.rows, byTime(false))
}

// assignTimes maps two of the three columns with their units, and sets the times of the rows.
func (t *table) assignTimes(invoke, ret, took string) error {
	common := ""
	var units [3]string
	for i, column := range []string{invoke, ret, took} {
		name := []string{"invoke", "return", "took"}[i]
		t.assign(name, column)
		t.taken[column] = true
		switch units[i] = t.unitOf(name, column, common, took); {
		case units[i] == "" || units[i] == common:
		case common == "":
			common = units[i]
			t.assignWords("unit", common)
		default:
			t.assignWords("unit."+name, units[i])
		}
	}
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
			return fmt.Errorf("on line %d, %s is before %s, so they may not be the times of the return and the call",
				r.line, cmp.Or(ret, took), invoke)
		}
		t.duration = max(t.duration, r.start-t.rows[0].start, r.end-t.rows[0].start)
	}
	t.assignWords("pending", pending...)
	return nil
}

// unitByEvidence returns the unit that the name of a column gives, or that makes its numbers Unix times of our days.
func (t *table) unitByEvidence(column string) string {
	for _, unit := range unitsByWord {
		if named(column, unit[1]) {
			return unit[0]
		}
	}
	number, _ := t.firstNumber(column)
	for _, unit := range unitsByWord {
		length, _ := time.ParseDuration("1" + unit[0])
		if unixSeconds := number * length.Seconds(); unixSeconds > 1e9 && unixSeconds < 3e9 {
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

// unitOf returns the unit of a column of numbers, and "" for any other column. common is the unit of the other times,
// if it is known, and took is the column of latencies, if there is one. role is the mapping's name for column.
func (t *table) unitOf(role, column, common, took string) string {
	if _, isNumber := t.firstNumber(column); !isNumber || strings.HasSuffix(column, positionColumn) {
		return ""
	}
	unit := cmp.Or(t.stated.one("unit."+role), t.stated.one("unit"), t.unitByEvidence(column))
	if role == "took" {
		unit = cmp.Or(t.stated.one("unit.took"), t.unitByEvidence(column))
	}
	if unit != "" {
		return unit
	}
	// Microseconds are seldom logged with a fraction, and seconds without one.
	units := []string{"ms", "us"}
	if !all(texts(t.rows, column), isNumber) {
		units = []string{"ms", "s"}
	}
	_, tookIsNumber := t.firstNumber(took)
	if took == "" || column != took && tookIsNumber && t.unitByEvidence(took) == "" {
		if common == "" {
			// So many milliseconds would be more nanoseconds than a time can have.
			common = "ms"
			if number, _ := t.firstNumber(column); number > 1e11 {
				common = "ns"
			}
			remark(&t.out.Notes, "The unit of %s is taken to be %s.", column, common)
		}
		return common
	}
	// The unit decides which calls overlap.
	if other := cmp.Or(common, t.unitByEvidence(took)); other != "" {
		units = append([]string{other}, slices.DeleteFunc(units, func(unit string) bool { return unit == other })...)
	}
	name := map[bool]string{true: "unit.took", false: "unit"}[column == took]
	answers := phrase.Each(units, func(unit string) string { return inMap(name, unit) })
	return units[t.choose(fmt.Sprintf("What is the unit of %s?", column), answers...)]
}

// findProcess finds the client. A client makes one call at a time, so a column in which calls overlap is none.
func (t *table) findProcess() error {
	if all(t.checked(), func(op *operation) bool { return op.stated["process"] }) {
		return nil
	}
	isProcess := func(column string) bool {
		return !under(column, "version timeout group request count ms key") && !isResult(column) &&
			!t.stated.isUnused(column) && !slices.Contains(t.stated.columns("key"), column)
	}
	words := processWords
	if t.family == locks {
		words = "owner holder session " + words
	}
	overlapping := ""
	isSerial := func(column string) bool {
		if !isProcess(column) || !isFull(t.rows, column) {
			return false
		}
		if line := t.overlapIn(column); line > 0 && overlapping == "" {
			overlapping = fmt.Sprintf("the call on line %d overlaps another of the same %s", line, column)
		}
		return t.overlapIn(column) == 0
	}
	process := find(t.freeInAll(), words, isSerial)
	// The times are more likely to be misread than the client to be asynchronous, if they have another reading.
	if overlapping != "" && process == "" && (len(t.out.Choices) > 0 || t.family == locks || t.family == transactions) {
		return errors.New(overlapping)
	}
	for _, op := range t.operations {
		// Producers and consumers may be named in different columns.
		op.set("process", cmp.Or(process, find(t.free(op), words, func(column string) bool {
			return isProcess(column) && isFull(op.rows, column) && !isFull(t.rows, column) && t.overlapIn(column) == 0
		})))
	}
	if all(t.checked(), func(op *operation) bool { return op.column("process") != "" }) {
		return nil
	}
	if t.family == locks || t.family == streams || t.wantsWeakerLevel() || t.isUntimed && !t.given.InOrder {
		return fmt.Errorf("no column seems to name the client; name it with %s", inMap("process", "COLUMN"))
	}
	remark(&t.out.Notes, "No column names a client that makes one call at a time, so each row is a client of its own.")
	return nil
}

// overlapIn returns the line of a call that starts before an earlier one with the same cell has returned, or 0.
func (t *table) overlapIn(column string) int {
	rows := filling(t.rows, column)
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	lastLine := map[history.Value]int{} // the statements of a transaction may share a line and its times
	busyUntil := map[history.Value]int64{}
	for _, r := range rows {
		if end, isKnown := busyUntil[r.cells[column]]; isKnown && r.start < end && r.line != lastLine[r.cells[column]] {
			return r.line
		}
		lastLine[r.cells[column]] = r.line
		// A client may go on without waiting for a call that times out.
		timedOut := slices.ContainsFunc(r.leaves, func(c string) bool { return isIndefinite(r.text(c)) })
		if r.returned && !timedOut {
			busyUntil[r.cells[column]] = r.end
		}
	}
	return 0
}
