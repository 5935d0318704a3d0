package order

// This file describes hints that are positions in a log. Hard order says only which of two positions comes first. The
// gaps between them say more: if one write has the index 17 and the next has 19, at most one other write lies between
// them, and none lies between 19 and 20. That limits where a pending write can have taken effect.

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Log gives the operations their positions in a store's log. An oracle adds it to Rules.Logs, beside hard order that
// sorts the operations by the same positions. There is one log for all keys if the oracle has AllKeys, and otherwise
// one for each key.
//
// A position is free unless a completed write certainly occupies it. A Log tells a search where to look for the pending
// writes. With OwnPositions it is also a condition: in the order of a pass, no more pending writes may stand between
// two completed operations than there are free positions after that of the first, up to that of the second.
type Log struct {
	// Position is, for a write, the number of its entry, and for a read, that of the last entry which it saw. It is
	// InNever for an operation without one. The positions of pending operations are not used.
	Position []int64
	// OwnPositions says that the store gives each write a position of its own. The log may also have entries that
	// belong to no client. If two completed writes have one position, Oracle.Apply clears OwnPositions, and adds
	// an omission.
	OwnPositions bool
	// MayBeIdle marks the writes that need no position of their own if they change nothing. It may be nil.
	MayBeIdle []bool
	// NoBatches says that writes which may be idle share a position only if all but one of them are idle. Otherwise
	// such writes may be a batch, and nothing is required of them.
	NoBatches bool
	// Exempt selects the writes that need no position of their own, whatever they change. It may be nil.
	Exempt func(op int32) bool
	// MayShare selects the pending writes of which several in a row may have one position, as when a lease expires with
	// all its keys. It may be nil.
	MayShare func(op int32) bool
	// Describe returns the hints of an operation for people, such as "index 5". It may be nil.
	Describe func(op int32) string

	allKeys bool
	free    []int64 // see FreeUpTo
	needs   []Need
	// occupied has the positions that are not free, in ascending order: for all keys in one list, or by key.
	occupied [][]int64
}

// Need says whether an operation needs one of the free positions of a Log.
type Need uint8

// What an operation needs.
const (
	NeedsNothing Need = iota
	// NeedsAny is true of a pending write, if it takes effect.
	NeedsAny
	// NeedsOwnIfChanging is true of a completed write that may be idle. If it changes the state, it occupies its
	// position, which FreeUpTo counts as free.
	NeedsOwnIfChanging
	// NeedsNoChange is true of such a write if another certainly occupies its position.
	NeedsNoChange
	// NeedsShared is NeedsAny for a write that Log.MayShare selects.
	NeedsShared
)

// IsForFreePosition reports whether n is the need of a pending write for some free position.
func (n Need) IsForFreePosition() bool { return n == NeedsAny || n == NeedsShared }

// maxPosition limits the positions, so that no sum of them overflows.
const maxPosition = 1 << 60

// AllKeys reports whether all keys share the log. Like the methods below, it may be called after Oracle.Apply.
func (l *Log) AllKeys() bool { return l.allKeys }

// FreeUpTo counts the free positions up to and including that of op, from an arbitrary start. So the difference for two
// operations is the room between them. It is InNever if op is pending or has no position.
func (l *Log) FreeUpTo(op int32) int64 { return l.free[op] }

// Need returns what op needs of the free positions.
func (l *Log) Need(op int32) Need { return l.needs[op] }

// FreePosition returns the free position at which FreeUpTo reaches count, in the log of the given key.
func (l *Log) FreePosition(key int32, count int64) int64 {
	occupied := l.occupied[l.logOf(key)]
	// occupied[i]-i-1 counts the free positions below occupied[i], and so never decreases.
	below := sort.Search(len(occupied), func(i int) bool { return occupied[i]-int64(i)-1 >= count })
	return count + int64(below)
}

func (l *Log) logOf(key int32) int32 {
	if l.allKeys {
		return 0
	}
	return key
}

