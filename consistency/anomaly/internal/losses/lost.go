package losses

// This file tells a lost write from a stale read. A stale result misses a write that shows up later. A lost write
// never shows up again: some result after it lacks it, nothing can have removed it, and no later result has it.
// For example, after "append 1" returns, a read of [] followed by a read of [1] is stale, but a read of []
// followed by "append 2" and a read of [2] has lost the 1.
//
// A small core cannot show the difference, so this file looks at the whole history, after a pattern has found a
// story. WithLosses handles objects that collect elements, and SayWhetherLost handles registers.
//
// WithLosses works on a growth (growth.go), which lists the additions of elements, the operations that may remove
// elements, and the results that show elements.
//
// For each addition, WithLosses finds the last observation that has the element, and then looks for a later one
// that lacks it. In this file, w is a loss.

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// loss is an acknowledged addition that vanished.
type loss struct {
	addition
	// lastSeenBy is the last observation that may show the element, or nil.
	lastSeenBy *evaluatedObservation
	// missingFrom is an observation after lastSeenBy and after the addition that should have shown the element. It
	// is the first such observation, unless chooseLoss finds a more convincing one.
	missingFrom *evaluatedObservation
}

// evaluatedObservation is an observation whose elements have been examined.
type evaluatedObservation struct {
	*observation
	// certain says that the operation saw all the elements that shows lists.
	certain bool
	// newestAddition is the operation that was called last among the additions that the observation certainly
	// shows, or -1.
	newestAddition int32
	// minFirstIndex is the least firstIndex among this observation and the later ones of the same cell and slot. A
	// search for an element below that index can stop here.
	minFirstIndex int64
}

// lossFinder indexes a growth, to find its losses.
type lossFinder struct {
	e *cores.Explorer
	*growth
	realTime []order.Source
	// lastSeenBy has, for each added element, the last observation to return that may show it.
	lastSeenBy map[scope.Element]*evaluatedObservation
	// evaluated lists the observations in the order of their calls. The key holds a cell and, as its value, a
	// slot.
	evaluated map[scope.Element][]*evaluatedObservation
	// latestRemoverReturn[k][i] is the latest return among removers[k][:i+1], which are sorted by call.
	latestRemoverReturn map[scope.Element][]int64
}

func newLossFinder(e *cores.Explorer, g *growth) *lossFinder {
	l := &lossFinder{
		e:                   e,
		growth:              g,
		realTime:            order.RealTime(e.View, order.Span{}),
		lastSeenBy:          make(map[scope.Element]*evaluatedObservation, len(g.adds)),
		evaluated:           map[scope.Element][]*evaluatedObservation{},
		latestRemoverReturn: map[scope.Element][]int64{},
	}
	l.evaluateObservations()
	for _, list := range l.evaluated {
		algo.SortFunc(list, func(a, b *evaluatedObservation) int { return e.ByCall(a.op, b.op) })
		for i := len(list) - 2; i >= 0; i-- {
			list[i].minFirstIndex = min(list[i].minFirstIndex, list[i+1].minFirstIndex)
		}
	}
	for what, ops := range g.removers {
		order.SortBy(ops, e.View.Call)
		// Never is later than any time, so this is earlier than any return.
		latest := int64(-history.Never)
		for _, u := range ops {
			latest = max(latest, e.View.Ret[u])
			l.latestRemoverReturn[what] = append(l.latestRemoverReturn[what], latest)
		}
	}
	return l
}

// evaluateObservations fills lastSeenBy and evaluated. It starts with the last observation to return, so that what
// it records stays true if the budget ends it early.
func (l *lossFinder) evaluateObservations() {
	// adder has the operation that added each element, or -1 if several did.
	adder := make(map[scope.Element]int32, len(l.adds))
	for _, a := range l.adds {
		l.e.Pace.Check()
		if _, twice := adder[a.Element]; twice {
			a.op = -1
		}
		adder[a.Element] = a.op
	}
	// Observations are large, so their indexes are sorted.
	latestFirst := algo.Identity(len(l.observations))
	algo.Sort32StableFunc(latestFirst, func(a, b int32) int {
		return l.e.ByReturn(l.observations[b].op, l.observations[a].op)
	})
	for i, work := 0, cores.MaxPass; i < len(latestFirst) && work > 0 && !l.e.Case.Budget.Stopped(); i++ {
		o := &l.observations[latestFirst[i]]
		s := &evaluatedObservation{observation: o, newestAddition: -1, minFirstIndex: o.firstIndex}
		var values []history.Value
		values, s.certain = s.shows()
		work -= 1 + len(values)
		for _, v := range values {
			shown := scope.Element{Cell: s.cell, Value: v}
			op, added := adder[shown]
			if added && l.lastSeenBy[shown] == nil {
				l.lastSeenBy[shown] = s
			}
			if added && s.certain && op >= 0 && (s.newestAddition < 0 || l.e.ByCall(s.newestAddition, op) < 0) {
				s.newestAddition = op
			}
		}
		slot := scope.Element{Cell: s.cell, Value: s.slot}
		l.evaluated[slot] = append(l.evaluated[slot], s)
	}
}

