package recorder

// This file generates random transactions for the stress tester, and turns them into Steps. A transaction is a list
// of micro-operations (MicroOp, in transaction.go), each with a verb: "r" (read), "w" (write), "delete", "scan",
// "append", or "list" for a read of a list. It is recorded as one operation. Purely random transactions seldom show
// an isolation anomaly, so many are given the shapes that the well-known anomalies need.
//
// A Generator's keys are the numbers 1 to g.keys, and g.Key is a random one. g.keys may grow up to g.maxKeys.
// NewValue(key) returns the next unused value, 1, 2 and so on, and notes that it goes to that key; g.lastValue is
// the latest. The Key of a scan is its range, made by RangeOf(from, to, prefix, limit, reverse). transactionOp and
// transactionOutput make the recorded input and output of a list of steps.

import (
	"errors"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// A GeneratedMicroOp is a step of a transaction that the stress tester has generated.
type GeneratedMicroOp struct {
	MicroOp
	// These are the numbers from which FromNumber makes the typed key (First) and value. A scan covers the keys
	// from First up to but excluding End, and returns at most Limit rows unless that is 0.
	First, End, ValueNumber, Limit int
	// Run makes the step on a transaction, or on the store itself. Package pinyon sets it, since it knows the
	// types.
	Run func(on any) (read history.Value, err error)
}

// MicroOp returns a random step with this verb.
func (g *Generator) MicroOp(verb string) GeneratedMicroOp { return g.microOpOn(verb, g.Key()) }

// microOpOn returns a random step with this verb on the key k. Half of the scans start at k, and the others cover
// all keys.
func (g *Generator) microOpOn(verb string, k int) GeneratedMicroOp {
	m := GeneratedMicroOp{MicroOp: MicroOp{Verb: verb, Key: history.Int(int64(k)), Value: history.Null}, First: k}
	switch verb {
	case "w", "append":
		m.ValueNumber = g.NewValue(k)
		m.Value = history.Int(int64(m.ValueNumber))
	case "scan":
		m.End = k + 1 + g.IntN(g.keys-k+1)
		if g.IntN(2) == 0 {
			m.First = 1
			m.End = g.keys + 1
		}
		if g.IntN(3) == 0 { // a limit also tests that the rows come in order
			m.Limit = g.Key()
		}
		m.Key = RangeOf(history.Int(int64(m.First)), history.Int(int64(m.End)), "", m.Limit, false)
	}
	return m
}

// MicroOps returns the random steps of one transaction, with the given verbs. Most transactions read first and
// then write, as isolation anomalies such as lost updates and write skew need.
func (g *Generator) MicroOps(verbs []string) []GeneratedMicroOp {
	if slices.Contains(verbs, "scan") && slices.Contains(verbs, "w") && g.IntN(4) == 0 {
		return g.scanAndInsert()
	}
	if g.IntN(3) == 0 {
		if steps := g.acrossKeys(verbs); steps != nil {
			return steps
		}
	}
	steps := make([]GeneratedMicroOp, 1+g.IntN(2)+g.IntN(3))
	for i := range steps {
		steps[i] = g.MicroOp(verbs[g.IntN(len(verbs))])
	}
	if g.IntN(4) > 0 {
		reads := slices.DeleteFunc(slices.Clone(steps), GeneratedMicroOp.writes)
		return append(reads, slices.DeleteFunc(steps, func(m GeneratedMicroOp) bool { return !m.writes() })...)
	}
	return steps
}

// acrossKeys returns steps that read several keys, as the audit of a bank does, or write them, or do both, as a
// transfer does. A read that sees only part of another transaction needs two such transactions, which independent
// random steps seldom make. It returns nil if verbs has neither a read nor a write of one key.
func (g *Generator) acrossKeys(verbs []string) (steps []GeneratedMicroOp) {
	used := algo.Filter([]string{"r", "list", "w", "append"}, func(verb string) bool {
		return slices.Contains(verbs, verb)
	})
	if n := g.IntN(3); len(used) == 2 && n < 2 {
		used = used[n : n+1]
	}
	g.keys = max(g.keys, min(2, g.maxKeys))
	keys := g.Perm(g.keys)[:min(g.keys, 2+g.IntN(3))]
	for _, verb := range used {
		for _, k := range keys {
			steps = append(steps, g.microOpOn(verb, 1+k))
		}
	}
	return steps
}

// spareKeys is how many keys beyond the usual ones scanAndInsert uses.
const spareKeys = 64

// scanAndInsert returns steps that scan everything, and write a key that is probably new. A phantom needs a new
// key. In a long round the usual keys all exist, or have been deleted so often that some order explains any
// absence.
func (g *Generator) scanAndInsert() []GeneratedMicroOp {
	end := g.keys + spareKeys + 1
	key := g.keys + 1 + g.lastValue%spareKeys
	all := RangeOf(history.Int(1), history.Int(int64(end)), "", 0, false)
	scan := GeneratedMicroOp{MicroOp: MicroOp{Verb: "scan", Key: all, Value: history.Null}, First: 1, End: end}
	return []GeneratedMicroOp{scan, g.microOpOn("w", key)}
}

func microOpsOf(steps []GeneratedMicroOp) []MicroOp {
	return algo.Map(steps, func(m GeneratedMicroOp) MicroOp { return m.MicroOp })
}

// withoutEachStep returns a Step.Smaller. It builds one smaller transaction for each step that can be left out.
func withoutEachStep(steps []GeneratedMicroOp, build func([]GeneratedMicroOp) Step) func() []Step {
	return func() (all []Step) {
		for i := 0; len(steps) > 1 && i < len(steps); i++ {
			all = append(all, build(slices.Delete(slices.Clone(steps), i, i+1)))
		}
		return all
	}
}

// AtomicStep returns the Step of one call that makes all of steps: one read, or some writes. bind returns that
// call, and must also accept any subset of steps, for shrinking.
func AtomicStep(steps []GeneratedMicroOp, bind func([]GeneratedMicroOp) func(object any) (history.Value, error)) Step {
	micros := microOpsOf(steps)
	call := bind(steps)
	s := SingleCall(transactionOp(micros), func(object any) (history.Value, error) {
		// atomically turns the result of the call into the output of a transaction.
		return atomically(micros, func() (history.Value, error) { return call(object) })()
	})
	s.Smaller = withoutEachStep(steps, func(rest []GeneratedMicroOp) Step { return AtomicStep(rest, bind) })
	return s
}

// Transact runs body in a transaction of an object, perhaps more than once. It commits
// unless body returns an error.
type Transact func(object any, body func(tx any) error) error

// TransactionStep returns the Step that runs steps in one transaction. With aborts, the transaction aborts after
// its last step.
func TransactionStep(steps []GeneratedMicroOp, aborts bool, transact Transact) Step {
	micros := microOpsOf(steps)
	op := transactionOp(micros)
	return Step{
		Smaller: withoutEachStep(steps,
			func(rest []GeneratedMicroOp) Step { return TransactionStep(rest, aborts, transact) }),
		Run: func(object any, c *Caller) {
			read := make([]history.Value, len(steps))
			// bodyErr is the error of the last run of the body. If it is not nil, the transaction cannot have
			// committed.
			bodyErr := errors.New("the transaction's function was not called")
			_, _ = c.Do(&op, func() (history.Value, error) {
				err := transact(object, func(tx any) error {
					for i, m := range steps {
						read[i], bodyErr = m.Run(tx)
						if bodyErr != nil {
							return bodyErr
						}
						c.Pause()
					}
					if aborts {
						bodyErr = errAborted
					}
					return bodyErr
				})
				switch {
				// A step failed, and the store's own error is recorded. errAborted is the error by which the test
				// itself gives up.
				case bodyErr != nil && bodyErr != errAborted && err != nil:
					return history.Absent, NoEffect(err)
				case bodyErr != nil:
					return history.Absent, NoEffect(bodyErr)
				}
				return transactionOutput(micros, read), err
			})
		},
	}
}

// Probe begins a transaction of an object, passes it to inspect, and aborts it. That shows which functions the
// object's transactions offer.
func Probe(object any, transact Transact, inspect func(tx any)) {
	_ = transact(object, func(tx any) error { inspect(tx); return errAborted })
}
