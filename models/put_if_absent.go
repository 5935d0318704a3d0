package models

import "pinyon/engine/history"

// putIfAbsent are the operations that are a compare-and-set from null. They differ in
// what a result of null means: Redis answers it to a refused SET NX, and Java to a
// putIfAbsent that succeeded, in place of the old value, which is not supported.
func putIfAbsent[In any](cas func(from, to history.Value) In) []operation[In, history.Value] {
	in := anyInput(func(v history.Value) In { return cas(history.Null, v) })
	aliases := []string{"set-if-absent", "write-if-absent", "insert-if-absent", "create-if-absent",
		"put-if-not-exists", "set-if-not-exists", "insert-if-not-exists", "create-if-not-exists", "put-if-none-match", "putnx"}
	const doc = "true, 1, 200, 201, 204 or nothing if it was stored; false, 0 or 412 if the value was not absent"
	return []operation[In, history.Value]{{
		OpDoc: OpDoc{F: "put-if-absent", Aliases: aliases, In: "the value", Out: doc},
		in:    in, out: storedOutput,
	}, {
		OpDoc: OpDoc{F: "setnx", In: "the value", Out: "as for put-if-absent; also null if the value was not absent"},
		in:    in, out: func(r recorded) (history.Value, bool, string) {
			if r.out == history.Null {
				return history.False, true, ""
			}
			return storedOutput(r)
		},
	}}
}

func storedOutput(r recorded) (out history.Value, known bool, want string) {
	switch r.out {
	case history.True, history.Int(1), history.Int(200), history.Int(201), history.Int(204):
		return history.True, true, ""
	case history.False, history.Int(0), history.Int(412):
		return history.False, true, ""
	}
	return history.True, true, unless(r.out != history.Null && r.out != r.in && r.acknowledges() || r.repeats(), "true or false for whether it was stored, 1 or 0, or a status of 200, 201, 204 or 412")
}
