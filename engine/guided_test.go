package engine

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
	"pinyon/internal/testkit/effort"
)

var guidedN = flag.Int("guided.n", effort.Cases(2000, 4000), "histories on which the guided search, and Like, are compared with the reference")

// request is an input of the objects below: it stores a value, or with value 0 asks.
type request struct{ key, value int }

type answer struct {
	N    int
	List []int
	Text string
}

type store struct {
	list  []int
	text  string
	cells map[int]int
	sum   int
}

// ownObject is a model as a user writes it.
type ownObject struct {
	name   string
	update func(s store, in request) store
	ask    func(s store, in request) (store, answer)
}

func pushed(s store, in request) store { s.list = append(s.list, in.value); return s }

func takenAt(at func(list []int) int) func(store, request) (store, answer) {
	return func(s store, _ request) (store, answer) {
		if len(s.list) == 0 {
			return s, answer{}
		}
		i := at(s.list)
		a := answer{N: s.list[i]}
		s.list = slices.Delete(s.list, i, i+1)
		return s, a
	}
}

var ownObjects = []ownObject{
	{"queue", pushed, takenAt(func([]int) int { return 0 })},
	{"stack", pushed, takenAt(func(list []int) int { return len(list) - 1 })},
	{"log", pushed, func(s store, _ request) (store, answer) { return s, answer{List: slices.Clone(s.list)} }},
	{"counter", func(s store, in request) store { s.sum += 1 + in.value%3; return s },
		func(s store, _ request) (store, answer) { return s, answer{N: s.sum} }},
	{"text", func(s store, in request) store {
		if in.value%20 == 0 {
			s.text = ""
		}
		s.text += fmt.Sprint(in.value, ",")
		return s
	}, func(s store, _ request) (store, answer) { return s, answer{Text: s.text} }},
	{"listing", func(s store, in request) store { s.cells[in.key] = in.value; return s },
		func(s store, _ request) (store, answer) {
			var a answer
			for _, key := range slices.Sorted(maps.Keys(s.cells)) {
				a.List = append(a.List, s.cells[key])
			}
			return s, a
		}},
}

func (o ownObject) apply(s store, in request) (next store, out answer, ok bool) {
	if in.value != 0 {
		return o.update(s, in), out, true
	}
	next, out = o.ask(s, in)
	return next, out, true
}

// workload is the shape of a random history. The shares are of all operations.
type workload struct {
	ops, width              int // width: about how many overlap
	pending, repeats, stale float64
}

