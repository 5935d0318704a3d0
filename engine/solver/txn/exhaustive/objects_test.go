package exhaustive_test

// Models without transactions, and unknown initial states.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// native writes a history in the native format. describe returns the fields of each operation.
func native(header string, txns []isolation.Txn, describe func(t isolation.Txn) string) string {
	text := `{"pinyon":"history","version":1` + header + "}\n"
	for _, t := range txns {
		end := fmt.Sprintf(`"return":%d,"outcome":"ok"`, t.Return)
		if t.Status == isolation.Pending {
			end = `"outcome":"info"`
		} else if t.Status == isolation.Fail {
			end = fmt.Sprintf(`"return":%d,"outcome":"fail"`, t.Return)
		}
		text += fmt.Sprintf(`{"process":%d,"invoke":%d,%s,%s}`+"\n", t.Process, t.Call, end, describe(t))
	}
	return text
}

// singleSteps returns the next random history of this kind, cut down to the first step of each
// transaction.
func singleSteps(seed uint64, kind isolation.Kind) []isolation.Txn {
	for seed *= 100; ; seed++ {
		txns, got := isolation.Varied(seed, 6)
		for i, t := range txns {
			txns[i].Steps = t.Steps[int(seed)%len(t.Steps):][:1]
		}
		if got == kind && len(txns) > 2 {
			return txns
		}
	}
}

// asOperation describes the only step of a transaction as a read, or an update with this name.
func asOperation(update string) func(isolation.Txn) string {
	return func(t isolation.Txn) string {
		step := t.Steps[0]
		switch {
		case !step.Read:
			return fmt.Sprintf(`"key":"k%d","f":%q,"in":%d`, step.Key, update, step.Value)
		case t.Status == isolation.OK:
			return fmt.Sprintf(`"key":"k%d","f":"read","out":%d`, step.Key, step.Value)
		}
		return fmt.Sprintf(`"key":"k%d","f":"read"`, step.Key)
	}
}

func TestSingleOperationsAgainstReference(t *testing.T) {
	effort.Slow(t)
	of := func(model, update string, kind isolation.Kind) func(uint64) sample {
		return func(seed uint64) sample {
			txns := singleSteps(seed, kind)
			allows := func(level string) bool { return isolation.Allows(txns, level) }
			return sample{text: native(`,"initial":0`, txns, asOperation(update)),
				options: pinyon.Options{Model: model}, allows: allows}
		}
	}
	t.Run("register", func(t *testing.T) { compare(t, *histories, false, of("register", "write", isolation.Register)) })
	t.Run("counter", func(t *testing.T) { compare(t, *histories, false, of("counter", "add", isolation.Counter)) })
}

// randomOperations returns three to eight operations, each one of the given templates. In a template, #
// stands for 1 or 2.
func randomOperations(seed uint64, header string, templates []string) string {
	rng := rand.New(rand.NewPCG(seed, 1))
	txns := isolation.Bank(seed, 3+int(seed%6)) // only for its processes and times
	return native(header, txns, func(t isolation.Txn) string {
		fields := templates[rng.IntN(len(templates))]
		for strings.Contains(fields, "#") {
			fields = strings.Replace(fields, "#", fmt.Sprint(1+rng.IntN(2)), 1)
		}
		if t.Status != isolation.OK {
			fields, _, _ = strings.Cut(fields, `,"out"`)
		}
		return fields
	})
}

var casOperations = []string{`"f":"write","in":#`, `"f":"read","out":#`, `"f":"cas","in":[#,#],"out":true`,
	`"f":"cas","in":[#,#],"out":false`}

// The reference implementation knows none of these models, so this compares the search with the
// rest of the plan, and the levels with each other.
func TestOtherModels(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct {
		model, header string
		templates     []string
	}{
		{"cas-register", `,"initial":1`, casOperations},
		{"cas-register", `,"initial_unknown":true`, casOperations},
		{"kv", "", []string{`"key":"k#","f":"put","in":#`, `"key":"k#","f":"put","in":#`,
			`"key":"k#","f":"get","out":#`, `"key":"k#","f":"delete"`}},
		{"counter", "", []string{`"f":"add","in":#`, `"f":"read","out":#`, `"f":"add-and-get","in":1,"out":#`}},
		{"set", "", []string{`"f":"add","in":#`, `"f":"add","in":#`, `"f":"remove","in":#`, `"f":"read","out":[#]`,
			`"f":"read","out":[]`}},
		{"queue", "", []string{`"f":"enqueue","in":#`, `"f":"enqueue","in":#`, `"f":"dequeue","out":#`}},
		{"mutex", "", []string{`"f":"acquire"`, `"f":"release"`}},
	} {
		t.Run(c.model, func(t *testing.T) {
			compare(t, *histories/3, false, func(seed uint64) sample {
				return sample{text: randomOperations(seed, c.header, c.templates), options: pinyon.Options{Model: c.model}}
			})
		})
	}
}

