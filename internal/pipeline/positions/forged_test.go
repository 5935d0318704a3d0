package positions

// This file tests combinations for which the verifier has no rule, or had too weak a one. It must neither accept a
// forged proof of them, nor refuse an honest one.

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// wantVerdict checks q, and requires this verdict, with a proof that is not refused.
func (q request) wantVerdict(t *testing.T, want spec.Kind) *pinyon.Result {
	t.Helper()
	result := q.check(t, 0)
	if got := result.Report.Verdict.Kind; got != want {
		t.Fatalf("%v: got %v, want %v", q, got, want)
	}
	if answer := q.verify(t, result, unchanged); answer.Answer == verify.Refused {
		t.Errorf("%v: the honest proof is refused: %s", q, answer.Reason)
	}
	return result
}

// forgePass requires that no proof with this order is accepted, whatever it disclaims of these.
func (q request) forgePass(t *testing.T, result *pinyon.Result, order []int, disclaimers ...string) {
	t.Helper()
	for _, disclaimed := range disclaimers {
		answer := q.verify(t, result, func(f *verify.File) {
			claimsPass(order)(f)
			f.IgnoresGaps = disclaimed == "gaps"
			f.IgnoresPositions = disclaimed == "positions"
		})
		if answer.Answer == verify.Accepted {
			text, _ := os.ReadFile(q.path)
			t.Errorf("%v: the forged order %v, which disclaims %s, is accepted\n%s", q, order, disclaimed, text)
		}
	}
}

// Client 2 reads 2, and then 1 at a lower position. In the second history, a read in another log follows.
func TestNoProofDisclaimsASessionGuarantee(t *testing.T) {
	ops := []operation{put(0, x, 1, 1), put(1, x, 2, noHint), get(2, x, 2, 6), get(2, x, 1, 3), get(3, x, 1, 2)}
	inOneLog := mixedHistory{ops, []int{inBoth, 0, inSeq, inSeq, inBoth}}
	inTwoLogs := mixedHistory{append(ops, get(2, x, 2, 7)), append(inOneLog.logs, inAlt)}
	for _, h := range []mixedHistory{inOneLog, inTwoLogs} {
		for _, level := range []string{"monotonic-reads", "max-staleness:1s+monotonic-reads"} {
			q := newRequest(t, t.TempDir(), h.text(customModel), customModel, level, twoOracles(t))
			order := []int{0, 4, 3, 1, 2, 5}[:len(h.ops)]
			q.forgePass(t, q.wantVerdict(t, spec.Violation), order, "nothing", "gaps", "positions")
		}
	}
}

// The session's positions fall from 3 to 2, so it must have seen one state throughout. Of its two reads without a
// position, only the first fits that state.
func TestNoProofHidesAChangeBehindAReadWithoutAPosition(t *testing.T) {
	ops := []operation{
		put(2, x, 1, 1), get(0, x, 1, 3), put(3, x, 2, noHint), put(4, x, 1, noHint),
		get(0, x, 1, noHint), get(0, x, 2, noHint), get(0, x, 1, 2),
	}
	ops[2].isPending = true
	ops[3].isPending = true
	h := mixedHistory{ops, []int{inBoth, inBoth, 0, 0, 0, 0, inBoth}}
	for _, level := range []string{"monotonic-reads", "max-staleness:1s+monotonic-reads"} {
		q := newRequest(t, t.TempDir(), h.text(customModel), customModel, level, twoOracles(t))
		q.forgePass(t, q.wantVerdict(t, spec.Violation), []int{0, 4, 2, 5, 3, 6, 1}, "nothing")
	}
}

func TestNoProofChangesAKeyBackWithinOnePosition(t *testing.T) {
	ops := []operation{
		put(0, x, 1, 1), get(1, x, 1, 6),
		put(2, x, 2, noHint), get(1, x, 2, noHint),
		put(3, x, 1, noHint), get(1, x, 1, 6),
	}
	for _, level := range []string{"linearizable", "session", "max-staleness:1s+monotonic-reads"} {
		q := newRequest(t, t.TempDir(), timestamps.text(ops, "kv"), "kv", level, timestamps.oracle)
		result := q.wantVerdict(t, spec.Violation)
		order := []int{0, 1, 2, 3, 4, 5}
		q.forgePass(t, result, order, "nothing")
		// An honest proof may leave exact positions out, or leave its pending writes to the gaps. That excuses nothing.
		for _, disclaim := range []func(*verify.File){
			func(f *verify.File) { f.ExactPositions = false },
			func(f *verify.File) { f.IgnoresGaps = true },
		} {
			answer := q.verify(t, result, func(f *verify.File) {
				claimsPass(order)(f)
				disclaim(f)
			})
			if answer.Answer != verify.Refused {
				t.Errorf("%v: the pass is %v", q, answer)
			}
		}
	}
}

// legalOrders returns some random orders in which each read returns the last write of its key, and no position falls.
func (h mixedHistory) legalOrders(r *rand.Rand) (orders [][]int) {
	const tries, wanted = 200, 4
	for try := 0; try < tries && len(orders) < wanted; try++ {
		var order []int
		values := map[int]int{}
		left := r.Perm(len(h.ops))
		isReady := func(next int) bool {
			o := h.ops[next]
			isLower := func(other int) bool {
				return h.logs[other]&h.logs[next] != 0 && h.ops[other].position < o.position
			}
			return (!o.isRead || o.value == values[o.key]) && !slices.ContainsFunc(left, isLower)
		}
		for at := slices.IndexFunc(left, isReady); at >= 0; at = slices.IndexFunc(left, isReady) {
			o := h.ops[left[at]]
			values[o.key] = o.value
			order = append(order, left[at])
			left = slices.Delete(left, at, at+1)
		}
		if len(left) == 0 {
			orders = append(orders, order)
		}
	}
	return orders
}

