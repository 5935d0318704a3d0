package propose

// This file finds the input and the output of each operation. The best sign of a column of values is that what the
// reads return has been written.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Words in the names of columns, with the likeliest first.
const (
	valueWords = "value val v data body payload content contents message msg element item member members entry " +
		"input doc document record text new set source put"
	digestWords   = "md5 sha sha1 sha256 checksum crc crc32 crc32c hash digest etag"
	amountWords   = "amount delta by increment incr inc step"
	metadataWords = noiseWords + " " + versionWords + " " + positionWords + " " + optionWords + " " + timeWords +
		" id handle tag"
	ttlWords = "ttl lease expiry expire expires expiration exptime exp ex px visibility"
)

// findValues finds the input and the output of each operation.
func (t *table) findValues() error {
	var read []string
	for _, op := range t.having(readingVerbs) {
		for _, column := range append(algo.Filter(t.valueCandidates(op), not(t.isArgument)), op.columns["out"]...) {
			read = append(read, texts(op.rows, column)...)
		}
	}
	for _, op := range t.having(storingVerbs) {
		if op.column("in") == "" {
			op.set("in", t.pickValue(op, "in", read, func(c string) bool { return op.sends(c) && !under(c, "inc") }))
		}
		if op.column("in") == "" {
			return fmt.Errorf("%w. If an option makes it several operations, name that with %s",
				lacks("in."+op.name, "the value of every "+op.name), inMap("f."+op.name, "COLUMN"))
		}
		for _, text := range texts(op.rows, op.column("in")) {
			t.written[text] = true
		}
	}
	written := t.writtenTexts()
	// A cell such as "a b" may be several elements.
	for _, text := range written {
		pieces := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,;|", r) })
		if len(pieces) > 1 && (overlap(pieces, read) > 0 && !slices.Contains(read, text) || t.family == sets) {
			return deadEndf("%s may be several values, but an operation can have only one; log a row for each", text)
		}
	}
	for _, op := range t.checked() {
		switch {
		case op.is(customVerb):
			t.findCustomValues(op)
		case op.is(countingVerbs) && !t.isSQL:
			t.findAmountAndCount(op)
		case op.column("out") != "", op.is("poll"):
		case op.is(readingVerbs):
			t.findOutput(op, written)
		case op.is("put put-if-absent delete") && t.family == keyValues && !t.isSQL && op.column("if") == "":
			t.findOldValue(op)
		}
	}
	// What a counter returns is seldom called a value, but its reads use the column of its increments.
	for _, counting := range t.having(countingVerbs) {
		for _, op := range t.having("get") {
			if op.column("out") == "" && slices.Contains(t.free(op), counting.column("out")) {
				op.set("out", counting.column("out"))
			}
		}
	}
	return t.findEmptyOutputs()
}

// writtenTexts returns the texts of all inputs.
func (t *table) writtenTexts() []string { return slices.Sorted(maps.Keys(t.written)) }

// valueCandidates returns the columns that may hold the value of an operation.
func (t *table) valueCandidates(op *operation) []string {
	columns := algo.Filter(t.free(op), func(c string) bool {
		isStatus := statusRoleOf(c) != noStatus && statusRoleOf(c) != replyRole && !named(c, "message msg count")
		isKey := repeatsKey(op, c) && (named(c, keyWords) || isPositional(c))
		isMetadata := named(c, sizeWords+" type encoding") || t.countsRequests(c) ||
			named(c, metadataWords) && !named(c, "value val data body payload member "+digestWords)
		isField := t.isWrittenField(c) || isInDocument(c) && !isKey && !named(c, "id")
		return isField || !isStatus && !isKey && !isMetadata
	})
	if !t.wholeValues {
		return columns
	}
	var objects []string
	for _, column := range columns {
		for path := column; strings.Contains(path, "."); {
			path = path[:strings.LastIndex(path, ".")]
			if !slices.Contains(objects, path) && path+"." != answerPrefix {
				objects = append(objects, path)
			}
		}
	}
	return objects
}

// isWrittenField reports whether a column has the name of the field of a document that some operation writes.
func (t *table) isWrittenField(column string) bool {
	return strings.Contains(column, ".") && slices.ContainsFunc(t.operations, func(op *operation) bool {
		return isInDocument(op.column("in")) && ownName(op.column("in")) == ownName(column)
	})
}

