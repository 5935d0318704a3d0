package levels

import (
	"fmt"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// levelFile is a level per operation as its file says it.
type levelFile struct {
	strictyaml.File
	name    string
	fields  rule.Fields
	classes []class

	mutex      sync.Mutex
	boundTo    *history.View // the last argument of conditionsOn
	conditions []*rule.Bound // its result
}

// class is one line of operations: whom it is about, and what it promises.
type class struct {
	when *rule.Rule
	what Entitlement
}

// LoadLevel implements consistency.LoadLevel.
func LoadLevel(path string, data []byte) (Level, error) {
	f := &levelFile{File: strictyaml.File{Path: path, Data: data, What: "a level", Has: "the keys level, version and operations"}}
	root, err := f.Parse()
	if err != nil {
		return Level{}, err
	}
	if err := f.read(root); err != nil {
		return Level{}, err
	}
	entitled := func(v *history.View, x int32) Entitlement { return f.entitlementOf(firstMatch(f.conditionsOn(v), x)) }
	l := perOperation(f.name, entitled, f.entitlementsIn)
	l.file = f
	l.Order = f.ordering(l.Order)
	l.Text = string(data)
	return l, nil
}

// ordering is the order of the level, with a look at what the classes ask.
func (f *levelFile) ordering(inner func(v *history.View, r *order.Rules) error) func(v *history.View, r *order.Rules) error {
	return func(v *history.View, r *order.Rules) error {
		conditions := make([]*rule.Bound, len(f.classes))
		for k, c := range f.classes {
			b, err := c.when.Bind(v)
			if err != nil {
				return err
			}
			conditions[k] = b
		}
		// An operation that matches no class must be linearizable, so a missing hint cannot hide its violation. In a
		// later class it may be promised less than was meant.
		for k, b := range conditions {
			lacking := algo.Count(v.Positions(), func(x int32) bool {
				if b.Eval(x, x) != rule.Unknown {
					return false
				}
				matched := firstMatch(conditions, x)
				return k < matched && matched < len(conditions)
			})
			if lacking > 0 {
				r.Notice("%d of %d operations lack a hint that class %d of level %s uses, so they fall into a later class",
					lacking, v.N, k+1, f.name)
			}
		}
		return inner(v, r)
	}
}

func (f *levelFile) read(root *strictyaml.Node) (err error) {
	if root.Form != strictyaml.Table {
		return f.At(root, "a level must be a mapping (level, version, fields, operations), got %s", root.Form)
	}
	if err := f.KnownKeys(root, "a level", "level", "version", "fields", "operations"); err != nil {
		return err
	}
	name, version, ops := root.Get("level"), root.Get("version"), root.Get("operations")
	for _, k := range []struct {
		n    *strictyaml.Node
		what string
	}{{name, "level (the level's name)"}, {version, "version"}, {ops, "operations (the list of classes)"}} {
		if k.n == nil {
			return f.At(root, "missing key %s", k.what)
		}
	}
	if f.name, err = f.Word(name, "the level's name"); err != nil {
		return err
	}
	if err := f.ownName(name); err != nil {
		return err
	}
	if version.Form != strictyaml.Scalar || version.Tag != "!!int" || version.Text != "1" {
		return f.At(version, "the version must be 1")
	}
	if f.fields, err = rule.ReadFields(&f.File, root.Get("fields")); err != nil {
		return err
	}
	if ops.Form != strictyaml.List || len(ops.Items) == 0 {
		return f.At(ops, "operations must be a list of classes, each with the keys when, level and session")
	}
	for _, n := range ops.Items {
		c, err := f.class(n)
		if err != nil {
			return err
		}
		f.classes = append(f.classes, c)
	}
	return nil
}

// ownName keeps the names of levels apart.
func (f *levelFile) ownName(n *strictyaml.Node) error {
	if strings.Trim(f.name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") != "" {
		return f.At(n, "invalid level name %q: use only letters, digits, - _ and .", f.name)
	}
	for _, known := range append(Names(), "all", "osc", "rsc") {
		if f.name == known && known != sessionName && known != "eventual" { // files may have used these first
			return f.At(n, "%s is the name of another level", f.name)
		}
	}
	return nil
}

func (f *levelFile) class(n *strictyaml.Node) (c class, err error) {
	if n.Form != strictyaml.Table {
		return c, f.At(n, "a class must be a mapping (when, level, session), got %s", n.Form)
	}
	if err := f.KnownKeys(n, "a class", "when", "level", "session"); err != nil {
		return c, err
	}
	when, level := n.Get("when"), n.Get("level")
	if when == nil || level == nil {
		return c, f.At(n, "a class needs both when and level")
	}
	if c.when, err = rule.ReadCondition(&f.File, when, "when", f.fields); err != nil {
		return c, err
	}
	if !c.when.OnlyA() {
		return c, f.At(when, "the condition of a class can only use a, not b")
	}
	name, err := f.Word(level, "level")
	if err != nil {
		return c, err
	}
	if c.what, err = LookupEntitlement(name); err != nil {
		return c, f.At(level, "%v", err)
	}
	session := n.Get("session")
	if session == nil {
		return c, nil
	}
	if _, hasPromise := c.what.Promised(); hasPromise {
		return c, f.At(session, "a class with max-staleness takes no key session; remove it. Such a read follows its "+
			"session only if you add +monotonic-reads or +read-your-writes to the level")
	}
	word, err := f.Word(session, "session")
	switch {
	case err != nil:
		return c, err
	case word != "keep" && word != "drop":
		return c, f.At(session, "session must be keep or drop, got %s", word)
	}
	c.what.Sessionless = word == "drop"
	return c, nil
}

// conditionsOn returns the conditions of the classes, bound to v.
func (f *levelFile) conditionsOn(v *history.View) []*rule.Bound {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.boundTo == v {
		return f.conditions
	}
	var fresh []*rule.Bound
	for _, c := range f.classes {
		b, err := c.when.Bind(v)
		if err != nil {
			panic(fmt.Errorf("a class of %s: %w", f.name, err))
		}
		fresh = append(fresh, b)
	}
	f.boundTo = v
	f.conditions = fresh
	return fresh
}

func isTrueOf(condition *rule.Bound, x int32) bool { return condition.Eval(x, x) == rule.True }

// firstMatch returns the index of the first condition that the operation x satisfies, or else len(conditions).
func firstMatch(conditions []*rule.Bound, x int32) int {
	for k, b := range conditions {
		if isTrueOf(b, x) {
			return k
		}
	}
	return len(conditions)
}

// entitlementOf takes a result of firstMatch.
func (f *levelFile) entitlementOf(class int) Entitlement {
	if class == len(f.classes) {
		return Entitlement{}
	}
	return f.classes[class].what
}

func (f *levelFile) entitlementsIn(v *history.View) func(x int32) Entitlement {
	conditions := f.conditionsOn(v)
	return func(x int32) Entitlement { return f.entitlementOf(firstMatch(conditions, x)) }
}
