package causes

// This file tells the damage that a replay of the whole log has found, if one cause accounts for it all.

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
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// maxListed is how many lost writes a sentence lists.
const maxListed = 20

// tellDamage returns nil unless one cause accounts for the damage, and some of that is in the pool of e.
func tellDamage(e *cores.Explorer, damage *scope.Damage) (s *story.Story) {
	isInPool := func(x int32) bool { return opset.Has(e.Pool, x) }
	if i := slices.IndexFunc(damage.Losses, func(l scope.Loss) bool { return slices.ContainsFunc(l.Writes, isInPool) }); i >= 0 {
		return tellLosses(e, damage.Losses, damage.Losses[i])
	}
	own := algo.Filter(damage.Wrong, func(w scope.WrongResult) bool { return isInPool(w.Op) })
	if len(own) == 0 || !isByResults(e) && len(damage.Wrong) < 2 {
		return nil
	}
	// Next to a pending write, a result may fit a state that the replay has not passed through. So not all need to agree.
	areMost := func(holds func(scope.WrongResult) bool) bool {
		return 4*algo.Count(damage.Wrong, holds) > 3*len(damage.Wrong)
	}
	isNewer := func(w scope.WrongResult) bool { return w.Later >= 0 }
	isOlder := func(w scope.WrongResult) bool { return w.Earlier >= 0 }
	// If the level requires a read to see the write that it lacks, then its value is at fault, and not only its hint.
	isOlderButAllowed := func(w scope.WrongResult) bool { return isOlder(w) && w.IsConfirmed && !mustSee(e, w.Op, w.Earlier) }
	isRepeated := len(damage.Wrong) > 1
	switch {
	case areMost(isNewer):
		s = tellHintIsOff(e, damage, algo.Filter(own, isNewer), isNewer, lowerBound)
	case isRepeated && areMost(isOlderButAllowed):
		s = tellHintIsOff(e, damage, algo.Filter(own, isOlderButAllowed), isOlderButAllowed, upperBound)
	case isRepeated && !areMost(isOlder):
		s = tellDivergence(e, damage, firstToReturn(e, own))
	}
	return s
}

// The units in which damage is counted.
const lostWrite, wrongResult = "lost write", "wrong result"

// CountWrongResults gives s its Cases, if its culprit is one of several wrong results that a replay has found. If no
// later read is right, the state of the replay may be wrong instead, as after a lost write. Such results do not count.
func CountWrongResults(s *story.Story) {
	damage := s.Explorer.Case.Damage
	if s.Cases != nil || damage == nil || s.DoubtsModel || s.Explorer.Scope != s.Explorer.Case.Whole {
		return
	}
	confirmed := algo.Filter(damage.Wrong, func(w scope.WrongResult) bool { return w.IsConfirmed })
	if len(confirmed) > 1 && slices.Contains(opsOf(confirmed), s.Culprit) {
		s.Cases = wrongCases(damage, confirmed)
	}
}

// wrongCases counts some of the wrong results.
func wrongCases(damage *scope.Damage, counted []scope.WrongResult) *story.Cases {
	return &story.Cases{Ops: opsOf(counted), Unit: wrongResult, IsComplete: damage.IsComplete && len(counted) == len(damage.Wrong)}
}

// firstToReturn returns the first of the wrong results with which the lists of their keys begin.
func firstToReturn(e *cores.Explorer, wrong []scope.WrongResult) scope.WrongResult {
	byKey := algo.GroupBy(wrong, func(w scope.WrongResult) int32 { return e.View.Key[w.Op] })
	return slices.MinFunc(byKey, func(a, b []scope.WrongResult) int { return e.ByReturn(a[0].Op, b[0].Op) })[0]
}

func opsOf(wrong []scope.WrongResult) []int32 {
	return algo.Map(wrong, func(w scope.WrongResult) int32 { return w.Op })
}

// mustSee reports whether the level puts a write before a read, whatever their hints say.
func mustSee(e *cores.Explorer, read, write int32) bool {
	why := e.Reason(write, read) // the sources of the level come first
	return why != nil && !why.Hint
}

