package strategy

// This file has the table of strategies for a whole history. Most of them divide the history into subhistories,
// and give these to the table of package engine. The files of the strategies are named in the comments below. The
// fields of an entry (plan.Strategy) are:
//
//	Name, Doc          what -v prints, and when the strategy applies and what it does
//	Proves             which of its verdicts count: a Pass, a Violation, or Both
//	Engines            the values of --engine that include it; by default only plan.Auto
//	Guesses            its orders may well be wrong: a wrong witness or a panic of the model ends only the attempt
//	Vouches            its word stands for the part of a level that has no evidence
//	Final              if it applies, no later strategy is tried
//	ChecksOrderItself  it may run before the order step, below
//	Applies            whether to run it; plan.If adapts a plain predicate
//	Run                the algorithm

import (
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/engine/plan"
)

type strategy = plan.Strategy[*checker]

// OrderStep looks for a contradiction in the hard order of the whole history. It leaves that to the subhistories if
// each key is decided apart, or if the whole history goes to the engine at once.
var OrderStep = plan.OrderStep((*checker).mayContradict, (*checker).byOrder)

// Strategies are the algorithms that decide a history, in the order in which they are tried. The table in
// docs/internals/strategies.md is generated from them. docs/ARCHITECTURE.md has an index of the sections in their Doc.
var Strategies []strategy

// Some strategies run the table again, so as an initializer of the variable it would refer to itself.
func init() {
	Strategies = slices.Concat(beforeOrderStep(), forViewLevels(), forIsolationLevels(), forSingleOrder())
}

// Sets of the values of --engine.
const (
	allButBrute = plan.Auto | plan.Search | plan.WingGong
	allEngines  = allButBrute | plan.Brute
)

// beforeOrderStep lists the strategies that do not need the order step to have run. The first three run the table
// again (guess.go, every.go, stronger.go), and the last checks its order against all hard order (together.go).
func beforeOrderStep() []strategy {
	isSeveralLevels := func(c *checker) bool { return c.level.All != nil }
	return []strategy{{
		Name: "likeliest-start", Proves: plan.Pass, Engines: allEngines, Final: true, ChecksOrderItself: true,
		Applies: plan.If((*checker).mustGuess), Run: (*checker).byLikeliestStart,
		Doc: "unknown initial values, at a level that needs known ones: runs this table with the likeliest values",
	}, {
		Name: "every-level", Proves: plan.Both, Engines: allEngines, Final: true, ChecksOrderItself: true,
		Applies: plan.If(isSeveralLevels), Run: (*checker).byEveryLevel,
		Doc: "a level that is several levels at once: runs this table for each",
	}, {
		Name: "stronger-levels", Proves: plan.Both, Engines: allButBrute, Final: true, ChecksOrderItself: true,
		Applies: plan.If((*checker).mayTryStrongerLevels), Run: (*checker).withStrongerLevels,
		Doc: "a level below linearizable, and over 30 timed operations or results that the level cannot " +
			"check: runs this table in turns for that level (`without-search`, `asked-level`, `whole`), and for " +
			"`linearizable` and `ordered-sequential` if they imply it. Of these two, only a pass counts. " +
			"Engines other than `auto` use it only for such results, and leave those two levels to `auto`",
	}, {
		Name: "hints", Proves: plan.Pass, ChecksOrderItself: true,
		Applies: plan.If((*checker).mayFollowHints), Run: (*checker).byHints,
		Doc: "several keys in one order, hints, and over 50 operations: tries the hinted order of all keys",
	}}
}

// forViewLevels lists the strategies for the levels without a single order, such as causal (views.go)
// and eventual (eventual.go).
func forViewLevels() []strategy {
	isViewLevel := func(c *checker) bool { return c.level.Views != nil }
	return []strategy{{
		Name: "views", Proves: plan.Both, Engines: allButBrute, Final: true, Vouches: true,
		Applies: plan.If(isViewLevel), Run: (*checker).byViews,
		Doc: "a level without a single order",
	}, {
		Name: "settled-reads", Proves: plan.Both, Engines: allButBrute, Final: true, Vouches: true,
		Applies: plan.If((*checker).checksConvergence), Run: (*checker).bySettledReads,
		Doc: "the level eventual: compares the settled reads of each key",
	}}
}

