package engine

// This file has the table of strategies for a subhistory. To add a strategy, write its functions in a file of its
// own, and insert an entry where it should be tried. The fields of an entry (plan.Strategy) are:
//
//	Name, Doc          what -v prints, and when the strategy applies and what it does
//	Proves             which of its verdicts count: a Pass, a Violation, or Both
//	Engines            the values of Task.Engine that include it; by default only plan.Auto
//	Guesses            its orders may well be wrong: a wrong witness or a panic of the model ends only the attempt
//	ChecksOrderItself  it may run before the order step
//	Searches           it may take long, and so takes turns with the other searches
//	Applies            whether to run it; by default always. plan.If adapts a plain predicate
//	Run                the algorithm

import (
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
)

type strategy = plan.Strategy[*job]

// OrderStep looks for a contradiction in the hard order of a subhistory; see contradiction.go.
var OrderStep = plan.OrderStep((*job).mayContradict, (*job).byOrder)

// Strategies are the algorithms that decide a subhistory, in the order in which they are tried. The table in
// docs/internals/strategies.md is generated from them. docs/ARCHITECTURE.md has an index of the sections in their Doc.
var Strategies []strategy

// autoOrSearch are the engines that use the general search with all its rules.
const autoOrSearch = plan.Auto | plan.Search

// autoOrHints are the engines that follow hints.
const autoOrHints = plan.Auto | plan.Hints

// Some strategies run the table again, so as an initializer of Strategies it would refer to itself.
func init() { Strategies = strategyTable }

