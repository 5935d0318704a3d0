package interpret

// This file tells which of the calls that --ignore has left out may have changed something.

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/opname"
	"pinyon/models"
)

// IgnoredWrite is an operation that was left out, and is not known to be a read.
type IgnoredWrite struct {
	F string
	// Keys has the keys of its calls. The key "" stands for any.
	Keys map[string]bool
	// IsUnknown says that no model knows the operation, and that its name says nothing either.
	IsUnknown bool
}

// wordsOfWrites are words in the names of operations that change data, but that no model may be able to decode.
const wordsOfWrites = "put set write insert create add append push pop update upsert replace patch post merge swap " +
	"incr increment decr decrement delete del remove unlink expire evict invalidate purge clear reset truncate drop " +
	"drain rename move copy restore mset setex getdel flushall flushdb"

// addKeysIn adds each string in the input of a call, because it may name a further key, such as the target of a rename.
func (w IgnoredWrite) addKeysIn(in history.Value) {
	if in.Kind() == history.KindString && in != history.String("") {
		w.Keys[in.Label()] = true
	}
	elements, _ := in.Elems()
	for _, element := range elements {
		w.addKeysIn(element)
	}
	members, _ := in.Members()
	for _, member := range members {
		w.addKeysIn(member.Value)
	}
}

// IgnoredWrites returns those operations, sorted by name.
func (input *Input) IgnoredWrites(model models.Entry) (writes []IgnoredWrite) {
	for _, name := range algo.SortedKeys(input.ignored) {
		calls := input.unfiltered.Select(input.ignored[name])
		write := IgnoredWrite{F: name, Keys: map[string]bool{}}
		v, parts := input.decodeAlone(model, calls)
		// Another model may know the operation, as counter knows an increment that kv does not.
		for others := models.All(); v == nil && len(others) > 0; others = others[1:] {
			v, parts = input.decodeAlone(others[0], calls)
		}
		if v == nil || v.Read == nil {
			kind := opname.KindOf(name)
			if kind == opname.Read || kind == opname.Scan {
				continue
			}
			write.IsUnknown = v == nil && kind == opname.Other && !logtext.HasWord(name, wordsOfWrites)
			v = history.NewView(calls)
			parts = calls
		}
		for _, x := range v.Positions() {
			if v.Read != nil && (v.Read[x] || v.Idle[x]) {
				continue
			}
			if onKey := v.Effect(x).OnKey; onKey != nil && onKey.SpansKeys {
				write.Keys[""] = true
			}
			write.Keys[parts.Key(int(v.Ops[x]))] = true
			write.addKeysIn(parts.In(int(v.Ops[x])))
		}
		writes = append(writes, write)
	}
	return writes
}

// decodeAlone returns the View that the model makes of some calls, or nil if it cannot decode them. The View is of
// parts, in which a call on several keys may have been divided.
func (input *Input) decodeAlone(model models.Entry, calls *history.Raw) (v *history.View, parts *history.Raw) {
	_ = spec.Guarded(func() (err error) {
		parts, err = model.Spread(calls, input.DecodingOptions())
		if err != nil {
			return err
		}
		s, err := model.Bind(parts, input.DecodingOptions())
		if err == nil {
			v = s.View
		}
		return err
	})
	return v, parts
}
