package modelprogram

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/models"
)

// fake is a program that runs in a goroutine.
type fake struct {
	description string
	// step returns what to write in reply to a request. It returns crash to exit.
	step     func(request string) string
	debug    bool
	requests []string // those for steps
}

const crash = "crash"

// replies returns a step function that always writes the same.
func replies(text string) func(string) string { return func(string) string { return text } }

// connect starts f.
func (f *fake) connect(t testing.TB) (*Program, error) {
	return Connect(f.start(t), "fake", f.debug)
}

func (f *fake) start(t testing.TB) Process {
	requests, stdin, _ := os.Pipe()
	stdout, out, _ := os.Pipe()
	t.Cleanup(func() { stdout.Close() })
	log := &Tail{}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer out.Close()
		defer requests.Close()
		lines := bufio.NewScanner(requests)
		lines.Buffer(nil, 1<<20)
		for lines.Scan() {
			reply := f.description + "\n"
			if lines.Text()+"\n" != describeRequest {
				f.requests = append(f.requests, lines.Text())
				reply = f.step(lines.Text())
			}
			if reply == crash {
				fmt.Fprintln(log, "KeyError: 'out'")
				return
			}
			if _, err := io.WriteString(out, reply); err != nil {
				return
			}
		}
	}()
	stop := func() string {
		stdin.Close()
		out.Close()
		<-ended
		return "exit status 1"
	}
	restart := func() (Process, error) { return f.start(t), nil }
	return Process{Stdin: stdin, Stdout: stdout, Stop: stop, Kill: func() { stop() }, Restart: restart, Stderr: log}
}

// check checks a history against f. The lines of the history follow its header.
func (f *fake) check(t *testing.T, lines string, o pipeline.Options) (*pipeline.Result, error) {
	t.Helper()
	p, err := f.connect(t)
	if err != nil {
		return nil, err
	}
	defer p.Close()
	h, err := history.ParseNative(context.Background(), "h.jsonl", `{"pinyon":"history","version":1}`+"\n"+lines)
	if err != nil {
		t.Fatal(err)
	}
	o.Definitions = definitions.Set{Model: p.Entry()}
	return pipeline.Raw(context.Background(), h, o)
}

const (
	plain  = `{"name":"m","initial":0}`
	oneGet = `{"process":0,"f":"get","out":0,"invoke":0,"return":1,"outcome":"ok"}` + "\n"
)

func TestBrokenProgramsGetNoVerdict(t *testing.T) {
	const legal = `{"next":[0]}` + "\n"
	alternate := []string{legal, `{"next":[1]}` + "\n"}
	for name, c := range map[string]struct {
		fake
		says string
	}{
		"crash":         {fake{description: plain, step: replies(crash)}, "(exit status 1)"},
		"its message":   {fake{description: plain, step: replies(crash)}, "KeyError: 'out'"},
		"stray print":   {fake{description: plain, step: replies("here\n" + legal)}, "wrote here, which is not"},
		"empty line":    {fake{description: plain, step: replies("\n")}, "wrote an empty line"},
		"stray object":  {fake{description: plain, step: replies(`{"f":1}` + "\n" + legal)}, `unknown field "f"`},
		"two answers":   {fake{description: plain, step: replies(legal + legal)}, "more replies than it got requests"},
		"two refusals":  {fake{description: plain, step: replies(`{"next":[]}` + "\n" + legal)}, "more replies"},
		"null":          {fake{description: plain, step: replies(`{"next":null}` + "\n")}, "must be a list of states"},
		"field twice":   {fake{description: plain, step: replies(`{"next":[],"next":[0]}` + "\n")}, "twice"},
		"oversized":     {fake{description: plain, step: replies(strings.Repeat(" ", 17<<20))}, "more than 16 MiB"},
		"error":         {fake{description: plain, step: replies(`{"error":"no get"}` + "\n")}, "an error: no get"},
		"no name":       {fake{description: `{"initial":0}`}, `"name" must be`},
		"no initial":    {fake{description: `{"name":"m"}`}, `"initial" is missing`},
		"misspelled":    {fake{description: `{"name":"m","initial":0,"read":[]}`}, `unknown field "read"`},
		"wrong keys":    {fake{description: `{"name":"m","initial":0,"keys":true}`}, `"keys" must be`},
		"wrong needs":   {fake{description: `{"name":"m","initial":0,"needs":["time"]}`}, `"needs" must be`},
		"wrong reads":   {fake{description: `{"name":"m","initial":0,"reads":[{"f":"a"}]}`}, `"reads" must be`},
		"read modifies": {fake{description: `{"name":"m","initial":1,"reads":["get"]}`, step: replies(legal)}, "changed"},
		"hidden state": {fake{description: plain, debug: true, step: func(string) string {
			slices.Reverse(alternate)
			return alternate[0]
		}}, "two answers to the same step"},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := c.check(t, oneGet, pipeline.Options{})
			if !errors.Is(err, errs.ErrMalformed) || !strings.Contains(err.Error(), c.says) {
				t.Errorf("got the error %v, want one that says %s", err, c.says)
			}
			if r != nil && r.Report.Verdict != nil {
				t.Errorf("got the verdict %v", r.Kind)
			}
		})
	}
}

