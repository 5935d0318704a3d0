package anomaly

import (
	"cmp"
	"context"
	"slices"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/traits"
)

// Case is a checked history. Only Subject is required; every other field makes
// explanations better. A Case is not safe for concurrent use.
type Case struct {
	Subject *spec.Subject
	Level   consistency.Level
	Oracles []order.Oracle
	Recording
	// MaxWork, if positive, limits the work of all explanations together, in units of roughly a microsecond.
	// Those that would need more only say where the check got stuck.
	MaxWork int

	worked  int           // towards MaxWork
	budget  budget.Budget // of the current explanation
	whole   *scope
	keys    map[string][]int32 // positions in the Subject's View
	revived *spec.Subject
	reads   *readAges // see measureReads
	start   string    // see initialAdvice
	// hardWithoutHints is what HardWithoutHints reports.
	hardWithoutHints bool
	diagnoses        int // how many stories have come from diagnose
}

// Recording is what a history holds beyond its Subject.
type Recording struct {
	About *history.About // for the faults and the initial value
	// Revive returns the same history with its failed operations pending. It is
	// called at most once, to find a failed write that took effect.
	Revive func() (*spec.Subject, error)
	// Excerpt returns the history as if it had only these operations, with those of inFlight
	// pending. Both are ascending indexes into the history.
	Excerpt func(ops, inFlight []int32) (*spec.Subject, error)
	// Returned is when the operation with this index returned, also if it failed.
	Returned func(i int) int64
	// Failure is the recorded error of the operation with this index, or "".
	Failure func(i int) string
	// Finds stands in for Level where an analysis decided. It reports whether the
	// operations (indexes into the history) show the first finding of the key,
	// and nothing that the whole history does not show.
	Finds func(key string, ops []int32) bool
	// Involved lists the operations that this finding names, failed ones included,
	// and others that it needs to stand alone. Both are indexes into the history.
	Involved func(key string) (named, support []int)
	// Restart checks the whole history from another initial value, or from an unknown
	// one if that is Absent, and returns the flag that says so. checked is false if the
	// model does not take the value.
	Restart func(ctx context.Context, initial history.Value) (flag string, passes, checked bool)
	// Allowance limits the further checks of the whole history, such as those at weaker levels.
	Allowance allowance.Allowance

	_ struct{}
}

// Explain explains a part of the verdict that is a violation. If ctx ends, or the
// memory of the check that it comes from runs out, it returns what it knows by then.
func (c *Case) Explain(ctx context.Context, p *spec.Part) *Anomaly {
	b, end := budget.Start(traits.WithOptionalSteps(ctx), 0, 0, 0)
	defer end()
	e := c.newExplainer(b, p)
	s := e.tellWithinLimit(p)
	if s.anyStart || s.pointsToRecordedOperation() || s.holdsFromAnyStart() {
		c.Restart = nil // it would be in vain, or mislead
	}
	if advice := c.initialAdvice(s); advice != "" {
		s.advice, s.doubt = append(s.advice, advice), ""
	}
	a := e.write(s)
	a.Advice = append(a.Advice, e.earlyStops(a)...)
	return a
}

// earlyStops returns a sentence for each search that might have improved a with more effort.
func (e *explainer) earlyStops(a *Anomaly) (sentences []string) {
	if e.mayHaveMoreSevere {
		sentences = append(sentences,
			"The search for a more severe anomaly stopped early; use --anomalies to list all kinds.")
	}
	// A core that is drawn in full is small enough. Of one that is the whole history, a.Omitted says the same.
	if e.mayHaveSmallerCore && a.Omitted != "" && !e.core.whole {
		sentences = append(sentences, "The search for a smaller counterexample stopped early.")
	}
	return sentences
}

// explainer explains one part. Operations are positions in the scope.
type explainer struct {
	*scope
	c     *Case
	ctx   context.Context
	part  *spec.Part
	key   string
	proof spec.Proof
	stuck int32   // where the search stopped; -1: not known
	pool  []int32 // the operations of the part
	work  int     // what is left of maxWork
	core  core
	flaw  *txn.Flaw // of transactions: the one that is being told

	// These say that a search stopped early: for a more severe anomaly, and for a smaller core.
	mayHaveMoreSevere, mayHaveSmallerCore bool
	// reliesOnHints says that a check of a core is either decided at once or hopeless; see findRelianceOnHints.
	reliesOnHints bool
	hasDiagnosed  bool
}

