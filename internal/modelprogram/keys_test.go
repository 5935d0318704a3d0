package modelprogram

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/remark"
	"pinyon/models"
)

const (
	stepsOnDemand   = `{"name":"m","initial":{"a":1},"keys":"on-demand","reads":["get"]}`
	appliesOnDemand = `{"name":"m","initial":{"a":1},"keys":"on-demand","reads":["get","sum"],"applies":true}`
)

// inTurn returns a step function that gives the replies one after another, and then repeats the last.
func inTurn(list ...string) func(string) string {
	return func(string) string {
		reply := list[0]
		if len(list) > 1 {
			list = list[1:]
		}
		return reply + "\n"
	}
}

// countersReply answers apply or a batch for counters with keys on demand. The input names a counter. add increases it,
// drop deletes it, get returns it or null, and sum returns the total of all.
func countersReply(request string) string {
	var q struct {
		F, In string
		All   bool
		State map[string]*int
		Steps []json.RawMessage
	}
	json.Unmarshal([]byte(request), &q)
	value, isSent := q.State[q.In]
	sum := 0
	for _, n := range q.State {
		if n != nil {
			sum += *n
		}
	}
	reply := map[string]any{"state": map[string]any{}, "out": nil}
	switch {
	case q.Steps != nil:
		var all []json.RawMessage
		for _, step := range q.Steps {
			all = append(all, json.RawMessage(countersReply(string(step))))
		}
		reply = map[string]any{"replies": all}
	case q.F == "drop":
		reply["state"] = map[string]any{q.In: nil}
	case q.F == "sum" && !q.All:
		reply = map[string]any{"need": "all"}
	case q.F == "sum":
		reply["out"] = sum
	case !isSent:
		reply = map[string]any{"need": []string{q.In}}
	case q.F == "add":
		reply["state"] = map[string]any{q.In: sum + 1}
	default:
		reply["out"] = value
	}
	line, _ := json.Marshal(reply)
	return string(line) + "\n"
}

