package oracles

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history/strictyaml"
	"pinyon/oracles/rule"
)

func (l *loader) countsChanges(root *strictyaml.Node) (err error) {
	n := root.Get("counts_changes")
	if n == nil {
		return nil
	}
	if !l.doc.allKeys {
		return l.At(n, "counts_changes requires scope: all")
	}
	l.doc.changes, _, err = l.field(n, "counts_changes", rule.Int)
	return err
}

// design reads idle_writes, deletes and positions. It must run last, since their values and defaults depend on the
// other keys.
func (l *loader) design(root *strictyaml.Node) (err error) {
	d := &l.doc
	if d.changes != "" {
		d.design = etcdDesign
		d.writeNumbers = numberLine(d.changes, d.changes)
	} else if d.unique != nil { // that says in so many words that no write keeps the number of another
		d.design.idleWrites = idleNew
	}
	if n := root.Get("idle_writes"); n != nil && d.changes != "" {
		return l.At(n, "counts_changes already says which writes get a new number; remove either that or idle_writes")
	}
	if d.design.idleWrites, err = l.setting(root, idleWrites, d.design.idleWrites); err != nil {
		return err
	}
	if n := root.Get("serial_order"); n != nil && d.choices(serialOrder) == nil {
		return l.At(n, "serial_order requires a hard order_by, and scope: all")
	}
	if d.design.serialOrder, err = l.setting(root, serialOrder, ""); err != nil {
		return err
	}
	if d.design.deletes, err = l.setting(root, deletes, d.design.deletes); err != nil {
		return err
	}
	if n := root.Get(readsSetting); n != nil && !d.positionsReads() {
		return l.At(n, "reads requires a hard order_by that orders reads, and ties: write_before_read")
	}
	if d.design.reads, err = l.setting(root, readsSetting, readsOrdered); err != nil {
		return err
	}
	if n := root.Get("positions"); n != nil && n.Text == positionsOwn && d.whyNoGaps() != "" {
		return l.At(n, "positions cannot be own, because %s", d.whyNoGaps())
	}
	if n := root.Get("positions"); n != nil && n.Text == positionsBatches && d.unique != nil {
		return l.At(n, "the writes of a batch share a number, but unique forbids that; remove one of the two")
	}
	d.design.positions, err = l.setting(root, positions, "")
	d.design.hasBatches = d.meansBatches(d.design.positions)
	d.design.positionsAreStated = true
	return err
}

// setting returns the value of a setting, which is "" for unknown, or byDefault if the file does not have its key.
func (l *loader) setting(root *strictyaml.Node, name, byDefault string) (string, error) {
	key := strings.ReplaceAll(name, "-", "_")
	n := root.Get(key)
	if n == nil {
		return byDefault, nil
	}
	values := l.doc.choices(name)
	if values == nil {
		return "", l.At(n, "%s requires a hard order_by", key)
	}
	chosen, err := l.choice(root, key, append(values, "unknown")...)
	if err != nil || chosen == len(values) {
		return "", err
	}
	return values[chosen], nil
}

func (l *loader) unique(root *strictyaml.Node) (err error) {
	n := root.Get("unique")
	if n == nil {
		return nil
	}
	if n.Form == strictyaml.Table {
		if err = l.table(n, "unique", "{of: revision, except: [compact]}", "of", "except"); err != nil {
			return err
		}
		if l.doc.except, err = l.names(n.Get("except"), "except"); err != nil {
			return err
		}
		n = n.Get("of")
	}
	if n.Form == strictyaml.Table || n.Form == strictyaml.List && len(n.Items) == 0 {
		return l.At(n, "unique takes a field, a list of fields, or {of: field, except: [name]}")
	}
	fields := []*strictyaml.Node{n}
	if n.Form == strictyaml.List {
		fields = n.Items
	}
	for _, f := range fields {
		name, typ, err := l.field(f, "unique")
		if err != nil {
			return err
		}
		l.doc.unique = append(l.doc.unique, part{name, typ})
	}
	return nil
}

// table checks that the node has exactly the given keys.
func (l *loader) table(n *strictyaml.Node, what, example string, keys ...string) error {
	if n.Form != strictyaml.Table {
		return l.At(n, "%s must be a mapping, e.g. %s, got %s", what, example, n.Form)
	}
	if err := l.KnownKeys(n, what, keys...); err != nil {
		return err
	}
	for _, k := range keys {
		if n.Get(k) == nil {
			return l.At(n, "%s must have the form %s; %s is missing", what, example, k)
		}
	}
	return nil
}

// field reads the name of a declared field.
func (l *loader) field(n *strictyaml.Node, what string, types ...rule.Type) (string, rule.Type, error) {
	name, err := l.Word(n, "a field of "+what)
	if err != nil {
		return "", 0, err
	}
	typ, ok := l.doc.declared.Fields[name]
	if !ok {
		known := slices.Collect(maps.Keys(l.doc.declared.Fields))
		return "", 0, l.At(n, "undeclared field %s%s; declare it under fields, e.g. {%s: int}", name, rule.DidYouMean(name, known), name)
	}
	if len(types) > 0 && !slices.Contains(types, typ) {
		wanted := types[0].String()
		if slices.Contains(types[1:], rule.Str) {
			wanted += " or " + rule.Str.String()
		}
		return "", 0, l.At(n, "%s needs %s here, but %s is %s", what, wanted, name, typ)
	}
	return name, typ, nil
}

