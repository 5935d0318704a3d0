package pipeline

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/definitions"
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
	header := in.Raw.Header
	if err := d.Save(filepath.Dir(path), &header); err != nil {
		return 0, err
	}
	err := errors.New("the violation disappears when the history is written in the native format")
	for _, ops := range candidates(in.Subject.View, a) {
		h := in.Raw.Whole()
		if ops != nil {
			h = excerpt(in.Raw, ops, a.InFlight)
			h.Notes = faultNotes(in.Raw.Notes, a.Faults)
		}
		own := *h
		own.Header = header
		var text bytes.Buffer
		if bad := history.WriteNative(&text, &own); bad != nil {
			err = bad
		} else if reproduces(ctx, in, d, text.Bytes()) {
			return h.Len(), os.WriteFile(path, text.Bytes(), 0o666)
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
			Engine: consistency.Options{Timeout: in.Budget.Time, FailFast: failFast}})
	}
	again, err := check(true)
	if err != nil { // a model may find itself unsuited by the first key that fails, but not by all
		again, _ = check(false)
	}
	return again.Kind == spec.Violation && again.Report.Rules.Initial == in.Rules.Initial
}

// excerpt returns the operations ops of h, with their ids, and those of inFlight
// pending. Both are ascending indexes.
func excerpt(h *history.Raw, ops, inFlight []int32) *history.Raw {
	part := history.NewRaw(len(ops))
	part.About = h.About
	part.Notes, part.IDs, part.Origins, part.Indexes, part.Parts = nil, nil, nil, nil, nil
	part.Processes = slices.Clip(h.Processes)
	last, spare := map[int]int32{}, max(len(h.Processes), len(h.Clients))
	for _, i := range ops {
		op := h.Op(int(i))
		if j, ok := last[op.Process]; !ok || h.Op(int(j)).Invoke <= op.Invoke {
			last[op.Process], spare = i, max(spare, op.Process+1)
		}
	}
	for _, i := range ops {
		op := h.Op(int(i))
		_, pending := slices.BinarySearch(inFlight, i)
		if pending {
			if op.Outcome != history.Info {
				showInFlight(&op, &h.Header)
			}
			if i != last[op.Process] { // a pending operation ends its process
				op.Process, spare = spare, spare+1
				if part.Processes != nil {
					part.Processes = append(part.Processes, history.String(fmt.Sprintf("op %d", h.ID(int(i)))))
				}
			}
		}
		part.Add(&op)
		part.IDs = append(part.IDs, h.ID(int(i)))
		if h.Origins != nil {
			part.Origins = append(part.Origins, h.Origins[i])
		}
	}
	return part
}

// faultNotes keeps the notes from the time of the faults.
func faultNotes(notes []history.Note, faults []anomaly.Fault) []history.Note {
	return slices.DeleteFunc(slices.Clone(notes), func(n history.Note) bool {
		return !slices.ContainsFunc(faults, func(f anomaly.Fault) bool { return f.From <= n.From && n.From <= f.To })
	})
}
