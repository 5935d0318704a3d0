package repair

// This file chooses the repairs to test, and shares the work among their searches. A search gets turns in proportion to
// how likely its repair is, which at first depends on its distance from the failure, and later on how far it has come.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

const (
	// maxChanges is how many of the last changes of the state are suspected. As many earlier ones may be, if they are
	// relevant and among the last maxLookBack steps.
	maxChanges  = 200
	maxLookBack = 5000
	// If states repeat, nearly any damage equals a rollback that is long enough.
	maxUndoneIfStatesRepeat = 16
	// nearSteps is how many steps before the failure a wrong result, a race or an added step is looked for.
	nearSteps = 48

	tasksPerTurn = 12
	// A search is given up after so many tasks without progress, before it has passed the failure, and after.
	patienceBefore = 1500
	patienceAfter  = 60_000
	// A search that has explained so many further results waits until the others have had their share of the work.
	enoughForNow = 150
)

// Repairs returns the repairs that fit best, and how many of each kind were tried. isRelevant tells the changes
// that seem to bear on the failure, which are tested first. Refused must not be empty.
func (d *Diagnosis) Repairs(isRelevant func(Step) bool) (fits []Fit, tried map[Kind]int) {
	searches := slices.Concat(d.searchesOfChanges(isRelevant), d.searchesOfResults(), d.searchesOfAbsentWrites())
	goal := min(d.end().results+enoughForNow, d.completed)
	reserve := d.Work / 4
	d.takeTurns(searches, goal, reserve, untilFirst)

	// It would mislead to name one cause where another fits as well. Most of the work of a search goes into the order of
	// overlapping calls, which a rival is likely to share. So all start again, along the order of the leader.
	leader := slices.MaxFunc(searches, func(a, b *search) int { return a.gain() - b.gain() })
	if leader.gain() >= minGain || leader.reach() == d.completed {
		d.takeTurns([]*search{leader}, d.completed, reserve, untilAll)
		d.setGuide(leader.best)
		for i, s := range searches {
			if s != leader {
				searches[i] = s.again()
			}
		}
	}
	if leader.Kind != Partly && leader.reach() == d.completed {
		searches = slices.DeleteFunc(searches, func(s *search) bool { return s.Kind == Partly })
	}
	d.takeTurns(searches, goal, reserve/4, untilAll)
	ahead := slices.DeleteFunc(slices.Clone(searches), func(s *search) bool { return s.gain() <= 0 })
	d.takeTurns(ahead, d.completed, 0, untilAll)
	tried = map[Kind]int{}
	for _, s := range searches {
		if s.wasTried {
			tried[s.Kind]++
		}
	}
	return d.bestFits(searches), tried
}

// gain returns how many more results the search has explained than the longest order does.
func (s *search) gain() int { return int(s.reach() - s.d.end().results) }

// weightOf returns the weight of a repair that has so many likelier ones of its kind.
func weightOf(rank int) int { return 8 * (6 + rank) }

// changing returns the search for a repair that changes the step of r.Op.
func (d *Diagnosis) changing(r Repair, weight int) *search {
	steps := int(d.place[r.Op])
	if steps < 0 {
		steps = len(d.Steps)
	}
	s := d.newSearch(r, steps)
	s.weight = weight
	return s
}

// inserting returns the search for a repair that adds a step after from to until steps of the longest order.
func (d *Diagnosis) inserting(r Repair, weight, from, until int) *search {
	s := d.newSearch(r, until)
	s.weight = weight
	s.first = d.nodes[d.longest[max(0, from)]].results
	s.last = s.reach()
	return s
}

// searchesOfChanges suspects the steps that changed the state.
func (d *Diagnosis) searchesOfChanges(isRelevant func(Step) bool) (searches []*search) {
	end := len(d.Steps)
	isTried := map[int32]bool{d.State(): true} // as the goal of a rollback
	addRollback := func(at, weight int) {
		s := d.inserting(Repair{Kind: Rollback, Op: d.Steps[at].Op}, weight, end-nearSteps, end)
		searches = append(searches, s)
	}
	maxUndone := maxChanges
	if d.statesRepeat() {
		maxUndone = maxUndoneIfStatesRepeat
	}
	changes := 0
	relevant := 0
	for at := end - 1; at >= max(0, end-maxLookBack) && relevant < maxChanges; at-- {
		step := d.Steps[at]
		if !step.Changes() {
			continue
		}
		weight := weightOf(changes)
		changes++
		if changes <= maxUndone && !isTried[step.Before] {
			isTried[step.Before] = true
			addRollback(at, weight/2)
		}
		if isRelevant(step) {
			weight = weightOf(relevant) / 2
			relevant++
		} else if changes > maxChanges {
			continue
		}
		if !d.view.Info[step.Op] {
			searches = append(searches, d.changing(Repair{Kind: Lost, Op: step.Op}, weight))
		}
		searches = append(searches, d.changing(Repair{Kind: Twice, Op: step.Op}, weight))
		searches = append(searches, d.changing(Repair{Kind: Partly, Op: step.Op}, 4*weight))
	}
	// A store may also forget everything.
	if first := slices.IndexFunc(d.Steps, Step.Changes); first >= 0 && !isTried[d.Steps[first].Before] {
		addRollback(first, weightOf(0))
	}
	return searches
}

