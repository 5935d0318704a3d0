package models

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// KVIn is an input of kv: what is done to one key.
type KVIn struct {
	F         string
	Value, To history.Value
}

// Put stores v under the key; storing null deletes it.
func Put(v history.Value) KVIn { return KVIn{F: "put", Value: v} }

// Get asks for the value under the key: null when it is absent.
func Get() KVIn { return KVIn{F: "get"} }

// Append appends s to the string under the key; an absent key counts as "".
func Append(s string) KVIn { return KVIn{F: "append", Value: history.String(s)} }

// CasKey replaces the value from by to, if from is what the key holds. A from
// of null means that the key is absent; a to of null deletes it.
func CasKey(from, to history.Value) KVIn { return KVIn{F: "cas", Value: from, To: to} }

// KV is one key of a key-value store; the key is a column of the history. The
// output of get is the value, of cas history.True or history.False, of add the
// sum, of the others history.Absent.
//
// initial is an object or map of values by key, or a value that every absent
// key reads as: then a key that holds this value and an absent key are one and
// the same. An absent initial value is null. An append to what is no string,
// and an add to what is no integer, is impossible.
func KV(initial history.Value) spec.Model[history.Value, KVIn, history.Value] {
	members, byKey := initial.Members()
	gone := initial // what an absent key reads as
	if byKey || initial == history.Absent {
		gone = history.Null
	}
	return spec.Model[history.Value, KVIn, history.Value]{
		Name: "kv", Family: traits.Computed,
		InitFor: func(key string) history.Value {
			return replaceNull(initialUnderLabel(members, key), gone)
		},
		Apply: func(s history.Value, in KVIn) (history.Value, history.Value, bool) { return kvApply(s, in, gone) },
		ReadOnly: func(in KVIn, out *history.Value) bool {
			return kvReadOnly(in, out, gone)
		},
		Effect:   func(in KVIn, out *history.Value) history.Effect { return kvEffect(in, out, gone) },
		Holds:    func(s history.Value) any { return s },
		HoldsAll: true,
		Demands:  func(in KVIn, out *history.Value) (any, bool) { return demanded(kvValues(in, out, gone)) },
		Writes:   func(in KVIn, out *history.Value) (any, bool) { return written(kvValues(in, out, gone)) },
		Values:   func(in KVIn, out *history.Value) spec.ValueUse { return kvValues(in, out, gone) },
		Cells:    kvCells(members, gone),
		Texts:    kvTexts(),
		Avoids: func(in KVIn, out *history.Value) (any, bool) {
			if in.F == listedName || in.F == "exists" {
				return gone, out != nil && *out == history.True && gone == history.Null
			}
			return replaceNull(in.Value, gone), in.F == "cas" && out != nil && *out == history.False
		},
		Why:      func(s history.Value, in KVIn, out *history.Value) string { return kvWhy(s, in, out, gone) },
		Text:     kvText,
		Describe: func(s history.Value) string { return orNull(s, "absent") },

		Refusable: returnsValue[KVIn],
	}.Sealed()
}

// replaceNull maps every way to say "absent" to what an absent key reads as.
func replaceNull(v, gone history.Value) history.Value {
	if v == history.Null {
		return gone
	}
	return v
}

func kvApply(s history.Value, in KVIn, gone history.Value) (next, out history.Value, ok bool) {
	switch in.F {
	case "put":
		return replaceNull(in.Value, gone), history.Absent, true
	case "get":
		return s, s, true
	case "delete", "clear":
		return gone, history.Absent, true
	case answeredDelete:
		return gone, isPresent(s, in.Value, gone), true
	case "exists":
		return s, isPresent(s, in.To, gone), true
	case "replace":
		if isPresent(s, in.To, gone) == history.False {
			return s, history.False, true
		}
		return replaceNull(in.Value, gone), history.True, true
	case listedName:
		return s, history.Bool(s != history.Null), true
	case "swap", "get-or-put":
		if in.F == "swap" || s == gone {
			return replaceNull(in.Value, gone), s, true
		}
		return s, s, true
	case "cas":
		if s == replaceNull(in.Value, gone) {
			return replaceNull(in.To, gone), history.True, true
		}
		return s, history.False, true
	case "append":
		if s == history.Null {
			return in.Value, history.Absent, true
		}
		tail, _ := in.Value.Str()
		longer, ok := s.Append(tail)
		return longer, history.Absent, ok
	case "add":
		if s == history.Null {
			return in.Value, in.Value, true
		}
		n, ok := decode.Sum(s, in.Value)
		return n, n, ok
	case "missed":
		text, _ := in.Value.Str()
		return s, history.Null, s == history.Null || !conditionOf(text).holds(in.To, s)
	case "list", "scan": // only a malformed or unanswered one gets here
		return s, history.Absent, true
	}
	panic(noSuch("kv", in.F))
}

