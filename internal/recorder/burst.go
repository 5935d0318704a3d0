package recorder

// This file runs the rounds of a script on real goroutines. One goroutine is the leader. In each round it makes
// the object, runs the first lane, and opens the round. The leader and the followers then run one concurrent lane
// each. When all have finished, the leader runs the last lane and closes the object. The embedded starter
// (start.go) has the gates, which are counters that the goroutines wait for: opened counts the rounds that have been
// opened, and finished counts the lanes that followers have finished. The starter also knows whether the goroutines
// ranInParallel, and whether they have since lostParallelism.
//
// The test's own goroutine only watches. It ends the burst if no event happens for too long, so a call that hangs
// or panics becomes a failure and does not take the test down.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/internal/algo"
)

const (
	// burstTime is the time after which a burst starts no more rounds.
	burstTime = 2 * time.Millisecond
	// watchdogTick is how often the test's goroutine looks for progress.
	watchdogTick = 50 * time.Millisecond
)

// A burst runs one script for many rounds, each on a fresh object, into one log.
// Nothing is checked meanwhile, so the goroutines stay on their processors, and a
// moment in which a busy machine runs two of them is worth many rounds.
type burst struct {
	objectSpec *ObjectSpec
	script     script
	log        *opLog[*Op, result]
	callers    []*Caller // by ID
	// rotation is a random offset in the assignment of lanes to goroutines; see runConcurrentLane.
	rotation int
	starter
	// turnsTaken counts the steps of script.turns that have ended, over all rounds.
	turnsTaken gate

	object any // of the current round
	// roundStarts has the number of the first event of each round. Only the leader writes it.
	roundStarts []int32
	// currentStart is the last of roundStarts, and roundsBegun is their number, for the watching goroutine.
	currentStart atomic.Int32
	roundsBegun  atomic.Int32
	// stopped says that something went wrong, or that the burst is over.
	stopped atomic.Bool
	// done is closed when the leader has ended.
	done chan struct{}

	// waited is the time spent on getting two processors, and roundsTime the time spent on rounds. setupTime is
	// the part of roundsTime that went into making and closing objects.
	waited, roundsTime, setupTime time.Duration

	mu sync.Mutex
	// goroutineIDs has the numbers of the leader and the followers, as in stack traces.
	goroutineIDs []string
	// crash is the first panic, or error in closing the object.
	crash *failure
}

// runBurst runs a burst of s. It returns a failure if a call panicked or hung, or if the object could not be
// closed.
func (st *stressTester) runBurst(s script) (*burst, *failure) {
	b := &burst{objectSpec: &st.objectSpec, script: s, rotation: st.timingRand.IntN(1 << 16), done: make(chan struct{})}
	b.log = &opLog[*Op, result]{Test: &Test{t: st.t, id: st.id, clock: eventClock{start: time.Now()}}, model: st.model}
	b.clock = &b.log.clock
	b.goroutines = len(s.goroutines())
	b.parallelism = min(b.goroutines, processors())
	b.gatherTime = max(st.gatherTime, usualGatherTime)
	for range len(s.lanes) - 1 {
		// There is one caller for each goroutine, and one for the first and the last lane. Its client has no Site.
		b.callers = append(b.callers,
			&Caller{log: b.log.newClient(0), pace: pace{random: *rand.NewPCG(st.timingRand.Uint64(), 0)}})
	}
	go b.runLeader()
	// stalled is the time without progress. It counts ticks instead of reading the clock, so that a pause
	// of the whole process is not taken for a hang.
	ticker := time.NewTicker(watchdogTick)
	defer ticker.Stop()
	for stalled, last := time.Duration(0), int64(-1); ; stalled += watchdogTick {
		select {
		case <-b.done:
			return b, b.failure(nil)
		case <-ticker.C:
		}
		// The sum grows with every call, return and round. The heartbeat grows while the goroutines gather.
		if now := int64(b.clock.events.Load()) + int64(b.roundsBegun.Load()) + b.heartbeat.count.Load(); now != last {
			stalled = 0
			last = now
		}
		// After a panic, do not wait for the whole timeout: the call may have left a lock held.
		if late := isPast(st.giveUpAt); late && stalled > 0 || stalled >= st.options.Timeout ||
			stalled >= 2*watchdogTick && b.crashed() {
			f := b.failure(&failure{kind: hung, waited: stalled, atDeadline: late})
			b.releaseAll()
			return b, f
		}
	}
}