// before reports whether a returned before b was called, whatever the level.
func (l *lossFinder) before(a, b int32) bool {
	return slices.ContainsFunc(l.realTime, func(s order.Source) bool { return s.Precedes(a, b) })
}

// missedBy reports whether the observation s should show the element of w, and neither s nor a later result does.
func (l *lossFinder) missedBy(w *loss, s *evaluatedObservation) bool {
	return s.wouldShow(&w.addition) && l.before(w.op, s.op) &&
		(w.lastSeenBy == nil || l.before(w.lastSeenBy.op, s.op)) && !l.removable(w, s.op)
}

// removable reports whether an update may have removed the element of w between its addition and x.
func (l *lossFinder) removable(w *loss, x int32) bool {
	// The second element has the value Absent, and so finds the removers of the whole cell.
	return slices.ContainsFunc([]scope.Element{w.Element, {Cell: w.Cell}}, func(what scope.Element) bool {
		ops := l.removers[what]
		// The first n removers were called before x returned. One of them matters if it returned after the
		// addition was called.
		n := sort.Search(len(ops), func(i int) bool { return l.before(x, ops[i]) })
		return n > 0 && l.latestRemoverReturn[what][n-1] >= l.e.View.Call[w.op]
	})
}

// observationsMissing lists the first observations for which missedBy holds, by call. It returns up to most among
// the observations of the whole cell, and up to most among those of the element's slot.
func (l *lossFinder) observationsMissing(w *loss, most int) (found []*evaluatedObservation) {
	// Only so many observations are examined for each element, to keep the total work linear.
	const reach = 1000
	since := l.e.View.Ret[w.op]
	if w.lastSeenBy != nil {
		since = max(since, l.e.View.Ret[w.lastSeenBy.op])
	}
	for _, slot := range slices.Compact([]history.Value{history.Absent, w.slot}) {
		list := l.evaluated[scope.Element{Cell: w.Cell, Value: slot}]
		list = list[sort.Search(len(list), func(i int) bool { return l.e.View.Call[list[i].op] >= since }):]
		n := 0
		for _, o := range list[:min(len(list), reach)] {
			if n >= most || o.minFirstIndex > w.minIndex || l.removable(w, o.op) {
				break
			}
			if l.missedBy(w, o) {
				found = append(found, o)
				n++
			}
		}
	}
	algo.SortFunc(found, func(a, b *evaluatedObservation) int { return l.e.ByCall(a.op, b.op) })
	return found
}

// losses lists the completed additions that were lost, in the order of their returns.
func (l *lossFinder) losses() (all []loss) {
	for _, a := range l.adds {
		l.e.Pace.Check()
		if w := (loss{addition: a, lastSeenBy: l.lastSeenBy[a.Element]}); l.e.Completed(a.op) {
			if found := l.observationsMissing(&w, 1); found != nil {
				w.missingFrom = found[0]
				all = append(all, w)
			}
		}
	}
	algo.SortStableFunc(all, func(a, b loss) int { return l.e.ByReturn(a.op, b.op) })
	return all
}

// builtOn reports whether the observation s shows an addition that was called after the lost addition returned.
// The store has then continued without the element: the result is not an earlier state, however stale.
func (l *lossFinder) builtOn(w *loss, s *evaluatedObservation) bool {
	return l.appendOnly && s.newestAddition >= 0 && l.before(w.op, s.newestAddition)
}