// serial returns the lines of calls that follow each other. Each call is its name, input and result, with spaces between.
func serial(calls ...string) (lines string) {
	for i, c := range calls {
		words := strings.Fields(c)
		lines += fmt.Sprintf(`{"process":0,"f":%q,"in":"%s","out":%s,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
			words[0], words[1], words[2], 2*i, 2*i+1)
	}
	return lines
}

func TestRequestsHaveOnlyTheKeysAskedFor(t *testing.T) {
	f := fake{description: appliesOnDemand, step: countersReply}
	lines := serial("add b null", "get a 1", "add b null", "get a 1", "drop a null", "get a null", "sum - 2")
	if r, err := f.check(t, lines, pipeline.Options{}); err != nil || r.Kind != spec.Consistent {
		t.Fatal(r.Kind, err)
	}
	want := []string{
		`{"call":"apply","state":{},"f":"add","key":null,"in":"b"}`,
		`{"call":"apply","state":{"b":null},"f":"add","key":null,"in":"b"}`,
		`{"call":"apply","state":{},"f":"get","key":null,"in":"a"}`,
		`{"call":"apply","state":{"a":1},"f":"get","key":null,"in":"a"}`,
		`{"call":"apply","state":{"b":1},"f":"add","key":null,"in":"b"}`,
		// The second get of a needs no request, although b has changed.
		`{"call":"apply","state":{},"f":"drop","key":null,"in":"a"}`,
		`{"call":"apply","state":{"a":null},"f":"get","key":null,"in":"a"}`,
		`{"call":"apply","state":{},"f":"sum","key":null,"in":"-"}`,
		`{"call":"apply","state":{"b":2},"all":true,"f":"sum","key":null,"in":"-"}`,
	}
	if !slices.Equal(f.requests, want) {
		t.Errorf("got the requests\n%s", strings.Join(f.requests, "\n"))
	}
}

func TestResultIsComparedOnDemand(t *testing.T) {
	for result, want := range map[string]spec.Kind{"2": spec.Consistent, "2.0": spec.Consistent, "1": spec.Violation} {
		f := fake{description: appliesOnDemand, step: countersReply}
		r, err := f.check(t, serial("add a null", "get a "+result), pipeline.Options{})
		if err != nil || r.Kind != want {
			t.Errorf("get = %s: got %v, %v", result, r.Kind, err)
		}
	}
}

func TestRefusalOnDemandSaysWhatWasDue(t *testing.T) {
	h := history.NewRaw(1)
	h.Add(&history.Op[history.Value, history.Value]{F: "get", In: history.String("a"), Out: history.Int(5), Return: 1})
	s, err := (&fake{description: appliesOnDemand, step: countersReply}).running(t).bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	m := s.Machine(t.Context(), s.View, false)
	if why := spec.WhyRefused(m, m.Init(0), 0); why != "it should have returned 1" {
		t.Error(why)
	}
}

// Go writes < as \u003c, and Pinyon does not. Both must mean one key.
func TestNamesOfKeysMayHaveEscapes(t *testing.T) {
	for _, name := range []string{`<`, `\"`, `\\`, `\n`, `é`, `\u00e9`, `\ud83c\udf75`, `\ufffd`, `\u0000`} {
		f := fake{description: strings.Replace(appliesOnDemand, `"a"`, `"`+name+`"`, 1), step: countersReply}
		r, err := f.check(t, serial("add "+name+" null", "get "+name+" 2", "sum - 2"), pipeline.Options{})
		if err != nil || r.Kind != spec.Consistent {
			t.Errorf("%s: got %v, %v", name, r.Kind, err)
		}
	}
}

func TestBrokenProgramsOnDemandGetNoVerdict(t *testing.T) {
	const needA, needB, needAll = `{"need":["a"]}`, `{"need":["b"]}`, `{"need":"all"}`
	describing := func(initial string) string { return strings.Replace(stepsOnDemand, `{"a":1}`, initial, 1) }
	for _, c := range []struct {
		description string
		replies     []string
		says        string
	}{
		{stepsOnDemand, []string{needA}, `asked for ["a"], but the request has those keys already`},
		{stepsOnDemand, []string{needB}, `A key whose value is null does not exist`},
		{stepsOnDemand, []string{`{"need":["\u0061"]}`}, `has those keys already`},
		{stepsOnDemand, []string{needAll}, `although the request has "all": true`},
		{stepsOnDemand, []string{needAll, needB}, `although the request has "all": true`},
		{stepsOnDemand, []string{`{"need":[]}`}, `"need" must be a list of one or more`},
		{stepsOnDemand, []string{`{"need":"a"}`}, `"need" must be`},
		{stepsOnDemand, []string{`{"need":[7]}`}, `"need" must be`},
		{stepsOnDemand, []string{`{"need":[null]}`}, `"need" must be`},
		{stepsOnDemand, []string{`{"need":{"a":1}}`}, `"need" must be`},
		{stepsOnDemand, []string{`{"need":["\udc80"]}`}, `is not valid Unicode`},
		{stepsOnDemand, []string{"{\"need\":[\"\x80\"]}"}, `is not valid Unicode`},
		{stepsOnDemand, []string{`{"need":["a"],"next":[]}`}, `both asks for keys and takes the step`},
		{appliesOnDemand, []string{`{"need":["a"],"state":{}}`}, `both asks for keys and takes the step`},
		{appliesOnDemand, []string{`{"need":["a"],"out":0}`}, `both asks for keys and takes the step`},
		{plain, []string{needA}, `only a program with "keys": "on-demand"`},
		{applying, []string{needA}, `only a program with "keys": "on-demand"`},

		{stepsOnDemand, []string{`{"next":[null]}`}, `must be an object of the keys that change`},
		{stepsOnDemand, []string{`{"next":[{},[]]}`}, `must be an object of the keys that change`},
		{appliesOnDemand, []string{`{"state":null,"out":0}`}, `must be an object of the keys that change`},
		{appliesOnDemand, []string{`{"out":0}`}, `is {} if there are none`},
		{stepsOnDemand, []string{`{"next":[{"a":1,"\u0061":2}]}`}, `has the field "a" twice`},
		{stepsOnDemand, []string{`{"next":[{"\ud800":1}]}`}, `is not valid Unicode`},

		{stepsOnDemand, []string{needA, `{"next":[{},{"a":2}]}`}, `"reads", but changed the key "a" to 2`},
		{stepsOnDemand, []string{needA, `{"next":[{"a":null}]}`}, `changed the key "a" to null`},
		{stepsOnDemand, []string{`{"next":[{"a":null}]}`}, `changed the key "a" to null`},
		{stepsOnDemand, []string{needAll, `{"next":[{"b":0}]}`}, `changed the key "b" to 0`},
		{appliesOnDemand, []string{needA, `{"state":{"a":2},"out":0}`}, `changed the key "a" to 2`},

		{describing("null"), nil, `"initial" must be an object`},
		{describing("[]"), nil, `"initial" must be an object`},
		{describing(`{"a":1,"\u0061":2}`), nil, `has the field "a" twice`},
	} {
		f := fake{description: c.description, step: inTurn(c.replies...)}
		_, err := f.check(t, oneGet, pipeline.Options{})
		if !errors.Is(err, errs.ErrMalformed) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: got the error %v, want one that says %s", c.replies, err, c.says)
		}
	}
}

func TestHarmlessRepliesOnDemandAreAccepted(t *testing.T) {
	for _, list := range [][]string{
		{`{"need":["a","b"]}`, `{"next":[{"a":1.0,"b":null}]}`},
		{`{"need":"all"}`, `{"next":[{"a":1,"b":null}]}`},
		{`{"need":["a","a"],"next":null}`, `{"need":["a","b"]}`, `{"need":null,"next":[{}]}`},
	} {
		f := fake{description: stepsOnDemand, debug: true}
		// With debug each request comes twice, and must get the same reply.
		f.step = func(request string) string { return list[slices.Index(f.requests, request)] + "\n" }
		if r, err := f.check(t, oneGet, pipeline.Options{}); err != nil || r.Kind == spec.Violation {
			t.Errorf("%s: got %v, %v", list, r.Kind, err)
		}
	}
}

