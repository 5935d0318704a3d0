package models

// This file says what the operations of the built-in models do to their objects (spec.Model.Effect), for the oracles.
// The effects of the other models follow from their descriptions for the fast paths.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/models/internal/decode"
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
	onKey.SeesPart = onKey.SpansKeys
	if !onKey.SpansKeys {
		onKey.Effect = w.oneKey.Effect(in.KVIn, out)
	}
	return history.Effect{Change: onKey.Change, Removal: history.Keeps, SeesPart: true, OnKey: onKey, Keys: storeKeys(in)}
}

// etcdEffect returns the effect of a request on the whole store. Granting or revoking a lease gets a revision only if
// it deletes keys. Every put is a change, because it raises the version of its key.
func etcdEffect(in EtcdIn, out *history.Value) history.Effect {
	answer := *cmp.Or(out, &history.Absent)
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
	effect := history.Effect{Removal: history.Keeps, SeesPart: true, Incidental: in.Lease != history.Absent}
	effect.Keys = etcdKeys(in, mayTakeThen, mayTakeElse)
	alwaysPuts := (!mayTakeThen || puts(in.Then)) && (!mayTakeElse || puts(in.Else))
	if alwaysPuts || deletedSome(answer) || slices.ContainsFunc(results, deletedSome) {
		effect.Change = history.Changes
	}
	return effect
}

// directoryEffect says only which directory an operation is about, since a rename makes one object of two.
func directoryEffect(in *dirIn, _ *dirOut) history.Effect {
	onKey := &history.KeyEffect{Key: in.dir, SpansKeys: in.f == "rename" && in.to.dir != in.dir}
	onKey.SeesPart = true
	return history.Effect{SeesPart: true, OnKey: onKey, Keys: directoryKeys(in)}
}

// versionedEffect returns the effect of an operation of versioned-kv. A put that succeeds raises the version.
func versionedEffect(in VersionedIn, out *Versioned) history.Effect {
	effect := history.Effect{SeesWhole: true}
	if in.F == "get" || out != nil && (out.Answer == versionError || out.Answer == noKey) {
		return effect
	}
	effect.MayBeRefused = out == nil
	effect.Removal = history.Keeps
	if in.F == "delete" {
		effect.Removal = history.Removes
	} else if out != nil {
		effect.Change = history.Changes
	}
	return effect
}

// effect returns the effect of an operation on one key of a cache. missesAreReads is true of cache:stale.
func (w cacheWrites) effect(in cacheIn, out *history.Value, missesAreReads bool) history.Effect {
	switch {
	case in.misses(out) && missesAreReads: // it fits any state, so it need not have seen the last write
		return history.Effect{SeesPart: true}
	case in.misses(out): // the entry was lost at some earlier time, and the get has only found that out
		return history.Effect{Incidental: true, Removal: history.Removes, Stores: history.Null}
	case in.stores(out) && (w != putsAtOnce || in.mayHaveHit): // it may have stored nothing
		return history.Effect{Incidental: true, Removal: history.Keeps}
	}
	return cacheValues(in, out).Effect()
}

// lockEffect returns the effect of the operation f on a lock or a semaphore.
func lockEffect(f string, out *history.Value) history.Effect {
	switch {
	case strings.HasPrefix(f, "acquire"):
		return history.Effect{Change: history.Changes, MayWait: true}
	case f == "release", out != nil && *out != history.False && !decode.IsNil(*out):
		return history.Effect{Change: history.Changes}
	}
	return history.Effect{MayBeRefused: out == nil}
}

func ownedEffect(in OwnedIn, out *history.Value) history.Effect { return lockEffect(in.F, out) }

// incidentalEffect is for a lock on which any operation may leave the store as it is. A client may count its reentrant
// holds by itself, and a hold with a time to live may have ended before its release.
func incidentalEffect[In any](In, *history.Value) history.Effect {
	return history.Effect{Incidental: true}
}

// leaseEffect returns the effect of an operation on a lease. Only a release by the holder certainly changes the store.
// A renewal moves a deadline, an acquire may wait or repeat a grant, and a write goes to another resource.
func leaseEffect(in leaseIn, out *history.Value) history.Effect {
	if in.f == "release" && out != nil && *out == history.True {
		return history.Effect{Change: history.Changes}
	}
	return history.Effect{Incidental: true}
}

// generationEffect says that a commit needs no number. It changes the model's state only if it was refused.
func generationEffect(in generationIn, _ *bool) history.Effect {
	return history.Effect{Incidental: in.f == "commit", SeesPart: true}
}
