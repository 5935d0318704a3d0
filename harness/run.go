package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/atomicfile"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/runclock"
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

// Summary is what a run was.
type Summary struct {
	History     string // the file
	OK          int64
	Failed      int64
	Unknown     int64 // operations whose outcome no client learned
	Faults      []FaultCount
	Evidence    []Evidence
	Links       []faultnet.Counter
	Granularity int64 // of the clock, ns
	Elapsed     time.Duration
	Unread      []Unread       // keys without a last read, by node
	Asked       time.Duration  // how long clients were to work
	Interrupted time.Duration  // after how long an interrupt ended that; 0: none did
	Stopped     *Stop          // not nil: a run with Online or Endless was ended by an impossible return
	Checked     *report.Input  // the verdict on the history of an Endless run; History is then a pattern
	Unsynced    int64          // bytes that power failures discarded
	Notices     []string       // problems that do not affect the verdict
	Crashes     []report.Crash // the nodes that exited by themselves
	Left        error          // what could not be removed from an Attached store, and how to do it

	Unavailable []report.Unavailability // what the store did not serve again after the faults
	Diverged    string                  // how the nodes still disagreed at the end, if that fails the run
	Lost        *report.LostWrites      // the acknowledged writes that no node had after recovery, or nil
	Statistics  *report.Statistics      // how the store behaved

	attached  bool
	untested  string     // of Attached.Untested
	found     report.Run // what the checks found; the exported fields take precedence
	strict    bool       // Config.StrictFsync
	unwritten bool       // no node that lost power had used its data folder

	// Of an Endless run, whose folder has only its latest part.
	inside               *Inside // of all faults together
	violation, undecided string  // see report.Run
}

// Vacuous says why the run tested nothing, or "".
func (s *Summary) Vacuous() string {
	planned, verified := 0, 0
	for _, f := range s.Faults {
		planned += f.Planned
		verified += f.Verified
	}
	if planned > 0 && verified == 0 {
		if planned == 1 {
			return "1 fault was planned but not verified"
		}
		return fmt.Sprintf("%d faults were planned but none was verified", planned)
	}
	testedWithoutPower := func(f FaultCount) bool { return f.Verified > 0 && !f.Kind.CutsPower() }
	if s.unwritten && !slices.ContainsFunc(s.Faults, testedWithoutPower) {
		return "no node wrote to its data directory between starting up and losing power"
	}
	return ""
}

// Record runs the store under the schedule and records history.jsonl,
// schedule.jsonl, faults.jsonl, summary.json and node-*.log in c.Dir. When ctx ends
// the load stops, the network heals, and what was recorded stays. Whatever happens,
// no process and no port is left. A crash is no error; ReadRun leads to the verdict.
// An Attached store is neither started nor stopped; once it has had its load, it is closed.
func Record(ctx context.Context, c Config) (sum *Summary, err error) {
	givenMix := c.Mix
	if err := c.defaults(); err != nil {
		return nil, err
	}
	if err := c.checkEndless(); err != nil {
		return nil, err
	}
	attached, _ := c.Target.(*Attached)
	if attached != nil {
		planned := c.Settings()
		if err := attached.allowStaleReplicaReads(&c); err != nil {
			return nil, err
		}
		c.reportRevisions(planned)
	}
	if _, claimMayChange := c.Target.(*clusterFileTarget); !claimMayChange {
		if err := c.copyDefinitionFiles(); err != nil {
			return nil, err
		}
	}
	defer func() {
		if sum != nil && attached != nil {
			attached.finish(&c, sum)
		}
		if sum != nil {
			err = errors.Join(err, sum.save(c.Dir, err), sum.Left)
		}
	}()
	topo := Topology(c.Nodes, c.Clients)
	plan, err := c.schedule(topo)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(c.vain(plan), save(filepath.Join(c.Dir, "schedule.jsonl"), plan)); err != nil {
		return nil, err
	}
	cl, err := c.buildCluster(ctx, topo)
	defer func() { err = errors.Join(err, cl.Close()) }() // also while a panic passes
	if err == nil && (c.mayNeedDisks(topo) || slices.ContainsFunc(plan.Steps, faultnet.Step.NeedsDisk)) {
		err = cl.AttachDisks(c.StrictFsync)
	}
	if err == nil {
		err = cl.Start(ctx)
	}
	if err != nil {
		return nil, err
	}
	c.Target = cl.target // on a private network, it is a copy whose clients run there
	if described, ok := c.Target.(*clusterFileTarget); ok {
		if err := described.applyRevisedClaim(&c, givenMix); err != nil {
			return nil, err
		}
	}
	if err := cl.led(ctx, plan); err != nil {
		return nil, err
	}
	return record(ctx, &c, cl, plan)
}

