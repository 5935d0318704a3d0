package jit

// This file places the reads that fit a state. Many configurations have the same state and nearly the same ready reads,
// so the model's answers are cached, for one word of ranks at a time.

import "pinyon/engine/spec"

// answers says what the model makes of 64 reads in one state. A read with neither bit has not been tried, or narrows
// down a state that stands for several.
type answers struct {
	state   int32
	index   int32 // of the word
	illegal uint64
	fitting uint64 // legal, and the state stays the same
}

// answerCache is a hash table in which a new entry replaces the one that it collides with.
type answerCache struct {
	entries []answers
	misses  int
}

// The cache starts small, since most searches are short.
const (
	minCachedAnswers = 1 << 4
	maxCachedAnswers = 1 << 16
)

// get returns the entry for a state and a word of reads. It is valid until the next call.
func (c *answerCache) get(state int32, index int32) *answers {
	if c.misses >= len(c.entries) && len(c.entries) < maxCachedAnswers {
		c.entries = make([]answers, max(minCachedAnswers, 4*len(c.entries)))
	}
	// States that were numbered at about the same time get neighboring entries, so they seldom collide.
	entry := &c.entries[(uint32(state)+mix(index))&uint32(len(c.entries)-1)]
	if entry.state != state || entry.index != index {
		*entry = answers{state: state, index: index}
		c.misses++
	}
	return entry
}

// readyReads returns a word of the reads that are ready at the cursor.
func (s *Search) readyReads(index int32) uint64 {
	return s.at.ofCompleted.ready.Words()[index] & s.reads.Words()[index]
}

// placeReads places every read that fits the state of the cursor, and that no pending operation may still precede.
func (s *Search) placeReads() {
	for before := int32(-1); before != s.at.readCount; { // a read may release one of a lower rank
		before = s.at.readCount
		for i := 0; i < len(s.at.ofCompleted.inUse); i++ {
			s.placeReadsOfWord(s.at.ofCompleted.inUse[i])
		}
	}
}

func (s *Search) placeReadsOfWord(index int32) {
	s.smallSteps++
	reads := s.readyReads(index)
	if reads == 0 {
		return
	}
	known := s.answers.get(s.at.state, index)
	for tried := known.illegal; reads&^tried != 0; {
		x := firstIn(index, reads&^tried)
		bit := uint64(1) << (x % wordBits)
		tried |= bit
		if s.isBlocked(x) {
			continue
		}
		if known.fitting&bit == 0 {
			s.smallSteps++
			state := s.stateFor(s.at.state, x)
			if next := s.step(state, x); len(next) == 0 {
				known.illegal |= bit
			} else if len(next) == 1 && next[0] == state {
				known.fitting |= bit
			}
		}
		if known.fitting&bit != 0 && len(s.overtaken(x)) == 0 {
			s.place(x)
			reads = s.readyReads(index)
		}
	}
}

// possibleOps returns the cursor's completed operations that are ready, except for the reads that are known to be
// illegal. The list is valid until the next call.
func (s *Search) possibleOps() []rank {
	s.possible = s.possible[:0]
	for _, index := range s.at.ofCompleted.inUse {
		ready := s.at.ofCompleted.ready.Words()[index]
		if s.readyReads(index) != 0 {
			ready &^= s.answers.get(s.at.state, index).illegal
		}
		for ; ready != 0; ready &= ready - 1 {
			s.possible = append(s.possible, firstIn(index, ready))
		}
	}
	return s.possible
}

// appendReadMoves appends the steps that placeReads will ask for first.
func (s *Search) appendReadMoves(moves []spec.Move) []spec.Move {
	for _, x := range s.possibleOps() {
		if s.isRead(x) && !s.isBlocked(x) {
			moves = append(moves, s.move(s.at.state, x))
		}
	}
	return moves
}
