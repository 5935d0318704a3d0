package isolation

// This file generates random histories for comparing a checker with Allows. Purely random results would
// violate every level, and so test little. The generator therefore simulates a store of a random level, in
// four steps: schedule draws the times, planSteps draws the steps, commitAll draws a commit order and gives each
// read a result that the level permits, and corrupt may then change one result. Such a history tends to hold at
// some levels and fail at others. Only Allows says at which.
//
// The probabilities in this file are arbitrary, except that they make each anomaly frequent. The second half
// of each generator's seed only keeps the generators from drawing the same numbers.

import (
	"math/rand/v2"
	"slices"
)

// commonLevels is the number of entries, from the start of levels, whose stores Random, Varied and Bank
// simulate. Forked and WithScans also cover other levels.
const commonLevels = 14

// Random returns a history of at most size transactions (2 to MaxTxns) on keys of
// one Kind. It simulates a store of a random level, and may then corrupt a read.
func Random(seed uint64, size int) ([]Txn, Kind) {
	g := generator{Rand: rand.New(rand.NewPCG(seed, 18))}
	g.level = levels[g.IntN(commonLevels)]
	g.kind = [...]Kind{Register, Register, List, List, Set}[g.IntN(5)]
	return g.history(size)
}

// Varied is Random with counters, elements that repeat, and many transactions that fail
// or time out, some of which are retried.
func Varied(seed uint64, size int) ([]Txn, Kind) {
	g := generator{Rand: rand.New(rand.NewPCG(seed, 19)), varied: true}
	g.level = levels[max(0, g.IntN(commonLevels+3)-3)] // read-uncommitted four times as often as another level
	g.kind = [...]Kind{Register, List, List, Set, Counter, Counter}[g.IntN(6)]
	return g.history(size)
}

// Forked is Random for a store whose transactions see each other's writes in different
// orders, as at parallel snapshot isolation.
func Forked(seed uint64, size int) ([]Txn, Kind) {
	g := generator{Rand: rand.New(rand.NewPCG(seed, 21))}
	g.allowLongForks()
	g.kind = [...]Kind{Register, Register, Register, List, Set}[g.IntN(5)]
	return g.history(size)
}

// allowLongForks chooses a level at which two readers may see two writes in different orders: atomic, causal
// or, most often, parallel. The first two transactions will be those writes, each to its own key.
func (g *generator) allowLongForks() {
	g.level = level{visibility: [...]visibility{atomic, causal, parallel, parallel, parallel}[g.IntN(5)]}
	g.session = g.oneIn(2)
	g.forked = true
}

// history makes a history of size transactions, or sometimes fewer, for the level and kind that are set.
func (g *generator) history(size int) ([]Txn, Kind) {
	if g.oneIn(4) {
		size = 2 + g.IntN(size-1)
	}
	g.txns = make([]Txn, size)
	g.schedule()
	g.planSteps()
	if g.varied {
		g.vary()
	}
	g.commitAll()
	if g.oneIn(3) {
		g.corrupt()
	}
	return g.txns, g.kind
}

// generator makes one history.
type generator struct {
	*rand.Rand
	search          // the level of the simulated store, the history so far, and its commit order
	kind       Kind // of all keys
	varied     bool // the history is for Varied
	forked     bool // see allowLongForks
	valuesUsed int  // the greatest value that is written

	// Only for WithScans:
	repeatValues   bool // different writes may write the same value
	scanConditions bool // scans may have a condition
	deletesReport  bool // a delete reports if it found no row
}

// oneIn returns true with the probability 1/n.
func (g *generator) oneIn(n int) bool { return g.IntN(n) == 0 }

