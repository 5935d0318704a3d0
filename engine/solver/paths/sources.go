package paths

import (
	"slices"
	"sort"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// writers are the writes by value.
type writers struct {
	*register
	begins []int32 // the writes of value v are all[begins[v]:begins[v+1]]; nil: all[v] is the only one, -1: there is none
	all    []int32
	// past is for one interval order, and is made when first needed.
	past *pastWrites
	// So are byIn, which is all with the writes of each value sorted by in, and longest, the greatest out of each and
	// those before it.
	byIn    []int32
	longest []int64
}

func (r *register) newWriters() *writers {
	w := &writers{register: r}
	values := int32(0)
	for _, v := range r.write {
		values = max(values, v+1)
	}
	if w.all = r.onlyWrites(values); w.all != nil {
		return w
	}
	byValue := algo.GroupIndexes(int(values), r.write)
	w.all, w.begins = byValue.All, byValue.From
	return w
}

// onlyWrites are the writes by value; nil where a value has more than one.
func (r *register) onlyWrites(values int32) []int32 {
	only := filled(int(values), -1)
	for x, v := range r.write {
		if v < 0 {
			continue
		}
		if only[v] >= 0 {
			return nil
		}
		only[v] = int32(x)
	}
	return only
}

// written is the list of the writes of a value, by position.
func (w *writers) written(v int32) []int32 {
	if w.begins == nil {
		if int(v) >= len(w.all) || w.all[v] < 0 {
			return nil
		}
		return w.all[v : v+1]
	}
	if int(v) >= len(w.begins)-1 {
		return nil
	}
	return w.all[w.begins[v]:w.begins[v+1]]
}

// over is the write that was invoked last of those that precede x; -1: none
// does, or the order is not one interval order.
func (w *writers) over(x int32) int32 {
	c := w.hard.interval()
	if c == nil {
		return -1
	}
	if w.past == nil {
		ops := algo.Filter(w.v.Positions(), func(y int32) bool { return w.write[y] >= 0 && !w.v.Info[y] })
		order.SortBy(ops, c.Out)
		w.past = &pastWrites{outs: make([]int64, 0, len(ops)), latest: make([]int32, 0, len(ops))}
		for _, y := range ops {
			w.past.add(c, y)
		}
	}
	return w.past.latestBefore(c.In[x])
}

// of finds what x reads from. Where one write leaves its value, that is it,
// whatever the order says: a contradiction is found later, with its reason.
func (w *writers) of(x int32) (from int32, many bool) {
	all := w.written(w.demand[x])
	starts := w.initial == w.demand[x]
	switch {
	case len(all) == 0 && starts:
		return fromStart, false
	case len(all) == 0:
		return fromNobody, false
	case len(all) == 1 && !starts:
		return all[0], false
	}
	from = fromNobody
	over := w.over(x)
	if starts && over < 0 {
		from = fromStart
	}
	for _, y := range w.near(x, over) {
		if y == x || !w.possible(y, x, over) {
			continue
		}
		if from != fromNobody {
			return from, true
		}
		from = y
	}
	return from, false
}

// near narrows the writes of x's value down to a range with all possible ones, so
// that a value that is written often does not take quadratic time.
func (w *writers) near(x, over int32) []int32 {
	c, v := w.hard.interval(), w.demand[x]
	if c == nil || w.begins == nil {
		return w.written(v)
	}
	if w.byIn == nil {
		w.sortByIn(c)
	}
	ops, longest := w.byIn[w.begins[v]:w.begins[v+1]], w.longest[w.begins[v]:]
	to := sort.Search(len(ops), func(i int) bool { return c.In[ops[i]] > c.Out[x] })
	from := sort.Search(to, func(i int) bool { return over < 0 || longest[i] >= c.In[over] })
	return ops[from:to]
}

func (w *writers) sortByIn(c *order.Clock) {
	w.byIn, w.longest = slices.Clone(w.all), make([]int64, 0, len(w.all))
	for v, end := range w.begins[1:] {
		ops, out := w.byIn[w.begins[v]:end], int64(order.InNever)
		order.SortBy(ops, c.In)
		for _, x := range ops {
			out = max(out, c.Out[x])
			w.longest = append(w.longest, out)
		}
	}
}

// possible reports whether x may have read from y: y does not come after x, and
// was not overwritten by the last of the writes that precede x.
func (w *writers) possible(y, x, over int32) bool {
	if w.hard.precedes(x, y) {
		return false
	}
	return over < 0 || y == over || w.hard.clocks[0].Out[y] >= w.hard.clocks[0].In[over]
}

const noSourceWords = "no write of the value that was read can be the latest one before the read"

// refuse is the answer where x can have read from nothing. The writes of its
// value, and one that came between them and x, are impossible together with x
// alone only where none of them must find a value itself.
func (w *writers) refuse(x int32) Answer {
	core := append([]int32{x}, w.written(w.demand[x])...)
	if over := w.over(x); over >= 0 && (len(core) > 1 || w.initial == w.demand[x]) {
		core = append(core, over)
	}
	closed := !w.loose && !slices.ContainsFunc(core[1:], func(y int32) bool { return w.demand[y] >= 0 })
	core = w.closed(core)
	return convicts(core, closed && len(core) <= maxCore && w.whole(core), noSourceWords)
}
