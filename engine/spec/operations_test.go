package spec

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"

	"pinyon/engine/history"
)

// heldCell is cell as a register whose values are known.
func heldCell() Model[int, swap, int] {
	m := cell()
	values := func(in swap, out *int) (use ValueUse) {
		switch {
		case in == swap{}:
			if out != nil {
				use.Demands, use.Demanding = history.Int(int64(*out)), true
			}
		case out == nil || *out == 1:
			use = ValueUse{Demands: history.Int(int64(in.from)), Demanding: true, Writes: history.Int(int64(in.to)), Writing: true}
		}
		return use
	}
	m.Values = values
	m.Demands = func(in swap, out *int) (any, bool) { u := values(in, out); return u.Demands, u.Demanding }
	m.Writes = func(in swap, out *int) (any, bool) { u := values(in, out); return u.Writes, u.Writing }
	m.Holds = func(s int) any { return history.Int(int64(s)) }
	return m
}

// onDemand hides that its operations are decoded already.
type onDemand struct{ Operations[swap, int] }

// TestDecodedOnDemand: whether operations are decoded once for all or whenever one is
// looked at, everything said of them is the same, from several goroutines too.
func TestDecodedOnDemand(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 3))
	for range 300 {
		h := &history.Of[swap, int]{}
		d := &Decoded[swap, int]{}
		for p := range 1 + r.IntN(12) {
			op := history.Op[swap, int]{Process: p, F: "f", Return: 9, Out: r.IntN(2), Outcome: []history.Outcome{history.OK, history.OK, history.Info}[r.IntN(3)]}
			if r.IntN(2) == 0 {
				op.In = swap{r.IntN(4), 1 + r.IntN(4)}
			}
			h.Ops = append(h.Ops, op)
			d.In, d.Out, d.Known = append(d.In, op.In), append(d.Out, op.Out), append(d.Known, op.Outcome == history.OK)
		}
		want, err := Erase(h, heldCell())
		if err != nil {
			t.Fatal(err)
		}
		got, err := EraseOperations(&h.About, history.NewView(h), onDemand{d}, heldCell())
		if err != nil {
			t.Fatal(err)
		}
		var work sync.WaitGroup
		for range 3 {
			own := rand.New(rand.NewPCG(4, r.Uint64()))
			work.Go(func() { alike(t, got, want, own) })
		}
		if work.Wait(); t.Failed() {
			t.Fatalf("%+v", h.Ops)
		}
	}
}

// alike compares two Subjects of one history, in all that a search or a path asks.
func alike(t *testing.T, got, want *Subject, r *rand.Rand) {
	if got.Constrained != want.Constrained || !slices.Equal(got.View.Read, want.View.Read) || !slices.Equal(got.View.Idle, want.View.Idle) {
		t.Errorf("%d constrained, reads %v, idle %v; want %d, %v, %v", got.Constrained, got.View.Read, got.View.Idle, want.Constrained, want.View.Read, want.View.Idle)
	}
	views := [2]*history.View{got.View, want.View}
	if r.IntN(2) == 0 {
		var keep []int32
		lost := make([]bool, want.View.N)
		for i := range lost {
			if lost[i] = r.IntN(3) == 0; r.IntN(4) > 0 {
				keep = append(keep, int32(i))
			}
		}
		views = [2]*history.View{got.Cut(keep, lost), want.Cut(keep, lost)}
	}
	a, b := got.Machine(context.Background(), views[0], true), want.Machine(context.Background(), views[1], true)
	tokens := func() {
		if last := int32(views[0].N) - 1; last >= 0 && r.IntN(2) == 0 { // a number is given before
			a.(Tokens).Write(last)
			b.(Tokens).Write(last)
		}
		finds, leaves := TokenColumns(a.(Tokens), views[0])
		wantFinds, wantLeaves := TokenColumns(struct{ Tokens }{b.(Tokens)}, views[1])
		if !slices.Equal(finds, wantFinds) || !slices.Equal(leaves, wantLeaves) {
			t.Errorf("finds %v and leaves %v, want %v and %v", finds, leaves, wantFinds, wantLeaves)
		}
	}
	steps := func() {
		s, z := a.Init(0), b.Init(0)
		for op := range int32(views[0].N) {
			for other := range op {
				if together := b.(Classer).Class(op) == b.(Classer).Class(other); together != (a.(Classer).Class(op) == a.(Classer).Class(other)) {
					t.Errorf("operations %d and %d step alike: %v, want %v", other, op, !together, together)
				}
			}
			next, ok := a.Step(s, op)
			if wantNext, wantOK := b.Step(z, op); ok != wantOK || ok && DescribeState(a, next) != DescribeState(b, wantNext) {
				t.Errorf("operation %d is possible: %v, want %v", op, ok, wantOK)
			} else if ok {
				s, z = next, wantNext
			}
		}
	}
	for _, ask := range [][]func(){{tokens, steps}, {steps, tokens}}[r.IntN(2)] {
		ask()
	}
	for i := range int32(want.View.N) {
		if got.Text(i) != want.Text(i) || got.Asks(i) != want.Asks(i) {
			t.Errorf("operation %d is %q, want %q", i, got.Text(i), want.Text(i))
		}
	}
}

// countedDecodes are pending reads that count how often they are decoded.
type countedDecodes int

func (c *countedDecodes) Decode(int32, *swap, *int) (bool, error) { *c++; return false, nil }

func TestOnePassKeepsNoOperations(t *testing.T) {
	const n = 100
	h := &history.Of[swap, int]{}
	for p := range n {
		h.Ops = append(h.Ops, history.Op[swap, int]{Process: p, F: "f", Outcome: history.Info})
	}
	var decodes countedDecodes
	s, err := EraseOperations(&h.About, history.NewView(h), &decodes, heldCell())
	if err != nil {
		t.Fatal(err)
	}
	decodes = 0
	for i := range int32(n + 3) {
		s.Text(i % n)
	}
	if decodes != n+3 {
		t.Errorf("%d decodes for %d looks", decodes, n+3)
	}
}

func TestSumInParallel(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	visits := make([]int, 4*minShare+1)
	sum, err := sumInParallel(len(visits), func(lo, hi int) (int, error) {
		for i := lo; i < hi; i++ {
			visits[i]++
		}
		if lo > 0 {
			return hi - lo, errors.New(strconv.Itoa(lo))
		}
		return hi - lo, nil
	})
	if sum != len(visits) || slices.Min(visits) != 1 || err == nil || err.Error() != strconv.Itoa(len(visits)/3) {
		t.Errorf("visited %d of %d; the error is from %v", sum, len(visits), err)
	}
}
