package consistency_test

// These tests are about what the levels mean for a model with keys on demand.

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/servicegen"
	"pinyon/internal/threshold"
	"pinyon/oracles"
)

var conflictCases = flag.Int("conflicts.n", effort.Cases(800, 40_000), "histories for the levels of keys on demand")

// registerCall is a call of the model kv, with its key in the input.
type registerCall struct {
	F, Key string
	In     history.Value
}

// registersOnDemand is the model kv, for get, put and cas.
func registersOnDemand() spec.Model[map[string]history.Value, registerCall, history.Value] {
	m := spec.StepOnDemand(func(keys spec.Keys[history.Value], call registerCall, out *history.Value) bool {
		if call.F == "put" {
			keys.Set(call.Key, call.In)
			return true
		}
		value, exists := keys.Lookup(call.Key)
		if !exists {
			value = history.Null
		}
		if call.F == "get" {
			return out == nil || *out == value
		}
		pair, _ := call.In.Elems()
		expected, replacement := pair[0], pair[1]
		if value == expected {
			keys.Set(call.Key, replacement)
		}
		return out == nil || *out == history.Bool(value == expected)
	})
	m.Name = "registers"
	m.ReadOnly = func(call registerCall, out *history.Value) bool {
		pair, _ := call.In.Elems()
		isRefused := out != nil && *out == history.Bool(false)
		return call.F == "get" || call.F == "cas" && (isRefused || pair[0] == pair[1])
	}
	m.Effect = func(call registerCall, out *history.Value) (effect history.Effect) {
		if call.F == "cas" && out != nil && *out == history.True {
			effect.Change = history.Writes
		}
		return effect
	}
	return m
}

