package strategy

// This file decides keys in parallel. If the check takes turns with those of other levels (stronger.go), so do its
// keys: each undecided key gets a turn in every round, and the check can pause between two rounds.
//
// Neither the outcome nor the counted work depends on the number of workers. Each key has its own limit of states, and
// its own meter. A key that runs out of memory beside others is decided again at the end, alone. With
// Options.FailFast, every key after the first violation in key order is reported as skipped, even if a worker had
// already decided it.

import (
	"slices"
	"sync"
	"sync/atomic"

	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/coroutine"
)

// keyPool decides all keys of a checker.
type keyPool struct {
	checker *checker
	keys    []keyCheck
	parts   []spec.Part // by key: the verdict
	// needsOneViolation says that any key's violation answers the question, so no paused key is resumed after one.
	needsOneViolation bool
	hasViolation      bool
}

// keyCheck is the check of one key.
type keyCheck struct {
	task
	budget   budget.Budget
	search   *budget.Search // nil unless the check is paused
	err      error
	hasEnded bool
	lastWork int64 // of its latest turn
}

// decideKeys returns a verdict for each key. It searches only the keys for which no order is known. If some keys end in
// an error, it returns that of the first.
func (c *checker) decideKeys(needsOneViolation bool) ([]spec.Part, error) {
	keys := c.question.Keys()
	p := &keyPool{checker: c, keys: make([]keyCheck, len(keys)), parts: make([]spec.Part, len(keys)), needsOneViolation: needsOneViolation}
	c.progress.parts.Store(int64(len(keys))) // for reports while the check runs
	orders := c.passEasyKeys()
	together := []spec.Attempt{{Decider: "easy-keys", Kind: spec.Consistent}}
	var open []int
	for i, key := range keys {
		p.keys[i].task = task{key: key.Name, keep: key.Ops}
		if orders != nil && len(orders[i]) > 0 {
			p.parts[i] = spec.Part{Key: key.Name, Kind: spec.Consistent, Ops: len(key.Ops), Engine: "search", Plan: together, Witness: orders[i]}
			c.progress.done.Add(1)
		} else {
			open = append(open, i)
		}
	}
	workers := max(1, min(c.opts.Workers, len(keys)))
	sharesMemory := workers > 1 || len(open) > 1 && c.budget.TakesTurns() // paused keys keep their memory
	p.inRounds(open, workers)
	skip := false
	for i := range p.keys {
		key := &p.keys[i]
		if skip {
			p.parts[i] = spec.Part{
				Key:     key.key,
				Ops:     len(key.keep),
				Kind:    spec.Unknown,
				Skipped: true,
				Reason:  "not checked: stopped at the first violation",
			}
			continue
		}
		if sharesMemory && p.parts[i].Budget == budget.Memory && !p.isAnswered() {
			key.hasEnded = false
			c.progress.done.Add(-1)
			p.inRounds([]int{i}, 1)
		}
		if key.err != nil {
			return nil, key.err
		}
		skip = p.endsCheck(i)
	}
	return p.parts, nil
}

// isAnswered reports whether the keys without a verdict need none.
func (p *keyPool) isAnswered() bool {
	return p.needsOneViolation && p.checker.budget.TakesTurns() && p.hasViolation
}

// endsCheck reports whether key i has ended so that the later keys are not wanted.
func (p *keyPool) endsCheck(i int) bool {
	key := &p.keys[i]
	return key.hasEnded && (key.err != nil || p.checker.opts.FailFast && p.parts[i].Kind == spec.Violation)
}

