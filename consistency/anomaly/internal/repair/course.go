package repair

// This file replays a whole log, and goes on after each wrong result. Real bugs spoil a run of results, and only the
// whole run shows how they are spread over the nodes.
//
// Most steps are simply taken. Only if a result does not fit, the walk looks for another order of the last steps, with
// other pending writes between them. If there is none, the result is wrong, and its call takes effect all the same.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

const (
	// refittedSteps is how many of the last steps, and of the last pending writes, may be put in another order.
	refittedSteps, refittedStepsIfFaulty = 200, 24
	// refitWork is the work of preparing one of those for the walk.
	refitWork = 20
	// maxHardTries is how often a course makes a great effort in vain. Once a write is lost, every later result may be wrong.
	maxHardTries = 8
	// faultyLead is how many more wrong results than another a node must have, to count as faulty.
	faultyLead = 4
)

// Course is the result of a replay that goes on after wrong results.
type Course struct {
	// Steps has the operations that were replayed, and the pending writes that their results need.
	Steps []Step
	// IsWrong marks the operations whose results do not fit.
	IsWrong map[int32]bool
	// IsInDoubt marks those of them that had fitted, until a later result needed other pending writes.
	IsInDoubt map[int32]bool
	// IsFinished is false if the replay lost track or ran out of work, if the model failed, or if the caller did not go on.
	IsFinished bool

	stepOfPending map[int32]int // where a pending write was last put in Steps
	wrongAt       map[int32]int // by node
	hardTries     int
}

// Through replays completed operations, which must be in the order of the clock of hints. The others are left out, as
// if they had never happened. goOn is called with each wrong result.
func (r *Replay) Through(line []int32, hints *order.Clock, goOn func(wrong int32) bool) *Course {
	c := &Course{Steps: make([]Step, 0, len(line)), IsWrong: map[int32]bool{}, IsInDoubt: map[int32]bool{}}
	c.stepOfPending, c.wrongAt = map[int32]int{}, map[int32]int{}
	if r.branching != nil { // one step has several outcomes, so a result may fit another than the one that was taken
		return c
	}
	state := r.initialState()
	r.estimateStepWork(state)
	lastTie := -1 - refittedSteps // the last index into line at which the hints leave the order open
	for i, x := range line {
		if r.isSpent() || r.Failure != nil || spec.BytesOf(r.Machine) > maxStateBytes {
			return c
		}
		r.Spend(1)
		if i > 0 && !hints.Precedes(line[i-1], x) && (!r.isRead(line[i-1]) || !r.isRead(x)) {
			lastTie = i
		}
		if next := r.Next(state, x); len(next) > 0 {
			c.Steps = append(c.Steps, Step{Op: x, Before: state, After: next[0]})
			state = next[0]
			continue
		}
		wrong := Step{Op: x, Before: state, After: r.afterWrongResult(state, x)}
		switch verdict := r.refit(c, wrong, line[i+1:min(len(line), i+1+nearSteps)], i-lastTie); {
		case verdict == spec.Unknown, r.isSpent(), r.Failure != nil:
			return c
		case verdict == spec.Violation:
			c.IsWrong[x] = true
			c.wrongAt[r.view.Node[x]]++
			if c.Steps = append(c.Steps, wrong); !goOn(x) {
				return c
			}
		}
		state = c.Steps[len(c.Steps)-1].After
	}
	c.IsFinished = r.Failure == nil
	return c
}

// IgnoreGaps lets pending writes take effect wherever hard order allows. That is for lines without some writes, whose
// positions are then free too.
func (r *Replay) IgnoreGaps() {
	r.Rules = &order.Rules{View: r.view, Hard: r.Rules.Hard}
	r.log = nil
}

// afterWrongResult returns the state to which op would have led with the right result.
func (d *Diagnosis) afterWrongResult(state, op int32) int32 {
	if d.isRead(op) {
		return state
	}
	if next := d.Next(state, d.Unanswered(op)); len(next) > 0 {
		return next[0]
	}
	return state
}

