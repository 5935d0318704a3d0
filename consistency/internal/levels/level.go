package levels

import (
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/converge"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
)

// Level is consistency.Level, which describes the first fields, with all that the checker knows of a built-in level.
type Level struct {
	Name                  string
	Order                 func(v *history.View, r *order.Rules) error
	Validity              spec.Validity
	HasOwnValidity        bool // a user has chosen the Validity
	Local                 bool
	Doc, Source, WhyLocal string

	Views    decideViews    // decides a level without a single order; nil at other levels
	Evidence views.Evidence // what a linearization turns into at such a level
	// Guarantees are the session guarantees that such a level has or implies, and Causal is its kind if it is a causal
	// level. Guarantees is nil if the level cannot use exact positions.
	Guarantees *views.Guarantees
	Causal     *views.Strength

	// Entitled says what each operation is promised at a level from PerOperation, and Text is that level's file.
	Entitled func(v *history.View, i int32) Entitlement
	Text     string
	file     *levelFile

	Settling  *converge.Settling // which reads the level eventual compares; nil at other levels
	Isolation *txn.Level         // what the level means for transactions, or nil
	Notice    string             // is printed with every verdict

	Bound          *history.Lag // on how far a read lags behind its key, or nil
	IsMaxStaleness bool         // the level comes from MaxStaleness
	promises       promises
	// TimeLimit is the parameter t of a level that lets reads be so late, whatever else it asks of them, or 0.
	TimeLimit time.Duration
	// Window is set if a read may see any of the last few versions.
	Window *VersionWindow
	// KeepsHintedPlaces makes a read stand where its hints put it, although a custom validity lets it see old states.
	KeepsHintedPlaces bool
	// FreeReads marks the reads that may return anything, or is nil if the level has none.
	FreeReads func(v *history.View) []bool

	// toReads is the part of Order that puts an operation before reads of its key, or nil. Order leaves it out for keys
	// on demand, and BindsConflicts says that ForSubject has put it into the Validity instead.
	toReads        orderFunc
	BindsConflicts bool
	countsVersions bool // the level limits how many writes of its own key a read may miss

	All    []Level // the level is all of these at once, each with an order of its own
	Spans  bool    // the validity counts over all keys, so the orders of single keys do not merge
	Prefix bool    // every prefix of an allowed history is allowed, so a violation has a first bad return

	timed bool // the level has a bound in time, so times must run forwards even where lines are the clock
	// linearizableAs is the Name of a built-in level that equals linearizability. A copy that a user has changed and
	// renamed no longer matches it.
	linearizableAs string
}

// VersionWindow describes a level at which a read may see any of the last few versions.
type VersionWindow struct {
	Versions int
	AllKeys  bool // the writes of all keys count; otherwise only those of the read's key
	// Aged says that the level also lets a read take effect up to Age before its call.
	Aged bool
	Age  time.Duration
	// FullOrder is set once hints have taken the reads out of the level's Order. It is the Order that the level had.
	FullOrder func(v *history.View, r *order.Rules) error
}

// MissedWrites returns a function that counts the completed writes of the window's scope which precede a read of v. If an
// object has several keys, key chooses one of them.
func (w *VersionWindow) MissedWrites(v *history.View) func(read, key int32) int {
	count := staleBy{aged: w.Aged, age: w.Age, all: w.AllKeys}.newMissCounter(v)
	if byKey, isByKey := count.(*MissesByKey); isByKey {
		return func(read, key int32) int { return len(byKey.Missable(read, key)) }
	}
	return func(read, _ int32) int { return count.missed(read) }
}

// IsLinearizable reports whether l is known to require linearizability of v, whatever its name.
func (l Level) IsLinearizable(v *history.View) bool {
	if l.Entitled == nil {
		return l.linearizableAs == l.Name
	}
	isRelaxed := func(x int32) bool { return l.Entitled(v, x) != Entitlement{} }
	return l.Validity.Over == nil && !slices.ContainsFunc(v.Positions(), isRelaxed)
}

// HasSingleOrder reports whether l asks for one order of the operations, which includes the commit order of an
// isolation level. A level such as causal does not, because its processes may see different orders.
func (l Level) HasSingleOrder() bool { return l.Views == nil && !l.IsEventual() }

// FollowsFromSequential reports whether l has no single order, and yet is satisfied by any legal order that keeps every
// session. That is true of pram, the causal levels and the session guarantees.
func (l Level) FollowsFromSequential() bool { return l.Evidence != 0 }

// NeedsKnownState reports whether a model cannot learn its state from reads at this level, because reads may see
// earlier states or are not all in one order.
func (l Level) NeedsKnownState() bool { return l.Views != nil || l.Validity.OldStates }

// TakesOracles reports whether the level has an order for hints to constrain: one of all operations, or one of the
// writes.
func (l Level) TakesOracles() bool { return l.HasSingleOrder() || guaranteesOf(l.Name) != 0 }