func (c *Case) newExplainer(b budget.Budget, p *spec.Part) *explainer {
	c.budget = b
	e := &explainer{c: c, ctx: b.Context(), part: p, key: cmp.Or(p.Key, p.Culprit), stuck: -1, work: maxWork}
	e.pool = c.ofOneModel(c.partOps(e.key, p.Ops), p)
	if c.Finds != nil && slices.Contains(c.Subject.View.KeyName, "") {
		e.pool = c.Subject.View.Positions() // an operation without a key may concern any
	}
	local := func(x int32) int32 { return x }
	if ops := e.pool; len(ops) < c.Subject.View.N && len(c.Oracles) == 0 { // an oracle may need other keys
		e.scope = c.newScope(subset(c.Subject, ops, nil))
		e.pool = e.v.Positions()
		local = func(x int32) int32 { return position(ops, x) }
	} else {
		if c.whole == nil || c.whole.bare {
			c.whole = c.newScope(c.Subject)
		}
		e.scope, c.whole.pace = c.whole, c.pace(c.whole.v.N)
	}
	if p.Proof != nil {
		e.proof = *p.Proof
		e.proof.Ops, e.proof.Cycle = slices.Clone(p.Proof.Ops), slices.Clone(p.Proof.Cycle)
		e.proof.Steps, e.proof.Hinted = nil, nil
		e.proof.Translate(local)
	}
	if p.Explain != nil {
		e.stuck = local(p.Explain.Op)
	}
	e.findRelianceOnHints()
	return e
}

// partOps lists the operations of a part with this key and this many operations.
func (c *Case) partOps(key string, count int) []int32 {
	v := c.Subject.View
	if len(v.KeyName) < 2 || key == "" && count >= v.N {
		return v.Positions()
	}
	if c.keys == nil {
		c.keys = map[string][]int32{}
		for code, ops := range v.Keys() {
			c.keys[v.KeyName[code]] = ops
		}
	}
	if ops, ok := c.keys[key]; ok {
		return ops
	}
	return v.Positions()
}

// tell finds the core, and the first pattern that it fits.
func (e *explainer) tell() (s *story) {
	e.core = core{ops: e.pool, seeds: e.suspects(), whole: true}
	defer func() {
		// A model may fail in a state that only a part of the history leads to.
		if r := recover(); r != nil {
			if _, ok := r.(*spec.StepError); !ok {
				panic(r)
			}
			s = e.unnamed()
		}
	}()
	if s = cmp.Or(e.wrongPosition(), e.staleFinding(), e.staleByHints(), e.convergence()); s != nil {
		return s
	}
	switch {
	case e.c.Finds != nil && e.proof.Finding != nil:
		return e.finding()
	case e.proof.Kind == spec.ProofHints || e.proof.Kind == spec.ProofCycle:
		return e.contradiction()
	case e.proof.Finding != nil:
		return e.revisionViolation()
	case e.bare:
		return e.unnamed()
	}
	if !e.suitsPatterns() {
		if s = e.diagnose(); s != nil {
			return s
		}
	}
	complete := func(s *story) *story {
		if s == nil {
			return nil
		}
		e.supportOracles()
		return e.withLosses(s)
	}
	if s = e.triedEveryCommitOrder(); s != nil {
		return e.simplestOnCounters(s)
	}
	s = complete(e.transactions())
	if s = cmp.Or(complete(e.moreSevere(s)), s); s != nil {
		return e.simplestOnCounters(s)
	}
	if s = cmp.Or(e.namedAtSearchStop(), e.manySums()); s != nil {
		e.supportOracles()
		return s
	}
	e.reduce()
	for _, pattern := range []func() *story{e.unwritten, e.duplicate, e.sameVersion, e.overwritten, e.disagreement, e.cycle, e.proofSteps, e.replayed} {
		if e.pace.Stopped() && len(e.core.ops) > ownCore {
			return e.unnamed()
		}
		if s = pattern(); s != nil {
			break
		}
	}
	if s == nil || s.name == Impossible {
		s = cmp.Or(e.sums(), s)
	}
	if s == nil || s.name == Impossible && e.isCustom() {
		if diagnosed := e.diagnose(); diagnosed != nil {
			return diagnosed
		}
	}
	if s == nil {
		s = e.unnamed()
	}
	s = e.withLosses(e.retellAsBeyondBound(s))
	e.include(s.ops)
	if len(e.core.ops) <= MaxOps/2 { // quicker to draw than to explain away
		s.ops = append(without(e.shown(nil), union(s.ops)), s.ops...)
	}
	e.supportOracles()
	return s
}

// suspects are the operations that the engine named.
func (e *explainer) suspects() []int32 {
	ops := append(slices.Clone(e.proof.Ops), e.stuck)
	for _, edge := range e.proof.Cycle {
		ops = append(ops, edge.From)
	}
	return filter(union(ops), func(x int32) bool { return x >= 0 })
}
