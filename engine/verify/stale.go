package verify

// This file checks counterexamples at the level max-staleness, for checker.core. The level bounds what a read may
// miss among the writes that returned before the read was called: fewer than Missing such writes, and none that is
// Overdue, which means that it returned more than the time bound before the call.
//
// A counterexample is a few operations of one key, and is of one of two kinds:
//
//   - It has a read that breaks the bound whichever write it saw (alwaysStale).
//   - It has writes of which none can be the first in the order (noWriteCanBeFirst).

import (
	"context"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// staleCounterexample is a counterexample under check. Its piece holds all operations of the key, and operations
// are identified by their positions in that piece.
type staleCounterexample struct {
	piece *piece
	// reads and writes are the operations of the counterexample.
	reads, writes []int32
	valueRead     []int32 // by operation: the token of the value that it requires; -1 if the model does not say
	valueWritten  []int32 // by operation: the token of the value that it writes; -1 if the model does not say
	// initial is the token of the initial value, or -1 if that is unknown.
	initial int32
	// mayHaveNoEffect reports whether w is a conditional write whose result does not show that its condition held.
	mayHaveNoEffect func(w int32) bool
}

// refutesBound reports whether the counterexample core shows that a key breaks the bound of max-staleness. members
// are all operations of the key. Both hold positions in the whole history.
func (c *checker) refutesBound(core, members []int32) bool {
	// No read can miss a rewrite. To take it for a read puts nothing more before a write, and only such
	// pairs are used here. So a violation remains one.
	v := c.subject.View.Slice(members).WithRewritesAsReads()
	if v.OnDemand { // a write that the read has missed may have changed only other keys
		return false
	}
	if c.Kind() != leveldef.MaxStale || slices.ContainsFunc(v.Key, func(k int32) bool { return k != v.Key[0] }) {
		return false
	}
	unknown := slices.Repeat([]int32{-1}, v.N)
	s := &staleCounterexample{
		piece:           &piece{Definition: c.Definition, view: v},
		valueRead:       unknown,
		valueWritten:    unknown,
		initial:         -1,
		mayHaveNoEffect: func(int32) bool { return false },
	}
	s.piece.extra = func(a, b int32) bool { return c.extra != nil && c.extra(members[a], members[b]) }
	m := c.subject.Machine(context.Background(), v, false)
	if t := spec.CapabilitiesOf(m).Tokens; t != nil {
		// valueRead has Want for an update, and Demand for a read.
		s.valueRead, s.valueWritten = spec.TokenColumns(t, v)
		s.mayHaveNoEffect = func(w int32) bool { return s.valueRead[w] >= 0 && t.Demand(w) < 0 }
		// A model that Learns does not know the initial value.
		if !c.subject.Learns {
			s.initial = t.Held(m.Init(v.Key[0]))
		}
	}
	for x, op := range members {
		if inCore := slices.Contains(core, op); inCore && v.Read[x] {
			s.reads = append(s.reads, int32(x))
		} else if inCore {
			s.writes = append(s.writes, int32(x))
		}
	}
	return slices.ContainsFunc(s.reads, s.alwaysStale) || s.noWriteCanBeFirst()
}

// precedes reports whether the level or the hints put a before b.
func (s *staleCounterexample) precedes(a, b int32) bool {
	return s.piece.Holds(s.piece.view, a, b) || a != b && s.piece.extra(a, b)
}

// sources lists every update of the key that the read r may have seen. The list includes the constant initially if
// r may have seen the initial value.
func (s *staleCounterexample) sources(r int32) (list []int32) {
	may := func(value int32) bool { return value < 0 || s.valueRead[r] < 0 || value == s.valueRead[r] }
	if may(s.initial) {
		list = append(list, initially)
	}
	for w := range int32(s.piece.view.N) {
		mayUpdate := !s.piece.view.Read[w] && (s.piece.view.Idle == nil || !s.piece.view.Idle[w])
		// leveldef.Before(v, a, b) reports whether a returned before b was called.
		if mayUpdate && may(s.valueWritten[w]) && !leveldef.Before(s.piece.view, r, w) {
			list = append(list, w)
		}
	}
	return list
}

// tooStale reports whether the read r breaks the bound if it misses the writes of the counterexample for which
// missed returns true.
func (s *staleCounterexample) tooStale(r int32, missed func(w int32) bool) bool {
	var acknowledged []int32
	for _, w := range s.writes {
		if leveldef.Before(s.piece.view, w, r) && missed(w) {
			acknowledged = append(acknowledged, w)
			if s.piece.Overdue(s.piece.view, w, r) {
				return true
			}
		}
	}
	return s.piece.Missing > 0 && s.piece.VersionsBehind(s.piece.view, r, acknowledged) >= s.piece.Missing
}

// alwaysStale reports whether r breaks the bound whichever source it had. The read misses each write that must
// follow the read, and each write that must follow its source and certainly had an effect.
func (s *staleCounterexample) alwaysStale(r int32) bool {
	return !slices.ContainsFunc(s.sources(r), func(source int32) bool {
		return !s.tooStale(r, func(w int32) bool {
			return s.precedes(r, w) || !s.mayHaveNoEffect(w) && (source == initially || s.precedes(source, w))
		})
	})
}

// noWriteCanBeFirst reports whether every write w of the counterexample took effect, and yet cannot be the first
// of these writes. Either another write must precede w, or a read of w, which would miss all the other writes,
// would break the bound.
func (s *staleCounterexample) noWriteCanBeFirst() bool {
	// readers lists, by write, the reads that can have no other source.
	readers := map[int32][]int32{}
	for _, r := range s.reads {
		if from := s.sources(r); len(from) == 1 {
			readers[from[0]] = append(readers[from[0]], r)
		}
	}
	for _, w := range s.writes {
		mustPrecede := func(u int32) bool {
			readBefore := func(r int32) bool { return s.precedes(r, w) }
			return u != w && (s.precedes(u, w) || slices.ContainsFunc(readers[u], readBefore))
		}
		stale := func(r int32) bool { return s.tooStale(r, func(u int32) bool { return u != w }) }
		// A pending write certainly took effect only if somebody read it.
		certain := s.piece.view.Info[w] && readers[w] != nil || !s.piece.view.Info[w] && !s.mayHaveNoEffect(w)
		if !certain || !slices.ContainsFunc(s.writes, mustPrecede) && !slices.ContainsFunc(readers[w], stale) {
			return false
		}
	}
	return len(s.writes) > 0
}
