package decode

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// Eraser erases operations under its model, whose initial state may be unknown.
type Eraser func(o *ViewOps, unknown bool) (*spec.Subject, error)

// Table is what decoding needs to know of a model.
type Table struct {
	Model   string // the name, for error messages
	Ops     []Decoder
	Prepare Prepare // may be nil
	// Initial is the value with which the model starts unless the user gives another, or Absent if it does not say.
	Initial history.Value
}

// Bind decodes h, and pairs it with the model that newModel makes for the initial value.
func Bind(h *history.Raw, t Table, o Options, newModel func(initial history.Value) (Eraser, error)) (*spec.Subject, error) {
	erase, err := newModel(o.InitialOf(h))
	if err != nil {
		return nil, &history.Error{Path: h.Path, Initial: true, Msg: fmt.Sprintf("initial value for model %s: %v", t.Model, err)}
	}
	b, err := NewBinder(h, t, o)
	if err != nil {
		return nil, err
	}
	h = b.History
	v := history.NewView(h)
	from, err := b.operations(v)
	if err != nil {
		return nil, err
	}
	s, err := erase(from, o.StartsUnknown(h))
	if err != nil {
		return nil, err
	}
	b.Attach(s)
	b.noticeUnused()
	s.Notices, s.Provisional = b.Notices, b.Provisional
	s.Separable = !b.Rewritten && !b.Contextual
	return s, nil
}

// nilIsUnknown resolves the nil-read rule in force.
func (o Options) nilIsUnknown(h *history.Raw) (bool, error) {
	rule := cmp.Or(o.NilRead, h.Header.NilRead, "absent")
	if rule == "unknown" || rule == "absent" {
		return rule == "unknown", nil
	}
	return false, &history.Error{Path: h.Path, Msg: fmt.Sprintf("invalid nil-read %q; expected unknown or absent", rule)}
}

// Binder decodes one history.
type Binder struct {
	Reading
	model          string
	ownInitial     history.Value // see Table.Initial
	Ops            []Decoder
	nilUnknown     bool
	mayRepeatInput bool // see Recorded.MayRepeatInput
	met            []met
	unused         unusedFields
	stored         map[history.Value]bool // see storedValues; nil until that is called
}

// NewBinder reads h as the model of t does.
func NewBinder(h *history.Raw, t Table, o Options) (*Binder, error) {
	unknown, err := o.nilIsUnknown(h)
	b := &Binder{Reading: Reading{History: h, Options: o, recorded: h}, model: t.Model, Ops: t.Ops, nilUnknown: unknown}
	exact := h.Format == "" || h.Format == "native" || h.Format == "jepsen-edn" || h.Header.Completions != ""
	b.mayRepeatInput = !exact
	b.ownInitial = t.Initial
	if err == nil && t.Prepare != nil {
		err = b.checkNames()
	}
	if err == nil {
		err = b.settleAnswers()
	}
	if err == nil && t.Prepare != nil {
		err = t.Prepare(&b.Reading, func(i int) string { return b.Canonical(b.History.F(i)) })
	}
	if err == nil && h.Header.Completions != "" {
		b.complete()
	}
	return b, err
}

// checkNames returns the error for the first operation whose name the model does not have, or nil.
func (b *Binder) checkNames() error {
	isUnknown := func(f string) bool { return b.decoderNamed(f) == nil }
	if !slices.ContainsFunc(b.History.OperationNames(), isUnknown) {
		return nil
	}
	for i := range b.History.Len() {
		if isUnknown(b.History.F(i)) {
			return b.UnknownName(i)
		}
	}
	return nil
}

// AllOps decodes all operations.
func AllOps[In, Out any](b *Binder) ([]history.Op[In, Out], error) {
	ops := make([]history.Op[In, Out], b.History.Len())
	for i := range ops {
		raw, op := b.History.Op(i), &ops[i]
		*op = history.Op[In, Out]{
			Process: raw.Process, F: raw.F, Key: raw.Key, Invoke: raw.Invoke, Return: raw.Return,
			Outcome: raw.Outcome, NoOut: raw.NoOut, Node: raw.Node, Error: raw.Error, Hints: raw.Hints,
		}
		var out any
		if raw.Outcome == history.OK {
			out = &op.Out
		}
		known, err := b.decodeAt(i, &op.In, out)
		if err != nil {
			return nil, err
		}
		if raw.Outcome == history.OK {
			op.NoOut = !known
		}
	}
	b.noticeUnused()
	return ops, nil
}

