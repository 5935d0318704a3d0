package positions

// This file tests the proofs at levels that join a bound on staleness with session guarantees.

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

const promisesByNode = `level: by-node
version: 1
operations:
  - when: a.node == "a"
    level: max-staleness:1s+monotonic-reads
  - when: a.node == "b"
    level: max-staleness:1+read-your-writes
`

func TestProofsOfBoundsWithGuarantees(t *testing.T) {
	effort.Slow(t)
	const bound = "max-staleness:1s"
	dir := t.TempDir()
	levelFile := filepath.Join(dir, "by-node.yaml")
	if err := os.WriteFile(levelFile, []byte(promisesByNode), 0o600); err != nil {
		t.Fatal(err)
	}
	cases := max(*caseCount, effort.Cases(200, 5000))
	unchecked := 0
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		s := pick(r, stores...)
		model := pick(r, "kv", customModel)
		level := pick(r, levelFile, bound+"+monotonic-reads", bound+"+read-your-writes",
			"max-staleness:1+monotonic-reads+read-your-writes")
		text := s.text(shortHistory(r, s), model)
		for strings.Contains(text, `{"client"`) {
			text = strings.Replace(text, `{"client"`, `{"node":"`+pick(r, "a", "b")+`","client"`, 1)
		}
		q := newRequest(t, dir, text, model, level, s.oracle)
		result := q.check(t, 0)
		verdict := result.Report.Verdict.Kind
		// A pass that has left positions unchecked must be neither accepted nor refused; see ignores_positions in the manual.
		wantAnswer := verify.Accepted
		if slices.ContainsFunc(result.Report.Verdict.Warnings(), remark.PositionsUnchecked.Is) {
			wantAnswer = verify.NotCheckable
			unchecked++
		}
		if answer := q.verify(t, result, unchanged); answer.Answer != wantAnswer {
			t.Errorf("seed %d, %v: the proof of %v is %v: %s\n%s", seed, q, verdict, answer.Answer, answer.Reason, text)
		}
		forge := claimsViolation(r.IntN(2) == 0)
		if verdict == spec.Violation { // pass off an order that only keeps the bound
			proof, err := result.Proof()
			if err != nil {
				t.Fatal(err)
			}
			forge = func(f *verify.File) {
				f.Level = proof.Level
				f.LevelText = proof.LevelText
			}
			result = request{q.path, model, bound, s.oracle}.check(t, 0)
		}
		if result.Report.Verdict.Kind == spec.Consistent && q.verify(t, result, forge).Answer == verify.Accepted {
			t.Errorf("seed %d, %v: a proof against the verdict %v is accepted\n%s", seed, q, verdict, text)
		}
	}
	if unchecked > cases/100 {
		t.Errorf("%d of %d proofs cannot be checked", unchecked, cases)
	}
}

// In this store a write may keep its position, so only the values show that the key changed.
func TestNoProofGoesBackOverAChangeThatWasUndone(t *testing.T) {
	s := stores[4]
	ops := []operation{
		put(1, x, 1, 1), put(1, x, 2, 2), put(1, x, 2, 2), put(0, x, 1, 3), get(0, x, 1, 1), put(0, x, 1, 3),
		put(1, x, 2, noHint),
	}
	q := newRequest(t, t.TempDir(), s.text(ops, "kv"), "kv", "max-staleness:1s", s.oracle)
	answer := q.verify(t, q.check(t, 0), func(f *verify.File) { f.Level += "+read-your-writes" })
	if answer.Answer != verify.Refused {
		t.Errorf("the forged proof is %v", answer.Answer)
	}
}

func TestNoProofBlamesAHarmlessSetback(t *testing.T) {
	text := oneLog.text(goesBackUnharmed, "kv")
	q := newRequest(t, t.TempDir(), text, "kv", "max-staleness:1s+monotonic-reads", oneLog.oracle)
	for _, isExact := range []bool{true, false} {
		if q.verify(t, q.check(t, 0), claimsViolation(isExact)).Answer == verify.Accepted {
			t.Errorf("a forged proof is accepted, with exact positions: %v", isExact)
		}
	}
}

// claimsViolation returns a function that makes a proof say that a search found no order.
func claimsViolation(hasExactPositions bool) func(*verify.File) {
	return func(f *verify.File) {
		f.Verdict = spec.Violation.String()
		f.Split = false
		f.Parts = []verify.FilePart{{Verdict: f.Verdict, Exhausted: true}}
		f.ExactPositions = hasExactPositions
	}
}
