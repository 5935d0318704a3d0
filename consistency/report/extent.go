package report

// This file says when the leading violation began, how often it showed, and whether it ended. It chooses the source of
// an anomaly.Extent, and puts the result into words.

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// These limit the work that goes into finding more cases. They are counts, so that the result does not depend on the
// machine.
const (
	extentKeys         = 8      // the keys that are explained
	extentTransactions = 20_000 // the longest history of which a census is taken unasked
	extentStates       = 20_000 // for each search of that census
)

// Extent describes all known cases of the anomaly that reports lead with. It returns nil if there is no violation, or
// nothing to add to its explanation, as with one case in a history without faults. It also returns nil if operations
// have been discarded, since the faults may be gone too.
func (in *Input) Extent() *anomaly.Extent {
	a := in.Anomaly(in.FirstViolation())
	if a == nil || len(a.Ops) == 0 || in.Stream.isPartial() {
		return nil
	}
	x := in.explanations()
	x.extending.Do(func() {
		hasFaults := len(anomaly.Faults(in.About())) > 0
		if extent := in.findExtent(a, hasFaults); extent.Count > 1 || hasFaults {
			x.extent = extent
		}
	})
	return x.extent
}

// findExtent returns the extent of a. Only a history with faults is worth further checks, because it matters there
// which case was the first.
func (in *Input) findExtent(a *anomaly.Anomaly, hasFaults bool) (extent *anomaly.Extent) {
	x := in.explanations()
	x.spend(in.Context, func(ctx context.Context) {
		replayed := x.of.ReplayedExtent(cmp.Or(x.replaced[a], a))
		if !blamesHints(a) && (replayed == nil || a.Name == anomaly.StaleRead) {
			extent = x.caseOf(a).StaleExtent(ctx, a)
		}
		if extent = cmp.Or(extent, replayed); extent != nil {
			return
		}
		census := in.Census
		if census == nil && hasFaults && in.Subject.View.N <= extentTransactions {
			// The error says that these are not transactions at an isolation level.
			census, _ = consistency.CountAnomalies(ctx, in.Subject, x.of.Level, consistency.Options{
				Oracles: x.of.Oracles, MaxStates: extentStates, Timeout: -1, Workers: 1, Mute: true,
			})
		}
		if census != nil {
			extent = x.of.CensusExtent(a, census)
		}
	})
	if extent != nil {
		return extent
	}
	x.extentIsByKey = true
	explained := []*anomaly.Anomaly{a}
	if hasFaults {
		explained = algo.Map(in.violations(extentKeys), in.Anomaly)
	}
	return x.of.ExplainedExtent(explained)
}

// ReadAges returns the ages of the reads from which the leading violation was explained, by position in the Subject's
// View. It returns nil if there is no violation, or if its explanation does not measure the reads.
func (in *Input) ReadAges() (ages []consistency.Age) {
	a := in.Anomaly(in.FirstViolation())
	if a == nil {
		return nil
	}
	x := in.explanations()
	x.spend(in.Context, func(ctx context.Context) { ages = x.caseOf(a).ReadAges(ctx) })
	return ages
}

// ForbiddenReads returns the reads that are known to be staler than the level allows, as positions in the Subject's
// View. The leading violation may be another anomaly. It returns nil if there is no violation, if that casts doubt on
// the hints by which reads are measured, or if operations have been discarded.
func (in *Input) ForbiddenReads() (reads []int32) {
	a := in.Anomaly(in.FirstViolation())
	if a == nil || blamesHints(a) || in.Stream.isPartial() {
		return nil
	}
	x := in.explanations()
	x.spend(in.Context, func(ctx context.Context) { reads = x.caseOf(a).ForbiddenReads(ctx) })
	return reads
}

// Onset returns the earliest time at which the anomaly that reports lead with is known to have shown. found is false if
// no violation is explained.
func (in *Input) Onset() (at int64, found bool) {
	a := in.Anomaly(in.FirstViolation())
	if a == nil || len(a.Ops) == 0 {
		return 0, false
	}
	at = a.Showing().End()
	if extent := in.Extent(); extent != nil {
		at = min(at, extent.First.End())
	}
	return at, true
}

