package propose

// This file finds the inputs and outputs that are no stored values: offsets, tokens, paths, listings and receipts. The
// names of the columns are nearly the only evidence for these.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Words in the names of columns, with the likeliest first.
const (
	positionWords = "offset seq sequence position pos lsn seqno revision entryid"
	receiptWords  = "receipt handle tag token ackid ack jobid job id seq sequence"
	fenceWords    = "fence fencing token epoch"
	pathWords     = "src source from oldpath path file dir directory name key"
)

// otherRoles lists the roles by the verbs that have them.
var otherRoles = []struct {
	verbs, role string
	// words has the words for each of the columns that make up the role. The first few are needed.
	words  []string
	needed int
	what   string
}{
	{"send", "out", []string{positionWords + " " + resultWords}, 0, "the offset"},
	{"poll", "out", []string{positionWords + " id", valueWords}, 2, "the offsets and the values"},
	{"poll", "in", []string{"from start seek " + positionWords}, 0, "the first offset"},
	{"seek commit", "in", []string{positionWords}, 1, "the offset"},
	{"acquire", "out", []string{fenceWords}, 0, "the token"},
	{"write", "in", []string{fenceWords}, 0, "the token"},
	{"list", "prefix", []string{"prefix " + keyWords}, 1, "the prefix"},
	{"list", "out", []string{keyWords + " keys " + resultWords, valueWords}, 1, "the keys"},
	{"create lookup unlink readdir", "in", []string{pathWords}, 1, "the path"},
	{"rename", "in", []string{pathWords, "dst dest destination newpath to target new newname"}, 2, "the two paths"},
	{"readdir", "out", []string{"name names entries " + resultWords}, 1, "the names"},
	{"ack nack", "in", []string{valueWords}, 0, "the element"},
	{"ack nack dequeue", "receipt", []string{receiptWords}, 1, "the receipt"},
}

// findOtherRoles gives the operations the roles in otherRoles.
func (t *table) findOtherRoles() error {
	for _, other := range otherRoles {
		// Receipts are needed only if some acknowledgment does not name its element.
		namesElement := func(op *operation) bool { return op.column("in") != "" }
		if other.role == "receipt" && algo.All(t.having("ack nack"), namesElement) {
			continue
		}
		for _, op := range t.having(other.verbs) {
			if op.column(other.role) != "" || t.isControl(op) {
				continue
			}
			name := other.role + "." + op.name
			var columns []string
			for i, words := range other.words {
				w := wanted{name: name, words: words}
				w.must = func(c string) bool { return !slices.Contains(columns, c) && mayHave(op, other.role, c) }
				if op.is("poll") && other.role == "out" { // it returns the output and the input of some send
					role := []string{"out", "in"}[i]
					w.orElse = op.hasOneOf(phrase.Each(t.rowsOf("send"), func(r *row) string { return r.in(role) }))
				}
				column := t.pick(t.free(op), w)
				if column == "" && len(columns) < other.needed {
					return fmt.Errorf("no column seems to hold %s of %s; say which with %s", other.what, op.name,
						inMap(name, slices.Repeat([]string{"COLUMN"}, other.needed)...))
				}
				columns = append(columns, column)
			}
			op.set(other.role, algo.Filter(columns, func(c string) bool { return c != "" })...)
		}
	}
	hasLongKey := func(op *operation) bool { return len(op.columns["key"]) > 1 }
	if t.has("list") && slices.ContainsFunc(t.operations, hasLongKey) {
		return fmt.Errorf("a prefix cannot be checked if the keys have several columns; add %s",
			inMap("skip", t.having("list")[0].name))
	}
	return nil
}

// mayHave reports whether the place and the cells of a column suit a role of an operation.
func mayHave(op *operation, role, column string) bool {
	returnsList := slices.ContainsFunc(columnsOf(op.rows), isOfElements)
	switch {
	case named(column, "request trace next high end last committed"):
		return false
	case op.is("acquire write"):
		return op.hasIntegers(column)
	case role == "in", role == "prefix":
		return !isResult(column) && !isOfElements(column)
	case op.is("readdir") && strings.Contains(cmp.Or(texts(op.rows, column)...), "/"):
		return false // the model would take a whole path for a name
	}
	return isOfElements(column) == returnsList
}
