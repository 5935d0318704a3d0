package transactions

// This file explains a violation that package exhaustive found by trying every commit order of a few transactions.
// The engine resorts to that when the values do not show which version each read saw, so there is no cycle of
// dependencies to tell.
//
// The story rests on an exhaustive.Diagnosis instead. That names the weakest Strength that every order violates,
// and says whether hard order is needed for this (NeedsOrder). It lists the Readers whose reads of some Keys
// suffice for the violation, the Others that matter, and the Writers of these keys among both. Each strength adds
// one rule to the weaker ones, so the strength tells which rule was broken, and this file puts that rule into
// words.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/txn/exhaustive"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// TriedEveryCommitOrder returns the story of a violation that package exhaustive found. It returns nil if the
// violation was found in another way, or if other patterns explain it better.
func TriedEveryCommitOrder(e *cores.Explorer) *story.Story {
	// level is nil unless the level is one of isolation. Refuted is the text of every proof by package exhaustive.
	level := txn.LevelNamed(e.Case.Level.Name)
	if e.Proof.Words != exhaustive.Refuted || level == nil || len(e.Pool) > exhaustive.MaxTransactions {
		return nil
	}
	// Restrict hard order to the pool.
	rules := (&order.Rules{View: e.View, Hard: e.Hard}).Slice(e.Pool, e.View.Slice(e.Pool))
	problem := exhaustive.Problem{Subject: e.Subject, Ops: e.Pool, Hard: rules.Hard, Strength: level.Strength,
		Budget: e.Case.Budget}
	d := problem.Diagnose()
	// The diagnosis numbers the transactions by their index in the pool.
	inScope := func(x int32) int32 { return e.Pool[x] }
	d.Readers = algo.Map(d.Readers, inScope)
	d.Others = algo.Map(d.Others, inScope)
	d.Writers = algo.Map(d.Writers, inScope)
	if len(d.Readers) == 0 {
		return story.Unnamed(e)
	}
	// FitsNoState says that some result would be wrong in every state.
	if d.FitsNoState && !e.Subject.Transactional {
		return nil // a replay gives the model's own reason, such as a negative balance
	}
	if e.Registers != nil && d.Strength <= txn.ReadCommitted && len(d.Readers) == 1 && !d.NeedsOrder {
		return nil // no committed write has the value that was read, and the patterns for registers say more
	}
	e.Accept(cores.Core{Ops: opset.Union(d.Readers, d.Others), Seeds: d.Readers, IsTrimmed: true})
	e.SupportOracles()
	s := story.New(e, taxonomy.Impossible, opset.Last(e.Returns(d.Readers), 1)[0], algo.SortedFunc(e.Core.Ops, e.ByCall)...)
	if d.NeedsOrder {
		s.LinkInOrder()
	}
	tellDiagnosis(s, d, level)
	return s
}

