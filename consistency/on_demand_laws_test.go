package consistency_test

// These laws say that a model with keys on demand has the verdict of the same service with one state for all keys.
// Each history is checked by all strategies, and again by the JIT search alone, so that no other can hide its mistakes.

import (
	"flag"
	"fmt"
	"math"
	"slices"
	"testing"

	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/brute"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/servicegen"
	"pinyon/internal/threshold"
	"pinyon/oracles"
)

var (
	servicesShort = flag.Int("services.short", effort.Cases(2500, 300_000), "short histories of services")
	servicesLong  = flag.Int("services.long", effort.Cases(30, 3000), "long histories of services")
	servicesSeed  = flag.Uint64("services.seed", 0, "the seed of the first history of a service")
)

// onlyProduct is an ablation that leaves a history of a service to the JIT search.
type onlyProduct struct{}

var productStrategies = []string{engine.JITEngine, "late-reads"}

func (onlyProduct) Listed(_, _ string) {}
func (onlyProduct) Enabled(_, strategy string) bool {
	return slices.Contains(productStrategies, strategy) || strategy == "keys" || strategy == "whole"
}

// serviceQuestion is a case at a level.
type serviceQuestion struct {
	*servicegen.Case
	level   string
	oracles []order.Oracle
}

// newServiceQuestion draws a case for a level. Hints and staleness do not go together, since a read with keys on demand
// is then stale only by the keys that it read.
func newServiceQuestion(t *testing.T, seed uint64, o servicegen.Options, level string) serviceQuestion {
	isStale := level != "linearizable" && level != "sequential"
	o.Hints = !isStale
	q := serviceQuestion{Case: servicegen.Generate(seed, o), level: level}
	q.KnowsReads = q.KnowsReads || isStale
	if q.HasHints {
		source := "oracle: seq\nversion: 1\nfields: {log: int, seq: int}\nscope: {same: log}\norder_by: seq\n"
		if q.KnowsReads {
			source += "ties: write_before_read\n"
		}
		oracle, err := oracles.Load("seq.yaml", []byte(source))
		if err != nil {
			t.Fatal(err)
		}
		q.oracles = []order.Oracle{oracle}
	}
	return q
}

func (q serviceQuestion) options() consistency.Options {
	isLong := len(q.History.Ops) > brute.MaxOps // its explanation would take most of the time
	return consistency.Options{
		Oracles: q.oracles, Workers: 1, MaxStates: 20_000, Timeout: -1, NoAdvice: true, Mute: isLong,
	}
}

// kindOf returns the verdict of a check, and takes a vacuous history for a pass.
func kindOf(v *spec.Verdict, err error) (spec.Kind, error) {
	switch {
	case err != nil:
		return spec.Unknown, err
	case v.Kind == spec.Vacuous:
		return spec.Consistent, nil
	}
	return v.Kind, nil
}

func (q serviceQuestion) byBruteForce(*testing.T) (spec.Kind, error) {
	s, err := spec.Erase(q.History, q.Shared())
	if err != nil {
		return spec.Unknown, err
	}
	isConsistent, _, err := brute.Decide(s, q.level, q.HintOrder(s.View))
	if isConsistent {
		return spec.Consistent, err
	}
	return spec.Violation, err
}

func (q serviceQuestion) bySharedModel(t *testing.T) (spec.Kind, error) {
	return kindOf(consistency.Check(t.Context(), q.History, q.Shared(), must(q.level), q.options()))
}

func (q serviceQuestion) byAllStrategies(t *testing.T) (spec.Kind, error) {
	return kindOf(consistency.Check(t.Context(), q.History, q.OnDemand(), must(q.level), q.options()))
}

func (q serviceQuestion) byProductAlone(t *testing.T) (spec.Kind, error) {
	defer func(size int) { threshold.StrongerLevels = size }(threshold.StrongerLevels)
	defer func() { plan.ActiveAblation = nil }()
	threshold.StrongerLevels = math.MaxInt
	plan.ActiveAblation = onlyProduct{}
	return q.byAllStrategies(t)
}

// serviceCheck is a way to answer a serviceQuestion.
type serviceCheck func(serviceQuestion, *testing.T) (spec.Kind, error)

