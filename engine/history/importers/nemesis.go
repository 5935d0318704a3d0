package importers

import (
	"strings"

	"pinyon/engine/history"
)

// demoteNemeses turns the events of fault injectors into notes. Jepsen logs them
// as :info, but some tests invoke them like operations.
//
// A process with a name instead of a number may still be a client, as in Knossos.
// It is a nemesis if it is called so, or if there are numbered clients and it
// neither completes anything nor invokes anything that a client might.
func (b *builder) demoteNemeses() error {
	suspects := map[history.Value]bool{}
	for i := range b.events.n {
		if ev := b.events.at(i); ev.kind != evInfo && ev.process != history.Absent && ev.process.Kind() != history.KindInt {
			suspects[ev.process] = true
		}
	}
	if len(suspects) == 0 || b.src.exact {
		return nil
	}
	clientOps := map[string]bool{}
	for i := range b.events.n {
		if ev := b.events.at(i); ev.kind == evInvoke && ev.process.Kind() == history.KindInt {
			clientOps[ev.f] = true
		}
	}
	for i := range b.events.n {
		ev := b.events.at(i)
		client := len(clientOps) == 0 || ev.kind == evOK || ev.kind == evFail || ev.kind == evInvoke && (clientOps[ev.f] || !namesFault(ev.f))
		switch {
		case ev.kind == evInfo || !suspects[ev.process] || strings.Contains(strings.ToLower(ev.process.Label()), "nemesis"):
		case b.partial && ev.kind == evInvoke && namesFault(ev.f):
			return errNeedsWhole // other batches have a say
		case client:
			delete(suspects, ev.process)
		}
	}
	for i := range b.events.n {
		if ev := b.events.at(i); suspects[ev.process] {
			ev.kind = evInfo
		}
	}
	return nil
}

// namesFault reports whether an operation is named like one of Jepsen's faults.
// Any other name is left for the model to accept or reject: dropping a client's
// pending write would cause a false violation.
func namesFault(f string) bool {
	for word := range strings.FieldsFuncSeq(f, func(r rune) bool { return r < 'a' || r > 'z' }) {
		switch word {
		case "start", "stop", "kill", "crash", "restart", "pause", "resume", "partition", "isolate", "heal", "clock", "bump", "strobe", "bitflip":
			return true
		}
	}
	return false
}
