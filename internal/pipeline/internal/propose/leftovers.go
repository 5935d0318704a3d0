package propose

// This file accounts for the cells that have no role. Each must be judged, often only by the name of its column, not to
// bear on the verdict, or to be able to change it in one direction only. Any other cell leaves the table without a
// draft.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/logtext"
)

// Words in the names of columns that say where a request went and how it was traced, and not what it did.
const (
	noiseWords = "trace traceid traceparent span correlation corr uuid requestid reqid rid xid opaque node host " +
		"hostname server endpoint addr address ip port peer remote region zone az dc datacenter broker coordinator " +
		"replica leader cluster gateway shard tablet vbucket level severity logger agent sdk driver service env " +
		"attempt attempts retry retries charge ru capacity consumed lineno line latency duration elapsed took rtt " +
		"timeout wait deadline term zxid raft activity redelivered redelivery watermark lag behind thread pid tid " +
		"client " +
		"conn connection worker user pod member mount"
	sizeWords = "size bytes length len nbytes"
	// settingWords name options that do not change what an operation does to one key.
	settingWords = "type encoding acks durability durable persistent persist concern w flags acl mode class exchange " +
		"routing priority pri ttr max limit compression api protocol bucket container table collection ns namespace " +
		"database db keyspace group subscription vhost"
	consistencyWords = "consistency consistent cl preference stale serializable quorum r"
)

// accountForLeftovers goes through the cells without a role, and lists their columns in a note.
func (t *table) accountForLeftovers() error {
	var unused []string
	for _, op := range t.operations {
		if op.is("size") {
			t.checkLengths(op, find(t.free(op), resultWords+" "+valueWords+" "+sizeWords+" count offset", nil))
		}
		if op.isSkipped() {
			remark(&t.out.Notes, "The rows of %s are left out.", op.name)
			continue
		}
		t.checkVersions(op.column("version"))
		for _, column := range t.free(op) {
			if !t.isHarmless(op, column) {
				return fmt.Errorf("it cannot tell what %s means for %s, as on line %d. Say so with one of %s in --map. "+
					"The last means that it does not bear on the verdict", column, op.name,
					filling(op.rows, column)[0].line, t.possibleRoles(op, column))
			}
			if !t.stated.isUnused(column) {
				t.checkRequest(op, column)
			}
			if !slices.Contains(unused, column) {
				unused = append(unused, column)
			}
		}
	}
	for _, part := range t.beside {
		if !strings.HasPrefix(t.stated.one("rows")+".", part.Name+".") && !t.taken[besidePrefix+part.Name] {
			unused = append(unused, part.Name+" (beside the rows)")
		}
	}
	for i, column := range unused {
		var names []string
		isUsed := false
		for _, op := range t.checked() {
			isUsed = isUsed || op.taken[column]
			if slices.Contains(t.free(op), column) {
				names = append(names, op.name)
			}
		}
		if isUsed {
			unused[i] += " (for " + strings.Join(names, " and ") + ")"
		}
	}
	if len(unused) > 0 {
		remark(&t.out.Notes, "Not used: %s.", strings.Join(unused, ", "))
	}
	if len(t.sample.Rows) < t.sample.Total {
		remark(&t.out.Notes, "The guess rests on %d of the %d rows.", len(t.sample.Rows), t.sample.Total)
	}
	return nil
}

// possibleRoles lists the assignments that would account for a column in the rows of an operation.
func (t *table) possibleRoles(op *operation, column string) string {
	var answers []string
	if !t.stated.has("key") {
		answers = append(answers, assignment("key", "+", append([]string{column}, op.columns["key"]...)))
	}
	for _, name := range []string{"process", "in." + op.name, "out." + op.name, "if." + op.name, "outcome"} {
		if !t.stated.has(name) {
			answers = append(answers, assignment(name, "", []string{column}))
		}
	}
	return strings.Join(append(answers, assignment("unused", "", []string{column})), ", ")
}

