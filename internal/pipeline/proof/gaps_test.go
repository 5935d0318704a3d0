package proof_test

// This file tests what a user gets for long histories with timeouts in a log: the verdict, its cost and its
// explanation.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/loggen"
)

func TestTimeoutsCostFewStates(t *testing.T) {
	effort.Slow(t)
	const ops, statesPerOp = 4000, 2
	for name, change := range map[string]func(*loggen.Shape){
		"one key":                   func(*loggen.Shape) {},
		"entries of no client":      func(s *loggen.Shape) { s.EmptyEntries = 0.02 },
		"no claim of own positions": func(s *loggen.Shape) { s.OwnPositions = false },
		"timestamps":                func(s *loggen.Shape) { s.Sparse = true },
		"reads without hints":       func(s *loggen.Shape) { s.UnhintedReads = true },
		"several keys":              func(s *loggen.Shape) { s.Keys = 5 },
		"several keys, reads without hints": func(s *loggen.Shape) {
			s.Keys = 4
			s.Object = loggen.Register
			s.UnhintedReads = true
		},
		"an account": func(s *loggen.Shape) { s.Object = loggen.Account },
		"a queue":    func(s *loggen.Shape) { s.Object = loggen.Queue },
	} {
		t.Run(name, func(t *testing.T) {
			shape := loggen.Shape{
				Object: loggen.Checksum, Ops: ops, Clients: 8, Keys: 1, Level: loggen.Levels[0],
				OneLog: true, OwnPositions: true, Timeouts: 0.03,
			}
			change(&shape)
			files := writeCase(t, t.TempDir(), loggen.Generate(rand.New(rand.NewPCG(1, 2)), shape))
			files.options.MaxStates = statesPerOp * ops
			verdict := files.check(t).Report.Verdict
			if verdict.Kind != spec.Consistent || verdict.IgnoresGaps() {
				t.Errorf("got %v, with the warnings %v", verdict.Kind, verdict.Warnings())
			}
		})
	}
}

// visibleWithoutRoom returns a history of a register that ends with a read of a timed-out write, although the puts
// before it have all positions of the log. If gap is 1, one position is free.
func visibleWithoutRoom(puts, gap int) string {
	var b strings.Builder
	b.WriteString(`{"pinyon": "history", "version": 1, "model": "register", "oracle": "raft"}` + "\n")
	const line = `{"process": %d, "f": %q, %s, "invoke": %d, "return": %d, "outcome": "ok", ` +
		`"hints": {"term": 1, "index": %d}}` + "\n"
	for i := 1; i <= puts; i++ {
		fmt.Fprintf(&b, line, 0, "write", fmt.Sprintf(`"in": %d`, i%2), 10*i, 10*i+5, i)
	}
	fmt.Fprintf(&b, `{"process": 1, "f": "write", "in": 7, "invoke": %d, "outcome": "info"}`+"\n", 10*puts+6)
	fmt.Fprintf(&b, line, 2, "read", `"out": 7`, 10*puts+10, 10*puts+15, puts+gap)
	return b.String()
}

func TestAWriteWithoutRoomIsShown(t *testing.T) {
	for _, puts := range []int{2, 3000} {
		dir := t.TempDir()
		files := &logFiles{dir: dir, path: writeFile(t, dir, "history.jsonl", visibleWithoutRoom(puts, 0))}
		result := files.check(t)
		text := pipeline.Explain(&result.Report)
		want := fmt.Sprintf(`The pending "write 7" could explain that, by taking effect between "write 0" `+
			`(term 1 and index %d) and "read = 7" (term 1 and index %[1]d). `+
			`But each write has a position of its own, and the log has no free position there.`, puts)
		if result.Report.Verdict.Kind != spec.Violation || !strings.Contains(text, want) {
			t.Errorf("after %d puts, got\n%s\nwant\n%s", puts, text, want)
		}
		files.options.Oracles = []string{"raft:positions=shared"}
		if got := files.check(t).Report.Verdict.Kind; got != spec.Consistent {
			t.Errorf("after %d puts with shared positions, got %v", puts, got)
		}
		files = &logFiles{dir: dir, path: writeFile(t, dir, "gap.jsonl", visibleWithoutRoom(puts, 1))}
		if got := files.check(t).Report.Verdict.Kind; got != spec.Consistent {
			t.Errorf("after %d puts and a gap, got %v", puts, got)
		}
	}
}

