package propose

// This file chooses the model. It first tells the family of models from the verbs, since that decides which roles the
// cells can have. Once the cells and the statuses are known, it chooses within the family.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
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
			return fmt.Errorf("no model has the operation %s on line %d together with the others", op.name,
				op.rows[0].line)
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
			remark(&t.out.MayExcuse, "the holder acquires its lock again on line %d, which is taken to be impossible", r.line)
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
		t.out.Model = map[family]string{deques: "deque", streams: "stream", sets: "set", directories: "namespace"}[t.family]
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

// chooseInitialState proposes --init unknown if the log seems to start with data in the store.
func (t *table) chooseInitialState() {
	if t.given.HasInit || t.out.Init != "" {
		return
	}
	rows := where(t.rows, func(r *row) bool { return !r.op.is("skip begin commit rollback control") })
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	isWritten := map[string]bool{}
	for _, r := range rows {
		isWritten[r.in("key")+"\n"+r.in("in")] = true
	}
	seen := map[string]bool{}
	for i, r := range rows {
		key := r.in("key")
		isFirst := !seen[key]
		seen[key] = true
		needsData := r.op.is("get") && r.in("out") != "" && r.meaning == "ok" && r.in("out") != "0" ||
			r.op.is("replace update cas exists") && r.meaning == "accepted" && (r.in("if") != "0" || r.op.is("replace")) ||
			r.op.is("incr") && r.in("out") != "" && r.in("out") != cmp.Or(r.in("in"), "1")
		if !isFirst || !needsData || r.op.is("cas") && r.in("if") == "" {
			continue
		}
		isCertain := i == 0 && r.op.is("get") && !isWritten[key+"\n"+r.in("out")]
		if isCertain || t.choose("Did the store hold data before the log began?", "yes (--init unknown)", "no") == 0 {
			t.out.Init = "unknown"
		}
		return
	}
}

// access is a read or a write of one key in a log of transactions.
type access struct {
	row   *row
	key   string
	value history.Value
}

// accesses returns the reads and the writes of a log of transactions, in the order of their calls.
func (t *table) accesses() (list []access) {
	rows := where(t.rows, func(r *row) bool { return !r.op.is("skip begin commit rollback control") })
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.start, b.start) })
	for _, r := range rows {
		value := r.cells[cmp.Or(r.op.column("out"), r.op.column("in"))]
		if r.op.is("get") && (r.meaning != "ok" || r.in("out") == "") {
			value = history.Null
		}
		switch {
		case r.statement.Verb == logtext.SelectRows:
			reads, _ := t.schema.RowsRead(r.statement, value) // reading the file will report an error
			for _, read := range reads {
				list = append(list, access{row: r, key: read.Key, value: read.Value})
			}
		case r.statement.Each != nil:
			for _, one := range r.statement.Each {
				_, key, _, _ := t.schema.Split(one)
				list = append(list, access{row: r, key: key})
			}
		default:
			list = append(list, access{row: r, key: strings.ReplaceAll(r.in("key"), "\n", "/"), value: value})
		}
	}
	return list
}

// chooseInitialRows gives --init the rows that a log of transactions uses before it has inserted them. Each starts with
// the value that is read first, or else with one that nothing wrote.
func (t *table) chooseInitialRows() error {
	accesses := t.accesses()
	isWritten := map[string]bool{}
	for _, a := range accesses {
		isWritten[a.key+"\n"+logtext.Printed(textOf(a.value))] = isWritten[a.key+"\n"+logtext.Printed(textOf(a.value))] ||
			!a.row.op.is("get")
	}
	isNew := func(a access) bool { return !isWritten[a.key+"\n"+logtext.Printed(textOf(a.value))] }
	var initial []history.Member
	seen := map[string]bool{}
	isCertain := false
	for i, a := range accesses {
		isFirst := !seen[a.key]
		seen[a.key] = true
		finds := a.row.op.is("update delete cas") && a.row.meaning == "accepted" || a.row.op.is("add") && t.isSQL
		switch {
		case !isFirst, a.row.op.is("get") && a.value == history.Null, !a.row.op.is("get") && !finds, t.given.HasInit:
			continue
		case a.row.op.is("add"):
			return fmt.Errorf("the log does not show what %s held before line %d; give it with --init", a.key, a.row.line)
		case finds:
			at := slices.IndexFunc(accesses, func(b access) bool { return b.key == a.key && isNew(b) && b.value != history.Null })
			if a.value = history.String("unread"); at >= 0 {
				a.value = accesses[at].value
			}
		}
		if text := logtext.Printed(textOf(a.value)); t.isSQL && isNumber(text) {
			a.value, _ = history.Number(text)
		}
		isCertain = isCertain || i == 0 && isNew(a)
		initial = append(initial, history.Member{Key: history.String(a.key), Value: a.value})
	}
	if initial == nil {
		return nil
	}
	rows, _ := history.Object(initial...)
	yes := "yes (--init " + phrase.ShellWord(rows.Text()) + ")"
	if isCertain || t.choose("Did the store hold data before the log began?", yes, "no") == 0 {
		t.out.Init = rows.Text()
		remark(&t.out.Notes, "The log uses rows that it has not written, so --init has the values that it reads first.")
	}
	return nil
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
	if t.given.Level == "" && t.out.Level == "serializable" && t.choose("Must transactions take effect in real-time order?",
		"no (--level serializable)", "yes (--level strict-serializable)") == 1 {
		t.out.Level = "strict-serializable"
	}
	if t.given.Level == "" {
		remark(&t.out.Notes, "Set --level to what the database promises; `pinyon levels` lists the levels.")
	}
}

