package anomaly

import (
	"cmp"
	"context"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// scope is the history that a core is taken from, one key or all, with what the
// level and the model know about it.
type scope struct {
	s      *spec.Subject
	v      *history.View
	family traits.Family  // chooses words, and never which operations are in a core
	hard   []order.Source // real time first, then sessions, then hints
	hints  *order.Rules   // of the oracles alone
	pace   budget.Budget  // see Case.pace
	bare   bool           // the budget ran out before the level and the model were asked
	// findings are those of the oracles, which hints lacks.
	findings []order.Finding
	// ordered: the level asks for one order of all operations. plain: in that order
	// each sees the latest state. projects: updates that nobody saw can be left out.
	ordered, plain, projects bool
	// arbitrated: hints bind only updates, as under the session guarantees.
	arbitrated bool

	updates   map[int32][]int32 // by key, in the order of their calls
	registers *registers        // nil: the object is not like a register
	makers    *stringUpdates    // nil: it is no string that is appended to
	elements  *elements         // nil: it has no independent elements
	txns      *txn.History      // nil: its operations are not transactions
	steps     [][]spec.CellUse  // of txns
	uses      *spec.CellUses    // that steps belongs to
	isolation *txn.Problem      // what txns is made of; nil unless the level is one of isolation
	counters  bool              // txns shows counters as registers
}

func (c *Case) newScope(s *spec.Subject) *scope {
	sc := scope{s: s, v: s.View, family: s.TraitsFor(s.View).Family, hints: order.NewRules(s.View), pace: c.pace(s.View.N)}
	full := sc
	if sc.pace.Run(func() { full.learn(c) }) == "" {
		return &full
	}
	sc.bare = true
	return &sc
}

// learn asks the level and the model.
func (sc *scope) learn(c *Case) {
	sc.pace.Check()
	sc.findOrder(c)
	sc.updates = map[int32][]int32{}
	for x := range int32(sc.v.N) {
		if sc.isUpdate(x) {
			sc.updates[sc.v.Key[x]] = append(sc.updates[sc.v.Key[x]], x)
		}
	}
	for _, ops := range sc.updates {
		order.SortBy(ops, sc.v.Call)
	}
	sc.pace.Check()
	m := sc.s.Likeliest(context.Background(), sc.v)
	sc.registers, sc.elements = newRegisters(m, sc.v), newElements(m, sc.v)
	over := c.Level.Validity.Over
	sc.plain, sc.projects = sc.ordered && over == nil, over == nil
	sc.txns, sc.makers = sc.newTransactions(c, m), sc.newStringUpdates()
	if over != nil && sc.registers != nil {
		wrapped, _ := over(m, sc.v) // nil after an error
		sc.projects = spec.CapabilitiesOf(wrapped).Recent != nil
	}
}

// findOrder collects the hard order. The check has applied the same functions
// without an error; should one fail now, there is less order and a larger core.
func (sc *scope) findOrder(c *Case) {
	sc.pace.Check()
	levelOrder, hints, err := c.Level.OrderWith(sc.v, c.Oracles)
	rules := &order.Rules{Hard: levelOrder}
	sc.ordered = c.Level.Order != nil && err == nil || levelOrder != nil
	switch {
	case sc.ordered:
	case c.Finds != nil || c.Level.Name == "regular-weak" || c.Level.IsEventual():
		rules.Hard = order.RealTime(sc.v, order.Span{})
	default:
		rules.Hard = []order.Source{order.Session(sc.v, nil, false)}
	}
	sc.arbitrated = !sc.ordered && len(c.Oracles) > 0 && consistency.Implies("session", c.Level.Name)
	sc.hints = hints
	sc.findings, sc.hints.Findings = sc.hints.Findings, nil
	sc.hard = append(rules.Hard, sc.hints.Hard...)
	rank := map[Source]int{RealTime: 0, Session: 1, Hinted: 2}
	algo.SortStableFunc(sc.hard, func(a, b order.Source) int { return rank[sourceOf(&a)] - rank[sourceOf(&b)] })
}

func sourceOf(s *order.Source) Source {
	if s.Hint {
		return Hinted
	}
	return Source(s.Name)
}

// reason returns the first source that puts a directly before b, or nil.
func (sc *scope) reason(a, b int32) *order.Source {
	for i := range sc.hard {
		if a != b && sc.hard[i].Precedes(a, b) {
			return &sc.hard[i]
		}
	}
	return nil
}

// precedes reports whether a reason that binds at this level puts a directly before b.
func (sc *scope) precedes(a, b int32) bool {
	why := sc.reason(a, b)
	return why != nil && (!sc.arbitrated || !why.Hint || sc.isUpdate(a) && sc.isUpdate(b))
}

// isUpdate reports whether x may change the state.
func (sc *scope) isUpdate(x int32) bool {
	return sc.v.Read == nil || !sc.v.Read[x] && (sc.v.Idle == nil || !sc.v.Idle[x])
}

func (sc *scope) completed(x int32) bool { return !sc.v.Info[x] }

func (sc *scope) byCall(a, b int32) int {
	return cmp.Or(cmp.Compare(sc.v.Call[a], sc.v.Call[b]), cmp.Compare(sc.v.Ret[a], sc.v.Ret[b]), cmp.Compare(a, b))
}

func (sc *scope) byReturn(a, b int32) int {
	return cmp.Or(cmp.Compare(sc.v.Ret[a], sc.v.Ret[b]), sc.byCall(a, b))
}

// returns lists the completed ones of ops in the order of their returns.
func (sc *scope) returns(ops []int32) []int32 {
	ops = filter(ops, sc.completed)
	algo.Sort32Func(ops, sc.byReturn)
	return ops
}

// subset is the history of ops alone, with those of inFlight pending.
func subset(s *spec.Subject, ops, inFlight []int32) *spec.Subject {
	lost := make([]bool, len(ops))
	for i, x := range ops {
		lost[i] = has(inFlight, x)
	}
	sub := *s
	sub.View = s.Cut(ops, lost)
	v, codes := sub.View, map[int32]int32{}
	v.KeyName = nil // a check pays for every key, also for one without operations
	for i, k := range v.Key {
		if _, ok := codes[k]; !ok {
			codes[k], v.KeyName = int32(len(codes)), append(v.KeyName, s.View.KeyName[k])
		}
		v.Key[i] = codes[k]
	}
	sub.Asks, sub.ID, sub.Where = through(s.Asks, ops), through(s.ID, ops), through(s.Where, ops)
	sub.Text, sub.CallText = through(s.Text, ops), through(s.CallText, ops)
	sub.Refusable, sub.Verb = through(s.Refusable, ops), through(s.Verb, ops)
	if s.NormalForms != nil {
		sub.NormalForms = func(i int32) (in, out history.Value) { return s.NormalForms(ops[i]) }
	}
	sub.Origin = func(i int32) (history.Origin, bool) { return s.Origin(ops[i]) }
	sub.Index = func(i int32) (int64, bool) { return s.Index(ops[i]) }
	return &sub
}

func through[T any](f func(int32) T, ops []int32) func(int32) T {
	if f == nil {
		return nil
	}
	return func(i int32) T { return f(ops[i]) }
}