// isHarmless reports whether the verdict can do without a column in the rows of an operation. It may add a doubt to the
// draft, which then holds only for one of the verdicts.
func (t *table) isHarmless(op *operation, column string) bool {
	rows := filling(op.rows, column)
	own := texts(rows, column)
	isEverywhere := isFull(t.rows, column)
	isConstant := len(texts(t.rows, column)) == 1
	isFlag := all(own, func(text string) bool { return isYesOrNo(text) && !isNumber(text) })
	holdsValues := slices.ContainsFunc(own, func(text string) bool { return t.written[text] && !isNumber(text) })
	switch {
	case t.isExcused(op, column), t.repeatsRole(op, column),
		all(rows, func(r *row) bool { return r.meaning == "fail" }):
		return true
	case named(column, consistencyWords) && !named(column, "token"):
		t.checkConsistency(op, column)
		return true
	case named(column, ttlWords) && !named(column, "id") && t.holdsTimes(column):
		t.noteExpiry(op, column, "")
		return true
	case op.is("poll") && isPositional(column) && strings.Trim(strings.Join(own, ""), "-+") == "":
		return true // Redis's bounds of a whole stream
	case statusRoleOf(column) == doubtRole && isFlag:
		return true
	case under(column, conditionWords) && named(column, "target result op operator") &&
		(op.column("if") != "" || op.options != nil):
		return all(own, func(text string) bool {
			return logtext.HasWord(text, "equal eq value mod version revision create") &&
				!logtext.HasWord(text, "not") ||
				strings.Trim(text, "=") == ""
		})
	case named(column, "op type") && op.is("cas put-if-absent") && len(own) == 1 && verbOf(own[0]) == "put":
		return true // what a transaction does if its condition holds
	case named(column, "truncated more recursive"):
		return all(own, func(text string) bool { return history.WordOfText(text) == history.WordNo })
	// Such a column says only that there is a condition, or has a part of it that never changes.
	case isConstant && named(column, "policy mode type term op operator") && op.column("if") != "" &&
		all(op.rows, func(r *row) bool { return r.has(column) == (r.in("if") != "") }):
		return !logtext.HasWord(own[0], "not ne gt lt greater less")
	case logtext.MayHoldCondition(column) && !isResult(column), holdsValues && !isEverywhere:
		return false
	// Whatever its name, a yes or no that changes from row to row may be an answer.
	case isFlag && !isConstant && !named(column, redeliveryWords+" retry created leader"):
		return false
	case statusRoleOf(column) == remarkRole, op.is("begin commit rollback control") && t.family == transactions:
		return true
	case named(column, "priority pri delay"):
		return isConstant && (own[0] == "0" || !named(column, "delay"))
	case op.is("enqueue push-front push-back") && statusRoleOf(column) == replyRole && t.family == deques:
		t.checkLengths(op, column)
		return true
	case named(column, versionWords+" "+digestWords+" zxid mzxid") && !under(column, "api sdk client protocol"):
		t.checkVersions(column)
		return true
	case named(column, sizeWords) || named(column, "count") && t.family == keyValues:
		t.checkSizes(op, column)
		return true
	case under(column, noiseWords), under(column, "id") && named(column, notKeyWords+" job id") && t.isID(column):
		return true
	case named(column, timeWords+" modified created updated") && t.holdsTimes(column) && !under(column, "as of read"):
		return true
	case isResult(column) && named(column, "modified upserted created nmodified inserted changed"):
		return true // beside the count of matches, these say only whether the value is new
	case (t.family == queues || t.family == streams) && named(column, receiptWords+" "+positionWords+" "+
		redeliveryWords+" key group subject partition next high end remaining pending"):
		return true
	case t.family == locks && named(column, "token uuid session lease id"):
		return t.isTokenOfHolder(column)
	case isConstant && named(column, settingWords):
		return true
	case isConstant:
		if mayChangeEffect(op, column, isEverywhere) {
			remark(&t.out.MayExcuse, "%s is not used, but may change what %s does", column, op.name)
		}
		return isEverywhere || t.isSettingOf(op, column, isFlag)
	case isEverywhere && !isFlag:
		return t.isID(column) || t.followsFrom(column, "process") || t.followsFrom(column, "key")
	case isResult(column) && op.is("get") && all(rows, func(r *row) bool { return r.in("out") != "" }):
		remark(&t.out.MayHide, "%s, which %s returns beside its value, is not checked", column, op.name)
		return true
	}
	return false
}

