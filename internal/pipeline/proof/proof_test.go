package proof_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/verify"
	"pinyon/internal/levelchart"
	"pinyon/internal/leveldef"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

var proofRuns = flag.Int("proofs.n", 10, "random histories per level and generator in TestSmallViolationsAreVerified")

func writeFile(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
	return path
}

func proofOf(t *testing.T, r *pinyon.Result) *verify.File {
	t.Helper()
	p, err := r.Proof()
	if err != nil {
		t.Fatal(err, r)
	}
	return p
}

// bareClaim is a proof that calls the history a violation and gives no evidence.
func bareClaim(t *testing.T, r *pinyon.Result) *verify.File {
	t.Helper()
	p := proofOf(t, r)
	part := verify.FilePart{Verdict: "violation", Exhausted: true}
	for _, old := range p.Parts {
		part.Level = cmp.Or(part.Level, old.Level)
	}
	p.Verdict, p.Split, p.Parts = part.Verdict, false, []verify.FilePart{part}
	return p
}

// wantAnswer verifies p against the history at path, through a file in dir.
func wantAnswer(t *testing.T, dir, path string, p *verify.File, want verify.Answer) verify.Result {
	t.Helper()
	var b strings.Builder
	if err := verify.WriteFile(&b, p); err != nil {
		t.Fatal(err)
	}
	r, _, err := pinyon.VerifyFile(t.Context(), path, writeFile(t, dir, "proof.json", b.String()), pinyon.Options{})
	if err != nil || r.Answer != want {
		text, _ := os.ReadFile(path)
		t.Fatalf("level %s: got %v, error %v; want %v\n%s\n%s", p.Level, r, err, want, text, strings.Join(strings.Fields(b.String()), ""))
	}
	return r
}

// verifyBothWays requires that a violation is accepted with and without its
// evidence, and that a false claim of one is refused.
func verifyBothWays(t *testing.T, dir, path string, o pinyon.Options) pinyon.Kind {
	t.Helper()
	r, err := pinyon.CheckFile(t.Context(), path, o)
	if err != nil && !errors.Is(err, pinyon.ErrOptions) && !suggestsStream(err) { // not every level takes every model
		text, _ := os.ReadFile(path)
		t.Fatalf("%v\n%s", err, text)
	}
	switch r.Kind {
	case pinyon.Violation:
		wantAnswer(t, dir, path, proofOf(t, r), verify.Accepted)
		wantAnswer(t, dir, path, bareClaim(t, r), verify.Accepted)
	case pinyon.Consistent:
		wantAnswer(t, dir, path, bareClaim(t, r), verify.Refused)
	}
	return r.Kind
}

// writable returns the next history that the native format can express.
func writable(g *histgen.Gen) *histgen.Case {
	for {
		if c := g.Next(); history.WriteNative(io.Discard, history.Pack(c.Raw)) == nil {
			return c
		}
	}
}

func everyLevel(t *testing.T) []string {
	list := []string{"../../../testdata/levels/cached-reads.yaml", "cosmos-tla2022:k=100", "bounded-staleness:k=100"}
	chart, err := levelchart.DrawChart()
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range chart.Nodes {
		for _, pattern := range node.Levels {
			list = append(list, levelchart.Member(pattern))
		}
	}
	return list
}

func TestSmallViolationsAreVerified(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	for seed, level := range everyLevel(t) {
		kinds := map[pinyon.Kind]int{}
		for _, o := range []histgen.Options{{MaxOps: 12}, {MaxOps: 12, Weak: true, Models: []string{"register", "cas-register", "kv"}}} {
			g := histgen.New(uint64(seed), o)
			for range *proofRuns {
				kinds[verifyBothWays(t, dir, writeFile(t, dir, "h.jsonl", string(writable(g).Text())), pinyon.Options{Level: level})]++
			}
		}
		if kinds[pinyon.Consistent] == 0 {
			t.Errorf("%s was not exercised: %v", level, kinds)
		}
	}
}

