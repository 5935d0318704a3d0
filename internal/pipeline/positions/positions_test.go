package positions

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

var caseCount = flag.Int("positions.n", 0, "the number of short histories (default: a sample)")

const (
	customModel  = "opaque-register"
	transactions = "rw-register"
)

var (
	sessionLevels = []string{"session", "read-your-writes", "monotonic-reads", "monotonic-writes",
		"writes-follow-reads", "read-your-writes+monotonic-reads"}
	causalLevels    = []string{"causal", "causal-convergence"}
	isolationLevels = []string{"serializable", "snapshot-isolation", "transactional-prefix"}
)

type call struct {
	Op  string
	Arg history.Value
}

func TestMain(m *testing.M) {
	// This model tells the checker only its steps, and which operations are reads.
	err := pinyon.RegisterModel(pinyon.Model[int, call, history.Value]{
		Name: customModel,
		Init: func() int { return 0 },
		Step: func(state int, in call, out *history.Value) (int, bool) {
			if in.Op == "get" {
				return state, out == nil || out.Text() == strconv.Itoa(state)
			}
			value, ok := in.Arg.Int64()
			return int(value), ok
		},
		ReadOnly: func(in call, _ *history.Value) bool { return in.Op == "get" },
	})
	for _, start := range append(singleValues, anyValue) {
		err = errors.Join(err, pinyon.RegisterModel(vagueRegister(start)))
	}
	err = errors.Join(err, registerExcusingLevel(), registerBorrowingLevels())
	err = errors.Join(err, registerCopiedLevels(), registerServiceModel())
	if err != nil {
		panic(err)
	}
	m.Run()
}

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// A request is a history file with what to check it for. Several oracles stand on separate lines.
type request struct{ path, model, level, oracle string }

func newRequest(t testing.TB, dir, text, model, level, oracle string) request {
	path := filepath.Join(dir, "history.jsonl")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return request{path, model, level, oracle}
}

// check allows every warning, since the laws say which of them a pass may have.
func (q request) check(t testing.TB, maxStates int64) *pinyon.Result {
	t.Helper()
	options := pinyon.Options{Model: q.model, Level: q.level, MaxStates: maxStates, Allow: remark.AllWarnings()}
	options.Oracles = strings.Split(q.oracle, "\n")
	if q.model == "set" { // a short history may not show what false means
		options.Answers = "add:true=value,false=value,remove:true=value,false=value"
	}
	result, err := pinyon.CheckFile(t.Context(), q.path, options)
	if err != nil {
		t.Fatalf("%v: %v", q, err)
	}
	return result
}

