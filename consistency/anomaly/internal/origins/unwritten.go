package origins

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
	"pinyon/internal/traits"
)

// Unwritten fits a value that nobody had written when it was seen. That is more
// often a fault of the recording than of the store, so it names near misses.
func Unwritten(e *cores.Explorer) *story.Story {
	for _, x := range e.Culprits() {
		value, later, ok := unsourced(e, x)
		if !ok {
			continue
		}
		if s := cmp.Or(missingFile(e, x, value), tornBody(e, x, value)); s != nil {
			return s
		}
		if s := FailedWrite(e, x, value); s != nil {
			return s
		}
		if len(later) > 0 {
			e.Include(opset.Union([]int32{x, later[0]})) // first, so that the sentence tells these from all drawn ones
			s := story.New(e, taxonomy.FutureRead, x, x, later[0])
			concerns(s, value)
			s.Links = []story.Link{story.HardLink(e.Scope, x, later[0]),
				story.Closing(later[0], x, "but "+wording.ToName+" already saw the value of "+wording.FromName)}
			s.Conclusion = fmt.Sprintf("%s, and nobody wrote %s%s earlier.",
				s.Clause(s.Links[0]), wording.ValueText(value), toThisKey(e, x, value))
			if SwappedForItself(e, x, value) {
				s.Conclusion = fmt.Sprintf("%s, and nobody changed the key's value to %s earlier.",
					s.Clause(s.Links[0]), wording.ValueText(value))
			}
			return s
		}
		if s := refusedWrite(e, x, value); s != nil {
			return s
		}
		s := story.New(e, taxonomy.NeverWritten, x, x)
		concerns(s, value)
		Advise(s, value)
		mentionOtherKey(s, value)
		s.Conclusion = fmt.Sprintf("Nobody wrote %s%s, yet %s saw it.", s.ValueText(value), toThisKey(e, x, value), s.Ref(x))
		if value == history.Absent {
			s.Conclusion = fmt.Sprintf("Nobody wrote the value that %s saw.", s.Ref(x))
		} else if e.Is(x, "swap") && value == e.Input(x) {
			s.Conclusion = fmt.Sprintf("%s found its own value, which nobody else wrote. Was it applied twice?", s.Ref(x))
		} else if SwappedForItself(e, x, value) {
			s.Conclusion = fmt.Sprintf("%s saw %s, which was written only by a swap that had already found it.",
				s.Ref(x), s.ValueText(value))
		}
		return s
	}
	return nil
}

// concerns marks the value as the part to keep of a result, if it is only a part. For a
// whole result, that is where it differs from the last write.
func concerns(s *story.Story, value history.Value) {
	if e := s.Explorer; value != e.Seen(s.Culprit) {
		s.About = value.Label()
	} else if e.Registers != nil {
		for _, w := range opset.Last(e.Returns(e.LatestBefore(s.Culprit, e.IsUpdate)), 1) {
			s.Reason = story.FullText(e, w)
		}
	}
}

// unsourced reports whether x saw a value that only later operations write, if any.
func unsourced(e *cores.Explorer, x int32) (value history.Value, later []int32, ok bool) {
	after := func(w int32) bool { return e.Precedes(x, w) }
	switch el := e.Elements; {
	case e.Registers != nil:
		if e.Registers.Found[x] < 0 || e.AcceptsInitial(x) || seenAtFirst(e, x) {
			return value, nil, false
		}
		writers := e.Writers(x)
		if !algo.All(writers, after) {
			return value, nil, false
		}
		later = algo.Filter(writers, func(w int32) bool { return shownToSupply(e, w, x) })
		return e.Seen(x), later, len(later) > 0 || len(writers) == 0
	case el.Does(x, spec.AccessTake) || el.Does(x, spec.AccessPeek):
		later = e.SameElement(x, spec.AccessAdd)
		return e.Seen(x), later, algo.All(later, after)
	}
	seen := ElementsSeen(e, x)
	if len(seen) == 0 {
		return value, nil, false
	}
	writers := map[history.Value][]int32{}
	for _, w := range e.Updates[e.View.Key[x]] {
		for _, v := range scope.Atoms(e.Input(w)) {
			writers[v] = append(writers[v], w)
		}
	}
	for _, v := range seen {
		if algo.All(writers[v], after) {
			return v, writers[v], true
		}
	}
	return value, nil, false
}

// shownToSupply reports whether w, one of the writers of x, is known to leave what x found.
// An update that computes its value, such as an addition, is tried on the initial state.
func shownToSupply(e *cores.Explorer, w, x int32) bool {
	r := e.Registers
	if r.Written[w] >= 0 || r.Appends != nil && r.IsAppend(w) {
		return true
	}
	next, ok := r.Machine.Step(r.Machine.Init(e.View.Key[w]), w)
	return ok && r.Held(next) == r.Found[x]
}

// seenAtFirst reports whether the initial value is unknown, and the first result of the
// register shows it to be what x found.
func seenAtFirst(e *cores.Explorer, x int32) bool {
	if e.Case.About == nil || !e.Case.About.Header.InitialUnknown {
		return false
	}
	r := e.Registers
	seers := e.Returns(algo.Filter(e.Pool, func(y int32) bool { return e.View.Key[y] == e.View.Key[x] && r.Found[y] >= 0 }))
	return len(seers) > 0 && seers[0] != x && r.Found[seers[0]] == r.Found[x] && len(e.LatestBefore(seers[0], e.IsUpdate)) == 0
}

