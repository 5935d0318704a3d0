package txn_test

// The names and sentences of explanations with scans are checked against the history and the reference.

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/solver/txn"
	"pinyon/internal/taxonomy"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// withRows returns txns with a read after each scan for each of its rows.
func withRows(txns []isolation.Txn) []isolation.Txn {
	txns = slices.Clone(txns)
	for i, x := range txns {
		txns[i].Steps = nil
		for _, s := range x.Steps {
			if s.Scan == nil {
				txns[i].Steps = append(txns[i].Steps, s)
				continue
			}
			txns[i].Steps = append(txns[i].Steps, isolation.Step{Read: true, Key: -1, Scan: s.Scan})
			for _, row := range s.Scan.Rows {
				txns[i].Steps = append(txns[i].Steps, isolation.Step{Read: true, Key: row.Key, Value: row.Value})
			}
		}
	}
	return txns
}

// scanned reports whether the first transaction has a scan of the key that returned it, or did not.
func (s said) scanned(returned bool) bool {
	return s.who[0].Status == isolation.OK && slices.ContainsFunc(s.who[0].Steps, func(u isolation.Step) bool {
		return u.Scan != nil && u.Scan.From <= s.key && s.key < u.Scan.To &&
			returned == slices.ContainsFunc(u.Scan.Rows, func(r isolation.Row) bool { return r.Key == s.key })
	})
}

// A sentence about rows is a finding, and then what transactions did to that key.
var (
	finding = regexp.MustCompile(placeholders.Replace(`^P(?:'s (scan) of .*?|'s delete)? (?:did not find K|(?:found|read) K = V)([,.] .*)\.$`))
	change  = regexp.MustCompile(placeholders.Replace(`P (had |itself had |still )?(deleted|inserted|set (?:it )?to|written|found it with the value|found)(?: V)?`))
)

// rowClaim checks such a sentence, which finding has split into m.
func (h told) rowClaim(m []string) bool {
	s, scan := h.parse([]string{m[1], m[3], m[4], m[5]}), m[2] != ""
	missed := s.values == nil
	if s.values = append(s.values, isolation.Nil); scan && !s.scanned(!missed) || !(scan && missed) && !s.found(0, 0) {
		return false
	}
	if strings.Contains(m[6], "the initial row") && h.start(s) != s.values[0] || strings.Contains(m[6], "from the start") && h.start(s) == isolation.Nil {
		return false
	}
	return !slices.ContainsFunc(change.FindAllStringSubmatch(m[6], -1), func(c []string) bool {
		by := h.parse([]string{c[1], m[3], m[4], c[4]})
		wrote := by.updates(0)
		switch c[3] {
		case "found":
			return !by.reads(0, func(r isolation.Step, _ int) bool { return r.Value != isolation.Nil })
		case "found it with the value":
			return !by.found(0, 0)
		case "deleted":
			by.values = []int{isolation.Nil}
		}
		if c[2] == "itself had " || strings.Contains(m[6], "not the final result") {
			return !slices.Contains(wrote, by.values[0])
		}
		if wrote == nil || by.who[0].Status == isolation.Fail {
			return true
		}
		last := wrote[len(wrote)-1]
		return by.values != nil && last != by.values[0] || by.values == nil && last == isolation.Nil ||
			c[2] == "had " && !(scan && missed) && last != s.values[0]
	})
}

// scanClaims are the other sentences that only scans bring.
var scanClaims = map[string]func(h told, s said) bool{
	`P and P each wrote a row that the other's scan did not find, so neither can have run first`: func(h told, s said) bool {
		return h.linked(s, 0, "rw", 1) && h.linked(s, 1, "rw", 0)
	},
	`At several times P would not have found K, but (?:real time|session order) leaves only one of them`: func(_ told, s said) bool {
		return s.scanned(false) || s.reads(0, func(r isolation.Step, _ int) bool { return r.Value == isolation.Nil })
	},
	`P's scan of .* returned .*`: func(h told, _ said) bool { return h.Name == "malformed scan" },
	`Where several versions fit a read, this explanation uses the version that real time suggests. Every other choice is a violation too`: func(told, said) bool { return true }, // by its code
}

