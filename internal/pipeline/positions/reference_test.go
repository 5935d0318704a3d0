package positions

// This file is the reference. It tries every order of the writes, with every position for those that report none, and
// every version for the reads that report none. Unlike the checker, it never puts the reads into that order.

import (
	"slices"
	"strings"
)

// initial is the source of a read that saw no write.
const initial = -1

// An execution is one guess at what happened. Operations are indexes into ops, which is in the order of each session.
type execution struct {
	store
	level    string
	ops      []operation
	writes   []int // those that took effect, in their order
	position []int // by write
	source   []int // by read
}

func allows(s store, level string, ops []operation) bool {
	e := &execution{store: s, level: level, ops: ops, position: make([]int, len(ops)), source: make([]int, len(ops))}
	return e.orderWrites()
}

func (e *execution) rank(write int) int { return slices.Index(e.writes, write) }

func (e *execution) orderWrites() bool {
	isComplete := true
	for w, o := range e.ops {
		if o.isRead || e.rank(w) >= 0 {
			continue
		}
		isComplete = isComplete && o.isPending
		lowest := -len(e.ops) // nothing says where the log begins
		for _, earlier := range e.writes {
			if e.logOf(e.ops[earlier].key) == e.logOf(o.key) {
				lowest = e.position[earlier]
			}
		}
		if !e.sharesPositions {
			lowest++
		}
		if !o.isPending && o.position < lowest {
			return false
		}
		for position := lowest; position <= len(e.ops)+2; position++ {
			if o.position != position && (o.position != noHint || lowest < position && position <= 0) {
				continue
			}
			e.position[w] = position
			e.writes = append(e.writes, w)
			if e.orderWrites() {
				return true
			}
			e.writes = e.writes[:len(e.writes)-1]
		}
	}
	return isComplete && e.chooseSources(0)
}

// chooseSources gives a source to each read from r on.
func (e *execution) chooseSources(r int) bool {
	if r == len(e.ops) {
		return e.keepsGuarantees() && (!strings.HasPrefix(e.level, "causal") || e.isCausal())
	}
	read := e.ops[r]
	if !read.isRead {
		return e.chooseSources(r + 1)
	}
	sources := []int{initial}
	for _, w := range e.writes {
		switch {
		case e.ops[w].key != read.key:
		case read.position == noHint:
			sources = append(sources, w)
		case e.position[w] <= read.position:
			sources[0] = w
		}
	}
	return slices.ContainsFunc(sources, func(w int) bool {
		e.source[r] = w
		fits := w == initial && read.fits(0) || w != initial && read.fits(e.ops[w].value)
		return fits && e.chooseSources(r+1)
	})
}

func (e *execution) has(guarantee string) bool {
	return e.level == "session" || e.level == "causal-convergence" || strings.Contains(e.level, guarantee)
}

func (e *execution) happened(x int) bool { return e.ops[x].isRead || e.rank(x) >= 0 }

// precedesInSession is for a later operation of the list.
func (o operation) precedesInSession(later operation) bool {
	return o.process == later.process && !o.isPending
}

func (e *execution) keepsGuarantees() bool {
	for b, later := range e.ops {
		for a, earlier := range e.ops[:b] {
			if earlier.precedesInSession(later) && e.happened(b) && !slices.Contains(isolationLevels, e.level) &&
				!e.keepsPair(a, b) {
				return false
			}
		}
	}
	return true
}

// keepsPair is about two operations of one session, of which a is the earlier.
func (e *execution) keepsPair(a, b int) bool {
	earlier := e.ops[a]
	later := e.ops[b]
	switch {
	case later.isRead && earlier.key != later.key:
		return true
	case later.isRead && earlier.isRead:
		return !e.has("monotonic-reads") || e.rank(e.source[a]) <= e.rank(e.source[b])
	case later.isRead:
		return !e.has("read-your-writes") || e.rank(a) <= e.rank(e.source[b])
	case !earlier.isRead:
		return !e.has("monotonic-writes") || e.rank(a) < e.rank(b)
	case !e.has("writes-follow-reads"):
		return e.source[a] != b
	}
	isComparable := earlier.position != noHint && e.logOf(earlier.key) == e.logOf(later.key)
	return e.rank(e.source[a]) < e.rank(b) && (!isComparable || earlier.position < e.position[b])
}

func (e *execution) isCausal() bool {
	past := make([]uint, len(e.ops)) // a set of operations for each
	for range e.ops {
		for b, later := range e.ops {
			for a, earlier := range e.ops {
				if a < b && earlier.precedesInSession(later) || later.isRead && e.source[b] == a {
					past[b] |= past[a] | 1<<a
				}
			}
		}
	}
	for r, read := range e.ops {
		isMissed := func(w int) bool {
			source := e.source[r]
			isLater := source == initial || past[w]&(1<<source) != 0 ||
				e.level == "causal-convergence" && e.rank(w) > e.rank(source)
			return e.ops[w].key == read.key && past[r]&(1<<w) != 0 && isLater
		}
		if past[r]&(1<<r) != 0 || read.isRead && slices.ContainsFunc(e.writes, isMissed) {
			return false
		}
	}
	return true
}
