package remark

import "pinyon/engine/spec"

var notice = declarer(spec.Notice)

// The notices about the recording and the question.
var (
	FileReading = notice("file-reading", AnyVerdict, FirstWindow,
		"How the file was read, such as which lines or fields were skipped.")
	ModelReading = notice("model-reading", AnyVerdict, NoWindow,
		"How the model understood the operations, or what an analysis noticed.")
	InferredSetting = notice("inferred-setting", AnyVerdict, FirstWindow,
		"The model, the level or the initial value was inferred.")
	DefaultLevel = notice("default-level", AnyVerdict, FirstWindow,
		"Nothing names a level, so it is `linearizable`.")
	LevelMeaning = notice("level-meaning", AnyVerdict, NoWindow,
		"The level may mean something else than its name suggests.")
	HintRenamed = notice("hint-renamed", AnyVerdict, FirstWindow,
		"A hint was read from a field with another spelling.")
	RefusalsDropped = notice("refusals-dropped", AnyVerdict, FirstWindow,
		"Refused writes were ignored, as `--fail-cas drop` asks.")
	AbortedReads = notice("aborted-reads", Passes, FirstWindow,
		"The reads of transactions that failed were not checked.")
	RetryResultsDiffer = notice("retry-results-differ", AnyVerdict, FirstWindow,
		"The attempts of one request got different results.")
)

// The notices about hints.
var (
	Ordering = notice("ordering", AnyVerdict, NoWindow,
		"What the level or an oracle noticed as it ordered the operations, such as missing hints.")
	HintMisspelled = notice("hint-misspelled", AnyVerdict, NoWindow,
		"The history has a hint whose name resembles one that the oracle needs.")
	NoUsableHints = notice("no-usable-hints", AnyVerdict, NoWindow,
		"An oracle found nothing to work with.")
	NoOracle = notice("no-oracle", Passes, FirstWindow,
		"The history has hints, but no oracle checks them.")
	InferredOracle = notice("inferred-oracle", AnyVerdict, WholeHistory,
		"Which oracle was inferred from the hint names, or why none was.")
	HintsUsed = notice("hints-used", AnyVerdict, NoWindow,
		"Hints were used to check a bound on staleness.")
	NoHintsUsed = notice("no-hints-used", AnyVerdict, NoWindow,
		"A bound on staleness was checked by values and times alone.")
	RepeatedValues = notice("repeated-values", Passes, WholeHistory,
		"Reads match several writes, and the history has no hints that would show a stale one.")
	LaggingReplica = notice("lagging-replica", Passes, FirstWindow,
		"A replica was further behind than the bound, but not on the key that was read.")
)

// The notices about the verdict.
var (
	MostlyErrors = notice("mostly-errors", Passes, NoWindow,
		"Most calls of an operation ended in an error.")
	NoOverlap = notice("no-overlap", Passes, NoWindow,
		"No two calls overlapped on a key that one of them changed, so no race could show.")
	StrongerLevelFails = notice("stronger-level-fails", Passes, NoWindow,
		"The history fails a stronger level, or was undecided at one.")
	ClientSessionsFail = notice("client-sessions-fail", AnyVerdict, FirstWindow,
		"A client went on as a new process, and a level that holds would fail or be undecided with `--sessions client`.")
	LenientModelPasses = notice("lenient-model-passes", Violations, NoWindow,
		"The history passes with a more lenient model.")
	RetriesExplain = notice("retries-explain", Violations, NoWindow,
		"A store that does not recognize retries could explain the violation.")
	LateWrite = notice("late-write", Passes, LastWindow,
		"The history fails unless a timed-out write took effect unusually late.")
	NotInFinalReads = notice("not-in-final-reads", AnyVerdict, NoWindow,
		"A final read lacks an acknowledged write, although the level allows that.")
	LevelIncomplete = notice("level-incomplete", AnyVerdict, NoWindow,
		"A pass in the table of `--level all` left something unchecked.")
	StatesMultiply = notice("states-multiply", AnyVerdict, LastWindow,
		"A custom model has states that differ only in the order of a list, which slows the search.")
	SharedKeysSlow = notice("shared-keys-slow", AnyVerdict, LastWindow,
		"A model program with shared keys was slow or undecided, and could ask for its keys on demand.")
	OracleScopeUnclear = notice("oracle-scope-unclear", AnyVerdict, LastWindow,
		"A violation of a model with keys on demand is shown without an oracle whose scope is one key.")
	UndecidedAdvice = notice("undecided-advice", Passes, LastWindow,
		"What may decide an unknown verdict.")
	RequirementUnmet = notice("requirement-unmet", AnyVerdict, NoWindow,
		"A condition of `--require` does not hold, or a warning was not allowed.")
	OtherCheck = notice("other-check", AnyVerdict, FirstWindow,
		"The result of a related check: of etcd's watches, of convergence, or by the test's own checker.")
	FollowAssumption = notice("follow-assumption", AnyVerdict, WholeHistory,
		"What `--follow` assumed in order to discard old operations.")
	Run = notice("run", AnyVerdict, NoWindow,
		"A fact about the run that recorded the history.")
)

// The notices of pinyon race.
var (
	NewErrors = notice("new-errors", AnyVerdict, NoWindow,
		"In `pinyon race`, a call failed only when it overlapped another, and the reads showed nothing wrong.")
	OddReplies = notice("odd-replies", AnyVerdict, NoWindow,
		"In `pinyon race`, the replies to two calls were those of no serial order, but too rarely to rule out noise.")
	WaitsOutside = notice("waits-outside", AnyVerdict, NoWindow,
		"In `pinyon race --proxy`, a call waited for the paused one outside the databases, which protects only one process.")
	SmallerBatches = notice("smaller-batches", AnyVerdict, NoWindow,
		"In `pinyon race`, rounds that had their data at once disturbed each other, so fewer were played at a time.")
)

// Dispute says that the checker of the test that recorded the history has reached another verdict.
var Dispute = OtherCheck.About("the test's own checker")

// WritesAgainstTime says that a pass needs a write to follow one that began after it had returned.
var WritesAgainstTime = StrongerLevelFails.About("writes against real time")
