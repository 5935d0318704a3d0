package staleness

// This file names the read of an old value, and says how stale it was.

import (
	"fmt"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/taxonomy"
)

// ageOf returns the age of x, a position in the scope, if the level is linearizable and the reads were measured.
func ageOf(e *cores.Explorer, x int32) consistency.Age {
	if !e.Case.ForbidsStaleReads() || e.Case.MeasureReads().Ages == nil {
		return consistency.Age{}
	}
	return e.Case.MeasureReads().Ages[e.Case.PositionOf(e.HistoryIndexOf(x))]
}

// Measure says how stale the culprit was. It missed u, which is shown, and the updates newer, which precede it. The
// measurement of the whole history (Case.MeasureReads) may know of more.
func Measure(s *story.Story, u int32, newer []int32) {
	e, x := s.Explorer, s.Culprit
	newer = opset.Union(slices.DeleteFunc(slices.Clone(newer), e.View.IsRewrite), []int32{u})
	s.Stale = &story.Stale{Versions: len(newer)}
	first := slices.MinFunc(newer, e.ByReturn)
	if e.Gap(first, x) != "" {
		s.Stale.Late = e.View.Invoke[x] - e.View.Return[first]
	}
	if age := ageOf(e, x); int(age.Versions) >= len(newer) {
		s.Stale = &story.Stale{Versions: int(age.Versions), Late: age.Time}
	}
	s.Detail = wording.Count(s.Stale.Versions, "version") + " behind"
	shownGap := e.Gap(u, x)
	isLonger := shownGap == "" || s.Stale.Late > e.View.Invoke[x]-e.View.Return[u]
	if late := wording.Duration(s.Stale.Late); s.Stale.Late > 0 && isLonger && late+" " != shownGap {
		format := "The value had been out of date for %s."
		// Absence is as old as the first write, even if a store has lost sight of the key only for a moment.
		if e.Seen(x) == history.Null {
			format = "A value had been present for %s. This does not say for how long reads found none."
		}
		s.Context = append(s.Context, fmt.Sprintf(format, late))
	}
	mentionBound(s, first)
}

// NameOldRead names the read of an old value by the path to it from the operation
// that wrote or saw a newer one.
func NameOldRead(s *story.Story, path []story.Link) {
	wrote := s.Explorer.IsWrite(path[0].From)
	own := len(path) == 1 && path[0].Source == scope.Session
	switch {
	case own && wrote:
		s.Name, s.Detail = taxonomy.SessionBroken, "a client missed its own write"
	case own:
		s.Name, s.Detail = taxonomy.SessionBroken, "a client's reads went backward"
	case s.Explorer.IsWrite(s.Culprit):
		s.Name = taxonomy.LostUpdate
	case story.Uses(path, scope.Value) && story.Uses(path, scope.Session):
		s.Name = taxonomy.CausalityBroken
	case !wrote || story.Uses(path, scope.Value):
		s.Name = taxonomy.Inversion
	default:
		s.Name = taxonomy.StaleRead
	}
}

// SayUndrawn adds to the conclusion that a stale read missed n more updates than are drawn. The title counts them all,
// so a reader would otherwise look for them in vain.
func SayUndrawn(s *story.Story, n int, unit wording.LagUnit) {
	switch {
	case n == 1:
		s.Conclusion += fmt.Sprintf(" The read also missed 1 other %s, which is not shown.", unit[0])
	case n > 1:
		s.Conclusion += fmt.Sprintf(" The read also missed %d other %s, which are not shown.", n, unit[1])
	}
}
