package propose

// This file finds the key of each operation.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Words in the names of columns, with the likeliest first.
const (
	keyWords = objectWords + " name url uri id item entity register account target"
	// objectWords can name only an object of the store. The other keyWords may as well name a server or a request.
	objectWords = "key pk k rowkey path znode blob object doc document docid row lock mutex resource counter sequence " +
		"file filename secret"
	notKeyWords = "request req trace span correlation message msg client session thread txn tx op operation event " +
		"routing worker conn connection lease value val size count version idempotency partition user host node " +
		"owner error code span call type new"
	// containerWords name what a key is in, or a part of what it names.
	containerWords = "bucket container table tbl collection coll ns namespace index keyspace database db map cache " +
		"set bin field column qualifier family cf sk sort clustering ck partitionkey"
	// scopeWords name either whose key it is, or only who asked for it.
	scopeWords = "user tenant account customer org organization project vhost schema env shard"
	queueWords = "queue tube topic stream subject destination ledger log list key name partition shard subscription"
)

// findKeys finds the key of each operation, by the names of the columns or else by the position of an argument.
func (t *table) findKeys() error {
	operations := slices.DeleteFunc(slices.Clone(t.operations), func(op *operation) bool {
		return op.is("begin commit rollback control list skip") && t.family != streams || op.is("skip")
	})
	if t.isSQL || t.family == directories || len(operations) == 0 {
		return nil
	}
	// A read has little else than its key, so it shows best what the key is called.
	model := operations[max(0, slices.IndexFunc(operations, func(op *operation) bool { return op.is("get") }))]
	if !model.stated["key"] {
		model.set("key", t.keyOf(model)...)
	}
	for _, op := range operations {
		if op == model || op.stated["key"] {
			continue
		}
		var key []string
		for _, column := range model.columns["key"] {
			key = append(key, t.counterpart(op, model, column))
		}
		if !slices.Contains(key, "") {
			op.set("key", key...)
			continue
		}
		if op.is("ack nack") { // its receipt may tell
			continue
		}
		if len(texts(model.rows, model.columns["key"][slices.Index(key, "")])) > 1 || t.family == keyValues {
			return fmt.Errorf("no column seems to hold the key of %s; name it with %s", op.name,
				inMap("key."+op.name, "COLUMN"))
		}
		// There is only one object, which not all rows name.
		for _, other := range operations {
			delete(other.columns, "key")
		}
		return nil
	}
	if model.column("key") == "" {
		remark(&t.out.Notes, "No column seems to hold a key, so all operations are taken to be on one object.")
	}
	return nil
}

// keyOf returns the columns that make up the key of an operation.
func (t *table) keyOf(op *operation) (key []string) {
	candidates := slices.DeleteFunc(t.free(op), func(column string) bool {
		return !isFull(op.rows, column) && t.family != streams || isResult(column) && t.family != streams ||
			strings.Contains(column, ".*") || t.stated.isUnused(column)
	})
	position := slices.IndexFunc(candidates, func(c string) bool {
		return isPositional(c) && (under(c, requestWords) || strings.HasPrefix(c, strings.TrimSuffix(t.f, "0")))
	})
	// If some operation has no arguments, then the first argument of the others is no key.
	if slices.ContainsFunc(t.checked(), func(other *operation) bool {
		return !other.is("begin commit rollback control list ack nack") &&
			!slices.ContainsFunc(t.free(other), func(c string) bool {
				return isPositional(c) && !isResult(c) || under(c, requestWords)
			})
	}) {
		position = -1
	}
	main := ""
	parts := containerWords
	if t.family == queues || t.family == streams || t.family == deques {
		// The key of a message only chooses its partition.
		main = find(candidates, "queue tube topic stream subject destination ledger log list", nil)
		if main == "" && position < 0 {
			main = find(candidates, queueWords, nil)
		}
		parts = map[bool]string{true: "partition shard", false: "group"}[t.family == streams]
	} else {
		main = find(candidates, keyWords, func(column string) bool {
			isUnique := len(t.rows) > 2 && len(texts(t.rows, column)) == len(t.rows)
			isContainer := named(column, containerWords) && named(column, "name id")
			isField := isInDocument(column) && !named(column, "id pk key")
			return !named(column, notKeyWords) && !isField && !isUnique && !isContainer
		})
	}
	if main == "" && (position < 0 || !op.is("get")) {
		main = t.unnamedKey(candidates)
	}
	// The first argument of a read is its key, even if a column names the map that it is in.
	if position >= 0 && (main == "" || op.is("get") && candidates[position] != main &&
		!slices.Equal(texts(op.rows, main), texts(op.rows, candidates[position]))) {
		if main != "" && t.varies(op, main) {
			key = append(key, main)
		}
		main = candidates[position]
	}
	key = t.addKeyParts(op, key, main, candidates, parts)
	key = t.addMainKey(op, key, main, candidates)
	// The commands on a Redis hash name a field after the key.
	if strings.HasPrefix(op.base, "h") && verbNamed(op.base[1:]) != "" && position >= 0 {
		key = append(key, candidates[position+1:min(position+2, len(candidates))]...)
		key = slices.DeleteFunc(key, func(column string) bool { return column != main && !isPositional(column) })
	}
	return key
}

