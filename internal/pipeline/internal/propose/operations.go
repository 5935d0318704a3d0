package propose

// This file finds the column that names the operations, groups the rows by those names, and chooses the family of
// models that has them all.

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

const operationWords = "f fn func function op operation method command cmd action api verb call syscall statement " +
	"stmt sql cql query rpc request"

// isNamedLikeOperation reports whether the name of a column suggests the operation, and not its time, as call_ms does.
func isNamedLikeOperation(column string) bool {
	isUnit := func(unit [2]string) bool { return named(column, unit[1]) }
	return named(column, operationWords) && !named(column, timeWords) && !slices.ContainsFunc(unitsByWord, isUnit)
}

// namesOperations reports whether most cells of a column start with the name of an operation.
func (t *table) namesOperations(column string) bool {
	return 2*len(algo.Filter(t.rows, func(r *row) bool {
		parts := logtext.Parts(r.cells[column])
		return len(parts) > 0 && isOperation(textOf(parts[0].Value)) || isOperation(r.text(column))
	})) >= len(t.rows)
}

// skipOtherRows leaves out the other messages of a log. They fill no column that may name an operation or its call.
func (t *table) skipOtherRows() error {
	rowsWith := func(columns []string) []*row {
		return algo.Filter(t.rows, func(r *row) bool {
			return slices.ContainsFunc(columns, func(c string) bool { return r.has(strings.TrimSuffix(c, ".0")) })
		})
	}
	names := slices.Concat(t.stated.columns("f"), t.stated.columns("statement"))
	if names == nil {
		columns := algo.Filter(t.freeInAll(), not(isResult))
		hasNames := func(c string) bool { return (&table{rows: filling(t.rows, c)}).namesOperations(c) }
		names = algo.Filter(columns, func(c string) bool { return isNamedLikeOperation(c) && !namesRequest(c) })
		// Otherwise a message such as "start" or "flush" would count as an operation.
		if !slices.ContainsFunc(names, hasNames) {
			names = algo.AppendNew(names, algo.Filter(columns, hasNames)...)
		}
	}
	// A return need not name its operation, but has a type like that of its call.
	withName := rowsWith(names)
	types := algo.Filter(t.freeInAll(), func(c string) bool {
		calls := algo.Filter(withName, func(r *row) bool { return isCall(r.text(c)) })
		return 3*len(calls) > len(withName) && !anyNamed(columnsOf(calls), endWords+" "+tookWords)
	})
	operations := rowsWith(slices.Concat(names, types, t.stated.columns("type")))
	if len(operations) > 0 && len(operations) < len(t.rows) {
		others := algo.Minus(t.rows, operations)
		remark(&t.out.Notes, "The empty skip= leaves out the rows that name no operation, as on line %v. Use it only if none "+
			"of them is an operation in another notation.",
			others[0].line)
		t.assignWords("skip", algo.AppendNew([]string{""}, t.stated.words("skip")...)...)
		for _, column := range t.freeInAll() { // the type of a row may say only that it is an operation
			own := texts(operations, column)
			marksOperations := len(own) == 1 && isFull(t.rows, column) && overlap(own, texts(others, column)) == 0
			isType := (column == "type" || column == "kind") && !slices.Contains(names, column)
			if marksOperations && isType && guessWord(own[0]) == history.WordOther {
				t.taken[column] = true
			}
		}
		t.rows = operations
	}
	return nil
}

