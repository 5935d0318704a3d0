package patterns

import (
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/causes"
	"pinyon/consistency/anomaly/internal/containers"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/counters"
	"pinyon/consistency/anomaly/internal/losses"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/proofs"
	"pinyon/consistency/anomaly/internal/registers"
	"pinyon/consistency/anomaly/internal/replayed"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/transactions"
	"pinyon/engine"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
	"pinyon/internal/traits"
)

// pattern is one shape of violation. Its functions return nil if the violation does not have that shape.
type pattern struct {
	name  string
	stage stage
	// when says whether the pattern applies. Nil means always.
	when func(*cores.Explorer) bool
	// tell is called if no earlier row has a story. A row has tellReplay instead if it needs a replay of the core.
	tell       func(*cores.Explorer) *story.Story
	tellReplay func(*replayed.Replay) *story.Story
	// revise is called if there is a story already, and may return a better one.
	revise func(*story.Story) *story.Story
}

// stage says how much work has been done when a pattern is tried. A story from a stage before reduced goes straight to
// the stage whole.
type stage uint8

const (
	// sorted is for a history whose hints sort its operations. Its story is not revised.
	sorted stage = iota
	// promised is for telling which of the promises of a level was broken, with any model.
	promised
	// costly is for a verdict whose cores would be too costly to check.
	costly
	// proved is for evidence that needs no search for a core.
	proved
	// transactional is for patterns that search the dependencies between transactions.
	transactional
	// shortcut is for patterns that save the reduction of a large core.
	shortcut
	// reduced is for patterns that examine the values in a small core.
	reduced
	// stepped is for patterns that run the steps of the model, or add up its numbers.
	stepped
	// final is for revising the story of a reduced core, even of one that has fitted no pattern.
	final
	// whole is for revising any story, by checks of the whole history.
	whole
)

// table has the patterns in the order in which they are tried.
var table = []pattern{
	{name: "replay along the hints", stage: sorted, tell: causes.AlongHints},

	{name: "broken guarantee", stage: promised, when: mayBeAboutSessions, tell: staleness.BrokenGuarantee},

	{name: "late replica", stage: costly, when: needsLateReads, tell: staleness.LateReplica},
	{name: "no small core", stage: costly, when: hasNoSmallCore, tell: causes.WithoutPatterns},

	{name: "wrong position", stage: proved, tell: proofs.WrongPosition},
	{name: "beyond the level's bound", stage: proved, tell: staleness.Finding},
	{name: "beyond an oracle's bound", stage: proved, tell: staleness.ByHints},
	{name: "no convergence", stage: proved, tell: proofs.Convergence},
	{name: "finding of an analysis", stage: proved, when: isByAnalysis, tell: proofs.Finding},
	{name: "contradictory order", stage: proved, when: (*cores.Explorer).IsByOrder, tell: proofs.Contradiction},
	{name: "finding of a solver", stage: proved, when: hasFinding, tell: proofs.RevisionViolation},
	{name: "custom model", stage: proved, when: hasUnknownOperations, tell: causes.Diagnose},

	{name: "no commit order", stage: transactional, tell: transactions.TriedEveryCommitOrder},
	{name: "dependencies", stage: transactional, when: hasTransactions, tell: transactions.MostSevere},
	{name: "missed addition", stage: transactional, revise: transactions.SimplestOnCounters},

	{name: "named where the search stopped", stage: shortcut, tell: replayed.NamedAtSearchStop},
	{name: "many sums", stage: shortcut, tell: counters.ManySums},

	{name: "unwritten value", stage: reduced, tell: origins.Unwritten},
	{name: "taken twice", stage: reduced, tell: containers.Duplicate},
	{name: "replaced twice", stage: reduced, when: hasCoreOfRegister, tell: registers.SameVersion},
	{name: "overwritten value", stage: reduced, when: hasCoreOfRegister, tell: registers.Overwritten},
	{name: "reads disagree", stage: reduced, when: hasCoreOfRegister, tell: registers.Disagreement},
	{name: "cycle of values", stage: reduced, when: hasCoreOfRegister, tell: registers.Cycle},
	{name: "cycle of views", stage: reduced, tell: proofs.ProofSteps},

	{name: "named by the model", stage: stepped, tellReplay: (*replayed.Replay).Named},
	{name: "outdated swap", stage: stepped, when: writesKnownValues, tellReplay: registers.OutdatedSwap},
	{name: "unreachable value", stage: stepped, when: writesKnownValues, tellReplay: registers.Unreachable},
	{name: "lock", stage: stepped, when: isLock, tellReplay: (*replayed.Replay).Lock},
	{name: "container", stage: stepped, when: isContainer, tellReplay: containers.Tell},
	{name: "computed result", stage: stepped, when: computes, tellReplay: counters.Tested},
	{name: "old collection", stage: stepped, when: collects, tellReplay: (*replayed.Replay).OldState},
	{name: "failed update", stage: stepped, when: collects, tellReplay: (*replayed.Replay).Failed},
	{name: "skipped update", stage: stepped, when: collects, tellReplay: containers.Skipped},
	{name: "repeated update", stage: stepped, when: collects, tellReplay: (*replayed.Replay).Repeated},
	{name: "any impossible result", stage: stepped, tellReplay: (*replayed.Replay).TooLate},

	{name: "sums", stage: stepped, tell: counters.Sums, revise: ifUnnamed(counters.Sums)},
	{name: "tested cause", stage: stepped, tell: causes.Diagnose, revise: ifUnnamed(diagnoseCustom)},

	{name: "stale in every order", stage: final, revise: staleness.RetellAsBeyondBound},
	{name: "lost write", stage: final, revise: losses.WithLosses},

	{name: "value against hint", stage: whole, revise: staleness.AgainstOwnHint},
	{name: "later reads", stage: whole, when: isByValues, revise: staleness.WithLaterReads},
}

