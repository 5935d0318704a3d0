package race

// This file reports what the pauses have shown, and where they have tested nothing.

import (
	"slices"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// countPauses sets the numbers of pauses in the result of a pair.
func (s standing) countPauses(result *report.RacePair) {
	for _, at := range s.sites {
		if len(at.rounds) > 0 {
			result.Pauses++
		}
		if len(at.rounds) > 0 && !at.hasEnded() {
			result.PausesWithWait++
		}
	}
}

// window describes the confirmed race at a site.
func (t *tester) window(s standing, confirmed *site) *report.RaceWindow {
	first, last := s.windowAround(confirmed)
	paused := s.calls[confirmed.client].Write
	trace := t.traces[paused]
	w := &report.RaceWindow{
		Operation: paused, Call: confirmed.client, After: trace[s.sites[first].after].Text, Before: "reply",
		Races: len(confirmed.races()), Rounds: confirmed.tested(), HarmsAlone: confirmed.harmsAlone(),
		AfterIndex: s.sites[first].after, BeforeIndex: s.sites[last].before, PauseIndex: confirmed.after,
	}
	if w.BeforeIndex < len(trace) {
		w.Before = trace[w.BeforeIndex].Text
	}
	for client, call := range s.calls {
		indexes := conflicting(t.traces[call.Write], t.statements[s.calls[1-client].Write])
		w.Statements[client] = []report.RaceStatement{}
		for i, one := range t.traces[call.Write] {
			w.Statements[client] = append(w.Statements[client],
				report.RaceStatement{Text: one.Text, Conflicts: slices.Contains(indexes, i)})
		}
	}
	return w
}

// warningsOfProxy returns a warning for each write that the proxy could not pause.
func (t *tester) warningsOfProxy() (warnings []spec.Warning) {
	for _, write := range algo.SortedKeys(t.traces) {
		var fates []Fate
		for _, p := range t.pairs {
			for _, r := range p.paused {
				if r.Calls[r.Pause.Client].Write == write {
					fates = append(fates, r.fate())
				}
			}
		}
		hasOwnChange := func(s statement) bool { return len(s.ownChanges()) > 0 }
		switch statements := t.statements[write]; {
		case t.isRead(write) && fates == nil:
		case len(t.traces[write]) == 0:
			brief := write + " makes no statement through the proxy"
			warnings = append(warnings, remark.ProxyUnused.Warning(brief, brief+", so it could not be paused. "+
				"Put the proxy's ports into the application's settings, and restart the application"))
		case !t.isRead(write) && !slices.ContainsFunc(statements, hasOwnChange):
			brief := write + " changes nothing through the proxy"
			warnings = append(warnings, remark.ProxyUnused.Warning(brief, brief+", so it could not be paused before its change. "+
				"It may use another database, which needs a port of the proxy too, or a stored procedure"))
		case fates != nil && algo.All(fates, func(fate Fate) bool { return fate == Missed }):
			brief := write + " never came to its pauses"
			warnings = append(warnings, remark.PausesMissed.Warning(brief, brief+", so only timed rounds have tested it. "+
				"Its statements may differ from call to call, or be those of a background job"))
		}
	}
	return warnings
}