func TestNoOrderPassesAViolation(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	oracles := twoOracles(t)
	cases := max(*caseCount, effort.Cases(400, 6000))
	forged := 0
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 14))
		h := mix(r, flickeringHistory(r), inSeq, inAlt, inBoth, inBoth)
		copy(h.logs, []int{inBoth, inBoth}) // so that each oracle has a write and a read
		if h.allowsMonotonicReads(nil, map[int]int{}) {
			continue
		}
		level := pick(r, "monotonic-reads", "max-staleness:1s+monotonic-reads")
		q := newRequest(t, dir, h.text(customModel), customModel, level, oracles)
		result := q.wantVerdict(t, spec.Violation)
		for _, order := range h.legalOrders(r) {
			q.forgePass(t, result, order, "nothing")
			forged++
		}
	}
	if forged < cases/4 {
		t.Errorf("only %d orders were forged", forged)
	}
}

// Each operation is in one of two shards, so a write of one may stand between two reads at one position of the other.
func TestProofsOfAKeyInSeveralLogs(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	oracle := filepath.Join(dir, "sharded.yaml")
	const text = "oracle: sharded\nversion: 1\nfields: {seq: int, shard: int}\norder_by: seq\nscope: {same: shard}\n" +
		"ties: write_before_read\nreads: exact\nidle_writes: new\n"
	if err := os.WriteFile(oracle, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	withShards := strings.NewReplacer(`"seq"`, `"shard":1,"seq"`, `"alt"`, `"shard":2,"seq"`)
	for seed := range max(*caseCount, effort.Cases(400, 4000)) {
		r := rand.New(rand.NewPCG(uint64(seed), 15))
		h := mix(r, wanderingHistory(r).ops, inSeq, inAlt)
		model := pick(r, "kv", customModel)
		level := pick(r, "sequential", "monotonic-reads", "max-staleness:1s", "max-staleness:1s+monotonic-reads")
		history := withShards.Replace(h.text(model))
		q := newRequest(t, dir, history, model, level, oracle)
		result := q.check(t, 0)
		if answer := q.verify(t, result, unchanged); answer.Answer == verify.Refused {
			t.Errorf("seed %d at %s: the honest proof is refused: %s\n%s", seed, level, answer.Reason, history)
		}
	}
}

// copiedLevels are built-in levels that registerCopiedLevels renames.
var copiedLevels = map[string]string{
	"copy-of-monotonic": "max-staleness:1s+monotonic-reads",
	"copy-of-bound":     "max-staleness:1ns",
}

func registerCopiedLevels() (err error) {
	for name, original := range copiedLevels {
		level, lookupErr := consistency.LookupLevel(original)
		level.Name = name
		err = errors.Join(err, lookupErr, pinyon.RegisterLevel(level))
	}
	return err
}

func TestProofsOfACopiedLevelWithASetback(t *testing.T) {
	q := newRequest(t, t.TempDir(), oneLog.text(goesBackUnharmed, "kv"), "kv", "copy-of-monotonic", oneLog.oracle)
	result := q.wantVerdict(t, spec.Consistent)
	for _, isExact := range []bool{true, false} {
		if q.verify(t, result, claimsViolation(isExact)).Answer == verify.Accepted {
			t.Errorf("a forged violation is accepted, with exact positions: %v", isExact)
		}
	}
	forwards := []operation{put(0, x, 1, 1), put(0, y, 2, 2), get(1, x, 1, 1), get(1, x, 1, 2)}
	q = newRequest(t, t.TempDir(), oneLog.text(forwards, "kv"), "kv", "copy-of-monotonic", oneLog.oracle)
	if answer := q.verify(t, q.check(t, 0), unchanged); answer.Answer != verify.Accepted {
		t.Errorf("without a setback, the proof is %v", answer)
	}
}

// The read misses no write, but only a validity that is told of the earlier operations can know that.
func TestProofsOfABorrowedBoundInVersions(t *testing.T) {
	var ops []operation
	for i := 1; i <= 5; i++ {
		ops = append(ops, put(0, x, i, i))
	}
	ops = append(ops, get(0, x, 5, 5))
	q := newRequest(t, t.TempDir(), timestamps.text(ops, "kv"), "kv", "borrows-bound", timestamps.oracle)
	if q.verify(t, q.wantVerdict(t, spec.Consistent), claimsViolation(true)).Answer == verify.Accepted {
		t.Error("a forged violation is accepted")
	}
}

// serviceModel is a model with keys on demand, whose one key is a register.
const serviceModel = "service-of-a-register"

func registerServiceModel() error {
	model := pinyon.StepOnDemand(func(keys pinyon.Keys[string], in call, out *int) bool {
		if in.Op == "put" {
			keys.Set("x", in.Arg.Text())
			return true
		}
		return out == nil || keys.Get("x") == fmt.Sprint(*out)
	})
	model.Name = serviceModel
	model.ReadOnly = func(in call, _ *int) bool { return in.Op == "get" }
	return pinyon.RegisterModel(model)
}

func TestNoProofHidesAStaleReadOfAServiceAtACopiedLevel(t *testing.T) {
	const text = `{"pinyon":"history","version":1}
{"process":0,"f":"put","in":1,"invoke":10,"return":20,"outcome":"ok"}
{"process":0,"f":"put","in":2,"invoke":30,"return":40,"outcome":"ok"}
{"process":1,"f":"get","out":1,"invoke":50,"return":60,"outcome":"ok"}
`
	q := newRequest(t, t.TempDir(), text, serviceModel, "copy-of-bound", "none")
	q.forgePass(t, q.wantVerdict(t, spec.Violation), []int{0, 2, 1}, "nothing")
}
