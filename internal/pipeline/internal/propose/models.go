package propose

// This file chooses the model. It first tells the family of models from the verbs, since that decides which roles the
// cells can have. Once the cells and the statuses are known, it chooses within the family.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/internal/logtext"
)

// family is a group of models whose operations have the same cells.
type family int

const (
	keyValues family = iota
	transactions
	locks
	queues
	deques
	streams
	sets
	generators
	directories
)

// verbsOfFamilies has the verbs that each family allows. After a colon is the verb that it has in that family.
var verbsOfFamilies = map[family]string{
	keyValues: "get put insert update replace put-if-absent cas compare-and-delete delete exists swap get-and-delete " +
		"get-or-put get-and-add incr decr append list add mkdir:put-if-absent",
	directories: "mkdir:create mkdirs put-if-absent:create exists:lookup get:lookup delete:unlink rename list",
	transactions: "get put insert update replace:update put-if-absent:insert cas delete incr:add add append begin " +
		"commit rollback control",
	locks: "acquire acquire-read release renew put:write update:write delete:release",
	queues: "enqueue dequeue ack nack peek size put:enqueue add:enqueue get:dequeue delete:ack release:nack " +
		"insert:enqueue",
	deques:     "push-front push-back pop-front pop-back size",
	streams:    "enqueue:send append:send put:send dequeue:poll get:poll commit seek size",
	sets:       "sadd:add add srem:remove delete:remove contains exists:contains members get:members size",
	generators: "generate dequeue:generate",
}

// chooseFamily sets t.family, and gives the operations the verbs that they have in it.
func (t *table) chooseFamily() error {
	hasPositions := slices.ContainsFunc(t.having("enqueue append put"), func(op *operation) bool {
		return op.name == "xadd" || find(t.free(op), positionWords, nil) != ""
	})
	switch {
	case t.has("acquire") && t.has("get") && !t.has("put update renew") && t.readsHolders():
	case t.has("acquire acquire-read"):
		t.family = locks
	case t.has("rename mkdir mkdirs") && !t.has("put append insert update replace cas") &&
		find(t.freeInAll(), "data content body value", nil) == "":
		t.family = directories
	case t.has("push-front push-back pop-front pop-back"):
		t.family = deques
	case hasPositions && !t.has("ack nack delete begin") && (t.has("enqueue dequeue") || !t.has("put")):
		t.family = streams
	case t.has("generate") || len(t.checked()) == 1 && t.checked()[0].name == "next":
		t.family = generators
	case t.has("enqueue dequeue"):
		t.family = queues
	case t.has("sadd members contains"), t.has("add") && t.has("exists") && !t.has("put get"):
		t.family = sets
	case t.has("begin commit"), t.spansRows, t.isSQL && t.wantsWeakerLevel() && !t.isCQL():
		t.family = transactions
	}
	for _, op := range t.operations {
		verb := ""
		for _, allowed := range strings.Fields(verbsOfFamilies[t.family] + " skip") {
			if from, to, _ := strings.Cut(allowed, ":"); from == op.verb {
				verb = cmp.Or(to, from)
			}
		}
		if verb == "" && t.family != queues && t.family != streams && t.skipIfOnlyReads(op) {
			continue
		}
		if verb == "" {
			return fmt.Errorf("no model has the operation %s on line %d together with the others; give it "+
				"another name with %s, or leave it out with %s", op.name, op.rows[0].line,
				inMap("op."+op.name, "NAME"), inMap("skip", op.name))
		}
		op.verb = verb
		// Memcached's add stores a value, and a counter's adds to it.
		if t.family == keyValues && op.is("add") {
			op.verb = "incr"
			if !t.isSQL && !t.addsAmounts(op) {
				op.verb = "put-if-absent"
			}
		}
	}
	if t.family == transactions {
		id := find(t.freeInAll(), "txn tx transaction txid txnid xid trx", func(c string) bool {
			return !named(c, "status state isolation level mode ts")
		})
		id = cmp.Or(t.stated.one("txn"), id)
		t.taken[id] = true
		t.assign("txn", id)
	}
	return nil
}

// readsHolders reports whether the log has reads that return the holder of a lock. If so, it makes the lock a key whose
// value is its holder.
func (t *table) readsHolders() bool {
	rows := t.rowsOf("acquire release")
	var read []string
	for _, op := range t.having("get") {
		for _, column := range t.free(op) {
			if !isFull(t.rows, column) {
				read = append(read, texts(op.rows, column)...)
			}
		}
	}
	holder := find(columnsOf(rows), "owner holder session token value "+processWords, func(c string) bool {
		return isFull(rows, c) && (len(read) == 0 || overlap(texts(rows, c), read) > 0)
	})
	if holder == "" {
		return false
	}
	holds := map[string]bool{}
	for _, r := range rows {
		held := r.text(find(r.leaves, keyWords, nil)) + "\n" + r.text(holder)
		isRefused := slices.ContainsFunc(r.leaves, func(c string) bool { return strings.EqualFold(r.text(c), "false") })
		if r.op.is("acquire") && holds[held] && !isRefused {
			remark(&t.out.MayExcuse, "the holder acquires its lock again on line %d, which is taken to be impossible",
				r.line)
		}
		holds[held] = r.op.is("acquire") && (holds[held] || !isRefused)
	}
	for _, op := range t.having("acquire release") {
		op.verb = map[string]string{"acquire": "put-if-absent", "release": "compare-and-delete"}[op.verb]
		op.set("in", holder)
	}
	remark(&t.out.Notes, "A lock is checked as a key whose value is its holder, from %s.", holder)
	return true
}

