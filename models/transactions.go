package models

// This file reads the transactions of the models rw-register, list-append, txn-set and txn-counter. A transaction is
// recorded as a list of steps. Its input is like [["r", "x", null], ["w", "y", 1]], and its output is the same with the
// results of the reads filled in, like [["r", "x", 7], ["w", "y", 1]]. A txnFormat says which steps one model has,
// and transactions_shapes.go declares them.
//
// Transactions stay JSON text (history.Literal) after decoding, since turning a million different ones into values
// takes longer than checking them. So decoding only validates the text. It is parsed into spec.CellSteps, a read or an
// update of one key, when the engine's transaction checker asks for them, or a search takes a step (txnModel).
//
// Several functions are shortcuts that compare bytes. They rely on literals being canonical JSON, without spaces.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// txnFormat describes the steps of one transactional model: reads, ["r", key, result], and updates, [verb, key, value].
type txnFormat struct {
	read, update spec.CellKind // what the two kinds of step do to their key
	updateVerbs  []string      // the names of the update, the usual one first
	// hasTableSteps says that there are also the steps on rows, such as scan, insert and delete.
	hasTableSteps bool
	// deletesCount says that the true of a delete is no mere acknowledgement, for example because another answers false.
	deletesCount bool
}

// The formats of the built-in models.
var (
	registerFormat = &txnFormat{read: spec.CellRead, update: spec.CellWrite, updateVerbs: []string{"w", "write"}}
	tableFormat    = &txnFormat{
		read:          spec.CellRead,
		update:        spec.CellWrite,
		updateVerbs:   []string{"w", "write"},
		hasTableSteps: true,
	}
	listFormat    = &txnFormat{read: spec.CellReadList, update: spec.CellAppend, updateVerbs: []string{"append"}}
	setFormat     = &txnFormat{read: spec.CellReadSet, update: spec.CellInsert, updateVerbs: []string{"add"}}
	counterFormat = &txnFormat{read: spec.CellRead, update: spec.CellAdd, updateVerbs: []string{"add", "inc"}}
)

// The verbs of the steps on the rows of a table. Those that tell whether the row existed are checked by the rule in
// transactions_rows.go. Apart from that rule, each verb but scan is a write or a delete.
const (
	verbScan           = "scan"
	verbInsert         = "insert"
	verbCreate         = "create" // an insert that found no row
	verbUpdate         = "update" // an update of which it is not known whether it found its row
	verbUpdateExisting = "update-existing"
	verbDelete         = "delete"
	verbDeleteExisting = "delete-existing"
)

// countedVerbs has, for each verb that does not say whether the row existed, the one for a statement that changed it.
var countedVerbs = map[string]string{verbInsert: verbCreate, verbUpdate: verbUpdateExisting, verbDelete: verbDeleteExisting}

// textStep is a step as it was recorded.
type textStep struct {
	// verb is one of the verbs for rows, or "" for a plain read or update in any of its spellings.
	verb   string
	update bool // it changes its key; false for a read or a scan
	// answer is "true" if a delete found a row, "false" if a delete or a read found none, and otherwise "".
	answer history.Literal
	// value is what an update writes or a read returned. A read in an input may lack it, and a delete has none. For a
	// scan, key is the range and value has the rows.
	key, value history.Literal
}

// reads reports whether the step shows something about the state.
func (s textStep) reads() bool { return !s.update || s.answer == "false" }

// checkScan validates the range of a scan and, if filled is true, its rows. decodeRange and appendRows decode the
// two.
func (s textStep) checkScan(filled bool) (want string) {
	r, ok := decodeRange(s.key.Value())
	if ok && filled {
		_, want = appendRows(make([]spec.Row, 0, 16), &r, s.value)
		return want
	}
	return decode.Unless(ok, rangeDoc)
}

