package history

// This file is about objects that consist of several keys, such as a database under transactions. View.Key has such an
// object as one key, because one operation may span its keys. But a bound on staleness is about each of them: a read
// misses only the writes of the keys that it read.

// KeyUse says which keys of its object an operation may depend on, and which it may change.
type KeyUse struct{ Read, Written KeySet }

// KeySet is some keys of one object. A key may occur several times.
type KeySet struct {
	Named  []Value
	Ranges []KeyRange
}

// A KeyRange returns the part sorted[from:to] that it covers. The keys are sorted as by CompareKeys.
type KeyRange func(sorted []Value) (from, to int)

// EveryKey is the KeyRange that covers the whole object.
func EveryKey(sorted []Value) (from, to int) { return 0, len(sorted) }

// JoinsKeys reports whether some object of the history consists of several keys.
func (v *View) JoinsKeys() bool { return v.JoinedKeys != nil && v.JoinedKeys() != nil }

// KeysOf returns the keys that operation i read, if it is a read, and otherwise those that it may change. If its object
// has no keys of its own, the result is the one key 0. The numbers ascend, and can be compared only within one object.
// The list must not be changed.
func (v *View) KeysOf(i int32) []int32 {
	if !v.JoinsKeys() {
		return onlyKey
	}
	return v.JoinedKeys()[v.Ops[i]]
}

var onlyKey = []int32{0}

// ByKeyWithinObject returns the operations of each key. An operation is in one list for each of its KeysOf.
func (v *View) ByKeyWithinObject() (lists [][]int32) {
	type keyOfObject struct{ object, key int32 }
	indexes := map[keyOfObject]int{}
	for op := range int32(v.N) {
		for _, key := range v.KeysOf(op) {
			index, isKnown := indexes[keyOfObject{v.Key[op], key}]
			if !isKnown {
				index = len(lists)
				indexes[keyOfObject{v.Key[op], key}] = index
				lists = append(lists, nil)
			}
			lists[index] = append(lists[index], op)
		}
	}
	return lists
}