// isExcused reports whether a column needs no role in an operation, whatever its name: because the user says so,
// because it is printed only for the sake of other operations, or because it numbers the requests and responses.
func (t *table) isExcused(op *operation, column string) bool {
	isUsedElsewhere := slices.ContainsFunc(t.operations, func(other *operation) bool { return other.taken[column] })
	ofRequest, isOfAnswer := strings.CutPrefix(column, answerPrefix)
	numbersRows := isOfAnswer && isFull(t.rows, ofRequest) && t.isID(ofRequest) && t.isID(column) &&
		all(texts(t.rows, column), isNumber) && !named(column, valueWords+" "+resultWords)
	return t.stated.isUnused(column) || isUsedElsewhere && t.isZeroField(op, column) || numbersRows
}

// mayChangeEffect reports whether a column with only one text may change what an operation does. isEverywhere says
// that every row of the table fills it, as it would a label of the run.
func mayChangeEffect(op *operation, column string, isEverywhere bool) bool {
	text := texts(op.rows, column)[0]
	isOff := history.WordOfText(text) == history.WordNo
	switch {
	case isResult(column):
		return false
	case isEverywhere:
		return op.is(countingVerbs) && op.column("in") == "" && isNumber(text) // it may be the amount
	case named(column, "requeue"):
		return isOff // the nack drops its element
	}
	return !isOff && !named(column, "ack confirm mandatory block blocking sync")
}

// checkRequest adds a doubt if a column with a harmless name shows that a client asked for something else than the
// model's operation: for an old version, for a shared lock, or for the same change twice.
func (t *table) checkRequest(op *operation, column string) {
	const changingVerbs = storingVerbs + " " + countingVerbs + " delete get-and-delete compare-and-delete " +
		"dequeue pop-front pop-back create unlink rename"
	countsFromZero := slices.Contains(texts(t.rows, column), "0")
	for _, r := range filling(op.rows, column) {
		text := r.value(column)
		isRetry := named(column, "retry retries") && history.WordOfText(text) != history.WordNo ||
			named(column, "attempt attempts") && text != "0" && (text != "1" || countsFromZero)
		doubt := ""
		switch {
		case isRetry && !named(column, "max") && op.is(changingVerbs):
			doubt = "was retried, and so may have taken effect twice"
		case op.is("get") && named(column, "version revision rev generation") && text != "0" && !isResult(column) &&
			under(column, requestWords+" url at as"):
			doubt = "may have asked for an old version"
		case op.is("acquire") && named(column, "mode type kind flags") && logtext.HasWord(text, "shared sh read rdlck"):
			doubt = "may have asked for a shared lock"
		default:
			continue
		}
		remark(&t.out.MayExcuse, "by %s, the %s on line %d %s", column, op.name, r.line, doubt)
		return
	}
}

// isSettingOf reports whether a column with only one text is a setting of an operation. Each answered row must have it.
func (t *table) isSettingOf(op *operation, column string, isFlag bool) bool {
	if isPositional(column) {
		return isResult(column) && !isFlag && (len(filling(op.rows, column)) > 1 || strings.Contains(column, ".*"))
	}
	lacks := func(r *row) bool {
		return !r.has(column) && r.meaning != "info" && r.meaning != "fail" && r.meaning != "missing"
	}
	mayBeAnswer := isFlag && isResult(column)
	return !slices.ContainsFunc(op.rows, lacks) && len(filling(t.rows, column)) > 1 && !mayBeAnswer
}

func isYesOrNo(text string) bool {
	return history.WordOfText(text) == history.WordYes || history.WordOfText(text) == history.WordNo
}

// repeatsRole reports whether a column only repeats the name of the operation, or another cell of its row.
func (t *table) repeatsRole(op *operation, column string) bool {
	rows := filling(op.rows, column)
	// Small numbers agree by chance too often.
	isTelling := slices.ContainsFunc(texts(rows, column), func(text string) bool { return !isYesOrNo(text) }) ||
		named(column, keyWords+" "+valueWords)
	repeats := func(other string) bool {
		return isTelling && all(rows, func(r *row) bool { return r.value(column) == r.value(other) })
	}
	for _, columns := range op.columns {
		if slices.ContainsFunc(columns, repeats) {
			return true
		}
	}
	namesKey := func(r *row) bool { return strings.HasSuffix(r.text(column), "/"+strings.TrimPrefix(r.in("key"), "/")) }
	return repeats(t.f) || strings.HasPrefix(column, answerPrefix) && repeats(column[len(answerPrefix):]) ||
		all(rows, namesKey) || all(rows, func(r *row) bool { return verbOf(r.text(column)) != "" }) &&
		len(texts(rows, column)) == 1 && isFull(t.rows, column)
}

