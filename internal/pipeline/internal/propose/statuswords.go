package propose

// This file puts the meanings of the rows into the mapping. For each operation, it finds an order of the columns of
// statuses in which the first filled cell of a row is enough to tell its meaning, and lists the words.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// assignStatuses maps the columns of statuses and their words.
func (t *table) assignStatuses() error {
	meanings := map[*operation]map[string]string{}
	for _, op := range t.checked() {
		if meanings[op] = t.orderStatusColumns(op); meanings[op] == nil {
			return deadEndf("the outcome of %s depends on a combination of %s, which a mapping cannot express",
				op.name, strings.Join(op.columns["outcome"], " and "))
		}
	}
	t.assignByOperation("outcome")
	for _, op := range t.checked() {
		statuses := slices.Sorted(maps.Keys(meanings[op]))
		for _, meaning := range []string{"ok", "accepted", "refused", "missing", "fail", "info"} {
			t.assignWords(meaning+"."+op.name, algo.Filter(statuses, func(status string) bool {
				return meanings[op][status] == meaning && (status != "" || meaning != "ok") // which is the default
			})...)
		}
	}
	if slices.ContainsFunc(t.rows, func(r *row) bool { return r.meaning == "fail" }) {
		remark(&t.out.Notes, "A status under fail must mean that the call had no effect. If in doubt, move it to info.")
	}
	return nil
}

// orderStatusColumns puts the columns of statuses of an operation into an order in which each text has one meaning. It
// returns the meanings by those texts, or nil if there is no such order.
func (t *table) orderStatusColumns(op *operation) map[string]string {
	rows := op.rows
	left := slices.Clone(op.columns["outcome"])
	// Short texts make a short mapping.
	length := func(column string) int { return len(strings.Join(texts(op.rows, column), "")) }
	slices.SortStableFunc(left, func(a, b string) int { return cmp.Compare(length(a), length(b)) })
	out := op.column("out")
	if op.is(countingVerbs+" acquire") && out != "" && !isFull(op.rows, out) && !slices.Contains(left, out) {
		left = append(left, out) // that a row has a number may be all that shows its success
	}
	var ordered []string
	meanings := map[string]string{}
	for i := 0; i < len(left); i++ {
		column := left[i]
		decided := algo.Filter(rows, func(r *row) bool { return r.shows(column) })
		more := t.withMeanings(meanings, column, decided)
		if more == nil {
			continue
		}
		meanings = more
		rows = algo.Filter(rows, func(r *row) bool { return !r.shows(column) })
		if len(decided) > 0 {
			ordered = append(ordered, column)
		}
		left = slices.Delete(left, i, i+1)
		i = -1 // a column that was ambiguous may not be so in the remaining rows
	}
	meanings = t.withMeanings(meanings, "", algo.Filter(rows, func(r *row) bool { return r.returned }))
	if meanings != nil {
		op.columns["outcome"] = ordered
	}
	return meanings
}

// withMeanings returns meanings with the texts that the rows have in a column, or nil if a text would get two. The
// column "" stands for having no status.
func (t *table) withMeanings(meanings map[string]string, column string, rows []*row) map[string]string {
	meanings = maps.Clone(meanings)
	for _, r := range rows {
		text := t.shortened(r, column)
		if column != "" && t.signalIn(r, column) == silent {
			text = "*"
		}
		if cmp.Or(meanings[text], r.meaning) != r.meaning {
			return nil
		}
		meanings[text] = r.meaning
	}
	return meanings
}

// unfitForCommand matches what should not be in a command line: an address, which may have a password in it, and
// characters that are not printed as they are.
var unfitForCommand = lazyregexp.New(`\S*://|\S*@|[^ -~]|::|##|\{"\$`)

// shortened returns the status of a row, or a start of it followed by * if it is long or unfit for a command line.
func (t *table) shortened(r *row, column string) string {
	const longest = 60
	text := r.text(column)
	end := min(len(text), longest)
	if at := unfitForCommand().FindStringIndex(text); at != nil {
		end = min(end, at[0])
	}
	if end == len(text) {
		return text
	}
	// The start must not also be that of a status that means something else.
	for _, other := range r.op.rows {
		if other.meaning != r.meaning && strings.HasPrefix(other.text(column), text[:end]) {
			return text
		}
	}
	return text[:end] + "*"
}