// enterStep moves the cursor into a step and past its verb. verb is "" if the first element is no name, and ok is false
// if the step is no list.
func enterStep(c *history.Cursor) (verb string, ok bool) {
	// The commonest beginnings are recognized without the parser. The third is Jepsen's keyword :r.
	const (
		read    = `["r",`
		write   = `["w",`
		keyword = `[{"$kw":"r"},`
	)
	switch rest := c.Rest(); {
	case len(rest) > len(read) && rest[:len(read)] == read:
		c.Skip(len(read))
		return "r", true
	case len(rest) > len(write) && rest[:len(write)] == write:
		c.Skip(len(write))
		return "w", true
	case len(rest) > len(keyword) && rest[:len(keyword)] == keyword:
		c.Skip(len(keyword))
		return "r", true
	}
	ok = c.Enter()
	if ok {
		verb, _ = c.Name()
	}
	return verb, ok
}

// nextStep consumes one step, and reports whether it is valid.
func (d *txnFormat) nextStep(c *history.Cursor) (s textStep, ok bool) {
	verb, ok := enterStep(c)
	if !ok {
		return s, false
	}
	s.update = !decode.IsReadVerb(verb)
	s.key = c.Literal()
	s.value = c.Literal()
	switch {
	case verb == decode.VerbReadMissing:
		s.answer = "false"
		ok = s.value == "" || s.value == history.NullLiteral
	case !s.update:
	case slices.Contains(d.updateVerbs, verb):
		ok = s.value != "" && (d.update != spec.CellAdd || decode.IsInt(s.value.Value()))
	case !d.hasTableSteps:
		ok = false
	case verb == verbScan:
		s.verb = verb
		s.update = false
	case verb == verbDelete || verb == verbDeleteExisting:
		s.verb = verb
		if s.value == "true" || s.value == "false" {
			s.answer = s.value
		}
		ok = s.value == "" || s.value == history.NullLiteral || s.answer != ""
		s.value = ""
	default:
		s.verb = verb
		ok = s.value != "" && (verb == verbInsert || verb == verbCreate || verb == verbUpdate || verb == verbUpdateExisting)
	}
	return s, ok && s.key != "" && !c.More()
}

// checkInput reports whether the steps of an input are valid, and whether any of them reads. The value of a read is
// usually null, but a history that records no calls has the result there.
func (d *txnFormat) checkInput(in history.Literal) (reads, ok bool) {
	c := in.Cursor()
	if !c.Enter() {
		return false, false
	}
	for c.More() {
		s, valid := d.nextStep(&c)
		if !valid || s.verb == verbScan && s.checkScan(false) != "" { // an input has no rows
			return false, false
		}
		reads = reads || s.reads()
	}
	return reads, true
}

// fills reports whether in is valid, and out has the same steps in the same order, with the reads filled in. reads says
// whether there are any, or a delete that has an answer.
func (d *txnFormat) fills(in, out history.Literal) (reads, ok bool) {
	if d.update == spec.CellWrite {
		reads, ok = fillsPlainSteps(in, out)
	}
	if !ok {
		reads, ok = d.fillsNulls(in, out)
	}
	if !ok {
		reads, ok = d.fillsStepByStep(in, out)
	}
	return reads, ok
}

// fillsNulls is a shortcut for fills in the usual case, in which in is the very text of out with null in place of each
// result. It parses only out. If ok is false, the steps may still match.
func (d *txnFormat) fillsNulls(in, out history.Literal) (reads, ok bool) {
	c := out.Cursor()
	// The text of each after the last read, which remains to be compared.
	inRest := string(in)
	outRest := string(out)
	for ok = c.Enter(); ok && c.More(); {
		verb, _ := enterStep(&c)
		c.Literal() // the key
		upToValue := outRest[:len(outRest)-len(c.Rest())]
		value := c.Literal()
		switch {
		case value == "" || c.More():
			ok = false
		case verb != "r":
			ok = verb == d.updateVerbs[0] && d.update != spec.CellAdd // an amount would have to be validated
		default:
			inRest, ok = strings.CutPrefix(inRest, upToValue)
			if ok {
				inRest, ok = strings.CutPrefix(inRest, "null")
			}
			ok = ok && d.isResult(value)
			outRest = outRest[len(upToValue)+len(value):]
			reads = true
		}
	}
	return reads, ok && inRest == outRest
}

