package lostwrites_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/traits"
)

// workload says how a simulated store records a write and a read of the key k.
type workload struct {
	model, level string
	retention    traits.Retention
	write, read  string // formats of the value, and of the state
}

var workloads = []workload{
	{"kv", "timeline", traits.KeepsLatest, `"f":"put","key":"k","in":%d`, `"f":"get","key":"k","out":%s`},
	{"cas-register", "ordered-sequential", traits.KeepsLatest, `"f":"write","in":%d`, `"f":"read","out":%s`},
	{"set", "sequential", traits.KeepsElements, `"f":"add","in":%d`, `"f":"read","out":%s`},
	{"log", "sequential", traits.KeepsElements, `"f":"append","in":%d`, `"f":"read","in":0,"out":%s`},
	{"counter", "sequential", traits.KeepsSum, `"f":"add","in":%d`, `"f":"read","out":%s`},
	{"list-append", "serializable", traits.KeepsElements, `"f":"txn","in":[["append","k",%[1]d]],"out":[["append","k",%[1]d]]`,
		`"f":"txn","in":[["r","k",null]],"out":[["r","k",%s]]`},
	{"txn-set", "serializable", traits.KeepsElements, `"f":"txn","in":[["add","k",%[1]d]],"out":[["add","k",%[1]d]]`,
		`"f":"txn","in":[["r","k",null]],"out":[["r","k",%s]]`},
}

// state returns what a read shows once the writes in log have been applied.
func (w workload) state(log []int) string {
	switch {
	case w.retention == traits.KeepsSum:
		return fmt.Sprint(len(log))
	case w.retention == traits.KeepsElements:
		return strings.ReplaceAll(fmt.Sprint(log), " ", ",")
	case len(log) == 0:
		return "null"
	}
	return fmt.Sprint(log[len(log)-1])
}

// missing is the reference: how many of the acknowledged writes are not in the log that the freshest node has.
func (w workload) missing(acknowledged, log []int) int {
	if w.retention == traits.KeepsSum {
		return max(0, len(acknowledged)-len(log))
	}
	isAccounted := func(write int) bool { return slices.Contains(log, write) }
	if w.retention == traits.KeepsLatest && len(log) > 0 {
		last := log[len(log)-1] // if that is pending, it may have taken effect after all others
		isAccounted = func(write int) bool { return write <= last || !slices.Contains(acknowledged, last) }
	}
	return len(slices.DeleteFunc(slices.Clone(acknowledged), isAccounted))
}

// simulate records eight writes, of which a lossy store drops some, waits, and reads at each of two nodes. The reads
// of a settled store are marked as final. Otherwise each node has only a prefix of the log.
func (w workload) simulate(rng *rand.Rand, isLossy, isSettled bool) (text string, missing int) {
	text = fmt.Sprintf(`{"pinyon":"history","version":1,"model":%q}`+"\n", w.model)
	record := func(i int, fields, outcome string) {
		end := fmt.Sprintf(`,"return":%d`, 10*i+5)
		if outcome == "info" {
			end = ""
			fields, _, _ = strings.Cut(fields, `,"out"`)
		}
		text += fmt.Sprintf(`{"process":%d,%s,"invoke":%d%s,"outcome":%q}`+"\n", i, fields, 10*i, end, outcome)
	}
	var acknowledged, log []int
	for i := 1; i <= 8; i++ {
		outcome, isApplied := "ok", !isLossy || rng.IntN(3) > 0
		if i > 1 && rng.IntN(6) == 0 {
			outcome, isApplied = "info", rng.IntN(2) == 0
		} else {
			acknowledged = append(acknowledged, i)
		}
		if isApplied {
			log = append(log, i)
		}
		value := i
		if w.retention == traits.KeepsSum {
			value = 1
		}
		record(i, fmt.Sprintf(w.write, value), outcome)
	}
	missing = len(acknowledged)
	for node := range 2 {
		seen, mark := log, `,"hints":{"final":1}`
		if !isSettled {
			seen, mark = log[:rng.IntN(len(log)+1)], ""
		}
		missing = min(missing, w.missing(acknowledged, seen))
		record(100+node, fmt.Sprintf(`"node":"n%d",`+w.read+mark, node, w.state(seen)), "ok")
	}
	return text, missing
}

