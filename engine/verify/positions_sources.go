package verify

// This file says which sources exact positions leave to a read, at the causal levels and in a commit order.

import "slices"

// newSights returns the sights of the history, narrowed by exact positions if the proof follows those.
func (c *weak) newSights() (*sights, error) {
	t, err := newSights(c.subject)
	switch {
	case err != nil || c.file.byPositions == nil:
		return t, err
	case t.view.N > maxHinted:
		return nil, errManyHinted
	}
	v := t.view
	byKey := v.Keys()
	t.narrow = func(x int32, choices []int32) []int32 {
		last := initially // of the completed writes up to the position of x
		for _, w := range byKey[v.Key[x]] {
			if t.rival(w, x) && !v.Info[w] && c.extra(w, x) && (last == initially || c.extra(last, w)) {
				last = w
			}
		}
		return slices.DeleteFunc(choices, func(w int32) bool {
			if w == initially || w == last {
				return w != last
			}
			return c.extra(x, w) || last != initially && (c.extra(w, last) || c.file.hasNoRoom(last, w, x))
		})
	}
	return t, nil
}

// hasNoRoom reports whether the write w needs a free position, and the log has none between two operations.
func (f *File) hasNoRoom(from, w, to int32) bool {
	return slices.ContainsFunc(f.Logs, func(log Log) bool {
		_, before, hasFrom := log.Position(from)
		_, after, hasTo := log.Position(to)
		return log.NeedsFree(w) && hasFrom && hasTo && before == after
	})
}

// mustBeInSnapshot reports whether x has an exact position, and a commits at or before it. p may be nil.
func (p *positioned) mustBeInSnapshot(a, x int32) bool {
	return p != nil && slices.ContainsFunc(p.positions, func(of Positions) bool {
		return of.Precedes(a, x) && of.IsExactRead(x)
	})
}

// isExactRead reports whether x has an exact position. p may be nil.
func (p *positioned) isExactRead(x int32) bool {
	return p != nil && slices.ContainsFunc(p.positions, func(of Positions) bool { return of.IsExactRead(x) })
}

// splitsSnapshot reports whether a commit order has a write without a position after a read with the position of x.
// p may be nil.
func (p *positioned) splitsSnapshot(order []int32, x int32) bool {
	return p != nil && slices.ContainsFunc(p.positions, func(of Positions) bool {
		first := slices.IndexFunc(order, func(read int32) bool {
			distance, ok := p.distance(of, read, x)
			return ok && distance == 0 && of.IsExactRead(read) && of.IsExactRead(x)
		})
		return first >= 0 && slices.ContainsFunc(order[first:], func(w int32) bool {
			return !p.view.Read[w] && !p.hasPosition(w) && p.view.Key[w] == p.view.Key[x]
		})
	})
}
