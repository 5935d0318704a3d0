package models

// This file lets an analysis be one of the models of Mixed (mixed.go). The engine can only check models, so the
// analysis runs first, while the history is bound, and its result is then presented as a model. That model has no real
// state. It refuses the last completed operation of each violation that the analysis found, and accepts every other.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// analysisAsModel returns a Bind for e, which stands for an analysis.
func analysisAsModel(e Entry) func(*history.Raw, Options) (*spec.Subject, error) {
	return func(h *history.Raw, o Options) (*spec.Subject, error) {
		name := e.Name
		a, ok := e.Analysis()
		if !ok {
			return nil, fmt.Errorf("%w %q", ErrUnknown, name)
		}
		// it fails if h starts in an unknown state, and a cannot judge that
		if err := a.CanStart(h); err != nil {
			return nil, err
		}
		r, err := a.Run(h, o)
		if err != nil {
			return nil, err
		}
		refused := map[int]string{} // by operation, the reason
		// Go backward, so that the first finding about an operation wins.
		for _, f := range slices.Backward(r.Findings) {
			completed := slices.DeleteFunc(slices.Clone(f.Ops), func(i int) bool { return h.Outcome(i) != history.OK })
			// a Bad finding is a violation
			if f.Bad && len(completed) > 0 {
				refused[completed[len(completed)-1]] = f.Name + ": " + f.Text
			}
		}
		// Refusing a pending operation would not fail the check, since the engine may leave it out.
		if r.Kind == spec.Violation && len(refused) == 0 {
			verdict := strings.TrimSuffix(r.Kind.String()+": "+r.Reason, ": ")
			return nil, &history.Error{Path: h.Path, Msg: fmt.Sprintf(
				"the verdict of %s (%s) cannot be combined with other models; check it alone, using --ignore",
				name, verdict)}
		}
		byKey := map[string]ResultPart{}
		for _, p := range r.Parts {
			byKey[p.Key] = p
		}
		// Some analyses have only one result, for all keys.
		resultFor := func(i int) ResultPart {
			return cmp.Or(byKey[h.Key(i)], ResultPart{Kind: r.Kind, Reason: r.Reason})
		}
		s, err := bindRefusing(name, h, refused, func(i int) bool {
			return r.Kind != spec.Vacuous && resultFor(i).Kind != spec.Vacuous
		})
		if err != nil {
			return nil, err
		}
		s.Notices = firstOfEach(r.Findings)
		s.Traits = a.Traits
		s.Output = func(int32) any { return struct{}{} } // the analysis does not tell what it has decoded
		if r.Output != nil {
			s.Output = func(x int32) any { return r.Output(int(s.View.Ops[x])) }
		}
		if r.Kind == spec.Unknown || slices.ContainsFunc(r.Parts, func(p ResultPart) bool {
			return p.Kind == spec.Unknown
		}) {
			// Doubt turns the pass of an operation's key into unknown, with this reason.
			s.Doubt = func(x int32) string {
				p := resultFor(int(s.View.Ops[x]))
				return decode.Unless(p.Kind != spec.Unknown, name+": "+p.Reason)
			}
		}
		return s, nil
	}
}

// firstOfEach returns a notice for each kind of finding that is no violation, with the text of the first such finding.
func firstOfEach(found []Finding) (notices []string) {
	seen := map[string]bool{}
	for _, f := range found {
		if !f.Bad && !seen[f.Name] {
			seen[f.Name] = true
			notices = append(notices, f.Name+": "+f.Text)
		}
	}
	return notices
}

// bindAnything binds h to a model that accepts every operation. Entry.OnlyFor uses it for the keys that are not
// checked.
func bindAnything(h *history.Raw, _ Options) (*spec.Subject, error) {
	return bindRefusing("none", h, nil, func(int) bool { return false })
}

// bindRefusing binds h to a model, called name, that refuses exactly the operations in refused, each with its reason.
// tested reports whether operation i counts as having been checked; if none does, the verdict is vacuous.
//
// The model's input is the index of the operation in h. Its state and its output are bools that carry no information.
func bindRefusing(name string, h *history.Raw, refused map[int]string, tested func(i int) bool) (*spec.Subject, error) {
	v := history.NewView(h)
	// The inputs and outputs of the View's operations. Known says which of them have an output.
	ops := &spec.Decoded[int32, bool]{In: v.Ops, Out: make([]bool, v.N)}
	for _, pending := range v.Info {
		ops.Known = append(ops.Known, !pending)
	}
	step := func(s bool, i int32, _ *bool) (bool, refusal) {
		if why := refused[int(i)]; why != "" {
			return s, refuse("%s", why)
		}
		return s, nil
	}
	return spec.EraseOperations(&h.About, v, ops, withReasons(spec.Model[bool, int32, bool]{
		Name:      name,
		Init:      func() bool { return false },
		Describe:  func(bool) string { return "none" },
		ReadOnly:  func(int32, *bool) bool { return true },
		Refusable: func(i int32, _ *bool) bool { return tested(int(i)) },
		Text: func(i int32, out *bool) string {
			text := strings.TrimSpace(h.F(int(i)) + " " + h.In(int(i)).Label())
			if result := h.Out(int(i)); out != nil && result != history.Absent {
				text += " = " + result.Label()
			}
			return text
		},
	}, step))
}
