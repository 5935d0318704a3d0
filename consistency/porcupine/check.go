package porcupine

// This file decides whether the partitions of a history are linearizable. The functions of
// porcupine.go call checkPartitions, which decides the partitions concurrently. Each goes
// through up to three stages:
//
//  1. firstTry runs the call-order search briefly. That decides most partitions.
//  2. decideWithEngine gives the partition to the full engine, which has faster algorithms for hard
//     cases. The engine continues the search of stage 1 among them.
//  3. If the model panicked in stage 2, decideInCallOrder falls back on the call-order search alone.
//
// The call-order search is the engine's version of Porcupine's algorithm: a depth-first search that tries operations
// in the order of their calls. Its state passes from stage to stage inside a context.Context. A model with an Order
// skips these stages; see order.go. So does a partition with timeouts that expire; see expiry.go.
// The stages are repeated if a step has modified its state; see protection.go.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/internal/question"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

var linearizable, _ = consistency.LookupLevel("linearizable") // a built-in name, so there is no error

// maxMemory is the memory limit in bytes; 0 means the engine's default. Tests lower it.
var maxMemory int64

// errGoexit is the error of a partition whose model called runtime.Goexit, as t.Fatal does.
var errGoexit = errors.New("the model ended its goroutine")

// checkPartitions returns the verdict of a history, and leaves each partition's result in parts. A
// timeout of 0 means none. With verbose, every partition is decided and gets its longest order;
// without it, the first violation ends the check.
//
// All partitions are decided concurrently, so that a hard one cannot hide an illegal one.
func checkPartitions(m Model, parts []partition, timeout time.Duration, verbose bool) CheckResult {
	validateModel(m)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if timeout > 0 {
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	// The zeros mean no limits on time, states and memory. ctx limits the time, and the stages after
	// the first try set their own limit on memory.
	b, end := budget.Start(ctx, 0, 0, 0)
	defer end()
	expired := ctx.Done()
	if verbose {
		// The caller will read every partition, so wait for all goroutines, which stop with ctx too.
		expired = nil
	}

	done := make(chan int, len(parts)) // receives the index of each partition that has ended
	errs := make([]error, len(parts))
	var initial initialWatch
	startConcurrently(len(parts), func(i int) {
		errs[i] = errGoexit // stays if decide never returns
		defer func() { done <- i }()
		errs[i] = parts[i].decide(b.Fork(), &m, &initial, verbose)
	})
	worst := spec.Consistent
	for left := len(parts); left > 0 && (verbose || worst != spec.Violation); left-- {
		select {
		case <-expired:
			return Unknown
		case i := <-done:
			if errs[i] != nil {
				panicf("%s: %v", partitionName(i), errs[i])
			}
			worst = spec.Worse(worst, parts[i].result.Kind)
		}
	}
	switch {
	case !initial.isIntact():
		panicf("%v", errSharedInitialState)
	case worst == spec.Consistent:
		m.confirmPass(parts)
		return Ok
	case worst == spec.Violation:
		return Illegal
	case timeout <= 0:
		// Porcupine never returns Unknown without a timeout, so the caller would mistake it for a verdict.
		panicf("no verdict: the check ran out of memory; partition the history, or set a timeout to get Unknown")
	}
	return Unknown
}

// startConcurrently starts do(0) to do(n-1), so that none has to wait for another to end. It returns at once.
//
// Growing the stack of a new goroutine takes longer than deciding a small partition. So a goroutine that has finished
// one job takes the next. It also starts two more goroutines, which take jobs as soon as a processor is idle, or the
// scheduler preempts a long job.
func startConcurrently(n int, do func(i int)) {
	var started atomic.Int64
	var work func()
	work = func() {
		i := int(started.Add(1)) - 1
		if i+1 < n {
			go work()
			go work()
		}
		if i < n {
			growStack(i)
		}
		for ; i < n; i = int(started.Add(1)) - 1 {
			do(i)
		}
	}
	go work()
}

// growStack gives a new goroutine the 8 KB of stack that a first try needs. The runtime would otherwise double the stack
// twice during the search, and each time adjust all its frames, which is a large part of a short check. The argument and
// the result only keep the compiler from dropping the array.
//
//go:noinline
func growStack(i int) byte {
	var room [4 << 10]byte
	return room[i%len(room)]
}

// validateModel panics if the fields of m do not describe a model.
func validateModel(m Model) {
	if m.Init == nil || m.Step == nil && m.StepContext == nil {
		panicf("the model needs Init, and Step or StepContext")
	}
	if err := remark.ValidateAllowed(m.Allow); err != nil {
		panicf("%s", inOwnTerms(err.Error()))
	}
	if m.PendingExpires < 0 {
		panicf("PendingExpires is %d; it must be positive, or 0 for no limit", m.PendingExpires)
	}
	// Like names the kind of object, such as "queue", and Items gives the elements that an operation adds and
	// returns. Only the engine uses them. Check them now, or an easy history would hide a mistake.
	if m.Like != "" || m.Items != nil {
		if _, err := newSubject(m, &engineHistory{}); err != nil {
			panicf("%v", err)
		}
	}
}

// decide sets p.result and, for a verbose check, p.longest. An error means that the model failed.
func (p *partition) decide(b budget.Budget, m *Model, initial *initialWatch, verbose bool) (err error) {
	defer p.recoverModelPanic(&err)
	first := m.ownInitialState()
	initial.begin(m, first)
	var try *firstTry
	if m.Order == nil && !m.limits(*p) {
		try = p.firstTry(b, m, first)
		if !p.firstTryStands(b.Context(), m, &try.trail) {
			try.recycle()
			try = nil
		} else if p.isDecidedByFirstTry(m, verbose) {
			try.recycle()
			return nil
		}
	}
	return p.decideWithProtection(b, m, initial, try, verbose)
}

// isDecidedByFirstTry reports whether p.result, which the first try has set, is all that the check needs.
func (p *partition) isDecidedByFirstTry(m *Model, verbose bool) bool {
	isFinalPass := p.result.Kind == spec.Consistent && question.AllowsPlainSearch()
	return isFinalPass || p.result.Kind == spec.Violation && !m.explainsByFastPath(verbose)
}

// explainsByFastPath reports whether to ask the engine about a violation that is known already. A fast path finds the few
// operations that show it.
func (m *Model) explainsByFastPath(verbose bool) bool { return verbose && m.Like != "" }

// decideInStages is decide for a model whose states are protected. It continues the first try, or begins one if try is
// nil.
func (p *partition) decideInStages(b budget.Budget, m *Model, try *firstTry, verbose bool) (err error) {
	defer p.recoverModelPanic(&err)
	if m.Order != nil {
		return p.decideWithOrder(b.Context(), m, verbose)
	}
	if m.limits(*p) { // the call-order search would let a timeout take effect at any time
		return p.decideWithoutFirstTry(b.Context(), m, verbose, anyOperation)
	}
	if try == nil {
		try = p.firstTry(b, m, m.Init())
	}
	if p.isDecidedByFirstTry(m, verbose) {
		try.recycle()
		return nil
	}
	try.trail.model = m // the search goes on with protected states
	explain := m.explainsByFastPath(verbose)
	firstResult := p.result
	withSearch := try.search.HandOver(b.Context())
	ctx := withSearch
	// A search that has ended cannot be continued. Nor can one whose steps differ from the engine's; see optionalStep.
	if firstResult.Kind == spec.Consistent || m.stepsSets() {
		ctx = b.Context()
	}
	if err := p.decideWithEngine(ctx, m, explain, anyOperation); err != nil {
		return p.decideInCallOrder(b, m, err)
	}
	if firstResult.Kind == spec.Violation && p.result.Kind == spec.Unknown {
		p.result = firstResult // only the explanation ran out of time
	}
	if verbose && p.result.Kind != spec.Consistent && firstResult.Kind != spec.Consistent {
		p.findLongestOrder(b.Context(), withSearch, m)
	}
	return nil
}

// findLongestOrder sets p.longest for a partition that has not passed, by continuing the call-order search that
// withSearch carries. If that search ends, its longest order shows where a violation is. Otherwise the engine is asked to
// explain the violation, which takes several further checks.
func (p *partition) findLongestOrder(ctx, withSearch context.Context, m *Model) {
	var timeout time.Duration
	if deadline, ok := ctx.Deadline(); ok {
		timeout = time.Until(deadline) / 2 // the other half is for the explanation
	}
	search := resumeFirstTry(withSearch, timeout, maxStepsForLongestOrder)
	if search.Kind == spec.Unknown && p.result.Kind == spec.Violation && p.result.Explain == nil {
		again := partition{ops: p.ops, globalPosition: p.globalPosition}
		// The verdict stands if this check fails or runs out of time.
		if err := again.decideWithEngine(ctx, m, true, anyOperation); err == nil && again.result.Kind == spec.Violation {
			p.result = again.result
		}
	}
	if search.Budget == budget.Time {
		search = resumeFirstTry(withSearch, 0, maxStepsForLongestOrder)
	}
	p.longest = search.Deepest
}

// maxStepsForLongestOrder bounds the steps of the model that are spent on finding a partition's
// longest legal order after its verdict is known. With a simple model they take about a second. Tests lower it.
var maxStepsForLongestOrder int64 = 2_000_000

// resumeFirstTry continues the call-order search that ctx carries, for about so many more steps of
// the model, and at most for timeout. For both, 0 means no limit.
func resumeFirstTry(ctx context.Context, timeout time.Duration, steps int64) engine.Result {
	b, end := budget.Start(ctx, timeout, 0, cmp.Or(maxMemory, consistency.DefaultMemory())) // no limit on states
	defer end()
	return engine.ResumeFirstTry(ctx, b, steps)
}

// setResult stores a result of the call-order search in p.
func (p *partition) setResult(r engine.Result) {
	// Engine names the algorithm that decided, and States counts the states that it visited.
	p.result = spec.Part{Kind: r.Kind, Ops: len(p.ops), Engine: "search", States: r.States, Witness: r.Witness}
	if r.Kind == spec.Violation {
		p.result.Proof = &spec.Proof{Kind: spec.ProofExhausted} // the only evidence is that every order was tried
	}
	p.longest = r.Deepest
}

// decideWithoutFirstTry decides a partition about which the call-order search cannot be asked. eligible is as for
// markPending.
func (p *partition) decideWithoutFirstTry(
	ctx context.Context, m *Model, explain bool, eligible func(op int32) bool,
) error {
	err := p.decideWithEngine(ctx, m, explain, eligible)
	if err == nil || m.Like != "" {
		return err
	}
	// The model has panicked, perhaps in a state that no legal order reaches. The plain search visits no such state.
	p.engine = "wing-gong"
	return p.decideWithEngine(ctx, m, explain, func(int32) bool { return false })
}

// decideWithEngine sets p.result by the full engine. Eligible operations that seem to have timed out are treated as
// pending. After a pass, completeWitness tries to append those that the witness left out. If the model refuses
// some, the check is repeated with these as completed operations; pending.go explains why the verdict is the same.
func (p *partition) decideWithEngine(ctx context.Context, m *Model, explain bool, eligible func(op int32) bool) error {
	h, _ := newHistory([]partition{*p})
	markPending(ctx, m, h, eligible)
	m.applyLimit(h, *p)
	for {
		err := p.checkWithEngine(ctx, m, h, explain)
		if err != nil || p.result.Kind == spec.Violation || p.result.Kind == spec.Unknown {
			return err
		}
		if m.Order != nil && h.Header.PendingExpires == 0 {
			if all := withEarlyTimeouts(ctx, m, h, p.result.Witness); all != nil {
				p.result.Witness = all
			}
		}
		witness, complete := completeWitness(ctx, m, h, p.result.Witness)
		p.result.Witness = witness
		if complete {
			p.result.Kind = spec.Consistent // the engine says Vacuous if all operations were pending
			return nil
		}
	}
}

// checkWithEngine runs the engine once on h, which is the history of p, and sets p.result.
func (p *partition) checkWithEngine(ctx context.Context, m *Model, h *engineHistory, explain bool) error {
	s, err := newSubject(*m, h)
	if err != nil {
		return err
	}
	s.Where = p.describeOperation // names an operation in the engine's errors
	options := consistency.Options{
		Timeout:   -1, // none, apart from the deadline of ctx
		MaxMemory: maxMemory,
		Mute:      !explain,
		Oracles:   p.oracles,
		Engine:    p.engine,
	}
	verdict, err := consistency.CheckSubject(ctx, s, linearizable, options)
	if err != nil {
		return err
	}
	p.result = verdict.Parts[0] // h has one key
	if m.asksMoreThanPorcupine() {
		p.remarks = verdict.Remarks
	}
	return nil
}

// decideInCallOrder decides a partition on which the engine failed with engineErr, usually because
// the model panicked. The engine tries steps that Porcupine may never reach, and a model that works with
// Porcupine must work here, so the call-order search has the final say. If the model panics in that
// search too, the panic goes to the caller. If the search reaches no verdict, engineErr is returned.
func (p *partition) decideInCallOrder(b budget.Budget, m *Model, engineErr error) error {
	if m.Like != "" {
		// The error may say that the object is not what Like claims. Besides, such a model relies on a
		// fast path, and the search might never end.
		return engineErr
	}
	// The panic may have interrupted the first try in the middle of a step, so the search starts again.
	result := resumeFirstTry(p.firstTry(b, m, m.Init()).search.HandOver(b.Context()), 0, 0)
	if result.Kind == spec.Unknown {
		return engineErr
	}
	p.setResult(result)
	return nil
}

// recoverModelPanic, when deferred, turns a panic of the model into an error in *err.
func (p *partition) recoverModelPanic(err *error) {
	switch cause := recover().(type) {
	case nil:
	case *spec.StepError:
		*err = fmt.Errorf("%s: %w", p.describeOperation(cause.Op), cause)
	default:
		*err = fmt.Errorf("the model failed: %v", cause)
	}
}

// describeOperation names operation i of p in an error message.
func (p *partition) describeOperation(i int32) string {
	return fmt.Sprintf("operation %d (client %d, %.200s)", i, p.ops[i].ClientId, plainText(p.ops[i].Input))
}

// checkVerbose is a verbose checkPartitions that also returns the details.
func checkVerbose(m Model, parts []partition, timeout time.Duration) (CheckResult, LinearizationInfo) {
	result := checkPartitions(m, parts, timeout, true)
	return result, newInfo(m, parts, timeout)
}
