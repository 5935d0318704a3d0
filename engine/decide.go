package engine

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/witness"
)

// Task is one part to decide.
type Task struct {
	Rules   *order.Rules
	Machine spec.Machine // deterministic; see spec.Deterministic
	Eager   bool         // see Problem
	Engine  plan.Engine
	Budget  budget.Budget
	Focus   int32 // the operation to explain, or -1; see Explain
	Mute    bool  // leave the explanation of a violation out

	Acyclic bool // the caller knows that hard order has no cycle
	// ShowsChanges says that a write leads to another state of the Machine only if it changes the object.
	ShowsChanges bool
	// Gate tests a witness against the question that was asked. If it is nil, Confirm tests it against the Task.
	Gate func(b budget.Budget, witness []int32) error
	// LevelOrder is the Order of the level, from which the strategy short-limits makes deadlines. That strategy tells
	// OnSuspect what fails under each limit. Both are nil if it is not to run.
	LevelOrder func(v *history.View, r *order.Rules) error
	OnSuspect  func(spec.Suspect)
	// Lags decides one key under a bound on staleness, or is nil. Its witness is a guess.
	Lags func(b budget.Budget, r *order.Rules) plan.Outcome
	// PrefersFreshReads says to look for an order whose reads miss few writes, before Lags is asked.
	PrefersFreshReads bool
	// Guess is spec.Subject.Guess for this part, or nil.
	Guess func(x int32) spec.Machine
	// Window returns the rules and a new machine for some of the operations, of which
	// some count as pending. It is nil if the level does not allow that, and returns nil
	// rules if it cannot order them.
	Window func(ops []int32, pending []bool) (*order.Rules, spec.Machine)
}

// Decide is Run, and explains a violation at once.
func Decide(t Task) (spec.Part, error) {
	o, err := Run(t)
	if o.Later.Explain != nil {
		t.Budget.Run(func() { o.Explain = o.Later.Explain() })
	}
	return o.Part, err
}

// Run decides a part by the table of Strategies. The operations of the outcome are
// positions in the View of the Rules.
func Run(t Task) (plan.Outcome, error) {
	v := t.Rules.View
	if !slices.Contains(v.Info, false) {
		return plan.Outcome{Part: spec.Part{Kind: spec.Vacuous, Ops: v.N, Reason: "no operation completed"}}, nil
	}
	j := newJob(t)
	j.firstTry = takeFirstTry(t.Budget.Context())
	o, err := plan.Run(OrderStep, Strategies, t.Engine, j, t.Budget)
	if j.checkClaim(&o); o.Budget != "" && o.Budget != budget.Cancelled {
		o.Advice = j.advice()
	}
	if o.Ops, o.Tried = v.N, plan.Tried(o.Plan); t.Mute {
		o.Later = plan.Later{Stuck: o.Later.Stuck}
	}
	return o, err
}

// Confirm returns nil if ops has every completed operation once, obeys hard order,
// and is legal in the Machine of t, if it has one.
func Confirm(t Task, ops []int32) error { return witness.Check(t.Budget, t.Rules, t.Machine, ops) }

// patienceAtBoundedDeadEnds is the argument of budget.Budget.SetPatience for a search that has only so many choices at a
// dead end, and so is likely to get past it.
const patienceAtBoundedDeadEnds = 4

// job is a Task with what its deciders have found out, so that none repeats the work.
type job struct {
	Task
	gate        func(budget.Budget, []int32) error // Task.Gate
	onSuspect   func(spec.Suspect)                 // Task.OnSuspect
	can         spec.Capabilities                  // of the Machine
	fast        paths.Problem                      // also knows the forms of hard order
	built       *order.Graph
	hinted      lazy[[]int32]      // see hintedOrder
	guessed     lazy[spec.Machine] // with the likeliest initial values
	cells       lazy[*spec.CellUses]
	register    lazy[*inferred]
	plainObject lazy[bool]
	jitLeads    lazy[bool]
	realTime    lazy[*order.Clock]
	firstTry    *CallOrder // the search that the caller has begun, or nil; see CallOrder.HandOver
	learned     facts
}