// withKeysOnDemand returns a history of the model kv as one of registersOnDemand.
func withKeysOnDemand(t *testing.T, h *history.Records) *spec.Subject {
	service := &history.Of[registerCall, history.Value]{About: h.About}
	for _, op := range h.Ops {
		service.Ops = append(service.Ops, history.Op[registerCall, history.Value]{
			Process: op.Process, F: op.F, In: registerCall{op.F, op.Key, op.In}, Out: op.Out, Invoke: op.Invoke,
			Return: op.Return, Outcome: op.Outcome, Node: op.Node, Hints: op.Hints,
		})
	}
	s, err := spec.Erase(service, registersOnDemand())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// levelsOfSeveralKinds has every level without parameters, and examples of the others.
func levelsOfSeveralKinds() (names []string) {
	for _, info := range consistency.Levels() {
		if info.Params == "" {
			names = append(names, info.Name)
		}
	}
	return append(names, "max-staleness:0s", "max-staleness:8ns", "max-staleness:20ns", "max-staleness:1",
		"max-staleness:1,8ns", "bounded-staleness:k=1", "bounded-staleness:k=2", "bounded-staleness:t=8ns",
		"bounded-staleness:k=1,t=8ns", "bounded-staleness:k=2,t=8ns", "single-order:read-your-writes",
		"single-order:monotonic-reads+monotonic-writes", "k-linearizability:k=2", "prefix-staleness:k=2",
		"max-staleness:20ns+read-your-writes", "max-staleness:20ns+monotonic-reads",
		"prefix-staleness:t=8ns", "cosmos-docs:k=1,t=8ns", "cosmos-tla2018:k=1", "cosmos-tla2022:k=2")
}

// withWritesOfAllKeysInRealTime extends real time towards the writes of one key to those of all keys, as keys on demand
// do. That makes a difference only if hints compare keys, and contradict real time there.
func withWritesOfAllKeysInRealTime(level consistency.Level) consistency.Level {
	byKey := level.Order
	level.Local = false
	level.Order = func(v *history.View, r *order.Rules) error {
		err := byKey(v, r)
		for _, source := range r.Hard {
			if clock := source.Relation.(*order.Clock); source.Name == order.RealTimeName && source.PerKey {
				from := func(x int32) bool { return clock.Out[x] != order.OutNever }
				to := func(x int32) bool { return !v.Read[x] && clock.In[x] != order.InNever }
				r.Hard = append(r.Hard, order.RealTime(v, order.Span{From: from, To: to})...)
			}
		}
		return err
	}
	return level
}

// If each call touches one key, the verdict is that of separate keys, at every level that is not refused.
func TestKeysOnDemandMeanSeparateKeys(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(*fuzzSeed, 28))
	names := levelsOfSeveralKinds()
	violations := map[string]int{}
	for range *conflictCases / 10 {
		store := replicas{
			ops: 10, keys: 3, clients: 3, values: r.IntN(2) * 3, cas: r.IntN(2) == 0, timeouts: r.IntN(2) == 0,
			hints: r.IntN(2) == 0, lies: r.IntN(3) == 0,
		}
		separate, h := store.next(t, r)
		service := withKeysOnDemand(t, h.Records)
		options := consistency.Options{Oracles: separate.oracles, Workers: 1, Mute: true}
		for _, name := range names {
			want, err := consistency.CheckSubject(t.Context(), separate.s, must(name), options)
			if err != nil || want.Kind == spec.Unknown {
				continue
			}
			got, err := consistency.CheckSubject(t.Context(), service, must(name), options)
			if errors.Is(err, views.ErrModel) || errors.Is(err, consistency.ErrNoConvergence) {
				continue
			}
			// With keys on demand, the session guarantees do not test whether the log has room for a pending write, and
			// their pass says so.
			mayNeedGaps := store.lies && store.timeouts && !must(name).HasSingleOrder()
			if err == nil && mayNeedGaps && got.LeavesUnchecked(spec.ClauseGaps) {
				continue
			}
			// Hints without exact positions blame a client of separate keys that goes back where its key is unchanged.
			if err == nil && got.Kind == spec.Consistent && slices.ContainsFunc(want.Warnings(), remark.SetbackInexact.Is) {
				continue
			}
			if err == nil && store.hints && store.lies && got.Kind == spec.Violation && want.Kind != spec.Violation {
				want = separate.verdictAt(withWritesOfAllKeysInRealTime(must(name)))
			}
			if err != nil || got.Kind == spec.Unknown || (got.Kind == spec.Violation) != (want.Kind == spec.Violation) {
				t.Fatalf("%s: %v, %+v, but separate keys give %v\n%s", name, err, got, want.Kind, separate.text())
			}
			violations[name] += toInt(got.Kind == spec.Violation)
		}
	}
	for _, name := range slices.Concat(conflictLevels, []string{"timeline", "pram", "cosmos-tla2022:k=2"}) {
		if count, isChecked := violations[name]; isChecked && count < 3 || !isChecked && slices.Contains(names, name) {
			t.Errorf("%s: only %d violations", name, count)
		}
	}
}

func TestLevelsThatNeedFixedKeysAreRefused(t *testing.T) {
	h := replicas{ops: 6, keys: 2, clients: 2}.run(rand.New(rand.NewPCG(1, 1)))
	service := withKeysOnDemand(t, h.Records)
	for name, advice := range map[string]string{
		"max-staleness:3": "--max-staleness 200ms", "max-staleness:3,1s": "--max-staleness 200ms",
		"bounded-staleness:k=2": "--max-staleness 200ms", "k-linearizability:k=2": "--max-staleness 200ms",
		"prefix-staleness:k=2": "--max-staleness 200ms", "cosmos-docs:k=1,t=1s": "--max-staleness 200ms",
		"safe": "level regular", "per-key-sequential": "level sequential",
		"snapshot-isolation": "level serializable", "repeatable-read": "level serializable",
	} {
		_, err := consistency.CheckSubject(t.Context(), service, must(name), consistency.Options{})
		if !errors.Is(err, views.ErrModel) || !strings.Contains(err.Error(), advice) {
			t.Errorf("%s: got the error %v, want one that recommends %s", name, err, advice)
		}
	}
}

