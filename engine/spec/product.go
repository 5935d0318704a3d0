package spec

// This file supports histories whose keys follow different models, such as a queue and a counter. Product combines
// one Machine for each model, called a factor, into a Machine for the whole View. A state of the product is still
// the state of one key, and its number also says which factor it belongs to.

import (
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// Product returns a Machine for v whose keys follow different models. model returns a number that identifies the
// model of an operation, and machine makes that model's Machine for a Slice of v. All operations of a key must
// have the same model.
func Product(v *history.View, model func(op int32) int, machine func(model int, part *history.View) Machine) Machine {
	p := &product{view: v, factorOf: make([]int32, len(v.KeyName)), positionIn: make([]int32, v.N)}
	// factor maps the number of a model to the index of its factor, and members lists the operations of each
	// factor.
	factor := map[int]int32{}
	var members [][]int32
	for op := range int32(v.N) {
		f, isNew := algo.Number(factor, model(op))
		if isNew {
			members = append(members, nil)
		}
		p.factorOf[v.Key[op]] = f
		p.positionIn[op] = int32(len(members[f]))
		members[f] = append(members[f], op)
	}
	branches := false
	for _, ops := range members {
		m := machine(model(ops[0]), v.Slice(ops))
		p.factors = append(p.factors, m)
		branches = branches || CapabilitiesOf(m).Nondeterministic != nil
	}
	p.factorCount = int32(len(p.factors))
	if branches {
		return branchingProduct{p}
	}
	return p
}

// product is the Machine that Product returns. State s of factor f has the number s*factorCount + f, and classes
// are numbered likewise.
type product struct {
	view        *history.View
	factors     []Machine
	factorCount int32
	// factorOf has the factor of each key, by its code.
	factorOf []int32
	// positionIn has, by operation, its position in its factor's View.
	positionIn []int32
}

func (p *product) Init(key int32) int32 {
	f := p.factorOf[key]
	return p.factors[f].Init(key)*p.factorCount + f
}

func (p *product) Step(state, op int32) (int32, bool) {
	defer renumberStepError(op)
	next, ok := p.factors[state%p.factorCount].Step(state/p.factorCount, p.positionIn[op])
	return next*p.factorCount + state%p.factorCount, ok
}

func (p *product) Class(op int32) int32 {
	f := p.factorOf[p.view.Key[op]]
	return ClassOf(p.factors[f], p.positionIn[op])*p.factorCount + f
}

func (p *product) Describe(state int32) string {
	return DescribeState(p.factors[state%p.factorCount], state/p.factorCount)
}

// Why implements Explainer: it says why op is illegal in state.
func (p *product) Why(state, op int32) string {
	defer renumberStepError(op)
	return WhyRefused(p.factors[state%p.factorCount], state/p.factorCount, p.positionIn[op])
}

func (p *product) Bytes() (n int64) {
	for _, m := range p.factors {
		n += BytesOf(m)
	}
	return n
}

// allowInterrupts makes every factor Interruptible: it stops calling its model once the budget has run out.
func (p *product) allowInterrupts() {
	for _, m := range p.factors {
		Interruptible(m)
	}
}

// renumberStepError must be deferred. A machine reports a panic of its model as a StepError, which names the
// operation. If a factor does, this replaces the operation's position in the factor's View by op, the position in
// the product's View.
func renumberStepError(op int32) {
	if r := recover(); r != nil {
		if e, ok := r.(*StepError); ok {
			e.Op = op
		}
		panic(r)
	}
}

// branchingProduct is a product of which some factor is Nondeterministic.
type branchingProduct struct{ *product }

func (p branchingProduct) Steps(state, op int32) (all []int32) {
	defer renumberStepError(op)
	if m, branches := p.factors[state%p.factorCount].(Nondeterministic); branches {
		for _, next := range m.Steps(state/p.factorCount, p.positionIn[op]) {
			all = append(all, next*p.factorCount+state%p.factorCount)
		}
	} else if next, ok := p.Step(state, op); ok {
		all = append(all, next)
	}
	return all
}

// ModelFor returns the name of the model of the operations of v, which is s.View or a Slice of it. ModelOf, like
// TraitsOf below, is set only if the keys have different models.
func (s *Subject) ModelFor(v *history.View) string {
	if s.ModelOf != nil {
		return s.ModelOf(v)
	}
	return s.Model
}

// TraitsFor returns the traits of the model of v's operations. Traits are optional facts about a model, which
// explanations and the check of a growing history (--follow) use. It returns the zero value if v has several
// models.
func (s *Subject) TraitsFor(v *history.View) traits.Of {
	if s.TraitsOf != nil {
		return s.TraitsOf(v)
	}
	return s.Traits
}