// nodesOf names the nodes of some operations. It returns nil if one of them has none.
func nodesOf(e *cores.Explorer, ops ...int32) []string {
	names := algo.SetOf(ops, func(x int32) string { return e.View.NodeName[e.View.Node[x]] })
	if names[""] {
		return nil
	}
	return algo.Map(phrase.SortedNodes(algo.SortedKeys(names)), func(name string) string {
		return wording.Clip(history.Readable(name), wording.MaxQuoted)
	})
}

// newDamageStory begins a story that draws some operations. Any that are negative are left out.
func newDamageStory(e *cores.Explorer, name string, culprit int32, ops ...int32) *story.Story {
	ops = algo.Filter(opset.Union(ops), func(x int32) bool { return x >= 0 })
	s := story.New(e, name, culprit, algo.SortedFunc(ops, e.ByCall)...)
	s.AnyStart, s.IsAboutAllCases = true, true
	return s
}

// tellLosses counts all losses, and shows one of them.
func tellLosses(e *cores.Explorer, losses []scope.Loss, shown scope.Loss) *story.Story {
	var lost []int32
	for _, loss := range losses {
		lost = append(lost, loss.Writes...)
	}
	algo.Sort32(lost) // as in the file
	first, last := shown.Writes[0], shown.Writes[len(shown.Writes)-1]
	s := newDamageStory(e, taxonomy.LostWrite, -1, first, last, shown.Replaced, shown.Successor, shown.Witness)
	s.Cases = &story.Cases{Ops: lost, Unit: lostWrite}
	s.Title = sayLosses(e, losses, len(lost))

	if replaced, successor := shown.Replaced, shown.Successor; replaced >= 0 {
		position, relation := "the same position", "has the position of"
		if e.Case.Log().Clock.Precedes(successor, replaced) {
			position, relation = "a lower position", "has a lower position than"
		}
		s.Context = append(s.Context, fmt.Sprintf("%s came after %s, but has %s.", s.Ref(successor), s.Ref(replaced), position))
		s.Close(successor, replaced, relation)
	}
	if shown.Witness >= 0 {
		s.Context = append(s.Context, fmt.Sprintf("%s fits only a log without the lost writes.", s.Ref(shown.Witness)))
	}
	places := story.Places(algo.Map(lost[:min(len(lost), maxListed)], func(x int32) story.Op { return story.Describe(e.Subject, x) }))
	if rest := len(lost) - len(places); rest > 0 {
		places = append(places, phrase.Number(rest)+" more, which --json lists")
	}
	s.Conclusion = "Acknowledged and then lost: " + phrase.And(places) + "."
	return s
}

// sayLosses returns the title, which says who lost how many writes.
func sayLosses(e *cores.Explorer, losses []scope.Loss, count int) string {
	name, number, were := "lost writes", phrase.Number(count), "were"
	if count == 1 {
		name, were = lostWrite, "was"
	}
	if len(losses) > 1 {
		return fmt.Sprintf("%s: %s were acknowledged, but the log went back %d times", name, number, len(losses))
	}
	old, successor := nodesOf(e, losses[0].Writes...), nodesOf(e, losses[0].Successor)
	if len(old) != 1 || len(successor) != 1 || old[0] == successor[0] {
		return fmt.Sprintf("%s: %s %s acknowledged, but the log went back", name, number, were)
	}
	return fmt.Sprintf("%s: %s acknowledged %s that %s gone when %s took over", name, old[0], number, were, successor[0])
}

// bound is what a position may be, if it is not the exact one of a read's value.
type bound struct{ name, valuesAre, fits string }

var (
	lowerBound = bound{"lower", "newer", "fits the state after"}
	upperBound = bound{"upper", "older", "fits the state before"}
)

