package positions

// This file tests exact positions with a model that learns its state from reads. A history is possible from an unknown
// start exactly if it is possible from some known one.

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// candidates has a bit for each of the three values that a register may hold.
type candidates int

const anyValue candidates = 0b111

// rotate is the argument of a put that replaces the value by the next one. After it, the old value still matters.
const rotate candidates = 0b1000

func (state candidates) afterPut(value candidates) candidates {
	if value == rotate {
		return (state<<1 | state>>2) & anyValue
	}
	return value
}

var singleValues = []candidates{0b001, 0b010, 0b100}

func modelStartingAt(start candidates) string { return fmt.Sprint("vague-register-", start) }

// vagueRegister returns a model whose reads return some candidates, of which one is the value. So three results can
// contradict each other, although any two of them agree.
func vagueRegister(start candidates) pinyon.Model[candidates, call, history.Value] {
	return pinyon.Model[candidates, call, history.Value]{
		Name:   modelStartingAt(start),
		Init:   func() candidates { return start },
		Learns: start == anyValue,
		Step: func(state candidates, in call, out *history.Value) (candidates, bool) {
			if in.Op == "put" {
				value, ok := in.Arg.Int64()
				return state.afterPut(candidates(value)), ok
			}
			if out != nil {
				result, _ := out.Int64()
				state &= candidates(result)
			}
			return state, state != 0
		},
		ReadOnly: func(in call, _ *history.Value) bool { return in.Op == "get" },
	}
}

// vagueHistory returns one or two writes that timed out, and then a few reads at nearby positions.
func vagueHistory(r *rand.Rand) (ops []operation) {
	const readers = 3
	for i := range 1 + r.IntN(2) {
		value := int(pick(r, append(singleValues, rotate)...))
		ops = append(ops, operation{process: readers + i, value: value, position: noHint, isPending: true})
	}
	for i := range 3 + r.IntN(3) {
		read := operation{process: r.IntN(readers), value: 1 + r.IntN(int(anyValue)), position: 5, isRead: true}
		if i > 0 {
			read.position = pick(r, 4, 5, 5, 6, noHint)
		}
		ops = append(ops, read)
	}
	return ops
}

// ordersOfVagueHistory returns some random orders that fit the results, and in which the positions never fall.
func ordersOfVagueHistory(r *rand.Rand, ops []operation) (orders [][]int) {
	const tries, wanted = 500, 6
	isPlausible := func(order []int) bool {
		state := anyValue
		position := 0
		for _, i := range order {
			if ops[i].isRead {
				state &= candidates(ops[i].value)
			} else {
				state = state.afterPut(candidates(ops[i].value))
			}
			if state == 0 || ops[i].position != noHint && ops[i].position < position {
				return false
			}
			position = max(position, ops[i].position)
		}
		return true
	}
	for try := 0; try < tries && len(orders) < wanted; try++ {
		if order := r.Perm(len(ops)); isPlausible(order) {
			orders = append(orders, order)
		}
	}
	return orders
}

func TestUnknownStartIsSomeKnownStart(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	s := stores[2]
	cases := max(*caseCount, effort.Cases(400, 5000))
	var passes, refusedForHints int
	for seed := range cases {
		r := rand.New(rand.NewPCG(uint64(seed), 4))
		level := pick(r, "linearizable", "sequential", "session", "monotonic-reads", "max-staleness:1s+monotonic-reads")
		ops := vagueHistory(r)
		text := s.text(ops, customModel)
		q := newRequest(t, dir, text, modelStartingAt(anyValue), level, s.oracle)
		isPossible := slices.ContainsFunc(singleValues, func(start candidates) bool {
			known := request{q.path, modelStartingAt(start), level, s.oracle}
			return isPass(known.check(t, 0))
		})
		result := q.check(t, 0)
		if got := result.Report.Verdict.Kind; got == spec.Unknown || isPass(result) != isPossible {
			t.Errorf("seed %d, at %s: got %v; possible: %v\n%s", seed, level, got, isPossible, text)
			continue
		}
		// At a level without a single order, the verifier confirms a violation only from a known start.
		answer := q.verify(t, result, unchanged)
		if answer.Answer == verify.Refused || isPossible && answer.Answer != verify.Accepted {
			t.Errorf("seed %d, at %s: the proof is %v: %s\n%s", seed, level, answer.Answer, answer.Reason, text)
		}
		if isPossible {
			passes++
			continue
		}
		for _, order := range ordersOfVagueHistory(r, ops) {
			answer := q.verify(t, result, claimsPass(order))
			if answer.Answer == verify.Accepted {
				t.Errorf("seed %d, at %s: the forged order %v is accepted\n%s", seed, level, order, text)
			}
			if strings.Contains(answer.Reason, "does not fit the hints") {
				refusedForHints++
			}
		}
	}
	t.Logf("of %d histories, %d pass; %d forged orders fail only for their positions", cases, passes, refusedForHints)
	if min(passes, refusedForHints) < cases/5 {
		t.Error("the histories are too one-sided")
	}
}

// claimsPass returns a function that makes a proof offer this order of the operations.
func claimsPass(order []int) func(*verify.File) {
	return func(f *verify.File) {
		f.Verdict = spec.Consistent.String()
		f.Split = false
		f.Parts = []verify.FilePart{{Verdict: f.Verdict, Order: algo.Map(order, func(i int) int64 { return int64(i) })}}
	}
}