func (l *loader) readsFrom(root *strictyaml.Node) (err error) {
	n := root.Get("reads_from")
	if n == nil {
		return nil
	}
	if err = l.table(n, "reads_from", "{read: mod_revision, write: revision}", "read", "write"); err != nil {
		return err
	}
	f := &readsFrom{}
	if f.write, f.read, err = l.writeAndRead(n, "reads_from", rule.Int, rule.Position, rule.Str); err != nil {
		return err
	}
	o := l.doc.orderBy
	f.grows = o != nil && !o.soft && len(o.write) == 1 && o.write[0].name == f.write && o.only == nil
	l.doc.readsFrom = f
	return nil
}

// writeAndRead reads the keys write and read of n, which name two hints that are compared with each other.
func (l *loader) writeAndRead(n *strictyaml.Node, what string, types ...rule.Type) (write, read string, err error) {
	if read, _, err = l.field(n.Get("read"), what, types...); err != nil {
		return "", "", err
	}
	if write, _, err = l.field(n.Get("write"), what, types...); err != nil {
		return "", "", err
	}
	if !l.sameType(write, read) {
		return "", "", l.At(n.Get("read"), "the write and read fields of %s must have the same type", what)
	}
	return write, read, nil
}

// sameType reports whether two fields are declared alike.
func (l *loader) sameType(a, b string) bool {
	d := l.doc.declared
	return d.Fields[a] == d.Fields[b] && l.doc.notationOf(a).ComparesWith(l.doc.notationOf(b))
}

func (l *loader) deps(root *strictyaml.Node) (err error) {
	n := root.Get("deps")
	if n == nil {
		return nil
	}
	keys := []string{"replica", "inst", "deps", "seq"}
	for _, optional := range []string{"pos", "executes"} {
		if n.Form == strictyaml.Table && n.Get(optional) != nil {
			keys = append(keys, optional)
		}
	}
	if err = l.table(n, "deps", "{replica: replica, inst: inst, deps: deps, seq: seq}", keys...); err != nil {
		return err
	}
	d := &depsNames{}
	if pos := n.Get("pos"); pos != nil {
		if d.pos, _, err = l.field(pos, "deps", rule.Int); err != nil {
			return err
		}
	}
	if executes := n.Get("executes"); executes != nil {
		if d.executes, err = l.Word(executes, "executes"); err != nil {
			return err
		}
		if d.executes != executesLikeEPaxos && d.executes != executesLikeRevisited {
			return l.At(executes, "executes must be %s or %s, got %q", executesLikeEPaxos, executesLikeRevisited, d.executes)
		}
	}
	for _, f := range []struct {
		key string
		to  *string
		typ rule.Type
	}{{"replica", &d.replica, rule.Int}, {"inst", &d.inst, rule.Int}, {"deps", &d.deps, rule.Ints}, {"seq", &d.seq, rule.Int}} {
		if *f.to, _, err = l.field(n.Get(f.key), "deps", f.typ); err != nil {
			return err
		}
	}
	l.doc.deps = d
	return nil
}

func (l *loader) staleness(root *strictyaml.Node) (err error) {
	n := root.Get("staleness")
	if n == nil {
		return nil
	}
	const example = "{write: index, read: applied, entries: 3, time: 100ms}"
	keys := []string{"write", "read"}
	if n.Form == strictyaml.Table {
		if err = l.KnownKeys(n, "staleness", "write", "read", "entries", "time"); err != nil {
			return err
		}
		// One of the two bounds is enough.
		if n.Get("entries") != nil {
			keys = append(keys, "entries")
		}
		if n.Get("time") != nil || n.Get("entries") == nil {
			keys = append(keys, "time")
		}
	}
	if err = l.table(n, "staleness", example, keys...); err != nil {
		return err
	}
	s := &staleness{}
	if s.write, s.read, err = l.writeAndRead(n, "staleness", rule.Int, rule.Position); err != nil {
		return err
	}
	if entries := n.Get("entries"); entries != nil {
		s.entries, err = strconv.ParseInt(entries.Text, 10, 64)
		if entries.Form != strictyaml.Scalar || entries.Tag != "!!int" || err != nil || s.entries < 0 {
			return l.At(entries, "entries must be a non-negative integer: how many log entries a read may lag")
		}
		if s.entries > 0 && !l.doc.counts(s.write) {
			return l.At(entries, "%s is written as %s, which does not count entries; give only time",
				s.write, l.doc.notationOf(s.write))
		}
	}
	if bound := n.Get("time"); bound != nil {
		if s.time, err = time.ParseDuration(bound.Text); bound.Form != strictyaml.Scalar || err != nil || s.time < 0 {
			return l.At(bound, "time must be a duration, e.g. 100ms or 0s: "+
				"how long a read may miss an acknowledged write")
		}
	}
	l.doc.staleness = s
	return nil
}
