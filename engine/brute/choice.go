package brute

import (
	"slices"

	"pinyon/internal/leveldef"
)

// choice is one story of what happened: which updates, and what each read and
// cas saw.
type choice struct {
	*registers
	happened []int32 // updates
	lookers  []int32 // those for which saw is chosen so far
	saw      map[int32]int32
}

// some makes a level of a condition on a choice: one choice must meet it. The
// condition must hold for every part of a choice that meets it.
func some(meets func(c *choice) bool) func(r *registers) bool { return someWhole(meets, meets) }

// someWhole is some for a condition that only a whole choice can be asked. part
// holds for every part of a choice that meets it.
func someWhole(part, whole func(c *choice) bool) func(r *registers) bool {
	return func(r *registers) bool {
		return r.someHappened(func(happened []int32) bool {
			c := &choice{registers: r, happened: happened, saw: map[int32]int32{}}
			return c.choose(r.where(func(x int32) bool { return r.looks[x] && c.isThere(x) }), part, whole)
		})
	}
}

// choose tries everything that the lookers of rest may have seen, starting with
// the one that has the fewest candidates.
func (c *choice) choose(rest []int32, part, whole func(c *choice) bool) bool {
	if len(rest) == 0 {
		return whole(c)
	}
	first, fewest := 0, c.candidates(rest[0], part)
	for i := 1; i < len(rest) && len(fewest) > 1; i++ {
		if writes := c.candidates(rest[i], part); len(writes) < len(fewest) {
			first, fewest = i, writes
		}
	}
	others := slices.Concat(rest[:first], rest[first+1:])
	return slices.ContainsFunc(fewest, func(w int32) bool {
		return c.assuming(rest[first], w, func(c *choice) bool { return c.choose(others, part, whole) })
	})
}

// candidates are what x may have seen without breaking part: a write of its
// key, or the initial value, that leaves what x names, and that its own session
// does not do later.
func (c *choice) candidates(x int32, part func(c *choice) bool) (writes []int32) {
	for _, w := range append([]int32{nobody}, c.happened...) {
		if w == x || w != nobody && (c.view.Key[w] != c.view.Key[x] || c.session.Has(x, w)) || !c.fits(x, w) {
			continue
		}
		if c.assuming(x, w, part) {
			writes = append(writes, w)
		}
	}
	return writes
}

// assuming reports whether the choice meets a condition once x saw w.
func (c *choice) assuming(x, w int32, meets func(c *choice) bool) bool {
	c.lookers, c.saw[x] = append(c.lookers, x), w
	ok := !c.spent() && meets(c)
	c.lookers = c.lookers[:len(c.lookers)-1]
	delete(c.saw, x)
	return ok
}

// isThere reports whether x is an operation of this story.
func (c *choice) isThere(x int32) bool { return c.view.Read[x] || slices.Contains(c.happened, x) }

// causality is the closure of the session order and of what was seen.
func (c *choice) causality() (co *leveldef.Relation, acyclic bool) {
	co = leveldef.NewRelation(int(c.n), func(a, b int32) bool {
		if !c.isThere(a) || !c.isThere(b) {
			return false
		}
		w, looked := c.saw[b]
		return c.session.Has(a, b) || looked && w == a
	}).Close()
	return co, c.where(func(x int32) bool { return co.Has(x, x) }) == nil
}

// past lists the writes to x's key that come before x.
func (c *choice) past(x int32, co *leveldef.Relation) []int32 {
	return slices.DeleteFunc(slices.Clone(c.happened), func(w int32) bool {
		return c.view.Key[w] != c.view.Key[x] || !co.Has(w, x)
	})
}

// causal: nothing in the causal past of a read is a later write than what it
// saw.
func causal(c *choice) bool {
	co, acyclic := c.causality()
	return acyclic && c.notOverwritten(co)
}

func (c *choice) notOverwritten(co *leveldef.Relation) bool {
	for _, x := range c.lookers {
		w := c.saw[x]
		for _, other := range c.past(x, co) {
			if other != w && (w == nobody || co.Has(w, other)) {
				return false
			}
		}
	}
	return true
}

// causalConvergence: one order of all writes contains causality, and each read
// saw the last write to its key in its causal past.
func causalConvergence(c *choice) bool {
	co, acyclic := c.causality()
	return acyclic && c.sawLast(co.Has, func(x int32) []int32 { return c.past(x, co) })
}

// sawLast reports whether the writes have an order that contains before and in
// which each looker saw the last of the writes that it knows. There is one
// exactly when the pairs that this requires form no cycle.
func (c *choice) sawLast(before func(a, b int32) bool, knows func(x int32) []int32) bool {
	var must [MaxViewOps][MaxViewOps]bool
	for _, a := range c.happened {
		for _, b := range c.happened {
			must[a][b] = before(a, b)
		}
	}
	for _, x := range c.lookers {
		for _, w := range knows(x) {
			if c.saw[x] == nobody {
				return false
			}
			if w != c.saw[x] {
				must[w][c.saw[x]] = true
			}
		}
	}
	closed := leveldef.NewRelation(int(c.n), func(a, b int32) bool { return must[a][b] }).Close()
	return !slices.ContainsFunc(c.happened, func(w int32) bool { return closed.Has(w, w) })
}

