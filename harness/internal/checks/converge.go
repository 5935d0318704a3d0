package checks

// This file checks that the nodes of a store converge: after the faults, their final reads must come to agree.
//
// Keys on which they disagree are read again in rounds. If the store or the user has promised convergence, the rounds
// go on until the time to recover is over, and a difference that remains fails the run. Otherwise they last only a
// moment, and a difference is a notice.
//
// The level eventual is the judge, where the model has it. It compares the reads that have the hint "final", and only
// those of the last round may have that. Whether a round is the last is known only when it is over, so its lines are
// held back until then. Nothing else is recorded meanwhile.

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

const (
	eventualLevel = "eventual"
	// convergenceGrace is how long the nodes of a store that has not promised to converge get to do so.
	convergenceGrace = time.Second
	// minRounds is how often keys are read again before a difference counts, however little time is left.
	minRounds = 3
	// maxShownElements is the length of the longest list that a message spells out.
	maxShownElements = 8

	noProofOfDivergence = "this does not prove that they diverged, because some operations timed out"
)

// heldLines keeps the lines of operations back from the history.
type heldLines struct {
	mutex sync.Mutex
	lines []func(to *history.Recorder, final bool)
}

// Call holds the line of a call.
func (h *heldLines) Call(c history.Called) {
	h.hold(func(to *history.Recorder, _ bool) { to.Call(c) })
}

// End holds the line of a return.
func (h *heldLines) End(e history.Ended) {
	h.hold(func(to *history.Recorder, final bool) {
		marked := e
		hasMark := slices.ContainsFunc(e.Hints, func(hint history.Hint) bool { return hint.Name == "final" })
		if final && e.Outcome == history.OK && !hasMark {
			marked.Hints = append(slices.Clip(e.Hints), history.Hint{Name: "final", Value: history.Int(1)})
		}
		to.End(marked)
	})
}

func (h *heldLines) hold(line func(to *history.Recorder, final bool)) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.lines = append(h.lines, line)
}

// writeTo records the lines. With final, it marks the reads as final.
func (h *heldLines) writeTo(to *history.Recorder, final bool) {
	for _, line := range h.lines {
		line(to, final)
	}
}

// convergence is the wait for the nodes to agree.
type convergence struct {
	*Checks
	nodes     []string // those that must agree
	unordered bool     // a result may list its elements in any order
	began     time.Time
	deadline  time.Time
	required  bool // a difference that remains fails the run
	// isRunLevel says that the run itself is checked at the level eventual, which needs a final read of every key.
	isRunLevel bool
}

// awaitConvergence reads again until the nodes agree, and puts the result into found.
func (c *Checks) awaitConvergence(ctx context.Context, found *Findings) {
	r := c.recovering // nil if nothing can be asked of the store, as after an interrupt
	if found.Unavailable != nil || r.duties() == nil {
		r = nil // nodes that cannot serve cannot be expected to agree
	}
	level := c.runLevel()
	promised := c.Promises
	model := workload.ModelEntry(c.Work.Claim.Model).Traits
	wait := &convergence{
		Checks:     c,
		unordered:  (model.Family == traits.Set || model.Family == traits.Other) && c.Work.WriteStep == "",
		began:      time.Now(),
		deadline:   time.Now().Add(convergenceGrace),
		isRunLevel: level == eventualLevel,
	}
	asked := promised.ConvergeIsDemanded || wait.isRunLevel
	switch {
	case !c.Work.FinalReadRepeats():
		if promised.ConvergeIsDemanded {
			remark.ConvergenceUnchecked.Warn(found, "convergence was not checked",
				"this workload has no final read that can be compared between nodes")
		}
		return
	case level == "linearizable" && !asked:
		return // at that level a difference is a violation already
	case r == nil && !wait.isRunLevel:
		// A claim does not cover a store that faults have damaged too much, or the end of a continuous run.
		if asked || promised.Converge && found.Unavailable != nil {
			remark.ConvergenceUnchecked.Warn(found, "convergence was not checked", "the run was cut short or the store was down")
		}
		return
	case r != nil && (asked || promised.Converge):
		wait.required = true
		wait.deadline = time.Now().Add(time.Duration(r.deadline - c.Clock.Now()))
	}
	wait.nodes = algo.Filter(c.Nodes, func(id string) bool { return !c.isOut(id) })
	wait.repeatReads(ctx, found)
}

