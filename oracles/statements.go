package oracles

// This file lists what a document says, key by key. The list depends on neither a history nor a level. A check accounts
// for each item in its verdict.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// aboutPairs is what any hard order constrains: the order of the writes, and which of them a read saw.
const aboutPairs = order.AboutOrder | order.AboutReads

// statements returns one statement for each key of d, including those that have their defaults.
func (d *document) statements() []order.Statement {
	return slices.Concat(d.statementsOfOrder(), d.statementsOfFacts(), d.statementsOfDesign())
}

// keyStatement returns the statement that a key of a file has this value.
func keyStatement(key, value string, about order.Aspects) order.Statement {
	return order.Statement{Name: key, Text: key + ": " + value, About: about}
}

// inYAML returns one name as it is, and several as a list.
func inYAML(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return "[" + strings.Join(names, ", ") + "]"
}

func (d *document) statementsOfOrder() (list []order.Statement) {
	scope := "key"
	if d.shardHints != nil {
		scope = "{same: " + inYAML(d.shardHints) + "}"
	} else if d.allKeys {
		scope = "all"
	}
	list = append(list, keyStatement("scope", scope, order.AboutOrder))
	if d.orderBy != nil {
		list = append(list, d.orderBy.statements()...)
	}
	for _, p := range d.rules {
		s := keyStatement("hard", p.rule.Text, aboutPairs)
		if p.soft {
			s = keyStatement("soft", p.rule.Text, 0)
		}
		s.Name = p.place
		list = append(list, s)
	}
	return list
}

func (o *orderBy) statements() []order.Statement {
	by := inYAML(partNames(o.write))
	if o.read == nil {
		by = "{write: " + by + "}"
	} else if !slices.Equal(o.write, o.read) {
		by = "{write: " + by + ", read: " + inYAML(partNames(o.read)) + "}"
	}
	about := aboutPairs
	if o.soft {
		about = 0
	}
	list := []order.Statement{keyStatement("order_by", by, about), keyStatement("ties", namesOfTies[o.ties], about)}
	if o.soft {
		list = append(list, keyStatement("strength", "soft", 0))
	}
	if o.only != nil {
		list = append(list, keyStatement("only", "["+strings.Join(o.only, ", ")+"]", 0))
	}
	return list
}

// namesOfTies has the value of the key ties for each of the Ties.
var namesOfTies = []string{"concurrent", "write_before_read", "read_before_write"}

func (d *document) statementsOfFacts() (list []order.Statement) {
	add := func(key, value string, about order.Aspects, ofWrites, ofReads []string) {
		s := keyStatement(key, value, about)
		s.WriteHints = ofWrites
		s.ReadHints = ofReads
		s.ReachesFarBack = key == "unique" && !d.sortsByUnique() || key == readsFromRule && !d.readsFrom.grows
		s.IsOptional = d.inGo // a built-in oracle says by itself which of its hints it needs
		list = append(list, s)
	}
	if names := partNames(d.unique); d.except != nil {
		value := fmt.Sprintf("{of: %s, except: [%s]}", inYAML(names), strings.Join(d.except, ", "))
		add("unique", value, order.AboutOrder, names, nil)
	} else if d.unique != nil && d.design.hasBatches {
		add("unique", inYAML(names)+", except within a batch", order.AboutOrder, names, nil)
	} else if d.unique != nil {
		add("unique", inYAML(names), order.AboutOrder, names, nil)
	}
	if f := d.readsFrom; f != nil {
		value := fmt.Sprintf("{read: %s, write: %s}", f.read, f.write)
		add(readsFromRule, value, aboutPairs, []string{f.write}, []string{f.read})
	}
	if g := d.deps; g != nil {
		value := fmt.Sprintf("{replica: %s, inst: %s, deps: %s, seq: %s", g.replica, g.inst, g.deps, g.seq)
		if g.pos != "" {
			value += ", pos: " + g.pos
		}
		if g.executes != "" {
			value += ", executes: " + g.executes
		}
		add("deps", value+"}", aboutPairs, []string{g.replica, g.inst, g.deps, g.seq}, nil)
	}
	if s := d.staleness; s != nil {
		value := fmt.Sprintf("{write: %s, read: %s, entries: %d, time: %v}", s.write, s.read, s.entries, s.time)
		add("staleness", value, order.AboutOrder, []string{s.write}, []string{s.read})
	}
	if d.changes != "" {
		add("counts_changes", d.changes, order.AboutOrder|order.AboutNumbering, []string{d.changes}, nil)
	}
	return list
}

