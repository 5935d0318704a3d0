package follow

// This file makes sure that a window is "read" (decoded and interpreted) as it would be within the whole history.
//
// The check of a finished history interprets some operations by looking at all the others. A list that a dequeue
// returned is a batch unless some enqueue put in that very list. A hint named meta.revision stands for revision
// unless some operation has a hint of exactly that name. So a stream remembers two things about the operations
// that it discards, and shows them to the model with each window (bindWithSamples):
//
//   - One sample of each shape of operation. Whenever a new shape appears, the samples are decoded together, which
//     shows whether the newcomer changes the meaning of earlier operations.
//   - The lists that may still be in a queue (queue.go).
//
// After each check, stream.checkWindow asks whyMisread. If the meaning of discarded operations has changed, the
// stream takes them back and checks them again. If they are gone for good, the result is unknown.

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/definitions"
	"pinyon/models"
)

// rawOp is an operation whose input and output are recorded values, not yet decoded by a model.
type rawOp = history.Op[history.Value, history.Value]

// maxSamples limits the samples, because a hint that is a map can have new members without end.
const maxSamples = 1000

// errReadingChanged marks the error of a stream whose later lines change how discarded ones are read.
var errReadingChanged = errors.New("check the finished history without --follow")

// opShape is what the rules for reading a history look at: everything but the particular values.
type opShape struct {
	// the name of the operation
	f       string
	keyed   bool
	outcome history.Outcome
	in, out history.Kind
	hints   string // their names, if the user has named an oracle

	// The fields below describe the output. result is what it means as a status, such as "OK" or 412.
	result       history.Result
	repeatsInput bool
	isZeroOrOne  bool
	isNegative   bool
}

// samples holds the first completed operation of each shape.
type samples struct {
	ops          []rawOp
	shapes       []opShape // of each of ops; the common shapes come early, so a search is faster than a map
	calls        []int     // for each of ops, how many operations have had its shape
	decodedCount int       // how many of ops were there when they were last read together

	// What the last decoding found. meanings has the model's text for each sample, such as "write 1", by its index
	// in ops.
	meanings       map[int64]string
	whyInseparable string // why the samples cannot be read apart from each other, or ""
}

// noteShape keeps operation i of w, which has completed, if it is the first of its shape.
func (s *stream) noteShape(w *window, i int) {
	in := w.In(i)
	out := w.Out(i)
	shape := opShape{f: w.F(i), keyed: w.Key(i) != "", outcome: w.Outcome(i), in: in.Kind(), out: out.Kind()}
	shape.repeatsInput = out == in
	if n, isInt := out.Int64(); !isInt || n < 1000 { // a larger number is no status code
		shape.result = history.ResultOf(out)
		shape.isZeroOrOne = isInt && (n == 0 || n == 1)
		shape.isNegative = isInt && n < 0
	}
	if len(s.windowOptions.Definitions.Oracles) > 0 {
		_, _, hints := w.Details(i)
		for _, hint := range hints {
			shape.hints += hintPaths(hint.Name, hint.Value)
		}
	}
	if known := slices.Index(s.samples.shapes, shape); known >= 0 {
		s.samples.calls[known]++
		return
	}
	if len(s.samples.ops) >= maxSamples {
		return
	}
	op := w.Op(i)
	op.Process = len(s.samples.ops) // so that no sample can overlap another of its process
	s.samples.ops = append(s.samples.ops, op)
	s.samples.shapes = append(s.samples.shapes, shape)
	s.samples.calls = append(s.samples.calls, 1)
}

// hintPaths spells out the name of a hint, with the names that are nested in it: "meta(revision,term)".
func hintPaths(name string, value history.Value) string {
	members, _ := value.Members()
	if len(members) == 0 {
		return name
	}
	var nested []string
	for _, m := range members {
		if member, ok := m.Key.Str(); ok {
			nested = append(nested, hintPaths(member, m.Value))
		}
	}
	return name + "(" + strings.Join(nested, ",") + ")"
}

// historyOf returns a native history of some operations.
func historyOf(header history.Header, ops []rawOp) *history.Raw {
	h := history.NewRaw(len(ops))
	h.Format = "native"
	h.Header = header
	for i := range ops {
		h.Add(&ops[i])
	}
	return h
}

