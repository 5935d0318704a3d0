package jit

// This file follows hard order as operations are placed: which ones become ready, and which pending ones lose their
// chance. Each question takes a short scan of a sorted list, so no edges are stored.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// border stands before and after each group in precedence.sources.
const border rank = -1

// precedence is the part of a clock that leads from its completed operations, or the part from its pending ones.
type precedence struct {
	// sources has the operations that may precede others, by group and then by Out. The predecessors of an operation
	// are a prefix of its group.
	sources []rank
	// highest has, for each index into sources, the greatest rank of the group up to there. If all ranks up to that one
	// are done, a scan backward can stop.
	highest []rank
	// indexOf and lastBefore hold indexes into sources, by rank: that of the operation itself, and that of its last
	// predecessor. Both are 0 if there is none.
	indexOf, lastBefore []int32
	waiting             algo.Lists // the inverse of lastBefore
	groupOf             []int32    // by rank
	mayMiss             int
}

// newPrecedence returns the part of c that leads from the ranks in [from, to), or nil if it is empty.
func (r *ranking) newPrecedence(c Clock, from, to rank) *precedence {
	if !slices.ContainsFunc(r.opAt[from:to], func(op int32) bool { return c.Out[op] != order.OutNever }) {
		return nil
	}
	n := len(r.opAt)
	p := &precedence{
		sources: append(make([]rank, 0, to-from+2), border), highest: append(make([]rank, 0, to-from+2), border),
		indexOf: make([]int32, n), lastBefore: make([]int32, n), groupOf: make([]int32, n), mayMiss: c.MayMiss,
	}
	groupCount := 1
	if c.Within != nil {
		var within []int32
		within, groupCount = c.DenseGroups()
		for x, op := range r.opAt {
			p.groupOf[x] = within[op]
		}
	}
	in := algo.Map(r.opAt, func(op int32) int64 { return c.In[op] })
	// An operation whose Out is below its In would wait for itself. Raising its Out only removes edges, so a violation
	// still holds, and the order of a pass is tested anyway.
	out := algo.Map(r.opAt, func(op int32) int64 { return max(c.In[op], c.Out[op]) })
	groups := algo.GroupIndexes(groupCount, p.groupOf)
	for group := range groups.Len() {
		start := len(p.sources)
		for _, x := range groups.Of(group) {
			if from <= x && x < to && out[x] != order.OutNever {
				p.sources = append(p.sources, x)
			}
		}
		if len(p.sources) > start {
			p.finishGroup(start, groups.Of(group), in, out)
		}
	}
	p.waiting = algo.GroupIndexes(len(p.sources), p.lastBefore)
	return p
}

// finishGroup sorts and indexes the last group of sources, which begins at start. It overwrites members.
func (p *precedence) finishGroup(start int, members []rank, in, out []int64) {
	order.SortBy(p.sources[start:], out)
	for i := start; i < len(p.sources); i++ {
		p.indexOf[p.sources[i]] = int32(i)
		p.highest = append(p.highest, max(p.highest[i-1], p.sources[i]))
	}
	followers := slices.DeleteFunc(members, func(x rank) bool { return in[x] <= out[p.sources[start]] })
	order.SortBy(followers, in)
	last := start
	for _, x := range followers {
		for last+1 < len(p.sources) && out[p.sources[last+1]] < in[x] {
			last++
		}
		p.lastBefore[x] = int32(last)
	}
	p.sources = append(p.sources, border)
	p.highest = append(p.highest, border)
}

// missing counts the sources of a group that are not done, up to the index last. It stops once there are too many.
func (p *precedence) missing(w *window, last int32) (count int) {
	allDoneUpTo := int32(0)
	for i := last; i > allDoneUpTo && p.highest[i] >= w.first && count <= p.mayMiss; i-- {
		if x := p.sources[i]; !w.isDone(x) {
			count++
		} else if p.mayMiss == 0 {
			allDoneUpTo = max(allDoneUpTo, p.lastBefore[x])
		}
	}
	return count
}

