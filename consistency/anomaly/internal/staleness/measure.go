package staleness

// This file names the read of an old value, and says how stale it was.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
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
	if e.Subject.Transactional && e.Txns != nil && !e.HasCounters && e.Txns.Flaws == nil && !e.View.NoRealTime() {
		newer = slices.Concat(newer, missedTransactions(e, x))
	}
	newer = opset.Union(slices.DeleteFunc(slices.Concat(newer, missedInString(e, x)), e.View.IsRewrite), []int32{u})
	s.Stale = &story.Stale{Versions: len(newer)}
	if e.View.JoinsKeys() { // versions count on each key, as they do for a bound
		s.Stale.Versions = max(1, len(levels.MostOnOneKey(e.View, x, newer)))
	}
	first := slices.MinFunc(newer, e.ByReturn)
	if e.Gap(first, x) != "" {
		s.Stale.Late = e.View.Invoke[x] - e.View.Return[first]
	}
	isComplete := countAllMissed(s)
	s.Detail = phrase.Count(s.Stale.Versions, "version") + " behind"
	shownGap := e.Gap(u, x)
	isLonger := shownGap == "" || s.Stale.Late > e.View.Invoke[x]-e.View.Return[u]
	if late := phrase.Duration(s.Stale.Late); s.Stale.Late > 0 && isLonger && late+" " != shownGap {
		format := "The value had been out of date for %s."
		// Absence is as old as the first write, even if a store has lost sight of the key only for a moment.
		if e.Seen(x) == history.Null {
			format = "A value had been present for %s. This does not say for how long reads found none."
		}
		s.Context = append(s.Context, fmt.Sprintf(format, late))
	}
	mentionBound(s, first)
	if !isComplete {
		count := wording.InVersions.Count(int64(s.Stale.Versions))
		s.Detail = strings.Replace(s.Detail, count, "at least "+count, 1)
	}
}

// countAllMissed corrects s.Stale, which counts only the writes of a core, by the whole history. It reports whether
// that was possible.
func countAllMissed(s *story.Story) bool {
	e := s.Explorer
	if age := ageOf(e, s.Culprit); int(age.Versions) >= s.Stale.Versions {
		s.Stale = &story.Stale{Versions: int(age.Versions), Late: age.Time}
		return true
	}
	// For a register or a transaction, the pattern has searched all writes, and other reads may prove a greater lag.
	knowsVersions := e.Registers != nil || s.Cells != nil && e.Subject.Transactional
	known := 0
	if knowsVersions {
		known = s.Stale.Versions
	}
	if least, ok := lagAmongAllWrites(e, s.Culprit, known); ok && int(least.Versions) > known {
		s.Stale = &story.Stale{Versions: int(least.Versions), Late: int64(least.Time)}
		return true
	}
	return knowsVersions
}

// missedTransactions lists the transactions that had returned before x was called, and had certainly replaced a version
// that x read, on any key. That includes the rows that a scan did not find.
func missedTransactions(e *cores.Explorer, x int32) (missed []int32) {
	realTime := order.RealTime(e.View, order.Span{})[0]
	earlier := algo.Filter(e.Pool, func(w int32) bool { return realTime.Precedes(w, x) })
	for _, read := range slices.Concat(e.Txns.Reads[x], e.Txns.MissesOf(x, earlier)) {
		cell := &e.Txns.Cells[read.Cell]
		source, isKnown := read.Source()
		for _, w := range cell.Writes {
			var isNewer bool
			if cell.Grows {
				isNewer = read.Version != txn.Unplaced && (w.Version == txn.Unplaced || w.Version > read.Version)
			} else if isKnown {
				isNewer = (source == txn.Initial || realTime.Precedes(source, w.Txn)) && !cell.Fits(read, w.Value)
			}
			if isNewer && opset.Has(earlier, w.Txn) {
				missed = append(missed, w.Txn)
			}
		}
	}
	return missed
}

// missedInString lists the writes that precede x, and are not in the string that x read, although they follow an update
// that is. They can neither have been overwritten, nor have overwritten that update. It returns nil if the
// string skips one of them and has a later update, because no lag explains that.
func missedInString(e *cores.Explorer, x int32) []int32 {
	r := e.Registers
	if e.StringUpdates == nil || r.Found[x] < 0 {
		return nil
	}
	key := e.View.Key[x]
	text, _ := r.Appends.Text(r.Found[x])
	initial, _ := r.Appends.Text(r.Held(r.Machine.Init(key)))
	pieces, isUnique := e.StringUpdates.Split(text)
	var mayBeSeen, seen []int32
	var sources [][]int32 // for each piece that an update must have written, those that may have
	// A piece may come as often as there are updates that write it, so each counts only once.
	for _, equalPieces := range algo.GroupBy(pieces, history.Value.Text) {
		piece := equalPieces[0]
		updates := e.StringUpdates.ByPiece[scope.Element{Cell: key, Value: piece}]
		mayBeSeen = append(mayBeSeen, updates...)
		if !isUnique || len(updates) == 0 || piece == history.String(initial) {
			continue
		}
		sources = append(sources, updates)
		if len(updates) == 1 && e.Completed(updates[0]) {
			seen = append(seen, updates[0])
		}
	}
	if seen == nil {
		return nil
	}
	later := e.Between([]int32{slices.MinFunc(seen, e.ByReturn)}, x)
	missed := opset.Without(opset.Union(algo.Filter(later, e.IsWrite)), opset.Union(mayBeSeen))
	for _, w := range missed {
		followsMissed := func(u int32) bool { return e.Precedes(w, u) }
		if slices.ContainsFunc(sources, func(updates []int32) bool { return algo.All(updates, followsMissed) }) {
			return nil
		}
	}
	return missed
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
