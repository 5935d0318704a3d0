package harness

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
	"fmt"
	"slices"
	"sync"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

const (
	// DefaultRecoverWithin is the time limit for serving again, unless the user or the store's claim sets another.
	DefaultRecoverWithin = time.Minute

	minFailures     = 3                      // before a service counts as missed
	maxProbeTimeout = 5 * time.Second        // the most to which the wait raises the timeout of an operation
	maxProbePause   = 500 * time.Millisecond // between two rounds of attempts
	announceAfter   = 3 * time.Second        // how long the wait lasts before the user is told of it
	recentWrite     = time.Second            // a write this near to the end of the load shows that the store writes
)

// recoveryCheck is one wait for the store to serve again. A nil *recoveryCheck waits for nothing.
type recoveryCheck struct {
	*load
	// These are times of the run's clock.
	began      int64 // reads count if they were called since then
	writeSince int64 // likewise for writes
	deadline   int64

	hadFaults bool // some fault was applied; it is not set in a continuous run
}

// newRecoveryCheck starts the time limit. All faults must have healed.
func (l *load) newRecoveryCheck() *recoveryCheck {
	l.services.forgetFailures()
	within := l.config.promises().recoverWithin
	now := l.clock.Now()
	const century = 100 * 365 * 24 * time.Hour // keeps the sum from overflowing
	return &recoveryCheck{load: l, began: now, writeSince: now, deadline: now + int64(min(within, century))}
}

// waited returns how long the check has lasted.
func (r *recoveryCheck) waited() time.Duration { return time.Duration(r.clock.Now() - r.began) }

