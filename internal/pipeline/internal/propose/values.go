package propose

// This file finds the input and the output of each operation. A column of values must bear out its name: every write
// fills it, and what the reads return has been written.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/logtext"
)

// Words in the names of columns, with the likeliest first.
const (
	valueWords = "value val v data body payload content contents message msg element item member members entry " +
		"input doc " +
		"document record text new set source put"
	digestWords   = "md5 sha sha1 sha256 checksum crc crc32 crc32c hash digest etag"
	amountWords   = "amount delta by increment incr inc step"
	positionWords = "offset seq sequence position pos lsn seqno revision entryid"
	receiptWords  = "receipt handle tag token ackid ack jobid job id seq sequence"
	fenceWords    = "fence fencing token epoch"
	ttlWords      = "ttl lease expiry expire expires expiration exptime exp ex px visibility"
)

// The verbs, by the values that they have.
const (
	storingVerbs = "put put-if-absent insert update replace cas swap get-or-put append enqueue send push-front " +
		"push-back add remove contains"
	readingVerbs  = "pop get swap get-and-delete get-or-put dequeue peek poll pop-front pop-back members generate"
	countingVerbs = "incr decr get-and-add"
)

// findValues finds the input and the output of each operation.
func (t *table) findValues() error {
	t.takeTimesToLive()
	var read []string
	for _, op := range t.having(readingVerbs) {
		for _, column := range append(t.valueCandidates(op), op.columns["out"]...) {
			read = append(read, texts(op.rows, column)...)
		}
	}
	for _, op := range t.having(storingVerbs) {
		if !t.isSQL && op.column("in") == "" {
			op.set("in", t.bestValue(op, read, func(c string) bool { return isFull(op.rows, c) && !isResult(c) }))
		}
		// A file or a node may be created without contents. Any value will do, if no read can return it.
		if op.column("in") == "" && op.is("put-if-absent") && !t.has("get") {
			op.set("in", op.column("key"))
		}
		if op.column("in") == "" {
			return fmt.Errorf("no column seems to hold the value of every %s; name it with %s", op.name,
				inMap("in."+op.name, "COLUMN"))
		}
		for _, text := range texts(op.rows, op.column("in")) {
			t.written[text] = true
		}
	}
	var written []string
	for text := range t.written {
		written = append(written, text)
	}
	slices.Sort(written)
	// A cell such as "a b" may be several elements.
	for _, text := range written {
		pieces := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,;|", r) })
		if len(pieces) > 1 && (overlap(pieces, read) > 0 && !slices.Contains(read, text) || t.family == sets) {
			return fmt.Errorf("%s may be several values, but an operation can have only one; log a row for each", text)
		}
	}
	for _, op := range t.having("put put-if-absent delete") {
		t.findOldValue(op)
	}
	for _, op := range t.having(readingVerbs) {
		if op.column("out") == "" {
			t.findOutput(op, written)
		}
	}
	for _, op := range t.having(countingVerbs) {
		t.findAmountAndCount(op)
	}
	for _, op := range t.checked() {
		if err := t.findOtherValues(op); err != nil {
			return err
		}
	}
	return nil
}

// takeTimesToLive accounts for the arguments of Redis that give a time to live, as in SET k v EX 60 and SETEX k 60 v.
func (t *table) takeTimesToLive() {
	for _, op := range t.operations {
		positions := slices.DeleteFunc(t.free(op), func(c string) bool { return !isPositional(c) || isResult(c) })
		for i, column := range positions {
			option := strings.ToLower(strings.Join(texts(op.rows, column), " "))
			switch {
			case i == 0 && strings.HasSuffix(op.base, "setex"):
				t.noteExpiry(op, column, map[bool]string{false: "s", true: "ms"}[op.base[0] == 'p'])
			case (option == "ex" || option == "px") && i+1 < len(positions):
				op.taken[column] = true
				t.noteExpiry(op, positions[i+1], map[string]string{"ex": "s", "px": "ms"}[option])
			case option == "*" && op.base == "xadd": // the server chooses the id
				op.taken[column] = true
				if len(positions) == i+3 && len(texts(op.rows, positions[i+1])) == 1 {
					op.taken[positions[i+1]] = true // the name of the one field
				}
			}
		}
	}
}