// kvWhy says why an operation was refused while its key held s.
func kvWhy(s history.Value, in KVIn, out *history.Value, gone history.Value) string {
	if spansKeys(in) {
		return whyRowsAreWrong(in, out)
	}
	_, want, ok := kvApply(s, in, gone)
	if !ok || out == nil || want == history.Absent {
		return ""
	}
	return shouldReturn(want.Label())
}

func kvReadOnly(in KVIn, out *history.Value, gone history.Value) bool {
	switch in.F {
	case "get", "missed", "list", "scan", "exists", listedName:
		return true
	case answeredDelete, "replace":
		return out != nil && *out == history.False
	case "cas":
		return replaceNull(in.Value, gone) == replaceNull(in.To, gone) || out != nil && *out == history.False
	case "swap", "get-or-put":
		use := exchangeValues(in, out, gone)
		return !use.Writing || use.Demanding && use.Demands == use.Writes
	case "append":
		// Only an absent key without a value of its own becomes "".
		return in.Value == history.String("") && gone != history.Null
	case "add":
		// Likewise it becomes 0, and adding 0 says 0 only where there was none or 0.
		zero := history.Int(0)
		return in.Value == zero && (gone != history.Null || out != nil && *out != zero)
	}
	return false
}

// kvValues is what the key must hold, and holds afterwards. An append or add takes what
// it finds, so it names neither. Nor does a delete that found some value, or a replace that was not refused, since
// they do not write in every state.
func kvValues(in KVIn, out *history.Value, gone history.Value) (use spec.ValueUse) {
	switch {
	case in.F == "put":
		use.Writes, use.Writing = replaceNull(in.Value, gone), true
	case in.F == "get" && out != nil:
		use.Demands, use.Demanding = *out, true
	case in.F == "swap" || in.F == "get-or-put":
		use = exchangeValues(in, out, gone)
	case in.F == "delete" || in.F == "clear" || in.F == answeredDelete && out == nil:
		use.Writes, use.Writing = gone, true
	case (in.F == answeredDelete || in.F == "exists" || in.F == "replace") && out != nil && *out == history.False:
		use.Demands, use.Demanding = gone, true
	case in.F == "cas" && (out == nil || *out == history.True):
		use = spec.ValueUse{Demands: replaceNull(in.Value, gone), Writes: replaceNull(in.To, gone), Demanding: true, Writing: true}
	}
	return use
}

// kvTexts: an append to an absent key leaves its piece.
func kvTexts() *spec.Texts[KVIn] {
	return &spec.Texts[KVIn]{
		Piece: func(in KVIn) (string, bool) {
			piece, _ := in.Value.Str()
			return piece, in.F == "append"
		},
		Text: func(held any) (string, bool) {
			v := held.(history.Value)
			text, _ := v.Str()
			return text, v == history.Null || v.Kind() == history.KindString
		},
		Held:   func(text string) any { return history.String(text) },
		Absent: history.Null,
	}
}

func kvText(in KVIn, out *history.Value) string {
	switch in.F {
	case "get":
		return answered(cmp.Or(in.Value.Label(), "get"), out, "absent")
	case "missed":
		return "list = no row where " + decode.BareName(in.Value)
	case "list", "scan":
		return rangeCallText(in, out)
	case "delete", "clear":
		return in.F
	case answeredDelete:
		return presenceText("delete", out)
	case listedName:
		return presenceText("list", out)
	case "exists":
		return answered("exists", out, "null")
	case "replace":
		return answered("replace "+in.Value.Label(), out, "null")
	case "swap", "get-or-put":
		return exchangeText(in, out)
	case "cas":
		return answered("cas "+orNull(in.Value, "absent")+" to "+orNull(in.To, "absent"), out, "null")
	case "add":
		return answered("add "+in.Value.Label(), out, "null")
	}
	return in.F + " " + in.Value.Label()
}

