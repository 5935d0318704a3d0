package verify

// This file defines what exact positions mean: a read at position p returns the state after exactly the writes up to p.
// The pairs of the oracles put the read between those writes and the later ones. Here is the rest:
//
//   - Two reads of one key at one position see the same state.
//   - A change that follows a read has a higher position, so nothing at the read's position follows it (unshown.go).
//   - The session guarantees ask for one order of all operations. A read sees the state that an earlier operation of
//     its session left or saw, or a later one. It does not see a write that its own process makes later.
//   - The snapshot of a read-only transaction holds all commits that the hints put before it (positions_sources.go).

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// Positions are the exact positions that one oracle gives the operations.
type Positions interface {
	// Precedes reports whether the positions put a before b.
	Precedes(a, b int32) bool
	// PositionOf returns the position of an operation, if it has one. Only those of one group can be compared.
	PositionOf(op int32) (group int32, position int64, ok bool)
	// OccupiesPosition reports whether an operation is a write that certainly needed its position.
	OccupiesPosition(op int32) bool
	// IsExactRead reports whether an operation returned the state after exactly the writes up to its position.
	IsExactRead(op int32) bool
	// LogOfUnplacedWrite returns the group of a write. isNumbered says that it is pending or has no position, but got a
	// new one there if it changed something.
	LogOfUnplacedWrite(op int32) (group int32, isNumbered bool)
}

// positioned is a history with exact positions, at a level with these session guarantees.
type positioned struct {
	subject   *spec.Subject
	view      *history.View
	positions []Positions
	hardOrder func(a, b int32) bool // of the level and the oracles; checkEvidence sets it
	promises  leveldef.Classes
	// ofRead has the guarantees of each operation if they come with a bound on staleness, and is otherwise nil.
	ofRead    []leveldef.Classes
	isWeak    bool // the level has a single order only because of the positions
	isCausal  bool
	mayExcuse bool // File.HasOwnValidity
	// hasMonotonicReads says that some read has that guarantee.
	hasMonotonicReads bool
	// isAhead marks the operations that may have changed nothing, and after which their session reads the same key at a
	// lower position. That is allowed if both saw the same state.
	isAhead []bool
	// isMixed marks the operations that may be ahead although no comparison shows it (positions_mixed.go).
	isMixed []bool
	// doubt says why some order could be neither admitted nor ruled out, or is "" (positions_doubts.go).
	doubt string
}

// positioned returns nil unless the proof claims to follow exact positions.
func (f *File) positioned(s *spec.Subject) *positioned {
	if !f.ExactPositions || len(f.Positions) == 0 || s.View.Read == nil {
		return nil
	}
	p := &positioned{subject: s, view: s.View, positions: f.Positions, mayExcuse: f.HasOwnValidity}
	if l, ok := f.weakLevel(); ok {
		if s.OnDemand { // the guarantees are about the key of a read
			return nil
		}
		p.isWeak = true
		p.isCausal = l.promises == 0
		p.promises = l.promises
		if l.conflict == inPast { // causal convergence implies all four
			p.promises = leveldef.AllClasses
		}
	} else {
		p.ofRead = f.guaranteesOfReads(s.View)
	}
	followsReads := func(x int32) bool { return p.isPromised(x, leveldef.ReadRead) }
	p.hasMonotonicReads = slices.ContainsFunc(s.View.Positions(), followsReads)
	p.isAhead = make([]bool, s.View.N)
	p.isMixed = make([]bool, s.View.N)
	isReplayed := f.ExactHints || f.Verdict == spec.Violation.String() // otherwise all pairs must stay
	if isReplayed && (p.isWeak || p.ofRead != nil) {
		p.findSetbacks()
	}
	return p
}

// findSetbacks sets isAhead and isMixed, and reports whether some session may have gone back.
func (p *positioned) findSetbacks() bool {
	p.findMixed()
	p.findAhead(leveldef.WriteRead)
	p.findAhead(leveldef.ReadRead)
	return slices.Contains(p.isMixed, true) || slices.Contains(p.isAhead, true)
}