// schedule gives the transactions their processes, times and statuses. At each time from 1 on, a random client
// either ends its transaction or calls the next one.
func (g *generator) schedule() {
	var running [MaxTxns]*Txn // by client; nil if it is idle
	var timeouts [MaxTxns]int // by client; it continues as a new process after each
	clients := 2 + g.IntN(1+g.IntN(len(g.txns)-1))
	called := 0
	for now := 1; now <= 2*len(g.txns); {
		c := g.IntN(clients)
		switch t := running[c]; {
		case t != nil:
			t.Return = now
			running[c] = nil
			if g.oneIn(8) || g.varied && g.oneIn(5) {
				t.Status = [...]Status{Fail, Pending}[g.IntN(2)]
			}
			if t.Status == Pending {
				timeouts[c]++
			}
		case called < len(g.txns):
			g.txns[called] = Txn{Process: c + clients*timeouts[c], Client: c, Call: now}
			running[c] = &g.txns[called]
			called++
		default:
			continue
		}
		now++
	}
}

// planSteps chooses the steps of the transactions, without the results of reads. In half of the histories the
// steps are random. The others follow the pattern that best tells levels apart: each transaction reads every
// key, updates one key, or does both.
func (g *generator) planSteps() {
	keys := [...]int{1, 2, 2, 2, 2, 3}[g.IntN(6)]
	patterned := g.oneIn(2)
	if g.forked {
		keys = max(keys, 2)
	}
	repeatValues := g.kind == Register && g.oneIn(3)
	readBeforeUpdate := g.oneIn(4)
	for i := range g.txns {
		steps := make([]Step, 0, 4)
		read := func(key int) { steps = append(steps, Step{Kind: g.kind, Read: true, Key: key}) }
		update := func(key int) {
			if readBeforeUpdate {
				read(key)
			}
			g.valuesUsed++
			value := g.valuesUsed
			if repeatValues {
				value = g.IntN(3)
			}
			steps = append(steps, Step{Kind: g.kind, Key: key, Value: value})
		}
		switch {
		case g.forked && i < 2:
			update(i)
		case patterned:
			readsAll := g.IntN(len(g.txns))+i >= len(g.txns)-1 // more likely for later transactions
			firstKey := g.IntN(keys)
			for k := 0; readsAll && k < keys; k++ {
				read((firstKey + k) % keys)
			}
			if !readsAll || g.oneIn(2) {
				update(g.IntN(keys))
			}
		default:
			for range 1 + g.IntN(4) {
				if g.oneIn(2) {
					read(g.IntN(keys))
				} else {
					update(g.IntN(keys))
				}
			}
		}
		g.txns[i].Steps = steps
	}
}

// vary makes values repeat. It also simulates retries: it copies the first steps of a failed or pending
// transaction to a random transaction.
func (g *generator) vary() {
	fewValues := g.kind == Counter || g.oneIn(4) // each value is drawn again, from least to least+2
	least := 1
	if g.kind == Counter && g.oneIn(4) {
		least = -1
	}
	for _, t := range g.txns {
		for i := 0; fewValues && i < len(t.Steps); i++ {
			t.Steps[i].Value = least + g.IntN(3)
		}
	}
	for _, t := range g.txns {
		if t.Status != OK && g.oneIn(2) {
			g.txns[g.IntN(len(g.txns))].Steps = slices.Clone(t.Steps[:1+g.IntN(len(t.Steps))])
		}
	}
}

// commitAll commits the transactions in a random order that the level allows, and fills in their reads. A third
// of the pending transactions never commit. At read-uncommitted, even the failed ones are visible.
func (g *generator) commitAll() {
	var done txnSet
	for n := 0; done != 1<<len(g.txns)-1; {
		t := min(g.IntN(len(g.txns)), g.IntN(len(g.txns))) // favors those that were called early
		if done.has(t) || !done.includes(g.predecessors(g.txns, t)) {
			continue
		}
		done |= 1 << t
		status := g.txns[t].Status
		if status == OK || status == Pending && !g.oneIn(3) || g.visibility == uncommitted {
			g.place(n, t)
			g.fillReads(n)
			n++
		}
	}
}

// visible draws a set of earlier transactions that the level permits order[n] to see.
func (g *generator) visible(n int) txnSet {
	t := g.order[n]
	some := txnSet(g.Uint32()) & g.prefixes[n] // a random subset of the earlier transactions
	mustSee := g.predecessors(g.txns, t) | g.conflicts(n)
	switch g.visibility {
	case uncommitted, committed, monotonic:
		return some
	case atomic:
		return some | mustSee
	case repeatable, serializable:
		return g.prefixes[n]
	}
	if g.visibility < prefix {
		// A smaller subset, because the closure adds to it.
		g.past[t] = g.closure(some&txnSet(g.Uint32()) | mustSee)
		return g.past[t]
	}
	// A random prefix, with a bias toward short ones.
	return g.prefixes[max(g.IntN(1+g.IntN(n+1)), g.shortestPrefix(mustSee))]
}

