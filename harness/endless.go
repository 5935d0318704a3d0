package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/observer"
	"pinyon/harness/internal/online"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/follow"
	"pinyon/internal/pipeline/runfacts"
	"pinyon/internal/pipeline/segments"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
)

// This file implements continuous runs (Config.Endless), which go on until they are stopped. An ordinary run writes
// its history to one file, and is checked afterwards. Here each line goes to two places: to a checker that follows
// the stream and discards what it no longer needs (package follow), and to an archive of compressed files that keeps
// only the latest part (package segments). The faults repeat in rounds.
//
// The file also stops an ordinary run at its first violation (Config.Online).

// Endless makes a run go on until its context ends, Config.Ops is reached, or it finds a
// violation, a crash or unavailability. It is checked as it goes (see Summary.Checked), and its folder keeps
// only the latest part of the history, the faults and the logs. Config.Duration is the length
// of a round of faults; each round has the schedule of the next seed.
type Endless struct {
	KeepGoing  bool          // no violation, crash or unavailability ends the run
	MaxHistory int64         // in bytes, compressed; 0: DefaultMaxHistory
	Budget     time.Duration // the time limit of each check; see pinyon.Options
	Allow      []string      // see pinyon.Options

	// Violation is called, if set, for each violation. certain is false if later lines could still undo it.
	Violation func(in *report.Input, certain bool)
	Totals    func(*report.Stream) // called, if set, with the running counts of the check
}

const (
	// DefaultMaxHistory holds a few million operations, which can still be checked in one piece.
	DefaultMaxHistory = 64 << 20
	// Counterexample is the file in which an endless run keeps its first violation.
	Counterexample = "counterexample.jsonl"

	// maxBacklog is how many bytes of history may wait to be checked or stored. Beyond that, clients wait before
	// their next operation.
	maxBacklog = 4 << 20
)

// Stop says where a run with Online or Endless stopped.
type Stop = online.Stop

// errViolationFound ends the load.
var errViolationFound = errors.New("the online check found a violation")

// ErrEndless means that a run makes no sense without an end, or that its memory would grow.
var ErrEndless = errors.New("cannot run continuously")

// checkEndless returns an error that wraps ErrEndless if the run is to be continuous, but its workload or level
// cannot be checked in bounded memory, or needs an end. It returns nil for a run that is not continuous.
func (c *Config) checkEndless() error {
	if c.Endless == nil {
		return nil
	}
	claim := c.Target.Claim()
	options := pipeline.Options{
		Model:   cmp.Or(c.Model, claim.Model),
		Level:   cmp.Or(c.Level, claim.Level),
		Oracles: c.oracles(claim.Oracles),
	}
	resolved, err := options.Resolve(nil)
	if err != nil {
		return err
	}
	stalenessBound, _ := resolved.Level.StalenessBound()
	modelTraits := resolved.Model.Traits
	header := online.HeaderLine(&history.Header{Initial: claim.Initial})
	// WhyWhole says why this model and level need the whole history, or returns nil.
	why := follow.WhyWhole(context.Background(), c.Dir, header, options)
	vocabulary := workload.VocabularyOf(resolved.Model)
	switch {
	case c.Schedule != nil:
		why = errors.New("a schedule has a fixed length")
	case online.NeedsFinalReads(options.Model):
		why = fmt.Errorf("%s can be checked only after the final reads", options.Model)
	case why != nil: // keep the reason from WhyWhole
	case c.Level == "" && hasReplica(c.Target):
		why = errors.New(
			"with a replica, the default level needs the whole history; give --max-staleness, or only the primary")
	// The level limits how far a read may lag, and the model is a counter, a container such as a queue, or a lock.
	case stalenessBound != nil && slices.Contains([]traits.Family{traits.Counter, traits.Container, traits.Lock,
		traits.Semaphore}, modelTraits.Family):
		why = errors.New("for this model, a bound on staleness can be checked only on the whole history")
	// The model keeps all that was added, as a set does; or the workload keeps replacing its keys by fresh ones;
	// or the mix appends.
	case modelTraits.Family.Collects() || workload.RetiresKeys(claim.forWorkload()) ||
		slices.ContainsFunc(c.Mix, func(s workload.Share) bool { return s.Parts > 0 && vocabulary.Name(s.F) == "append" }):
		why = errors.New("this workload keeps adding elements, so memory would grow without bound")
	}
	if why != nil {
		return fmt.Errorf("%w: %w", ErrEndless, why)
	}
	return nil
}

