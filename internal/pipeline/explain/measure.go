package explain

import (
	"cmp"
	"context"
	"slices"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/pipeline/reconsider"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// Measure adds the warnings about hints to a verdict, and does the extra work that the options ask for: all levels, the
// count of anomalies, and the measurement of staleness.
func Measure(ctx context.Context, c *decide.Check) error {
	if _, isAnalysis := c.Definitions.Model.Analysis(); isAnalysis {
		return nil
	}
	rep := &c.Report
	d := &c.Definitions
	o := c.Options
	opts, err := o.EngineOptions(c.Subject.View, rep.CheckedOracles)
	if err != nil {
		return err
	}
	announceViolation(o, rep.Verdict)
	addWarnings(ctx, &c.Result, o)
	// A muted check, which is asked only for its verdict, usually skips this warning. But this one is a window
	// of a growing history, whose warnings go into the final result.
	if o.Engine.Mute && o.EarlierGuess != nil && hints.Names(c.Subject.View.Hints) != "" {
		warnOfUnusedHints(ctx, &c.Result)
	}
	if c.IsWithheld {
		return errs.Located(rep.Path, withholdMeasurements(ctx, c))
	}
	// The checks of all levels and of anomalies can reuse this verdict (Known), if they would compute the same:
	// the level must be built in, and the algorithm (opts.Engine) must not be forced.
	builtIn := o.Definitions.Level.Name == "" && (d.Level.Name == "linearizable" || consistency.IsIsolation(d.Level.Name))
	if builtIn && cmp.Or(opts.Engine, "auto") == "auto" {
		opts.Known = rep.Verdict
	}
	if o.Level == definitions.AllLevels {
		// Climb checks the levels of the ladder. Each gets the whole time budget anew.
		opts.Progress = nil
		opts.Timeout = o.Engine.Timeout
		if bound, isMaxStaleness := d.Level.StalenessBound(); isMaxStaleness {
			opts.Bound = bound
		}
		rep.Ladder, err = reconsider.Climb(ctx, c, opts)
		if err == nil {
			reconsider.TrySessionsAtAllLevels(ctx, c)
		}
	}
	if err == nil {
		showRewritesAsWrites(&c.Result)
		// The ladder has measured stale reads without hints. Measure them again with the oracles.
		err = remeasureAllLevels(ctx, &c.Result, opts, c.MeasuringOracles)
	}
	if err == nil && o.Anomalies {
		if rep.Ladder == nil {
			opts.Timeout = o.TimeToCountAnomalies()
		}
		rep.Census, err = consistency.CountAnomalies(ctx, c.Subject, d.Level, opts)
	}
	rep.Budget.Spent = time.Since(o.Started)
	if err == nil {
		err = measureStaleness(ctx, &c.Result, o, opts, c.MeasuringOracles)
	}
	if err == nil && o.Anomalies {
		// Make sure that the census lists the kind of the anomaly that the report explains.
		addExplainedToCensus(ctx, rep)
	}
	if why := rep.Staleness.WhyUnmeasured(); o.Staleness && why != "" && rep.Verdict.Kind == spec.Consistent {
		const brief = "the staleness was not measured"
		c.Warn(remark.StalenessUnmeasured.Warning(brief, brief+": "+why))
	}
	return errs.Located(rep.Path, err)
}

// withholdMeasurements gives each measurement that was asked for an unknown result. Any other would rest on the
// assumption for which the verdict was withheld.
func withholdMeasurements(ctx context.Context, c *decide.Check) (err error) {
	const why = "an assumption is in doubt"
	rep := &c.Report
	o := c.Options
	rep.Budget.Spent = time.Since(o.Started)
	rep.Staleness.Asked = o.Staleness
	rep.Staleness.Why = why // this also keeps the HTML report from measuring
	if o.Anomalies {
		// Given an unknown verdict, this counts nothing, but still refuses a model that has no transactions.
		unknown := &spec.Verdict{Kind: spec.Unknown, Level: c.Definitions.Level.Name}
		rep.Census, err = consistency.CountAnomalies(ctx, c.Subject, c.Definitions.Level, consistency.Options{Known: unknown})
		if err != nil {
			return err
		}
		rep.Census.Reason = why
	}
	if o.Level == definitions.AllLevels {
		rep.Ladder = &consistency.Ladder{SmallestT: -1, NoK: why, NoT: why, NoStaleness: why}
		rep.Ladder.Rungs = algo.Map(consistency.LevelsToClimb(c.Subject), func(level string) consistency.Rung {
			if level == c.Definitions.Level.Name && rep.Verdict.Kind == spec.Violation {
				return consistency.Rung{Level: level, Kind: spec.Violation, Oracles: rep.Verdict.Oracles}
			}
			return consistency.Rung{Level: level, Kind: spec.Unknown, Reason: why, Undecided: true}
		})
	}
	return nil
}

// showRewritesAsWrites gives explanations and measurements the writes that the check had: the oracles may count some
// operations as writes that the model calls reads.
func showRewritesAsWrites(r *decide.Result) {
	rep := &r.Report
	if v := order.WithNumberedRewrites(rep.Subject.View, rep.CheckedOracles); v != rep.Subject.View {
		rep.UnhintedSubject = rep.Subject
		rep.Subject = new(*rep.Subject)
		rep.Subject.View = v
	}
}

// announceViolation passes a violation to o.ViolationFound, if the options ask for work that will delay the
// result. A pass is not announced, because it may still turn out to be vacuous.
func announceViolation(o *settings.Options, v *spec.Verdict) {
	hasMoreWork := o.Anomalies || o.Staleness || o.Level == definitions.AllLevels
	if hasMoreWork && v.Kind == spec.Violation && o.ViolationFound != nil {
		o.ViolationFound(v)
	}
}

// addExplainedToCensus adds the anomaly that the report explains to the census of --anomalies, if its kind is
// missing there. That can happen because the same transactions can form cycles of several kinds.
func addExplainedToCensus(ctx context.Context, rep *report.Input) {
	rep.Context = ctx
	a := rep.Anomaly(rep.FirstViolation())
	rep.Context = nil // later explanations may be asked for after ctx is released
	// A kind has a name, such as "write skew", and a code, such as "G2-item".
	isSameKind := func(k consistency.AnomalyClass) bool { return k.Name == string(a.Name) && k.Code == a.Code }
	if a == nil || slices.ContainsFunc(rep.Census.Classes, isSameKind) {
		return
	}
	v := rep.Subject.View
	// List the transactions of the anomaly as indexes into the View. op.At is an index into the history.
	txns := slices.DeleteFunc(slices.Clone(v.Positions()), func(x int32) bool {
		return !slices.ContainsFunc(a.Ops, func(op anomaly.Op) bool { return op.At == v.Ops[x] })
	})
	class := consistency.AnomalyClass{Name: string(a.Name), Code: a.Code, Cases: [][]int32{txns}}
	rep.Census.Classes = append(rep.Census.Classes, class)
}
