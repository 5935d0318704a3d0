package isolation

// This file decides whether a level allows a history, by trying every commit order.
//
// The search builds a commit order from its start. Whether the reads of a transaction are permitted depends
// only on the transactions before it, so each one is checked as soon as it is placed, and the search
// backtracks if it fails. At the levels from prefix up, all reads of a transaction must fit one prefix of the
// order (hasSnapshot). At the weaker levels each read chooses a version of its own (chooseVersions).
//
// For example, T1 reads x = nil and writes y, while T2 reads y = nil and writes x. In the order T1, T2, both
// can read the empty prefix, so snapshot isolation allows the history. At serializable the second transaction
// must read the prefix that includes the first, so neither order works.
//
// The cost is exponential in the numbers of transactions and reads.

import "slices"

// visibility says which transactions the version that a read returns must include. The values are compared:
// those from causal up are transitive, and those from prefix up give a transaction a single snapshot.
type visibility uint8

const (
	uncommitted  visibility = iota // there are no versions; see uncommitted.go
	committed                      // no transactions need be included
	repeatable                     // all earlier transactions, but none for a key that a scan did not return
	monotonic                      // the sources of the reader's earlier steps
	atomic                         // the sources of all the reader's reads, and its predecessors
	causal                         // as atomic, and all that those transactions depend on
	parallel                       // as causal, with the earlier writers of the keys that the reader writes
	prefix                         // the reader's predecessors, in one prefix for all its reads
	snapshot                       // as prefix, with the earlier writers of the keys that the reader writes
	serializable                   // all earlier transactions
)

// level is the definition of an isolation level.
type level struct {
	name       string
	visibility visibility
	session    bool // a transaction follows the earlier ones of its process
	realTime   bool // a transaction follows all that returned before it was called
}

// levels lists every level. Their order matters, because most generators simulate only the first commonLevels
// entries.
var levels = []level{
	{name: "read-uncommitted", visibility: uncommitted},
	{name: "read-committed", visibility: committed},
	{name: "strong-session-read-committed", visibility: monotonic, session: true},
	{name: "read-atomic", visibility: atomic},
	{name: "strong-session-read-atomic", visibility: atomic, session: true},
	{name: "transactional-causal", visibility: causal, session: true},
	{name: "transactional-prefix", visibility: prefix},
	{name: "strong-session-transactional-prefix", visibility: prefix, session: true},
	{name: "snapshot-isolation", visibility: snapshot},
	{name: "strong-session-snapshot-isolation", visibility: snapshot, session: true},
	{name: "strong-snapshot-isolation", visibility: snapshot, session: true, realTime: true},
	{name: "serializable", visibility: serializable},
	{name: "strong-session-serializable", visibility: serializable, session: true},
	{name: "strict-serializable", visibility: serializable, session: true, realTime: true},
	{name: "monotonic-atomic-view", visibility: monotonic},
	{name: "consistent-view", visibility: parallel},
	{name: "parallel-snapshot-isolation", visibility: parallel},
	{name: "strong-session-parallel-snapshot-isolation", visibility: parallel, session: true},
	{name: "repeatable-read", visibility: repeatable},
}

// Levels returns the names that Allows accepts.
func Levels() (names []string) {
	for _, l := range levels {
		names = append(names, l.name)
	}
	return names
}

// txnSet is a set of transactions. Bit t stands for the transaction with index t.
type txnSet uint8

func (set txnSet) has(t int) bool           { return set>>t&1 == 1 }
func (set txnSet) includes(sub txnSet) bool { return sub&^set == 0 }

// predecessors returns the transactions that the level orders before t, by session or by real time.
func (l *level) predecessors(txns []Txn, t int) (set txnSet) {
	for u := range txns {
		ordered := l.realTime || l.session && txns[u].Process == txns[t].Process
		if ordered && txns[u].Status == OK && txns[u].Return < txns[t].Call {
			set |= 1 << u
		}
	}
	return set
}

// Allows reports whether the level allows the history: whether the OK
// transactions and some pending ones have a commit order in which each read
// returns a version that the level permits, with the reader's own earlier updates
// applied. A version is a key's state after a prefix of the order that ends before
// the reader. Allows panics on an unknown level or more than MaxTxns transactions.
func Allows(txns []Txn, levelName string) bool { return State{}.Allows(txns, levelName) }