// sortsByUnique reports whether two writes that break unique have the same place in a hard order of all writes, and
// no read can share that place.
func (d *document) sortsByUnique() bool {
	if !d.hasHardOrderBy() || d.orderBy.only != nil {
		return false
	}
	isUnique := func(hint part) bool { return slices.Contains(partNames(d.unique), hint.name) }
	tiesWithReads := d.orderBy.read != nil && d.orderBy.ties == Concurrent
	return algo.All(d.orderBy.write, isUnique) && !tiesWithReads
}

// statementsOfDesign returns a statement for each setting that d has, with the value that is in force.
func (d *document) statementsOfDesign() (list []order.Statement) {
	add := func(setting, stated, assumed string, about order.Aspects) {
		if d.choices(setting) == nil {
			return
		}
		value := cmp.Or(stated, assumed+" (assumed)")
		s := order.Statement{Name: setting, Text: setting + "=" + value, About: about}
		s.IsOptional = setting == positions && !d.design.positionsAreStated
		if !d.inGo {
			s.Text = strings.ReplaceAll(setting, "-", "_") + ": " + value
		}
		list = append(list, s)
	}
	add(idleWrites, d.design.idleWrites, idleNew, order.AboutOrder|order.AboutNumbering)
	add(deletes, d.design.deletes, deletesContinue, order.AboutOrder|order.AboutNumbering)
	if d.design.positions == positionsOwn {
		add(positions, positionsOwn, "", order.AboutGaps)
	} else if d.design.positions != "" || d.unique == nil {
		add(positions, cmp.Or(d.design.positions, positionsShared), "", 0)
	}
	if d.design.reads == readsExact {
		add(readsSetting, readsExact, "", order.AboutReads|order.AboutPositions)
	} else {
		add(readsSetting, cmp.Or(d.design.reads, readsOrdered), "", order.AboutReads)
	}
	add(serialOrder, cmp.Or(d.design.serialOrder, serialSame), "", order.AboutOrder)
	return list
}

// statementsInWords returns the statements of a built-in oracle that is no document. Each is a rule of hard order,
// unless it begins with "soft:".
func statementsInWords(texts ...string) (list []order.Statement) {
	for _, text := range texts {
		s := order.Statement{Text: text}
		if !strings.HasPrefix(text, "soft:") {
			s.About = aboutPairs
		}
		list = append(list, s)
	}
	return list
}

// statementsOf returns the statements of the built-in oracle with this name, which is no document.
func statementsOf(name string) []order.Statement {
	const (
		byComponents = "hard: the components of the dependency graph are ordered by their dependencies"
		bySeq        = "hard: within a component, the lower seq comes first, and within a batch the lower pos"
	)
	switch name {
	case "epaxos":
		return statementsInWords(byComponents, bySeq)
	case "epaxos-revisited":
		return statementsInWords(byComponents+", but nothing waits for a read", bySeq,
			"soft: the lower timestamp comes first")
	case "epaxos-pairs":
		return statementsInWords("hard: if b depends on a, but not a on b, then a comes first",
			"hard: if each depends on the other, the lower seq comes first")
	case "erwin":
		return statementsInWords("hard: the append with the lower view comes first",
			"hard: within a view, an append comes first if its seqIdx is lower at every sequencer",
			"hard: an append comes before a read whose idx is at least its seqIdx at every sequencer",
			"soft: the order of the first sequencer")
	case "redis":
		return statementsInWords("hard: under one replid, the lower offset of a key comes first",
			"hard: a read saw the writes of its key that have a lower offset")
	case "skyros":
		return statementsInWords("hard: the lower view comes first",
			"hard: within a view, a write comes first if its DIdx is lower at the leader and at a supermajority",
			"hard: within a view, the read with the lower CIdx comes first",
			"soft: the order of DIdx at the leader")
	}
	return nil
}
