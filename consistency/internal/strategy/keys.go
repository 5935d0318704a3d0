package strategy

// This file decides the keys of a history one by one, with a pool of workers. That gives the verdict if the
// history can be split by key (the strategy "keys"), and is the first step if it cannot (together.go).
//
// The outcome does not depend on the number of workers. Each key has its own limit of states. A key that exceeds
// its worker's part of the memory is decided again at the end, alone. With Options.FailFast, every key after the
// first violation in key order is reported as skipped, even if a worker had already decided it.

import (
	"sync"
	"sync/atomic"

	"pinyon/consistency/internal/question"
	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// tasks returns a subhistory for each key of the question.
func (c *checker) tasks() []task {
	return algo.Map(c.question.Keys(), func(key question.Key) task { return task{key: key.Name, keep: key.Ops} })
}

// decidesKeysApart reports whether each key gets a verdict of its own. Options.NoSplit asks for one verdict for
// all.
func (c *checker) decidesKeysApart() bool { return c.oneOrder() && c.split && !c.opts.NoSplit }

// byKeys is the strategy "keys".
func (c *checker) byKeys() (plan.Outcome, error) {
	parts, err := c.decideKeys()
	return splitOutcome(parts), err
}

// decideKeys returns a verdict for each key. It searches only the keys for which no order is known yet.
func (c *checker) decideKeys() ([]spec.Part, error) {
	tasks := c.tasks()
	if c.keyPasses == nil && c.opts.Stricter == nil { // no key can have an earlier pass
		return c.decideInParallel(tasks)
	}
	parts := make([]spec.Part, len(tasks))
	var open []task
	var indexes []int // of the open tasks, in tasks
	for i, t := range tasks {
		if passed := c.earlierPass(i); passed != nil {
			parts[i] = *passed
			continue
		}
		open = append(open, t)
		indexes = append(indexes, i)
	}
	decided, err := c.decideInParallel(open)
	for j := range decided {
		parts[indexes[j]] = decided[j]
		if c.keyPasses != nil && decided[j].Kind == spec.Consistent {
			c.keyPasses[indexes[j]] = &decided[j]
		}
	}
	return parts, err
}

// earlierPass returns a pass of task i from an earlier turn of the levels, or from Options.Stricter. It returns nil if
// there is none.
func (c *checker) earlierPass(i int) *spec.Part {
	var part *spec.Part
	switch stricter := c.opts.Stricter; {
	case c.keyPasses != nil && c.keyPasses[i] != nil:
		part = c.keyPasses[i]
	// With one key, the verdict has other positions than the checker.
	case stricter != nil && stricter.Split && !c.opts.HasOnlyKey && len(stricter.Parts) == len(c.question.Keys()):
		part = &stricter.Parts[i]
	}
	if part == nil || part.Kind != spec.Consistent {
		return nil
	}
	// Another level or other oracles may place the reads differently, and then the order is of no use here.
	sub := c.question.Subhistory(c.question.Keys()[i].Ops)
	if ops, ok := sub.Positions(part.Witness); !ok || sub.TestOrder(c.budget, ops) != nil {
		return nil
	}
	return part
}

// splitOutcome returns the outcome of a history that was split into keys with these verdicts.
func splitOutcome(parts []spec.Part) plan.Outcome {
	return plan.Outcome{Part: spec.Part{Kind: question.WorstVerdict(parts)}, Keys: parts}
}

// decideInParallel returns a verdict for each task. If some tasks end in an error, it returns that of the first.
func (c *checker) decideInParallel(tasks []task) ([]spec.Part, error) {
	workers := max(1, min(c.opts.Workers, len(tasks)))
	parts := make([]spec.Part, len(tasks))
	errs := make([]error, len(tasks))
	decide := func(b budget.Budget, i int) (stop bool) {
		b = b.Fork()
		o, err := c.decide(b, tasks[i])
		b.Settle()
		parts[i] = o.Part
		errs[i] = err
		return err != nil || c.opts.FailFast && o.Kind == spec.Violation
	}
	// next is the index of the next task to take. Tasks are taken in order, so when one stops the workers, all
	// before it are still decided.
	var next atomic.Int64
	// progress counts the tasks, and those that are done, for reports while the check runs.
	c.progress.parts.Store(int64(len(tasks)))
	work := func() {
		for i := int(next.Add(1)) - 1; i < len(tasks); i = int(next.Add(1)) - 1 {
			// Divide gives each worker an equal part of the memory.
			if decide(c.budget.Divide(workers), i) {
				next.Store(int64(len(tasks)))
			}
			c.progress.done.Add(1)
		}
	}
	var wg sync.WaitGroup
	for range workers - 1 {
		wg.Go(work)
	}
	work()
	wg.Wait()
	skip := false
	for i := range parts {
		if skip {
			parts[i] = spec.Part{
				Key:     tasks[i].key,
				Ops:     len(tasks[i].keep),
				Kind:    spec.Unknown,
				Skipped: true,
				Reason:  "not checked: stopped at the first violation",
			}
			continue
		}
		if workers > 1 && parts[i].Budget == budget.Memory {
			decide(c.budget, i)
		}
		if errs[i] != nil {
			return nil, errs[i]
		}
		skip = c.opts.FailFast && parts[i].Kind == spec.Violation
	}
	return parts, nil
}