// valueCandidates returns the columns that may hold the value of an operation.
func (t *table) valueCandidates(op *operation) []string {
	columns := slices.DeleteFunc(t.free(op), func(c string) bool {
		isStatus := statusRoleOf(c) != noStatus && statusRoleOf(c) != replyRole && !named(c, "message msg count")
		return isStatus && !t.isWrittenField(c) ||
			t.repeatsKey(op, c) && (named(c, keyWords) || isPositional(c))
	})
	if !t.wholeValues {
		return columns
	}
	for _, column := range slices.Clone(columns) {
		for path := column; strings.Contains(path, "."); {
			path = path[:strings.LastIndex(path, ".")]
			if !slices.Contains(columns, path) && path+"." != answerPrefix {
				columns = append(columns, path)
			}
		}
	}
	return columns
}

// isWrittenField reports whether a column has the name of the field of a document that some operation writes.
func (t *table) isWrittenField(column string) bool {
	return strings.Contains(column, ".") && slices.ContainsFunc(t.operations, func(op *operation) bool {
		return isInDocument(op.column("in")) && ownName(op.column("in")) == ownName(column)
	})
}

// bestValue returns the column that most likely holds the value of an operation, or "". others has the texts on the
// other side: those that were read if op writes, and the reverse.
func (t *table) bestValue(op *operation, others []string, fits func(column string) bool) (best string) {
	bestScore := 0
	for _, column := range t.valueCandidates(op) {
		own := texts(op.rows, column)
		isShared := overlap(own, others) > 0
		// A column that says the same in every row is a setting, unless it is named for a value.
		isSetting := len(texts(t.rows, column)) == 1 && isFull(t.rows, column)
		score := 0
		switch {
		case !fits(column):
			continue
		case named(column, digestWords):
			score = 2
		case t.isWrittenField(column), isInDocument(column) && !named(column, "id "+versionWords+" "+timeWords):
			score = 8
		case isSetting && !named(column, "value val data body payload"):
			continue
		case named(column, noiseWords+" "+sizeWords+" "+versionWords+" "+positionWords+" "+ttlWords+" "+settingWords+
			" id handle tag "+timeWords) && !named(column, "value val data body payload member") ||
			named(column, sizeWords+" type encoding"):
			continue
		case named(column, valueWords):
			score = 12
		case isPositional(column), named(column, resultWords+" "+requestWords):
			score = 6
		case isShared, under(column, valueWords+" update values "+resultWords),
			op.is("put-if-absent") && op.column("key") == strings.TrimSuffix(column, ownName(column))+"_id":
			score = 4
		default:
			continue
		}
		if isShared {
			score += 9
		}
		if t.wholeValues && (isShared || named(column, valueWords)) && !slices.Contains(t.free(op), column) {
			score += 20
		}
		// A word such as OK or VALUE is more likely to be the status beside the value.
		isStatus := func(text string) bool {
			return len(text) > 1 && !isNumber(text) && guessWord(text) != history.WordOther
		}
		if all(own, isStatus) {
			score -= map[bool]int{true: 5, false: 12}[isShared]
		}
		if t.isZeroField(op, column) { // it holds the value only if no other column does
			score = min(score, 1)
		}
		if score > bestScore {
			bestScore = score
			best = column
		}
	}
	return best
}

