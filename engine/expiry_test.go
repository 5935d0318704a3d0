package engine_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"pinyon/engine"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// queueWithTimeouts returns a random history of a queue. Half of its operations time out, and take effect up to ten
// instants after their calls, or never.
func queueWithTimeouts(t *testing.T, r *rand.Rand) *spec.Subject {
	const count = 12
	h := &history.Of[models.QueueIn, history.Value]{Ops: make([]history.Op[models.QueueIn, history.Value], count)}
	elements := int64(2 + r.IntN(2)*count) // they repeat, or are unique
	var queue []history.Value
	for i := range int64(count) {
		op := &h.Ops[i]
		op.Process = int(i)
		op.Invoke = 10 + i - r.Int64N(2)
		op.Return = 10 + i + r.Int64N(2)
		if r.IntN(2) == 0 {
			op.Outcome = history.Info
			op.Invoke -= r.Int64N(9)
		}
		next := queue
		op.In = models.Dequeue()
		op.Out = history.Null
		if r.IntN(2) == 0 {
			element := history.Int(i % elements)
			op.In = models.Enqueue(element)
			op.NoOut = true
			next = append(queue, element)
		} else if len(queue) > 0 {
			op.Out = queue[0]
			next = queue[1:]
		}
		if op.Outcome != history.Info || r.IntN(4) > 0 {
			queue = next
		}
	}
	h.Header.PendingExpires = 1 + r.Int64N(4)
	s, err := spec.Erase(h, models.Queue())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// To the baseline search, the deadlines are just more hard order.
func TestFixingTimeoutsEqualsReference(t *testing.T) {
	effort.Slow(t)
	realTime := func(v *history.View, r *order.Rules) error {
		r.Hard = order.RealTime(v, order.Span{})
		return nil
	}
	r := rand.New(rand.NewPCG(1, 2))
	count := map[spec.Kind]int{}
	cases := effort.Cases(3000, 30_000)
	for i := range cases {
		s := queueWithTimeouts(t, r)
		v := s.View
		expiry, _ := order.Expiry(v, time.Duration(v.PendingExpires), realTime)
		rules := &order.Rules{View: v, Hard: append(order.RealTime(v, order.Span{}), expiry...)}
		decide := func(e plan.Engine) spec.Kind {
			o, err := engine.Run(engine.Task{Rules: rules, Machine: s.Machine(t.Context(), v, false), Engine: e, Mute: true})
			if err != nil {
				t.Fatal(err)
			}
			return o.Kind
		}
		want := decide(plan.WingGong)
		if got := decide(plan.Auto); got != want {
			t.Fatalf("case %d: got %v, want %v", i, got, want)
		}
		count[want]++
	}
	if 20*min(count[spec.Consistent], count[spec.Violation]) < cases {
		t.Errorf("one verdict is too rare: %v", count)
	}
}
