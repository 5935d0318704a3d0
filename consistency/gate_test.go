package consistency_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models"
	"pinyon/oracles"
)

// gateCase is a history whose operations, in the order of its lines, break one clause and no other.
type gateCase struct {
	kind                 spec.ClauseKind
	model, level, oracle string
	// ops are "CALL RETURN FIELDS", each by a process of its own. A return of - makes the operation pending.
	ops []string
	// add gives the subject the clause, unless the level or the oracle does.
	add func(*spec.Subject)
}

const (
	write1, write2, write3 = `"f":"write","in":1`, `"f":"write","in":2`, `"f":"write","in":3`
	read1, read2           = `"f":"read","out":1`, `"f":"read","out":2`
	writeTxn               = `"f":"txn","in":[["w","k",1]],"out":[["w","k",1]]`
	deleteTxn              = `"f":"txn","in":[["w","k",null]],"out":[["w","k",null]]`
	readTxn                = `"f":"txn","in":[["r","k",null]],"out":[["r","k",1]]`
)

func withHint(name string, value int) string { return fmt.Sprintf(`,"hints":{%q:%d}`, name, value) }

var gateCases = map[string]gateCase{
	"real time": {kind: spec.ClauseOrder, ops: []string{"0 1 " + write1, "4 5 " + read1, "2 3 " + write2}},
	"no evidence for a causal order": {
		kind: spec.ClauseOrder, level: "causal", ops: []string{"0 1 " + write1, "2 3 " + read2},
	},
	"a result": {kind: spec.ClauseSteps, ops: []string{"0 1 " + write1, "2 3 " + read2}},
	"a result of a transaction": {
		kind: spec.ClauseSteps, model: "rw-register", level: "snapshot-isolation", ops: []string{"0 1 " + readTxn},
	},
	"hinted order": {
		kind: spec.ClauseHints, oracle: "key-version",
		ops: []string{"0 3 " + write1 + withHint("version", 2), "1 2 " + write2 + withHint("version", 1), "4 5 " + read2},
	},
	"missed writes": {
		kind: spec.ClauseValidity, level: "max-staleness:0",
		ops: []string{"0 1 " + write1, "4 5 " + read1, "2 3 " + write2},
	},
	"old versions": {
		kind: spec.ClauseValidity, level: "bounded-staleness:k=2",
		ops: []string{"0 1 " + write1, "2 3 " + write2, "4 5 " + write3, "6 7 " + read1},
	},
	"old versions with hints": {
		kind: spec.ClauseValidity, level: "bounded-staleness:k=2", oracle: "key-version",
		ops: []string{
			"0 1 " + write1 + withHint("version", 1), "6 7 " + read1 + withHint("version", 1),
			"2 3 " + write2 + withHint("version", 2), "4 5 " + write3 + withHint("version", 3),
		},
	},
	"numbering": {
		kind: spec.ClauseNumbering, model: "rw-register", level: "strict-serializable", oracle: "etcd",
		ops: []string{"0 1 " + writeTxn + withHint("revision", 2), "2 3 " + deleteTxn + withHint("revision", 2)},
	},
	"gaps": {
		kind: spec.ClauseGaps, oracle: "applied-index:positions=own",
		ops: []string{
			"0 1 " + write1 + withHint("index", 1), "2 - " + write2, "3 4 " + read2, "5 6 " + write3 + withHint("index", 2),
		},
	},
	"a rule of the model": {
		kind: spec.ClauseRules, ops: []string{"0 1 " + write1, "2 3 " + read1},
		add: func(s *spec.Subject) {
			s.Refute = func(*history.View) *spec.Proof { return &spec.Proof{Kind: spec.ProofPattern} }
		},
	},
	"an analysis": {
		kind: spec.ClauseAnalysis, ops: []string{"0 1 " + write1, "2 3 " + read1},
		add: func(s *spec.Subject) {
			undecided := func(int32) *spec.Part { return &spec.Part{Kind: spec.Unknown} }
			s.Analyses = []spec.Analysis{{Name: "undecided", PartOf: undecided}}
		},
	},
}

func (c gateCase) terms(t *testing.T) question.Terms {
	text := `{"pinyon":"history","version":1}` + "\n"
	for process, op := range c.ops {
		words := strings.SplitN(op, " ", 3)
		end := `"outcome":"ok","return":` + words[1]
		if words[1] == "-" {
			end = `"outcome":"info"`
		}
		text += fmt.Sprintf(`{"process":%d,"invoke":%s,%s,%s}`+"\n", process, words[0], end, words[2])
	}
	h, readErr := history.ReadNative("h", strings.NewReader(text))
	entry, modelErr := models.Lookup(cmp.Or(c.model, "register"))
	level, levelErr := levels.LookupLevel(c.level)
	if err := cmp.Or(readErr, modelErr, levelErr); err != nil {
		t.Fatal(err)
	}
	s, err := entry.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if c.add != nil {
		c.add(s)
	}
	terms := question.Terms{Subject: s, Level: level}
	if c.oracle != "" {
		oracle, err := oracles.Lookup(c.oracle)
		if err != nil {
			t.Fatal(err)
		}
		terms.Oracles = []order.Oracle{oracle}
	}
	return terms
}

// inOrderOfLines claims a pass with the operations as they stand in the file.
func inOrderOfLines(s *spec.Subject) plan.Outcome {
	return plan.Outcome{Part: spec.Part{Witness: algo.Identity(s.View.N)}, Commits: s.Transactional}
}