func TestCountAgainstSimulatedStores(t *testing.T) {
	for _, w := range workloads {
		losses := 0
		for seed := range uint64(120) {
			isLossy, isSettled := seed%2 == 0, seed%4 < 2
			text, missing := w.simulate(rand.New(rand.NewPCG(seed, 1)), isLossy, isSettled)
			check := func(durable bool) (*pinyon.Result, string) {
				r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{
					Level: w.level, Durable: durable, Stdin: strings.NewReader(text), NilRead: "absent",
					Allow: []string{"nothing-changed", "sessions-untested"},
				})
				if err != nil {
					t.Fatalf("%s, seed %d: %v\n%s", w.model, seed, err, text)
				}
				_, line := r.Report.Outcome()
				return r, line
			}
			lenient, line := check(false)
			strict, strictLine := check(true)
			count := " " + phrase.Count(missing, "acknowledged write")
			var wrong string
			switch {
			case lenient.Kind != pinyon.Consistent:
				wrong = "the level must allow the history"
			case strings.Contains(line, count) != (missing > 0), missing == 0 && strings.Contains(line, "final read"):
				wrong = "the count differs from the reference"
			case (strict.Kind == pinyon.Consistent) != (missing == 0):
				wrong = "a durable store must pass exactly if nothing is missing"
			case !isLossy && (strict.Kind == pinyon.Violation || strings.Contains(line, "lost")):
				wrong = "a correct store is blamed"
			case isSettled && missing > 0 && (strict.Kind != pinyon.Violation || strict.Report.Run.Lost.Writes != missing):
				wrong = "the loss must be a violation"
			}
			if wrong != "" {
				t.Fatalf("%s, seed %d, %d missing: %s\n%s\n%s\n%s", w.model, seed, missing, wrong, line, strictLine, text)
			}
			if strict.Kind == pinyon.Violation {
				losses++
			}
		}
		if losses < 5 {
			t.Errorf("%s: only %d histories have a loss", w.model, losses)
		}
	}
}

// A Go model that describes itself as a counter gets the count too.
func TestCountWithAGoModel(t *testing.T) {
	model := spec.Model[int, int, int]{
		Init: func() int { return 0 },
		Step: func(sum, amount int, out *int) (int, bool) {
			return sum + amount, amount != 0 || out == nil || *out == sum
		},
		ReadOnly: func(amount int, _ *int) bool { return amount == 0 },
		Like:     "counter",
		Items:    func(amount, out int) (added, returned any) { return amount, out },
	}
	final := []history.Hint{{Name: "final", Value: history.Int(1)}}
	for sum, want := range map[int]pinyon.Kind{2: pinyon.Violation, 5: pinyon.Consistent} {
		h := &history.Of[int, int]{Ops: []history.Op[int, int]{
			{Process: 0, In: 2, Invoke: 0, Return: 5, Outcome: history.OK},
			{Process: 0, In: 3, Invoke: 10, Return: 15, Outcome: history.OK},
			{Process: 1, Out: sum, Invoke: 20, Return: 25, Outcome: history.OK, Hints: final},
		}}
		r, err := pinyon.Check(t.Context(), h, model, pinyon.Options{Level: "sequential", Durable: true})
		if err != nil || r.Kind != want {
			t.Errorf("with the sum %d, want %v:\n%v", sum, want, r)
		}
		mute := spec.Model[int, int, int]{Init: model.Init, Step: model.Step}
		r, _ = pinyon.Check(t.Context(), h, mute, pinyon.Options{Level: "sequential", Durable: true})
		if r.Kind != pinyon.Vacuous || !strings.Contains(r.String(), "does not say which operations are reads") {
			t.Errorf("with the sum %d and a model that describes nothing:\n%v", sum, r)
		}
	}
}
