package modelprogram

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/models"
)

const batching = `{"name":"m","initial":-1,"batches":true}`

// running starts f until the test ends.
func (f *fake) running(t testing.TB) *Program {
	p, err := f.connect(t)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p
}

// puts returns a machine for count operations, each with its number as its input, and their moves from the first state.
func puts(ctx context.Context, t *testing.T, p *Program, count int) (m spec.Machine, moves []spec.Move) {
	h := history.NewRaw(count)
	for i := range int64(count) {
		h.Add(&history.Op[history.Value, history.Value]{F: "put", In: history.Int(i), Invoke: 2 * i, Return: 2*i + 1})
	}
	s, err := p.bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	m = spec.Deterministic(spec.Interruptible(s.Machine(ctx, s.View, false)))
	for op := range int32(count) {
		moves = append(moves, spec.Move{State: m.Init(0), Op: op})
	}
	return m, moves
}

// putReply answers a step or a batch. The input becomes the next state.
func putReply(request string) string {
	var q struct {
		In    int
		Steps []struct{ In int }
	}
	json.Unmarshal([]byte(request), &q)
	if q.Steps == nil {
		return fmt.Sprintf(`{"next":[%d]}`+"\n", q.In)
	}
	var all []string
	for _, step := range q.Steps {
		all = append(all, fmt.Sprintf(`{"next":[%d]}`, step.In))
	}
	return `{"replies": [` + strings.Join(all, ", ") + "]}\n"
}

// expectPuts takes the moves, each of which must lead to the state that putReply gives.
func expectPuts(t *testing.T, m spec.Machine, moves []spec.Move) {
	t.Helper()
	for _, move := range moves {
		next, ok := m.Step(move.State, move.Op)
		if got := spec.DescribeState(m, next); !ok || got != strconv.Itoa(int(move.Op)) {
			t.Fatalf("put %d leads to %s, %v", move.Op, got, ok)
		}
	}
}

func TestBatchesMustBeOffered(t *testing.T) {
	for description, want := range map[string]bool{plain: false, batching: true} {
		m, _ := puts(t.Context(), t, (&fake{description: description}).running(t), 1)
		if got := spec.Prefetcher(m) != nil; got != want {
			t.Errorf("%s: prefetching is %v", description, got)
		}
	}
}

// With the long state, a request is more than a pipe holds. Every reply is.
func TestBatchesAskForEachStepOnce(t *testing.T) {
	const count = 2*maxBatchSteps + 1
	for stateBytes, requests := range map[int]int{1: 3, 40_000: count/2 + 1} {
		f := fake{
			description: strings.Replace(batching, "-1", strconv.Quote(strings.Repeat("x", stateBytes)), 1),
			step:        func(request string) string { return strings.Repeat(" ", 70_000) + putReply(request) },
		}
		p := f.running(t)
		m, moves := puts(t.Context(), t, p, count)
		spec.Prefetcher(m)(slices.Concat(moves[:1], moves, moves))
		p.connection.stop() // so no further request can be answered
		expectPuts(t, m, moves)
		steps := strings.Count(strings.Join(f.requests, ""), `"step"`)
		if len(f.requests) != requests || steps != count {
			t.Errorf("got %d steps in %d requests, want %d in %d", steps, len(f.requests), count, requests)
		}
	}
}

func TestErrorCountsOnlyWhenItsStepIsTaken(t *testing.T) {
	f := fake{description: batching, step: func(request string) string {
		return strings.Replace(putReply(request), `"next":[0]`, `"error":"zero"`, 1)
	}}
	p := f.running(t)
	m, moves := puts(t.Context(), t, p, 3)
	spec.Prefetcher(m)(moves)
	expectPuts(t, m, moves[1:])
	if err := p.Settle(); err != nil {
		t.Error(err)
	}
	if spec.Speculate(func() { m.Step(m.Init(0), 0) }) {
		t.Error("the error was lost")
	}
}

func TestMalformedBatchFailsTheProgram(t *testing.T) {
	for _, reply := range []string{
		`{}`, `{"next":[]}`, `{"replies":"a,b"}`, `{"replies":[{"next":[]}]}`, `{"replies":[{"next":[]},null]}`,
		`{"replies":[{"next":[]},{}]}`, `{"replies":[{"next":[]},{"next":[]},{"next":[]}]}`,
	} {
		p := (&fake{description: batching, step: replies(reply + "\n")}).running(t)
		m, moves := puts(t.Context(), t, p, 2)
		spec.Prefetcher(m)(moves)
		if p.Settle() == nil {
			t.Errorf("%s was accepted", reply)
		}
	}
}

