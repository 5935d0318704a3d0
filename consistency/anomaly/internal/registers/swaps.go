package registers

import (
	"fmt"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/replayed"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// OutdatedSwap fits a value that only one compare-and-set can have written, although the value which that
// compare-and-set expects had been overwritten before it ran. That is a lost update, just as if the compare-and-set had
// reported its success.
func OutdatedSwap(r *replayed.Replay) *story.Story {
	e := r.Explorer
	values := e.Registers
	if !e.SeesLatest || values.Found[r.Culprit] < 0 || e.AcceptsInitial(r.Culprit) {
		return nil
	}
	writers := algo.Filter(e.Writers(r.Culprit), func(w int32) bool { return !e.Precedes(r.Culprit, w) })
	if len(writers) != 1 {
		return nil
	}
	swap := writers[0]
	if !opset.Has(e.Core.Ops, swap) || !e.Is(swap, "cas") || values.Found[swap] < 0 || e.Seen(swap) == history.Absent {
		return nil
	}
	// Since swap must run before the culprit, a write after either of them cannot supply the expected value.
	suppliers := algo.Filter(e.Writers(swap), func(w int32) bool { return !e.Precedes(swap, w) && !e.Precedes(r.Culprit, w) })
	overwrites := algo.Filter(e.Between(suppliers, swap), e.Certain)
	if len(suppliers) == 0 || len(overwrites) == 0 {
		return nil
	}
	u := overwrites[0]
	if inCore := algo.Filter(overwrites, func(y int32) bool { return opset.Has(e.Core.Ops, y) }); len(inCore) > 0 {
		u = inCore[0]
	} else if !e.AcceptClosure(opset.Union(e.Core.Seeds, opset.Last(suppliers, 1), []int32{u, swap, r.Culprit})) {
		return nil
	}
	s := r.NewStory(taxonomy.LostUpdate, nil, u, swap)
	s.SayHidden(algo.Filter(s.Links, func(l story.Link) bool { return l.To == u }))
	s.Close(swap, u, "needs the value from before")
	expected := s.ValueText(e.Seen(swap))
	s.Context = append(s.Context, fmt.Sprintf("Only %s can have written the value that %s saw, "+
		"and it succeeds only if the value is %s.", s.Ref(swap), s.Ref(r.Culprit), expected))
	s.Conclusion = fmt.Sprintf("But %s, so the value was no longer %s.",
		wording.LowerThe(s.Clause(story.HardLink(e.Scope, u, swap))), expected)
	return s
}

// Unreachable fits a value that only a pending compare-and-set could have left. If an earlier write of that
// value had been overwritten, the anomaly has the same name as it would have without the compare-and-set.
func Unreachable(r *replayed.Replay) *story.Story {
	e := r.Explorer
	from := e.Sources(r.Culprit)
	if len(from) == 0 || e.Registers.Found[r.Culprit] < 0 ||
		!algo.All(from, func(w int32) bool { return !e.Completed(w) && !e.Blind(w) }) {
		return nil
	}
	// The reader will look for the value among the completed writes first.
	earlier := opset.Last(e.Returns(algo.Filter(e.Writers(r.Culprit), func(w int32) bool {
		return e.Precedes(w, r.Culprit) && e.Registers.Written[w] == e.Registers.Found[r.Culprit]
	})), 1)
	overwrites := opset.Last(algo.Filter(e.Between(earlier, r.Culprit), e.Blind), 1)
	if len(earlier) > 0 && len(overwrites) > 0 &&
		e.AcceptClosure(opset.Union(e.Core.Seeds, earlier, overwrites, []int32{r.Culprit})) {
		s := r.NewStory(taxonomy.Impossible, nil, opset.Union(opset.Last(from, 1), earlier, overwrites)...)
		staleness.NameOldRead(s, []story.Link{story.HardLink(e.Scope, overwrites[0], r.Culprit)})
		s.Context = append(s.Context, fmt.Sprintf("%s saw the value of %s, but %s had replaced it.",
			s.Ref(r.Culprit), s.Ref(earlier[0]), s.Ref(overwrites[0])))
		s.Conclusion = fmt.Sprintf("Only a pending compare-and-set, such as %s, could have written it again, "+
			"and none can have succeeded at that point.", s.Ref(from[len(from)-1]))
		return s
	}
	s := r.NewStory(taxonomy.Impossible, nil, from...)
	r.SayRefusal(s)
	s.Context = append(s.Context, fmt.Sprintf("Only a pending compare-and-set, such as %s, could have left %s there, "+
		"and none can have succeeded at that point.",
		s.Ref(from[len(from)-1]), wording.ValueText(e.Seen(r.Culprit))))
	return s
}
