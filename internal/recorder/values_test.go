package recorder

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"sync"
	"testing"
	"time"

	"pinyon/engine/history"
)

func TestEveryPartGetsTheNumber(t *testing.T) {
	type job struct {
		ID    [16]byte
		Prio  int8
		Due   time.Time
		Tags  []string
		Limit *float64
		Next  *job
		mu    sync.RWMutex
		index int
	}
	g := &Generator{Rand: rand.New(rand.NewPCG(1, 1)), typedValues: map[typedNumber]any{}}
	j := FromNumber[*job](g, 7)
	if got := fmt.Sprint(j.ID[14:], j.Prio, j.Due.Unix(), j.Tags, *j.Limit, j.Next, j.mu.TryLock(), j.index); got != "[0 7] 7 7 [0007] 7 <nil> true 7" {
		t.Errorf("the job of 7 has %s", got)
	}
	if j.index, j.Prio = -1, 0; ToNumber(j) != history.Int(7) {
		t.Errorf("after the object changed it, the job is %v", ToNumber(j))
	}

	type row struct {
		Name  string
		Small uint8
		Tags  []int
		Cells [2]*int
		hits  int
	}
	for i, change := range []func(*row){
		func(*row) {}, func(r *row) { r.hits++ }, // these two keep the number
		func(r *row) { r.Small++ }, func(r *row) { r.Tags = nil }, func(r *row) { r.Tags = []int{300, 300} },
		func(r *row) { r.Cells[1] = nil }, func(r *row) { r.Name = "0301" },
	} {
		r := FromNumber[row](g, 300)
		if change(&r); (ToNumber(r).Kind() == history.KindString) != (i > 1) {
			t.Errorf("change %d gives %s", i, ToNumber(r).Label())
		}
	}
	for _, got := range []history.Value{ToNumber(FromNumber[[16]byte](g, 300)), ToNumber(FromNumber[netip.Addr](g, 300)), ToNumber(FromNumber[time.Time](g, 300)), ToNumber(FromNumber[struct{ a, b any }](g, 300))} {
		if got != history.Int(300) {
			t.Errorf("300 came back as %s", got.Label())
		}
	}

	defer func() {
		if _, ok := recover().(numberDoesNotFit); !ok {
			t.Error("a priority may wrap around")
		}
	}()
	FromNumber[row](g, 300+g.NewRandomValue())
}
