package recorder

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
)

// failureOfLanes makes a failure from lanes such as "a/bc/d/", with a letter for each step, and the first and last
// event of each step.
func failureOfLanes(lanes string, events ...[2]int32) *failure {
	f := &failure{}
	for lane := range strings.SplitSeq(lanes, "/") {
		step := func(name rune) namedStep { return namedStep{name: string(name), method: string(name)} }
		f.script.lanes = append(f.script.lanes, algo.Map([]rune(lane), step))
	}
	for site, e := range events {
		call := &entry[*Op, result]{in: &Op{}, callSeq: e[0], retSeq: e[1], site: Site(site)}
		f.calls = append(f.calls, loggedOp[*Op, result]{entry: call})
	}
	slices.SortFunc(f.calls, func(a, b loggedOp[*Op, result]) int { return int(a.callSeq - b.callSeq) })
	return f
}

func TestFindingFollowsFromTheCounts(t *testing.T) {
	raced := failureOfLanes("/b/a/", [2]int32{0, 2}, [2]int32{1, 3})
	apart := failureOfLanes("/b/a/", [2]int32{0, 1}, [2]int32{2, 3})
	serial := failureOfLanes("a/", [2]int32{0, 1})
	of := func(failed, rounds int) progress { return progress{failed: failed, rounds: rounds} }
	tried := func(f *failure, again progress, control ...progress) experiment {
		return experiment{failure: f, again: again, control: control, hasAllOrders: true}
	}
	const only, noOverlap = "; fails only when a overlaps b", "; fails even when no calls overlap"
	const oneClient, chance = "; fails with one client too", "That may be chance, and proves nothing"
	clean := of(0, 100)
	for i, c := range []struct {
		experiment
		headline, evidence string
	}{
		{tried(raced, of(10, 100), clean, clean), only, "Run again, this scenario failed in 10 of 100 rounds. " +
			"With its goroutines taking turns, in every possible order, it failed in 0 of 200 rounds."},
		{tried(raced, of(9, 100), clean, clean), "", chance},
		{tried(raced, of(3, 100), of(0, 1000), of(0, 1000)), only, "0 of 2,000 rounds."},
		{tried(raced, of(20, 100), of(0, 9000), of(0, 5)), "", chance},
		{tried(raced, of(20, 100), clean, progress{rounds: 100, undecided: 100}), "",
			"in 1 of the possible orders, it failed in 0 of 100 rounds"},
		{tried(raced, of(0, 100), of(0, 9000), of(0, 9000)), "", "too rare to repeat, so that proves nothing"},
		{tried(raced, of(0, 0)), "", "The scenario could not be run again."},
		{experiment{failure: raced, again: of(20, 20), control: []progress{clean}}, "", "too many orders"},
		{experiment{failure: raced, again: of(20, 20), control: []progress{clean},
			hasAllOrders: true, isCutShort: true}, "", "went wrong in another way"},
		{tried(raced, of(20, 100), clean, of(1, 7)), noOverlap, "1 of 107 rounds."},
		{tried(raced, progress{rounds: 50, failed: 20, failedWithoutOverlap: 2}, clean, clean), noOverlap,
			"20 of 50 rounds. No calls overlapped in 2 of these failures."},
		{tried(apart, of(20, 100), clean, clean), noOverlap, "But no calls overlapped in the round that is shown."},
		{tried(serial, of(20, 20)), oneClient, "20 of 20 rounds on one goroutine, so the code and the model disagree."},
		{tried(serial, of(20, 21)), oneClient, "20 of 21 rounds on one goroutine, so the outcome also depends on"},
	} {
		headline := new(stressTester).headline(&c.experiment)
		if headline != c.headline || !strings.Contains(c.experiment.evidence(), c.evidence) {
			t.Errorf("case %d: got %q, %q; want %q, %q", i, headline, c.experiment.evidence(), c.headline, c.evidence)
		}
	}
}

func TestOverlapOfSeveralSteps(t *testing.T) {
	for lanes, want := range map[string]string{
		"x/a/aa/y": "a overlaps another a", "/ba/c/": "c overlaps a or b", "/c/a/b/": "some of a, b and c overlap",
	} {
		if got := overlapText(new(stressTester).concurrentNames(failureOfLanes(lanes))); got != want {
			t.Errorf("%s: got %q, want %q", lanes, got, want)
		}
	}
}