// pickValue returns the column with the value that an operation stores or returns, or "". role is in or out. others has
// the texts on the other side: those that were read if op writes, and the reverse.
func (t *table) pickValue(op *operation, role string, others []string, fits test) string {
	isShared := func(c string) bool { return op.hasOneOf(others)(c) && !t.hidesWrites(op, c) }
	isOnItsSide := func(c string) bool { return isOfResponse(c) == (role == "out") }
	isSuggested := func(c string) bool {
		return isPositional(c) || isInDocument(c) || t.isWrittenField(c) || named(c, requestWords) ||
			under(c, valueWords+" update values "+resultWords) && !named(c, digestWords)
	}
	// A word such as OK or VALUE is more likely to be the status beside the value.
	isStatus := func(c string) bool {
		return algo.All(texts(op.rows, c), func(text string) bool {
			return len(text) > 1 && !isNumber(text) && guessWord(text) != history.WordOther
		})
	}
	name := role + "." + op.name
	const words = valueWords + " " + digestWords
	column := t.pick(t.valueCandidates(op), wanted{
		name: name, words: words,
		orElse: func(c string) bool { return isSuggested(c) || isShared(c) },
		must:   func(c string) bool { return fits(c) && (isShared(c) || !isStatus(c)) },
		prefer: []test{
			isSuggested, func(c string) bool { return !t.isZeroField(op, c) }, not(isStatus), isShared, isOnItsSide,
		},
	})
	isNamed := column != "" && (named(column, words) || isSuggested(column))
	input := t.commonInput()
	mayReturnInput := role == "out" && slices.Contains(t.unassigned(op), input) && fits(input)
	isDoubtful := role == "in" && t.masksStaleness(op, column) || mayReturnInput && t.labelsTrials(column)
	if t.stated.has(name) || isNamed && !isDoubtful {
		return column
	}
	// Only its texts speak for this column, and the number of a trial has such texts too.
	if mayReturnInput {
		return input
	}
	if column == "" || role == "out" && t.labelsTrials(column) {
		return ""
	}
	// The value may then be what otherwise stands beside one, such as a version. That holds even if the user has called
	// it a hint or unused, since that is how one would describe a version.
	isRival := func(c string) bool { return c != column && fits(c) && !t.hidesWrites(op, c) }
	columns := append(algo.Filter(algo.Filter(t.free(op), isVersion), isRival), column)
	for _, c := range t.setAside(op) {
		if role == "in" && isRival(c) && (isVersion(c) || t.mirrorsWrites(column)) {
			columns = append(columns, c)
		}
	}
	answers := phrase.Each(columns, func(c string) string {
		if t.mirrorsWrites(c) {
			return inMap(name, c) + " (but the number of a trial would hide stale reads)"
		}
		return inMap(name, c)
	})
	return columns[t.choose(fmt.Sprintf("Which column has the value of %s?", op.name), answers...)]
}

// isVersion reports whether a column is named like a version or a position.
func isVersion(column string) bool {
	return named(column, versionWords+" "+positionWords) && !named(column, timeWords)
}

// commonInput returns the column from which all writes take their value, or "".
func (t *table) commonInput() string {
	inputs := slices.Compact(algo.Map(t.having(storingVerbs), func(op *operation) string { return op.column("in") }))
	if len(inputs) != 1 {
		return ""
	}
	return inputs[0]
}

// setAside returns the columns of an operation that the user has called hints, or unused.
func (t *table) setAside(op *operation) []string {
	return algo.Filter(columnsOf(op.rows), func(c string) bool {
		return slices.ContainsFunc(t.stated.only("hint", "unused"), func(p statedPart) bool {
			return slices.Contains(t.stated.words(p.name), c)
		})
	})
}

// unassigned returns the columns of an operation that could still be its value, including those that are set aside.
func (t *table) unassigned(op *operation) []string { return slices.Concat(t.free(op), t.setAside(op)) }

