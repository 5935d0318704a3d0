package converge_test

import (
	"errors"
	"flag"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

var histories = flag.Int("eventual.n", 800, "random histories for each test and model")

var modelNames = []string{"kv", "set", "counter"}

func check(t *testing.T, text string, o pinyon.Options) (*pinyon.Result, error) {
	t.Helper()
	h, err := history.ParseNative(t.Context(), "h.jsonl", text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	o.Workers = 1
	o.Budget = -1
	return pinyon.CheckRaw(t.Context(), h, o)
}

func mustCheck(t *testing.T, text string) *pinyon.Result {
	t.Helper()
	r, err := check(t, text, pinyon.Options{Allow: []string{"nothing-changed"}}) // a random history may have no update
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return r
}

// randomUpdate returns an update without its times and outcome.
func randomUpdate(r *rand.Rand, model string) operation {
	op := operation{in: r.IntN(valueCount), answered: r.IntN(3) == 0, out: min(r.IntN(4), 1)}
	switch {
	case model == "counter":
		return operation{f: "add", in: []int{-2, -1, 1, 1, 2, 5}[r.IntN(6)]}
	case model == "set":
		op.f = []string{"add", "add", "remove"}[r.IntN(3)]
		op.in %= elementCount
	case r.IntN(5) == 0:
		op.f = "delete"
	default:
		op.f = []string{"put", "put", "put", "cas"}[r.IntN(4)]
		op.to = (op.in + 1 + r.IntN(valueCount-1)) % valueCount
		op.answered = false
	}
	return op
}

// apply returns the state after an update.
func apply(state int, op operation, model string) int {
	switch {
	case model == "counter":
		return state + op.in
	case op.f == "add":
		return state | 1<<op.in
	case op.f == "remove":
		return state &^ (1 << op.in)
	case op.f == "put":
		return op.in
	case op.f == "cas":
		return op.to
	}
	return 0
}

// randomTrial returns a history whose reads mostly show the effect of most updates.
func randomTrial(r *rand.Rand, model string) *trial {
	h := &trial{model: model, start: r.IntN(valueCount), after: max(r.IntN(12)-6, -1), clockError: r.IntN(5) / 4}
	h.startUnknown = model == "kv" && r.IntN(5) == 0
	var updates []operation
	for range r.IntN(5) {
		op := randomUpdate(r, model)
		op.call = r.IntN(12)
		if r.IntN(8) == 0 {
			op.call = r.IntN(28)
		}
		op.ret = op.call + 1 + r.IntN(4)
		op.outcome = []string{"ok", "ok", "ok", "info", "info", "fail"}[r.IntN(6)]
		updates = append(updates, op)
	}
	h.ops = updates
	for range 1 + r.IntN(5) {
		op := operation{f: "read", call: 5 + r.IntN(22), node: r.IntN(3), outcome: "ok", out: h.start}
		op.ret = op.call + 1 + r.IntN(3)
		op.final = op.call > 12 && r.IntN(3) > 0
		for _, update := range updates {
			if r.IntN(10) < map[string]int{"ok": 6, "info": 5, "fail": 2}[update.outcome] {
				op.out = apply(op.out, update, model)
			}
		}
		if model == "counter" && r.IntN(12) == 0 {
			op.out++ // often between the least and the greatest sum, and yet no sum
		}
		if model == "set" && r.IntN(4) == 0 {
			op.f = "contains"
			op.in = r.IntN(elementCount)
			op.out = op.out >> op.in & 1
		}
		if r.IntN(12) == 0 {
			op.outcome = "info"
		}
		h.ops = append(h.ops, op)
	}
	return h
}

func TestAgreesWithReference(t *testing.T) {
	effort.Slow(t)
	for _, model := range modelNames {
		verdicts := map[spec.Kind]int{}
		for seed := range uint64(*histories) {
			h := randomTrial(rand.New(rand.NewPCG(seed, 1)), model)
			r := mustCheck(t, h.String())
			if want := h.reference(); r.Kind != want {
				t.Fatalf("seed %d: got %v, want %v\n%v\n%v", seed, r.Kind, want, h, r)
			}
			verdicts[r.Kind]++
			if r.Kind == spec.Violation && verdicts[r.Kind]%4 == 0 {
				checkExplanation(t, h, r)
			}
		}
		t.Log(model, verdicts)
		if min(verdicts[spec.Consistent], verdicts[spec.Violation]) < *histories/5 {
			t.Errorf("%s: a verdict is too rare: %v", model, verdicts)
		}
	}
}

// checkExplanation checks that the operations which an explanation needs include those drawn, and are a violation.
func checkExplanation(t *testing.T, h *trial, r *pinyon.Result) {
	t.Helper()
	a := r.Report.Anomaly(r.Report.FirstViolation())
	for _, op := range a.Ops {
		if !slices.Contains(a.Needs, op.At) {
			t.Fatalf("operation %d is drawn, but is not among %v\n%v\n%v", op.At, a.Needs, h, r)
		}
	}
	part := *h
	part.ops = nil
	for _, i := range a.Needs {
		part.ops = append(part.ops, h.ops[i])
	}
	if part.reference() != spec.Violation {
		t.Fatalf("the operations %v are no violation\n%v\n%v", a.Needs, h, r)
	}
}

// replicatedTrial returns a history of a correct store. An update takes effect at one node, a pending one perhaps much
// later or never, and reaches the others within h.after. All nodes apply what they have in one arbitrary order.
func replicatedTrial(r *rand.Rand, model string) *trial {
	const never, end = 1000, 60
	h := &trial{model: model, start: r.IntN(valueCount), after: r.IntN(6)}
	var arrivals [][3]int // by update and node
	for range r.IntN(6) {
		op := randomUpdate(r, model)
		op.answered = false
		op.call = r.IntN(20)
		op.ret = op.call + 1 + r.IntN(4)
		op.outcome = []string{"ok", "info", "fail"}[r.IntN(5)/2]
		effect := map[string]int{"ok": op.ret, "info": op.call + r.IntN(end), "fail": never}[op.outcome]
		arrivals = append(arrivals, [3]int{effect, effect + r.IntN(h.after+1), effect + r.IntN(h.after+1)})
		h.ops = append(h.ops, op)
	}
	stateAt := func(node, time int) int {
		state := h.start
		for i, arrival := range arrivals {
			if arrival[node] <= time {
				state = apply(state, h.ops[i], model)
			}
		}
		return state
	}
	// A compare-and-set expects what its node holds just before it takes effect, and then spreads like any write.
	for i, op := range h.ops {
		if op.f != "cas" {
			continue
		}
		h.ops[i].in = stateAt(0, arrivals[i][0]-1)
		h.ops[i].out = 1
		if h.ops[i].in == op.to {
			h.ops[i].f = "put"
		}
	}
	for range 12 {
		op := operation{f: "read", call: r.IntN(end), node: r.IntN(3), outcome: "ok"}
		op.ret = op.call + 1
		op.out = stateAt(op.node, op.call)
		h.ops = append(h.ops, op)
	}
	return h
}

// The reference shares the definition, so this test is what shows that the definition accuses no correct store.
func TestCorrectStorePasses(t *testing.T) {
	effort.Slow(t)
	for _, model := range modelNames {
		for seed := range uint64(*histories) {
			h := replicatedTrial(rand.New(rand.NewPCG(seed, 2)), model)
			if r := mustCheck(t, h.String()); r.Kind != spec.Consistent && r.Kind != spec.Vacuous {
				t.Fatalf("seed %d:\n%v\n%v", seed, h, r)
			}
		}
	}
}

// The source in the header of each file says what it shows.
func TestLitmus(t *testing.T) {
	for name, want := range map[string]string{
		"never-repaired":         `Node n2 returns "get = 1", unchanged for`,
		"marked-by-true":         "replicas diverge",
		"pending-lands-late":     "consistent",
		"pending-seen-earlier":   "replicas diverge",
		"overlaps-a-write":       "consistent",
		"back-to-initial":        "lost write",
		"delete-restores":        "consistent",
		"listings-of-names":      "replicas diverge",
		"failed-write-survives":  "read of a failed write",
		"no-settled-read":        "vacuous",
		"set-lacks-element":      "Node n2 lacks the element 2",
		"set-lacks-initial":      "violation",
		"set-lists-twice":        "violation",
		"counter-loses-decrease": "bring the count to 3",
		"several-models":         "key c1 violates eventual consistency",
	} {
		text, err := os.ReadFile(filepath.Join("testdata", name+".jsonl"))
		if err != nil {
			t.Fatal(err)
		}
		r := mustCheck(t, string(text))
		if got := r.Kind.String() + " " + strings.Join(strings.Fields(r.String()), " "); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in\n%v", name, want, r)
		}
	}
}

func TestRefusals(t *testing.T) {
	for model, operation := range map[string]string{
		"queue": `"f":"enqueue","in":1`,
		"mutex": `"f":"acquire"`,
		"kv":    `"f":"append","key":"k","in":"a"`,
	} {
		text := `{"pinyon":"history","version":1}` + "\n" +
			`{"process":0,"invoke":0,"return":1,"outcome":"ok",` + operation + "}\n"
		_, err := check(t, text, pinyon.Options{Model: model, Level: "eventual"})
		if !errors.Is(err, consistency.ErrNoConvergence) || !errors.Is(err, pinyon.ErrOptions) {
			t.Errorf("%s: %v", model, err)
		}
	}
	for _, level := range []string{"eventual:", "eventual:k=2", "eventual:soon", "eventual:t=-1s"} {
		if _, err := consistency.LookupLevel(level); err == nil {
			t.Errorf("%s is accepted", level)
		}
	}
}

func TestProofIsCheckedByRepeating(t *testing.T) {
	path := filepath.Join("testdata", "never-repaired.jsonl")
	r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Oracles: []string{"etcd"}})
	if err != nil {
		t.Fatal(err)
	}
	proof, err := r.Proof()
	if err != nil {
		t.Fatal(err)
	}
	for verdict, want := range map[string]verify.Answer{"violation": verify.Accepted, "consistent": verify.Refused} {
		proof.Verdict = verdict
		var text strings.Builder
		proofPath := filepath.Join(t.TempDir(), "proof.json")
		if err := verify.WriteFile(&text, proof); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(proofPath, []byte(text.String()), 0o600); err != nil {
			t.Fatal(err)
		}
		got, _, err := pinyon.VerifyFile(t.Context(), path, proofPath, pinyon.Options{})
		if err != nil || got.Answer != want {
			t.Errorf("a proof of %s: %+v, %v", verdict, got, err)
		}
	}
}
