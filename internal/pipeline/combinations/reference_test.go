package combinations

// This file is the reference. It tries every order of a history, and shares no code with the checker.

import "slices"

// A reading settles what the manual leaves open, as where it says that the gaps of a log "may go unused". A history
// that passes strictly must pass, and one that fails leniently must fail.
type reading int

const (
	strictly reading = iota
	leniently
	// underOtherDesigns is more lenient still: it grants the designs of a store that the question leaves open.
	underOtherDesigns
)

// passes returns the verdict of the reference.
func passes(d draw, all []operation, how reading) bool {
	var ops, analyzed []operation
	for _, o := range all {
		if o.pending && d[timeouts] != "with hints" {
			o.number = 0
		}
		switch {
		case o.pending && d.isPlain(timeouts):
		case !d.isPlain(onlyKey) && keyNames[o.key()] != d[onlyKey]:
		case o.key() == analyzedKey:
			analyzed = append(analyzed, o)
		default:
			ops = append(ops, o)
		}
	}
	if !passesAnalysis(&d, analyzed, how) {
		return false
	}
	if how != strictly && d.level().isWeaker {
		return !missesWriteByPositions(&d, ops, how)
	}
	if how != strictly && d[level] == maxStaleness { // this level is checked key by key
		for key := range maxKeys {
			if !hasLegalOrder(&d, operationsOn(ops, key), how) {
				return false
			}
		}
		return true
	}
	return hasLegalOrder(&d, ops, how)
}

// missesWriteByPositions reports whether, at the level session, a process reads a key at a position before a put that it
// has made or seen. That is all that the reference knows of the violations of a level that isWeaker.
func missesWriteByPositions(d *draw, ops []operation, how reading) bool {
	if d[level] != "session" || !d.meets(storeOracle) {
		return false
	}
	if n := newNumbering(d, ops, how); n.restarts || n.idleKeeps {
		return false
	}
	ops = slices.DeleteFunc(slices.Clone(ops), func(o operation) bool { return o.pending || o.number == 0 })
	for _, read := range ops {
		ofKey := operationsOn(ops, read.key())
		for _, earlier := range ofKey {
			isMissed := func(w operation) bool {
				return w.actions[0].f == "put" && read.number < w.number && w.number <= earlier.number
			}
			if read.isRead() && d.pairOf(&earlier, &read, how).session && slices.ContainsFunc(ofKey, isMissed) {
				return true
			}
		}
	}
	return false
}

func operationsOn(ops []operation, key int) []operation {
	return slices.DeleteFunc(slices.Clone(ops), func(o operation) bool { return o.key() != key })
}

// passesAnalysis applies the rules that "pinyon models" gives for the question's analysis.
func passesAnalysis(d *draw, ops []operation, how reading) bool {
	precedes := func(a, b *operation) bool {
		p := d.pairOf(a, b, how)
		return p.realTime && !a.pending || p.session && how == strictly
	}
	for i := range ops {
		o := &ops[i]
		if d.isPlain(analysis) || o.pending || o.actions[0].f == "add" {
			continue
		}
		result := o.actions[0].result
		var least, greatest int
		for j := range ops {
			other := &ops[j]
			switch a := other.actions[0]; {
			case a.f == "generate" && i != j && !other.pending:
				if a.result == result || a.result > result && precedes(other, o) {
					return false
				}
			case a.f == "add" && precedes(other, o):
				least += a.argument
				greatest += a.argument
			case a.f == "add" && !precedes(o, other):
				least += min(a.argument, 0)
				greatest += max(a.argument, 0)
			}
		}
		if o.actions[0].f == "read" && (result < least || result > greatest) {
			return false
		}
	}
	return true
}

// A search looks for a legal order. Its sets of operations have one bit for each.
type search struct {
	d         *draw
	ops       []operation
	how       reading
	numbering *numbering // nil if the oracle only compares pairs
	completed uint
	earlier   []uint // for each operation, those that must come before it
	visited   map[configuration]bool
}

// A configuration is what a search knows after the beginning of an order.
type configuration struct {
	placed   uint // or left out
	contents contents
	unknown  [len(keyNames)]bool // the keys whose initial values have not been chosen yet
	numbers  numbers
}

