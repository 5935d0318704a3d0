package decode

// A transaction's input is a list of steps such as ["w", key, value] and ["r", key, null]. Its output repeats the steps
// with the reads filled in, possibly in another order. The output is what gets checked, so it must have exactly the
// writes of the input. This file compares the two, and describes the first difference for an error message.

import (
	"slices"

	"pinyon/engine/history"
)

// VerbReadMissing is a read that found no row. A plain read of null may also have found a row that holds NULL.
const VerbReadMissing = "read-missing"

// IsReadVerb reports whether a step with this verb is a read of one key.
func IsReadVerb(verb string) bool { return verb == "r" || verb == "read" || verb == VerbReadMissing }

// askedWrite is a step that changes a key, as it was recorded. The value of a delete is null.
type askedWrite struct{ verb, key, value history.Value }

func (w askedWrite) String() string {
	return "[" + w.verb.Label() + " " + w.key.Label() + " " + w.value.Label() + "]"
}

// writesOf lists the steps of a transaction that change a key. ok is false if txn is no list of steps.
func writesOf(txn history.Value) (writes []askedWrite, ok bool) {
	steps, _ := txn.Elems()
	for _, step := range steps {
		parts, _ := step.Elems()
		if len(parts) < 2 {
			return nil, false
		}
		switch verb, named := parts[0].Str(); {
		case !named:
			return nil, false
		case verb == "delete":
			writes = append(writes, askedWrite{verb: parts[0], key: parts[1], value: history.Null})
		case !IsReadVerb(verb) && verb != "scan":
			// A step without a value writes null.
			writes = append(writes, askedWrite{verb: parts[0], key: parts[1], value: append(parts, history.Null)[2]})
		}
	}
	return writes, txn.Kind() == history.KindArray
}

// WantSameWrites compares the writes of a transaction's input, call, with those of its output, answer. If they
// differ, it describes a valid output, for an error message. It returns "" if they are the same, or if either is
// no list of steps. If allowBlanks is true, the call may leave the value of a write null, for its client to
// choose.
func WantSameWrites(call, answer history.Value, allowBlanks bool) (want string) {
	asked, callValid := writesOf(call)
	answered, answerValid := writesOf(answer)
	if !callValid || !answerValid {
		return ""
	}
	type keyValue struct{ key, value history.Value }
	unmatched := map[keyValue]int{} // how many such writes of the call are left
	for _, w := range asked {
		unmatched[keyValue{key: w.key, value: w.value}]++
	}
	// take uses up one write of the call, and reports whether there was one.
	take := func(key, value history.Value) bool {
		write := keyValue{key: key, value: value}
		n := unmatched[write]
		unmatched[write] = max(0, n-1)
		return n > 0
	}
	extra := slices.DeleteFunc(answered, func(w askedWrite) bool { return take(w.key, w.value) })
	extra = slices.DeleteFunc(extra, func(w askedWrite) bool { return allowBlanks && take(w.key, history.Null) })
	if i := slices.IndexFunc(asked, func(w askedWrite) bool { return take(w.key, w.value) }); i >= 0 {
		return "every write of the call (the answer lacks " + asked[i].String() + ")"
	}
	if len(extra) > 0 {
		return "only the writes of the call (which lacks " + extra[0].String() + ")"
	}
	return ""
}