func TestControlHasEveryOrder(t *testing.T) {
	orders, isAll := failureOfLanes("x/ab/c/y").script.orders()
	got := algo.Map(orders, func(s script) string { return strings.Join(s.serialInTurn().methods(), "") })
	if fmt.Sprint(got) != "[xabcy xacby xcaby]" || !isAll {
		t.Errorf("got %v, %v", got, isAll)
	}
	if orders, isAll := failureOfLanes("/abcde/fghij/").script.orders(); isAll || len(orders) != maxOrders {
		t.Errorf("got %d of 252 orders, %v", len(orders), isAll)
	}
}

func TestIsolatedPairKeepsTheObservedOrder(t *testing.T) {
	f := failureOfLanes("/a/bcd/", [2]int32{0, 7}, [2]int32{1, 2}, [2]int32{3, 4}, [2]int32{5, 6})
	for i, want := range []string{"-/a/b/c.d", "-b/a/c/d", "-b.c/a/d/"} {
		narrowed := f.concurrentOnly(f.calls.overlappingSteps()[i], rand.New(rand.NewPCG(1, 1)))
		if got := new(stressTester).token(narrowed); !strings.HasSuffix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestOnlyRefutedCausesAreDropped(t *testing.T) {
	for found, want := range map[finding]string{
		unproven: "[lost same-state failed]", needsOverlap: "[same-state failed]", needsNoOverlap: "[lost failed]",
	} {
		causes := []anomaly.Cause{{Kind: "lost"}, {Kind: "same-state"}, {Kind: "failed"}}
		a := &anomaly.Anomaly{Facts: &anomaly.Facts{}, Causes: causes}
		dropRefuted(a, found)
		if got := fmt.Sprint(algo.Map(a.Causes, func(c anomaly.Cause) string { return c.Kind })); got != want {
			t.Errorf("finding %d leaves %s, want %s", found, got, want)
		}
	}
}

func TestDoubtAboutTheModelSurvivesAnExperiment(t *testing.T) {
	a := &anomaly.Anomaly{Facts: &anomaly.Facts{}, Conclusion: "the doubt", DoubtsModel: true}
	if dropRefuted(a, needsOverlap); a.Conclusion != "the doubt" || a.Name == anomaly.Race {
		t.Errorf("got %+v", a)
	}
}

// Code that looked for a phrase in an explanation would not find it in capitals.
func TestRefutedAdviceDoesNotDependOnWording(t *testing.T) {
	defer func(plain func(string) string) { remark.Reword = plain }(remark.Reword)
	remark.Reword = strings.ToUpper
	type call struct {
		Op     string
		Amount int
	}
	counter := spec.Model[int, call, int]{Apply: func(sum int, c call) (int, int, bool) {
		if c.Op == "get" {
			return sum, sum, true
		}
		return sum + c.Amount, 0, true
	}}
	counter.Init = func() int { return 0 }
	for _, c := range []struct {
		secondCall int64 // the first call returns at 10
		found      finding
		advice     string
		isRefuted  bool
	}{
		{5, unproven, "A SINGLE CLIENT", true},
		{15, unproven, "MORE OFTEN", false},
		{15, needsOverlap, "MORE OFTEN", true},
	} {
		h := &history.Of[call, int]{Ops: []history.Op[call, int]{
			{Process: 0, In: call{"add", 1}, Invoke: 0, Return: 10, Outcome: history.OK},
			{Process: 1, In: call{"add", 2}, Invoke: c.secondCall, Return: 20, Outcome: history.OK},
			{Process: 2, In: call{"get", 0}, Out: 1, Invoke: 30, Return: 40, Outcome: history.OK},
		}}
		r, err := pipeline.Typed(t.Context(), h, counter, pipeline.Options{})
		if err != nil {
			t.Fatal(err)
		}
		a := r.Report.Anomaly(r.Report.FirstViolation())
		before := fmt.Sprint(a.Advice)
		dropRefuted(a, c.found)
		if !strings.Contains(before, c.advice) || strings.Contains(fmt.Sprint(a.Advice), c.advice) == c.isRefuted {
			t.Errorf("%+v: the advice %s became %s", c, before, a.Advice)
		}
	}
}
