package shrink

import (
	"fmt"
	"slices"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

const (
	measuringRuns = 10 // how many fresh runs measure the final schedule
	// shortestFault is the limit for shortening a fault. A shorter one would still last as long as the ping that
	// verifies it, which waits for nemesis.ProbeTimeout.
	shortestFault = nemesis.ProbeTimeout
)

// Result is a reduced schedule, and how reliably it causes a violation.
type Result struct {
	Schedule   faultnet.Schedule
	Violations int // how many of the Runs had a violation
	Runs       int // fresh runs; those that chose the schedule would overstate its reliability
}

func (s Result) String() string {
	if s.Runs == 0 {
		return Describe(s.Schedule) + ", not measured"
	}
	return fmt.Sprintf("%s, %d of %s", Describe(s.Schedule), s.Violations, phrase.Count(s.Runs, "run"))
}

// Schedule reduces a schedule that caused a violation. violates does one run. After an error it returns its best
// result so far.
func Schedule(s faultnet.Schedule, violates func(faultnet.Schedule) (bool, error)) (Result, error) {
	k := &shrinker{best: s, violates: violates}
	k.dropFaults()
	k.trimIdleTime(s)
	k.shortenFaults()
	result := Result{Schedule: k.best}
	for range measuringRuns {
		if k.run(k.best) {
			result.Violations++
		}
		if k.err == nil {
			result.Runs++
		}
	}
	return result, k.err
}

// shrinker is the state of Schedule.
type shrinker struct {
	best     faultnet.Schedule // the smallest schedule so far that causes a violation
	violates func(faultnet.Schedule) (bool, error)
	err      error // the first error of violates; once it is set, nothing more runs
}

// run does one run, and reports whether it had a violation.
func (k *shrinker) run(s faultnet.Schedule) (found bool) {
	if k.err == nil {
		found, k.err = k.violates(s)
	}
	return found && k.err == nil
}

// try runs a schedule with these steps and the duration d. If at least need of three runs have a violation, it makes
// that the best schedule, and returns true.
func (k *shrinker) try(steps []faultnet.Step, d time.Duration, need int) bool {
	s := k.best
	s.Profile = "shrunk"
	s.Steps = steps
	s.Duration = d
	for left := 3; need > 0; left-- {
		if left < need {
			return false
		}
		if k.run(s) {
			need--
		}
	}
	k.best = s
	return true
}

// dropFaults tries removing all faults, and then ever smaller blocks of them, starting at the end (delta debugging).
func (k *shrinker) dropFaults() {
	if len(k.best.Steps) == 0 || k.try(nil, k.best.Duration, 2) {
		return
	}
	k.dropKinds()
	faults := faultsOf(k.best)
	// The indexes of the faults, in reverse.
	lastFirst := algo.Identity(len(faults))
	slices.Reverse(lastFirst)
	// Run is the size of the first blocks: half of the faults. The function is offered the indexes of the
	// remaining faults, and accepts or rejects the removal.
	algo.Shrinker{Run: (len(faults) + 1) / 2}.Shrink(lastFirst, func(rest []int32) bool {
		var steps []faultnet.Step
		for _, i := range slices.Backward(rest) {
			steps = append(steps, faults[i]...)
		}
		return len(rest) > 0 && k.try(steps, k.best.Duration, 2)
	})
}

// dropKinds tries removing all faults of one kind, or all uses of one action. A combined schedule interleaves them,
// so blocks of consecutive faults would take many more runs to get there.
func (k *shrinker) dropKinds() {
	for _, label := range algo.SortedKeys(algo.SetOf(k.best.Steps, faultnet.Step.Label)) {
		rest := slices.DeleteFunc(slices.Clone(k.best.Steps), func(s faultnet.Step) bool { return s.Label() == label })
		if len(rest) > 0 {
			k.try(rest, k.best.Duration, 2)
		}
	}
}

// trimIdleTime cuts the time before the first fault and after the last to what it was in the original schedule.
func (k *shrinker) trimIdleTime(original faultnet.Schedule) {
	steps := slices.Clone(k.best.Steps)
	for i := range steps {
		steps[i].At -= k.best.Steps[0].At - original.Steps[0].At
	}
	if saved := lastEnd(original.Steps) - lastEnd(steps); len(steps) > 0 && saved > 0 {
		k.try(steps, original.Duration-saved, 3)
	}
}

// shortenFaults halves the length of each fault for as long as the violation stays.
func (k *shrinker) shortenFaults() {
	first := 0 // the index of the fault's first step
	for _, fault := range faultsOf(k.best) {
		// An action takes as long as it takes.
		for length := fault[0].For / 2; length >= shortestFault && fault[0].Kind != faultnet.Action; length /= 2 {
			steps := slices.Clone(k.best.Steps)
			for i := range fault {
				steps[first+i].For = length.Truncate(time.Millisecond)
			}
			if !k.try(steps, k.best.Duration, 3) {
				break
			}
		}
		first += len(fault)
	}
}

// lastEnd returns the time at which the last of the steps ends.
func lastEnd(steps []faultnet.Step) (end time.Duration) {
	for _, s := range steps {
		end = max(end, s.End())
	}
	return end
}

// faultsOf groups the steps of a schedule into faults. Most faults are one step. A one-way partition has two, which
// begin and end together: one for requests and one for replies.
func faultsOf(s faultnet.Schedule) (faults [][]faultnet.Step) {
	var last faultnet.Step
	for _, step := range s.Steps {
		if last.Way == faultnet.Forward && step.Way == faultnet.Backward && last.Kind == step.Kind &&
			last.At == step.At && last.For == step.For && last.Trigger == step.Trigger {
			faults[len(faults)-1] = []faultnet.Step{last, step}
		} else {
			faults = append(faults, []faultnet.Step{step})
		}
		last = step
	}
	return faults
}
