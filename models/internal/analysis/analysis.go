package analysis

import (
	"cmp"
	"fmt"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/lostwrites"
	"pinyon/internal/opname"
	"pinyon/internal/reading"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// Analysis is the definition of one analysis. Package models turns it into a models.Analysis.
type Analysis struct {
	Name string
	Doc  string
	Ops  []decode.OpDoc
	// Initial is help text on the default initial value and how to change it; "" where there is none.
	Initial string
	Traits  traits.Of
	// Run judges each key of h as an object of its own. What does not decode is a
	// *history.Error.
	Run func(h *history.Raw, o decode.Options) (*Result, error)
	// Text writes an operation for people. It may be nil.
	Text func(f string, in, out history.Literal) string

	Alias       string // another name for it
	FromUnknown bool   // it can judge a history that began while the store was in use
}

// All returns every analysis. Two of them read operations as a sequential model does, and
// get that model's decoder as an argument.
func All(txns TxnSteps, etcdTxn decode.Shape) []Analysis {
	return []Analysis{
		CounterBounds(), counterFinal(), totalQueue(), onceQueue(), setFinal(), setFull(), uniqueIDs(), longFork(txns),
		stream(), watch(etcdTxn), atLeastOnceQueue(), monotonicIDs(), monotonicIDsPerClient(), pageCache(),
		closeToOpen(),
	}
}

// RunWithin is a.Run under the budget in o. Decoding is not cut short, so bad
// input is still an error. The judge is stopped in the helpers that its loops call: known,
// among, precedes, where and ledger.index. A loop that calls none must check the budget itself.
func (a Analysis) RunWithin(h *history.Raw, o decode.Options) (r *Result, err error) {
	ranOut := o.Budget.Run(func() { r, err = a.Run(h, o) })
	if ranOut == "" {
		return r, err
	}
	r = &Result{Kind: spec.Vacuous, Budget: ranOut}
	r.add(ResultPart{Kind: spec.Unknown, Reason: budget.Reason(ranOut), Ops: h.Len()}, nil)
	for i := range h.Len() {
		countOp(&r.Counts, h.Outcome(i), h.NoOut(i))
	}
	return r, nil
}

// Finding is one thing that an Analysis noticed.
type Finding struct {
	Name string // "lost", "duplicated", ...
	Key  string // the object
	Bad  bool   // it makes the history invalid; else it is only worth knowing
	Ops  []int  // the operations involved, as positions in the history's Ops
	Text string // in words
	// Unchecked is set if a part of the history could not be checked, so that a pass is vacuous. It is a clause that
	// says what, such as "the values of events were not compared".
	Unchecked string
}

// Result is what an Analysis says of a history.
type Result struct {
	// Guesses lists the other ways to read the history that may change the verdict. It may be nil.
	Guesses reading.Guesser

	Kind     spec.Kind
	Reason   string // why unknown or vacuous; "" otherwise
	Budget   string // what ran out, as in spec.Part; there is then one part, for all keys
	Findings []Finding
	Counts   spec.Counts
	Parts    []ResultPart // by key, in the order of their first operations
	// Support adds to the operations of a finding those that explain the rest of
	// their results, such as the sends of what a poll returned. It may be nil.
	Support func(ops []int) []int
	// Output returns the decoded output of operation i, or nil if it has none that the analysis uses. Output itself
	// may be nil.
	Output func(i int) any
	// Losses has, by key, the acknowledged writes that are gone at the end although the rules of the analysis hold. Its
	// operations are positions in the history's Ops. It may be nil. Its type is not public, and may change.
	Losses map[string]lostwrites.Losses
}

// ResultPart is the answer for one key.
type ResultPart struct {
	Key    string
	Kind   spec.Kind
	Reason string
	Ops    int // operations that were looked at
}

// usualInJepsen prefers an analysis for Jepsen's histories with the operation f.
func usualInJepsen(f string) traits.Tie {
	return traits.Tie{Stage: traits.ByConvention, Wins: true, If: func(h *history.Raw) bool { return h.Header.Completions == "jepsen" && uses(h, f) }}
}

// uses reports whether h has an operation called f, in any spelling.
func uses(h *history.Raw, f string) bool {
	other := map[string]bool{}
	for i := range h.Len() {
		if name := h.F(i); !other[name] {
			if opname.Squeeze(name) == f {
				return true
			}
			other[name] = true
		}
	}
	return false
}

// object is one key's operations while it is judged. Its judge reports
// findings; the verdict follows from those, unless it settles on another.
type object[In, Out any] struct {
	Ops []history.Op[In, Out] // of all keys
	h   *history.Raw          // the history that Ops were decoded from
	// when is not embedded, because each of its methods would be compiled again for every In and Out.
	when    when
	ops     []int // positions in Ops, in the order of the history
	initial history.Value
	err     error // set by a judge that cannot interpret the operations
	findings
}

// findings are those of one key, and the verdict that follows from them.
type findings struct {
	found []Finding
	part  ResultPart
}

// report adds a finding, with the operations that show it. bad is true for a violation, and false for something that
// is only worth knowing.
func (b *findings) report(bad bool, name string, ops []int, format string, args ...any) {
	b.found = append(b.found, Finding{Name: name, Key: b.part.Key, Bad: bad, Ops: ops, Text: fmt.Sprintf(format, args...)})
	if bad {
		b.part.Kind, b.part.Reason = spec.Violation, ""
	}
}

// reportUnchecked adds a finding about something that the history does not let the analysis check. brief is as
// Finding.Unchecked, and op is an example.
func (b *findings) reportUnchecked(name, brief string, op int, format string, args ...any) {
	b.report(false, name, []int{op}, format, args...)
	b.found[len(b.found)-1].Unchecked = brief
}

// settle sets the verdict unless there is a violation: Unknown if the history cannot decide, or Vacuous if it tested
// nothing.
func (b *findings) settle(kind spec.Kind, reason string) {
	if b.part.Kind != spec.Violation {
		b.part.Kind, b.part.Reason = kind, reason
	}
}

// known reports whether operation i answered, and the answer was recorded.
func (b *object[In, Out]) known(i int) bool {
	b.when.budget.Check()
	return b.Ops[i].Outcome == history.OK && !b.Ops[i].NoOut
}

// perKey completes a from the table of its operations and its judge, which is called with an object for each key.
func perKey[In, Out any](a Analysis, ops []decode.Operation[In, Out], judge func(b *object[In, Out])) Analysis {
	table := decode.Decoders(ops)
	a.Ops = append(a.Ops, decode.OpDocs(table)...)
	a.Run = func(h *history.Raw, o decode.Options) (*Result, error) {
		b, err := decode.NewBinder(h, decode.Table{Model: a.Name, Ops: table}, o)
		if err != nil {
			return nil, err
		}
		typed, err := decode.AllOps[In, Out](b)
		if err != nil {
			return nil, err
		}
		r := &Result{Kind: spec.Vacuous, Reason: "the history has no operations"}
		r.Guesses = b.Guesses
		r.Output = func(i int) any {
			if typed[i].Outcome != history.OK || typed[i].NoOut {
				return nil
			}
			return typed[i].Out
		}
		w := newWhen(h)
		w.budget = o.Budget
		for _, part := range objects(typed, w, o.InitialOf(h)) {
			o.Budget.Check()
			if judge(part); part.err != nil {
				return nil, part.err
			}
			algo.SortStableFunc(part.found, func(x, y Finding) int { return cmp.Compare(x.Ops[0], y.Ops[0]) })
			r.add(part.part, part.found)
		}
		r.Counts = spec.Counts{Keys: len(r.Parts)}
		for i := range typed {
			countOp(&r.Counts, typed[i].Outcome, typed[i].NoOut)
		}
		return r, nil
	}
	return a
}

// objects splits a history by key.
func objects[In, Out any](ops []history.Op[In, Out], w when, initial history.Value) (all []*object[In, Out]) {
	byKey := map[string]*object[In, Out]{}
	for i := range ops {
		key := ops[i].Key
		b := byKey[key]
		if b == nil {
			b = &object[In, Out]{Ops: ops, h: w.h, when: w, initial: initial}
			b.part.Key = key
			byKey[key] = b
			all = append(all, b)
		}
		b.ops = append(b.ops, i)
		b.part.Ops++
	}
	return all
}

// add merges the verdict and the findings of one key into the result for all keys.
func (r *Result) add(p ResultPart, found []Finding) {
	if r.Kind == spec.Vacuous || spec.Worse(r.Kind, p.Kind) != r.Kind {
		r.Kind, r.Reason = p.Kind, p.Reason
	}
	r.Parts = append(r.Parts, p)
	r.Findings = append(r.Findings, found...)
}

func countOp(c *spec.Counts, outcome history.Outcome, noOut bool) {
	switch outcome {
	case history.Fail:
		c.Fail++
	case history.Info:
		c.Info++
	default:
		c.OK++
		if !noOut {
			c.Constrained++
		}
	}
}

// unusedInput is the shape of the input of an operation that takes nothing, where a recorder may have noted something
// all the same.
var unusedInput = decode.Irrelevant.Unlisted()

// tally holds operations by the value that they are about, and the values in
// the order of their first appearance.
type tally struct {
	by     map[history.Value][]int
	values []history.Value
}

func (t *tally) add(v history.Value, op int) {
	if t.by == nil {
		t.by = map[history.Value][]int{}
	}
	if t.by[v] == nil {
		t.values = append(t.values, v)
	}
	t.by[v] = append(t.by[v], op)
}

// among returns how many of ops have the given outcome.
func (b *object[In, Out]) among(ops []int, outcome history.Outcome) int {
	b.when.budget.Check()
	return algo.Count(ops, func(i int) bool { return b.Ops[i].Outcome == outcome })
}
