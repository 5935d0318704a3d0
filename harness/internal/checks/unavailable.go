package checks

// This file checks that a store recovers once its faults have healed: some node must acknowledge a write, and each
// node that should be running must serve a read. Otherwise the run's verdict is report.Unavailable.
//
// The evidence is ordinary, recorded operations of the workload. The final reads are the reads. A write is added only
// if the load had none acknowledged at its very end, so a healthy run gains no operation and no time. In a continuous
// run the load goes on, and the check only watches it.
//
// Several rules protect a correct store. Only what was served earlier in the run must be served again. The time limit
// alone never decides, since the whole machine may have stood still: an attempt that began after it must have failed
// too. And the longer the wait lasts, the more time each attempt gets.

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

const (
	minFailures     = 3                      // before a service counts as missed
	maxProbeTimeout = 5 * time.Second        // the most to which the wait raises the timeout of an operation
	maxProbePause   = 500 * time.Millisecond // between two rounds of attempts
	announceAfter   = 3 * time.Second        // how long the wait lasts before the user is told of it
	recentWrite     = time.Second            // a write this near to the end of the load shows that the store writes
)

// awaitRecovery finds what the store does not serve again. It also makes the final reads, on which the later checks
// rest.
func (c *Checks) awaitRecovery(ctx context.Context, found *Findings) {
	r := c.recovering
	if r != nil {
		r.awaitWrite(ctx, found)
	}
	if f := c.Work.Claim.Read; f != "" {
		found.Unread = c.lastReads(ctx, f)
		found.Unknown = cmp.Or(found.Unknown, c.unreadableData(found.Unread))
	} else if r != nil {
		r.awaitReads(ctx)
	}
	found.Unavailable = r.unavailable(c.faults)
	found.Unknown = cmp.Or(r.whyWritesWereDeclined(), found.Unknown)
	remark.NodeUntested.Excused().Warn(found, r.caveat(), "") // a node that never served need not recover
	if ctx.Err() != nil && (len(found.Unread) > 0 || r.hasOpenDuty()) {
		found.Unknown = "interrupted before the store had recovered"
	}
}

// recoveryWait is one wait for the store to serve again. A nil *recoveryWait waits for nothing.
type recoveryWait struct {
	*Checks
	// These are times of the run's clock.
	began      int64 // reads count if they were called since then
	writeSince int64 // likewise for writes
	deadline   int64

	hadFaults bool // some fault was applied; it is not set in a continuous run
}

// newRecoveryWait starts the time limit. All faults must have healed.
func (c *Checks) newRecoveryWait() *recoveryWait {
	c.services.forgetFailures()
	within := c.Promises.RecoverWithin
	now := c.Clock.Now()
	const century = 100 * 365 * 24 * time.Hour // keeps the sum from overflowing
	return &recoveryWait{Checks: c, began: now, writeSince: now, deadline: now + int64(min(within, century))}
}

// creditRecentWrites lets a write at the very end of the load count, if all faults had healed by then.
func (r *recoveryWait) creditRecentWrites(faults []Fault) {
	r.writeSince = max(lastHealed(faults), r.began-int64(recentWrite))
	r.hadFaults = slices.ContainsFunc(faults, func(f Fault) bool { return f.Applied })
}

// waited returns how long the wait has lasted.
func (r *recoveryWait) waited() time.Duration { return time.Duration(r.Clock.Now() - r.began) }

// announceIfLong tells the user what the run is waiting for, unless the returned function is called soon.
func (r *recoveryWait) announceIfLong() (done func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var announcer sync.WaitGroup
	announcer.Go(func() {
		if async.Sleep(ctx, announceAfter) && r.hasOpenDuty() {
			r.Say("waiting up to %v for the store to serve clients again (--recover-within)",
				time.Duration(r.deadline-r.began))
		}
	})
	return func() {
		cancel()
		announcer.Wait()
	}
}

// duty is a service that at least one of some nodes must give.
type duty struct {
	service service
	nodes   []string
	ofStore bool // it is not that of one particular node
}