// masksStaleness reports whether every read is up to date by a column, while by a version that the user has set aside,
// some read returned an older write of its key. Whatever the column is called, it may then only label the trials.
func (t *table) masksStaleness(op *operation, column string) bool {
	rivals := algo.Filter(t.setAside(op), isVersion)
	// An oracle finds such a read only if it uses the hints of reads, so the name of the column must be plain as well.
	if named(column, "value val") {
		for _, hint := range t.given.Hints {
			rivals = algo.Minus(rivals, t.stated.columns("hint."+hint))
		}
	}
	return t.mirrorsWrites(column) && slices.ContainsFunc(rivals, func(rival string) bool {
		version := func(r *row) [2]string { return [2]string{r.key(), r.text(rival)} }
		written := algo.SetOf(t.rowsOf(storingVerbs), version)
		wasWritten := func(read *row) bool { return read.text(rival) != "" && written[version(read)] }
		return !t.mirrorsWrites(rival) && algo.All(t.rowsOf(readingVerbs), wasWritten)
	})
}

// mirrorsWrites reports whether all reads and writes fill a column, and each read has the text of the last write of its
// key that began before it. That is so for the values of a correct store, but for the number of a trial in any store.
func (t *table) mirrorsWrites(column string) bool {
	rows := t.rowsOf(storingVerbs + " " + readingVerbs)
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	latest := map[string]string{}
	return isFull(rows, column) && algo.All(rows, func(r *row) bool {
		if r.op.is(storingVerbs) {
			latest[r.key()] = r.text(column)
		}
		return cmp.Or(latest[r.key()], r.text(column)) == r.text(column)
	})
}

// labelsTrials reports whether a column goes with each write and its reads, although it is not what they wrote.
func (t *table) labelsTrials(column string) bool {
	return t.commonInput() != "" && column != t.commonInput() && t.mirrorsWrites(column)
}

func (r *row) key() string { return r.in("key") }

// writesSomeKeyTwice reports whether two of the rows store something under one key.
func writesSomeKeyTwice(rows []*row) bool {
	writes := algo.Filter(rows, func(r *row) bool { return r.op.is(storingVerbs) })
	return len(algo.SetOf(writes, (*row).key)) < len(writes)
}

// hidesWrites reports whether all rows of each key have the same text in a column, as with the number of a trial. Taken
// for the value, it would let every read pass. But if each key is written once, there may be nothing else.
// A column also hides writes if it lacks a change that the reads show in another.
func (t *table) hidesWrites(op *operation, column string) bool {
	isFixed := func(c string) bool {
		return isFull(t.rows, c) && isFixedByKey(t.rows, func(r *row) string { return r.text(c) })
	}
	hasRival := slices.ContainsFunc(t.unassigned(op), not(isFixed))
	return t.lacksChange(column) ||
		isFixed(column) && (len(texts(t.rows, column)) == 1 || writesSomeKeyTwice(t.rows) || hasRival)
}

// lacksChange reports whether two consecutive writes of a key have the same text in a column, while another column
// tells them apart, has no role in the mapping, and has texts that the reads have too.
func (t *table) lacksChange(column string) bool {
	writes, reads := t.rowsOf(storingVerbs), t.rowsOf(readingVerbs)
	rivals := algo.Filter(columnsOf(writes), func(c string) bool {
		return !slices.Contains(t.mapped, c) && !slices.Contains(writes[0].op.columns["process"], c) &&
			!named(c, retryWords) && overlap(texts(writes, c), texts(reads, c)) > 0
	})
	latest := map[string]*row{}
	return slices.ContainsFunc(writes, func(r *row) bool {
		before := latest[r.key()]
		latest[r.key()] = r
		return before != nil && r.text(column) != "" && r.text(column) == before.text(column) &&
			slices.ContainsFunc(rivals, func(c string) bool { return r.text(c) != before.text(c) })
	})
}

// isFixedByKey reports whether no key has two different texts in its rows, apart from empty ones.
func isFixedByKey(rows []*row, textOf func(*row) string) bool {
	rows = algo.Filter(rows, func(r *row) bool { return textOf(r) != "" })
	return algo.All(algo.GroupBy(rows, (*row).key), func(own []*row) bool { return len(algo.SetOf(own, textOf)) == 1 })
}