// initialUnderLabel finds the key with this label among the members of an initial value, null when it
// is not there; the very key wins over one that only means it.
func initialUnderLabel(members []history.Member, label string) history.Value {
	found := history.Null
	if len(members) == 0 { // this saves parsing the label
		return found
	}
	key := history.ParseLabel(label)
	for _, m := range members {
		if m.Key == key {
			return m.Value
		}
		if canMeanKey(m.Key, key) {
			found = m.Value
		}
	}
	return found
}

// canMeanKey reports whether name, written in an initial value, means the key. A
// JSON object can only name keys by strings, so there "x" also means the
// keyword :x, and "7" the integer.
func canMeanKey(name, key history.Value) bool {
	if name == key || name.Kind() != history.KindString {
		return name == key
	}
	word, _ := name.Str()
	return (key.Kind() == history.KindKeyword || decode.IsInt(key)) && decode.BareName(key) == word
}

// kvInput returns the Input of the operation f, which has one argument.
func kvInput(f string) func(history.Value) (KVIn, string) {
	return func(v history.Value) (KVIn, string) { return KVIn{F: f, Value: v}, "" }
}

func kvOps() []decode.Operation[KVIn, history.Value] {
	add := func(n history.Value) KVIn { return KVIn{F: "add", Value: n} }
	return slices.Concat([]decode.Operation[KVIn, history.Value]{{
		OpDoc: OpDoc{F: "put", Aliases: []string{"write", "set", "store"}},
		Takes: decode.Anything.Noting("null deletes the key"), Input: kvInput("put"), Returns: decode.Done,
	}, {
		OpDoc: OpDoc{F: "get", Aliases: []string{"read", "load", "fetch", "lookup"}},
		Takes: decode.Nothing, Input: decode.Always(Get()),
		Returns: decode.Anything.Noting("null when the key is absent"), NilRead: true,
	}, {
		OpDoc: OpDoc{F: "append"},
		Takes: decode.Text.Noting("an absent key counts as empty"), Input: kvInput("append"), Returns: decode.Done,
	}, deleteOp(), {
		OpDoc: OpDoc{F: "cas", Aliases: []string{"compare-and-set", "compare-and-swap"}},
		Takes: swapShape.Noting("from null means absent"), Input: fromPair(CasKey), Returns: decode.KeySwapAnswer,
		Asks: decode.WhetherDone, Completion: decode.CompletionIsSuccess,
	}, {
		OpDoc: OpDoc{F: "add", Aliases: []string{"add-and-get"}},
		Takes: decode.Integer, Input: decode.From(add),
		Returns: decode.Integer.Noting("the sum, in which an absent key counts as 0"), Completion: decode.CompletionMayEcho,
	}}, decode.Increments(add), putIfAbsent(CasKey), presenceOps(), exchangeOps(), rangeOps())
}

func kvEntry() Entry {
	return withRanges(entry(Entry{
		Name: "kv",
		Doc:  "A key-value store; each key is a separate object.",
		Initial: "The store starts empty. To change that, give --init an object with the value of each key. " +
			"If a read of an absent key returns a default, such as 0, give --init that value instead.",
		fromUnknown: eraseRegisters[KVIn],
		prepare:     readNumbersAsText,
		Traits: traits.Of{Family: traits.Computed, Retention: traits.KeepsLatest,
			Inference: traits.Inference{AnyValue: true, Ties: []traits.Tie{
				{Stage: traits.ByValues, YieldsTo: "counter"}, // an absent key reads as null, a new counter as 0
				{YieldsTo: "register"}, {YieldsTo: "cas-register"},
			}}},
		Keyed: true, hasPlainWrites: true,
	}, kvOps(), func(initial history.Value) (spec.Model[history.Value, KVIn, history.Value], error) {
		return KV(initial), nil
	}))
}
