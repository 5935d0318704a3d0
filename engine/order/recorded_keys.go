package order

// This file is for models that make one object of several keys, as kv does for a history with a scan. View.Key then
// names the object. But the store still counts the versions of each key by itself, so an oracle needs the keys as they
// were recorded.

import (
	"reflect"
	"slices"

	"pinyon/engine/history"
)

// joinedInput is the input of such a model.
type joinedInput interface {
	// RecordedKey returns the key of the operation, or false if it is about several.
	RecordedKey() (key string, ok bool)
	// EffectOnKey returns what the operation does to that key. out points to its output, or is nil.
	EffectOnKey(out any) history.Effect
}

// joinedCall returns the operation with this index in the history. The input is nil unless the model joins keys.
func joinedCall(v *history.View, index int32) (in joinedInput, out any) {
	if v.Typed == nil {
		return nil, nil
	}
	pointer, out := v.Typed(index)
	in, _ = reflect.ValueOf(pointer).Elem().Interface().(joinedInput)
	return in, out
}

// WithRecordedKeys returns v itself, unless the model has made one object of several keys. It then returns a View with
// the keys as they were recorded, in which an operation on several keys, such as a scan, has a key of its own.
func WithRecordedKeys(v *history.View) *history.View {
	recorded, _ := withRecordedKeys(v)
	return recorded
}

// withRecordedKeys is WithRecordedKeys, and also returns the operations on several keys.
func withRecordedKeys(v *history.View) (_ *history.View, spanning []int32) {
	recorded := *v
	recorded.Key = nil
	recorded.KeyName = nil
	codes := map[string]int32{}
	isJoined := false
	for op, index := range v.Ops {
		in, _ := joinedCall(v, index)
		if in == nil {
			return v, nil
		}
		name, hasKey := in.RecordedKey()
		code, known := codes[name]
		if !known || !hasKey {
			code = int32(len(recorded.KeyName))
			recorded.KeyName = append(recorded.KeyName, name)
		}
		recorded.Key = append(recorded.Key, code)
		if !hasKey {
			spanning = append(spanning, int32(op))
			continue
		}
		codes[name] = code
		isJoined = isJoined || name != v.KeyName[v.Key[op]]
	}
	if !isJoined {
		return v, nil
	}
	recorded.Effects = func(index int32, pending bool) history.Effect {
		in, out := joinedCall(v, index)
		if pending {
			out = nil
		}
		effect := in.EffectOnKey(out)
		effect.Refused = v.Effects(index, pending).Refused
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
