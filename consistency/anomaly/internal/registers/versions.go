package registers

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/losses"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// versions is the graph of a core with its value links.
type versions struct {
	story.Graph
	ops  []int32           // by call
	from map[int32][]int32 // the writers of the core that an operation may have read from
}

// newVersions needs a register, and a core that is not the whole pool. So do the patterns of this file.
func newVersions(e *cores.Explorer) *versions {
	ops := algo.SortedFunc(e.Core.Ops, e.ByCall)
	near := opset.Last(ops, cores.MaxExamined)
	for _, x := range opset.Last(e.Core.Seeds, cores.MaxOps) { // what they read may lie far back
		near = opset.Union(near, []int32{x},
			algo.Filter(opset.Last(e.Sources(x), 2), func(w int32) bool { return opset.Has(e.Core.Ops, w) }))
	}
	g := &versions{ops: algo.SortedFunc(near, e.ByCall), from: map[int32][]int32{}}
	g.Graph = story.HardGraph(e, g.ops)
	for _, x := range g.ops {
		if e.Blind(x) {
			continue
		}
		g.from[x] = algo.Filter(ops, func(w int32) bool {
			return w != x && e.IsUpdate(w) && e.View.Key[w] == e.View.Key[x] && e.Registers.Supplies(w, x) && !e.Precedes(x, w)
		})
		if w := g.from[x]; len(w) == 1 && !e.AcceptsInitial(x) && e.Certain(x) {
			g.Graph[w[0]] = append(g.Graph[w[0]], story.ValueLink(w[0], x))
		}
	}
	return g
}

// SameVersion fits two updates that both replaced a value which was there once.
func SameVersion(e *cores.Explorer) *story.Story {
	g, r := newVersions(e), e.Registers
	if !e.HasOneOrder {
		return nil
	}
	swaps := e.Returns(algo.Filter(g.ops, func(x int32) bool {
		return e.Certain(x) && e.IsUpdate(x) && r.Found[x] >= 0 && r.Written[x] >= 0 && r.Written[x] != r.Found[x]
	}))
	for i, x := range swaps {
		for _, y := range swaps[:i] {
			from := opset.Union(g.from[x], g.from[y])
			once := len(from) == 1 && !e.AcceptsInitial(x) || len(from) == 0 && e.AcceptsInitial(x)
			if !once || r.Found[x] != r.Found[y] || e.View.Key[x] != e.View.Key[y] {
				continue
			}
			s := story.New(e, taxonomy.LostUpdate, x, append(from, y, x)...)
			for _, w := range from {
				s.Links = append(s.Links, story.ValueLink(w, y))
			}
			s.Links = append(s.Links,
				story.Closing(x, y, "but "+wording.FromName+" and "+wording.ToName+" replaced the same value"))
			found := s.ValueText(e.Seen(x))
			if e.Seen(x) == history.Null {
				found = "that there was no value"
			}
			s.Conclusion = fmt.Sprintf("%s and %s both succeeded, but only one of them can have found %s.",
				s.Ref(y), s.Ref(x), found)
			return s
		}
	}
	return nil
}

// Overwritten fits an operation x, and an operation u that comes after every write
// that x can have seen, comes before x, and wrote or saw something else. A refused
// compare-and-set has seen something else if it expected the value that x found.
func Overwritten(e *cores.Explorer) *story.Story {
	g := newVersions(e)
	for _, x := range e.Culprits() {
		if e.Blind(x) || len(g.from[x]) == 0 && !e.AcceptsInitial(x) {
			continue
		}
		var before, after []story.Link // the best paths to u, and from u to x
		cost := func(before, after []story.Link) int {
			if e.IsUpdate(after[0].From) { // the plainest reason
				return len(after)*2*cores.MaxExamined + len(before)
			}
			return (len(after)*2+1)*cores.MaxExamined + len(before)
		}
		for _, u := range e.Returns(g.ops) {
			if b, a := around(e, g, u, x); a != nil && (after == nil || cost(b, a) < cost(before, after)) {
				before, after = b, a
			}
		}
		if after != nil && len(opset.Union(story.Ends(before), story.Ends(after))) < cores.MaxOps {
			if s := tellCaughtUp(e, g, before, after); s != nil {
				return s
			}
			s := tellOverwritten(e, g, before, after)
			if followsOwnRead(e, after) && !g.wentBackward(e, after[0].From, x) {
				s.Detail = "" // either read may be the wrong one
			}
			return s
		}
	}
	return nil
}

// around returns the paths from the sources of x to u, and from u to x, if u
// separates x from all its sources.
func around(e *cores.Explorer, g *versions, u, x int32) (before, after []story.Link) {
	r := e.Registers
	if u == x || !g.differs(e, u, x) || !e.Certain(u) || e.View.Key[u] != e.View.Key[x] || g.mayShow(r, x, u) {
		return nil, nil
	}
	for _, w := range g.from[x] {
		p := g.Path(w, u)
		if p == nil || slices.Contains(story.Ends(p), x) || r.Written[w] < 0 && !e.IsUpdate(u) {
			return nil, nil
		}
		before = append(before, p...)
	}
	return before, g.Path(u, x)
}

