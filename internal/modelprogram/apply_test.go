package modelprogram

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/models"
)

const applying = `{"name":"m","initial":0,"applies":true,"batches":true,"reads":["get",{"f":"cas","out":false}]}`

// counterReply answers apply or a batch for a counter. Both add and get return the state plus the input.
func counterReply(request string) string {
	var q struct {
		F         string
		State, In int
		Steps     []json.RawMessage
	}
	json.Unmarshal([]byte(request), &q)
	if q.Steps != nil {
		var all []string
		for _, step := range q.Steps {
			all = append(all, strings.TrimSpace(counterReply(string(step))))
		}
		return `{"replies":[` + strings.Join(all, ",") + "]}\n"
	}
	sum := q.State + q.In
	if q.F == "add" {
		q.State = sum
	}
	return fmt.Sprintf(`{"state":%d,"out":%d}`+"\n", q.State, sum)
}

func TestResultsAreComparedAsValues(t *testing.T) {
	for _, c := range []struct {
		recorded, returned string
		want               spec.Kind
	}{
		{`{"a":1,"b":"é"}`, `{"b": "\u00e9", "a": 1}`, spec.Consistent},
		{`[1,2.0,100]`, `[1.0,2,1e2]`, spec.Consistent},
		{`1000000000000000000000`, `1e+21`, spec.Consistent},
		{`0.50`, `5e-1`, spec.Consistent},
		{`0`, `-0.0`, spec.Consistent},
		{`{"$inc":1}`, `{"$inc":1.0}`, spec.Consistent},
		{`{"$inc":1}`, `{"$map":[["$inc",1]]}`, spec.Consistent},
		{`null`, `null`, spec.Consistent},
		{`null`, `0`, spec.Violation},
		{`0`, `null`, spec.Violation},
		{`1`, `true`, spec.Violation},
		{`1`, `"1"`, spec.Violation},
		{`[1,2]`, `[2,1]`, spec.Violation},
		{`9007199254740993`, `9007199254740992`, spec.Violation},
	} {
		f := fake{description: applying, step: replies(`{"state":0,"out":` + c.returned + "}\n")}
		r, err := f.check(t, strings.Replace(oneGet, `"out":0`, `"out":`+c.recorded, 1), pipeline.Options{Allow: []string{"nothing-changed"}})
		if err != nil || r.Kind != c.want {
			t.Errorf("recorded %s, returned %s: got %v, %v", c.recorded, c.returned, r, err)
		}
	}
}

func TestAppliedCallsWithoutAResult(t *testing.T) {
	const lines = `{"process":0,"f":"add","in":1,"invoke":0,"outcome":"info"}
{"process":1,"f":"add","in":2,"invoke":0,"return":1,"outcome":"ok"}
{"process":1,"f":"get","out":%d,"invoke":2,"return":3,"outcome":"ok"}
`
	for seen, want := range []spec.Kind{spec.Violation, spec.Violation, spec.Consistent, spec.Consistent} {
		f := fake{description: applying, step: counterReply}
		r, err := f.check(t, fmt.Sprintf(lines, seen), pipeline.Options{})
		if err != nil || r.Kind != want {
			t.Errorf("get = %d: got %v, %v", seen, r, err)
		}
	}
}

func TestMisspelledReadGetsANotice(t *testing.T) {
	const line = `{"process":0,"f":"get","out":0,"invoke":0,"return":1,"outcome":"ok"}` + "\n"
	for name, want := range map[string]bool{"get": false, "gte": true} {
		f := fake{description: strings.Replace(applying, "get", name, 1), step: counterReply}
		r, err := f.check(t, line, pipeline.Options{})
		if err != nil || strings.Contains(fmt.Sprint(r.Report.Verdict.Notices().Texts()), `If you meant "get"`) != want {
			t.Errorf("%s: got %v, %v", name, r, err)
		}
	}
}

func TestMalformedResultsGetNoVerdict(t *testing.T) {
	count := 0
	counting := func(string) string {
		count++
		return fmt.Sprintf(`{"state":0,"out":%d}`+"\n", count)
	}
	replying := func(reply string) fake { return fake{description: applying, step: replies(reply + "\n")} }
	for says, f := range map[string]fake{
		`"out" is missing`:       replying(`{"state":0}`),
		`"state" is missing`:     replying(`{"out":0}`),
		`unknown field "next"`:   replying(`{"next":[0]}`),
		`"out" is not a value`:   replying(`{"state":0,"out":{"a":1,"a":2}}`),
		`"error" must be`:        replying(`{"error":1}`),
		"an error: no cas":       replying(`{"error":"no cas"}`),
		"changed the state to 1": replying(`{"state":1,"out":false}`),
		`add "applies": true`:    {description: plain, step: counting},
		`"applies" must be`:      {description: `{"name":"m","initial":0,"applies":1}`},
		"gave two results":       {description: applying, step: counting, debug: true},
	} {
		_, err := f.check(t, strings.Replace(oneGet, "get", "cas", 1), pipeline.Options{})
		if !errors.Is(err, errs.ErrMalformed) || !strings.Contains(err.Error(), says) {
			t.Errorf("got the error %v, want one that says %s", err, says)
		}
	}
}

// A call that the store refused is a read. If the model accepts it and changes the state, the store is at fault.
func TestWrongRefusalIsAViolation(t *testing.T) {
	f := fake{description: applying, step: replies(`{"state":1,"out":true}` + "\n")}
	r, err := f.check(t, strings.Replace(oneGet, `"get","out":0`, `"cas","out":false`, 1), pipeline.Options{})
	if err != nil || r.Kind != spec.Violation {
		t.Errorf("got %v, %v", r, err)
	}
}

const openReads = 50

// gets returns a machine for openReads reads. Read i has the input i%2, and has returned i.
func gets(t testing.TB, f *fake) spec.Machine {
	h := history.NewRaw(openReads)
	for i := range int64(openReads) {
		h.Add(&history.Op[history.Value, history.Value]{
			F: "get", In: history.Int(i % 2), Out: history.Int(i), Invoke: 2 * i, Return: 2*i + 1,
		})
	}
	s, err := f.running(t).bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s.Machine(t.Context(), s.View, false)
}

func TestOneReplyServesAllReadsOfAState(t *testing.T) {
	f := fake{description: applying, step: counterReply}
	m := gets(t, &f)
	for total := range openReads {
		state := spec.StateNumber(m, strconv.Itoa(total))
		var moves []spec.Move
		for op := range int32(openReads) {
			moves = append(moves, spec.Move{State: state, Op: op})
		}
		spec.Prefetcher(m)(moves)
		for op := range openReads {
			want := ""
			if result := total + op%2; result != op {
				want = fmt.Sprint("it should have returned ", result)
			}
			if got := spec.WhyRefused(m, state, int32(op)); got != want {
				t.Fatalf("read %d of %d: got %q, want %q", op, total, got, want)
			}
		}
	}
	const first = `{"call":"batch","steps":[{"call":"apply","state":0,"f":"get","in":0},` +
		`{"call":"apply","state":0,"f":"get","in":1}]}`
	if len(f.requests) != openReads || f.requests[0] != first {
		t.Errorf("got %d requests, the first of which is %s", len(f.requests), f.requests[0])
	}
}

func BenchmarkStepFromAKnownReply(b *testing.B) {
	m := spec.Trying(gets(b, &fake{description: applying, step: counterReply}))
	state := m.Init(0)
	for i := 0; b.Loop(); i++ {
		m.Try(state, int32(i%openReads))
	}
}
