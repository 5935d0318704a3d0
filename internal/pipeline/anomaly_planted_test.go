package pipeline_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/internal/testkit/compare"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/models"
)

var update = flag.Bool("update", false, "rewrite testdata/planted.golden")

// plant checks a line of planted.txt, which must be a violation.
func plant(t *testing.T, line string) (*pinyon.Result, *anomaly.Anomaly) {
	t.Helper()
	head, ops, _ := strings.Cut(line, ": ")
	var text strings.Builder
	// A single result such as 0 could be another client's way to say yes, so the header states that it is not.
	text.WriteString(`{"pinyon":"history","version":1,"answers":"*:*=value"}` + "\n")
	for n, op := range strings.Split(ops, ";") {
		text.WriteString(histgen.Shorthand(n, op))
	}
	names := strings.Fields(head)
	o := pinyon.Options{Model: names[0], Stdin: strings.NewReader(text.String())}
	if len(names) > 1 {
		o.Level, o.Oracles = names[1], names[2:]
	}
	r, _ := pinyon.CheckFile(t.Context(), "-", o)
	if r.Kind != pinyon.Violation {
		t.Fatalf("%.200s: %v", line, r)
	}
	return r, r.Report.Anomaly(r.Report.FirstViolation())
}

// Each planted anomaly gets its name, in the words of planted.golden, and its core
// is a counterexample.
func TestPlantedAnomalies(t *testing.T) {
	effort.Slow(t)
	table, err := os.ReadFile("testdata/planted.txt")
	if err != nil {
		t.Fatal(err)
	}
	title, told := "", ""
	for line := range strings.SplitSeq(string(table), "\n") {
		if next, ok := strings.CutPrefix(line, "== "); ok {
			title = next
		} else if line != "" && line[0] != '#' {
			r, a := plant(t, line)
			if strings.Replace(a.Title, " ("+a.Code+")", "", 1) != title {
				t.Errorf("%s: want %q, got\n%v", line, title, r)
			}
			if n, err := r.WriteCounterexample(t.Context(), filepath.Join(t.TempDir(), "c.jsonl")); err != nil || n != a.Size {
				t.Errorf("%s: a counterexample of %d operations, want %d: %v", line, n, a.Size, err)
			}
			told += fmt.Sprintf("%s\n%v\n\n", line, r)
		}
	}
	if *update {
		if err := os.WriteFile("testdata/planted.golden", []byte(told), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, _ := os.ReadFile("testdata/planted.golden")
	if diff := compare.Text(string(want), told); diff != "" {
		t.Errorf("the explanations changed (-update accepts them):\n%s", diff)
	}
}

// The same anomalies in the middle of a thousand harmless operations.
func TestCoresOfLongHistories(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct {
		model, noise, planted string
		name                  anomaly.Name
		shown, size           int
	}{
		{"register", "0 write 1; 1 read =1; 0 write 2", "0 write 1; 0 write 3; 1 read =1", anomaly.StaleRead, 3, 3},
		{"queue", "0 enqueue #; 1 dequeue =#", "0 enqueue -1; 1 dequeue =null", anomaly.LostElement, 2, 2},
		{"rw-mutex", "0 acquire-read; 1 acquire-read; 0 release; 1 release", "0 acquire-write; 1 acquire-read; 0 release; 1 release", anomaly.TwoHolders, 2, 2},
		{"mutex", "0 acquire; 0 release", "0 acquire; 1 acquire; 0 release; 1 release", anomaly.TwoHolders, 2, 2},
		{"deque", "0 push-back #; 1 pop-front =#", "0 push-back -1; 1 pop-front =-1; 2 pop-front =-1", anomaly.DuplicateElement, 3, 3},
		{"cas-register", "0 write #; 0 cas [#,-#.5] =true", "1 read =3", anomaly.StaleRead, 3, 3},
		{"counter", "0 add 1", "1 read =199", anomaly.StaleRead, 2, 201},
	} {
		var ops []string
		for i := range 400 {
			if i == 200 {
				ops = append(ops, c.planted)
			}
			ops = append(ops, strings.ReplaceAll(c.noise, "#", fmt.Sprint(i)))
		}
		r, a := plant(t, c.model+": "+strings.Join(ops, ";"))
		if a.Name != c.name || len(a.Ops) != c.shown || a.Size != c.size || (a.Omitted != "") != (c.size > c.shown) {
			t.Errorf("%s: want %s by %d of %d operations, got %d:\n%v", c.model, c.name, c.shown, c.size, a.Size, r)
		}
	}
}

// A log that did not start empty has no fast path, and loses writes all the same.
func TestLostWritesOfALogThatStartsAtOne(t *testing.T) {
	text := `{"pinyon":"history","version":1,"model":"log","initial":[null]}` + "\n"
	for n, op := range []string{"0 append 7 =1", "0 append 8 =2", "0 append 9 =3", "1 read 1 =[7]", "1 read 1 =[7]"} {
		text += histgen.Shorthand(n, op)
	}
	r, _ := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text)})
	if !strings.Contains(r.String(), "2 acknowledged writes were lost") {
		t.Error(r)
	}
}

