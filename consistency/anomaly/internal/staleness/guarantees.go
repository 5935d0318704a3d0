package staleness

// This file tells which session guarantee was broken, at a level that joins such guarantees with a bound. It needs
// nothing of a model but its steps. It finds the first read that cannot be explained together with the writes and the
// earlier reads, and tests whether it can once that read alone is freed from a guarantee.

import (
	"fmt"
	"slices"
	"sort"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/consistency/internal/levels"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

var bothGuarantees = []string{levels.MonotonicReads, levels.ReadYourWrites}

// BrokenGuarantee fits a read that keeps its bound, but is older than what its client had read or written.
func BrokenGuarantee(e *cores.Explorer) *story.Story {
	if !hasGuarantees(e) || !canMeasure(e) || len(e.Findings) > 0 || len(e.Suspects()) == 0 {
		return nil
	}
	suspect := slices.MaxFunc(e.Suspects(), e.ByReturn)
	ofKey := algo.Filter(e.Pool, func(x int32) bool { return e.View.Key[x] == e.View.Key[suspect] })
	reads := upToFirstFailure(e, e.Returns(completedReads(e, ofKey)), suspect)
	if len(reads) == 0 {
		return nil
	}
	read := reads[len(reads)-1]
	ops := withWrites(e, reads...)
	isThatRead := func(index int32) bool { return index == e.View.Ops[read] }
	for _, dropped := range guaranteesToDrop(e, read) {
		level := e.Case.Level.WithoutGuarantees(dropped, isThatRead)
		if o, _ := findOrder(e, level, ops); o != nil {
			s := tellSetback(o, read, ops)
			if s != nil {
				sayWhetherBoundHolds(s, ofKey)
			}
			return s
		}
	}
	return nil
}

// sayWhetherBoundHolds checks the operations of the culprit's key without any guarantee.
func sayWhetherBoundHolds(s *story.Story, ofKey []int32) {
	e := s.Explorer
	subject := "This key"
	if e.Subject.OnDemand {
		subject = "The service"
	}
	switch e.CheckAt(withoutGuarantees(e.Case.Level), cores.Core{Ops: ofKey}).Kind {
	case spec.Consistent:
		s.Advice = append(s.Advice,
			subject+" keeps the bound on staleness, and fails only because of the session guarantees.")
	case spec.Violation:
		s.Advice = append(s.Advice,
			subject+" also fails with the bound alone, so check it without the session guarantees too.")
	}
}

func hasGuarantees(e *cores.Explorer) bool { return len(guaranteesOf(e)) > 0 }

// guaranteesOf returns the order that the session guarantees give two operations on one key.
func guaranteesOf(e *cores.Explorer) []order.Source {
	sources := e.Hard
	if e.Subject.OnDemand {
		sources = e.OrderOfConflicts()
	}
	return slices.DeleteFunc(slices.Clone(sources), func(s order.Source) bool { return levels.GuaranteeOf(s) == "" })
}

// upToFirstFailure takes the reads of one key in the order of their returns. It returns the shortest prefix that it finds
// to be a violation together with all writes, or nil. That prefix usually ends near the suspect.
func upToFirstFailure(e *cores.Explorer, reads []int32, suspect int32) []int32 {
	fails := func(length int) bool {
		return e.CheckAt(e.Case.Level, cores.Core{Ops: withWrites(e, reads[:length]...)}).Kind == spec.Violation
	}
	if e.IsOrderedAsWrite(suspect) && len(reads) > 0 && fails(1) { // most likely, the writes fail by themselves
		return reads[:1]
	}
	passing := 0
	failing := len(reads) + 1
	next := max(1, sort.Search(len(reads), func(i int) bool { return e.ByReturn(reads[i], suspect) > 0 }))
	// The steps grow until they have gone too far. From then on, each halves what is left.
	for step := 1; passing+1 < failing; step *= 4 {
		if fails(next) {
			failing = next
			next = max(next-step, (passing+failing)/2)
		} else {
			passing = next
			next = min(next+step, (passing+failing)/2)
		}
		step = min(step, len(reads))
	}
	if failing > len(reads) {
		return nil
	}
	return reads[:failing]
}

// guaranteesToDrop lists the sets of guarantees from which the read can be freed, the smallest first.
func guaranteesToDrop(e *cores.Explorer, read int32) (sets [][]string) {
	promise, _ := e.Case.Level.PromiseOf(e.View, read)
	if promise.MonotonicReads {
		sets = append(sets, []string{levels.MonotonicReads})
	}
	if promise.ReadYourWrites {
		sets = append(sets, []string{levels.ReadYourWrites})
	}
	if len(sets) > 1 {
		sets = append(sets, bothGuarantees)
	}
	return sets
}

// withoutGuarantees returns the level with its bounds alone.
func withoutGuarantees(level consistency.Level) consistency.Level {
	return level.WithoutGuarantees(bothGuarantees, func(int32) bool { return true })
}

// setback is how far a read is behind an earlier operation of its session.
type setback struct {
	missed []int32 // the writes of its key that lie between them, with that operation if it is a write
	key    string  // the first on which the read is behind
}

// setbacksOf returns a function that compares a read with an operation of seen.unseen.
func (o *lateOrder) setbacksOf(seen sighting) func(earlier int32) setback {
	missedOn := o.byKeyOfRead(seen, algo.Filter(seen.unseen, o.e.IsUpdate))
	return func(earlier int32) setback {
		for _, key := range o.keysOf(earlier) {
			missed := missedOn[key]
			count := sort.Search(len(missed), func(i int) bool { return o.place[missed[i]] > o.place[earlier] })
			if count > 0 {
				return setback{missed: missed[:count], key: key}
			}
		}
		return setback{}
	}
}

// tellSetback returns the story of a read that stands before an earlier operation of its session in o, or else nil.
// violation has the operations of o.
func tellSetback(o *lateOrder, read int32, violation []int32) *story.Story {
	e := o.e
	seen := o.sightingOf(read)
	setbackOf := o.setbacksOf(seen)
	sessions := *e.Scope
	sessions.Hard = guaranteesOf(e)
	overtaken := algo.Filter(seen.unseen, func(x int32) bool {
		isPromised := slices.ContainsFunc(sessions.Hard, func(s order.Source) bool { return s.Precedes(x, read) })
		return isPromised && len(setbackOf(x).missed) > 0
	})
	if ownWrites := algo.Filter(overtaken, e.IsUpdate); len(ownWrites) > 0 { // these need no second result as evidence
		overtaken = ownWrites
	}
	if len(overtaken) == 0 {
		return nil
	}
	earlier := slices.MaxFunc(overtaken, e.ByCall)
	back := setbackOf(earlier)
	missed := back.missed
	write := missed[len(missed)-1]
	drawn := opset.Union([]int32{write, earlier, read})
	e.Core = e.Cut(e.Closure(drawn))
	isSelfContained := e.CheckAt(e.Case.Level, e.Core).Kind == spec.Violation
	if !isSelfContained {
		e.Core = cores.Core{Ops: violation, Seeds: drawn}
	}
	e.SupportOracles()
	// The writes between the two states let a reader work out the difference between the results.
	const maxDrawnWrites = 3
	drawn = opset.Union(drawn, opset.Last(missed, maxDrawnWrites))
	if len(e.Core.Ops) <= cores.MaxOps/2 {
		drawn = opset.Union(drawn, e.Core.Ops)
	}
	s := story.New(e, taxonomy.SessionBroken, read, algo.SortedFunc(drawn, e.ByCall)...)
	s.NameSetback(earlier)
	s.AnyStart = true
	session := story.HardLink(&sessions, earlier, read)
	s.Links = []story.Link{session}
	s.Close(read, write, "fits a state from before")
	s.Conclusion = s.Clause(session) + ", yet the result fits a state from before that write."
	if write != earlier {
		s.Conclusion = fmt.Sprintf("%s. The first result fits the state after %s, but the second fits a state %s earlier.",
			s.Clause(session), s.Ref(write), wording.InWrites.Count(int64(len(missed))))
	}
	sayOutdatedKey(s, back.key)
	if !isSelfContained {
		s.Conclusion += " The results of other reads help to fix this order of the writes."
	}
	story.AddSupport(s)
	return s
}
