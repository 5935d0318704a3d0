package paths

// This file decides registers of several keys together, by handing them to the transaction checker (package txn).
//
// At a level such as sequential consistency, every key may pass alone although no single order suits all keys:
//
//	client A: write x=1, then read y=0
//	client B: write y=1, then read x=0
//
// Each read of 0 must precede the other client's write, and that makes a cycle with the order of the two clients.
//
// The path first finds the source of each read: the write whose value the read returned (readsfrom.go,
// many_writers.go). It cannot tell if a read has several possible sources. It then translates each operation into a
// transaction that reads, writes or (for a compare-and-set) does both on one key. The written value is replaced by the
// index of the write, so that all values are unique. A serial order of these transactions that obeys hard order is
// exactly a linearization of the registers.
//
// Unlike the other paths, this one is not polynomial: the problem is NP-complete even if the sources are known
// (Gibbons and Korach, "Testing Shared Memories", 1997). But recorded histories leave few choices, and the checker
// gets a number of states that is linear in the size of the history. many_proof.go makes a violation small.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
)

// ManyKeys decides registers of several keys together, if each result identifies the write that it saw.
var ManyKeys = &Path{Name: "many-keys", Applies: manyKeysApplies, Decide: decideManyKeys}

func manyKeysApplies(p *Problem) (ok bool, reason string) {
	// registerLike says that the model tells which value each operation reads and writes.
	if !p.registerLike() || !p.several() {
		return false, ""
	}
	_, reason = p.hard()
	return reason == "", reason
}

// keyed is a history of registers with several keys. From readsFrom it has the Problem (p), its View (v), its hard
// order (hard), and these columns by operation:
//
//	demand, write  the tokens of the value that it must read and of the value that it writes, or -1
//	from           its source; fromStart for the initial value, and fromNobody if it reads nothing
//	live           it must get a place in the serial order
type keyed struct {
	readsFrom
	initial []int32     // by key: the token of its initial value; -1 if no operation has that key
	writers *keyWriters // finds the writes of a key and a value
}

func decideManyKeys(p *Problem) Answer {
	k := &keyed{readsFrom: newReadsFrom(p), initial: filled(len(p.Rules.View.KeyName), -1)}
	for _, key := range k.v.Key {
		if k.initial[key] < 0 {
			k.initial[key] = k.initialOf(key)
		}
	}
	// classify fills in live, and returns the operations that append to a string, which this path does not
	// support. It calls the function for each read without a recorded result. Those need no special care: each
	// becomes a transaction without steps.
	if reason, appends := k.classify(func(int32) {}); reason != "" || appends != nil {
		return cannotTell(cmp.Or(reason, reasonUnknownWrite))
	}
	k.writers = k.newKeyWriters()
	// link fills in from. It has the final answer if a read has several possible sources, or none (see refuse).
	if a, done := k.link(k.writers); done {
		return a
	}
	const explain = true
	verdict := k.serialize(p, k.v.Positions(), explain)
	switch verdict.Kind {
	case spec.Consistent:
		return k.accept(k.onlyLive(verdict.Witness), func(key int32) int32 { return k.initial[key] })
	case spec.Violation:
		// withSources adds the sources of the reads among the operations, and refuted (many_proof.go) makes a
		// counterexample of them.
		return k.refuted(k.withSources(verdict.Proof.Ops))
	}
	p.Budget.Check()
	return cannotTell(cmp.Or(verdict.Reason, "the reads leave too many pairs of writes unordered"))
}

// onlyLive deletes from ops the operations that the path does not order: pending writes that nobody read, and
// results that only exclude a value.
func (k *keyed) onlyLive(ops []int32) []int32 {
	return slices.DeleteFunc(ops, func(x int32) bool { return !k.live[x] })
}

// The transaction checker may take baseStates, and statesPerOp for each operation, before the path gives up and
// leaves the history to the later strategies. These replace the user's limit of states, which applies to no fast path.
const (
	baseStates  = 1_000_000
	statesPerOp = 100
)

// serialize looks for a serial order of ops, taken as transactions. p has the hard order of exactly these operations,
// and the verdict refers to them by their index in ops. ops must include the sources of its reads. With explain, the
// proof of a violation lists the few transactions that show it.
func (k *keyed) serialize(p *Problem, ops []int32, explain bool) spec.Part {
	// The checker takes only clocks and lists of edges. sparse converts any other relation to edges.
	hard, ok := p.sparse()
	if !ok {
		return spec.Part{Kind: spec.Unknown, Reason: "a pending operation precedes others"}
	}
	b := p.Budget
	b.States = baseStates + statesPerOp*int64(len(ops))
	rules := &order.Rules{View: p.Rules.View, Hard: hard}
	return txn.Problem{Uses: k.transactions(ops), Strength: txn.Serializable, Rules: rules, Budget: b}.Decide(explain)
}

// transactions translates ops into the form that the transaction checker takes: a list of steps for each
// transaction, each a read or a write of a cell. There is one cell for each key, and its initial value is
// fromStart.
func (k *keyed) transactions(ops []int32) *spec.CellUses {
	uses := &spec.CellUses{
		Steps: make([][]spec.CellUse, len(ops)),
		// None counts as pending: a pending write is live only if somebody read it, and then it took effect.
		Pending: make([]bool, len(ops)),
		// These three tell what failed transactions wrote. Failed operations are not in the history, and every
		// read has a source among the others.
		Aborted:  func(int32, history.Value) bool { return false },
		Failures: func(int32, history.Value) int { return 0 },
		Failed:   func(int32) []history.Value { return nil },
	}
	for _, name := range k.v.KeyName {
		uses.Key = append(uses.Key, history.String(name))
		uses.Initial = append(uses.Initial, history.Int(int64(fromStart)))
	}
	// Most operations are reads, and all that only read from one write have the same steps. They share one slice.
	stepsOfReader := map[[2]int32][]spec.CellUse{} // by key and source
	for i, x := range ops {
		onlyReads := k.live[x] && k.write[x] < 0
		origin := [2]int32{k.v.Key[x], k.from[x]}
		if onlyReads && stepsOfReader[origin] != nil {
			uses.Steps[i] = stepsOfReader[origin]
			continue
		}
		addStep := func(kind spec.CellKind, write int32) {
			step := spec.CellUse{Kind: kind, Cell: k.v.Key[x], Value: history.Int(int64(write))}
			uses.Steps[i] = append(uses.Steps[i], step)
		}
		if k.live[x] && k.from[x] != fromNobody {
			addStep(spec.CellRead, k.from[x])
		}
		if k.live[x] && k.write[x] >= 0 {
			addStep(spec.CellWrite, x)
		}
		if onlyReads {
			stepsOfReader[origin] = uses.Steps[i]
		}
	}
	return uses
}

// refuse returns the violation for a read x that has no possible source. Its counterexample is x with all writes of
// the value that x read. That is self-contained only if there is no such write, and the value is not the initial one.
func (k *keyed) refuse(x int32) Answer {
	ops := []int32{x}
	for y := k.writers.first(x); y >= 0; y = k.writers.next[y] { // a linked list of those writes
		ops = append(ops, y)
	}
	selfContained := len(ops) == 1 && k.initial[k.v.Key[x]] != k.demand[x]
	return convicts(k.withSources(ops), selfContained, noSourceWords)
}
