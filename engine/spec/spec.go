package spec

import (
	"context"

	"pinyon/engine/history"
	"pinyon/internal/reading"
	"pinyon/internal/traits"
)

// Model is a sequential specification of ONE object; the key is a column of
// the history. States are values: a step returns a new state and must not
// change the one that it was given. One of Apply, Step, StepContext and Steps
// is required.
type Model[S, In, Out any] struct {
	Name string
	// Family chooses the words of explanations. The built-in models set it; its type
	// is not public, and may change.
	Family traits.Family

	// Init is the object's state before any operation. InitFor, where set,
	// wins: it knows the key.
	Init    func() S
	InitFor func(key string) S

	// Apply is for operations whose answer is a function of the state: it
	// returns the next state, the answer, and whether the operation is possible
	// in s at all. One answer may serve several operations with the same input.
	Apply func(s S, in In) (next S, out Out, ok bool)
	// Step reports whether in may return *out in state s, and the next state.
	// out is nil when the answer is not known: no answer came back, or it was
	// not recorded. Then any possible answer will do.
	Step func(s S, in In, out *Out) (next S, ok bool)
	// StepContext is Step for slow specifications; it should return soon after
	// ctx is done, with any result.
	StepContext func(ctx context.Context, s S, in In, out *Out) (next S, ok bool)
	// Steps is Step for nondeterministic specifications: every state that may
	// follow, none if the operation cannot return *out in s.
	Steps func(s S, in In, out *Out) []S

	// Equal compares answers for Apply; nil: ==, but NaN equals NaN.
	Equal func(a, b Out) bool
	// States numbers states; nil: by ==, for comparable S.
	States func() States[S]

	// ReadOnly reports whether an operation that was asked in and answered *out
	// (nil: not known) leaves every state in which it is possible unchanged. A
	// failed compare-and-set is read-only, a dequeue that found nothing too.
	// nil: the model cannot tell, and levels that ask refuse it.
	ReadOnly func(in In, out *Out) bool

	// Effect says what an operation does to the object, for oracles: whether it certainly changes it, whether it
	// removes it, and what it stores and finds. out is nil if the output is not known. Leave out whatever is not
	// certain. If Effect is nil, as much as possible is derived from Demands, Writes and the other descriptions.
	Effect func(in In, out *Out) history.Effect

	// Learns says that a state is what is known of the object, so that a read-only
	// operation may still change it. The new state must allow nothing that the old
	// one forbade.
	Learns bool

	// Unknown, where set, is a state that allows whatever any other does. A late
	// violation can then be found without searching all that came before it.
	Unknown *S

	// Footprint, where set, keeps pending operations cheap on an object that is made
	// of independent places.
	Footprint *Footprint[S, In, Out]

	// Refusable reports whether a completed operation with this output (nil: not
	// recorded) is illegal in some state: a read, or a lock that was granted, but
	// not a plain write. A history without any such operation is vacuous. nil:
	// every completed operation counts.
	Refusable func(in In, out *Out) bool

	// Holds, Demands and Writes describe register-like objects and let a search
	// leave dead ends early; set all three or none. Holds is the comparable
	// thing that a state holds. Demands is what the state must hold for the
	// operation to be legal with that output (for a nil output: to have an
	// effect). Writes is what the state holds once the operation had an effect.
	// An update that cannot tell beforehand, or that some states refuse without
	// one demand to name, reports false in Writes.
	Holds   func(s S) any
	Demands func(in In, out *Out) (what any, ok bool)
	Writes  func(in In, out *Out) (what any, ok bool)
	// HoldsAll, beside these three, says that different states never hold the same thing. A read then tells the whole
	// state, and a proof of a violation need not go back further than such a read.
	HoldsAll bool
	// Values, beside these three, says at once what Demands and Writes say, where
	// what is held is a recorded value: long histories are read faster by it.
	Values func(in In, out *Out) ValueUse
	// Texts, beside these three, says which operations put a text behind the one
	// that is held, whatever that is; nil: none is known to.
	Texts *Texts[In]
	// Avoids is what the state must not hold for a read-only operation to be
	// legal with that output, where the output says no more than that: the
	// expected value of a failed compare-and-set. It may be left out.
	Avoids func(in In, out *Out) (what any, ok bool)

	// Like claims that the object is a "queue", "stack", "log" or "counter" that starts
	// empty or at 0, to get that fast path. Items then says what an operation adds, or else
	// what it returned: the element that it removed, a slice of all entries of a log, or
	// the count. An addition to a counter may also return the new count. A zero value
	// stands for no element and for no amount. out is zero if the output is not known.
	//
	// A pass is confirmed by the model. Before a violation is reported, the claim is tested
	// on the history, and more thoroughly with Debug; if it proves wrong, that is an error.
	Like  string
	Items func(in In, out Out) (added, returned any)

	// Container, where set, lets a fast path decide in place of a search. The
	// object must then start empty.
	Container *Container[In, Out]
	// Elements says less of a container, and lets a check find at once an element that nobody added.
	Elements *Elements[In, Out]
	// Lock, Members and Count are like Container: for locks with owners, for sets and
	// flags, and for numbers that are added to.
	Lock    *Lock[In, Out]
	Members *Members[In, Out]
	Count   *Count[In, Out]
	// Cells does the same for transactions on registers, lists and numbers.
	Cells *Cells[In, Out]

	// Revisions describes a store that numbers its writes, so that pending writes
	// cost little.
	Revisions *Revisions[S, In, Out]

	// Text writes an operation for people, Describe a state; nil: by %v.
	Text     func(in In, out *Out) string
	Describe func(s S) string
	// Why says in one short clause why in cannot return *out in s, such as
	// "account 3 holds only 5"; "" if it has nothing to add. It is called only for
	// steps that were refused. nil: what Apply returns is reported.
	Why func(s S, in In, out *Out) string
	// NamesAnomalies says that every Why starts with the name of the anomaly, as in
	// "overdraft: account 3 holds only 5". It does not apply to Steps.
	NamesAnomalies bool

	keyed       *keyedModel[In, Out]     // set by ApplyOnDemand and StepOnDemand
	hasLabels   bool                     // set by WithLabels
	direct      *directSteps[S, In, Out] // set by WithOwnCopies
	checkStates func() error             // set by WithStateCheck

	_ struct{}
}

