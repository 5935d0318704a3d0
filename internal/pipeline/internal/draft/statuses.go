package draft

// This file fills in the statuses whose words say what they mean, and asks about the others.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history/importers/table"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// statusOf returns the status of a row, or the type of an event.
func (d *Draft) statusOf(r table.SampleRow) string {
	return cmp.Or(d.text(r, "outcome"), d.text(r, "type"), d.text(r, "direction"))
}

// hasReturned reports false if a row lacks the time of its return, which the others have. It is then pending.
func (d *Draft) hasReturned(r table.SampleRow) bool {
	return d.text(r, "return")+d.text(r, "took") != "" || !d.mapping.Has("return") && !d.mapping.Has("took")
}

// meaningOf returns the name under which a status belongs in the mapping, or "" if its word does not say. An error may
// or may not have had an effect.
func meaningOf(status string) string {
	if meaning := table.DefaultMeaning(status); meaning != "fail" {
		return meaning
	}
	return ""
}

// askAboutStatuses lists the statuses that say what they mean, and asks about the others.
func (d *Draft) askAboutStatuses() {
	d.findOtherStatuses()
	hasStatus := func(r table.SampleRow) bool {
		f := d.operationOf(r)
		// Beside a column of errors alone, an empty cell is the usual case.
		isExpected := !slices.Equal(d.mapping.Columns("outcome", f), d.mapping.Columns("error", f)) &&
			d.mapping.Columns("outcome", f) != nil && !d.mapping.Has("type") && d.hasReturned(r)
		// A row without an operation may be a response, unless skip= says that it is none.
		isMessage := d.lacksOperation(r) && (d.statusOf(r) == "" || d.mapping.Has("skip"))
		isLeftOut := isMessage || f != "" && d.mapping.Operation(f) == ""
		return (d.statusOf(r) != "" || isExpected) && !isLeftOut && d.mapping.Meaning(f, d.statusOf(r)) == ""
	}
	stated, _ := table.MappingOf(d.given.Options)
	filled := map[string][]string{}
	asked := 0
	for _, rows := range algo.GroupBy(algo.Filter(d.sample.Rows, hasStatus), d.statusOf) {
		status := d.statusOf(rows[0])
		hasSecret := redact.Recorded(status) != status
		isError := slices.ContainsFunc(rows, func(r table.SampleRow) bool { return d.text(r, "error") == status })
		isBeyondStar := status == "" || table.DefaultMeaning(status) != "" // a * would not stand for it
		meaning := meaningOf(status)
		isOnlyType := !slices.ContainsFunc(rows, func(r table.SampleRow) bool { return d.text(r, "outcome") != "" })
		if isOnlyType && slices.Contains([]string{"invoke", "ok", "fail", "info"}, status) {
			continue // Jepsen's types need no assignment
		}
		// The user's own words for a meaning replace the default ones.
		isSelfEvident := meaning != "" && !(isError && meaning == "ok") && !(d.wasComplete && stated.Has(meaning))
		switch {
		case isSelfEvident && !hasSecret:
			filled[meaning] = append(filled[meaning], logtext.Escape(status))
		case !hasSecret && (asked < maxAlike || isBeyondStar):
			asked++
			d.askAboutStatus(status, rows)
		default:
			d.ask(question{hole: table.Hole + "=*", answers: []string{"fail", "info"}, standIn: "info=*",
				about: "all further statuses, such as " + example(status) + " on " + d.place(rows[0])})
		}
	}
	for _, meaning := range []string{"start", "end", "ok", "info"} {
		if words := filled[meaning]; words != nil {
			d.settle(meaning + "=" + strings.Join(words, "|"))
		}
	}
}

// askAboutStatus asks what the status of some rows means.
func (d *Draft) askAboutStatus(status string, rows []table.SampleRow) {
	word := logtext.Escape(status)
	q := question{hole: table.Hole + "=" + word, standIn: "info=" + word, about: "a status",
		answers: []string{"ok", "refused", "missing", "fail", "info"}}
	if status == "" {
		q.about = "an empty status"
	}
	q.about = phrase.JoinNonEmpty(" of ", q.about, example(d.operationOf(rows[0]))) + " on " + d.place(rows[0])
	// The answer holds for all operations, and one that suits a read may be wrong for a write, or for a dequeue.
	mayChangeState := func(r table.SampleRow) bool {
		f := d.mapping.Operation(d.operationOf(r))
		return opname.KindOf(f) != opname.Read && f != "select"
	}
	if i := slices.IndexFunc(rows, mayChangeState); i > 0 {
		q.about += ", and of " + cmp.Or(example(d.operationOf(rows[i])), "another row") + " on " + d.place(rows[i])
	}
	if status == "" && d.isOpen("type") && d.openColumns != nil {
		q.about += " (drop this hole if that row is a call, whose return has a row of its own)"
	}
	switch {
	case d.mapping.Has("type"):
		q.answers = slices.Concat([]string{"start", "end"}, q.answers)
	case !slices.ContainsFunc(rows, mayChangeState): // to call it unknown would leave a miss unchecked
		q.about += ", which only reads have"
		q.answers = []string{"ok", "missing", "fail"}
	}
	d.ask(q)
}

