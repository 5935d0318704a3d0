package explain

// This file measures stale reads, for --staleness, for --level all, and to find a replica that lags unnoticed.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// replayHints are the names of hints, of PostgreSQL and of Redis, by which a read says how far its replica had
// come in the primary's log, at most. The replica lacked every write whose position (the hint write) is at least
// the read's position (the hint read). That holds only within one log, which the hints readLog and writeLog
// identify.
var replayHints = []struct{ read, write, readLog, writeLog string }{
	{"replay_lsn", "lsn", "", ""},
	{"replica_offset", "offset", "replica_replid", "replid"},
}

// replayOrder is an oracle that puts a read before the writes that its replica lacked, according to replayHints.
// It serves only to measure the lag of replicas, and never decides a verdict.
func replayOrder(v *history.View, r *order.Rules) error {
	for _, h := range replayHints {
		if v.Hints[h.read] == nil {
			continue
		}
		c := &order.Clock{
			Out:    slices.Repeat([]int64{order.OutNever}, v.N),
			In:     slices.Repeat([]int64{order.InNever}, v.N),
			Within: make([]int32, v.N),
		}
		// A group of the clock for each log.
		logs := map[string]int32{}
		for x := range int32(v.N) {
			log := h.writeLog
			if n, ok := v.Hints[h.read].Int(x); ok && v.Read[x] && n > order.InNever {
				// Out[read] < In[write] then holds for every write at position n or later.
				c.Out[x] = n - 1
				log = h.readLog
			} else if n, ok := v.Hints[h.write].Int(x); ok && !v.Read[x] {
				c.In[x] = n
			}
			name, _ := v.Hints[log].Text(x)
			c.Within[x], _ = algo.Number(logs, name)
		}
		r.AddHard(h.read, c)
	}
	return nil
}

// remeasureAllLevels measures the stale reads of --level all again, with the oracles' hints. The ladder itself has
// used only values and times, which is all that its levels may assume.
func remeasureAllLevels(
	ctx context.Context, r *decide.Result, opts consistency.Options, measuringOracles []order.Oracle,
) (err error) {
	ladder := r.Report.Ladder
	if ladder == nil || ladder.Staleness == nil || len(measuringOracles) == 0 {
		return nil
	}
	opts.Oracles = measuringOracles
	measured, err := consistency.MeasureStaleness(ctx, r.Report.Subject, opts)
	if err == nil {
		ladder.Staleness = measured
	} else if ctx.Err() != nil {
		return nil
	}
	return err
}

// measureStaleness fills in the report's Staleness, if it was asked for, or if a pass of
// max-staleness may hide a lagging replica. Like each level of --level all, it has a budget of its own.
func measureStaleness(
	ctx context.Context, r *decide.Result, o *settings.Options, opts consistency.Options, measuringOracles []order.Oracle,
) (err error) {
	rep := &r.Report
	v := r.Report.Subject.View
	bound, bounded := rep.CheckedLevel.StalenessBound()
	rep.Staleness.Asked = o.Staleness
	// smallest asks for the least bounds that the history would pass. Those of the ladder ignore a guessed oracle,
	// so the report adds the ones that its hints show.
	smallest := o.Staleness || rep.Ladder != nil && rep.Ladder.Staleness != nil && r.Guess.Used() != nil
	// Otherwise measure only in order to find a lagging replica, which takes a bound, hints and several keys.
	if !smallest && !(bounded && len(measuringOracles) > 0 && len(v.KeyName) > 1 && !opts.Mute) {
		return nil
	}
	if v.NoRealTime() {
		rep.Staleness.Why = "the history has no times"
		return nil
	}
	opts.Oracles = measuringOracles
	opts.Timeout = o.Engine.Timeout
	opts.Progress = nil
	rep.Staleness.Lags, err = consistency.MeasureLags(ctx, rep.Subject, consistency.LagOptions{
		Options:  opts,
		Smallest: smallest,
		// These oracles serve only to measure how far a replica was behind the writes of all keys.
		Replicas: []order.Oracle{{Name: "replay", AllKeys: true, Order: replayOrder}},
	})
	// It is no error if time runs out, or if the model cannot tell which write a read saw. Why tells the user.
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, spec.ErrCannotTell) {
		rep.Staleness.Why = strings.TrimSuffix(err.Error(), ": "+context.DeadlineExceeded.Error())
		err = nil
	}
	if lags := rep.Staleness.Lags; lags != nil && lags.Replica != nil && bounded && rep.Verdict.Kind == spec.Consistent {
		remark.LaggingReplica.Note(rep, laggingReplicas(lags, *bound)...)
	}
	if o.Staleness && bound == nil && rep.Ladder == nil {
		rep.Staleness.WhyPasses = whyStaleReadsPass(r)
	}
	return err
}

// whyStaleReadsPass returns sentences that reconcile a pass with the stale reads that --staleness has found, at a level
// without a bound. It returns "" if there is nothing to reconcile.
func whyStaleReadsPass(r *decide.Result) string {
	rep := &r.Report
	lags := rep.Staleness.Lags
	switch {
	case rep.Verdict.Kind != spec.Consistent || lags == nil || lags.Key.Total.Stale == 0:
		return ""
	case lags.ByValues.Stale == 0 && len(rep.CheckedOracles) == 0 && len(lags.Oracles) > 0:
		return "Only the hints show that a read was stale, and the verdict did not use them. " +
			"To use them, add --oracle " + lags.Oracles[0] + "."
	case rep.Level != "linearizable":
		// --max-staleness takes the place of the level, so advice to add it could weaken the check.
		return "The verdict is for the level " + rep.Level + ", which allows these stale reads."
	}
	return ""
}

// laggingReplicas returns a notice if some replica was further behind than the bound. The history has passed all
// the same, because the bound counts only the writes to the key that is read. lags.Replica measures each read
// against the writes of all keys, for each node and in Total.
func laggingReplicas(lags *consistency.Lags, bound history.Lag) []string {
	worst := lags.Replica.Total
	who := "a replica"
	if !worst.Greatest().Exceeds(bound) {
		return nil
	}
	var nodes []string
	for _, n := range lags.Replica.Nodes {
		if n.Greatest().Exceeds(bound) {
			nodes = append(nodes, n.Node)
		}
	}
	if nodes != nil {
		who = anomaly.Clip(strings.Join(nodes, ", "), 80)
	}
	lag := phrase.Count(int(worst.Versions.Max), "write")
	exceeded := fmt.Sprintf("k=%d", bound.Versions) // the bound, as the oracle applied-staleness takes it
	if bound.Time >= 0 && worst.Greatest().Time > bound.Time {
		lag = anomaly.Duration(worst.Time.Max)
		exceeded = "t=" + strings.Replace(bound.Time.String(), "µ", "u", 1)
	}
	notice := fmt.Sprintf("%s lagged by up to %s on keys other than the key being read, which the bound allows",
		who, lag)
	// That oracle is applied-index. applied-staleness reads the same hints, and bounds the lag across keys.
	if slices.Contains(lags.Oracles, hints.PositionOracles[0]) {
		notice += "; to forbid that too, add --oracle applied-staleness:" + exceeded
	}
	return []string{notice}
}
