package cores

// This file counts the work on one violation, in the units of a budget.Meter. A check of a core takes a few passes over
// it, and may then have to search. Both have a limit of their own, so that a few hopeless searches do not prevent the
// many easy checks. The limit on passes grows with the history, and that on searches with the work of the verdict.

import (
	"pinyon/consistency"
	"pinyon/consistency/internal/strategy"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The work that no check counts by itself.
const (
	CheckWork    = 500 // to set up a check
	OpWork       = 10  // to copy an operation into a core
	scansPerUnit = 12  // operations passed in a scan
	pairsPerUnit = 2   // comparisons by an order.Pair
)

const (
	// leastWork is what the easy checks get however short the history is, and the searches however easy its verdict was.
	leastWork = 3_000_000
	// The checks on which the name of the anomaly depends may together take this much instead.
	patientWork = 60_000_000
	// One check may take 1/searchShare of what is left for searches.
	searchShare = 3
)

// The other limits of one check.
const (
	spareStates  = 20_000 // beyond two for each operation
	statesAtOnce = 1000   // instead, for a check that is either decided at once or hopeless
	CheckMemory  = 512 << 20
)

// MaxPass is the most operations or values that a pattern may look at in a pass whose work is not counted.
const MaxPass = 2_000_000

// Effort records the work on one violation. An Explorer shares it with its forks.
type Effort struct {
	// work is what is left of fullWork, which is for all but the searches.
	work, fullWork int64
	// searchWork is what is left for the checks that are not easy.
	searchWork int64
	// hardestSearch is the most searchWork that it has taken to reach a verdict, apart from patientWork.
	hardestSearch int64
	// Undecided counts the checks that were too hard.
	Undecided int
	// patience is how much of patientWork the next check may take, if it is positive.
	patience int64
	// otherLevelWork is what is left for CheckAt.
	otherLevelWork int64
	// violations has the last few cores that were found to be violations, since different seeds often have one closure.
	violations []Core
	// These say that a search stopped early: for a more severe anomaly, and for a smaller core.
	MayHaveMoreSevere, MayHaveSmallerCore bool
	HasDiagnosed                          bool // package causes has had its one try
}

// newEffort returns the limits for the violation of e.
func (e *Explorer) newEffort() *Effort {
	const workPerOp, mostWork, checksWithPairs = 2000, 70_000_000, 10
	work := min(leastWork+workPerOp*int64(e.Case.Subject.View.N), mostWork) + checksWithPairs*e.workOfPairs(e.View.N)
	earned := searchShare * e.VerdictWork() // so that one share is enough to repeat the verdict
	return &Effort{
		work: work, fullWork: work, patience: patientWork,
		searchWork:     leastWork + earned,
		otherLevelWork: patientWork + earned,
	}
}

// VerdictWork returns about what it would take to repeat the verdict. That is less than it took for a model program,
// whose replies are then in a cache; see CheckWithinLimit.
func (e *Explorer) VerdictWork() int64 { return e.Part.Work * spec.StepWork / e.Subject.StepWork() }

// easyWork returns the most work that a check of n operations takes if it hardly searches.
func easyWork(n int) int64 {
	const least, stepsPerOp = 5000, 10
	return least + stepsPerOp*spec.StepWork*int64(n)
}

// setupWork returns the work of a check of n operations that its own meter does not count.
func (e *Explorer) setupWork(n int) int64 { return CheckWork + OpWork*int64(n) + e.workOfPairs(n) }

// workOfPairs returns the work of the hints that can only be compared pair by pair, in a check of n operations.
func (e *Explorer) workOfPairs(n int) (work int64) {
	for _, source := range e.Hints.Hard {
		if order.IsPairwise(source.Relation) {
			work += int64(n) * int64(n) / pairsPerUnit
		}
	}
	return work
}

// Charge counts work that is not a search.
func (e *Explorer) Charge(work int64) {
	e.work -= work
	e.Case.Charge(work)
}

// chargeScan counts a quick look at n operations.
func (e *Explorer) chargeScan(n int) { e.Charge(int64(n / scansPerUnit)) }

// RenewWork must precede a step that should not fail because earlier ones have used up the work. Its first checks may
// be somewhat harder than hardestSearch.
func (e *Effort) RenewWork() {
	e.work = max(e.work, e.fullWork)
	e.searchWork = max(e.searchWork, leastWork/6, (searchShare+1)*e.hardestSearch)
}

// AllowChecks leaves enough work for so many easy checks of the whole scope, however large that is.
func (e *Explorer) AllowChecks(count int64) {
	e.work = max(e.work, count*(e.setupWork(e.View.N)+easyWork(e.View.N)))
}

// CheckPatiently is Check for a core without whose verdict the anomaly would have no name, or a worse one. It may
// take what is left of patientWork. The limit on states stays the same.
func (e *Explorer) CheckPatiently(c Core) *spec.Verdict {
	patient := e.Fork()
	patient.isPatient = true
	return patient.Check(c)
}

// CheckAt checks c at any level. c may be as large as the pool, so these checks have a limit of their own, of which
// each may take half of what is left, or all of it for a detail. An error counts as unknown.
func (e *Explorer) CheckAt(level consistency.Level, c Core) *spec.Verdict {
	setup := e.setupWork(len(c.Ops))
	limit := e.otherLevelWork/2 - setup
	if e.isForDetail { // a detail needs all its checks, so there is no use in saving work for later ones
		limit = e.otherLevelWork - setup
	}
	if limit < setup || e.IsUnexamined || e.Case.Budget.Stopped() {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	s := subset.Of(e.Subject, c.Ops, c.InFlight)
	const skipsLinearizable = true // that stronger level would be tried in vain
	options := strategy.ForLadder(consistency.Options{
		Oracles: e.knownOrder(c), MaxMemory: CheckMemory, Timeout: -1, Workers: 1,
	}, skipsLinearizable)
	if e.isForDetail && e.ReliesOnHints {
		options.MaxStates = statesAtOnce
	}
	e.Case.Charge(setup)
	v, _ := CheckWithinLimit(e.Context, e.Case, s, level, options, limit)
	e.otherLevelWork -= setup + v.Work
	if e.isForDetail && v.Work > limit {
		e.Case.DetailsInVain++
	}
	return v
}

// CheckBrieflyAt is CheckAt with the work of a few easy checks. It leaves the limits of the later checks as they are.
func (e *Explorer) CheckBrieflyAt(level consistency.Level, c Core) *spec.Verdict {
	const easyChecks = 4
	fork := e.Fork()
	fork.Effort = new(*e.Effort)
	work := e.setupWork(len(c.Ops)) + easyChecks*easyWork(len(c.Ops))
	fork.otherLevelWork = min(e.otherLevelWork, 2*work) // CheckAt takes half
	return fork.CheckAt(level, c)
}

// ForDetail returns a fork of e whose calls of CheckAt share a smaller limit. It is for checks that an explanation can
// do without. The limit is spareWork, or half the work of the verdict if that is more.
func (e *Explorer) ForDetail(spareWork int64) *Explorer {
	// The keys of a history tend to be alike. So each such check that runs out of work halves the spare work of the later
	// ones, and all keys together waste little more than one may. The last few halvings would only cost easy checks.
	const maxHalvings = 5
	spareWork >>= min(e.Case.DetailsInVain, maxHalvings)
	// Timeouts multiply the states, and each new step of a program takes a round trip through a pipe.
	const programShare = 3
	if e.Subject.Traits.IsProgram() && !algo.All(e.Pool, e.Completed) {
		spareWork /= programShare
	}
	fork := e.Fork()
	fork.isForDetail = true
	fork.Effort = new(*e.Effort)
	fork.otherLevelWork = min(e.otherLevelWork, max(spareWork, e.VerdictWork()/2))
	return fork
}

// Spent reports whether the search for a smaller core must end.
func (e *Explorer) Spent() bool {
	return e.work <= 0 || e.IsUnexamined || e.Case.Budget.Stopped() || e.Case.OverLimit()
}

// Run checks a history at the level of the case. An error counts as unknown.
func (e *Explorer) Run(s *spec.Subject, oracles []order.Oracle) *spec.Verdict {
	e.Charge(e.setupWork(s.View.N))
	if e.Spent() {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	states := spareStates + 2*int64(s.View.N)
	if e.ReliesOnHints {
		states = statesAtOnce
	}
	easy := easyWork(s.View.N)
	share := e.searchWork / searchShare
	limit := easy + share
	isFirstSmallCore := e.Core.IsWhole && s.View.N <= 2*MaxExamined // it may well shrink to a size that is examined
	isPatient := e.isPatient || isFirstSmallCore
	if isPatient {
		limit = easy + max(share, e.patience)
	}
	v, err := CheckWithinLimit(e.Context, e.Case, s, e.Case.Level, consistency.Options{
		Oracles: oracles, MaxStates: states, MaxMemory: CheckMemory, Timeout: -1, Workers: 1, Mute: true,
	}, limit)
	e.work -= min(v.Work, easy)
	searched := max(0, v.Work-easy)
	if isPatient && searched > share { // for the limits of later checks, it counts as one that took its share
		e.patience -= max(searched, patientWork/2) // so at most two checks get any of it
		searched = share
	}
	e.searchWork = max(0, e.searchWork-searched)
	switch {
	case err != nil:
	case v.Kind != spec.Unknown:
		e.hardestSearch = max(e.hardestSearch, searched)
	default:
		e.Undecided++
		if e.ReliesOnHints && v.Work <= limit {
			e.work = 0
		}
	}
	return v
}
