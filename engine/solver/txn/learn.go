package txn

// This file is the engine of the searches in serial.go, parallel.go and choose.go. They supply
// clauses and decisions, and it draws the consequences.
//
// It is conflict-driven clause learning (Marques-Silva and Sakallah, 1999) over the variables "a
// comes before b". Orders are total, so the negation is "b comes before a". Each assigned variable
// is an arc of the graph, and a cycle is the clause that one of its arcs points the other way. For
// example, with the arc from b to a in the graph, deciding "a before c" and then "c before b"
// closes a cycle. The learned clause is "c before a, or b before c", and the second decision is
// reversed.
//
// Learned clauses follow by resolution. So if the caller's clauses hold in every legal order, a
// conflict that rests on no decision shows that there is no legal order. Propagation looks at a
// clause only when one of two watched literals becomes false (Moskewicz et al., "Chaff", 2001). In
// this file, a level is not an isolation level, but a decision together with its consequences. The
// worst case is exponential.

import (
	"slices"

	"pinyon/internal/invariant"
)

// literal is twice the number of a variable, plus one if it is negated.
type literal int32

func (l literal) not() literal { return l ^ 1 }

// variable is a proposition, with the details of its assignment.
type variable struct {
	// The variable says that node a comes before node b. If they are equal, it is not about order,
	// but about the source of a read.
	a, b int32
	// level is the number of decisions that had been made when it was assigned.
	level int
	// reason is the clause that implied its value, or nil for a decision.
	reason *clause
	// marked is used only within learn.
	marked bool
}

// clause says that one of its literals is true. The first two are watched. The other fields only
// serve to explain a violation.
type clause struct {
	literals []literal
	// txns are the transactions that it rests on.
	txns []int32
	// arcs is the cycle that it rules out, if any.
	arcs []arc
	// parents are the clauses that it was resolved from, if it was learned.
	parents []*clause
}

// learner holds the clauses and the current assignment.
type learner struct {
	*graph
	variables []variable
	// pairs has the literal "a comes before b" for each pair with a < b that has a variable.
	pairs map[[2]int32]literal
	// isTrue says, by literal, that it is assigned true.
	isTrue []bool
	// watches lists, by literal, the clauses that watch it.
	watches [][]*clause
	// trail has the true literals, in the order of their assignment.
	trail []literal
	// decisions has the index in trail of each decision.
	decisions []int
	// applied is how many literals of trail have been propagated, and so are in the graph.
	applied int
}

// Estimated sizes in bytes: of a variable, a clause, one entry of a list in a clause, and an
// inference (events.go).
const variableBytes, clauseBytes, entryBytes, inferenceBytes = 200, 200, 12, 48

// newVariable returns the positive literal of a new variable "a comes before b".
func (s *learner) newVariable(a, b int32) literal {
	s.variables = append(s.variables, variable{a: a, b: b})
	s.isTrue = append(s.isTrue, false, false)
	s.watches = append(s.watches, nil, nil)
	s.bytes += variableBytes
	return literal(len(s.isTrue) - 2)
}

func (s *learner) variable(l literal) *variable { return &s.variables[l/2] }

// before returns the literal "a comes before b", and makes its variable if that is new.
func (s *learner) before(a, b int32) literal {
	if a > b {
		return s.before(b, a).not()
	}
	l, ok := s.pairs[[2]int32{a, b}]
	if !ok {
		l = s.newVariable(a, b)
		s.pairs[[2]int32{a, b}] = l
	}
	return l
}

// arc returns the arc that l adds to the graph if it is true. ok is false if l is not about order.
func (s *learner) arc(l literal) (a arc, ok bool) {
	v := s.variable(l)
	if l&1 == 1 {
		return arc{from: v.b, to: v.a, why: l}, v.a != v.b
	}
	return arc{from: v.a, to: v.b, why: l}, v.a != v.b
}

// isFalse reports whether l is assigned false.
func (s *learner) isFalse(l literal) bool { return s.isTrue[l.not()] }

func (s *learner) assign(l literal, reason *clause) {
	v := s.variable(l)
	v.level = len(s.decisions)
	v.reason = reason
	s.isTrue[l] = true
	s.trail = append(s.trail, l)
}

// decide makes l true by choice, which starts a new level.
func (s *learner) decide(l literal) {
	s.decisions = append(s.decisions, len(s.trail))
	s.assign(l, nil)
}

// backjump undoes the assignments of the levels above level, and removes their arcs.
func (s *learner) backjump(level int) {
	if level == len(s.decisions) {
		return
	}
	keep := s.decisions[level]
	for i, l := range slices.Backward(s.trail[keep:]) {
		if a, ok := s.arc(l); ok && keep+i < s.applied {
			// An arc that stayed behind would close cycles that no assignment has.
			invariant.Assert(s.into[a.to][len(s.into[a.to])-1] == a, "the arc to take back is the last into its node")
			s.into[a.to] = s.into[a.to][:len(s.into[a.to])-1]
		}
		s.isTrue[l] = false
	}
	s.trail = s.trail[:keep]
	s.decisions = s.decisions[:level]
	s.applied = min(s.applied, keep)
}

