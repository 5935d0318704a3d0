package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/internal/phrase"
)

// This file fills one row of the SQL suite's table of anomalies, which has a row for each of the server's isolation
// levels and a column for each anomaly. For each column it plays the scenarios that provoke the anomaly
// (sql_scenarios.go), and notes whether the server allowed it, or how it prevented it. Random load (sql_load.go) may
// then show anomalies that the scenarios missed. s.whyUntested, once set, says why a pass of this level does not count.
//
// An anomalyColumn has the anomaly's name, its code (a short name, such as "G1a"), its scenarios, and a level that
// forbids it. A scenario's history violates that level only if the anomaly happened. s.verdict checks a history file
// at a level. A scenario has readOnlyObserver set if the transaction that would see the anomaly does not write.

// run plays the scenarios of all anomalies, and then runs two random loads, each for the given time. It leaves the
// row of the table in s.cells.
func (s *isolationTest) run(ctx context.Context, loadTime time.Duration) {
	for _, c := range anomalyColumns {
		s.cells = append(s.cells, s.testAnomaly(ctx, c))
	}
	for _, w := range []workload{onLists, onRows} { // transactions that append to lists, and that overwrite rows
		if ctx.Err() != nil {
			s.whyUntested = whyStopped(ctx)
			return
		}
		// load records random transactions, and returns their trial.
		t := s.load(ctx, w, loadTime)
		s.loadPaths = append(s.loadPaths, t.path)
		if t.chances < minChances {
			s.whyUntested = fmt.Sprintf(
				"the load had only %s to find a violation; last error: %s", phrase.Count(t.chances, "chance"),
				cmp.Or(t.lastError, "none"))
		}
	}
	for i, c := range anomalyColumns {
		if path := s.shownByLoad(c, s.cells[i]); path != "" {
			s.cells[i] = s.recordAnomaly(c, path, s.Level)
		}
	}
}

// errCannotWrite is the cause with which the suite is stopped if its writes do not get through.
var errCannotWrite = errors.New("the probe can no longer write to the server")

// whyStopped says why the suite's context has ended.
func whyStopped(ctx context.Context) string {
	if cause := context.Cause(ctx); errors.Is(cause, errCannotWrite) {
		return cause.Error()
	}
	return "interrupted"
}

// maxAttempts is how often a scenario is played at most.
const maxAttempts = 4

// testAnomaly plays the scenarios of a column until one shows its anomaly, and returns the cell for the table. The
// cell says "no", "blocks" or "aborts" if the anomaly was prevented; "allowed" or "VIOLATED" if it was seen; "R/O" if
// it was allowed, but prevented in a read-only transaction; and "?" after an error.
func (s *isolationTest) testAnomaly(ctx context.Context, c anomalyColumn) Cell {
	cell := Cell{Text: "no", State: Held}
	preventedForReaders := false
	for i, sc := range c.scenarios {
		played := s.playUntilCertain(ctx, c, i)
		switch {
		case played.path != "" && s.verdict(played.path, c.level) == pinyon.Violation:
			claimed := s.Level
			if sc.readOnlyObserver {
				claimed = cmp.Or(s.Readers, claimed)
			}
			cell = s.recordAnomaly(c, played.path, claimed)
			if preventedForReaders && cell.State != Broken {
				cell.Text = "R/O"
			}
			return cell
		case played.otherError != "":
			s.whyUntested = c.code + ": " + played.otherError
			return Cell{Text: "?", State: Untested}
		case s.checksStopped(): // so the history may show the anomaly after all
			return Cell{Text: "?", State: Untested}
		case played.aborted: // the server ended a transaction because of a conflict
			cell.Text = "aborts"
		case played.blocked != nil && cell.Text == "no":
			cell.Text = "blocks"
		}
		preventedForReaders = sc.readOnlyObserver
	}
	return cell
}

// playUntilCertain plays scenario i of a column until the result does not rest on a guess. A statement that seems
// blocked may only be slow, so that the anomaly had no chance. If any seems so, two attempts in a row must agree on
// which statements were blocked.
func (s *isolationTest) playUntilCertain(ctx context.Context, c anomalyColumn, i int) (played scenarioResult) {
	for attempt := range maxAttempts {
		if ctx.Err() != nil {
			return scenarioResult{otherError: whyStopped(ctx)}
		}
		previous := played
		// play records one attempt under this name. It waits longer for a statement in each further attempt.
		played = s.play(fmt.Sprintf("%s-%s-%d%c", s.rowName, c.code, i+1, 'a'+attempt), c.scenarios[i], attempt)
		if c.scenarios[i].readOnlyObserver {
			s.readerPaths = append(s.readerPaths, played.path)
		}
		// Stop the suite if no write gets through, or every scenario might wait for its timeouts.
		if played.cannotWrite && previous.cannotWrite {
			s.stop(fmt.Errorf("%w: %s", errCannotWrite, played.otherError))
		}
		agreed := played.blocked == nil || previous.otherError == "" && slices.Equal(played.blocked, previous.blocked)
		if played.otherError == "" && agreed || s.verdict(played.path, c.level) == pinyon.Violation {
			return played
		}
	}
	played.otherError = cmp.Or(played.otherError, "no two attempts blocked the same statements")
	return played
}

// recordAnomaly returns the cell for an anomaly that the history at path shows, and saves its counterexample. The
// cell says "VIOLATED" if the claimed level forbids the anomaly, and else "allowed".
func (s *isolationTest) recordAnomaly(c anomalyColumn, path, claimed string) Cell {
	s.anomalies[c.code] = s.judge(s.rowName+"-"+c.code, c.level, path)
	cell := Cell{Text: "allowed", File: s.anomalies[c.code].Page}
	if !s.unclaimed && consistency.Implies(claimed, c.level) {
		cell.Text = "VIOLATED"
		cell.State = Broken
	}
	return cell
}

// shownByLoad returns the path of a history of random load that has the column's anomaly. It returns "" if there is
// none, or if the cell already links to a scenario that showed the anomaly.
func (s *isolationTest) shownByLoad(c anomalyColumn, cell Cell) string {
	matches := func(a consistency.AnomalyClass) bool { return a.Name == c.name || a.Code == c.code }
	for _, path := range s.loadPaths {
		if cell.File == "" && s.verdict(path, c.level) == pinyon.Violation {
			// The violation may be of another kind, so list all kinds of anomaly in the history (its census).
			r := s.measure(path, pinyon.Options{Level: c.level, Anomalies: true, Budget: checkTimeLimit})
			if r != nil && slices.ContainsFunc(r.Report.Census.Classes, matches) {
				return path
			}
		}
	}
	return ""
}
