package history

import "slices"

// Raw is a history as a file holds it: inputs, outputs and keys are recorded
// values; Op.Key holds the key value's Label. The operations are columns, which
// take a third of the memory of a list of Op and hide nothing from a reader:
// Op(i) is any of them whole. The zero Raw has no operations.
type Raw struct {
	About
	calls
	in, out Values
	noOut   []bool // nil: of no operation
	errors  words
}

// NewRaw returns an empty history with room for n operations.
func NewRaw(n int) *Raw {
	h := &Raw{calls: *newCalls(n)}
	for _, w := range [...]*words{&h.f, &h.key, &h.node, &h.errors, &h.hints.names} {
		w.clone = true
	}
	return h
}

// Pack makes a Raw of records. The slices beside the operations are shared. Unix
// nanoseconds are counted from the first call, see Rebase.
func Pack(h *Records) *Raw {
	r := NewRaw(len(h.Ops))
	r.About = h.About
	for i := range h.Ops {
		r.Add(&h.Ops[i])
	}
	Rebase(r)
	return r
}

// Records returns the operations as a list, to look at or to change one by one.
func (h *Raw) Records() *Records {
	r := &Records{About: h.About, Ops: make([]Op[Value, Value], h.n)}
	for i := range r.Ops {
		r.Ops[i] = h.Op(i)
	}
	return r
}

func (h *Raw) parts() (*About, *calls) { return &h.About, &h.calls }

// Len returns the number of operations.
func (h *Raw) Len() int { return h.n }

// Add appends an operation. The slices beside the operations are the caller's.
func (h *Raw) Add(op *Op[Value, Value]) {
	h.add(op.Process, op.F, op.Key, op.Node, op.Invoke, op.Return, op.Outcome)
	h.rest(h.n-1, op)
}

// Op returns operation i.
func (h *Raw) Op(i int) Op[Value, Value] {
	return Op[Value, Value]{
		Process: h.Process(i), F: h.F(i), Key: h.Key(i), In: h.In(i), Out: h.Out(i), Invoke: h.invoke[i], Return: h.ret[i],
		Outcome: h.outcome[i], NoOut: h.NoOut(i), Node: h.node.get(i), Error: h.errors.get(i), Hints: h.hints.list(i),
	}
}

// Set replaces operation i.
func (h *Raw) Set(i int, op *Op[Value, Value]) {
	h.outcome[i] = op.Outcome
	h.SetProcess(i, op.Process)
	h.SetTimes(i, op.Invoke, op.Return)
	h.f.set(i, h.n, h.room(), op.F)
	h.key.set(i, h.n, h.room(), op.Key)
	h.setNode(i, op.Node)
	h.rest(i, op)
}

// rest stores what is not among the calls.
func (h *Raw) rest(i int, op *Op[Value, Value]) {
	out := op.Out
	if op.Outcome != OK || op.NoOut {
		out = Absent
	}
	h.in.set(i, h.n, h.room(), op.In)
	h.out.set(i, h.n, h.room(), out)
	h.setError(i, op.Error)
	h.hints.set(i, h.n, h.room(), op.Hints)
	if op.NoOut || h.noOut != nil {
		h.noOut = grown(h.noOut, h.n, h.room())
		h.noOut[i] = op.NoOut
	}
}

// Process returns the number of operation i's process.
func (h *Raw) Process(i int) int { return h.process.numberOf(h.process.code[i]) }

// F returns the name of operation i.
func (h *Raw) F(i int) string { return h.f.get(i) }

// Key returns the Label of operation i's key.
func (h *Raw) Key(i int) string { return h.key.get(i) }

// KeyCount returns the number of distinct keys; having none counts as one.
func (h *Raw) KeyCount() int {
	if h.key.code == nil {
		return min(h.n, 1)
	}
	_, distinct := renumber(h.key.code, nil, len(h.key.names))
	return len(distinct)
}

// KeyLabels returns the distinct keys, and perhaps some that no operation has any longer. It must not be changed.
func (h *Raw) KeyLabels() []string { return slices.Clip(h.key.names) }

// In returns the input of operation i.
func (h *Raw) In(i int) Value { return h.in.At(i) }

// Out returns the output of operation i.
func (h *Raw) Out(i int) Value { return h.out.At(i) }

// InLiteral is In as a Literal, which is much faster for a transaction.
func (h *Raw) InLiteral(i int) Literal { return h.in.literal(i) }

// OutLiteral is Out as a Literal.
func (h *Raw) OutLiteral(i int) Literal { return h.out.literal(i) }

// SetIn replaces the input of operation i.
func (h *Raw) SetIn(i int, in Literal) { h.in.setLiteral(i, h.n, h.room(), in) }

// SetOut replaces the output of operation i, if it is OK and not NoOut.
func (h *Raw) SetOut(i int, out Literal) {
	if h.outcome[i] == OK && !h.NoOut(i) {
		h.out.setLiteral(i, h.n, h.room(), out)
	}
}

// Invoke returns when operation i was called.
func (h *Raw) Invoke(i int) int64 { return h.invoke[i] }

// Return returns when operation i returned, Never for an Info.
func (h *Raw) Return(i int) int64 { return h.ret[i] }

// Outcome returns what is known of operation i.
func (h *Raw) Outcome(i int) Outcome { return h.outcome[i] }

// NoOut reports whether operation i returned something that was not recorded.
func (h *Raw) NoOut(i int) bool { return i < len(h.noOut) && h.noOut[i] }

// ProcessName returns the name of operation i's process.
func (h *Raw) ProcessName(i int) string { return h.ProcessValue(h.Process(i)).Label() }

// SetProcess gives operation i another process.
func (h *Raw) SetProcess(i, process int) { h.process.code[i] = h.process.codeOf(process) }

// SetTimes gives operation i other times.
func (h *Raw) SetTimes(i int, invoke, ret int64) {
	if h.outcome[i] == Info {
		ret = Never
	}
	h.invoke[i], h.ret[i] = invoke, ret
}

// Complete gives the pending operation i its outcome and return time.
func (h *Raw) Complete(i int, outcome Outcome, ret int64) {
	h.outcome[i] = outcome
	if outcome == Info {
		h.noteErrorTime(i, h.invoke[i], ret)
	}
	h.SetTimes(i, h.invoke[i], ret)
}

// Details returns the Node, Error and Hints of operation i.
func (h *Raw) Details(i int) (node, errText string, hints []Hint) {
	return h.node.get(i), h.errors.get(i), h.hints.list(i)
}

// SetDetails replaces the Node, Error and Hints of operation i.
func (h *Raw) SetDetails(i int, node, errText string, hints []Hint) {
	h.setNode(i, node)
	h.setError(i, errText)
	h.hints.set(i, h.n, h.room(), hints)
}

// Recorded returns the inputs and outputs of the operations of v, the View of h. An
// operation without an answer, or without a recorded one, has no output.
func (h *Raw) Recorded(v *View) (in, out *Values) {
	if v.Failed == 0 {
		return &h.in, &h.out
	}
	return h.in.pick(v.Ops), h.out.pick(v.Ops)
}

// OperationNames returns the distinct names of the operations, and perhaps some that none has any more.
func (h *Raw) OperationNames() []string {
	if h.f.code == nil && h.n > 0 {
		return []string{h.F(0)}
	}
	return slices.Clip(h.f.names)
}
