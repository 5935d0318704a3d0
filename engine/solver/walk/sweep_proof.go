package walk

// This file says why a sweep has found a result impossible.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// maxListed limits the values that a proof lists, and the writes that it shows.
const maxListed = 6

// proof returns the proof that chain[failed] fits none of the values. chain[settled] has left only one value, unless
// settled is -1. The result is nil if the operation is impossible by itself, since the log then explains nothing.
func (s *sweep) proof(settled, failed int) *spec.Proof {
	if _, isLegal := s.apply(anyValue, s.chain[failed]); !isLegal {
		return nil
	}
	var text string
	var shown []int32
	switch c := s.content.(type) {
	case container:
		text, shown = s.describeNext(c)
	case member:
		text, shown = s.describeMember(failed)
	case number:
		text, shown = s.describeNumber(c, failed)
	}
	culprit := s.chain[failed].op()
	text = "in the order that the hints give, " + text + "."
	// The reader needs the room since the last operation which shows the value, not since the last which implies it.
	for settled > 0 && len(shown) > 0 && s.rank[s.chain[settled].op()] > s.rank[shown[0]] && !s.isContainer() {
		settled--
	}
	if settled >= 0 {
		since := s.chain[settled].op()
		shown = append(shown, since)
		text += s.describeRoom(s.chain[settled : failed+1])
	} else {
		text += " That allows for pending writes at all free positions of the log"
	}
	return &spec.Proof{
		Kind:  spec.ProofExhausted,
		Ops:   append([]int32{culprit}, algo.SortedSet(shown)...),
		Words: text,
	}
}

// describeRoom returns a sentence about the free positions within a part of the chain.
func (s *sweep) describeRoom(part []visit) string {
	between := fmt.Sprintf("between %s and %s", s.where(part[0].op()), s.where(part[len(part)-1].op()))
	var room int64
	for i, v := range part[1:] {
		room += s.roomBefore(v, s.log.FreeUpTo(part[i].op()))
	}
	if room == 0 {
		return " The log has no free position for a pending write " + between
	}
	return fmt.Sprintf(" That allows for pending writes, for which the log has %s %s",
		phrase.Count(int(room), "free position"), between)
}

func (s *sweep) where(op int32) string {
	if s.log.Describe == nil {
		return fmt.Sprintf("position %d", s.log.Position[op])
	}
	return s.log.Describe(op)
}

// describeNext says which elements can come out next, and returns their additions.
func (s *sweep) describeNext(c container) (text string, shown []int32) {
	additions := algo.SortedSet(algo.Map(s.values, func(value int64) int32 { return c.next(value).op }))
	choices := algo.Map(additions, func(op int32) string {
		if op == noElement.op {
			return "none"
		}
		return "the one added at " + s.where(op)
	})
	shown = slices.DeleteFunc(additions, func(op int32) bool { return op == noElement.op })
	text = "the next element must then be " + oneOf(choices) + ", apart from elements that pending writes add"
	return text, shown[:min(len(shown), maxListed)]
}

// describeMember says whether the element is present, and returns its last write.
func (s *sweep) describeMember(failed int) (text string, shown []int32) {
	state := [...]string{"absent", "present"}[s.values[0]]
	for _, v := range slices.Backward(s.chain[:failed]) {
		if v.writes() {
			text = fmt.Sprintf("the element of the write at %s must then be %s", s.where(v.op()), state)
			return text, []int32{v.op()}
		}
	}
	return "an element must then be " + state + ", contrary to this result", nil
}

// describeNumber lists the values. It returns the last operation that shows the value, and the last writes after that.
func (s *sweep) describeNumber(n number, failed int) (text string, shown []int32) {
	for _, v := range slices.Backward(s.chain[:failed]) {
		showsValue := slices.ContainsFunc(v, func(u use) bool { return u.verb != adds })
		if showsValue || len(shown) < maxListed {
			shown = slices.Insert(shown, 0, v.op())
		}
		if showsValue {
			break
		}
	}
	choices := algo.Map(s.values, func(value int64) string { return strconv.FormatInt(value, 10) })
	return phrase.Printable(n.name) + " must be " + oneOf(choices) + " just before this operation", shown
}

func oneOf(choices []string) string {
	if len(choices) > maxListed {
		return fmt.Sprintf("one of %d possibilities, from %s to %s", len(choices), choices[0], choices[len(choices)-1])
	}
	return strings.Join(choices, " or ")
}
