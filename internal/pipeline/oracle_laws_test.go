package pipeline_test

// These are the laws that every built-in oracle obeys, on the stores of oracle_stores_test.go.

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/verify"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/oracles"
)

func asItIs(f string) string { return f }

func checkText(t *testing.T, o pinyon.Options, text string) *pinyon.Result {
	t.Helper()
	o.Stdin = strings.NewReader(text)
	o.Workers = 1
	result, err := checkFileAllowing(t.Context(), "-", o)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return result
}

func needsAnotherDesign(result *pinyon.Result) bool {
	return strings.Contains(strings.Join(result.Report.WarningLines(), "\n"), "break an assumption")
}

// forEachStore runs a law on some seeds for each store.
func forEachStore(t *testing.T, seeds int, law func(t *testing.T, store hintedStore, random *rand.Rand)) {
	effort.Slow(t)
	for _, store := range hintedStores() {
		t.Run(store.String(), func(t *testing.T) {
			for seed := range uint64(seeds) {
				law(t, store, rand.New(rand.NewPCG(seed, 68)))
			}
		})
	}
}

// faultTest returns the calls of a short run, or now and then of one that is long enough for the strategies that follow
// hints.
func faultTest(random *rand.Rand) []storeCall {
	if random.IntN(10) == 0 {
		return randomCalls(random, 300, 0.03)
	}
	return randomCalls(random, 6+random.IntN(20), []float64{0, 0.1, 0.3}[random.IntN(3)])
}

// withStaleReads returns the calls, with some reads taking effect long before their call.
func withStaleReads(random *rand.Rand, calls []storeCall, lag int) []storeCall {
	calls = slices.Clone(calls)
	for i := range calls {
		if c := &calls[i]; c.f == "get" && c.point != 0 && random.IntN(3) == 0 {
			c.point = max(1, c.point-random.IntN(lag))
		}
	}
	return calls
}

// oneAtATime returns the calls, delayed so that the completed ones do not overlap.
func oneAtATime(calls []storeCall) []storeCall {
	calls = slices.Clone(calls)
	for i := range calls {
		c := &calls[i]
		delay := 400*(i+1) - c.call
		c.call += delay
		c.ret += delay * min(c.ret, 1)
		c.point += delay * min(c.point, 1)
	}
	return calls
}

func TestEveryOracleHasASimulatedStore(t *testing.T) {
	for _, info := range oracles.Infos() {
		simulates := func(s hintedStore) bool { name, _, _ := strings.Cut(s.oracle, ":"); return name == info.Name }
		if !slices.ContainsFunc(hintedStores(), simulates) {
			t.Errorf("no store has the hints of %s", info.Name)
		}
	}
}

func TestCorrectStoreIsNeverBlamed(t *testing.T) {
	forEachStore(t, effort.Cases(40, 500), func(t *testing.T, store hintedStore, random *rand.Rand) {
		calls := faultTest(random)
		text := recorded(store.run(calls), asItIs)
		if random.IntN(4) == 0 { // the store was in use before the recording began
			earlier := randomCalls(random, 5, 0)
			for i := range earlier {
				earlier[i].point = i + 1
				earlier[i].process = -1
			}
			calls = slices.DeleteFunc(store.run(append(earlier, calls...)), func(c storeCall) bool { return c.process < 0 })
			text = strings.Replace(recorded(calls, asItIs), `"kv"`, `"kv","initial_unknown":true`, 1)
		}
		for _, oracle := range []string{store.oracle, store.statedOracle()} {
			result := checkText(t, withOracle(oracle), text)
			if result.Kind == pinyon.Violation || result.Kind == pinyon.Unknown || oracle != store.oracle && needsAnotherDesign(result) {
				t.Fatalf("with %s:\n%s%s", oracle, text, result)
			}
		}
	})
}

func TestSpellingOfOperationsChangesNoVerdictWithHints(t *testing.T) {
	aliases := map[string][]string{
		"put": {"Put", "WRITE", "store"}, "get": {"Get", "load", "FETCH"}, "delete": {"Del", "remove", "DELETE"},
		"cas": {"CAS", "compareAndSet", "compare_and_swap"},
	}
	forEachStore(t, effort.Cases(20, 200), func(t *testing.T, store hintedStore, random *rand.Rand) {
		calls := store.run(withStaleReads(random, faultTest(random), 600))
		respelled := recorded(calls, func(f string) string { return aliases[f][random.IntN(3)] })
		want := checkText(t, withOracle(store.oracle), recorded(calls, asItIs))
		got := checkText(t, withOracle(store.oracle), respelled)
		if got.Kind != want.Kind || needsAnotherDesign(got) != needsAnotherDesign(want) {
			t.Fatalf("with the usual names:\n%s\nbut:\n%s%s", want, respelled, got)
		}
	})
}