// findOldValue notices a write that returns the value that it replaced, as the maps of Java do.
func (t *table) findOldValue(op *operation) {
	if t.family != keyValues || t.isSQL || t.has("compare-and-delete") || op.column("if") != "" {
		return
	}
	for _, column := range t.free(op) {
		rows := where(filling(op.rows, column), func(r *row) bool { return !looksLikeError(r.text(column)) })
		isOld := func(r *row) bool { return t.written[r.value(column)] }
		isEvident := func(r *row) bool {
			return r.value(column) != r.in("in") && r.value(column) != "1" && r.value(column) != "0"
		}
		if (named(column, resultWords) || under(column, "prev previous old") && !named(column, versionWords)) &&
			all(rows, isOld) && slices.ContainsFunc(rows, isEvident) {
			op.verb = map[string]string{"put": "swap", "put-if-absent": "get-or-put",
				"delete": "get-and-delete"}[op.verb]
			op.set("out", column)
			return
		}
	}
}

// findOutput finds the column with what a read returned.
func (t *table) findOutput(op *operation, written []string) {
	column := t.bestValue(op, written, func(c string) bool {
		isTag := t.isSQL && named(c, "message msg tag affected count rowcount")
		isAsked := under(c, requestWords) && !isResult(c) || strings.HasPrefix(c, strings.TrimSuffix(t.f, "0")+"1")
		isMessage := named(c, "message msg") && overlap(texts(op.rows, c), written) == 0 && t.family == keyValues
		return !isTag && !isAsked && !isMessage
	})
	if op.is("generate") {
		column = cmp.Or(column, find(t.free(op), "id", func(c string) bool { return !named(c, notKeyWords) }))
	}
	if op.is("members poll") {
		column = cmp.Or(column, emptyList(op))
	}
	op.set("out", column)
	returned := texts(op.rows, column)
	sharesColumn := slices.ContainsFunc(t.operations, func(other *operation) bool {
		return ownName(other.column("in")) == ownName(column)
	})
	isData := func(text string) bool { return guessWord(text) == history.WordOther && !looksLikeError(text) }
	if overlap(returned, written) == 0 && slices.ContainsFunc(returned, isData) && len(written) > 0 && !sharesColumn &&
		!t.has(countingVerbs+" append add") && !t.isSQL {
		remark(&t.out.MayExcuse, "nothing that %s returns in %s was written, so that column may hold something else, "+
			"or another encoding; name the right one with %s", op.name, column, inMap("out."+op.name, "COLUMN"))
	}
	if named(column, digestWords) {
		remark(&t.out.Notes, "%s stands in for the value.", column)
	}
}

// emptyList returns a column in which some row of an operation has an empty list, or "".
func emptyList(op *operation) string {
	for _, r := range op.rows {
		if at := slices.IndexFunc(r.leaves, func(c string) bool {
			return r.text(c) == "[]" &&
				!under(c, requestWords)
		}); at >= 0 {
			return r.leaves[at]
		}
	}
	return ""
}

// findAmountAndCount finds what an increment added, and the count that it returned.
func (t *table) findAmountAndCount(op *operation) {
	numbers := slices.DeleteFunc(t.free(op), func(c string) bool {
		return !slices.ContainsFunc(texts(op.rows, c), isNumber) ||
			named(c, noiseWords+" id "+versionWords+" "+ttlWords) ||
			statusRoleOf(c) != noStatus && statusRoleOf(c) != replyRole && !named(c, "count n") ||
			named(c, "matched modified")
	})
	isAsked := func(c string) bool { return !isResult(c) && isFull(op.rows, c) }
	amount := find(numbers, amountWords, isAsked)
	for _, column := range numbers {
		if amount == "" && isAsked(column) && (isPositional(column) || under(column, requestWords+" inc values")) {
			amount = column
		}
	}
	numbers = slices.DeleteFunc(numbers, func(c string) bool { return c == amount })
	count := ""
	for _, column := range numbers {
		if count == "" && isResult(column) && !under(column, "matched modified affected rowcount") ||
			named(column, "new") {
			count = column
		}
	}
	if t.isSQL {
		return
	}
	other := find(numbers, valueWords+" count counter", func(c string) bool { return c != count && !isResult(c) })
	switch {
	case other == "":
	case amount != "" || !isFull(op.rows, other):
		count = cmp.Or(count, other)
	case count != "":
		amount = other
	default:
		// Equal numbers are more likely to be amounts.
		roles := []string{"out", "in"}
		if len(texts(op.rows, other)) < len(op.rows) {
			slices.Reverse(roles)
		}
		op.set(roles[t.choose(fmt.Sprintf("Is %s the amount of %s, or the count that it returned?", other, op.name),
			inMap(roles[0]+"."+op.name, other), inMap(roles[1]+"."+op.name, other))], other)
	}
	op.set("in", amount)
	op.set("out", count)
}