// conflictLevels are levels at which a write precedes a read only if the two conflict.
var conflictLevels = []string{
	"max-staleness:0s", "max-staleness:3ns", "max-staleness:8ns", "regular", "regular-sequential",
	"max-staleness:0s+read-your-writes", "max-staleness:20ns+read-your-writes",
	"max-staleness:0s+monotonic-reads", "max-staleness:3ns+monotonic-reads+read-your-writes",
}

// conflictCase is a history of a service at one of conflictLevels.
type conflictCase struct {
	*servicegen.Case
	t     *testing.T
	level string
}

func newConflictCase(t *testing.T, seed uint64, o servicegen.Options) conflictCase {
	c := conflictCase{servicegen.Generate(seed, o), t, conflictLevels[seed%uint64(len(conflictLevels))]}
	c.KnowsReads = true
	return c
}

func (c conflictCase) subject() *spec.Subject {
	s, err := spec.Erase(c.History, c.OnDemand())
	if err != nil {
		c.t.Fatal(err)
	}
	return s
}

// hints returns the order of the hints in s, or nil if there are none.
func (c conflictCase) hints(s *spec.Subject) func(a, b int32) bool {
	if !c.HasHints {
		return nil
	}
	return c.HintOrder(s.View)
}

func (c conflictCase) check(s *spec.Subject) *spec.Verdict {
	o := consistency.Options{Workers: 1, MaxStates: 300_000, Timeout: -1, NoAdvice: true}
	if c.HasHints {
		const source = "oracle: seq\nversion: 1\nfields: {log: int, seq: int}\nscope: {same: log}\n" +
			"order_by: seq\nties: write_before_read\n"
		oracle, _ := oracles.Load("seq.yaml", []byte(source))
		o.Oracles = []order.Oracle{oracle}
	}
	v, err := consistency.CheckSubject(c.t.Context(), s, must(c.level), o)
	if err != nil {
		c.t.Fatalf("%s: %v\n%v", c.level, err, c.Case)
	}
	return v
}

// productAlone is an ablation that leaves a history to the JIT search, so that no other strategy can hide its mistakes.
type productAlone struct{}

func (productAlone) Listed(_, _ string) {}
func (productAlone) Enabled(_, strategy string) bool {
	return slices.Contains([]string{engine.JITEngine, "short-limits", "late-reads", "keys", "whole"}, strategy)
}

func (c conflictCase) checkByJIT(s *spec.Subject) *spec.Verdict {
	defer func(size int) { threshold.StrongerLevels = size }(threshold.StrongerLevels)
	defer func() { plan.ActiveAblation = nil }()
	threshold.StrongerLevels = math.MaxInt
	plan.ActiveAblation = productAlone{}
	return c.check(s)
}

// fault compares the checks and the verifier with the reference implementation, and returns what is wrong, or "".
func (c conflictCase) fault() (fault string, verdict spec.Kind) {
	s := c.subject()
	holds, _, err := brute.Decide(s, c.level, c.hints(s))
	if err != nil {
		c.t.Fatal(err)
	}
	v := c.check(s)
	if v.Kind == spec.Unknown || holds == (v.Kind == spec.Violation) {
		return fmt.Sprintf("the verdict is %v by %s", v.Kind, v.Parts[0].Engine), v.Kind
	}
	// The search may miss an order if hints or sessions lead from one key to another. Under a session guarantee it may
	// too, since it knows only the keys that a read has read wherever it has fit.
	byJIT := c.checkByJIT(s).Kind
	mayGiveUp := c.HasHints || c.level == "regular-sequential" || strings.Contains(c.level, "+")
	if byJIT != v.Kind && !(byJIT == spec.Unknown && mayGiveUp) {
		return fmt.Sprintf("the JIT search alone says %v, and not %v", byJIT, v.Kind), v.Kind
	}
	proof := verify.NewFile(s, c.level, v)
	if c.HasHints {
		proof.Oracles = []verify.OracleText{{Name: "seq"}}
	}
	proof.TryCore = brute.Core
	proof.TryOrders = brute.Allows
	if r, err := proof.Check(s, c.hints(s)); err != nil || r.Answer != verify.Accepted {
		return fmt.Sprintf("the proof of %v is %v: %s, %v", v.Kind, r.Answer, r.Reason, err), v.Kind
	}
	return "", v.Kind
}