// announceIfLong tells the user what the run is waiting for, unless the returned function is called soon.
func (r *recoveryCheck) announceIfLong() (done func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var announcer sync.WaitGroup
	announcer.Go(func() {
		if async.Sleep(ctx, announceAfter) && r.hasOpenDuty() {
			r.config.Say("waiting up to %v for the store to serve clients again (--recover-within)",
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
func (r *recoveryCheck) duties() []duty {
	if r == nil {
		return nil
	}
	nodes := r.nodesThatMustServe()
	if nodes == nil {
		return nil
	}
	list := []duty{{service: writeService, nodes: nodes, ofStore: true}}
	if r.config.Target.Claim().PrimaryOnly || r.services.sawStandby() {
		return append(list, duty{service: readService, nodes: nodes, ofStore: true})
	}
	for _, id := range nodes {
		list = append(list, duty{service: readService, nodes: []string{id}})
	}
	return list
}

// nodesThatMustServe leaves out the nodes that have crashed, or that a fault has excused. It returns nil if nothing can
// be asked of the others, or if the run has failed anyway.
func (l *load) nodesThatMustServe() (nodes []string) {
	if target, ok := l.config.Target.(interface{ Err() error }); ok && target.Err() != nil {
		return nil // the adapter has died
	}
	for _, id := range l.cluster.topo.Nodes {
		switch {
		case l.cluster.excused(id) != "":
		case !l.cluster.isDown(id):
			nodes = append(nodes, id)
		case !l.cluster.crashed(id):
			return nil // the harness could not start it again, which is not the store's fault
		case !l.config.promises().allowCrashes:
			return nil
		}
	}
	if len(nodes) <= len(l.cluster.topo.Nodes)/2 {
		return nil // few stores promise anything without a majority
	}
	return nodes
}

// isDown reports whether the latest process of a node has ended. That is never so in an attached store.
func (c *cluster) isDown(id string) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	return n != nil && n.process != nil && !n.process.Alive()
}

// dutyState says how a duty stands.
type dutyState uint8

const (
	dutyDone   dutyState = iota // it was served, or need not be
	dutyOpen                    // it may still be served in time
	dutyMissed                  // the time is over
)

// state judges a duty.
func (r *recoveryCheck) state(d duty) dutyState {
	since := r.began
	if d.service == writeService {
		since = r.writeSince
	}
	tried := r.services.total(d.service, d.nodes...)
	switch {
	case r.lastServed(d) == 0 || tried.never:
		return dutyDone
	case tried.servedReturn > 0 && tried.servedCall >= since:
		return dutyDone
	case tried.failures >= minFailures && tried.failedCall >= r.deadline:
		return dutyMissed
	}
	return dutyOpen
}

// hasOpenDuty reports whether the check is still waiting for something.
func (r *recoveryCheck) hasOpenDuty() bool {
	return slices.ContainsFunc(r.duties(), func(d duty) bool { return r.state(d) == dutyOpen })
}

// lastServed returns when the service of a duty was last given, or 0. For a duty of the whole store, nodes that are
// down by now count too.
func (r *recoveryCheck) lastServed(d duty) int64 {
	if d.ofStore {
		return r.services.total(d.service, r.cluster.topo.Nodes...).servedReturn
	}
	return r.services.total(d.service, d.nodes...).servedReturn
}

// stateAt returns the state of the duty in which a node has a part.
func (r *recoveryCheck) stateAt(id string, what service) dutyState {
	for _, d := range r.duties() {
		if d.service == what && slices.Contains(d.nodes, id) {
			return r.state(d)
		}
	}
	return dutyDone
}

// unavailable describes the duties that were missed. faults are those of the run.
func (r *recoveryCheck) unavailable(faults []Evidence) (list []report.Unavailability) {
	for _, d := range r.duties() {
		if r.state(d) != dutyMissed {
			continue
		}
		u := report.Unavailability{
			Missed:     string(d.service),
			Waited:     r.deadline - r.began,
			LastServed: r.lastServed(d),
			Fault:      nearestFault(faults, r.lastServed(d)),
			Error:      phrase.OneLine(r.services.total(d.service, d.nodes...).commonestError()),
			Allowed:    r.config.promises().allowUnavailable,
		}
		if !d.ofStore {
			u.Node = d.nodes[0]
		}
		if u.Node != "" && r.cluster.attached == nil {
			u.Log = "node-" + u.Node + ".log"
		}
		list = append(list, u)
	}
	return list
}

// caveat names the nodes of which nothing was asked because they never served a read, although they may only have been
// killed too early for that. It returns "" if there are none.
func (r *recoveryCheck) caveat() string {
	var silent []string
	for _, d := range r.duties() {
		tried := r.services.total(d.service, d.nodes...)
		if !d.ofStore && tried.servedReturn == 0 && tried.failures > 0 && !tried.never &&
			r.cluster.wasKilled(d.nodes[0]) {
			silent = append(silent, d.nodes[0])
		}
	}
	if silent == nil {
		return ""
	}
	return phrase.And(silent) + " served no read, either before or after being killed"
}

// nearestFault describes the fault that began or ended nearest to the time at which a service ended. A long fault that
// was merely in place then is a less likely cause. An action counts only if there is no other fault, since actions are
// many and short.
func nearestFault(faults []Evidence, at int64) string {
	applied := slices.DeleteFunc(slices.Clone(faults), func(e Evidence) bool { return !e.Applied })
	isAction := func(e Evidence) bool { return e.Kind == faultnet.Action }
	if !algo.All(applied, isAction) {
		applied = slices.DeleteFunc(applied, isAction)
	}
	if len(applied) == 0 {
		return ""
	}
	distance := func(e Evidence) int64 { return min(max(e.From-at, at-e.From), max(e.To-at, at-e.To)) }
	e := slices.MinFunc(applied, func(a, b Evidence) int {
		return cmp.Or(cmp.Compare(distance(a), distance(b)), cmp.Compare(b.From, a.From))
	})
	what := e.Hits // the name of a user's fault
	if e.Kind != faultnet.Command {
		what = narrate(e.Step)
	}
	return fmt.Sprintf("%s, from %.1f s to %.1f s", what,
		time.Duration(e.From).Seconds(), time.Duration(e.To).Seconds())
}

// bePatient lengthens the timeout of the session's operations as the wait goes on, so that a store which is merely slow
// gets through. The end of ctx cuts such a long operation off.
func (r *recoveryCheck) bePatient(ctx context.Context, s *session) {
	if timeout := min(r.waited()/4, maxProbeTimeout); timeout > max(s.timeout, r.config.Timeout) {
		s.timeout = timeout
		s.cutOff = ctx
	}
}

// adminSession returns a session whose link to a node no fault touches, and a generator of its operations.
func (l *load) adminSession(id string) (*session, *workload.Generator) {
	s := &session{load: l, name: admin, link: faultnet.Link{From: admin, To: id}}
	return s, l.work.Generator(0, admin+"."+id)
}

// writeProbe makes the attempts to write at one node.
type writeProbe struct {
	*session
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
	if result := p.do(p.generator.ScriptedRead(key)); result.Outcome == history.OK {
		p.state = cmp.Or(result.Out, history.Null)
		p.isReady = true
	}
}

// awaitWrite writes until some node acknowledges that, the duty is missed, or ctx ends.
//
// A write to a register would hide that an earlier one was lost. So all attempts of a round go to one key,
// which is read first. The next round takes the next key, since a key may live on a node that is down for good.
// At a level that lets that read be old, an overwriteGuard judges what it returned.
func (r *recoveryCheck) awaitWrite(ctx context.Context, sum *Summary) {
	claim := r.config.Target.Claim()
	ops := r.mixOps().Writes
	// The final read of a lock tries to take it, and so is a write already.
	if len(ops) == 0 || r.work.WriteStep == "" && slices.Contains(ops, claim.Read) {
		return
	}
	var probes []*writeProbe
	for _, id := range r.nodesThatMustServe() {
		s, gen := r.adminSession(id)
		defer s.close()
		probes = append(probes, &writeProbe{session: s, generator: gen})
	}
	lastWrite := func(p *writeProbe) int64 { return r.services.total(writeService, p.link.To).servedReturn }
	slices.SortStableFunc(probes, func(a, b *writeProbe) int { return cmp.Compare(lastWrite(b), lastWrite(a)) })
	isOpen := func(p *writeProbe) bool { return r.stateAt(p.link.To, writeService) == dutyOpen }

	var guard *overwriteGuard
	defer func() { guard.conclude(sum) }()
	writers := 1 // at first only the node that wrote last, which is usually enough
	for round := 0; slices.ContainsFunc(probes, isOpen) || probes != nil && r.wantsFirstWrite(); round++ {
		if round > 0 && !async.Sleep(ctx, min(time.Duration(round)*lastReadPause, maxProbePause)) {
			return
		}
		if round == 0 {
			guard = r.protectRegisters(sum)
		}
		key := workload.KeyName(round % r.work.Keys)
		async.Each(probes, func(_ int, p *writeProbe) {
			r.bePatient(ctx, p.session)
			p.read(key)
		})
		// Some stores cannot read before a write has been committed, so the write does not wait for ever.
		mayWait := r.clock.Now() < r.began+(r.deadline-r.began)/2
		if ctx.Err() != nil || mayWait && !slices.ContainsFunc(probes, func(p *writeProbe) bool { return p.isReady }) {
			continue
		}
		if !guard.permits(key, algo.Map(probes, func(p *writeProbe) history.Value { return p.state })) {
			continue
		}
		async.Each(probes[:writers], func(_ int, p *writeProbe) {
			if op, err := p.generator.ProbingWrite(ops[round%len(ops)], key); err == nil { // else the target fails
				p.generator.Observe(op, p.do(op))
			}
		})
		writers = len(probes)
	}
}

// wantsFirstWrite reports whether to try a write although the store has never acknowledged one, and so need not. On a
// slow machine, a fault can come before the first write and outlast the load. Without a write, the run is vacuous.
func (r *recoveryCheck) wantsFirstWrite() bool {
	neverWrote := r.services.total(writeService, r.cluster.topo.Nodes...).servedReturn == 0
	return r.hadFaults && neverWrote && r.clock.Now() < min(r.deadline, r.began+int64(maxProbeTimeout))
}

// awaitReads stands in for the final reads of a store that has none. It makes reads of the mix, until each node has
// served one, its duty is missed, or ctx ends.
func (r *recoveryCheck) awaitReads(ctx context.Context) {
	ops := r.mixOps().Reads
	async.Each(r.cluster.topo.Nodes, func(_ int, id string) {
		s, gen := r.adminSession(id)
		defer s.close()
		for round := 0; len(ops) > 0 && r.stateAt(id, readService) == dutyOpen; round++ {
			if !async.Sleep(ctx, min(time.Duration(round)*lastReadPause, maxProbePause)) {
				return
			}
			op, err := gen.ProbingRead(ops[round%len(ops)])
			if err != nil {
				return
			}
			r.bePatient(ctx, s)
			gen.Observe(op, s.do(op))
		}
	})
}

// watchLoad waits while the load goes on, until no duty is open or ctx ends. Past the deadline it does not wait for a
// duty that the clients have not even tried, as may happen at a very low rate.
func (r *recoveryCheck) watchLoad(ctx context.Context) {
	isOpen := func(d duty) bool {
		return r.state(d) == dutyOpen &&
			(r.clock.Now() < r.deadline || r.services.total(d.service, d.nodes...).failures > 0)
	}
	for slices.ContainsFunc(r.duties(), isOpen) && async.Sleep(ctx, lastReadPause) {
	}
}

// finish ends a run whose load has stopped and whose faults have healed. It waits for the store to recover, makes the
// final reads, and waits for the nodes to agree. Without judge, or if ctx has ended already, nothing is asked of the
// store, and it only makes the final reads.
func (l *load) finish(ctx context.Context, sum *Summary, judge bool) {
	var r *recoveryCheck
	if ctx.Err() != nil {
		ctx = context.WithoutCancel(ctx)
		if l.config.Endless == nil { // an interrupt is the normal end of a continuous run
			sum.undecided = "interrupted before the store's recovery was checked"
		}
	} else if judge {
		r = l.newRecoveryCheck()
		defer r.announceIfLong()()
		if l.config.Endless == nil { // the summary of a continuous run does not have its faults yet
			r.writeSince = max(lastHealed(sum.Evidence), r.began-int64(recentWrite))
			r.hadFaults = slices.ContainsFunc(sum.Evidence, func(e Evidence) bool { return e.Applied })
		}
		r.awaitWrite(ctx, sum)
	}
	l.recovering = r
	if f := l.config.Target.Claim().Read; f != "" {
		sum.Unread = l.lastReads(ctx, f)
	} else if r != nil {
		r.awaitReads(ctx)
	}
	sum.Unavailable = r.unavailable(sum.Evidence)
	sum.silent = r.caveat()
	if ctx.Err() != nil && (len(sum.Unread) > 0 || r.hasOpenDuty()) {
		sum.undecided = "interrupted before the store had recovered"
	}
	var losses *lossCheck
	if r != nil { // otherwise the store has had no time to recover
		losses = l.newLossCheck(sum)
		losses.await(ctx, r, sum)
	}
	if sum.Unavailable != nil || r.duties() == nil {
		l.awaitConvergence(ctx, nil, sum) // nodes that cannot serve cannot be expected to agree
	} else {
		l.awaitConvergence(ctx, r, sum)
	}
	losses.awaitAgain(ctx, r, sum)
	losses.conclude(sum)
}

// lastHealed returns when the last of the faults ended, or 0.
func lastHealed(faults []Evidence) (at int64) {
	for _, e := range faults {
		at = max(at, e.From, e.To)
	}
	return at
}
