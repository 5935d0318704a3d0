package repair

import (
	"slices"

	"pinyon/internal/algo"
)

const (
	// maxLookBack is how many steps before a dead end a fault is looked for.
	maxLookBack  = 5000
	tasksPerTurn = 24
	// patience is the number of tasks in one round after which a search is given up.
	patience = 50_000
)

// Causes is what the tests of hypotheses have found.
type Causes struct {
	// Fits has the hypotheses that fit, and that no other has clearly beaten. The likeliest is first.
	Fits []Fit
	// IsSettled says that all other hypotheses were searched long enough to count as beaten.
	IsSettled bool
	Tried     []Hypothesis
	// AreSingleChanges says that a replay has found the Fits, and that there are some.
	AreSingleChanges bool
}

// Causes tests the hypotheses. isRelevant tells the changes that seem to bear on a refused operation, which are suspected
// first. Refused must not be empty.
func (d *Diagnosis) Causes(isRelevant func(refused int32, change Step) bool) Causes {
	d.isRelevant = isRelevant
	d.examineLongest()
	tried := d.hypotheses()
	work := d.Work
	var searches []*search
	for _, h := range tried {
		if d.isSpent() {
			return Causes{}
		}
		searches = append(searches, d.newSearch(h))
		d.Work = work // otherwise a long history would leave no work for the searches themselves
	}
	d.takeTurns(searches)
	causes := d.rank(searches)
	causes.Tried = tried
	return causes
}

// hypotheses returns those that may explain the first failure.
func (d *Diagnosis) hypotheses() (list []Hypothesis) {
	// Calls from long after the failure may have other names.
	var writers, readers, changers, all []string
	lastReturn := d.view.Ret[d.Refused[len(d.Refused)-1]]
	for _, x := range d.view.Positions() {
		if d.view.Call[x] > lastReturn || d.view.Idle != nil && d.view.Idle[x] {
			continue
		}
		name := d.nameOf(x)
		all = algo.AppendNew(all, name)
		if d.IsWrite(x) {
			changers = algo.AppendNew(changers, name)
		}
		if !d.isRead(x) && (d.view.Read != nil || d.IsWrite(x) || d.view.Info[x] || slices.Contains(d.Refused, x)) {
			writers = algo.AppendNew(writers, name)
		}
		if !d.view.Info[x] && (d.isRead(x) || d.view.Read == nil || slices.Contains(d.Refused, x)) {
			readers = algo.AppendNew(readers, name)
		}
	}
	addKind := func(kind Kind, names []string) {
		if len(names) > 1 {
			names = append(algo.Sorted(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == AnyName })), AnyName)
		}
		for _, name := range names {
			list = append(list, Hypothesis{Kind: kind, Name: name})
		}
	}
	d.writers = len(writers)
	anyName := []string{AnyName}
	addKind(Race, writers)
	for _, name := range algo.Sorted(readers) {
		if name != AnyName && !slices.Contains(changers, name) {
			list = append(list, Hypothesis{Kind: Race, Name: name, WritesBack: true})
		}
	}
	addKind(Lost, writers)
	addKind(Twice, writers)
	if len(d.Failed) > 0 {
		addKind(Failed, anyName)
	}
	if len(d.Expiry) > 0 && len(d.pending) > 0 {
		addKind(Late, anyName)
	}
	addKind(Stale, readers)
	if d.Editor != nil {
		addKind(Torn, anyName)
	}
	if d.firstChange != nil {
		addKind(Rollback, anyName)
	}
	addKind(Partly, writers)
	addKind(WrongResult, all)
	return list
}

// takeTurns runs the searches until each is over, given up or far behind another, or until the work is spent.
func (d *Diagnosis) takeTurns(searches []*search) {
	var queue algo.Heap
	var waiting []int32 // the searches that are far behind front
	for i, s := range searches {
		queue.Push(s.priority(), int32(i))
	}
	wake := func(isDue func(*search) bool) {
		waiting = slices.DeleteFunc(waiting, func(i int32) bool {
			if !isDue(searches[i]) {
				return false
			}
			queue.Push(searches[i].priority(), i)
			return true
		})
	}
	var front *search
	for len(queue) > 0 && !d.isSpent() {
		i := queue.Pop()
		s := searches[i]
		if front != nil && front != s && front.advantage(s) >= front.safeLead() && !front.isStuckBeside(s) {
			waiting = append(waiting, i)
			continue
		}
		mayGoOn := func() bool { return !s.isOver() && !s.isHopeless && s.stalled < patience }
		for tasks := 0; tasks < tasksPerTurn && mayGoOn(); tasks++ {
			if s.runTask() {
				s.updateStanding()
			}
			if s.isHopeless {
				s.retryWithFewerFaults()
			}
		}
		if mayGoOn() {
			queue.Push(s.priority(), i)
		}
		if s != front && s.isCredible() && s.Kind != WrongResult && (front == nil || s.worth > front.worth) {
			front = s
			wake(func(*search) bool { return true })
		} else if s == front {
			wake(front.isStuckBeside)
		}
	}
}

// safeLead returns the advantage at which s no longer shares the work with a rival. A few faults can fit by chance, so
// their rivals are searched for longer.
func (s *search) safeLead() int {
	const fewFaults = 3
	if s.kept.faults() <= fewFaults {
		return 4 * clearLead
	}
	return 3 * clearLead
}

// isStuckBeside reports whether s has spent far more on its current dead end than a rival has on its own.
func (s *search) isStuckBeside(rival *search) bool { return s.spentStalled > 8*rival.spentStalled }

// priority is least for the search that should have the next turn. One that has explained much gets more of the work.
func (s *search) priority() int64 {
	const headStart, maxWorth = 5000, 64
	weight := int64(16)
	if s.Kind > Stale || s.WritesBack {
		weight *= 2
	}
	if s.Name == AnyName {
		weight *= 2
	}
	return (headStart + s.spentStalled + s.spent/8) * weight / int64(8+min(s.worth, maxWorth))
}