// Allows is like the function Allows, for registers that start in this state.
func (initial State) Allows(txns []Txn, levelName string) bool {
	i := slices.IndexFunc(levels, func(l level) bool { return l.name == levelName })
	if i < 0 || len(txns) > MaxTxns {
		panic("isolation: too many transactions, or unknown level " + levelName)
	}
	// This replaces scans by reads, and drops the reads whose results are unknown. ok is false if no state gives
	// the rows of some scan.
	txns, pendingDeletes, ok := expandScans(txns)
	if !ok {
		return false
	}
	s := search{level: levels[i], txns: txns, initial: initial}
	for t := range txns {
		if txns[t].Status == OK {
			s.required |= 1 << t
		}
	}
	if s.visibility == uncommitted {
		// Each read shows only what somebody tried to write, and some order, built from position 0, fits all reads
		// of lists.
		return s.everyRead(s.readIsPlausible) && s.listsAgree(0)
	}
	return s.tryDeleteOutcomes(pendingDeletes)
}

// tryDeleteOutcomes runs the search with both outcomes of each delete of a pending transaction: the delete
// removed a row, which makes it a write, or it found none, which makes it a read.
func (s *search) tryDeleteOutcomes(deletes []*Step) bool {
	if len(deletes) == 0 {
		return s.extend(0)
	}
	for _, foundNoRow := range []bool{false, true} {
		deletes[0].Read = foundNoRow
		if s.tryDeleteOutcomes(deletes[1:]) {
			return true
		}
	}
	return false
}

// search builds a commit order from its start. In its methods, n is a position in that order, and t and u are
// indexes of transactions.
type search struct {
	level
	txns     []Txn
	initial  State
	required txnSet              // the OK transactions, which every commit order must have
	order    [MaxTxns]int        // the commit order so far
	prefixes [MaxTxns + 1]txnSet // prefixes[n] is the set of order[:n]
	past     [MaxTxns]txnSet     // by transaction: what it depends on, transitively; only at causal and parallel
	scratch  [32]int             // room for a list of values, to spare the allocation
}

// place puts transaction t at position n.
func (s *search) place(n, t int) {
	s.order[n] = t
	s.prefixes[n+1] = s.prefixes[n] | 1<<t
}

// extend reports whether order[:n] can be completed.
func (s *search) extend(n int) bool {
	if s.prefixes[n].includes(s.required) {
		return true
	}
	for t := range s.txns {
		predecessors := s.predecessors(s.txns, t)
		if s.prefixes[n].has(t) || s.txns[t].Status == Fail || !s.prefixes[n].includes(predecessors) {
			continue
		}
		s.place(n, t)
		mustSee := predecessors | s.conflicts(n)
		if s.visibility >= prefix {
			if s.hasSnapshot(n, mustSee) && s.extend(n+1) {
				return true
			}
		} else if s.extendWithVersions(n, mustSee) {
			return true
		}
	}
	return false
}

// conflicts returns the earlier writers of the keys that order[n] writes, if the level requires it to see them.
func (s *search) conflicts(n int) (set txnSet) {
	for _, step := range s.txns[s.order[n]].Steps {
		if (s.visibility == parallel || s.visibility == snapshot) && !step.Read {
			set |= s.writers(n, step.Key)
		}
	}
	return set
}

// hasSnapshot reports whether all reads of order[n] fit one prefix that includes mustSee, and whatever
// else the level requires.
func (s *search) hasSnapshot(n int, mustSee txnSet) bool {
	t := &s.txns[s.order[n]]
	if s.visibility == serializable {
		mustSee = s.prefixes[n]
	}
	for length := n; length >= 0 && s.prefixes[length].includes(mustSee); length-- {
		fits := true
		for i := range t.Steps {
			fits = fits && (!t.Steps[i].Read || s.readFits(n, i, length))
		}
		if fits {
			return true
		}
	}
	return false
}

// extendWithVersions reports whether the reads of order[n] can choose versions with which the order can be
// completed. It serves the levels below prefix. mustSee holds the predecessors of order[n], and its conflicts.
func (s *search) extendWithVersions(n int, mustSee txnSet) bool {
	t := s.order[n]
	start := versionsRead{mustSee: mustSee}
	if s.visibility < causal { // the versions that t reads do not constrain later transactions
		return s.chooseVersions(n, 0, start, func(txnSet) bool { return true }) && s.extend(n+1)
	}
	// Later transactions depend only on the past of t, so each past needs to be tried only once.
	var tried [1 << MaxTxns]bool
	return s.chooseVersions(n, 0, start, func(past txnSet) bool {
		if tried[past] {
			return false
		}
		tried[past] = true
		s.past[t] = past
		return s.extend(n + 1)
	})
}

// versionsRead sums up the versions that a transaction has read so far.
type versionsRead struct {
	mustSee        txnSet // what the transaction depends on, whatever it reads
	sources        txnSet // of all its reads
	earlierSources txnSet // of its reads before the current step; all reads of one scan are one step
	missed         txnSet // the earlier writers of those keys that the versions do not include
}

