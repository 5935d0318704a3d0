package follow

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/remark"
)

// farApart is how many operations lie between two that conflict. With tinyWindows, that is many windows.
const farApart = 400

// event is one operation of a register, which eventLines writes as two lines.
type event struct {
	id            int
	process       string // in JSON
	call, end     int
	f, in, ending string // ending has the fields of the completion, such as its outcome
}

func eventLines(ops []event) string {
	text := []byte(`{"pinyon":"history","version":1,"model":"register"}` + "\n")
	for _, op := range ops {
		text = fmt.Appendf(text, `{"event":"invoke","id":%d,"process":%s,"f":%q%s,"time":%d}`+"\n",
			op.id, op.process, op.f, op.in, op.call)
		text = fmt.Appendf(text, `{"event":"complete","id":%d,%s,"time":%d}`+"\n", op.id, op.ending, op.end)
	}
	return string(text)
}

// writesAndReads returns writes that follow each other, each with a read that sees it. hints gives the hints of both
// from the number of the write.
func writesAndReads(hints func(n int) string) (ops []event) {
	for i := range farApart {
		op := event{id: i, process: "1", call: 10 * i, end: 10*i + 5, f: "write", in: fmt.Sprintf(`,"in":%d`, i/2)}
		op.ending = `"outcome":"ok"`
		if i%2 == 1 {
			op.f = "read"
			op.in = ""
			op.ending += fmt.Sprintf(`,"out":%d`, i/2)
		}
		if hints != nil {
			op.ending += `,"hints":{` + hints(i/2) + "}"
		}
		ops = append(ops, op)
	}
	return ops
}

func TestConflictWithADiscardedOperationIsNoPass(t *testing.T) {
	const last = farApart - 1
	replace := func(i int, old, new string) func([]event) {
		return func(ops []event) { ops[i].ending = strings.Replace(ops[i].ending, old, new, 1) }
	}
	continuesAfterTimeout := func(process string) func([]event) {
		return func(ops []event) {
			ops[1].ending = `"outcome":"info"`
			ops[1].process = process
			ops[last].process = process
		}
	}
	for _, c := range []struct {
		name, oracle string
		hints        func(n int) string
		damage       func([]event)
		want         string // in the warning
	}{
		{name: "id", damage: func(ops []event) { ops[last].id = 0 }, want: "may have had the id 0 too"},
		{name: "numbered process", damage: continuesAfterTimeout("7"), want: "process 7 makes a call while"},
		{name: "named process", damage: continuesAfterTimeout(`"c"`), want: "process c makes a call while"},
		{
			name: "client", want: "process 7 had another client",
			damage: func(ops []event) {
				ops[1].process = `7,"client":"a"`
				ops[last].process = `7,"client":"b"`
			},
		},
		{
			name: "unique integer", oracle: "fields: {seq: int, token: int}\norder_by: seq\nunique: token",
			hints:  func(n int) string { return fmt.Sprintf(`"seq":%d,"token":%d`, n, 1000-n) },
			damage: replace(last-1, `"token":801`, `"token":1000`), want: `could break "unique: token"`,
		},
		{
			name: "unique string", oracle: "fields: {token: string}\nunique: token",
			hints:  func(n int) string { return fmt.Sprintf(`"token":"t%d"`, n) },
			damage: replace(last-1, "t199", "t0"), want: `could break "unique: token"`,
		},
		{
			name: "name of a write", oracle: "fields: {tag: string}\nreads_from: {read: tag, write: tag}",
			hints:  func(n int) string { return fmt.Sprintf(`"tag":"t%d"`, n) },
			damage: replace(last, "t199", "t0"), want: `could break "reads_from:`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := withOracle(t, c.oracle)
			ops := writesAndReads(c.hints)
			correct := followPipes(t, tinyWindows, o, Options{}, eventLines(ops))
			if correct.Kind != spec.Consistent || !correct.discarded || remark.NeedsDiscarded.In(correct.Report.Verdict.Remarks) {
				t.Errorf("the correct history: %s", pipeline.Explain(&correct.Report))
			}
			c.damage(ops)
			text := eventLines(ops)
			if whole := checkText(t, o, text); whole.Kind == spec.Consistent {
				t.Fatal("the finished history passes")
			}
			r := followPipes(t, tinyWindows, o, Options{}, text)
			explanation := pipeline.Explain(&r.Report)
			if r.Report.Err != nil || !remark.NeedsDiscarded.In(r.Report.Verdict.Remarks) || !strings.Contains(explanation, c.want) {
				t.Errorf("no warning with %q in:\n%s", c.want, explanation)
			}
		})
	}
}