// runLeader starts the followers, and runs the rounds.
func (b *burst) runLeader() {
	defer close(b.done)
	defer b.releaseAll()
	b.registerGoroutine()
	for id := 2; id < len(b.callers); id++ {
		go b.runFollower(id)
	}
	b.gather()
	b.waited = time.Duration(b.clock.now())
	most := b.maxRounds()
	for n := int64(1); n <= most && !b.stopped.Load() && !b.lostParallelism.Load() && b.roundsTime < burstTime; n++ {
		b.catchCrash(func() { b.runRound(n) }, nil)
		b.roundsTime = time.Duration(b.clock.now()) - b.waited
	}
}

// maxRounds returns the most rounds for this burst. A long script gets few, since almost each of its rounds has
// new results and needs a check. A burst without two processors gets few too. If the processors took long to get,
// they are used for up to eight times as many rounds.
func (b *burst) maxRounds() int64 {
	if b.goroutines == 0 {
		return 1
	}
	size := int64(b.script.size())
	// This gives 256 rounds for up to 6 steps, 33 for 20 steps, and never fewer than 3.
	most := min(256, 3+12_000/(size*size))
	if !b.ranInParallel.Load() {
		return min(most, 16)
	}
	// spinLimit is about the longest wait on an idle machine.
	return most * int64(1+min(b.waited/spinLimit, 7))
}

// runRound is the leader's part of round n, counted from 1.
func (b *burst) runRound(n int64) {
	b.roundStarts = append(b.roundStarts, b.clock.events.Load())
	b.currentStart.Store(b.roundStarts[n-1])
	b.roundsBegun.Add(1)
	began := b.clock.now()
	object, closeObject := b.objectSpec.New()
	b.setupTime += time.Duration(b.clock.now() - began)
	b.object = object
	b.runLane(b.callers[0], 0)
	// span is how long the slowest lane takes, as measured in the first rounds.
	var span time.Duration
	for _, c := range b.callers {
		span = max(span, c.span)
	}
	b.open(n, span)
	if others := int64(b.goroutines - 1); others >= 0 {
		b.catchCrash(func() { b.runConcurrentLane(1, n) }, nil)
		b.await(&b.finished, n*others)
	}
	if b.stopped.Load() {
		return // the object is broken, and may not survive being closed
	}
	b.runLane(b.callers[0], b.goroutines+1)
	if closeObject != nil {
		began = b.clock.now()
		if err := closeObject(); err != nil {
			b.stop(&failure{kind: unusable, err: fmt.Errorf("closing the object: %w", err)})
		}
		b.setupTime += time.Duration(b.clock.now() - began)
	}
}

// runFollower runs one concurrent lane in every round, until the burst ends. id numbers the goroutine; the leader
// is 1.
func (b *burst) runFollower(id int) {
	b.registerGoroutine()
	b.gather()
	finish := func() { b.finished.add(1) }
	for n := int64(1); ; n++ {
		b.await(&b.opened, n)
		if b.opened.count.Load() >= releasedCount {
			return
		}
		b.catchCrash(func() { b.runConcurrentLane(id, n) }, finish)
	}
}

// releasedCount is a count that ends every wait at a gate.
const releasedCount = 1 << 40

// releaseAll ends the burst, and wakes the goroutines that wait for a round to open or to finish.
func (b *burst) releaseAll() {
	b.stopped.Store(true)
	b.opened.add(releasedCount)
	b.finished.add(releasedCount)
	b.turnsTaken.add(releasedCount)
}

// runConcurrentLane runs the lane of a goroutine in round n. The assignment of lanes rotates every eight rounds,
// because the leader has an advantage: it has made the object, and has it in its processor's cache. In the first
// two rounds it also measures how long the lane takes.
func (b *burst) runConcurrentLane(goroutine int, n int64) {
	id := 1 + (goroutine+b.rotation+int(n/8))%b.goroutines
	c := b.callers[id]
	// Wait for another goroutine to be ready, and choose the random delays (the pace) of this round.
	b.arrive(n, &c.pace)
	if n > 2 {
		b.runLane(c, id)
		return
	}
	began := time.Now()
	b.runLane(c, id)
	if took := time.Since(began); n == 1 || took < c.span {
		c.span = took
	}
}