// A failed acquire names no owner, so the model cannot say what it would have done.
func TestFailedOperationOnLock(t *testing.T) {
	failed := `{"process":0,"f":"acquire-read","invoke":-2,"return":-1,"outcome":"fail"}` + "\n"
	h := sample{text: script("1 release - -") + failed, options: pinyon.Options{Model: "rw-mutex"}}
	for level, want := range map[string]spec.Kind{"read-uncommitted": spec.Unknown, "read-committed": spec.Violation} {
		if r := h.check(t, level); r.Kind != want {
			t.Errorf("%s: want %v, got %v", level, want, r)
		}
	}
}

func TestFailedOperationOnLockWithoutOwners(t *testing.T) {
	for f, want := range map[string]spec.Kind{"acquire": spec.Consistent, "release": spec.Violation} {
		failed := fmt.Sprintf(`{"process":0,"f":%q,"invoke":-2,"return":-1,"outcome":"fail"}`+"\n", f)
		h := sample{text: script("1 release - -") + failed, options: pinyon.Options{Model: "mutex"}}
		if r := h.check(t, "read-uncommitted"); r.Kind != want {
			t.Errorf("after a failed %s: want %v, got %v", f, want, r)
		}
	}
}

// A history passes from an unknown state exactly if it passes from some known one.
func TestUnknownStart(t *testing.T) {
	effort.Slow(t)
	test := func(t *testing.T, model string, initials []string, generate func(seed uint64) string) {
		for seed := range uint64(*histories / 10) {
			h := sample{text: generate(seed), options: pinyon.Options{Model: model, InitUnknown: true}}
			unknown := h.subject(t)
			var known []*spec.Subject
			for _, initial := range initials {
				known = append(known, sample{text: h.text,
					options: pinyon.Options{Model: model, Init: parseJSON(initial)}}.subject(t))
			}
			for _, l := range txn.Levels {
				want := slices.ContainsFunc(known, func(s *spec.Subject) bool { return search(t, s, l).Kind == spec.Consistent })
				if got := decide(t, unknown, l).Kind; got == spec.Unknown || (got != spec.Violation) != want {
					t.Fatalf("seed %d, %s: %v, but it passes from a known state: %v\n%v", seed, l.Name, got, want, h)
				}
			}
		}
	}
	t.Run("register", func(t *testing.T) {
		test(t, "cas-register", []string{"1", "2", "3"},
			func(seed uint64) string { return randomOperations(seed, "", casOperations) })
	})
	t.Run("bank", func(t *testing.T) {
		// At most three transfers of 1 between two accounts, whose balances are read as 1 or 2.
		var initials []string
		for i := range 8 * 8 {
			initials = append(initials, fmt.Sprintf("[%d,%d]", i/8-2, i%8-2))
		}
		operations := []string{`"f":"transfer","in":{"from":0,"to":1,"amount":1}`,
			`"f":"transfer","in":{"from":1,"to":0,"amount":1}`,
			`"f":"read","out":[#,#]`, `"f":"read","out":[#,#]`}
		test(t, "bank", initials, func(seed uint64) string {
			for seed *= 100; ; seed++ {
				if text := randomOperations(seed, "", operations); strings.Count(text, "transfer") <= 3 {
					return text
				}
			}
		})
	})
}

func TestPendingCompareThatFailsWritesNothing(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"cas-register"}
{"process":0,"f":"cas","in":[5,6],"out":false,"invoke":0,"return":1,"outcome":"ok"}
{"process":0,"f":"cas","in":[7,8],"invoke":2,"outcome":"info"}
{"process":1,"f":"write","in":1,"invoke":3,"return":4,"outcome":"ok"}
{"process":1,"f":"read","out":null,"invoke":5,"return":6,"outcome":"ok"}
`
	r, err := pinyon.CheckFile(t.Context(), "-",
		pinyon.Options{Level: "transactional-causal", Stdin: strings.NewReader(text)})
	if err != nil || r.Kind != spec.Violation {
		t.Errorf("got %v and %v, want a violation", r, err)
	}
}