// repeatReads carries out the rounds.
func (c *convergence) repeatReads(ctx context.Context, found *Findings) {
	announce := sync.OnceFunc(func() {
		c.Say("waiting up to %v for the nodes to agree (--recover-within)",
			c.deadline.Sub(c.began).Round(time.Second))
	})
	for round := 1; ; round++ {
		keys := c.differingKeys()
		if c.isRunLevel {
			keys = algo.SortedKeys(c.readings.byKey)
		}
		if len(keys) == 0 {
			return
		}
		isLast := round >= minRounds && time.Now().After(c.deadline)
		if !isLast && c.required && time.Since(c.began) > announceAfter {
			announce()
		}
		held := &heldLines{}
		// A write that timed out may take effect between any two reads. Only a second look shows that it did not.
		complete := c.readAgain(ctx, held, keys)
		complete = c.readAgain(ctx, held, c.differingKeys()) && complete
		if c.settle(ctx, held, complete, isLast, found) {
			return
		}
		if !async.Sleep(ctx, min(lastReadPause+time.Since(c.began)/4, 2*time.Second)) {
			if c.required {
				found.Unknown = "interrupted before the nodes agreed"
			}
			return
		}
	}
}

// settle records the lines of a round, and reports whether the wait is over. complete says that all reads succeeded.
func (c *convergence) settle(ctx context.Context, held *heldLines, complete, isLast bool, found *Findings) (over bool) {
	differing := c.differingKeys()
	agree := len(differing) == 0
	violated := !agree
	// A difference that proves nothing may still go away, so a store that must converge gets all its time.
	mustWait := c.required && !agree
	final := false
	// The judge may excuse a difference, or find that the nodes agree on too little.
	if (c.isRunLevel || mustWait) && (complete || isLast) && ctx.Err() == nil {
		if kind, ok := c.judge(ctx, held); ok {
			violated = kind == spec.Violation
			// If even the earlier reads break the run's level, no wait will help.
			if violated && c.isRunLevel && !isLast && c.violatedWithout(ctx) {
				held.writeTo(c.Recorder, false)
				return true
			}
			final = !violated && !mustWait || isLast && c.required
		} else {
			final = c.isRunLevel && agree
			// A node whose read has failed is compared by an old result, which it may no longer hold.
			violated = violated && complete
		}
	}
	held.writeTo(c.Recorder, final)
	isOpen := violated || mustWait || c.isRunLevel && !final
	if !isLast && isOpen {
		return false
	}
	switch {
	case ctx.Err() != nil && c.required && isOpen:
		found.Unknown = "interrupted before the nodes agreed"
	case agree: // if they agree on too little, the check at the run's level says so
	case violated && c.required:
		found.Diverged = c.describe(differing)
	case violated && c.isRunLevel:
		remark.ConvergenceUnchecked.Warn(found, c.describe(differing), "the run was cut short or the store was down")
	case violated:
		remark.Run.Note(found, c.describe(differing)+"; use --converge to wait longer, "+
			"and to fail the run if they still disagree")
	case c.required:
		remark.ConvergenceUnchecked.Warn(found, c.describe(differing), noProofOfDivergence)
	default:
		remark.Run.Note(found, c.describe(differing)+"; "+noProofOfDivergence)
	}
	return true
}

// readAgain reads keys at all nodes, and reports whether every read succeeded. It leaves out the nodes that have never
// returned a key, and gives up on a node at its first failure.
func (c *convergence) readAgain(ctx context.Context, held *heldLines, keys []int) (complete bool) {
	failed := make([]bool, len(c.nodes))
	keysAt := algo.Map(c.nodes, func(id string) []int {
		neverRead := func(key int) bool { return c.readings.byKey[key][id] == history.Absent }
		return slices.DeleteFunc(slices.Clone(keys), neverRead)
	})
	async.Each(c.nodes, func(i int, id string) {
		s, gen := c.Clients.AdminSession(id)
		defer s.Close()
		if held != nil {
			s.Lines = held
		}
		s.Timeout = min(time.Since(c.began)/4, maxProbeTimeout)
		s.CutOff = ctx
		for _, key := range keysAt[i] {
			if _, progress := c.lastRead(s, gen, c.Work.Claim.Read, key); progress != workload.Finished {
				failed[i] = true
				return
			}
		}
	})
	return !slices.Contains(failed, true)
}

