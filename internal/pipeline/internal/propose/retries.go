package propose

// This file asks about a column that may be a request id. Only the user knows whether the store recognizes retries by
// it, so no draft is proposed with request= unless they have said so.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// takeStatedRequest accounts for the columns of request=. It comes after the steps that may need them too, to pair rows
// or to name the client. An id may also be unique only within its key.
func (t *table) takeStatedRequest() error {
	id := t.stated.columns("request")
	for _, column := range id {
		mayBeKey := len(id) > 1 && named(column, keyWords) && !namesRequest(column)
		t.taken[column] = t.taken[column] || !mayBeKey
	}
	return nil
}

// namesRequest reports whether the name of a column suggests the id of a request.
func namesRequest(column string) bool {
	return named(column, "id") && named(column, labelWords) || named(column, "key") && named(column, "request req") ||
		named(column, "uuid requestid reqid rid xid correlation corr idempotency dedup nonce")
}

// countsRequests reports whether a column such as req or request_no numbers the requests. Such a name also suits an
// input. So it is a question, unless the numbers count up and reads have them too.
func (t *table) countsRequests(column string) bool {
	const words = "req request reqno reqnum"
	if !named(column, words) || !isNamedOnly(column, words+" no nr num number seq") || t.stated.hasRole(column) ||
		!algo.All(texts(t.rows, column), isNumber) {
		return false
	}
	rows := filling(t.rows, column)
	id := t.withClient(t.rows[0].op, column)
	isInReads := len(filling(t.rowsOf(readingVerbs), column)) > 0
	if isInReads && (countsUp(rows, column, algo.Minus(id, []string{column})) || countsUp(rows, column, nil)) {
		return true
	}
	yes := inMap("unused", column)
	if t.mayJoinRetries() {
		yes += ", or " + inMap("request", id...) + " if the store recognizes a retry by it"
	}
	return t.choose(fmt.Sprintf("Is %s only the number of a request?", column),
		"no (name its role, as with "+inMap("in", column)+", or "+inMap("key", column)+")", "yes ("+yes+")") == 1
}

// countsUp reports whether the calls of each client have consecutive numbers in a column, starting from the same one.
// client has the columns that name the client, or is nil for one count over all rows.
func countsUp(rows []*row, column string, client []string) bool {
	rows = slices.SortedStableFunc(slices.Values(rows), func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	groups := algo.GroupBy(rows, func(r *row) string { return r.nameBy(client) })
	if len(groups) == len(rows) { // no client has two numbers
		return false
	}
	first, err := strconv.Atoi(rows[0].text(column))
	return err == nil && algo.All(groups, func(own []*row) bool {
		for i, r := range own {
			if r.text(column) != strconv.Itoa(first+i) {
				return false
			}
		}
		return true
	})
}

// isKeyOfRequest reports whether a column such as idempotency_key names a request, by both its name and its cells.
func (t *table) isKeyOfRequest(column string) bool {
	if !named(column, "key") || !namesRequest(column) {
		return false
	}
	_, isID := t.firstRetry([]string{column})
	return isID
}

// mayJoinRetries reports whether request= can still be offered. The reader cannot join the statements of transactions.
func (t *table) mayJoinRetries() bool { return !t.stated.has("request") && t.family != transactions }

// hasRequestID reports whether the user has said how the store recognizes the retries of a row.
func (t *table) hasRequestID(r *row) bool {
	return t.stated.has("request") && algo.All(t.stated.columns("request"), r.has)
}

// askAboutRetries returns a question if a column that would otherwise pass for a mere label shows retries.
func (t *table) askAboutRetries() error {
	if !t.mayJoinRetries() {
		return nil
	}
	isOpen := func(c string) bool {
		return !slices.Contains(t.stated.words("unused"), c) && (namesRequest(c) || t.countsRequests(c))
	}
	for _, op := range t.checked() {
		for _, column := range algo.Filter(slices.Concat(t.free(op), t.pairing), isOpen) {
			id, retry := t.asRequestID(op, column)
			if id == nil {
				continue
			}
			question := fmt.Sprintf("Does the store recognize a retry by %s, and apply the request only once?", column)
			no := "no (" + inMap("unused", column) + ")"
			yes := "yes (" + inMap("request", id...) + ")"
			if own := t.withClient(op, column); t.countNames(own) > t.countNames(id) {
				yes = "yes, and each client has ids of its own (" + inMap("request", own...) + "), or yes, and all " +
					"clients share their ids (" + inMap("request", id...) + ")"
			} else if op.column("process") == "" {
				yes += "; if each client has ids of its own, first name it (" + inMap("process", "COLUMN") + ")"
			}
			if retry != nil {
				return fmt.Errorf("line %v has the %s of an earlier request. %s Either %s, or %s", retry.line, column,
					question, yes, no)
			}
			// The retries may be among the rows that the sample lacks, which a check of both readings finds out.
			if len(t.sample.Rows) < t.sample.Total && t.choose(question, no, yes) == 1 {
				t.take("request", id...)
				return nil
			}
		}
	}
	return nil
}

// asRequestID returns the column, alone or with the client, if rows that agree in that are always the same call. retry
// is the first row that repeats a call other than a get, or nil.
func (t *table) asRequestID(op *operation, column string) (id []string, retry *row) {
	for _, id := range [][]string{{column}, t.withClient(op, column)} {
		if retry, isID := t.firstRetry(id); isID {
			return id, retry
		}
	}
	return nil, nil
}

// withClient returns a column behind all those that may name the client, for ids that each client counts by itself.
func (t *table) withClient(op *operation, column string) []string {
	id := algo.AppendNew(slices.Clone(op.columns["process"]), algo.Filter(t.free(op), t.mayNameClient)...)
	return algo.AppendNew(id, column)
}

func (t *table) firstRetry(id []string) (retry *row, isID bool) {
	firsts := map[string]*row{}
	for _, r := range t.rows {
		name := phrase.Join(id, "\n", r.text)
		switch first := firsts[name]; {
		case r.op.is("skip"), !algo.All(id, r.has):
		case first == nil:
			firsts[name] = r
		case first.op != r.op, first.in("key") != r.in("key"), first.in("in") != r.in("in"):
			return nil, false
		// A queue may deliver a message again, under the same id.
		case retry == nil && !r.op.is("get") && (r.in("in") != "" || !anyNamed(id, "message msg event")):
			retry = r
		}
	}
	return retry, true
}
