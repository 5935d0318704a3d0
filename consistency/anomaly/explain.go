package anomaly

// This file has the Case, and its entry point Explain.

import (
	"cmp"
	"context"
	"math"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/causes"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/patterns"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// Case is a checked history. Only Subject is required; every other field makes
// explanations better. A Case is not safe for concurrent use.
type Case struct {
	Subject *spec.Subject
	Level   consistency.Level
	Oracles []order.Oracle
	Recording
	// MaxWork, if positive, limits the work of all explanations together, in units of roughly a microsecond.
	// Those that would need more only say where the check got stuck.
	MaxWork int

	shared scope.Case // what the explanations of this history have in common; see current
	// failedKey is the one of several keys that Holds was asked about, or "".
	failedKey string
}

// Recording is what a history holds beyond its Subject, such as its notes and its failed operations.
type Recording = scope.Recording

// Explain explains a part of the verdict that is a violation. If ctx ends, or the
// memory of the check that it comes from runs out, it returns what it knows by then, and its Advice says so.
func (c *Case) Explain(ctx context.Context, p *spec.Part) *Anomaly {
	b, end := budget.Start(traits.WithOptionalSteps(ctx), 0, 0, 0)
	defer end()
	shared := c.current()
	if implied, err := consistency.LookupLevel(p.Level); p.Level != "" && err == nil && c.Level.Validity.OldStates {
		shared.Level = implied // the hints of a read break the bound that a custom validity implies
	}
	s := patterns.Tell(cores.NewExplorer(shared, b, p))
	causes.AddRoomInLog(s)
	causes.CountWrongResults(s)
	origins.SuggestInitialValue(s)
	// Each of these is nil once it has been used, also for whoever copies the Recording.
	c.Revive = shared.Revive
	c.Restart = shared.Restart
	a := write(s)
	a.Advice = append(a.Advice, earlyStops(s.Explorer, a)...)
	return a
}

// current returns c.shared with the present values of the exported fields, which the caller may have changed.
func (c *Case) current() *scope.Case {
	c.shared.Subject = c.Subject
	c.shared.Level = c.Level
	c.shared.Oracles = c.Oracles
	// A cheap explanation consists of easy checks, whose steps take a third of the time that a meter assumes.
	const workPerMicrosecond = 30
	c.shared.MaxWork = workPerMicrosecond * min(int64(c.MaxWork), math.MaxInt32)
	c.shared.Recording = c.Recording
	c.shared.InitialName = cmp.Or(c.InitialName, "the initial value")
	return &c.shared
}

// cutShortBy has the advice for an explanation that a limit of the user's has ended. No other limit depends on the machine.
var cutShortBy = map[string]string{
	budget.Time:      "The time budget ran out during this explanation, so a larger one may find more, such as the cause.",
	budget.Memory:    "The memory budget ran out during this explanation, so a larger one may find more, such as the cause.",
	budget.Cancelled: "This explanation was interrupted, so it may lack something, such as the cause.",
}

// earlyStops returns a sentence for each search that might have improved a with more effort.
func earlyStops(e *cores.Explorer, a *Anomaly) (sentences []string) {
	if b := e.Case.Budget; b.Stopped() {
		sentences = append(sentences, cutShortBy[b.Why(0)])
	}
	if e.MayHaveMoreSevere {
		sentences = append(sentences,
			"The search for a more severe anomaly stopped early; use --anomalies to list all kinds.")
	}
	// A core that is drawn in full is small enough. Of one that is the whole history, a.Omitted says the same.
	if e.MayHaveSmallerCore && a.Omitted != "" && !e.Core.IsWhole {
		sentences = append(sentences, "The search for a smaller counterexample stopped early.")
	}
	return sentences
}

// ReadAges returns how stale each read was, by position in the Subject's View. It returns nil unless the level is
// linearizable and the objects are like registers, and also if the history is too long or ctx has ended.
func (c *Case) ReadAges(ctx context.Context) []consistency.Age {
	b, end := budget.Start(ctx, 0, 0, 0)
	defer end()
	c.shared.Budget = b
	if !c.current().ForbidsStaleReads() {
		return nil
	}
	return c.shared.MeasureReads().Ages
}

// HardWithoutHints reports whether an explanation so far has shown that a brief check without the hints would be in
// vain.
func (c *Case) HardWithoutHints() bool { return c.shared.HardWithoutHints }