func TestDebugComparesTheKeysAskedFor(t *testing.T) {
	const done = `{"next":[{}]}`
	f := fake{description: stepsOnDemand, debug: true, step: inTurn(`{"need":["a"]}`, done, done, `{"need":["b"]}`)}
	_, err := f.check(t, oneGet, pipeline.Options{})
	if err == nil || !strings.Contains(err.Error(), `first for ["a"] and then for ["b"]`) {
		t.Error(err)
	}
}

func TestGivenInitialStateMustHaveKeys(t *testing.T) {
	for initial, want := range map[string]string{
		`{"a":5,"b":null}`: "", `5`: "must be an object", `null`: "must be an object", `[{}]`: "must be an object",
	} {
		value, _ := history.ParseValue(initial)
		f := fake{description: appliesOnDemand, step: countersReply}
		r, err := f.check(t, serial("add b null", "sum - 6"), pipeline.Options{Init: value})
		if want == "" && r.Kind != spec.Consistent || want != "" && !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("--init %s: got %v, %v", initial, r.Kind, err)
		}
	}
}

// adds returns a machine for so many calls of add, each on a counter of its own.
func adds(ctx context.Context, t *testing.T, p *Program, count int) spec.Machine {
	h := history.NewRaw(count)
	for i := range int64(count) {
		in := history.String(fmt.Sprint("c", i))
		h.Add(&history.Op[history.Value, history.Value]{F: "add", In: in, Invoke: 2 * i, Return: 2*i + 1})
	}
	s, err := p.bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return spec.Interruptible(s.Machine(ctx, s.View, false))
}

// Each step takes two rounds: one names its key, and one has the value.
func TestReplayAsksInBatches(t *testing.T) {
	const batches = 3
	f := fake{description: strings.Replace(appliesOnDemand, `"applies"`, `"batches":true,"applies"`, 1)}
	f.step = countersReply
	m := adds(t.Context(), t, f.running(t), batches*maxBatchSteps)
	order := algo.Identity(batches * maxBatchSteps)
	if legal := spec.ServiceOf(m).Replay(order); legal != len(order) || len(f.requests) != 2*batches {
		t.Errorf("%d steps were legal, after %d requests", legal, len(f.requests))
	}
}

func TestSlowStepOnDemandIsInterrupted(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f := fake{description: appliesOnDemand, step: func(request string) string {
		if ctx.Err() == nil && strings.Contains(request, `"c0":null`) {
			cancel()
			return "" // as if it were still at work
		}
		return countersReply(request)
	}}
	p := f.running(t)
	m := adds(ctx, t, p, 1)
	if !spec.Interrupted(func() { m.Step(m.Init(0), 0) }) {
		t.Fatal("the step was not interrupted")
	}
	m = adds(t.Context(), t, p, 1)
	next, _ := m.Step(m.Init(0), 0)
	if got := spec.DescribeState(m, next); got != `{"a":1,"c0":1}` {
		t.Errorf("after the restart, add leads to %s", got)
	}
	if err := p.Settle(); err != nil {
		t.Error(err)
	}
}

func TestLargeInitialStateIsNotListed(t *testing.T) {
	f := fake{description: strings.Replace(stepsOnDemand, ":1", `:"`+strings.Repeat("x", 10_000)+`"`, 1)}
	if text := f.running(t).Entry().Initial; len(text) > 1000 {
		t.Errorf("the initial state takes %d bytes", len(text))
	}
}

func TestSlowSharedKeysRecommendKeysOnDemand(t *testing.T) {
	const line = `{"process":%d,"f":"put","in":%[1]d,"invoke":%d,"return":%d,"outcome":"ok"}` + "\n"
	var lines string
	for i := range 250 {
		lines += fmt.Sprintf(line, i, 2*i, 2*i+1)
	}
	for _, c := range []struct {
		keys       string
		stateBytes int
		maxStates  int64
		want       bool
	}{
		{"shared", 1, 0, false}, {"shared", 100_000, 0, true}, {"shared", 1, 1, true}, {"separate", 1, 1, false},
	} {
		state := `"` + strings.Repeat("x", c.stateBytes) + `"`
		f := fake{description: fmt.Sprintf(`{"name":"m","initial":%s,"keys":%q}`, state, c.keys)}
		f.step = replies(`{"next":[` + state + "]}\n")
		var o pipeline.Options
		o.Engine.MaxStates = c.maxStates
		if c.maxStates > 0 {
			o.Engine.Engine = "search"
		}
		r, err := f.check(t, lines, o)
		if err != nil || slices.ContainsFunc(r.Report.Verdict.Notices(), remark.SharedKeysSlow.Is) != c.want {
			t.Errorf("%+v: got %v, %v", c, r.Kind, err)
		}
	}
}