func hasLegalOrder(d *draw, ops []operation, how reading) bool {
	s := search{d: d, ops: ops, how: how, earlier: make([]uint, len(ops)), visited: map[configuration]bool{}}
	if d.meets(storeOracle) {
		s.numbering = newNumbering(d, ops, how)
	}
	orders := d.level().orders
	scheme := d.scheme()
	for a := range ops {
		if !ops[a].pending {
			s.completed |= 1 << a
		}
		for b := range ops {
			if orders(d.pairOf(&ops[a], &ops[b], how)) || s.oracleOrders(&scheme, &ops[a], &ops[b]) {
				s.earlier[b] |= 1 << a
			}
		}
	}
	var start configuration
	for key := range d.keyCount() {
		start.unknown[key] = d[initial] == "unknown"
		if d[initial] == "given" {
			start.contents[key] = givenInitial
		}
	}
	return s.canFinish(start)
}

func (s *search) oracleOrders(scheme *scheme, a, b *operation) bool {
	// At any level, the times may tell between which deletes of its key an operation lies.
	if scheme.restarts && s.how == strictly && a.key() == b.key() && (a.deletes() || b.deletes()) {
		return s.d.pairOf(a, b, s.how).realTime
	}
	if a.number == 0 || b.number == 0 || scheme.scope(a) != scheme.scope(b) {
		return false
	}
	// A function compares the times of one process exactly, and a rule those of one node.
	if scheme.name == "times" && s.d[oracleForm] == "Go" && s.d.inOneSession(a, b) {
		return a.latest() < b.call
	}
	if scheme.name == "times" && s.d[oracleForm] != "Go" && s.d[clockError] == "by node" && a.node() == b.node() {
		return a.latest() < b.call
	}
	return scheme.before != nil && scheme.before(s.d.hinted(a), s.d.hinted(b))
}

func (s *search) canFinish(c configuration) bool {
	if s.completed&^c.placed == 0 {
		return true
	}
	if s.visited[c] {
		return false
	}
	s.visited[c] = true
	for i := range s.ops {
		if c.placed&(1<<i) == 0 && s.earlier[i]&s.completed&^c.placed == 0 && s.canContinueWith(c, i) {
			return true
		}
	}
	return false
}

// canContinueWith reports whether some legal order goes on from c with operation i.
func (s *search) canContinueWith(c configuration, i int) bool {
	o := &s.ops[i]
	for key, isUnknown := range c.unknown {
		if isUnknown && (!o.hasKey() || o.key() == key) {
			c.unknown[key] = false
			return slices.ContainsFunc(s.initialValues(key), func(value int) bool {
				c.contents[key] = value
				return s.canContinueWith(c, i)
			})
		}
	}
	before := c.contents
	widening := s.d.clockErrorOf(o)
	for _, a := range o.actions {
		next, result, possible := a.apply(c.contents[a.key], o.call-widening, o.latest()+widening)
		isUnrecorded := o.pending || a.f == "get" && a.result == 0 && s.d[nilRead] == "unknown"
		isWrong := result != a.result || a.f == "scan" && a.rows != c.contents
		if !possible || isWrong && !isUnrecorded {
			return false
		}
		c.contents[a.key] = next
	}
	if s.numbering != nil && !s.numbering.admit(&c.numbers, o, c.contents != before) {
		return false
	}
	// A pending operation that had to come earlier can now only be left out.
	c.placed |= 1<<i | s.earlier[i]
	return s.canFinish(c)
}

// initialValues returns enough initial values of a key that one of them explains the history, if any does.
func (s *search) initialValues(key int) []int {
	if s.d[object] != "counter" {
		return []int{0, 1, 2, 3, 4}
	}
	var least, greatest int
	ops := operationsOn(s.ops, key)
	for _, o := range ops {
		least += min(o.actions[0].argument, 0)
		greatest += max(o.actions[0].argument, 0)
	}
	read := slices.IndexFunc(ops, func(o operation) bool { return o.isRead() && !o.pending })
	if read < 0 {
		return []int{0}
	}
	var values []int
	for sum := least; sum <= greatest; sum++ {
		values = append(values, ops[read].actions[0].result-sum)
	}
	return values
}