// ViewOps are the operations of a View of the history.
type ViewOps struct {
	b     *Binder
	About *history.About
	View  *history.View
	byF   []*Decoder // by code in v.F
}

// operations gives the operations of v, the View of the history. The failed ones,
// which are not there, must make sense all the same.
func (b *Binder) operations(v *history.View) (*ViewOps, error) {
	o := &ViewOps{b, &b.History.About, v, algo.Map(v.FName, b.decoderNamed)}
	ok := !slices.Contains(o.byF, nil)
	for i := 0; ok && v.Failed > 0 && i < b.History.Len(); i++ {
		if b.History.Outcome(i) == history.Fail {
			_, err := b.decodeAt(i, nil, nil)
			ok = err == nil
		}
	}
	for i := 0; !ok && i < b.History.Len(); i++ { // tell of the first that makes no sense, failed or not
		if _, err := b.decodeAt(i, nil, nil); err != nil {
			return nil, err
		}
	}
	return o, nil
}

// failed decodes the input of each failed operation into in, and yields its key.
func (b *Binder) failed(in any, yield func(key string) bool) {
	for i := range b.History.Len() {
		if b.History.Outcome(i) == history.Fail && b.decoderNamed(b.History.F(i)).in(b.History.In(i), in, nil) == nil && !yield(b.History.Key(i)) {
			return
		}
	}
}

// TypedViewOps is ViewOps for package spec, which takes operations with their types.
type TypedViewOps[In, Out any] ViewOps

// Decode implements spec.Operations.
func (o *TypedViewOps[In, Out]) Decode(i int32, in *In, out *Out) (known bool, err error) {
	return o.b.decodeOp(o.byF[o.View.F[i]], int(o.View.Ops[i]), in, out)
}

// Failed implements spec.Failures.
func (o *TypedViewOps[In, Out]) Failed() iter.Seq2[string, In] {
	return func(yield func(string, In) bool) {
		var in In
		o.b.failed(&in, func(key string) bool { return yield(key, in) })
	}
}

// Row returns the row of the table that has a name, or -1. Histories have few names,
// and many operations of each.
func (b *Binder) Row(f string) int {
	for k := range b.met {
		if b.met[k].f == f {
			return b.met[k].row
		}
	}
	row := find(b.Ops, f)
	if row >= 0 {
		b.met = append(b.met, met{f, row})
	}
	return row
}

// decoderNamed returns the operation with a name, or nil.
func (b *Binder) decoderNamed(f string) *Decoder {
	if row := b.Row(f); row >= 0 {
		return &b.Ops[row]
	}
	return nil
}

// Canonical returns the model's own name for the operation f, or "".
func (b *Binder) Canonical(f string) string {
	if o := b.decoderNamed(f); o != nil {
		return o.F
	}
	return ""
}

// Namer returns a function that gives the names in ops for those of a history, or "".
func Namer[In, Out any](ops []Operation[In, Out]) func(f string) string {
	return (&Binder{Ops: Decoders(ops)}).Canonical
}

// AsRecorded returns a Binder that rewrites nothing. It only looks up names and normal forms.
func AsRecorded(h *history.Raw, model string, ops []Decoder) *Binder {
	return &Binder{Reading: Reading{History: h}, model: model, Ops: ops}
}

// find returns the index of the operation called f, or -1. An exact name wins over one
// whose words are joined differently.
func find(ops []Decoder, f string) int {
	return opname.Find(f, len(ops), func(i int) (string, []string) { return ops[i].F, ops[i].Aliases })
}

// met is a name as a history spells it, and what it means.
type met struct {
	f   string
	row int
}

