package combinations

// This file is the part of the reference that follows a store's numbers along an order. It is written from the sections
// "Store designs" and "Gaps in the log" of docs/reference/oracles.md.

import "math"

// numbering has the rules of a scheme under one reading.
type numbering struct {
	scheme
	isStrict       bool
	lowestStored   int  // the lowest number with which a value was stored
	startsAnywhere bool // restarts are stated, and so need not go back to lowestStored
	idleUnseen     bool // the number of a write that changes nothing says nothing
	mayLackNumbers bool // some write is a delete, or has completed without a number
}

// numbers is what the beginning of an order has shown of the store's numbers.
type numbers struct {
	last     [maxKeys]int  // for each scope; 0 if any number may follow
	closed   [maxKeys]bool // no further write may share the last number
	outdated [maxKeys]bool // a pending write has changed the state without taking a number
	expiring bool          // the last operation was a pending delete, whose position further ones may share
	deleted  [maxKeys]bool // the numbers may start again
	written  [maxKeys]int  // for each key, the number of its last completed write
	// lastRead has, for each key, its last read with a number. isChanged says that the key has changed since.
	lastRead  [maxKeys]*operation
	isChanged [maxKeys]bool
}

func newNumbering(d *draw, ops []operation, how reading) *numbering {
	n := &numbering{scheme: d.scheme(), isStrict: how == strictly, lowestStored: math.MaxInt}
	n.startsAnywhere = n.restarts
	for _, o := range ops {
		n.mayLackNumbers = n.mayLackNumbers || o.deletes() || o.number == 0 && !o.pending && !o.isRead()
		if o.stores() && o.number != 0 && !o.pending && !o.isRead() {
			n.lowestStored = min(n.lowestStored, o.number)
		}
	}
	// Where positions are own only by default, two writes with one position show that the store writes in batches.
	if n.ownPositions && (n.isStrict || !d.isPlain(design)) {
		n.unique = true
	}
	if n.isStrict {
		return n
	}
	// Only a built-in model can tell a write that stores the old value from one that does nothing.
	n.idleKeeps = n.idleKeeps || n.countsChanges && !d.isPlain(modelForm)
	// The models in Go and the programs do not say that a get finds the whole value of its key.
	if !d.meets(builtInModel) && d[modelForm] != "YAML" {
		n.sawHint = ""
	}
	if how == underOtherDesigns && d.isPlain(design) && !n.countsChanges {
		n.idleKeeps = n.name != "postgres"
		n.idleUnseen = n.name == "key-version"
		n.restarts = n.name == "key-version" || !n.allKeys && d[oracleForm] == "YAML"
	}
	if n.restarts || !n.unique && n.hasBatch(ops) {
		n.ownPositions = false
	}
	return n
}

func (n *numbering) hasBatch(ops []operation) bool {
	seen := map[[2]int]bool{}
	for _, o := range ops {
		if o.number == 0 || o.isRead() && !o.stores() {
			continue
		}
		position := [2]int{n.scope(&o), o.number}
		if seen[position] {
			return true
		}
		seen[position] = true
	}
	return false
}

// admit reports whether an operation may come next, and records it in seen. changed says whether it changes the state.
func (n *numbering) admit(seen *numbers, o *operation, changed bool) bool {
	if !n.admitPosition(seen, o, changed) {
		return false
	}
	scope := n.scope(o)
	if seen.deleted[scope] && changed {
		seen.deleted[scope] = false
		if n.canStartAgain(o) {
			seen.last[scope] = 0
		}
	}
	restarts := n.restarts && o.deletes()
	expires := n.countsChanges && o.pending && o.number == 0 && o.deletes() && !o.isTransaction
	needsNoGap := expires && seen.expiring || o.deletes() && !n.isStrict || n.mayHaveWaited(o)
	seen.expiring = expires
	switch {
	case o.pending && o.number == 0:
		// The earliest free number leaves the most room for what follows.
		if n.ownPositions && seen.last[scope] != 0 && !needsNoGap {
			seen.last[scope]++
			seen.closed[scope] = true
		} else {
			seen.outdated[scope] = true
		}
	case o.number == 0:
	case !n.isStrict && (restarts || seen.deleted[scope]): // an absent key may report any number
	case n.idleUnseen && !changed && (!o.isRead() || o.actions[0].f == "cas"):
	default:
		if !n.admitNumber(seen, o, changed) {
			return false
		}
	}
	if restarts && (changed || !n.isStrict) {
		seen.deleted[scope] = true
	}
	return n.sawHint == "" || n.admitSource(seen, o, changed)
}

