package remark

// This file is the table of the kinds of warnings.

import "pinyon/engine/spec"

// Each of these declares a kind with the weight of that name.
var (
	unchecked = declarer(spec.Unchecked)
	question  = declarer(spec.Question)
	ambiguity = declarer(spec.Ambiguity)
	caution   = declarer(spec.Caution)
)

// The warnings about how a recording was read.
var (
	ColumnGuessed = ambiguity("column-guessed", AnyVerdict, AnyWindow,
		"A guess about the columns of a table may have decided the verdict.")
	DefaultReading = ambiguity("default-reading", AnyVerdict, AnyWindow,
		"The verdict changes if the recording is read in another way than the documented default.")
	DefaultUnit = ambiguity("default-unit", AnyVerdict, AnyWindow,
		"The verdict changes if the times of a table are not nanoseconds.")
	ReadingUntried = unchecked("reading-untried", AnyVerdict, AnyWindow,
		"Another reading of the recording was not checked, and might change the verdict.")
	UnitUntried = ambiguity("unit-untried", AnyVerdict, AnyWindow,
		"Another unit of the times was not checked, and might change the verdict.")
	CoarseTimes = unchecked("coarse-times", Passes, AnyWindow,
		"The times of a table are too coarse to show the order of nearby calls.")
	ResultMisread = caution("result-misread", Violations, LastWindow,
		"Every reading gives a violation, but the explanation may be about a misread result.")
	ResultsDiscarded = unchecked("results-discarded", Passes, AnyWindow,
		"The model or `--answer` dropped a part of some results, such as a length or a version.")
	ResultsMissing = question("results-missing", Passes, AnyWindow,
		"Calls completed without a recorded result, so a model program accepted any.")
	NullResults = unchecked("null-results", Passes, AnyWindow,
		"A model program accepted any result in place of null, because it does not name its reads.")
	UnfinishedReads = unchecked("unfinished-reads", Passes, AtLeast,
		"The reads of transactions without a recorded end were ignored.")
	AnswerUnused = question("answer-unused", AnyVerdict, AnyWindow,
		"A statement of `--answer` had no effect.")
	SettingUnused = question("setting-unused", AnyVerdict, AnyWindow,
		"A flag, an option or a field of the header had no effect.")
	KeylessOperations = question("keyless-operations", Passes, AnyWindow,
		"Some operations have no key, and were checked as an object of their own.")
	LinesSkipped = ambiguity("lines-skipped", AnyVerdict, AnyWindow,
		"Lines of a table or a text log were left out or may be cut off, and the verdict assumes that this hides no operation.")
	RunFailed = question("run-failed", Passes, AnyWindow,
		"`convert` was given a run that did not pass, which a check of its output might not show.")
	TitleSkipped = ambiguity("title-skipped", AnyVerdict, AnyWindow,
		"Text above the header of a table was left out, and may be an operation.")
	WriteIgnored = ambiguity("write-ignored", Violations, LastWindow,
		"`convert --ignore` would leave out a write, so that a check of its output could blame the reads that saw it.")
	RestsOnIgnored = caution("rests-on-ignored", Violations, LastWindow,
		"`--ignore` left out an operation that no model knows, and the violation assumes that it changed nothing.")
	WatchesUnchecked = unchecked("watches-unchecked", AnyVerdict, AnyWindow,
		"An etcd report has watches, which were not checked.")
)

// The warnings about retries and timeouts.
var (
	SharedRequestID = ambiguity("shared-request-id", AnyVerdict, AnyWindow,
		"Several clients use one request id, which could be each client's own count.")
	RetryOutsideSession = unchecked("retry-outside-session", Passes, AnyWindow,
		"A retried request lacks the order of the session that got its answer.")
	RetryNeverExpires = unchecked("retry-never-expires", Passes, AnyWindow,
		"`--pending-expires` was not applied to a request with several pending attempts.")
	RetryHintsDiffer = unchecked("retry-hints-differ", Passes, AnyWindow,
		"The answers to one request have different hints, which were not used.")
	SessionsSplit = question("sessions-split", Passes, AnyWindow,
		"Pinyon ended a session at a timeout, and with `--sessions client` the history fails or was undecided.")
	ExpiryUnchecked = unchecked("expiry-unchecked", Passes, AnyWindow,
		"`--pending-expires` was not applied to all pending writes.")
	RestsOnExpiry = caution("rests-on-expiry", Violations, LastWindow,
		"The history may be possible if a write took effect later than `--pending-expires` allows.")
)