// duties returns what the store must serve. That can change during the wait, as when a node crashes.
func (r *recoveryWait) duties() []duty {
	if r == nil {
		return nil
	}
	nodes := r.nodesThatMustServe()
	if nodes == nil {
		return nil
	}
	list := []duty{{service: writeService, nodes: nodes, ofStore: true}}
	if r.Promises.PrimaryOnly || r.services.sawStandby() {
		return append(list, duty{service: readService, nodes: nodes, ofStore: true})
	}
	for _, id := range nodes {
		list = append(list, duty{service: readService, nodes: []string{id}})
	}
	return list
}

// nodesThatMustServe returns the sound nodes among those to which the clients connect. They may depend on the store
// and on any service, so it returns nil if nothing can be asked of one of these groups.
func (c *Checks) nodesThatMustServe() []string {
	if c.StoreErr != nil && c.StoreErr() != nil {
		return nil // the adapter has died
	}
	if c.soundNodes(c.Topology.Nodes) == nil {
		return nil
	}
	for _, other := range c.Topology.Services {
		if c.soundNodes(other.Nodes) == nil {
			return nil
		}
	}
	return c.soundNodes(c.Nodes)
}

// soundNodes leaves out the nodes of a group that have crashed, or that a fault has excused. It returns nil if nothing
// can be asked of the others, or if the run has failed anyway.
func (c *Checks) soundNodes(group []string) (nodes []string) {
	for _, id := range group {
		switch {
		case c.Cluster.Excused(id) != "":
		case !c.Cluster.IsDown(id):
			nodes = append(nodes, id)
		case !c.Cluster.Crashed(id):
			return nil // the harness could not start it again, which is not the store's fault
		case !c.Promises.AllowCrashes && !c.Cluster.MayCrash(id):
			return nil
		}
	}
	if len(nodes) <= len(group)/2 {
		return nil // few stores promise anything without a majority
	}
	return nodes
}

// dutyState says how a duty stands.
type dutyState uint8

const (
	dutyDone   dutyState = iota // it was served, or need not be
	dutyOpen                    // it may still be served in time
	dutyMissed                  // the time is over
)

// state judges a duty.
func (r *recoveryWait) state(d duty) dutyState {
	since := r.began
	if d.service == writeService {
		since = r.writeSince
	}
	tried := r.services.total(d.service, d.nodes...)
	switch {
	// Writes that the adapter declines are still tried until the time is over.
	case r.lastServed(d) == 0 || tried.never && !r.isDeclined(d):
		return dutyDone
	case tried.servedReturn > 0 && tried.servedCall >= since:
		return dutyDone
	case tried.failures >= minFailures && tried.failedCall >= r.deadline:
		return dutyMissed
	}
	return dutyOpen
}

// hasOpenDuty reports whether the check is still waiting for something.
func (r *recoveryWait) hasOpenDuty() bool {
	return slices.ContainsFunc(r.duties(), func(d duty) bool { return r.state(d) == dutyOpen })
}

// lastServed returns when the service of a duty was last given, or 0. For a duty of the whole store, nodes that are
// down by now count too.
func (r *recoveryWait) lastServed(d duty) int64 {
	if d.ofStore {
		return r.services.total(d.service, r.Nodes...).servedReturn
	}
	return r.services.total(d.service, d.nodes...).servedReturn
}

// stateAt returns the state of the duty in which a node has a part.
func (r *recoveryWait) stateAt(id string, what service) dutyState {
	for _, d := range r.duties() {
		if d.service == what && slices.Contains(d.nodes, id) {
			return r.state(d)
		}
	}
	return dutyDone
}

// isDeclined reports whether the writes at all nodes were last refused for good. An adapter answers so if it holds them
// back itself, as when it cannot be sure that a node is the primary. That shows neither a recovery nor an outage.
// Standbys answer so too, which is to be expected if the duty leaves out a node that may be their primary.
func (r *recoveryWait) isDeclined(d duty) bool {
	hasAllNodes := len(d.nodes) == len(r.Nodes)
	return d.service == writeService && hasAllNodes && r.services.total(d.service, d.nodes...).never
}

