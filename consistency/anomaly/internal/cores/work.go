package cores

// This file counts the work on one violation. A check of a core takes a few passes over it, and may then have to
// search. Both have a limit of their own, so that a few hopeless searches do not prevent the many easy checks.

import (
	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/internal/strategy"
	"pinyon/consistency/internal/subset"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// The unit of Effort.Work is an operation checked, roughly a microsecond.
const (
	leastWork = 120_000   // Effort.fullWork begins with this much,
	workPerOp = 60        // grows by this much for each operation of the history,
	WorkLimit = 2_000_000 // and ends here

	CheckWork    = 50  // to set up a check
	StateWork    = 4   // for a state of a search
	scansPerUnit = 128 // operations passed in a scan
	pairsPerUnit = 16  // comparisons by an order.Pair
)

// These are in the units of a budget.Meter.
const (
	meterUnits = 10 // for one unit of Effort.Work
	stepWork   = 3
	// A check that hardly searches takes at most this much, in all and for each operation.
	easyCheckWork, easyWorkPerOp = 5000, 90
	// Effort.searchWork begins with this much, in all and for each state of the verdict.
	leastSearchWork, searchWorkPerState = 3_000_000, 100
	// One check may take 1/searchShare of what is left of that.
	searchShare = 3
	// The checks on which the name of the anomaly depends may together take this much instead.
	patientWork = 20_000_000
)

// The other limits of one check.
const (
	spareStates = 20_000 // beyond two for each operation
	CheckMemory = 512 << 20
)

// Effort records the work on one violation. An Explorer shares it with its forks.
type Effort struct {
	// Work is what is left of fullWork.
	Work, fullWork int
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

// newEffort returns the limits for the violation of e. They grow with the work of the verdict.
func (e *Explorer) newEffort() *Effort {
	const checksWithPairs = 10
	work := min(leastWork+workPerOp*e.Case.Subject.View.N, WorkLimit) + checksWithPairs*e.workOfPairs(e.View.N)
	// A check of a core also repeats the attempts that gave up. The sum is rough: it counts some attempts twice, and
	// only the verdict of a single key lists any.
	states := e.Part.States
	for _, attempt := range e.Part.Plan {
		states += attempt.States
	}
	return &Effort{
		Work: work, fullWork: work, patience: patientWork,
		searchWork:     leastSearchWork + searchWorkPerState*states,
		otherLevelWork: patientWork + searchWorkPerState*states,
	}
}

// workOfPairs returns the work of the hints that can only be compared pair by pair, in a check of n operations.
func (e *Explorer) workOfPairs(n int) (work int) {
	for _, source := range e.Hints.Hard {
		if order.IsPairwise(source.Relation) {
			work += n * n / pairsPerUnit
		}
	}
	return work
}

// RenewWork must precede a step that should not fail because earlier ones have used up the work. Its first checks may
// be somewhat harder than hardestSearch.
func (e *Effort) RenewWork() {
	e.Work = max(e.Work, e.fullWork)
	e.searchWork = max(e.searchWork, leastSearchWork/6, (searchShare+1)*e.hardestSearch)
}

// CheckPatiently is Check for a core without whose verdict the anomaly would have no name, or a worse one. It may
// take what is left of patientWork. The limit on states stays the same.
func (e *Explorer) CheckPatiently(c Core) *spec.Verdict {
	patient := e.Fork()
	patient.isPatient = true
	return patient.Check(c)
}

// CheckAt checks c at any level. c may be as large as the pool, so these checks have a limit of their own, of which
// each may take half of what is left. An error counts as unknown.
func (e *Explorer) CheckAt(level consistency.Level, c Core) *spec.Verdict {
	setup := meterUnits * int64(CheckWork+len(c.Ops)+e.workOfPairs(len(c.Ops)))
	meter := &budget.Meter{Limit: e.otherLevelWork/2 - setup, StepWork: stepWork}
	if meter.Limit < setup || e.IsUnexamined || e.Case.Budget.Stopped() {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	s := subset.Of(e.Subject, c.Ops, c.InFlight)
	const skipsLinearizable = true // that stronger level would be tried in vain
	options := strategy.ForLadder(consistency.Options{
		Oracles: e.knownOrder(c), MaxStates: meter.Limit, MaxMemory: CheckMemory, Timeout: -1, Workers: 1,
	}, skipsLinearizable)
	v, err := CheckWithinLimit(budget.WithMeter(e.Context, meter), e.Case, s, level, options)
	e.otherLevelWork -= setup + meter.Used()
	if err != nil || meter.Used() > meter.Limit {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	return v
}

// ForDetail returns a fork of e whose calls of CheckAt share a smaller limit. It is for checks that an explanation can
// do without.
func (e *Explorer) ForDetail() *Explorer {
	fork := e.Fork()
	fork.Effort = new(*e.Effort)
	fork.otherLevelWork = min(e.otherLevelWork, leastSearchWork)
	// Timeouts multiply the states, and each new step of a program takes a round trip through a pipe.
	if e.Subject.Traits.IsProgram() && !opset.Every(e.Pool, e.Completed) {
		fork.otherLevelWork /= searchShare
	}
	return fork
}

// Spent reports whether the search for a smaller core must end.
func (e *Explorer) Spent() bool {
	return e.Work <= 0 || e.IsUnexamined || e.Case.Budget.Stopped() || e.Case.OverLimit()
}

// Run checks a history at the level of the case. An error counts as unknown.
func (e *Explorer) Run(s *spec.Subject, oracles []order.Oracle) *spec.Verdict {
	e.Work -= CheckWork + s.View.N + e.workOfPairs(s.View.N)
	if e.Spent() {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	states := spareStates + 2*int64(s.View.N)
	if e.ReliesOnHints {
		states = spareStates / 20
	}
	easy := easyCheckWork + easyWorkPerOp*int64(s.View.N)
	share := e.searchWork / searchShare
	meter := &budget.Meter{Limit: easy + share, StepWork: stepWork}
	isFirstSmallCore := e.Core.IsWhole && s.View.N <= 2*MaxExamined // it may well shrink to a size that is examined
	isPatient := e.isPatient || isFirstSmallCore
	if isPatient {
		meter.Limit = easy + max(share, e.patience)
	}
	v, err := CheckWithinLimit(budget.WithMeter(e.Context, meter), e.Case, s, e.Case.Level, consistency.Options{
		Oracles: oracles, MaxStates: states, MaxMemory: CheckMemory, Timeout: -1, Workers: 1, Mute: true,
	})
	e.Work -= max(0, int(min(meter.Used(), easy)/meterUnits)-s.View.N)
	searched := max(0, meter.Used()-easy)
	if isPatient && searched > share { // for the limits of later checks, it counts as one that took its share
		e.patience -= max(searched, patientWork/2) // so at most two checks get any of it
		searched = share
	}
	e.searchWork = max(0, e.searchWork-searched)
	isCutShort := meter.Used() > meter.Limit
	isUnknown := err == nil && v.Kind == spec.Unknown
	if isCutShort || isUnknown {
		e.Undecided++
	} else if err == nil {
		e.hardestSearch = max(e.hardestSearch, searched)
	}
	if e.ReliesOnHints && isUnknown && !isCutShort {
		e.Work = 0
	}
	if err != nil || isCutShort {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	return v
}
