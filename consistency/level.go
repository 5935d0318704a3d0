package consistency

// This file offers the levels, which package levels defines.

import (
	"reflect"
	"time"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/converge"
	"pinyon/engine/spec"
)

// A Level is a named consistency guarantee: which operations must precede which, and which sequences are legal.
// Get a built-in one from [LookupLevel], or define your own by setting at least Name and Order.
type Level struct {
	Name string // with its parameters: "bounded-staleness:k=3"
	// Order adds the level's hard (and soft) order for the operations of v.
	Order func(v *history.View, r *order.Rules) error
	// Validity is what a legal sequence is; by default, each output must fit the model.
	Validity spec.Validity
	// Local: a history is allowed exactly when each key's part is, so it may be
	// split by key. A level that is not local is never split.
	Local bool

	// For `pinyon levels` and docs/reference/levels.md.
	Doc      string // the definition
	Source   string // paper, section
	WhyLocal string // the reason for Local

	builtIn levels.Level // all else that is known of a built-in level

	_ struct{}
}

// internal returns l as the checker takes it. The user may have changed any exported field.
func (l Level) internal() levels.Level {
	full := l.builtIn
	full.Name = l.Name
	full.Order = l.Order
	if l.Validity.Name != full.Validity.Name {
		full.Window = nil // with hints, it would take the place of the user's validity
	}
	if reflect.ValueOf(l.Validity.Over).Pointer() != reflect.ValueOf(full.Validity.Over).Pointer() {
		full.HasOwnValidity = l.Validity.Over != nil
		full.IsMaxStaleness = false // the shortcuts for that level would not ask the validity
	}
	full.Validity = l.Validity
	full.Local = l.Local
	return full
}

// public returns l as users get it.
func public(l levels.Level) Level {
	return Level{
		Name: l.Name, Order: l.Order, Validity: l.Validity, Local: l.Local,
		Doc: l.Doc, Source: l.Source, WhyLocal: l.WhyLocal, builtIn: l,
	}
}

// LookupLevel returns the level with the given full name, such as
// "linearizable" or "bounded-staleness:k=3". The empty name is linearizable;
// osc, rsc and most of Elle's names are aliases. Session
// guarantees may be joined by +. It also knows the names that MaxStaleness gives.
func LookupLevel(name string) (Level, error) {
	l, err := levels.LookupLevel(name)
	return public(l), err
}

// MaxStaleness returns the level at which no read lags further behind the acknowledged writes
// of its key than a bound: a duration ("200ms"), a number of writes ("3"), or both
// ("3,200ms"). "+monotonic-reads" and "+read-your-writes" may follow. A read then also comes after the earlier reads, or
// the earlier writes, that its session made on its key. The level's name is "max-staleness:" and that text.
func MaxStaleness(bound string) (Level, error) {
	l, err := levels.MaxStaleness(bound)
	return public(l), err
}

// LoadLevel reads a level per operation from YAML. The file is a table:
//
//	level: name             the name that stands in every verdict
//	version: 1
//	fields: {f: int, g: string, h: [int]}   the hints that are used
//	operations:             the first class whose condition is true decides;
//	  - when: a.kind == "read" && a.cache == "hit"    what none matches is linearizable
//	    level: bounded-staleness:t=100ms    or another name that LookupEntitlement knows
//	    session: keep | drop                does the order of its process count (default keep)
//
// A condition is one of package rule about the operation a; where it lacks a
// field it is not true. bounded-staleness:t is a promise about reads: what
// matches and is not a read stays linearizable. Errors are *history.Error with
// line and column.
func LoadLevel(path string, data []byte) (Level, error) {
	l, err := levels.LoadLevel(path, data)
	return public(l), err
}

// Entitlement is what one operation is promised; see PerOperation. The zero value is linearizable.
type Entitlement = spec.Entitlement

// LookupEntitlement returns what a class of a level file promises under this name: "linearizable", "serializable",
// "bounded-staleness:t=100ms", or any name that [MaxStaleness] gives, such as "max-staleness:200ms+monotonic-reads".
func LookupEntitlement(name string) (Entitlement, error) { return levels.LookupEntitlement(name) }

// PerOperation returns a level that promises different things to different operations, as a store
// does that answers some reads from a cache. There must be one order of all operations, in which
// each output fits the model, and:
//
//   - An operation that returned before another was invoked comes first, unless one of the two is
//     Untimed. A read with an Early duration counts as invoked that much earlier.
//   - The operations of a process keep their order, except for those that are Sessionless.
//   - A read that is entitled to max-staleness (see [LookupEntitlement]) counts as Sessionless, and follows just what
//     it would follow at that level.
//
// of says what operation i of v is promised, and must depend only on that operation. Relaxing an
// entitlement never turns a pass into a violation. The level is linearizable if no operation is
// relaxed, sequential if all are Untimed, real-time-writes if only the reads are Untimed, and
// bounded-staleness:t if the reads are Early and Sessionless.
func PerOperation(name string, of func(v *history.View, i int32) Entitlement) Level {
	return public(levels.PerOperation(name, of))
}