// holdingAgainst returns a level that forbids a kind of anomaly and yet allows txns, or "".
func holdingAgainst(txns []isolation.Txn, initial isolation.State, name, code string) string {
	i, binding := rowOf(&anomaly.Anomaly{Name: anomaly.Name(name), Code: code})
	if i < 0 || code == "" {
		return ""
	}
	strength := txn.LevelNamed(taxonomy.Table[i].Breaks).Strength
	if strings.HasPrefix(code, "G-") || strings.HasPrefix(code, "G0") { // the name may rest on an order of writes that only this level infers
		strength = txn.Snapshot
	}
	for _, l := range txn.Levels {
		if l.Implies(txn.Level{Strength: strength, Binding: binding}) && initial.Allows(txns, l.Name) {
			return l.Name
		}
	}
	return ""
}

func TestSentencesAboutScansAreTrue(t *testing.T) {
	effort.Slow(t)
	patterns, rows, guesses, failures := map[*regexp.Regexp]func(told, said) bool{}, 0, 0, 0
	for _, table := range []map[string]func(told, said) bool{claims, scanClaims} {
		for claim, holds := range table {
			patterns[regexp.MustCompile("^"+placeholders.Replace(claim)+`\.$`)] = holds
		}
	}
	n := max(*explained*2, *smallScans/20)
	for seed := 0; seed < n && failures < 6; seed++ {
		txns, initial := isolation.WithScans(uint64(*firstScans+seed), 5)
		text, l := isolation.EDN(txns), txn.Levels[seed%len(txn.Levels)/(1+seed%4)]
		r := check(t, text, pinyon.Options{Model: "rw-register", Level: l.Name, Init: initialOf(t, initial.JSON()), Anomalies: true})
		h := told{withRows(txns), isolation.Register, r.Report.Anomaly(r.Report.FirstViolation()), initial}
		if h.Anomaly == nil {
			continue
		}
		fail := func(what string) {
			failures++
			t.Errorf("seed %d, %s: %s\n%v\n%s\n%s", seed, l.Name, what, r, initial.JSON(), text)
		}
		for _, k := range append(r.Report.Census.Classes, consistency.AnomalyClass{Name: string(h.Name), Code: h.Code}) {
			if level := holdingAgainst(txns, initial, k.Name, k.Code); level != "" {
				fail(level + " holds, but forbids " + k.Name + " " + k.Code)
			}
		}
		for _, sentence := range append(slices.Clone(h.Context), h.Conclusion) {
			known, holds := false, true
			for pattern, claim := range patterns {
				if m := pattern.FindStringSubmatch(sentence); m != nil {
					known, holds = true, holds && claim(h, h.parse(m[1:]))
				}
			}
			if m := finding.FindStringSubmatch(sentence); m != nil && !known {
				known, holds, rows = true, h.rowClaim(m), rows+1
			}
			if strings.HasPrefix(sentence, "Where several") {
				guesses++
			}
			if !holds || !known && h.Code != "" {
				fail("untrue or unchecked: " + sentence)
			}
		}
	}
	if t.Logf("%d sentences about rows, %d guesses", rows, guesses); 5*rows < n || guesses == 0 {
		t.Error("those are too few")
	}
}

// The scan of p0 may have seen the delete of key 0, which would be read skew. But it need not.
func TestGuessBlamesNoLevelThatHolds(t *testing.T) {
	text := concurrent(`0 ok [[:scan {:to 5} []] [:insert 1 1] [:w 7 1]]; 1 ok [[:r 1 nil] [:delete 0 nil] [:insert 2 1] [:w 8 1]]`) +
		concurrent(`2 ok [[:r 7 1] [:r 8 1] [:delete 1 nil] [:delete 2 nil]]`)
	r := check(t, text, pinyon.Options{Model: "rw-register", Level: "serializable", Anomalies: true})
	if a := r.Report.Anomaly(r.Report.FirstViolation()); a == nil || a.Code != "G2" || len(r.Report.Census.Classes) != 1 || !listed(r, a) {
		t.Errorf("want only write skew through a phantom:\n%v", r)
	}
}