// tellHintIsOff tells of reads that are right if their positions are only bounds. fits selects those, and own has the ones
// in the pool. It returns nil if that has none.
func tellHintIsOff(
	e *cores.Explorer, damage *scope.Damage, own []scope.WrongResult, fits func(scope.WrongResult) bool, b bound,
) *story.Story {
	if own == nil {
		return nil
	}
	example := firstToReturn(e, own)
	read, write := example.Op, example.Earlier
	first, second := write, read // as the hints order them
	if b == lowerBound {
		write = example.Later
		first, second = read, write
	}
	s := newDamageStory(e, taxonomy.HintsAgainstValue, read, write, read)
	fitting := algo.Filter(damage.Wrong, fits)
	who := "the store"
	if nodes := nodesOf(e, opsOf(fitting)...); nodes != nil {
		who = phrase.And(nodes)
	}
	s.Detail = fmt.Sprintf("since %s returned values that are %s than their positions", who, b.valuesAre)
	if log := e.Case.Log(); log.Clock.Precedes(first, second) {
		s.Links = append(s.Links, story.LinkBy(log.Hints, first, second))
		s.SayHidden(s.Links)
	}
	s.Close(read, write, b.fits)
	s.Cases = wrongCases(damage, fitting)
	values := "The values"
	if len(fitting) < len(damage.Wrong) {
		values = "Most of the wrong values"
	}
	s.Conclusion = fmt.Sprintf("%s %s %s. %s fit if the positions that %s gave to reads are only %s bounds.",
		s.Ref(read), b.fits, s.Ref(write), values, who, b.name)
	s.NextTest = taxonomy.Advice{Text: "Check that the client gets the hint and the value from the same state."}
	return s
}

// tellDivergence returns nil unless the results of some nodes are wrong, while another node shows that the log is right.
func tellDivergence(e *cores.Explorer, damage *scope.Damage, example scope.WrongResult) *story.Story {
	nodes := nodesOf(e, opsOf(damage.Wrong)...)
	isWrongAt := algo.SetOf(damage.Wrong, func(w scope.WrongResult) int32 { return e.View.Node[w.Op] })
	isOutvoted := func(w scope.WrongResult) bool { return w.Rival >= 0 && !isWrongAt[e.View.Node[w.Rival]] }
	outvoted := algo.Filter(damage.Wrong, func(w scope.WrongResult) bool {
		return isOutvoted(w) && e.View.Key[w.Op] == e.View.Key[example.Op]
	})
	if nodes == nil || outvoted == nil || nodesOf(e, outvoted[0].Rival) == nil {
		return nil
	}
	// Two answers for one state are the plainest evidence.
	shown := outvoted[max(0, slices.IndexFunc(outvoted, func(w scope.WrongResult) bool { return w.IsSameState }))]
	// One lost write also spoils a few results, which may happen to be at one node, until a later write mends the state.
	const minWithoutSameState = 4
	if !shown.IsSameState && len(damage.Wrong) < minWithoutSameState*len(nodes) {
		return nil
	}
	first := slices.MinFunc(opsOf(damage.Wrong), e.ByReturn)
	s := newDamageStory(e, taxonomy.DivergedReplica, example.Op, example.Op, shown.Op, shown.Rival)
	name := taxonomy.DivergedReplica + strings.Repeat("s", algo.OneIf(len(nodes) > 1))
	s.Title = fmt.Sprintf("%s: %s, first at %s", name, phrase.And(nodes), positionOf(e, first))
	why := cmp.Or(example.Why, "the model refuses it")
	s.Context = append(s.Context, fmt.Sprintf("%s does not fit the log at its position: %s.",
		s.Ref(example.Op), strings.TrimSuffix(wording.Clip(phrase.FirstLine(why), 3*wording.MaxQuoted), ".")))
	comparison := "%s at %s differs from %s at %s, although no write came between them."
	if !shown.IsSameState {
		comparison = "%s at %s is wrong, while the later %s at %s still fits the log."
	}
	s.Context = append(s.Context,
		fmt.Sprintf(comparison, s.Ref(shown.Op), nodesOf(e, shown.Op)[0], s.Ref(shown.Rival), nodesOf(e, shown.Rival)[0]))
	s.Close(shown.Op, shown.Rival, "disagrees with")
	s.Cases = wrongCases(damage, damage.Wrong)
	s.Conclusion = fmt.Sprintf("Only results from %s do not fit a replay of the log.", phrase.And(nodes))
	return s
}

// positionOf says where x is in the log: by its hints if the oracle can describe them, and otherwise by its line.
func positionOf(e *cores.Explorer, x int32) string {
	if positions := e.Case.Log().Hints.Positions; positions != nil && positions.Describe != nil {
		return wording.Clip(history.Readable(positions.Describe(x)), wording.MaxQuoted)
	}
	return story.PlaceAmong(e.Subject, x)
}