// admitPosition checks that the reads of one position see the same state.
func (n *numbering) admitPosition(seen *numbers, o *operation, changed bool) bool {
	key := o.key()
	if n.isStrict && n.allKeys { // a transaction or a scan may read any key
		key = 0
	}
	seen.isChanged[key] = seen.isChanged[key] || changed
	if !o.isRead() || o.pending || o.number == 0 {
		return true
	}
	last := seen.lastRead[key]
	isSplit := last != nil && last.number == o.number && seen.isChanged[key]
	seen.lastRead[key] = o
	seen.isChanged[key] = false
	if !isSplit || n.isStrict {
		return !isSplit
	}
	// Only different results must be noticed, and only if no write can have gone without a number.
	isGet := func(o *operation) bool {
		return len(o.actions) == 1 && o.actions[0].f == "get" && o.actions[0].result != 0
	}
	return n.mayLackNumbers || !isGet(last) || !isGet(o) || last.actions[0].result == o.actions[0].result
}

// mayHaveWaited reports whether o may have got its lock through the release of another, and so without a number.
func (n *numbering) mayHaveWaited(o *operation) bool {
	return n.countsChanges && !n.isStrict && o.actions[0].f == "acquire"
}

// canStartAgain reports whether a write that creates a deleted key may begin its numbers anew.
func (n *numbering) canStartAgain(o *operation) bool {
	if n.isStrict {
		return o.number == 1
	}
	return n.startsAnywhere || o.pending || o.number == n.lowestStored
}

func (n *numbering) admitNumber(seen *numbers, o *operation, changed bool) bool {
	scope := n.scope(o)
	// A compare-and-set that replaces a value with itself is a read, but the store may number it as a write.
	isWrite := !o.isRead() || o.stores() && n.isStrict
	needsNumber := isWrite && !n.keepsNumber(o, changed) && (!o.pending || n.isStrict)
	// The manual warns that a transaction that writes a value may count as a change, even if it makes none.
	needsNumber = needsNumber && (n.isStrict || changed || !n.idleKeeps) && !n.mayHaveWaited(o)
	isRepeated := o.number == seen.last[scope]
	if o.number < seen.last[scope] || isRepeated && needsNumber && (seen.closed[scope] || o.isRead()) {
		return false
	}
	// A unique number need not be allowed to stand for two states.
	seen.outdated[scope] = seen.outdated[scope] && isRepeated
	if seen.outdated[scope] && isWrite && n.unique && n.isStrict {
		return false
	}
	closes := o.isRead() || n.unique && needsNumber
	if n.isStrict {
		closes = o.isRead() || n.unique || !needsNumber
	} else if o.isRead() && (o.stores() || n.batches && o.actions[0].f != "get") {
		closes = false
	}
	seen.closed[scope] = closes || isRepeated && seen.closed[scope]
	seen.last[scope] = o.number
	return true
}

// admitSource checks that a get names the last write of its key.
func (n *numbering) admitSource(seen *numbers, o *operation, changed bool) bool {
	written := &seen.written[o.key()]
	switch {
	case o.sawNumber != 0 && n.isStrict:
		return o.sawNumber == *written
	case o.sawNumber != 0:
		return o.sawNumber >= *written
	case n.isStrict && (changed || o.stores()), !o.pending && !o.isRead() && !n.keepsNumber(o, changed):
		*written = o.number
	}
	return true
}
