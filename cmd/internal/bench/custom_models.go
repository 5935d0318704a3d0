package bench

// This file defines the suite "own", which measures custom models: models that a user writes in Go as a plain
// step function, and that tell the checker nothing else about the object. Package own has the models. Each
// history is checked through two APIs: Pinyon's generic one ("typed"), and its replacement for Porcupine's API
// ("drop-in").

import (
	"context"
	"fmt"
	"time"

	"pinyon"
	"pinyon/bench/gen"
	"pinyon/bench/own"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency/porcupine"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// ownCases returns the cases of the suite, two for each shape. Stale plants a stale read.
func ownCases() (cases []benchCase) {
	for _, s := range []gen.Shape{
		{Model: "versioned", Clients: 1, Ops: 2000},
		{Model: "versioned", Clients: 5, Ops: 20_000},
		{Model: "versioned", Clients: 10, Ops: 2000, Crash: .1},
		{Model: "scans", Clients: 10, Ops: 2000},
		{Model: "scans", Clients: 5, Ops: 2000, Crash: .1},
		{Model: "scans", Clients: 16, Ops: 2000, Crash: .1},
		{Model: "cache", Clients: 5, Ops: 2000, Crash: .1},
		{Model: "appends", Clients: 20, Ops: 30_000, Keys: 3000},
		{Model: "appends", Clients: 15, Ops: 10_000, Keys: 15},
		{Model: "appends", Clients: 10, Ops: 2000},
		{Model: "appends", Clients: 20, Ops: 2000, Crash: .1},
		{Model: "cas", Clients: 10, Ops: 2000, Crash: .1},
		{Model: "cas", Clients: 20, Ops: 2000, Crash: .1},
		{Model: "cas", Clients: 50, Ops: 2000, Stale: true},
		{Model: "jobs", Clients: 5, Ops: 2000},
		{Model: "bank", Clients: 5, Ops: 2000, Crash: .1},
	} {
		name := fmt.Sprintf("%s, operations %d, clients %d", s.Model, s.Ops, s.Clients)
		switch {
		case s.Keys > 0:
			name += fmt.Sprintf(", keys %d", s.Keys)
		case s.Crash > 0:
			name += ", pending"
		case s.Stale:
			name += ", violation"
		}
		s.Model = "own-" + s.Model
		s.Reads = .5
		typed := shaped("own", name+", typed", s)
		dropIn := shaped("own", name+", drop-in", s)
		typed.rival = true
		dropIn.rival = true
		dropIn.job.DropIn = true
		cases = append(cases, typed, dropIn)
	}
	return cases
}

// prepareCustomCheck decodes a history of one of the models of package own, and returns the function to be
// timed.
func prepareCustomCheck(ctx context.Context, raw *history.Raw, job *benchJob) (benchedCheck, error) {
	h, err := own.Decode(raw) // from recorded values to the Go types that the models take
	switch name := raw.Header.Model; {
	case err != nil:
		// The job, and so the history, came from the flag --one.
		return nil, cli.Usagef("--one: %v", err)
	case job.DropIn:
		return prepareDropInCheck(h, own.Named[name], job.Budget), nil
	default:
		o := pinyon.Options{
			Budget:    job.Budget,
			Level:     job.Level,
			Oracles:   job.Oracles,
			Engine:    job.Engine,
			MaxStates: job.MaxStates,
		}
		return func() (*spec.Verdict, error) { return typedChecks[name](ctx, h, o) }, nil
	}
}

// typedCheck checks a history against one particular model. It hides the type of the model's state.
type typedCheck func(ctx context.Context, h *history.Of[own.In, own.Out], o pinyon.Options) (*spec.Verdict, error)

// typedChecks has a check for each model in own.Named, under the same name.
var typedChecks = map[string]typedCheck{
	"own-appends":   newTypedCheck(own.Appends),
	"own-versioned": newTypedCheck(own.Versioned),
	"own-cas":       newTypedCheck(own.Cas),
	"own-bank":      newTypedCheck(own.Bank),
	"own-jobs":      newTypedCheck(own.Jobs),
	"own-scans":     newTypedCheck(own.Scans),
	"own-cache":     newTypedCheck(own.Cache),
	"own-checksum":  newTypedCheck(own.Checksum),
}

// newTypedCheck returns the check of the model m, whose state has the type S, through Pinyon's generic API.
func newTypedCheck[S any](m own.Model[S]) typedCheck {
	return func(ctx context.Context, h *history.Of[own.In, own.Out], o pinyon.Options) (*spec.Verdict, error) {
		o.Allow = remark.AllWarnings() // like the other checkers, it is asked only whether there is a violation
		r, err := pinyon.Check(ctx, h, m.Typed("own"), o)
		if err != nil {
			return nil, err
		}
		return r.Report.Verdict, nil
	}
}

// prepareDropInCheck converts a history and a model to the types of Porcupine's API, and returns the function
// to be timed.
func prepareDropInCheck(h *history.Of[own.In, own.Out], m own.Untyped, budget time.Duration) benchedCheck {
	// own.Operations applies the function to each operation of h, and gives a pending one a return at the end of
	// time.
	ops := own.Operations(h, func(o own.Operation) porcupine.Operation {
		return porcupine.Operation{ClientId: o.Client, Input: o.Input, Output: o.Output, Call: o.Call, Return: o.Return}
	})
	model := porcupine.Model{Init: m.Init, Step: m.Step, Equal: m.Equal}
	if m.Steps != nil {
		nondeterministic := &porcupine.NondeterministicModel{
			Init:  func() []any { return []any{m.Init()} },
			Step:  m.Steps,
			Equal: m.Equal,
		}
		model = nondeterministic.ToModel()
	}
	model.Partition = own.ByKey(func(o porcupine.Operation) any { return o.Input }) // each key is checked separately
	verdictOfResult := map[porcupine.CheckResult]spec.Kind{
		porcupine.Ok:      spec.Consistent,
		porcupine.Illegal: spec.Violation,
		porcupine.Unknown: spec.Unknown,
	}
	return func() (*spec.Verdict, error) {
		return &spec.Verdict{Kind: verdictOfResult[porcupine.CheckOperationsTimeout(model, ops, budget)]}, nil
	}
}