// hasReplica reports whether t has a replica among its endpoints, for whose reads the harness would weaken the
// level. That can be so for an attached store, and for a cluster file once its adapter has attached.
func hasReplica(t Target) bool {
	replicated, ok := t.(interface{ hasReplica() bool })
	return ok && replicated.hasReplica()
}

// continuousRun is the state of a continuous run. It is an io.WriteCloser that takes the place of the history's
// file.
type continuousRun struct {
	*Config
	cluster  *deployment
	sum      *Summary
	observer *observer.Observer

	toCheck *online.Backlog // the lines that the checker has not read yet
	toDisk  *online.Backlog // the lines that the archive has not got yet
	archive *segments.Writer
	working sync.WaitGroup // the goroutines of start

	publishing sync.Mutex // held while Endless.Totals is called

	mutex sync.Mutex // guards the fields below
	// faults has the evidence of the latest faults, and the counts of all.
	faults faultLog
	// stopped names the operation at which a violation stopped the load, or is nil.
	stopped   *Stop
	result    *pipeline.Result // of the check, once it has ended
	violation string           // describes the first violation, or is ""
	err       error            // the errors of those goroutines

	unavailable []report.Unavailability // what the first failed check of recovery found
	replicas    *report.Replicas        // as of the latest round of faults
	recovery    report.StreamRecovery
	totals      report.Stream // the latest from the checker
}

func newContinuousRun(c *Config, cl *deployment, sum *Summary) *continuousRun {
	words := workload.VocabularyOf(workload.ModelEntry(cmp.Or(c.Model, c.Target.Claim().Model)))
	sum.History = filepath.Join(c.Dir, segments.Pattern)
	// The archive deletes its oldest files to stay within Size. It carries their pending operations over, except
	// for reads and those older than Expires, and calls Full if these take up half of Size.
	archive := &segments.Writer{
		Dir:     c.Dir,
		Size:    max(cmp.Or(c.Endless.MaxHistory, DefaultMaxHistory), segments.MinSize),
		Expires: c.expiry(),
		IsRead:  words.IsDeclaredRead,
		Full: sync.OnceFunc(func() {
			c.Say("pending operations take up half of --max-history, and will outgrow it; " +
				"use --pending-expires to discard old ones")
		}),
	}
	return &continuousRun{
		Config:  c,
		cluster: cl,
		sum:     sum,
		toCheck: online.NewBacklog(25 * time.Millisecond),
		toDisk:  online.NewBacklog(500 * time.Millisecond),
		archive: archive,
	}
}

// Write takes a line of the history.
func (s *continuousRun) Write(line []byte) (int, error) {
	_, _ = s.toCheck.Write(line)
	return s.toDisk.Write(line)
}

// behind reports whether the clients should wait for the check or the disk.
func (s *continuousRun) behind() bool { return max(s.toCheck.Len(), s.toDisk.Len()) > maxBacklog }

// start starts three goroutines: one stores the history, one checks it, and one trims the cluster's records every
// second and watches for crashes. Each calls stop to end the load. The returned function says where a violation
// stopped the load, or returns nil.
func (s *continuousRun) start(
	ctx context.Context, header *history.Header, stop context.CancelCauseFunc,
) (stopped func() *Stop) {
	fail := func(err error) {
		if err != nil {
			s.locked(func() { s.err = errors.Join(s.err, err) })
			stop(err)
		}
	}
	s.working.Go(func() {
		_, err := io.Copy(s.archive, s.toDisk)
		fail(errors.Join(err, s.archive.Close()))
	})
	s.working.Go(func() {
		r := s.check(context.WithoutCancel(ctx), header)
		s.locked(func() {
			s.result = r
			if r.Kind == spec.Violation && ctx.Err() == nil {
				s.stopped = online.StopForViolation(r)
				// With Config.Online, the nodes are frozen for inspection.
				if s.Online {
					s.freeze(s.cluster, s.stopped)
				}
			}
		})
		fail(r.Report.Err)
		stop(errViolationFound) // if the load is still running, a violation has ended the check
		s.saveFirstViolation(r)
	})
	s.working.Go(func() {
		for async.Sleep(ctx, time.Second) {
			// TrimRecords bounds the memory and the disk: it forgets the processes that the harness has ended, and
			// rotates long logs.
			crashed, err := s.cluster.TrimRecords()
			adapterDied := s.targetErr() != nil
			if adapterDied || crashed && !s.Endless.KeepGoing && !s.promises().AllowCrashes {
				stop(errLoadDone) // the summary says why
			}
			fail(err)
		}
	})
	return func() (at *Stop) {
		s.locked(func() { at = s.stopped })
		return at
	}
}

