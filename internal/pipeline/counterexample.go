package pipeline

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/output"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

// ErrForgotten is why a violation that was found in a stream may have no counterexample.
var ErrForgotten = errors.New(
	"no counterexample: the violation depends on the state left by operations that were discarded")

// WriteCounterexample writes the core of the first violation to path, and returns its
// number of operations; see pinyon.Result.WriteCounterexample.
func WriteCounterexample(ctx context.Context, in *report.Input, d definitions.Set, path string) (int, error) {
	a := in.Anomaly(in.FirstViolation())
	if a == nil || in.Raw == nil {
		return 0, errors.New("a counterexample needs a violation in a history of recorded values")
	}
	if in.Stream != nil && in.Stream.Resumed {
		return 0, ErrForgotten
	}
	if err := output.Check([]string{in.Path, in.Raw.Path}, output.File{Path: path, Kind: output.Counterexample}); err != nil {
		return 0, err
	}
	header := in.Raw.Header
	if in.Raw.Format != "native" {
		header.ConvertedFrom = in.Raw.Format
	}
	header.Source = output.Counterexample.Mark(header.Source)
	if err := d.Save(filepath.Dir(path), &header); err != nil {
		return 0, err
	}
	err := errors.New("the violation disappears when the history is written in the native format")
	for _, ops := range candidates(in.Subject.View, a) {
		h := in.Raw.Whole()
		if ops != nil {
			h = inflight.Excerpt(in.Raw, ops, a.InFlight)
			h.Notes = faultNotes(in.Raw.Notes, a.Faults)
		}
		own := *h
		own.Header = header
		var text bytes.Buffer
		if bad := history.WriteNative(&text, &own); bad != nil {
			err = bad
		} else if reproduces(ctx, in, d, text.Bytes()) {
			return h.Len(), output.WriteBytes(path, output.Counterexample, text.Bytes())
		}
	}
	return 0, fmt.Errorf("no counterexample: %w", errors.Join(ctx.Err(), err))
}

// candidates lists what a counterexample may hold, smallest first: the core; the
// core and the first read, from which some models take their initial value; and
// nil for everything.
func candidates(v *history.View, a *anomaly.Anomaly) [][]int32 {
	list := [][]int32{a.Needs}
	if x := slices.Index(v.Read, true); x >= 0 {
		if at, ok := slices.BinarySearch(a.Needs, v.Ops[x]); !ok {
			list = append(list, slices.Insert(slices.Clone(a.Needs), at, v.Ops[x]))
		}
	}
	return append(list, nil)
}

// reproduces reports whether a native history is a violation, starting from the
// same initial value as the check in.
func reproduces(ctx context.Context, in *report.Input, d definitions.Set, text []byte) bool {
	check := func(failFast bool) (*Result, error) {
		return File(traits.WithOptionalSteps(ctx), "-", Options{Parse: importers.Options{Stdin: bytes.NewReader(text)}, Definitions: d,
			Allow:  remark.AllWarnings(),
			Engine: consistency.Options{Timeout: in.Budget.Time, FailFast: failFast}})
	}
	again, err := check(true)
	if err != nil { // a model may find itself unsuited by the first key that fails, but not by all
		again, _ = check(false)
	}
	return again.Kind == spec.Violation && again.Report.Rules.Initial == in.Rules.Initial
}

// faultNotes keeps the notes from the time of the faults.
func faultNotes(notes []history.Note, faults []anomaly.Fault) []history.Note {
	return slices.DeleteFunc(slices.Clone(notes), func(n history.Note) bool {
		return !slices.ContainsFunc(faults, func(f anomaly.Fault) bool { return f.From <= n.From && n.From <= f.To })
	})
}