// fillsStepByStep is fills without the shortcuts.
func (d *txnFormat) fillsStepByStep(in, out history.Literal) (reads, ok bool) {
	a := in.Cursor()
	b := out.Cursor()
	if !a.Enter() || !b.Enter() {
		return false, false
	}
	for a.More() {
		asked, valid := d.nextStep(&a)
		done, ok := d.nextStep(&b)
		if !valid || !ok || !d.answers(asked, done) {
			return false, false
		}
		reads = reads || !done.update || done.answer != ""
	}
	return reads, !b.More()
}

// answers reports whether done, a step of an output, is the step asked of the input, with a valid result if it is a
// read.
func (d *txnFormat) answers(asked, done textStep) bool {
	// A client learns only from the answer whether its statement found the row.
	switch {
	case done.verb != "" && done.verb == countedVerbs[asked.verb]:
		asked.verb = done.verb
	case !done.update && done.answer == "false" && (asked.verb == verbUpdate || asked.verb == verbDelete):
		asked = textStep{key: asked.key}
	}
	// If the input already has a result for a read, the two must agree.
	if !asked.update && d.isPlaceholder(asked.value) {
		asked.value = done.value
	}
	// Only the output need say whether a delete found a row. But if the input says that it found none, so must that.
	if asked.answer != "false" {
		asked.answer = done.answer
	}
	if asked.verb == verbInsert && done.verb == "" || asked.verb == "" && done.verb == verbInsert {
		asked.verb = done.verb // both are plain writes
	}
	if done.verb == verbScan {
		return asked == done && done.checkScan(true) == ""
	}
	return asked == done && (done.update || d.isResult(done.value))
}

// isPlaceholder reports whether v, the value of a read in an input, is no result. For a list or a set, clients also use
// an empty one, or the zero value of another type.
func (d *txnFormat) isPlaceholder(v history.Literal) bool {
	if v == "" || v == history.NullLiteral {
		return true
	}
	if d.read == spec.CellRead {
		return false
	}
	elements, _ := v.Value().Elems()
	return len(elements) == 0
}

// isResult reports whether a read can return v: null, or else any value of a register, an integer of a counter, or the
// elements of a list or a set.
func (d *txnFormat) isResult(v history.Literal) bool {
	switch {
	case v == history.NullLiteral || d.update == spec.CellWrite:
		return v != ""
	case d.update == spec.CellAdd:
		return decode.IsInt(v.Value())
	}
	return v.Kind() == history.KindArray || d.read == spec.CellReadSet && v.Kind() == history.KindSet
}

// verbatim decodes operation i straight from its text, without making values. If it returns ok as false, the shapes in
// transactions_shapes.go decode the operation instead.
func (d *txnFormat) verbatim(h *history.Raw, i int) (in, out history.Literal, known, ok bool) {
	in = h.InLiteral(i)
	out = h.OutLiteral(i)
	if noResult := h.Outcome(i) != history.OK || h.NoOut(i); noResult || out == "" {
		reads, valid := d.checkInput(in)
		return in, "", false, valid && (noResult || !reads)
	}
	reads, ok := d.fills(in, out)
	// the output has the steps of the input, in another order
	if !ok && d.reorders(in, out) {
		return out, out, true, true // the steps ran in the order of the output
	}
	// An output that only repeats a list of updates says nothing.
	return in, out, reads || in != out, ok
}

// parse appends the steps of a valid transaction to steps. filled says that txn is an output, whose reads have results.
// To save allocations, it reuses the List and Rows of the elements in the spare capacity of steps.
func (d *txnFormat) parse(steps []spec.CellStep, txn history.Literal, filled bool) []spec.CellStep {
	if d.update == spec.CellWrite {
		if all, ok := appendPlainSteps(steps, txn, filled); ok {
			return all
		}
	}
	return d.parseStepByStep(steps, txn, filled)
}

