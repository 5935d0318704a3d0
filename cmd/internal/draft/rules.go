package draft

import (
	"cmp"
	"context"
	"fmt"
	"go/token"
	"maps"
	"slices"

	"pinyon/engine/order"
	"pinyon/oracles"
)

// Two partial orders are drafted as rules under hard: the windows of an uncertain clock,
// and a vector clock. To the rest of the package each is a tuple of one hint.

func (t *tuple) vector() bool { return len(t.write) == 1 && t.write[0].entries != nil }

// conditions returns the rules of a window or a vector clock, and nil for an order_by.
func (c *candidate) conditions() (conditions []string) {
	if c.err != nil {
		return []string{fmt.Sprintf("a.%s + a.%s < b.%[1]s - b.%[2]s", c.write[0].Name, c.err.Name)}
	}
	if !c.vector() {
		return nil
	}
	name := c.write[0].Name
	conditions = []string{fmt.Sprintf("a.%s < b.%[1]s", name)}
	if kinds, tied := map[oracles.Ties][2]string{oracles.WriteBeforeRead: {"write", "read"}, oracles.ReadBeforeWrite: {"read", "write"}}[c.ties]; tied {
		conditions = append(conditions, fmt.Sprintf("a.kind == %q && b.kind == %q && a.%s == b.%[3]s", kinds[0], kinds[1], name))
	}
	return conditions
}

// inRules reports whether a rule can name the hint.
func inRules(name string) bool { return plainName.MatchString(name) && token.IsIdentifier(name) }

// compareWindows orders two operations whose windows do not overlap.
func compareWindows(time, err *hint, p pair) (sign int, ok bool) {
	x, okX := time.Int(p.a)
	y, okY := time.Int(p.b)
	dx, okDX := err.Int(p.a)
	dy, okDY := err.Int(p.b)
	return cmp.Compare(x, y), okX && okY && okDX && okDY && (x+dx < y-dy || y+dy < x-dx)
}

// compareVectors orders two operations whose vector clocks are not concurrent.
func compareVectors(h *hint, p pair) (sign int, ok bool) {
	x, okX := h.Object(p.a)
	y, okY := h.Object(p.b)
	var before, after bool
	for _, name := range h.entries {
		before, after = before || x[name] < y[name], after || x[name] > y[name]
	}
	if after {
		sign = 1
	} else if before {
		sign = -1
	}
	return sign, okX && okY && (!after || !before)
}

// rules returns the vector clocks and windows that reverse no known pair.
func (s *suggester) rules(ctx context.Context, orders []candidate) (list []candidate) {
	for _, h := range s.hints {
		if h.entries != nil && h.onWrites {
			list = append(list, s.partial(ctx, h, nil)...)
		}
	}
	return append(list, s.windows(ctx, orders)...)
}

// partial returns the variants of a vector clock, or of a time with its error.
func (s *suggester) partial(ctx context.Context, h, err *hint) []candidate {
	if ctx.Err() != nil {
		return nil
	}
	t := &tuple{write: []*hint{h}, read: []*hint{h}, err: err}
	same, across := s.count(t)
	return s.variants(t, same, across)
}

// windows returns the candidates that take one integer for a time and another for its error.
// A log position is no time, and a hint that orders or names operations is no error. A window
// ranks with the bare time if it doubts a pair which that orders, so that it is tried first.
func (s *suggester) windows(ctx context.Context, orders []candidate) (list []candidate) {
	position, used := map[*hint]bool{}, map[*hint]bool{}
	for _, c := range orders {
		first := c.write[0]
		used[first], position[first] = true, position[first] || c.position && len(c.write) == 1
	}
	for _, source := range s.sources(&tuple{}) {
		used[source.read], used[source.write] = true, true
	}
	usable := slices.DeleteFunc(slices.Clone(s.hints), func(h *hint) bool {
		return !h.integer() || !h.onWrites || !inRules(h.Name) || h.least <= -1<<62 || h.most >= 1<<62 // a sum could overflow
	})
	for _, time := range usable {
		for _, err := range usable {
			if time.varies && !position[time] && err != time && !used[err] && err.least >= 0 && err.onReads == time.onReads {
				list = append(list, s.partial(ctx, time, err)...)
			}
		}
	}
	slices.SortStableFunc(list, stronger)
	for k := range list {
		w := &list[k]
		for _, bare := range orders {
			if slices.Equal(bare.write, w.write) && !bare.byKind() && bare.allKeys == w.allKeys && bare.ordered > w.ordered {
				w.strength = max(w.strength, bare.strength)
			}
		}
	}
	return list
}

// maxEntries bounds operations times entries of a vector clock, as the rules do.
const maxEntries = 1 << 25

// entriesOf returns the names in an object hint, or nil if it cannot be a vector clock.
func (s *suggester) entriesOf(h *hint) []string {
	names := map[string]bool{}
	for op := range int32(s.v.N) {
		entries, _ := h.Object(op)
		for name := range entries {
			names[name] = true
		}
	}
	if len(names) == 0 || len(names)*s.v.N > maxEntries || !inRules(h.Name) {
		return nil
	}
	return slices.Sorted(maps.Keys(names))
}

// vectorClocks returns clocks that all order a pair exactly if a vector clock does: the sum
// of the entries is less, or ties in a's favor, and no entry is greater.
func (s *suggester) vectorClocks(h *hint, ties oracles.Ties) []*order.Clock {
	clocks := make([]*order.Clock, 1+len(h.entries))
	for k := range clocks {
		clocks[k] = &order.Clock{Out: slices.Repeat([]int64{order.OutNever}, s.v.N), In: slices.Repeat([]int64{order.InNever}, s.v.N)}
	}
	for op := range int32(s.v.N) {
		entries, ok := h.Object(op)
		if !ok {
			continue
		}
		var sum int64
		for k, name := range h.entries {
			sum += 2 * entries[name]
			clocks[1+k].Out[op], clocks[1+k].In[op] = entries[name], entries[name]+1
		}
		if ties != oracles.Concurrent && s.read(op) == (ties == oracles.WriteBeforeRead) {
			sum++
		}
		clocks[0].Out[op], clocks[0].In[op] = sum, sum
	}
	return clocks
}
