package race

// This file reports what the pauses have shown, and where they have tested nothing.

import (
	"slices"
	"strings"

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
		switch {
		case len(at.rounds) == 0 || at.hasEnded():
		case slices.ContainsFunc(at.rounds, func(j judgment) bool { return j.pauseOutcome() == WaitedInDatabase }):
			result.PausesAtLock++
		default:
			result.PausesOutside++
		}
	}
}

// window describes the confirmed race at a site, of which r is an example.
func (rp reporter) window(s standing, confirmed *site, r *round) *report.RaceWindow {
	first, last := s.windowAround(confirmed)
	paused := s.calls[confirmed.client].Write
	trace := rp.traces[paused]
	w := &report.RaceWindow{
		Operation: paused, Call: confirmed.client, After: trace[s.sites[first].after].Text, Before: "reply",
		Races: len(confirmed.races()), Rounds: confirmed.tested(), HarmsAlone: confirmed.harmsAlone(),
		OtherWaits: !confirmed.hasEnded(),
		AfterIndex: s.sites[first].after, BeforeIndex: s.sites[last].before, PauseIndex: confirmed.after,
	}
	if w.BeforeIndex < len(trace) {
		w.Before = trace[w.BeforeIndex].Text
	}
	for client, call := range s.calls {
		indexes := conflicting(rp.traces[call.Write], rp.statements[s.calls[1-client].Write])
		w.Statements[client] = []report.RaceStatement{}
		for i, one := range rp.traces[call.Write] {
			w.Statements[client] = append(w.Statements[client],
				report.RaceStatement{Text: one.Text, Conflicts: slices.Contains(indexes, i)})
		}
	}
	if r.log != nil {
		rp.drawRound(w, r)
	}
	return w
}

// noticesOfWaits returns a notice if some pairs pass although the other call could not reach the databases.
func noticesOfWaits(pairs []report.RacePair) []spec.Remark {
	var names []string
	for _, p := range pairs {
		if p.Verdict == spec.Consistent && p.PausesOutside > 0 {
			names = append(names, p.Name())
		}
	}
	if names == nil {
		return nil
	}
	return remark.WaitsOutside.Notices("at some pauses, the other call waited outside the databases, as for a mutex, a single " +
		"worker or a shared connection. That protects only one process, so test with several: " + strings.Join(names, ", "))
}

// warningsOfProxy returns a warning for each write that the proxy could not pause.
func (rp reporter) warningsOfProxy() (warnings []spec.Remark) {
	for _, write := range algo.SortedKeys(rp.traces) {
		var outcomes []PauseOutcome
		for _, p := range rp.pairs {
			for _, r := range p.paused {
				if r.Calls[r.Pause.Client].Write == write {
					outcomes = append(outcomes, r.pauseOutcome())
				}
			}
		}
		hasWindow := func(p *pair) bool {
			isOfWrite := func(c Call) bool { return c.Write == write }
			return slices.ContainsFunc(p.calls, isOfWrite) && rp.standingOf(p).confirmedSite() != nil
		}
		// A write that needs another before it changes nothing in its trace.
		statements := rp.traces[write]
		if !rp.isRead(write) && !rp.replyAlone(write).succeeded() {
			statements = rp.statements[write]
		}
		switch {
		case rp.isRead(write) && outcomes == nil:
		case !slices.ContainsFunc(rp.traces[write], statement.isOwn):
			brief := write + " makes no statement through the proxy"
			warnings = append(warnings, remark.ProxyUnused.Warning(brief, brief+", so it could not be paused. "+
				"Put the proxy's ports into the application's settings, and restart the application"))
		case !rp.isRead(write) && !slices.ContainsFunc(statements, statement.isParticularChange) && !slices.ContainsFunc(rp.pairs, hasWindow):
			brief := write + " changes nothing of its own through the proxy"
			warnings = append(warnings, remark.ProxyUnused.Warning(brief, brief+". Unless its data is in something that all "+
				"operations change, such as a session, it could not be paused before its change. "+
				"It may use another database, which needs a port of the proxy too, or a stored procedure. "+
				"Or it leaves the change to a job, or its tables and keys have other names in each round"))
		case outcomes != nil && algo.All(outcomes, func(pauseOutcome PauseOutcome) bool { return pauseOutcome == Missed }):
			brief := write + " never came to its pauses"
			warnings = append(warnings, remark.PausesMissed.Warning(brief, brief+", so only timed rounds have tested it. "+
				"Its statements may differ from call to call, or be those of a background job"))
		}
	}
	return warnings
}
