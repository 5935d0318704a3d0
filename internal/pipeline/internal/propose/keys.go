package propose

// This file finds the key of each operation. Both mistakes matter: a column too many splits an object and hides stale
// reads, and one too few joins objects and invents them. So every doubtful column is a question.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/logtext"
)

// Words in the names of columns, with the likeliest first.
const (
	keyWords = objectWords + " name url uri id item entity register account target"
	// objectWords can name only an object of the store. The other keyWords may as well name a server or a request.
	objectWords = "key pk k rowkey path znode blob object doc document docid row lock mutex resource counter " +
		"sequence file filename secret"
	notKeyWords = "request req trace span correlation message msg client session thread txn tx op operation event " +
		"routing worker conn connection lease value val size count version idempotency partition user host node " +
		"owner error code call type new"
	// containerWords name what a key is in, or a part of what it names.
	containerWords = "bucket container table tbl collection coll ns namespace index keyspace database db map cache " +
		"set bin field column qualifier family cf sk sort clustering ck partitionkey group"
	// scopeWords name either whose key it is, or only who asked for it.
	scopeWords = "user tenant account customer org organization project vhost schema env shard partition"
	// keyKindWords say which part of an object's key a column is, as in range_key.
	keyKindWords = "partition range hash primary"
	queueWords   = "queue tube topic stream subject destination ledger log list key name subscription"
)

// findKeys finds the key of each operation, by the names of the columns or else by the position of an argument.
func (t *table) findKeys() error {
	operations := algo.Filter(t.checked(), func(op *operation) bool { return !t.isControl(op) && !op.is("list") })
	if t.isSQL || t.family == directories || len(operations) == 0 {
		return nil
	}
	// A read has little else than its key, so it shows best what the key is called.
	model := operations[max(0, slices.IndexFunc(operations, func(op *operation) bool { return op.is("get") }))]
	if !model.stated["key"] {
		model.set("key", t.keyOf(model, operations)...)
	}
	for _, op := range algo.Filter(operations, func(op *operation) bool { return op.column("key") == "" }) {
		key := algo.Map(model.columns["key"], func(column string) string { return t.counterpart(op, model, column) })
		switch at := slices.Index(key, ""); {
		case at < 0:
			op.set("key", key...)
		case op.is("ack nack"): // its receipt may tell
		case len(texts(model.rows, model.columns["key"][at])) > 1 || t.family == keyValues:
			return lacks("key."+op.name, "the key of "+op.name)
		default: // there is only one object, which not all rows name
			for _, other := range operations {
				delete(other.columns, "key")
			}
			return nil
		}
	}
	if model.column("key") == "" {
		remark(&t.out.Notes, "No column seems to hold a key, so all operations are taken to be on one object.")
	}
	return nil
}

// isControl reports whether an operation begins, ends or otherwise steers a transaction.
func (t *table) isControl(op *operation) bool { return t.family == transactions && op.is(controlVerbs) }

// keyOf returns the columns that make up the key of op, which is one of the operations that need a key.
func (t *table) keyOf(op *operation, operations []*operation) (key []string) {
	candidates := algo.Filter(t.free(op), not(isOfElements))
	if t.family != streams { // where the store may choose the partition
		candidates = algo.Filter(candidates, op.sends)
	}
	candidates = algo.Filter(candidates, not(t.isKeyOfRequest))
	main := t.mainKeyOf(candidates, operations)
	isPath := func(text string) bool { return strings.HasPrefix(text, "/") } // unlike a URL, it names no server
	isCertain := t.family != keyValues && t.family != locks && t.family != custom || isPositional(main) ||
		named(main, objectWords) || under(main, "key") || len(texts(t.rows, main)) == 1 ||
		algo.All(texts(op.rows, main), isPath)
	// This question comes first, since the answers to the others would have main in them.
	if mayBeOtherKey(main) && len(texts(t.rows, main)) > 1 && !t.taken[main] &&
		!t.isInKey(main, "Is %s the key?", true /* isLikely */, []string{main}) {
		return t.keyOf(op, operations) // main is now taken, and so no candidate
	}
	for _, column := range candidates {
		count := len(texts(t.rows, column))
		// If nothing else is the key, it may be a column that would be left out as harmless, such as an address.
		mayBeOnlyKey := main == "" && t.family == keyValues && isFull(t.rows, column) && count < len(t.rows) &&
			under(column, noiseWords) && !under(column, processWords)
		whole := algo.Filter(slices.Concat(key, []string{column, main}), func(c string) bool { return c != "" })
		isPart := false
		switch {
		case column == main, count < 2, isPositional(column):
		case t.family == keyValues && mayBeOtherKey(column):
			isPart = t.isInKey(column, "Is %s a part of the key?", false /* isLikely */, whole)
		case t.family == keyValues && under(column, "key"), t.family == streams && named(column, "partition shard"):
			isPart = true
		case t.family == streams:
		case named(column, containerWords+" "+scopeWords) && !named(column, "version"), mayBeOnlyKey:
			isLikely := named(column, containerWords) && !op.hasIntegers(column) && !t.mayNameServer(column)
			isPart = t.isInKey(column, "Is %s a part of the key?", isLikely, whole)
		}
		if isPart {
			key = append(key, column)
		}
	}
	whole := append(slices.Clone(key), main)
	if main != "" && (isCertain || t.isInKey(main, "Is %s the key?", true /* isLikely */, whole)) {
		return whole
	}
	return key
}