func (o ownObject) history(r *rand.Rand, w workload) *history.Of[request, answer] {
	h, s := &history.Of[request, answer]{}, store{cells: map[int]int{}}
	answers := []answer{{}}
	for i := range w.ops {
		in := request{key: r.IntN(4)}
		if r.IntN(2) == 0 {
			if in.value = 100 + i; r.Float64() < w.repeats {
				in.value -= 1 + r.IntN(4)
			}
		}
		op := history.Op[request, answer]{Process: i, F: "call", In: in, Invoke: int64(10*(i+w.width) - r.IntN(10*w.width)), Return: int64(10*(i+w.width) + r.IntN(10*w.width))}
		if r.Float64() < w.pending {
			op.Outcome = history.Info
		}
		if op.Outcome == history.OK || r.IntN(2) == 0 {
			s, op.Out, _ = o.apply(s, in)
		}
		if in.value == 0 {
			if answers = append(answers, op.Out); r.Float64() < w.stale {
				op.Out = answers[r.IntN(len(answers))]
			}
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// task erases a history of o, which claims to be like another object unless like is "".
func (o ownObject) task(t *testing.T, h *history.Of[request, answer], like string, debug bool) (*spec.Subject, Task) {
	m := spec.Model[store, request, answer]{Name: o.name, Apply: o.apply, Init: func() store { return store{cells: map[int]int{}} }}
	if m.Like = like; like != "" {
		m.Items = func(in request, out answer) (added, returned any) {
			switch {
			case like == "log":
				return in.value, out.List
			case like == "counter" && in.value != 0:
				return 1 + in.value%3, nil
			}
			return in.value, out.N
		}
	}
	s, err := spec.Erase(h, gomodel.ByContent(m))
	if err != nil {
		t.Fatal(err)
	}
	r := order.NewRules(s.View)
	r.Hard = order.RealTime(s.View, order.Span{})
	return s, Task{Rules: r, Machine: s.Machine(t.Context(), s.View, debug), Eager: true, Mute: true, Focus: -1}
}

// againstReference calls check for small random histories, with the verdict of the reference.
func againstReference(t *testing.T, objects []ownObject, claim bool, check func(Task, spec.Kind) error) {
	r, kinds := rand.New(rand.NewPCG(25, 1)), map[spec.Kind]int{}
	for i := range *guidedN {
		o, like := objects[i%len(objects)], ""
		if claim {
			like = o.name
		}
		h := o.history(r, workload{ops: 4 + r.IntN(6), width: 1 + r.IntN(3), pending: 0.15, repeats: 0.1, stale: 0.6})
		s, task := o.task(t, h, like, claim && i%5 == 0)
		if !slices.Contains(s.View.Info, false) {
			continue
		}
		consistent, _, err := brute.Decide(s, "linearizable", nil)
		want := spec.Violation
		if consistent {
			want = spec.Consistent
		}
		if kinds[want]++; err == nil {
			err = check(task, want)
		}
		if err != nil {
			t.Fatalf("%s, history %d is %v: %v\n%+v", o.name, i, want, err, h.Ops)
		}
	}
	if t.Log(kinds); min(kinds[spec.Consistent], kinds[spec.Violation]) < *guidedN/8 {
		t.Errorf("one verdict is rare: %v", kinds)
	}
}

// TestGuidedAgainstReference: on small histories the guided search tries everything, so it
// finds an order exactly if there is one.
func TestGuidedAgainstReference(t *testing.T) {
	effort.Slow(t)
	againstReference(t, ownObjects, false, func(task Task, want spec.Kind) error {
		j := newJob(task)
		o, err := j.byGuidedSearch()
		switch {
		case (o.Kind == spec.Consistent) != (want == spec.Consistent):
			return fmt.Errorf("the guided search says %v", o.Kind)
		case o.Kind == spec.Consistent:
			return Confirm(j.Task, o.Witness)
		}
		return err
	})
}

// TestGuidedGoesNearlyStraight: long histories take a few states for each operation, and
// their objects are recognized.
func TestGuidedGoesNearlyStraight(t *testing.T) {
	for _, c := range []struct {
		object int
		workload
		states    int64 // for each operation
		resembles string
	}{
		{0, workload{ops: 1000, width: 6}, 1, "queue"},
		{0, workload{ops: 1000, width: 6, repeats: 0.05}, 2, "queue"},
		{0, workload{ops: 1000, width: 6, pending: 0.05}, 5, "queue"},
		{1, workload{ops: 1000, width: 4, repeats: 0.02}, 10, "stack"},
		{2, workload{ops: 300, width: 12, pending: 0.05}, 1, "log"},
		{3, workload{ops: 1000, width: 4}, 10, ""},
		{4, workload{ops: 1000, width: 12, pending: 0.05}, 3, "log"},
		{5, workload{ops: 1000, width: 12, pending: 0.05}, 3, ""},
	} {
		o := ownObjects[c.object]
		_, task := o.task(t, o.history(rand.New(rand.NewPCG(25, 2)), c.workload), "", false)
		j := newJob(task)
		j.Budget.States = c.states * int64(c.ops)
		got, _ := j.byGuidedSearch()
		if got.Kind != spec.Consistent || got.States > c.states*int64(c.ops) || j.learned.resembles != c.resembles {
			t.Errorf("%s %+v: %v after %d states; it resembles %q", o.name, c.workload, got.Kind, got.States, j.learned.resembles)
		}
	}
}

// TestGuidedInThePlan: it decides what the search cannot, and is not asked about what that can.
func TestGuidedInThePlan(t *testing.T) {
	log := ownObjects[2]
	for width, want := range map[int]bool{1: false, 20: true} {
		_, task := log.task(t, log.history(rand.New(rand.NewPCG(25, 3)), workload{ops: 100, width: width}), "", false)
		part, err := Decide(task)
		asked := slices.ContainsFunc(part.Plan, func(a spec.Attempt) bool { return a.Decider == "guided" })
		if err != nil || part.Kind != spec.Consistent || asked != want || (part.Engine == "guided") != want {
			t.Errorf("width %d: %v by %s, %v", width, part.Kind, part.Engine, err)
		}
	}
}

// TestLikeAgainstReference: a true claim keeps the verdict, and is never rejected.
func TestLikeAgainstReference(t *testing.T) {
	effort.Slow(t)
	fast := 0
	againstReference(t, ownObjects[:4], true, func(task Task, want spec.Kind) error {
		part, err := Decide(task)
		if like, _ := spec.Claim(task.Machine); part.Engine == like || part.Engine == "sums" {
			fast++
		}
		if part.Kind != want {
			return cmp.Or(err, fmt.Errorf("%s says %v", part.Engine, part.Kind))
		}
		return err
	})
	if t.Log(fast); fast < *guidedN/2 {
		t.Errorf("fast paths decided only %d", fast)
	}
}

// TestWrongLike: a wrong claim about a consistent history gives a pass or an error, and
// with Debug always an error.
func TestWrongLike(t *testing.T) {
	effort.Slow(t)
	requeues := ownObject{"requeues", pushed, func(s store, in request) (store, answer) {
		s, a := ownObjects[0].ask(s, in)
		if in.key == 0 && a.N != 0 {
			s.list = append(s.list, a.N)
		}
		return s, a
	}}
	forgets := ownObject{"forgets", func(s store, in request) store {
		s = pushed(s, in)
		s.list = s.list[max(0, len(s.list)-20):]
		return s
	}, ownObjects[2].ask}
	wraps := ownObject{"wraps", func(s store, in request) store { s.sum = (s.sum + 1 + in.value%3) % 50; return s }, ownObjects[3].ask}
	for like, objects := range map[string][]ownObject{"queue": {ownObjects[1], requeues}, "stack": {ownObjects[0]}, "log": {forgets}, "counter": {wraps}} {
		for _, o := range objects {
			for seed := range uint64(6) {
				debug := seed%2 == 0
				_, task := o.task(t, o.history(rand.New(rand.NewPCG(seed, 4)), workload{ops: 100, width: 2}), like, debug)
				part, failure := decideOrFail(task)
				if rejected := strings.Contains(failure, "check Like and Items"); !rejected && (debug || part.Kind != spec.Consistent) {
					t.Errorf("%s as a %s, seed %d: %v %s", o.name, like, seed, part.Kind, failure)
				}
			}
		}
	}
}

func decideOrFail(task Task) (part spec.Part, failure string) {
	defer func() {
		if r := recover(); r != nil {
			failure = r.(*spec.StepError).Error()
		}
	}()
	part, _ = Decide(task)
	return part, ""
}

// TestAdvice: an undecided history suggests Like if its object resembles one, else ReadOnly,
// else hints.
func TestAdvice(t *testing.T) {
	for object, want := range map[int]string{0: "acts like a queue", 3: "ReadOnly", 5: "hints"} {
		o := ownObjects[object]
		_, task := o.task(t, o.history(rand.New(rand.NewPCG(25, 5)), workload{ops: 400, width: 6}), "", false)
		task.Budget = budget.Budget{States: 50}
		if want == "hints" {
			task.Rules.View.Read = make([]bool, 400)
		}
		if part, _ := Decide(task); part.Kind != spec.Unknown || !strings.Contains(part.Advice, want) {
			t.Errorf("%s: %v, %q", o.name, part.Kind, part.Advice)
		}
	}
}