// UnknownName returns the error for operation i, whose name the model does not have. It lists the valid names.
func (b *Binder) UnknownName(i int) error {
	f, names := b.History.F(i), algo.Map(b.Ops, func(o Decoder) string { return o.F })
	return b.History.Errorf(i, "model %s has no operation %q; %s", b.model, f, ExpectedOneOf(f, names))
}

// malformed returns the error for operation i, one of whose values does not fit its shape.
func (b *Binder) malformed(i int, complaint string) error {
	return b.History.Errorf(i, "%s of model %s: %s", b.History.F(i), b.model, complaint)
}

// decodeAt is decodeOp for an operation whose name was not looked up yet.
func (b *Binder) decodeAt(i int, in, out any) (known bool, err error) {
	o := b.decoderNamed(b.History.F(i))
	if o == nil {
		return false, b.UnknownName(i)
	}
	return b.decodeOp(o, i, in, out)
}

// decodeOp decodes operation i; known says that it was answered, and what it
// returned was recorded, or that it happened says something by itself. A failed
// operation did not happen: what came back with it is ignored, and only its name and
// input must make sense.
func (b *Binder) decodeOp(o *Decoder, i int, in, out any) (known bool, err error) {
	if o.verbatim != nil {
		if known, ok := o.verbatim(b.History, i, in, out); ok {
			return known, nil
		}
	}
	given := b.History.In(i)
	if problem := o.in(given, in, &b.unused); problem != nil {
		if b.History.Header.Completions != "" && b.History.Outcome(i) == history.Fail && IsNil(given) {
			return false, nil // its client never got to fill in the value
		}
		return false, b.malformed(i, problem.complaint(o.takes, "input", given))
	}
	if o.withClient != nil {
		o.withClient(in, b.History.ClientOf(b.History.Process(i)))
	}
	if b.History.Outcome(i) != history.OK {
		return false, nil
	}
	if !b.History.NoOut(i) {
		known, err = b.decodeOut(o, i, given, out)
	}
	if known && o.inputIfAnswered != nil {
		o.inputIfAnswered(in, out)
	}
	if !known && o.happened != nil {
		o.happened(out)
		known = true
	}
	return known, err
}

// decodeOut decodes what operation i returned.
func (b *Binder) decodeOut(o *Decoder, i int, given history.Value, out any) (known bool, err error) {
	answer := b.History.Out(i)
	null := answer == history.Null || answer == history.Absent
	if o.nilRead && null && b.nilUnknown {
		return false, nil
	}
	known, problem := o.out(Recorded{In: given, Out: answer, MayRepeatInput: b.mayRepeatInput, unused: &b.unused}, out)
	if problem != nil {
		// A count may have been rewritten as a boolean, which the user would look for in vain.
		hasSameRows := b.recorded != nil && b.recorded.Len() == b.History.Len()
		if answer.Kind() == history.KindBool && hasSameRows && IsZeroOrOne(b.recorded.Out(i)) {
			answer = b.recorded.Out(i)
		}
		complaint := problem.complaint(o.returns, "output", answer)
		hint := ""
		if o.nilRead && null {
			hint = b.emptyReadAdvice(o, given, answer)
		} else if answer != history.Absent && !strings.Contains(complaint, "--map") { // one flag is advice enough
			hint = b.resultAdvice(o, b.History.F(i), given, answer)
		}
		return false, b.malformed(i, complaint+hint)
	}
	return known, nil
}

// emptyReadAdvice says what to do about a read whose output is missing, or is a null that the model has no use for.
// Such a read has often found nothing, which is how lost data shows, so the reading that checks it comes first.
func (b *Binder) emptyReadAdvice(o *Decoder, in, out history.Value) string {
	strict := "record what a new object would return"
	if out == history.Absent && o.acceptsOutput(in, history.Null) {
		strict = "record null"
		if b.mayRepeatInput {
			strict += " (in a table, add nil= to the mapping to read an empty cell as null)"
		}
	}
	return "; if the read found nothing, " + strict + "; only if its result was not recorded, use --nil-read unknown, " +
		"which skips every such read and so cannot detect lost data"
}
