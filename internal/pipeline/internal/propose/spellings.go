package propose

// This file maps the ways in which a log spells its values.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// assignSpellings maps the placeholders that mean null, and says if values are printed in more than one way.
func (t *table) assignSpellings() {
	nulls := t.stated.words("nil")
	spellings := map[string]history.Value{}
	isPrinted := false
	for _, r := range t.rows {
		for _, column := range t.mapped {
			text := r.text(column)
			isEmptyOutput := text == "" && slices.Contains(r.op.columns["out"], column) &&
				(r.op.is(readingVerbs) || r.op.is(customVerb))
			if (isEmptyOutput || text != "" && !r.shows(column)) && !slices.Contains(nulls, text) {
				nulls = append(nulls, text)
			}
		}
		for _, column := range slices.Concat(r.op.columns["in"], r.op.columns["out"], r.op.columns["if"]) {
			v := r.cells[column]
			if earlier, seen := spellings[r.value(column)]; r.has(column) && !reading.IsCompound(v) {
				isQuotedNumber := v.Kind() == history.KindString && isNumber(r.value(column))
				isPrinted = isPrinted || seen && earlier != v || isQuotedNumber && t.has(countingVerbs+" add acquire")
				spellings[r.value(column)] = v
			}
		}
	}
	t.assignWords("nil", nulls...)
	switch {
	case t.stated.has("values"):
	case t.family == keyValues && t.has("append"):
		t.assignWords("values", "text")
	case isPrinted && !t.isSQL:
		t.assignWords("values", "printed")
	}
}

// keepStatedValues puts it into --answer if the user has said that a negative result is a value. The mapping does not
// record that, so the proposed command would ask again.
func (t *table) keepStatedValues() {
	var answers []string
	for _, op := range t.checked() {
		for _, text := range texts(op.rows, op.column("out")) {
			if isNumber(text) && text[0] == '-' && !t.written[text] && t.stated.meaningOf(op, text) == "ok" &&
				!slices.Contains(op.columns["outcome"], op.column("out")) {
				answers = append(answers, op.verb+":"+text+"=value")
			}
		}
	}
	t.out.Answers = strings.Join(answers, ",")
}