func TestSlowBatchIsInterrupted(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f := fake{description: batching, step: func(request string) string {
		if ctx.Err() == nil {
			cancel()
			return "" // as if it were still at work
		}
		return putReply(request)
	}}
	p := f.running(t)
	m, moves := puts(ctx, t, p, 1000)
	interrupted := spec.Interrupted(func() {
		spec.Prefetcher(m)(moves)
		expectPuts(t, m, moves)
	})
	if err := p.Settle(); err != nil || !interrupted || !p.connection.interrupted.Load() {
		t.Fatal(interrupted, err)
	}
	m, moves = puts(t.Context(), t, p, 2)
	expectPuts(t, m, moves)
}

func TestInterruptionHidesNoExtraReply(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f := fake{description: plain, step: func(request string) string {
		switch {
		case strings.Contains(request, `"in":0`):
			return `{"next":[]}` + "\n" + `{"next":[]}` + "\n"
		case strings.Contains(request, `"in":2`):
			cancel()
		case ctx.Err() != nil:
			return `{"next":[]}` + "\n"
		}
		return "" // as if it were still at work
	}}
	p := f.running(t)
	p.unsettledSince = time.Now().Add(time.Hour) // so that nothing is settled earlier
	m, moves := puts(ctx, t, p, 3)
	interrupted := spec.Interrupted(func() {
		for _, move := range moves {
			m.Step(move.State, move.Op)
		}
	})
	if err := p.Settle(); !interrupted || err == nil || !strings.Contains(err.Error(), "more replies") {
		t.Error(interrupted, err)
	}
}

func TestHungBatchGetsOneTimeout(t *testing.T) {
	t.Setenv(TimeoutVariable, "500ms")
	p := (&fake{description: batching, step: func(string) string { return "" }}).running(t)
	m, moves := puts(t.Context(), t, p, maxBatchSteps)
	spec.Prefetcher(m)(moves)
	if err := p.Settle(); err == nil || !strings.Contains(err.Error(), "did not reply within 500ms") {
		t.Error(err)
	}
}

// Each key needs one step at a time, since the next state is known only from the reply.
func TestKeysShareBatches(t *testing.T) {
	const keys, putsPerKey = 2 * keysAtOnce, 50
	f := fake{description: batching, step: putReply}
	r, err := f.check(t, keyedPuts(keys, putsPerKey), pipeline.Options{})
	if err != nil || r.Report.Verdict.Kind != spec.Consistent {
		t.Fatal(r, err)
	}
	steps := strings.Count(strings.Join(f.requests, ""), `"step"`)
	if steps != keys*putsPerKey || len(f.requests) > steps/2 {
		t.Errorf("got %d steps in %d requests", steps, len(f.requests))
	}

	f = fake{description: batching, step: func(request string) string {
		if strings.Contains(request, `"in":500}`) {
			return crash
		}
		return putReply(request)
	}}
	if _, err := f.check(t, keyedPuts(keys, putsPerKey), pipeline.Options{}); err == nil || !strings.Contains(err.Error(), "KeyError") {
		t.Errorf("a crash gives %v", err)
	}
}

