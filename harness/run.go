package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/runclock"
	"pinyon/harness/internal/timeline"
	"pinyon/internal/output"
	"pinyon/internal/pipeline/runfacts"
)

// Topology names nodes n1, n2, ... and clients c1, c2, ..., which go round the
// nodes.
func Topology(nodes, clients int) faultnet.Topology {
	var t faultnet.Topology
	for i := range nodes {
		t.Nodes = append(t.Nodes, fmt.Sprintf("n%d", i+1))
	}
	for i := range clients {
		t.Clients = append(t.Clients, faultnet.Client{Name: fmt.Sprintf("c%d", i+1), Node: t.Nodes[i%nodes]})
	}
	return t
}

// Record runs the store under the schedule and records history.jsonl,
// schedule.jsonl, faults.jsonl, summary.json, timeline.log and node-*.log in c.Dir. When ctx ends
// the load stops, the network heals, and what was recorded stays. Whatever happens,
// no process and no port is left. A crash is no error; ReadRun leads to the verdict.
// An Attached store is neither started nor stopped; once it has had its load, it is closed.
func Record(ctx context.Context, c Config) (sum *Summary, err error) {
	if err := output.CheckRecording(c.Dir); err != nil {
		return nil, err
	}
	r := &run{config: &c, givenMix: c.Mix}
	defer func() { // also while a panic passes
		err = errors.Join(err, r.release())
		if sum != nil {
			sum.historyLines = runfacts.HistoryLines(c.Dir)
			err = errors.Join(err, sum.save(c.Dir, err), sum.Left)
		}
	}()
	if err := r.settle(); err != nil {
		return nil, err
	}
	if err := r.planFaults(); err != nil {
		return nil, err
	}
	if err := r.startStore(ctx); err != nil {
		return nil, err
	}
	if err := r.prepareLoad(ctx); err != nil {
		return nil, err
	}
	r.driveLoadAndFaults(ctx)
	r.healAndCheck(ctx)
	r.summarize()
	return r.summary, r.err
}

// run is the state of one call of Record. Each phase sets the fields that the later ones need.
type run struct {
	config   *Config
	givenMix Mix // as the user gave it, or nil

	plan    *faultnet.Schedule // set by planFaults
	cluster *deployment        // set by startStore

	// prepareLoad sets these.
	summary  *Summary
	file     historyFile
	header   *history.Header
	recorder *history.Recorder
	load     *load
	nemesis  *nemesis.Nemesis

	// driveLoadAndFaults sets these.
	endedBy   error                    // why the load ended; errLoadDone if nothing stopped it
	loadEnded int64                    // on the run's clock
	bypasses  func() ([]string, error) // ends the watch for connections that escape the faults
	faultErr  error                    // of one of the user's fault commands

	err error // what has gone wrong since the load began; the run still gets its summary
}

// A Target may take part in the phases of a run by implementing these.
type (
	// earlyReviser changes the settings before the faults are planned.
	earlyReviser interface{ reviseSettings(c *Config) error }
	// lateReviser learns its final claim only once its nodes have started. It must then save the run's definitions.
	lateReviser interface {
		applyRevisedClaim(c *Config, givenMix Mix) error
	}
	// finisher adds to the summary of a run whose clients are done.
	finisher interface{ finish(c *Config, sum *Summary) }
)

// settle fills in the settings that were left open, and copies the YAML definitions into the run's directory.
func (r *run) settle() error {
	c := r.config
	if err := c.defaults(); err != nil {
		return err
	}
	if err := c.checkEndless(); err != nil {
		return err
	}
	if target, ok := c.Target.(earlyReviser); ok {
		if err := target.reviseSettings(c); err != nil {
			return err
		}
	}
	if _, claimMayChange := c.Target.(lateReviser); claimMayChange {
		return nil
	}
	return c.copyDefinitionFiles()
}

// planFaults makes and saves the schedule. It refuses one that would test nothing.
func (r *run) planFaults() (err error) {
	c := r.config
	r.plan, err = c.schedule(c.topology(c.Nodes, c.Clients))
	if err != nil {
		return err
	}
	if c.Endless != nil { // its summary, which has these too, may be days away
		for _, text := range c.expiryWarnings(r.plan) {
			c.Say("%s", text)
		}
	}
	return errors.Join(c.vain(r.plan), save(filepath.Join(c.Dir, "schedule.jsonl"), r.plan))
}