// An error for each node bounds one clock, and a single error bounds the difference between two. If the intervals grew
// too little, a model with expiry would report a false violation.
func TestTimesAllowForTheClockError(t *testing.T) {
	const lines = `{"process":0,"node":"a","f":"get","out":0,"invoke":1000,"return":1010,"outcome":"ok"}
{"process":1,"node":"b","f":"get","out":0,"invoke":2000,"return":2010,"outcome":"ok"}
`
	for _, c := range []struct {
		options pipeline.Options
		want    []string
	}{
		{pipeline.Options{ClockError: new(200 * time.Nanosecond)},
			[]string{`"invoke":900,"return":1110`, `"invoke":1900,"return":2110`}},
		{pipeline.Options{ClockByNode: map[string]int64{"a": 100, "b": 30}},
			[]string{`"invoke":900,"return":1110`, `"invoke":1970,"return":2040`}},
	} {
		f := fake{description: `{"name":"m","initial":0,"needs":["times"]}`, step: replies(`{"next":[0]}` + "\n")}
		if _, err := f.check(t, lines, c.options); err != nil {
			t.Fatal(err)
		}
		requests := strings.Join(f.requests, "\n")
		for _, want := range c.want {
			if !strings.Contains(requests, want) {
				t.Errorf("no request has %s:\n%s", want, requests)
			}
		}
	}
}

// A clear without a key changes what a get of x finds.
func TestSharedKeysAreOneObject(t *testing.T) {
	const lines = `{"process":0,"f":"clear","invoke":10,"return":20,"outcome":"ok"}
{"process":0,"f":"get","key":"x","out":1,"invoke":30,"return":40,"outcome":"ok"}
`
	f := fake{description: `{"name":"m","initial":1,"keys":"shared"}`, step: func(request string) string {
		if strings.Contains(request, `"state":0,"f":"get"`) {
			return `{"next":[]}` + "\n"
		}
		return `{"next":[0]}` + "\n"
	}}
	if r, err := f.check(t, lines, pipeline.Options{}); err != nil || r.Kind != spec.Violation {
		t.Error(r.Kind, err)
	}
}

// A program is a nondeterministic model. That must not keep the engine from replaying the order of the hints.
func TestHintsAreFollowed(t *testing.T) {
	const line = `{"process":%d,"f":"put","in":%[1]d,"invoke":0,"return":1,"outcome":"ok","hints":{"index":%d}}` + "\n"
	var lines strings.Builder
	for i := range 60 {
		fmt.Fprintf(&lines, line, i, 100-i)
	}
	f := fake{description: `{"name":"m","initial":0,"reads":[]}`, step: replies(`{"next":[0]}` + "\n")}
	r, err := f.check(t, lines.String(), pipeline.Options{Oracles: []string{"applied-index"}})
	if err != nil || r.Kind != spec.Consistent {
		t.Fatal(r.Kind, err)
	}
	if engine := r.Report.Verdict.Parts[0].Engine; engine != "hints" {
		t.Errorf("decided by %s", engine)
	}
}

// The result names the operation that no order has reached, and says what would help.
func TestUnknownSaysWhereTheSearchStopped(t *testing.T) {
	const line = `{"process":%d,"key":%q,"f":%q,"in":%[1]d,"out":0,"invoke":%[4]d,"return":%d,"outcome":"ok"}` + "\n"
	lines := fmt.Sprintf(line, 0, "a", "put", 0, 1)
	for i := range 12 {
		lines += fmt.Sprintf(line, i, "b", "put", 2, 3)
	}
	lines += fmt.Sprintf(line, 0, "b", "impossible", 4, 5) + fmt.Sprintf(line, 0, "b", "put", 6, 7)
	f := fake{description: plain}
	f.step = func(request string) string {
		if strings.Contains(request, "impossible") {
			return `{"next":[]}` + "\n"
		}
		return `{"next":[0]}` + "\n"
	}
	var o pipeline.Options
	o.Engine.Engine = "search"
	o.Engine.MaxStates = 100
	r, err := f.check(t, lines, o)
	if err != nil || r.Kind != spec.Unknown {
		t.Fatal(r.Kind, err)
	}
	part := r.Report.Verdict.Parts[1]
	if want := "has 12 of 14 operations, and stops before op 13 (h.jsonl:15)"; !strings.HasSuffix(part.Reason, want) {
		t.Errorf("the reason is %q, want %q at its end", part.Reason, want)
	}
	if !strings.Contains(part.Advice, "reads") || !strings.Contains(part.Advice, "record it as hints") {
		t.Errorf("the advice is %q", part.Advice)
	}
}