// chooseLoss returns the loss to explain, or nil. That is the first loss whose element the culprit of s lacks, in
// which case culpritMissesIt is true. Otherwise it is the first loss for which builtOn holds. Where possible, it
// sets missingFrom to an observation for which builtOn holds, since that is the best evidence.
func (l *lossFinder) chooseLoss(all []loss, s *story.Story) (chosen *loss, culpritMissesIt bool) {
	// few is how many observations are searched for one for which builtOn holds.
	const few = 64
	for i := range l.observations {
		if o := &l.observations[i]; o.op == s.Culprit && chosen == nil {
			values, _ := o.shows()
			shown := algo.Set(values)
			if k := slices.IndexFunc(all, func(w loss) bool {
				return o.wouldShow(&w.addition) && l.before(w.op, o.op) && !shown[w.Value]
			}); k >= 0 {
				chosen = &all[k]
				culpritMissesIt = true
			}
		}
	}
	for i := range all {
		if w := &all[i]; w == chosen || chosen == nil && (s.Cells == nil || slices.Contains(s.Cells, w.Cell)) {
			found := l.observationsMissing(w, few)
			if k := slices.IndexFunc(found, func(s *evaluatedObservation) bool { return l.builtOn(w, s) }); k >= 0 {
				w.missingFrom = found[k]
				return w, culpritMissesIt
			}
		}
	}
	return chosen, culpritMissesIt
}

// WithLosses returns a story of lost writes in place of s, if s has a name that a lost write could cause and the
// history has such a loss. A story of transactions keeps its cycle, and gains a sentence. Otherwise it returns s.
func WithLosses(s *story.Story) *story.Story {
	e := s.Explorer
	vague := slices.Contains([]string{taxonomy.StaleRead, taxonomy.Inversion, taxonomy.LostUpdate, taxonomy.LostElement,
		taxonomy.Disagreement, taxonomy.OrderCycle, taxonomy.Impossible}, s.Name)
	if !vague && s.Cells == nil || e.View.NoRealTime() || e.Case.Budget.Stopped() {
		return s
	}
	var l *lossFinder
	var all []loss
	e.Pace.Run(func() {
		if g := newGrowth(e, s); g != nil {
			l = newLossFinder(e, g)
			all = l.losses()
		}
	})
	if all == nil {
		return s
	}
	w, culpritMissesIt := l.chooseLoss(all, s)
	if w == nil {
		return s
	}
	all = algo.Filter(all, func(o loss) bool { return o.Cell == w.Cell })
	if s.Cells == nil {
		return cmp.Or(l.tell(w, all), s)
	}
	if culpritMissesIt && s.Name == taxonomy.StaleRead && l.caveat(w) == "" {
		s.Name = taxonomy.LostWrite
		s.Detail = ""
		s.Stale = nil
	}
	if l.builtOn(w, w.missingFrom) || e.Precedes(w.op, w.missingFrom.op) {
		where := story.PlaceAmong(e.Subject, w.missingFrom.op, w.op)
		s.Advice = append(s.Advice, fmt.Sprintf("%s in %s: from %s on, no read has the %s%s.",
			lostWrites(len(all)), story.CellName(e, w.Cell), where, wording.ValueText(w.Value), l.caveat(w)))
	}
	return s
}

// lostWrites is the clause that says that n writes were lost.
func lostWrites(n int) string {
	if n == 1 {
		return "An acknowledged write was lost"
	}
	return fmt.Sprintf("%d acknowledged writes were lost", n)
}