// ExtentSentences puts Extent and Stop into words. It returns nil if there is neither.
func (in *Input) ExtentSentences() []string {
	sentences := in.sentencesOfExtent()
	if stop := in.Stop(); stop != nil {
		sentences = append(sentences, stop.String())
	}
	return sentences
}

func (in *Input) sentencesOfExtent() []string {
	extent := in.Extent()
	if extent == nil {
		return nil
	}
	w := in.wordsFor(extent)
	list := []string{w.howMany(), w.first()}
	// A pending operation has no return from which to count.
	if w.clock.Timed && extent.First.Return != nil && len(anomaly.Faults(in.About())) > 0 {
		list = append(list, w.precedingFault(), w.afterHealing(), w.amongFaults())
	}
	if w.clock.Timed {
		list = append(list, w.ending())
	}
	return algo.Map(withoutEmpty(list), history.Readable)
}

// extentWords writes the sentences about an Extent. Each method returns "" if it has nothing to say.
type extentWords struct {
	*anomaly.Extent
	clock     Clock
	one, many string // what is counted
	adjective string // what a read must be to count: "stale"
	isByKey   bool   // at most one case of each key is known
}

func (in *Input) wordsFor(extent *anomaly.Extent) extentWords {
	x := in.explanations()
	w := extentWords{Extent: extent, clock: in.Clock(), isByKey: x.extentIsByKey}
	switch bound, _ := x.of.Level.StalenessBound(); {
	case extent.Unit != "":
		w.one = extent.Unit
		w.many = extent.Unit + "s"
	case extent.LaterReads == nil: // the reads were not measured
		w.one = "case of this anomaly"
		w.many = "cases of this anomaly"
	case bound != nil || in.Anomaly(in.FirstViolation()).Bound != nil:
		w.one = "read beyond the bound"
		w.many = "reads beyond the bound"
		w.adjective = "beyond the bound"
	default:
		w.one = "stale read"
		w.many = "stale reads"
		w.adjective = "stale"
	}
	return w
}

// maxNamedNodes is the most nodes that these sentences name.
const maxNamedNodes = 5

func (w extentWords) moment(t int64) string {
	if t != history.Never {
		t -= w.clock.Origin
	}
	return w.clock.Moment(t)
}

// atLeast qualifies a figure that further cases could raise.
func (w extentWords) atLeast() string {
	if w.Complete {
		return ""
	}
	return "at least "
}

// known qualifies "first" and "last" if there may be further cases.
func (w extentWords) known() string {
	if w.Complete {
		return ""
	}
	return " known"
}

func (w extentWords) howMany() string {
	text := "The history has " + w.atLeast() + counted(w.Count, w.one, w.many)
	if w.isByKey {
		text += ", counting one for each key"
	}
	switch {
	case w.Count == 1 && !w.Complete:
		return "Pinyon found 1 " + w.one + ", but there may be more."
	case w.Count == 1 || len(w.Nodes) == 0: // the next sentence names the node
		return text + "."
	case w.Nodes[0].Count == w.Count && w.Complete:
		return text + ", all at " + Clipped(w.Nodes[0].Node) + "."
	}
	var shares []string
	rest := w.Count
	for _, n := range w.Nodes[:min(len(w.Nodes), maxNamedNodes)] {
		shares = append(shares, number(n.Count)+" at "+Clipped(n.Node))
		rest -= n.Count
	}
	if rest > 0 {
		shares = append(shares, number(rest)+" elsewhere")
	}
	return text + ": " + phrase.And(shares) + "."
}

func (w extentWords) first() string {
	op := w.First
	text := "The first" + w.known() + " one is "
	if w.Count == 1 {
		text = "It is "
	}
	text += op.Quoted()
	if op.Key != "" {
		text += " on " + Clipped(op.Key)
	}
	if op.Node != "" {
		text += " at " + Clipped(op.Node)
	}
	text += " (" + anomaly.Places([]anomaly.Op{op})[0] + ")"
	if !w.clock.Timed || op.Return == nil {
		return text + "."
	}
	if w.clock.Origin != 0 {
		return text + ", which returned " + w.moment(op.End()) + " after the first call."
	}
	return text + ", which returned at " + w.moment(op.End()) + "."
}