// startStore builds the cluster, and returns when the store can be used.
func (r *run) startStore(ctx context.Context) (err error) {
	c := r.config
	topo := c.topology(c.Nodes, c.Clients)
	r.cluster, err = c.buildCluster(ctx, topo)
	if err != nil {
		return err
	}
	if c.mayNeedDisks(topo) || slices.ContainsFunc(r.plan.Steps, faultnet.Step.NeedsDisk) {
		if err := r.cluster.AttachDisks(c.StrictFsync); err != nil {
			return err
		}
	}
	if err := r.cluster.Start(ctx); err != nil {
		return err
	}
	c.Target = r.cluster.target // on a private network, it is a copy whose clients run there
	if target, ok := c.Target.(lateReviser); ok {
		if err := target.applyRevisedClaim(c, r.givenMix); err != nil {
			return err
		}
	}
	return r.cluster.led(ctx, r.plan)
}

// prepareLoad starts the run's clock, opens the history, and makes the clients, the checks and the nemesis.
func (r *run) prepareLoad(ctx context.Context) (err error) {
	c := r.config
	var readers []string
	if len(r.plan.Steps) > 0 && r.cluster.Traits().OwnsNodes {
		connect := connectTo(c.Target, r.cluster)
		readers = checks.NodesThatServeReads(ctx, connect, c.newWorkload(), r.cluster.Topology.Dialed())
	}
	clock := runclock.New()
	r.summary = &Summary{
		History:     filepath.Join(c.Dir, "history.jsonl"),
		Granularity: clock.Granularity(),
		Asked:       c.Duration,
		clients:     c.Clients,
	}
	file, err := c.createHistory(r.cluster, r.summary)
	if err != nil {
		return err
	}
	r.file = file
	c.markIncomplete()
	r.header = c.header(r.cluster.Topology, r.summary.Granularity)
	r.header.Started = clock.Start().UTC().Format("2006-01-02T15:04:05.000Z07:00") // to align other logs with the run
	r.recorder, err = history.NewRecorder(r.file, r.header)
	if err != nil {
		return err
	}
	r.load, err = c.newLoad(ctx, r.cluster, clock, r.recorder, r.summary, readers)
	if err != nil {
		return err
	}
	r.nemesis = c.newNemesis(r.cluster, r.load, r.recorder.Note)
	return nil
}

// driveLoadAndFaults lets the clients and the nemesis work, until the load is done or something stops it.
func (r *run) driveLoadAndFaults(ctx context.Context) {
	working, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	r.bypasses = r.cluster.GuardLinks(r.plan, stop)
	faults := func() ([]Evidence, error) { return r.nemesis.CarryOut(working, r.plan) }
	var awaitOnlineCheck func() *Stop
	if continuous, ok := r.file.(*continuousRun); ok {
		continuous.observer = r.load.observer
		awaitOnlineCheck = continuous.start(working, r.header, stop)
		r.load.Behind = continuous.behind
		faults = func() ([]Evidence, error) {
			return nil, continuous.runFaultRounds(working, r.nemesis, r.load, r.plan, stop)
		}
	} else {
		awaitOnlineCheck = r.config.watch(working, r.summary.History, r.cluster, stop)
	}

	if len(r.plan.Steps) > 0 && r.cluster.CanNameLeader() {
		r.summary.leaderWatched = true
		r.load.observer.WatchLeaders(working, r.cluster.Leaders)
	}
	var injecting sync.WaitGroup
	injecting.Go(func() {
		r.summary.Evidence, r.faultErr = faults()
		if r.faultErr != nil {
			stop(r.faultErr)
		}
	})
	r.load.Run(working)
	r.loadEnded = r.load.Clock.Now()
	r.summary.loadFailed = r.load.Count(history.OK) == 0
	if ctx.Err() != nil {
		r.summary.Interrupted = time.Duration(r.load.Clock.Now())
	}
	stop(errLoadDone) // a fault without load shows nothing
	r.endedBy = context.Cause(working)
	injecting.Wait()
	r.summary.Stopped = awaitOnlineCheck()
}