// differs reports whether x cannot run on the value that u wrote or found.
func (g *versions) differs(e *cores.Explorer, u, x int32) bool {
	switch r := e.Registers; {
	case e.IsUpdate(u):
		return !r.Supplies(u, x)
	case r.Found[u] >= 0:
		return !r.Accepts(x, r.Found[u])
	default:
		// If no write can have caused the refusal u, then u is the wrong result, and not x.
		return r.Found[x] >= 0 && !r.Accepts(u, r.Found[x]) && len(g.from[u]) > 0
	}
}

// mayShow reports whether x read a string that ends with an append, and that has the text of the update u earlier. Then
// x did not miss u, but saw the updates in a wrong order.
func (g *versions) mayShow(r *scope.Registers, x, u int32) bool {
	if r.Appends == nil || r.Found[x] < 0 || !slices.ContainsFunc(g.from[x], r.IsAppend) {
		return false
	}
	text, _ := r.Appends.Text(r.Found[x])
	if piece, isAppend := r.Appends.Piece(u); isAppend {
		return strings.Contains(text, piece)
	}
	if r.Written[u] < 0 {
		return false
	}
	start, _ := r.Appends.Text(r.Written[u])
	return start != "" && strings.HasPrefix(text, start)
}

func tellOverwritten(e *cores.Explorer, g *versions, before, after []story.Link) *story.Story {
	u, final := after[0].From, after[len(after)-1]
	x := final.To
	var newer []int32 // the write that u saw
	if !e.IsUpdate(u) && len(g.from[u]) == 1 {
		newer = g.from[u]
	}
	s := story.New(e, taxonomy.StaleRead, x,
		slices.Concat(opset.Without(story.Ends(before), []int32{u}), newer, story.Ends(after))...)
	s.Links = slices.Concat(before, after)
	if !e.SeesLatest && len(e.Core.Ops) <= cores.MaxOps && len(s.Ops) < len(e.Core.Ops) { // the others use up a bound
		s.Ops = e.Shown(s.Ops)
	}
	value := s.ValueText(e.Seen(x))
	s.SayHidden(s.Links[:len(s.Links)-1])
	for _, w := range newer {
		s.Links = append(s.Links, story.ValueLink(w, u))
		if old := g.from[x]; len(old) == 1 && !e.Precedes(old[0], w) {
			s.Context = append(s.Context,
				fmt.Sprintf("%s came after %s, so %s is the later write.", s.Ref(u), s.Ref(old[0]), s.Ref(w)))
		}
	}
	if isRefusal := !e.IsUpdate(u) && e.Registers.Found[u] < 0; isRefusal {
		sayReplaced(s, u)
	}
	if e.Is(x, "listed-name") { // a listing of names shows only that the key exists
		staleness.NameOldRead(s, after)
		s.Close(x, u, "still listed the key after")
		s.Conclusion = s.Clause(final) + ", yet the listing still has the key, which nobody wrote in between."
		return s
	}
	if e.Registers.Found[x] < 0 {
		s.Name = taxonomy.WrongRefusal
		s.Links = append(s.Links, story.Closing(x, u, "but the result of "+wording.FromName+" contradicts "+wording.ToName))
		s.Conclusion = fmt.Sprintf("%s, and nothing can have replaced %s in between.", s.Clause(final), value)
		if e.Seen(x) == history.Null {
			s.Conclusion = s.Clause(final) + ", and nobody can have written a value in between."
		}
		return s
	}
	s.Close(x, u, "saw the older value, so it must come before")
	staleness.NameOldRead(s, after)
	if e.View.IsRewrite(x) && !e.Case.ForbidsStaleReads() {
		s.Context = append(s.Context, s.Ref(x)+" is a write, although it kept the value, and so may not lag as a read may.")
	}
	origins.MentionFailed(s, u)
	losses.SayWhetherLost(s, u) // before the conclusion, which must tell its operations from one that this adds
	writers := algo.Filter(e.Writers(x), func(w int32) bool { return !e.Precedes(x, w) })
	until := ""
	if len(e.Writers(x)) > len(writers) {
		until = " in between"
	}
	switch {
	case len(writers) == 0:
		s.Conclusion = s.Clause(final) + ", yet " + s.RefAgain(x, final.From) + " still saw " + e.Case.InitialName + "."
	case !e.IsUpdate(u) || len(after) > 1 || origins.SwappedForItself(e, x, e.Seen(x)):
		s.Conclusion = s.Clause(final) + ", yet " + s.RefAgain(x, final.From) + " saw the older value."
	case e.Registers.Written[u] >= 0 &&
		algo.All(writers, func(w int32) bool { return e.Precedes(w, u) || slices.Contains(g.from[x], w) }):
		s.Conclusion = fmt.Sprintf("%s, and nobody wrote %s again%s.", s.Clause(final), value, until)
	default:
		s.Conclusion = s.Clause(final) + ", yet " + s.RefAgain(x, final.From) + " did not see " + s.Ref(u) + "."
	}
	if s.Name == taxonomy.StaleRead {
		missed := algo.Filter(e.Between(opset.Union(g.from[x], opset.Last(e.Returns(writers), 1)), x), e.IsWrite)
		staleness.Measure(s, u, missed)
		undrawn := len(opset.Without(opset.Union(missed), opset.Union(s.Ops)))
		if s.Stale.Versions > len(opset.Union(missed, []int32{u})) {
			// It missed writes that hard order alone does not show.
			undrawn = s.Stale.Versions - drawnWritesBefore(s, x, g.from[x])
		}
		staleness.SayUndrawn(s, undrawn, wording.InWrites)
		staleness.NoteHintContradiction(s, after)
	}
	return s
}