func TestNearMisses(t *testing.T) {
	for line, want := range map[string]string{
		`register: 0 write 3; 1 read ="3"`:                `3 was written, "3" was read`,
		`queue: 0 enqueue "3"; 1 dequeue =3`:              `"3" was written, 3 was read`,
		`set: 0 add 5; 1 read =[5.0]`:                     "5 and 5.0 count as different values; use --numeric equal",
		`kv: 0 put 1; 0 cas [1,5] =true; 1 get =5.0`:      "5 and 5.0 count as different values; use --numeric equal",
		`register: 0 write 4; 1 read ={"value":4}`:        "more than the value",
		`register: 1 read =7`:                             "passes with --init 7",
		`kv: 0 put@a 71 fail; 1 get@b =71`:                "Nobody wrote 71",
		`kv: 0 put 1; 0 cas [1,71] fail; 1 get =71`:       "wrote 71, but was recorded as failed",
		`kv: 0 put 1; 0 put 2; 0 put 1 fail; 1 get =1`:    "recorded as failed",
		`register: 0 write "\u001b[2J"; 1 read ="\u009b"`: `\u009b`,
	} {
		if r, _ := plant(t, line); !strings.Contains(r.String(), want) {
			t.Errorf("%s: no %q in\n%v", line, want, r)
		}
	}
}

// A typed history has no recorded values, and still names the failed write, the
// node and the fault.
func TestTypedHistory(t *testing.T) {
	const start = 1_800_000_000_000_000_000
	h := &history.Of[models.RegisterIn, history.Value]{Ops: []history.Op[models.RegisterIn, history.Value]{
		{Process: 0, F: "write", In: models.Write(history.Int(71)), Invoke: start, Return: start + 10, Outcome: history.Fail},
		{Process: 1, F: "read", In: models.Read(), Out: history.Int(71), Invoke: start + 20, Return: start + 30, Node: "n2"},
	}}
	h.Notes = []history.Note{
		{Name: "pause", Detail: history.String("[n2]"), From: start + 15, To: start + 25},
		{Name: "kill", Detail: history.String("[n2]"), From: start + 31, To: start + 40},
	}
	r, err := pinyon.Check(t.Context(), h, models.Register(history.Int(0)), pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	a := r.Report.Anomaly(r.Report.FirstViolation())
	if a.Name != anomaly.FailedWrite || *a.Ops[0].Return != 10 || len(a.Faults) != 1 || !strings.Contains(r.String(), "Node n2 served") {
		t.Error(r)
	}
}

func TestDuration(t *testing.T) {
	for ns, want := range map[int64]string{0: "0 ns", 999: "999 ns", 78_400: "78 us", 999_600: "1 ms", 5_140_000: "5.1 ms", 7200e9: "7200 s"} {
		if got := anomaly.Duration(ns); got != want {
			t.Errorf("Duration(%d) = %q, want %q", ns, got, want)
		}
	}
}