// differingKeys returns the keys for which the latest results of two nodes differ, in order.
func (c *convergence) differingKeys() []int {
	return slices.DeleteFunc(algo.SortedKeys(c.readings.byKey), func(key int) bool { return len(c.holders(key)) < 2 })
}

// holders maps each result of a key, as text, to the nodes that returned it.
func (c *convergence) holders(key int) map[string][]string {
	holders := map[string][]string{}
	for _, id := range c.nodes {
		out, ok := c.readings.byKey[key][id]
		if !ok {
			continue
		}
		text := out.Text()
		if elements, isList := out.Elems(); isList && c.unordered {
			text = "[" + strings.Join(algo.Sorted(algo.Map(elements, history.Value.Text)), ",") + "]"
		}
		if c.unordered && text == "[]" { // stores differ in how they return an empty set
			text = history.Null.Text()
		}
		holders[text] = append(holders[text], id)
	}
	return holders
}

// describe says on which keys the nodes disagree, and how on the first.
func (c *convergence) describe(keys []int) string {
	holders := c.holders(keys[0])
	byFirstNode := func(a, b string) int { return cmp.Compare(holders[a][0], holders[b][0]) }
	results := phrase.Join(slices.SortedFunc(maps.Keys(holders), byFirstNode), ", but ", func(text string) string {
		shown := report.Clipped(text)
		if elements, _ := c.readings.byKey[keys[0]][holders[text][0]].Elems(); len(elements) > maxShownElements {
			shown = "a list of " + phrase.Count(len(elements), "element")
		}
		return shown + " at " + strings.Join(holders[text], " and ")
	})
	return fmt.Sprintf("the nodes still disagreed on %s after %v: %s is %s", phrase.Count(len(keys), "key"),
		time.Since(c.began).Round(100*time.Millisecond), c.Work.DescribeKey(keys[0]),
		results)
}

// judge checks the history at the level eventual, as if the held reads were its final ones. ok is false if that gives
// no verdict, as for a model without that level.
func (c *convergence) judge(ctx context.Context, held *heldLines) (kind spec.Kind, ok bool) {
	file, err := os.Open(c.History) // a continuous run has no such file
	if err != nil {
		return kind, false
	}
	defer file.Close()
	var lines bytes.Buffer
	recorder, _ := history.NewRecorder(&lines, &history.Header{}) // nothing fails in memory
	lines.Reset()                                                 // the file has the header
	held.writeTo(recorder, true)
	options := eventualOptions()
	if c.isRunLevel {
		options.Level = "" // the header has it, with its parameters
	}
	options.Stdin = io.MultiReader(file, &lines)
	result, err := pinyon.CheckFile(ctx, "-", options)
	return result.Kind, err == nil && result.Kind != spec.Unknown
}

// violatedWithout reports whether the history is a violation without any final reads.
func (c *convergence) violatedWithout(ctx context.Context) bool {
	kind, ok := c.judge(ctx, &heldLines{})
	return ok && kind == spec.Violation
}

// eventualOptions are those of a check at the level eventual.
func eventualOptions() pinyon.Options {
	return pinyon.Options{Level: eventualLevel, Oracles: []string{"none"}, Workers: 1, Allow: remark.AllWarnings()}
}

// ExplainDivergence replaces the result of a run whose nodes did not converge by that of the level eventual, whose
// violation reports can explain. It leaves the result of any other run as it is.
func ExplainDivergence(ctx context.Context, in *report.Input) {
	if in.Run == nil || in.Run.Diverged == "" || in.Verdict == nil || in.Verdict.Kind == spec.Violation {
		return
	}
	result, err := pinyon.CheckFile(ctx, in.Path, eventualOptions())
	if err != nil || result.Kind != spec.Violation {
		return
	}
	explained := result.Report
	explained.Run = in.Run
	explained.Context = in.Context
	explained.Remarks = nil
	explained.AddRemarks(in.Notices()...)
	remark.OtherCheck.Note(&explained, fmt.Sprintf(
		"at the level %s the history is %s; it was also checked at %s, because the nodes must converge",
		in.Level, in.Verdict.Kind, eventualLevel))
	if in.Repeat != "" {
		explained.Repeat = in.Repeat + " --level " + eventualLevel + " --oracle none"
	}
	*in = explained
}