// isPromised reports whether x has the guarantee that orders a class of pairs.
func (p *positioned) isPromised(x int32, class leveldef.Classes) bool {
	return p.promises&class != 0 || p.ofRead != nil && p.ofRead[x]&class != 0
}

// classAfter returns the class of the pairs of x with later reads.
func (p *positioned) classAfter(x int32) leveldef.Classes {
	return leveldef.ClassOf(p.view.Read[x], true /* secondIsRead */)
}

// looks reports whether x names a value that it found.
func (p *positioned) looks(x int32) bool {
	return p.view.Read[x] || p.view.Effect(x).Finds != history.Absent
}

// mustSee reports whether the guarantees make b see the state that a left, or a later one.
func (p *positioned) mustSee(a, b int32) bool {
	v := p.view
	return p.isPromised(b, p.classAfter(a)) && v.Key[a] == v.Key[b] && leveldef.Session(v, a, b) && p.looks(b)
}

// ordersRead is orders for a read. The reads after an operation that isAhead or isMixed are left to admits.
func (p *positioned) ordersRead(a, read int32) bool {
	return p.mustSee(a, read) && !p.mayBeAheadOf(a, read) &&
		(!p.isMixed[a] || !p.mayExcuse && p.foundOtherValues(a, read))
}

// sessionsOnKeys gives two operations the same number if they have the same session and key, as ordersRead requires.
func sessionsOnKeys(v *history.View) []int32 {
	numbers := make([]int32, v.N)
	last := map[[2]int32]int32{} // by session and key
	for x := range int32(v.N) {
		last[[2]int32{v.Process[x], v.Key[x]}] = x
	}
	for x := range numbers {
		numbers[x] = last[[2]int32{v.Process[x], v.Key[x]}]
	}
	return numbers
}

// mayBeAheadOf reports whether a has no pair with a later read of its session because it isAhead.
func (p *positioned) mayBeAheadOf(a, read int32) bool {
	return p.isAhead[a] && (p.hasMonotonicReads || p.hasPosition(read))
}

// orders reports whether the guarantees put a before b.
func (p *positioned) orders(a, b int32) bool {
	v := p.view
	switch {
	case !leveldef.Session(v, a, b):
		return false
	case v.Read[b]:
		return p.ordersRead(a, b)
	}
	return p.promises&leveldef.WriteWrite != 0 && !v.Read[a] || p.promises&leveldef.ReadWrite != 0 && p.looks(a) ||
		p.mustSee(a, b) || p.promises&leveldef.ReadRead != 0 && v.Key[a] == v.Key[b] && p.looks(a) && p.looks(b)
}

func (p *positioned) occupies(x int32) bool {
	return !p.view.Info[x] &&
		slices.ContainsFunc(p.positions, func(of Positions) bool { return of.OccupiesPosition(x) })
}

func (p *positioned) hasPosition(x int32) bool {
	return slices.ContainsFunc(p.positions, func(of Positions) bool {
		_, _, ok := of.PositionOf(x)
		return ok
	})
}

// findAhead sets isAhead for the operations that begin the pairs of one class.
func (p *positioned) findAhead(class leveldef.Classes) {
	v := p.view
	for _, of := range p.positions {
		for _, session := range sessions(v) {
			lowest := map[[2]int32]int64{} // by key and group, among the later reads
			for _, x := range slices.Backward(session) {
				group, position, ok := of.PositionOf(x)
				in := [2]int32{v.Key[x], group}
				if later, hasLater := lowest[in]; ok && hasLater && later < position {
					p.isAhead[x] = p.isAhead[x] || p.classAfter(x) == class && !p.occupies(x)
				} else if ok && v.Read[x] && p.isPromised(x, class) {
					lowest[in] = position
				}
			}
		}
	}
}

