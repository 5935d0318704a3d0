package propose

// This file accounts for the columns that have no role. Each is plainly harmless, or else a question. Some need to be
// asked about only after a pass, or only after a violation.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// Words in the names of columns that no model needs.
const (
	// noiseWords say where a request went and how it was traced, and not what it did.
	noiseWords = "trace traceid traceparent span correlation corr uuid requestid reqid rid xid opaque node host " +
		"hostname server endpoint addr address ip port peer remote region zone az dc datacenter broker coordinator " +
		"replica leader cluster gateway shard tablet vbucket level severity logger agent sdk driver service env " +
		"charge ru capacity consumed lineno line latency duration elapsed took rtt timeout wait deadline term zxid " +
		"raft activity watermark lag behind thread pid tid client conn connection worker user pod member mount"
	// optionWords say how an operation was made. It may then do more than the model allows, as a stale read does.
	optionWords = ttlWords + " " + retryWords + " consistency consistent cl preference stale serializable quorum " +
		"isolation priority pri acks durability durable persistent concern"
	retryWords = "attempt attempts retry retries"
	// labelWords say what an id belongs to, if it only names its row.
	labelWords = "request req message msg op operation call event txn tx"
	sizeWords  = "size bytes length len nbytes"
	// reportWords name more that the store has said about a value. That may contradict the values.
	reportWords = versionWords + " " + digestWords + " " + sizeWords + " " + positionWords + " " + receiptWords +
		" count redelivered modified upserted created"
)

// risk says which verdicts cannot be trusted if a column is left out.
type risk int

const (
	harmless  risk = iota
	mayHide        // a pass
	mayExcuse      // a violation
	unknown        // either
)

// accountForLeftovers goes through the columns without a role, and lists them in a note.
func (t *table) accountForLeftovers() error {
	var unused []string
	mayHaveHints := false
	for _, op := range t.operations {
		if op.is("skip") {
			remark(&t.out.Notes, "The rows of %s are left out.", op.name)
			continue
		}
		for _, column := range t.free(op) {
			switch t.riskOf(op, column) {
			case unknown:
				return errors.New(t.askAbout(op, column))
			case mayHide:
				remark(&t.out.MayHide, "%s", t.askAbout(op, column))
			case mayExcuse:
				remark(&t.out.MayExcuse, "%s", t.askAbout(op, column))
			default:
				mayHaveHints = mayHaveHints || t.asHint(op, column) != ""
				if t.isUsedByOthers(op, column) {
					column += " (for " + op.name + ")"
				}
				remark(&unused, "%s", column)
			}
		}
	}
	for _, part := range t.beside {
		if !strings.HasPrefix(t.stated.one("rows")+".", part.Name+".") && !t.taken[besidePrefix+part.Name] {
			unused = append(unused, part.Name+" (beside the rows)")
		}
	}
	if len(unused) > 0 {
		remark(&t.out.Notes, "Not used: %s.", strings.Join(unused, ", "))
	}
	if mayHaveHints {
		remark(&t.out.Notes, "To use a column as a hint, add %s. %s.", inMap("hint.NAME", "COLUMN"), whatHintsAre)
	}
	if len(t.sample.Rows) < t.sample.Total {
		remark(&t.out.Notes, "The guess rests on %d of the %d rows.", len(t.sample.Rows), t.sample.Total)
	}
	return nil
}

// isUsedByOthers reports whether a column has a role in another operation than op.
func (t *table) isUsedByOthers(op *operation, column string) bool {
	return slices.ContainsFunc(t.operations, func(other *operation) bool { return other != op && other.taken[column] })
}

// askAbout returns the question about a column without a role, with the assignments that would account for it.
func (t *table) askAbout(op *operation, column string) string {
	var answers []string
	if t.namesOperations(column) && !t.stated.has("f") {
		answers = append(answers, assignment("f", "", []string{column}))
	}
	if !t.stated.has("key") && !t.isSQL && op.sends(column) && len(texts(t.rows, column)) > 1 {
		answers = append(answers, assignment("key", "+", append(slices.Clone(op.columns["key"]), column)))
	}
	if isFull(t.rows, column) && (op.column("process") == "" || t.wantsWeakerLevel() && !t.stated.has("process")) {
		answers = append(answers, assignment("process", "+", append(slices.Clone(op.columns["process"]), column)))
	}
	for _, role := range []string{"in", "out", "if", "outcome", "f"} {
		// An option has only a few texts, and is no result.
		mayBeOption := !op.hasOptions && !isResult(column) && !t.isSQL && len(texts(op.rows, column)) <= 3
		testsNothing := (role == "in" || role == "out") && op.is("get put") && t.hidesWrites(op, column)
		if !t.stated.has(role+"."+op.name) && (role != "f" || mayBeOption) && !testsNothing {
			answers = append(answers, assignment(role+"."+op.name, "", []string{column}))
		}
	}
	if id, retry := t.asRequestID(op, column); retry != nil && t.mayJoinRetries() {
		answers = algo.AppendNew(answers, assignment("request", "+", t.withClient(op, column)), assignment("request", "+", id))
	}
	aboutHint := ""
	if hint := t.asHint(op, column); hint != "" {
		if named(column, logPositionWords) { // it is hardly anything else
			answers = nil
		}
		answers = append(answers, hint)
		aboutHint = ". " + whatHintsAre
	}
	answers = append(answers, assignment(t.unusedFor(op, column), "", []string{column}))
	return fmt.Sprintf("it cannot tell what %s means for %s, as on line %v. Say so with one of %s in --map. The last "+
		"means that it does not bear on the verdict%s", column, op.name, filling(op.rows, column)[0].line,
		phrase.Join(answers, ", ", phrase.ShellWord), aboutHint)
}

