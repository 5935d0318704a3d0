package verify

// This file tests the groups of operations that must have seen one state, even if an order has writes between them.
// A group meets at a place of the order if all its members fit there together. Where reads narrow the state, the rest
// of the order must go on from what the group has seen. Pairs would not do: a state that is partly unknown may fit any
// two of three results that contradict each other.
//
// Another operation may keep a member from reaching that place. positions_doubts.go looks for those.

import (
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

func (r *replay) root(op int32) int32 {
	if _, isKnown := r.sameAs[op]; !isKnown {
		r.sameAs[op] = op
	}
	for r.sameAs[op] != op {
		r.sameAs[op] = r.sameAs[r.sameAs[op]]
		op = r.sameAs[op]
	}
	return op
}

// join puts two operations into one group, whose root is the member that comes first in the order.
func (r *replay) join(a, b int32) {
	first := r.root(a)
	second := r.root(b)
	if r.index[second] < r.index[first] {
		first, second = second, first
	}
	r.sameAs[second] = first
}

// A branch is one choice of the places at which the groups so far have met.
type branch struct {
	state int32
	open  []int32 // the roots of the groups that have begun, and not met yet
}

// keyGroups has the groups of one key.
type keyGroups struct {
	*replay
	members map[int32][]int32 // by root, in the order
	// writes counts, for each place among the operations of the key, the writes up to there.
	writes []int
	// deadlines has, by root, the place before the first pending write after which the group may be unable to meet.
	deadlines map[int32]int
}

// groupsMeet reports whether each group of a key can meet, at the earliest just before its first member, and at the
// latest before the write that follows its last. It sets the doubt if a group meets only after its deadline, or has an
// obstacle.
func (r *replay) groupsMeet(key int32) bool {
	g := r.groupsOf(key)
	if g.hasObstacle(key) {
		r.doubt = doubtOfObstacle
	}
	// To try every place takes quadratic time, and only helps if the order of the reads matters.
	isBesideWrite := func(place int) bool {
		return place == 0 || place+1 == len(g.writes) || g.writes[place-1] != g.writes[place+1]
	}
	meet := func() bool { return g.meetAt(key, isBesideWrite) || g.meetAt(key, func(int) bool { return true }) }
	g.deadlines = g.findDeadlines(key)
	if meet() {
		return true
	}
	if len(g.deadlines) == 0 {
		return false
	}
	// The verifier has no rule for whether the pending writes could stand elsewhere.
	g.deadlines = nil
	if !meet() {
		return false
	}
	r.doubt = doubtOfObstacle
	return true
}

// meetAt is groupsMeet for the places before the first members, and those that isTried selects. The latter must include
// each group's last chance.
func (g *keyGroups) meetAt(key int32, isTried func(place int) bool) bool {
	r := g.replay
	branches := []branch{{state: r.machine.Init(key)}}
	alone := branches[0].state // the state without any meeting
	for place, op := range r.ops[key] {
		_, isLegal := r.machine.Step(alone, op)
		alone = r.after[op].state
		if g.members[op] != nil {
			for i := range branches {
				branches[i].open = append(slices.Clip(branches[i].open), op)
			}
			branches = g.withMeetings(branches, place) // the others may also stand just before op
		}
		if isLegal { // otherwise op is a read at a level that lets it return anything
			branches = r.stepBranches(branches, op)
		}
		if !isTried(place) {
			continue
		}
		isOverdue := func(root int32) bool { return g.isLastChance(root, place) }
		branches = slices.DeleteFunc(g.withMeetings(branches, place), func(b branch) bool {
			return slices.ContainsFunc(b.open, isOverdue)
		})
	}
	return len(branches) > 0
}

func (r *replay) stepBranches(branches []branch, op int32) (next []branch) {
	for _, b := range branches {
		if state, fits := r.machine.Step(b.state, op); fits {
			next = append(next, branch{state, b.open})
		}
	}
	return next
}

func (r *replay) groupsOf(key int32) *keyGroups {
	g := &keyGroups{replay: r, members: map[int32][]int32{}}
	writes := 0
	for _, op := range r.ops[key] {
		if !r.view.Read[op] {
			writes++
		}
		g.writes = append(g.writes, writes)
		if _, isMember := r.sameAs[op]; isMember {
			g.members[r.root(op)] = append(g.members[r.root(op)], op)
		}
	}
	return g
}

// isLastChance reports whether a group can meet no later than at this place.
func (g *keyGroups) isLastChance(root int32, place int) bool {
	if deadline, hasDeadline := g.deadlines[root]; hasDeadline {
		return place >= deadline
	}
	last := g.members[root][len(g.members[root])-1]
	return place+1 == len(g.writes) || g.writes[place+1] > g.writes[g.index[last]]
}

// withMeetings returns the branches that result if any of the open groups meet at a place.
func (g *keyGroups) withMeetings(pending []branch, place int) (branches []branch) {
	isSeen := map[string]bool{}
	for ; len(pending) > 0; pending = pending[1:] {
		b := pending[0]
		// A meeting that leaves the state as it is can do no harm.
		b.open = slices.DeleteFunc(slices.Clone(b.open), func(root int32) bool {
			state, ok := g.meet(root, b.state, place)
			return ok && state == b.state
		})
		text := fmt.Sprint(b)
		if isSeen[text] {
			continue
		}
		isSeen[text] = true
		for i, root := range b.open {
			if state, ok := g.meet(root, b.state, place); ok {
				pending = append(pending, branch{state, slices.Concat(b.open[:i], b.open[i+1:])})
			}
		}
		branches = append(branches, b)
	}
	return branches
}

// meet returns the state after a group has met at a place.
func (g *keyGroups) meet(root, state int32, place int) (_ int32, ok bool) {
	var visitors []int32
	states := []int32{state} // before each of the visitors, and after the last
	for _, visitor := range g.movedTo(place, root) {
		if g.isWeak && g.view.Read[visitor] && g.seesOwnFuture(visitor, place) {
			return state, false
		}
		// The order matters to a cache, which may hit before a miss, but not after.
		at := len(visitors)
		for ; at > 0; at-- {
			if _, fits := g.look(states[at], visitor); fits {
				break
			}
		}
		visitors = slices.Insert(visitors, at, visitor)
		states = states[:at+1]
		for _, op := range visitors[at:] {
			next, fits := g.look(states[len(states)-1], op)
			if !fits {
				return state, false
			}
			states = append(states, next)
		}
	}
	return states[len(visitors)], true
}

// seesOwnFuture reports whether the last write up to a place is one that the process of the read makes later.
func (g *keyGroups) seesOwnFuture(read int32, place int) bool {
	last, _ := slices.BinarySearch(g.writes, g.writes[place])
	write := g.ops[g.view.Key[read]][last]
	return !g.view.Read[write] && leveldef.Session(g.view, read, write)
}

// movedTo returns the operations that must go to a place if a group meets there: its members, and the earlier reads
// that must see a member. A read that no write separates from the place stays where it is.
func (g *keyGroups) movedTo(place int, root int32) []int32 {
	members := g.members[root]
	moved := slices.Clone(members)
	for _, member := range members {
		for _, read := range g.seenBy[member] {
			if g.index[read] < place {
				moved = append(moved, read)
			}
		}
	}
	stays := func(op int32) bool { return g.view.Read[op] && g.writes[g.index[op]] == g.writes[place] }
	return slices.DeleteFunc(moved, stays)
}

// look steps an operation that must leave the object as it is.
func (r *replay) look(state, op int32) (next int32, fits bool) {
	next, fits = r.machine.Step(state, op)
	if r.view.Read[op] {
		return next, fits
	}
	return state, fits && spec.MayLeaveUnchanged(r.machine, state, op, next)
}