// agreedVerdict ends the test if c has a fault.
func (c conflictCase) agreedVerdict(seed uint64) spec.Kind {
	fault, verdict := c.fault()
	if fault != "" {
		c.Shrink(func() bool {
			other, _ := c.fault()
			return other == fault
		})
		c.t.Fatalf("seed %d at %s: %s. Shrunk:\n%v", seed, c.level, fault, c.Case)
	}
	return verdict
}

func TestConflictsEqualBrute(t *testing.T) {
	effort.Slow(t)
	o := servicegen.Small
	o.Hints = true
	o.MaxLag = 20
	counts := map[spec.Kind]int{}
	for seed := range uint64(*conflictCases) {
		counts[newConflictCase(t, seed, o).agreedVerdict(seed)]++
	}
	if min(counts[spec.Consistent], counts[spec.Violation]) < *conflictCases/10 {
		t.Errorf("one verdict is too rare: %v", counts)
	}
}

// The orders that hold without a bound include many that break one. The verifier must accept just those that the
// reference implementation allows as the only order.
func TestVerifierTestsConflicts(t *testing.T) {
	o := servicegen.Small
	o.MaxLag = 20
	counts := map[bool]int{}
	for seed := range uint64(*conflictCases / 2) {
		c := newConflictCase(t, seed, o)
		s := c.subject()
		holds, witness, _ := brute.Decide(s, "timeline", nil)
		// The reference could leave out a pending operation of the witness.
		if !holds || slices.ContainsFunc(witness, func(op int32) bool { return s.View.Info[op] }) {
			continue
		}
		// An operation that precedes itself cannot take effect.
		onlyWitness := func(a, b int32) bool {
			at := slices.Index(witness, a)
			return at < 0 && a == b || at >= 0 && at < slices.Index(witness, b)
		}
		want, _, _ := brute.Decide(s, c.level, onlyWitness)
		if err := verify.Witness(s, c.level, nil, nil, witness); (err == nil) != want {
			t.Fatalf("seed %d at %s: the order %v gives the error %v\n%v", seed, c.level, witness, err, c.Case)
		}
		counts[want]++
	}
	if min(counts[true], counts[false]) < *conflictCases/50 {
		t.Errorf("one answer is too rare: %v", counts)
	}
}

// With unique values or hints, kv measures each read exactly, and so must the same keys on demand.
func TestLagsOnDemandAreThoseOfSeparateKeys(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(*fuzzSeed, 29))
	staleReads := 0
	for range *conflictCases / 20 {
		store := replicas{ops: 30, keys: 3, clients: 3, hints: r.IntN(2) == 0}
		separate, h := store.next(t, r)
		want := separate.measure()
		service := separate
		service.s = withKeysOnDemand(t, h.Records)
		got := service.measure()
		if *got.Time != *want.Time || got.Versions != nil || got.Key.Total.Reads != want.Key.Total.Reads {
			t.Fatalf("got %+v and %+v, want %+v and %+v\n%s",
				got.Time, got.Key.Total, want.Time, want.Key.Total, separate.text())
		}
		// Without hints, the order of concurrent writes is open, and the lags of kv are only lower bounds.
		for op, lag := range want.Key.Reads {
			estimate := got.Key.Reads[op]
			if store.hints && estimate != lag || estimate.Time < lag.Time {
				t.Fatalf("operation %d: got the lag %+v, want %+v\n%s", op, estimate, lag, separate.text())
			}
		}
		staleReads += got.Key.Total.Stale
	}
	if staleReads < *conflictCases/40 {
		t.Errorf("only %d stale reads", staleReads)
	}
}