// unusedFor returns the name of the assignment that leaves a column out of op, but not out of operations that may need
// it.
func (t *table) unusedFor(op *operation, column string) string {
	isFilledByOthers := len(filling(t.rows, column)) > len(filling(op.rows, column))
	if t.isUsedByOthers(op, column) || isFilledByOthers && statusRoleOf(column) != noStatus {
		return "unused." + op.name
	}
	return "unused"
}

// riskOf judges a column that has no role in the rows of an operation.
func (t *table) riskOf(op *operation, column string) risk {
	rows := filling(op.rows, column)
	own := texts(rows, column)
	isEverywhere := isFull(t.rows, column)
	isConstant := len(texts(t.rows, column)) == 1
	isFlag := algo.All(own, func(text string) bool { return isYesOrNo(text) && !isNumber(text) })
	holdsValues := slices.ContainsFunc(own, func(text string) bool { return t.written[text] && !isNumber(text) })
	isAsked := t.isArgument(column) || under(column, "url at as")
	isTime := named(column, timeWords+" modified created updated") && t.holdsTimes(column) &&
		!under(column, "as of read version revision rev")
	role := statusRoleOf(column)
	switch {
	case t.repeatsRole(op, column), t.isUsedByOthers(op, column) && t.isZeroField(op, column),
		algo.All(rows, func(r *row) bool { return r.meaning == "fail" }),
		isConstant && saysFirstTry(column, rows[0].text(column)),
		named(column, retryWords) && algo.All(rows, t.hasRequestID):
		return harmless
	case named(column, optionWords) && !named(column, "id"):
		return mayExcuse
	// Whatever its name, a yes or no that changes from row to row may be an answer.
	case logtext.MayHoldCondition(column) && !isResult(column), holdsValues && !isEverywhere, isFlag && !isConstant:
		return unknown
	case role == remarkRole, role == doubtRole, under(column, noiseWords), t.isLabel(column), isTime,
		t.isControl(op) && !isPositional(column), isConstant && named(column, containerWords):
		return harmless
	case named(column, reportWords) && !isAsked, role == replyRole && op.hasIntegers(column):
		return mayHide
	case !isConstant, !isEverywhere, isFlag, named(column, "mode flags type kind policy"), isOperation(own[0]):
		return unknown
	case isAsked, isNumber(own[0]): // an option or an amount that every request has
		return mayExcuse
	}
	return harmless // a label of the run
}

// saysFirstTry reports whether a cell counts the tries of a request, and says that it was not repeated.
func saysFirstTry(column, text string) bool {
	return named(column, retryWords) && text == "0" || named(column, "attempt attempts") && text == "1"
}

func isYesOrNo(text string) bool {
	return history.WordOfText(text) == history.WordYes || history.WordOfText(text) == history.WordNo
}

// repeatsRole reports whether a column only repeats the name of the operation, or a cell that has a role in its row.
func (t *table) repeatsRole(op *operation, column string) bool {
	rows := filling(op.rows, column)
	// Small numbers agree by chance too often.
	isTelling := !algo.All(texts(rows, column), isYesOrNo) || named(column, keyWords+" "+valueWords)
	repeats := func(other string) bool {
		return isTelling && algo.All(rows, func(r *row) bool { return r.value(column) == r.value(other) })
	}
	for _, columns := range op.columns {
		if slices.ContainsFunc(columns, repeats) {
			return true
		}
	}
	namesKey := func(r *row) bool { return strings.HasSuffix(r.text(column), "/"+strings.TrimPrefix(r.in("key"), "/")) }
	namesVerb := func(r *row) bool { return t.family.verbOf(r.text(column)) == op.verb }
	ofRequest, isOfAnswer := strings.CutPrefix(column, answerPrefix)
	return repeats(t.f) || isOfAnswer && repeats(ofRequest) || algo.All(rows, namesKey) || algo.All(rows, namesVerb)
}

// isLabel reports whether a column names the request or the message of its row, or numbers all rows.
func (t *table) isLabel(column string) bool {
	column = strings.TrimPrefix(column, answerPrefix)
	if slices.Contains(t.pairing, column) && !t.reusesPairing() {
		return true
	}
	if named(column, "id") && named(column, labelWords) || t.countsRequests(column) {
		return true
	}
	lines := len(slices.Compact(slices.Clone(t.sample.Lines))) // the steps of a transaction share their line
	isUnique := len(texts(t.rows, column)) >= min(lines, len(t.rows)) && isFull(t.rows, column)
	return isUnique && (named(column, "id index seq no number") || len(t.rows) > 10 && statusRoleOf(column) == noStatus)
}