// doubtSharedKeys notes that the column which was taken for the client may also be a part of the key. That is so if it
// is named like a database or a tenant, unless some read returns a value that only another client has stored.
func (t *table) doubtSharedKeys() error {
	if t.family != keyValues || t.isSQL || t.stated.has("process") || t.stated.has("key") || len(t.checked()) == 0 {
		return nil
	}
	reads := t.rowsOf(readingVerbs)
	writesOf := map[[2]string][]*row{} // by key and value
	for _, write := range t.rowsOf(storingVerbs) {
		version := [2]string{write.key(), write.in("in")}
		writesOf[version] = append(writesOf[version], write)
	}
	client, key := t.checked()[0].columns["process"], t.checked()[0].columns["key"]
	for _, column := range client {
		mayBeOwn := func(read *row) bool {
			sources := writesOf[[2]string{read.key(), read.in("out")}]
			return sources == nil || slices.Contains(texts(sources, column), read.text(column))
		}
		if named(column, containerWords+" "+scopeWords) && len(texts(t.rows, column)) > 1 && algo.All(reads, mayBeOwn) {
			remark(&t.out.MayExcuse, "each %s may have its own keys. Either it has (%s), or all share them (%s)",
				column, inMap("key", append([]string{column}, key...)...), inMap("process", client...))
		}
	}
	return nil
}

// mayNameServer reports whether a column is named like a server, or has different texts in reads and in writes, as with
// a primary and its replicas. If the latter kind were in the key, no read could see a write.
func (t *table) mayNameServer(column string) bool {
	written := texts(t.rowsOf(storingVerbs), column)
	read := texts(t.rowsOf(readingVerbs), column)
	return namesNode(column) || len(written) > 0 && len(read) > 0 && overlap(written, read) == 0
}

// mayBeOtherKey reports whether a column is called a key, but perhaps not of an object, as with api_key.
func mayBeOtherKey(column string) bool {
	isOfObject := func(word string) bool {
		return isNumber(word) || named(word, keyWords+" "+containerWords+" "+keyKindWords)
	}
	return named(column, "key") && !algo.All(logtext.Words(ownName(column)), isOfObject)
}

// mainKeyOf returns the one of the candidates that names the object, or "". operations are those that need a key.
func (t *table) mainKeyOf(candidates []string, operations []*operation) string {
	// The first argument is the key, unless some operation has no arguments.
	first := slices.IndexFunc(candidates, func(c string) bool { return isPositional(c) && t.isArgument(c) })
	allHaveArguments := algo.All(operations, func(op *operation) bool {
		return op.is("ack nack") || slices.ContainsFunc(t.free(op), t.isArgument)
	})
	isFirstArgument := func(c string) bool { return first >= 0 && allHaveArguments && c == candidates[first] }
	if t.family == queues || t.family == streams || t.family == deques {
		return t.pick(candidates, wanted{name: "key", words: queueWords, orElse: isFirstArgument})
	}
	return t.pick(candidates, wanted{
		name: "key", words: keyWords, orElse: isFirstArgument, prefer: []test{isFirstArgument},
		must: func(c string) bool {
			isUnique := len(t.rows) > 2 && len(texts(t.rows, c)) == len(t.rows)
			isContainer := named(c, containerWords) && named(c, "name id")
			isField := isInDocument(c) && !named(c, "id pk key")
			return isFirstArgument(c) || !named(c, notKeyWords) && !isField && !isUnique && !isContainer
		},
	})
}

// isInKey chooses whether a column is in the key, which would then be whole.
func (t *table) isInKey(column, question string, isLikely bool, whole []string) bool {
	answers := []string{"yes (" + inMap("key", whole...) + ")", "no (" + inMap("unused", column) + ")"}
	if t.mayNameServer(column) && !t.stated.has("node") {
		answers[1] = "no (" + inMap("node", column) + " if it names the server, and otherwise " + inMap("unused", column) + ")"
	}
	if retry, _ := t.firstRetry([]string{column}); retry != nil && mayBeOtherKey(column) && t.mayJoinRetries() {
		answers[1] += ", or the store recognizes a retry by it (" + inMap("request", column) + ")"
	}
	if !isLikely {
		slices.Reverse(answers)
	}
	isIn := (t.choose(fmt.Sprintf(question, column), answers...) == 0) == isLikely
	if !isIn && !namesNode(column) { // which findNode takes
		t.taken[column] = true
		remark(&t.out.Notes, "Not used: %s.", column)
	}
	return isIn
}

// counterpart returns the column that is to op what column is to the operation model, or "".
func (t *table) counterpart(op, model *operation, column string) string {
	hasSameName := func(c string) bool { return c == column || ownName(c) == ownName(column) && !isPositional(c) }
	hasSameKeys := op.hasOneOf(texts(model.rows, column))
	return t.pick(t.free(op), wanted{
		name: "key." + op.name,
		orElse: func(c string) bool {
			return hasSameName(c) || hasSameKeys(c) && (named(c, keyWords+" "+queueWords) || isPositional(c))
		},
		must:   func(c string) bool { return isFull(op.rows, c) && !isOfElements(c) },
		prefer: []test{func(c string) bool { return c == column }, not(isResult), hasSameName},
	})
}

// repeatsKey reports whether a column only repeats the key in the rows of an operation.
func repeatsKey(op *operation, column string) bool {
	return slices.ContainsFunc(op.columns["key"], func(key string) bool {
		return algo.All(filling(op.rows, column), func(r *row) bool { return r.value(column) == r.value(key) }) &&
			(!isNumber(op.rows[0].value(key)) || named(column, keyWords))
	})
}