// locked calls do with the mutex held.
func (s *continuousRun) locked(do func()) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	do()
}

// check checks the lines of the history as they arrive, until the history ends or a violation ends the run, and
// returns the result.
func (s *continuousRun) check(ctx context.Context, header *history.Header) (r *pipeline.Result) {
	endless := s.Endless
	options := pipeline.Options{Allow: remark.AndQuestions(endless.Allow)}
	if slices.Equal(s.Oracles, []string{"none"}) { // the header cannot say that hints are unwanted
		options.Oracles = s.Oracles
	}
	definitions, err := options.Resolve(&history.About{Header: *header, Path: s.sum.History})
	if err != nil {
		r, _ = pipeline.Failed(s.Dir, err)
		return r
	}
	// Resolve has loaded the definitions that the header names, from beside the history if they are files.
	options.Definitions = definitions
	options.Parse.Stdin = s.toCheck
	options.Engine.Timeout = endless.Budget
	options.Engine.Workers = 1
	// The checker reads the backlog as its standard input ("-"), so its reports must be told the real paths.
	setPaths := func(r *pipeline.Result) *report.Input {
		r.Report.Path = s.Dir
		if r.Report.Raw != nil {
			r.Report.Raw.Path = s.sum.History
		}
		return &r.Report
	}
	var totals func(*report.Stream) // if it is nil, the checker saves the work of measuring lags
	if endless.Totals != nil {
		totals = func(latest *report.Stream) {
			s.locked(func() { s.totals = *latest })
			s.publishTotals()
		}
	}
	// Under a limit, the checker gives up on a call that stays in flight, which must not happen before its timeout.
	var longestCall time.Duration
	if limit := s.expiry(); limit > 0 {
		options.PendingExpires = limit
		longestCall = 2 * s.Timeout
	}
	// Punctual tells the checker that each call's line is written before the call is made.
	r, _ = follow.File(ctx, "-", options, follow.Options{
		KeepGoing:      endless.KeepGoing,
		PendingExpires: longestCall,
		Punctual:       true,
		Totals:         totals,
		Notice:         func(text string) { s.Say("%s", text) },
		Violation: func(r *pipeline.Result, certain bool) {
			setPaths(r)
			if certain {
				s.saveFirstViolation(r)
			}
			if endless.Violation != nil {
				endless.Violation(&r.Report, certain)
			}
		},
	})
	setPaths(r)
	return r
}

// saveFirstViolation does nothing unless r is the run's first violation. It then writes the summary and a
// counterexample at once, since the archive will drop that part of the history, and the run may be killed.
func (s *continuousRun) saveFirstViolation(r *pipeline.Result) {
	if r.Kind != spec.Violation || s.violation != "" {
		return
	}
	s.locked(func() {
		s.violation = fmt.Sprintf("found while the run was in progress (%s)",
			r.Report.Anomaly(r.Report.FirstViolation()).Title)
		s.save()
	})
	if _, err := pipeline.WriteCounterexample(context.Background(), &r.Report, r.Definitions,
		filepath.Join(s.Dir, Counterexample)); err != nil {
		s.Say("%v", err)
	}
}

// save writes the faults and the summary so far, so that the run's directory shows its failures even if the run
// is killed. The caller holds the mutex.
func (s *continuousRun) save() {
	sum := &Summary{violation: s.violation, undecided: runfacts.Incomplete}
	sum.found.Run = report.Run{Unavailable: s.unavailable, Replicas: s.replicas}
	// The summary gets the evidence and the counts of the faults. It is saved with nil for the run's error.
	s.faults.fill(sum)
	sum.Statistics = s.observer.Statistics(faultsForStatistics(sum.Evidence))
	sum.warnings = s.observer.WriteWarnings()
	if err := errors.Join(writeFaults(filepath.Join(s.Dir, "faults.jsonl"), sum.Evidence),
		sum.save(s.Dir, nil)); err != nil {
		s.Say("%v", err) // the end of the run tries again
	}
}

// publishTotals passes the checker's latest totals on, together with those of recovery.
func (s *continuousRun) publishTotals() {
	if s.Endless.Totals == nil {
		return
	}
	s.publishing.Lock()
	defer s.publishing.Unlock()
	var totals *report.Stream
	s.locked(func() {
		totals = s.totals.Clone()
		totals.Recovery = new(s.recovery)
	})
	s.Endless.Totals(totals)
}

// errUnavailable ends a continuous run whose store has not recovered from a round of faults.
var errUnavailable = errors.New("the store has not recovered")

