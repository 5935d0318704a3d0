package plan_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// problem accepts the witness [1] and no other.
type problem struct {
	budget budget.Budget
	cancel func()
	cyclic bool // the order step finds a violation
}

var orderStep = plan.OrderStep(
	func(p *problem) bool { return p.cyclic },
	func(*problem) (plan.Outcome, error) { return plan.Outcome{Part: spec.Part{Kind: spec.Violation}}, nil })

func (p *problem) Operations() int { return 0 }

func (p *problem) SetBudget(b budget.Budget) (old budget.Budget) {
	old = p.budget
	p.budget = b
	return old
}

func (p *problem) Confirm(o plan.Outcome) error {
	p.budget.Check()
	if o.Witness[0] != 1 {
		return errors.New("wrong")
	}
	return nil
}

type strategy = plan.Strategy[*problem]

// needs is a strategy that has its verdict after so many states. A first turn has room for ten of them.
func needs(name string, states int64, kind spec.Kind, witness int32, changes ...func(*strategy)) strategy {
	r := strategy{Name: name, Proves: plan.Both, Run: func(p *problem) (plan.Outcome, error) {
		b := p.budget
		for n := range states {
			b.Pause()
			if b.Spent(n+1, 0) {
				return plan.Outcome{Part: spec.Part{Kind: spec.Unknown, States: n, Budget: b.Why(n + 1)}}, nil
			}
			b.Charge(plan.TurnLength(b, 0, 0) / 10)
		}
		return plan.Outcome{Part: spec.Part{Kind: kind, States: states, Witness: []int32{witness}}}, nil
	}}
	for _, change := range changes {
		change(&r)
	}
	return r
}

func passes(name string, states int64, changes ...func(*strategy)) strategy {
	return needs(name, states, spec.Consistent, 1, changes...)
}

func refutes(name string, states int64, changes ...func(*strategy)) strategy {
	return needs(name, states, spec.Violation, 0, changes...)
}

func searches(r *strategy)                  { r.Searches = true }
func proves(p plan.Proves) func(*strategy)  { return func(r *strategy) { r.Proves = p } }
func engines(e plan.Engine) func(*strategy) { return func(r *strategy) { r.Engines = e } }
func final(r *strategy)                     { r.Final = true }
func guesses(r *strategy)                   { r.Guesses = true }

func checksOrder(r *strategy) { r.ChecksOrderItself = true }

func declines(reason string) func(*strategy) {
	return func(r *strategy) { r.Applies = func(*problem) (bool, string) { return false, reason } }
}

func runs(f func(p *problem) (plan.Outcome, error)) func(*strategy) {
	return func(r *strategy) { r.Run = f }
}

var (
	stronger = runs(func(p *problem) (plan.Outcome, error) {
		return plan.Run(orderStep, []strategy{passes("x", 1000, searches), passes("y", 25, searches)}, plan.Auto, p, p.budget)
	})
	panics    = runs(func(*problem) (plan.Outcome, error) { panic(&spec.StepError{Cause: "empty"}) })
	failsWith = func(cause any) func(*strategy) {
		return runs(func(*problem) (plan.Outcome, error) {
			return plan.Outcome{}, fmt.Errorf("line 1: %w", &spec.StepError{Cause: cause})
		})
	}
)

const afterPanic = "consistent by b: a unknown 0 the model panicked in a state that the history may never reach, " +
	"b consistent 1"