// chooseVersions tries every version for the reads of order[n] from step i on. It reports whether some choice
// is permitted, and gives the transaction a past for which accept returns true.
func (s *search) chooseVersions(n, i int, soFar versionsRead, accept func(past txnSet) bool) bool {
	steps := s.txns[s.order[n]].Steps
	past := soFar.mustSee | soFar.sources
	if s.visibility >= causal {
		past = s.closure(past)
	}
	switch {
	case s.visibility >= atomic && past&soFar.missed != 0:
		return false // it missed a write of a transaction that it depends on
	case i == len(steps):
		return accept(past)
	}
	step := &steps[i]
	if !step.continuesStep {
		soFar.earlierSources = soFar.sources
	}
	if !step.Read {
		return s.chooseVersions(n, i+1, soFar, accept)
	}
	if step.Kind == Register && writes(steps[:i], step.Key) { // it reads its own write, whatever the version
		return s.readFits(n, i, n) && s.chooseVersions(n, i+1, soFar, accept)
	}
	writers := s.writers(n, step.Key)
	for length := 0; length <= n; length++ {
		if length > 0 && !writers.has(s.order[length-1]) {
			continue // the same version again
		}
		// A read of a set depends on every transaction that added to it, and any other on the last writer.
		sources := writers & s.prefixes[length]
		if length > 0 && step.Kind != Set {
			sources = 1 << s.order[length-1]
		}
		missed := writers &^ s.prefixes[length]
		tooOld := s.visibility == monotonic && soFar.earlierSources&missed != 0 ||
			s.visibility == repeatable && step.omittedBy == nil && missed != 0
		if tooOld || !s.readFits(n, i, length) {
			continue
		}
		next := soFar
		next.sources |= sources
		next.missed |= missed
		ok := s.chooseVersions(n, i+1, next, accept)
		// Below monotonic one read does not constrain another, so a second version would not help.
		if ok || s.visibility < monotonic {
			return ok
		}
	}
	return false
}

// closure adds to a set everything that its transactions depend on.
func (s *search) closure(set txnSet) txnSet {
	for u := range s.txns {
		if set.has(u) {
			set |= s.past[u]
		}
	}
	return set
}

// readFits reports whether the read in step i of order[n] returned the version after order[:length], with the
// earlier updates of its own transaction applied.
func (s *search) readFits(n, i, length int) bool {
	steps := s.txns[s.order[n]].Steps
	read := &steps[i]
	if read.Kind == List && writes(steps[:i], read.Key) && !s.prefixes[length].includes(s.writers(n, read.Key)) {
		// The read shows where its own append went, which is after the appends of all earlier transactions.
		return false
	}
	values := appendUpdates(s.version(length, read.Key), steps[:i], read.Key)
	switch read.Kind {
	case Register:
		return read.accepts(s.registerValue(read.Key, values))
	case List:
		return slices.Equal(read.Elems, values)
	case Counter:
		return read.Value == sum(values)
	}
	hasDuplicates := len(distinct(read.Elems)) < len(read.Elems)
	return !hasDuplicates && containsAll(read.Elems, values) && containsAll(values, read.Elems)
}

// version lists the values with which order[:length] updates key. The next use of s.scratch overwrites the list.
func (s *search) version(length, key int) []int {
	values := s.scratch[:0]
	for _, t := range s.order[:length] {
		values = appendUpdates(values, s.txns[t].Steps, key)
	}
	return values
}

// writers returns the transactions of order[:n] that update key.
func (s *search) writers(n, key int) (set txnSet) {
	for _, t := range s.order[:n] {
		if writes(s.txns[t].Steps, key) {
			set |= 1 << t
		}
	}
	return set
}

// writes reports whether any of the steps updates key.
func writes(steps []Step, key int) bool {
	return slices.ContainsFunc(steps, func(s Step) bool { return !s.Read && s.Key == key })
}

// registerValue returns what a register holds after these values were written to it.
func (s *search) registerValue(key int, values []int) int {
	switch {
	case len(values) > 0:
		return values[len(values)-1]
	case key < MaxKeys:
		return s.initial[key]
	}
	return Nil
}

func sum(values []int) (n int) {
	for _, v := range values {
		n += v
	}
	return n
}

// distinct returns the values in ascending order, each once.
func distinct(values []int) []int { return slices.Compact(slices.Sorted(slices.Values(values))) }

// isSubMultiset reports whether list has each of the values, and at least as often.
func isSubMultiset(values, list []int) bool {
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

// containsAll reports whether list has each of the values at least once.
func containsAll(list, values []int) bool {
	return !slices.ContainsFunc(values, func(v int) bool { return !slices.Contains(list, v) })
}
