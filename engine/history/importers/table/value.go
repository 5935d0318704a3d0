package table

import (
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// input returns the input of a row with the cell c for in=, or Absent if that cell is about something else: one column
// may hold what was written and what was read, and Go prints a struct with the fields that an operation does not use.
func (r *tableReader) input(u *rule, c cell) history.Value {
	f, kind := u.f, u.operation.Kind
	switch {
	case c.v == history.Absent, kind == opname.Read && f == u.kind.f && c.isSteps():
	case !c.isFinal && (u.skipsInput || u.isShared && f == "scan" && c.v.Kind() != history.KindObject):
		return history.Absent
	case kind.Finds() && c.v == history.String(""):
		return history.Absent
	case (kind.Finds() || kind == opname.Delete) && r.m.goStructs() && isZero(c.v):
		return history.Absent
	case r.txns != nil && (f == "begin" || endsTransaction(f) || f == "scan" || tagVerbs[f] == "delete"): // they write no value
	case !kind.Finds() && (looksNull(c) || r.spellsNotFound(c) || r.txns != nil && looksLikeMessage(c)):
		r.written[c.text] = true
	}
	return c.v
}

// resultCell returns the cell that holds the output of a row. It is null if the column for found= says that a read
// found nothing.
func (r *tableReader) resultCell(row *tableRow, u *rule) (cell, error) {
	out, err := r.get(row, "out")
	kind := u.operation.Kind
	if u.skipsOutput && out.isOfResponse && r.txns == nil { // statements have their own rules for an echo
		out.isOfResponse = r.answersWrite(u, out)
	}
	out = u.ownCell(out)
	if err != nil || r.m.columns["found"] == nil {
		return out, err
	}
	isWrite := kind.ReturnsNoValue() || kind.Stores() || kind.IsConditional()
	if isWrite || u.skipsOutput && r.m.oneColumn() {
		return out, nil
	}
	found, err := r.get(row, "found")
	if err != nil || found.text == "" {
		return out, err
	}
	yes, known := history.FlagOf(found.v)
	if !known {
		return out, r.fail(found, "found", "%s is not true or false", ingest.OrNone(found.text))
	}
	if !yes {
		r.doubtValueOfMiss(out)
		out.v = history.Null
		out.isFinal = out.isFinal || u.isOwn // found= outranks the words for one operation
	}
	return out, nil
}

// answersWrite reports whether the cell of a response is a result, given that its column has the request's input. It may
// also repeat that input, or only fill a field that every response has.
func (r *tableReader) answersWrite(u *rule, out cell) bool {
	kind := u.operation.Kind
	isConditional := kind.IsConditional() || u.operation.SucceedsByEcho()
	switch {
	case !isConditional && !kind.ReturnsNoValue(): // its result may well equal its input
		return true
	case out.v == history.Null && isConditional && !u.saysNo(): // Redis refuses SET NX with a null
		r.warnOnce("null", r.rep.WarnEitherWay, "the null on line %d is taken for a result, but it may only fill the field; "+
			"if it is one, put %s. before its column in out=, and otherwise map the results of the other operations alone, "+
			"as in out.get=", out.line, answerPrefix)
		return true
	case out.isEcho && kind != opname.Write && !u.saysNo():
		r.doubtEcho(out.v, int32(out.line))
	}
	return !out.isEcho && out.v != history.Null
}

// output returns the output of an answered row, from its result of resultCell or from its status.
func (r *tableReader) output(u *rule, c cell) history.Value {
	if !u.replaces(c) {
		if u.source == fromCellOrStatus && u.saysNo() && !c.isFinal {
			r.doubtResultOfRefusal(u, c)
		}
		return r.valueOfResult(u, c)
	}
	switch {
	case c.text != "" && c.text == u.kind.status && u.answer == history.Null: // the cell itself is the status
	case u.answer == history.Null:
		r.doubtValueOfMiss(c)
	case u.returnsValue() && r.opts.Model != "namespace":
		r.warnOnce("refused read", r.rep.WarnEitherWay, "the %s on line %d was refused, and %s is taken for the value "+
			"that it returned; map its status with missing.%s= if it found nothing, or with fail.%[4]s= if it was not "+
			"carried out", u.f, c.line, ingest.OrNone(u.answer.Text()), ingest.OpName(u.kind.name))
	default:
		r.doubtResultOfRefusal(u, c)
	}
	return u.answer
}

// valueOfResult returns the output that a cell stands for.
func (r *tableReader) valueOfResult(u *rule, c cell) history.Value {
	f, kind := u.f, u.operation.Kind
	switch {
	case c.v == history.Absent:
	case (kind.ReturnsNoValue() || kind.Stores()) && c.v == history.String(""),
		kind.ReturnsNoValue() && c.v == history.Int(0) && r.m.goStructs():
		return history.Absent
	case r.declaresAnswer(f, c):
		return r.declaredAnswer(f, c.text)
	case f != "" && !kind.Finds() && c.v.Kind() == history.KindString &&
		(strings.EqualFold(c.text, "true") || strings.EqualFold(c.text, "false")):
		return history.Bool(strings.EqualFold(c.text, "true")) // as Python and spreadsheets write it
	case looksNull(c) && r.m.words["nil"] == nil, r.txns != nil && f == "read" && looksLikeMessage(c),
		r.txns == nil && kind == opname.Read && r.spellsNotFound(c):
		if _, known := r.nulls[c.text]; !known {
			r.nulls[strings.Clone(c.text)] = c
		}
	}
	return c.v
}

// isRefusal reports whether a value, if it is a result, says that a condition was false or that the key was absent.
func isRefusal(v history.Value) bool {
	result := history.ResultOf(v)
	return result == history.ResultRefused || result == history.ResultNotFound
}

// goStructs reports whether the columns are those of Porcupine's operations, of
// which Go prints every field.
func (m *Mapping) goStructs() bool {
	in, out := m.columns["in"], m.columns["out"]
	return len(in) == 1 && in[0].parts[0] == "Input" && len(out) == 1 && out[0].parts[0] == "Output"
}

// looksNull reports whether a text is a name that some program has for null.
func looksNull(c cell) bool {
	return c.v.Kind() == history.KindString && history.IsFiller(c.text)
}

// looksLikeMessage reports whether a text is what SQL clients print in place of a value: an error, or that there
// is no row.
func looksLikeMessage(c cell) bool {
	if c.v.Kind() != history.KindString || len(c.text) < len("error") {
		return false
	}
	text := strings.Trim(c.text, "()")
	word := history.WordOfText(text)
	// The single word "empty" is more likely to be a value.
	return word == history.WordNotFound || word == history.WordEmpty && strings.Contains(text, " ") ||
		strings.HasPrefix(strings.ToLower(text), "error")
}

// spellsNotFound reports whether a cell is a word such as NOT_FOUND or NoSuchKey, which the model would take for a
// value.
func (r *tableReader) spellsNotFound(c cell) bool {
	if c.v.Kind() != history.KindString || history.WordOfText(c.text) != history.WordNotFound ||
		ingest.IsDigit(c.text[0]) {
		return false
	}
	// These models take such a word as the result of a read. Constants such as ENOENT and ErrNoKey suggest one of them.
	return !strings.HasPrefix(r.opts.Model, "versioned-kv") && !strings.HasPrefix(r.opts.Model, "namespace") &&
		(r.opts.Model != "" || c.text[0] != 'E')
}

// checkNulls refuses an answer that may be a text or a null where nobody wrote
// that text: taken for the wrong one it would look as if the store had made it up.
func (r *tableReader) checkNulls() error {
	for _, text := range algo.SortedKeys(r.nulls) {
		if !r.written[text] {
			if strings.HasPrefix(strings.ToLower(text), "error") {
				return r.fail(r.nulls[text], "out", "%s was returned but never written; if the statement failed, "+
					"map its status with outcome=", ingest.OrNone(text))
			}
			if !looksNull(r.nulls[text]) {
				return r.fail(r.nulls[text], "out", "%s was returned but never written; add nil=%s to the mapping "+
					"if it means that there was no row", text, text)
			}
			return r.fail(r.nulls[text], "out", "%s was returned but never written; add nil=%s to the mapping "+
				"if it means that nothing was found, or nil=null if it is a value", text, text)
		}
	}
	return nil
}