// verify checks the proof of a result, after change has had it.
func (q request) verify(t *testing.T, result *pinyon.Result, change func(*verify.File)) verify.Result {
	t.Helper()
	proof, err := result.Proof()
	if err != nil {
		t.Fatal(err)
	}
	change(proof)
	var text strings.Builder
	if err := verify.WriteFile(&text, proof); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(q.path+".proof", []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	answer, _, err := pinyon.VerifyFile(t.Context(), q.path, q.path+".proof", pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

func unchanged(*verify.File) {}

// shortHistory returns a history that may break any guarantee. Some read and some completed write have a position.
func shortHistory(r *rand.Rand, s store) []operation {
	w := workload{store: s, ops: 4 + r.IntN(6), clients: 1 + r.IntN(3), keys: 1 + r.IntN(2), values: 2, lag: 2,
		timeouts: 0.3, lostHints: pick(r, 0, 0, 0.3), waitsForKey: r.IntN(3) == 0, keepsSessions: r.IntN(2) == 0}
	ops := w.run(r)
	switch a, b := &ops[r.IntN(len(ops))], &ops[r.IntN(len(ops))]; {
	case a.isRead && r.IntN(2) == 0:
		a.value = r.IntN(3)
	case a.process == b.process && !a.isPending && !b.isPending:
		*a, *b = *b, *a
	}
	for _, isRead := range []bool{false, true} {
		if !slices.ContainsFunc(ops, func(o operation) bool { return o.isRead == isRead && o.position != noHint }) {
			return shortHistory(r, s)
		}
	}
	return ops
}

func TestAgainstReference(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	cases := max(*caseCount, effort.Cases(800, 30_000))
	counts := map[spec.Kind]int{}
	failures := 0
	for seed := 0; seed < cases && failures < 5; seed++ {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		s := pick(r, stores[:3]...)
		model := pick(r, "kv", customModel)
		level := pick(r, slices.Concat(sessionLevels, causalLevels, isolationLevels)...)
		if slices.Contains(causalLevels, level) {
			model = "kv"
		} else if slices.Contains(isolationLevels, level) {
			model = transactions
			s = stores[2]
		}
		ops := shortHistory(r, s)
		q := newRequest(t, dir, s.text(ops, model), model, level, s.oracle)
		result := q.check(t, 0)
		got := result.Report.Verdict.Kind
		counts[got]++
		if got == spec.Unknown && slices.Contains(causalLevels, level) {
			continue
		}
		want := allows(s, level, ops)
		answer := q.verify(t, result, unchanged)
		if got == spec.Unknown || want == (got == spec.Violation) || answer.Answer != verify.Accepted {
			failures++
			t.Errorf("seed %d, %v: got %v, whose proof is %v (%s); allowed: %v\n%s",
				seed, q, got, answer.Answer, answer.Reason, want, s.text(ops, model))
		}
	}
	t.Log(counts)
	if min(counts[spec.Violation], counts[spec.Consistent]) < cases/5 || counts[spec.Unknown] > cases/200 {
		t.Errorf("the verdicts are %v", counts)
	}
}

// longWorkload draws a store that keeps all session guarantees.
func longWorkload(r *rand.Rand) workload {
	return workload{store: pick(r, stores...), ops: pick(r, 40, 400), clients: 5, keys: pick(r, 1, 4), values: 5,
		lag: 6, timeouts: pick(r, 0, 0.06), lostHints: pick(r, 0, 0, 0.1), falseHints: pick(r, 0, 0.5),
		deletes: r.IntN(2) == 0, waitsForKey: true}
}

func TestCorrectStoresPass(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	for seed := range max(*caseCount/10, effort.Cases(150, 3000)) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		w := longWorkload(r)
		model := pick(r, "kv", customModel)
		level := pick(r, append(sessionLevels, "max-staleness:1s", "max-staleness:30",
			"max-staleness:1s+monotonic-reads", "max-staleness:30+monotonic-reads+read-your-writes")...)
		if w.hasOneLog && r.IntN(4) == 0 {
			w.waitsForLog = true
			model = "kv"
			level = pick(r, append(causalLevels, "causal-memory")...)
		} else if w.sharesPositions && r.IntN(2) == 0 {
			w.deletes = false
			w.falseHints = 0 // with repeated values, these leave the isolation checker undecided
			model = transactions
			level = pick(r, isolationLevels...)
		}
		q := newRequest(t, dir, w.text(w.run(r), model), model, level, w.oracle)
		result := q.check(t, 100_000)
		if v := result.Report.Verdict; v.Kind != spec.Consistent || v.LeavesUnchecked(spec.ClausePositions) {
			t.Errorf("seed %d, %s at %s, %+v: got %v, %v", seed, model, level, w, v.Kind, v.Warnings())
		} else if answer := q.verify(t, result, unchanged); answer.Answer != verify.Accepted {
			t.Errorf("seed %d, %s at %s, %+v: the proof is %v: %s", seed, model, level, w, answer.Answer, answer.Reason)
		}
	}
}

// Each fault adds one read to a correct history. Its value is one that a timed-out write could explain.
func TestPlantedFaultsAreFound(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	for seed := range max(*caseCount/50, effort.Cases(40, 400)) {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		w := workload{store: stores[2], ops: 600, clients: 5, keys: pick(r, 1, 3), values: 5, timeouts: 0.06}
		model := pick(r, "kv", customModel)
		level := pick(r, "linearizable", "max-staleness:1s", "session")
		ops := w.run(r)
		at := 400 + slices.IndexFunc(ops[400:], func(o operation) bool { return o.isRead })
		wrong := ops[at]
		if seed%2 == 0 { // another value at the same position
			wrong.value = 1 + wrong.value%w.values
		} else { // the same value at an old position
			level = pick(r, "monotonic-reads", "session", "max-staleness:1h+monotonic-reads")
			wrong.position = ops[slices.IndexFunc(ops, func(o operation) bool {
				return o.key == wrong.key && o.value == wrong.value && !o.isPending
			})].position
		}
		q := newRequest(t, dir, w.text(slices.Insert(ops, at+1, wrong), model), model, level, w.oracle)
		if got := q.check(t, 100_000).Report.Verdict.Kind; got != spec.Violation {
			t.Errorf("seed %d, %v: got %v", seed, q, got)
		}
	}
}

func BenchmarkLevels(b *testing.B) {
	levels := slices.Concat([]string{"linearizable", "max-staleness:1s", "max-staleness:30", "bounded-staleness:k=30",
		"bounded-staleness:t=1s"}, sessionLevels[:5])
	for _, s := range stores[:3] {
		for _, model := range []string{"kv", customModel} {
			for _, level := range levels {
				b.Run(fmt.Sprint(s.writeHint, "/", model, "/", level), func(b *testing.B) {
					// Half of the operations are writes, so 3% of all time out.
					w := workload{store: s, ops: 100_000, clients: 8, keys: 4, values: 5, timeouts: 0.06}
					w.waitsForKey = true
					if level != "linearizable" {
						w.lag = 6
					}
					text := w.text(w.run(rand.New(rand.NewPCG(1, 2))), model)
					q := newRequest(b, b.TempDir(), text, model, level, w.oracle)
					b.ReportAllocs()
					for b.Loop() {
						if got := q.check(b, 0).Report.Verdict.Kind; got != spec.Consistent {
							b.Fatal(got)
						}
					}
				})
			}
		}
	}
}