// addLog adds the log of an oracle, if it is of use for v. It adds an omission if the gaps cannot be the condition that
// the oracle has made them.
func (r *Rules) addLog(log Log, v *history.View, allKeys bool) {
	isCondition := log.OwnPositions
	isOutOfRange := func(position int64) bool { return position != InNever && max(position, -position) > maxPosition }
	var obstacle string
	switch {
	case log.free != nil: // it was sliced from other Rules, which know more of the log
		r.Logs = append(r.Logs, log)
	case !slices.Contains(v.Info, true):
	case v.Read == nil:
		obstacle = "the model does not say which operations are reads"
	case slices.ContainsFunc(log.Position, isOutOfRange):
		obstacle = "some positions do not fit in 60 bits"
	case log.findFreePositions(v, allKeys):
		r.Logs = append(r.Logs, log)
		if !log.OwnPositions {
			obstacle = "two completed writes share a position"
		}
	}
	if isCondition && obstacle != "" {
		r.OmitFrom(GapsStatement, "%s, so the gaps in the log are not used", obstacle)
	}
}

// findFreePositions sets the private fields. It reports false if the log is of no use for v, because no write is
// pending.
func (l *Log) findFreePositions(v *history.View, allKeys bool) bool {
	l.allKeys = allKeys
	l.needs = make([]Need, v.N)
	var writes []int32 // the completed ones that have a position
	for op := range int32(v.N) {
		position := l.Position[op]
		switch {
		case v.Read[op]:
		case !v.Info[op] && position != InNever:
			writes = append(writes, op)
		// The parts of one pending operation may share a position.
		case v.Info[op] && !l.isExempt(op) && !hasSibling(v, op):
			l.needs[op] = NeedsAny
			if l.MayShare != nil && l.MayShare(op) {
				l.needs[op] = NeedsShared
			}
		}
	}
	if !slices.ContainsFunc(l.needs, Need.IsForFreePosition) {
		return false
	}
	SortBy(writes, l.Position)
	byLog := algo.Group(max(1, len(v.KeyName)), writes, func(op int32) int32 { return l.logOf(v.Key[op]) })
	for log := range byLog.Len() {
		l.occupied = append(l.occupied, l.occupy(v, byLog.Of(log)))
	}
	l.free = slices.Repeat([]int64{InNever}, v.N)
	guess := 0
	for op, position := range l.Position {
		if position != InNever && !v.Info[op] {
			occupied := l.occupied[l.logOf(v.Key[op])]
			guess = algo.CountLess(occupied, min(guess, len(occupied)), position+1)
			l.free[op] = position - int64(guess)
		}
	}
	return true
}

// occupy returns the positions that the writes of one log certainly occupy. The writes are sorted by position.
func (l *Log) occupy(v *history.View, writes []int32) (occupied []int64) {
	owner := int32(-1) // the last write that occupies its position
	for i, op := range writes {
		position := l.Position[op]
		switch {
		case l.isExempt(op):
		case l.MayBeIdle != nil && l.MayBeIdle[op]:
			isShared := i > 0 && l.Position[writes[i-1]] == position ||
				i+1 < len(writes) && l.Position[writes[i+1]] == position
			if !isShared || l.NoBatches && !hasSibling(v, op) {
				l.needs[op] = NeedsOwnIfChanging
			}
		case owner < 0 || l.Position[owner] != position:
			owner = op
			occupied = append(occupied, position)
		case !v.Siblings(owner, op):
			l.OwnPositions = false // the store writes in batches
		}
	}
	for _, op := range writes {
		if l.needs[op] != NeedsOwnIfChanging {
			continue
		}
		if _, isTaken := slices.BinarySearch(occupied, l.Position[op]); isTaken {
			l.needs[op] = NeedsNoChange
		}
	}
	return occupied
}

func (l *Log) isExempt(op int32) bool { return l.Exempt != nil && l.Exempt(op) }

// hasSibling reports whether op is one of several parts of a recorded operation. The parts stand next to each other.
func hasSibling(v *history.View, op int32) bool {
	return op > 0 && v.Siblings(op-1, op) || int(op)+1 < v.N && v.Siblings(op, op+1)
}

// slice returns the Log of the operations keep. The positions of all other writes stay occupied.
func (l Log) slice(keep []int32) Log {
	sliced := Log{OwnPositions: l.OwnPositions, allKeys: l.allKeys, occupied: l.occupied}
	sliced.Position = pick(l.Position, keep)
	sliced.free = pick(l.free, keep)
	sliced.needs = pick(l.needs, keep)
	if l.Describe != nil {
		sliced.Describe = func(op int32) string { return l.Describe(keep[op]) }
	}
	return sliced
}