// isID reports whether no two rows have the same text in a column, and none is a value.
func (t *table) isID(column string) bool {
	own := texts(t.rows, column)
	isValue := func(text string) bool { return t.written[text] && !isNumber(text) }
	return len(own) >= len(filling(t.rows, column)) && !slices.ContainsFunc(own, isValue) ||
		named(column, "request req message msg op operation call event txn tx")
}

// followsFrom reports whether rows that agree in a role also agree in a column, and there are such rows.
func (t *table) followsFrom(column, role string) bool {
	byRole := map[string]string{}
	for _, r := range t.rows {
		if text, seen := byRole[r.in(role)]; seen && text != r.text(column) {
			return false
		}
		byRole[r.in(role)] = r.text(column)
	}
	return len(byRole) < len(t.rows)
}

// isTokenOfHolder reports whether each text of a column belongs to one client, so that the client names the holder too.
func (t *table) isTokenOfHolder(column string) bool {
	holders := map[string]string{}
	return all(filling(t.rows, column), func(r *row) bool {
		holder, seen := holders[r.text(column)]
		holders[r.text(column)] = r.in("process")
		return !seen || holder == r.in("process") || r.meaning != "accepted" && r.meaning != "ok"
	})
}

// checkConsistency adds a doubt if some reads asked for less than the level that is checked.
func (t *table) checkConsistency(op *operation, column string) {
	isWeak := func(text string) bool {
		if isYesOrNo(text) && !isNumber(text) {
			return (history.WordOfText(text) == history.WordYes) == named(column, "stale serializable")
		}
		return !logtext.HasWord(text, "quorum all serial strong linearizable majority primary consistent leader 2 3")
	}
	own := texts(op.rows, column)
	isMixed := len(own) > 1 || !isFull(op.rows, column)
	if op.is(readingVerbs) && slices.ContainsFunc(own, isWeak) && (t.given.Level == "" || isMixed) {
		remark(&t.out.MayExcuse, "by %s, some reads may be stale; check them with a weaker --level or with "+
			"--max-staleness", column)
	}
}

// noteExpiry accounts for a time to live, and adds doubts if something may expire before the log ends. If unit is "",
// the column tells.
func (t *table) noteExpiry(op *operation, column, unit string) {
	op.taken[column] = true
	for _, r := range filling(op.rows, column) {
		length := int64(t.lengthOf(r, column))
		if unit != "" {
			length, _ = t.timeOf(r, column, unit)
		}
		if length > 0 && length <= t.duration && t.family != queues {
			const doubt = "entries may expire, by %s, which only --model cache and --model lease check"
			remark(&t.out.MayExcuse, doubt, column)
			remark(&t.out.MayHide, doubt, column)
		}
	}
}

// storedValue returns the value that a row read or wrote, and whether it did either.
func (r *row) storedValue() (string, bool) {
	if r.meaning != "ok" && r.meaning != "accepted" || r.op.is("append delete compare-and-delete exists list") {
		return "", false
	}
	if r.op.is("get " + countingVerbs) {
		return r.in("out"), r.in("out") != ""
	}
	return r.in("in"), r.in("in") != ""
}