// findOperationColumn sets t.f, and takes its cells apart if they have arguments.
func (t *table) findOperationColumn() error {
	isLabel := func(c string) bool { return strings.ContainsAny(t.rows[0].text(c), "0123456789") } // such as write-1
	t.f = t.stated.one("statement")
	if t.f == "" {
		t.f = t.pick(algo.Filter(t.freeInAll(), not(t.stated.hasRole)), wanted{
			name:   "f",
			orElse: func(c string) bool { return isNamedLikeOperation(c) || t.namesOperations(c) },
			must:   func(c string) bool { return isFull(t.rows, c) && !isResult(c) },
			prefer: []test{t.namesOperations, isNamedLikeOperation, not(isLabel)},
		})
	}
	t.f = strings.TrimSuffix(t.f, ".0") // the first word of a command is named by a path, such as command.0
	const ifEvents = "If calls and returns are separate rows, name the column that tells them apart with type=COLUMN " +
		"in --map"
	switch {
	case t.f == "" && slices.ContainsFunc(t.rows[0].leaves, t.rows[0].isList):
		return fmt.Errorf("%w. If each row is a transaction with a list of objects, name the list with steps=COLUMN "+
			"in --map, and the field of each object with f=COLUMN.FIELD in --map. For steps such as "+
			`[["w","x",1]], write the whole mapping, with the list under in= and out=`, lacks("f", "the name of the operation"))
	case t.f == "":
		return fmt.Errorf("%w. %s", lacks("f", "the name of the operation"), ifEvents)
	case !isFull(t.rows, t.f):
		return fmt.Errorf("not every row has a column %s that could name its operation. %s", t.f, ifEvents)
	case isOperation(t.f) && slices.Contains(texts(t.rows, t.f), t.f) && !t.stated.has("header"):
		return askForHeader(t.sample.Columns) // the first row was taken for one
	}
	t.isSQL = slices.ContainsFunc(t.rows, func(r *row) bool {
		return logtext.HasWord(r.text(t.f), "where values") && len(strings.Fields(r.text(t.f))) > 3
	})
	if t.isSQL {
		return t.splitStatements()
	}
	if slices.ContainsFunc(t.rows, func(r *row) bool { return hasArguments(r, t.f) }) {
		for _, r := range t.rows {
			r.open(t.f)
		}
		t.f += ".0"
	}
	for _, r := range t.rows {
		r.name = r.text(t.f)
	}
	t.take("f", t.f)
	return nil
}

// hasArguments reports whether the cell that names the operation of a row also has its arguments. Further words may
// also belong to the name, as in INSERT IF NOT EXISTS.
func hasArguments(r *row, column string) bool {
	const nouns = wholeNouns + " if not exists only nx xx lock"
	text := r.text(column)
	isArgument := func(word string) bool { return !slices.Contains(strings.Fields(nouns), strings.ToLower(word)) }
	words := strings.Fields(text)
	return r.isList(column) || strings.Contains(text, "(") ||
		len(words) > 1 && importers.StatementName(text) == "" && slices.ContainsFunc(words[1:], isArgument)
}

// The columns that splitStatements adds.
const (
	statementKey   = "(key)"
	statementInput = "(input)"
)

// splitStatements parses whole SQL statements as the reader will. It gives the rows their names, keys and inputs.
func (t *table) splitStatements() error {
	t.taken[t.f] = true
	parameters := t.pick(t.freeInAll(), wanted{
		name: "statement", words: "params parameters args binds bind values bindings",
	})
	if parameters == t.f { // the user has named none
		parameters = ""
	}
	t.take("statement", t.f, parameters)
	schema := logtext.Schema{}
	statements := make([]logtext.Statement, len(t.rows))
	for i, r := range t.rows {
		var err error
		if statements[i], err = logtext.ParseStatement(r.text(t.f), logtext.Parts(r.cells[parameters])); err != nil {
			return deadEndf("the statement on line %v: %w", r.line, err)
		}
		schema.Learn(statements[i])
	}
	for i, r := range t.rows {
		name, key, input, err := schema.Split(statements[i])
		if err != nil {
			return deadEndf("the statement on line %v: %w", r.line, err)
		}
		r.name = name
		r.cells[statementKey] = history.String(key)
		t.spansRows = t.spansRows || statements[i].Each != nil || name == logtext.SelectRows
		if len(input) > 0 {
			r.cells[statementInput] = history.String(input[len(input)-1])
		}
	}
	return nil
}

// groupRows groups the rows by operation, gives each operation its verb, and takes its lists and arguments apart.
func (t *table) groupRows() error {
	t.operations = groupByName(t.rows)
	for _, op := range t.operations {
		t.takeUnused(op)
	}
	if err := t.chooseFamily(); err != nil {
		return err
	}
	var variants []*operation
	for _, op := range t.operations {
		if t.isSQL {
			op.set("key", statementKey)
			op.set("in", statementInput)
		}
		if op.name == logtext.SelectRows { // the reader takes the rows apart
			t.pickFor(op, "out", wanted{words: resultWords + " data values", must: func(c string) bool {
				return slices.ContainsFunc(op.rows, func(r *row) bool { return r.isList(c) })
			}})
		}
		returnsList := func(r *row) bool { return slices.ContainsFunc(algo.Filter(r.leaves, not(t.isArgument)), r.isList) }
		if op.is("get") && t.has("increment put-if-absent append") && !t.has("put") && !t.isSQL &&
			t.family == keyValues && slices.ContainsFunc(op.rows, returnsList) && !t.stated.has("out."+op.name) {
			return fmt.Errorf("%s returns lists. If they are the elements of a set, add --model set. For a list "+
				"such as the model log has, you must write the whole mapping", op.name)
		}
		if !op.is(customVerb) { // whose model takes a list as it is
			t.openCells(op)
		}
		more, err := t.variantsOf(op)
		if err != nil {
			return err
		}
		variants = append(variants, more...)
	}
	t.operations = variants
	return nil
}

