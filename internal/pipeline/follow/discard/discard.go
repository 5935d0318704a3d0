package discard

// This file is the entrance of the package. Package follow makes a Window for each check that it wants to prune,
// describes each key that passed as a Key, and calls FindCut, which chooses the rule for that kind of object.
// The helpers at the end are shared by all rules.

import (
	"context"
	"slices"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Level is a consistency level under which operations can be discarded: linearizability, or a bound on staleness.
type Level struct {
	// Order adds the order that the level requires of a View, such as real time, to the rules.
	Order func(*history.View, *order.Rules) error
	// Bound is how far a read may lag behind the writes. It is nil for linearizability.
	Bound *history.Lag
	// OldStates says how the level allows for the lag. If it is set, a read may return any of the last few versions
	// before its place in the linearization. Otherwise it returns the latest, but may be placed before its call.
	OldStates bool
	// PromiseOf is that of consistency.Level. It may be nil if there is no Bound.
	PromiseOf func(*history.View, int32) (spec.ReadPromise, bool)
}

// Limits say when one rule gives way to another.
type Limits struct {
	EnumerateAbove int // all states of a key are enumerated only if it has more settled operations than this
	// GuessAbove is how many old operations a key may keep for the sake of an exact verdict. Beyond that, a register is
	// cut by a guess.
	GuessAbove int
	MaxStarts  int // the most states from which a key may continue
}

// Window is a checked history whose keys can be cut. Operations are indexes into its View, and times are the View's.
type Window struct {
	Level
	Limits
	// Log is that of an oracle which gives each write a position of its own, or nil. Only its exported fields are set.
	Log           *order.Log
	LogHasAllKeys bool // all keys share the Log

	view         *history.View
	machine      spec.Machine
	capabilities spec.Capabilities     // what the machine says about its object
	hintOrder    []order.Source        // the order that the oracles give
	hintClocks   []*order.Clock        // the clocks among hintOrder, called hint clocks
	skew         int64                 // operations that are further apart are in real-time order
	hardOrder    func() []order.Source // hintOrder and the level's own order, computed when first needed
	ends         []int64               // a buffer for jitProblem, which all keys share

	// The fields below are nil unless the objects are registers.
	readToken    []int32 // by operation: the value that it requires the register to hold, or -1
	writtenToken []int32 // by operation: the value that it leaves in the register, or -1
	tokenValues  []any   // by token; filled by valueOf
}

// NewWindow prepares to discard operations of s. It returns nil if an oracle fails, or gives any order that a cut
// cannot carry over: anything but clocks, and edges from writes to the reads that saw them.
func NewWindow(ctx context.Context, s *spec.Subject, level Level, oracles []order.Oracle, limits Limits) *Window {
	// Each oracle adds its relations to rules.Hard.
	rules := order.NewRules(s.View)
	for i := range oracles {
		if oracles[i].Apply(rules) != nil {
			return nil
		}
	}
	w := &Window{Level: level, Limits: limits, view: s.View, hintOrder: rules.Hard, skew: s.View.Clock().OutsideSkew()}
	for _, source := range w.hintOrder {
		switch relation := source.Relation.(type) {
		case *order.Clock:
			w.hintClocks = append(w.hintClocks, relation)
		case *order.Edges:
		default:
			return nil
		}
	}
	if rules.Starts() != nil { // a snapshot may be older than any cut
		return nil
	}
	for i := range oracles {
		if log := logOf(&oracles[i], s.View); log != nil {
			w.Log = log
			w.LogHasAllKeys = oracles[i].AllKeys
		}
	}
	w.machine = s.Machine(ctx, s.View, false)
	w.capabilities = spec.CapabilitiesOf(w.machine)
	if w.IsRegister() {
		w.readToken, w.writtenToken = spec.TokenColumns(w.capabilities.Tokens, s.View)
	}
	w.hardOrder = sync.OnceValue(func() []order.Source {
		_ = level.Order(s.View, rules) // the check has made the same call without an error
		return rules.Hard
	})
	return w
}

// logOf returns the log of an oracle that gives each write a position of its own, or nil.
func logOf(o *order.Oracle, v *history.View) *order.Log {
	if !slices.ContainsFunc(o.Statements, func(s order.Statement) bool { return s.About == order.AboutGaps }) {
		return nil
	}
	rules := order.NewRules(v)
	rules.WantsLogs = true
	if o.Order(v, rules) != nil || len(rules.Logs) == 0 || !rules.Logs[0].OwnPositions {
		return nil
	}
	return &rules.Logs[0]
}

// Clocks returns the hard order of the level and the oracles. Any other hard order relates operations of one key.
func (w *Window) Clocks() (clocks []*order.Clock) {
	for _, source := range w.hardOrder() {
		if c, isClock := source.Relation.(*order.Clock); isClock {
			clocks = append(clocks, c)
		}
	}
	return clocks
}

// Effective returns the linearization of k without the operations that need no place in it: pending ones on which
// nothing depends, and those that a start may have placed already.
func (w *Window) Effective(k *Key) []int32 {
	o := object{Window: w, Key: k}
	if len(k.Ops) > 0 && o.followsRegisterRules() {
		return newRegister(o).linearized
	}
	placed := map[int32]bool{}
	for _, start := range k.Starts {
		for _, indexInHistory := range start.Placed {
			placed[indexInHistory] = true
		}
	}
	return algo.Filter(k.Linearization, func(x int32) bool {
		return !placed[w.view.Ops[x]] && (w.view.Idle == nil || !w.view.Idle[x])
	})
}

// WritesWithOwnPositions returns the operations of a key's linearization that need a position of their own in the Log.
// If in doubt whether a write has changed the state, it assumes so.
func (w *Window) WritesWithOwnPositions(linearization []int32) (writes []int32) {
	held := int32(-1) // the token of a register's value, if it is known
	for _, x := range linearization {
		if w.view.Read[x] {
			continue
		}
		isIdle := false
		if w.IsRegister() {
			isIdle = w.Log.MayBeIdle != nil && w.Log.MayBeIdle[x] && !w.view.Info[x] && held >= 0 && held == w.writtenToken[x]
			held = w.writtenToken[x]
		}
		if !isIdle && (w.Log.Exempt == nil || !w.Log.Exempt(x)) {
			writes = append(writes, x)
		}
	}
	return writes
}

// WithoutAnchor returns an operation for each group of a hint clock, such as a shard, that would lose its anchor if the
// marked operations were dropped. A later operation of that group could then precede a dropped one by its hint, and no
// check would notice. An anchor stays, has returned before the horizon, and has a hint at least as great as any that is
// dropped.
func (w *Window) WithoutAnchor(dropped []bool, horizon int64) (lost []int32) {
	for _, c := range w.hintClocks {
		_, in := clockSides(c)
		greatest := map[int32]int64{}
		for x := range int32(w.view.N) {
			if kept, known := greatest[c.GroupOf(x)]; !dropped[x] && w.end(x) < horizon && (!known || kept < in(x)) {
				greatest[c.GroupOf(x)] = in(x)
			}
		}
		for x := range int32(w.view.N) {
			if !dropped[x] || w.view.Info[x] || !hasHint(c, x) {
				continue
			}
			if kept, known := greatest[c.GroupOf(x)]; !known || kept < in(x) {
				lost = append(lost, x)
				greatest[c.GroupOf(x)] = order.OutNever // one operation stands for its group
			}
		}
	}
	return lost
}

// IsRegister reports whether the model says which values its operations read and write.
func (w *Window) IsRegister() bool { return w.capabilities.Tokens != nil && w.view.Read != nil }

// IsBlindWrite reports whether x is a write that takes effect in any state.
func (w *Window) IsBlindWrite(x int32) bool {
	return w.writtenToken != nil && w.writtenToken[x] >= 0 && w.readToken[x] < 0
}

// valueOf returns the value that a token stands for, or nil for -1. Unlike tokens, values can be compared between
// windows.
func (w *Window) valueOf(token int32) any {
	if token < 0 {
		return nil
	}
	if int(token) >= len(w.tokenValues) {
		w.tokenValues = spec.TokenValues(w.capabilities.Tokens)
	}
	return w.tokenValues[token]
}

// Key is one object of a Window that has passed the check.
type Key struct {
	Ops           []int32 // its operations, except pending reads
	Linearization []int32 // the order that the check found; it may leave out pending operations
	Horizon       int64   // every operation in flight, or yet to come, was called at this time or later
	// MayComplete reports whether an operation that is pending in this window may have a result in a later one.
	MayComplete func(x int32) bool
	// Expires is the time by which a pending operation has taken effect, if it ever does, plus the clock skew.
	Expires func(x int32) int64

	// IsJoined says that the Linearization also meets conditions that this package does not know: the order across keys,
	// or the gaps in the log. So the key may continue only from the state to which that order leads.
	IsJoined bool

	// The fields below say what earlier cuts left.

	Starts       []Start // nil: the key starts in the model's initial state
	UnknownStart bool    // the key is a register that may start with any value, although the machine names one
	Guessed      bool    // an earlier Cut had Guessed set
	// WithheldValues has, as its keys, the values of the withheld writes. The key nil stands for an unknown value. The
	// numbers are the caller's times of expiry, and are not used here.
	WithheldValues map[any]int64
}

// Start is one way in which an object may stand after a Cut.
type Start struct {
	State any // the model's own value for the state, which unlike its number is valid in the next window
	// Placed lists the operations that stay in the window, but whose effect is already part of State. They are
	// indexes into the history (View.Ops), not into the View.
	Placed []int32
}

// Cut says which operations of a key can leave the window, and how the key continues. The zero Cut changes nothing.
type Cut struct {
	Drop []int32 // operations that no later check needs
	// Withhold lists pending writes that no read has seen. A window that passes without them also passes with them.
	// Any other window must be checked again with them.
	Withhold       []int32
	WithheldValues []any // the value that each of Withhold writes; nil if that is not known

	// NewStart says that a prefix of the key was removed. Only then are the next four fields set.
	NewStart bool
	Starts   []Start // nil: the model's initial state
	// Guessed says that Starts, and the choice of the pending operations in Drop that took effect, is only one of
	// several possibilities.
	Guessed bool
	// LastReturn is the latest return among the operations before the cut, or -history.Never.
	LastReturn int64
	// FirstCall is the earliest call among the operations after the cut. A pending operation that expires earlier has
	// been overwritten. FirstCall is -history.Never where that conclusion does not hold.
	FirstCall int64

	// TooManyStates says that the key has many settled operations, but that enumerating its states failed.
	TooManyStates bool
}

// object is a Key together with its Window. Each rule works on an object.
type object struct {
	*Window
	*Key
}

// FindCut returns the operations of k that can be discarded.
func (w *Window) FindCut(k *Key) Cut {
	o := object{Window: w, Key: k}
	if len(k.Ops) == 0 {
		return Cut{}
	}
	if o.followsRegisterRules() {
		return newRegister(o).findCut()
	}
	// Enumeration knows only linearizability, and is too costly for a few operations.
	if w.Bound != nil || algo.Count(k.Ops, o.settled) <= w.EnumerateAbove {
		return Cut{}
	}
	return o.enumerate()
}

// followsRegisterRules reports whether the object is a register with exactly one start.
func (o object) followsRegisterRules() bool {
	return o.IsRegister() && (o.Starts == nil || len(o.Starts) == 1 && o.Starts[0].Placed == nil)
}

// settled reports whether x returned before the call of every operation that is in flight or yet to come.
func (o object) settled(x int32) bool { return o.end(x) < o.Horizon }

// final reports whether x is settled, or was called before the horizon and will stay pending.
func (o object) final(x int32) bool {
	return o.settled(x) || o.view.Info[x] && !o.MayComplete(x) && o.view.Invoke[x] < o.Horizon
}

// end is the time after which a call certainly follows x: the return of x plus the clock skew.
func (w *Window) end(x int32) int64 {
	if w.view.Info[x] {
		return history.Never
	}
	return w.view.Return[x] + w.skew
}

// initialState is the state in which the model starts the key, whatever earlier cuts left.
func (o object) initialState() int32 { return o.machine.Init(o.view.Key[o.Ops[0]]) }

// singleStart returns the Cut.Starts of a key that continues from exactly one state.
func (o object) singleStart(state int32) []Start {
	if state == o.initialState() {
		return nil
	}
	return []Start{{State: spec.StateValue(o.machine, state)}}
}

// clocksOfKey returns the hint clocks on which some operation of the key has a hint.
func (o object) clocksOfKey() []*order.Clock {
	return slices.DeleteFunc(slices.Clone(o.hintClocks), func(c *order.Clock) bool {
		return !slices.ContainsFunc(o.Ops, func(x int32) bool { return hasHint(c, x) })
	})
}

// hasHint reports whether the hint clock c can put x after other operations.
func hasHint(c *order.Clock, x int32) bool {
	return c.In[x] != order.InNever && (c.Within == nil || c.Within[x] >= 0)
}
