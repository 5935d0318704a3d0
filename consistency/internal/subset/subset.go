package subset

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Of is the history of ops alone, with those of inFlight pending. Both lists ascend.
func Of(s *spec.Subject, ops, inFlight []int32) *spec.Subject {
	lost := make([]bool, len(ops))
	for i, x := range ops {
		_, lost[i] = slices.BinarySearch(inFlight, x)
	}
	sub := *s
	sub.View = s.Cut(ops, lost)
	v := sub.View
	codes := map[int32]int32{}
	v.KeyName = nil // a check pays for every key, also for one without operations
	for i, k := range v.Key {
		code, isNew := algo.Number(codes, k)
		if isNew {
			v.KeyName = append(v.KeyName, s.View.KeyName[k])
		}
		v.Key[i] = code
	}
	sub.Asks = through(s.Asks, ops)
	sub.ID = through(s.ID, ops)
	sub.Where = through(s.Where, ops)
	sub.Text = through(s.Text, ops)
	sub.Label = through(s.Label, ops)
	sub.CallText = through(s.CallText, ops)
	sub.Refusable = through(s.Refusable, ops)
	sub.Verb = through(s.Verb, ops)
	if s.NormalForms != nil {
		sub.NormalForms = func(i int32) (in, out history.Value) { return s.NormalForms(ops[i]) }
	}
	sub.Origin = func(i int32) (history.Origin, bool) { return s.Origin(ops[i]) }
	sub.Index = func(i int32) (int64, bool) { return s.Index(ops[i]) }
	return &sub
}

func through[T any](f func(int32) T, ops []int32) func(int32) T {
	if f == nil {
		return nil
	}
	return func(i int32) T { return f(ops[i]) }
}