// groupByName returns an operation for each name that the rows have.
func groupByName(rows []*row) (operations []*operation) {
	byName := map[string]*operation{}
	for _, r := range rows {
		name := strings.ToLower(strings.TrimPrefix(strings.TrimSpace(r.name), ":"))
		if byName[name] == nil {
			byName[name] = &operation{
				name: name, columns: map[string][]string{}, taken: map[string]bool{}, stated: map[string]bool{},
			}
			operations = append(operations, byName[name])
		}
		r.op = byName[name]
		r.op.rows = append(r.op.rows, r)
	}
	return operations
}

// verbIn returns the verb that an operation has in a family, or "". The user may have renamed it or left it out.
func (t *table) verbIn(f family, op *operation) string {
	if t.stated.skips(op.name) {
		return "skip"
	}
	if f == custom {
		return customVerb
	}
	return f.verbOf(cmp.Or(t.stated.one("op."+op.name), op.rows[0].name))
}

// mayBe reports whether the log has what a family needs besides the names of its operations.
func (t *table) mayBe(f family) bool {
	hasVerb := func(f family, verbs string, fits func(*operation) bool) bool {
		return slices.ContainsFunc(t.operations, func(op *operation) bool {
			return slices.Contains(strings.Fields(verbs), t.verbIn(f, op)) && (fits == nil || fits(op))
		})
	}
	isIsolated := logtext.HasWord(t.given.Level, "serializable snapshot committed uncommitted repeatable atomic")
	hasTransactions := t.spansRows || t.isSQL && isIsolated || hasVerb(transactions, "begin commit", nil)
	// A queue and a stream have the same operations, but only a stream says where it has put a record.
	hasPositions := hasVerb(streams, "send", func(op *operation) bool {
		return op.name == "xadd" || anyNamed(t.free(op), positionWords)
	})
	switch f {
	case keyValues:
		return !hasTransactions && !hasPositions
	case transactions:
		return hasTransactions && !hasPositions
	case streams:
		return hasPositions
	case custom:
		return false
	}
	return true
}

// chooseFamily sets t.family to the first that has the most operations of the log, and gives those their verbs. It asks
// about any others. A model that the user has named decides the family.
func (t *table) chooseFamily() error {
	var unknown []*operation
	leastMisfit := math.MaxInt
	for i := range families {
		f := family(i)
		left := algo.Filter(t.operations, func(op *operation) bool { return t.verbIn(f, op) == "" })
		// A name that the user has given counts for more than all the others.
		renamed := algo.Filter(left, func(op *operation) bool { return t.stated.has("op." + op.name) })
		misfit := len(left) + len(t.operations)*len(renamed)
		if f.isNamedBy(t.given.Model) || f == custom && t.given.Custom != nil && !t.isSQL {
			misfit = -1
		} else if !t.mayBe(f) {
			continue
		}
		if misfit < leastMisfit {
			t.family = f
			unknown = left
			leastMisfit = misfit
		}
	}
	if len(unknown) > 0 {
		return t.askForVerbs(unknown)
	}
	for _, op := range t.operations {
		op.verb = t.verbIn(t.family, op)
		// A counter's add adds to a number, and memcached's stores a value.
		switch {
		case t.family != keyValues || !op.is("add"):
		case t.isSQL, t.stated.has("op." + op.name), op.name != "add":
			op.verb = "increment"
		default:
			op.verb = t.chooseValue("Does add increase a number, or store a value if its key is absent?", "op.add",
				"increment", "put-if-absent")
		}
	}
	if t.family == transactions {
		t.take("txn", t.pick(t.freeInAll(), wanted{
			name: "txn", words: "txn tx transaction txid txnid xid trx",
			must: func(c string) bool { return !named(c, "status state isolation level mode ts") },
		}))
	}
	return nil
}

