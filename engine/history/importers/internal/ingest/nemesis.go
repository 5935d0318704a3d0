package ingest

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
	for i := range b.events.N {
		if ev := b.events.At(i); ev.Kind != EvInfo && ev.Process != history.Absent && ev.Process.Kind() != history.KindInt {
			suspects[ev.Process] = true
		}
	}
	if len(suspects) == 0 || b.src.Exact {
		return nil
	}
	clientOps := map[string]bool{}
	for i := range b.events.N {
		if ev := b.events.At(i); ev.Kind == EvInvoke && ev.Process.Kind() == history.KindInt {
			clientOps[ev.F] = true
		}
	}
	for i := range b.events.N {
		ev := b.events.At(i)
		client := len(clientOps) == 0 || ev.Kind == EvOK || ev.Kind == EvFail || ev.Kind == EvInvoke && (clientOps[ev.F] || !namesFault(ev.F))
		switch {
		case ev.Kind == EvInfo || !suspects[ev.Process] || strings.Contains(strings.ToLower(ev.Process.Label()), "nemesis"):
		case b.partial && ev.Kind == EvInvoke && namesFault(ev.F):
			return errNeedsWhole // other batches have a say
		case client:
			delete(suspects, ev.Process)
		}
	}
	for i := range b.events.N {
		if ev := b.events.At(i); suspects[ev.Process] {
			ev.Kind = EvInfo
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