// States gives equal states equal numbers, counted from 0 without gaps.
type States[S any] interface {
	Number(s S) int32
	State(n int32) S
}

// Machine is the erased model: numbered states, and operations by their
// position in the View it was made for. A Machine is not safe for concurrent
// use. A panic or a user's error surfaces as *StepError panics; the engine
// turns them into errors.
type Machine interface {
	// Init returns the state of the object with this key code (View.Key) before
	// any operation.
	Init(key int32) int32
	// Step returns the state after operation op, if op with its recorded output
	// is legal in state.
	Step(state, op int32) (next int32, ok bool)
}

// Nondeterministic is a Machine whose step yields several states; Step is then
// not called. Sets turns it into a deterministic Machine over sets of states.
type Nondeterministic interface {
	Machine
	Steps(state, op int32) []int32
}

// Classer is implemented by a Machine that knows which operations step alike:
// operations of equal class have equal steps in every state. It lets the
// engine treat them as interchangeable.
type Classer interface{ Class(op int32) int32 }

// Tokens is implemented by a Machine over register-like objects: what
// operations demand and write, and what states hold, as numbers (-1: nothing
// is known).
type Tokens interface {
	Demand(op int32) int32  // legal only where this is held
	Want(op int32) int32    // has an effect only where this is held
	Write(op int32) int32   // what is held once it had an effect
	Observes(op int32) bool // it demands nothing by name, yet may be illegal
	Held(state int32) int32
}

