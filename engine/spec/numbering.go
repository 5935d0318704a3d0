package spec

import (
	"pinyon/engine/history"
	"pinyon/internal/govalue"
)

// numbering numbers comparable values from 0. Recorded values, which most are,
// have a table of their own: their handles are hashed much faster. Integers that
// are about as small as values are many, as they mostly are, have a list.
type numbering struct {
	small    []int32  // by integer: its number plus one, 0: it has none, or one in large
	large    intTable // other integers, with their numbers plus one
	recorded map[history.Value]int32
	other    map[any]int32
	withNaN  map[comparableContent]int32 // those of other that hold a NaN
	count    int32
	null     int32 // the number of null plus one, or 0; most keys start as null, which is not worth a map for each
}

// of is the number of what; fresh says that it is a new one.
func (t *numbering) of(what any) (n int32, fresh bool) {
	v, recorded := what.(history.Value)
	if !recorded {
		if n, known := t.other[what]; known {
			return n, false
		}
		if t.other == nil {
			t.other = map[any]int32{}
		}
		if same := what; what != same { // it holds a NaN, so the map never finds it
			content := comparableContent(govalue.Content(what))
			if n, known := t.withNaN[content]; known {
				return n, false
			}
			if t.withNaN == nil {
				t.withNaN = map[comparableContent]int32{}
			}
			t.withNaN[content] = t.count
		}
		t.other[what] = t.next()
		return t.count - 1, true
	}
	return t.ofValue(v)
}

// ofValue is of for a recorded value.
func (t *numbering) ofValue(v history.Value) (n int32, fresh bool) {
	if i, integer := v.Int64(); integer {
		return t.ofInt(i)
	}
	if v == history.Null {
		fresh = t.null == 0
		if fresh {
			t.null = t.next() + 1
		}
		return t.null - 1, fresh
	}
	if n, known := t.recorded[v]; known {
		return n, false
	}
	if t.recorded == nil {
		t.recorded = map[history.Value]int32{}
	}
	t.recorded[v] = t.next()
	return t.count - 1, true
}

func (t *numbering) ofInt(i int64) (n int32, fresh bool) {
	if uint64(i) < uint64(len(t.small)) && t.small[i] > 0 {
		return t.small[i] - 1, false
	}
	if n := t.large.get(i); n > 0 {
		// The list may have room for i by now, and is faster the next time.
		if t.list(i) {
			t.small[i] = n
		}
		return n - 1, false
	}
	if n = t.next(); t.list(i) {
		t.small[i] = n + 1
		return n, true
	}
	t.large.add(i, n+1, min(cap(t.small)/2, 1<<13)) // see expect
	return n, true
}

// all returns the values by number.
func (t *numbering) all() []any {
	values := make([]any, t.count)
	for i, n := range t.small {
		if n > 0 {
			values[n-1] = history.Int(int64(i))
		}
	}
	for _, s := range t.large.slots {
		if s.number > 0 {
			values[s.number-1] = history.Int(s.key)
		}
	}
	if t.null > 0 {
		values[t.null-1] = history.Null
	}
	for v, n := range t.recorded {
		values[n] = v
	}
	for v, n := range t.other {
		values[n] = v
	}
	return values
}

func (t *numbering) next() int32 {
	t.count++
	return t.count - 1
}

// listSlack is small because each key has its own numbering, and a key may have only a few operations.
const listSlack = 4

// expect makes room for integers up to about n, which costs nothing until they come.
func (t *numbering) expect(n int) {
	if t.small == nil {
		t.small = make([]int32, 0, n+n/64+listSlack)
	}
}

// list makes the list long enough for i, unless that is too great for it.
func (t *numbering) list(i int64) bool {
	most := max(4*(int64(t.count)+listSlack), int64(cap(t.small)))
	if i < 0 || i >= most {
		return false
	}
	if i >= int64(len(t.small)) {
		t.small = append(t.small, make([]int32, i+1-int64(len(t.small)))...)
	}
	return true
}
