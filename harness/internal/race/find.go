package race

// This file leads a search from the trial to the report.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/report"
	"pinyon/internal/remark"
)

// Options say how Find searches.
type Options struct {
	// Only names the pairs to try, such as "close+remove". If it is empty, all are tried.
	Only []string
	// Rounds is how often the calls of a pair are made at once, unless they interfere or race.
	Rounds int
	// Settle is the least time between the calls of a round and its reads.
	Settle time.Duration
	// Timeout limits the wait for a reply. The default is the file's, or else ten seconds.
	Timeout time.Duration
	// Proxy is a port of a running "pinyon proxy", through which the service reaches its databases, or 0. With it, each
	// call is also paused between its statements, while the other call is made.
	Proxy int
	// IgnoredTables names the tables, and the keys in Redis, whose changes may be made twice.
	IgnoredTables []string
	// Progress, if set, is called with a line for the user before each round, and while a rate limit is awaited.
	Progress func(text string)
	// Warn, if set, is called before the first pair with each warning that the search may harm the service, leave data
	// in it, or be unable to pause a write. The result has those warnings too.
	Warn func(text string)
}

// DefaultRounds is the usual Options.Rounds. With more, a call is also paused between two reads.
const DefaultRounds = 8

// ErrNoSuchPair is in the error about a name in Options.Only.
var ErrNoSuchPair = errors.New("no such pair")

// Find tries the pairs of a service's writes. If ctx ends or the service fails after the trial, it returns what it has
// found so far.
func Find(ctx context.Context, service Service, o Options) (*report.Races, error) {
	api, err := service.Describe(ctx, Settings{Timeout: o.Timeout, Proxy: o.Proxy})
	if err != nil {
		return nil, err
	}
	pl := newPlayer(service, o)
	if pl.evidence, err = newEvidence(api, o); err != nil {
		return nil, err
	}
	if err := pl.tryCleanup(ctx); err != nil {
		return nil, pl.failureOfTrial(ctx, err)
	}
	var beforeQuota *evidence // what was known when a setup failed among many rounds
	for {
		err := pl.trial(ctx)
		if isSetupError(err) && beforeQuota != nil { // it fails by itself too, so there is no quota
			pl.evidence = beforeQuota
			pl.isDamaged = true
			return pl.results(ctx, err), nil
		}
		if err != nil && !errors.Is(err, errCrowded) {
			return nil, pl.failureOfTrial(ctx, err)
		}
		if err == nil {
			pl.warnEarly()
			err = pl.playPairs(ctx)
		}
		if err == nil {
			err = pl.probeWrites(ctx)
		}
		if !errors.Is(err, errCrowded) {
			pl.isDamaged = isSetupError(err)
			return pl.results(ctx, err), nil
		}
		beforeQuota = nil
		if pl.crowded == nil && pl.weighsChance {
			beforeQuota = pl.evidence
		}
		pl.startOver()
	}
}

func isSetupError(err error) bool {
	_, is := errors.AsType[SetupError](err)
	return is
}

func (pl *player) scheduler() scheduler { return scheduler{pl.evidence, pl.Rounds} }
func (pl *player) reporter() reporter   { return reporter{pl.scheduler()} }

// results returns the report. stopped is why the search ended early, or nil.
func (pl *player) results(ctx context.Context, stopped error) *report.Races {
	r := pl.reporter().results()
	if stopped != nil {
		r.Stopped = pl.whyStopped(ctx, stopped)
	}
	if !pl.isDamaged {
		remark.SmallerBatches.Note(r, pl.describeCrowding())
	}
	r.AddRemarks(pl.warningsOfHarm()...)
	return r
}

// whyStopped words the error that has ended the search.
func (pl *player) whyStopped(ctx context.Context, err error) string {
	switch {
	case ctx.Err() != nil:
		return "it was interrupted"
	case pl.latest == nil:
		return err.Error()
	case !pl.isDamaged:
		return fmt.Sprintf("after a round of %s: %v", pl.latest.name(), err)
	}
	text := "the setup has failed ever since a round of " + pl.latest.name()
	if racing := pl.latestToRace(); racing != nil {
		text += ", so the race in " + racing.name() + " may have damaged the service"
	}
	return fmt.Sprintf("%s: %v", text, err)
}

func (pl *player) failureOfTrial(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		err = errors.New("it was interrupted")
	}
	return errors.Join(fmt.Errorf("the trial before the pairs failed: %w", err), pl.leftData())
}

// warnEarly passes on the warnings that the trial has shown, unless it has done so before.
func (pl *player) warnEarly() {
	if pl.Warn == nil || pl.hasWarned {
		return
	}
	pl.hasWarned = true
	for _, w := range slices.Concat(pl.warningsOfHarm(), pl.reporter().warningsOfProxy()) {
		firstLine, _, _ := strings.Cut(w.Text, "\n")
		pl.Warn(firstLine)
	}
}

// playPairs plays rounds until all pairs have their verdicts. It returns why it has stopped early, or nil.
func (pl *player) playPairs(ctx context.Context) (err error) {
	for err == nil {
		pl.noteSuspicions()
		batch := pl.scheduler().nextBatch(pl.batchSize)
		if batch == nil && pl.weighsChance {
			break
		}
		pl.weighsChance = pl.weighsChance || batch == nil
		pl.updateProgress(batch)
		for _, r := range batch {
			r.pair.hasNewNoise = r.pair.hasNewNoise && r.IsConcurrent // new serial rounds will show whether there is more
		}
		err = pl.playBatch(ctx, batch)
	}
	pl.weighsChance = true // also if the search has stopped early
	return err
}
