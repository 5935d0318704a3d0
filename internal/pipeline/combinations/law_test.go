package combinations

// This file states the law, and runs it.

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

var (
	checkCount = flag.Int("combinations.n", 0, "the number of checks to draw (default: a sample)")
	firstSeed  = flag.Uint64("combinations.seed", 1, "the seed of the first question")
	maxShown   = flag.Int("combinations.failures", 10, "stop after this many different failures")
)

const phrasingsPerQuestion = 4

func TestMain(m *testing.M) {
	registerDefinitions()
	m.Run()
}

// A trial is a history, and some phrasings of one question about it.
type trial struct {
	seed      uint64
	ops       []operation
	phrasings []draw
}

// A failure is a breach of the law.
type failure struct {
	kind    string // stays the same while the trial is shrunk
	details string
}

func TestCombinations(t *testing.T) {
	effort.Slow(t)
	t.Chdir(t.TempDir())
	checks := effort.Cases(2500, 100_000)
	if *checkCount > 0 {
		checks = *checkCount
	}
	counts := newTally()
	shown := map[string]bool{}
	for seed := *firstSeed; counts.checks < checks; seed++ {
		tr, decisive := newTrial(seed)
		answers, f := tr.run(t)
		counts.add(tr, decisive, answers)
		if f == nil {
			continue
		}
		tr, f = tr.shrink(t, f)
		if title := fmt.Sprint(f.kind, ": ", tr.phrasings[0].without(keys)); !shown[title] {
			shown[title] = true
			t.Errorf("seed %d: %s\n%s", seed, title, f.details)
		}
		if len(shown) == *maxShown {
			t.FailNow()
		}
	}
	counts.requireVariety(t)
}

// newTrial returns the trial of a seed, and the setting that decides its verdict, as decisiveHistory does.
func newTrial(seed uint64) (trial, dimension) {
	r := rand.New(rand.NewPCG(seed, 0))
	d := draw{}.complete(r)
	ops, decisive := decisiveHistory(r, d)
	tr := trial{seed: seed, ops: ops}
	for len(tr.phrasings) < phrasingsPerQuestion {
		if d.canDescribe(ops) {
			tr.phrasings = append(tr.phrasings, d)
		}
		d = d.rephrase(r)
	}
	return tr, decisive
}

// canDescribe reports whether the form of the model can say which of the operations are reads. A program lists its
// reads by name and result, and so cannot list a compare-and-set that replaces a value with itself.
func (d *draw) canDescribe(ops []operation) bool {
	return d[modelForm] != "program" || !slices.ContainsFunc(ops, func(o operation) bool {
		return o.isRead() && o.stores()
	})
}

// run asks each phrasing, up to the first failure.
func (tr trial) run(t *testing.T) ([]answer, *failure) {
	var answers []answer
	for _, d := range tr.phrasings {
		q := newRequest(d, tr.ops)
		restore := lowerThresholds(&d, tr.seed)
		a := q.ask(t)
		restore()
		answers = append(answers, a)
		if kind := q.objection(a); kind != "" {
			return answers, &failure{kind, fmt.Sprint(q, a)}
		}
		if a.isDecided() && a.hasProof {
			result := q.verifyProof(t.Context())
			mustAccept := a.verdict == consistent && a.isUnreserved() && q.isWithinVerifierLimits()
			if result.Answer == verify.Refused || result.Answer != verify.Accepted && mustAccept {
				kind := fmt.Sprintf("%s, but the proof is %v", a.verdict, result.Answer)
				return answers, &failure{kind, fmt.Sprint(q, a, "\n", result.Reason)}
			}
		}
		for i, b := range answers {
			other := tr.phrasings[i]
			if a.isUnreserved() && b.isUnreserved() && a.verdict != b.verdict && tr.saysTheSame(d, other) {
				return answers, &failure{"two phrasings disagree", fmt.Sprint(newRequest(other, tr.ops), b, "\n", q, a)}
			}
		}
	}
	return answers, nil
}

// isWithinVerifierLimits follows docs/reference/limits.md: the levels of views cannot verify a refused operation.
func (q *request) isWithinVerifierLimits() bool {
	return !q.meets(levelOfViews) || !slices.ContainsFunc(q.ops, func(o operation) bool {
		return o.actions[0].f == "cas" && o.actions[0].result == 0
	})
}

// mayStayUnknown reports whether a check may be undecided even on a short history. One key cannot show that a level
// holds for all keys together, and some levels try only the likeliest initial values.
func (d *draw) mayStayUnknown() bool {
	return !d.isPlain(onlyKey) || d[initial] == "unknown" && d.level().isWeaker
}

