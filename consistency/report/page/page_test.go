package page_test

import (
	"bytes"
	"errors"
	"fmt"
	"html"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/engine/history"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// checked checks a history whose operations are "process f in out invoke return",
// with _ for a missing value.
func checked(t *testing.T, o pipeline.Options, ops ...string) *report.Input {
	t.Helper()
	h := &history.Records{}
	for _, line := range ops {
		var op history.Op[history.Value, history.Value]
		var in, out string
		if _, err := fmt.Sscan(line, &op.Process, &op.F, &in, &out, &op.Invoke, &op.Return); err != nil {
			t.Fatal(err)
		}
		if in != "_" {
			op.In = history.ParseLabel(in)
		}
		if out != "_" {
			op.Out = history.ParseLabel(out)
		}
		h.Ops = append(h.Ops, op)
	}
	return must(t)(pipeline.Raw(t.Context(), history.Pack(h), o))
}

func must(t *testing.T) func(*pipeline.Result, error) *report.Input {
	return func(r *pipeline.Result, err error) *report.Input {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
		return &r.Report
	}
}

func written(t *testing.T, in *report.Input, o page.Options) string {
	t.Helper()
	var b strings.Builder
	if err := page.Write(&b, in, o); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// A long history is explained by a search of its core, whose queue is not the real one.
func TestStateOfTheCoreIsLabeled(t *testing.T) {
	effort.Slow(t)
	for n, alone := range map[int]bool{20: false, 26_000: true} {
		var ops []string
		add := func(format string, v int) {
			ops = append(ops, fmt.Sprintf(format+" %d %d", v, 2*len(ops)+1, 2*len(ops)+2))
		}
		for i := range n {
			add("0 enqueue %d _", i)
		}
		for i := range n {
			add("1 dequeue _ %d", i^1)
		}
		in := checked(t, pipeline.Options{Model: "queue"}, ops...)
		var text strings.Builder
		if err := report.Text(&text, in, report.Options{Verbose: true}); err != nil {
			t.Fatal(err)
		}
		order := page.DataOf(in).Scenes[0].Order
		state := order.Steps[len(order.Steps)-1].State
		if strings.HasPrefix(state, "[0 1]") != alone || strings.Contains(state, "only") != alone || strings.Contains(order.Title, "alone") != alone {
			t.Errorf("%d elements: %s ends in the state %s", n, order.Title, state)
		}
		if strings.Contains(text.String(), "counting only those operations") != alone || !strings.Contains(text.String(), "counting only the operations shown") {
			t.Errorf("%d elements:\n%s", n, &text)
		}
	}
}

func TestEdges(t *testing.T) {
	register := pipeline.Options{Model: "register"}
	ops := []string{"0 write 1 _ 1 2", "0 write 2 _ 3 4", "1 read _ 2 5 6"}
	for want, in := range map[string]*report.Input{
		"0 real time 1, 0 session 1, 1 real time 2, 1 value 2": checked(t, register, ops...),
		"0 session 1, 1 value 2":                               checked(t, pipeline.Options{Model: "register", Level: "sequential"}, ops...),
		"0 session 1":                                          checked(t, pipeline.Options{Model: "register", Level: "sequential", Init: history.Int(2)}, ops...),
		"":                                                     checked(t, register, "0 write 1 _ 1 9", "1 write 1 _ 2 9", "2 read _ 1 3 9"),
		"0 value 1":                                            checked(t, pipeline.Options{Model: "queue"}, "0 enqueue 1 _ 1 9", "1 dequeue _ 1 2 9"),
		"0 hint 1, 0 real time 2, 0 value 2, 1 hint 2, 1 real time 2": must(t)(pipeline.File(t.Context(), "../../../testdata/examples/hidden-by-time.jsonl", pipeline.Options{})),
	} {
		var edges []string
		for _, e := range page.DataOf(in).Edges {
			edges = append(edges, fmt.Sprintf("%d %s %d", e.From, e.Source, e.To))
		}
		if slices.Sort(edges); strings.Join(edges, ", ") != want {
			t.Errorf("got %q, want %q", edges, want)
		}
	}
}

// The cas returns false later, but at the first bad return it may still succeed.
func TestStepsKnowNoLaterResult(t *testing.T) {
	options := pipeline.Options{Model: "cas-register", Engine: consistency.Options{Engine: "search"}}
	in := checked(t, options, "0 write 1 _ 1 2", "1 cas [1,2] false 3 99", "0 read _ 2 5 6", "0 read _ 1 7 8")
	order := page.DataOf(in).Scenes[0].Order
	if order == nil {
		t.Fatal("no steps")
	}
	s := in.Subject
	want := []page.Step{{0, s.Text(0), false, "1", false}, {1, s.CallText(1), true, "2", false}, {2, s.Text(2), false, "2", false}, {3, s.Text(3), false, "2", true}}
	if !slices.Equal(order.Steps, want) {
		t.Errorf("got %v, want %v", order.Steps, want)
	}
}

// Every order that a level finds can be stepped through, and every page has the
// terminal's conclusion and comes out the same twice.
func TestLitmusPages(t *testing.T) {
	effort.Slow(t)
	files, _ := filepath.Glob("../../../testdata/litmus/[a-l]*.jsonl")
	if len(files) == 0 {
		t.Fatal("no histories")
	}
	for _, file := range files {
		for _, level := range []string{"linearizable", "sequential", "bounded-staleness:k=2", "causal"} {
			in := must(t)(pipeline.File(t.Context(), file, pipeline.Options{Level: level}))
			text := written(t, in, page.Options{})
			if text != written(t, in, page.Options{}) {
				t.Errorf("%s, %s: two pages differ", file, level)
			}
			if a := in.Anomaly(in.FirstViolation()); a != nil && !strings.Contains(html.UnescapeString(text), a.Conclusion) {
				t.Errorf("%s, %s: the page lacks %q", file, level, a.Conclusion)
			}
			if found := page.WithoutSteps(in); found != nil {
				t.Errorf("%s, %s: the order %v has no steps", file, level, found)
			}
		}
	}
}

func TestTypedHistory(t *testing.T) {
	h := &history.Of[models.MutexIn, history.Value]{}
	h.Notes = []history.Note{{Name: "pause", From: 1, To: 9, Detail: history.String("n1")}}
	for i, outcome := range []history.Outcome{history.Fail, history.OK, history.OK} {
		h.Ops = append(h.Ops, history.Op[models.MutexIn, history.Value]{Process: i, In: models.MutexIn{F: "acquire"}, NoOut: outcome == history.OK,
			Invoke: int64(2*i + 1), Return: int64(2*i + 2), Outcome: outcome})
	}
	in := must(t)(pipeline.Typed(t.Context(), h, models.Mutex(), pipeline.Options{}))
	d := page.DataOf(in)
	if got := d.Ops[d.Scenes[0].Focus].ID; got != 2 || len(d.Faults) != 1 || !strings.Contains(written(t, in, page.Options{}), "n1 paused") {
		t.Errorf("opens on op %d, with the faults %v", got, d.Faults)
	}
}

func TestOpensOnTheTerminalsKey(t *testing.T) {
	h := &history.Records{}
	for i, key := range strings.Split("aabbb", "") {
		op := history.Op[history.Value, history.Value]{F: "get", Key: key, Out: history.Null, Invoke: int64(2*i + 1), Return: int64(2*i + 2)}
		if i == 0 || i == 2 {
			op.F, op.In, op.Out = "put", history.Int(1), history.Absent
		}
		h.Ops = append(h.Ops, op)
	}
	rows := page.KeyRows(must(t)(pipeline.Raw(t.Context(), history.Pack(h), pipeline.Options{Model: "kv"})))
	if rows[0].Key != "b" || rows[0].Stale != 2 || rows[1].Scene != 0 {
		t.Errorf("want b first in the list and a as the first scene, got %+v", rows)
	}
}

// Texts are long, and either do not compress or grow when they are escaped.
func TestSizeIsBounded(t *testing.T) {
	effort.Slow(t)
	random := rand.New(rand.NewPCG(1, 2))
	noise := func() string {
		b := make([]byte, 300)
		for i := range b {
			b[i] = byte('!' + random.IntN(94))
		}
		return string(b)
	}
	h, swelling := &history.Records{}, strings.Repeat("\x01'", 5000)
	for i := range int64(1500) {
		h.Ops = append(h.Ops, history.Op[history.Value, history.Value]{Process: int(i), F: "get", Key: history.String(noise()).Label(), Node: noise(),
			Out: history.String(noise()), Invoke: i, Return: i + 5000, Hints: []history.Hint{{Name: "h", Value: history.String(noise())}}})
		h.Notes = append(h.Notes, history.Note{Name: noise(), From: i, To: i + 5000})
	}
	in := must(t)(pipeline.Raw(t.Context(), history.Pack(h), pipeline.Options{Model: "kv"}))
	in.Path, in.Repeat = swelling, swelling
	remark.Run.Note(in, slices.Repeat([]string{swelling}, 200)...)
	if n := len(written(t, in, page.Options{Store: swelling, Record: swelling, Facts: slices.Repeat([]page.Fact{{swelling, swelling}}, 200)})); n > page.MaxSize {
		t.Errorf("the page has %d bytes", n)
	}

	var index page.Index
	for range 300 {
		index.Add(&report.Input{Path: swelling, Err: errors.New(swelling)}, "")
	}
	index.Add(in, "a b#.html")
	var b bytes.Buffer
	if err := index.Write(&b); err != nil || b.Len() > page.MaxSize || !strings.Contains(b.String(), `href="./a%20b%23.html"`) {
		t.Errorf("the index has %d bytes, or lacks the violation: %v", b.Len(), err)
	}
}

// In the table, a reason does not continue another one.
func TestReasonsInTheTableStandAlone(t *testing.T) {
	in := checked(t, pipeline.Options{Model: "register"}, "0 write 1 _ 0 1", "0 write 2 _ 2 3", "1 read _ 1 4 5")
	const want = "before #2 (value): read saw the older value"
	if !strings.Contains(html.UnescapeString(written(t, in, page.Options{})), want) {
		t.Errorf("the page lacks %q", want)
	}
}
