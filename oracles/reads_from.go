package oracles

// This file implements reads_from, by which a read names the write that it saw. That write comes before the read, their
// values must match, and the read comes before the next write of its key.

import (
	"fmt"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// readsFromRule is the name of the rule in explanations.
const readsFromRule = "reads_from"

// readsFrom says that the hint read of a read is the hint write of the write that it saw.
type readsFrom struct {
	read, write string
	// grows says that the hint write also orders the writes. A read that names no recorded write then still has a place
	// among them.
	grows bool
}

// placesReadsByName reports whether the reads get their place among the writes from reads_from alone.
func (d *document) placesReadsByName() bool {
	return d.readsFrom != nil && d.readsFrom.grows && d.orderBy != nil && d.orderBy.read == nil
}

// namedWrites applies reads_from to one history.
type namedWrites struct {
	*readsFrom
	*numberedView
	rules  *order.Rules
	stores []history.Value // by write
	keys   []keyWrites
	// named has, for each read, the write that it saw, or -1. It is nil unless the hint does not grow.
	named []int32
	edges [][2]int32
	// unclear is the name of a read of which the model does not say how much it sees, although that matters, or "".
	unclear string
	// uncompared is the name of a read that may have seen another write than it names, for all that the model says of
	// their values, or "".
	uncompared string
	// inDoubt is a read whose number no acknowledged write has, and whose value does not settle what it saw, or -1.
	inDoubt int32
}

// keyWrites are the writes of one key.
type keyWrites struct {
	hinted []int32 // the acknowledged ones that have the hint, sorted by it
	hints  []int64 // theirs
	near   int     // where the last read found its write
	// unhinted leads from a value to the first of the other writes to be called that stores it. Absent stands for any
	// value.
	unhinted map[history.Value]int32
	// hasIdle says that some of hinted may have changed nothing.
	hasIdle bool
	ops     []int32 // all operations of the key, in ascending order
	// ofAbsentKey has what the key reads as after each write that may remove it, and Absent if that is unknown.
	ofAbsentKey map[history.Value]bool
	// firstOfValue leads from a value to the first hinted write that stores it. It is made when it is needed.
	firstOfValue map[history.Value]int32
	// unmatched leads from a number that none of hinted has to the first read that names it.
	unmatched map[int64]unmatchedRead
	// mayHaveRestarted says that one of those numbers has two values, for which a delete may be the reason.
	mayHaveRestarted bool
}

// apply adds the order and the findings of reads_from to r. byHints is the clock that places the reads among
// the writes, or nil.
func (f *readsFrom) apply(n *numberedView, byHints *order.Clock, r *order.Rules) error {
	hint := n.Hints[f.read]
	if hint == nil {
		return nil // no read names a write
	}
	w := &namedWrites{readsFrom: f, numberedView: n, rules: r, stores: n.effects().stores, inDoubt: -1}
	w.edges = make([][2]int32, 0, n.N/2)
	if !f.grows {
		w.named = slices.Repeat([]int32{-1}, n.N)
	}
	firstRemoval := w.firstRemovals()
	if key := slices.IndexFunc(firstRemoval, func(op int32) bool { return op >= 0 }); key >= 0 {
		r.OmitFrom(readsFromRule, "reads_from compares no values once the numbers of a key may have started again, as on %s",
			phrase.Printable(n.KeyName[key]))
	}
	isAmbiguous := func(op int32) bool {
		return firstRemoval[n.Key[op]] >= 0 && !n.realTime().Precedes(op, firstRemoval[n.Key[op]])
	}
	w.groupWrites(isAmbiguous)
	if moved := slices.Index(n.moves, true); moved >= 0 {
		r.OmitFrom(readsFromRule,
			"reads_from leaves out the keys whose hints are not all from one shard, such as %s",
			phrase.Printable(n.KeyName[moved]))
	}
	for read := range int32(n.N) {
		number, ok := hint.Int(read)
		if ok && n.Read[read] && !n.Info[read] && !isAmbiguous(read) && !n.keyMoves(n.Key[read]) {
			w.follow(read, number, byHints)
		}
	}
	for key := range w.keys {
		w.assignWrites(&w.keys[key])
	}
	if w.inDoubt >= 0 {
		r.OmitFrom(readsFromRule, "reads_from cannot tell which write a read saw if no acknowledged write has its "+
			"number, and values or numbers repeat, as for %s", w.hintOf(w.read, w.inDoubt))
	}
	if w.unclear != "" {
		r.OmitFrom(readsFromRule,
			"the model does not say whether %s reads its whole object, so reads_from lets it name a write that "+
				"was replaced (a custom model can state reads_whole)", phrase.Printable(w.unclear))
	}
	if w.uncompared != "" {
		r.OmitFrom(readsFromRule, "the model does not give reads_from one value that %s found and one that each write "+
			"stored, so it may have seen another write than it names", phrase.Printable(w.uncompared))
	}
	if !f.grows {
		w.addOrderOfNamedWrites()
	}
	edges, err := order.NewEdges(n.N, w.edges, w.why)
	if err == nil && len(w.edges) > 0 {
		source := order.Source{Name: readsFromRule, Relation: edges, NamesSources: !f.grows}
		r.Hard = append(r.Hard, source.SeenBy(n.isPlainRead))
	}
	return err
}

// groupWrites sets w.keys. A write whose number is ambiguous counts as having none.
func (w *namedWrites) groupWrites(isAmbiguous order.Filter) {
	hint := w.Hints[w.write]
	numbers := make([]int64, w.N)
	w.keys = make([]keyWrites, len(w.KeyName))
	for key, ops := range w.Keys() {
		k := &w.keys[key]
		k.ops = ops
		k.hinted = make([]int32, 0, len(ops)/2)
		k.unhinted = map[history.Value]int32{}
		k.unmatched = map[int64]unmatchedRead{}
		for _, op := range ops {
			number, ok := hint.Int(op)
			switch {
			case w.Read[op]:
			case ok && !w.Info[op] && !isAmbiguous(op):
				k.hinted = append(k.hinted, op)
				numbers[op] = number
				k.hasIdle = k.hasIdle || !w.hasOwnNumber(op)
			default:
				w.addUnhinted(k, w.stores[op], op)
			}
		}
		order.SortBy(k.hinted, numbers)
		k.hints = algo.Map(k.hinted, func(op int32) int64 { return numbers[op] })
	}
}

// addUnhinted notes that op stores a value without a number that reads could name.
func (w *namedWrites) addUnhinted(k *keyWrites, value history.Value, op int32) {
	if other, known := k.unhinted[value]; !known || w.realTime().In[op] < w.realTime().In[other] {
		k.unhinted[value] = op
	}
}

// mayHaveSeenUnhinted reports whether such a write may have stored what the read found before the read returned.
func (w *namedWrites) mayHaveSeenUnhinted(read int32, found history.Value) bool {
	return slices.ContainsFunc([]history.Value{found, history.Absent}, func(value history.Value) bool {
		write, known := w.keys[w.Key[read]].unhinted[value]
		return known && !w.realTime().Precedes(read, write)
	})
}

// hasOwnNumber reports whether the write certainly got a number that reads then report.
func (w *namedWrites) hasOwnNumber(write int32) bool {
	return w.mayBeIdle == nil || !w.mayBeIdle[write]
}

// follow adds what follows from the read's hint, which is number.
func (w *namedWrites) follow(read int32, number int64, byHints *order.Clock) {
	k := &w.keys[w.Key[read]]
	k.near = algo.CountLess(k.hints, k.near, number)
	end := k.near
	for end < len(k.hints) && k.hints[end] == number {
		end++
	}
	named := k.hinted[k.near:end]
	isNamed := len(named) == 1 && w.hasOwnNumber(named[0])
	if isNamed {
		w.edges = append(w.edges, [2]int32{named[0], read})
	}
	next := int32(-1)
	// A number below all others may only stand for an absent key, as etcd's mod_revision 0 does.
	isAmongWrites := w.grows && end > 0
	if isAmongWrites || w.grows && number > 0 && w.foundStoredValue(read) {
		next = w.nextUnorderedWrite(read, k.hinted[end:], byHints)
	}
	// Most reads add nothing more. That is cheaper to see from the recorded value than by asking the model.
	if w.grows && next < 0 && w.Out != nil && len(named) > 0 && w.Out.At(int(read)) == w.stores[named[0]] {
		return
	}
	found, seesWhole := valueFound(w.View, read)
	if w.uncompared == "" && w.mayNameWrongWrite(read, found, seesWhole, named) {
		w.uncompared = w.FName[w.F[read]]
	}
	if !seesWhole {
		matters := next >= 0 || !w.grows && len(named) == 1
		if matters && w.unclear == "" && saysNothingOfRead(w.Effect(read)) {
			w.unclear = w.FName[w.F[read]]
		}
		return
	}
	if len(named) == 1 && !w.grows {
		w.named[read] = named[0]
	}
	if len(named) > 0 {
		w.compareValues(read, found, named)
	} else if isAmongWrites {
		w.findTrueWrite(read, found)
	}
	if len(named) == 0 {
		w.compareReaders(unmatchedRead{op: read, found: found, mayBeInitial: !isAmongWrites}, number)
	}
	if next >= 0 {
		w.edges = append(w.edges, [2]int32{read, next})
	}
}

// mayNameWrongWrite reports whether neither order nor values can show that a read saw one of the writes that it names.
// Order shows that only if the numbers grow and every write of the key has its own, and not for a transaction, whose
// one hint cannot be meant for each of its keys.
func (w *namedWrites) mayNameWrongWrite(read int32, found history.Value, seesWhole bool, named []int32) bool {
	if !seesWhole && !saysNothingOfRead(w.Effect(read)) {
		return w.Effect(read).OnCells != nil
	}
	k := &w.keys[w.Key[read]]
	storesUnknownValue := func(write int32) bool { return w.stores[write] == history.Absent }
	hasValues := found != history.Absent && !slices.ContainsFunc(named, storesUnknownValue)
	return !hasValues && (!w.grows || k.hasIdle || w.mayHaveSeenUnhinted(read, found))
}

// foundStoredValue reports whether a read found a value that no removal of its key can have left.
func (w *namedWrites) foundStoredValue(read int32) bool {
	k := &w.keys[w.Key[read]]
	if k.ofAbsentKey == nil {
		k.ofAbsentKey = map[history.Value]bool{history.Null: true}
		for _, op := range k.ops {
			if !w.Read[op] && w.effects().removal[op] != history.Keeps {
				k.ofAbsentKey[w.stores[op]] = true
			}
		}
	}
	found, _ := valueFound(w.View, read)
	return found != history.Absent && !k.ofAbsentKey[found] && !k.ofAbsentKey[history.Absent]
}

// nextUnorderedWrite returns the first of the later writes that has a number of its own. It returns -1 if there is
// none, or if byHints puts the read before it, as it nearly always does.
func (w *namedWrites) nextUnorderedWrite(read int32, later []int32, byHints *order.Clock) int32 {
	for _, next := range later {
		if byHints != nil && byHints.Precedes(read, next) {
			return -1
		}
		if w.hasOwnNumber(next) {
			return next
		}
	}
	return -1
}

// valueFound reports whether a read saw the whole object, and returns its value, or Absent. Only such a read must have
// seen the last write of its key. A read of one part of an object may name an older write, and the one hint of a
// listing that was taken apart cannot be meant for each key.
func valueFound(v *history.View, read int32) (found history.Value, seesWhole bool) {
	if read > 0 && v.Siblings(read-1, read) || int(read) < v.N-1 && v.Siblings(read, read+1) {
		return history.Absent, false
	}
	effect := v.Effect(read)
	// A read that may have stored the value which it found may have a number like any write.
	return effect.Finds, (effect.SeesWhole || effect.Finds != history.Absent) && !rewrites(effect)
}

// saysNothingOfRead reports whether the effect of a read leaves open how much of the object it sees.
func saysNothingOfRead(e history.Effect) bool {
	return !e.SeesWhole && !e.SeesPart && e.Finds == history.Absent && !e.Refused
}

// rewrites reports whether a read with this effect stores the value that it finds.
func rewrites(effect history.Effect) bool {
	return effect.Stores != history.Absent || effect.Change == history.Writes
}

// compareValues adds a finding if the read found a value that none of the writes with its number stored.
func (w *namedWrites) compareValues(read int32, found history.Value, named []int32) {
	// A write without a hint may belong to the same batch.
	if w.design.hasBatches && w.mayHaveSeenUnhinted(read, found) {
		return
	}
	mayHaveStored := func(write int32) bool { return !differ(w.stores[write], found) }
	if len(named) > 0 && !slices.ContainsFunc(named, mayHaveStored) {
		w.addWrongValue(named[0], read, fmt.Sprintf(
			"the read's %s names the write with %s, but it returned a different value",
			w.hintOf(w.read, read), w.hintOf(w.write, named[0])))
	}
}

// findTrueWrite adds a finding if the read names no acknowledged write, although only such writes stored its value.
func (w *namedWrites) findTrueWrite(read int32, found history.Value) {
	k := &w.keys[w.Key[read]]
	if found == history.Absent || found == history.Null || w.mayHaveSeenUnhinted(read, found) {
		return
	}
	// Asking the model about every read is slow. If one of them rewrote the value, it is nearly always a recent one.
	at, _ := slices.BinarySearch(k.ops, read)
	w.noteRewrites(k, k.ops[max(0, at-recentOps):at])
	if w.mayHaveSeenUnhinted(read, found) {
		return
	}
	if k.firstOfValue == nil {
		k.firstOfValue = map[history.Value]int32{}
		for _, write := range slices.Backward(k.hinted) {
			k.firstOfValue[w.stores[write]] = write
		}
		w.noteRewrites(k, k.ops)
	}
	write, wasWritten := k.firstOfValue[found]
	_, someAreUnknown := k.firstOfValue[history.Absent]
	if !wasWritten || someAreUnknown || w.mayHaveSeenUnhinted(read, found) {
		return
	}
	named, _ := w.Hints[w.read].Text(read)
	w.addWrongValue(write, read, fmt.Sprintf(
		"the read returned the value written with %s, but its %s is %s", w.hintOf(w.write, write), w.read, named))
}

// hintOf returns the name of a hint, and its value on op as it was recorded.
func (w *namedWrites) hintOf(name string, op int32) string {
	return describeHints(w.View, op, []string{name})
}

// recentOps is how many operations before a read are searched first for a rewrite of its value.
const recentOps = 16

// noteRewrites adds what the reads among ops store to k.unhinted. A compare-and-set from a value to itself is a read
// if its result is not known, and yet a store may give it a number.
func (w *namedWrites) noteRewrites(k *keyWrites, ops []int32) {
	for _, op := range ops {
		if !w.Read[op] {
			continue
		}
		if effect := w.Effect(op); rewrites(effect) {
			w.addUnhinted(k, effect.Stores, op)
		}
	}
}

// addWrongValue adds the finding that the hints of a read and another operation disagree with their values.
func (w *namedWrites) addWrongValue(other, read int32, words string) {
	finding := order.Finding{Ops: []int32{other, read}, Words: words, AgainstValues: true}
	w.rules.Findings = append(w.rules.Findings, finding)
}

// why says why reads_from puts a before b, one of which is a read.
func (w *namedWrites) why(a, b int32) string {
	if w.Read[b] {
		return fmt.Sprintf("%s names the write with that %s", w.hintOf(w.read, b), w.write)
	}
	if _, ok := w.Hints[w.write].Int(b); ok {
		return fmt.Sprintf("%s names a write before the one with %s", w.hintOf(w.read, a), w.hintOf(w.write, b))
	}
	return w.hintOf(w.read, a) + " names an earlier write"
}

// addOrderOfNamedWrites is for names that say nothing about order. It puts each read before the writes of its key that
// must follow the write that it names, by a clock of the level or of the oracle.
func (w *namedWrites) addOrderOfNamedWrites() {
	if !slices.ContainsFunc(w.named, func(write int32) bool { return write >= 0 }) {
		return
	}
	for _, source := range slices.Concat(w.rules.LevelOrder, w.rules.Hard) {
		amongWrites, ok := source.Relation.(*order.Clock)
		if !ok {
			continue
		}
		c := &order.Clock{
			Out:    slices.Repeat([]int64{order.OutNever}, w.N),
			In:     slices.Repeat([]int64{order.InNever}, w.N),
			Reason: w.why,
		}
		standsFor := algo.Identity(w.N) // a read is in the group of its write
		for op, write := range w.named {
			if write >= 0 {
				c.Out[op] = amongWrites.Out[write]
				standsFor[op] = write
			} else if !w.Read[op] && w.hasOwnNumber(int32(op)) {
				c.In[op] = amongWrites.In[op]
			}
		}
		c.Within = numbered(w.View, func(op int32) (int64, bool) { return int64(w.Key[op]), true },
			func(op int32) (int64, bool) {
				group := amongWrites.GroupOf(standsFor[op])
				return int64(group), group >= 0
			})
		w.rules.AddHard(readsFromRule, c)
		if w.mayBeIdle != nil {
			w.addEdgesToOtherValues(amongWrites)
		}
	}
}

// addEdgesToOtherValues puts each read before the first write that follows the one that it names, and stores another
// value. That write may be idle, but only if an earlier one has made the change.
func (w *namedWrites) addEdgesToOtherValues(amongWrites *order.Clock) {
	for _, ops := range w.Keys() {
		writes := slices.DeleteFunc(slices.Clone(ops), func(op int32) bool {
			return w.Read[op] || w.Info[op] || w.stores[op] == history.Absent
		})
		order.SortBy(writes, amongWrites.In)
		nextOther := make([]int, len(writes)) // for each of writes, the index of the next with another value
		for i := len(writes) - 1; i >= 0; i-- {
			nextOther[i] = i + 1
			if i+1 < len(writes) && w.stores[writes[i+1]] == w.stores[writes[i]] {
				nextOther[i] = nextOther[i+1]
			}
		}
		for _, read := range ops {
			named := w.named[read]
			if named < 0 || w.stores[named] == history.Absent {
				continue
			}
			end := amongWrites.Out[named]
			i := sort.Search(len(writes), func(i int) bool { return amongWrites.In[writes[i]] > end })
			if i < len(writes) && w.stores[writes[i]] == w.stores[named] {
				i = nextOther[i]
			}
			if i < len(writes) && amongWrites.Precedes(named, writes[i]) {
				w.edges = append(w.edges, [2]int32{read, writes[i]})
			}
		}
	}
}

// placeReads returns the order in which each read stands at the write that it names, among the writes of its key.
func (f *readsFrom) placeReads(n *numberedView, unique bool, r *order.Rules) *order.Clock {
	v := *n.View
	names := n.Hints[f.read]
	v.Hints = n.Hints.Without(func(op int32) bool {
		if !n.Read[op] || !names.Has(op) {
			return n.Read[op] && !triedToWrite(n.View, op)
		}
		_, seesWhole := valueFound(n.View, op)
		return !seesWhole || n.keyMoves(n.Key[op]) // it may name a write in another shard
	})
	byName := numberLine(f.write, f.read)
	p := newPlaces(byName, &v)
	c := p.clock(order.NewRules(&v)) // order_by has given the notices about missing hints
	c.Within = n.Key
	n.weaken(c, p, false, unique, r)
	c.Within = n.limit(n.View, c.Within)
	return c
}