// doubtFixedValues returns a question if the guessed values never change while keys are written again. No read could then
// be stale, whatever the columns are called. If the user has named that column, it only adds a note.
func (t *table) doubtFixedValues() error {
	rows := t.rowsOf("get put cas replace swap insert update")
	answered := algo.Filter(rows, func(r *row) bool { return r.meaning == "ok" || r.meaning == "accepted" })
	writes := t.having("put cas replace swap insert update")
	if t.isSQL || !t.has("get") || !writesSomeKeyTwice(answered) || t.stated.has("request") ||
		!isFixedByKey(rows, func(r *row) string { return cmp.Or(r.in("in"), r.in("out")) }) {
		return nil
	}
	problem := writes[0].column("in") + " never changes within a key, so as the value it would let every stale read pass."
	if writes[0].stated["in"] {
		remark(&t.out.Notes, "%s", problem)
		return nil
	}
	return fmt.Errorf("%s Name the column that tells the writes apart with %s", problem,
		inMap("in."+writes[0].name, "COLUMN"))
}

// findOutput finds the column with what a read returned.
func (t *table) findOutput(op *operation, written []string) {
	column := t.pickValue(op, "out", written, func(c string) bool {
		isRemark := named(c, "message msg tag count") && !op.hasOneOf(written)(c) && (t.family == keyValues || t.isSQL)
		return !isRemark && !t.isArgument(c)
	})
	if op.is("members") {
		column = cmp.Or(column, emptyList(op))
	}
	op.set("out", column)
	sharesColumn := slices.ContainsFunc(t.operations, func(other *operation) bool {
		return ownName(other.column("in")) == ownName(column)
	})
	isData := func(text string) bool { return guessWord(text) == history.WordOther && !looksLikeError(text) }
	if !op.hasOneOf(written)(column) && slices.ContainsFunc(texts(op.rows, column), isData) && len(written) > 0 &&
		!sharesColumn && !t.has(countingVerbs+" append add") && !t.isSQL {
		remark(&t.out.MayExcuse, "nothing that %s returns in %s was written, so that column may hold something else, "+
			"or another encoding. Name the right one with %s", op.name, column, inMap("out."+op.name, "COLUMN"))
	}
	if named(column, digestWords) {
		remark(&t.out.Notes, "%s stands in for the value.", column)
	}
}

// emptyList returns a column in which some row of an operation has an empty list, or "".
func emptyList(op *operation) string {
	for _, r := range op.rows {
		for _, column := range r.leaves {
			if r.text(column) == "[]" && !under(column, requestWords) {
				return column
			}
		}
	}
	return ""
}

// findOldValue notices a write that returns the value that it replaced, as the maps of Java do.
func (t *table) findOldValue(op *operation) {
	old := t.pickFor(op, "out", wanted{words: resultWords + " prev previous old", must: func(c string) bool {
		rows := algo.Filter(filling(op.rows, c), func(r *row) bool { return !looksLikeError(r.text(c)) })
		isOld := func(r *row) bool { return t.written[r.value(c)] }
		isEvident := func(r *row) bool { return r.value(c) != r.in("in") && !isYesOrNo(r.value(c)) }
		return !named(c, versionWords) && algo.All(rows, isOld) && slices.ContainsFunc(rows, isEvident)
	}})
	if old != "" {
		op.verb = map[string]string{"put": "swap", "put-if-absent": "get-or-put", "delete": "get-and-delete"}[op.verb]
	}
}

// findAmountAndCount finds what an increment added, and the count that it returned.
func (t *table) findAmountAndCount(op *operation) {
	isCount := func(c string) bool {
		return slices.ContainsFunc(texts(op.rows, c), isNumber) && !named(c, "matched modified upserted affected") &&
			slices.Contains(t.valueCandidates(op), c)
	}
	amount := t.pickFor(op, "in", wanted{
		words: amountWords, must: func(c string) bool { return isCount(c) && op.sends(c) },
		orElse: func(c string) bool { return t.isArgument(c) || under(c, "inc values") },
	})
	count := t.pickFor(op, "out", wanted{words: "new", orElse: isResult, must: isCount})
	if amount != "" && count != "" {
		return
	}
	// A column that is called value may be either.
	role := "out"
	if count != "" {
		role = "in"
	}
	other := t.pick(t.free(op), wanted{
		name: role + "." + op.name, words: valueWords + " count counter", must: isCount,
		orElse: func(c string) bool { return c == "total" || c == "balance" }, // but not total_ms
	})
	if other != "" && amount == "" && count == "" && op.sends(other) &&
		t.choose(fmt.Sprintf("Is %s the amount of %s, or the count that it returned?", other, op.name),
			inMap("in."+op.name, other), inMap("out."+op.name, other)) == 0 {
		role = "in"
	}
	op.set(role, other)
}
