package importers

import (
	"pinyon/engine/history"
)

// The register test of jepsen-io/etcd has values [version value], where etcd
// counts the versions of a key: a read is called with [nil nil], a write with
// [nil 2] and a cas with [nil [2 3]], and the answers fill in the version.

// unread is what its reads are called with.
var unread = history.Array(history.Null, history.Null)

// takeVersions makes the versions of such a history hints, and leaves the
// values: the model checks those, and an oracle the versions.
func (b *builder) takeVersions() {
	if !b.versioned() {
		return
	}
	versionOracle := []string{"key-version"}
	for i := range b.events.n {
		ev := b.events.at(i)
		if b.clients.get(ev.process) == nil {
			continue
		}
		p := split(b.untupled(ev))
		version, isInt := p.key.Int64()
		if !p.ok || !isInt && p.key != history.Null {
			continue // an error in place of the value
		}
		if b.keyed {
			ev.value = history.Array(split(ev.value).key, p.value)
		} else {
			ev.value = p.value
		}
		ev.forgetPair()
		if isInt {
			ev.also("version", history.Int(version))
			b.h.Header.Oracles = versionOracle
		}
	}
	b.rep.warn("values are [version value], as in Jepsen's test of etcd: the versions are hints for the oracle key-version")
}

// versioned reports whether every call has the form above, and some answer has
// a version or some call is a read.
func (b *builder) versioned() bool {
	answered := false
	for i := range b.events.n {
		ev := b.events.at(i)
		if ev.kind != evInvoke && ev.kind != evOK || b.clients.get(ev.process) == nil {
			continue
		}
		p := split(b.untupled(ev))
		_, isInt := p.key.Int64()
		switch {
		case !p.ok || p.key != history.Null && !(isInt && ev.kind == evOK):
			return false
		case ev.kind == evInvoke && (getters[ev.f] && p.value != history.Null || history.IsCas(ev.f) && !split(p.value).ok):
			return false
		}
		answered = answered || isInt || ev.kind == evInvoke && getters[ev.f]
	}
	return answered
}

// untupled is the value of an event without its key.
func (b *builder) untupled(ev *event) history.Value {
	if b.keyed {
		return split(ev.value).value
	}
	return ev.value
}
