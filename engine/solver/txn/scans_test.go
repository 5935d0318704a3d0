package txn_test

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
	"pinyon/models"
)

var (
	smallScans = flag.Int("scans.n", effort.Cases(1000, 30_000), "random histories with scans of up to 4 transactions")
	largeScans = flag.Int("scans.large", effort.Cases(100, 500), "and of up to 5 and 6")
	firstScans = flag.Int("scans.from", 0, "the first seed of those")
)

func initialOf(t testing.TB, text string) history.Value {
	if text == "" {
		return history.Absent
	}
	v, err := history.ParseValue(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func bindTable(t testing.TB, txns []isolation.Txn, initial isolation.State) *spec.Subject {
	o := pinyon.Options{Model: "rw-register", Level: "read-uncommitted", Init: initialOf(t, initial.JSON())}
	o.Allow = []string{"row-counts-missing"} // the deletes of these stores always write
	return check(t, isolation.EDN(txns), o).Report.Subject
}

func TestScansAgainstReference(t *testing.T) {
	effort.Slow(t)
	of := func(size func(seed int) int) func(seed int) (*spec.Subject, []isolation.Txn, isolation.State) {
		return func(seed int) (*spec.Subject, []isolation.Txn, isolation.State) {
			txns, initial := isolation.WithScans(uint64(*firstScans+seed), size(seed))
			return bindTable(t, txns, initial), txns, initial
		}
	}
	t.Run("large", func(t *testing.T) { compare(t, *largeScans, of(func(seed int) int { return 5 + seed%2 })) })
	t.Run("small", func(t *testing.T) { compare(t, *smallScans, of(func(int) int { return 4 })) })
	alwaysStronger(t)
	t.Run("by trials", func(t *testing.T) { compare(t, *largeScans, of(func(int) int { return 5 })) })
}

// expanded writes the scans of txns as reads of the keys that they cover. It reports false
// if one has a condition, or rows that no table gives.
func expanded(txns []isolation.Txn) ([]isolation.Txn, bool) {
	txns = slices.Clone(txns)
	for i, t := range txns {
		txns[i].Steps = nil
		for _, s := range t.Steps {
			if s.Scan == nil {
				txns[i].Steps = append(txns[i].Steps, s)
				continue
			}
			rows := s.Scan.Rows
			for n := range s.Scan.To - s.Scan.From {
				read := isolation.Step{Read: true, Key: s.Scan.From + n}
				if s.Scan.Reverse {
					read.Key = s.Scan.To - 1 - n
				}
				if len(rows) > 0 && rows[0].Key == read.Key && rows[0].Value != isolation.Nil {
					read.Value, rows = rows[0].Value, rows[1:]
				}
				if txns[i].Steps = append(txns[i].Steps, read); s.Scan.Limit > 0 && len(s.Scan.Rows)-len(rows) == s.Scan.Limit {
					break
				}
			}
			if s.Scan.Where != nil || len(rows) > 0 {
				return nil, false
			}
		}
	}
	return txns, true
}

func TestScanEqualsItsReads(t *testing.T) {
	violations, passes := 0, 0
	for seed := range *smallScans / 5 {
		txns, initial := isolation.WithScans(uint64(seed), 6)
		reads, ok := expanded(txns)
		if !ok {
			continue
		}
		scanning, reading := bindTable(t, txns, initial), bindTable(t, reads, initial)
		for _, l := range txn.Levels {
			if l.Strength < txn.ReadAtomic || l.Strength == txn.Repeatable {
				continue
			}
			got, want := decide(t, scanning, l.Name, consistency.Options{Mute: true}).Kind, decide(t, reading, l.Name, consistency.Options{Mute: true}).Kind
			if got == spec.Unknown || (got == spec.Violation) != (want == spec.Violation) {
				t.Fatalf("seed %d, %s: %v, but its reads are %v\n%s", seed, l.Name, got, want, isolation.EDN(txns))
			} else if got == spec.Violation {
				violations++
			} else {
				passes++
			}
		}
	}
	if min(violations, passes) < *smallScans/10 {
		t.Errorf("%d violations and %d passes are too few", violations, passes)
	}
}

// The model's step function, which the search and the verifier use, agrees with the cells.
func TestScansBySearch(t *testing.T) {
	for seed := range *smallScans / 5 {
		txns, initial := isolation.WithScans(uint64(seed), 4)
		level := txn.Levels[seed%3].Name
		v := decide(t, bindTable(t, txns, initial), level, consistency.Options{Mute: true, Engine: "search"})
		if want := initial.Allows(txns, level); v.Kind == spec.Unknown || (v.Kind != spec.Violation) != want {
			t.Fatalf("seed %d, %s: %v, but the reference allows it: %v\n%s", seed, level, v.Kind, want, isolation.EDN(txns))
		}
	}
}

// A violation has a name that its level forbids and the census lists, and the transactions
// that it needs are one by the reference.
func TestScansAreExplained(t *testing.T) {
	effort.Slow(t)
	violations, unnamed, phantoms := 0, 0, 0
	for seed := range 2 * *explained {
		txns, initial := isolation.WithScans(uint64(seed), 5)
		text, level := isolation.EDN(txns), txn.Levels[seed%len(txn.Levels)]
		r := check(t, text, pinyon.Options{Model: "rw-register", Level: level.Name, Init: initialOf(t, initial.JSON()), Anomalies: true})
		if c := r.Report.Census; !c.Complete || (c.Classes != nil) != (r.Kind == pinyon.Violation) {
			t.Fatalf("seed %d, %s: %v, %+v\n%s", seed, level.Name, r.Kind, c, text)
		}
		a := r.Report.Anomaly(r.Report.FirstViolation())
		if a == nil {
			continue
		}
		var needed []isolation.Txn
		for _, i := range a.Needs {
			if needed = append(needed, txns[i]); slices.Contains(a.InFlight, i) {
				needed[len(needed)-1].Status = isolation.Pending
			}
		}
		if initial.Allows(needed, level.Name) || !forbids(level, a) {
			t.Errorf("seed %d: %s allows what is shown or named:\n%v\n%s", seed, level.Name, r, text)
		}
		if violations++; a.Name == "impossible result" || !listed(r, a) {
			unnamed++
		}
		if strings.Contains(r.String(), "did not find") {
			phantoms++
		}
	}
	if t.Logf("of %d violations, %d are not named or listed, and %d tell of a missing row", violations, unnamed, phantoms); 10*unnamed > violations || 5*phantoms < violations {
		t.Error("want at most a tenth, and at least a fifth")
	}
}

func TestScanCases(t *testing.T) {
	const (
		all   = "[[:scan {} nil]] > [[:scan {} "
		two   = "[[:w 1 10] [:w 2 20]]; "
		rooms = `[[:scan {:prefix "r/"} nil] [:insert "r/a" 1]] > [[:scan {:prefix "r/"} []] [:insert "r/a" 1]]; ` +
			`[[:scan {:prefix "r/"} nil] [:insert "r/b" 2]] > [[:scan {:prefix "r/"} []] [:insert "r/b" 2]]`
		twice = `[[:insert 3 30]]; [[:scan {:where "value == 30"} nil] [:scan {} nil]] > [[:scan {:where "value == 30"} []] [:scan {} [[3 30]]]]`
	)
	scan := func(bounds, rows string) string {
		return "[[:scan " + bounds + " nil]] > [[:scan " + bounds + " " + rows + "]]"
	}
	for _, c := range []struct{ name, level, init, calls, want string }{
		{"write skew", "serializable", "", rooms, `^violation.*write skew through a phantom \(G2\).*'s scan of r/ did not find r/b, which \w+ inserted`},
		{"which repeatable read allows", "repeatable-read", "", rooms, "^consistent"},
		{"as it does a row that comes and goes", "repeatable-read", "", twice, "^consistent"},
		{"and a scan that never saw the table as it was", "repeatable-read", `{"1":1,"2":2}`,
			all + "[]]]; [[:delete 1 nil]]; [[:r 1 nil] [:insert 1 5] [:delete 2 nil]]", "^consistent"},
		{"but not on rows", "repeatable-read", `{"1":1,"2":2}`,
			"[[:scan {} nil] [:w 1 3]] > [[:scan {} [[1 1] [2 2]]] [:w 1 3]]; [[:scan {} nil] [:delete 2 nil]] > [[:scan {} [[1 1] [2 2]]] [:delete 2 true]]", `^violation.*write skew \(G2-item\)`},
		{"a row appears", "snapshot-isolation", "", twice, `^violation.*predicate-many-preceders \(PMP\).*did not find key 3, but \w+ found it with the value 30`},
		{"half of a transaction", "snapshot-isolation", "", two + all + "[[2 20]]]]", `^violation.*read skew through a predicate \(G-single\).*found key 2 = 20.*did not find key 1`},
		{"a stale scan", "", "", two + "[[:delete 1 nil]]; [[:insert 1 11]]; " + all + "[[2 20]]]]", `^violation.*stale read.*did not find key 1, which \w+ had deleted and \w+ inserted later`},
		{"a deleted row", "", "", two + "[[:delete 1 nil]]; " + all + "[[1 10] [2 20]]]]", `^violation.*found key 1 = 10, which \w+ had written and \w+ deleted later`},
		{"rows that are deleted later", "serializable", "", rooms + `; [[:r "r/a" 1] [:r "r/b" 2] [:delete "r/a" nil] [:delete "r/b" nil]]`,
			`^violation.*write skew through a phantom \(G2\).*did not find r/b, which \w+ inserted, and which \w+ still found after`},
		{"a row that comes back", "monotonic-atomic-view", "", "[[:w 1 10]]; [[:delete 1 nil]]; [[:scan {} nil] [:r 1 nil] [:r 1 nil]] > [[:scan {} [[1 10]]] [:r 1 nil] [:r 1 10]]",
			`^violation.*non-monotonic read.*Every other choice is a violation too`},
		{"a delete that found no row", "", "", two + "[[:delete 1 nil]] > [[:delete 1 false]]", `^violation.*delete did not find key 1`},
		{"and one that was right", "", "", "[[:delete 1 nil]] > [[:delete 1 false]]; " + two + "[[:delete 1]]; " + all + "[[2 20]]]]", "^consistent"},
		{"a delete that timed out", "", "", two + "[[:delete 1 nil]] > :info; " + all + "[[1 10] [2 20]]]]; " + all + "[[2 20]]]]", "^consistent"},
		{"its own insert", "read-uncommitted", "", "[[:insert 1 1] [:scan {} nil]] > [[:insert 1 1] [:scan {} []]]", `^violation.*internal inconsistency.*itself had written 1`},
		{"its own delete", "", `{"1":1}`, "[[:r 1 nil] [:delete 1 nil] [:scan {} nil]] > [[:r 1 1] [:delete 1 nil] [:scan {} [[1 1]]]]", `^violation.*read 1 from key 1, although its own last write there was n`},
		{"an aborted row", "read-committed", "", "[[:insert 1 1]] > :fail; " + all + "[[1 1]]]]", `^violation.*aborted read \(G1a\)`},
		{"an aborted delete", "read-committed", `{"1":1}`, "[[:delete 1 nil]] > :fail; " + all + "[]]]", `^violation.*aborted read \(G1a\).*recorded as failed deleted it`},
		{"an initial row that nothing names", "read-uncommitted", `{"1":1,"2":2}`, scan("{:to 5}", "[[1 1]]"), `^violation.*lost row.*did not find key 2, which had the value 2`},
		{"initial rows under keywords", "", `{"a":1,"b":2}`, all + "[[:a 1] [:b 2]]]]", "^consistent"},
		{"numbers before strings", "", "", `[[:w "1" 1] [:w 10 2] [:w 9 3]]; ` + scan("{:limit 2}", "[[9 3] [10 2]]") + "; " + scan("{:limit 1 :reverse true}", `[["1" 1]]`), "^consistent"},
		{"any order without a limit", "", "", two + all + "[[2 20] [1 10]]]]", "^consistent"},
		{"the wrong order", "read-uncommitted", "", two + scan("{:reverse true}", "[[1 10] [2 20]]"), "^violation.*malformed scan.*returned key 2 after key 1"},
		{"a row twice", "read-uncommitted", "", two + all + "[[2 20] [1 10] [2 20]]]]", "^violation.*returned key 2 twice"},
		{"a row outside", "read-uncommitted", "", two + scan("{:to 2}", "[[1 10] [2 20]]"), "^violation.*key 2, which is outside its range"},
		{"a row that does not match", "read-uncommitted", "", two + scan(`{:where "value == 20"}`, "[[1 10] [2 20]]"), "^violation.*does not match its condition"},
		{"a row too many", "read-uncommitted", "", two + scan("{:limit 1}", "[[1 10] [2 20]]"), "^violation.*key 2 beyond its limit"},
		{"no rows recorded", "", "", all + "nil]]", `step 0 should be a list of \[key, value\]`},
		{"a count of rows", "", "", "[[:delete 1 nil]] > [[:delete 1 0]]", "should be null, true or false"},
		{"a misspelled bound", "", "", scan("{:form 1}", "[]"), `unknown field "form".*--map field.form=from`},
		{"one value for all keys", "", "0", all + "[]]]", "which keys exist"},
	} {
		o := pinyon.Options{Model: "rw-register", Level: c.level, Init: initialOf(t, c.init), Stdin: strings.NewReader(edn(c.calls))}
		o.Allow = []string{"nothing-changed"} // a case may only scan the initial rows
		r, err := pinyon.CheckFile(t.Context(), "-", o)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(r.Kind, ": ", r)
		}
		if !regexp.MustCompile("(?s)" + c.want).MatchString(got) {
			t.Errorf("%s: want %s, got %s", c.name, c.want, got)
		}
	}
}

func generated(t *testing.T, s gen.Shape) *spec.Subject {
	s.Model, s.Clients, s.Scans, s.Deletes, s.Crash = "rw-register", 20, 8, .3, .02
	h, err := s.History()
	if err != nil {
		t.Fatal(err)
	}
	e, _ := models.Lookup(s.Model)
	subject, err := e.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return subject
}

// A store's own level and all below it hold, and the work does not grow with the keys.
func TestLongHistoriesWithScans(t *testing.T) {
	effort.Slow(t)
	for isolation, keeps := range map[string]string{"": "strict-serializable", "snapshot": "strong-snapshot-isolation"} {
		states := map[int]int64{}
		for _, keys := range []int{200, 20_000} {
			s := generated(t, gen.Shape{Ops: *long, Keys: keys, Isolation: isolation})
			for _, l := range txn.Levels {
				if !txn.LevelNamed(keeps).Implies(l) {
					continue
				}
				v := decide(t, s, l.Name, consistency.Options{Mute: true, MaxStates: 200 * int64(*long)})
				if states[keys] += v.Parts[0].States; v.Kind != spec.Consistent {
					t.Errorf("%q, %d keys, %s: %v", isolation, keys, l.Name, v.Kind)
				}
			}
		}
		if states[20_000] > 2*states[200] {
			t.Errorf("%q: states by keys: %v", isolation, states)
		}
	}
	planted := generated(t, gen.Shape{Ops: *long, Keys: 200, Phantom: true})
	if v := decide(t, planted, "serializable", consistency.Options{}); v.Kind != spec.Violation || len(v.Parts[0].Proof.Ops) != 2 {
		t.Errorf("a planted phantom: %v, %+v", v.Kind, v.Parts[0].Proof)
	}
}
