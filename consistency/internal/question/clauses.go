package question

// This file has the table of clauses: everything that a pass must satisfy. To add a requirement, add a row.

import (
	"context"
	"errors"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/witness"
)

// A clause is one requirement. It has one of the functions decide, testOrder and follow. Wherever its functions cannot
// test the evidence of a pass, the verdict says that the clause was not checked.
type clause struct {
	kind spec.ClauseKind
	// unchecked is what a warning says if the clause was not checked, such as "the gaps in the log were not checked".
	// By default it names the kind.
	unchecked string
	warning   remark.Kind // of that warning
	// requiredBy names the level, model, oracles or analyses that impose the clause. It returns nil if q lacks it.
	requiredBy func(q *Question) []string

	// decide is for a clause that does not depend on any order. It returns nil if the operations, which are one key or
	// all, meet the clause, and otherwise their verdict.
	decide func(q *Question, ops []int32) *spec.Part
	// testOrder returns nil if an order of s meets the clause. Unless the strategies know the clause, a history whose
	// first orders break it stays undecided.
	testOrder func(b budget.Budget, s *Subhistory, ops []int32) error
	// follow is for a condition: a clause that the strategies need not know, because the search can use its monitors to
	// find an order that meets it. r has the rules and the View of a subhistory.
	follow func(ctx context.Context, q *Question, r *order.Rules) (Monitors, error)

	// followsFromOrder reports whether a condition adds nothing to the hard order of q, and isPlainlyMet is a quick
	// test that spares its monitors if it succeeds. Both may be nil.
	followsFromOrder func(q *Question) bool
	isPlainlyMet     func(b budget.Budget, s *Subhistory, e *evidence) bool

	// testOther is testOrder for the evidence of a level that needs no legal order. It returns errNeedsDecider if that
	// evidence is right, but does not show all of the clause. It may be nil.
	testOther func(b budget.Budget, q *Question, e *evidence) error
	// holdsAcrossKeys is for a condition that relates keys even if the history is split. It reports whether their
	// witnesses meet it together. It may be nil.
	holdsAcrossKeys func(b budget.Budget, q *Question, keys []spec.Part) bool
	// omits lists the parts of the clause that its tests leave out for q. It may be nil.
	omits func(q *Question) []Reservation

	// allowsPlainSearch says that a search for a linearization meets the clause, if a model has only steps and there
	// is neither an oracle nor a limit on pending operations. See AllowsPlainSearch.
	allowsPlainSearch bool
}

// clauses are tested in this order. Those about order come first, because a model need not expect the states of an
// impossible order.
var clauses []*clause

// Some tests ask further questions, so as an initializer of the variable the table would refer to itself.
func init() {
	clauses = slices.Concat(aboutOrder(), aboutResults(), conditions(), []*clause{readsClause(), positionsClause(), startsClause()})
}

func aboutOrder() []*clause {
	return []*clause{{
		kind: spec.ClauseOrder, allowsPlainSearch: true,
		requiredBy: func(q *Question) []string { return nameIf(!q.isLoneAnalysis(), q.Level.Name) },
		testOrder:  testLevelOrder,
		testOther: func(b budget.Budget, q *Question, e *evidence) error {
			if e.commits {
				return testLevelOrder(b, q.Subhistory(q.All()), e.order)
			}
			if e.isSequential {
				return witness.Obeys(b, q.View, []order.Source{order.Session(q.View, nil, false)}, e.order)
			}
			return errNeedsDecider
		},
		omits: func(q *Question) []Reservation { return append(q.untestedSessions(), q.omittedByLevel()...) },
	}, {
		kind: spec.ClauseHints, allowsPlainSearch: true,
		requiredBy: oracleNames,
		testOrder:  testHintedOrder,
		testOther: func(b budget.Budget, q *Question, e *evidence) error {
			if err := testHintedOrder(b, q.Subhistory(q.All()), e.order); err != nil {
				return err
			}
			if e.commits {
				return q.testDirtyReads(b, e)
			}
			return errNeedsDecider // that order has only writes
		},
		omits: (*Question).unusedHints,
	}, {
		kind: spec.ClauseExpiry, allowsPlainSearch: true,
		unchecked: expiryUnchecked,
		warning:   remark.ExpiryUnchecked,
		requiredBy: func(q *Question) []string {
			if q.View.PendingExpires == 0 || !slices.Contains(q.View.Info, true) {
				return nil
			}
			return []string{q.limit().String()}
		},
		testOrder: testExpiry,
		testOther: func(b budget.Budget, q *Question, e *evidence) error {
			return testExpiry(b, q.Subhistory(q.All()), e.order)
		},
		omits: (*Question).unusedLimit,
	}}
}

func aboutResults() []*clause {
	return []*clause{{
		kind: spec.ClauseSteps, allowsPlainSearch: true,
		requiredBy: func(q *Question) []string { return nameIf(!q.isLoneAnalysis(), q.Subject.Model) },
		testOrder:  testSteps,
		testOther: func(b budget.Budget, q *Question, e *evidence) error {
			if e.commits {
				return q.testCommits(b, e)
			}
			return q.testSources(b, e)
		},
	}, {
		kind: spec.ClauseValidity, allowsPlainSearch: true,
		requiredBy: func(q *Question) []string {
			return nameIf(q.Level.Validity.Over != nil || q.isWeakIsolation(), q.Level.Name)
		},
		testOrder: testValidity,
		testOther: func(_ budget.Budget, q *Question, e *evidence) error {
			if e.commits && q.Level.Isolation.Strength >= txn.Prefix && e.decider != ExhaustiveDecider {
				return nil // testCommits has found a snapshot for each transaction
			}
			return errNeedsDecider
		},
	}, {
		kind: spec.ClauseRules, allowsPlainSearch: true,
		requiredBy: func(q *Question) []string {
			s := q.Subject
			return nameIf(s.Refute != nil || s.RowClaims != nil || q.hasLinearizableRule(), s.Model)
		},
		decide: func(q *Question, _ []int32) *spec.Part { return q.BrokenRule() },
	}, {
		kind: spec.ClauseAnalysis, allowsPlainSearch: true,
		requiredBy: analysisNames,
		decide:     (*Question).askAnalyses,
		omits:      (*Question).untestedByAnalyses,
	}}
}