func (w extentWords) precedingFault() string {
	f := w.Fault
	if f == nil {
		return "No fault had begun by then."
	}
	span := fmt.Sprintf("from %s to %s", w.moment(f.From), w.moment(f.To))
	if f.IncludesRestart() {
		span += ", including the restart"
	}
	fault := f.Text + " (" + span + ")."
	if w.ActiveFaults == 0 {
		return fmt.Sprintf("No fault was active then. The last one had healed %s before its call: %s",
			anomaly.Duration(w.First.Invoke-f.To), fault)
	}
	text := fmt.Sprintf("That was %s after this fault began: %s", anomaly.Duration(w.First.End()-f.From), fault)
	others := countedIfAny(w.ActiveFaults-1, "other fault was active too.", "other faults were active too.")
	return phrase.JoinNonEmpty(" ", text, others)
}

func (w extentWords) afterHealing() string {
	switch {
	case w.Fault == nil:
		return ""
	case w.Fault.To == history.Never:
		return "The history records no end of that fault."
	case w.ActiveFaults == 0: // the anomaly began after the healing, as precedingFault has said
		return ""
	case w.AfterHealing == 0 && w.AfterNextFault > 0: // amongFaults says what is known
		return ""
	case w.AfterHealing == 0 && w.LaterReads != nil: // all reads were measured
		return "No" + w.known() + " " + w.one + " began after that fault had healed."
	case w.AfterHealing == 0: // a later case may be unknown, so nothing follows from this
		return "Pinyon cannot tell whether the anomaly outlasted that fault."
	}
	cases := w.atLeast() + counted(w.AfterHealing, w.one, w.many) + " began after it had healed"
	span := anomaly.Duration(w.Outlasted)
	if w.isQuietAfterHealing() {
		cases += ", while no fault was active"
	}
	if w.AfterNextFault > 0 {
		return "The anomaly outlasted that fault by at least " + span + ": " + cases + ", and before the next fault."
	}
	return fmt.Sprintf("The anomaly outlasted that fault by %s%s: %s.", w.atLeast(), span, cases)
}

// isQuietAfterHealing reports whether no other fault can have to do with the cases after the healing, if there are any.
func (w extentWords) isQuietAfterHealing() bool {
	return w.AfterNextFault == 0 && w.WithoutFault == w.AfterHealing
}

// amongFaults says what other faults may have to do with the later cases.
func (w extentWords) amongFaults() string {
	if w.isQuietAfterHealing() {
		return ""
	}
	text := ""
	if w.AfterNextFault > 0 {
		text = "During or after later faults came " + w.atLeast() + counted(w.AfterNextFault, w.one, w.many) + ". "
	}
	if w.WithoutFault == 0 {
		return text + "Every" + w.known() + " " + w.one + " came while some fault was active."
	}
	return text + "No fault at all was active during " + w.atLeast() + counted(w.WithoutFault, w.one, w.many) + "."
}

// ending says when the last case was, and whether the reads after it show an end.
func (w extentWords) ending() string {
	var list []string
	if w.Count > 1 && w.Last.Return != nil {
		list = append(list, "The last"+w.known()+" one returned at "+w.moment(w.Last.End())+".")
	}
	who := "the store"
	if len(w.Nodes) == 1 {
		who = Clipped(w.Nodes[0].Node)
	} else if len(w.Nodes) > 1 {
		who = "these nodes"
	}
	switch {
	case w.LaterReads == nil:
	case w.LaterUnmeasured > 0:
		list = append(list, fmt.Sprintf("After that, %s served %s, of which Pinyon could not measure %s, so nothing shows "+
			"that the anomaly ended.", who, counted(*w.LaterReads+w.LaterUnmeasured, "read", "reads"), number(w.LaterUnmeasured)))
	case *w.LaterReads == 0:
		list = append(list, "After that, "+who+" served no read, so nothing shows that the anomaly ended.")
	case w.Complete:
		list = append(list, fmt.Sprintf("After that, %s served %s, and none was %s.",
			who, counted(*w.LaterReads, "read", "reads"), w.adjective))
	default:
		list = append(list, fmt.Sprintf("After that, %s served %s, and none is known to be %s.",
			who, counted(*w.LaterReads, "read", "reads"), w.adjective))
	}
	return strings.Join(list, " ")
}