func TestViolationsOfHintsAreVerified(t *testing.T) {
	paths, err := filepath.Glob("../../../testdata/paper/*.jsonl")
	if len(paths) == 0 {
		t.Fatal("no histories of the paper:", err)
	}
	for _, path := range paths {
		verifyBothWays(t, t.TempDir(), path, pinyon.Options{})
		verifyBothWays(t, t.TempDir(), path, pinyon.Options{Oracles: []string{"none"}})
	}
}

// concurrent writes n overlapping operations, each by a process of its own. In
// fields, # stands for its number.
func concurrent(first, n int, fields string) (text string) {
	for i := first; i < first+n; i++ {
		text += fmt.Sprintf(`{"process":%d,"invoke":0,"return":9,"outcome":"ok","node":"n",%s}`+"\n", i, strings.ReplaceAll(fields, "#", strconv.Itoa(i)))
	}
	return text
}

const (
	casHeader = `{"pinyon":"history","version":1,"model":"cas-register","initial":0}` + "\n"
	badRead   = `{"process":99,"node":"n","key":"a","f":"read","out":99,"invoke":20,"return":21,"outcome":"ok"}` + "\n"
)

// Eleven concurrent operations have more orders than the verifier's limit on
// states, so this passes only if it remembers states.
func TestTwelveConcurrentOperationsAreVerified(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	for _, ops := range []string{
		concurrent(0, 11, `"key":"a","f":"write","in":#`),
		concurrent(0, 11, `"key":"a","f":"cas","in":[0,0],"out":true`),
	} {
		path := writeFile(t, dir, "h.jsonl", casHeader+ops+badRead)
		for _, level := range everyLevel(t) {
			r, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: level, MaxStates: 1})
			p := bareClaim(t, r)
			if d, err := leveldef.Define(level); err == nil && d.Parts != nil {
				p.Parts[0].Level = d.Parts[0].Name
			}
			wantAnswer(t, dir, path, p, verify.Accepted)
		}
	}
}

func TestOneSmallKeyIsEnough(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	large := casHeader + concurrent(100, 30, `"key":"b","f":"write","in":#`) + concurrent(0, 1, `"key":"b","f":"read","out":7`)
	for text, want := range map[string]verify.Answer{
		large + badRead: verify.Accepted,
		large + concurrent(20, 1, `"key":"a","f":"read","out":0`): verify.NotCheckable,
	} {
		path := writeFile(t, dir, "h.jsonl", text)
		for _, level := range []string{"linearizable", "sequential", "causal"} {
			r, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: level})
			wantAnswer(t, dir, path, bareClaim(t, r), want)
			p := proofOf(t, r)
			for i, part := range p.Parts {
				if part.Verdict == "violation" {
					p.Parts[i] = verify.FilePart{Key: part.Key, Verdict: part.Verdict, Exhausted: true}
				}
			}
			wantAnswer(t, dir, path, p, want)
		}
	}
}

func TestProofOfAnAnalysis(t *testing.T) {
	dir := t.TempDir()
	ids := func(second string) string {
		return `{"pinyon":"history","version":1,"model":"set-full"}` + "\n" + concurrent(0, 1, `"f":"add","in":1`) +
			`{"process":1,"f":"read","invoke":20,"return":21,"outcome":"ok","out":` + second + "}\n"
	}
	good, bad := writeFile(t, dir, "good.jsonl", ids("[1]")), writeFile(t, dir, "bad.jsonl", ids("[]"))
	for _, c := range []struct{ path, other, opposite string }{{good, bad, "violation"}, {bad, good, "consistent"}} {
		r, _ := pinyon.CheckFile(t.Context(), c.path, pinyon.Options{})
		p := proofOf(t, r)
		if got := wantAnswer(t, dir, c.path, p, verify.Accepted); !strings.Contains(fmt.Sprint(got.Notes), "not an independent check") {
			t.Errorf("the notes do not say what was checked: %v", got.Notes)
		}
		wantAnswer(t, dir, c.other, p, verify.Refused)
		p.Parts[0].Verdict = c.opposite
		wantAnswer(t, dir, c.path, p, verify.Refused)
		p.Verdict = c.opposite
		wantAnswer(t, dir, c.path, p, verify.Refused)
	}
}

// suggestsStream reports whether a recorded log was refused for gaps in its positions.
func suggestsStream(err error) bool {
	return err != nil && strings.Contains(err.Error(), "--model stream")
}
