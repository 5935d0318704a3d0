package probe

// This file adapts the load to a store that throttles it. There are two kinds of limit:
//
//   - A limit on each key. Cloudflare R2 and Google Cloud Storage allow one write per second to a key. The probe
//     then lets a key rest between writes, and makes up for the delay by using more keys at once.
//   - A limit on all requests together. The probe then lowers its rate, and works on fewer keys at once.
//
// A throttled operation is never repeated, and all waiting is done before an operation's call is recorded.

import (
	"strings"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
)

const (
	// keyRest is how long a key rests between writes. It leaves a margin over the limit of one second.
	keyRest = 1100 * time.Millisecond
	// maxSlowdown is the largest factor by which the rate is lowered.
	maxSlowdown = 16
	// minRate is the number of operations per second below which throttling does not lower the rate.
	minRate = 20
	// recoveryRounds is how many rounds in a row must avoid the overall limit before the load rises again.
	recoveryRounds = 5
)

// throttled reports whether the store answered that requests come too fast.
func throttled(r harness.Result) bool {
	return strings.HasPrefix(r.Error, "429 ") || strings.HasPrefix(r.Error, "503 SlowDown")
}

// limits is what a probe has learned about the store's throttling. It changes only between rounds,
// and carries over to later trials.
type limits struct {
	hasKeyLimit   bool // keys must rest between writes
	slowdown      int  // the factor by which the load is lowered
	calmRounds    int  // rounds since slowdown last changed, or the overall limit was hit
	overallWasHit bool // the limit on all requests together has been hit at some time
}

// rate returns the number of operations per second that the probe aims for at present.
func (p *probe) rate() float64 { return max(min(p.Rate, minRate), p.Rate/float64(p.limits.slowdown)) }

// scaleDown divides a number of keys by the slowdown. A round is a burst of requests, so a store that limits its
// overall rate needs rounds on fewer keys.
func (p *probe) scaleDown(keys int) int { return max(1, keys/p.limits.slowdown) }

// traffic follows the requests of one trial, to tell which kind of limit a throttled request has hit.
type traffic struct {
	mutex     sync.Mutex
	writing   map[history.Value]int       // the number of writes in flight, by key
	lastWrite map[history.Value]time.Time // when the latest write ended, by key

	// What was throttled in this round: a write that came soon after another of its key, or any other request.
	hitKeyLimit, hitOverallLimit bool
}

func newTraffic() *traffic {
	return &traffic{writing: map[history.Value]int{}, lastWrite: map[history.Value]time.Time{}}
}

func isWrite(op harness.Operation) bool { return op.F == "put" || op.F == "cas" || op.F == "delete" }

// watchForThrottling notes that op is about to be sent. It returns a function to call with the result, which
// classifies a throttled request. A write is taken to have hit the limit on its key if another write of that key
// was in flight or had just ended. Any other throttled request has hit the overall limit.
func (t *trial) watchForThrottling(op harness.Operation) (ended func(harness.Result)) {
	traffic := t.traffic
	began := time.Now()
	if isWrite(op) {
		traffic.mutex.Lock()
		traffic.writing[op.Key]++
		traffic.mutex.Unlock()
	}
	return func(r harness.Result) {
		traffic.mutex.Lock()
		defer traffic.mutex.Unlock()
		contended := false
		if isWrite(op) {
			traffic.writing[op.Key]--
			contended = traffic.writing[op.Key] > 0 || began.Sub(traffic.lastWrite[op.Key]) < keyRest
		}
		// The S3 adapter's operation "prepare" uploads the parts of a multipart upload. A store may count
		// those as writes of the key. The adapter then has to wait, which shows as a slow "prepare", and
		// the write that completes the upload must wait too.
		if isWrite(op) || op.F == "prepare" && time.Since(began) >= time.Second {
			traffic.lastWrite[op.Key] = time.Now()
		}
		switch {
		case throttled(r) && contended:
			traffic.hitKeyLimit = true
		case throttled(r):
			traffic.hitOverallLimit = true
		}
	}
}

// restKey waits until the key may be written again, if the store limits the writes of each key. Clients that are
// about to race for a key all wait for the same moment.
func (t *trial) restKey(key history.Value) {
	if !t.limits.hasKeyLimit {
		return
	}
	t.traffic.mutex.Lock()
	ready := t.traffic.lastWrite[key].Add(keyRest)
	t.traffic.mutex.Unlock()
	sleep(time.Until(ready), t.interrupted)
}

// sleep waits for the time d, or until stopped is closed.
func sleep(d time.Duration, stopped <-chan struct{}) {
	select {
	case <-time.After(d):
	case <-stopped:
	}
}

// overloaded reports whether this round has hit a limit on all requests together.
func (t *trial) overloaded() bool {
	t.traffic.mutex.Lock()
	defer t.traffic.mutex.Unlock()
	return t.traffic.hitOverallLimit
}

// adaptToLimits updates the limits from what was throttled in the round that has just ended.
func (t *trial) adaptToLimits() {
	traffic := t.traffic
	switch {
	case traffic.hitOverallLimit: // which may also be why any writes were throttled
		t.limits.slowdown = min(2*t.limits.slowdown, maxSlowdown)
		t.limits.calmRounds = 0
		t.limits.overallWasHit = true
	case traffic.hitKeyLimit:
		t.limits.hasKeyLimit = true
		t.storeIsSlow = true
	default:
		t.limits.calmRounds++
	}
	if t.limits.calmRounds == recoveryRounds {
		t.limits.slowdown = max(1, t.limits.slowdown/2)
		t.limits.calmRounds = 0
	}
	traffic.hitKeyLimit = false
	traffic.hitOverallLimit = false
}

// raceGaveChance reports whether these writes of one key competed, which gave their condition a chance to break.
//
// A store with a limit on each key answers the loser of a race with "too many requests". That is its way of letting
// only one write through, so it counts as a refusal. It does not count if the store has no such limit, or also
// throttles unrelated requests: the loser may have been dropped at random.
func (t *trial) raceGaveChance(writes ...timedResult) bool {
	if competed(writes...) { // one took effect while another was in flight, which the store did not throttle
		return true
	}
	// wonAgainst, below, reports whether the write that took effect overlapped one for which this function is
	// true.
	lostToLimit := func(a timedResult) bool { return throttled(a.Result) }
	if !t.limits.hasKeyLimit || t.overloaded() || !wonAgainst(lostToLimit, writes) {
		return false
	}
	t.throttledRaces.Add(1)
	return true
}