// tellDiagnosis gives the story its name and its sentences. Each case relies on the fact that the
// same reads are allowed at every weaker strength.
//
// Parallel is parallel snapshot isolation, which adds to Causal that no update is lost. OneReadEach says that no
// reader has two reads of the keys. None can then have seen a part of a transaction, so at ReadAtomic one has missed
// a write that precedes it in hard order.
func tellDiagnosis(s *story.Story, d exhaustive.Diagnosis, level *txn.Level) {
	e := s.Explorer
	readers := phrase.And(phrase.Each(algo.SortedFunc(d.Readers, e.ByCall), func(x int32) string { return refOrLabel(s, x) }))
	results := "what " + readers + " read" + fromKeys(e, d.Keys)
	if !e.Subject.Transactional {
		results = readers
	}
	reader := readers
	if len(d.Readers) > 1 {
		reader = "one of " + readers
	}
	noOrder := "No commit order"
	if d.NeedsOrder {
		noOrder += " that respects " + sourcesOfOrder(e)
	}
	// nameAs names the anomaly like the cycle that it would be if values showed the dependencies.
	nameAs := func(shape txn.Shape) {
		shape.Found = d.Strength // the strength at which the cycle would have been found
		if d.NeedsOrder {
			shape.Needs = orderNeeded(e, level)
		}
		kind := taxonomy.Of(shape, level.Strength)
		s.Name = kind.Name
		s.Code = kind.Code
	}
	sawOneWriteAndMissedOne := txn.Shape{Edges: 2, Saw: 1, Missed: 1, OneCell: len(d.Keys) == 1}
	// broken says what the reader did wrong, if a rule can be named.
	broken := ""
	// IsWeakest is false if the budget ran out before the weaker strengths were tried.
	switch {
	case !d.IsWeakest:
		s.Conclusion = fmt.Sprintf("No commit order that the level allows explains %s.", results)
	case d.Strength == txn.ReadUncommitted:
		s.Conclusion = fmt.Sprintf("%s explains %s, even if uncommitted updates count.", noOrder, results)
	case d.Strength == txn.ReadCommitted:
		s.Conclusion = fmt.Sprintf("%s has committed versions that explain %s.", noOrder, results)
		suspectFailedUpdate(s, d.Readers)
	case d.Strength == txn.MonotonicView:
		nameAs(sawOneWriteAndMissedOne)
		broken = "saw a write of another transaction, and in a later step missed a write of that same transaction"
	case d.Strength == txn.ReadAtomic && !d.NeedsOrder:
		nameAs(sawOneWriteAndMissedOne)
		other := "another transaction"
		if len(d.Readers) == 1 && len(opset.Without(d.Writers, d.Readers)) == 1 {
			other = refOrLabel(s, opset.Without(d.Writers, d.Readers)[0])
		}
		broken = "saw one write of " + other + " and missed another"
		if len(d.Keys) == 1 {
			broken = "saw a write of " + other + " in one read, and missed it in another"
		}
	case d.Strength == txn.ReadAtomic && d.OneReadEach && len(e.Hints.Hard) == 0:
		s.Name = taxonomy.SessionBroken
		broken = "missed an earlier write of its own session"
		if level.Binding == txn.RealTime {
			s.Name = taxonomy.StaleRead
			broken = "missed a write that had finished before it started"
		}
	case d.Strength == txn.ReadAtomic:
		broken = "missed a write of a transaction that it read from, or of one that must precede it"
	case d.Strength == txn.Causal:
		s.Name = taxonomy.CausalityBroken
		broken = "missed a write in its causal past (through sessions and reads)"
	case d.Strength == txn.Parallel && isLostUpdate(d):
		nameAs(txn.Shape{Edges: 2, Overwrote: 1, Missed: 1, LosesUpdate: true})
		broken = "made its change without having seen an earlier change of the same key"
	case d.Strength == txn.Parallel:
		nameAs(txn.Shape{Edges: 3, Saw: 1, Overwrote: 1, Missed: 1})
		broken = "missed a write of a transaction that it depends on"
	default:
		s.Conclusion = fmt.Sprintf("%s has snapshots that the level allows and that explain %s.", noOrder, results)
	}
	if broken != "" {
		s.AnyStart = true // the initial state explains the values, so advice to change it would hide the anomaly
		s.Context = []string{"Committed versions can explain " + results + ", but only in ways that the level forbids."}
		s.Conclusion = fmt.Sprintf("In each of them, %s %s.", reader, broken)
		if d.NeedsOrder {
			s.Conclusion = fmt.Sprintf("In each of them that respects %s, %s %s.", sourcesOfOrder(e), reader, broken)
		}
	}
}

// orderNeeded returns the strongest kind of hard order that applies: hints, real time or session order. It gives
// the anomaly's code a suffix such as "-realtime".
func orderNeeded(e *cores.Explorer, level *txn.Level) txn.Need {
	switch {
	case len(e.Hints.Hard) > 0:
		return txn.ByHints
	case level.Binding == txn.RealTime:
		return txn.ByRealTime
	}
	return txn.ByProcess
}

// isLostUpdate reports whether all readers write the one key that they read. If each had seen all earlier writers
// of that key, it would have read the latest version, which every level allows. So a violation means that one of
// them overwrote a change that it had not seen.
func isLostUpdate(d exhaustive.Diagnosis) bool {
	return len(d.Keys) == 1 && len(opset.Without(d.Readers, d.Writers)) == 0
}

// refOrLabel names a transaction by its label, and any other operation by its text.
func refOrLabel(s *story.Story, x int32) string {
	if s.Explorer.Subject.Transactional {
		return s.TxnRef(x)
	}
	return s.Ref(x)
}

// fromKeys names the keys that transactions read, as in " from key x".
func fromKeys(e *cores.Explorer, keys []exhaustive.Key) string {
	names := algo.Map(keys, func(k exhaustive.Key) string { return wording.Clip(k.Key.Label(), wording.MaxQuoted) })
	switch len(names) {
	case 0:
		return ""
	case 1:
		return " from key " + names[0]
	}
	return " from keys " + phrase.And(names)
}

// sourcesOfOrder names the kinds of hard order that apply.
func sourcesOfOrder(e *cores.Explorer) string {
	words := map[scope.Source]string{scope.RealTime: "real time", scope.Session: "sessions", scope.Hinted: "the hints"}
	var names []string
	for i := range e.Hard {
		if name := words[scope.SourceOf(&e.Hard[i])]; name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return phrase.And(names)
}

// suspectFailedUpdate points at a failed update that would explain the only wrong read. Where
// values do not show whose update a read saw, that is only a suspicion.
func suspectFailedUpdate(s *story.Story, readers []int32) {
	if len(readers) != 1 {
		return
	}
	if found := origins.FailedWrite(s.Explorer, readers[0], history.Absent); found != nil {
		op := found.Failed
		failure := origins.SayFailure(s.Explorer.Case, op.At)
		s.Advice = []string{fmt.Sprintf("%s (op %d) would explain it, but %s.", wording.Quote(op.Text), op.ID, failure)}
	}
}