// runLane runs the steps of one lane of the script.
func (b *burst) runLane(c *Caller, lane int) {
	// The number of the lane's first step is the size of the earlier lanes.
	c.step = Site(script{lanes: b.script.lanes[:lane]}.size())
	for i, step := range b.script.lanes[lane] {
		// pausing is chosen at random for each round, as part of the caller's pace.
		if c.pausing && i > 0 {
			c.Pause()
		}
		if turn := slices.Index(b.script.turns, c.step); turn < 0 {
			step.Run(b.object, c)
		} else if b.awaitTurn(turn) {
			step.Run(b.object, c)
			b.turnsTaken.add(1)
		}
		c.step++
	}
}

// awaitTurn waits until so many steps of script.turns have ended in this round. It returns false if the burst has
// stopped instead.
func (b *burst) awaitTurn(turn int) bool {
	earlierRounds := int(b.roundsBegun.Load()) - 1
	b.await(&b.turnsTaken, int64(earlierRounds*len(b.script.turns)+turn))
	return !b.stopped.Load()
}

// catchCrash runs f, and stops the burst with a failure if f panics or ends its goroutine. Afterwards it always
// calls then, unless that is nil.
func (b *burst) catchCrash(f, then func()) {
	returned := false
	defer func() {
		if !returned {
			// userFrames removes Pinyon's own frames from the trace.
			b.stop(&failure{kind: panicked, value: recover(), stacks: userFrames(string(debug.Stack()))})
		}
		if then != nil {
			then()
		}
	}()
	f()
	returned = true
}

// stop makes the burst end after this round, with the failure f unless there is an earlier one.
func (b *burst) stop(f *failure) {
	b.stopped.Store(true)
	b.turnsTaken.add(releasedCount) // a step that has crashed never ends its turn
	b.mu.Lock()
	defer b.mu.Unlock()
	b.crash = cmp.Or(b.crash, f)
}

func (b *burst) crashed() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.crash != nil
}

// registerGoroutine notes the calling goroutine, so that the report of a hang can show its stack.
func (b *burst) registerGoroutine() {
	id := goroutineID()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.goroutineIDs = append(b.goroutineIDs, id)
}

// failure returns the first crash, or else hang, which may be nil. It adds the script and the calls of the current
// round.
func (b *burst) failure(hang *failure) *failure {
	b.mu.Lock()
	defer b.mu.Unlock()
	f := b.crash
	if f == nil && hang == nil {
		return nil
	} else if f == nil {
		f = hang
		hang.stacks = stacksOf(b.goroutineIDs)
	}
	f.script = b.script
	f.calls = b.currentRound()
	return f
}

// currentRound copies the operations of the current round, in the order of their calls. An operation that has not
// returned has the retSeq 0. Calls may still be running, so the copy ends at the same event for all callers.
// Otherwise it could hold a read without the write that it saw.
func (b *burst) currentRound() (ops round) {
	start := int32(-1)
	end := int32(0)
	// Read again if a new round began between the two loads.
	for start != b.currentStart.Load() {
		start = b.currentStart.Load()
		end = b.clock.events.Load()
	}
	for _, caller := range b.callers {
		c := caller.log
		errors := map[int32]error{}
		c.mu.Lock()
		// A client keeps its entries and extras in lists of chunks. An extra has the callSeq of its entry as its
		// entrySeq.
		for _, x := range slices.Concat(c.extras...) {
			errors[x.entrySeq] = x.err
		}
		for _, e := range slices.Concat(c.entries...) {
			if e.retSeq >= end {
				e.retSeq = 0
			}
			if start <= e.callSeq && e.callSeq < end {
				ops = append(ops, loggedOp[*Op, result]{entry: &e, extra: &extra{err: errors[e.callSeq]}, client: c})
			}
		}
		c.mu.Unlock()
	}
	algo.SortStableFunc(ops, func(a, b loggedOp[*Op, result]) int { return int(a.callSeq - b.callSeq) })
	return ops
}

// rounds returns the operations of each round of a burst that has ended without a failure.
func (b *burst) rounds() (rounds []round) {
	ops := b.log.byCall()
	end := 0
	for i := range b.roundStarts {
		begin := end
		for end < len(ops) && (i+1 == len(b.roundStarts) || ops[end].callSeq < b.roundStarts[i+1]) {
			end++
		}
		rounds = append(rounds, ops[begin:end])
	}
	return rounds
}