// expectVerdict fails with a small case if check has an error, or a verdict other than want, which is the reference's.
// It returns the verdict of check, which may be unknown.
func (q serviceQuestion) expectVerdict(
	t *testing.T, name string, check, reference serviceCheck, want spec.Kind,
) spec.Kind {
	isWrong := func(got spec.Kind, err error) bool { return err != nil || got != spec.Unknown && got != want }
	got, err := check(q, t)
	if isWrong(got, err) {
		q.Case = new(*q.Case)
		q.History = new(*q.History)
		q.Shrink(func() bool {
			kind, referenceErr := reference(q, t)
			return referenceErr == nil && kind == want && isWrong(check(q, t))
		})
		got, err = check(q, t)
		t.Errorf("%s: got %v and the error %v, want %v. Shrunk:\n%v", name, got, err, want, q.Case)
	}
	return got
}

// serviceTally counts the cases at one level.
type serviceTally struct {
	verdicts, ofAll, ofProduct map[spec.Kind]int
}

// compareServices checks count cases at each level in turn, and returns the tally of each level.
func compareServices(
	t *testing.T, count int, o servicegen.Options, levels []string, reference serviceCheck, maxPercentUndecided int,
) map[string]serviceTally {
	tallies := map[string]serviceTally{}
	for _, level := range levels {
		tallies[level] = serviceTally{map[spec.Kind]int{}, map[spec.Kind]int{}, map[spec.Kind]int{}}
	}
	for seed := *servicesSeed; seed < *servicesSeed+uint64(count); seed++ {
		q := newServiceQuestion(t, seed, o, levels[seed%uint64(len(levels))])
		name := fmt.Sprintf("seed %d at %s", seed, q.level)
		want, err := reference(q, t)
		if err != nil {
			t.Fatalf("%s: the reference: %v\n%v", name, err, q.Case)
		}
		tally := tallies[q.level]
		tally.verdicts[want]++
		if want == spec.Unknown {
			continue
		}
		tally.ofAll[q.expectVerdict(t, name, serviceQuestion.byAllStrategies, reference, want)]++
		got := q.expectVerdict(t, name+", by the product", serviceQuestion.byProductAlone, reference, want)
		tally.ofProduct[got]++
		if got == spec.Unknown && q.level != "sequential" {
			t.Logf("%s: the product alone cannot tell that it is %v", name, want)
		}
	}
	for _, level := range levels {
		tally := tallies[level]
		t.Logf("%s: reference %v; all strategies %v; product alone %v",
			level, tally.verdicts, tally.ofAll, tally.ofProduct)
		if min(tally.verdicts[spec.Consistent], tally.verdicts[spec.Violation]) < count/len(levels)/20 {
			t.Errorf("%s: one verdict is too rare: %v", level, tally.verdicts)
		}
		// The product needs real time. It may give up, but a law that it seldom decides would test nothing.
		if level != "sequential" && 100*tally.ofProduct[spec.Unknown] > maxPercentUndecided*count/len(levels) {
			t.Errorf("%s: the product alone is too often undecided: %v", level, tally.ofProduct)
		}
	}
	return tallies
}

func TestShortServicesEqualBrute(t *testing.T) {
	effort.Slow(t)
	levels := []string{"linearizable", "sequential", "bounded-staleness:t=3ns"}
	tallies := compareServices(t, *servicesShort, servicegen.Small, levels, serviceQuestion.byBruteForce, 1)
	for level, tally := range tallies {
		if tally.ofAll[spec.Unknown] > 0 {
			t.Errorf("%s: %d histories are undecided", level, tally.ofAll[spec.Unknown])
		}
	}
}

func TestLongServicesEqualSharedModel(t *testing.T) {
	effort.Slow(t)
	o := servicegen.Options{
		Calls: servicegen.Range{60, 250}, Clients: servicegen.Range{4, 8},
		Keys: servicegen.Range{4, servicegen.MaxKeys}, MaxLag: 4, Timeouts: 4,
	}
	levels := []string{"linearizable", "bounded-staleness:t=3ns"}
	compareServices(t, *servicesLong, o, levels, serviceQuestion.bySharedModel, 20)
}