// addClause adds a clause that has no true literal. It returns c if all its literals are false. If only
// one is not, it goes back to the level at which that literal follows, and assigns it.
func (s *learner) addClause(c *clause) (conflict *clause) {
	level := func(l literal) int {
		if s.isFalse(l) {
			return s.variable(l).level
		}
		return len(s.decisions) + 1
	}
	ls := c.literals
	// The unassigned literals come first, and then the false ones, the latest first.
	slices.SortStableFunc(ls, func(a, b literal) int { return level(b) - level(a) })
	s.bytes += clauseBytes + entryBytes*int64(len(ls)+len(c.parents))
	if len(ls) > 1 {
		s.watches[ls[0]], s.watches[ls[1]] = append(s.watches[ls[0]], c), append(s.watches[ls[1]], c)
	}
	switch {
	case len(ls) == 0 || s.isFalse(ls[0]):
		return c
	case len(ls) == 1:
		s.backjump(0)
		s.assign(ls[0], c)
	case s.isFalse(ls[1]):
		s.backjump(level(ls[1]))
		s.assign(ls[0], c)
	}
	return nil
}

// propagate draws the consequences of the trail, up to the first conflict.
func (s *learner) propagate() (conflict *clause) {
	for conflict == nil && s.applied < len(s.trail) {
		l := s.trail[s.applied]
		if a, ok := s.arc(l); ok {
			// insert adds the arc and repairs the order, unless the arc would close a cycle.
			if cycle := s.insert(a); cycle != nil {
				s.bytes += clauseBytes + entryBytes*int64(len(cycle))
				return clauseAgainst(cycle)
			}
		}
		s.applied++
		conflict = s.visitWatchers(l.not())
	}
	return conflict
}

// clauseAgainst returns the clause that rules out a cycle: one of its arcs that the search chose is
// reversed.
func clauseAgainst(cycle []arc) *clause {
	c := &clause{arcs: cycle}
	for _, a := range cycle {
		if a.why >= 0 {
			c.literals = append(c.literals, a.why.not())
		}
	}
	return c
}

// visitWatchers visits the clauses that watch l, which has become false. Each moves its watch to
// another literal, or else implies its other watched literal, or is a conflict.
func (s *learner) visitWatchers(l literal) (conflict *clause) {
	kept := s.watches[l][:0]
	s.work += int64(len(s.watches[l]))
	for _, c := range s.watches[l] {
		ls := c.literals
		if ls[0] == l {
			ls[0] = ls[1]
			ls[1] = l
		}
		if conflict == nil && !s.isTrue[ls[0]] {
			switch k := slices.IndexFunc(ls[2:], func(m literal) bool { return !s.isFalse(m) }); {
			case k >= 0:
				ls[1] = ls[2+k]
				ls[2+k] = l
				s.watches[ls[1]] = append(s.watches[ls[1]], c)
				continue
			case s.isFalse(ls[0]):
				conflict = c
			default:
				s.assign(ls[0], c)
			}
		}
		kept = append(kept, c)
	}
	s.watches[l] = kept
	return conflict
}

// learn resolves a conflict until only one literal of its last level is left (the first unique
// implication point), and adds the result, which reverses that literal. It reports false if the
// conflict rests on no decision.
func (s *learner) learn(c *clause) bool {
	s.assertAllFalse(c)
	level := 0
	for _, l := range c.literals {
		level = max(level, s.variable(l).level)
	}
	s.backjump(level)
	if level == 0 {
		s.assertRestsOnNoDecision(c)
		return false
	}
	learned := &clause{}
	pivot := literal(-1)
	// unresolved counts the marked literals of the last level. Each turn takes the latest of them
	// as the pivot, to be replaced by its reason.
	unresolved := 0
	for at := len(s.trail) - 1; ; c = s.variable(pivot).reason {
		learned.parents = append(learned.parents, c)
		for _, l := range c.literals {
			if v := s.variable(l); l != pivot && !v.marked && v.level > 0 {
				v.marked = true
				if v.level == level {
					unresolved++
				} else {
					learned.literals = append(learned.literals, l)
				}
			}
		}
		for !s.variable(s.trail[at]).marked {
			at--
		}
		pivot = s.trail[at]
		s.variable(pivot).marked = false
		unresolved--
		if unresolved == 0 {
			break
		}
	}
	for _, l := range learned.literals {
		s.variable(l).marked = false
	}
	learned.literals = append(learned.literals, pivot.not())
	s.assertAllFalse(learned)
	s.backjump(level - 1)
	s.addClause(learned)
	return true
}

// traceConflict lists the transactions, ascending, and the arcs that a final conflict rests on.
func (s *learner) traceConflict(conflict *clause) (txns []int32, arcs []arc) {
	seen := map[*clause]bool{}
	for queue := []*clause{conflict}; len(queue) > 0; queue = queue[1:] {
		if c := queue[0]; !seen[c] {
			seen[c] = true
			txns = append(txns, c.txns...)
			queue = append(queue, c.parents...)
			arcs = append(arcs, c.arcs...)
			for _, l := range c.literals {
				if s.isFalse(l) {
					queue = append(queue, s.variable(l).reason)
				}
			}
		}
	}
	return sortedTxns(txns), arcs
}
