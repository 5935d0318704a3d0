package staleness

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// AgainstOwnHint revises the story of a read that its hint shows to be too old, if its value does not fit that hint.
// The read may have returned the newest value, so the lag of the hint would be a false explanation.
func AgainstOwnHint(s *story.Story) *story.Story {
	e, x := s.Explorer.Fork(), s.Culprit
	if s.Name != taxonomy.StaleRead && s.Name != taxonomy.SessionBroken || x < 0 {
		return nil
	}
	// A cycle of transactions names a write that the read missed by its value, which is true whatever the hint says.
	if slices.ContainsFunc(s.Links, func(l story.Link) bool { return l.Dependency == "rw" }) {
		return nil
	}
	isHintedLater := func(w int32) bool {
		why := e.Reason(x, w)
		return e.IsUpdate(w) && why != nil && why.Hint
	}
	writes := slices.Concat(s.Ops, e.Updates[e.View.Key[x]]) // one that is drawn already is the better example
	missed := slices.IndexFunc(writes, isHintedLater)
	if missed < 0 {
		return nil
	}
	// If a result depends on all earlier writes, the other reads make a pass far easier to find.
	if e.Registers == nil && cores.Allowed(e.CheckBrieflyAt(anyLag, cores.Core{Ops: e.Pool})) {
		return nil
	}
	later := writes[missed]
	seeds := []int32{x, later}
	if e.Registers != nil && e.Registers.Found[x] >= 0 {
		// A closure may leave out writes of the value that are too old for the bound, but any of them may fit the hint.
		writers := e.Writers(x)
		seeds = append(seeds, writers...)
		if i := slices.IndexFunc(writers, isHintedLater); i >= 0 { // the write of the value is the better example
			later = writers[i]
		}
	}
	for _, w := range slices.Backward(e.Updates[e.View.Key[x]]) {
		if e.Completed(w) && slices.ContainsFunc(e.Hints.Hard, func(s order.Source) bool { return s.Precedes(w, x) }) {
			seeds = append(seeds, w) // without such a write, the read may have seen an unknown initial value
			break
		}
	}
	if e.Subject.Learns { // the first read of the key may be what shows its unknown initial value
		readsKey := func(r int32) bool { return e.View.Key[r] == e.View.Key[x] && !e.IsUpdate(r) }
		reads := algo.Filter(order.ByReturn(e.View), readsKey)
		seeds = append(seeds, reads[:min(len(reads), 1)]...)
	}
	tested := e.Closure(seeds)
	if e.CheckBrieflyAt(anyLag, tested).Kind != spec.Violation ||
		!cores.Allowed(e.CheckBrieflyAt(anyLag, cores.Core{Ops: opset.Without(tested.Ops, []int32{x})})) {
		return nil
	}
	e.Core = e.Closure([]int32{x, later})
	e.SupportOracles()
	s = story.New(e, taxonomy.HintsAgainstValue, x, later, x)
	s.Links = []story.Link{story.HardLink(e.Scope, x, later)}
	s.SayHidden(s.Links)
	s.Conclusion = fmt.Sprintf("But the writes up to that hint cannot lead to %s. "+
		"So the hint does not show how old a state the read saw.", s.Ref(x))
	return s
}