func TestPrefixOfAPassIsNoViolation(t *testing.T) {
	forEachStore(t, effort.Cases(20, 200), func(t *testing.T, store hintedStore, random *rand.Rand) {
		calls := store.run(withStaleReads(random, randomCalls(random, 6+random.IntN(20), 0.1), 150))
		if checkText(t, withOracle(store.oracle), recorded(calls, asItIs)).Kind != pinyon.Consistent {
			return
		}
		for range 3 {
			end := calls[random.IntN(len(calls))].call + 1
			prefix := slices.DeleteFunc(slices.Clone(calls), func(c storeCall) bool { return c.call >= end })
			for i := range prefix {
				if prefix[i].ret >= end {
					prefix[i].ret = 0
				}
			}
			text := recorded(prefix, asItIs)
			if result := checkText(t, withOracle(store.oracle), text); result.Kind == pinyon.Violation {
				t.Fatalf("%s%s\nalthough the whole passes:\n%s", text, result, recorded(calls, asItIs))
			}
		}
	})
}

// hintsShowStaleRead reports whether a read with hints missed a change of its key that had been acknowledged with hints
// before the read was called. calls must be in the order in which they took effect.
func hintsShowStaleRead(store hintedStore, calls []storeCall) bool {
	for i, read := range calls {
		if read.f != "get" || read.ret == 0 || read.hints == nil {
			continue
		}
		onKey := func(c storeCall) bool { return c.key == read.key }
		mayExplain := func(c storeCall) bool { return onKey(c) && c.ret == 0 && c.f != "get" }
		if store.reusesNumbers && slices.ContainsFunc(calls, mayExplain) {
			continue
		}
		later := calls[i+1:]
		missed := slices.IndexFunc(later, func(c storeCall) bool {
			return onKey(c) && c.ret != 0 && c.ret < read.call && c.hints != nil && c.leaves != c.found
		})
		comesBack := func(c storeCall) bool {
			return onKey(c) && c.leaves == read.found && (c.leaves == 0 || reflect.DeepEqual(c.hints, read.hints))
		}
		if missed < 0 {
			continue
		}
		later = later[missed:]
		if !store.reusesNumbers || !slices.ContainsFunc(later, comesBack) && !fitsRestartedVersions(read, later) {
			return true
		}
	}
	return false
}

// fitsRestartedVersions reports whether a stale read returned the current value of its key, with a version above the
// current one. Entries of no client may explain that, unless the next operation on the key has a lower version again.
// later has the calls that took effect after the read.
func fitsRestartedVersions(read storeCall, later []storeCall) bool {
	version, _ := read.hints["version"].(int)
	fits := false
	for _, c := range later {
		other, hasVersion := c.hints["version"].(int)
		switch {
		case c.key != read.key || c.ret == 0 || !hasVersion:
		case c.call < read.call:
			fits = c.leaves == read.found && other < version
		default:
			return fits && (c.leaves == 0 || other >= version)
		}
	}
	return fits
}

func TestStaleReadIsAViolationOnceTheDesignIsStated(t *testing.T) {
	onlyByHints := map[string]int{}
	forEachStore(t, effort.Cases(40, 500), func(t *testing.T, store hintedStore, random *rand.Rand) {
		var calls []storeCall
		for !store.hidesStaleReads && !hintsShowStaleRead(store, calls) {
			calls = randomCalls(random, 8+random.IntN(12), 0.1)
			if store.reusesNumbers { // such numbers do not tell in which order concurrent writes took effect
				calls = oneAtATime(calls)
			}
			calls = store.run(withStaleReads(random, calls, 1500))
		}
		if calls == nil {
			return
		}
		text := recorded(calls, asItIs)
		if result := checkText(t, withOracle(store.statedOracle()), text); result.Kind != pinyon.Violation {
			t.Fatalf("%s%s", text, result)
		}
		if checkText(t, withOracle("none"), text).Kind == pinyon.Consistent {
			onlyByHints[store.String()]++
		}
	})
	for _, store := range hintedStores() {
		if !store.hidesStaleReads && !store.reusesNumbers && onlyByHints[store.String()] == 0 {
			t.Errorf("%s: no stale read needed the hints", store)
		}
	}
}