// doubtVerbs chooses whether to keep or to skip each operation whose verb is only a part of its name: set_value is a
// put, but set_expiry is none. It runs once the cells have settled the verbs, so that an answer names the final one.
func (t *table) doubtVerbs() error {
	for _, op := range t.checked() {
		if t.isSQL || op.is(customVerb) || t.stated.has("op."+op.name) || t.family.isWholeName(op.rows[0].name) {
			continue
		}
		question := fmt.Sprintf("Does %s on line %v mean %s?", op.name, op.rows[0].line, op.verb)
		keep := "yes (" + inMap("op."+op.name, op.verb) + ")"
		skip := "no (" + inMap("skip", op.name) + " leaves it out, and " + inMap("op."+op.name, "NAME") +
			" says what it is)"
		if t.choose(question, keep, skip) == 0 {
			continue
		}
		op.verb = "skip"
		if len(t.checked()) == 0 {
			return deadEndf("%w: every operation is left out", errImpossible)
		}
	}
	return nil
}

// askForVerbs returns the question about operations that no model has together with the others.
func (t *table) askForVerbs(unknown []*operation) error {
	const most = 8
	first := unknown[0]
	if stated := t.stated.one("op." + first.name); stated != "" && !isOperation(stated) {
		return deadEndf("it knows no operation like %s, so you must write the whole mapping", stated)
	}
	renaming := func(operations []*operation) string {
		return phrase.ShellWord(phrase.Join(operations[:min(len(operations), most)], ",", func(op *operation) string {
			return assignment("op."+op.name, "", []string{"NAME"})
		}))
	}
	question := fmt.Sprintf("no model has the operation %s on line %v together with the others; say what it is with "+
		"%s in --map, where a NAME is an operation of one of `pinyon models`, such as get, put, cas or dequeue. To "+
		"leave it out, add %s", first.name, first.rows[0].line, renaming(unknown), inMap("skip", first.name))
	others := algo.Filter(t.checked(), func(op *operation) bool { return !slices.Contains(unknown, op) })
	if len(others) > 0 {
		question += ". If that is not enough, also rename the others: " + renaming(others) + " in --map"
	}
	if !t.stated.has("f") && !named(t.f, operationWords) {
		question += fmt.Sprintf(". If another column than %s names the operations, add %s", t.f, inMap("f", "COLUMN"))
	}
	return errors.New(question)
}

// openCells takes apart the lists of an operation, and the texts that have several things to say.
func (t *table) openCells(op *operation) {
	returnsMany := op.is("list readdir members dequeue poll")
	for opened := true; opened; {
		opened = false
		for _, column := range algo.Filter(t.free(op), not(isOfElements)) {
			hasWords := slices.ContainsFunc(op.rows, func(r *row) bool { return hasWords(r, column) })
			for _, r := range filling(op.rows, column) {
				switch {
				case !slices.Contains(r.leaves, column):
				case r.isList(column) && returnsMany && !under(column, requestWords):
					r.openByElement(column)
					opened = true
				// An error is kept whole, since any of its words may say what it means.
				case r.isList(column), hasWords && !isPositional(column) && !looksLikeError(r.text(column)):
					r.open(column)
					opened = true
				}
			}
		}
	}
}

// replyWithData matches a reply such as INSERTED 7 or VALUE k 0 1 x.
var replyWithData = lazyregexp.New(`^(VALUE|RESERVED|INSERTED|FOUND|OK) [^(]|^\w+ [\w-]+=\S`)

// hasWords reports whether a cell is a text whose words are arguments or results of their own.
func hasWords(r *row, column string) bool {
	text, _ := r.cells[column].Str()
	switch {
	case named(column, "url uri path target resource"):
		return strings.Contains(text, "?") && strings.Contains(text, "=")
	case named(column, "args arguments argv params parameters options opts request"),
		named(column, "arg argument") && r.op.is("cas"):
		return len(logtext.Parts(r.cells[column])) > 1
	case named(column, "compare cmp condition cond precondition if") && !named(column, "expression"):
		return strings.Contains(text, "=")
	}
	return isResult(column) && replyWithData().MatchString(text)
}