// narrowGap returns a history in which half of the timed-out additions could explain a read, but the gap holds one
// less. The walk must try many ways to fill it.
func narrowGap(t *testing.T, additions int) *logFiles {
	dir := t.TempDir()
	var b strings.Builder
	b.WriteString(`{"pinyon": "history", "version": 1, "model": "counter", "oracle": "applied-index"}` + "\n")
	const read = `{"process": 0, "f": "read", "out": %d, "invoke": %d, "return": %d, "outcome": "ok", ` +
		`"hints": {"applied": %d}}` + "\n"
	for i := range 1200 {
		fmt.Fprintf(&b, read, 0, 10*i, 10*i+5, 0)
	}
	for i := range additions {
		fmt.Fprintf(&b, `{"process": %d, "f": "add", "in": %d, "invoke": 20000, "outcome": "info"}`+"\n", i+1, 1<<i)
	}
	fmt.Fprintf(&b, read, 1<<(additions/2)-1, 30_000, 30_005, additions/2-1)
	return &logFiles{dir: dir, path: writeFile(t, dir, "history.jsonl", b.String())}
}

func TestGapsThatTheUsersLimitLeavesUndecidedAreUnknown(t *testing.T) {
	effort.Slow(t)
	files := narrowGap(t, 12)
	if got := files.check(t).Report.Verdict.Kind; got != spec.Violation {
		t.Fatalf("with the whole budget, got %v", got)
	}
	files.options = pinyon.Options{MaxStates: 100}
	if got := files.check(t).Report.Verdict; got.Kind != spec.Unknown || got.Parts[0].Budget != "states" {
		t.Errorf("with 100 states, got %+v", got)
	}
}

func TestUndecidedGapsLeaveAPassWithAWarning(t *testing.T) {
	files := narrowGap(t, 6)
	files.options = pinyon.Options{Engine: "search", MaxStates: 1_000_000} // without the walk, Pinyon gives up at once
	files.options.Allow = []string{"gaps-unchecked"}
	result := files.check(t)
	verdict := result.Report.Verdict
	isAboutGaps := func(w spec.Remark) bool { return w.Brief == "the gaps in the log were not checked" }
	if verdict.Kind != spec.Consistent || !slices.ContainsFunc(verdict.Warnings(), isAboutGaps) {
		t.Fatalf("got %v, with the warnings %v", verdict.Kind, verdict.Warnings())
	}
	proof := proofOf(t, result)
	if got := files.verify(t, proof); got.Answer != verify.Refused {
		t.Errorf("a proof that disclaims the gaps got %+v", got)
	}
	proof.IgnoresGaps = false
	if got := files.verify(t, proof); got.Answer != verify.Refused {
		t.Errorf("a proof that claims to fit the gaps got %+v", got)
	}
	level, _ := consistency.LookupLevel("linearizable")
	exhaustive := consistency.Options{Oracles: result.Report.CheckedOracles, Engine: "search", Exhaustive: true}
	verdict, err := consistency.CheckSubject(t.Context(), result.Report.Subject, level, exhaustive)
	if err != nil || verdict.Kind != spec.Violation {
		t.Errorf("the exhaustive check got %+v, with the error %v", verdict, err)
	}
}

// A release whose proofs lack exact_hints did not order a refused write by its index.
func TestEarlierProofMayMisplaceARefusedWrite(t *testing.T) {
	const history = `{"pinyon": "history", "version": 1, "model": "cas-register", "oracle": "applied-index", "initial": 0}
{"process": 0, "f": "write", "in": 1, "invoke": 1, "return": 9, "outcome": "ok", "hints": {"index": 1}}
{"process":1, "f": "cas", "in": [5,6], "out": false, "invoke": 2, "return": 8, "outcome": "ok", "hints": {"index": 2}}
`
	dir := t.TempDir()
	files := &logFiles{dir: dir, path: writeFile(t, dir, "history.jsonl", history)}
	proof := proofOf(t, files.check(t))
	slices.Reverse(proof.Parts[0].Order)
	if got := files.verify(t, proof); got.Answer != verify.Refused {
		t.Errorf("a proof of today got %+v", got)
	}
	proof.ExactHints = false
	if got := files.verify(t, proof); got.Answer != verify.Accepted {
		t.Errorf("an earlier proof got %+v", got)
	}
}
