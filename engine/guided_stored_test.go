package engine

// These tests run the guided search on objects that store a value in another form than the input has.

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

func checksumOf(in request) int { return int(crc32.ChecksumIEEE(fmt.Append(nil, in.key, in.value))) }

// storing returns o, changed to store encode(in) in place of the value of an update.
func storing(o ownObject, encode func(in request) int) ownObject {
	update := o.update
	o.update = func(s store, in request) store { return update(s, request{key: in.key, value: encode(in)}) }
	return o
}

// appending returns an update that adds an entry to the text.
func appending(entry func(s store, in request) string) func(store, request) store {
	return func(s store, in request) store {
		s.text += entry(s, in)
		return s
	}
}

func wholeText(s store, _ request) (store, answer) { return s, answer{Text: s.text} }

var encodingObjects = []ownObject{
	storing(ownObjects[0], checksumOf),
	// What this queue stores for one input is the value of another input.
	storing(ownObjects[0], func(in request) int { return in.value ^ 0x55 }),
	storing(ownObjects[2], checksumOf),
	storing(ownObjects[5], checksumOf),
	{
		name: "numbered lines",
		update: appending(func(s store, in request) string {
			return fmt.Sprintf("%d: k%d=%x\n", strings.Count(s.text, "\n"), in.key, checksumOf(in))
		}),
		ask: wholeText,
	},
	{
		name:   "entries without separators",
		update: appending(func(_ store, in request) string { return fmt.Sprintf("%08x", checksumOf(in)) }),
		ask:    wholeText,
	},
	{
		name:   "a queue that returns part of an entry",
		update: appending(func(_ store, in request) string { return fmt.Sprintf("r%x,", checksumOf(in)) }),
		ask: func(s store, _ request) (store, answer) {
			head, rest, _ := strings.Cut(s.text, ",")
			s.text = rest
			return s, answer{Text: head}
		},
	},
}

// TestGuidedFollowsStoredValues: long histories take a few states for each operation, as if the inputs were stored.
func TestGuidedFollowsStoredValues(t *testing.T) {
	const ops, statesPerOp = 400, 5
	for i, o := range encodingObjects {
		h := o.history(rand.New(rand.NewPCG(46, 1)), workload{ops: ops, width: 8, pending: 0.02})
		_, task := o.task(t, h, "", false)
		j := newJob(task)
		j.Budget.States = statesPerOp * ops
		got, _ := j.byGuidedSearch()
		if got.Kind != spec.Consistent || got.States > statesPerOp*ops {
			t.Errorf("object %d (%s): %v after %d states", i, o.name, got.Kind, got.States)
		} else if err := Confirm(j.Task, got.Witness); err != nil {
			t.Errorf("object %d (%s): %v", i, o.name, err)
		}
	}
}

// TestStoredValuesKeepTheVerdict compares the guided search with the plain search of Wing and Gong, on histories that
// are long enough for it to prefer the stored values to the inputs.
func TestStoredValuesKeepTheVerdict(t *testing.T) {
	effort.Slow(t)
	random := rand.New(rand.NewPCG(46, 2))
	kinds := map[spec.Kind]int{}
	for i := range *guidedN / 10 {
		o := encodingObjects[i%len(encodingObjects)]
		h := o.history(random, workload{ops: 24, width: 2, pending: 0.03, repeats: 0.05, stale: 0.1})
		_, task := o.task(t, h, "", false)
		got, _ := newJob(task).byGuidedSearch()
		_, task = o.task(t, h, "", false)
		task.Engine = plan.WingGong
		task.Eager = false
		want, err := Decide(task)
		if err != nil || (got.Kind == spec.Consistent) != (want.Kind == spec.Consistent) {
			t.Fatalf("%s, history %d is %v (%v), but the guided search says %v", o.name, i, want.Kind, err, got.Kind)
		}
		kinds[want.Kind]++
	}
	if min(kinds[spec.Consistent], kinds[spec.Violation]) < *guidedN/100 {
		t.Errorf("one verdict is rare: %v", kinds)
	}
}

// TestProbeMayPanic: a model need not expect an update in the initial state, if real time keeps it from there.
func TestProbeMayPanic(t *testing.T) {
	const ops, first = 200, 1
	o := ownObject{name: "needs its first update", ask: wholeText, update: func(s store, in request) store {
		if s.text == "" && in.value != first {
			panic("not yet set up")
		}
		s.text += fmt.Sprintf("<%x>", checksumOf(in))
		return s
	}}
	// The history is made with the first entry in place, and the update that adds it is put in front.
	setUp := request{value: first}
	prepare := func(s store) store {
		if s.text == "" {
			return o.update(s, setUp)
		}
		return s
	}
	prepared := ownObject{
		update: func(s store, in request) store { return o.update(prepare(s), in) },
		ask:    func(s store, in request) (store, answer) { return o.ask(prepare(s), in) },
	}
	h := prepared.history(rand.New(rand.NewPCG(46, 3)), workload{ops: ops, width: 12})
	h.Ops = append(h.Ops, history.Op[request, answer]{Process: ops, F: "call", In: setUp, Invoke: 0, Return: 0})
	_, task := o.task(t, h, "", false)
	j := newJob(task)
	j.Budget.States = ops
	if got, _ := j.byGuidedSearch(); got.Kind != spec.Consistent {
		t.Errorf("%v after %d states", got.Kind, got.States)
	}
}

// TestGuidedRetriesSlowRead: a slow listing shows an update that is still running, but not a quick one to another key.
// It must come first, although its return is many overlapping updates away.
func TestGuidedRetriesSlowRead(t *testing.T) {
	const others, end = 100, 10_000
	h := &history.Of[request, answer]{}
	add := func(in request, out answer, call, ret int64) {
		op := history.Op[request, answer]{Process: len(h.Ops), F: "call", In: in, Out: out, Invoke: call, Return: ret}
		h.Ops = append(h.Ops, op)
	}
	add(request{key: 0, value: 99}, answer{}, 0, end)
	add(request{}, answer{List: []int{99}}, 0, end)
	for i := range others {
		add(request{key: 1 + i%7, value: 100 + i}, answer{}, int64(10*i), int64(10*i+60))
	}
	_, task := ownObjects[5].task(t, h, "", false)
	j := newJob(task)
	j.Budget.States = 10 * others
	if got, _ := j.byGuidedSearch(); got.Kind != spec.Consistent {
		t.Errorf("%v after %d states", got.Kind, got.States)
	}
}

// TestGuidedReadsLongText: skipping the repeated beginnings of long outputs loses no clue.
func TestGuidedReadsLongText(t *testing.T) {
	const ops = 1500
	o := encodingObjects[5]
	_, task := o.task(t, o.history(rand.New(rand.NewPCG(46, 5)), workload{ops: ops, width: 12}), "", false)
	j := newJob(task)
	j.Budget.States = ops
	if got, _ := j.byGuidedSearch(); got.Kind != spec.Consistent || got.States > ops {
		t.Errorf("%v after %d states", got.Kind, got.States)
	}
}