// distance returns the position of b less that of a. ok is false unless they are completed, on one key, and comparable.
func (p *positioned) distance(of Positions, a, b int32) (_ int64, ok bool) {
	groupA, positionA, hasA := of.PositionOf(a)
	groupB, positionB, hasB := of.PositionOf(b)
	v := p.view
	return positionB - positionA, hasA && hasB && groupA == groupB && v.Key[a] == v.Key[b] && !v.Info[a] && !v.Info[b]
}

// foundOtherValues reports whether two operations are known to have found different values.
func (p *positioned) foundOtherValues(a, b int32) bool {
	first := p.view.Effect(a).Finds
	second := p.view.Effect(b).Finds
	return first != second && first != history.Absent && second != history.Absent
}

// refutedBy reports whether the positions of two or three operations show a violation. The last is a read, and the one
// before it is what that read contradicts. A third is a write that lies between their positions. Their results
// count only if usesValues is set.
func (p *positioned) refutedBy(ops []int32, usesValues bool) bool {
	if p == nil || len(ops) < 2 || len(ops) > 3 || !p.view.Read[ops[len(ops)-1]] {
		return false
	}
	v := p.view
	earlier := ops[len(ops)-2]
	read := ops[len(ops)-1]
	differ := usesValues && p.foundOtherValues(earlier, read)
	mustSeeItsSource := p.mustSee(earlier, read) ||
		p.promises&leveldef.ReadRead != 0 && leveldef.Session(v, earlier, read) && p.looks(earlier)
	return slices.ContainsFunc(p.positions, func(of Positions) bool {
		back, ok := p.distance(of, read, earlier)
		if !ok || back <= 0 {
			return ok && back == 0 && differ && of.IsExactRead(earlier) && of.IsExactRead(read)
		}
		ahead, ok := p.distance(of, read, ops[0])
		isMissed := ok && of.OccupiesPosition(ops[0]) && ahead > 0 &&
			(ahead < back || ahead == back && (p.mustSee(earlier, read) || !of.OccupiesPosition(earlier)))
		return mustSeeItsSource && (differ || isMissed)
	})
}

// disclaimsPositions reports whether a proof does not claim that the reads of one position saw the same writes. The
// check leaves that to the gaps if some writes are pending, and the first proofs knew no exact positions.
func (f *File) disclaimsPositions(v *history.View) bool {
	hasExactRead := func(of Positions) bool { return slices.ContainsFunc(v.Positions(), of.IsExactRead) }
	isLeftOut := !f.ExactPositions || f.IgnoresGaps && slices.Contains(v.Info, true)
	return f.IgnoresPositions ||
		isLeftOut && f.Verdict != spec.Violation.String() && slices.ContainsFunc(f.Positions, hasExactRead)
}

// withPositions returns a copy of f whose level and hints include the exact positions, or else f.
func (f *File) withPositions(s *spec.Subject) *File {
	p := f.positioned(s)
	if p == nil {
		return f
	}
	with := *f
	with.byPositions = p
	isStrict := f.Verdict == spec.Violation.String()
	// A single order only gives a causal level its sources. But if there is no such order, that level fails too.
	hasPattern := slices.ContainsFunc(f.Parts, func(part FilePart) bool { return part.Pattern != nil })
	if p.isCausal && (!isStrict || hasPattern) {
		return &with
	}
	if p.isWeak {
		with.LevelOrder = p.orders
	}
	// No proof can disclaim the rules for sessions, which stand in for pairs of the level.
	comparesReads := !f.disclaimsPositions(s.View)
	machine := spec.Deterministic(s.Machine(context.Background(), s.View, false))
	hasSeveralLogs := p.hasKeyInSeveralLogs()
	with.FitsHints = func(order []int32) bool {
		if f.FitsHints != nil && !f.FitsHints(order) {
			return false
		}
		if p.admits(machine, order, isStrict, comparesReads) {
			return true
		}
		if !hasSeveralLogs || !p.admits(machine, order, isStrict, false /* comparesReads */) {
			return false
		}
		p.doubt = doubtOfSeveralLogs
		return true
	}
	return &with
}
