package analysis

// This file is what the analyses stream and watch share for reading a history. Their operations span keys and return
// long lists, so they do not decode the history beforehand. Instead, scan reads each operation by its shapes, in the
// order of the calls, and passes it to a handler that updates the analysis's state. The handler reads the long values
// from their JSON text (decode.InText).

import (
	"slices"
	"strings"
	"sync"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/notation"
	"pinyon/models/internal/decode"
)

// handler is one kind of operation of an analysis whose state has the type S. handle reads operation i into the state,
// and fails if the operation is malformed.
type handler[S any] struct {
	names          string // separated by spaces, the analysis's own one first
	takes, returns decode.Shape
	handle         func(s S, i int) error
}

func decodersOf[S any](handlers []handler[S]) []decode.Decoder {
	return algo.Map(handlers, func(o handler[S]) decode.Decoder {
		names := strings.Fields(o.names)
		return decode.Declare(decode.OpDoc{F: names[0], Aliases: names[1:]}, o.takes, o.returns)
	})
}

// unread is the shape of a value that cannot bear on the verdict, and that is not even parsed.
var unread = decode.InText("").Unlisted()

// scanner is the part of the state that stream and watch have in common.
type scanner struct {
	when
	model  string        // the analysis's name, for error messages
	counts spec.Counts   // of the operations, by outcome
	input  history.Value // the normal form of the input of the operation that is being handled
	// hasOldData says that the store may hold entries from before the recording.
	hasOldData bool
	// setup maps a poll to the earlier operation that says what it polls, such as a subscribe, a seek or a watch.
	setup map[int]int
	// The first operations that have each kind of offset, or nil; see stream_ids.go.
	firstWithInteger, firstWithID *int
	// ids is nil unless an earlier scan has found an id. If this one finds the first, it sets firstID and stops.
	ids     *offsetIDs
	firstID *notation.Notation
}

func newScanner(h *history.Raw, model string) scanner {
	return scanner{when: newWhen(h), model: model, hasOldData: h.Header.InitialUnknown, setup: map[int]int{}}
}

// scan passes each operation of the history to its handler, in the order of the calls.
func scan[S any](sc *scanner, o decode.Options, state S, handlers []handler[S]) error {
	h := sc.h
	if !decode.IsNil(o.Initial) || !decode.IsNil(h.Header.Initial) {
		return &history.Error{
			Path: h.Path,
			// the mistake is in the initial value, not in an operation
			Initial: true,
			Msg: "model " + sc.model + " takes no initial value; use --init unknown if the store was not empty, " +
				"which accepts old entries that nobody wrote",
		}
	}
	// names finds the handler of an operation by its name or an alias: Row returns its index, or -1.
	names := decode.AsRecorded(h, sc.model, decodersOf(handlers))
	order := make([]int, h.Len())
	for i := range order {
		order[i] = i
	}
	algo.SortFunc(order, sc.ByCall)
	for _, i := range order {
		k := names.Row(h.F(i))
		if k < 0 {
			return names.UnknownName(i)
		}
		var err error
		if sc.input, _, err = names.NormalForms(i); err != nil {
			return err
		}
		if err := handlers[k].handle(state, i); err != nil {
			return err
		}
		if sc.firstID != nil {
			return nil
		}
		countOp(&sc.counts, h.Outcome(i), h.NoOut(i))
	}
	// The budget applies only from here on, so that malformed input is an error even if time has run out.
	sc.budget = o.Budget
	sc.budget.Check()
	return nil
}

// returned reports whether operation i completed with a recorded result.
func (sc *scanner) returned(i int) bool { return sc.h.Outcome(i) == history.OK && !sc.h.NoOut(i) }

// malformed returns the error for operation i, which has the value found where want describes a valid one.
func (sc *scanner) malformed(i int, want string, found history.Literal) error {
	return sc.h.Errorf(i, "%s of model %s: want %s, got %s", sc.h.F(i), sc.model, want, decode.Brief(found.Value()))
}

// position decodes the offset or revision that the write i returned, as a bare number or as one of the named fields. It
// returns noOffset if the output only says that the write succeeded.
func (sc *scanner) position(i int, names ...string) (int64, error) {
	out := sc.h.Out(i)
	n, ok := out.Int64()
	if !ok && out != sc.h.In(i) { // a string may just repeat the input
		n, ok = decode.Unquoted(out).Int64()
	}
	if !ok {
		n, ok = offsetOf(decode.FieldIn(out.Literal(), names...))
	}
	switch {
	case ok && n >= 0 && n < endOffset:
		return n, nil
	case n == -1, decode.Recorded{In: sc.h.In(i), Out: out}.Acknowledges(): // Kafka returns -1 with acks=0
		return noOffset, nil
	}
	return 0, sc.malformed(i, "a non-negative "+names[0]+" or nothing as output", out.Literal())
}

// offsetOf decodes an offset: a non-negative integer, which may be written as a string of digits. It returns false for
// anything else.
func offsetOf(l history.Literal) (int64, bool) {
	c := l.Cursor()
	n, ok := c.Int()
	if !ok && l.Kind() == history.KindString {
		n, ok = decode.IntegerIn(decode.NameIn(l))
	}
	return n, ok && n >= 0 && n < endOffset
}

// support returns the function for Result.Support. That adds to the operations of a finding the writes that they read
// and the operations that set them up, and so on for those, so that the selection makes sense by itself.
func (sc *scanner) support(ledgers []*ledger) func([]int) []int {
	sc.budget = budget.Budget{} // the function is called after the analysis and its budget have ended
	var sources map[int][]int   // by operation, those that it depends on; made at the first call
	var once sync.Once
	return func(ops []int) (all []int) {
		once.Do(func() {
			sources = map[int][]int{}
			for i, from := range sc.setup {
				sources[i] = []int{from}
			}
			for _, l := range ledgers {
				l.addSources(sources)
			}
		})
		seen := map[int]bool{}
		for todo := slices.Clone(ops); len(todo) > 0; todo = todo[1:] {
			if i := todo[0]; !seen[i] {
				seen[i] = true
				all = append(all, i)
				todo = append(todo, sources[i]...)
			}
		}
		return all
	}
}