func TestLoop(t *testing.T) {
	for name, c := range map[string]struct {
		strategies []strategy
		engine     plan.Engine
		states     int64
		cyclic     bool
		want       string
	}{
		"the first verdict counts": {strategies: []strategy{passes("a", 1, declines("")), passes("b", 1, declines("no")), refutes("c", 2), passes("d", 1)},
			want: "violation by c: b unknown 0 no, c violation 2"},
		"a stronger level does not convict": {strategies: []strategy{refutes("a", 1, proves(plan.Pass)), passes("b", 2)},
			want: "consistent by b: a unknown 1, b consistent 2"},
		"a weaker level does not acquit": {strategies: []strategy{passes("a", 1, proves(plan.Violation)), refutes("b", 2)},
			want: "violation by b: a unknown 1, b violation 2"},
		"a wrong witness is reported": {strategies: []strategy{needs("a", 1, spec.Consistent, 0)},
			want: "unknown by a: a unknown 1 the order that it found does not hold: wrong"},
		"unless it was a guess": {strategies: []strategy{needs("a", 1, spec.Consistent, 0, guesses), refutes("b", 2)},
			want: "violation by b: a unknown 1, b violation 2"},
		"turns are equal, and double": {strategies: []strategy{passes("a", 1000, searches), refutes("b", 50, searches)},
			want: "violation by b: a unknown 70 cancelled, b violation 50"},
		"a cheap strategy runs after one turn": {strategies: []strategy{passes("a", 1000, searches), passes("b", 500)},
			want: "consistent by b: a unknown 10 cancelled, b consistent 500"},
		"the last search goes on alone": {strategies: []strategy{passes("a", 1000, searches), passes("b", 1, proves(plan.Violation))},
			want: "consistent by a: b unknown 1, a consistent 1000"},
		"each search has all states": {strategies: []strategy{passes("a", 1000, searches), passes("b", 1000, searches, proves(plan.Pass))}, states: 45,
			want: "unknown by a: a unknown 45 states, b unknown 45 states"},
		"a table within a search resumes": {strategies: []strategy{passes("a", 0, stronger, searches), passes("b", 1000, searches)},
			want: "consistent by y: b unknown 30 cancelled, a consistent 25, >x unknown 30 cancelled, >y consistent 25"},
		"and is cancelled with it": {strategies: []strategy{passes("a", 0, stronger, searches), refutes("b", 15, searches)},
			want: "violation by b: a unknown 20 cancelled, >y unknown 10 cancelled, >x unknown 20 cancelled, b violation 15"},
		"a final strategy": {strategies: []strategy{passes("a", 1000, final), passes("b", 1)}, states: 10,
			want: "unknown by a: a unknown 10 states"},
		"an engine filters": {strategies: []strategy{passes("a", 1), refutes("b", 2, engines(plan.Search|plan.Brute))}, engine: plan.Search,
			want: "violation by b: b violation 2"},
		"auto filters too": {strategies: []strategy{passes("a", 1, engines(plan.Brute)), refutes("b", 2)},
			want: "violation by b: b violation 2"},
		"an engine without a strategy": {strategies: []strategy{passes("a", 1)}, engine: plan.Search,
			want: plan.ErrEngine.Error()},
		"a spent budget is not the engine's fault": {strategies: []strategy{refutes("a", 1000, proves(plan.Violation))}, states: 10,
			want: "unknown by a: a unknown 10 states"},
		"the order step comes first, in every engine": {strategies: []strategy{passes("a", 1, engines(plan.Fast))}, engine: plan.Fast, cyclic: true,
			want: "violation by order: order violation 0"},
		"but after strategies that check order themselves": {strategies: []strategy{needs("a", 1, spec.Consistent, 0, guesses, checksOrder), passes("b", 1)}, cyclic: true,
			want: "violation by order: a unknown 1, order violation 0"},
		"an error ends all": {strategies: []strategy{passes("a", 1, runs(func(*problem) (plan.Outcome, error) { return plan.Outcome{}, errors.New("broken") })), passes("b", 1)},
			want: "broken"},
		"but not a panic in a guess": {strategies: []strategy{passes("a", 1, guesses, panics), passes("b", 1)},
			want: afterPanic},
		"nor one that became an error": {strategies: []strategy{passes("a", 1, guesses, failsWith("empty")), passes("b", 1)},
			want: afterPanic},
		"a misuse ends all, even in a guess": {strategies: []strategy{passes("a", 1, guesses, failsWith(spec.Misuse("no")))},
			want: "line 1: the model failed: no"},
		"so does cancelling": {strategies: []strategy{passes("a", 1, runs(func(p *problem) (plan.Outcome, error) { p.cancel(); p.budget.Check(); panic("not reached") })), passes("b", 1)},
			want: "unknown by a: a unknown 0 cancelled"},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		b, end := budget.Start(ctx, 0, c.states, 0)
		o, err := plan.Run(orderStep, c.strategies, c.engine, &problem{cancel: cancel, cyclic: c.cyclic}, b)
		end()
		cancel()
		var attempts []string
		for _, a := range o.Plan {
			attempts = append(attempts, strings.TrimSpace(fmt.Sprintf("%s%s %v %d %s", strings.Repeat(">", a.Depth), a.Decider, a.Kind, a.States, a.Budget+a.Reason)))
		}
		got := fmt.Sprintf("%v by %s: %s", o.Kind, o.Engine, strings.Join(attempts, ", "))
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestAPausedSearchOutlivesOneThatFillsTheHeap(t *testing.T) {
	frugal := passes("frugal", 25, searches)
	greedy := passes("greedy", 0, searches, runs(func(p *problem) (plan.Outcome, error) {
		var kept [][]byte
		for len(kept) < 4000 {
			p.budget.Check()
			kept = append(kept, make([]byte, 1<<18))
			time.Sleep(time.Millisecond) // the heap is measured by a timer
		}
		return plan.Outcome{}, errors.New("the heap was never full")
	}))
	b, end := budget.Start(t.Context(), 0, 0, 64<<20)
	defer end()
	o, err := plan.Run(orderStep, []strategy{frugal, greedy}, plan.Auto, &problem{}, b)
	if err != nil || o.Kind != spec.Consistent || o.Plan[0].Budget != budget.Memory {
		t.Errorf("%v, error %v, after %+v", o.Kind, err, o.Plan)
	}
}
