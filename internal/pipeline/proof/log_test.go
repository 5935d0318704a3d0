package proof_test

// This file tests the proofs about histories of a replicated log whose clients time out.

import (
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/loggen"
	"pinyon/models"
)

// logFiles is a case of package loggen on disk.
type logFiles struct {
	*loggen.Case
	dir, path string
	options   pinyon.Options
}

func writeCase(t *testing.T, dir string, c *loggen.Case) *logFiles {
	f := &logFiles{Case: c, dir: dir, path: writeFile(t, dir, "history.jsonl", c.History())}
	f.options = pinyon.Options{
		Level: c.Level.Name, Oracles: []string{writeFile(t, dir, "log.yaml", c.Oracle())},
		InitUnknown: c.UnknownInitial, NoAdvice: true, Workers: 1, MaxStates: 1_000_000,
		Allow: remark.AllWarnings(), // the laws are about the verdict that was found, and its proof
	}
	switch {
	case c.Object == loggen.Coin:
		bind := func(h *history.Raw, _ models.Options) (*spec.Subject, error) { return loggen.BindCoin(h) }
		f.options.Definitions.Model = models.Entry{Name: c.Object.Model, Bind: bind}
	case c.Object.YAML != "":
		f.options.Model = writeFile(t, dir, "model.yaml", c.Object.YAML)
	default:
		f.options.Model = c.Object.Model
	}
	return f
}

func (f *logFiles) check(t *testing.T) *pinyon.Result {
	t.Helper()
	r, err := pinyon.CheckFile(t.Context(), f.path, f.options)
	if err != nil {
		t.Fatalf("%v\n%v", err, f)
	}
	return r
}

func (f *logFiles) verify(t *testing.T, p *verify.File) verify.Result {
	t.Helper()
	var b strings.Builder
	if err := verify.WriteFile(&b, p); err != nil {
		t.Fatal(err)
	}
	o := pinyon.Options{Definitions: f.options.Definitions}
	r, _, err := pinyon.VerifyFile(t.Context(), f.path, writeFile(t, f.dir, "proof.json", b.String()), o)
	if err != nil {
		t.Fatalf("%v\n%v", err, f)
	}
	return r
}

// claimOfEachKey is like bareClaim, but keeps the subhistories of the proof, and calls each a violation.
func claimOfEachKey(t *testing.T, r *pinyon.Result) *verify.File {
	p := proofOf(t, r)
	p.Verdict = "violation"
	for i, part := range p.Parts {
		p.Parts[i] = verify.FilePart{Key: part.Key, Verdict: p.Verdict, Exhausted: true}
	}
	return p
}

// The verifier walks along the log before it tries every order, so a mistake in the walk shows on small histories too.
func TestProofsOfSmallLogs(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(70, 1))
	dir := t.TempDir()
	kinds := map[pinyon.Kind]int{}
	cases := effort.Cases(600, 30_000)
	for range cases {
		f := writeCase(t, dir, loggen.Generate(r, loggen.SmallShape(r)))
		result := f.check(t)
		kinds[result.Kind]++
		if answer := f.verify(t, proofOf(t, result)); answer.Answer != verify.Accepted {
			t.Fatalf("the proof of %v is %+v\n%v", result.Kind, answer, f)
		}
		if !f.Allows(loggen.Strict) {
			continue
		}
		for _, forged := range []*verify.File{bareClaim(t, result), claimOfEachKey(t, result)} {
			if f.verify(t, forged).Answer == verify.Accepted {
				t.Fatalf("a forged violation is accepted; split by key: %v\n%v", forged.Split, f)
			}
		}
	}
	t.Log(kinds)
	if 4*min(kinds[pinyon.Consistent], kinds[pinyon.Violation]) < cases {
		t.Error("one verdict is too rare")
	}
}

