package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"pinyon"
	"pinyon/engine/budget"
	"pinyon/internal/testkit/effort"
)

// loggedCalls records calls that follow each other, with the hints of the oracle applied-index.
type loggedCalls struct {
	lines      strings.Builder
	now, index int
	replyDelay int
}

func (l *loggedCalls) record(f string, key int, values, hint string) {
	l.now += 10
	outcome := `"info"`
	if hint != "" {
		outcome = fmt.Sprintf(`"ok","return":%d,"hints":{%q:%d}`, l.now+1+l.replyDelay, hint, l.index)
	}
	fmt.Fprintf(&l.lines, `{"process":%d,"invoke":%[1]d,"f":%q,"key":"k%d",%s,"outcome":%s}`+"\n",
		l.now, f, key, values, outcome)
}

func (l *loggedCalls) write(f string, key int, field string, value int) {
	l.index++
	l.record(f, key, fmt.Sprintf("%q:%d", field, value), "index")
}

func (l *loggedCalls) find(key, element int) {
	l.record("contains", key, fmt.Sprintf(`"in":%d,"out":true`, element), "applied")
}

func (l *loggedCalls) timeOut(f string, key, value int) {
	l.record(f, key, fmt.Sprintf(`"in":%d`, value), "")
}

func (l *loggedCalls) check(t *testing.T, model string, maxStates int64) *pinyon.Result {
	o := withOracle("applied-index")
	o.Model = model
	o.MaxStates = maxStates
	return checkText(t, o, `{"pinyon":"history","version":1}`+"\n"+l.lines.String())
}

// The last dequeue returns a timed-out element, although no index is free. But if any write may be idle, every index
// may be free, and the walk needs many more states to refute that. Nothing in the history suggests such a store.
func TestUnlikelyDesignCostsNoViolation(t *testing.T) {
	var l loggedCalls
	for i := range 500 {
		l.write("enqueue", 0, "in", i)
		l.timeOut("enqueue", 0, 1000+i)
	}
	for i := range 500 {
		l.write("dequeue", 0, "out", i)
	}
	l.write("dequeue", 0, "out", 1000)
	result := l.check(t, "queue", 2000)
	if result.Kind != pinyon.Violation {
		t.Errorf("got %s", result)
	}
}

// The reads need nine timed-out adds, and no index is free. If idle writes keep the index, eight are free. That is still
// too few, but there are more ways to fill them than the walk tries.
func TestUncheckedGapsExcuseNoViolation(t *testing.T) {
	effort.Slow(t)
	var l loggedCalls
	for element := range 1000 {
		l.write("add", 1, "in", element)
	}
	for element := range 30 {
		l.timeOut("add", 0, element)
	}
	for element := range 8 {
		l.write("add", 1, "in", element)
	}
	l.replyDelay = 100 // so the reads overlap, and none fails before the others
	for element := range 9 {
		l.find(0, element)
	}
	// The check of the other design takes all the work that it gets. No budget may let the history pass.
	ctx := budget.WithMeter(t.Context(), &budget.Meter{Limit: 30_000_000, StepWork: 1})
	o := pinyon.Options{Model: "set", Oracles: []string{"applied-index"}, Workers: 1}
	o.Stdin = strings.NewReader(`{"pinyon":"history","version":1}` + "\n" + l.lines.String())
	result, err := checkFileAllowing(ctx, "-", o)
	if err != nil {
		t.Fatal(err)
	}
	if result.Kind != pinyon.Violation && result.Report.Suspected == nil {
		t.Errorf("got %s", result)
	}
}

// In this store, an add that changes nothing keeps the index. Only the first five operations show that, and only
// by leaving the timed-out add no gap.
func TestUncheckedGapsElsewhereDoNotRuleOutADesign(t *testing.T) {
	effort.Slow(t)
	var l loggedCalls
	l.write("add", 1, "in", 1)
	l.timeOut("add", 0, 5)
	l.write("add", 1, "in", 1)
	l.replyDelay = 25 // so this write is still in flight when the next read fails
	l.write("add", 1, "in", 2)
	l.replyDelay = 0
	l.find(0, 5)
	// The gap before the reads of another key can be filled in more ways than the walk tries.
	for element := range 1000 {
		l.write("add", 3, "in", element)
	}
	for element := range 24 {
		l.timeOut("add", 2, element)
	}
	l.index += 11
	for element := range 12 {
		l.find(2, element)
	}
	result := l.check(t, "set", 0)
	if result.Kind != pinyon.Consistent || !result.Report.Verdict.IgnoresGaps() || !strings.Contains(result.String(), "only if") {
		t.Errorf("got %s", result)
	}
}

type jobCall struct {
	op  string
	job int
}

// applyToJobs relies on the one consumer, which acknowledges only the job that it has just seen at the head.
func applyToJobs(jobs []int, call jobCall) (next []int, head int, ok bool) {
	if len(jobs) > 0 {
		head = jobs[0]
	}
	switch {
	case call.op == "push":
		return append(slices.Clip(jobs), call.job), 0, true
	case call.op == "peek":
		return jobs, head, true
	case call.job != head:
		panic("the job is not at the head")
	}
	return jobs[1:], 0, true
}

func TestFittingGapsSurvivesAPanicThatNoLegalOrderReaches(t *testing.T) {
	if err := registerJobs(); err != nil {
		t.Fatal(err)
	}
	var l loggedCalls
	var late []func() // the timed-out pushes that may yet take effect
	var queues [5][]int
	random := rand.New(rand.NewPCG(1, 1))
	for job := 1; job < 300; job++ {
		if len(late) > 0 && random.IntN(8) == 0 {
			at := random.IntN(len(late))
			late[at]()
			late = slices.Delete(late, at, at+1)
			l.index++
		}
		key := random.IntN(len(queues))
		push := func() { queues[key] = append(queues[key], job) }
		switch choice := random.IntN(10); {
		case choice < 2:
			l.timeOut("push", key, job)
			late = append(late, push)
		case choice < 5:
			l.write("push", key, "in", job)
			push()
		case len(queues[key]) > 0:
			l.record("peek", key, fmt.Sprintf(`"out":%d`, queues[key][0]), "applied")
			l.write("ack", key, "in", queues[key][0])
			queues[key] = queues[key][1:]
		}
	}
	if result := l.check(t, "acknowledged-jobs", 2000); result.Kind != pinyon.Consistent {
		t.Errorf("got %s", result)
	}
}

var registerJobs = sync.OnceValue(func() error {
	return pinyon.RegisterModel(pinyon.Model[[]int, jobCall, int]{
		Name: "acknowledged-jobs", Apply: applyToJobs, ReadOnly: func(call jobCall, _ *int) bool { return call.op == "peek" },
	})
})