// releasedBy returns the operations that p held back until x was placed.
func (p *precedence) releasedBy(w *window, x rank) []rank {
	i := p.indexOf[x]
	// A bound that allows for all sources holds nothing back, and would never end the scans below.
	if i == 0 || p.mayMiss >= len(p.sources) {
		return nil
	}
	// These are the operations that follow x, and now miss exactly as many predecessors as they may.
	missed := p.missing(w, i)
	if missed > p.mayMiss {
		return nil
	}
	from := i
	for i++; p.sources[i] != border; i++ {
		if w.isDone(p.sources[i]) {
			continue
		}
		if missed == p.mayMiss {
			break
		}
		missed++
		from = i
	}
	if missed < p.mayMiss {
		return nil
	}
	return p.waiting.All[p.waiting.From[from]:p.waiting.From[i]]
}

// cursor is the configuration on which the search is working.
type cursor struct {
	summary
	ofCompleted, ofPending window
}

func (s *Search) windowOf(x rank) *window {
	if s.isPending(x) {
		return &s.at.ofPending
	}
	return &s.at.ofCompleted
}

// offer makes x ready, unless something holds it back. The caller knows that passed, which may be nil, does not.
func (s *Search) offer(x rank, passed *precedence) {
	for _, p := range s.afterCompleted {
		if p != passed && p.missing(&s.at.ofCompleted, p.lastBefore[x]) > p.mayMiss {
			return
		}
	}
	if w := s.windowOf(x); !w.isDone(x) && s.In[s.opAt[x]] <= s.lastCall {
		w.setReady(x)
	}
}

// isBlocked reports whether Problem.Before or Problem.MissesTooMany holds x back.
func (s *Search) isBlocked(x rank) bool {
	if s.MissesTooMany != nil && s.MissesTooMany(s.opAt[x], s.isPlaced) {
		return true
	}
	return s.Before != nil && slices.ContainsFunc(s.Before(s.opAt[x]), func(op int32) bool {
		return !s.at.ofCompleted.isDone(s.rankOf[op])
	})
}

// isPlaced reports whether the cursor has placed a completed operation.
func (s *Search) isPlaced(op int32) bool { return s.at.ofCompleted.isDone(s.rankOf[op]) }

// overtaken returns the pending operations that precede x and are not done. The list is valid until the next call.
func (s *Search) overtaken(x rank) []rank {
	s.overtakenOps = s.overtakenOps[:0]
	w := &s.at.ofPending
	for _, p := range s.afterPending {
		for i := p.lastBefore[x]; p.highest[i] >= w.first; i-- {
			if !w.isDone(p.sources[i]) {
				s.overtakenOps = append(s.overtakenOps, p.sources[i])
			}
		}
	}
	return s.overtakenOps
}

// place moves the cursor past x, but leaves its state to the caller.
func (s *Search) place(x rank) {
	for _, y := range s.overtaken(x) {
		s.assertPrecedes(y, x)
		s.at.ofPending.setDone(y)
		s.hasOvertaken = true
	}
	s.count(x)
	if s.isPending(x) {
		return
	}
	for _, p := range s.afterCompleted {
		for _, y := range p.releasedBy(&s.at.ofCompleted, x) {
			s.offer(y, p)
		}
	}
}

// count adds x to the placed operations of the cursor.
func (s *Search) count(x rank) {
	s.windowOf(x).setDone(x)
	switch {
	case s.isPending(x):
		s.at.pendingCount++
		s.at.lastPending = s.at.writeCount
	case s.isRead(x):
		s.at.readCount++
	default:
		s.at.writeCount++
		s.at.lateness += x + s.callsBefore[s.opAt[x]]
		s.at.writesHash += mix(x)
	}
}

// standsFor reports whether any order that goes on with y could as well go on with x, and have y in the place of x.
// Both must be ready, and both completed or both pending.
func (s *Search) standsFor(x, y rank) bool {
	if s.classOf(x) != s.classOf(y) || s.keyOf(x) != s.keyOf(y) {
		return false
	}
	clocks := s.afterCompleted
	if s.isPending(x) {
		clocks = s.afterPending
	} else if s.Before != nil || s.MissesTooMany != nil {
		return false
	}
	for _, p := range clocks {
		precedesAsMuch := p.indexOf[x] > 0 && p.indexOf[x] < p.indexOf[y] && p.groupOf[x] == p.groupOf[y]
		if p.indexOf[y] > 0 && !precedesAsMuch {
			return false
		}
	}
	return len(s.overtaken(x)) == 0
}