// record puts load and faults on a running store.
func record(ctx context.Context, c *Config, cl *deployment, plan *faultnet.Schedule) (*Summary, error) {
	var readers []string
	if len(plan.Steps) > 0 {
		readers = checks.NodesThatServeReads(ctx, connectTo(c.Target, cl), c.newWorkload(), cl.StartedNodes())
	}
	clk := runclock.New()
	sum := &Summary{History: filepath.Join(c.Dir, "history.jsonl"), Granularity: clk.Granularity(), Asked: c.Duration, attached: !cl.Traits().OwnsNodes}
	file, err := c.createHistory(cl, sum)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	c.markIncomplete()
	header := c.header(cl.Topology, sum.Granularity)
	rec, err := history.NewRecorder(file, header)
	if err != nil {
		return nil, err
	}
	l, err := c.newLoad(ctx, cl, clk, rec, sum, readers)
	if err != nil {
		return nil, err
	}
	defer l.observer.Close()
	working, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	bypass := cl.GuardLinks(plan, stop)
	n := c.newNemesis(cl, l, rec.Note)
	faults := func() ([]Evidence, error) { return carryOut(working, n, plan) }
	var online func() *Stop
	if s, endless := file.(*continuousRun); endless {
		s.observer = l.observer
		online, l.Behind = s.start(working, header, stop), s.behind
		faults = func() ([]Evidence, error) { return nil, s.runFaultRounds(working, n, l, plan, stop) }
	} else {
		online = c.watch(working, sum.History, cl, stop)
	}

	evidence := make(chan []Evidence, 1)
	var failedCommand error
	go func() {
		list, err := faults()
		if failedCommand = err; err != nil {
			stop(err)
		}
		evidence <- list
	}()
	l.Run(working)
	if ctx.Err() != nil {
		sum.Interrupted = time.Duration(clk.Now())
	}
	stop(errLoadDone) // a fault without load shows nothing
	sum.Evidence = <-evidence
	sum.Stopped = online()
	end := checks.Ending{Faults: faultsForChecks(sum.Evidence)}
	if sum.Stopped == nil && !errors.Is(context.Cause(working), ErrBypass) {
		err = cl.Links().HealAll()
		end.Healed = err == nil
		// If anything else stopped the load, the run has its verdict, or a fault may still be in place.
		end.AsPlanned = errors.Is(context.Cause(working), errLoadDone) && failedCommand == nil && rec.Err() == nil
	}
	sum.addFindings(l.checks.Finish(ctx, end))
	if sum.Stopped != nil && c.Online && c.Hold != nil { // whoever inspects the nodes may end them
		c.Hold(sum.Stopped)
	}
	sum.addTotals(c, cl, l, n, plan)
	if t, ok := c.Target.(interface{ Err() error }); ok { // a program that died
		err = errors.Join(err, t.Err())
	}
	if described, ok := c.Target.(*clusterFileTarget); ok {
		described.clients.finish(c, sum)
	}
	notices, bypassed := bypass()
	sum.Notices = append(sum.Notices, notices...)
	err = errors.Join(err, failedCommand, bypassed, rec.Err(), file.Sync())
	sum.Statistics = l.observer.Statistics(faultsForStatistics(sum.Evidence)) // of a continuous run, Sync has only now filled that in
	return sum, errors.Join(err, writeFaults(filepath.Join(c.Dir, "faults.jsonl"), sum.Evidence))
}

// addTotals adds the counts and the notices of a run that is over.
func (s *Summary) addTotals(c *Config, cl *deployment, l *load, n *nemesis.Nemesis, plan *faultnet.Schedule) {
	s.Faults = countFaults(s.Evidence)
	s.Links = cl.Links().Counters()
	s.OK = l.Count(history.OK)
	s.Failed = l.Count(history.Fail)
	s.Unknown = l.Count(history.Info)
	s.Elapsed = time.Duration(l.Clock.Now())
	s.Unsynced, s.unwritten = cl.PowerLosses()
	s.strict = c.StrictFsync
	s.Notices = slices.Concat(s.Notices, c.shortfalls(plan), n.RecoveryNotices(), cl.Notices(plan), l.Notices())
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
	return atomicfile.Write(path, func(f *os.File) error { return faultnet.Encode(f, *s) })
}
