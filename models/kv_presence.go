package models

// This file has the operations of the model kv that show whether a key exists, but not its value.
//
// They are exists, replace, and a delete whose output says whether it found the key. One more comes from a listing that
// returns keys without values, as S3 does. kv_ranges.go replaces such a listing by one operation for each key in its
// range, and that operation is listed-name for a key that the listing showed.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/opname"
	"pinyon/models/internal/decode"
)

// The names of these operations in a decoded input, KVIn.F. Their output is history.True if the key existed.
const (
	answeredDelete = "answered-delete" // KVIn.Value repeats the output
	listedName     = "listed-name"
)

// deleteOp returns the operation delete. If its output says whether it found the key, InputIfAnswered turns its
// input into an answeredDelete.
func deleteOp() decode.Operation[KVIn, history.Value] {
	return decode.Operation[KVIn, history.Value]{
		OpDoc:   OpDoc{F: "delete", Aliases: []string{"del", "remove"}},
		Takes:   decode.Nothing,
		Input:   decode.Always(KVIn{F: "delete"}),
		Returns: decode.Found,
		Asks:    decode.WhetherFound,
		InputIfAnswered: func(_ KVIn, found history.Value) KVIn {
			return KVIn{F: answeredDelete, Value: found}
		},
	}
}

// presenceOps returns exists, and replace, which stores a value only if the key exists. If their output is known,
// KVIn.To repeats it.
func presenceOps() []decode.Operation[KVIn, history.Value] {
	withAnswer := func(in KVIn, answer history.Value) KVIn {
		in.To = answer
		return in
	}
	return []decode.Operation[KVIn, history.Value]{{
		OpDoc: OpDoc{F: "replace", Aliases: []string{"put-if-present", "put-if-exists", "set-if-exists", "setxx"}},
		Takes: decode.Anything, Input: replaceInput, InputIfAnswered: withAnswer,
		Returns: replaceAnswer.Noting("whether the key existed, and so was written"),
		Asks:    decode.WhetherDone, Completion: decode.CompletionIsSuccess,
	}, {
		OpDoc: OpDoc{F: "exists", Aliases: []string{"contains-key", "has-key"}},
		Takes: decode.Nothing, Input: decode.Always(KVIn{F: "exists"}), InputIfAnswered: withAnswer,
		Returns: containsAnswer,
	}}
}

// replaceInput refuses a pair, since Java's replace(key, old, new) is a compare-and-set.
func replaceInput(v history.Value) (KVIn, string) {
	if _, isPair := swapShape.Read(v); isPair {
		return KVIn{}, "a value that is no pair (record a replace of [old, new] as cas, and a stored pair as a string)"
	}
	return KVIn{F: "replace", Value: v}, ""
}

// replaceAnswer says whether a replace found its key. A refusal such as 409, 412 or EXISTS does not, since a store also
// gives it for a key that exists. The exception is NOT_STORED, which is how memcached says that the key is absent.
var replaceAnswer = decode.Custom("true or false, 1 or 0, or a status such as 200 or 404",
	func(r decode.Recorded) (history.Value, bool) {
		if r.Result() == history.ResultSucceeded {
			return history.True, true
		}
		word := history.WordOf(r.Out)
		text, _ := r.Out.Str()
		saysAbsent := word == history.WordNo || word == history.WordNotFound || opname.Squeeze(text) == "notstored"
		return history.False, saysAbsent
	})

// isPresent returns whether a key that holds s exists, for an operation whose recorded answer is given, or Absent. gone
// is what an absent key holds: null, or the model's default value.
func isPresent(s, recorded, gone history.Value) history.Value {
	if s == gone && gone != history.Null {
		// The state does not tell an absent key from one that holds the default value, so either answer is right.
		return history.Bool(recorded != history.False)
	}
	return history.Bool(s != gone)
}

func listedNameOp() decode.Operation[KVIn, history.Value] {
	return decode.Operation[KVIn, history.Value]{
		OpDoc: OpDoc{F: listedName},
		Takes: decode.Nothing, Input: decode.Always(KVIn{F: listedName}),
		Returns: decode.Flag.Where("true", func(v history.Value) bool { return v == history.True }).
			Noting("a listing of names showed the key"),
	}
}

// presenceText writes the operation f with whether it found the key, which is nil if that is not known.
func presenceText(f string, exists *history.Value) string {
	switch {
	case exists == nil:
		return f
	case *exists == history.True:
		return f + " = found"
	}
	return f + " = absent"
}

// someValue stands for the value of every row in a listing of names. It equals no real value.
var someValue = history.Symbol("some-value")

// isListOfNames reports whether a listing returned keys alone. It looks only at the first; namedRows checks the rest.
func isListOfNames(out history.Value) bool {
	if out.Kind() == history.KindSet {
		return true
	}
	c := out.Literal().Cursor()
	// a list whose first element is no list, and so no [key, value]
	return c.Enter() && c.More() && !c.Enter()
}

// namedRows decodes a listing of names, out, of the range r. The range must have no "where", since that selects by
// value. want begins with rowsDoc, which describes a listing with values: "a list of [key, value]".
func namedRows(r *spec.Range, out history.Value) (rows []spec.Row, want string) {
	if r.Where != nil {
		return nil, rowsDoc + ", since its range has a where"
	}
	names, _ := out.Elems()
	for _, name := range names {
		if _, isText := name.Str(); !isText && !decode.IsInt(name) {
			return nil, rowsDoc + ", or a list of keys"
		}
		rows = append(rows, spec.Row{Key: name, Value: someValue})
	}
	return rows, ""
}

// rowFits reports whether a row of a scan fits a key that holds the value held, which is null if the key is absent.
func rowFits(row spec.Row, held history.Value) bool {
	return row.Value == held || row.Value == someValue && held != history.Null
}

// checkUnknownName looks at a name that a listing returned, and that no other operation has as its key. The
// listing is operation i of the decoded history s, r is its range, and keys are those of the other operations.
//
// It fails if the name is more likely the store's abbreviation of real keys than a key that the store made up,
// since that would be reported as a violation. A store may leave out the prefix that the listing asked for, or
// return "a/" for all keys below that directory.
func (s *storeReader) checkUnknownName(i int, r rangeResult, name history.Value, keys map[history.Value]bool) error {
	text, _ := name.Str()
	if full := history.String(r.Prefix + text); keys[full] && !r.Contains(name) {
		return s.binder.History.Errorf(i, "%s returned the name %s without its prefix; record the whole key, %s",
			s.ops[i].F, decode.Brief(name), decode.Brief(full))
	}
	isBelow := func(op history.Op[KVIn, history.Value]) bool {
		return strings.HasPrefix(decode.BareName(history.ParseLabel(op.Key)), text)
	}
	if strings.HasSuffix(text, "/") && slices.ContainsFunc(s.ops, isBelow) {
		return s.binder.History.Errorf(i,
			"%s returned %s, which stands for several keys; list the keys without a delimiter",
			s.ops[i].F, decode.Brief(name))
	}
	return nil
}
