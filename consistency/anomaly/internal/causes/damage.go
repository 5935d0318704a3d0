package causes

// This file replays the log of every key to its end, once for each history, and lists what does not fit.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// logReplay is the work on all keys of a scope.Log. Unlike those of a repair.Replay, its operations are positions in the
// scope.
type logReplay struct {
	*scope.Log
	e        *cores.Explorer
	realTime *order.Clock
	rules    *order.Rules
	opsOf    [][]int32            // by key
	keys     map[int32]*keyReplay // those that may be replayed again
	work     int64                // that is left for all keys together
	// These count the wrong results so far that are right a few writes later, or earlier.
	fitLater, fitEarlier int
}

// keyReplay is the repair.Replay of one key.
type keyReplay struct {
	*repair.Replay
	ops   []int32 // the positions of its operations
	hints *order.Clock
}

// damageOf returns what a replay of the whole history finds, or nil unless its hints sort it.
func damageOf(e *cores.Explorer) *scope.Damage {
	c := e.Case
	if c.Damage != nil || c.Log() == nil || e.Scope != c.Whole {
		return c.Damage
	}
	c.Damage = &scope.Damage{}
	spec.Speculate(func() {
		l := newLogReplay(e)
		wrong, isComplete := l.wrongResults()
		if losses := newRollbacks(l, wrong).find(); losses != nil {
			c.Damage.Losses = losses
		} else {
			c.Damage.Wrong, c.Damage.IsComplete = wrong, isComplete
		}
	})
	return c.Damage
}

func newLogReplay(e *cores.Explorer) *logReplay {
	l := &logReplay{Log: e.Case.Log(), e: e, realTime: scope.RealTimeClock(e.View), opsOf: e.View.Keys()}
	l.keys = map[int32]*keyReplay{}
	// Real time may contradict the hints, so it only keeps a pending write from taking effect before it was called.
	notBeforeCall := &order.Clock{Out: l.realTime.Out, In: slices.Clone(l.realTime.In)}
	for _, x := range algo.Filter(e.View.Positions(), e.Completed) {
		notBeforeCall.In[x] = order.InNever
	}
	hard := []order.Source{{Relation: notBeforeCall, Name: order.RealTimeName}, *l.Hints}
	l.rules = &order.Rules{View: e.View, Hard: hard, Logs: e.Hints.Logs}
	l.work = diagnosisWork(e)
	if e.Case.MaxWork == 0 {
		const stepsPerOp, leastStepWork = 3, 50
		l.work += stepsPerOp * int64(e.View.N) * (e.Subject.StepWork() + leastStepWork)
	}
	return l
}

// replayOf returns the replay of a key, with all the work that is left. The caller must hand the rest back.
func (l *logReplay) replayOf(key int32) *keyReplay {
	k := l.keys[key]
	if k == nil {
		e := l.e
		ops := l.opsOf[key]
		view := e.View.Slice(ops)
		rules := l.rules.Slice(ops, view)
		k = &keyReplay{ops: ops, hints: rules.Hard[1].Relation.(*order.Clock)}
		k.Replay = repair.NewReplay(repair.Problem{
			Rules:     rules,
			Machine:   machineOf(e, e.Subject, ops, nil),
			IsProgram: e.Subject.TraitsFor(view).IsProgram(),
			StepWork:  e.Subject.StepWork(),
			Budget:    e.Case.Budget,
		})
		l.keys[key] = k
	}
	k.Work = l.work
	return k
}

// through is repair.Replay.Through for a line of positions. goOn gets positions too.
func (k *keyReplay) through(line []int32, goOn func(wrong int32) bool) *repair.Course {
	local := algo.Map(line, func(x int32) int32 { return opset.IndexOf(k.ops, x) })
	return k.Through(local, k.hints, func(x int32) bool { return goOn(k.ops[x]) })
}

// wrongResults replays all keys. isComplete says that it came to the end of each, and that each result has a position.
func (l *logReplay) wrongResults() (wrong []scope.WrongResult, isComplete bool) {
	replayed := 0
	for key, line := range l.Lines {
		if len(line) == 0 || l.work <= 0 || l.e.Case.Budget.Stopped() {
			continue
		}
		k := l.replayOf(int32(key))
		course := k.through(line, func(int32) bool { return true })
		if course.IsFinished && len(course.IsInDoubt) == 0 {
			replayed += len(line)
		}
		if len(course.IsWrong) == 0 {
			delete(l.keys, int32(key))
		} else {
			wrong = l.appendWrongResults(wrong, k, course)
		}
		l.work = k.Work
	}
	return wrong, replayed == algo.Count(l.e.View.Positions(), l.e.Completed)
}

// appendWrongResults describes the wrong results of the course of one key.
func (l *logReplay) appendWrongResults(wrong []scope.WrongResult, k *keyReplay, course *repair.Course) []scope.WrongResult {
	first := len(wrong)
	position := func(x int32) int32 {
		if x < 0 {
			return -1
		}
		return k.ops[x]
	}
	var at []int // for each wrong result, its index into course.Steps
	for i, step := range course.Steps {
		if !course.IsWrong[step.Op] || course.IsInDoubt[step.Op] {
			continue
		}
		w := scope.WrongResult{Op: k.ops[step.Op], Later: -1, Earlier: -1, Rival: -1}
		if len(wrong) == first {
			w.Why = k.Why(step.Before, step.Op)
		}
		const firstTries = 8
		if !step.Changes() && len(wrong) < firstTries+2*l.fitLater {
			w.Later = position(k.LaterWrite(course, i))
			l.fitLater += algo.OneIf(w.Later >= 0)
		}
		if !step.Changes() && len(wrong) < firstTries+2*l.fitEarlier {
			w.Earlier = position(k.EarlierWrite(course, i))
			l.fitEarlier += algo.OneIf(w.Earlier >= 0)
		}
		wrong, at = append(wrong, w), append(at, i)
	}
	l.findRivals(wrong[first:], at, k, course)
	return wrong
}

// findRivals compares each wrong result with the right reads around it. at has their indexes into course.Steps.
func (l *logReplay) findRivals(wrong []scope.WrongResult, at []int, k *keyReplay, course *repair.Course) {
	const nearReads = 32
	v := l.e.View
	var reads []int // as indexes into course.Steps
	for i, step := range course.Steps {
		x := k.ops[step.Op]
		if !course.IsWrong[step.Op] && !v.Info[x] && !step.Changes() && (v.Read == nil || v.Read[x]) {
			reads = append(reads, i)
		}
	}
	for i := range wrong {
		w := &wrong[i]
		next, _ := slices.BinarySearch(reads, at[i])
		w.IsConfirmed = next < len(reads)
		for _, read := range reads[max(0, next-nearReads):min(len(reads), next+nearReads)] {
			x := k.ops[course.Steps[read].Op]
			isSameState := course.Steps[read].Before == course.Steps[at[i]].Before && v.F[x] == v.F[w.Op] &&
				!slices.ContainsFunc(course.Steps[min(read, at[i]):max(read, at[i])], repair.Step.Changes)
			if v.Node[x] != v.Node[w.Op] && (isSameState || read > at[i] && w.Rival < 0) {
				w.Rival, w.IsSameState = x, isSameState
			}
			if w.IsSameState {
				break
			}
		}
	}
}