// parseStepByStep is parse without the shortcut.
func (d *txnFormat) parseStepByStep(steps []spec.CellStep, txn history.Literal, filled bool) []spec.CellStep {
	c := txn.Cursor()
	for c.Enter(); c.More(); c.More() { // the second More leaves the step
		verb, _ := enterStep(&c)
		steps = slices.Grow(steps, 1)[:len(steps)+1]
		s := &steps[len(steps)-1]
		s.Kind = d.read
		s.Form = spec.PlainForm // Form keeps whether a write was recorded as an insert or a delete
		s.MayMiss = verb == verbUpdate
		s.HasCount = verb == verbCreate || verb == verbUpdateExisting
		s.Value = history.Absent
		s.List = s.List[:0]
		s.Rows = s.Rows[:0]
		if verb == verbScan {
			r, _ := decodeRange(c.Value())
			s.Kind = spec.CellScan
			s.Key = history.Absent
			s.Range = &r
			s.Rows, _ = appendRows(s.Rows, s.Range, c.Literal())
			continue
		}
		s.Key = c.Value()
		switch {
		case verb == verbDelete || verb == verbDeleteExisting: // a write of null or, if it found no row, a read of null
			s.Form = spec.DeleteForm
			s.Value = history.Null
			answer := c.Literal()
			if foundNoRow := answer == "false" && filled; !foundNoRow {
				s.Kind = d.update
				s.HasCount = verb == verbDeleteExisting || answer == "true" && (!filled || d.deletesCount)
				s.MayMiss = !s.HasCount
			}
		case verb == verbInsert || verb == verbCreate:
			s.Kind = d.update
			s.Form = spec.InsertForm
			s.Value = c.Value()
		case !decode.IsReadVerb(verb):
			s.Kind = d.update
			s.Value = c.Value()
		case !filled:
			c.Literal()
		case d.read == spec.CellReadList:
			s.List = appendElements(s.List, &c)
		case d.read == spec.CellReadSet:
			s.List, _ = c.Value().Elems()
			slices.SortFunc(s.List, history.Compare)
		default:
			s.Value = c.Value()
			if s.Value == history.Null && d.update == spec.CellAdd {
				s.Value = history.Int(0)
			}
		}
	}
	return steps
}

// appendElements consumes an array or null, and appends its elements to list.
func appendElements(list []history.Value, c *history.Cursor) []history.Value {
	if !c.Enter() {
		c.Literal()
		return list
	}
	for c.More() {
		list = append(list, c.Value())
	}
	return list
}

// readOnly reports whether a transaction changes nothing. On registers, that includes one that only writes back the
// values that it read.
func (d *txnFormat) readOnly(in history.Literal, out *history.Literal) bool {
	if d.update == spec.CellWrite && out != nil {
		// A shortcut: each verb of a step that changes a row has a w or a t.
		if !strings.Contains(string(*out), "w") && !strings.Contains(string(*out), "t") {
			return true
		}
		// 32 is room for most transactions, and true says that the reads have their results.
		return !writesNewValue(*out) && restores(d.parse(make([]spec.CellStep, 0, 32), *out, true))
	}
	c := in.Cursor()
	for c.Enter(); c.More(); {
		if s, _ := d.nextStep(&c); s.update {
			return false
		}
	}
	return true
}

// writesNewValue is a shortcut that spares parsing most transactions for restores. If it returns true, the transaction
// certainly changes a key: no later step has the key of its first write, and no earlier step has that key with the same
// value.
func writesNewValue(txn history.Literal) bool {
	c := txn.Cursor()
	for c.Enter(); c.More(); c.More() { // the second More leaves the step
		verb, _ := enterStep(&c)
		comma := len(txn) - len(c.Rest()) - 1 // the one before the key
		key := c.Literal()
		value := c.Literal()
		if decode.IsReadVerb(verb) || verb == verbScan || verb == verbDelete && value == "false" {
			continue
		}
		if strings.HasPrefix(verb, verbDelete) || value == history.NullLiteral || strings.Contains(c.Rest(), "delete") {
			return false // null is read and written in several spellings, so comparing text would not do
		}
		keyAndValue := string(txn[comma:][:len(key)+len(value)+len(",,]")]) // the text ",key,value]"
		keyAlone := keyAndValue[:len(key)+len(",,")]                        // the text ",key,"
		return !strings.Contains(string(txn[:comma]), keyAndValue) && !strings.Contains(c.Rest(), keyAlone)
	}
	return false
}