// healAndCheck heals the network, and runs the checks besides the history, which include the final reads. After a
// violation has stopped the run, it lets the user inspect the nodes.
func (r *run) healAndCheck(ctx context.Context) {
	stopped := r.summary.Stopped
	end := checks.Ending{Faults: faultsForChecks(r.summary.Evidence)}
	if stopped == nil && !errors.Is(r.endedBy, cluster.ErrBypass) {
		r.err = r.cluster.Links().HealAll()
		end.Healed = r.err == nil
		// If anything else stopped the load, the run has its verdict, or a fault may still be in place.
		end.AsPlanned = errors.Is(r.endedBy, errLoadDone) && r.faultErr == nil && r.recorder.Err() == nil
	}
	r.summary.addFindings(r.load.checks.Finish(ctx, end))
	// The crashes have been listed by now, since whoever inspects the nodes may end them.
	if stopped != nil && r.config.Online && r.config.Hold != nil {
		r.config.Hold(stopped)
	}
}

// summarize adds the counts, the notices and the statistics to the summary, and completes the run's files.
func (r *run) summarize() {
	c, sum := r.config, r.summary
	sum.Faults = countFaults(sum.Evidence)
	sum.Links = r.cluster.Links().Counters()
	sum.OK = r.load.Count(history.OK)
	sum.Failed = r.load.Count(history.Fail)
	sum.Unknown = r.load.Count(history.Info)
	sum.Elapsed = time.Duration(r.load.Clock.Now())
	sum.Unsynced, sum.unwritten = r.cluster.PowerLosses()
	sum.moments = r.load.observer.Moments()
	sum.strict = c.StrictFsync
	sum.moves = r.load.Moves
	sum.Notices = slices.Concat(sum.Notices, c.shortfalls(r.plan), r.nemesis.RecoveryNotices(),
		r.cluster.Notices(r.plan))
	r.err = errors.Join(r.err, c.targetErr())
	notices, bypassed := r.bypasses()
	sum.Notices = append(sum.Notices, notices...)
	r.err = errors.Join(r.err, r.faultErr, bypassed, r.recorder.Err(), r.file.Sync())
	// In a continuous run, Sync has only now filled in the evidence.
	sum.Statistics = r.load.observer.Statistics(faultsForStatistics(sum.Evidence))
	sum.warnings.AddRemarks(r.load.observer.WriteWarnings()...)
	c.warnAboutMoves(sum)
	c.warnAboutOmittedFaults(r.plan, sum)
	r.err = errors.Join(r.err, writeFaults(filepath.Join(c.Dir, "faults.jsonl"), sum.Evidence))
	if target, ok := c.Target.(finisher); ok {
		target.finish(c, sum)
	}
}

// release frees whatever the phases have acquired, however far they came.
func (r *run) release() error {
	if r.load != nil {
		r.load.observer.Close()
		r.load.checks.Close()
	}
	if r.file != nil {
		_ = r.file.Close() // Sync has reported any failure to write
	}
	if r.cluster == nil {
		return nil
	}
	err := r.cluster.Close()
	if unsaved := r.saveTimeline(); unsaved != nil { // no verdict rests on the timeline
		r.summary.Notices = append(r.summary.Notices, "timeline.log was not written: "+unsaved.Error())
	}
	return err
}

// saveTimeline writes the timeline. A run without a load or without logs has none.
func (r *run) saveTimeline() error {
	if r.loadEnded == 0 || len(r.cluster.StartedNodes()) == 0 {
		return nil
	}
	return timeline.Run{
		Clock:      r.load.Clock,
		LoadEnded:  r.loadEnded,
		Continuous: r.config.Endless != nil,
		Nodes:      r.cluster.StartedNodes(),
		Log:        r.cluster.Log,
		Faults:     faultsForStatistics(r.summary.Evidence),
		Statistics: r.summary.Statistics,
	}.Save(r.config.Dir)
}

// historyFile takes the lines of a history. Sync is called after the last.
type historyFile interface {
	io.WriteCloser
	Sync() error
}

func (c *Config) createHistory(cl *deployment, sum *Summary) (historyFile, error) {
	if c.Endless != nil {
		return newContinuousRun(c, cl, sum), nil
	}
	return os.Create(sum.History)
}

// errLoadDone ends the faults of a run whose load is done.
var errLoadDone = errors.New("the load is done")

func save(path string, s *faultnet.Schedule) error {
	return output.Write(path, output.InRun, func(w io.Writer) error { return faultnet.Encode(w, *s) })
}