// The warnings about a pass that has tested little.
var (
	BoundTooLong = unchecked("bound-too-long", Passes, EveryWindow,
		"The bound on staleness is longer than the whole history, perhaps because the times have another unit.")
	ClockErrorTooLong = unchecked("clock-error-too-long", Passes, EveryWindow,
		"The clock error is longer than the whole history, perhaps because the times have another unit.")
	BoundWithoutReads = unchecked("bound-without-reads", Passes, EveryWindow,
		"No read completed under the bound on staleness.")
	StalenessUnmeasured = unchecked("staleness-unmeasured", Passes, AnyWindow,
		"`--staleness` could not measure, as without times, or when the budget ran out.")
	NothingChanged = unchecked("nothing-changed", Passes, EveryWindow,
		"No call changed a key that was read, or the keys were only written again with the same values.")
	ModelAcceptsAnything = unchecked("model-accepts-anything", Passes, AnyWindow,
		"The results of an operation vary, and a custom model seems to accept any of them.")
	RacesUntested = unchecked("races-untested", Passes, AnyWindow,
		"A stress test in Go had only one processor, its calls hardly overlapped, or the test's deadline cut it short.")
	// The About of this warning is the limit that ran out, as in spec.Part.Budget.
	ModelNotProbed = caution("model-not-probed", Passes, AnyWindow,
		"The time budget or an interrupt ended the tests that give `model-accepts-anything` and `nothing-changed`.")
)

// The warnings about models and levels.
var (
	TotalFromReads = caution("total-from-reads", Passes, AnyWindow,
		"A bank's total was taken from its reads, because no initial balances were given.")
	ZeroRevisions = question("zero-revisions", Passes, AnyWindow,
		"Revisions or versions of 0 in an etcd history were taken as not recorded.")
	PastUnchecked = unchecked("past-unchecked", Passes, AnyWindow,
		"An etcd history reads revisions before the initial one, of which it does not show the contents.")
	MissesUnchecked = unchecked("misses-unchecked", Passes, AnyWindow,
		"A cache's misses were ignored, because they may have come from a late replica.")
	RefusalsUnchecked = unchecked("refusals-unchecked", Passes, AnyWindow,
		"The level cannot check results that name no value, such as refusals.")
	CountsApproximate = unchecked("counts-approximate", Passes, AnyWindow,
		"Some early reads of a counter were only checked against the least and the greatest sum.")
	SessionsUntested = unchecked("sessions-untested", Passes, EveryWindow,
		"No process has two operations, so the order within sessions was not tested.")
	ClassUnused = question("class-unused", AnyVerdict, EveryWindow,
		"A class of a level file matches no operation, and the verdict might change if it did.")
	AnalysisIncomplete = unchecked("analysis-incomplete", Passes, AnyWindow,
		"An analysis, such as `set-full`, could apply only some of its tests.")
	DeletedRowFound = caution("deleted-row-found", Passes, AnyWindow,
		"A delete found a row that had been deleted, which the level allows.")
	RowOrderUnchecked = question("row-order-unchecked", Passes, AnyWindow,
		"A table without times passes only if its rows are out of order.")
	RowCountsContradict = question("row-counts-contradict", Passes, AnyWindow,
		"Only an unlisted first row, a NULL or a delete that always answers true explains which rows were found.")
	RowCountsMissing = ambiguity("row-counts-missing", Violations, LastWindow,
		"The violation may be none if a delete or an update without a count of rows found no row.")
	RowCountsUnchecked = unchecked("row-counts-unchecked", Passes, AnyWindow,
		"It was not fully checked which rows the inserts, updates and deletes found.")
	FracturedReadAllowed = caution("fractured-read-allowed", Passes, AnyWindow,
		"The history has a fractured read that the level's definition allows.")
	LostUpdateAllowed = caution("lost-update-allowed", Passes, AnyWindow,
		"The level allows lost updates, and so allows behavior that the model is meant to forbid.")
	ClauseUnchecked = unchecked("clause-unchecked", Passes, AnyWindow,
		"The evidence for the pass could not be tested against one of the check's `clauses`.")
)

