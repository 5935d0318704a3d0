package order

// This file is for models that make one object of several keys, as kv does for a history with a scan. View.Key then
// names the object. But the store still counts the versions of each key by itself, so an oracle needs the keys as they
// were recorded.

import (
	"slices"

	"pinyon/engine/history"
)

// mayJoinKeys reports whether some object of v belongs to such a model. It asks about one operation of each.
func mayJoinKeys(v *history.View) bool {
	asked := make([]bool, len(v.KeyName))
	for op, object := range v.Key {
		if !asked[object] && v.Effect(int32(op)).OnKey != nil {
			return true
		}
		asked[object] = true
	}
	return false
}

// WithRecordedKeys returns v itself, unless the model has made one object of several keys. It then returns a View with
// the keys as they were recorded, in which an operation on several keys, such as a scan, has a key of its own.
func WithRecordedKeys(v *history.View) *history.View {
	recorded, _ := withRecordedKeys(v)
	return recorded
}

// withRecordedKeys is WithRecordedKeys, and also returns the operations on several keys.
func withRecordedKeys(v *history.View) (_ *history.View, spanning []int32) {
	if v.Effects == nil || !mayJoinKeys(v) {
		return v, nil
	}
	type keyOfObject struct {
		object int32
		name   string
	}
	recorded := *v
	recorded.Key = make([]int32, v.N)
	recorded.KeyName = nil
	codes := map[keyOfObject]int32{}
	isJoined := false
	for op, object := range v.Key {
		onKey := v.Effect(int32(op)).OnKey
		if onKey == nil {
			onKey = &history.KeyEffect{Key: v.KeyName[object]}
		}
		key := keyOfObject{object, onKey.Key}
		code, known := codes[key]
		if !known || onKey.SpansKeys {
			code = int32(len(recorded.KeyName))
			recorded.KeyName = append(recorded.KeyName, key.name)
		}
		recorded.Key[op] = code
		if onKey.SpansKeys {
			spanning = append(spanning, int32(op))
			continue
		}
		codes[key] = code
		isJoined = isJoined || key.name != v.KeyName[object]
	}
	if !isJoined {
		return v, nil
	}
	recorded.Effects = func(index int32, pending bool) history.Effect {
		onObject := v.Effects(index, pending)
		if onObject.OnKey == nil {
			return onObject
		}
		effect := onObject.OnKey.Effect
		effect.Refused = onObject.Refused
		return effect
	}
	return &recorded, spanning
}

// ByRecordedKeys takes the Order function of an oracle, and returns one that calls it with the View of
// WithRecordedKeys. Unless the oracle has AllKeys, the result orders only operations with the same recorded key.
func ByRecordedKeys(addOrder func(*history.View, *Rules) error) func(*history.View, *Rules) error {
	return func(v *history.View, r *Rules) error {
		recorded, spanning := withRecordedKeys(v)
		if recorded == v {
			return addOrder(v, r)
		}
		before := *r
		r.View = recorded
		err := addOrder(recorded, r)
		r.View = before.View
		if r.isPerKey {
			r.limitToKeys(&before, recorded, spanning)
		}
		// The conditions follow the model's object, and so cannot keep a count for each of its keys.
		numberings := len(r.Numberings)
		r.Numberings = slices.DeleteFunc(r.Numberings, func(n Numbering) bool { return r.isPerKey || !n.AllKeys })
		if len(r.Numberings) < numberings {
			r.Omit("the keys are checked as one object, so it does not test which writes may repeat or lower a number")
		}
		return err
	}
}

// limitToKeys limits what r has gained since before to pairs with one key in the View recorded.
func (r *Rules) limitToKeys(before *Rules, recorded *history.View, spanning []int32) {
	for _, added := range [][]Source{r.Hard[len(before.Hard):], r.Soft[len(before.Soft):]} {
		for i := range added {
			added[i].Relation = perKey(added[i].Relation, recorded)
		}
	}
	if slices.ContainsFunc(r.Logs[len(before.Logs):], func(log Log) bool { return log.OwnPositions }) {
		r.Omit("the keys are checked as one object, so the gaps in the numbers of each key are not used")
	}
	r.Logs = before.Logs
	for _, hint := range recorded.Hints {
		if slices.ContainsFunc(spanning, hint.Has) {
			r.Omit("it compares only operations on one key, so it does not order those on several, such as scans")
			return
		}
	}
}
