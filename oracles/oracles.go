package oracles

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// ErrOwn is returned from an oracle's Order, wrapped, where the oracle orders
// an operation before itself or a pair both ways by one rule.
var ErrOwn = errors.New("this is a bug in the oracle, not in the store")

// Info describes a built-in oracle for people.
type Info struct {
	Name  string
	Doc   string   // one line, then what it rests on
	Hints []string // the hints that it reads
}

// builtin is one entry of the registry.
type builtin struct {
	Info
	oracle order.Oracle
}

// registry lists the built-in oracles by name.
func registry() []builtin {
	return []builtin{appliedIndex(), applied(appliedName, staleness{}), commitOrder(), epaxos(), epaxosPairs(),
		epaxosRevisited(), erwin(), etcd(), gryff(), holiPaxos(), keyVersion(), mongoDB(), nats(), postgres(), raft(),
		redis(), redisRaft(), skyros(), zooKeeper()}
}

// native makes an entry of the registry from what it adds, in order.
func native(name, doc string, hints []string, adds ...func(*history.View, *order.Rules) error) builtin {
	addAll := func(v *history.View, r *order.Rules) error {
		for _, add := range adds {
			if err := add(v, r); err != nil {
				return err
			}
		}
		return nil
	}
	return builtin{Info{name, doc, hints}, order.Oracle{
		Name: name, Order: addAll, Text: name, Hints: hints, Assumptions: assumptionsOf(name),
		Statements: statementsOf(name),
	}}
}

// numberedBy makes an entry of the registry from a document, for a store that numbers its operations.
func numberedBy(name, doc string, hints []string, d document) builtin {
	d.inGo = true
	d.knowsMarkers = true
	if d.positionsReads() {
		d.design.reads = readsExact
	}
	base := order.Oracle{Name: name, Text: name, Hints: hints, Assumptions: assumptionsOf(name)}
	return builtin{Info{name, doc, hints}, d.oracle(base)}
}

// Builtin returns the built-in oracles, sorted by name.
func Builtin() []order.Oracle {
	return algo.Map(registry(), func(b builtin) order.Oracle { return b.oracle })
}

// Infos describes the built-in oracles, in the order of Builtin.
func Infos() []Info {
	return algo.Map(registry(), func(b builtin) Info { return b.Info })
}

// Lookup returns the built-in oracle called name. The name may be followed by settings that state the store's design,
// as in "key-version:idle-writes=new,deletes=restart", and that of applied-staleness by bounds, as in
// "applied-staleness:k=3,t=100ms".
func Lookup(name string) (order.Oracle, error) {
	base, settings := splitSettings(name)
	o, err := lookupWithoutSettings(base)
	if err != nil || settings == nil {
		return o, err
	}
	if o.WithSettings == nil {
		return order.Oracle{}, fmt.Errorf("invalid oracle %q: %s has no settings", name, base)
	}
	if o, err = o.WithSettings(settings); err != nil {
		return order.Oracle{}, fmt.Errorf("invalid oracle %q: %w", name, err)
	}
	for i, setting := range settings {
		key, _, _ := strings.Cut(setting, "=")
		if slices.ContainsFunc(settings[:i], func(earlier string) bool { return strings.HasPrefix(earlier, key+"=") }) {
			return order.Oracle{}, fmt.Errorf("invalid oracle %q: %s is given twice", name, key)
		}
	}
	return o, nil
}

// splitSettings takes the settings off the name of an oracle. The bounds of applied-staleness stay in the name.
func splitSettings(name string) (base string, settings []string) {
	base, list, hasList := strings.Cut(name, ":")
	if !hasList {
		return name, nil
	}
	var bounds []string
	for item := range strings.SplitSeq(list, ",") {
		if name, _, _ := strings.Cut(item, "="); base == appliedName && !slices.Contains(designSettings, name) {
			bounds = append(bounds, item)
		} else {
			settings = append(settings, item)
		}
	}
	if bounds != nil {
		base += ":" + strings.Join(bounds, ",")
	}
	return base, settings
}

func lookupWithoutSettings(name string) (order.Oracle, error) {
	var names []string
	if strings.HasPrefix(name, appliedName+":") {
		return appliedStaleness(name)
	}
	for _, b := range registry() {
		if b.Name == name {
			return b.oracle, nil
		}
		names = append(names, b.Name)
	}
	return order.Oracle{}, fmt.Errorf("unknown oracle %q%s", name, rule.DidYouMean(name, names))
}