// varies reports whether a column of an operation has several texts, together with those of the same name in other
// operations.
func (t *table) varies(op *operation, column string) bool {
	return slices.ContainsFunc(columnsOf(t.rows), func(other string) bool {
		return ownName(other) == ownName(column) &&
			len(slices.Compact(slices.Concat(texts(op.rows, column), texts(t.rows, other)))) > 1
	})
}

// addKeyParts appends to key the candidates that name an object together with the column main. The name of such a
// column may have one of partWords.
func (t *table) addKeyParts(op *operation, key []string, main string, candidates []string, partWords string) []string {
	const question = "Is %s a part of the key?"
	for _, column := range candidates {
		if column == main || isPositional(column) || named(column, "version consumer") || !t.varies(op, column) ||
			t.family == streams && named(column, "key") {
			continue
		}
		whole := slices.DeleteFunc(slices.Concat(key, []string{column, main}), func(c string) bool { return c == "" })
		isPart := false
		switch {
		case t.family == keyValues && under(column, "key"), t.family == streams && named(column, partWords):
			isPart = true
		case named(column, partWords):
			isPart = t.isInKey(column, question, !all(texts(op.rows, column), isNumber), whole)
		case named(column, scopeWords) && isFull(t.rows, column):
			isPart = t.isInKey(column, question, false /* isLikely */, whole)
		}
		if isPart {
			key = append(key, column)
		}
	}
	return key
}

// addMainKey appends the column main to the other parts of a key. It is a question whether main belongs there, unless
// its name or its cells show that it names objects. If main is "", one of the candidates may still be the key.
func (t *table) addMainKey(op *operation, key []string, main string, candidates []string) []string {
	isPath := func(text string) bool { return strings.HasPrefix(text, "/") } // unlike a URL, it names no server
	isLikely := main != ""
	isCertain := isLikely && (t.family != keyValues && t.family != locks || isPositional(main) ||
		named(main, objectWords) || under(main, "key") || !t.varies(op, main) || all(texts(op.rows, main), isPath))
	if main == "" && key == nil && t.family == keyValues {
		main = t.unlikelyKey(candidates)
	}
	whole := append(slices.Clone(key), main)
	if isCertain || main != "" && t.isInKey(main, "Is %s the key?", isLikely, whole) {
		return whole
	}
	return key
}

// isInKey chooses whether a column is in the key, which would then be whole. Both mistakes matter: a column too many
// splits an object and hides stale reads, and one too few joins objects and invents them.
func (t *table) isInKey(column, question string, isLikely bool, whole []string) bool {
	answers := []string{"yes (" + inMap("key", whole...) + ")", "no (" + inMap("unused", column) + ")"}
	if !isLikely {
		slices.Reverse(answers)
	}
	isIn := (t.choose(fmt.Sprintf(question, column), answers...) == 0) == isLikely
	if !isIn {
		t.taken[column] = true
		remark(&t.out.Notes, "Not used: %s.", column)
	}
	return isIn
}

// unnamedKey returns the one column that can only be the key, or "": every row has a word in it, some of those repeat,
// and its name suggests nothing else.
func (t *table) unnamedKey(candidates []string) string {
	candidates = slices.DeleteFunc(slices.Clone(candidates), func(c string) bool {
		words := texts(t.rows, c)
		isOther := under(c, strings.Join([]string{
			noiseWords, settingWords, consistencyWords, processWords, notKeyWords, valueWords, requestWords,
			"isolation",
		}, " ")) || statusRoleOf(c) != noStatus
		return isOther || isPositional(c) || !isFull(t.rows, c) || len(words) == len(t.rows) ||
			slices.ContainsFunc(words, isNumber) || slices.ContainsFunc(words, isYesOrNo)
	})
	if len(candidates) != 1 || t.family != keyValues && t.family != locks {
		return ""
	}
	return candidates[0]
}

// unlikelyKey returns a column that would be left out as harmless, but that puts the rows into groups, or "". If no
// other column is the key, it may be.
func (t *table) unlikelyKey(candidates []string) string {
	for _, column := range candidates {
		count := len(texts(t.rows, column))
		groupsRows := isFull(t.rows, column) && count > 1 && count < len(t.rows)
		hasOtherRole := under(column, processWords+" "+valueWords+" "+requestWords+" "+consistencyWords) ||
			statusRoleOf(column) != noStatus
		if groupsRows && !hasOtherRole && (under(column, noiseWords) || t.followsFrom(column, "process")) {
			return column
		}
	}
	return ""
}

// counterpart returns the column that is to op what column is to the operation model, or "".
func (t *table) counterpart(op, model *operation, column string) (best string) {
	candidates := slices.DeleteFunc(t.free(op), func(c string) bool {
		return !isFull(op.rows, c) || strings.Contains(c, ".*")
	})
	if slices.Contains(candidates, column) {
		return column
	}
	keys := texts(model.rows, column)
	for _, c := range candidates {
		if ownName(c) == ownName(column) && !isPositional(c) && !isResult(c) {
			return c
		}
		if overlap(texts(op.rows, c), keys) > 0 && (named(c, keyWords+" "+queueWords) || isPositional(c)) {
			best = cmp.Or(best, c)
		}
	}
	return best
}
