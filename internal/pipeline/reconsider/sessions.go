package reconsider

// This file has the alternative that tests whether a pass depends on each timeout ending a session.

import (
	"context"

	"pinyon/engine/spec"
	"pinyon/internal/allowance"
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
func (a answer) hasSplitProcesses() bool { return a.Input != nil && a.Input.Raw.SplitAtTimeouts }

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
	text := finding + ". If your store keeps a client's session when it reconnects, check with --sessions client; " +
		"if it does not, state that with --sessions process"
	if a.hasSplitProcesses() {
		return amendment{warnings: []spec.Warning{remark.SessionsSplit.Warning(brief, text)}}
	}
	return amendment{notices: remark.ClientSessionsFail.Notices(text)}
}