func TestLongLogsOfACorrectStoreAreNeverRefuted(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(70, 2))
	dir := t.TempDir()
	for range effort.Cases(30, 1000) {
		shape := loggen.SmallShape(r)
		shape.Ops = 60 + r.IntN(200)
		if shape.Object == loggen.Queue { // a longer one would often take as many steps as the verifier allows
			shape.Ops = 25
		}
		shape.Timeouts /= 8
		shape.EmptyEntries /= 8
		shape.Unhinted /= 4
		shape.Batches, shape.StaleReads, shape.HiddenWrites, shape.WrongResults, shape.WrongHints = 0, 0, 0, 0, 0
		f := writeCase(t, dir, loggen.Generate(r, shape))
		result := f.check(t)
		if answer := f.verify(t, claimOfEachKey(t, result)); answer.Answer == verify.Accepted {
			t.Fatalf("a forged violation is accepted\n%v", f)
		}
		if answer := f.verify(t, proofOf(t, result)); result.Kind != pinyon.Unknown && answer.Answer != verify.Accepted {
			t.Fatalf("the proof of %v is %+v\n%v", result.Kind, answer, f)
		}
	}
}

// Without gaps, the verifier lets each pending enqueue take effect anywhere, and so reaches its limit.
func TestWalkAlongTheLogGivesUp(t *testing.T) {
	effort.Slow(t)
	f := writeCase(t, t.TempDir(), loggen.Generate(rand.New(rand.NewPCG(70, 4)), loggen.Shape{
		Object: loggen.Queue, Ops: 200, Clients: 4, Keys: 1, Level: loggen.Levels[0], Timeouts: 0.2,
	}))
	if answer := f.verify(t, claimOfEachKey(t, f.check(t))); answer.Answer != verify.NotCheckable {
		t.Errorf("a forged violation is %+v", answer)
	}
}

// In these histories, some writes that timed out are visible although the log has no room for them.
func TestLongLogsWithoutRoom(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(70, 3))
	dir := t.TempDir()
	cases := effort.Cases(25, 500)
	violations, verified := 0, 0
	for i := range cases {
		f := writeCase(t, dir, loggen.Generate(r, loggen.Shape{
			Object: loggen.Objects[i%len(loggen.Objects)], Ops: 600, Clients: 4, Keys: 1 + r.IntN(4),
			Level: loggen.Levels[0], OneLog: r.IntN(3) > 0, OwnPositions: true,
			Timeouts: 0.03, EmptyEntries: 0.01, Unhinted: 0.01, HiddenWrites: 0.3,
		}))
		result := f.check(t)
		if result.Kind != pinyon.Violation {
			continue
		}
		violations++
		switch answer := f.verify(t, proofOf(t, result)); answer.Answer {
		case verify.Accepted:
			verified++
		case verify.Refused:
			t.Fatalf("the proof is refused: %s\n%v", answer.Reason, f)
		}
		forged := f.witnessThatIgnoresGaps(t)
		if answer := f.verify(t, forged); answer.Answer != verify.Refused || !strings.Contains(answer.Reason, "room") {
			t.Fatalf("a witness without room is %+v\n%v", answer, f)
		}
	}
	t.Logf("%d of %d violations are verified", verified, violations)
	if 2*violations < cases || 10*verified < 9*violations {
		t.Error("there are too few violations, or too few of them are verified")
	}
}

// witnessThatIgnoresGaps returns the proof of a pass for shared positions, but with the oracle of f.
func (f *logFiles) witnessThatIgnoresGaps(t *testing.T) *verify.File {
	shared := *f.Case
	shared.OwnPositions = false
	result := writeCase(t, f.dir, &shared).check(t)
	p := proofOf(t, result)
	if answer := f.verify(t, p); result.Kind != pinyon.Consistent || answer.Answer != verify.Accepted {
		t.Fatalf("with shared positions, the verdict is %v, and its proof is %+v\n%v", result.Kind, answer, f)
	}
	p.Oracles[0].Text = f.Oracle()
	return p
}