// Info is an entry of [Levels].
type Info = levels.Info

// Levels describes all built-in levels.
func Levels() []Info { return levels.Levels() }

// Names lists the names of the built-in levels, for help texts and shell completion.
func Names() []string { return levels.Names() }

// IsIsolation reports whether name is an isolation level of transactions.
func IsIsolation(name string) bool { return levels.IsIsolation(name) }

// SettlingOf says which reads are settled at the level eventual. It returns nil at any other level.
func SettlingOf(l Level) *converge.Settling { return l.builtIn.Settling }

// HasSingleOrder reports whether l asks for one order of the operations, which includes the commit order of an
// isolation level. A level such as causal does not, because its processes may see different orders.
func (l Level) HasSingleOrder() bool { return l.builtIn.HasSingleOrder() }

// OrdersAcrossProcesses reports whether l may require more of joined, which is recorded.WithSessionsByClient(), than of
// recorded. It does not if l ignores sessions, or if real time gives the same order.
func (l Level) OrdersAcrossProcesses(recorded, joined *history.View) bool {
	return l.internal().OrdersAcrossProcesses(recorded, joined)
}

// IsEventual reports whether l is the built-in level eventual, with or without a time.
func (l Level) IsEventual() bool { return l.builtIn.IsEventual() }

// NeedsKnownState reports whether a model cannot learn its state from reads at this level, because reads may see
// earlier states or are not all in one order.
func (l Level) NeedsKnownState() bool { return l.internal().NeedsKnownState() }

// StalenessBound returns how far the level lets a read lag behind the writes of its key, or nil if it has no such
// bound. exact says that real time puts nothing else before a read, as with MaxStaleness.
func (l Level) StalenessBound() (bound *history.Lag, exact bool) {
	return l.builtIn.Bound, l.builtIn.IsMaxStaleness
}

// TimeLimit returns the parameter t of a level such as prefix-staleness, or 0 if the level has no such limit on reads.
// Unlike StalenessBound, it need not limit the lag by itself.
func (l Level) TimeLimit() time.Duration { return l.builtIn.TimeLimit }

// WithoutGuarantees returns a level that does not check these session guarantees of a promise, such as
// "monotonic-reads", for some reads. isFreed takes an index into the history. The result keeps the name and the
// definition of l, so it is for finding out why a check failed, and not for proofs. A level that is neither
// max-staleness nor one per operation has no promises, and is returned as it is.
func (l Level) WithoutGuarantees(guarantees []string, isFreed func(index int32) bool) Level {
	return public(l.internal().WithoutGuarantees(guarantees, isFreed))
}

// PromiseOf returns the promise of operation i of v, if that is a read at max-staleness, or in a class with that level.
func (l Level) PromiseOf(v *history.View, i int32) (promise spec.ReadPromise, ok bool) {
	return l.builtIn.PromiseOf(v, i)
}

// Text is the file that defines a level per operation, "" for other levels.
func (l Level) Text() string { return l.builtIn.Text }

// Entitled says what operation i of v is promised, at a level per operation;
// nil at others.
func (l Level) Entitled() func(v *history.View, i int32) Entitlement { return l.builtIn.Entitled }

// PlacesReadsByHints reports whether l lets a read see any of the last few versions, and the oracles may tell which one
// some read of v saw. In the order of a pass, each read then stands at that version, and not at its place in real time.
func (l Level) PlacesReadsByHints(v *history.View, oracles []order.Oracle) bool {
	return question.PlacesReadsByHints(l.internal(), v, oracles)
}

// BindsConflicts reports whether the model of s has keys on demand, and l puts some operations before a read only if the
// two have a key in common. Order does not give those pairs.
func (l Level) BindsConflicts(s *spec.Subject) bool { return l.internal().ForSubject(s).BindsConflicts }

// OrderWith returns the order under which l is checked with these oracles: the hard order of the level itself, and all
// that the oracles add to it. The two depend on each other. For example, if hints tell which version a read saw,
// bounded-staleness:k does not place that read by real time. hints is never nil. After an error, the results have
// whatever could be computed.
func (l Level) OrderWith(
	v *history.View, oracles []order.Oracle,
) (levelOrder []order.Source, hints *order.Rules, err error) {
	return question.OrderWith(l.internal(), v, oracles)
}

// Implies reports whether the level weaker allows every history that the level stronger allows.
func Implies(stronger, weaker string) bool { return levels.Implies(stronger, weaker) }

// ImpliesWithOracles is Implies for two checks that have the same oracles. It is false of a few more pairs, because hints
// may fix the order of the writes. For example, writes-follow-reads then no longer implies monotonic-writes.
func ImpliesWithOracles(stronger, weaker string) bool {
	return levels.ImpliesWithOracles(stronger, weaker)
}

// Implications lists pairs of levels in which the first implies the second. It leaves out the
// pairs that follow from others.
func Implications() [][2]string { return levels.Implications() }

// GuaranteeImplications is Implications for the sets of session guarantees under one order: a set implies each that
// lacks one guarantee of it.
func GuaranteeImplications() [][2]string { return levels.GuaranteeImplications() }
