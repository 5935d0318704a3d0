package models

// This file has the common parts of the models whose steps depend on more than the recorded call: on the node that ran
// it, its times, crashes, or the other operations. These are the leases, the cache and the file system models.
// entryWithContext makes their entries, and withReasons gives them step functions that explain themselves.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// decodedHistory is a history whose operations have been decoded, failed ones included. Ops[i] is operation i of
// Reading.History.
type decodedHistory[In, Out any] struct {
	Ops []history.Op[In, Out]
	*decode.Reading
}

// entryWithContext completes e from the table of its operations, as entry does. But it calls model with the whole
// decoded history, so that model can add to each input what it needs from elsewhere, and can change keys. The only
// initial value that such a model accepts is "empty".
func entryWithContext[S, In, Out any](
	e Entry, ops []decode.Operation[In, Out], model func(decodedHistory[In, Out]) (spec.Model[S, In, Out], error),
) Entry {
	subject := func(b *decode.Binder) (*spec.Subject, error) {
		typed, err := decode.AllOps[In, Out](b)
		if err != nil {
			return nil, err
		}
		m, err := model(decodedHistory[In, Out]{Ops: typed, Reading: &b.Reading})
		if err != nil {
			return nil, err
		}
		m.Name = e.Name
		return spec.Erase(&history.Of[In, Out]{About: b.History.About, Ops: typed}, m)
	}
	table := decode.Decoders(ops)
	e.Ops = decode.OpDocs(table)
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) { return e.bindWithContext(h, o, table, subject) }
	return e
}

// bindWithContext is the Bind of an entryWithContext. It has no type parameters, so that it is compiled once.
// subject decodes the operations of b, and joins them with their model.
func (e Entry) bindWithContext(
	h *history.Raw, o Options, table []decode.Decoder, subject func(b *decode.Binder) (*spec.Subject, error),
) (*spec.Subject, error) {
	// A Binder rewrites the history as the model requires (b.Reading), and decodes its operations.
	// decodingTable and decoding convert the entry and the options to the types of package decode.
	b, err := decode.NewBinder(h, e.decodingTable(table), o.decoding())
	if err != nil {
		return nil, err
	}
	spellingsOfEmpty := []string{"", "null", `"free"`, `""`, "{}", "[]"} // "" is no initial value at all
	if initial := o.initial(h); !slices.Contains(spellingsOfEmpty, initial.Text()) {
		return nil, &history.Error{
			Path: h.Path,
			// the mistake is in the initial value, not in an operation
			Initial: true,
			Msg: fmt.Sprintf("initial value for model %s: want null, for empty or free, got %s",
				e.Name, decode.Brief(initial)),
		}
	}
	s, err := subject(b)
	if err != nil {
		return nil, err
	}
	b.Attach(s)
	s.Traits = e.Traits
	s.ReadsTimes = b.ReadsTimes
	s.Notices = b.Notices
	s.Provisional = b.Provisional
	return s, nil
}

// startsEmpty reports whether the user gave an initial value, which can only say that the objects are new.
func (s decodedHistory[In, Out]) startsEmpty() bool {
	return s.Options.InitialOf(s.History) != history.Absent
}

// errorAdvice ends the message about an output that may be an error which the model does not know.
const errorAdvice = " (record other errors as fail, or as info if the call may have had an effect)"

// withReasons sets the Step and Why of m from one function, step, which returns the next state, or a refusal if the
// operation is not possible. The text of a refusal starts with the anomaly's name and ": ".
func withReasons[S, In, Out any](m spec.Model[S, In, Out], step func(S, In, *Out) (S, refusal)) spec.Model[S, In, Out] {
	m.NamesAnomalies = true
	m.Step = func(s S, in In, out *Out) (S, bool) {
		next, why := step(s, in, out)
		return next, why == nil
	}
	m.Why = func(s S, in In, out *Out) string {
		_, why := step(s, in, out)
		return why()
	}
	return m
}

// refusal is why a step is not possible, or nil if it is. It is a function because a search refuses many steps, and the
// text is needed only for the one that is reported.
type refusal func() string

// refuse returns a refusal whose text is formatted as by fmt.Sprintf.
func refuse(format string, args ...any) refusal {
	return func() string { return fmt.Sprintf(format, args...) }
}
