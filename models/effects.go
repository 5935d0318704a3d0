package models

// This file says what the operations of the key-value models do to their keys (spec.Model.Effect), for the oracles.
// The effects of most other models follow from their descriptions for the fast paths.

import (
	"slices"

	"pinyon/engine/history"
)

func registerEffect(in RegisterIn, out *history.Value) history.Effect {
	effect := registerValues(in, out).Effect()
	effect.SeesWhole = true
	return effect
}

// kvEffect returns the effect of an operation on one key. gone is what an absent key reads as.
func kvEffect(in KVIn, out *history.Value, gone history.Value) history.Effect {
	switch { // nearly all operations are one of these, and an oracle may ask about each
	case in.F == "get" && out != nil:
		return history.Effect{Finds: replaceNull(*out, gone), SeesWhole: true}
	case in.F == "put" && in.Value != history.Null:
		return history.Effect{Change: history.Writes, Removal: history.Keeps, Stores: in.Value}
	}
	// Under a default value, a put of that value is like a delete to the model. But the store keeps such a key, so
	// whether the key is written or removed goes by the values as they were recorded.
	asRecorded := kvValues(in, out, history.Null)
	succeeded := out == nil || *out == history.True
	switch {
	case in.F == "replace" && succeeded:
		asRecorded.Writes = in.Value
		asRecorded.Writing = true
	case in.F == answeredDelete && succeeded:
		asRecorded.Writes = history.Null
		asRecorded.Writing = true
	case in.F == "get-or-put" && out != nil && *out == gone:
		asRecorded = kvValues(in, nil, history.Null)
	}
	effect := asRecorded.Effect()
	effect.SeesWhole = true
	effect.Stores = replaceNull(effect.Stores, gone)
	effect.Finds = replaceNull(effect.Finds, gone)
	switch {
	case in.F == answeredDelete && out != nil && succeeded:
		effect.Change = history.Changes
	case in.F == "append" || in.F == "add":
		effect.Removal = history.Keeps
		effect.Change = history.Changes
		if in.Value == history.String("") || in.Value == history.Int(0) {
			effect.Change = history.Writes
		}
	}
	return effect
}

// effect returns the effect of an operation on the whole store, which is never removed, and has no one value.
func (w *wholeStore) effect(in *storeIn, out *history.Value) history.Effect {
	onKey := &history.KeyEffect{Key: in.key.Label(), SpansKeys: spansKeys(in.KVIn)}
	if !onKey.SpansKeys {
		onKey.Effect = w.oneKey.Effect(in.KVIn, out)
	}
	return history.Effect{Change: onKey.Change, Removal: history.Keeps, OnKey: onKey}
}

// etcdEffect returns the effect of a request on the whole store. Granting or revoking a lease gets a revision only if
// it deletes keys. Every put is a change, because it raises the version of its key.
func etcdEffect(in EtcdIn, out *history.Value) history.Effect {
	answer := history.Absent
	if out != nil {
		answer = *out
	}
	puts := func(branch List[EtcdOp]) bool {
		return slices.ContainsFunc(branch.Slice(), func(op EtcdOp) bool { return op.F == "put" })
	}
	deletedSome := func(result history.Value) bool {
		n, _ := result.Get("deleted").Int64()
		return n > 0
	}
	succeeded := answer.Get("succeeded")
	mayTakeThen := succeeded != history.False
	mayTakeElse := succeeded != history.True && (in.Compare.Len() > 0 || !mayTakeThen)
	results, _ := answer.Get("results").Elems()
	effect := history.Effect{Removal: history.Keeps, Incidental: in.Lease != history.Absent}
	alwaysPuts := (!mayTakeThen || puts(in.Then)) && (!mayTakeElse || puts(in.Else))
	if alwaysPuts || deletedSome(answer) || slices.ContainsFunc(results, deletedSome) {
		effect.Change = history.Changes
	}
	return effect
}

// directoryEffect says only which directory an operation is about, since a rename makes one object of two.
func directoryEffect(in *dirIn, _ *dirOut) history.Effect {
	return history.Effect{OnKey: &history.KeyEffect{Key: in.dir, SpansKeys: in.f == "rename" && in.to.dir != in.dir}}
}
