package laws

// This file has the law that no history is misread silently. It takes a passing and a failing history of each store,
// and changes one thing about how they were recorded (misreading_changes_test.go) or saves them in another format
// (misreading_formats_test.go). Then the verdict must stay, or a message must name the place.

import (
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

var misreadingSeeds = flag.Int("laws.misreadings", effort.Cases(3, 6),
	"pairs of histories for each store in TestNoChangeIsSilent")

// recording is a history as a file, with the flags for reading it.
type recording struct {
	text    string
	options pinyon.Options
}

// change is another way to record a history.
type change struct {
	name string
	// apply returns the changed recording, or false if h has nothing that this change is about.
	apply func(h *simulated.History) (recording, bool)
	// mustBeRead says that the change is a documented spelling, so that not even a message may replace the verdict.
	mustBeRead bool
	// mentions are words by which a message can name the place, if it has no line number.
	mentions []string
}

// outcome is what a user learns from a check.
type outcome struct {
	kind     pinyon.Kind
	err      error
	messages []string // notices and warnings
}

// String returns the verdict, or the error.
func (o outcome) String() string {
	if o.err != nil {
		return fmt.Sprintf("the error %q", o.err)
	}
	return o.kind.String()
}

// outcomeOf checks a recording, with limits that do not depend on the machine.
func (x *trial) outcomeOf(r recording) outcome {
	o := r.options
	o.Stdin = strings.NewReader(r.text)
	o.Workers = 1
	o.Budget = -1
	o.MaxStates = 200_000
	o.MaxMemory = 4 << 30
	o.NoAdvice = true
	o.Allow = slices.Concat(o.Allow, endsAnywhere)
	result, err := pinyon.CheckFile(x.Context(), "-", o)
	if err != nil {
		return outcome{err: err}
	}
	messages := slices.Concat(result.Report.Notices().Texts(), result.Report.Verdict.Notices().Texts())
	for _, w := range result.Report.Verdict.Warnings() {
		messages = append(messages, w.Text)
	}
	return outcome{kind: result.Kind, messages: messages}
}

// lineNumber matches the ways in which a message names a line of standard input.
var lineNumber = regexp.MustCompile(`\blines? \d|-:\d`)

// namesPlace reports whether a message says where the change was made.
func (c *change) namesPlace(message string) bool {
	isMentioned := func(word string) bool { return strings.Contains(message, word) }
	return lineNumber.MatchString(message) || slices.ContainsFunc(c.mentions, isMentioned)
}

// breach returns how the change breaks the law on h, whose own outcome is before, or "" if it does not.
func (x *trial) breach(h *simulated.History, before outcome, c *change) string {
	changed, applies := c.apply(h)
	if !applies || before.err != nil {
		return ""
	}
	x.count["changes"]++
	after := x.outcomeOf(changed)
	isNewAndTelling := func(message string) bool {
		return !slices.Contains(before.messages, message) && c.namesPlace(message)
	}
	isAboutInput := errors.Is(after.err, pinyon.ErrMalformed) || errors.Is(after.err, pinyon.ErrOptions)
	switch {
	case after.err == nil && after.kind == before.kind:
		return ""
	case c.mustBeRead:
	case isAboutInput && c.namesPlace(after.err.Error()), slices.ContainsFunc(after.messages, isNewAndTelling):
		return ""
	}
	return fmt.Sprintf("%v becomes %v", before, after)
}

// shrink removes operations from h for as long as the change breaks the law in the same way.
func (x *trial) shrink(h *simulated.History, c *change, breach string) *simulated.History {
	how := func(breach string) string { return strings.SplitN(breach, `"`, 2)[0] } // without the text of an error
	for i := len(h.Ops) - 1; i >= 0; i-- {
		smaller := h.Without(func(op simulated.Op) bool { return op.Call == h.Ops[i].Call })
		if how(x.breach(smaller, x.outcomeOf(native(smaller)), c)) == how(breach) {
			h = smaller
			i = len(h.Ops)
		}
	}
	return h
}

// oneLine writes a short history for a failure message.
func oneLine(h *simulated.History) string {
	var calls []string
	for _, op := range h.Ops {
		result := op.Out
		if op.Outcome != history.OK {
			result = op.Outcome.String()
		}
		text := fmt.Sprintf("p%d %s %s %s -> %s", op.Process, op.F, op.Key, op.In, result)
		calls = append(calls, strings.Join(strings.Fields(strings.TrimSuffix(text, "-> ")), " "))
	}
	return strings.Join(calls, "; ")
}

// passingAndFailing returns a history of the correct store and one with a violation. A faulty store shows violations
// in all kinds of operations, so the planted one serves only if the faults of a few runs have gone unnoticed.
func (x *trial) passingAndFailing() []*simulated.History {
	shape := simulated.Shape{Seed: x.seed, ValueBase: storedValueBase}
	passing := x.store.Run(shape)
	shape.Faulty = true
	for attempt := uint64(0); attempt < 4 && x.seed > 0; attempt++ {
		shape.Seed = x.seed + attempt<<32
		if faulty := x.store.Run(shape); x.outcomeOf(native(faulty)).kind == pinyon.Violation {
			return []*simulated.History{passing, faulty}
		}
	}
	return []*simulated.History{passing, passing.WithViolation()}
}

func TestNoChangeIsSilent(t *testing.T) {
	effort.Slow(t)
	for _, store := range simulated.All() {
		t.Run(store.Name(), func(t *testing.T) {
			t.Parallel()
			x := &trial{T: t, store: store, count: map[string]int{}}
			changes := slices.Concat(newLayout(store).changes(), otherFormats)
			reported := map[string]bool{}
			for i := range uint64(*misreadingSeeds) {
				x.seed = *firstSeed + i
				for _, h := range x.passingAndFailing() {
					before := x.outcomeOf(native(h))
					x.count[before.String()]++
					for _, c := range changes {
						if reported[c.name] {
							continue
						}
						if breach := x.breach(h, before, c); breach != "" {
							reported[c.name] = true
							x.reportBreach(x.shrink(h, c, breach), c)
						}
					}
				}
			}
			if t.Log(x.count); x.count["violation"] == 0 {
				t.Error("no history had a violation")
			}
		})
	}
}

// reportBreach fails the test with one line about the breach, followed by the changed file.
func (x *trial) reportBreach(h *simulated.History, c *change) {
	changed, _ := c.apply(h)
	breach := x.breach(h, x.outcomeOf(native(h)), c)
	x.Errorf("%s (seed %d): %s: %s, in: %s\n%s", x.store.Name(), x.seed, c.name, breach, oneLine(h), changed.text)
}