// facts are what the strategies have learned about a subhistory. They hold whichever strategy has found them.
type facts struct {
	longestOrder int    // the length of the longest legal order that has led to a dead end
	resembles    string // the plain object that the model acts like, such as "queue", or ""
	// busyKeys names the keys that have cost a jit.Product the most, as in `the key "a"`, or is "".
	busyKeys   string
	busyWeight int // see jit.Product.BusiestKeys
}

func newJob(t Task) *job {
	j := &job{Task: t, can: spec.CapabilitiesOf(t.Machine)}
	// Strategies copy j.Task to ask other questions, whose orders and suspects say nothing about this one.
	j.gate = t.Gate
	j.Gate = nil
	j.onSuspect = t.OnSuspect
	j.OnSuspect = func(spec.Suspect) {}
	j.fast = paths.Problem{Rules: t.Rules, Machine: t.Machine, Budget: t.Budget, Graph: j.graph, Capabilities: &j.can}
	return j
}

// lazy is a value that is computed at most once.
type lazy[T any] struct {
	value T
	known bool
}

func (l *lazy[T]) get(compute func() T) T {
	if !l.known {
		l.value, l.known = compute(), true
	}
	return l.value
}

// Operations implements plan.Problem.
func (j *job) Operations() int { return j.Rules.View.N }

// SetBudget implements plan.Problem.
func (j *job) SetBudget(b budget.Budget) (old budget.Budget) {
	old = j.Budget
	j.Budget = b
	j.fast.Budget = b
	return old
}

// Confirm implements plan.Problem.
func (j *job) Confirm(o plan.Outcome) error {
	if j.gate != nil {
		return j.gate(j.Budget, o.Witness)
	}
	return Confirm(j.Task, o.Witness)
}

// graph returns the graph of hard order, which few histories need. It does not return
// once the budget has run out.
func (j *job) graph() *order.Graph {
	if j.built != nil {
		return j.built
	}
	j.Budget.Check()
	r, v := j.Rules, j.Rules.View
	if in, out, ok := j.fast.Intervals(); ok {
		j.built = order.NewIntervalGraph(r.Hard, v.Info, v.Call, in, out)
		return j.built
	}
	// With bridges this takes far more than a pass over the history, so it must keep to the turns. Another search may
	// finish the graph during a pause.
	b := j.Budget
	mustStop := func() bool {
		b.Pause()
		return j.built != nil || b.Stopped()
	}
	if g := order.NewGraph(v.N, r.Hard, v.Info, v.Call, mustStop); g != nil {
		j.built = g
	}
	if j.built == nil {
		b.Check()
	}
	return j.built
}

// hasStalenessBound is false if hints contradict each other, which is the graver fault.
func (j *job) hasStalenessBound() bool {
	return j.Lags != nil && len(j.Rules.Findings) == 0 && j.oneKey()
}

func (j *job) byLags() (plan.Outcome, error) {
	if j.PrefersFreshReads {
		if o := j.byFreshOrder(); o.Kind == spec.Consistent {
			return o, nil
		}
	}
	return j.Lags(j.Budget, j.Rules), nil
}

// isPendingWrite reports whether x is pending, and may have changed its object.
func (j *job) isPendingWrite(x int32) bool {
	return j.Rules.View.Info[x] && !isSet(j.Rules.View.Idle, x)
}

// isIntervalOrder reports whether hard order is one interval order.
func (j *job) isIntervalOrder() bool {
	_, _, ok := j.fast.Intervals()
	return ok
}

// oneKey reports whether all operations are on one object.
func (j *job) oneKey() bool {
	keys := j.Rules.View.Key
	return !slices.ContainsFunc(keys, func(k int32) bool { return k != keys[0] })
}