// whyMisread says why the check c has not read its operations as a check of the whole history would,
// or has changed the meaning of discarded ones. It returns "" if all is well.
func (s *stream) whyMisread(c *windowCheck) string {
	// spanning says why an operation that spans keys cannot be checked without discarded ones, or is "".
	spanning := s.noteSpanning(c)
	changed := s.rereadSamples(c)
	switch {
	case spanning != "":
		return spanning
	// If nothing was discarded, the window is the whole history.
	case !s.totals.Partial:
		return ""
	// Two reasons for decoding operations together are dealt with elsewhere: keys that are joined into one object,
	// and the batches of a queue.
	case !c.plainSubject.Separable && !joinsKeys(c) && !s.onlyHasBatches(c.Report.Raw):
		return "the model reads the latest operations together with others that were discarded"
	case changed:
		return "the latest results change the meaning of earlier ones, which were discarded"
	case s.samples.whyInseparable != "":
		return s.samples.whyInseparable + ", and some of those were discarded"
	}
	// The latest hints may call for another guessed oracle than the one that the discarded operations were checked
	// with.
	return s.whyGuessChanged(c)
}

// rereadSamples decodes the samples together if there are new ones. It reports whether the model takes an earlier
// sample to mean something else than before.
func (s *stream) rereadSamples(c *windowCheck) (changed bool) {
	kept := &s.samples
	if kept.decodedCount == len(kept.ops) {
		return false
	}
	header := c.Report.Raw.Header
	// This field differs between the checks of one stream (see checkWindow). The samples are always decoded with the
	// same value, so that their meanings can be compared.
	header.InitialUnknown = false
	meanings, separable := s.meaningsOfSamples(header)
	for index, meaning := range meanings {
		if earlier, known := kept.meanings[index]; known && earlier != meaning {
			changed = true
		}
	}
	if changed && s.totals.Partial {
		// The new meanings are not saved, so the next check reports the change again, unless the discarded
		// operations are back by then.
		return true
	}
	kept.decodedCount = len(kept.ops)
	kept.meanings = meanings
	switch {
	case !separable:
		kept.whyInseparable = "the meaning of some results depends on other operations"
	case !hintsStandAlone(kept.ops, s.windowOptions.Definitions.Oracles):
		kept.whyInseparable = "which hints the oracle reads depends on the hints of other operations"
	default:
		kept.whyInseparable = ""
	}
	return changed
}

// meaningsOfSamples lets the model decode the samples as one history. It returns the text of each, by its index,
// and whether the model decoded each without regard to the others.
func (s *stream) meaningsOfSamples(header history.Header) (meanings map[int64]string, separable bool) {
	h := historyOf(header, nil)
	for index, op := range s.samples.ops {
		if s.spansKeys && op.Key == "" { // an operation that spans keys cannot be decoded alone
			continue
		}
		h.Add(&op)
		h.IDs = append(h.IDs, int64(index))
	}
	// Whether a list is a batch goes by its value, and so is left to the check of the window. Here each dequeued
	// list gets a stand-in enqueue, so that none is a batch.
	subject, err := s.model.Bind(h, models.Options{Recording: historyOf(header, s.dequeuedLists(h))})
	if err != nil {
		return nil, false
	}
	meanings = map[int64]string{}
	for x := range int32(subject.View.N) {
		meanings[subject.ID(x)] = subject.Text(x)
	}
	return meanings, subject.Separable
}

// hintsStandAlone reports whether the oracles find the same hints on each operation, whether they look at it alone
// or among the others. history.AdoptHints is what renames a hint such as meta.revision to the name that an oracle
// wants.
func hintsStandAlone(ops []rawOp, oracles []order.Oracle) bool {
	wanted := definitions.HintsOf(oracles)
	found := func(h *history.Raw, i int) map[string]history.Value {
		values := map[string]history.Value{}
		for _, hint := range h.Op(i).Hints {
			if slices.Contains(wanted, hint.Name) {
				values[hint.Name] = hint.Value
			}
		}
		return values
	}
	together := historyOf(history.Header{}, ops)
	history.AdoptHints(together, wanted)
	for i := range ops {
		alone := historyOf(history.Header{}, ops[i:i+1])
		history.AdoptHints(alone, wanted)
		if !maps.Equal(found(alone, 0), found(together, i)) {
			return false
		}
	}
	return true
}

// bindWithSamples takes the place of the model's Bind. It shows the model what it needs to know of the operations
// that are not in h, as Options.Recording: operations that guide the decoding, but are not checked.
func (s *stream) bindWithSamples(h *history.Raw, o models.Options) (*spec.Subject, error) {
	if !s.totals.Partial {
		return s.model.Bind(h, o)
	}
	reminders := slices.Clone(s.samples.ops)
	// If a result is a list that was enqueued as one element, add a stand-in for that enqueue.
	for i := 0; len(s.queue.count) > 0 && i < h.Len(); i++ {
		if s.queue.count[h.Out(i)] > 0 {
			reminders = append(reminders, enqueueOf(h.Out(i)))
		}
	}
	o.Recording = historyOf(h.Header, reminders)
	return s.model.Bind(h, o)
}