// sayReplaced adds what a refusal shows: the value that the culprit found later was already gone.
func sayReplaced(s *story.Story, refusal int32) {
	var shown string
	switch value := s.Explorer.Seen(s.Culprit); value {
	case history.Null:
		shown = "a value had already been written"
	case history.Absent:
		shown = "the older value had already been replaced"
	default:
		shown = s.ValueText(value) + " had already been replaced"
	}
	s.Context = append(s.Context, fmt.Sprintf("The result of %s shows that %s.", s.Ref(refusal), shown))
}

// drawnWritesBefore counts the writes of the story that precede x on its key, apart from its sources.
func drawnWritesBefore(s *story.Story, x int32, sources []int32) int {
	e := s.Explorer
	return algo.Count(s.Ops, func(w int32) bool {
		return e.IsWrite(w) && e.View.Key[w] == e.View.Key[x] && e.Precedes(w, x) && !slices.Contains(sources, w)
	})
}

// Disagreement fits two writes, each of which was seen after the other.
func Disagreement(e *cores.Explorer) *story.Story {
	g := newVersions(e)
	readers := e.Returns(algo.Filter(g.ops, func(x int32) bool {
		return e.Certain(x) && len(g.from[x]) == 1 && !e.AcceptsInitial(x)
	}))
	for i, x := range slices.Backward(readers) {
		for _, y := range readers[:i] {
			wx, wy := g.from[x][0], g.from[y][0]
			toY, toX := g.Path(wx, y), g.Path(wy, x)
			if wx == wy || wx == y || wy == x || e.View.Key[x] != e.View.Key[y] ||
				toX == nil || toY == nil || len(toX)+len(toY) > cores.MaxOps-2 {
				continue
			}
			s := story.New(e, taxonomy.Disagreement, x, e.Shown(opset.Union(story.Ends(toY), story.Ends(toX)))...)
			disagree := story.Closing(x, y, "but "+wording.FromName+" and "+wording.ToName+" disagree on the last write")
			s.Links = slices.Concat(toY, toX, []story.Link{disagree})
			s.SayHidden(slices.Concat(toY, toX))
			s.Context = append(s.Context,
				fmt.Sprintf("%s came after %s, so %s is the later write.", s.Ref(y), s.Ref(wx), s.Ref(wy)))
			s.Conclusion = fmt.Sprintf("%s and %s both came after the two writes, but disagree on which was last.",
				s.Ref(y), s.Ref(x))
			return s
		}
	}
	return nil
}

// Cycle fits a cycle of hard order, of what was seen, and of what was missed: a
// reader comes before whatever replaced its value.
func Cycle(e *cores.Explorer) *story.Story {
	g := newVersions(e)
	successors := map[int32]map[int32]bool{} // by write
	precedes := func(w, u int32) bool {
		if successors[w] == nil {
			successors[w] = g.Successors(w)
		}
		return successors[w][u]
	}
	var missed []story.Link
	for _, x := range g.ops {
		for _, u := range g.ops {
			if e.SeesLatest && u != x && e.Certain(x) && !e.Blind(x) && e.Certain(u) && e.IsUpdate(u) &&
				e.View.Key[u] == e.View.Key[x] && !g.mayShow(e.Registers, x, u) &&
				algo.All(g.from[x], func(w int32) bool { return w != u && precedes(w, u) }) {
				missed = append(missed, story.Link{From: x, To: u, Source: scope.Value, Short: "missed it", Missed: true,
					Why: wording.FromName + " did not see " + wording.ToName + ", so it must come first"})
			}
		}
	}
	for _, l := range missed {
		g.Graph[l.From] = append(g.Graph[l.From], l)
	}
	if cycle := g.ShortestCycle(g.ops); cycle != nil && len(cycle) <= cores.MaxOps {
		return story.TellCycle(e, taxonomy.OrderCycle, cycle)
	}
	return nil
}