// ifUnnamed returns a function for pattern.revise, which calls tell if the story says only that a result is impossible.
func ifUnnamed(tell func(*cores.Explorer) *story.Story) func(*story.Story) *story.Story {
	return func(s *story.Story) *story.Story {
		if s.Name != taxonomy.Impossible {
			return nil
		}
		return tell(s.Explorer.Fork())
	}
}

func diagnoseCustom(e *cores.Explorer) *story.Story {
	if !causes.IsCustom(e) {
		return nil
	}
	return causes.Diagnose(e)
}

// hasNoSmallCore reports whether each check of a part of the history would cost at least as much as the verdict did.
func hasNoSmallCore(e *cores.Explorer) bool {
	return restsOnExpiry(e) || e.ReliesOnHints && e.Part.Engine == engine.WalkEngine && !hasFinding(e)
}

// restsOnExpiry reports whether the violation needs the limit on pending writes. Other patterns know nothing of that
// limit.
func restsOnExpiry(e *cores.Explorer) bool {
	p := e.Part
	return p.Explain != nil && p.Explain.Configurations != nil && e.Stuck >= 0 && !p.NeedsNoExpiry
}

// mayBeAboutSessions is false if the engine has found a read beyond the bound, or hints that contradict each other.
func mayBeAboutSessions(e *cores.Explorer) bool {
	return !e.IsBeyondBound() && e.Proof.Kind != spec.ProofHints
}

// needsLateReads reports whether it takes a check with late reads to recognize a late replica. Other patterns do that
// more cheaply for a register, and by hints. They also have more precise names for the anomalies of
// locks, containers and caches, and at levels whose writes need not follow real time.
func needsLateReads(e *cores.Explorer) bool {
	switch {
	case e.IsUnexamined, hasFinding(e), e.IsByOrder():
		return false
	case restsOnExpiry(e), hasUnknownOperations(e):
		return true
	}
	hasNoBetterNames := computes(e) || collects(e) || causes.IsCustom(e) && !writesKnownValues(e)
	hasBound := func(x int32) bool { return staleness.BoundOf(e, x) != nil }
	return hasNoBetterNames && (slices.ContainsFunc(e.Pool, hasBound) || consistency.Implies(e.Case.Level.Name, "timeline"))
}

// isStuckInService reports whether the model has keys on demand, and the engine has a legal order that ends too early.
func isStuckInService(e *cores.Explorer) bool {
	return e.Subject.OnDemand && e.Stuck >= 0 && !e.IsUnexamined && !e.IsByOrder()
}

func isByValues(e *cores.Explorer) bool { return !hasFinding(e) && !e.IsByOrder() }

func hasFinding(e *cores.Explorer) bool { return e.Proof.Finding != nil }

func isByAnalysis(e *cores.Explorer) bool { return e.Case.Finds != nil && hasFinding(e) }

func hasUnknownOperations(e *cores.Explorer) bool { return !e.IsUnexamined && !causes.SuitsPatterns(e) }

func hasTransactions(e *cores.Explorer) bool { return e.Txns != nil }

func hasCoreOfRegister(e *cores.Explorer) bool { return e.Registers != nil && !e.Core.IsWhole }

// writesKnownValues reports whether each update of the core stores a known value. The object then counts as a register,
// whatever its family.
func writesKnownValues(e *cores.Explorer) bool {
	isKnown := func(x int32) bool { return !e.IsUpdate(x) || e.Registers.Written[x] >= 0 }
	return e.Registers != nil && algo.All(e.Core.Ops, isKnown)
}

func isLock(e *cores.Explorer) bool {
	return (e.Family == traits.Lock || e.Family == traits.Semaphore) && !writesKnownValues(e)
}

func isContainer(e *cores.Explorer) bool {
	return e.Family == traits.Container && !writesKnownValues(e)
}

// collects reports whether the object is a set or a log, whose elements show by themselves whether they were lost.
func collects(e *cores.Explorer) bool { return e.Family.Collects() && !writesKnownValues(e) }

// computes reports whether the object is of any other known kind, such as a counter.
func computes(e *cores.Explorer) bool {
	return e.Family != traits.Other && !writesKnownValues(e) && !isLock(e) && !isContainer(e) && !collects(e)
}