// tell returns the story of w, and of those among all that the same result lacks. It returns nil if the level
// allows that result.
func (l *lossFinder) tell(w *loss, all []loss) *story.Story {
	// Of many lost writes, the first three and the last are drawn, as well as w.
	const drawn = 4
	e := l.e
	x := w.missingFrom.op
	var gone []int32
	for i := range all {
		if l.missedBy(&all[i], w.missingFrom) && e.Precedes(all[i].op, x) {
			gone = append(gone, all[i].op)
		}
	}
	if !slices.Contains(gone, w.op) {
		return nil
	}
	seeds := opset.Union(gone[:min(len(gone), drawn-1)], opset.Last(gone, 1), []int32{w.op, x})
	built := l.builtOn(w, w.missingFrom)
	seen := w.lastSeenBy != nil && w.lastSeenBy.certain && w.lastSeenBy.op != w.op
	if built {
		seeds = opset.Union(seeds, []int32{w.missingFrom.newestAddition})
	}
	if seen {
		seeds = opset.Union(seeds, []int32{w.lastSeenBy.op})
	}
	if !e.AcceptClosure(seeds) {
		return nil
	}
	s := story.New(e, taxonomy.LostWrite, x, e.Shown(seeds)...)
	if !l.appendOnly {
		s.Name = taxonomy.LostElement
		s.About = w.Value.Label()
	}
	s.LinkInOrder()
	s.Close(x, w.op, "does not show")
	if seen {
		s.Context = append(s.Context, fmt.Sprintf("%s shows %s.", s.Ref(w.lastSeenBy.op), s.Ref(w.op)))
	}
	s.Context = append(s.Context, s.Clause(story.HardLink(e.Scope, w.op, x))+", but neither that result nor any later "+
		"one shows the write.")
	if built && w.missingFrom.newestAddition != x {
		s.Context = append(s.Context,
			fmt.Sprintf("The store continued without that write: "+
				"the result includes %s, which was called after the missing write had returned.",
				s.Ref(w.missingFrom.newestAddition)))
	}
	s.Conclusion = nameLost(s, gone) + l.caveat(w) + "."
	if len(all) > len(gone) {
		s.Advice = []string{fmt.Sprintf("In this key alone, %d acknowledged writes disappear in this way.",
			len(all))}
	}
	return s
}

// nameLost names the lost writes, without a full stop.
func nameLost(s *story.Story, gone []int32) string {
	n := len(gone)
	if n <= 2 {
		return lostWrites(n) + ": " + phrase.And(algo.Map(gone, s.Ref))
	}
	return fmt.Sprintf("%s, from %s to %s", lostWrites(n), s.Ref(gone[0]), s.Ref(gone[n-1]))
}

// caveat returns words that qualify a loss for which a single result is the only evidence, and otherwise "".
func (l *lossFinder) caveat(w *loss) string {
	if l.builtOn(w, w.missingFrom) || len(l.observationsMissing(w, 2)) > 1 {
		return ""
	}
	return ", unless that one result is merely stale"
}

// SayWhetherLost adds advice to the story of a register whose culprit missed the write u, if no later result has
// the value of u. In a register the loss is certain only if a later update, such as a compare-and-set, built on
// the older value. A stale read is then renamed a lost write. Mere reads of the older value only suggest a loss.
func SayWhetherLost(s *story.Story, u int32) {
	// Fewer reads of the older value may come from a replica that was briefly stale.
	const enough = 3
	e := s.Explorer
	r := e.Registers
	x := s.Culprit
	if r.Written[u] < 0 || !e.IsUpdate(u) || !e.SeesLatest || e.View.NoRealTime() {
		return
	}
	later := algo.Filter(e.Pool, func(y int32) bool {
		return e.View.Key[y] == e.View.Key[x] && y != u && e.View.Ret[y] >= e.View.Call[x]
	})
	if slices.ContainsFunc(later, func(y int32) bool { return r.Found[y] == r.Written[u] && e.Completed(y) }) {
		return
	}
	// older are the operations after u that still found the value that x found.
	older := e.Returns(algo.Filter(later, func(y int32) bool { return r.Found[y] == r.Found[x] && e.Precedes(u, y) }))
	for _, y := range older {
		if !e.IsUpdate(y) {
			continue
		}
		// If the older value may have been written again between u and y, then y proves nothing.
		if !algo.All(e.Writers(y), func(w int32) bool { return e.Precedes(w, u) || e.Precedes(y, w) }) {
			return
		}
		if y != x {
			if s.Name != taxonomy.StaleRead || len(s.Ops) >= cores.MaxOps ||
				!e.AcceptClosure(opset.Union(s.Ops, e.Core.Seeds, []int32{y})) {
				return
			}
			s.Name = taxonomy.LostWrite
			s.Ops = append(s.Ops, y)
			s.Links = append(s.Links, story.HardLink(e.Scope, u, y))
		}
		s.Advice = append(s.Advice,
			fmt.Sprintf("%s was lost: nobody saw its value afterwards, and %s succeeded as if that write had "+
				"never happened.", s.Ref(u), s.Ref(y)))
		return
	}
	if len(older) >= enough && algo.All(later, func(y int32) bool { return !e.IsUpdate(y) }) {
		s.Advice = append(s.Advice,
			fmt.Sprintf("The write may be lost: no later result shows it, and %d results show the older value.",
				len(older)))
	}
}
