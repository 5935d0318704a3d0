package follow

// This file simulates stores whose histories change character midway: a load phase ends, new kinds of
// operation appear, hints start or stop making sense. The first window of such a history says little
// about the rest. agreement_test.go compares the verdicts on them.

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"pinyon/internal/pipeline"
)

const (
	changingOps  = 200
	notAtAll     = math.MaxInt // the number of the operation with which a change begins that never does
	allowedLagNS = 30          // about five operations
)

// changingHistory is the files of one run, with the options to check them.
type changingHistory struct {
	files   []string
	options pipeline.Options
	follow  Options
	traits  []string // what is special about it
}

// simulatedCall is an operation on its way.
type simulatedCall struct {
	calledAt    int
	id, file    int
	f, key, in  string
	out, hints  string
	hasHappened bool
}

// simulatedObject is the store behind a changing history.
type simulatedObject interface {
	// choose gives the call its name, key and input.
	choose(c *simulatedCall, client int)
	// apply lets the call take effect, and gives it its output and hints.
	apply(c *simulatedCall, client int)
}

// simulation has the clients of a changing history.
type simulation struct {
	*rand.Rand
	changingHistory
	now     int
	oneLine bool // each operation is written once it is over
	bugAt   int  // the first operation that may give a wrong answer
}

// sometimes returns, with the chance of one in n, the operation with which a change begins.
func (s *simulation) sometimes(n int, trait string) int {
	if s.IntN(n) > 0 {
		return notAtAll
	}
	s.traits = append(s.traits, trait)
	return changingOps/3 + s.IntN(changingOps*2/3)
}

// bugIsDue reports whether the call is the one that gives a wrong answer.
func (s *simulation) bugIsDue(c *simulatedCall) bool {
	if c.id < s.bugAt {
		return false
	}
	s.bugAt = notAtAll
	return true
}

func simulateChanging(seed uint64) changingHistory {
	s := &simulation{Rand: rand.New(rand.NewPCG(seed, 39))}
	s.options = quickly
	s.options.Engine.MaxStates = 20_000 // a few searches would take longer than all the others together
	s.bugAt = s.sometimes(2, "bug")
	var object simulatedObject
	model, mayTimeOut := "kv", s.IntN(3) == 0
	switch s.IntN(8) {
	case 0:
		model, object, mayTimeOut = []string{"queue", "unordered-queue"}[s.IntN(2)], newChangingQueue(s), false
	case 1:
		model, object, mayTimeOut = "mutex", &changingLock{simulation: s, contendedFrom: s.sometimes(1, "refusals")}, false
	default:
		object = newChangingStore(s)
	}
	s.files = []string{fmt.Sprintf(`{"pinyon":"history","version":1,"model":%q}`+"\n", model)}
	if s.IntN(3) == 0 {
		s.traits = append(s.traits, "quiet node")
		s.files = append(s.files, s.files[0])
		if !mayTimeOut && s.IntN(2) == 0 {
			s.follow.PendingExpires = 400 * time.Nanosecond // longer than any call
		}
	}
	if s.IntN(4) == 0 {
		s.now = 1_800_000_000e9 // Unix time, which each window counts from its own first call
	}
	if s.oneLine = s.IntN(8) == 0; s.oneLine {
		s.traits = append(s.traits, "one line")
	}
	s.follow.KeepGoing = s.IntN(6) == 0
	s.follow.Punctual = s.IntN(2) == 0
	s.runClients(object, mayTimeOut)
	return s.changingHistory
}

// runClients lets three clients call the object. With two files, the last client is alone in the
// second, and seldom calls.
func (s *simulation) runClients(object simulatedObject, mayTimeOut bool) {
	texts := make([]strings.Builder, len(s.files))
	busy, process, calls := make([]*simulatedCall, 3), []int{0, 1, 2}, 0
	inFlight := func(c *simulatedCall) bool { return c != nil }
	for turn := 0; calls < changingOps || slices.ContainsFunc(busy, inFlight); turn++ {
		s.now++
		client := s.IntN(len(busy))
		if turn%8 == 0 { // so that no call lasts long
			client = turn / 8 % len(busy)
		}
		c, file := busy[client], client/2%len(s.files)
		switch {
		case c == nil && (calls == changingOps || file == 1 && s.IntN(10) > 0):
		case c == nil:
			c = &simulatedCall{id: calls, file: file, calledAt: s.now}
			calls++
			busy[client] = c
			object.choose(c, client)
			if !s.oneLine {
				fmt.Fprintf(&texts[file], `{"event":"invoke",%s,"time":%d}`+"\n", c.fields(process[client]), s.now)
			}
		case mayTimeOut && c.key != "" && s.IntN(100) == 0:
			texts[file].WriteString(s.lastLine(c, process[client], true))
			busy[client] = nil
			process[client] += len(busy)
		case !c.hasHappened:
			object.apply(c, client)
			c.hasHappened = true
		default:
			texts[file].WriteString(s.lastLine(c, process[client], false))
			busy[client] = nil
		}
	}
	for i := range texts {
		s.files[i] += texts[i].String()
	}
}