// The warnings about hints and oracles.
var (
	HintMissing = question("hint-missing", Passes, AnyWindow,
		"No operation has a hint that the oracle needs, but some have one that may have been meant.")
	HintUnreadable = question("hint-unreadable", AnyVerdict, AnyWindow,
		"An oracle cannot read some values of a hint.")
	HintsSparse = unchecked("hints-sparse", Passes, AnyWindow,
		"A node gave no hints, or most calls of one operation, node, process or key lack the hints that others have.")
	HintsStartLate = unchecked("hints-start-late", Passes, WholeHistory,
		"Only a part of a followed history has hints, and reads in the rest match several writes.")
	NeedsDiscarded = unchecked("needs-discarded", Passes, WholeHistory,
		"The id, process, hints or order of an operation may conflict with one that `--follow` has discarded.")
	AmbiguousReads = unchecked("ambiguous-reads", Passes, AtLeast,
		"The history has hints, but some reads have no usable one, and match several writes.")
	OracleUnused = question("oracle-unused", Passes, AnyWindow,
		"The level has no use for an oracle, or `Model.Order` ordered nothing.")
	OracleIncomplete = unchecked("oracle-incomplete", Passes, AnyWindow,
		"A part of an oracle cannot be applied to this model, level or history.")
	OperationsUnordered = unchecked("operations-unordered", Passes, AnyWindow,
		"An oracle orders no read, or no write, because they lack its hints.")
	RuleNeverApplies = unchecked("rule-never-applies", Passes, EveryWindow,
		"A rule or a setting of an oracle applies to no operations.")
	ReadHintsUnchecked = unchecked("read-hints-unchecked", Passes, AnyWindow,
		"Some reads were not checked against their hints.")
	PositionsUnchecked = unchecked("positions-unchecked", Passes, AnyWindow,
		"Some reads were not checked against the state at their exact position in the log.")
	NumberingUnchecked = unchecked("numbering-unchecked", Passes, AnyWindow,
		"It was not fully checked that each write which changed something got a new number.")
	GapsUnchecked = unchecked("gaps-unchecked", Passes, AnyWindow,
		"It was not decided whether the log has a free position for each pending write.")
	GapsUnusable = unchecked("gaps-unusable", Passes, AnyWindow,
		"The gaps in the log prove nothing for this history, and were not used.")
	OtherDesign = question("other-design", AnyVerdict, AnyWindow,
		"Some keys pass only if the store numbers its writes in another way than the oracle assumes.")
	RestsOnAssumption = caution("rests-on-assumption", Violations, LastWindow,
		"The violation would vanish under a setting of the oracle that Pinyon does not adopt unasked.")
	SetbackInexact = ambiguity("setback-inexact", Violations, LastWindow,
		"A client went back by hints that were not compared as exact positions, and its key may have been the same there.")
	InferredOracleUntested = caution("inferred-oracle-untested", AnyVerdict, WholeHistory,
		"An oracle fits the hint names, but was not used where a brief check could not confirm it.")
	InferredOracleContradicted = question("inferred-oracle-contradicted", AnyVerdict, WholeHistory,
		"An oracle fits the hint names, but the history contradicts it. If the oracle is right, the store has a bug.")
)

// The warnings of pinyon race.
var (
	EffectUnseen = unchecked("effect-unseen", AnyVerdict, AnyWindow,
		"In `pinyon race`, no read shows an effect of a write, or only noise does.")
	ReadUnchecked = unchecked("read-unchecked", AnyVerdict, AnyWindow,
		"In `pinyon race`, the whole reply to a read is noise, or the read began to fail after the trial.")
	PairUntested = unchecked("pair-untested", AnyVerdict, AnyWindow,
		"In `pinyon race`, the calls of a pair never overlapped, always failed, or kept meeting a rate limit.")
	DataLeft = caution("data-left", AnyVerdict, AnyWindow,
		"In `pinyon race`, a read still shows test data after the cleanup, the cleanup failed, or the reply to a setup was lost.")
	ProxyUnused = unchecked("proxy-unused", AnyVerdict, AnyWindow,
		"In `pinyon race --proxy`, a write makes no statement through the proxy, or none that changes data.")
	PausesMissed = unchecked("pauses-missed", AnyVerdict, AnyWindow,
		"In `pinyon race --proxy`, a call never came to the statements at which it was to be paused.")
	IDsReused = caution("ids-reused", AnyVerdict, AnyWindow,
		"In `pinyon race`, the service gives the id of a deleted row to a new one, so a call could hit somebody else's data.")
	RepliesDiffer = unchecked("replies-differ", AnyVerdict, AnyWindow,
		"In `pinyon race`, the reads showed nothing wrong, but again and again the replies to two calls were those of no serial order.")
	LateJob = unchecked("late-job", Passes, AnyWindow,
		"In `pinyon race --proxy`, some rounds fit only a serial order in which the second call comes before the job of the first.")
	FieldsIgnored = unchecked("fields-ignored", Passes, AnyWindow,
		"In `pinyon race`, a write changes a field that is ignored as noise, so the races in that field were not tested.")
)

// The kind of a warning or a notice that has no code.
var (
	Custom = unchecked("custom", AnyVerdict, AnyWindow,
		"Your own Go code added the warning. A notice from your code has this code too.")
)

// NoWrites says that writes were tried, and that none was acknowledged or seen.
var NoWrites = NothingChanged.About("writes")
