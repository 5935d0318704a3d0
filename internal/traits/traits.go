package traits

// This file declares the traits. Of has them all, and the other types are its parts: Family for explanations,
// Workload for the test harness, and Inference for choosing a model.

import "pinyon/engine/history"

// Of holds the traits of one model or analysis.
type Of struct {
	Family Family
	// NeedsWhole says that a violation in a prefix of a history may disappear when the
	// history goes on. All analyses have it. If only some histories are like that, the
	// model says so when it decodes one of them, in spec.Subject.Provisional.
	NeedsWhole bool
	// Settle is set for a model that is a program. It must be called before a verdict is given, and returns an error
	// if the program's answers cannot be trusted.
	Settle func() error
	// StartOver, if set, reports whether a program has broken down, and will be started again for a second check.
	StartOver func() bool
	// Reads names the operations that a program declares to change nothing, whatever they return.
	Reads []string
	// SharedStateWork is set in the Subject of a program with shared keys. It returns the work of passing whole states to
	// that program so far, in the units of spec.Verdict.Work, which leaves most of it out.
	SharedStateWork func() int64
	// KeysAtOnce is set in the Subject of a program that takes the steps of several keys in one request. It is the least
	// number of workers that a check has by default.
	KeysAtOnce int

	// How a history is read.

	// NilIsEmpty says that a read of nil is the empty set, unless the user or the history has chosen what such a
	// read means (--nil-read).
	NilIsEmpty bool
	// Watches says that the model judges the watches (subscriptions to changes) in the output of etcd's robustness
	// tests, and not its operations.
	Watches bool

	// How a verdict is explained.

	// AcceptsEditedStates says that an explanation may give the model states that it has put together from the parts of
	// others. A state is then a JSON text or a history.Value.
	AcceptsEditedStates bool
	// Found takes the input and the result of one of the first operations, in their normal forms, and lists the
	// initial values that would explain them.
	// It is for a model whose results are not simply its state. An explanation checks each value
	// before it proposes one. Found may be nil.
	Found func(in, out history.Value) []history.Value
	// FromBack names the operations of a Container that see the last element of its initial value first, as the
	// pop of a stack does.
	FromBack []string
	// Unsuited is called after a violation, with a function that tells which keys failed. It returns an error if
	// these show only that this is the wrong model for h. The error replaces the violation. Unsuited may be nil.
	Unsuited func(h *history.Raw, rejected func(key string) bool) error
	// Relaxed is a variant of the model to suggest if a history fails the model but passes the variant.
	Relaxed Relaxation
	// ForStaleReads names the variant of the model that takes its place at a level where reads may be stale, or is "".
	ForStaleReads string
	// WithoutMisses names the variant of a cache that ignores misses, or is "". It is for a level that refuses
	// ForStaleReads.
	WithoutMisses string
	// OldData names the findings of an analysis that data from before the recording may explain.
	OldData []string
	// Updates names the operations of an analysis that add data to the store. A model needs no such list, since
	// its steps show which operations change the state.
	Updates []string
	// FindsLosses says that an analysis looks for lost writes by its own rules, so that it only needs a final read.
	FindsLosses bool
	// Verb returns the analysis' own name for an operation that was recorded with the name f, or "" if it knows
	// none. The registry of package models sets Verb. It is nil for a model.
	Verb func(f string) string

	Workload  Workload
	Retention Retention
	Inference Inference
}

// IsProgram reports whether the model is a program. Only the program knows what its states look like, so Pinyon must
// not make one up, as by guessing an initial value, except as AcceptsEditedStates allows.
func (t Of) IsProgram() bool { return t.Settle != nil }

// Relaxation is a model that drops one assumption of another, which some correct stores do not meet.
type Relaxation struct {
	Model  string // its name; "" if there is none
	Advice string // which stores need it, and what it no longer checks
}

// Family is the kind of object that a model describes. It chooses the words of an
// explanation.
type Family uint8

// The families. The object may also be a store of many such, used by transactions. Words in quotes are the names that
// explanations expect the operations to have.
const (
	Other     Family = iota
	Register         // results are values that were written
	Computed         // results are computed from the updates
	Counter          // results are sums of the updates
	Set              // results list or test the elements that were added ("add")
	List             // results show the elements in order ("append"; "get", "read", "trim" by position)
	Container        // elements are taken out one by one
	Lock             // each update acquires it, unless it is a "release"
	Semaphore        // a Lock with several permits
)

// Collects reports whether elements that were added stay to be read.
func (f Family) Collects() bool { return f == Set || f == List }

// Workload is what the test harness needs to know, beyond the names of the operations, to generate operations for
// a model.
type Workload struct {
	WriteStep string // operations are transactions, and a step with this verb writes
	Positions bool   // the object is one log, which is read by position
	Unique    bool   // values must not repeat
	Remains   bool   // a run must end with a read that returns all that is left
	// Replicas need only agree in the end, so only the operation "final-read" is judged.
	Converging bool
	// FollowsClients says that the model orders the calls of a client even across its processes.
	FollowsClients bool
}

// Retention is how a model keeps what is written to a key. Package lostwrites needs it to count lost writes. The
// Family is not enough to go by, since another model of the same family may let values expire.
type Retention uint8

// The kinds of retention.
const (
	Uncountable   Retention = iota // a final read does not show what became of each write
	KeepsElements                  // a list or a set keeps every element that is not removed
	KeepsLatest                    // a register keeps one value
	KeepsSum                       // a counter keeps the sum of its additions
)

// Inference is the evidence for a model, where a history names none and several
// built-in ones decode it.
type Inference struct {
	// It accepts any value, like a register, so that decoding is weak evidence for it.
	AnyValue bool
	// A key that only the matching checker of Jepsen writes into its file results.edn.
	Checker string
	Tests   []string // the workloads of Maelstrom that mean this model, but are not named after it
	Ties    []Tie
	Rival   string // a model to mention if only the spelling of the operations ruled it out
}

// Tie is a rule that breaks a tie between the model and others that fit a history too. It either Wins or YieldsTo.
// A rule may drop a model only on evidence, or if that model means the same as another for the history.
type Tie struct {
	Stage Stage
	If    func(h *history.Raw) bool // the rule applies only to such a history; nil: to all
	Wins  bool                      // the model beats all that have no such rule
	// YieldsTo is the name of another model, or AnyOther. This model is dropped if that one is still in question.
	YieldsTo string
}

// AnyOther stands for every other model that is still in question.
const AnyOther = "*"

// Stage says when a Tie applies.
type Stage uint8

// The stages. They apply in the reverse of this order: ByNames first, and Alike last.
const (
	Alike        Stage = iota // the models mean the same for this history
	ByConvention              // what Jepsen and Maelstrom usually mean
	ByValues                  // after decoding, before the records of a Jepsen test are read
	ByNames                   // before anything is decoded
)
