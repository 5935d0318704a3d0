package nemesis

// This file decides when each step of a schedule begins.
//
// A step can be late: finding the leader takes time, and so does the restart after an earlier kill. If the other steps
// kept their times, an action would be over before the trigger that waits for it is armed, and a trigger would give up
// before a partition has healed. So a step that depends on another is postponed by as much as that one was late.

import (
	"context"
	"sync"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/async"
)

// linksWithin is how long a fault of links may wait for the end of the earlier ones.
const linksWithin = 2 * time.Second

// timetable follows the steps of one schedule.
type timetable struct {
	start time.Time
	steps []*timedStep
}

// timedStep is a step with its progress.
type timedStep struct {
	faultnet.Step
	once  sync.Once
	begun chan struct{} // closed once the step watches for its trigger or is in place, or never will
	late  time.Duration // how long after its time it began; it may be read once begun is closed
	ended chan struct{}
}

// newTimetable returns a timetable that starts now.
func newTimetable(steps []faultnet.Step) *timetable {
	t := &timetable{start: time.Now()}
	for _, step := range steps {
		t.steps = append(t.steps, &timedStep{Step: step, begun: make(chan struct{}), ended: make(chan struct{})})
	}
	return t
}

// markBegun records that a step has begun. Only the first call counts.
func (t *timetable) markBegun(i int) {
	step := t.steps[i]
	step.once.Do(func() {
		step.late = time.Since(t.start) - step.At
		close(step.begun)
	})
}

// markEnded records that a step is over. If it never began, it postpones no other any further.
func (t *timetable) markEnded(i int) {
	step := t.steps[i]
	step.once.Do(func() { close(step.begun) })
	close(step.ended)
}

// dependsOn reports whether a step must keep its distance from the beginning of another. A plain action depends on the
// triggers that are watching at its time. Both actions and triggers depend on the faults of links that are in place at
// their time. Those depend on nothing, so no steps wait for each other.
func dependsOn(step, other faultnet.Step) bool {
	isAction := step.Kind == faultnet.Action
	switch {
	case step.At < other.At:
		return false
	case other.Triggered():
		return isAction && !step.Triggered() && step.At < other.At+other.Trigger.Within
	}
	return (isAction || step.Triggered()) && len(other.Links) > 0 && step.At < other.End()
}

// dependencies returns the steps whose lateness postpones a step. An action for which triggers watch follows only
// those. A trigger watches for a fixed time, so a late fault of links could otherwise push the action out of that time.
func (t *timetable) dependencies(step faultnet.Step) []*timedStep {
	var triggers, linkFaults []*timedStep
	for _, other := range t.steps {
		switch {
		case !dependsOn(step, other.Step):
		case other.Triggered():
			triggers = append(triggers, other)
		default:
			linkFaults = append(linkFaults, other)
		}
	}
	if len(triggers) > 0 {
		return triggers
	}
	return linkFaults
}

// sleepUntil waits for a time of the schedule. It returns false if ctx ends first.
func (t *timetable) sleepUntil(ctx context.Context, at time.Duration) bool {
	return async.Sleep(ctx, at-time.Since(t.start))
}

// awaitOthers waits until the other steps let a step begin, whose time has come. It returns false if ctx ends first.
func (t *timetable) awaitOthers(ctx context.Context, i int) bool {
	step := t.steps[i]
	for _, other := range t.dependencies(step.Step) {
		select {
		case <-other.begun:
			t.sleepUntil(ctx, step.At+other.late)
		case <-ctx.Done():
		}
	}
	// Faults of links that a slow machine has made late would run into each other, and spoil each other's probes.
	for _, other := range t.steps[:i] {
		if len(step.Links) > 0 && len(other.Links) > 0 && other.End() <= step.At {
			awaitClosed(ctx, other.ended, step.At+linksWithin-time.Since(t.start))
		}
	}
	return ctx.Err() == nil
}
