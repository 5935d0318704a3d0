package models

// This file is the public part of the analyses: their types, and their registry. The analyses themselves are in package
// models/internal/analysis.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/analysis"
	"pinyon/models/internal/decode"
)

// Analysis judges a recorded history without looking for an order: it checks
// conditions that hold of every correct history, such as bounds on what a read
// may return. A violation that it finds is certain, but a pass promises less than
// that the operations have a legal order.
type Analysis struct {
	Name string
	Doc  string
	Ops  []OpDoc
	// Initial says what the initial value may be; "" if the analysis takes none.
	Initial string
	Traits  traits.Of // help to infer and explain the analysis; they do not affect verdicts
	// Run judges each key of h as an object of its own. If an operation does not
	// decode, the error is a *history.Error.
	Run func(h *history.Raw, o Options) (*Result, error)
	// Text writes the operation named f, with its input and output, for people. It may be nil.
	Text func(f string, in, out history.Literal) string

	// alias is another name under which LookupAnalysis finds it, or "".
	alias string
	// fromUnknown says that it can judge a history whose initial state is unknown.
	fromUnknown bool
}

// What an Analysis says of a history.
type (
	Result     = analysis.Result
	Finding    = analysis.Finding
	ResultPart = analysis.ResultPart
)

// Analyses returns every analysis, sorted by name.
func Analyses() []Analysis {
	// Some analyses read the transactions of rw-register or etcd. Their package cannot import this one, so it is
	// given the decoders. Here a step is one read or write of a transaction, such as ["r", key, null].
	txns := analysis.TxnSteps{Ops: registerFormat.operationTable, Parse: registerFormat.parse}
	all := algo.Map(analysis.All(txns, etcdTxnShape()), publicAnalysis)
	algo.SortFunc(all, func(a, b Analysis) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// publicAnalysis converts the definition of an analysis to the public type.
func publicAnalysis(def analysis.Analysis) Analysis {
	a := Analysis{
		Name: def.Name, Doc: def.Doc, Ops: def.Ops, Initial: def.Initial, Traits: def.Traits, Text: def.Text,
		Run: budgeted(def), alias: def.Alias, fromUnknown: def.FromUnknown,
	}
	a.Traits.NeedsWhole = true // --follow may not discard any operation
	// lets explanations look up the names of operations
	a.Traits.Verb = a.verb
	return a
}

// budgeted returns a Run for def that obeys the limits in its Options.
func budgeted(def analysis.Analysis) func(*history.Raw, Options) (*Result, error) {
	return func(h *history.Raw, o Options) (*Result, error) {
		const noStateLimit = 0
		limits, end := budget.Start(cmp.Or(o.Context, context.Background()), o.Timeout, noStateLimit, o.MaxMemory)
		defer end()
		// the same options in the type that package analysis takes
		options := o.decoding()
		options.Budget = limits
		result, err := def.RunWithin(h, options)
		if err == nil && def.Initial == "" {
			err = refuseInitialElements(def.Name, h, o, result.Findings)
		}
		if err != nil {
			return nil, err
		}
		return result, nil
	}
}

// refuseInitialElements returns an error if the findings call a result unexpected that has one of the history's
// initial elements. The named analysis ignores the initial value, so that finding may be false.
func refuseInitialElements(name string, h *history.Raw, o Options, findings []Finding) error {
	initial, _ := cmp.Or(o.Initial, h.Header.Initial).Elems()
	if len(initial) == 0 {
		return nil
	}
	isInitial := algo.Set(initial)
	returnsInitial := func(op int) bool {
		out := h.Out(op)
		elements, _ := out.Elems()
		return isInitial[out] || slices.ContainsFunc(elements, func(v history.Value) bool { return isInitial[v] })
	}
	mayBeFalse := func(f Finding) bool { return f.Name == "unexpected" && slices.ContainsFunc(f.Ops, returnsInitial) }
	if !slices.ContainsFunc(findings, mayBeFalse) {
		return nil
	}
	return &history.Error{
		Path:    h.Path,
		Initial: true, // the mistake is in the initial value, not in an operation
		Msg: "analysis " + name + " takes no initial value, so it would report the initial elements as never added; " +
			"record their additions at the start of the history instead",
	}
}

// analyses are made once for LookupAnalysis, which every check calls several times.
var analyses = sync.OnceValue(Analyses)

// LookupAnalysis returns the analysis with the given name, or an error that names the analyses there are.
func LookupAnalysis(name string) (Analysis, error) {
	var names []string
	for _, a := range analyses() {
		if a.Name == name || a.alias == name && name != "" {
			a.Ops = slices.Clone(a.Ops)
			return a, nil
		}
		names = append(names, a.Name)
	}
	return Analysis{}, fmt.Errorf("%w %q; %s", errUnknown, name, decode.ExpectedOneOf(name, names))
}

// Entry returns a as an Entry, so that it can be used wherever a model is expected.
func (a Analysis) Entry() Entry {
	return Entry{Name: a.Name, Doc: a.Doc, Ops: a.Ops, Initial: a.Initial, Traits: a.Traits, analysis: &a}
}

// Analysis returns the analysis that e stands for, if any. An Entry with only a Name
// stands for the analysis of that name.
func (e Entry) Analysis() (Analysis, bool) {
	switch {
	case e.Bind != nil || e.Name == "":
		return Analysis{}, false
	case e.analysis != nil:
		return *e.analysis, true
	}
	a, err := LookupAnalysis(e.Name)
	return a, err == nil
}

// CanStart returns ErrNeedsInitial if h starts in an unknown state, and a would
// mistake data from before the recording for an anomaly.
func (a Analysis) CanStart(h *history.Raw) error {
	if h.Header.InitialUnknown && !a.fromUnknown {
		return fmt.Errorf("analysis %s %w", a.Name, ErrNeedsInitial)
	}
	return nil
}

// verb returns the analysis's own name for the operation that a history calls f, or "" if it has no such operation.
func (a Analysis) verb(f string) string {
	f = strings.ToLower(f)
	for _, op := range a.Ops {
		if op.F == f || slices.Contains(op.Aliases, f) {
			return op.F
		}
	}
	return ""
}