func isPass(result *pinyon.Result) bool {
	kind := result.Report.Verdict.Kind
	return kind == spec.Consistent || kind == spec.Vacuous
}

// The law above meets histories like these only once in thousands.
func TestSetbacksAndEqualPositionsFormOneGroup(t *testing.T) {
	for name, ops := range map[string][]operation{
		"two equal results link the others": {
			put(3, x, 0b001, noHint), put(4, x, 0b010, noHint),
			get(0, x, 0b011, 5), get(0, x, 0b010, 5), get(1, x, 0b101, 6), get(1, x, 0b011, 5),
		},
		"a read without a position follows the group": {
			put(3, x, int(rotate), noHint),
			get(1, x, 0b100, 5), get(0, x, 0b100, 5), get(0, x, 0b111, 4), get(0, x, 0b010, noHint),
		},
	} {
		text := timestamps.text(ops, customModel)
		for _, start := range append(singleValues, anyValue) {
			q := newRequest(t, t.TempDir(), text, modelStartingAt(start), "monotonic-reads", timestamps.oracle)
			if got := q.check(t, 0).Report.Verdict.Kind; got != spec.Violation {
				t.Errorf("%s, from %03b: got %v", name, start, got)
			}
		}
	}
}

// Client 1 goes back from position 6 to 5, so it saw one state. This order puts a write and client 0's read between its
// two reads, but that read has neither a position nor a neighbor in its session, and cannot keep them apart.
func TestAnUnorderedReadSpoilsNoProof(t *testing.T) {
	ops := []operation{
		put(3, x, 0b010, noHint), put(4, x, 0b001, noHint),
		get(2, x, 0b111, 5), get(1, x, 0b010, 6), get(0, x, 0b010, noHint), get(1, x, 0b011, 5),
	}
	ops[0].isPending = true
	ops[1].isPending = true
	text := timestamps.text(ops, customModel)
	q := newRequest(t, t.TempDir(), text, modelStartingAt(anyValue), "session", timestamps.oracle)
	answer := q.verify(t, q.wantVerdict(t, spec.Consistent), claimsPass([]int{2, 5, 0, 4, 3}))
	if answer.Answer != verify.Accepted {
		t.Errorf("the proof is %v: %s", answer.Answer, answer.Reason)
	}
}

// The two reads at position 2 saw one state, and the first fits any. But it cannot have seen a write that was made later,
// by its own client or by one that has heard from it.
func TestNoProofMovesAReadPastALaterPendingWrite(t *testing.T) {
	lateWriteBy := func(process int) operation {
		write := put(process, x, 0b010, noHint)
		write.isPending = true
		return write
	}
	for _, c := range []struct {
		between []operation
		levels  []string
	}{
		{[]operation{lateWriteBy(0)}, []string{"linearizable", "sequential", "session", "monotonic-reads"}},
		{[]operation{put(0, y, 0b010, noHint), get(5, y, 0b010, noHint), lateWriteBy(5)}, []string{"sequential", "session"}},
	} {
		start := []operation{put(9, x, 0b001, 1), put(9, y, 0b001, 1), get(0, x, 0b111, 2)}
		ops := slices.Concat(start, c.between, []operation{get(1, x, 0b010, 2)})
		for _, level := range c.levels {
			q := newRequest(t, t.TempDir(), timestamps.text(ops, customModel), modelStartingAt(0b001), level, timestamps.oracle)
			q.forgePass(t, q.wantVerdict(t, spec.Violation), []int{0, 1, 2, 3, 4, 5, 6}[:len(ops)], "nothing")
		}
	}
}

// Any two of the first three reads fit one state, but all three do not. The last read is in another shard, so the key
// has no spans, which would keep the pending writes from coming between the others.
func TestReadsInOneOfSeveralLogsMustFitOneStateTogether(t *testing.T) {
	oracle := filepath.Join(t.TempDir(), "shards.yaml")
	const rules = "oracle: shards\nversion: 1\nfields: {commit_ts: int, shard: int}\nscope: {same: shard}\n" +
		"order_by: commit_ts\nties: write_before_read\nreads: exact\nidle_writes: new\n"
	if err := os.WriteFile(oracle, []byte(rules), 0o600); err != nil {
		t.Fatal(err)
	}
	for third, want := range map[int]spec.Kind{0b101: spec.Violation, 0b111: spec.Consistent} {
		ops := []operation{
			put(3, x, 0b001, noHint), put(4, x, 0b010, noHint), get(0, x, 0b011, 5), get(1, x, 0b110, 5), get(2, x, third, 5),
			get(5, x, 0b111, 9),
		}
		inShards := strings.NewReplacer(`"commit_ts":5`, `"commit_ts":5,"shard":1`, `"commit_ts":9`, `"commit_ts":9,"shard":2`)
		text := inShards.Replace(timestamps.text(ops, customModel))
		q := newRequest(t, t.TempDir(), text, modelStartingAt(anyValue), "sequential", oracle)
		if got := q.check(t, 0).Report.Verdict.Kind; got != want {
			t.Errorf("with a third read of %03b: got %v, want %v", third, got, want)
		}
	}
}