func (c *simulatedCall) fields(process int) string {
	return fmt.Sprintf(`"id":%d,"process":%d,"f":%q%s%s`, c.id, process, c.f, field("key", c.key), field("in", c.in))
}

// lastLine is the line that is written when a call ends.
func (s *simulation) lastLine(c *simulatedCall, process int, timedOut bool) string {
	outcome := `"outcome":"ok"` + field("out", c.out) + field("hints", c.hints)
	if timedOut {
		outcome = `"outcome":"info"`
	}
	switch {
	case !s.oneLine:
		return fmt.Sprintf(`{"event":"complete","id":%d,%s,"time":%d}`+"\n", c.id, outcome, s.now)
	case timedOut:
		return fmt.Sprintf(`{%s,%s,"invoke":%d}`+"\n", c.fields(process), outcome, c.calledAt)
	}
	return fmt.Sprintf(`{%s,%s,"invoke":%d,"return":%d}`+"\n", c.fields(process), outcome, c.calledAt, s.now)
}

func field(name, value string) string {
	if value == "" {
		return ""
	}
	return fmt.Sprintf(",%q:%s", name, value)
}

// changingStore is a key-value store with a log, whose replicas may lag.
type changingStore struct {
	*simulation
	keys   []string
	values int // how many there are; 0: each is new
	log    []logEntry
	maxLag int // of a correct read, in nanoseconds

	// The operations with which things change.
	readsFrom, casFrom, listsFrom, clearsFrom, scansFrom int
	hintsFrom, restoredAt                                int

	hintNames  [2]string // of writes and of reads
	indexShift int       // how many entries the restored store has lost count of
}

type logEntry struct {
	time  int
	state map[string]string
}

func newChangingStore(s *simulation) *changingStore {
	st := &changingStore{simulation: s, log: []logEntry{{}},
		hintsFrom: notAtAll, restoredAt: notAtAll, scansFrom: notAtAll}
	st.keys = []string{`"a"`, `"b"`, `"c"`}[:1+s.IntN(3)]
	st.values = []int{0, 2, 3}[s.IntN(3)]
	st.readsFrom = s.sometimes(3, "load phase") % notAtAll // from the start if there is none
	st.casFrom = s.sometimes(4, "compare-and-set")
	st.listsFrom = s.sometimes(6, "list")
	st.clearsFrom = s.sometimes(10, "clear")
	switch s.IntN(4) {
	case 0:
		st.scansFrom = s.sometimes(6, "scan")
	case 1:
		s.options.MaxStaleness = "2"
	default:
		s.options.MaxStaleness = fmt.Sprint(allowedLagNS, "ns")
		st.maxLag = allowedLagNS
	}
	if s.IntN(4) == 0 {
		return st
	}
	st.hintsFrom = s.sometimes(3, "late hints") % notAtAll
	st.restoredAt = s.sometimes(4, "hints start again")
	oracle := "applied-index"
	st.hintNames = [2]string{"index", "applied"}
	if s.IntN(4) == 0 {
		oracle = "etcd"
		st.hintNames = [2]string{"revision", "revision"}
	}
	if s.IntN(5) == 0 {
		s.traits = append(s.traits, "named oracle")
		s.options.Oracles = []string{oracle}
	}
	return st
}

func (st *changingStore) value(id int) string {
	if st.values == 0 {
		return fmt.Sprint(id + 1)
	}
	return fmt.Sprint(1 + st.IntN(st.values))
}

func (st *changingStore) choose(c *simulatedCall, _ int) {
	c.key = st.keys[st.IntN(len(st.keys))]
	if st.IntN(2) == 0 { // the first key is hot, and the last is cold
		c.key = st.keys[st.IntN(len(st.keys))/2]
	}
	switch dice := st.IntN(40); {
	case c.id >= st.listsFrom && dice < 2:
		c.f, c.key, c.in = "list", "", "{}"
	case c.id >= st.scansFrom && dice < 4:
		c.f, c.key, c.in = "scan", "", "{}"
	case c.id >= st.clearsFrom && dice == 4:
		c.f, c.key = "clear", ""
	case c.id >= st.casFrom && dice >= 34:
		c.f, c.in = "cas", "["+st.valueIn(len(st.log)-1, c.key)+","+st.value(c.id)+"]"
	case c.id >= st.readsFrom && dice%2 == 0:
		c.f = "get"
	default:
		c.f, c.in = "put", st.value(c.id)
	}
}