// The reference implementation tries every order, and the verifier checks each proof. Some hints are wrong, so that
// every rule has something to refuse.
func TestHintedVerdictsEqualTheReference(t *testing.T) {
	levels := []string{"linearizable", "sequential", "bounded-staleness:k=2", "bounded-staleness:k=3,t=50ns",
		"cosmos-tla2022:k=2", "safe", "max-staleness:1", "timeline"}
	verdicts := map[pinyon.Kind]int{}
	unchecked := 0
	path := filepath.Join(t.TempDir(), "history.jsonl")
	forEachStore(t, effort.Cases(40, 1000), func(t *testing.T, store hintedStore, random *rand.Rand) {
		calls := store.run(withStaleReads(random, randomCalls(random, 6+random.IntN(4), 0.15), 2000))
		for range random.IntN(4) {
			calls[random.IntN(len(calls))].hints = calls[random.IntN(len(calls))].hints
		}
		text := recorded(calls, asItIs)
		o := withOracle(store.statedOracle())
		o.Level = levels[random.IntN(len(levels))]
		if strings.HasPrefix(o.Level, "max-staleness") && strings.Contains(text, `"key":"b"`) {
			return // that level ignores hints across keys, and the reference does not
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := checkFileAllowing(t.Context(), path, o)
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		o.Engine = "brute"
		want := checkText(t, o, text)
		if got.Kind == pinyon.Unknown || (got.Kind == pinyon.Violation) != (want.Kind == pinyon.Violation) {
			t.Fatalf("at %s the reference says %v:\n%s%s", o.Level, want.Kind, text, got)
		}
		verdicts[got.Kind]++
		// A pass that has left positions unchecked must be neither accepted nor refused; see ignores_positions in the manual.
		wantAnswer := verify.Accepted
		if slices.ContainsFunc(got.Report.Verdict.Warnings(), remark.PositionsUnchecked.Is) {
			wantAnswer = verify.NotCheckable
			unchecked++
		}
		if answer := verifyProofOf(t, got, path); answer.Answer != wantAnswer {
			t.Fatalf("at %s the verifier says %v:\n%s%s", o.Level, answer, text, got)
		}
	})
	if passes, violations := verdicts[pinyon.Consistent], verdicts[pinyon.Violation]; min(passes, violations)*6 < passes+violations {
		t.Errorf("one verdict is rare: %v", verdicts)
	}
	t.Logf("%d passes have left positions unchecked: %v", unchecked, verdicts)
	if unchecked*100 > verdicts[pinyon.Consistent] {
		t.Error("too many proofs cannot be checked")
	}
}

// The first order that the reference finds does not fit the hints, so the check must look for another.
func TestTheReferenceDecidesAWindowWithHints(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"kv"}
{"f":"put","hints":{"version":2},"in":2,"invoke":10,"key":"a","outcome":"ok","process":1,"return":30}
{"f":"put","hints":{"version":3},"in":2,"invoke":10,"key":"a","outcome":"ok","process":0,"return":310}
{"f":"get","invoke":10,"key":"a","outcome":"info","process":2}
{"f":"delete","invoke":10,"key":"a","outcome":"info","process":3}
{"f":"get","hints":{"version":2},"invoke":48,"key":"a","out":2,"outcome":"ok","process":103,"return":98}
{"f":"get","hints":{"version":3},"invoke":63,"key":"a","out":2,"outcome":"ok","process":1,"return":363}
{"f":"put","in":2,"invoke":132,"key":"a","outcome":"info","process":103}
{"f":"get","hints":{"version":2},"invoke":334,"key":"a","out":2,"outcome":"ok","process":0,"return":384}
{"f":"get","invoke":347,"key":"a","out":null,"outcome":"ok","process":102,"return":647}
`
	o := withOracle("key-version:idle-writes=unseen,deletes=continue")
	o.Level = "bounded-staleness:k=2"
	o.Engine = "brute"
	if got := checkText(t, o, text); got.Kind != pinyon.Consistent {
		t.Error(got)
	}
}

// verifyProofOf saves the proof of a result, and verifies it against the history at path.
func verifyProofOf(t *testing.T, result *pinyon.Result, path string) verify.Result {
	t.Helper()
	var text strings.Builder
	proof, err := result.Proof()
	if err == nil {
		err = verify.WriteFile(&text, proof)
	}
	if err == nil {
		err = os.WriteFile(path+".proof", []byte(text.String()), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	answer, _, err := pinyon.VerifyFile(t.Context(), path, path+".proof", pinyon.Options{})
	if err != nil {
		t.Fatalf("%v\n%s", err, &text)
	}
	return answer
}
