package propose

// This file puts the meanings of the rows into the mapping. It finds an order of the columns of statuses in which the
// first filled cell of a row is enough to tell its meaning, and lists the words.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// status is a text in the column of outcomes, for one operation.
type status struct {
	op   *operation
	text string
}

// statusList is an order of columns, and the meaning of the first filled cell of each row.
type statusList struct {
	columns  []string
	meanings map[status]string
	order    []status
}

// add returns the list with one more column, whose cells decide the rows. It reports whether all rows with the same
// cell have the same meaning. The column "" stands for having no status.
func (t *table) add(list statusList, column string, rows []*row) (statusList, bool) {
	next := statusList{columns: slices.Clone(list.columns), meanings: map[status]string{},
		order: slices.Clone(list.order)}
	for s, meaning := range list.meanings {
		next.meanings[s] = meaning
	}
	if column != "" {
		next.columns = append(next.columns, column)
	}
	for _, r := range rows {
		s := status{r.op, t.shortened(r, column)}
		if column != "" && t.signalIn(r, column) == silent {
			s.text = "*"
		}
		switch earlier := next.meanings[s]; {
		case column == "" && !r.returned:
		case earlier == "":
			next.meanings[s] = r.meaning
			next.order = append(next.order, s)
		case earlier != r.meaning:
			return list, false
		}
	}
	return next, true
}

// unfitForCommand matches what should not be in a command line: an address, which may have a password in it, and
// characters that are not printed as they are.
var unfitForCommand = regexp.MustCompile(`\S*://|\S*@|[^ -~]|::|##|\{"\$`)

// shortened returns the status of a row, or a start of it followed by * if it is long or unfit for a command line.
func (t *table) shortened(r *row, column string) string {
	const longest = 60
	text := r.text(column)
	end := min(len(text), longest)
	if at := unfitForCommand.FindStringIndex(text); at != nil {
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

// listStatuses returns one list of statuses for the operations, if there is one.
func (t *table) listStatuses(operations []*operation) (list statusList, found bool) {
	var rows []*row
	var columns []string
	for _, op := range operations {
		rows = append(rows, op.rows...)
		for _, column := range op.columns["outcome"] {
			if !slices.Contains(columns, column) {
				columns = append(columns, column)
			}
		}
	}
	for _, column := range columns {
		if slices.ContainsFunc(rows, func(r *row) bool {
			return r.shows(column) && !slices.Contains(r.op.columns["outcome"], column) && column != r.op.column("out")
		}) {
			return list, false
		}
	}
	// Short texts make a short mapping.
	length := func(column string) int { return len(strings.Join(texts(rows, column), "")) }
	slices.SortStableFunc(columns, func(a, b string) int { return cmp.Compare(length(a), length(b)) })
	for i := 0; i < len(columns); i++ {
		column := columns[i]
		if list, found = t.add(list, column, where(rows, func(r *row) bool { return r.shows(column) })); found {
			rows = where(rows, func(r *row) bool { return !r.shows(column) })
			columns = slices.Delete(columns, i, i+1)
			i = -1
		}
	}
	return t.add(list, "", rows)
}

// assignStatuses maps the columns of statuses and their words.
func (t *table) assignStatuses() error {
	whole, isShared := t.listStatuses(t.checked())
	if isShared {
		t.assign("outcome", whole.columns...)
	} else {
		whole = statusList{meanings: map[status]string{}}
		for _, op := range t.checked() {
			list, found := t.listStatuses([]*operation{op})
			if !found {
				return fmt.Errorf("the outcome of %s depends on a combination of %s, which a mapping cannot express",
					op.name, strings.Join(op.columns["outcome"], " and "))
			}
			op.columns["outcome"] = list.columns
			whole.order = append(whole.order, list.order...)
			for s, meaning := range list.meanings {
				whole.meanings[s] = meaning
			}
		}
		t.assignByOperation("outcome")
	}
	t.assignStatusWords(whole)
	return nil
}

// assignStatusWords lists each status for all operations if it can, and otherwise for its own.
func (t *table) assignStatusWords(list statusList) {
	var names []string
	words := map[string][]string{}
	shared := map[string]string{}
	for _, s := range list.order {
		meaning := list.meanings[s]
		// The reader takes these as answers, whichever outcome lists them.
		isAnswer := history.WordOfText(s.text).Result() > history.ResultSucceeded &&
			history.WordOfText(s.text) != history.WordNo
		isSecondOK := meaning == "ok" && slices.ContainsFunc(list.order, func(other status) bool {
			return other.op == s.op && other != s && list.meanings[other] == "ok"
		})
		mayBeData := isNumber(s.text) && slices.ContainsFunc(list.order, func(o status) bool { return o.text == "*" })
		name := meaning + "." + s.op.name
		switch {
		case s.text == "" && meaning == "ok", shared[s.text] == meaning && !isSecondOK:
			continue
		case s.text == "", strings.HasSuffix(s.text, "*"), shared[s.text] != "", isAnswer, isSecondOK, mayBeData:
		case meaning == "ok", meaning == "fail", meaning == "info":
			shared[s.text] = meaning
			name = meaning
		}
		if words[name] == nil {
			names = append(names, name)
		}
		words[name] = append(words[name], s.text)
	}
	for _, name := range names {
		t.assignWords(name, words[name]...)
	}
	if slices.ContainsFunc(t.operations, func(op *operation) bool { return op.meant("fail") }) {
		remark(&t.out.Notes, "A status in fail= must mean that the operation had no effect. If in doubt, move it to "+
			"info=.")
	}
}