// whyWritesWereDeclined says why the recovery of writes could not be checked, or returns "" if it could.
func (r *recoveryWait) whyWritesWereDeclined() string {
	for _, d := range r.duties() {
		if r.state(d) == dutyMissed && r.isDeclined(d) {
			return "the store's recovery could not be checked, since the adapter declined to write: " +
				phrase.OneLine(r.services.total(d.service, d.nodes...).lastError)
		}
	}
	return ""
}

// unavailable describes the duties that were missed. faults are those of the run.
func (r *recoveryWait) unavailable(faults []Fault) (list []report.Unavailability) {
	for _, d := range r.duties() {
		if r.state(d) != dutyMissed || r.isDeclined(d) {
			continue
		}
		u := report.Unavailability{
			Missed:     string(d.service),
			Waited:     r.deadline - r.began,
			LastServed: r.lastServed(d),
			Error:      phrase.OneLine(r.services.total(d.service, d.nodes...).commonestError()),
			Allowed:    r.Promises.AllowUnavailable,
		}
		u.Fault, u.FaultsThen = faultsAround(faults, u.LastServed)
		if !d.ofStore {
			u.Node = d.nodes[0]
		}
		if slices.Contains(r.Cluster.StartedNodes(), u.Node) {
			u.Log = "node-" + u.Node + ".log"
		}
		list = append(list, u)
	}
	return list
}

// caveat names the nodes of which nothing was asked because they never served a read, although they may only have been
// killed too early for that. It returns "" if there are none.
func (r *recoveryWait) caveat() string {
	var silent []string
	for _, d := range r.duties() {
		tried := r.services.total(d.service, d.nodes...)
		if !d.ofStore && tried.servedReturn == 0 && tried.failures > 0 && !tried.never &&
			r.Cluster.WasKilled(d.nodes[0]) {
			silent = append(silent, d.nodes[0])
		}
	}
	if silent == nil {
		return ""
	}
	return phrase.And(silent) + " served no read, either before or after being killed"
}

// bePatient lengthens the timeout of the session's operations as the wait goes on, so that a store which is merely slow
// gets through. The end of ctx cuts such a long operation off.
func (r *recoveryWait) bePatient(ctx context.Context, s *clients.Session) {
	if timeout := min(r.waited()/4, maxProbeTimeout); timeout > max(s.Timeout, r.Timeout) {
		s.Timeout = timeout
		s.CutOff = ctx
	}
}

// writeProbe makes the attempts to write at one node.
type writeProbe struct {
	*clients.Session
	work      *workload.Workload
	generator *workload.Generator
	isReady   bool          // it has read the key of this round, or need not
	state     history.Value // what that read returned; Absent if there was none
}

// read reads the key that the next write will go to, if that write may overwrite it.
func (p *writeProbe) read(key history.Value) {
	p.state = history.Absent
	p.isReady = !p.work.MayOverwrite()
	if p.isReady {
		return
	}
	if result := p.Do(p.generator.ScriptedRead(key)); result.Outcome == history.OK {
		p.state = cmp.Or(result.Out, history.Null)
		p.isReady = true
	} else if result.Served { // a later read would show no more
		p.isReady = true
	}
}