// findOtherValues finds the inputs and outputs that are no stored values: positions, tokens, receipts and listings.
func (t *table) findOtherValues(op *operation) error {
	isInteger := func(column string) bool { return all(texts(op.rows, column), isNumber) }
	hasInteger := func(column string) bool { return slices.ContainsFunc(texts(op.rows, column), isNumber) }
	free := t.free(op)
	switch {
	case op.stated["receipt"], op.stated["in"] && op.is("ack nack"), op.is("poll") && len(op.columns["out"]) > 1:
	case op.is("send"):
		op.set("out", cmp.Or(find(free, positionWords, nil), find(free, resultWords+" id", func(c string) bool {
			return !named(c, notKeyWords)
		})))
	case op.is("poll"):
		return t.findPositions(op)
	case op.is("seek commit") && t.family == streams:
		op.set("in", find(free, positionWords, nil))
	case op.is("acquire"):
		isToken := func(c string) bool {
			return hasInteger(c) && (strings.Contains(op.name, "fence") || slices.ContainsFunc(texts(op.rows, c),
				func(text string) bool { return isNumber(text) && text != "0" && text != "1" && text != "-1" }))
		}
		op.set("out", cmp.Or(find(free, fenceWords, isInteger), find(free, resultWords, func(c string) bool {
			return isToken(c) && strings.Contains(op.name, "fence")
		})))
	case op.is("write"):
		op.set("in", find(free, fenceWords, isInteger))
		op.taken[find(free, valueWords, nil)] = !t.has("get")
	case op.is("list") && t.family != directories:
		op.set("prefix", cmp.Or(find(free, "prefix", nil), find(free, keyWords, func(c string) bool {
			return !isResult(c) &&
				!strings.Contains(c, ".*") && !named(c, notKeyWords)
		})))
		lists := slices.DeleteFunc(t.free(op), func(c string) bool { return !strings.Contains(c, ".*") })
		if len(lists) != 1 {
			lists = []string{find(lists, keyWords, nil), find(lists, valueWords, nil)}
		}
		op.set("out", slices.DeleteFunc(lists, func(c string) bool { return c == "" })...)
		if op.column("out") == "" {
			op.set("out", emptyList(op))
		}
		if op.column("prefix") == "" || op.column("out") == "" ||
			slices.ContainsFunc(t.operations, func(other *operation) bool { return len(other.columns["key"]) > 1 }) {
			return fmt.Errorf("it cannot tell which keys %s asked for, and which it found; name the columns with %s "+
				"and %s", op.name, inMap("prefix", "COLUMN"), inMap("out."+op.name, "COLUMN"))
		}
	case t.family == directories:
		return t.findPaths(op)
	case op.is("ack nack"):
		return t.findReceipt(op)
	}
	return nil
}

// findPaths finds the paths of an operation on directories, and the names that a listing returned.
func (t *table) findPaths(op *operation) error {
	isPath := func(c string) bool { return isFull(op.rows, c) && !isResult(c) && !named(c, notKeyWords) }
	const targetWords = "dst dest destination newpath to target new newname"
	path := find(t.free(op), "path src source from oldpath file dir directory name key", func(c string) bool {
		return isPath(c) && !named(c, targetWords)
	})
	op.set("in", path)
	switch {
	case op.is("rename"):
		op.set("in", path, find(t.free(op), targetWords+" "+requestWords, func(c string) bool {
			return isFull(op.rows, c) && strings.Contains(op.rows[0].text(c), "/")
		}))
	case op.is("list"):
		lists := slices.DeleteFunc(t.free(op), func(c string) bool { return !strings.Contains(c, ".*") })
		op.set("out", cmp.Or(find(lists, "name path suffix", nil), strings.Join(lists, "+"),
			emptyList(op)))
		// The model would take a whole path for a name.
		if slices.ContainsFunc(texts(op.rows, op.column("out")),
			func(s string) bool { return strings.Contains(s, "/") }) {
			path = ""
		}
	}
	if path == "" && !op.stated["in"] || op.is("rename") && len(op.columns["in"]) < 2 {
		return fmt.Errorf("it cannot tell which columns hold the paths of %s; name them with %s", op.name,
			inMap("in."+op.name, "COLUMN"))
	}
	return nil
}