var strategyTable = []strategy{
	// The strategy of obvious.go is cheap, and finds violations that every other strategy may miss.
	{
		Name: "obvious", Proves: plan.Violation, ChecksOrderItself: true,
		Applies: (*job).canCountElements, Run: (*job).byCounting,
		Doc: "a container, unless a fast path has its unique elements: counts how often each went in and came out",
	},

	// The strategy of expiry.go comes early, because the tables that it runs have no bridges.
	{
		Name: "fixing-timeouts", Proves: plan.Both, Guesses: true, ChecksOrderItself: true, Searches: true,
		Applies: plan.If((*job).mayFixTimeouts), Run: (*job).byFixingTimeouts,
		Doc: "pending writes expire, unless the model has keys on demand, or is a plain step function with late reads " +
			"and no hints: runs this table without their deadlines, and then with late writes taken as completed or " +
			"as lost",
	},

	// These check their own order against every edge of hard order. They come first, so that a subhistory which they
	// decide needs no search for cycles. The flag --max-staleness selects a level that bounds how far a read may lag
	// behind the writes.
	{
		Name: "lags", Proves: plan.Both, Guesses: true, ChecksOrderItself: true,
		Applies: plan.If((*job).hasStalenessBound), Run: (*job).byLags,
		Doc: "one key under `--max-staleness`: measures how stale each read is, and orders the writes greedily; " +
			"for `--staleness`, first searches piece by piece for an order with fresh reads",
	}, {
		Name: "hints", Proves: plan.Pass, Engines: autoOrHints, Guesses: true, ChecksOrderItself: true,
		Applies: plan.If((*job).mayFollowHints), Run: (*job).inHintedOrder,
		Doc: "hints, and over 50 operations: replays the order that the hints suggest",
	}, {
		Name: "near-hints", Proves: plan.Pass, Engines: autoOrHints, Guesses: true, ChecksOrderItself: true,
		Applies: plan.If((*job).mayRepairHintedOrder), Run: (*job).nearHintedOrder,
		Doc: "the hinted order is illegal, and the model is no queue, stack or log: reorders it where the " +
			"hints allow, and inserts pending operations",
	}, {
		Name: "along-hints", Proves: plan.Pass, Engines: autoOrHints, Guesses: true, ChecksOrderItself: true,
		Applies: plan.If((*job).mayFitPendingOps), Run: (*job).pathsAlongHints,
		Doc: "the hinted order is illegal, not on a register: runs the fast paths to insert pending operations into it",
	},

	// The strategy of initial.go precedes the fast paths, because they need known initial values.
	{
		Name: "initial-values", Proves: plan.Both, Engines: autoOrSearch | plan.Fast,
		Applies: plan.If((*job).canGuessInitialValue), Run: (*job).byInitialValues,
		Doc: "a register with an unknown initial value: runs this table for each value that it can have had",
	},

	// The strategies of package paths. Each knows by itself whether it applies. fastPath makes an entry from a name,
	// a path and a Doc.
	unlessManyCopies(fastPath("queue", paths.Queue, "a queue in which few elements repeat")),
	fastPath("stack", paths.Stack, "a stack in which few elements repeat"),
	fastPath("priority-queue", paths.PriorityQueue,
		"a priority queue in which few elements repeat, and different elements have different priorities"),
	fastPath("log", paths.Log, "a log of unique entries that is never trimmed"),
	fastPath("ordered-log", paths.OrderedLog, "such a log, under any hard order without a bridge"),
	fastPath("register", paths.Register, "a register whose results each identify one write; a string with appends"),
	fastPath("mutex", paths.Mutex, "a lock with owners, and no refused attempts"),
	// growingSet marks the path's order as a guess, and spares large sets a slow explanation.
	growingSet(fastPath("growing-set", paths.GrowingSet,
		"a set that is read whole, and from which nothing is removed")),
	fastPath("members", paths.Members, "a set that is never read whole; a lock that anyone may release"),
	fastPath("counter", paths.Counter, "a counter to which all updates add the same amount"),
	fastPath("many-keys", paths.ManyKeys,
		"registers of several keys, whose results each identify one write: checks them as transactions"),
	{
		Name: "without-hints", Proves: plan.Both, Guesses: true,
		Applies: plan.If((*job).hintsBreakIntervals), Run: (*job).withoutHints,
		Doc: "only the hints keep hard order from being an interval order: tries the fast paths without them",
	},

	// The searches that fit pending operations into the order of the hints (walk.go, hinted.go). They follow the fast
	// paths, which explain a violation better.
	{
		Name: "walk", Proves: plan.Both, Guesses: true, Searches: true,
		Applies: plan.If((*job).mayWalk), Run: (*job).byWalk,
		Doc: "over 50 operations, some pending, that hints sort: walks along the log; where `search-along-hints` applies " +
			"and the hints are no numbers, walks along the hinted order, and only a pass counts",
	}, {
		Name: "search-along-hints", Proves: plan.Pass, Engines: autoOrHints, Guesses: true, Searches: true,
		ChecksOrderItself: true, Applies: plan.If((*job).maySearchAlongHints), Run: (*job).searchAlongHints,
		Doc: "as for `along-hints`, and no solver takes the hints: runs this table under the hinted order",
	},

	// The first strategy of jit.go.
	{
		Name: JITEngine, Proves: plan.Both, Guesses: true, Searches: true,
		Applies: plan.If((*job).mayUseJIT), Run: (*job).byJIT,
		Doc: "pending writes expire, or the model has keys on demand: goes through the history with the set of " +
			"possible configurations",
	},

	// The strategies of solvers.go know one kind of object, but may have to search.
	{
		Name: "revisions", Proves: plan.Both, Searches: true,
		Applies: plan.If((*job).hasRevisions), Run: (*job).byRevisions,
		Doc: "the store numbers its writes; not for a short history of few clients without pending writes",
	}, {
		Name: "transactions", Proves: plan.Both, Searches: true,
		Applies: plan.If((*job).hasTransactions), Run: (*job).byTransactions,
		Doc: "transactions on keys that hold values, lists or sets",
	}, {
		Name: "sums", Proves: plan.Both, Searches: true,
		Applies: plan.If((*job).hasSums), Run: (*job).bySums,
		Doc: "operations on counters and accounts",
	}, {
		Name: "queue-repeats", Proves: plan.Both, Searches: true,
		Applies: plan.If((*job).isQueueWithRepeats), Run: (*job).byQueueSearch,
		Doc: "a queue in which elements repeat: matches the enqueues and the dequeues in step",
	}, {
		Name: "queue-copies", Proves: plan.Both,
		Applies: plan.If((*job).isQueueWithManyCopies), Run: (*job).byQueuePath,
		Doc: "a queue whose elements have many copies: runs the fast path `queue`, which is slow to give up there",
	},

	// The searches that suit any model, and the strategies that help if these need a second turn. The search in call
	// order (callorder.go) is the algorithm of the checker Porcupine. A model's unknown state is one in which any
	// result is legal, so that a check can start in the middle of a history (window.go).
	{
		Name: "late-reads", Proves: plan.Both, Guesses: true, Searches: true,
		Applies: plan.If((*job).startsWithLateReads), Run: (*job).byLateReads,
		Doc: "over 50 operations, and writes follow real time but some reads do not: runs `configurations`, or " +
			"does so under assumed limits if writes are pending; with keys on demand, only the latter",
	}, {
		Name: "call-order", Proves: plan.Both, Searches: true,
		Applies: plan.If((*job).maySearchInCallOrder), Run: (*job).byCallOrder,
		Doc: "one object of a plain step function, under one interval order: searches in call order",
	}, {
		Name: "inferred-register", Proves: plan.Both, Engines: autoOrSearch, Guesses: true, Searches: true,
		Applies: plan.If((*job).seemsRegister), Run: (*job).asRegister,
		Doc: "a plain step function that acts like a register: searches that register in its place",
	}, {
		Name: "search", Proves: plan.Both, Engines: autoOrSearch, Searches: true,
		Run: (*job).bySearch,
		Doc: "always: the general search",
	},
	// The path decides more histories than the general search does, but the search explains a violation better.
	staleRegister(fastPath("stale-register", paths.Stale,
		"a register under `bounded-staleness:k`, with unique values")),
	{
		Name: "missed-writes", Proves: plan.Both, Guesses: true, Searches: true,
		Applies: plan.If((*job).mayCountMissedWrites), Run: (*job).byMissedWrites,
		Doc: "one key under `bounded-staleness:k`: runs `configurations` with a bound on missed writes instead",
	}, {
		Name: "short-limits", Proves: plan.Both, Guesses: true, Searches: true,
		Applies: plan.If((*job).mayAssumeLimitsLater), Run: (*job).byShortLimits,
		Doc: "pending writes, times and no hints: assumes ever longer limits for those writes, and names " +
			"what fails under them; with keys on demand, runs `search` under the two shortest",
	}, {
		Name: "guided", Proves: plan.Pass, Searches: true,
		Applies: plan.If((*job).canBeGuided), Run: (*job).byGuidedSearch,
		Doc: "one object under one interval order: guesses an order from the values that outputs show",
	}, {
		Name: "window", Proves: plan.Violation, Engines: autoOrSearch, Searches: true,
		Applies: plan.If((*job).hasWindows), Run: (*job).byWindows,
		Doc: "the model has an unknown state: checks the operations near the point where the longest order ends",
	}, {
		Name: "wing-gong", Proves: plan.Both, Engines: plan.WingGong, Searches: true,
		Run: (*job).bySearch,
		Doc: "always: the general search without any rule about reads, values or equal steps",
	}, {
		Name: "ignoring-hints", Proves: plan.Both, Guesses: true, Searches: true,
		Applies: plan.If((*job).hasHints), Run: (*job).ignoringHints,
		Doc: "hints: runs this table without them",
	},
}