// shortestPrefix is the length of the shortest prefix of the order that includes mustSee.
func (g *generator) shortestPrefix(mustSee txnSet) int {
	return slices.IndexFunc(g.prefixes[:], func(set txnSet) bool { return set.includes(mustSee) })
}

// fillReads gives the reads, scans and deletes of order[n] results that the level permits.
func (g *generator) fillReads(n int) {
	steps := g.txns[g.order[n]].Steps
	seen := g.visible(n)
	for i := range steps {
		read := &steps[i]
		// find returns the updates of key that this step sees. At monotonic each read may see more
		// transactions than the previous one, and below that level it may see any.
		find := func(key int) []int {
			if g.visibility < monotonic {
				seen = 0
			}
			if g.visibility <= monotonic {
				seen |= g.visible(n)
			}
			if g.visibility == repeatable && read.Scan != nil && g.oneIn(2) && !writes(steps[:i], key) {
				return nil // this level lets a scan miss a row: a phantom
			}
			return appendUpdates(g.visibleUpdates(n, key, seen), steps[:i], key)
		}
		switch {
		case read.Scan != nil:
			// stores the rows that the scan finds
			fillScan(read.Scan, func(key int) int { return g.registerValue(key, find(key)) })
		case read.Verb == Delete && g.deletesReport:
			read.Read = g.registerValue(read.Key, find(read.Key)) == Nil // a delete that finds no row only reads
		case !read.Read: // an update has no result
		case g.kind == Register:
			read.Value = g.registerValue(read.Key, find(read.Key))
		case g.kind == Counter:
			read.Value = sum(find(read.Key))
		case g.kind == Set && g.varied:
			read.Elems = distinct(find(read.Key))
		default:
			read.Elems = slices.Clone(find(read.Key))
		}
	}
}

// visibleUpdates lists the updates of key that order[n] finds if it sees these transactions.
func (g *generator) visibleUpdates(n, key int, seen txnSet) []int {
	values := g.version(g.shortestPrefix(seen&g.writers(n, key)), key)
	if g.visibility == uncommitted && len(values) > 0 && g.oneIn(3) {
		values = values[:len(values)-1] // possibly an intermediate state
	}
	for _, t := range g.txns {
		for _, v := range appendUpdates(nil, t.Steps, key) {
			k := slices.Index(values, v)
			if g.varied && g.visibility == uncommitted && t.Status == Fail && k >= 0 && g.oneIn(2) {
				values = slices.Delete(values, k, k+1) // the failed update has been rolled back
			}
		}
	}
	return values
}

// corrupt changes the result of one read, if there is any.
func (g *generator) corrupt() {
	var read *Step
	count := 0
	for _, t := range g.txns {
		for i := range t.Steps {
			if t.Status == OK && t.Steps[i].Read {
				count++
				if g.oneIn(count) { // reservoir sampling: in the end, each read is equally likely
					read = &t.Steps[i]
				}
			}
		}
	}
	if read == nil {
		return
	}
	n := len(read.Elems)
	extra := 1 + g.IntN(g.valuesUsed+1) // a value that was written, or one more
	switch {
	case g.kind == Register || g.kind == Counter:
		read.Value = g.IntN(g.valuesUsed + 2)
	case n > 1 && g.kind == List && g.oneIn(3): // swap two neighbors
		k := g.IntN(n - 1)
		slices.Reverse(read.Elems[k : k+2])
	case n > 0 && (g.oneIn(2) || g.kind == Set && slices.Contains(read.Elems, extra)):
		k := g.IntN(n)
		read.Elems = slices.Delete(read.Elems, k, k+1)
	default:
		read.Elems = slices.Insert(read.Elems, g.IntN(n+1), extra)
	}
}