// restores reports whether the last write of each register in steps writes the value that a read saw before the first.
func restores(steps []spec.CellStep) bool {
	done := map[history.Value]bool{}
	for _, w := range slices.Backward(steps) {
		if w.Kind != spec.CellWrite || done[w.Key] {
			continue
		}
		was := history.Absent
		for i := 0; steps[i].Key != w.Key || steps[i].Kind != spec.CellWrite; i++ {
			if steps[i].Key == w.Key {
				was = steps[i].Value
			}
		}
		if was != w.Value || was == history.Absent {
			return false
		}
		done[w.Key] = true
	}
	return true
}

// keepUpdates moves the updates among steps to the front, in their order, and returns their number.
func keepUpdates(steps []spec.CellStep) (n int) {
	for i := range steps {
		if !steps[i].Kind.Updates() {
			continue
		}
		if n < i { // swap, so that no two steps share a List that parse may reuse
			steps[n], steps[i] = steps[i], steps[n]
		}
		n++
	}
	return n
}

// stepsOf parses the output of a transaction, or its input if it has no output.
func (d *txnFormat) stepsOf(in history.Literal, out *history.Literal) []spec.CellStep {
	return d.parse(nil, *cmp.Or(out, &in), out != nil)
}

// text returns the Text of a model that writes each step with stepText. Proofs hold a digest of these texts.
func (d *txnFormat) text(stepText func(s *spec.CellStep, answered bool) string) func(history.Literal, *history.Literal) string {
	return func(in history.Literal, out *history.Literal) string {
		var all []string
		end := ""
		steps := d.stepsOf(in, out)
		for i := range steps {
			all = append(all, stepText(&steps[i], out != nil))
			if out == nil && !steps[i].Kind.Updates() {
				end = " (no answer)"
			}
		}
		return "txn " + strings.Join(all, ", ") + end
	}
}

// A txnStore says what the steps of transactions do to a state of the type S. The zero state is the initial one.
type txnStore[S any] interface {
	// first returns what a key holds at the start.
	first(key history.Value) history.Value
	update(s S, step *spec.CellStep) S
	// fits reports whether a read or a scan has the right result.
	fits(s S, step *spec.CellStep) bool
	// why says why the last of the steps done, which the transaction in ran in the state s, has a wrong result.
	why(s S, in history.Literal, done []spec.CellStep) string
	describe(s S) string
}

// txnModel returns the model of a store whose transactions are recorded in the format d. The steps of one, in order,
// are a single atomic step, so a read sees what the same transaction wrote before it. The caller sets Text.
func txnModel[S any](name string, d *txnFormat, store txnStore[S]) spec.Model[S, history.Literal, history.Literal] {
	type text = history.Literal
	// run performs a transaction up to its first step with a wrong result, and returns the steps up to that one. They
	// are nil if all results are right.
	run := func(s S, in text, out *text) (reached S, upToWrong []spec.CellStep) {
		steps := d.stepsOf(in, out)
		for i := range steps {
			if step := &steps[i]; step.Kind.Updates() {
				s = store.update(s, step)
			} else if out != nil && !store.fits(s, step) {
				return s, steps[:i+1]
			}
		}
		return s, nil
	}
	return spec.Model[S, text, text]{
		Name: name, Describe: store.describe, ReadOnly: d.readOnly,
		Init: func() (initial S) { return initial },
		Step: func(s S, in text, out *text) (S, bool) {
			next, upToWrong := run(s, in, out)
			return next, upToWrong == nil
		},
		Why: func(s S, in text, out *text) string {
			if reached, upToWrong := run(s, in, out); upToWrong != nil {
				return store.why(reached, in, upToWrong)
			}
			return ""
		},
		Refusable: func(in text, out *text) bool {
			reads, _ := d.checkInput(in)
			return reads && out != nil
		},
		Cells: &spec.Cells[text, text]{
			Transactions: true,
			Initial:      func(_ string, key history.Value) history.Value { return store.first(key) },
			Steps: func(steps []spec.CellStep, in text, out *text) ([]spec.CellStep, bool) {
				before := len(steps)
				steps = d.parse(steps, *cmp.Or(out, &in), out != nil)
				if out == nil { // reads without results say nothing
					steps = steps[:before+keepUpdates(steps[before:])]
				}
				return steps, true
			},
		},
	}.Sealed()
}