// chooseLock chooses among the locks, by their tokens and their times to live.
func (t *table) chooseLock() error {
	isFenced := slices.ContainsFunc(t.having("acquire"), func(op *operation) bool { return op.column("out") != "" })
	ttl, err := t.findTimeToLive()
	switch {
	case err != nil:
		return err
	case t.mentions("semaphore permit permits sem"):
		capacity := find(t.freeInAll(), "capacity max total initial limit", t.holdsTimes)
		if permits := texts(t.rows, capacity); len(permits) == 1 {
			t.taken[capacity] = true
			t.out.Init = permits[0]
		} else if !t.given.HasInit {
			return errors.New("the log does not say how many permits the semaphore has; give them with --init")
		}
		t.out.Model = "semaphore"
	case t.has("acquire-read"):
		t.out.Model = "rw-mutex"
	case ttl != 0 && int64(ttl) <= t.duration || t.has("renew write"):
		lease := map[bool]string{false: "lease", true: "fenced-lease"}[isFenced] + ":ttl="
		t.out.Model = lease + ttl.String()
		if ttl == 0 {
			t.out.Model = t.chooseAmong("How long does a lease last?", lease+"1000h", lease+"1ns")
		}
	case isFenced:
		t.out.Model = "fenced-mutex"
		if t.reenters() {
			remark(&t.out.MayExcuse, "a client acquires a lock that it holds, which fenced-mutex does not allow")
		}
	case t.reenters():
		t.out.Model = t.chooseAmong("Is the lock reentrant?", "reentrant-mutex", "owner-mutex")
	default:
		t.out.Model = "owner-mutex"
	}
	return nil
}

// reenters reports whether some client acquired a lock twice without a release between.
func (t *table) reenters() bool {
	holds := map[string]bool{}
	for _, r := range t.rowsOf("acquire release") {
		holder := r.in("key") + "\n" + r.in("process")
		if r.op.is("acquire") && r.meaning == "accepted" && holds[holder] {
			return true
		}
		holds[holder] = r.op.is("acquire") && (holds[holder] || r.meaning == "accepted")
	}
	return false
}

// findTimeToLive returns the one time to live that all leases have, or 0 if the log has none.
func (t *table) findTimeToLive() (ttl time.Duration, err error) {
	for _, op := range t.having("acquire renew") {
		column := find(t.free(op), ttlWords, func(c string) bool { return !named(c, "id") && t.holdsTimes(c) })
		op.taken[column] = true
		for _, r := range filling(op.rows, column) {
			length := t.lengthOf(r, column)
			if ttl != 0 && length != ttl {
				return 0, fmt.Errorf("the leases have different times to live in %s; map it with %s, as "+
					"durations such as 5s", column, inMap("in."+op.name, column))
			}
			ttl = max(length, 0)
		}
	}
	return ttl, nil
}

// lengthOf returns a cell that is a time to live, or a time of expiry, as a duration from the call.
func (t *table) lengthOf(r *row, column string) time.Duration {
	unit := t.unitByEvidence(column)
	if number, _ := t.firstNumber(column); unit == "" {
		// Without a unit, take the shorter of the usual readings.
		unit = map[bool]string{false: "s", true: "ms"}[number >= 1000 || named(column, "px")]
	}
	length, _ := t.timeOf(r, column, unit)
	if length > r.start && r.start > 1e18 {
		length -= r.start
	}
	return time.Duration(length)
}