// awaitWrite writes until some node acknowledges that, the duty is missed, or ctx ends.
//
// A write to a register would hide that an earlier one was lost. So all attempts of a round go to one key,
// which is read first. The next round takes the next key, since a key may live on a node that is down for good.
// At a level that lets that read be old, an overwriteGuard judges what it returned.
func (r *recoveryWait) awaitWrite(ctx context.Context, found *Findings) {
	ops := r.ops.Writes
	// The final read of a lock tries to take it, and so is a write already.
	if len(ops) == 0 || r.Work.WriteStep == "" && slices.Contains(ops, r.Work.Claim.Read) {
		return
	}
	var probes []*writeProbe
	for _, id := range r.nodesThatMustServe() {
		s, gen := r.Clients.AdminSession(id)
		defer s.Close()
		probes = append(probes, &writeProbe{Session: s, work: r.Work, generator: gen})
	}
	lastWrite := func(p *writeProbe) int64 { return r.services.total(writeService, p.Node()).servedReturn }
	slices.SortStableFunc(probes, func(a, b *writeProbe) int { return cmp.Compare(lastWrite(b), lastWrite(a)) })
	isOpen := func(p *writeProbe) bool { return r.stateAt(p.Node(), writeService) == dutyOpen }

	var guard *overwriteGuard
	defer func() { guard.conclude(found) }()
	writers := 1 // at first only the node that wrote last, which is usually enough
	for round := 0; slices.ContainsFunc(probes, isOpen) || probes != nil && r.wantsFirstWrite(); round++ {
		if round > 0 && !async.Sleep(ctx, min(time.Duration(round)*lastReadPause, maxProbePause)) {
			return
		}
		if round == 0 {
			guard = r.protectRegisters()
		}
		key := workload.KeyName(round % r.Work.Keys)
		async.Each(probes, func(_ int, p *writeProbe) {
			r.bePatient(ctx, p.Session)
			p.read(key)
		})
		// Some stores cannot read before a write has been committed, so the write does not wait for ever.
		mayWait := r.Clock.Now() < r.began+(r.deadline-r.began)/2
		if ctx.Err() != nil || mayWait && !slices.ContainsFunc(probes, func(p *writeProbe) bool { return p.isReady }) {
			continue
		}
		if !guard.permits(key, algo.Map(probes, func(p *writeProbe) history.Value { return p.state })) {
			continue
		}
		async.Each(probes[:writers], func(_ int, p *writeProbe) {
			if op, err := p.generator.ProbingWrite(ops[round%len(ops)], key); err == nil { // else the target fails
				p.generator.Observe(op, p.Do(op))
			}
		})
		writers = len(probes)
	}
}

// wantsFirstWrite reports whether to try a write although the store has never acknowledged one, and so need not. On a
// slow machine, a fault can come before the first write and outlast the load. Without a write, the run is vacuous.
func (r *recoveryWait) wantsFirstWrite() bool {
	neverWrote := r.services.total(writeService, r.Nodes...).servedReturn == 0
	return r.hadFaults && neverWrote && r.Clock.Now() < min(r.deadline, r.began+int64(maxProbeTimeout))
}

// awaitReads stands in for the final reads of a store that has none. It makes reads of the mix, until each node has
// served one, its duty is missed, or ctx ends.
func (r *recoveryWait) awaitReads(ctx context.Context) {
	ops := r.ops.Reads
	async.Each(r.Nodes, func(_ int, id string) {
		s, gen := r.Clients.AdminSession(id)
		defer s.Close()
		for round := 0; len(ops) > 0 && r.stateAt(id, readService) == dutyOpen; round++ {
			if !async.Sleep(ctx, min(time.Duration(round)*lastReadPause, maxProbePause)) {
				return
			}
			op, err := gen.ProbingRead(ops[round%len(ops)])
			if err != nil {
				return
			}
			r.bePatient(ctx, s)
			gen.Observe(op, s.Do(op))
		}
	})
}

// watchLoad waits while the load goes on, until no duty is open or ctx ends. Past the deadline it does not wait for a
// duty that the clients have not even tried, as may happen at a very low rate.
func (r *recoveryWait) watchLoad(ctx context.Context) {
	isOpen := func(d duty) bool {
		return r.state(d) == dutyOpen &&
			(r.Clock.Now() < r.deadline || r.services.total(d.service, d.nodes...).failures > 0)
	}
	for slices.ContainsFunc(r.duties(), isOpen) && async.Sleep(ctx, lastReadPause) {
	}
}

// WatchRecovery is the check of recovery between two rounds of faults of a continuous run. It waits until the clients
// have been served again, and returns what they were not, and how long it waited. faults are the latest ones. The
// result means nothing if ctx has ended.
func (c *Checks) WatchRecovery(ctx context.Context, faults []Fault) ([]report.Unavailability, time.Duration) {
	r := c.newRecoveryWait()
	r.watchLoad(ctx)
	return r.unavailable(faults), r.waited()
}

// lastHealed returns when the last of the faults ended, or 0.
func lastHealed(faults []Fault) (at int64) {
	for _, e := range faults {
		at = max(at, e.From, e.To)
	}
	return at
}
