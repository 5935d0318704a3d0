package ingest

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/opname"
)

// What the one :value of an event means, as input or as output, depends on
// the operation:
//
//   - An ok completion's value of an operation that finds something (read, get,
//     dequeue, pop and the like) is the output, nil included.
//   - A dequeue, a pop and an operation called read take nothing. If the invocation
//     carries a value, the file is an old one that wrote the answer there; it is ignored.
//     Three exceptions keep it: a read's list of micro-operations, a read's range of bytes, and a position from
//     which a list was read.
//   - A read of another name, such as get, may have an input, such as its key. The value
//     of its invocation is ignored only if it is the answer.
//   - txn: the input is the invocation's micro-operations and the output the
//     completion's, always.
//   - cas and transfer: Jepsen reports success as ok, so ok means true, unless
//     the completion has a value of its own.
//   - Writes, enqueues and the like keep a nil input: it is a value.
//     For all others nil is no input.
//   - Everything else: the completion's value is kept as the output if it
//     differs from the call's. Whether it is one, or replaces the input, only the
//     model can say: see history.Header.Completions.
//   - A fail or info completion says nothing of its operation's values.

// JepsenValues are the formats that have one value for input and output.
var JepsenValues = map[string]bool{"jepsen-edn": true, "knossos": true, "jepsen-txt": true, "jepsen-log": true, "elle-json": true, "etcd-log": true}

// MicroOps reports whether v is a non-empty list of lists, as in [[:r 1 nil]].
func MicroOps(v history.Literal) bool {
	c := v.Cursor()
	if !strings.HasPrefix(string(v), "[[") {
		return false
	}
	for c.Enter(); c.More(); {
		if c.Literal().Kind() != history.KindArray {
			return false
		}
	}
	return true
}

// input returns the input of an operation from its invocation's value.
func (op *Resolved) input(v history.Literal) history.Literal {
	isOldAnswer := op.Kind == opname.Take || op.Squeezed == "read" && !MicroOps(v) && !isByteRange(v)
	if v == history.NullLiteral && !op.Kind.Stores() || isOldAnswer {
		return ""
	}
	return v
}

// settle returns the output of an ok operation from the values of its invocation
// and its completion. keepsCall reports that called is the input after all, although
// the method input dropped it.
func (op *Resolved) settle(called, done history.Literal) (out history.Literal, keepsCall bool) {
	switch {
	case op.hasSteps(called):
		return done, called == history.NullLiteral
	case op.Kind.Finds():
		return orNil(done), (op.Kind == opname.Read || op.Name == "poll") && isPosition(called) &&
			done.Kind() == history.KindArray
	case op.SucceedsByEcho():
		if done != "" && done != called {
			return done, false
		}
		return "true", false
	case op.alwaysAnswers():
		return done, false
	case orNil(done) == orNil(called):
		return "", false
	}
	return orNil(done), false
}

// repeatsAnswer reports whether this is a read without an input, whose invocation has the value that it returned. If no
// model is known, a get of an integer may be the read of a log at that position.
func (op *Resolved) repeatsAnswer(called, done history.Literal) bool {
	mayHaveInput := op.HasInput || !op.HasOutput && op.Squeezed == "get" && isPosition(called)
	return op.Kind == opname.Read && called == done && orNil(called) != history.NullLiteral && !mayHaveInput &&
		!MicroOps(called)
}

// hasSteps reports whether an operation whose invocation has the value called is a transaction.
func (op *Resolved) hasSteps(called history.Literal) bool {
	switch op.Kind {
	case opname.Transaction:
		return true
	case opname.Read:
		return MicroOps(called)
	case opname.Write, opname.Add: // a transaction that only writes has no result, whatever it is called
		return AreSteps(called) && hasReadStep(called.Value())
	}
	return false
}

// hasReadStep reports whether a transaction reads.
func hasReadStep(transaction history.Value) bool {
	list, _ := transaction.Elems()
	return slices.ContainsFunc(list, func(step history.Value) bool {
		parts, _ := step.Elems()
		return len(parts) > 0 && slices.Contains([]opname.Kind{opname.Read, opname.Scan}, opname.KindOf(FName(parts[0])))
	})
}

// inputOf returns the input of the operation f from its invocation's value. It also keeps the position from which a
// read starts, if the chosen model needs one.
func (s *Source) inputOf(f string, v history.Literal) history.Literal {
	in := s.resolve(f).input(v)
	if in == "" && v != history.NullLiteral && isPosition(v) {
		if own := s.Names.Resolve(f); own.Name == "read" && own.HasInput {
			return v
		}
	}
	return in
}

// SucceedsByEcho reports whether a completion that repeats the input of the operation means true.
func (op *Resolved) SucceedsByEcho() bool { return op.Kind == opname.Cas || op.Name == "transfer" }

// alwaysAnswers reports whether the value of a completion is the output, even if it equals the input.
func (op *Resolved) alwaysAnswers() bool { return op.Squeezed == "addandget" }

// isByteRange reports whether v is an object with an offset and at most a length. As the value of a read's call, that
// says which bytes of a file were asked for.
func isByteRange(v history.Literal) bool {
	if v == "" || v[0] != '{' {
		return false
	}
	hasOffset := false
	for key := range v.Members() {
		name, _ := key.Value().Str()
		if name != "offset" && name != "length" {
			return false
		}
		hasOffset = hasOffset || name == "offset"
	}
	return hasOffset
}

// isPosition reports whether v is an integer, or a string of digits.
func isPosition(v history.Literal) bool {
	return v.Kind() == history.KindInt || len(v) > 2 && v[0] == '"' && strings.Trim(string(v[1:len(v)-1]), "0123456789") == ""
}

// orNil is OrNull for a Literal.
func orNil(v history.Literal) history.Literal { return cmp.Or(v, history.NullLiteral) }