// searchesOfResults suspects the refused results, and the last ones that the longest order has accepted. It may have
// been bent to fit a wrong result.
func (d *Diagnosis) searchesOfResults() (searches []*search) {
	v := d.view
	suspects := slices.Clone(d.Refused)
	for _, step := range slices.Backward(d.Steps[max(0, len(d.Steps)-nearSteps):]) {
		if !v.Info[step.Op] {
			suspects = append(suspects, step.Op)
		}
	}
	for rank, x := range suspects {
		searches = append(searches, d.changing(Repair{Kind: WrongResult, Op: x}, weightOf(rank)/2))
		if rank >= len(d.Refused) || d.isRead(x) {
			continue
		}
		for _, kind := range []Kind{Lost, Twice} {
			searches = append(searches, d.changing(Repair{Kind: kind, Op: x}, weightOf(rank)))
		}
		end := len(d.Steps)
		searches = append(searches, d.inserting(Repair{Kind: Retried, Op: x}, weightOf(rank), end-nearSteps, end))
		for _, rival := range suspects[rank+1:] {
			if !d.isRead(rival) && v.Call[x] <= v.Ret[rival] && v.Call[rival] <= v.Ret[x] {
				searches = append(searches, d.changing(Repair{Kind: SameState, Op: x, Other: rival}, weightOf(rank)))
			}
		}
	}
	return searches
}

// searchesOfAbsentWrites suspects the writes that have failed or expired.
func (d *Diagnosis) searchesOfAbsentWrites() (searches []*search) {
	end := len(d.Steps)
	for f, call := range slices.Backward(d.FailedCalls) {
		if call > d.view.Ret[d.Refused[0]] || len(searches) == maxChanges {
			continue
		}
		from := end
		for from > max(0, end-maxLookBack) && d.view.Ret[d.Steps[from-1].Op] >= call {
			from--
		}
		weight := weightOf(len(searches)) / 2
		const laterSteps = 12 // a write that took effect later than that is found only if nothing tells the difference
		searches = append(searches, d.inserting(Repair{Kind: Failed, Op: int32(f)}, weight, 0, min(from+laterSteps, end)))
	}
	expired := 0
	for _, x := range slices.Backward(d.pending) {
		if d.place[x] >= 0 || expired == maxChanges {
			continue
		}
		if slices.ContainsFunc(d.Expiry, func(s order.Source) bool { return s.Precedes(x, d.Refused[0]) }) ||
			!d.allows(d.longest[end], x) {
			searches = append(searches, d.inserting(Repair{Kind: Late, Op: x}, weightOf(expired), end-nearSteps, end))
			expired++
		}
	}
	return searches
}

// For how many of the searches takeTurns waits.
const (
	untilFirst = true
	untilAll   = false
)

// takeTurns runs the searches until they have explained goal results, or until only reserve is left of the work.
func (d *Diagnosis) takeTurns(searches []*search, goal int32, reserve int, stopsAtFirst bool) {
	var queue algo.Heap
	for i, s := range searches {
		queue.Push(s.priority(), int32(i))
	}
	for len(queue) > 0 && d.Work > reserve && !d.Stopped() {
		i := queue.Pop()
		s := searches[i]
		for tasks := 0; tasks < tasksPerTurn && s.mayGoOn() && s.reach() < goal; tasks++ {
			s.runTask()
		}
		s.spent += tasksPerTurn / 4 // progress towards the failure is not free either
		if s.reach() >= goal && stopsAtFirst {
			return
		}
		if s.reach() < goal && s.mayGoOn() {
			queue.Push(s.priority(), i)
		}
	}
}

func (s *search) mayGoOn() bool {
	gain := max(0, s.gain())
	return len(s.queue) > 0 && s.stalled < min(patienceBefore*(1+gain), patienceAfter)
}

// priority is least for the search that should have the next turn.
func (s *search) priority() int64 {
	gain := min(s.gain(), enoughForNow)
	if gain <= 0 {
		return int64((s.spent + tasksPerTurn) * s.weight)
	}
	return int64((s.stalled + tasksPerTurn) * max(1, s.weight*8/(8+gain*gain)))
}