// forIsolationLevels lists the strategies of isolation.go, isolation_mixed.go and isolation_small.go.
func forIsolationLevels() []strategy {
	return []strategy{{
		Name: "each-model", Proves: plan.Both, Vouches: true,
		Applies: plan.If((*checker).hasGroups), Run: (*checker).byGroups,
		Doc: "an isolation level and several models: runs this table for each model, then decides them together",
	}, {
		Name: "transactions", Proves: plan.Both, Vouches: true,
		Applies: plan.If((*checker).hasOneModel), Run: (*checker).byTransactions,
		Doc: "an isolation level: looks for a commit order",
	}, {
		Name: "serial-order", Proves: plan.Both, Final: true,
		Applies: plan.If((*checker).onlySerialWillDo), Run: (*checker).bySerialOrder,
		Doc: "the last two cannot tell, and the level equals serializability on this history: " +
			"runs this table for a serial order",
	}, {
		Name: "serializable", Proves: plan.Pass,
		Applies: plan.If((*checker).isolationUndecided), Run: (*checker).asSerializable,
		Doc: "the isolation level is still undecided: runs this table for a serial order, as a stronger level",
	}, {
		Name: "serial-key", Proves: plan.Violation,
		Applies: plan.If((*checker).mayHaveSerialKey), Run: (*checker).bySerialKey,
		Doc: "there is no serial order: looks for a key that needs a serial order and has none",
	}, {
		Name: question.ExhaustiveDecider, Proves: plan.Both, Vouches: true,
		Applies: plan.If((*checker).hasFewTransactions), Run: (*checker).byEveryCommitOrder,
		Doc: "an isolation level, and at most 8 transactions: tries every commit order",
	}}
}

// forSingleOrder lists the strategies for the levels that ask for one legal order (brute.go, keys.go,
// together.go). The fast paths are the engine's algorithms that each decide one kind of object in polynomial time.
func forSingleOrder() []strategy {
	return []strategy{{
		// The reference implementation derives hard order by itself, and must not depend on the order step.
		Name: "brute", Proves: plan.Both, Engines: plan.Brute, ChecksOrderItself: true,
		Applies: plan.If((*checker).oneOrder), Run: (*checker).byBruteForce,
		Doc: "a single order: tries every order, by the level's definition",
	}, {
		Name: "keys", Proves: plan.Both, Engines: allButBrute, Final: true,
		Applies: plan.If((*checker).decidesKeysApart), Run: (*checker).byKeys,
		Doc: "the history can be split: each key is a subhistory, but easy ones are first tried together, in call order (`easy-keys`)",
	}, {
		Name: "each-key", Proves: plan.Violation, Engines: allButBrute,
		Applies: plan.If((*checker).checksKeysFirst), Run: (*checker).byEachKey,
		Doc: "several keys in one order: each key must pass alone",
	}, {
		Name: "interleave", Proves: plan.Pass, Guesses: true,
		Applies: plan.If((*checker).mayInterleave), Run: (*checker).byInterleaving,
		Doc: "each key passes, over 1,000 operations, no hints: merges the orders of the keys by time",
	}, {
		Name: "all-keys", Proves: plan.Both,
		Applies: plan.If((*checker).tooLongToMerge), Run: (*checker).byFastPaths,
		Doc: "each key passes, over 1,000 operations: tries the fast paths on all keys together",
	}, {
		Name: "merge", Proves: plan.Pass, Engines: allButBrute,
		Applies: plan.If((*checker).mayMerge), Run: (*checker).byMerging,
		Doc: "each key passes: joins the orders of the keys with hard order, and looks for a cycle",
	}, {
		Name: "keys-along-hints", Proves: plan.Pass, Guesses: true,
		Applies: plan.If((*checker).mayMergeAlongHints), Run: (*checker).byKeysAlongHints,
		Doc: "each key passes, hints, and over 50 operations, some pending: decides each key again within the " +
			"hinted order of all keys",
	}, {
		Name: "whole", Proves: plan.Both, Engines: allButBrute,
		Applies: plan.If((*checker).oneOrder), Run: (*checker).byWhole,
		Doc: "a single order: the whole history is one subhistory",
	}}
}