// inRounds gives turns to the open keys, which are in ascending order, until all have ended or are not wanted.
func (p *keyPool) inRounds(open []int, workers int) {
	b := p.checker.budget
	defer func() { // keys are left if the question is answered, or if the model panics in earlierPass
		for _, i := range open {
			p.cancel(i)
		}
	}()
	for round := 0; ; round++ {
		open = slices.DeleteFunc(open, p.takeEarlierPass)
		p.runRound(open, workers, round)
		if last := slices.IndexFunc(open, p.endsCheck); last >= 0 {
			for _, i := range open[last+1:] {
				b.Charge(-p.keys[i].lastWork) // whether a worker came to this key was a matter of chance
				p.cancel(i)
			}
			open = open[:last+1]
		}
		for _, i := range open {
			if passes := p.checker.keyPasses; passes != nil && p.keys[i].hasEnded && p.parts[i].Kind == spec.Consistent {
				passes[i] = new(p.parts[i])
			}
			p.hasViolation = p.hasViolation || p.parts[i].Kind == spec.Violation
		}
		open = slices.DeleteFunc(open, func(i int) bool { return p.keys[i].hasEnded })
		if len(open) == 0 || p.isAnswered() {
			return
		}
		placed := p.checker.view.N
		for _, i := range open {
			ops := len(p.keys[i].keep)
			placed -= ops - p.keys[i].search.Placed(ops)
		}
		b.Advance(placed, p.checker.view.N)
		b.Pause()
	}
}

// takeEarlierPass is asked before each turn of key i. If that has an earlier pass, it ends its check with it.
func (p *keyPool) takeEarlierPass(i int) bool {
	pass := p.checker.earlierPass(i)
	if pass != nil {
		if p.keys[i].search == nil { // otherwise it counts as done when it is cancelled
			p.checker.progress.done.Add(1)
		}
		p.cancel(i)
		p.parts[i] = *pass
		p.keys[i].err = nil
	}
	return pass != nil
}

// cancel ends the check of key i if it is paused. Its work for that is not charged.
func (p *keyPool) cancel(i int) {
	if key := &p.keys[i]; key.search != nil {
		var wg sync.WaitGroup
		wg.Go(key.search.Cancel) // see runRound
		wg.Wait()
		key.search = nil
	}
}

// runRound gives each of the open keys one turn. Keys are taken in order, so if one ends the check, all before it have
// still had their turn.
func (p *keyPool) runRound(open []int, workers, round int) {
	for _, i := range open {
		p.keys[i].lastWork = 0
	}
	var next atomic.Int64
	work := func() {
		for at := int(next.Add(1)) - 1; at < len(open); at = int(next.Add(1)) - 1 {
			p.giveTurn(open[at], workers, round)
			if p.endsCheck(open[at]) {
				next.Store(int64(len(open)))
			}
		}
	}
	var wg sync.WaitGroup
	for range min(workers, len(open)) - 1 {
		wg.Go(work)
	}
	// Any worker may resume a paused key. Go forbids that if a coroutine was begun on a locked thread, and the caller's
	// may be one.
	if p.checker.budget.TakesTurns() {
		wg.Go(work)
	} else {
		work()
	}
	wg.Wait()
}

// giveTurn begins or resumes the check of key i. Unless the checker takes turns, it runs to its end.
func (p *keyPool) giveTurn(i, workers, round int) {
	c := p.checker
	key := &p.keys[i]
	run := func() {
		o, err := c.decide(key.budget, key.task)
		p.parts[i] = o.Part
		key.err = err
		key.hasEnded = true
		c.progress.done.Add(1)
	}
	if key.search == nil {
		key.budget = c.budget.Divide(workers).Fork() // Divide gives each worker an equal part of the memory
		if c.budget.TakesTurns() {
			key.search = key.budget.NewSearch(run)
		}
	}
	hasReturned := false
	defer func() {
		if !hasReturned {
			key.err = coroutine.ErrGoexit
			key.hasEnded = true
			key.search = nil
		}
	}()
	workBefore := key.budget.Work()
	key.budget.Settle()
	if key.search == nil {
		run()
	} else if key.search.Resume(plan.TurnLength(key.budget, len(key.keep), round)) {
		key.search = nil
	}
	hasReturned = true
	key.budget.Settle()
	key.lastWork = key.budget.Work() - workBefore
}