// Appends is implemented by Tokens over a model with Texts.
type Appends interface {
	Piece(op int32) (piece string, ok bool)  // what it puts behind
	Text(token int32) (text string, ok bool) // what it would be put behind; not ok: nothing can be
	Token(text string) int32                 // what is held once a text is
	Absent() (token int32, ok bool)          // what is held where there is no text, if that is not the text ""
}

// Avoider is implemented by Tokens that know what an operation must not find.
type Avoider interface {
	Avoid(op int32) int32 // legal exactly where something else is held; -1: not known
}

// Recent is implemented by a Machine whose reads may see any of the last k
// versions of base.
type Recent interface{ Versions() (k int, base Machine) }

// Sizer is implemented by a Machine that knows about how many bytes its tables
// hold; they count towards a search's budget of memory.
type Sizer interface{ Bytes() int64 }

// Describer writes a state for people.
type Describer interface{ Describe(state int32) string }

// Validity is what a legal sequence is. Over wraps the model's Machine; nil is
// RVal: each output is what the model's step gives in the state that the
// operations before it left. v is the View whose positions are the operations.
type Validity struct {
	Name string
	Over func(m Machine, v *history.View) (Machine, error)
	// EagerReads promises that under Over, too, a read never changes a state, so
	// that a search may place a read as soon as it is legal. Leave it out when in
	// doubt: the search is then slower and still right.
	EagerReads bool
	// OldStates says that Over checks reads against earlier states, which a model
	// that Learns does not support.
	OldStates bool
	// Versions, if not 0, says that those states are only the last so many versions of the read's object, counted as
	// for KStale. A check can then test the hints of reads.
	Versions int
}