// saysTheSame reports whether two phrasings tell the checker the same, even where the manual leaves the verdict open.
func (tr trial) saysTheSame(a, b draw) bool {
	if a[oracle] == "times" && !a.isPlain(clockError) { // see oracleOrders
		return a[oracleForm] == b[oracleForm]
	}
	if !a.meets(storeOracle) {
		return true
	}
	// At any level, an oracle may tell from the times that no delete lies between two writes.
	if a[design] == "deletes=restart" && (a[format] == "table without times") != (b[format] == "table without times") {
		return false
	}
	// The forms of a model differ in what they say of deletes and idle writes. An oracle file states its positions,
	// where a built-in oracle only assumes them.
	return a[modelForm] == b[modelForm] && (a[oracleForm] == b[oracleForm] || !a.isPlain(design))
}

// objection says what is wrong with the answer to a request, or returns "".
func (q *request) objection(a answer) string {
	foreignFlag, _, _ := strings.Cut(q.draw[foreign], "=")
	switch {
	case a.verdict == refused, a.verdict == unknown && q.mayStayUnknown():
		return "" // requireVariety sees to it that these stay rare
	case !a.isDecided() && a.verdict != vacuous:
		return "the check ends as " + a.verdict
	case !q.isPlain(foreign) && !a.warnsOf(foreignFlag):
		return "a setting is ignored in silence"
	case a.verdict == consistent && !q.meetsRequirement(a):
		return "a pass does not meet the requirement"
	case a.verdict == vacuous && (q.draw[format] == "table without times" || len(a.warnings) > 0):
		return ""
	case a.verdict == consistent && q.claimsTooMuch(a):
		return "a pass claims a level that does not hold"
	case q.draw[dialect] == "guessed answers" && a.warnsOf("--answer"):
		return ""
	case a.verdict == violation && q.hidesLimit(a):
		return "a violation rests on the limit without saying so"
	case fitsReference(q.draw, q.ops, a):
		return ""
	}
	// The verdict may be that of the question without the settings of which the answer warns.
	rest := q.draw
	for dim := range dimensionCount {
		if pattern := dimensions[dim].warning; pattern != "" && a.warnsOf(pattern) {
			rest = rest.without(dim)
		}
	}
	if fitsReference(rest, q.ops, a) {
		return ""
	}
	return "the verdict " + a.verdict + " is wrong"
}

// hidesLimit reports whether a violation needs the limit on pending operations, but does not warn of that. The answer
// of the drop-in has no room for a warning.
func (q *request) hidesLimit(a answer) bool {
	return !q.isPlain(expiry) && q.draw[way] != "drop-in" && !slices.ContainsFunc(a.warnings, restsOnLimit.MatchString) &&
		!passes(q.draw, q.ops, strictly) && passes(q.without(expiry), q.ops, strictly)
}

// otherDesign matches the warning of a pass under a design that the question has not stated.
var otherDesign = regexp.MustCompile(`idle.writes(=|: )(same|unseen)|deletes(=|: )restart`)

// warnsOf reports whether a warning matches a regular expression. A warning of another design does not count, because
// it says that the oracle was used.
func (a answer) warnsOf(pattern string) bool {
	return slices.ContainsFunc(a.warnings, func(text string) bool {
		return must(regexp.MatchString(pattern, text)) && !otherDesign.MatchString(text)
	})
}

func fitsReference(d draw, ops []operation, a answer) bool {
	switch {
	case a.verdict == violation:
		return !passes(d, ops, strictly)
	case slices.ContainsFunc(a.warnings, otherDesign.MatchString):
		return passes(d, ops, underOtherDesigns)
	}
	return passes(d, ops, leniently)
}

func (q *request) meetsRequirement(a answer) bool {
	if q.draw[requirement] == "complete" {
		return a.isUnreserved()
	}
	completed := slices.DeleteFunc(slices.Clone(q.ops), func(o operation) bool { return o.pending })
	return q.isPlain(requirement) || len(completed) >= requiredSuccesses
}

// claimsTooMuch reports whether the sentence of a pass names only the level, although a counter that was merely
// analyzed does not satisfy that level.
func (q *request) claimsTooMuch(a answer) bool {
	if q.draw[analysis] != "counter-bounds" || !q.isPlain(onlyKey) || q.level().isWeaker {
		return false
	}
	namesOnlyLevel := strings.Contains(a.sentence, q.draw[level]) && !strings.Contains(a.sentence, q.draw[analysis])
	return namesOnlyLevel && !hasLegalOrder(new(q.without(oracle)), operationsOn(q.ops, analyzedKey), leniently)
}
