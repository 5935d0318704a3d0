package ingest

import (
	"pinyon/engine/history"
	"pinyon/internal/opname"
)

// The register test of jepsen-io/etcd has values [version value], where etcd
// counts the versions of a key: a read is called with [nil nil], a write with
// [nil 2] and a cas with [nil [2 3]], and the answers fill in the version.

// unread is what its reads are called with.
const unread history.Literal = "[null,null]"

// takeVersions makes the versions of such a history hints, and leaves the
// values: the model checks those, and an oracle the versions.
func (b *builder) takeVersions() {
	if b.versioned = b.looksVersioned(); !b.versioned {
		return
	}
	versionOracle := []string{"key-version:idle-writes=new"} // as in etcd, every write raises the version
	for i := range b.events.N {
		ev := b.events.At(i)
		if b.clients.get(ev.Process) == nil {
			continue
		}
		p := Split(b.untupled(ev))
		version, isInt := p.Key.Value().Int64()
		if !p.ok || !isInt && p.Key != history.NullLiteral {
			continue // an error in place of the value
		}
		if b.keyed {
			ev.Value = "[" + Split(ev.Value).Key + "," + p.Value + "]"
		} else {
			ev.Value = p.Value
		}
		if isInt {
			ev.Also("version", history.Int(version))
			b.h.Header.Oracles = versionOracle
		}
	}
}

// looksVersioned reports whether every call has the form above, and some answer has
// a version or some call is a read.
func (b *builder) looksVersioned() bool {
	for i := int32(0); i < b.events.N && !b.notVersioned; i++ {
		ev := b.events.At(i)
		if ev.Kind != EvInvoke && ev.Kind != EvOK || b.clients.get(ev.Process) == nil {
			continue
		}
		p := Split(b.untupled(ev))
		_, isInt := p.Key.Value().Int64()
		kind := b.src.resolve(ev.F).Kind
		switch {
		case !p.ok || p.Key != history.NullLiteral && !(isInt && ev.Kind == EvOK),
			ev.Kind == EvInvoke && kind.Finds() && p.Value != history.NullLiteral,
			ev.Kind == EvInvoke && kind == opname.Cas && !Split(p.Value).ok:
			b.notVersioned = true
		}
		b.anyVersion = b.anyVersion || isInt || ev.Kind == EvInvoke && kind.Finds()
	}
	return b.anyVersion && !b.notVersioned
}

// untupled is the value of an event without its key.
func (b *builder) untupled(ev *Event) history.Literal {
	if b.keyed {
		return Split(ev.Value).Value
	}
	return ev.Value
}
