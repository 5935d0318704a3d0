package revisions

// This file has the types of the described store: the state of a key, and the cases of an operation
// with their conditions and writes. compile.go builds them, the facts narrow them, and the search
// runs them.

import "slices"

const (
	none = -1 // no operation, or a field that is not known
	// maxNumber bounds the numbers in a description. One with a greater number is not used, so that
	// sums cannot overflow.
	maxNumber = 1 << 60
	// infinity is the upper end of a range that has none.
	infinity = 1 << 62
)

// The fields of a key, as indexes into a keyState. The first five are in the order of spec.Field.
// In a real state, no field is negative.
const (
	modified   = iota // the revision of the last write
	exists            // 1 or 0
	value             // the number of the value
	created           // the revision that created the key
	version           // how many writes there were since then, counting that one
	owner             // the number of the owner, such as an etcd lease, whose expiry deletes the key; or 0
	fieldCount        // how many fields there are
)

// keyState is the state of one key. The zero keyState is an absent key.
type keyState [fieldCount]int64

// unseen is the number of every value that no condition mentions. Such values cannot be told apart,
// so the pending writes that differ only in them are interchangeable.
const unseen = 1

// storeHistory is a history as cases of the described store, with the facts derived so far. Keys,
// values and owners are numbered.
type storeHistory struct {
	Problem
	// revisionName is what messages call the revision.
	revisionName string
	// start is the revision of the initial state.
	start int64
	keys  []key
	ops   []operation
	// writers lists, by the number of a value, the operations that write the value; none stands for
	// the initial state. Equal values of different keys have different numbers.
	writers [][]int32
}

// key is what is known of one key.
type key struct {
	name    any
	initial keyState
	// changesWithinRevision says that some case writes the key without adding to the revision.
	changesWithinRevision bool
	// deletable says that some case deletes the key.
	deletable bool
	// observations are disjoint, and ascending by revision.
	observations []observation
}

// operation is what is known of one operation.
type operation struct {
	// cases are the cases that the facts have not ruled out.
	cases []opCase
	// earlier is spec.Case.Earlier, if the operation completed and has only one case. It may be nil.
	earlier *opCase
	// tookEffect is true of a completed operation, and of a pending one whose value was read.
	tookEffect bool
	// loBy and hiBy are the operations that last raised a lo and lowered a hi of the cases, or
	// none. They only serve to explain a violation.
	loBy, hiBy int32
	// classKey is set for a pending operation. It is equal for those with equal descriptions.
	classKey string
}

// opCase is a spec.Case in numbers: one way in which an operation can run.
type opCase struct {
	// The case starts from a revision between lo and hi, inclusive, and increases it by adds.
	lo, hi, adds int64
	// conditions must hold just before the operation, and so must counts.
	conditions []condition
	counts     []keyCount
	writes     []write
}

// condition says that a field of a key is between lo and hi, inclusive. With outside, it says the
// opposite.
type condition struct {
	lo, hi int64
	key    int32
	// by is the operation that requires the condition, or none. It only serves to explain a
	// violation.
	by      int32
	field   uint8
	outside bool
}

// keyCount is the condition that exactly n of these keys exist, or with orMore at least n.
type keyCount struct {
	keys   []int32
	n      int64
	orMore bool
}

func (c keyCount) allows(existing int64) bool { return existing == c.n || c.orMore && existing > c.n }

// write stores a value and an owner in a key. With the value 0 it deletes the key. With the value 0
// and an owner, it deletes the key only if the key has that owner.
type write struct {
	key          int32
	value, owner int64
}

// fieldEquals returns the condition, required by the operation by, that a field of key k equals n.
func fieldEquals(k int32, field uint8, n int64, by int32) condition {
	return condition{lo: n, hi: n, key: k, field: field, by: by}
}

func (cond condition) holds(c *keyState) bool {
	return (cond.lo <= c[cond.field] && c[cond.field] <= cond.hi) != cond.outside
}

// exact reports whether the condition allows exactly one value of its field.
func (cond condition) exact() bool { return !cond.outside && cond.lo == cond.hi && cond.lo >= 0 }

func (cond condition) negated() condition {
	cond.outside = !cond.outside
	return cond
}

// isExpiry reports whether w deletes its key only if the key has a certain owner.
func (w write) isExpiry() bool { return w.value == 0 && w.owner != 0 }

// apply returns the state of a key after the write, given its state c before, and the revision that
// the write leads to.
func (w write) apply(c keyState, revision int64) keyState {
	switch {
	case w.isExpiry() && c[owner] != w.owner:
		return c
	case w.value == 0:
		return keyState{}
	case c[exists] == 0:
		c[created] = revision
	}
	return keyState{
		modified: revision,
		exists:   1,
		value:    w.value,
		created:  c[created],
		version:  c[version] + 1,
		owner:    w.owner,
	}
}

// changesNothing reports whether the case leaves the revision and all keys as they are.
func (w *opCase) changesNothing() bool { return w.adds == 0 && len(w.writes) == 0 }

func (w *opCase) canStartFrom(revision int64) bool { return w.lo <= revision && revision <= w.hi }

// bounds returns the least and the greatest revision from which the operation can start, and the
// least revision that the store can have after it.
func (o *operation) bounds() (lo, hi, after int64) {
	lo = infinity
	hi = none
	after = infinity
	for i := range o.cases {
		w := &o.cases[i]
		lo = min(lo, w.lo)
		hi = max(hi, w.hi)
		after = min(after, w.lo+w.adds)
	}
	return lo, hi, after
}

// knownCase returns the case that the operation certainly took, if its revision is known exactly
// too. Otherwise it returns nil.
func (o *operation) knownCase() *opCase {
	if o.tookEffect && len(o.cases) == 1 && o.cases[0].lo == o.cases[0].hi {
		return &o.cases[0]
	}
	return nil
}

// limit narrows the revisions of w, a case of o, to those between lo and hi. by is the operation
// from which the limit follows.
func (o *operation) limit(w *opCase, lo, hi int64, by int32) {
	if lo > w.lo {
		w.lo = lo
		o.loBy = by
	}
	if hi < w.hi {
		w.hi = hi
		o.hiBy = by
	}
}

// narrow calls f on each case, and then drops the cases that have no revision left. It reports
// false for a contradiction: the operation took effect, but has no case left.
func (o *operation) narrow(f func(w *opCase)) bool {
	for i := range o.cases {
		f(&o.cases[i])
	}
	o.cases = slices.DeleteFunc(o.cases, func(w opCase) bool { return w.lo > w.hi })
	return len(o.cases) > 0 || !o.tookEffect
}

// isRead reports whether no case of the operation changes anything.
func (o *operation) isRead() bool {
	return !slices.ContainsFunc(o.cases, func(w opCase) bool { return !w.changesNothing() })
}
