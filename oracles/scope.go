package oracles

// This file implements scope, which says which operations an oracle compares: those of one key, all of them, or those
// of one shard. A shard is the operations that have the same values of some hints, whatever their keys.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/oracles/rule"
)

// scope reads the key scope: key, all, or {same: FIELDS}.
func (l *loader) scope(root *strictyaml.Node) error {
	n := root.Get("scope")
	if n == nil {
		return nil
	}
	if _, isField := l.doc.declared.Fields[n.Text]; isField && n.Text != "all" {
		return l.At(n, "to compare only operations with the same %s, write scope: {same: %[1]s}", n.Text)
	}
	if n.Form != strictyaml.Table {
		i, err := l.choice(root, "scope", "key", "all")
		l.doc.allKeys = i == 1
		return err
	}
	if err := l.table(n, "scope", "{same: shard}", "same"); err != nil {
		return err
	}
	fields := []*strictyaml.Node{n.Get("same")}
	if fields[0].Form == strictyaml.List && len(fields[0].Items) > 0 {
		fields = fields[0].Items
	}
	for _, f := range fields {
		if rule.IsBuiltin(f.Text) {
			return l.At(f, "scope takes hints, but %s is built in; record the shard as a hint", f.Text)
		}
		name, _, err := l.field(f, "scope")
		if err != nil {
			return err
		}
		l.doc.shardHints = append(l.doc.shardHints, name)
	}
	l.doc.allKeys = true
	for _, key := range []string{"deps", "counts_changes"} {
		if part := root.Get(key); part != nil {
			return l.At(part, "%s cannot be combined with a scope for shards", key)
		}
	}
	return nil
}

// scope divides the operations of one history into those that an oracle compares.
type scope struct {
	allKeys bool
	// shard numbers the shard of each operation, and is -1 if the operation does not say. It is nil without shards.
	shard []int32
	// moves says by key whether it has hints from several shards, or from an unknown one. These cannot be compared.
	moves []bool
}

// scopeIn returns the scope of d in v, and adds a notice to r if some operations name no shard.
func (d *document) scopeIn(v *history.View, r *order.Rules) scope {
	s := scope{allKeys: d.allKeys}
	if d.shardHints == nil {
		return s
	}
	s.shard = numberedTexts(v, func(op int32) (string, bool) { return d.identity(v, op, d.shardHints) })
	s.moves = make([]bool, len(v.KeyName))
	firstShard := slices.Repeat([]int32{-1}, len(v.KeyName))
	hints := d.sortedHints()
	var missing lackingCount
	for op := range int32(v.N) {
		key := v.Key[op]
		missing.add(v, op, s.shard[op] < 0)
		if firstShard[key] < 0 {
			firstShard[key] = s.shard[op]
		}
		has := func(name string) bool { return v.Hints[name].Has(op) }
		if (s.shard[op] < 0 || s.shard[op] != firstShard[key]) && slices.ContainsFunc(hints, has) {
			s.moves[key] = true
		}
	}
	missing.note(r, phrase.And(d.shardHints)+", so the oracle does not order them")
	return s
}

// within returns the group of each operation, as in order.Clock.Within.
func (s scope) within(v *history.View) []int32 {
	if s.allKeys {
		return s.shard
	}
	return v.Key
}

// groups returns the operations of each group.
func (s scope) groups(v *history.View) [][]int32 {
	if s.shard == nil {
		return orderedGroups(v, s.allKeys)
	}
	byShard := algo.GroupIndexes(v.N, s.shard)
	return byShard.NonEmpty()
}

// sameShard says whether a and b are in one shard. Without shards, that is always True.
func (s scope) sameShard(a, b int32) rule.Tri {
	switch {
	case s.shard == nil:
		return rule.True
	case s.shard[a] < 0 || s.shard[b] < 0:
		return rule.Unknown
	case s.shard[a] != s.shard[b]:
		return rule.False
	}
	return rule.True
}

// limit divides the groups of a clock, which may be nil, by shard.
func (s scope) limit(v *history.View, within []int32) []int32 {
	if s.shard == nil {
		return within
	}
	if within == nil {
		return s.shard
	}
	groupIn := func(groups []int32) side {
		return func(op int32) (int64, bool) { return int64(groups[op]), groups[op] >= 0 }
	}
	return numbered(v, groupIn(within), groupIn(s.shard))
}

// keyMoves reports whether the hints of a key cannot all be compared with each other.
func (s scope) keyMoves(key int32) bool { return s.moves != nil && s.moves[key] }

// comparableByKey returns the places of the operations, with order.InNever for those whose key moves.
func (s scope) comparableByKey(v *history.View, place []int64) []int64 {
	if !slices.Contains(s.moves, true) {
		return place
	}
	place = slices.Clone(place)
	for op, key := range v.Key {
		if s.moves[key] {
			place[op] = order.InNever
		}
	}
	return place
}