func (st *changingStore) valueIn(index int, key string) string {
	if value, present := st.log[index].state[key]; present {
		return value
	}
	return "null"
}

func (st *changingStore) apply(c *simulatedCall, _ int) {
	latest := len(st.log) - 1
	if c.id >= st.restoredAt {
		st.restoredAt = notAtAll
		st.indexShift = min(latest, 5+st.IntN(20))
	}
	switch c.f {
	case "get":
		index := st.replicaIndex(c)
		c.out = st.valueIn(index, c.key)
		st.hint(c, st.hintNames[1], index)
	case "list", "scan":
		index := st.replicaIndex(c)
		var rows []string
		for _, key := range st.keys {
			if value := st.valueIn(index, key); value != "null" {
				rows = append(rows, "["+key+","+value+"]")
			}
		}
		c.out = "[" + strings.Join(rows, ",") + "]"
	case "clear":
		st.log = append(st.log, logEntry{time: st.now})
	case "cas":
		from, to, _ := strings.Cut(strings.Trim(c.in, "[]"), ",")
		if c.out = fmt.Sprint(st.valueIn(latest, c.key) == from); c.out == "true" {
			st.write(c, to)
		}
	default:
		st.write(c, c.in)
	}
}

// replicaIndex returns how far the replica has come that answers a read.
func (st *changingStore) replicaIndex(c *simulatedCall) int {
	lag := st.IntN(st.maxLag + 1)
	if st.bugIsDue(c) {
		lag = 2*allowedLagNS + st.IntN(4*allowedLagNS)
	}
	index := len(st.log) - 1
	for index > 0 && st.log[index].time > st.now-lag {
		index--
	}
	return index
}

func (st *changingStore) write(c *simulatedCall, value string) {
	state := map[string]string{c.key: value}
	for key, old := range st.log[len(st.log)-1].state {
		if key != c.key {
			state[key] = old
		}
	}
	st.log = append(st.log, logEntry{time: st.now, state: state})
	st.hint(c, st.hintNames[0], len(st.log)-1)
}

func (st *changingStore) hint(c *simulatedCall, name string, index int) {
	if c.id >= st.hintsFrom {
		c.hints = fmt.Sprintf(`{%q:%d}`, name, 100+index-st.indexShift)
	}
}

// changingQueue is a queue with one producer, whose elements may become lists.
type changingQueue struct {
	*simulation
	elements               []string
	listsFrom, batchesFrom int
}

func newChangingQueue(s *simulation) *changingQueue {
	q := &changingQueue{simulation: s, batchesFrom: s.sometimes(10, "batches")}
	if s.IntN(2) == 0 {
		q.listsFrom = s.sometimes(1, "elements become lists")
	}
	return q
}

func (q *changingQueue) choose(c *simulatedCall, client int) {
	switch {
	case client > 0 && len(q.elements) < 6:
		c.f = "peek"
	case client > 0:
		c.f = "dequeue"
	case c.id >= q.listsFrom:
		c.f, c.in = "enqueue", fmt.Sprintf("[0,%d]", c.id)
	default:
		c.f, c.in = "enqueue", fmt.Sprint(c.id)
	}
}

func (q *changingQueue) apply(c *simulatedCall, _ int) {
	switch {
	case c.f == "enqueue":
		q.elements = append(q.elements, c.in)
	case len(q.elements) == 0:
		c.out = "null"
	case c.f == "peek", q.bugIsDue(c): // the bug delivers an element twice
		c.out = q.elements[0]
	case c.id >= q.batchesFrom && len(q.elements) > 1:
		c.out = "[" + q.elements[0] + "," + q.elements[1] + "]"
		q.elements = q.elements[2:]
	default:
		c.out = q.elements[0]
		q.elements = q.elements[1:]
	}
}

// changingLock has a lock for each client at first. Later they share one, which answers null to a
// refused attempt, as Redis does.
type changingLock struct {
	*simulation
	contendedFrom int
	held          [3]string // by client: the key of its lock, or ""
}

func (l *changingLock) choose(c *simulatedCall, client int) {
	switch {
	case l.held[client] != "":
		c.f, c.key = "release", l.held[client]
	case c.id >= l.contendedFrom:
		c.f, c.key = "try-acquire", "0"
	default:
		c.f, c.key = "try-acquire", fmt.Sprint(client)
	}
}

func (l *changingLock) apply(c *simulatedCall, client int) {
	switch {
	case c.f == "release":
		l.held[client] = ""
	case slices.Contains(l.held[:], c.key) && !l.bugIsDue(c):
		c.out = "null"
	default:
		l.held[client] = c.key
		c.out = "true"
	}
}