func TestCallThatOverlapsADiscardedOneOfItsProcessIsNoPass(t *testing.T) {
	ops := writesAndReads(nil)
	late := event{id: farApart, process: "1", call: 2, end: 10 * farApart, f: "write", in: `,"in":-1,"key":"other"`}
	late.ending = `"outcome":"ok"`
	r := followPipes(t, tinyWindows, pipeline.Options{}, Options{}, eventLines(append(ops, late)))
	if r.Report.Err == nil && !remark.NeedsDiscarded.In(r.Report.Verdict.Remarks) {
		t.Error(pipeline.Explain(&r.Report))
	}
}

func TestShardWhoseHintsAreAllDiscardedIsNoPass(t *testing.T) {
	o := withOracle(t, "fields: {shard: int, seq: int}\nscope: {same: shard}\norder_by: seq")
	ops := writesAndReads(func(n int) string { return fmt.Sprintf(`"shard":%d,"seq":%d`, min(n/10, 1), n) })
	requirePass(t, o, eventLines(ops))
	lastWrite := &ops[farApart-2]
	lastWrite.ending = `"outcome":"ok","hints":{"shard":0,"seq":0}`
	requireNoPass(t, o, eventLines(ops), "these hints cannot be compared with some that were discarded")
}

func TestBoundOnAReplicasLagKeepsTheWholeHistory(t *testing.T) {
	o := pipeline.Options{}
	o.Oracles = []string{"applied-staleness:k=1"}
	why := WhyWhole(t.Context(), "h", eventLines(nil), o)
	if why == nil || !strings.Contains(why.Error(), "needs the whole history") {
		t.Error(why)
	}
}

func TestPipeThatClosesInsideALineIsNoPass(t *testing.T) {
	text := eventLines(writesAndReads(nil))
	for _, level := range []string{"linearizable", "sequential"} { // only the first is checked in windows
		o := pipeline.Options{}
		o.Level = level
		o.Parse.Stdin = strings.NewReader(text[:len(text)-2])
		_, err := File(t.Context(), "-", o, Options{})
		if !errors.Is(err, errs.ErrMalformed) || !strings.Contains(err.Error(), "truncated last line") {
			t.Errorf("%s: %v", level, err)
		}
	}
}

func TestNumberSetForgetsOnlyWhatItAdmits(t *testing.T) {
	defer func(size int) { generationSize = size }(generationSize)
	generationSize = 100
	var set numberSet
	for value := int64(-1000); value < 1000; value++ {
		n := number{value: 3 * value}
		if set.has(n) || set.mayHaveForgotten(n) {
			t.Fatalf("the new number %d seems to be old", n.value)
		}
		set.add(n)
	}
	for value := int64(-1000); value < 1000; value++ {
		if n := (number{value: 3 * value}); !set.has(n) && !set.mayHaveForgotten(n) {
			t.Fatalf("the old number %d seems to be new", n.value)
		}
	}
	if words := len(set.recent) + len(set.older); words > 12 || set.mayHaveForgotten(number{scope: "other"}) {
		t.Errorf("the set has %d words, or mixes up its scopes", words)
	}
}

// withOracle returns options with an oracle that has these statements, unless there are none.
func withOracle(t *testing.T, statements string) (o pipeline.Options) {
	if statements != "" {
		o.Oracles = []string{writeFile(t, "oracle.yaml", "oracle: mine\nversion: 1\n"+statements+"\n")}
	}
	return o
}

func checkText(t *testing.T, o pipeline.Options, text string) *pipeline.Result {
	r, _ := pipeline.File(t.Context(), writeFile(t, "history.jsonl", text), o) // the error is in the report
	return r
}

func writeFile(t *testing.T, name, text string) (path string) {
	path = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}