// addStrategy puts a strategy that always answers o before all others, until the test ends.
func addStrategy[P plan.Problem](t *testing.T, table *[]plan.Strategy[P], o plan.Outcome) {
	old := *table
	t.Cleanup(func() { *table = old })
	*table = append([]plan.Strategy[P]{{
		Name: "wrong", Proves: plan.Pass, ChecksOrderItself: true,
		Run: func(P) (plan.Outcome, error) { return o, nil },
	}}, old...)
}

func TestWrongOrderIsNoPass(t *testing.T) {
	for name, c := range gateCases {
		t.Run(name, func(t *testing.T) {
			terms := c.terms(t)
			addStrategy(t, &strategy.Strategies, inOrderOfLines(terms.Subject))
			want := spec.Violation // which the later strategies find
			if c.kind == spec.ClauseAnalysis {
				want = spec.Unknown
			}
			v, err := strategy.CheckSubject(t.Context(), terms.Subject, terms.Level, strategy.Options{Oracles: terms.Oracles})
			if err != nil || v.Kind != want {
				t.Errorf("with a wrong strategy: got %+v and %v, want %v", v, err, want)
			}

			// The gate does not depend on any earlier test.
			v = throughGate(t, terms, question.Answer{Outcome: inOrderOfLines(terms.Subject)})
			if v.Kind != spec.Unknown && v.Kind != spec.Violation {
				t.Errorf("the gate alone: got %v", v.Kind)
			}
		})
	}
}

func throughGate(t *testing.T, terms question.Terms, a question.Answer) *spec.Verdict {
	q, err := question.New(terms)
	if err != nil {
		t.Fatal(err)
	}
	v, err := q.Gate(budget.Budget{}, a)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestConditionThatWasGivenUpIsReported(t *testing.T) {
	for _, c := range []gateCase{gateCases["numbering"], gateCases["gaps"]} {
		terms := c.terms(t)
		v := throughGate(t, terms, question.Answer{Outcome: inOrderOfLines(terms.Subject), GaveUp: true})
		isAboutClause := func(w spec.Remark) bool { return w.Clause == c.kind }
		if v.Kind != spec.Consistent || !v.LeavesUnchecked(c.kind) || !slices.ContainsFunc(v.Warnings(), isAboutClause) {
			t.Errorf("%s: got %v with the clauses %v and the warnings %v", c.kind, v.Kind, v.Clauses, v.Warnings())
		}
	}
}

func TestEvidenceThatChangesAfterItsTestIsTestedAgain(t *testing.T) {
	terms := gateCase{ops: []string{"0 3 " + write1, "1 2 " + read1}}.terms(t)
	q, err := question.New(terms)
	if err != nil {
		t.Fatal(err)
	}
	o := inOrderOfLines(terms.Subject)
	if err := q.Test(budget.Budget{}, &o); err != nil {
		t.Fatal(err)
	}
	slices.Reverse(o.Witness)
	if v, err := q.Gate(budget.Budget{}, question.Answer{Outcome: o}); err != nil || v.Kind != spec.Unknown {
		t.Errorf("got %+v and %v", v, err)
	}
}

func TestVerdictNamesTheDeciderOfALevelWithoutEvidence(t *testing.T) {
	s := gateCase{ops: []string{"0 1 " + write1, "2 3 " + read1}}.terms(t).Subject
	want := []spec.Clause{
		{Kind: spec.ClauseOrder, Name: "causal", Decider: "views", Unchecked: "the order within sessions was not tested"},
		{Kind: spec.ClauseSteps, Name: "register"},
	}
	if got := verdictAt(t, s, "causal", consistency.Options{}).Clauses; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// max-staleness is decided key by key, but two keys cannot both have the one free position of their log.
func TestSplitKeysShareTheirLog(t *testing.T) {
	for lastIndex, want := range map[int]spec.Kind{3: spec.Violation, 4: spec.Consistent} {
		c := gateCase{model: "kv", level: "max-staleness:1s", oracle: "applied-index:positions=own"}
		for i, key := range []string{`"key":"a",`, `"key":"b",`} {
			c.ops = append(c.ops,
				"0 1 "+key+`"f":"put","in":1`+withHint("index", i+1),
				"2 - "+key+`"f":"put","in":2`,
				"3 4 "+key+`"f":"get","out":2`+withHint("applied", lastIndex))
		}
		terms := c.terms(t)
		v := verdictAt(t, terms.Subject, c.level, consistency.Options{Oracles: terms.Oracles})
		if v.Kind != want || v.Warnings() != nil {
			t.Errorf("up to index %d: got %v with the warnings %v, want %v", lastIndex, v.Kind, v.Warnings(), want)
		}
	}
}

func TestHintsThatAreMostlyLostAreReported(t *testing.T) {
	oracle, _ := oracles.Lookup("key-version")
	const put, get = `"f":"put","in":1`, `"f":"get","out":1`
	for _, lost := range []int{3, 30} {
		ops := append([]string{put + withHint("version", 1), get + withHint("version", 1)}, slices.Repeat([]string{get}, lost)...)
		v := verdictAt(t, kvInTurn(t, ops...), "", consistency.Options{Oracles: []order.Oracle{oracle}})
		if v.Kind != spec.Consistent || v.LeavesUnchecked(spec.ClauseHints) != (lost == 30) {
			t.Errorf("%d reads without hints: got %v with the clauses %v", lost, v.Kind, v.Clauses)
		}
	}
}