// refit looks for another order of the last steps of c, with which the result of a further step fits too. If it finds
// one, it puts that order into c, and returns Consistent. Violation means that the result is wrong. ahead has the next
// operations, and sinceTie is how many steps ago the hints last left an order open.
func (r *Replay) refit(c *Course, wrong Step, ahead []int32, sinceTie int) spec.Kind {
	// lead is how many more wrong results the node of a read has had than that of the step. Where two nodes disagree about
	// a pending write, the one with more gives way.
	node := r.view.Node[wrong.Op]
	lead := func(read int32) int { return c.wrongAt[r.view.Node[read]] - c.wrongAt[node] }
	givesWay := func(x int32) bool { return r.isRead(x) && lead(x) > 0 }

	// A faulty node is not worth much effort, since the reads of the others will show the pending writes.
	isFaulty := r.isRead(wrong.Op) && slices.ContainsFunc(ahead, func(x int32) bool { return r.isRead(x) && lead(x) < -faultyLead })
	reach := refittedSteps
	if isFaulty {
		reach = refittedStepsIfFaulty
	}
	first := max(0, len(c.Steps)-reach)
	hasRoom := len(r.pending) > 0 && (first == 0 || r.hasRoomBetween(c.Steps[first].Op, wrong.Op))
	if sinceTie > reach && !hasRoom {
		return spec.Violation
	}
	last := slices.Concat(c.Steps[first:], []Step{wrong})
	completed := slices.DeleteFunc(algo.Map(last, func(step Step) int32 { return step.Op }), func(op int32) bool {
		return r.view.Info[op]
	})
	s := r.newStretch(last[0].Before, completed, opset.Last(r.pendingLeft(c, first, wrong.Op), reach))
	r.Spend(refitWork * int64(len(s.ops)))

	// Nor is it worth much if the replay is on the right track, so that later results of the same kind fit as things are.
	ahead = slices.DeleteFunc(slices.Clone(ahead), givesWay)
	misfits := r.misfitsFrom(wrong.After, ahead)
	isSameKind := func(x int32) bool { return r.view.F[x] == r.view.F[wrong.Op] }
	isOnTrack := isFaulty || slices.ContainsFunc(algo.Minus(ahead, misfits), isSameKind)
	triesHard := !isOnTrack && c.hardTries < maxHardTries
	patience := int64(reach)
	if triesHard {
		patience = longPatience
	}
	// spoils returns how many more of the next results are wrong after some steps than they are now.
	spoils := func(steps []Step) int { return len(r.misfitsFrom(steps[len(steps)-1].After, ahead)) - len(misfits) }

	steps, verdict := s.stepsWithout(c.IsWrong, patience)
	if steps != nil && spoils(steps) > 1 { // a pending write may fit a wrong result by chance
		return spec.Violation
	}
	// An earlier read may have been wrong, and have seemed right only because a pending write was then left out.
	if steps == nil && (triesHard || slices.ContainsFunc(completed, givesWay)) {
		c.hardTries += algo.OneIf(triesHard)
		mayBeWrong := map[int32]bool{}
		for _, x := range completed {
			isEqualRival := r.isRead(x) && r.view.Node[x] != node && lead(x) == 0
			mayBeWrong[x] = c.IsWrong[x] || givesWay(x) || triesHard && isEqualRival
		}
		if steps, _ = s.stepsWithout(mayBeWrong, patience); steps != nil && spoils(steps) > -algo.OneIf(triesHard) {
			steps = nil
		}
	}
	switch {
	case steps != nil:
		r.replaceSteps(c, first, steps)
		return spec.Consistent
	case isOnTrack:
		return spec.Violation
	}
	return verdict
}

// replaceSteps puts new steps into c, in place of those from first on.
func (r *Replay) replaceSteps(c *Course, first int, steps []Step) {
	for i, step := range steps {
		if r.view.Info[step.Op] {
			c.stepOfPending[step.Op] = first + i
		} else if !c.IsWrong[step.Op] && len(r.Next(step.Before, step.Op)) == 0 {
			c.IsWrong[step.Op], c.IsInDoubt[step.Op] = true, true
		}
	}
	c.Steps = append(c.Steps[:first], steps...)
}

// stepsWithout returns the steps of the whole stretch if some results are disregarded, or nil with the reason.
func (s *stretch) stepsWithout(isWrong map[int32]bool, patience int64) ([]Step, spec.Kind) {
	anyResults := change{at: -1, isWrong: isWrong}
	ops, verdict := s.replay(anyResults, patience)
	if verdict != spec.Consistent {
		return nil, verdict
	}
	return s.d.follow(anyResults, s.start, ops), verdict
}

// misfitsFrom takes the steps of some operations from a state, and returns those whose results do not fit.
func (r *Replay) misfitsFrom(state int32, ops []int32) (misfits []int32) {
	for _, x := range ops {
		if next := r.Next(state, x); len(next) > 0 {
			state = next[0]
		} else {
			misfits = append(misfits, x)
			state = r.afterWrongResult(state, x)
		}
	}
	return misfits
}

// hasRoomBetween reports whether the log may have a free position between two operations.
func (r *Replay) hasRoomBetween(earlier, later int32) bool {
	if r.log == nil {
		return true
	}
	from, to := r.log.FreeUpTo(earlier), r.log.FreeUpTo(later)
	return from == order.InNever || to == order.InNever || from < to
}

// pendingLeft returns the last pending writes that were called before x returned, apart from those that c has before
// the step first.
func (r *Replay) pendingLeft(c *Course, first int, x int32) []int32 {
	called, _ := slices.BinarySearchFunc(r.pending, r.view.Ret[x], func(op int32, end int64) int {
		return 2*algo.OneIf(r.view.Call[op] > end) - 1
	})
	return algo.Filter(opset.Last(r.pending[:called], refittedSteps), func(op int32) bool {
		at, wasPlaced := c.stepOfPending[op]
		return !wasPlaced || at >= first || c.Steps[at].Op != op
	})
}

// LaterWrite returns a write after step i of c, with which the read of that step would be right, or -1. The write was
// called before the read returned.
func (r *Replay) LaterWrite(c *Course, i int) int32 {
	read := c.Steps[i].Op
	for _, step := range c.Steps[i+1 : min(len(c.Steps), i+refittedSteps)] {
		switch {
		case !step.Changes():
		case r.view.Call[step.Op] > r.view.Ret[read]:
			return -1
		case r.fitsUnchanged(step.After, read):
			return step.Op
		}
	}
	return -1
}

// EarlierWrite returns the last write before step i of c, just before which the read of that step would be right, or -1.
func (r *Replay) EarlierWrite(c *Course, i int) int32 {
	for _, step := range slices.Backward(c.Steps[max(0, i-refittedSteps):i]) {
		if step.Changes() && r.fitsUnchanged(step.Before, c.Steps[i].Op) {
			return step.Op
		}
	}
	return -1
}
