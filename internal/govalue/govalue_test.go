package govalue

import (
	"bytes"
	"io"
	"math"
	"reflect"
	"testing"
	"time"

	"pinyon/engine/history"
)

type (
	push struct{ job *int }
	pop  struct{}
	take int
	node struct {
		next *node
		tags map[[2]int][]string
		err  error
	}
)

func distinct() []any {
	return []any{nil, 0, int64(0), take(0), uint64(math.MaxUint64), 0.1, float32(0.1), 1e300, math.Inf(1), true, false, "", "\xff", "\xfe",
		[]byte(nil), []byte{}, []byte("\x00\xff"), []string{"a", "b"}, []string{"ab", ""}, [][]int{{1}, {}}, [][]int{{}, {1}},
		map[string]int(nil), map[string]int{"$kw": 1}, map[any]int{1: 1, "1": 2, 3: 3, 4: 4}, pop{}, push{}, push{new(0)}, new((*int)(nil)), (**int)(nil),
		node{&node{err: io.EOF}, map[[2]int][]string{{1, 2}: {"x"}}, nil}, time.Unix(1, 2).UTC(), history.Absent, history.Null, history.Int(1)}
}

func TestKeysTellValuesApart(t *testing.T) {
	values := append(distinct(), make([]byte, 0, 1), math.Copysign(0, -1), 0.0)
	for i, a := range values {
		for j, b := range values {
			if bytes.Equal(AppendKey(nil, a), AppendKey(nil, Clone(b))) != (i == j) {
				t.Errorf("%#v and %#v", a, b)
			}
		}
	}
}

func TestRoundTrip(t *testing.T) {
	c := NewCodec()
	for _, want := range distinct() {
		var got any
		v := must(history.ParseValue(must(c.Encode(&want)).Text()))
		if err := c.Decode(v, &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %#v, %v", v.Text(), got, err)
		}
	}
	var p push
	if err := NewCodec().Decode(history.ParseLabel(`{"job":3}`), &p); err != nil || *p.job != 3 {
		t.Errorf("got %v, %v", p, err)
	}
	for text, p := range map[string]any{`300`: new(int8), `{"task":3}`: new(push), `{"main.T":{}}`: new(any), `{"*errors.errorString":{"s":"new"}}`: new(error)} {
		if c.Decode(history.ParseLabel(text), p) == nil {
			t.Errorf("decoded %s as %T", text, p)
		}
	}
}

func TestEqual(t *testing.T) {
	ring, now := &node{}, time.Now()
	ring.next = ring
	if !Equal(push{new(1)}, push{new(1)}) || Equal(push{new(1)}, push{new(2)}) || !Equal(nil, []int{}) || !Equal(now, now.UTC()) || !Equal(ring, ring) || Equal(ring, &node{}) {
		t.Fail()
	}
	if !Equal([]float64{math.NaN()}, []float64{math.Copysign(math.NaN(), -1)}) || Equal(math.NaN(), 1) {
		t.Error("a NaN must equal every NaN, and nothing else")
	}
	if _, err := NewCodec().Encode(ring); err == nil {
		t.Error("encoded a cycle")
	}
}

func TestCloneSharesNothing(t *testing.T) {
	tags := []string{"x"}
	c := Clone([]any{node{tags: map[[2]int][]string{{}: tags}}})
	if tags[0] = "y"; c[0].(node).tags[[2]int{}][0] != "x" {
		t.Fail()
	}
}

func TestCloneKeepsCapacity(t *testing.T) {
	original := map[string][][]int{"a": append(make([][]int, 0, 3), make([]int, 1, 5))}
	if c := Clone(original)["a"]; len(c) != 1 || cap(c) != 3 || len(c[0]) != 1 || cap(c[0]) != 5 {
		t.Errorf("Clone gave %v, with the capacities %d and %d", c, cap(c), cap(c[0]))
	}
	if c := CloneClipped(original)["a"]; cap(c) != 1 || cap(c[0]) != 1 {
		t.Errorf("CloneClipped gave the capacities %d and %d", cap(c), cap(c[0]))
	}
}

func TestBranches(t *testing.T) {
	got := Branches(make([]int, 0, 2), func(s []int) [][]int { return [][]int{append(s, 1), append(s, 2), s} })
	if !Equal(got, [][]int{{1}, {2}, {}}) {
		t.Errorf("two appends gave %v", got)
	}
	// Both results share one append, which needs room.
	got = Branches(make([]int, 0, 2), func(s []int) [][]int {
		if len(s) < cap(s) {
			s = append(s, 1)
		}
		return [][]int{s, s}
	})
	if !Equal(got, [][]int{{1}, {1}}) {
		t.Errorf("one append gave %v", got)
	}
}

func TestText(t *testing.T) {
	type call struct{ op, key string }
	for want, got := range map[string]string{
		"push{job:3}":         Call[any](push{new(3)}, &struct{}{}),
		"pop = nil":           Call[any](pop{}, new(*int)),
		"take(2) = EOF":       Call[any](take(2), &io.EOF),
		`get{key:"a b"} = {}`: Call(call{"get", "a b"}, &map[int]int{}),
		"[chan func]":         Text([]any{make(chan int), func() {}}),
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
