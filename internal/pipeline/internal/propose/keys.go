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
	keyWords = "key pk k rowkey path znode blob object doc document docid row lock mutex resource counter sequence " +
		"file filename secret name url uri id item entity register account target"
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
	model.set("key", t.keyOf(model)...)
	for _, op := range operations {
		if op == model {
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
			strings.Contains(column, ".*")
	})
	varies := func(column string) bool {
		return slices.ContainsFunc(columnsOf(t.rows), func(other string) bool {
			return ownName(other) == ownName(column) &&
				len(slices.Compact(slices.Concat(texts(op.rows, column), texts(t.rows, other)))) > 1
		})
	}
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
		if main != "" && varies(main) {
			key = append(key, main)
		}
		main = candidates[position]
	}
	for _, column := range candidates {
		isPart := named(column, parts) || t.family == keyValues && (under(column, "key") ||
			named(column, "partition") && named(column, "key"))
		if column != main && !isPart && named(column, scopeWords) && isFull(t.rows, column) && varies(column) {
			isPart = t.choose(fmt.Sprintf("Is %s a part of the key?", column), "no", "yes (add it to key= with +)") == 1
		}
		if column != main && isPart && varies(column) && !isPositional(column) && !named(column, "version consumer") &&
			!(t.family == streams && named(column, "key")) {
			key = append(key, column)
		}
	}
	if main != "" {
		key = append(key, main)
	}
	// The commands on a Redis hash name a field after the key.
	if strings.HasPrefix(op.base, "h") && verbByName()[op.base[1:]] != "" && position >= 0 {
		key = append(key, candidates[position+1:min(position+2, len(candidates))]...)
		key = slices.DeleteFunc(key, func(column string) bool { return column != main && !isPositional(column) })
	}
	return key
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
	if len(texts(t.rows, candidates[0])) > 1 {
		remark(&t.out.Notes, "%s is taken as the key, since it has no other role.", candidates[0])
	}
	return candidates[0]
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