// wantsWeakerLevel reports whether the user has asked for another level than linearizable.
func (t *table) wantsWeakerLevel() bool {
	return t.given.Level != "" && t.given.Level != "linearizable"
}

// addsAmounts reports whether an operation called add adds to a number.
func (t *table) addsAmounts(op *operation) bool {
	return find(t.free(op), amountWords, nil) != "" || !t.has("put replace cas delete incr") && !t.mentions("stored")
}

// isCQL reports whether the log seems to be Cassandra's, where INSERT and UPDATE write whether or not the row exists.
func (t *table) isCQL() bool {
	return t.mentions("cql keyspace coordinator quorum applied lwt cassandra scylla")
}

// chooseModel sets the model, and gives the operations its names.
func (t *table) chooseModel() (err error) {
	switch t.family {
	case keyValues:
		t.chooseKeyValueModel()
		t.checkSessions()
	case transactions:
		t.out.Model = "rw-register"
		if t.has("add") {
			t.out.Model = "txn-counter"
			for _, op := range t.having("insert") {
				t.assignWords("op."+op.name, "add") // it gives the row its first amount
			}
		} else if t.has("append") {
			t.out.Model = "list-append"
		}
		t.chooseIsolationLevel()
		err = t.chooseInitialRows()
	case locks:
		err = t.chooseLock()
	case queues:
		t.chooseQueue()
	case generators:
		t.out.Model = t.chooseAmong("Must the ids grow, or only differ?", "monotonic-ids", "unique-ids")
	default:
		t.out.Model = map[family]string{deques: "deque", streams: "stream", sets: "set",
			directories: "namespace"}[t.family]
	}
	return err
}

// chooseAmong is choose for a question whose answers are models. There is no question if the user has named a model.
func (t *table) chooseAmong(question string, models ...string) string {
	if t.given.Model != "" {
		return t.given.Model
	}
	answers := slices.Clone(models)
	for i := range answers {
		answers[i] = "--model " + models[i]
	}
	return models[t.choose(question, answers...)]
}

// meant reports whether some row of an operation has one of the meanings.
func (op *operation) meant(meanings ...string) bool {
	return slices.ContainsFunc(op.rows, func(r *row) bool { return slices.Contains(meanings, r.meaning) })
}

func (t *table) chooseKeyValueModel() {
	t.out.Model = "kv"
	for _, r := range t.rowsOf("decr") {
		if r.in("out") == "0" {
			remark(&t.out.MayExcuse, "%s returns 0, and some stores stop there, which no model does", r.op.name)
		}
	}
	readsZero := slices.ContainsFunc(t.rowsOf("get"), func(r *row) bool { return r.in("out") == "0" })
	onlyCounts := all(t.checked(), func(op *operation) bool { return op.is("get " + countingVerbs) })
	switch {
	case onlyCounts && (readsZero || t.has("get-and-add")):
		t.out.Model = "counter"
	case readsZero && t.has(countingVerbs) && !t.written["0"]:
		t.out.Init = "0"
	case t.mentions("stored memcached evicted") && all(t.checked(), func(op *operation) bool {
		return op.is("get put delete")
	}):
		t.out.Model = t.chooseAmong("May the store evict entries?", "kv", "cache")
	}
	t.chooseInitialState()
}

// checkSessions adds a doubt if a client goes back to a value that was written earlier in real time. The session
// guarantees allow any order of the writes, so they may pass that, although few users would expect it.
func (t *table) checkSessions() {
	covers := map[string]string{"read-your-writes": storingVerbs, "monotonic-reads": "get"}[t.given.Level]
	writes := map[string]*row{}
	for _, r := range t.rowsOf(storingVerbs) {
		writes[r.in("key")+"\n"+r.in("in")] = r
	}
	latest := map[string]*row{}
	for _, r := range t.rows {
		value, hasValue := r.storedValue()
		write := writes[r.in("key")+"\n"+value]
		session := r.in("process") + "\n" + r.in("key")
		if before := latest[session]; hasValue && write != nil && before != nil && write.end < before.start {
			remark(&t.out.MayHide, "line %d returns an older value than its client has seen, but %s lets writes take "+
				"effect in any order; `pinyon levels` lists stronger levels", r.line, t.given.Level)
		}
		if hasValue && r.op.is(covers) {
			latest[session] = write
		}
	}
}

// chooseIsolationLevel proposes the weakest level that the log names.
func (t *table) chooseIsolationLevel() {
	t.out.Level = "serializable"
	for _, level := range [][2]string{
		{"snapshot", "snapshot-isolation"}, {"repeatable read", "snapshot-isolation"},
		{"read committed", "read-committed"}, {"read uncommitted", "read-uncommitted"},
	} {
		for _, column := range columnsOf(t.rows) {
			namesLevel := func(text string) bool {
				return strings.Contains(strings.Join(logtext.Words(text), " "), level[0])
			}
			isLevel := named(column, "isolation iso")
			t.taken[column] = t.taken[column] || isLevel
			if (column == t.f || isLevel) && slices.ContainsFunc(texts(t.rows, column), namesLevel) {
				t.out.Level = level[1]
			}
		}
	}
	if t.given.Level == "" && t.out.Level == "serializable" &&
		t.choose("Must transactions take effect in real-time order?",
			"no (--level serializable)", "yes (--level strict-serializable)") == 1 {
		t.out.Level = "strict-serializable"
	}
	if t.given.Level == "" {
		remark(&t.out.Notes, "Set --level to what the database promises; `pinyon levels` lists the levels.")
	}
}