func TestSlowBatchOfSeveralKeysIsInterrupted(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	p := (&fake{description: batching, step: func(request string) string {
		if strings.Contains(request, `"batch"`) {
			cancel()
			return "" // as if it were still at work
		}
		return putReply(request)
	}}).running(t)
	var wg sync.WaitGroup
	for key := range keysAtOnce {
		wg.Go(func() {
			var err error
			for state := 0; err == nil; state++ {
				_, _, err = p.step(ctx, spec.RemoteStep{State: strconv.Itoa(state), In: &call{in: history.Int(int64(key))}})
			}
			if !errors.Is(err, errInterrupted) {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if err := p.Settle(); err != nil {
		t.Error(err)
	}
}

// keyedPuts returns a history in which the keys take turns. The input of each put is its line number.
func keyedPuts(keys, putsPerKey int) string {
	var lines strings.Builder
	for i := range keys * putsPerKey {
		fmt.Fprintf(&lines, `{"process":0,"f":"put","key":%d,"in":%d,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
			i%keys, i+2, 2*i, 2*i+1)
	}
	return lines.String()
}

func TestSharedBatchDoesNotTimeOutACorrectProgram(t *testing.T) {
	t.Setenv(TimeoutVariable, "1s")
	batches := 0
	f := fake{description: batching, step: func(request string) string {
		if strings.Contains(request, `"batch"`) {
			batches++
			return "" // as if its steps together took too long
		}
		return putReply(request)
	}}
	r, err := f.check(t, keyedPuts(keysAtOnce, 50), pipeline.Options{})
	if err != nil || r.Report.Verdict.Kind != spec.Consistent || batches != 1 {
		t.Errorf("got the error %v after %d batches", err, batches)
	}
}

func TestCrashIsReportedAsWithOneWorker(t *testing.T) {
	for _, description := range []string{batching, plain} {
		var want string
		for _, workers := range []int{1, 0, 2, keysAtOnce} {
			f := fake{description: description, step: func(request string) string {
				if strings.Contains(request, `"in":329}`) {
					return crash
				}
				return putReply(request)
			}}
			var o pipeline.Options
			o.Engine.Workers = workers
			_, err := f.check(t, keyedPuts(keysAtOnce, 50), o)
			want = cmp.Or(want, fmt.Sprint(err))
			if got := fmt.Sprint(err); got != want || !strings.Contains(got, "h.jsonl:329") {
				t.Errorf("%s with %d workers: got %s\nwant %s", description, workers, got, want)
			}
		}
	}
}

func TestFailFastIgnoresACrashInALaterKey(t *testing.T) {
	for _, description := range []string{batching, plain} {
		f := fake{description: description, step: func(request string) string {
			if strings.Contains(request, `"in":9}`) { // the first put of key 7
				return crash
			}
			return strings.ReplaceAll(putReply(request), fmt.Sprintf("[%d]", 49*keysAtOnce+2), "[]") // the last put of key 0
		}}
		var o pipeline.Options
		o.Engine.Workers = keysAtOnce
		o.Engine.FailFast = true
		r, err := f.check(t, keyedPuts(keysAtOnce, 50), o)
		if err != nil || r.Report.Verdict.Kind != spec.Violation {
			t.Errorf("%s: got no violation, and the error %v", description, err)
		}
	}
}

func TestProgramStartsOverOnceAndNotAfterClose(t *testing.T) {
	p := (&fake{description: batching, step: replies(crash)}).running(t)
	for _, want := range []bool{true, false} {
		m, moves := puts(t.Context(), t, p, 2)
		spec.Prefetcher(m)(moves)
		if got := p.startOver(); got != want {
			t.Errorf("startOver is %v", got)
		}
	}
	p, err := (&fake{description: plain}).connect(t)
	if err != nil || p.Close() != nil || p.startOver() {
		t.Error("a closed program starts over", err)
	}
}

func TestProgramInAMixStartsOver(t *testing.T) {
	p := (&fake{description: batching, step: func(request string) string {
		if strings.Contains(request, `"batch"`) {
			return crash
		}
		return putReply(request)
	}}).running(t)
	h, err := history.ParseNative(t.Context(), "h.jsonl", `{"pinyon":"history","version":1}`+"\n"+keyedPuts(keysAtOnce, 50))
	if err != nil {
		t.Fatal(err)
	}
	var o pipeline.Options
	o.Engine.Workers = keysAtOnce
	o.Definitions.Model = models.Mixed(models.Rule{Pattern: "1*", Model: p.Entry()}, models.Rule{Pattern: "*", Model: p.Entry()})
	if r, err := pipeline.Raw(t.Context(), h, o); err != nil || r.Report.Verdict.Kind != spec.Consistent {
		t.Error(r, err)
	}
}

// A stray reply may have shifted the answers on which an earlier verdict rests.
func TestAnAnswerMustSurviveARestart(t *testing.T) {
	requests := 0
	p, err := (&fake{description: plain, step: func(request string) string {
		requests++
		switch requests {
		case 1:
			return putReply(request)
		case 2:
			return crash
		}
		return regexp.MustCompile(`\[\d+\]`).ReplaceAllString(putReply(request), "[]")
	}}).connect(t)
	if err != nil {
		t.Fatal(err)
	}
	m, moves := puts(t.Context(), t, p, 2)
	m.Step(moves[0].State, moves[0].Op)
	p.unsettledSince = time.Now().Add(time.Hour) // so that the answer stays unsettled on a slow machine too
	spec.Speculate(func() { m.Step(moves[1].State, moves[1].Op) })
	if !p.startOver() {
		t.Fatal("the program did not start over")
	}
	if err := p.Close(); err == nil || !strings.Contains(err.Error(), "answered this step differently after a restart") {
		t.Error(err)
	}
}