func conditions() []*clause {
	return []*clause{{
		kind: spec.ClauseNumbering, allowsPlainSearch: true,
		unchecked: "the numbering of the writes was not checked",
		warning:   remark.NumberingUnchecked,
		requiredBy: func(q *Question) []string {
			return nameIf(len(q.Rules.Numberings) > 0, phrase.And(oracleNames(q)))
		},
		follow: func(ctx context.Context, q *Question, r *order.Rules) (Monitors, error) {
			return NumberingMonitors(r, q.Subject, q.PlainMachines(ctx, r.View)), nil
		},
		holdsAcrossKeys: numbersAreUnique,
	}, {
		kind: spec.ClauseGaps, allowsPlainSearch: true,
		unchecked: "the gaps in the log were not checked",
		warning:   remark.GapsUnchecked,
		requiredBy: func(q *Question) []string {
			hasGaps := slices.ContainsFunc(q.Rules.Logs, func(log order.Log) bool { return log.OwnPositions })
			return nameIf(hasGaps, phrase.And(oracleNames(q)))
		},
		follow: func(ctx context.Context, q *Question, r *order.Rules) (Monitors, error) {
			return gapMonitors(r, q.Subject, q.PlainMachines(ctx, r.View)), nil
		},
		holdsAcrossKeys: logHasRoom,
		testOther: func(_ budget.Budget, q *Question, e *evidence) error {
			isPending := func(op int32) bool { return op >= 0 && q.View.Info[op] }
			sawPending := func(edge spec.SawEdge) bool { return isPending(edge.Write) }
			// A sequential order goes into the proof, which must not claim that it fits the gaps.
			if e.isSequential || slices.ContainsFunc(e.order, isPending) || slices.ContainsFunc(e.saw, sawPending) {
				return errCannotTest
			}
			return nil // no pending write takes effect
		},
	}, {
		kind: spec.ClauseValidity, allowsPlainSearch: true,
		requiredBy: func(q *Question) []string { return nameIf(q.HasWindow(), q.Level.Name) },
		follow: func(_ context.Context, q *Question, r *order.Rules) (Monitors, error) {
			window, err := newWindowMonitor(q.Level.Window, r.View)
			return Monitors{window}, err
		},
	}}
}

// AllowsPlainSearch reports whether a linearization that a search has built from the model's own steps meets every
// clause, if there is no oracle or limit. The Porcupine drop-in then takes such an order without building a Question,
// which would cost more than most of its checks.
func AllowsPlainSearch() bool {
	return !slices.ContainsFunc(clauses, func(c *clause) bool { return !c.allowsPlainSearch })
}

// nameIf returns the result of requiredBy for a clause that at most one thing imposes.
func nameIf(isRequired bool, name string) []string {
	if !isRequired {
		return nil
	}
	return []string{name}
}

func oracleNames(q *Question) []string {
	return algo.Map(q.Oracles, func(o order.Oracle) string { return o.Name })
}

// omittedByLevel returns a reservation for each part of its order that a level in Go has left out.
func (q *Question) omittedByLevel() []Reservation {
	return algo.Map(q.levelOmissions, func(why string) Reservation {
		return Reservation{
			Warning: remark.ClauseUnchecked.About(string(spec.ClauseOrder)), Kind: spec.ClauseOrder,
			What: "level " + q.Level.Name + " was not applied in full", Why: why,
		}
	})
}

func testLevelOrder(b budget.Budget, s *Subhistory, ops []int32) error {
	r := s.Rules()
	if err := witness.Complete(r.View, ops); err != nil {
		return err
	}
	hasOwnClause := func(source order.Source) bool { return source.Hint || order.IsExpiry(source) }
	sources := append(make([]order.Source, 0, 2), r.Hard...) // the usual two stay on the stack
	return witness.Obeys(b, r.View, slices.DeleteFunc(sources, hasOwnClause), ops)
}

func testHintedOrder(b budget.Budget, s *Subhistory, ops []int32) error {
	r := s.Rules()
	if len(r.Findings) > 0 {
		return errors.New("the hints contradict each other")
	}
	isFromLevel := func(source order.Source) bool { return !source.Hint }
	return witness.Obeys(b, r.View, slices.DeleteFunc(slices.Clone(r.Hard), isFromLevel), ops)
}

// testSteps replays an order on the model. The level's validity says in which state a read is stepped, so it is part
// of the replay. Only a bound on versions at max-staleness is left to testValidity, which is much quicker.
func testSteps(b budget.Budget, s *Subhistory, ops []int32) error {
	q := s.question
	v := s.Rules().View
	if q.Level.IsMaxStaleness && !q.Level.BindsConflicts {
		return witness.Legal(b, v, spec.Deterministic(q.PlainMachines(b.Context(), v)()), ops)
	}
	m, err := s.Machine(b.Context())
	if err != nil {
		return err
	}
	return witness.Legal(b, v, m, ops)
}

// testValidity tests what testSteps has left of the level's validity.
func testValidity(_ budget.Budget, s *Subhistory, ops []int32) error {
	if level := &s.question.Level; level.IsMaxStaleness {
		return level.CheckMissedWrites(s.Rules(), ops)
	}
	return nil
}