// ElementsSeen lists the values in the result of x that an update must have put
// there, for the models of which that is known.
func ElementsSeen(e *cores.Explorer, x int32) []history.Value {
	if !e.HasValues() || e.Case.About == nil || e.Case.About.Header.InitialUnknown {
		return nil
	}
	in, out := e.Values(x)
	steps, isList := out.Elems()
	switch {
	case e.Family == traits.Register || e.Family.Collects() && e.Subject.TransactionalFor(e.View):
		// The result has steps of the form [verb key value].
		for i, step := range steps {
			parts, _ := step.Elems()
			steps[i] = history.Array(parts[min(2, len(parts)):]...)
		}
		out = history.Array(steps...)
	case e.Family.Collects() && isList:
	case e.Family.Collects() && out == history.True && !e.IsUpdate(x): // contains
		out = in
	case e.Family == traits.Container && len(scope.Atoms(in)) == 0:
	default:
		return nil
	}
	initial := scope.Atoms(e.Case.About.Header.Initial)
	return slices.DeleteFunc(scope.Atoms(out), func(v history.Value) bool { return slices.Contains(initial, v) })
}

// Advise looks for a write that nearly explains the value that the culprit saw.
func Advise(s *story.Story, value history.Value) {
	const reach = 2000 // updates
	e, x := s.Explorer, s.Culprit
	if value == history.Absent {
		return
	}
	earlier := algo.Filter(e.Updates[e.View.Key[x]], func(w int32) bool { return w != x && !e.Precedes(x, w) })
	near := nearMiss(value)
	for _, w := range slices.Backward(opset.Last(earlier, reach)) {
		for _, v := range written(e, w) {
			if advice := near(v); advice != "" {
				s.Ops, s.Advice = []int32{w, x}, []string{advice}
				s.LinkInOrder()
				return
			}
		}
	}
	s.Doubt = taxonomy.Advice{Kind: taxonomy.MissingWrite, Text: "Is a write missing from the recording?"}
	first := algo.All(earlier, func(w int32) bool { return e.View.Ret[w] >= e.View.Call[x] })
	if a := e.Case.About; e.Subject.Transactional && first && a != nil && a.Header.Initial == history.Absent &&
		!a.Header.InitialUnknown && e.Case.MayCopy() && !accountedFor(e.Case, value) {
		s.Doubt.Text = "Is a write missing from the recording, or did the store start with data (--init)?"
	}
	if r := e.Registers; r != nil && e.Case.About != nil && e.Case.About.Header.InitialUnknown &&
		len(e.LatestBefore(x, e.IsUpdate)) == 0 {
		witness := "Another"
		isEarlierResult := func(y int32) bool {
			return e.View.Key[y] == e.View.Key[x] && r.Found[y] >= 0 && e.View.Ret[y] < e.View.Ret[x]
		}
		if slices.ContainsFunc(e.Pool, isEarlierResult) {
			witness = "An earlier"
		}
		s.Doubt = taxonomy.Advice{Text: witness + " result shows that the initial value was " +
			wording.Clip(spec.DescribeState(r.Machine, r.Machine.Init(e.View.Key[x])), wording.MaxQuoted) + "."}
	}
}

// written lists the values that the update w writes.
func written(e *cores.Explorer, w int32) (values []history.Value) {
	if e.Steps != nil {
		for _, step := range e.Steps[w] {
			if step.Kind.Updates() {
				values = append(values, step.Value)
			}
		}
		return values
	}
	in := e.Input(w)
	if pair, _ := in.Elems(); e.Registers != nil && e.Registers.Found[w] >= 0 && len(pair) == 2 {
		return pair[1:]
	}
	return []history.Value{in}
}

// nearMiss returns a function that says how a written value resembles the one that
// was read, or "".
func nearMiss(read history.Value) func(written history.Value) string {
	bare := func(v history.Value) string { return strings.Trim(v.Label(), "\": \t\r\n") }
	folded, label, parts := read.FoldNumbers(), bare(read), scope.Atoms(read)
	return func(v history.Value) string {
		both := func(format string) string { return fmt.Sprintf(format, wording.ValueText(v), wording.ValueText(read)) }
		switch {
		case v == read || v == history.Absent:
		case v.FoldNumbers() == folded:
			return both("%s and %s count as different values; use --numeric equal to treat them as equal.")
		case strings.EqualFold(bare(v), label):
			return both("%s was written, %s was read: does the client change the type or the spelling?")
		case slices.Contains(parts, v):
			return both("%s was written, %s was read: does the client record more than the value?")
		}
		return ""
	}
}

// SwappedForItself reports whether a swap on the key of x both found and wrote the value. It is no update.
func SwappedForItself(e *cores.Explorer, x int32, value history.Value) bool {
	return e.HasValues() && slices.ContainsFunc(e.View.Positions(), func(y int32) bool {
		// Is takes reflection, so it comes last.
		return e.View.Key[y] == e.View.Key[x] && e.Input(y) == value && e.Output(y) == value && e.Is(y, "swap")
	})
}