// Subject is an erased history under an erased model.
type Subject struct {
	Model  string
	Traits traits.Of     // of the model; see TraitsFor
	View   *history.View // with Read set, where the model can tell
	// Machine makes a fresh machine for v, the View of the Subject or a Slice
	// of it. ctx reaches slow steps. With debug, every step is checked for
	// changing its argument.
	Machine func(ctx context.Context, v *history.View, debug bool) Machine
	// CheckStates returns an error if a step of some Machine has modified a state, so that no verdict can be trusted. It
	// may be nil.
	CheckStates func() error
	// CanMergeCapacities says that a CapacityGuess may have an effect on a Machine.
	CanMergeCapacities bool
	// Asks reports whether operation i is read-only whatever its answer; nil:
	// the model cannot tell.
	Asks func(i int32) bool
	// Refusable is Model.Refusable for the completed operation i; see Tests.
	Refusable func(i int32) bool
	// Doubt says why the object of operation i is undecided even if the Machine accepts
	// it, or is "". An analysis that did not pass sets it; otherwise it is nil.
	Doubt func(i int32) string
	// Analyses has the answers of each analysis that judges some of the operations. The Machine refuses one
	// operation of each violation that they found, and accepts the rest of their operations in any order.
	Analyses []Analysis
	// Refute applies a rule of the model that holds at every level and that no single step can test, such as that
	// a row cannot be created twice. It returns the proof that v, the View or a Slice of it, breaks the rule, or
	// nil. Refute may be nil if no part of the history breaks such a rule. A check also uses it for the rule that a
	// request runs only once.
	Refute func(v *history.View) *Proof
	// RefuteLinearizable is like Refute, for a rule that holds only if the store is linearizable.
	RefuteLinearizable func(v *history.View) *Proof
	// RowClaims returns what the transactions of v, the View or a Slice of it, say about whether their rows existed.
	// The Machine does not check that. RowClaims may be nil.
	RowClaims func(v *history.View, reading RowReading) []RowClaims
	// AlwaysWrites says that a completed step is a write even if it may have missed its row (CellStep.MayMiss).
	AlwaysWrites bool
	// OnDemand says that the model asks for keys as its steps need them. The View then has the whole service as one
	// object, and ServiceOf gives the keys.
	OnDemand bool
	// Transactional says that the operations are transactions (Cells.Transactions).
	Transactional bool
	// ReadsTimes says that the model's steps use the times of operations. They take a pending one never to return.
	ReadsTimes bool
	// Notices say how the model read the history, where that is not obvious.
	Notices []string
	// Warnings say what the model had to assume about the history. They qualify a pass.
	Warnings []Remark
	// Guesses lists the other ways to read the history that may change a verdict. It may be nil. Its type is not
	// public, and may change.
	Guesses reading.Guesser
	// Provisional says why the model might read these operations differently if the
	// history went on, so that a violation could disappear; "" if it cannot.
	Provisional string
	// Separable says that the model has read each operation without regard to the others,
	// so that it reads any of them alike in a part of the history.
	Separable bool
	// Verb is the model's own name for operation i, as its input gives it in a field
	// such as F or Op.
	Verb func(i int32) string
	// Output returns the decoded output of operation i, in the model's own type, or nil if the operation has none
	// that the model uses. Output itself may be nil.
	Output func(i int32) any
	// NormalForms returns the recorded input and output of operation i as the model understood them, with one
	// spelling for each meaning. The output is Absent if the model uses none. NormalForms may be nil.
	NormalForms func(i int32) (in, out history.Value)
	// Label, if set, takes the place of Text for display; see ShownText.
	Label func(i int32) string
	// CallText is ShownText without the output.
	CallText func(i int32) string
	// Text writes operation i of the View (its input and output).
	Text   func(i int32) string
	ID     func(i int32) int64
	Where  func(i int32) string // "op 7 (file:12)"
	Origin func(i int32) (history.Origin, bool)
	Index  func(i int32) (int64, bool) // what the file calls it, see history.Of.Index
	File   func(id int64) string       // see history.About.FileOf; may be nil

	// ModelOf and TraitsOf are set if the keys have different models; see ModelFor
	// and TraitsFor.
	ModelOf  func(v *history.View) string
	TraitsOf func(v *history.View) traits.Of
	// Groups is set if there are several models, and some are transactional. It lists
	// the operations of v, a Slice of the View, by model.
	Groups func(v *history.View) []Group
	// Learns is Model.Learns, of any of the models.
	Learns bool
	// Guess is set if registers have unknown initial values. It is Machine for one
	// value: what the operation at position x of v finds, GuessLikeliest or
	// GuessUnseen. It returns nil if v has other objects.
	Guess func(ctx context.Context, v *history.View, x int32) Machine

	OK, Failed, Unanswered int // operations by outcome, the failed ones too
	Constrained            int // outputs that had to fit
}

// BrokenRule returns the proof that v, the View or a Slice of it, breaks a rule that the model imposes at the built-in
// level with the given name, or nil. See Refute and RefuteLinearizable.
func (s *Subject) BrokenRule(v *history.View, level string) (proof *Proof) {
	if s.Refute != nil {
		proof = s.Refute(v)
	}
	isLinearizable := level == "linearizable" || level == "strict-serializable"
	if proof == nil && isLinearizable && s.RefuteLinearizable != nil {
		proof = s.RefuteLinearizable(v)
	}
	return proof
}

// Tests reports whether operation i completed and could have been wrong.
func (s *Subject) Tests(i int32) bool {
	return !s.View.Info[i] && (s.Refusable == nil || s.Refusable(i))
}

// Cut returns the View of the operations keep (positions in s.View), in
// which those that are lost have no answer, as if the run had been cut before
// their return.
func (s *Subject) Cut(keep []int32, lost []bool) *history.View {
	v := s.View.Slice(keep) // with columns of its own
	for j, i := range keep {
		if !lost[j] {
			continue
		}
		v.Info[j], v.Ret[j], v.Return[j] = true, history.Never, history.Never
		if v.Read != nil {
			v.Read[j], v.Idle[j] = false, s.Asks(i)
		}
		if v.Rewrite != nil {
			v.Rewrite[j] = false
		}
	}
	return v
}
