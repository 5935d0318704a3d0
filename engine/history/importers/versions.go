package importers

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
	for i := range b.events.n {
		ev := b.events.at(i)
		if b.clients.get(ev.process) == nil {
			continue
		}
		p := split(b.untupled(ev))
		version, isInt := p.key.Value().Int64()
		if !p.ok || !isInt && p.key != history.NullLiteral {
			continue // an error in place of the value
		}
		if b.keyed {
			ev.value = "[" + split(ev.value).key + "," + p.value + "]"
		} else {
			ev.value = p.value
		}
		if isInt {
			ev.also("version", history.Int(version))
			b.h.Header.Oracles = versionOracle
		}
	}
}

// looksVersioned reports whether every call has the form above, and some answer has
// a version or some call is a read.
func (b *builder) looksVersioned() bool {
	for i := int32(0); i < b.events.n && !b.notVersioned; i++ {
		ev := b.events.at(i)
		if ev.kind != evInvoke && ev.kind != evOK || b.clients.get(ev.process) == nil {
			continue
		}
		p := split(b.untupled(ev))
		_, isInt := p.key.Value().Int64()
		kind := b.src.resolve(ev.f).kind
		switch {
		case !p.ok || p.key != history.NullLiteral && !(isInt && ev.kind == evOK),
			ev.kind == evInvoke && kind.Finds() && p.value != history.NullLiteral,
			ev.kind == evInvoke && kind == opname.Cas && !split(p.value).ok:
			b.notVersioned = true
		}
		b.anyVersion = b.anyVersion || isInt || ev.kind == evInvoke && kind.Finds()
	}
	return b.anyVersion && !b.notVersioned
}

// untupled is the value of an event without its key.
func (b *builder) untupled(ev *event) history.Literal {
	if b.keyed {
		return split(ev.value).value
	}
	return ev.value
}