// askAboutFillers asks about the texts that may only fill a cell: one such as "none" in the column of errors, and a result
// in a row that has neither a status nor a return time.
func (d *Draft) askAboutFillers() {
	asked := 0
	ask := func(text, about string) {
		isKnown := text == "" || text == "-" || d.mapping.Meaning("", text) != ""
		if !isKnown && asked < maxAlike && redact.Recorded(text) == text {
			asked++
			d.askWhether("blank", logtext.Escape(text), about+". If it only fills the cell")
		}
	}
	for _, column := range d.mapping.Columns("error", "") {
		textOf := func(r table.SampleRow) string { return r.Text(column) }
		tellsOfNoError := func(r table.SampleRow) bool {
			return !table.IsError(r.Cell(column)) && textOf(r) != d.statusOf(r)
		}
		for _, rows := range algo.GroupBy(algo.Filter(d.sample.Rows, tellsOfNoError), textOf) {
			ask(textOf(rows[0]), "an error on "+d.place(rows[0]))
		}
	}
	isUnansweredRead := func(r table.SampleRow) bool {
		return d.onlyReads(r) && d.statusOf(r) == "" && !d.hasReturned(r) && !d.mapping.Has("type")
	}
	byResult := func(r table.SampleRow) string { return d.text(r, "out") }
	for _, rows := range algo.GroupBy(algo.Filter(d.sample.Rows, isUnansweredRead), byResult) {
		ask(byResult(rows[0]), "the result of a call without a return time, on "+d.place(rows[0]))
	}
}

// findOtherStatuses adds to the outcome the columns that show a problem in a row which would count as a success. That
// is an error, or a write's result other than the usual acknowledgment. An outcome that the user has named stays.
func (d *Draft) findOtherStatuses() {
	if stated, _ := table.MappingOf(d.given.Options); stated.Has("outcome") || d.mapping.Has("type") {
		return
	}
	status, message := d.mapping.Columns("outcome", ""), d.mapping.Columns("error", "")
	hasError := func(r table.SampleRow) bool {
		return slices.ContainsFunc(algo.Map(message, r.Cell), table.IsError)
	}
	withError := algo.Filter(d.sample.Rows, hasError)
	replace := func(columns []string) {
		d.parts = slices.DeleteFunc(d.parts, func(part string) bool { return strings.HasPrefix(part, "outcome=") })
		d.assign("outcome", columns...)
	}
	succeeded := func(r table.SampleRow) bool { return meaningOf(d.statusOf(r)) == "ok" }
	wouldHideStatus := func(r table.SampleRow) bool { // a placeholder in the first column would outrank it
		return d.text(r, "error") != "" && !hasError(r) && !succeeded(r)
	}
	// The order only saves a command. The reader itself asks about an error in any row that still counts as a success.
	switch {
	case slices.ContainsFunc(withError, succeeded) && !slices.ContainsFunc(d.sample.Rows, wouldHideStatus):
		replace(slices.Concat(message, status))
	case slices.Contains(distinct(withError, d.statusOf), ""):
		replace(slices.Concat(status, message))
	}
	for _, rows := range d.rowsByOperation() {
		f := d.operationOf(rows[0])
		kind := opname.KindOf(d.mapping.Operation(f))
		out := d.mapping.Columns("out", f)
		isOwnResult := (kind == opname.Write || kind == opname.Insert) && !slices.Equal(out, d.mapping.Columns("in", f))
		isUnquestioned := func(r table.SampleRow) bool { return d.text(r, "error") == "" && d.hasReturned(r) }
		results := distinct(algo.Filter(rows, isUnquestioned), func(r table.SampleRow) string { return d.text(r, "out") })
		isAcknowledged := slices.ContainsFunc(results, func(text string) bool { return meaningOf(text) == "ok" })
		if status == nil && isOwnResult && isAcknowledged && len(results) > 1 && !d.mapping.Has("outcome."+escapeName(f)) {
			d.assign("outcome."+escapeName(f), slices.Concat(message, out)...)
		}
	}
}