// checkVersions adds a doubt if the versions in a column may show a violation that the values do not. They cannot if
// each belongs to one value, and they never go back in real time.
func (t *table) checkVersions(column string) {
	if column == "" || t.family != keyValues && t.family != locks {
		return
	}
	// Another operation may show the same versions under another path.
	versionOf := func(r *row) string {
		for _, c := range r.leaves {
			if ownName(c) == ownName(column) && r.has(c) && c != r.op.column("if") {
				return r.value(c)
			}
		}
		return ""
	}
	const nearby = 50
	earlier := map[string][]*row{}
	for _, r := range t.rows {
		key := r.in("key")
		if r.op.is("delete compare-and-delete get-and-delete") { // versions may begin again
			delete(earlier, key)
		}
		value, hasValue := r.storedValue()
		version := versionOf(r)
		if version != "" && r.op.is("exists") && t.isOverwritten(r, earlier[key], func(w *row) bool {
			return versionOf(w) == version
		}) {
			remark(&t.out.MayHide, "%s on line %d is that of an overwritten value, and only the values are checked",
				ownName(column), r.line)
		}
		if version == "" || !hasValue || len(texts(t.rows, column)) == 1 && named(column, "create term index") {
			continue
		}
		for _, other := range earlier[key][max(0, len(earlier[key])-nearby):] {
			otherValue, _ := other.storedValue()
			otherVersion := versionOf(other)
			isOrdered := isNumber(version) && isNumber(otherVersion) && !named(column, digestWords+" cas")
			goesBack := isOrdered && other.end < r.start &&
				(len(version) < len(otherVersion) || len(version) == len(otherVersion) && version < otherVersion)
			if goesBack || version == otherVersion && value != otherValue &&
				!named(column, "create created term lock") {
				remark(&t.out.MayHide, "%s disagrees between the lines %d and %d, and only the values are checked",
					ownName(column), other.line, r.line)
				return
			}
		}
		earlier[key] = append(earlier[key], r)
	}
}

// isOverwritten reports whether, of the earlier rows of a key, the writes that r may have seen were all overwritten
// before r was called.
func (t *table) isOverwritten(r *row, earlier []*row, mayHaveSeen func(write *row) bool) bool {
	writes := where(earlier, func(w *row) bool { return w.op.is(storingVerbs) })
	seen := where(writes, mayHaveSeen)
	return len(seen) > 0 && all(seen, func(w *row) bool {
		return slices.ContainsFunc(writes, func(later *row) bool { return w.end < later.start && later.end < r.start })
	})
}

// checkSizes adds a doubt if a column gives one value different sizes, or gives a size where there is no value.
func (t *table) checkSizes(op *operation, column string) {
	sizes := map[string]string{}
	for _, r := range filling(op.rows, column) {
		value, hasValue := r.storedValue()
		writes := where(t.rows, func(w *row) bool {
			return r.op.is("exists") && w.in("key") == r.in("key") &&
				w.meaning == "ok"
		})
		isStale := t.isOverwritten(r, writes, func(w *row) bool {
			return w.text(column) == r.text(column) || fmt.Sprint(len(w.in("in"))) == r.text(column)
		})
		if size, seen := sizes[value]; hasValue && seen && size != r.text(column) || r.op.is("append") || isStale {
			remark(&t.out.MayHide, "%s on line %d does not follow from the value, and is not checked", column, r.line)
			return
		}
		sizes[value] = r.text(column)
	}
}

// checkLengths adds a doubt unless each length that an operation reports in a column is one that its list or set may
// have had at the time.
func (t *table) checkLengths(op *operation, column string) {
	for _, r := range op.rows {
		least, most := 0, 0
		for _, other := range where(t.rows, func(other *row) bool { return other.in("key") == r.in("key") }) {
			isCertain := other == r || other.meaning != "info" && other.end < r.start
			changes := other.meaning != "fail" && other.meaning != "refused" && other.meaning != "missing" &&
				other.start <= r.end
			switch {
			case !changes:
			case other.op.is("enqueue send push-front push-back add"):
				most++
				if isCertain {
					least++
				}
			case other.op.is("remove") || other.op.is(readingVerbs) && !other.op.is("members poll peek") &&
				(other.in("out") != "" || other.meaning == "info"):
				least--
				if isCertain {
					most--
				}
			}
		}
		var length int
		isAnswered := r.meaning == "ok" && !looksLikeError(r.text(column))
		_, err := fmt.Sscan(r.value(column), &length)
		if word := history.WordOfText(r.text(column)); strings.Contains(op.name, "empty") {
			err = nil
			length = map[bool]int{true: 0, false: max(most, 1)}[word == history.WordYes]
		}
		if isAnswered && (err != nil || length < least || length > most) {
			remark(&t.out.MayHide, "the length on line %d does not follow from the other rows, and is not checked",
				r.line)
			return
		}
	}
}