// findPositions completes the read of a stream with the offsets of its records, and the offset at which it starts.
func (t *table) findPositions(op *operation) error {
	value := op.column("out")
	var sent []string
	for _, send := range t.having("send") {
		sent = append(sent, texts(send.rows, send.column("out"))...)
	}
	isBatch := strings.Contains(value, ".*")
	position := ""
	for _, column := range t.free(op) {
		isBeside := all(op.rows, func(r *row) bool { return r.has(value) == r.has(column) })
		if strings.Contains(column, ".*") == isBatch && isBeside && !named(column, "from start next high end fetch") &&
			(named(column, positionWords) || position == "" && overlap(texts(op.rows, column), sent) > 0 &&
				(isPositional(column) || named(column, "id"))) {
			position = column
		}
	}
	if position == "" && len(filling(op.rows, value)) > 0 {
		return fmt.Errorf("no column seems to hold the offsets of what %s returned; name them with %s", op.name,
			inMap("out", "OFFSET", "VALUE"))
	}
	if position != "" {
		op.set("out", position, value)
	}
	op.set("in", find(t.free(op), positionWords+" from start seek", func(c string) bool {
		return !isResult(c) && !strings.Contains(c, ".*") && !named(c, "next high end last committed")
	}))
	return nil
}

// findReceipt finds the column by which an acknowledgment names its element: the element itself, or a receipt.
func (t *table) findReceipt(op *operation) error {
	for _, column := range t.free(op) {
		if isFull(op.rows, column) && all(texts(op.rows, column), func(text string) bool { return t.written[text] }) &&
			named(column, valueWords) {
			op.set("in", column)
			return nil
		}
	}
	for _, delivery := range t.having("dequeue") {
		offered := append(t.free(delivery), delivery.columns["receipt"]...)
		for _, word := range strings.Fields(receiptWords + " args") {
			for _, column := range t.free(op) {
				own := texts(op.rows, column)
				at := slices.IndexFunc(offered, func(c string) bool {
					return (named(c, receiptWords) || isPositional(c)) &&
						overlap(own, texts(delivery.rows, c)) == len(own)
				})
				if at >= 0 && (named(column, word) || word == "args" && isPositional(column)) &&
					isFull(op.rows, column) &&
					!named(column, processWords) {
					op.set("receipt", column)
					delivery.set("receipt", offered[at])
					return nil
				}
			}
		}
	}
	return fmt.Errorf("no column seems to say which element %s is about; name it with %s", op.name,
		inMap("receipt", "COLUMN"))
}

// assignSpellings maps the placeholders that mean null, and says if values are printed in more than one way.
func (t *table) assignSpellings() {
	nulls := t.stated.words("nil")
	spellings := map[string]history.Value{}
	isPrinted := false
	for _, r := range t.rows {
		for _, column := range t.mapped {
			text := r.text(column)
			isEmptyOutput := text == "" && slices.Contains(r.op.columns["out"], column) && r.op.is(readingVerbs)
			if (isEmptyOutput || text != "" && !r.shows(column)) && !slices.Contains(nulls, text) {
				nulls = append(nulls, text)
			}
		}
		for _, column := range slices.Concat(r.op.columns["in"], r.op.columns["out"], r.op.columns["if"]) {
			v := r.cells[column]
			if earlier, seen := spellings[r.value(column)]; r.has(column) && !logtext.IsContainer(v) {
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
