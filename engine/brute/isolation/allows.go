package isolation

import "slices"

// visibility says which transactions the version of a read must include.
type visibility uint8

const (
	uncommitted  visibility = iota // there are no versions, see uncommitted.go
	committed                      // none
	monotonic                      // the sources of the reader's earlier reads
	atomic                         // the sources of all its reads, and its predecessors
	causal                         // those, transitively
	prefix                         // one prefix for all reads, with its predecessors
	snapshot                       // also the earlier writers of the keys it writes
	serializable                   // all earlier ones
)

type level struct {
	name              string
	sees              visibility
	session, realTime bool // which orders bind
}

var levels = []level{
	{"read-uncommitted", uncommitted, false, false},
	{"read-committed", committed, false, false},
	{"strong-session-read-committed", monotonic, true, false},
	{"read-atomic", atomic, false, false},
	{"strong-session-read-atomic", atomic, true, false},
	{"transactional-causal", causal, true, false},
	{"transactional-prefix", prefix, false, false},
	{"strong-session-transactional-prefix", prefix, true, false},
	{"snapshot-isolation", snapshot, false, false},
	{"strong-session-snapshot-isolation", snapshot, true, false},
	{"strong-snapshot-isolation", snapshot, true, true},
	{"serializable", serializable, false, false},
	{"strong-session-serializable", serializable, true, false},
	{"strict-serializable", serializable, true, true},
}

// Levels returns the names that Allows accepts.
func Levels() (names []string) {
	for _, l := range levels {
		names = append(names, l.name)
	}
	return names
}

// group is a set of transactions, one bit for each.
type group uint8

func (g group) has(t int) bool        { return g>>t&1 == 1 }
func (g group) covers(sub group) bool { return sub&^g == 0 }

// predecessors are the transactions that the level orders before t.
func (l *level) predecessors(txns []Txn, t int) (g group) {
	for u := range txns {
		binds := l.realTime || l.session && txns[u].Process == txns[t].Process
		if binds && txns[u].Status == OK && txns[u].Return < txns[t].Call {
			g |= 1 << u
		}
	}
	return g
}

// Allows reports whether the level allows the history: whether the OK
// transactions and some pending ones have a commit order in which each read
// returns a version that the level permits, with the reader's own earlier updates
// applied. A version is a key's state after a prefix of the order that ends before
// the reader. Allows panics on an unknown level or more than MaxTxns transactions.
func Allows(txns []Txn, levelName string) bool {
	i := slices.IndexFunc(levels, func(l level) bool { return l.name == levelName })
	if i < 0 || len(txns) > MaxTxns {
		panic("isolation: too many transactions, or unknown level " + levelName)
	}
	s := search{level: levels[i], txns: txns}
	for t := range txns {
		if txns[t].Status == OK {
			s.required |= 1 << t
		}
	}
	if s.sees == uncommitted {
		return s.everyRead(s.plausible) && s.listsAgree(0)
	}
	return s.extend(0)
}

// search builds a commit order from its start.
type search struct {
	level
	txns     []Txn
	required group
	order    [MaxTxns]int
	first    [MaxTxns + 1]group // first[n] is the set of order[:n]
	past     [MaxTxns]group     // by transaction: what it depends on, transitively
	scratch  [32]int
}

func (s *search) place(n, t int) { s.order[n], s.first[n+1] = t, s.first[n]|1<<t }

// extend reports whether order[:n] can be completed.
func (s *search) extend(n int) bool {
	if s.first[n].covers(s.required) {
		return true
	}
	for t := range s.txns {
		before := s.predecessors(s.txns, t)
		if s.first[n].has(t) || s.txns[t].Status == Fail || !s.first[n].covers(before) {
			continue
		}
		s.place(n, t)
		if s.sees >= prefix && s.hasSnapshot(n, before) && s.extend(n+1) || s.sees < prefix && s.choose(n, 0, 0, 0) {
			return true
		}
	}
	return false
}

