package walk_test

// This file prepares the cases of package loggen for the walk and for the whole check.

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/loggen"
	"pinyon/models"
	"pinyon/oracles"
)

var seed = flag.Uint64("walk.seed", 1, "the seed of the random histories")

func newRand(stream uint64) *rand.Rand { return rand.New(rand.NewPCG(*seed, stream)) }

// boundCase is a case in the forms that the checker takes. Operation i of the case has the position i in the View.
type boundCase struct {
	*loggen.Case
	subject *spec.Subject
	level   consistency.Level
	oracles []order.Oracle
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func bind(t *testing.T, c *loggen.Case) *boundCase {
	raw := must(history.ParseNative(t.Context(), "case.jsonl", c.History()))
	raw.Header.InitialUnknown = c.UnknownInitial
	b := &boundCase{Case: c, level: must(consistency.LookupLevel(c.Level.Name))}
	b.oracles = []order.Oracle{must(oracles.Load("log.yaml", []byte(c.Oracle())))}
	switch object := c.Object; {
	case object == loggen.Coin:
		b.subject = must(loggen.BindCoin(raw))
	case object.YAML != "":
		b.subject = must(must(models.Load("model.yaml", []byte(object.YAML))).Bind(raw, models.Options{}))
	default:
		b.subject = must(must(models.Lookup(object.Model)).Bind(raw, models.Options{}))
	}
	return b
}

// rules returns the order of the level and of the hints.
func (c *boundCase) rules() *order.Rules {
	levelOrder, rules, err := c.level.OrderWith(c.subject.View, c.oracles)
	rules.Hard = append(must(levelOrder, err), rules.Hard...)
	return rules
}

// linear returns a random order of the completed operations that obeys hard order, or nil if there is none.
func linear(r *rand.Rand, rules *order.Rules) []int32 {
	v := rules.View
	left := slices.DeleteFunc(slices.Clone(v.Positions()), func(op int32) bool { return v.Info[op] })
	r.Shuffle(len(left), func(i, j int) { left[i], left[j] = left[j], left[i] })
	var ops []int32
	for len(left) > 0 {
		next := slices.IndexFunc(left, func(op int32) bool {
			return !slices.ContainsFunc(left, func(other int32) bool { return precedes(rules, other, op) })
		})
		if next < 0 {
			return nil
		}
		ops = append(ops, left[next])
		left = slices.Delete(left, next, next+1)
	}
	return ops
}

func precedes(rules *order.Rules, a, b int32) bool {
	return slices.ContainsFunc(rules.Hard, func(s order.Source) bool { return s.Precedes(a, b) })
}

// problem returns a case of one key as the walk takes it. completed obeys the rules.
func (c *boundCase) problem(t *testing.T, rules *order.Rules, completed []int32) walk.Problem {
	machine := c.subject.Machine(t.Context(), rules.View, false)
	validity := c.level.Validity
	if validity.Over != nil {
		machine = must(validity.Over(machine, rules.View))
	}
	return walk.Problem{
		Rules: rules, Machine: spec.Deterministic(machine), Linear: completed,
		EagerReads:   validity.Over == nil || validity.EagerReads,
		ShowsChanges: !c.subject.Learns && c.Level.Versions == 0,
	}
}

// check runs the whole check.
func (c *boundCase) check(t *testing.T, o consistency.Options) *spec.Verdict {
	o.Oracles = c.oracles
	o.Workers = 1
	o.NoAdvice = true
	verdict, err := consistency.CheckSubject(t.Context(), c.subject, c.level, o)
	if err != nil {
		t.Fatalf("%v\n%v", err, c)
	}
	return verdict
}

// tally counts the verdicts of the reference implementation.
type tally struct{ passes, violations, byGaps, open int }

// compare fails if the reference implementation disagrees with a verdict.
func (n *tally) compare(t *testing.T, c *boundCase, passes bool) {
	t.Helper()
	strict := c.Allows(loggen.Strict)
	switch {
	case strict && !passes:
		t.Fatalf("a consistent history is called a violation\n%v", c)
	case strict:
		n.passes++
	case c.IdleWritesStay && c.Allows(loggen.Lenient):
		n.open++
	case passes:
		t.Fatalf("a violation passes\n%v", c)
	default:
		n.violations++
		if c.Allows(loggen.NoGaps) {
			n.byGaps++
		}
	}
}

// requireVariety fails unless both verdicts are common, and so are the violations that only the gaps show.
func (n *tally) requireVariety(t *testing.T) {
	t.Helper()
	t.Logf("%+v", *n)
	all := n.passes + n.violations + n.open
	if 4*min(n.passes, n.violations) < all || 40*n.byGaps < all || 50*n.open > all {
		t.Errorf("the verdicts are too one-sided: %+v", *n)
	}
}
