package pipeline_test

// This file tests that the gaps in a log also bind transactions, which have strategies of their own.

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// loggedTransactions returns a history of a store that gives each writing transaction the next index of its log.
// Some transactions time out, and most of those take effect. If hidesPending is true, those use up no index, so the log
// has no room for them.
func loggedTransactions(random *rand.Rand, length, keys int, hidesPending bool) string {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"rw-register"}` + "\n")
	stored := map[string]string{}
	index := 0
	for i := range length {
		key := fmt.Sprint("k", random.IntN(keys))
		write := fmt.Sprintf(`[["w",%q,%d]]`, key, i+1)
		fmt.Fprintf(&text, `{"process":%d,"f":"txn","invoke":%d,`, i, 10*i)
		completed := fmt.Sprintf(`"return":%d,"outcome":"ok"`, 10*i+5)
		switch choice := random.IntN(3); {
		case i == 0 || i == length-1 || choice == 0:
			index++
			stored[key] = fmt.Sprint(i + 1)
			fmt.Fprintf(&text, `%s,"in":%s,"out":%[2]s,"hints":{"index":%d}}`, completed, write, index)
		case choice == 1:
			if random.IntN(4) > 0 {
				stored[key] = fmt.Sprint(i + 1)
				if !hidesPending {
					index++
				}
			}
			fmt.Fprintf(&text, `"outcome":"info","in":%s}`, write)
		default:
			value, exists := stored[key]
			if !exists {
				value = "null"
			}
			fmt.Fprintf(&text, `%s,"in":[["r",%q,null]],"out":[["r",%[2]q,%s]],"hints":{"applied":%d}}`,
				completed, key, value, index)
		}
		text.WriteString("\n")
	}
	return text.String()
}

// The default engine gives transactions to the isolation checker, and the general search is the reference.
func TestGapsBindTransactionsUnderEveryEngine(t *testing.T) {
	effort.Slow(t)
	random := rand.New(rand.NewPCG(7, 3))
	violations := 0
	histories := effort.Cases(120, 3000)
	for n := range histories {
		hidesPending := n%4 > 0
		text := loggedTransactions(random, 7, 1+random.IntN(2), hidesPending)
		for _, level := range []string{"linearizable", "sequential", "serializable", "strict-serializable"} {
			check := func(engine string) *pinyon.Result {
				options := pinyon.Options{
					Level: level, Oracles: []string{"applied-index"}, Engine: engine, Stdin: strings.NewReader(text),
				}
				r, err := pinyon.CheckFile(t.Context(), "-", options)
				if err != nil {
					t.Fatalf("%s, engine %s: %v\n%s", level, engine, err, text)
				}
				return r
			}
			got := check("auto")
			if want := check("search"); got.Kind != want.Kind {
				t.Fatalf("%s: the default engine says\n%v\nbut the search says\n%v\n%s", level, got, want, text)
			}
			if got.Kind != pinyon.Violation {
				continue
			}
			violations++
			if !hidesPending {
				t.Fatalf("%s: a correct store is blamed:\n%v\n%s", level, got, text)
			}
			if !strings.Contains(got.String(), "no free position") {
				t.Fatalf("%s: the explanation does not say that the log lacks room:\n%v\n%s", level, got, text)
			}
		}
	}
	if violations < histories/2 {
		t.Errorf("only %d checks of %d histories found a violation", violations, histories)
	}
}

// Without real time, any pending write could fill any gap. The gaps of a long history must be decided all the same, and
// the verifier must accept the proof, even if it is from a release that left them unchecked.
func TestLongHistoryOfTransactionsKeepsItsPass(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	path := filepath.Join(dir, "history.jsonl")
	text := loggedTransactions(rand.New(rand.NewPCG(1, 1)), 600, 4, false)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, level := range []string{"read-committed", "snapshot-isolation", "serializable", "strict-serializable"} {
		r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: level, Oracles: []string{"applied-index"}})
		if err != nil || r.Kind != pinyon.Consistent || r.Report.Verdict.Warnings() != nil {
			t.Fatalf("%s: %v, error %v", level, r, err)
		}
		if answer := verifyProofOf(t, r, path); answer.Answer != verify.Accepted {
			t.Errorf("%s: the verifier says %v", level, answer)
		}
	}
	// With shared positions, the check finds an order without regard to the gaps.
	o := pinyon.Options{Level: "serializable", Oracles: []string{"applied-index:positions=shared"}}
	r, err := pinyon.CheckFile(t.Context(), path, o)
	if err != nil {
		t.Fatal(err)
	}
	earlier, err := r.Proof()
	if err != nil {
		t.Fatal(err)
	}
	earlier.Oracles[0].Settings = ""
	earlier.IgnoresGaps = true
	var saved bytes.Buffer
	proofPath := filepath.Join(dir, "earlier.json")
	if err := errors.Join(verify.WriteFile(&saved, earlier), os.WriteFile(proofPath, saved.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	answer, _, err := pinyon.VerifyFile(t.Context(), path, proofPath, pinyon.Options{})
	if err != nil || answer.Answer != verify.Accepted || !strings.Contains(fmt.Sprint(answer.Notes), "again") {
		t.Errorf("of a proof that ignores the gaps, the verifier says %v, error %v", answer, err)
	}
}