// hasSnapshot reports whether all reads of order[n] fit one prefix that has must.
func (s *search) hasSnapshot(n int, must group) bool {
	t := &s.txns[s.order[n]]
	for _, step := range t.Steps {
		if s.sees == snapshot && !step.Read {
			must |= s.writers(n, step.Key)
		}
	}
	if s.sees == serializable {
		must = s.first[n]
	}
	for cut := n; cut >= 0 && s.first[cut].covers(must); cut-- {
		fits := true
		for i := range t.Steps {
			fits = fits && (!t.Steps[i].Read || t.Status != OK || s.returns(n, i, cut))
		}
		if fits {
			return true
		}
	}
	return false
}

// choose tries every version for the reads of order[n] from step i on, and then
// completes the order. Its reads so far had these sources, and their versions
// lacked the writers in missed.
func (s *search) choose(n, i int, sources, missed group) bool {
	id := s.order[n]
	t := &s.txns[id]
	if i == len(t.Steps) || t.Status != OK {
		direct := sources | s.predecessors(s.txns, id)
		s.past[id] = s.closure(direct)
		return !(s.sees == atomic && direct&missed != 0 || s.sees == causal && s.past[id]&missed != 0) && s.extend(n+1)
	}
	step := &t.Steps[i]
	if !step.Read {
		return s.choose(n, i+1, sources, missed)
	}
	if step.Kind == Register && writes(t.Steps[:i], step.Key) {
		return s.returns(n, i, n) && s.choose(n, i+1, sources, missed)
	}
	writers := s.writers(n, step.Key)
	for cut := 0; cut <= n; cut++ {
		if cut > 0 && !writers.has(s.order[cut-1]) {
			continue // the same version again
		}
		from, lacks := writers&s.first[cut], writers&^s.first[cut]
		if cut > 0 && step.Kind != Set {
			from = 1 << s.order[cut-1]
		}
		if (s.sees != monotonic || sources&lacks == 0) && s.returns(n, i, cut) && s.choose(n, i+1, sources|from, missed|lacks) {
			return true
		}
	}
	return false
}

// closure adds to g everything that its transactions depend on.
func (s *search) closure(g group) group {
	for u := range s.txns {
		if g.has(u) {
			g |= s.past[u]
		}
	}
	return g
}

// returns reports whether step i of order[n] reads the version after order[:cut].
func (s *search) returns(n, i, cut int) bool {
	steps := s.txns[s.order[n]].Steps
	read := &steps[i]
	if read.Kind == List && writes(steps[:i], read.Key) && !s.first[cut].covers(s.writers(n, read.Key)) {
		return false // it shows where its own append went
	}
	values := updates(s.version(cut, read.Key), steps[:i], read.Key)
	switch read.Kind {
	case Register:
		return read.Value == latest(values)
	case List:
		return slices.Equal(read.Elems, values)
	case Counter:
		return read.Value == sum(values)
	}
	return len(distinct(read.Elems)) == len(read.Elems) && containsAll(read.Elems, values) && containsAll(values, read.Elems)
}

// version lists the updates of key by order[:cut]. It uses the scratch space.
func (s *search) version(cut, key int) []int {
	values := s.scratch[:0]
	for _, t := range s.order[:cut] {
		values = updates(values, s.txns[t].Steps, key)
	}
	return values
}

// writers are those of order[:n] that update key.
func (s *search) writers(n, key int) (g group) {
	for _, t := range s.order[:n] {
		if writes(s.txns[t].Steps, key) {
			g |= 1 << t
		}
	}
	return g
}

func writes(steps []Step, key int) bool {
	return slices.ContainsFunc(steps, func(s Step) bool { return !s.Read && s.Key == key })
}

func latest(values []int) int {
	if len(values) == 0 {
		return Nil
	}
	return values[len(values)-1]
}

func sum(values []int) (n int) {
	for _, v := range values {
		n += v
	}
	return n
}

func distinct(values []int) []int { return slices.Compact(slices.Sorted(slices.Values(values))) }

// within reports whether list has each of values, and at least as often.
func within(values, list []int) bool {
	list = slices.Clone(list)
	for _, v := range values {
		i := slices.Index(list, v)
		if i < 0 {
			return false
		}
		list = slices.Delete(list, i, i+1)
	}
	return true
}

func containsAll(list, values []int) bool {
	return !slices.ContainsFunc(values, func(v int) bool { return !slices.Contains(list, v) })
}