// causalMemory: causal, and for each process the updates in the causal past of
// its last answered operation, together with its own operations, have an order
// that contains causality and is legal. An unanswered operation of its own may
// be left out: nothing that the process knows of comes after it.
func causalMemory(c *choice) bool {
	co, acyclic := c.causality()
	if !acyclic || !c.notOverwritten(co) {
		return false
	}
	for p := range c.view.ProcessName {
		if !c.legalOrder(c.ownView(int32(p), co), co, effective{plain{c.machine}, c.registers}) {
			return false
		}
	}
	return true
}

// effective is an object on which each cas, completed or not, must have its effect.
type effective struct {
	plain
	*registers
}

func (e effective) step(state, x int32) (int32, bool) {
	if e.view.Read[x] && e.values.Observes(x) { // its result names no value, and is not checked
		return state, true
	}
	next, ok := e.Step(state, x)
	return next, ok && (e.view.Read[x] || !e.looks[x] || e.values.Held(state) == e.values.Want(x))
}

// ownView is what process p's order in causal memory is about.
func (c *choice) ownView(p int32, co *leveldef.Relation) []int32 {
	final := nobody // the last answered operation of p
	for x := range c.n {
		if c.view.Process[x] == p && !c.view.Info[x] && (final == nobody || c.session.Has(final, x)) {
			final = x
		}
	}
	return c.where(func(x int32) bool {
		own := c.view.Process[x] == p && !c.view.Info[x]
		return own || final != nobody && slices.Contains(c.happened, x) && co.Has(x, final)
	})
}

var guarantees = []string{"read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"}

// arbitrated: there is an order of all writes that contains hints and what the chosen
// guarantees order, and has each cas after what it saw, such that each read and cas saw
// the last of what it must have seen: what it did see, and the writes that the
// guarantees add. Who saw the initial value must have seen nothing.
// Order leads through reads too, but not through an update that did not happen.
func (c *choice) arbitrated(chosen []string, hints func(a, b int32) bool, reads ReadHints) bool {
	has := func(name string) bool { return slices.Contains(chosen, name) }
	for _, x := range c.lookers {
		namesOther := func(w int32) bool { return w != c.saw[x] && reads.Names(w, x) }
		if reads.Names != nil && c.namesValue(x) && slices.ContainsFunc(c.happened, namesOther) {
			return false
		}
	}
	hinted := leveldef.NewRelation(int(c.n), func(a, b int32) bool {
		source, looked := c.saw[b]
		isOwn := has("read-your-writes") && !c.view.Read[a] && c.view.Read[b] && c.view.Key[a] == c.view.Key[b] &&
			c.session.Has(a, b)
		isSeen := looked && source == a && c.namesValue(b) || isOwn
		mayBeIdle := reads.MayBeIdle != nil && reads.MayBeIdle(a)
		return c.isThere(a) && c.isThere(b) && (hints(a, b) || isSeen && !mayBeIdle)
	}).Close()
	if c.where(func(x int32) bool { return hinted.Has(x, x) }) != nil {
		return false
	}
	return c.sawLast(func(a, b int32) bool {
		w, looked := c.saw[b]
		return looked && w == a || hinted.Has(a, b) ||
			has("monotonic-writes") && c.session.Has(a, b) || has("writes-follow-reads") && c.followsRead(a, b)
	}, func(x int32) (writes []int32) {
		if has("read-your-writes") {
			writes = c.past(x, c.session) // the earlier writes of the process
		}
		if has("monotonic-reads") {
			writes = append(writes, c.ownReads(x)...)
		}
		for _, w := range c.happened {
			isOfKey := !c.view.Info[w] && c.view.Key[w] == c.view.Key[x]
			if reads.Saw != nil && isOfKey && c.namesValue(x) && reads.Saw(w, x) {
				writes = append(writes, w)
			}
		}
		return writes
	})
}

// namesValue reports whether the result of x says which value it saw. Hints restrict only the sources of those.
func (c *choice) namesValue(x int32) bool { return c.values.Demand(x) >= 0 }

// ownReads is what monotonic-reads adds: what the process saw earlier.
func (c *choice) ownReads(x int32) (writes []int32) {
	for _, y := range c.lookers {
		if c.view.Key[y] == c.view.Key[x] && c.session.Has(y, x) && c.saw[y] != nobody {
			writes = append(writes, c.saw[y])
		}
	}
	return writes
}

// followsRead is what writes-follow-reads orders: b's process saw a before it
// wrote b.
func (c *choice) followsRead(a, b int32) bool {
	return slices.ContainsFunc(c.lookers, func(y int32) bool {
		return c.saw[y] == a && c.session.Has(y, b)
	})
}
