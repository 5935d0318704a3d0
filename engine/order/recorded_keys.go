package order

// This file is for models that make one object of several keys, as kv does for a history with a scan. View.Key then
// names the object. But the store still counts the versions of each key by itself, so an oracle needs the keys as they
// were recorded.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// hasObjectWith reports whether the effect of some operation of v passes a test that depends only on its model. So it
// asks about one operation of each object.
func hasObjectWith(v *history.View, test func(history.Effect) bool) bool {
	asked := make([]bool, len(v.KeyName))
	for op, object := range v.Key {
		if !asked[object] && test(v.Effect(int32(op))) {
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
	if v.Effects == nil || !hasObjectWith(v, func(e history.Effect) bool { return e.OnKey != nil }) {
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
			isJoined = isJoined || onKey.OnCells != nil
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
// WithRecordedKeys. Unless the oracle has AllKeys, the result orders only operations with the same recorded key, and
// only transactions that name a common cell.
func ByRecordedKeys(addOrder func(*history.View, *Rules) error) func(*history.View, *Rules) error {
	return func(v *history.View, r *Rules) error {
		joined := v
		if r.isPerKey {
			joined = withCellsAsKeys(v)
		}
		recorded, spanning := withRecordedKeys(joined)
		if recorded == joined || joined != v && len(spanning) == 0 && len(recorded.KeyName) == 1 {
			return addOrder(v, r)
		}
		before := *r
		r.View = recorded
		err := addOrder(recorded, r)
		r.View = before.View
		if r.isPerKey {
			r.limitToKeys(&before, recorded, spanning)
		}
		for i := len(before.Numberings); i < len(r.Numberings); i++ {
			if n := &r.Numberings[i]; r.isPerKey || !n.AllKeys {
				n.countByKey(recorded, spanning)
			}
		}
		return err
	}
}

// limitToKeys limits what r has gained since before to pairs with one key in the View recorded.
func (r *Rules) limitToKeys(before *Rules, recorded *history.View, spanning []int32) {
	spanning = slices.DeleteFunc(slices.Clone(spanning), func(op int32) bool { return !recorded.Hints.HasAny(op) })
	var groups [][]int32
	if slices.ContainsFunc(spanning, func(op int32) bool { return recorded.Effect(op).OnCells != nil }) {
		groups = sharingKeys(recorded, before.View.Key)
	}
	for _, added := range [][]Source{r.Hard[len(before.Hard):], r.Soft[len(before.Soft):]} {
		for i := range added {
			if groups != nil {
				added[i] = added[i].withinGroups(recorded, groups)
			} else {
				added[i].Relation = perKey(added[i].Relation, recorded)
			}
		}
	}
	logs := slices.Clone(r.Logs[len(before.Logs):])
	r.Logs = before.Logs
	for _, log := range logs {
		if log.OwnPositions {
			r.addLogOfEachKey(log, recorded)
		}
	}
	if groups != nil {
		r.Omit("its scope is one key, so it orders two transactions only if they name a common key, and checks nothing " +
			"else of one on several keys (if the hints order all keys, an oracle file needs scope: all)")
	} else if len(spanning) > 0 {
		r.Omit("it compares only operations on one key, so it does not order those on several, such as scans")
	}
}

// countByKey makes n keep a count for each key of the View recorded, in which the operations spanning have no place.
func (n *Numbering) countByKey(recorded *history.View, spanning []int32) {
	n.Place = slices.Clone(n.Place)
	n.RecordedKey = make([]int32, recorded.N)
	for _, op := range spanning {
		n.Place[op] = InNever
		n.RecordedKey[op] = -1
	}
	codes := map[int32]int32{} // without the many keys that recorded has for spanning
	for op, key := range recorded.Key {
		if n.RecordedKey[op] >= 0 {
			n.RecordedKey[op], _ = algo.Number(codes, key)
		}
	}
}

// Only a search can fit the pending writes of one object into several logs. Beyond these limits it may not finish.
const (
	maxOpsForSeveralLogs     = 1000
	maxPendingForSeveralLogs = 8
)

// addLogOfEachKey adds a log for each key of the View recorded that has a pending write. It is the given log without
// the operations of the other keys.
func (r *Rules) addLogOfEachKey(log Log, recorded *history.View) {
	var keys []int32
	for op := range int32(recorded.N) {
		if recorded.Info[op] && (recorded.Read == nil || !recorded.Read[op]) && !log.isExempt(op) {
			keys = append(keys, recorded.Key[op])
		}
	}
	if len(keys) > maxPendingForSeveralLogs || len(keys) > 0 && recorded.N > maxOpsForSeveralLogs {
		r.OmitFrom(GapsStatement, "the keys are checked as one large object, so the gaps in the numbers of each key are not used")
		return
	}
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		ofKey := log
		ofKey.Exempt = func(op int32) bool { return recorded.Key[op] != key || log.isExempt(op) }
		ofKey.Position = algo.Map(recorded.Positions(), func(op int32) int64 {
			if recorded.Key[op] != key {
				return InNever
			}
			return log.Position[op]
		})
		r.Logs = append(r.Logs, ofKey)
	}
}