// chooseQueue chooses between a queue that keeps its order and one that may reorder and redeliver.
func (t *table) chooseQueue() {
	const question = "Does the queue deliver each element once and in order?"
	isOrdered := t.mentions("fifo enqueue offer basic tube group ordering ordered")
	// The queues of clouds hand out receipts, and may deliver an element again even after its ack.
	mayRepeat := t.mentions("receipt pull") && !t.mentions("fifo group exactly")
	causes := t.redeliveries()
	switch {
	case (len(causes) > 0 || t.has("nack")) && all(causes, func(c redelivery) bool { return c == afterRelease }):
		t.out.Model = "at-least-once-queue"
		if isOrdered && t.reorders() {
			remark(&t.out.MayHide, "elements arrive out of order, which at-least-once-queue allows")
		}
	case slices.Contains(causes, afterAck) && !mayRepeat, t.has("peek"),
		isOrdered && (len(causes) == 0 || !t.has("ack nack")):
		t.out.Model = "queue"
	default:
		t.out.Model = t.chooseAmong(question, "queue", "at-least-once-queue")
	}
	if cmp.Or(t.given.Model, t.out.Model) == "at-least-once-queue" {
		return
	}
	// The other queues have no acknowledgments.
	for _, op := range t.having("ack nack") {
		if op.is("nack") && !slices.Contains(causes, afterAck) {
			remark(&t.out.MayExcuse, "the model queue does not know that %s returns an element", op.name)
		}
		op.verb = "skip"
		for _, column := range t.free(op) {
			op.taken[column] = true
		}
	}
}

// redelivery is the cause of the second delivery of an element.
type redelivery int

const (
	unexplained  redelivery = iota
	afterRelease            // the log shows a nack, a failed ack, a timeout that has passed, or a mark on the delivery
	afterAck
)

// redeliveries returns the cause of each delivery of an element that has been delivered before.
func (t *table) redeliveries() (causes []redelivery) {
	last := map[string]*row{}
	answers := t.rowsOf("ack nack")
	for _, r := range t.rowsOf("dequeue") {
		for _, element := range r.values(r.op.column("out")) {
			if previous := last[element]; previous != nil {
				causes = append(causes, t.causeOf(element, previous, r, answers))
			}
			last[element] = r
		}
	}
	return causes
}

// causeOf says why the row r delivers an element again that previous has delivered. answers are the acks and nacks.
func (t *table) causeOf(element string, previous, r *row, answers []*row) (cause redelivery) {
	own := append(previous.values(previous.op.column("receipt")), element)
	for _, answer := range answers {
		names := slices.Concat(answer.values(answer.op.column("in")), answer.values(answer.op.column("receipt")))
		switch {
		case answer.start < previous.start, answer.start > r.end, overlap(names, own) == 0:
		case answer.op.is("ack") && answer.meaning == "ok" && answer.end < r.start:
			return afterAck
		default:
			cause = afterRelease
		}
	}
	for _, column := range r.leaves {
		isMarked := named(column, redeliveryWords) && overlap(r.values(column), []string{"0", "1", "false", "False"}) == 0
		if named(column, "visibility") && r.has(column) {
			// A count of deliveries is no excuse while the first is still invisible.
			return map[bool]redelivery{true: afterRelease, false: cause}[int64(t.lengthOf(r, column)) <= r.end-previous.start]
		}
		if isMarked && r.has(column) {
			cause = afterRelease
		}
	}
	return cause
}

// reorders reports whether the first deliveries of two elements are in the reverse order of their sends.
func (t *table) reorders() bool {
	sends := map[string]*row{}
	for _, r := range t.rowsOf("enqueue") {
		sends[r.in("in")] = r
	}
	latest := map[string]*row{} // by queue: the latest send whose element has been delivered
	for _, r := range t.rowsOf("dequeue") {
		for _, element := range r.values(r.op.column("out")) {
			send := sends[element]
			delete(sends, element)
			if before := latest[r.in("key")]; send != nil && before != nil && send.end < before.start {
				return true
			}
			latest[r.in("key")] = cmp.Or(send, latest[r.in("key")])
		}
	}
	return false
}

const redeliveryWords = "redelivered redelivery redeliveries count attempt attempts deliveries"
