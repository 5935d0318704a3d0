package jit

// This file places the reads that fit a state. Many configurations have the same state and nearly the same ready reads,
// so the model's answers are cached, for one word of ranks at a time.

import (
	"math/bits"

	"pinyon/engine/spec"
)

// answers says what the model makes of 64 reads in one state. A read with neither bit has not been tried, or narrows
// down a state that stands for several.
type answers struct {
	state   int32
	offset  rank // the read of bit 0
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
func (c *answerCache) get(state int32, offset rank) *answers {
	if c.misses >= len(c.entries) && len(c.entries) < maxCachedAnswers {
		c.entries = make([]answers, max(minCachedAnswers, 4*len(c.entries)))
	}
	// States that were numbered at about the same time get neighboring entries, so they seldom collide.
	entry := &c.entries[(uint32(state)+mix(offset))&uint32(len(c.entries)-1)]
	if entry.state != state || entry.offset != offset {
		*entry = answers{state: state, offset: offset}
		c.misses++
	}
	return entry
}

// readyReads returns the reads in word i of the cursor's ready operations, and the rank of bit 0.
func (s *Search) readyReads(i int) (reads uint64, offset rank) {
	w := &s.at.ofCompleted
	offset = w.offset + rank(i)*wordBits
	return w.ready.Words()[i] & s.reads.Words()[offset/wordBits], offset
}

// placeReads places every read that fits the state of the cursor, and that no pending operation may still precede.
func (s *Search) placeReads() {
	for before := int32(-1); before != s.at.readCount; { // a read may release one of a lower rank
		before = s.at.readCount
		for i := 0; i < len(s.at.ofCompleted.ready.Words()); i++ {
			s.placeReadsOfWord(i)
		}
	}
}

func (s *Search) placeReadsOfWord(i int) {
	s.smallSteps++
	reads, offset := s.readyReads(i)
	if reads == 0 {
		return
	}
	known := s.answers.get(s.at.state, offset)
	for tried := known.illegal; reads&^tried != 0; {
		x := offset + rank(bits.TrailingZeros64(reads&^tried))
		bit := uint64(1) << (x - offset)
		tried |= bit
		if s.isBlocked(x) {
			continue
		}
		if known.fitting&bit == 0 {
			s.smallSteps++
			state := s.objects.stateFor(s.at.state, x)
			if next := s.step(state, x); len(next) == 0 {
				known.illegal |= bit
			} else if len(next) == 1 && next[0] == state {
				known.fitting |= bit
			}
		}
		if known.fitting&bit != 0 && len(s.overtaken(x)) == 0 {
			s.place(x)
			reads, _ = s.readyReads(i)
		}
	}
}

// possibleOps returns the cursor's completed operations that are ready, except for the reads that are known to be
// illegal. The list is valid until the next call.
func (s *Search) possibleOps() []rank {
	s.possible = s.possible[:0]
	for i, ready := range s.at.ofCompleted.ready.Words() {
		reads, offset := s.readyReads(i)
		if reads != 0 {
			ready &^= s.answers.get(s.at.state, offset).illegal
		}
		for ; ready != 0; ready &= ready - 1 {
			s.possible = append(s.possible, offset+rank(bits.TrailingZeros64(ready)))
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