// checkRecovery waits until the clients have been served again after a round of faults, and records the result. It
// reports whether the run may go on.
func (s *continuousRun) checkRecovery(ctx context.Context, l *load) (goOn bool) {
	var faults []checks.Fault
	s.locked(func() { faults = faultsForChecks(s.faults.latest) })
	missed, waited := l.checks.WatchRecovery(ctx, faults)
	if ctx.Err() != nil {
		return true // there is no result, and the run is ending anyway
	}
	s.locked(func() {
		s.recovery.Unavailable = missed != nil
		s.recovery.Waited = waited
		if missed != nil {
			s.recovery.Failures++
		}
		if missed != nil && s.unavailable == nil {
			s.unavailable = missed
			s.save()
		}
	})
	if missed == nil {
		return true
	}
	s.Say("%s: %s", report.Unavailable, phrase.Printable(missed[0].String()))
	s.publishTotals() // the checker publishes only when lines arrive, and clients that cannot connect record none
	return missed[0].Allowed || s.Endless.KeepGoing
}

// runFaultRounds carries out the schedule plan, and then the schedule of each following seed, until ctx ends or one
// of the user's commands fails. After each round, even one without faults, the store must serve, or stop is called.
func (s *continuousRun) runFaultRounds(
	ctx context.Context, n *nemesis.Nemesis, l *load, plan *faultnet.Schedule, stop context.CancelCauseFunc,
) error {
	for nextConfig := *s.Config; ; {
		began := time.Now()
		list, err := n.CarryOut(ctx, plan)
		s.locked(func() {
			s.faults.add(list)
			s.save()
		})
		if err == nil && !s.checkRecovery(ctx, l) {
			stop(errUnavailable)
		}
		if err == nil && !s.checkReplicas(ctx, l) {
			stop(errBrokenReplica)
		}
		// Let the round last its planned time, and pause for a tenth of that even if the round has run late.
		planned := cmp.Or(plan.Duration, s.Duration)
		if err != nil || !async.Sleep(ctx, max(planned-time.Since(began), planned/10)) {
			return err
		}
		nextConfig.Seed++
		// If the next seed yields no faults, the previous schedule repeats.
		if other, err := nextConfig.schedule(plan.Topology); err == nil && len(other.Steps) > 0 {
			plan = other
		}
	}
}

// Sync waits until the whole history is stored and checked, and completes the summary.
func (s *continuousRun) Sync() error {
	_ = s.Close()
	s.working.Wait()
	s.faults.fill(s.sum)
	s.sum.Checked = &s.result.Report
	s.sum.violation = s.violation
	if s.unavailable != nil {
		s.sum.found.Unavailable = s.unavailable
	}
	s.sum.Interrupted = 0 // an interrupt is the normal end of a continuous run
	// Once the archive has dropped lines, no later check of it can decide what this check could not.
	if s.result.Kind == spec.Unknown && s.archive.Dropped() {
		s.sum.undecided = "the check during the run left some keys undecided"
	}
	if v := s.result.Report.Verdict; v != nil && s.archive.Dropped() {
		s.sum.warnings.AddRemarks(algo.Filter(v.Remarks, remark.NeedsDiscarded.Is)...)
	}
	return s.err
}

// Close ends the history.
func (s *continuousRun) Close() error {
	s.toCheck.Close()
	s.toDisk.Close()
	return nil
}

// watch checks the growing history, and at the first impossible return stops the load
// with every node frozen. The returned function ends it. What is in flight counts as
// unanswered: a violation of a part is one of the whole.
func (c *Config) watch(
	ctx context.Context, path string, cl *deployment, stop context.CancelCauseFunc,
) (end func() *Stop) {
	model := cmp.Or(c.Model, c.Target.Claim().Model)
	if c.Online && online.NeedsFinalReads(model) {
		c.Say("--online is off: %s can be checked only after the final reads", model)
	}
	if !c.Online || online.NeedsFinalReads(model) {
		return func() *Stop { return nil }
	}
	var frozen *Stop
	endWatch := online.Watch(ctx, path, c.header(cl.Topology, 0), c.Say, func(found *online.Stop) {
		frozen = found
		c.freeze(cl, frozen)
		stop(errViolationFound)
	})
	return func() *Stop {
		endWatch()
		return frozen
	}
}

func (c *Config) freeze(cl *deployment, at *Stop) {
	at.Process = cl.MainPIDs()
	if err := cl.Freeze(); err != nil {
		c.Say("online: freezing: %v", err)
	}
}