func TestRequests(t *testing.T) {
	const lines = `{"process":"a","f":"put","key":"x","in":{"b":1,"a":2},"invoke":10,"return":20,"outcome":"ok"}
{"process":"a","f":"get","key":7,"out":null,"invoke":30,"return":40,"outcome":"ok"}
{"process":"a","f":"put","key":"x","in":3,"invoke":42,"return":44,"outcome":"fail"}
{"process":"b","f":"clear","invoke":50,"outcome":"info"}
{"process":"a","f":"size","out":0,"invoke":60,"return":70,"outcome":"ok"}
`
	f := fake{
		description: `{"name":"m","initial":{"z":1.50,"$a":[]},"keys":"shared","needs":["process","times"]}`,
		step: func(request string) string { // size is possible only after clear
			switch {
			case strings.Contains(request, `"state":0`), strings.Contains(request, "clear"):
				return `{"next":[0]}` + "\n"
			case strings.Contains(request, "size"):
				return `{"next":[]}` + "\n"
			}
			return `{"next": [{"z": 1.50, "$a": []}]}` + "\r\n"
		},
	}
	if r, err := f.check(t, lines, pipeline.Options{}); err != nil || r.Kind != spec.Consistent {
		t.Fatal(r.Kind, err)
	}
	const start = `{"call":"step","state":{"$a":[],"z":1.50},`
	for _, want := range []string{
		start + `"f":"put","key":"x","in":{"a":2,"b":1},"process":"a","invoke":10,"return":20}`,
		start + `"f":"get","key":7,"in":null,"out":null,"process":"a","invoke":30,"return":40}`,
		start + `"f":"clear","key":null,"in":null,"process":"b","invoke":50}`,
	} {
		if !slices.Contains(f.requests, want) {
			t.Errorf("missing %s among\n%s", want, strings.Join(f.requests, "\n"))
		}
	}
	if slices.ContainsFunc(f.requests, func(r string) bool { return strings.Contains(r, `"in":3`) }) {
		t.Error("a failed operation was sent")
	}

	f.description = plain
	if _, err := f.check(t, lines, pipeline.Options{}); err == nil || !strings.Contains(err.Error(), "clear has no key") {
		t.Errorf("with separate keys, got the error %v", err)
	}
}

func TestReadMayRewriteItsState(t *testing.T) {
	f := fake{description: `{"name":"m","initial":[1,"é"],"reads":["get"]}`, step: replies(`{"next":[[1.0,"\u00e9"]]}` + "\n")}
	if r, err := f.check(t, oneGet, pipeline.Options{}); err != nil || r.Kind == spec.Violation {
		t.Error(r.Kind, err)
	}
}

func TestMissingResultIsPointedOut(t *testing.T) {
	f := fake{description: plain, step: replies(`{"next":[1]}` + "\n")}
	_, err := f.check(t, oneGet+`{"process":0,"f":"get","invoke":2,"return":3,"outcome":"ok"}`+"\n", pipeline.Options{})
	if err == nil || !strings.Contains(err.Error(), "get completed without") {
		t.Errorf("got the error %v", err)
	}
}

func TestDroppedNullIsPointedOut(t *testing.T) {
	const take = `{"process":0,"f":"take","out":null,"invoke":2,"return":3,"outcome":"ok"}` + "\n"
	for description, isDropped := range map[string]bool{plain: true, `{"name":"m","initial":0,"reads":[]}`: false} {
		f := fake{description: description, step: replies(`{"next":[0]}` + "\n")}
		r, err := f.check(t, oneGet+take, pipeline.Options{NilRead: "unknown"})
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.Join(r.Report.WarningLines(), "\n")
		if strings.Contains(lines, "calls of take that returned null") != isDropped {
			t.Errorf("%s: got the warnings %q", description, lines)
		}
		if strings.Contains(strings.Join(f.requests, ""), `"out":null`) == isDropped {
			t.Errorf("%s: got the requests %q", description, f.requests)
		}
	}
}

// The explanation of a violation tries other initial values on other models.
func TestNoStateIsMadeUp(t *testing.T) {
	f := fake{description: `{"name":"m","initial":[],"reads":["get"]}`, step: replies(`{"next":[]}` + "\n")}
	r, err := f.check(t, oneGet, pipeline.Options{})
	if err != nil || r.Kind != spec.Violation {
		t.Fatal(r.Kind, err)
	}
	if r.Report.Recording.Restart != nil {
		t.Error("the explanation may try another initial value")
	}
}

// An error in a guessed step is survived, but a crash is not.
func TestFailureInAGuess(t *testing.T) {
	for reply, isFatal := range map[string]bool{`{"error":"empty"}` + "\n": false, crash: true} {
		p, err := (&fake{description: plain, step: replies(reply)}).connect(t)
		if err != nil {
			t.Fatal(err)
		}
		h := history.NewRaw(1)
		h.Add(&history.Op[history.Value, history.Value]{F: "pop", Return: 1})
		s, err := p.bind(h, models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		m := spec.Deterministic(s.Machine(context.Background(), s.View, false))
		if spec.Speculate(func() { m.Step(m.Init(0), 0) }) {
			t.Errorf("%s: the guess went on", reply)
		}
		if err := p.Close(); (err != nil) != isFatal {
			t.Errorf("%s: got the error %v", reply, err)
		}
	}
}
