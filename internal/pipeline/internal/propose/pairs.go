package propose

// This file joins each response to its request, if they are separate rows.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// answerPrefix starts the path of a column of the response, once that has been joined to its request.
const answerPrefix = "answer."

const (
	callWords = "invoke invocation call start started request req begin send sent issue issued submit tx out " +
		"outbound c2s"
	answerWords = "return returned response resp res rsp reply end complete completed completion done finish " +
		"finished recv receive received rx in inbound s2c"
	processWords = "thread tid goroutine process worker conn connection client pid spid session sess sid channel " +
		"vu agent actor caller consumer producer proc app instance pod member user owner holder who requester " +
		"principal identity source src node host"
	pairWords = "correlation corr request req call op rid xid seq id tag opaque span"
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
		calls := algo.Filter(t.rows, func(r *row) bool { return isCall(r.text(column)) })
		if !isFull(t.rows, column) || 2*len(calls) < len(t.rows) || len(calls) == len(t.rows) ||
			len(texts(calls, column)) > 1 {
			continue
		}
		// Words such as send and receive may also be operations, unless another column names those.
		hasOperations := slices.ContainsFunc(t.freeInAll(), func(c string) bool {
			return c != column && t.namesOperations(c)
		})
		endsCall := func(r *row) bool { return isCall(r.text(column)) || logtext.HasWord(r.text(column), answerWords) }
		isType := named(column, "type event phase kind stage dir direction ev evt msg message state")
		if isType && queues.verbOf(t.rows[len(t.rows)-1].text(column)) != "dequeue" ||
			hasOperations && (isType && len(texts(t.rows, column)) == 2 || algo.All(t.rows, endsCall)) {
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
	requests := algo.Filter(t.rows, isRequest)
	id := t.stated.columns("pair")
	if id == nil {
		id = t.findPairing(direction, isRequest)
	}
	if id == nil || len(requests) == 0 {
		return fmt.Errorf("by %s, requests and responses are separate rows, but no column pairs them; name it with %s, "+
			"or several with +", direction, inMap("pair", "COLUMN"))
	}
	pairs := t.pairsBy(isRequest, id)
	if pairs == nil {
		return fmt.Errorf("by %s, not every response follows exactly one open request. Name the columns that tell open "+
			"requests apart with %s", strings.Join(id, " and "), inMap("pair", id[0], "COLUMN"))
	}
	for i, r := range t.rows {
		r.cells[positionColumn] = history.Int(int64(i + 1))
	}
	t.take("type", direction)
	t.assignWords("start", texts(requests, direction)...)
	t.assign("pair", id...)
	for request, answer := range pairs {
		request.addAnswer(answer)
	}
	// The type of a response may also be its outcome.
	types := texts(requests, answerPrefix+direction)
	isOnlyType := t.stated.has("type") && len(types) == 1
	isPlain := func(text string) bool {
		return logtext.HasWord(text, answerWords) || len(logtext.Words(text)) == 0 ||
			isOnlyType && !looksLikeError(text)
	}
	t.taken[answerPrefix+direction] = algo.All(types, isPlain)
	t.plainResponses = algo.Filter(types, func(text string) bool {
		return isPlain(text) && !looksLikeError(text) || history.WordOfText(text) == history.WordSuccess
	})
	t.rows = requests
	t.pairing = id
	for _, column := range id {
		t.taken[column] = t.taken[column] || t.onlyPairs(column)
	}
	return nil
}

// onlyPairs reports whether a column that pairs the rows is plainly the id of a request. Any other may have a second
// role, as the client, the key or the name of the operation.
func (t *table) onlyPairs(column string) bool {
	mayBeKey := named(column, objectWords) || named(column, keyWords) && !named(column, notKeyWords) && t.reusesPairing()
	return named(column, pairWords) && !named(column, processWords) && !t.namesOperations(column) && !mayBeKey
}

// reusesPairing reports whether two requests have the same cells in the columns that pair the rows.
func (t *table) reusesPairing() bool { return t.countNames(t.pairing) < len(t.rows) }

// nameBy returns the cells of a row in the columns id, as one text. Each file of --together has clients and requests of
// its own, even if they have the same names.
func (r *row) nameBy(id []string) string { return r.line.path + phrase.Join(id, "\n", r.text) }

// findPairing returns the columns by which every response follows exactly one open request, or nil. These are an id, an
// id that is unique only within its client, or the client alone.
func (t *table) findPairing(direction string, isRequest func(*row) bool) []string {
	candidates := algo.Filter(t.freeInAll(), func(c string) bool { return c != direction && isFull(t.rows, c) })
	process := t.pick(candidates, wanted{name: "process", words: processWords})
	pairs := func(id ...string) bool { return id[0] != "" && t.pairsBy(isRequest, id) != nil }
	id := t.pick(candidates, wanted{
		name: "pair", words: pairWords,
		must: func(c string) bool { return c != process && !t.namesOperations(c) && (pairs(c) || pairs(process, c)) },
	})
	switch {
	case pairs(id):
		return []string{id}
	case id != "":
		return []string{process, id}
	case pairs(process):
		return []string{process}
	}
	return nil
}

// pairsBy returns the response of each request that has one. It returns nil if the columns id do not pair the rows.
func (t *table) pairsBy(isRequest func(*row) bool, id []string) map[*row]*row {
	pairs := map[*row]*row{}
	waiting := map[string]*row{}
	isComplete := len(t.sample.Rows) == t.sample.Total
	for _, r := range t.rows {
		name := r.nameBy(id)
		switch {
		case isRequest(r) && waiting[name] != nil && isComplete && !named(id[len(id)-1], processWords) &&
			!t.stated.has("pair"):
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
