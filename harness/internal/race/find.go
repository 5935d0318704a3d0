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
	"pinyon/internal/phrase"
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

// tester is the state of one search.
type tester struct {
	Options
	service Service
	api     API
	pairs   []*pair

	serial map[string][]*round // by orderKey
	noise  map[source]*noise
	// weighsChance is false until all pairs have had the rounds that they need in any case; see serialEvidence.
	weighsChance bool
	// noiseVersion grows whenever the noise does.
	noiseVersion int

	// changedFields has, by write, the paths of the fields that it changed in the trial.
	changedFields map[string][]string
	// traces has the trace of each operation (traces.go), and statements all that it has made in the trial. Both are nil
	// without a proxy.
	traces, statements map[string][]statement
	// freesIDs has the writes after which the service has given out an id again; see playBatch.
	freesIDs map[string]bool
	// firstTimeout has, by write, the round in which it first got no reply.
	firstTimeout map[string]*round
	cleanups
	crowding
	progress

	latest     *pair // whose calls were made last
	roundCount int
	hasWarned  bool // see warnEarly
}

// Find tries the pairs of a service's writes. If ctx ends or the service fails after the trial, it returns what it has
// found so far.
func Find(ctx context.Context, service Service, o Options) (_ *report.Races, err error) {
	t := &tester{
		Options: o, service: service, freesIDs: map[string]bool{},
		serial: map[string][]*round{}, noise: map[source]*noise{}, firstTimeout: map[string]*round{},
		cleanups: cleanups{leftovers: map[cleanupKind]*leftover{}},
		crowding: crowding{batchSize: roundsPerBatch, isNoise: map[string]bool{}},
		progress: progress{started: time.Now()},
	}
	if t.api, err = service.Describe(ctx, Settings{Timeout: o.Timeout, Proxy: o.Proxy}); err != nil {
		return nil, err
	}
	if err := t.choosePairs(); err != nil {
		return nil, err
	}
	if err := t.tryCleanup(ctx); err != nil {
		return nil, t.failureOfTrial(ctx, err)
	}
	for {
		err := t.trial(ctx)
		if err != nil && !errors.Is(err, errCrowded) {
			return nil, t.failureOfTrial(ctx, err)
		}
		if err == nil {
			t.warnEarly()
			err = t.playPairs(ctx)
		}
		if !errors.Is(err, errCrowded) {
			return t.results(err), nil
		}
		if err := t.startOver(); err != nil {
			return nil, err
		}
	}
}

func (t *tester) failureOfTrial(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		err = errors.New("it was interrupted")
	}
	return errors.Join(fmt.Errorf("the trial before the pairs failed: %w", err), t.leftData())
}

// warnEarly passes on the warnings that the trial has shown, unless it has done so before.
func (t *tester) warnEarly() {
	if t.Warn == nil || t.hasWarned {
		return
	}
	t.hasWarned = true
	for _, w := range slices.Concat(t.warningsOfHarm(), t.warningsOfProxy()) {
		firstLine, _, _ := strings.Cut(w.Text, "\n")
		t.Warn(firstLine)
	}
}

// playPairs plays rounds until all pairs have their verdicts. It returns why it has stopped early, or nil.
func (t *tester) playPairs(ctx context.Context) (err error) {
	for err == nil {
		batch := t.nextBatch()
		if batch == nil && t.weighsChance {
			break
		}
		t.weighsChance = t.weighsChance || batch == nil
		t.estimateRounds(batch)
		err = t.playBatch(ctx, batch)
	}
	t.weighsChance = true // also if the search has stopped early
	if err != nil && ctx.Err() != nil {
		return errors.New("it was interrupted")
	} else if err != nil && t.latest != nil {
		return fmt.Errorf("after a round of %s: %w", t.latest.name(), err)
	}
	return err
}

// choosePairs lists every pair of writes, or those that Only names in either order.
func (t *tester) choosePairs() error {
	unknown := slices.Clone(t.Only)
	for i, first := range t.api.Writes {
		for _, second := range t.api.Writes[i:] {
			p := &pair{calls: []Call{{Write: first.Name}, {Write: second.Name, Client: 1}}}
			namesPair := func(name string) bool { return name == p.name() || name == second.Name+"+"+first.Name }
			if len(t.Only) == 0 || slices.ContainsFunc(t.Only, namesPair) {
				t.pairs = append(t.pairs, p)
				unknown = slices.DeleteFunc(unknown, namesPair)
			}
		}
	}
	// A read that has been mended may no longer store anything, and its pair must still be there to pass.
	for _, write := range t.api.Writes {
		for _, read := range t.api.Reads {
			namesPair := func(name string) bool { return name == write.Name+"+"+read || name == read+"+"+write.Name }
			if at := slices.IndexFunc(unknown, namesPair); at >= 0 && t.Proxy == 0 {
				return fmt.Errorf("%w %q, since %s is a read; only --proxy pairs a read with a write", ErrNoSuchPair, unknown[at], read)
			} else if at >= 0 {
				t.pairs = append(t.pairs, &pair{calls: []Call{{Write: write.Name}, {Write: read, Client: 1}}})
				unknown = slices.DeleteFunc(unknown, namesPair)
			}
		}
	}
	if len(unknown) > 0 {
		names := phrase.Each(t.api.Writes, func(w Write) string { return w.Name })
		return fmt.Errorf("%w %q; join two of the writes %s, as in %s+%s",
			ErrNoSuchPair, unknown[0], strings.Join(names, ", "), names[0], names[len(names)-1])
	}
	return nil
}

// writes returns the names of the writes that are in some pair.
func (t *tester) writes() (names []string) {
	for _, p := range t.pairs {
		for _, call := range p.calls {
			if !slices.Contains(names, call.Write) && !t.isRead(call.Write) {
				names = append(names, call.Write)
			}
		}
	}
	return names
}

func (t *tester) isRead(operation string) bool { return slices.Contains(t.api.Reads, operation) }

// nextBatch returns the next rounds of the first pairs that need any. It takes no further pair whose rounds do not fit,
// since playBatch would split the batch, and wait for each part.
func (t *tester) nextBatch() (batch []*round) {
	t.racing = 0
	isFull := false
	for _, p := range t.pairs {
		s := t.standingOf(p)
		if s.isConfirmed(fewestRaces) || s.confirmedSite() != nil {
			t.racing++
		}
		if isFull {
			continue
		}
		if len(s.races) == 0 {
			p.firstSuspicion = 0
		} else if p.firstSuspicion == 0 {
			p.firstSuspicion = len(p.concurrent)
		}
		rounds := t.nextRounds(s)
		isFull = batch != nil && len(batch)+len(rounds) > roundsPerBatch
		if isFull {
			continue
		}
		if slices.ContainsFunc(rounds, func(r *round) bool { return !r.IsConcurrent }) {
			p.hasNewNoise = false
		}
		batch = append(batch, rounds...)
	}
	return batch
}
