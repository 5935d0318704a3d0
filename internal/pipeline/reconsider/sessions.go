package reconsider

// This file has the alternative that tests whether a pass depends on each timeout ending a session.

import (
	"context"

	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/remark"
)

// sessionsByClient returns the change to --sessions client, unless somebody has said what a session is, or the change
// adds no order at this level.
func sessionsByClient(_ context.Context, a answer) []change {
	view := a.Subject.View
	_, isAnalysis := a.Definitions.Model.Analysis()
	switch {
	case view.Sessions != "" || !view.NamesClients() || isAnalysis:
		return nil
	case a.Options.NoAdvice && !a.hasSplitProcesses():
		return nil
	// This spares the commonest checks the work below.
	case a.OrdersSessionsByTime() && (view.Clock().MaxSkew() == 0 || a.Report.Rules.ClockResolution):
		return nil
	}
	joined := new(*a.Subject)
	joined.View = view.WithSessionsByClient()
	if joined.View == nil || !a.Definitions.Level.OrdersAcrossProcesses(view, joined.View) {
		return nil
	}
	c := change{subject: joined, effort: allowance.Fair}
	if a.hasSplitProcesses() && a.Options.Refuses(remark.SessionsSplit) { // the warning would change the exit status
		c.effort = allowance.Decisive
		c.condition = "a session goes on after a timeout"
		c.advice = "state whether it does, with --sessions client or --sessions process"
	}
	return []change{c}
}

// hasSplitProcesses reports whether the user recorded one process where Pinyon has made several.
func (a answer) hasSplitProcesses() bool { return a.Input != nil && a.Input.Raw.Header.SplitAtTimeouts }

// TrySessionsAtAllLevels adds a notice if a level that holds in the ladder of c would fail with --sessions client.
func TrySessionsAtAllLevels(ctx context.Context, c *decide.Check) {
	a := answer{Check: *c}.withAllowance()
	for _, rung := range c.Report.Ladder.Rungs {
		level, err := consistency.LookupLevel(rung.Level)
		if err != nil || rung.Kind != spec.Consistent {
			continue
		}
		a.Definitions.Level = level
		for _, change := range sessionsByClient(ctx, a) {
			change.effort = allowance.Brief
			if rung.Oracles == nil {
				change.oracles = noOracles
			}
			if other, _ := a.checkAgain(ctx, change); other.Report.Verdict.Kind == spec.Violation {
				finding := "level " + rung.Level + " fails if a session goes on after a timeout"
				remark.ClientSessionsFail.Note(&c.Report, finding+sessionsAdvice)
				return
			}
		}
	}
}

const sessionsAdvice = ". If your store keeps a client's session when it reconnects, check with --sessions client; " +
	"if it does not, state that with --sessions process"

func reportBrokenSession(_ context.Context, t trial) amendment {
	const brief = "the history fails if a session goes on after a timeout"
	return t.first.remarkOnSessions(brief, brief)
}

func reportUntriedSessions(_ context.Context, t trial) amendment {
	const brief = "the history may fail if a session goes on after a timeout"
	return t.first.remarkOnSessions(brief, brief+"; a brief check of that was undecided")
}

// remarkOnSessions returns a warning if Pinyon has ended the sessions. If the user has recorded separate processes,
// they may well be meant as separate sessions, so the remark is only a notice.
func (a answer) remarkOnSessions(brief, finding string) amendment {
	text := finding + sessionsAdvice
	if a.hasSplitProcesses() {
		return warning(remark.SessionsSplit.Warning(brief, text))
	}
	return amendment{notices: remark.ClientSessionsFail.Notices(text)}
}
