package models

// This file says which keys an operation reads and writes (history.KeyUse), for the models whose object has several keys.
// For transactions and the bank, package spec derives that from their Cells.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// storeKeys returns the keys of an operation of kv, in a history that has scans.
func storeKeys(in *storeIn) *history.KeyUse {
	if spansKeys(in.KVIn) {
		return &history.KeyUse{Read: history.KeySet{Ranges: []history.KeyRange{in.Covering(in.rows)}}}
	}
	own := history.KeySet{Named: []history.Value{in.key}}
	return &history.KeyUse{Read: own, Written: own}
}

// directoryKeys returns the keys of an operation of namespace, which are the outermost directories of its paths.
func directoryKeys(in *dirIn) *history.KeyUse {
	own := history.KeySet{Named: []history.Value{history.String(in.source.root), history.String(in.target.root)}}
	return &history.KeyUse{Read: own, Written: own}
}

// etcdKeys returns the keys of a request, which may have taken these branches.
func etcdKeys(in EtcdIn, mayTakeThen, mayTakeElse bool) *history.KeyUse {
	use := &history.KeyUse{}
	if in.F == "lease-revoke" { // the request does not say which keys the lease had
		use.Written.Ranges = []history.KeyRange{history.EveryKey}
	}
	for _, comparison := range in.Compare.Slice() {
		addEtcdKeys(&use.Read, comparison.Key, comparison.End)
	}
	var ops []EtcdOp
	if mayTakeThen {
		ops = in.Then.Slice()
	}
	if mayTakeElse {
		ops = slices.Concat(ops, in.Else.Slice())
	}
	for _, op := range ops {
		if op.F == "range" {
			addEtcdKeys(&use.Read, op.Key, op.End)
		} else {
			addEtcdKeys(&use.Written, op.Key, op.End)
		}
	}
	return use
}

// addEtcdKeys adds to set the keys of an operation or a comparison with this Key and End.
func addEtcdKeys(set *history.KeySet, key, end history.Value) {
	if !isOfRange(end) {
		set.Named = append(set.Named, key)
		return
	}
	covered := &spec.Range{From: key, To: end}
	if end == history.String("\x00") {
		covered.To = history.Absent
	}
	set.Ranges = append(set.Ranges, covered.Covering(nil))
}

// joinedKeys is View.JoinedKeys for the mixture.
func (m *mixture) joinedKeys() [][]int32 {
	joinsKeys := func(group *spec.Subject) bool { return group != nil && group.View.JoinsKeys() }
	if m.view.Read == nil || !slices.ContainsFunc(m.groups, joinsKeys) {
		return nil
	}
	keys := make([][]int32, len(m.group))
	for x, index := range m.view.Ops {
		group, position := m.find(int32(x))
		keys[index] = group.View.KeysOf(position)
	}
	return keys
}
