package order

import (
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Slice returns the rules restricted to the operations keep, which become
// 0..len(keep)-1 in the View v.
func (r *Rules) Slice(keep []int32, v *history.View) *Rules {
	sliced := &Rules{View: v, Hard: sliceAll(r.Hard, keep), Soft: sliceAll(r.Soft, keep)}
	sliced.Findings = r.sliceFindings(keep)
	sliced.Numberings = algo.Map(r.Numberings, func(n Numbering) Numbering { return n.slice(keep) })
	sliced.Logs = algo.Map(r.Logs, func(log Log) Log { return log.slice(keep) })
	return sliced
}

// sliceFindings keeps the findings all of whose operations are kept.
func (r *Rules) sliceFindings(keep []int32) (kept []Finding) {
	if len(r.Findings) == 0 {
		return nil
	}
	at := make(map[int32]int32, len(keep))
	for j, i := range keep {
		at[i] = int32(j)
	}
	for _, f := range r.Findings {
		ops, all := make([]int32, len(f.Ops)), true
		for k, x := range f.Ops {
			j, ok := at[x]
			ops[k], all = j, all && ok
		}
		if all {
			f.Ops = ops
			f.Measure = nil // it would return an operation of the whole
			kept = append(kept, f)
		}
	}
	return kept
}

func sliceAll(sources []Source, keep []int32) []Source {
	out := make([]Source, len(sources))
	for i, s := range sources {
		out[i] = s
		out[i].function = nil // it takes the positions of the whole
		out[i].onAllKeys = nil
		out[i].Positions = s.Positions.slice(keep)
		out[i].Starts = s.Starts.slice(keep)
		if s.seenBy != nil {
			out[i] = out[i].SeenBy(func(op int32) bool { return (*s.seenBy)(keep[op]) })
		}
		// Clocks and edges keep their forms, because some solvers take no other.
		switch relation := s.Relation.(type) {
		case *Clock:
			out[i].Relation = relation.slice(keep)
		case *Edges:
			out[i].Relation = relation.slice(keep)
		default:
			out[i].Relation = &part{s.Relation, keep}
		}
	}
	return out
}

func (c *Clock) slice(keep []int32) *Clock {
	d := &Clock{Name: c.Name, Out: pick(c.Out, keep), Within: pick(c.Within, keep)}
	if d.In = d.Out; len(keep) > 0 && &c.In[0] != &c.Out[0] {
		d.In = pick(c.In, keep)
	}
	d.Reason = func(a, b int32) string { return c.Why(keep[a], keep[b]) }
	return d
}

func (e *Edges) slice(keep []int32) Relation {
	at := make(map[int32]int32, len(keep))
	for j, i := range keep {
		at[i] = int32(j)
	}
	var pairs [][2]int32
	for from, a := range keep {
		for _, b := range e.To[a] {
			if to, isKept := at[b]; isKept {
				pairs = append(pairs, [2]int32{int32(from), to})
			}
		}
	}
	sliced, err := NewEdges(len(keep), pairs, func(a, b int32) string { return e.Why(keep[a], keep[b]) })
	if err != nil { // e was not made by NewEdges, and orders an operation before itself
		return &part{e, keep}
	}
	return sliced
}

// pick returns the entries of a column for the operations keep, or nil if the column is nil.
func pick[T any](column []T, keep []int32) []T {
	if column == nil {
		return nil
	}
	picked := make([]T, len(keep))
	for j, i := range keep {
		picked[j] = column[i]
	}
	return picked
}

// part is a relation seen through a choice of operations.
type part struct {
	whole Relation
	keep  []int32
}

func (p *part) Precedes(a, b int32) bool { return p.whole.Precedes(p.keep[a], p.keep[b]) }
func (p *part) Why(a, b int32) string    { return p.whole.Why(p.keep[a], p.keep[b]) }
